/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_TXN_H
#define _PAXOS_ETCD_TXN_H

/*
 * Transactions, and all other writes, which are transactions of one operation.
 *
 * Each is one entry of the group's log. If it has transactions inside, compares the
 * values of a range, or has puts that keep a value or a lease, the keys on which that
 * depends are read first: etcd makes all compares before it changes anything, so the
 * outcome of each is known then, and what has to be done is a plain list. The entry
 * names the revision in which each of those keys was last changed. If one has changed,
 * all begins again.
 *
 * Only a transaction that has no operations but ranges needs no entry. A quorum says which
 * revision is the present one, and everything is read there. If it is compacted
 * meanwhile, all begins again.
 *
 * What an operation answers is computed from the store as it was right before the
 * entry, and from the operations before it.
 */

#include "answer.h"
#include "range.h"

#define TXN_OPS	  128	/* of etcd, in one list */
#define TXN_STEPS 512	/* of the store, in one entry */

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
 * @value, @lease: of a put: what is written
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
 * @succeeded: not @guarded: the compares held
 * @chosen: the entry was, and did what it should
 * @steps: what is done, @n_steps
 * @deleted: how many keys the entry has deleted
 * @rounds: how often it has begun again
 * @pending: how many answers of the store are awaited
 * @failed: one of them was this error
 */
struct txn {
	struct store_call ask;
	struct call *call;
	const struct api_txn_request *request;
	txn_done done;
	bool reading;
	uint64_t past;
	bool guarded;
	bool succeeded;
	bool chosen;
	struct txn_read *reads;
	size_t n_reads;
	struct txn_step *steps;
	size_t n_steps;
	struct api_txn_response response;
	struct api_response_header header;
	uint64_t deleted;
	unsigned int rounds;
	size_t pending;
	int failed;
};

/* txn.c: do @request, which stays valid as long as @call. */
void txn_start(struct call *call, const struct api_txn_request *request,
	       txn_done done);

/* The same with one operation, after txn_check(). */
void txn_one(struct call *call, const struct api_request_op *op, txn_done done);

/*
 * End the call with an error. If the transaction was done, that is not this one, but says
 * that the outcome is unknown.
 */
void txn_fail(struct txn *txn, int error);
/* Memory of the call. NULL: the call has ended. */
void *txn_take(struct txn *txn, size_t size);

/* txn_plan.c: the keys to read first, if any. False: the call has ended. */
bool txn_gather(struct txn *txn);
/* What is to be done, as far as is known: steps and response. As above. */
bool txn_plan(struct txn *txn);

/* txn_write.c: the entry, whose items are valid until the next call of this. */
struct paxos_request txn_write(const struct txn *txn);

/* txn_answer.c: ask for what the answers need: how much that is, or -1: no memory. */
int txn_look(struct txn *txn);
/* txn.c: one such answer has come. */
void txn_looked(struct txn *txn, int error);
/* Fill in the answers of all steps. False: there is no memory. */
bool txn_answer(struct txn *txn);

/* txn_check.c: false: the call has ended with the error that etcd gives. */
bool txn_check(struct call *call, const struct api_txn_request *request);

#endif
