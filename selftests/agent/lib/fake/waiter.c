// SPDX-License-Identifier: GPL-2.0
/* Requests that are answered once their member has caught up, as in kmod/kv/netlink/wait.c. */
#include "fake.h"

static int waiter_add(const struct request *request)
{
	struct request *waiter = request_keep(request);

	TAILQ_INSERT_TAIL(&request->replica->waiters, waiter, next);
	return LATER;
}

int waiter_read(struct request *request, int (*answer)(struct request *request))
{
	const bool kv = request->header->nlmsg_type == fake.kv_family;

	if (member_catch_up(request)) {
		if (request->replica->copies[request->port->member])
			watches_tell(request->replica);
		return answer(request);
	}
	request->resume = answer;
	request->until = fake.now +
			 number(request->attrs[kv ? PAXOS_KV_A_TIMEOUT : PAXOS_A_TIMEOUT]);
	return waiter_add(request);
}

static int waiter_send(struct request *waiter)
{
	return port_send(waiter->port, (const void *)waiter->answer->bytes);
}

/* The time-out of a change ends when it is chosen. */
int waiter_change(struct request *request, const struct nlmsghdr *answer)
{
	if (member_catch_up(request))
		return port_send(request->port, answer);
	request->answer = datagram_new(answer, answer->nlmsg_len);
	request->resume = waiter_send;
	request->until = UINT64_MAX;
	return waiter_add(request);
}

static void waiter_drop(struct request *waiter)
{
	TAILQ_REMOVE(&waiter->replica->waiters, waiter, next);
	free(waiter->answer);
	free(waiter);
}

static int waiter_expire(struct request *waiter)
{
	if (waiter->header->nlmsg_type == fake.log_family) {
		say_outcome(waiter->port, waiter->header, PAXOS_NL_OUTCOME_NOT_CHOSEN);
		return 0;
	}
	if (!member_leader(waiter->port->member))
		return refuse(waiter, -ENOLINK, NO_QUORUM);
	return refuse(waiter, -ETIMEDOUT, "this host has not applied everything in time");
}

void waiters_tell(struct replica *replica)
{
	struct request *waiter, *next;
	int result;

	for (waiter = TAILQ_FIRST(&replica->waiters); waiter; waiter = next) {
		next = TAILQ_NEXT(waiter, next);
		if (member_catch_up(waiter))
			result = waiter->resume(waiter);
		else if (fake.now >= waiter->until)
			result = waiter_expire(waiter);
		else
			continue;
		port_ack(waiter->port, waiter->header, result, waiter->text);
		waiter_drop(waiter);
	}
}

void waiters_drop(struct replica *replica, const struct port *port)
{
	struct request *waiter, *next;

	for (waiter = TAILQ_FIRST(&replica->waiters); waiter; waiter = next) {
		next = TAILQ_NEXT(waiter, next);
		if (waiter->port == port)
			waiter_drop(waiter);
	}
}
