/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_TXN_H
#define _PAXOS_CONSUL_TXN_H

/*
 * A transaction on the clients' keys. It reads them at one revision, works out the result here,
 * and commits that if nothing it has read has changed. Otherwise it starts over.
 */

#include "entry.h"
#include "feed.h"
#include "request.h"
#include "turn.h"

struct step;
struct txn;

enum verb_flag {
	VERB_WRITES = 1 << 0,
	VERB_BLIND = 1 << 1,	/* it need not read its key */
	VERB_TREE = 1 << 2,
	VERB_LOCKS = 1 << 3,
};

/* @entry: the step's key as earlier steps have left it. NULL for a tree. */
struct verb {
	const char *name;
	unsigned int flags;
	void (*apply)(struct txn *txn, struct step *step, struct entry *entry);
};

/**
 * struct step - an operation
 * @name: of @verb, as the client wrote it
 * @given: its key, value, flags, session and, in @mod, its index
 * @error: why it failed, or NULL; @invalid: the client's mistake, rather than a lost race
 */
struct step {
	struct collection read;
	struct txn *txn;
	const struct verb *verb;
	const char *name;
	struct entry given;
	const char *error;
	bool invalid;
};

/**
 * struct txn - lives in its @request
 * @report: replies, unless the store has failed
 * @results: an array of struct entry
 * @failed: a step has an error, and nothing was changed
 * @revision: that was read. Until the commit, the next one stands for the transaction's own
 * @cells: the keys that it knows, in @arena
 * @n_read: how many steps have been read
 */
struct txn {
	struct request *request;
	void (*report)(struct txn *txn);
	struct buffer results;
	bool writes, stale, failed, has_read;
	uint64_t revision;
	struct kv_tree cells;
	struct arena *arena;
	struct batch batch;
	struct store_call ask;
	struct feed_wait wait;
	struct timer deadline;
	struct turn turn;
	size_t n_read, n_steps;
	struct step steps[];
};

/* NULL: the request was answered. The caller sets @writes, @stale and the steps. */
struct txn *txn_new(struct request *request, size_t most, void (*report)(struct txn *txn));
void txn_run(struct txn *txn);

/* Never NULL: an unknown verb fails when it is applied. */
const struct verb *verb_named(const char *name);
/* A set whose key no other step uses needs no read, so other writers cannot starve it. */
void verbs_simplify(struct txn *txn);
/* Note what was read, unless it is known. Returns the transaction's copy; NULL: no memory. */
struct entry *verbs_know(struct txn *txn, const struct entry *entry);
/* Fill in @batch, @results and the errors. */
void verbs_apply(struct txn *txn);

#endif
