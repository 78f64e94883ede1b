// SPDX-License-Identifier: GPL-2.0
/*
 * Each connection stands for a netlink socket. One task makes the program's sendmsg() calls on it,
 * and another one its recvmsg() calls. A datagram stays a datagram.
 */

#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>
#include "machine/network.h"
#include "machine/process.h"
#include "native.h"
#include "option.h"

/* The fake kernel's preload.c cuts long messages into pieces below this size. */
#define PIECE_MAX	(256 << 10)
#define ANSWER_MAX	(1 << 20)
#define BURST		64
/* For answers that the program has not read. Further ones wait in the netlink socket. */
#define BUFFER		(2 << 20)
/* While that is full. Asking epoll for room would wake this process at each answer that is read. */
#define FULL_PAUSE	(200 * MICROSECOND)

/* @tasks: those that still use it. @ended: the program has closed it. */
struct bridge {
	int fd, tasks;
	bool ended;
	struct socket_file *socket;
	struct waiters ready;
	struct process process;
	char answers[2 * ANSWER_MAX];
};

static struct waiters knocking;
static int listener;

static void bridge_enter(struct bridge *bridge)
{
	this_task->process = &bridge->process;
	account_switch(ACCOUNT_MACHINE);
}

static void bridge_leave(struct bridge *bridge)
{
	bridge->ended = true;
	waiters_wake(&bridge->socket->file.waiters);
	if (--bridge->tasks)
		return;
	file_put(&bridge->socket->file);
	close(bridge->fd);
	this_task->process = NULL;
	munmap(bridge, sizeof(*bridge));
}

/*
 * Gateways narrow their sockets, which takes a filter: see netlink_broadcast(). The caller reads
 * the program's length at once, and nothing reads it later.
 */
DIVERT(int, bpf_prog_create, struct sock_fprog_kern **to, struct sock_fprog_kern *program)
{
	*to = program;
	return 0;
}

static void option_set(struct socket_file *socket, const struct option_message *option)
{
	const struct sockaddr_nl address = { .nl_family = AF_NETLINK, .nl_pid = option->value };

	if (option->level == LEVEL_PORT) {
		if (socket->ops->bind(socket, (const void *)&address, sizeof(address)))
			fail("two sockets have the port %u", address.nl_pid);
	} else if (option->level == SOL_NETLINK) {
		socket->ops->set_option(socket, option->level, option->name, option->value);
	} else if (option->name == SO_RCVBUF || option->name == SO_RCVBUFFORCE) {
		socket->receive_buffer = 2 * option->value;
	}
}

static void request_run(struct socket_file *socket, struct iovec *request)
{
	const struct option_message *option = request->iov_base;
	const struct msghdr message = { .msg_iov = request, .msg_iovlen = 1 };

	if (request->iov_len == sizeof(*option) && option->header.nlmsg_type == NLMSG_NOOP)
		option_set(socket, option);
	else
		CHARGED(ACCOUNT_COMMANDS, socket->ops->send(socket, &message));
}

/* Does its last message lack a piece? */
static bool request_is_cut(const struct iovec *request)
{
	const struct nlmsghdr *header = request->iov_base;
	int left = request->iov_len;

	while (NLMSG_OK(header, left))
		header = NLMSG_NEXT(header, left);
	return left > 0;
}

/* Returns 0 at the end. ECONNRESET comes before what the program sent last. */
static ssize_t piece_read(struct bridge *bridge, void *to)
{
	ssize_t n;

	while ((n = recv(bridge->fd, to, PIECE_MAX, MSG_TRUNC)) < 0) {
		if (errno == EAGAIN)
			loop_wait(&bridge->ready);
		else if (errno != ECONNRESET)
			fail("cannot read a request: %m");
	}
	if (n > PIECE_MAX)
		fail("a request of %zd bytes has come in one piece", n);
	return n;
}

