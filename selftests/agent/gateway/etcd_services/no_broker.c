// SPDX-License-Identifier: GPL-2.0
/* The broker's handlers run in the thread that asks, so they see what a test has faked. */
#include <sys/socket.h>
#include <unistd.h>
#include "gateway/privsep/broker.h"
#include "gateway/privsep/group.h"
#include "gateway/store/scope.h"

static broker_handler handlers[BROKER_OPS];

void broker_allow(enum broker_op op, broker_handler handler)
{
	handlers[op] = handler;
}

void scope_add(struct scope *scope, const char *key, enum scope_access access)
{
	(void)scope, (void)key, (void)access;
}

uint32_t broker_group(void)
{
	return 1;
}

int broker_ask(const struct broker_request *request, struct broker_answer *answer)
{
	*answer = (struct broker_answer){ .fd = -1 };
	answer->error = handlers[request->op](request, answer);
	return answer->error;
}

int broker_send(const struct broker_request *request)
{
	struct broker_answer answer;
	int ends[2];

	if (socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends))
		return -1;
	broker_ask(request, &answer);
	send(ends[1], &answer, sizeof(answer), 0);
	close(ends[1]);
	return ends[0];
}

int broker_receive(int socket, struct broker_answer *answer)
{
	recv(socket, answer, sizeof(*answer), 0);
	return answer->error;
}
