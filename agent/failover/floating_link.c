// SPDX-License-Identifier: GPL-2.0
/*
 * The address is added as a deprecated /32 or /128. So the kernel prefers the host's own
 * address as a source, and in IPv4 it has no secondaries that would be removed with it.
 */

#include <errno.h>
#include <string.h>
#include <unistd.h>
#include <sys/ioctl.h>
#include <libmnl/libmnl.h>
#include <linux/rtnetlink.h>
#include "floating_link.h"

#define REQUEST_SIZE	256
#define DUMP_TRIES	10
/* With the full prefix, these mark an address as floating. IFA_PROTO needs Linux 5.18. */
#define MARK		(IFA_F_DEPRECATED | IFA_F_NOPREFIXROUTE | IFA_F_PERMANENT)
#define ROUTE_METRIC	(1U << 30)

/* Returns 0 or an errno. */
static int rtnl_ask(struct nlmsghdr *request, uint16_t type, uint16_t flags, mnl_cb_t take,
		    void *context)
{
	struct mnl_socket *socket = mnl_socket_open2(NETLINK_ROUTE, SOCK_CLOEXEC);
	_Alignas(struct nlmsghdr) char answer[16 << 10];
	ssize_t result;
	int error;

	if (!socket)
		return errno;
	request->nlmsg_type = type;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK | flags;
	result = mnl_socket_sendto(socket, request, request->nlmsg_len);
	while (result > 0) {
		result = mnl_socket_recvfrom(socket, answer, sizeof(answer));
		if (result > 0)
			result = mnl_cb_run(answer, result, 0, 0, take, context);
	}
	error = result ? errno : 0;
	mnl_socket_close(socket);
	return error;
}

static struct in6_addr subnet_of(const unsigned char *address, unsigned int prefix)
{
	struct in6_addr subnet = {};

	for (unsigned int bit = 0; bit < prefix; bit++)
		subnet.s6_addr[bit / 8] |= address[bit / 8] & 0x80 >> bit % 8;
	return subnet;
}

static int survey_attribute(const struct nlattr *attr, void *table)
{
	if (mnl_attr_get_type(attr) <= IFA_MAX)
		((const struct nlattr **)table)[mnl_attr_get_type(attr)] = attr;
	return MNL_CB_OK;
}

static int survey_address(const struct nlmsghdr *message, void *context)
{
	const struct ifaddrmsg *header = mnl_nlmsg_get_payload(message);
	const struct nlattr *attrs[IFA_MAX + 1] = {}, *local;
	struct floating_links *links = context;
	const struct floating_spec *spec = links->spec;
	struct in6_addr wanted, found;
	bool floats;

	mnl_attr_parse(message, sizeof(*header), survey_attribute, attrs);
	local = attrs[IFA_LOCAL] ?: attrs[IFA_ADDRESS];
	if (header->ifa_family != spec->family || !local)
		return MNL_CB_OK;
	floats = header->ifa_prefixlen == floating_bits(spec) && attrs[IFA_FLAGS] &&
		 (mnl_attr_get_u32(attrs[IFA_FLAGS]) & MARK) == MARK;
	wanted = subnet_of(spec->address, spec->prefix);
	found = subnet_of(mnl_attr_get_payload(local), spec->prefix);
	if (!memcmp(mnl_attr_get_payload(local), spec->address, floating_bits(spec) / 8)) {
		*(floats ? &links->ours : &links->foreign) = header->ifa_index;
	} else if (!floats && IN6_ARE_ADDR_EQUAL(&wanted, &found) &&
		   (!*spec->interface || header->ifa_index == links->named)) {
		links->ambiguous |= links->subnet && links->subnet != header->ifa_index;
		links->subnet = header->ifa_index;
	}
	return MNL_CB_OK;
}

int floating_link_survey(const struct floating_spec *spec, struct floating_links *links,
			 char why[FLOATING_TEXT])
{
	const unsigned int named = *spec->interface ? if_nametoindex(spec->interface) : 0;
	_Alignas(struct nlmsghdr) char buffer[REQUEST_SIZE];
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);
	struct ifaddrmsg *header = mnl_nlmsg_put_extra_header(request, sizeof(*header));
	int error, tries = DUMP_TRIES;

	header->ifa_family = spec->family;
	/* A concurrent change interrupts a dump. */
	do {
		*links = (struct floating_links){ .spec = spec, .named = named };
		error = rtnl_ask(request, RTM_GETADDR, NLM_F_DUMP, survey_address, links);
	} while (error == EINTR && --tries);
	if (error)
		return FLOATING_FAIL(why, "cannot list this host's addresses: %s", strerror(error));
	return 0;
}

int floating_link_choose(const struct floating_links *links, char why[FLOATING_TEXT])
{
	const struct floating_spec *spec = links->spec;
	char name[IFNAMSIZ];

	if (links->foreign)
		return FLOATING_FAIL(why, "%s is already configured on %s: remove it there, or choose an unused address",
				     spec->text, if_indextoname(links->foreign, name) ?: "this host");
	if (*spec->interface && !links->named)
		return FLOATING_FAIL(why, "there is no interface %s for %s: see `ip link`",
				     spec->interface, spec->text);
	if (links->named || links->ours)
		return links->named ?: links->ours;
	if (!links->subnet || links->ambiguous)
		return FLOATING_FAIL(why, "%s interface has an address in the subnet of %s/%u: name one after the address",
				     links->subnet ? "more than one" : "no", spec->text,
				     spec->prefix);
	return links->subnet;
}

