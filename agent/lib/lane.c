// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Sockets and flow control. Netlink drops an answer that does not fit in the receive
 * buffer, so a request is sent only while there is room for its largest possible
 * answer. Requests that hold their room for long get further sockets, so they cannot
 * starve the others, even with the small buffers of a user namespace.
 */
#include <unistd.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include "client.h"

/* What the kernel charges for an answer: a power of two, and an sk_buff. */
#define COST_SMALL	(4 << 10)
#define COST_LARGE	(66 << 10)
#define BUFFER		(32 << 20)	/* a limit, not an allocation */
#define BUFFER_HISTORY	(256 << 10)	/* a few answers, so that a dispatch stays short */
#define BUFFER_SEND	(20 << 20)	/* the kernel doubles it; items take up to 36 MiB */
#define UPLOADS_MAX	8		/* in flight; the kernel takes them in turn */
#define MESSAGES_MAX	128		/* in a datagram */
#define CALLS_MAX	256
#define RECEIVE_MAX	64		/* datagrams of a lane in one dispatch */

#define SEND_BUFFER_SMALL \
	"too large for an unprivileged socket: raise net.core.wmem_max to 3145728"
#define SEND_BUFFER_BULK \
	"too large for an unprivileged socket: raise net.core.wmem_max to 20971520"
#define BORROW_MS	100

/* Borrowing blocks, so a client that renews leases waits briefly, and the call is retried. */
static uint32_t borrow_patience(const struct paxos_client *client)
{
	return client->lanes[LANE_KEEP].socket ? BORROW_MS : client->timeout;
}

struct mnl_socket *lane_socket(struct paxos_client *client)
{
	const int fd = client ? paxos_borrow(&client->borrower, borrow_patience(client)) : -1;
	struct mnl_socket *socket;
	int one = 1, error;

	if (fd >= 0) {
		socket = mnl_socket_fdopen(fd);
		if (!socket)
			close(fd);
		return socket;
	}
	if (client && client->borrower.last.error) {
		errno = -client->borrower.last.error;
		return NULL;
	}
	socket = mnl_socket_open2(NETLINK_GENERIC, SOCK_CLOEXEC);
	if (!socket)
		return NULL;
	if (mnl_socket_bind(socket, 0, MNL_SOCKET_AUTOPID)) {
		error = errno;
		mnl_socket_close(socket);
		errno = error;
		return NULL;
	}
	mnl_socket_setsockopt(socket, NETLINK_EXT_ACK, &one, sizeof(one));
	mnl_socket_setsockopt(socket, NETLINK_CAP_ACK, &one, sizeof(one));
	return socket;
}

const char *lane_refusal(const struct paxos_client *client, int error)
{
	return error && error == client->borrower.last.error ? client->borrower.last.text : NULL;
}

/* Without the host's CAP_NET_ADMIN, a sysctl limits this. */
static void grow_buffer(int fd, int forced, int plain, int size)
{
	if (setsockopt(fd, SOL_SOCKET, forced, &size, sizeof(size)))
		setsockopt(fd, SOL_SOCKET, plain, &size, sizeof(size));
}

int lane_open(struct paxos_client *client, struct lane *lane)
{
	struct epoll_event event = { .events = EPOLLIN, .data.ptr = lane };
	int size = lane - client->lanes == LANE_HISTORY ? BUFFER_HISTORY : BUFFER;
	socklen_t length = sizeof(size);
	struct mnl_socket *socket;
	int fd, error;

	if (lane->socket)
		return 0;
	socket = lane_socket(client);
	if (!socket)
		return -errno;
	fd = mnl_socket_get_fd(socket);
	grow_buffer(fd, SO_RCVBUFFORCE, SO_RCVBUF, size);
	if (lane - client->lanes == LANE_UPLOAD)
		grow_buffer(fd, SO_SNDBUFFORCE, SO_SNDBUF, BUFFER_SEND);
	if (getsockopt(fd, SOL_SOCKET, SO_RCVBUF, &size, &length) ||
	    epoll_ctl(client->poll, EPOLL_CTL_ADD, fd, &event)) {
		error = -errno;
		mnl_socket_close(socket);
		return error;
	}
	client->borrower.mode = client->borrower.mode ?: BORROW_NEVER;
	*lane = (struct lane){ .socket = socket, .size = size };
	TAILQ_INIT(&lane->queue);
	return 0;
}

