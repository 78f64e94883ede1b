// SPDX-License-Identifier: GPL-2.0
/* The server's side of broker.h. */
#include <errno.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>
#include "broker.h"
#include "packet.h"

#define LOOK_MS 50

int broker_socket = -1;

int broker_send(const struct broker_request *request)
{
	struct broker_header header = { request->op, request->number };
	struct iovec parts[] = {
		{ &header, sizeof(header) }, { (void *)request->bytes, request->length },
	};
	int ends[2], error;

	if (broker_socket < 0)
		return -ENOTCONN;
	if (request->length > BROKER_BYTES)
		return -EMSGSIZE;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends))
		return -errno;
	error = packet_pass(broker_socket, parts, 2, ends[1]);
	close(ends[1]);
	if (error)
		close(ends[0]);
	return error ? -error : ends[0];
}

static int broker_failed(struct broker_answer *answer, int error)
{
	*answer = (struct broker_answer){ .error = error, .fd = -1 };
	return error;
}

int broker_receive(int socket, struct broker_answer *answer)
{
	int fd;
	const ssize_t length = packet_take(socket, answer, sizeof(*answer), &fd);

	if (length != sizeof(*answer))
		return broker_failed(answer, length < 0 ? -length : EPIPE);
	answer->fd = fd;
	return answer->error;
}

int broker_ask(const struct broker_request *request, struct broker_answer *answer)
{
	struct pollfd reply = { .fd = broker_send(request), .events = POLLIN };
	unsigned int waited = 0;
	int error = 0;

	if (reply.fd < 0)
		return broker_failed(answer, -reply.fd);
	while (!error && poll(&reply, 1, LOOK_MS) <= 0) {
		waited += LOOK_MS;
		if (request->cancelled && *request->cancelled)
			error = ECANCELED;
		else if (request->ms && waited >= request->ms)
			error = ETIMEDOUT;
	}
	error = error ? broker_failed(answer, error) : broker_receive(reply.fd, answer);
	close(reply.fd);
	return error;
}
