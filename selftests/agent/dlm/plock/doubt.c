// SPDX-License-Identifier: GPL-2.0
/*
 * The linker puts this before store_txn(). With PLOCK_DOUBT, the outcome of some
 * changes is unknown: they were made, or never are, or are made later, when others have
 * been made since.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "resource/store.h"

#define ITEMS	4
#define LATER	8	/* calls at most */

int __real_store_txn(struct store *store, const struct store_if *ifs,
		     unsigned int n_ifs, const struct store_change *changes,
		     unsigned int n_changes);
int __wrap_store_txn(struct store *store, const struct store_if *ifs,
		     unsigned int n_ifs, const struct store_change *changes,
		     unsigned int n_changes);

/* A change that is still under way. */
static __thread struct {
	unsigned int calls;	/* until it arrives; 0: there is none */
	unsigned int n_ifs, n_changes;
	struct store_if ifs[ITEMS];
	struct store_change changes[ITEMS];
} late;

static void *copy(const void *bytes, size_t length)
{
	void *to = malloc(length + 1);

	if (!to)
		abort();
	return memcpy(to, bytes, length);
}

/* Copies stay for good: this is a test. */
static void keep(const struct store_if *ifs, unsigned int n_ifs,
		 const struct store_change *changes, unsigned int n_changes)
{
	unsigned int i;

	late.calls = 2 + rand() % (LATER - 1);
	late.n_ifs = n_ifs;
	late.n_changes = n_changes;
	for (i = 0; i < n_ifs; i++) {
		late.ifs[i] = ifs[i];
		late.ifs[i].key = copy(ifs[i].key, strlen(ifs[i].key) + 1);
	}
	for (i = 0; i < n_changes; i++) {
		late.changes[i] = changes[i];
		late.changes[i].key = copy(changes[i].key,
					   strlen(changes[i].key) + 1);
		if (changes[i].value)
			late.changes[i].value = copy(changes[i].value,
						     changes[i].length);
	}
}

/* Nobody hears what becomes of it. */
static void arrive(struct store *store)
{
	uint64_t seen = store->seen;

	__real_store_txn(store, late.ifs, late.n_ifs, late.changes,
			 late.n_changes);
	store->seen = seen;
}

int __wrap_store_txn(struct store *store, const struct store_if *ifs,
		     unsigned int n_ifs, const struct store_change *changes,
		     unsigned int n_changes)
{
	uint64_t seen = store->seen;

	if (late.calls && !--late.calls)
		arrive(store);
	if (!getenv("PLOCK_DOUBT") || rand() % 8)
		return __real_store_txn(store, ifs, n_ifs, changes, n_changes);
	if (rand() % 2 && !late.calls && n_ifs <= ITEMS && n_changes <= ITEMS)
		keep(ifs, n_ifs, changes, n_changes);
	else if (rand() % 2)
		__real_store_txn(store, ifs, n_ifs, changes, n_changes);
	store->seen = seen;
	snprintf(store->error, sizeof(store->error), "nobody knows");
	return PAXOS_UNKNOWN;
}
