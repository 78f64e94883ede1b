// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdlib.h>
#include "answer.h"
#include "services.h"
#include "gateway/store/space.h"

/*
 * LeaseKeepAlive: a client sends an id whenever the lease's time is to begin again, and
 * is told how long it lasts then. 0: there is no such lease.
 */

/* Of one client: those that the store is asked for, and all that wait for that. */
#define ASKED_MAX 256
#define KEEPS_MAX 65536

struct keeper;

/* One id: first the lease is kept, then its time is looked up. */
struct keep {
	struct store_call ask;
	struct keeper *keeper;
	struct keep *next;
	int64_t id;
};

/**
 * struct keeper - a client's stream
 * @keeps: @n of them in the order in which they came; @last: where the next one is put
 * @asked: that many were asked for, and @waiting is the first that was not
 * @closed: the client sends no more
 */
struct keeper {
	struct call *call;
	struct keep *keeps, **last, *waiting;
	unsigned int n, asked;
	bool closed;
};

/* It was asked for, so it is one of the first. */
static void drop(struct keep *keep)
{
	struct keeper *keeper = keep->keeper;
	struct keep **at = &keeper->keeps;

	while (*at != keep)
		at = &(*at)->next;
	*at = keep->next;
	if (!*at)
		keeper->last = at;
	keeper->n--;
	keeper->asked--;
	free(keep);
}

/* Forget all. */
static void release(struct keeper *keeper)
{
	struct store *store = call_gateway(keeper->call)->store;
	struct keep *keep;

	while ((keep = keeper->keeps)) {
		keeper->keeps = keep->next;
		store_forget(store, &keep->ask);
		free(keep);
	}
	free(keeper);
}

static void end(struct keeper *keeper, const struct paxos_result *failed)
{
	struct call *call = keeper->call;

	release(keeper);
	if (failed)
		answer_fail(call, failed);
	else
		call_end(call);
}

static void ask_next(struct keeper *keeper);

static void reply(struct keep *keep, uint64_t ttl)
{
	struct keeper *keeper = keep->keeper;
	struct gateway *gateway = call_gateway(keeper->call);
	/* Not the keep's own revision: it may be older than one that was reported. */
	const struct api_lease_keep_alive_response response = {
		.header = answer_header(gateway, store_seen(gateway->store)),
		.id = keep->id,
		.ttl = ttl / 1000,
	};

	drop(keep);
	ask_next(keeper);
	call_reply(keeper->call, &response);
	if (keeper->closed && !keeper->keeps)
		end(keeper, NULL);
}

static void ask_about(struct keep *keep, enum paxos_op op, store_done done)
{
	store_ask(call_gateway(keep->keeper->call)->store, &keep->ask,
		  &(struct paxos_request){
			.op = op, .lease = space_lease_named(keep->id),
		  }, done);
}

static void take_time(struct store_call *ask, const struct paxos_result *answer)
{
	struct keep *keep = (struct keep *)ask;

	if (answer->error && answer->error != -EKEYEXPIRED)
		end(keep->keeper, answer);
	else
		reply(keep, answer->ttl);
}

static void take_keep(struct store_call *ask, const struct paxos_result *answer)
{
	struct keep *keep = (struct keep *)ask;

	if (answer->error == -EKEYEXPIRED)
		reply(keep, 0);
	else if (answer->error)
		end(keep->keeper, answer);
	else
		ask_about(keep, PAXOS_OP_LEASE, take_time);
}

/* Have the store keep the next lease, if it is its turn. */
static void ask_next(struct keeper *keeper)
{
	struct keep *keep = keeper->waiting;

	if (!keep || keeper->asked == ASKED_MAX)
		return;
	keeper->waiting = keep->next;
	keeper->asked++;
	ask_about(keep, PAXOS_OP_KEEP, take_keep);
}

static struct keeper *keeper_of(struct call *call)
{
	void **context = call_context(call);
	struct keeper *keeper = *context;

	if (keeper)
		return keeper;
	keeper = calloc(1, sizeof(*keeper));
	if (keeper) {
		keeper->call = call;
		keeper->last = &keeper->keeps;
	}
	*context = keeper;
	return keeper;
}

void lease_keep_alive(struct call *call, const void *message)
{
	const struct api_lease_keep_alive_request *request = message;
	struct keeper *keeper = keeper_of(call);
	struct keep *keep = NULL;

	if (keeper && keeper->n < KEEPS_MAX && !call_full(call))
		keep = calloc(1, sizeof(*keep));
	if (!keep) {
		const struct paxos_result busy = { .error = -EAGAIN, .text = "" };

		if (keeper)
			end(keeper, &busy);
		else
			answer_fail(call, &busy);
		return;
	}
	keep->keeper = keeper;
	keep->id = request->id;
	*keeper->last = keep;
	keeper->last = &keep->next;
	keeper->n++;
	if (!keeper->waiting)
		keeper->waiting = keep;
	ask_next(keeper);
}

void lease_keep_alive_closed(struct call *call)
{
	struct keeper *keeper = *call_context(call);

	if (!keeper) {
		call_end(call);
		return;
	}
	keeper->closed = true;
	if (!keeper->keeps)
		end(keeper, NULL);
}

void lease_keep_alive_gone(struct call *call)
{
	struct keeper *keeper = *call_context(call);

	if (keeper)
		release(keeper);
}
