// SPDX-License-Identifier: GPL-2.0
/* Netlink sockets: a command runs in its sender's task, and a dump goes on as it is read. */

#include "machine/process.h"

#define DUMP_MAX SZ_32K

/**
 * struct netlink_sock - a program's socket
 * @congested: it has overflowed, and takes nothing until it is empty
 * @longest_read: dumps fill that much at once
 * @dump_result: above 0 while @cb has more to send
 */
struct netlink_sock {
	struct sock sk;
	struct list_head node;
	int protocol;
	u32 portid;
	u64 groups;
	bool congested, capped, extended, dumping;
	struct sk_buff_head queue;
	size_t longest_read;
	struct netlink_callback cb;
	int dump_result;
};

static LIST_HEAD(sockets);
static struct notifier_block *notifiers;

#define for_each_socket(socket) list_for_each_entry(socket, &sockets, node)

int netlink_register_notifier(struct notifier_block *block)
{
	block->next = notifiers;
	notifiers = block;
	return 0;
}

static struct netlink_sock *socket_by_port(u32 portid)
{
	struct netlink_sock *socket;

	for_each_socket(socket)
		if (portid && socket->portid == portid)
			return socket;
	return NULL;
}

static void socket_wake(struct netlink_sock *socket)
{
	waiters_wake(&socket->sk.endpoint.file.waiters);
}

static void socket_report(struct netlink_sock *socket, int error)
{
	socket->sk.endpoint.error = error;
	socket_wake(socket);
}

static void socket_queue(struct netlink_sock *socket, struct sk_buff *skb)
{
	skb_queue_tail(&socket->queue, skb);
	socket_wake(socket);
}

/* Takes over @skb. */
static int socket_deliver(struct netlink_sock *socket, struct sk_buff *skb)
{
	WARN_ON_ONCE(!skb->truesize);
	if (socket->congested ||
	    atomic_read(&socket->sk.sk_rmem_alloc) > socket->sk.endpoint.receive_buffer) {
		if (!xchg(&socket->congested, true))
			socket_report(socket, ENOBUFS);
		kfree_skb(skb);
		return -EAGAIN;
	}
	/* as netlink_trim() does */
	skb->truesize = min(skb->truesize, 2 * skb->len + 1024);
	atomic_add(skb->truesize, &socket->sk.sk_rmem_alloc);
	socket_queue(socket, skb);
	return 0;
}

int netlink_unicast(struct sk_buff *skb, u32 portid)
{
	struct netlink_sock *socket = socket_by_port(portid);

	if (socket)
		return socket_deliver(socket, skb);
	kfree_skb(skb);
	return -ECONNREFUSED;
}

int netlink_broadcast(struct sk_buff *skb, unsigned int group)
{
	struct netlink_sock *socket;
	struct sk_buff *copy;
	int result = -ESRCH;

	for_each_socket(socket) {
		/* The only filter that the modules make drops all multicast. */
		if (!(socket->groups & BIT_ULL(group)) || socket->sk.sk_filter)
			continue;
		copy = alloc_skb_with_frags(0, skb->len, 0, NULL, GFP_ATOMIC);
		if (!copy) {
			socket_report(socket, ENOBUFS);
			continue;
		}
		skb_copy_bits(skb, 0, copy->paged, skb->len);
		copy->len = skb->len;
		copy->data_len = skb->len;
		copy->truesize = skb->truesize;
		result = socket_deliver(socket, copy) ? result : 0;
	}
	kfree_skb(skb);
	return result;
}

bool netlink_has_listeners(unsigned int group)
{
	struct netlink_sock *socket;

	for_each_socket(socket)
		if (socket->groups & BIT_ULL(group))
			return true;
	return false;
}

int netlink_set_err(unsigned int group, int error)
{
	struct netlink_sock *socket;

	for_each_socket(socket)
		if (socket->groups & BIT_ULL(group))
			socket_report(socket, -error);
	return 0;
}

