// SPDX-License-Identifier: GPL-2.0
/* The addresses of eth0, and the requests of rtnetlink that list and change them. */

#include <arpa/inet.h>
#include <linux/if_addr.h>
#include "address.h"

#undef snprintf

/* The modules name linux/rtnetlink.h, so it is empty here. */
enum { RTM_NEWADDR = 20, RTM_DELADDR, RTM_GETADDR };

DEFINE_MUTEX(rtnl_mutex);
static struct notifier_block *notifiers;
/* By address: not NULL once it has been removed. */
static struct xarray removed;

void register_inetaddr_notifier(struct notifier_block *block)
{
	block->next = notifiers;
	notifiers = block;
}

static void interface_notify(unsigned long event, struct in_ifaddr *ifa)
{
	struct notifier_block *block;

	for (block = notifiers; block; block = block->next)
		block->notifier_call(block, event, ifa);
}

/* The link to @address, or the last one. */
static struct in_ifaddr **interface_find(__be32 address)
{
	struct in_ifaddr **link = &eth0_addresses.ifa_list;

	while (*link && (*link)->ifa_local != address)
		link = &(*link)->ifa_next;
	return link;
}

bool interface_has(__be32 address)
{
	return *interface_find(address);
}

bool interface_had(__be32 address)
{
	return xa_load(&removed, address);
}

static int interface_add(const struct ifaddrmsg *request, struct nlattr **attrs)
{
	const __be32 address = nla_get_in_addr(attrs[IFA_LOCAL]);
	const struct ifa_cacheinfo times = attrs[IFA_CACHEINFO] ?
		nla_get(struct ifa_cacheinfo, attrs[IFA_CACHEINFO]) :
		(struct ifa_cacheinfo){ U32_MAX, U32_MAX };
	struct in_ifaddr *ifa;

	if (interface_has(address))
		return -EEXIST;
	ifa = kmalloc(sizeof(*ifa), GFP_KERNEL);
	if (!ifa)
		return -ENOBUFS;
	*ifa = (struct in_ifaddr){
		.ifa_dev = &eth0_addresses,
		.ifa_local = address,
		.ifa_prefixlen = request->ifa_prefixlen,
		.ifa_flags = (attrs[IFA_FLAGS] ? nla_get_u32(attrs[IFA_FLAGS]) : request->ifa_flags) |
			     (times.ifa_valid == U32_MAX ? IFA_F_PERMANENT : 0) |
			     (times.ifa_prefered ? 0 : IFA_F_DEPRECATED),
	};
	*interface_find(address) = ifa;
	interface_notify(NETDEV_UP, ifa);
	return 0;
}

static int interface_remove(const struct ifaddrmsg *request, struct nlattr **attrs)
{
	struct in_ifaddr **link = interface_find(nla_get_in_addr(attrs[IFA_LOCAL])), *ifa = *link;

	if (!ifa || ifa->ifa_prefixlen != request->ifa_prefixlen)
		return -EADDRNOTAVAIL;
	*link = ifa->ifa_next;
	xa_store(&removed, ifa->ifa_local, &eth0, GFP_KERNEL);
	interface_notify(NETDEV_DOWN, ifa);
	kfree(ifa);
	return 0;
}

/* All fit in one buffer. */
static int interface_dump(struct sk_buff *skb, struct netlink_callback *cb)
{
	const struct in_ifaddr *ifa;
	struct nlmsghdr *header;

	in_dev_for_each_ifa_rcu(ifa, &eth0_addresses) {
		header = nlmsg_put(skb, NETLINK_CB(cb->skb).portid, cb->nlh->nlmsg_seq, RTM_NEWADDR,
				   sizeof(struct ifaddrmsg), NLM_F_MULTI);
		*(struct ifaddrmsg *)nlmsg_data(header) = (struct ifaddrmsg){
			AF_INET, ifa->ifa_prefixlen, ifa->ifa_flags, 0, eth0.ifindex,
		};
		nla_put_in_addr(skb, IFA_LOCAL, ifa->ifa_local);
		nla_put_u32(skb, IFA_FLAGS, ifa->ifa_flags);
		nlmsg_end(skb, header);
	}
	return 0;
}

int rtnl_receive(struct sk_buff *skb, const struct nlmsghdr *header, struct netlink_ext_ack *extack)
{
	const struct ifaddrmsg *request = nlmsg_data(header);
	struct nlattr *attrs[IFA_MAX + 1] = {}, *attr;
	int left, error;

	if (header->nlmsg_type == RTM_GETADDR)
		return netlink_dump_start(skb, &(struct netlink_callback){
			.skb = skb, .nlh = header, .dump = interface_dump,
		}, NULL);
	if (header->nlmsg_type != RTM_NEWADDR && header->nlmsg_type != RTM_DELADDR)
		fail("the request %u of rtnetlink is not simulated", header->nlmsg_type);
	nlmsg_for_each_attr(attr, header, sizeof(*request), left)
		if (nla_type(attr) <= IFA_MAX)
			attrs[nla_type(attr)] = attr;
	if (request->ifa_family != AF_INET || !attrs[IFA_LOCAL])
		return -EINVAL;
	if (request->ifa_index != eth0.ifindex)
		return -ENODEV;
	rtnl_lock();
	error = header->nlmsg_type == RTM_NEWADDR ? interface_add(request, attrs) :
						    interface_remove(request, attrs);
	rtnl_unlock();
	return error;
}

/* libc prints the pointer, and then "I4". */
void address_snprintf(char *text, size_t size, const char *format, ...)
{
	char plain[200], dotted[INET_ADDRSTRLEN], *pointer, *rest;
	va_list args;

	va_start(args, format);
	vsnprintf(plain, sizeof(plain), format, args);
	va_end(args);
	pointer = strstr(plain, "0x");
	inet_ntop(AF_INET, (void *)strtoul(pointer, &rest, 16), dotted, sizeof(dotted));
	snprintf(text, size, "%.*s%s%s", (int)(pointer - plain), plain, dotted, rest + strlen("I4"));
}
