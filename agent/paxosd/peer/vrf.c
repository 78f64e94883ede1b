// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include <linux/rtnetlink.h>
#include "member/netlink.h"
#include "peer/vrf.h"

#define INTERFACES_MAX	64	/* with the same address, as in a mesh */

static bool is_vrf(const struct nlattr *kind)
{
	return kind && !mnl_attr_validate(kind, MNL_TYPE_NUL_STRING) &&
	       !strcmp(mnl_attr_get_str(kind), "vrf");
}

static int take_link(const struct nlmsghdr *message, void *vrf)
{
	const struct ifinfomsg *link = mnl_nlmsg_get_payload(message);
	const struct nlattr *attr, *info[IFLA_INFO_MAX + 1] = { 0 };
	int master = 0;

	netlink_for_each_in(attr, message, NLMSG_LENGTH(sizeof(*link)), message->nlmsg_len) {
		if (netlink_type(attr) == IFLA_MASTER)
			master = netlink_u32(attr);
		if (netlink_type(attr) == IFLA_LINKINFO)
			netlink_parse_nested(attr, info, IFLA_INFO_MAX);
	}
	*(int *)vrf = is_vrf(info[IFLA_INFO_KIND]) ? link->ifi_index :
		      is_vrf(info[IFLA_INFO_SLAVE_KIND]) ? master : 0;
	return MNL_CB_STOP;
}

static int vrf_of_interface(int index)
{
	struct mnl_socket *socket = mnl_socket_open2(NETLINK_ROUTE, SOCK_CLOEXEC);
	_Alignas(struct nlmsghdr) char buffer[16 << 10];
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);
	struct ifinfomsg *link = mnl_nlmsg_put_extra_header(request, sizeof(*link));
	ssize_t size = -1;
	int vrf = 0;

	if (!socket)
		return 0;
	request->nlmsg_type = RTM_GETLINK;
	request->nlmsg_flags = NLM_F_REQUEST;
	link->ifi_index = index;
	if (mnl_socket_sendto(socket, request, request->nlmsg_len) > 0)
		size = mnl_socket_recvfrom(socket, buffer, sizeof(buffer));
	if (size > 0)
		mnl_cb_run(buffer, size, 0, 0, take_link, &vrf);
	mnl_socket_close(socket);
	return vrf;
}

int vrf_find(const union address *address)
{
	int interfaces[INTERFACES_MAX], vrf = 0;
	unsigned int n;

	if (address->any.sa_family == AF_INET6 && address->in6.sin6_scope_id)
		return address->in6.sin6_scope_id;
	for (n = address_interfaces(address, interfaces, INTERFACES_MAX); n; n--) {
		vrf = vrf_of_interface(interfaces[n - 1]);
		if (!vrf)
			break;
	}
	return vrf;
}

int vrf_of(int fd)
{
	socklen_t size = sizeof(int);
	int bound;

	return getsockopt(fd, SOL_SOCKET, SO_BINDTOIFINDEX, &bound, &size) ? 0 : bound;
}

int vrf_enter(int fd, int vrf)
{
	/* Only the first binding needs no privilege. */
	return !vrf || vrf_of(fd) ? 0 :
	       setsockopt(fd, SOL_SOCKET, SO_BINDTOIFINDEX, &vrf, sizeof(vrf));
}