int lane_prepare(struct paxos_client *client)
{
	struct lane *lanes = client->lanes;
	int error = lane_open(client, &lanes[LANE_LOCAL]) ?: lane_open(client, &lanes[LANE_KEY]);

	if (!error && client->borrower.mode == BORROW_ALWAYS) {
		char why[TEXT_SIZE];

		if (!client->families[FAMILY_KV])
			family_find(client, FAMILY_KV, why);
		error = lane_open(client, &lanes[LANE_MAIN]) ?:
			lane_open(client, &lanes[LANE_DUMP]) ?: lane_open(client, &lanes[LANE_WAIT]);
	}
	error = error ?: lane_open(client, &lanes[LANE_KEEP]);
	/* The first request reports that, with its reason. */
	return lane_refusal(client, error) ? 0 : error;
}

static struct lane *least_booked(struct lane *lane, const struct lane *end)
{
	struct lane *least = lane;

	while (least->booked && ++lane < end)
		if (lane->booked < least->booked)
			least = lane;
	return least;
}

/* @cost 0: a dump, which needs the lane to itself */
static struct lane *choose(struct paxos_call *call, size_t cost)
{
	struct lane *lanes = call->client->lanes;
	unsigned int i;

	if (!cost && call->op == PAXOS_OP_LIST && !(call->flags & PAXOS_F_PREFIX))
		return &lanes[LANE_KEY];
	if (!cost)
		return least_booked(lanes + LANE_DUMP, lanes + LANE_WAIT);
	if (call->op == OP_VALUE)
		return &lanes[LANE_VALUE];
	if (call->traits & UPLOADS)
		return &lanes[LANE_UPLOAD];
	/* Only requests that wait for the group have a time-out in the kernel. */
	if (!call_message(call)->timeout)
		return &lanes[LANE_LOCAL];
	if (!(call->traits & WAITS))
		return &lanes[call->op == PAXOS_OP_KEEP ? LANE_KEEP :
			      call->op == PAXOS_OP_WATCH ? LANE_HISTORY :
							   LANE_MAIN];
	for (i = LANE_WAIT; i < LANES; i++)
		if (lane_fits(&lanes[i], lanes[i].booked, cost))
			return &lanes[i];
	return NULL;
}

/* Queue @call, which is idle. 0, or an error: -EAGAIN if all lanes are taken. */
int lane_queue(struct paxos_call *call)
{
	struct paxos_client *client = call->client;
	const unsigned int traits = call->stage == STAGE_MAIN ? call->traits : 0;
	const size_t cost = traits & DUMPS ? 0 :
			    traits & LARGE ? COST_LARGE : COST_SMALL;
	struct lane *lane = choose(call, cost);
	int error;

	if (!lane)
		return -EAGAIN;
	error = lane_open(client, lane);
	if (error)
		return error == -EMFILE || error == -ENFILE ? -EAGAIN : error;
	call->lane = lane;
	call->cost = cost ?: lane->size;
	if (traits & UPLOADS && cost < lane->size / UPLOADS_MAX)
		call->cost = lane->size / UPLOADS_MAX;
	call->state = CALL_QUEUED;
	lane->booked += call->cost;
	client->n_busy += !(call->traits & WAITS);
	client->unflushed |= 1ULL << (lane - client->lanes);
	TAILQ_INSERT_TAIL(&lane->queue, call, line);
	return 0;
}

/* Make @call idle, if it is queued or sent. */
void lane_leave(struct paxos_call *call)
{
	struct paxos_client *client = call->client;
	struct lane *lane = call->lane;

	if (call->state == CALL_QUEUED) {
		TAILQ_REMOVE(&lane->queue, call, line);
	} else if (call->state == CALL_SENT) {
		LIST_REMOVE(call, chain);
		lane->used -= call->cost;
		lane->n_sent--;
		if (lane->held)
			lane_hold(client, lane, false);
	} else {
		return;
	}
	call->state = CALL_IDLE;
	lane->booked -= call->cost;
	client->n_busy -= !(call->traits & WAITS);
	if (!TAILQ_EMPTY(&lane->queue))
		client->unflushed |= 1ULL << (lane - client->lanes);
}