static void netlink_ack(struct netlink_sock *socket, const struct nlmsghdr *request, int error,
			const struct netlink_ext_ack *extack)
{
	const char *message = socket->extended ? extack->_msg : NULL;
	const int copied = error && !socket->capped ? nlmsg_len(request) : 0;
	struct sk_buff *skb = nlmsg_new(sizeof(struct nlmsgerr) + copied + 512, GFP_KERNEL);
	struct nlmsghdr *header;
	struct nlmsgerr *answer;

	if (!skb) {
		socket_report(socket, ENOBUFS);
		return;
	}
	header = nlmsg_put(skb, socket->portid, request->nlmsg_seq, NLMSG_ERROR,
			   sizeof(*answer) + copied,
			   (copied ? 0 : NLM_F_CAPPED) | (message ? NLM_F_ACK_TLVS : 0));
	answer = nlmsg_data(header);
	answer->error = error;
	memcpy((char *)answer + offsetof(struct nlmsgerr, msg), request, sizeof(*request) + copied);
	if (message)
		nla_put_string(skb, NLMSGERR_ATTR_MSG, message);
	nlmsg_end(skb, header);
	socket_deliver(socket, skb);
}

static void dump_end(struct netlink_sock *socket)
{
	if (socket->cb.done)
		socket->cb.done(&socket->cb);
	kfree_skb(socket->cb.skb);
	free(socket->cb.info);
	socket->dumping = false;
}

static int dump_continue(struct netlink_sock *socket)
{
	struct netlink_callback *cb = &socket->cb;
	const size_t least = max_t(size_t, cb->min_dump_alloc, NLMSG_GOODSIZE);
	size_t size = max(least, socket->longest_read);
	struct sk_buff *skb = alloc_skb(size, GFP_NOWAIT) ?: alloc_skb(size = least, GFP_KERNEL);
	struct netlink_ext_ack extack = {};
	struct nlmsghdr *header;

	if (!skb)
		return -ENOBUFS;
	skb_reserve(skb, ALIGN(skb_tailroom(skb) - size, 4));
	skb->sk = &socket->sk;
	atomic_add(skb->truesize, &socket->sk.sk_rmem_alloc);
	cb->extack = &extack;
	if (socket->dump_result > 0)
		socket->dump_result = cb->dump(skb, cb);
	header = socket->dump_result > 0 ? NULL :
		 nlmsg_put(skb, socket->portid, cb->nlh->nlmsg_seq, NLMSG_DONE, sizeof(int), NLM_F_MULTI);
	if (header) {
		*(int *)nlmsg_data(header) = socket->dump_result;
		if (extack._msg && socket->extended && !nla_put_string(skb, NLMSGERR_ATTR_MSG, extack._msg))
			header->nlmsg_flags |= NLM_F_ACK_TLVS;
		nlmsg_end(skb, header);
		dump_end(socket);
	}
	socket_queue(socket, skb);
	return 0;
}

int netlink_dump_start(struct sk_buff *request, const struct netlink_callback *cb,
		       int (*start)(struct netlink_callback *cb))
{
	struct netlink_sock *socket = container_of(NETLINK_CB(request).sk, struct netlink_sock, sk);
	int error = socket->dumping ? -EBUSY : 0;

	if (!error) {
		socket->cb = *cb;
		error = start ? start(&socket->cb) : 0;
	}
	if (error) {
		free(cb->info);
		return error;
	}
	socket->dumping = true;
	socket->dump_result = INT_MAX;
	request->users++;
	return dump_continue(socket) ?: -EINTR;
}

static int netlink_bind(struct socket_file *endpoint, const struct sockaddr *address, socklen_t size)
{
	static u32 automatic = -4096;
	struct netlink_sock *socket = (void *)endpoint;
	u32 portid = address ? ((const struct sockaddr_nl *)address)->nl_pid : 0;

	if (socket_by_port(portid))
		return -EADDRINUSE;
	portid = portid ?: socket_by_port(this_process->pid) ? automatic-- : (u32)this_process->pid;
	socket->portid = portid;
	memcpy(&endpoint->local, &(struct sockaddr_nl){ AF_NETLINK, 0, portid }, sizeof(struct sockaddr_nl));
	return 0;
}