static void bridge_read(void *context)
{
	struct bridge *bridge = context;
	struct iovec request = { NULL, 0 };
	ssize_t n;

	bridge_enter(bridge);
	do {
		request.iov_base = realloc(request.iov_base, request.iov_len + PIECE_MAX);
		n = piece_read(bridge, request.iov_base + request.iov_len);
		request.iov_len += n;
		if (n && !request_is_cut(&request)) {
			request_run(bridge->socket, &request);
			request.iov_len = 0;
			loop_share();
		}
	} while (n);
	free(request.iov_base);
	bridge_leave(bridge);
}

/* Returns how many @parts it has filled. */
static int answers_take(struct bridge *bridge, struct iovec *parts)
{
	struct socket_file *socket = bridge->socket;
	size_t used = 0;
	ssize_t size;
	int n;

	for (n = 0; n < BURST && used <= ANSWER_MAX; n++) {
		struct msghdr message = { .msg_iov = &parts[n], .msg_iovlen = 1 };

		parts[n] = (struct iovec){ bridge->answers + used, ANSWER_MAX };
		size = socket->ops->receive(socket, &message, MSG_TRUNC);
		if (size == -EAGAIN)
			break;
		if (size < 0 || size > ANSWER_MAX)
			fail("a connection cannot pass on this result of recvmsg(): %zd", size);
		parts[n].iov_len = size;
		used += size;
	}
	return n;
}

static void answers_send(struct bridge *bridge, struct iovec *parts, int n)
{
	struct mmsghdr messages[BURST];
	int i, sent;

	for (i = 0; i < n; i++)
		messages[i].msg_hdr = (struct msghdr){ .msg_iov = &parts[i], .msg_iovlen = 1 };
	for (i = 0; i < n && !bridge->ended;) {
		sent = sendmmsg(bridge->fd, messages + i, n - i, MSG_NOSIGNAL);
		if (sent >= 0)
			i += sent;
		else if (errno == EAGAIN)
			task_sleep(FULL_PAUSE);
		else if (errno != EPIPE && errno != ECONNRESET)
			fail("cannot send an answer of %zu bytes: %m. Raise net.core.wmem_max",
			     parts[i].iov_len);
		else
			return;
	}
}

static void bridge_write(void *context)
{
	struct bridge *bridge = context;
	struct iovec parts[BURST];
	int n;

	bridge_enter(bridge);
	while (!bridge->ended) {
		if (!(file_poll(&bridge->socket->file, false) & (POLLIN | POLLERR))) {
			loop_wait(&bridge->socket->file.waiters);
			continue;
		}
		CHARGED(ACCOUNT_COMMANDS, n = answers_take(bridge, parts));
		answers_send(bridge, parts, n);
		loop_share();
	}
	bridge_leave(bridge);
}

static void bridge_start(int fd)
{
	/* Most of it is never touched. */
	struct bridge *bridge = mmap(NULL, sizeof(*bridge), PROT_READ | PROT_WRITE,
				     MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	if (bridge == MAP_FAILED)
		fail("no memory for a socket");
	bridge->fd = fd;
	bridge->tasks = 2;
	bridge->socket = HOST->kernel->netlink_socket(NETLINK_GENERIC);
	bridge->process.argv = &program_invocation_short_name;
	buffer_grow(fd, SO_SNDBUFFORCE, SO_SNDBUF, BUFFER);
	loop_watch(fd, EPOLLIN, &bridge->ready);
	task_start(HOST, bridge_read, bridge);
	task_start(HOST, bridge_write, bridge);
}

static void bridge_accept(void *unused)
{
	int fd;

	account_switch(ACCOUNT_MACHINE);
	for (;;) {
		fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK);
		if (fd >= 0)
			bridge_start(fd);
		else if (errno == EAGAIN)
			loop_wait(&knocking);
		else
			fail("accept: %m");
	}
}

void bridge_open(const char *name)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };

	snprintf(address.sun_path + 1, sizeof(address.sun_path) - 1, "%s", name);
	listener = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK, 0);
	if (listener < 0 || bind(listener, (void *)&address, sizeof(address)) ||
	    listen(listener, SOMAXCONN))
		fail("cannot listen at @%s: %m", name);
	loop_watch(listener, EPOLLIN, &knocking);
	task_start(HOST, bridge_accept, NULL);
}