/* Stop reading a dump, or go on. Even without events, epoll would report an error. */
void lane_hold(struct paxos_client *client, struct lane *lane, bool hold)
{
	struct epoll_event event = {
		.events = hold ? EPOLLONESHOT : EPOLLIN,
		.data.ptr = lane,
	};

	if (lane->held != hold)
		epoll_ctl(client->poll, EPOLL_CTL_MOD, mnl_socket_get_fd(lane->socket),
			  &event);
	lane->held = hold;
}

/*
 * @call is about to be sent again, but its first answer may still come. A cancelled call
 * takes over its room until then.
 */
void lane_keep_room(struct paxos_call *call)
{
	struct paxos_client *client = call->client;
	struct paxos_call *heir;

	/* A dump cannot overflow: the kernel makes each page when there is room. */
	if (call_dumps(call))
		return;
	heir = call_new(client, sizeof(*heir), 0, NULL, NULL);
	if (!heir)
		return;
	heir->op = call->op;
	heir->family = call->family;
	heir->stage = call->stage;
	heir->traits = call->traits;
	heir->seq = call->seq;
	heir->lane = call->lane;
	heir->cost = call->cost;
	heir->state = CALL_SENT;
	LIST_INSERT_AFTER(call, heir, chain);
	LIST_REMOVE(call, chain);
	call->state = CALL_IDLE;
	client_wake(heir, call->deadline + GRACE_MS);
}

/* Returns the time that is left. */
static uint32_t depart(struct paxos_call *call, uint64_t now)
{
	struct paxos_client *client = call->client;
	const struct message *message = call_message(call);
	/* A watch with a time-out of 1 does not wait. */
	uint32_t left = call->deadline > now + 2 ? call->deadline - now : 2;

	if (call->flags & PAXOS_F_NOWAIT)
		left = 1;
	if (message->timeout)
		memcpy(message->timeout + 1, &left, sizeof(left));
	TAILQ_REMOVE(&call->lane->queue, call, line);
	call->lane->used += call->cost;
	call->lane->n_sent++;
	call->state = CALL_SENT;
	call->seq = ++client->seq;
	LIST_INSERT_HEAD(&client->sent[call->seq % SEQ_BUCKETS], call, chain);
	client_wake(call, (call->deadline > now ? call->deadline : now) + GRACE_MS);
	message->header->nlmsg_seq = call->seq;
	message->header->nlmsg_type = client->families[call->family];
	return left;
}

/* The one message for @n @calls, which follows @bytes in its datagram. */
static struct iovec depart_together(struct paxos_call *const calls[], size_t n, size_t bytes,
				    uint64_t now)
{
	struct nlmsghdr *header = call_message(calls[0])->header;
	uint32_t least = UINT32_MAX, left;
	size_t i;

	for (i = 0; i < n; i++) {
		left = depart(calls[i], now);
		least = left < least ? left : least;
		calls[i]->batched = n > 1;
		calls[i]->followers = n - 1 - i;
	}
	if (n > 1)
		header = encode_batch(calls[0]->client->batches + bytes, calls, n, least);
	return (struct iovec){ header, header->nlmsg_len };
}