static bool link_has_ipv6(const char *name)
{
	char path[64], disabled[2] = "";
	FILE *file;
	bool has;

	snprintf(path, sizeof(path), "/proc/sys/net/ipv6/conf/%s/disable_ipv6", name);
	file = fopen(path, "re");
	if (!file)
		return false;
	has = fgets(disabled, sizeof(disabled), file) && *disabled == '0';
	fclose(file);
	return has;
}

int floating_link_check(const struct floating_links *links, char why[FLOATING_TEXT])
{
	const int index = floating_link_choose(links, why);
	const char *fault = NULL;
	struct ifreq link = {};
	int fd;

	if (index < 0)
		return -1;
	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return FLOATING_FAIL(why, "cannot open a socket: %s", strerror(errno));
	if (!if_indextoname(index, link.ifr_name) || ioctl(fd, SIOCGIFFLAGS, &link))
		fault = "has disappeared: see `ip link`";
	else if (!(link.ifr_flags & IFF_UP))
		fault = "is down: bring it up";
	else if (!(link.ifr_flags & IFF_RUNNING))
		fault = "has no carrier: check its cable and switch port";
	else if (links->spec->family == AF_INET6 && !link_has_ipv6(link.ifr_name))
		fault = "has no IPv6: see the sysctl disable_ipv6";
	close(fd);
	return fault ? FLOATING_FAIL(why, "the interface %s for %s %s", link.ifr_name,
				     links->spec->text, fault) : 0;
}

static int address_change(const struct floating_spec *spec, int index, bool add)
{
	const struct ifa_cacheinfo deprecated = { .ifa_valid = UINT32_MAX };
	_Alignas(struct nlmsghdr) char buffer[REQUEST_SIZE];
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);
	struct ifaddrmsg *header = mnl_nlmsg_put_extra_header(request, sizeof(*header));

	header->ifa_family = spec->family;
	header->ifa_prefixlen = floating_bits(spec);
	header->ifa_index = index;
	mnl_attr_put(request, IFA_LOCAL, floating_bits(spec) / 8, spec->address);
	/* Without this, IPv4 deletes the address whatever its prefix. */
	mnl_attr_put(request, IFA_ADDRESS, floating_bits(spec) / 8, spec->address);
	if (!add)
		return rtnl_ask(request, RTM_DELADDR, 0, NULL, NULL);
	mnl_attr_put_u32(request, IFA_FLAGS, IFA_F_NOPREFIXROUTE | IFA_F_NODAD);
	mnl_attr_put(request, IFA_CACHEINFO, sizeof(deprecated), &deprecated);
	return rtnl_ask(request, RTM_NEWADDR, NLM_F_CREATE | NLM_F_EXCL, NULL, NULL);
}

/* The route to a subnet in which the host has no address. Each address has its own metric. */
static int route_change(const struct floating_spec *spec, int index, bool add)
{
	const struct in6_addr subnet = subnet_of(spec->address, spec->prefix);
	const size_t size = floating_bits(spec) / 8;
	_Alignas(struct nlmsghdr) char buffer[REQUEST_SIZE];
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);
	struct rtmsg *header = mnl_nlmsg_put_extra_header(request, sizeof(*header));
	uint32_t tail;
	int error;

	if (!*spec->interface || spec->prefix == floating_bits(spec))
		return 0;
	*header = (struct rtmsg){
		.rtm_family = spec->family,
		.rtm_dst_len = spec->prefix,
		.rtm_table = RT_TABLE_MAIN,
		.rtm_protocol = RTPROT_STATIC,
		.rtm_scope = RT_SCOPE_LINK,
		.rtm_type = RTN_UNICAST,
	};
	memcpy(&tail, spec->address + size - sizeof(tail), sizeof(tail));
	mnl_attr_put(request, RTA_DST, size, &subnet);
	mnl_attr_put_u32(request, RTA_PRIORITY, ROUTE_METRIC + ntohl(tail) % ROUTE_METRIC);
	mnl_attr_put_u32(request, RTA_OIF, index);
	error = rtnl_ask(request, add ? RTM_NEWROUTE : RTM_DELROUTE, add ? NLM_F_CREATE : 0,
			 NULL, NULL);
	return error == EEXIST ? 0 : error;
}

int floating_link_add(const struct floating_spec *spec, char why[FLOATING_TEXT])
{
	struct floating_links links;
	const int index = floating_link_survey(spec, &links, why) ?:
			  floating_link_choose(&links, why);
	int error = 0;

	if (index < 0)
		return -1;
	if (!links.subnet)
		error = route_change(spec, index, true);
	if (!error && !links.ours)
		error = address_change(spec, index, true);
	if (!error)
		return 0;
	return floating_link_check(&links, why) ?:
	       FLOATING_FAIL(why, "cannot add %s: %s", spec->text, strerror(error));
}

int floating_link_remove(const struct floating_spec *spec, char why[FLOATING_TEXT])
{
	struct floating_links links;
	int error;

	if (floating_link_survey(spec, &links, why))
		return -1;
	route_change(spec, links.named, false);
	error = links.ours ? address_change(spec, links.ours, false) : 0;
	if (error && error != EADDRNOTAVAIL && error != ENODEV)
		return FLOATING_FAIL(why, "cannot remove %s: %s; use `ip address del`", spec->text,
				     strerror(error));
	return 0;
}
