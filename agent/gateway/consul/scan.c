// SPDX-License-Identifier: GPL-2.0
#include "options.h"
#include "scan.h"

#define MEMORY (256 << 20)

/* A 0 byte follows the copy. */
static bool scan_copy(struct scan *scan, struct paxos_bytes *bytes)
{
	void *copy = arena_take(scan->arena, bytes->length + 1);

	if (copy && bytes->length)
		memcpy(copy, bytes->at, bytes->length);
	bytes->at = copy;
	return copy;
}

static int scan_keep(struct scan *scan, const struct paxos_result *page)
{
	struct paxos_pair pair;
	size_t i;

	scan->arena = scan->arena ?: arena_new(MEMORY);
	if (!scan->arena)
		return -ENOMEM;
	for (i = 0; i < page->n_pairs; i++) {
		pair = page->pairs[i];
		if (!scan_copy(scan, &pair.key) || !scan_copy(scan, &pair.value))
			return -ENOMEM;
		buffer_add(&scan->pairs, &pair, sizeof(pair));
	}
	return scan->pairs.failed || !arena_budget_charge(&scan->charged, scan->pairs.size) ?
		       -ENOMEM : 0;
}

static void scan_take(struct store_call *ask, const struct paxos_result *page)
{
	struct scan *scan = (struct scan *)ask;
	const int error = page->error ?: scan_keep(scan, page);
	const struct paxos_pair *pairs = (const void *)scan->pairs.bytes;
	const size_t n = error ? 0 : scan->pairs.length / sizeof(*pairs);
	struct paxos_request next;

	scan->revision = page->revision;
	if (!n || !page->more) {
		scan->done(scan, error, pairs, n);
		return;
	}
	next = scan->request;
	next.flags |= PAXOS_F_LOCAL;
	next.revision = page->revision;
	next.after = pairs[n - 1].key;
	store_ask(consul->store, ask, &next, scan_take);
}

void scan_start(struct scan *scan)
{
	scan_end(scan);
	store_ask(consul->store, &scan->ask, &scan->request, scan_take);
}

void scan_end(struct scan *scan)
{
	store_forget(consul->store, &scan->ask);
	arena_budget_charge(&scan->charged, 0);
	buffer_free(&scan->pairs);
	arena_free(scan->arena);
	scan->arena = NULL;
}