/* Send one datagram. False: there is nothing to send, or no room for its answer. */
static bool send_datagram(struct lane *lane)
{
	struct paxos_call *calls[CALLS_MAX + PAXOS_KV_TXNS_MAX], *call;
	struct iovec parts[MESSAGES_MAX];
	struct msghdr datagram = { .msg_iov = parts };
	size_t bytes = 0, n = 0, together;
	uint64_t now = 0;
	int error;

	while (n < CALLS_MAX && datagram.msg_iovlen < MESSAGES_MAX &&
	       (call = TAILQ_FIRST(&lane->queue)) && lane_fits(lane, lane->used, call->cost)) {
		encode_options(call);
		if (n && bytes + call_message(call)->header->nlmsg_len > DATAGRAM_SIZE)
			break;
		now = now ?: client_now();
		/* With no time left, a certain "not done" would become unknown. */
		if (call->traits & CHANGES && call->waited && now >= call->deadline) {
			lane_leave(call);
			call->state = CALL_PAUSED;
			client_wake(call, 0);
			continue;
		}
		together = batch_gather(lane, calls + n, DATAGRAM_SIZE - bytes, now);
		parts[datagram.msg_iovlen] = depart_together(calls + n, together, bytes, now);
		bytes += parts[datagram.msg_iovlen++].iov_len;
		n += together;
	}
	if (!n || sendmsg(mnl_socket_get_fd(lane->socket), &datagram,
			  MSG_NOSIGNAL) >= 0)
		return n;
	/* The kernel has seen none of them. */
	error = errno == ENOBUFS || errno == EINTR ? -ENOMEM : -errno;
	while (n--) {
		call = calls[n];
		lane_leave(call);
		call_refused(call, error, error != -EMSGSIZE ? NULL :
			     call->flags & PAXOS_F_BULK ? SEND_BUFFER_BULK : SEND_BUFFER_SMALL);
	}
	return true;
}

void paxos_client_flush(struct paxos_client *client)
{
	unsigned int i;

	while (client->unflushed) {
		i = __builtin_ctzll(client->unflushed);
		while (send_datagram(&client->lanes[i]))
			;
		client->unflushed &= ~(1ULL << i);
	}
}

bool paxos_client_unflushed(const struct paxos_client *client)
{
	/* A dispatch ends with a flush. */
	return client->unflushed && !client->dispatching;
}

static struct paxos_call *sent(struct paxos_client *client, uint32_t seq)
{
	struct paxos_call *call;

	LIST_FOREACH(call, &client->sent[seq % SEQ_BUCKETS], chain)
		if (call->seq == seq)
			break;
	return call;
}

static void take(struct paxos_client *client, const struct nlmsghdr *answer)
{
	struct paxos_call *call = sent(client, answer->nlmsg_seq);
	const unsigned int followers = call && batch_refused(call, answer) ? call->followers : 0;
	unsigned int i;

	for (i = 0; i <= followers; i++) {
		call = i ? sent(client, answer->nlmsg_seq + i) : call;
		if (call)
			call_answered(call, answer);
	}
}

/*
 * The kernel had no memory for some answer. Reads are sent again; a change may still
 * get its answer, and otherwise ends as unknown when its time is up.
 */
static void overrun(struct paxos_client *client, const struct lane *lane)
{
	struct paxos_call *call;

	TAILQ_FOREACH(call, &client->calls, all)
		if (call->state == CALL_SENT && call->lane == lane && call->callback &&
		    !(call->traits & CHANGES))
			client_wake(call, 0);
}

/* Only a later kernel can send an answer this large. Returns its new length. */
static int make_lost(struct nlmsghdr *answer)
{
	answer->nlmsg_type = NLMSG_ERROR;
	answer->nlmsg_flags = 0;
	answer->nlmsg_len = NLMSG_LENGTH(sizeof(struct nlmsgerr));
	((struct nlmsgerr *)(answer + 1))->error = -ENOBUFS;
	return answer->nlmsg_len;
}

void lane_receive(struct paxos_client *client, struct lane *lane, bool all)
{
	unsigned int left = RECEIVE_MAX + (all ? lane->n_sent : 0);
	const struct nlmsghdr *answer;
	int length;

	if (lane->held)
		return;
	do {
		length = recv(mnl_socket_get_fd(lane->socket), client->answer,
			      ANSWER_SIZE, MSG_DONTWAIT | MSG_TRUNC);
		/* Until the socket is empty, netlink drops more answers. */
		if (length < 0 && errno == ENOBUFS)
			overrun(client, lane);
		else if (length <= 0)
			return;
		if (length > ANSWER_SIZE)
			length = make_lost(client->answer);
		for (answer = client->answer; mnl_nlmsg_ok(answer, length);
		     answer = mnl_nlmsg_next(answer, &length))
			take(client, answer);
	} while (lane->used && !lane->held && --left &&
		 (!client->yields || lane == &client->lanes[LANE_KEEP]));
}
