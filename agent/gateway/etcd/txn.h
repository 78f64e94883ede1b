/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_TXN_H
#define _PAXOS_ETCD_TXN_H

/*
 * Transactions, and all other writes, which are transactions of one operation.
 *
 * Each is one entry of the group's log. The store evaluates it once, and says which
 * branches it took.
 *
 * A transaction that has no operations but ranges needs no entry. A quorum says which
 * revision is the present one, and everything is read there. If it is compacted
 * meanwhile, all begins again.
 *
 * If the store refuses a transaction, as when all its branches together are too large,
 * that is guarded instead: its keys are read at one revision, which leaves a plain list
 * of operations, and the entry does these only if none of the keys has changed since.
 * Otherwise all begins again.
 *
 * What an operation answers is computed from the store as it was right before the
 * entry, and from the operations before it.
 */

#include "answer.h"
#include "gateway/aside.h"
#include "range.h"

#define TXN_OPS	   128	/* in one list, by default */
#define TXN_NESTED 384	/* more, with nested transactions */

/* The most operations in one list. */
static inline size_t txn_ops_limit(const struct call *call)
{
	return call_gateway(call)->settings.txn_ops ?: TXN_OPS;
}

/* The most that one entry does. */
static inline size_t txn_steps_limit(const struct call *call)
{
	return txn_ops_limit(call) + TXN_NESTED;
}

struct txn;
typedef void (*txn_done)(struct txn *txn, struct api_txn_response *response);

/**
 * struct txn_read - a key or a range on which it depends what is done
 * @request: with a revision, it only asks whether that can be read
 * @error: if it cannot
 * @used: what is done now does depend on it
 */
struct txn_read {
	struct range range;
	struct api_range_request request;
	struct txn *txn;
	int error;
	bool used;
};

/* What the store had in a range before the entry. */
struct txn_past {
	struct range range;
	struct api_range_request request;
	struct txn *txn;
};

/**
 * struct txn_step - one operation that is done
 * @op, @answer: of the client
 * @value, @lease: of a guarded put: what is written
 * @past: if the answer depends on it
 */
struct txn_step {
	const struct api_request_op *op;
	struct api_response_op *answer;
	struct bytes value;
	int64_t lease;
	struct txn_past *past;
};

/**
 * struct txn - a transaction under way, in memory of @call
 * @done: takes the response and ends the call; after an error it has ended already
 * @reading: it cannot change anything: there is no entry
 * @past: what was there before the entry, or is read, is of this revision
 * @guarded: keys are read first: @reads, @n_reads of them
 * @outcome: not @guarded: what the store has answered; only while that is planned
 * @nests: how many of its nested transactions are planned
 * @chosen: the entry was, and may have changed something
 * @steps: what is done, @n_steps
 * @reached: the header of the next answer: @before until a step has changed something, then
 *	     @header. As in etcd, that of a nested transaction is @none
 * @deleted: how many keys the entry has deleted
 * @rounds: how often it has begun again
 * @pending: how many answers of the store are awaited
 * @failed: one of them was this error
 * @work: to make the response and encode it; @job: makes it if that is much
 */
struct txn {
	struct store_call ask;
	struct call *call;
	const struct api_txn_request *request;
	txn_done done;
	bool reading;
	uint64_t past;
	bool guarded;
	const struct paxos_result *outcome;
	unsigned int nests;
	bool chosen;
	struct txn_read *reads;
	size_t n_reads;
	struct txn_step *steps;
	size_t n_steps;
	struct api_txn_response response;
	struct api_response_header header, before, none, *reached;
	uint64_t deleted;
	unsigned int rounds;
	size_t pending;
	int failed;
	size_t work;
	struct job job;
};

/* txn.c: do @request, which stays valid as long as @call. */
void txn_start(struct call *call, const struct api_txn_request *request,
	       txn_done done);

/* The same with one operation, after txn_check(). */
void txn_one(struct call *call, const struct api_request_op *op, txn_done done);
/* A txn_done that replies with the header alone. */
void txn_answer_empty(struct txn *txn, struct api_txn_response *response);

/*
 * End the call with an error. If the transaction was done, that is not this one, but says
 * that the outcome is unknown.
 */
void txn_fail(struct txn *txn, int error);
/* Memory of the call. NULL: the call has ended. */
void *txn_take(struct txn *txn, size_t size);

/* txn_plan.c: does it only read? Does it need more than a plain list of operations? */
bool txn_only_reads(const struct api_txn_request *request);
bool txn_depends(const struct api_txn_request *request);
/* Of any way through its branches. */
size_t txn_most_steps(const struct api_txn_request *request);
/* Make it guarded: find the keys to read first. False: the call has ended. */
bool txn_gather(struct txn *txn);
/* What is to be done, as far as is known: steps and response. As above. */
bool txn_plan(struct txn *txn);

/*
 * txn_write.c: send the entry. -EMSGSIZE: no memory;
 * -E2BIG: a section has more than txn_steps_limit() items.
 */
int txn_write(struct txn *txn, store_done done);

/* txn_answer.c: ask for what the answers need: how much that is, or -1: no memory. */
int txn_look(struct txn *txn);
/* txn.c: one such answer has come. */
void txn_looked(struct txn *txn, int error);
/* Take the memory for the answers of all steps, and set @work. False: there is none. */
bool txn_prepare_answer(struct txn *txn);
/* Fill them in. Any thread may do so. */
void txn_answer(struct txn *txn);

/*
 * txn_check.c: false: the call has ended with the error that etcd gives. Otherwise the
 * ranges of @request have been through length_clip().
 */
bool txn_check(struct call *call, const struct api_txn_request *request);

#endif
