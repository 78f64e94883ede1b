/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_STORE_H
#define _PAXOS_GATEWAY_STORE_H

/*
 * The client library in the gateway's event loop. The requests of one turn of the loop
 * are sent together.
 */

#include "lib/paxosclient.h"

/* Dialects read through consistency.h or scan.h. */
#ifdef GATEWAY_DIALECT
#pragma GCC poison PAXOS_OP_GET PAXOS_OP_LIST PAXOS_OP_BARRIER PAXOS_F_LOCAL
#endif

struct gateway;
struct group;
struct rescue;
struct scope;
struct store;
struct store_call;

/* After a result that is not partial, @call may be used again. */
typedef void (*store_done)(struct store_call *call,
			   const struct paxos_result *answer);

/*
 * A request in the caller's memory, cleared at first. @asked: it is in flight. The rest is
 * private to this directory.
 */
struct store_call {
	bool asked;
	bool watches, over_quota;
	uint8_t reserve;	/* enum paxos_kv_reserve */
	uint64_t began;		/* in us; 0: it is no write */
	struct rescue *rescue;
	struct store *store;
	store_done done;
	struct paxos_call *call;
	struct store_call *next;
};

/* 0, or an exit status with a sentence in @error. */
int store_start(struct gateway *gateway, char *error, size_t size);
void store_stop(struct gateway *gateway);
/* As paxos_client_narrow(). */
int store_narrow(struct store *store, const struct scope *scope);

/* Never calls @done before it returns. */
void store_ask(struct store *store, struct store_call *call,
	       const struct paxos_request *request, store_done done);
/* Send a request whose answer is of no interest, unless memory is short. */
void store_tell(struct store *store, const struct paxos_request *request);
/* Its answer is of no interest any more; nothing happens if it was not asked. */
void store_forget(struct store *store, struct store_call *call);

/* The same for a request that has no arguments. */
static inline void store_ask_op(struct store *store, struct store_call *call,
				enum paxos_op op, store_done done)
{
	store_ask(store, call, &(struct paxos_request){ .op = op }, done);
}

/* Did a request fail only because its time ran out? */
static inline bool store_timed_out(int error)
{
	return error == PAXOS_UNKNOWN || error == -ETIMEDOUT ||
	       error == -ENOLINK || error == -EUNATCH;
}

/* Does the kernel refuse this gateway's watches? Then its clients hear of no change. */
bool store_deaf(const struct store *store);
#define STORE_DEAF "the kernel refuses watches: this host has too many"

/* The latest revision that any answer has named. */
uint64_t store_seen(const struct store *store);
/* The group, as it was within the last 10 ms; and as it is now. */
const struct group *store_group(struct store *store);
const struct group *store_group_now(struct store *store);

#endif
