/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_PULL_H
#define _PAXOS_ETCD_PULL_H

/*
 * What has happened to the keys of a range, asked from the store one answer at a time.
 * The store may split a revision that is large; here it arrives whole. It leaves out a
 * pair before that is large; here it is read by itself.
 */

#include "gateway/gateway.h"
#include "space.h"
#include "store.h"

/* A key was put or, if kv.version is 0, deleted. @before.version 0: there was none. */
struct change {
	struct paxos_pair kv, before;
};

/**
 * struct pull - whoever asks owns it, and clears it first
 * @key, @end: the range, as in space.h
 * @next: the first revision that is wanted; then, the first that is not complete yet
 * @before: also ask for the pairs before
 * @wait: how long the store may wait for something to happen, in ms
 * @done: takes @n changes, all below @next, which are valid until it returns. It may
 *        be none. @error: a negative errno; -ESTALE: some of it was compacted
 * The rest belongs to pull.c.
 */
struct pull {
	struct store_call ask;
	struct gateway *gateway;
	struct bytes key, end;
	uint64_t next;
	bool before;
	uint32_t wait;
	void (*done)(struct pull *pull, int error, const struct change *changes,
		     size_t n);

	uint32_t sub;
	struct arena *arena;
	struct change *held;
	size_t n_held;

	uint64_t then;
	struct arena *late_arena;
	struct change *late;
	size_t n_late, at;
};

void pull_ask(struct pull *pull);
/* Forget what was asked and what is held. */
void pull_end(struct pull *pull);

#endif
