/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_HISTORY_H
#define _SYSTEM_HISTORY_H

/* What the clients did and saw. A restore or a recovery begins a new era. */

#include "cluster/linearizability/history.h"
#include "machine/host.h"

#define REGISTERS	3
#define LOCK_TTL	3000

extern unsigned int history_era;
/* When the lasting client of each host was last served, and when the lock was last held. */
extern uint64_t history_served[HOSTS_MAX + 1], history_locked;

/* A call on a register is recorded when it begins, so that its host may die. */
struct call {
	unsigned int key, index, era, boot;
};

uint64_t history_new_value(void);
struct call history_call(unsigned int key, enum kind kind, uint64_t value, uint64_t expected);
/* @error: the library's. @found: by a get. */
void history_return(struct call call, int error, bool succeeded, uint64_t found);

/* The ledger: keys that are written once, and never deleted. */
uint64_t ledger_write(void);
void ledger_written(uint64_t key, int error, uint64_t revision);
/* All keys that were acknowledged before @time are in slots below @slot. */
void ledger_precedes(uint64_t time, uint64_t slot);
/* A linearizable list of it, which began at @since, has exactly these @keys. */
void ledger_compare(uint64_t since, const uint64_t *keys, size_t n);

/*
 * This process holds the lock, and was told at @when that it has @remaining more by its host's
 * clock; or it is about to release the lock.
 */
void lock_held(uint64_t token, uint64_t when, uint64_t remaining);
void lock_releasing(void);

/* The clients of @host continue from where they were at @time, so a call may be made twice. */
void history_revert(const struct host *host, uint64_t time);

/* The registers must be linearizable. */
void history_check(void);
/*
 * Only those writes must survive that were acknowledged before @time, or are known to be
 * in a slot up to @slot. None is above its revision.
 */
void history_cut(uint64_t time, uint64_t slot);

#endif
