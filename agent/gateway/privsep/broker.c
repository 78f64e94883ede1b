// SPDX-License-Identifier: GPL-2.0
/* The broker's loop. A thread runs each request, so a slow disk or agent delays no others. */
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>
#include "broker.h"
#include "packet.h"

#define AT_A_TIME 4	/* requests of each kind; more get EAGAIN */
#define TASKS	  (BROKER_OPS * AT_A_TIME)
#define END_MS	  2000

/* A request that is under way, if @bytes is set. Until @done, @thread owns @answer. */
struct task {
	struct broker_request request;
	struct broker_answer answer;
	char *bytes;
	pthread_t thread;
	atomic_bool cancelled, done;
};

/* @pid: only in the server. @wake: a task is done. */
static struct {
	broker_handler handlers[BROKER_OPS];
	struct task tasks[TASKS];
	pid_t pid;
	int wake;
} broker;

void broker_allow(enum broker_op op, broker_handler handler)
{
	broker.handlers[op] = handler;
}

static void broker_answer(int socket, struct broker_answer *answer)
{
	if (answer->error != BROKER_NO_ANSWER)
		packet_pass(socket, &(struct iovec){ answer, sizeof(*answer) }, 1, answer->fd);
	if (answer->fd >= 0)
		close(answer->fd);
	close(socket);
}

static void *task_run(void *context)
{
	struct task *task = context;

	task->answer.error = broker.handlers[task->request.op](&task->request, &task->answer);
	task->done = true;
	eventfd_write(broker.wake, 1);
	return NULL;
}

/* Returns 0 or an errno. */
static int task_start(const struct broker_header *header, size_t length, int socket)
{
	struct task *task, *end;
	int error;

	if (header->op >= BROKER_OPS || !broker.handlers[header->op])
		return EPERM;
	task = broker.tasks + header->op * AT_A_TIME;
	for (end = task + AT_A_TIME; task->bytes;)
		if (++task == end)
			return EAGAIN;
	/* All of the answer is sent, so no earlier one may be left in it. */
	memset(task, 0, sizeof(*task));
	task->bytes = calloc(1, length + 1);
	if (!task->bytes)
		return ENOMEM;
	task->answer.fd = -1;
	task->request = (struct broker_request){
		.op = header->op,
		.number = header->number,
		.bytes = memcpy(task->bytes, header + 1, length),
		.length = length,
		.socket = socket,
		.cancelled = &task->cancelled,
	};
	error = pthread_create(&task->thread, NULL, task_run, task);
	if (error) {
		free(task->bytes);
		task->bytes = NULL;
	}
	return error;
}

static void task_end(struct task *task)
{
	pthread_join(task->thread, NULL);
	broker_answer(task->request.socket, &task->answer);
	free(task->bytes);
	task->bytes = NULL;
}

/*
 * The process that made the pair of sockets, or 0. A datagram socket does not count: it keeps
 * these credentials when it is connected to something else.
 */
static pid_t broker_peer(int socket)
{
	socklen_t size = sizeof(int);
	struct ucred peer;
	int type;

	if (getsockopt(socket, SOL_SOCKET, SO_TYPE, &type, &size) || type != SOCK_SEQPACKET)
		return 0;
	size = sizeof(peer);
	return getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &peer, &size) ? 0 : peer.pid;
}

static void broker_take(int server)
{
	static struct {
		struct broker_header header;
		char bytes[BROKER_BYTES];
	} packet;
	static struct broker_answer refusal = { .fd = -1 };
	const ssize_t head = sizeof(packet.header);
	int socket;
	const ssize_t length = packet_take(server, &packet, sizeof(packet), &socket);

	if (socket < 0)
		return;
	/* Otherwise the server could make the broker write to a third party, as root. */
	if (length < head || broker_peer(socket) != broker_peer(server)) {
		close(socket);
		return;
	}
	refusal.error = task_start(&packet.header, length - head, socket);
	if (refusal.error)
		broker_answer(socket, &refusal);
}

/* Returns when the server has gone. */
static void broker_serve(int server)
{
	struct pollfd all[TASKS + 2] = {
		[TASKS] = { .fd = broker.wake, .events = POLLIN },
		[TASKS + 1] = { .fd = server, .events = POLLIN | POLLRDHUP },
	};
	struct task *task;
	eventfd_t count;
	unsigned int i;

	for (;;) {
		for (i = 0, task = broker.tasks; i < TASKS; i++, task++)
			all[i].fd = task->bytes && !task->cancelled ? task->request.socket : -1;
		if (poll(all, TASKS + 2, -1) < 0 && errno != EINTR)
			return;
		eventfd_read(broker.wake, &count);
		for (i = 0, task = broker.tasks; i < TASKS; i++, task++)
			if (task->bytes && task->done)
				task_end(task);
			else if (all[i].revents)
				task->cancelled = true;
		if (all[TASKS + 1].revents & ~POLLIN)
			return;
		if (all[TASKS + 1].revents)
			broker_take(server);
	}
}

/* It inherits the server's blocked signals, so it outlasts a SIGTERM to the whole unit. */
__attribute__((noreturn))
static void broker_run(int server, int listeners)
{
	while (listeners-- > 0)
		close(SD_LISTEN_FDS_START + listeners);
	prctl(PR_SET_NAME, "paxos-broker", 0L, 0L, 0L);
	prctl(PR_SET_DUMPABLE, 0L, 0L, 0L, 0L);
	broker.wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (broker.wake >= 0)
		broker_serve(server);
	_exit(EXIT_SUCCESS);
}

int broker_start(void)
{
	const int listeners = sd_listen_fds(0);
	int ends[2], error;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends))
		return -1;
	broker.pid = fork();
	error = errno;
	if (!broker.pid) {
		close(ends[0]);
		broker_run(ends[1], listeners);
	}
	close(ends[1]);
	if (broker.pid > 0)
		broker_socket = ends[0];
	else
		close(ends[0]);
	errno = error;
	return broker_socket;
}

/* The socket stays open, since other threads may still use it. */
void broker_stop(void)
{
	shutdown(broker_socket, SHUT_WR);
	if (poll(&(struct pollfd){ .fd = broker_socket }, 1, END_MS) > 0)
		waitpid(broker.pid, NULL, 0);
}
