// SPDX-License-Identifier: GPL-2.0

struct user_namespace init_user_ns;
const struct cred init_cred = { .user_ns = &init_user_ns, .group_info = &(struct group_info){} };
struct net init_net = { .user_ns = &init_user_ns };
struct net_device eth0 = { .name = "eth0", .ifindex = NETWORK_IFINDEX, .flags = IFF_UP };
static struct in_ifaddr own = { .ifa_dev = &eth0_addresses, .ifa_prefixlen = NETWORK_PREFIX };
struct in_device eth0_addresses = { &eth0, &own };

static struct rtable *route;

int register_pernet_subsys(struct pernet_operations *operations)
{
	static unsigned int ids;

	if (operations->id) {
		*operations->id = ids++;
		init_net.generic[*operations->id] = calloc(1, operations->size);
	}
	return operations->init ? operations->init(&init_net) : 0;
}

int bpf_prog_create(struct sock_fprog_kern **to, struct sock_fprog_kern *program)
{
	return -EOPNOTSUPP;
}

void address_changed(uint32_t address)
{
	own.ifa_local = address;
	if (route)
		route->dst.obsolete = true;
	route = NULL;
}

struct rtable *ip_route_output_flow(struct net *net, struct flowi4 *flow, const struct sock *sk)
{
	flow->saddr = flow->saddr ?: this_host->address;
	if (!network_is_local(flow->saddr))
		return ERR_PTR(-ENETUNREACH);
	if (!route) {
		route = calloc(1, sizeof(*route));
		route->dst.dev = &eth0;
	}
	return route;
}

int ip_local_out(struct net *net, struct sock *sk, struct sk_buff *skb)
{
	const struct iphdr *ip = ip_hdr(skb);
	const struct udphdr *udp = (void *)(ip + 1);
	struct iovec payload = { (void *)(udp + 1), skb->len - sizeof(*ip) - sizeof(*udp) };
	struct packet *packet = packet_gather(&(struct msghdr){ .msg_iov = &payload, .msg_iovlen = 1 },
					      SIZE_MAX);

	packet->from = (struct sockaddr_in){ AF_INET, udp->source, { ip->saddr } };
	packet->to = (struct sockaddr_in){ AF_INET, udp->dest, { ip->daddr } };
	kfree_skb(skb);
	return datagram_send(packet);
}

static void tunnel_receive(struct socket_file *endpoint, const struct packet *packet)
{
	struct sock *sk = container_of(endpoint, struct sock, endpoint);
	struct sk_buff *skb = alloc_skb(LL_MAX_HEADER + packet->size, GFP_ATOMIC);

	if (!skb)
		return;
	skb_reserve(skb, LL_MAX_HEADER);
	skb_put_data(skb, packet->bytes, packet->size);
	*(struct udphdr *)__skb_push(skb, sizeof(struct udphdr)) = (struct udphdr){
		.source = packet->from.sin_port,
		.dest = packet->to.sin_port,
	};
	skb->network_header = skb->data - sizeof(struct iphdr);
	*ip_hdr(skb) = (struct iphdr){
		.version = 4,
		.saddr = packet->from.sin_addr.s_addr,
		.daddr = packet->to.sin_addr.s_addr,
	};
	local_bh_disable();
	sk->encap_rcv(sk, skb);
	local_bh_enable();
}

int sock_create_kern(struct net *net, int family, int type, int protocol, struct socket **socket)
{
	struct sock *sk;

	if (family != AF_INET)
		return -EAFNOSUPPORT;
	sk = datagram_socket(sizeof(*sk));
	sk->socket.sk = sk;
	sk->sk_socket = &sk->socket;
	*socket = &sk->socket;
	return 0;
}

int udp_sock_create(struct net *net, const struct udp_port_cfg *port, struct socket **socket)
{
	const struct sockaddr_in address = { AF_INET, port->local_udp_port, port->local_ip };
	int error = sock_create_kern(net, port->family, SOCK_DGRAM, 0, socket);

	if (error)
		return error;
	error = kernel_bind(*socket, &address, sizeof(address));
	if (error)
		sock_release(*socket);
	return error;
}

void setup_udp_tunnel_sock(struct net *net, struct sock *sk, struct udp_tunnel_sock_cfg *tunnel)
{
	sk->sk_user_data = tunnel->sk_user_data;
	sk->encap_rcv = tunnel->encap_rcv;
	sk->endpoint.tunnel = tunnel_receive;
}

int kernel_bind(struct socket *socket, const void *address, int size)
{
	return socket_bind(&socket->sk->endpoint, address, size);
}

int kernel_connect(struct socket *socket, const void *address, int size, int flags)
{
	return socket->sk->endpoint.ops->connect(&socket->sk->endpoint, address, size);
}

void sock_release(struct socket *socket)
{
	might_sleep();
	file_put(&socket->sk->endpoint.file);
}