static ssize_t netlink_send(struct socket_file *endpoint, const struct msghdr *message)
{
	struct netlink_sock *socket = (void *)endpoint;
	struct sk_buff *skb = calloc(1, sizeof(*skb));
	struct packet *packet = packet_gather(message, SIZE_MAX);
	const struct nlmsghdr *header = (void *)packet->bytes;
	const int size = packet->size;
	struct netlink_ext_ack extack;
	int left, error;

	if (!socket->portid)
		netlink_bind(endpoint, NULL, 0);
	*skb = (struct sk_buff){ .head = (u8 *)packet, .data = (u8 *)header, .len = size, .sk = &socket->sk };
	NETLINK_CB(skb) = (struct netlink_skb_parms){ socket->portid, &socket->sk };
	for (left = size; nlmsg_ok(header, left); header = nlmsg_next(header, &left)) {
		extack = (struct netlink_ext_ack){};
		__skb_pull(skb, (u8 *)header - skb->data);
		error = (socket->protocol == NETLINK_ROUTE ? rtnl_receive : genl_receive)(skb, header, &extack);
		if (error != -EINTR && (error || header->nlmsg_flags & NLM_F_ACK))
			netlink_ack(socket, header, error, &extack);
	}
	kfree_skb(skb);
	WARN_ON_ONCE(preempt_count);
	return size;
}

static ssize_t netlink_receive(struct socket_file *endpoint, struct msghdr *message, int flags)
{
	struct netlink_sock *socket = (void *)endpoint;
	struct sk_buff *skb = socket->queue.first;
	u8 *bytes;
	ssize_t n;

	if (endpoint->error || !skb)
		return -(xchg(&endpoint->error, 0) ?: EAGAIN);
	socket->longest_read = min_t(size_t, max(socket->longest_read, message->msg_iov->iov_len),
				     SKB_WITH_OVERHEAD(DUMP_MAX));
	bytes = skb->data_len ? malloc(skb->len) : NULL;
	if (bytes)
		skb_copy_bits(skb, 0, bytes, skb->len);
	n = message_scatter(message, bytes ?: skb->data, skb->len, flags);
	free(bytes);
	if (message->msg_name)
		memcpy(message->msg_name, &(struct sockaddr_nl){ AF_NETLINK },
		       message->msg_namelen = sizeof(struct sockaddr_nl));
	if (flags & MSG_PEEK)
		return n;
	atomic_sub(skb->truesize, &socket->sk.sk_rmem_alloc);
	kfree_skb(__skb_dequeue(&socket->queue));
	socket->congested &= !skb_queue_empty(&socket->queue);
	if (socket->dumping && atomic_read(&socket->sk.sk_rmem_alloc) <= endpoint->receive_buffer / 2)
		endpoint->error = -dump_continue(socket);
	return n;
}

static int netlink_set_option(struct socket_file *endpoint, int level, int name, int value)
{
	struct netlink_sock *socket = (void *)endpoint;

	if (name == NETLINK_ADD_MEMBERSHIP)
		socket->groups |= BIT_ULL(value);
	else if (name == NETLINK_CAP_ACK)
		socket->capped = value;
	else if (name == NETLINK_EXT_ACK)
		socket->extended = value;
	else
		fail("netlink option %d is not simulated", name);
	return 0;
}

static short netlink_poll(struct socket_file *endpoint)
{
	return POLLOUT | (skb_queue_empty(&((struct netlink_sock *)endpoint)->queue) ? 0 : POLLIN);
}

static void netlink_close(struct socket_file *endpoint)
{
	struct netlink_sock *socket = (void *)endpoint;
	struct netlink_notify notice = { &init_net, socket->portid, socket->protocol };
	struct notifier_block *block;

	list_del(&socket->node);
	sock_set_flag(&socket->sk, SOCK_DEAD);
	for (block = notifiers; block && socket->portid; block = block->next)
		block->notifier_call(block, NETLINK_URELEASE, &notice);
	if (socket->dumping)
		dump_end(socket);
	while (!skb_queue_empty(&socket->queue))
		kfree_skb(__skb_dequeue(&socket->queue));
}

struct socket_file *netlink_socket(int protocol)
{
	static const struct socket_ops ops = {
		.bind = netlink_bind,
		.send = netlink_send,
		.receive = netlink_receive,
		.set_option = netlink_set_option,
		.poll = netlink_poll,
		.close = netlink_close,
	};
	static struct file opened = { .f_cred = &init_cred };
	struct netlink_sock *socket = socket_new(&ops, SOCK_RAW, sizeof(*socket));

	socket->protocol = protocol;
	socket->sk.endpoint.local_size = sizeof(struct sockaddr_nl);
	socket->sk.sk_socket = &socket->sk.socket;
	socket->sk.socket = (struct socket){ &socket->sk, &opened };
	list_add_tail(&socket->node, &sockets);
	return &socket->sk.endpoint;
}
