// SPDX-License-Identifier: GPL-2.0
#include "gateway/gateway.h"
#include "scan.h"

#define MEMORY (256 << 20)

void scan_set(struct scan *scan, const struct gateway *gateway, uint32_t flags,
	      struct paxos_bytes key, struct paxos_bytes end)
{
	scan->space = paxos_string(gateway->settings.prefix);
	scan->flags = flags;
	scan->key = key;
	scan->end = end;
}

void scan_set_range(struct scan *scan, const struct gateway *gateway, const struct bytes *key,
		    const struct bytes *end)
{
	scan_set(scan, gateway, end->length ? PAXOS_F_RANGE : 0, to_store(key), space_end(end));
}

static inline struct paxos_request scan_request(const struct scan *scan)
{
	return (struct paxos_request){
		.flags = scan->flags, .space = scan->space, .key = scan->key, .end = scan->end,
		.revision = scan->revision, .limit = scan->limit, .number = scan->number,
	};
}

void scan_start(struct scan *scan, struct store *store, store_done take)
{
	struct paxos_request get = scan_request(scan);

	store_read(store, &scan->ask, scan->purpose, &get, take);
}

void scan_resume(struct scan *scan, uint64_t revision, struct paxos_bytes last)
{
	struct paxos_request get = scan_request(scan);

	/* The first page has counted all keys. */
	get.flags &= ~PAXOS_F_TOTAL;
	get.revision = revision;
	get.after = last;
	if (get.flags & PAXOS_F_PREFIX)
		get.key.at = last.at;
	store_read(scan->ask.store, &scan->ask, READ_FOLLOW_UP, &get, scan->ask.done);
}

bool scan_next(struct scan *scan, const struct paxos_result *page)
{
	if (page->error || !page->more || !page->n_pairs)
		return false;
	scan_resume(scan, page->revision, page->pairs[page->n_pairs - 1].key);
	return true;
}

/* A 0 byte follows the copy. */
static bool collection_copy(struct collection *all, struct paxos_bytes *bytes)
{
	void *copy = arena_take(all->arena, bytes->length + 1);

	if (copy && bytes->length)
		memcpy(copy, bytes->at, bytes->length);
	bytes->at = copy;
	return copy;
}

static int collection_keep(struct collection *all, const struct paxos_result *page)
{
	struct paxos_pair pair;
	size_t i;

	if (all->one_page && page->more)
		return -EFBIG;
	all->arena = all->arena ?: arena_new(MEMORY);
	if (!all->arena)
		return -ENOMEM;
	for (i = 0; i < page->n_pairs; i++) {
		pair = page->pairs[i];
		if (!collection_copy(all, &pair.key) || !collection_copy(all, &pair.value))
			return -ENOMEM;
		buffer_add(&all->pairs, &pair, sizeof(pair));
	}
	return all->pairs.failed || !arena_budget_charge(&all->charged, all->pairs.size) ?
		       -ENOMEM : 0;
}

static void collection_take(struct store_call *ask, const struct paxos_result *page)
{
	struct collection *all = (struct collection *)ask;
	const int error = page->error ?: collection_keep(all, page);
	const struct paxos_pair *pairs = (const void *)all->pairs.bytes;

	all->revision = page->revision;
	if (error || !scan_next(&all->scan, page))
		all->done(all, error, pairs, error ? 0 : all->pairs.length / sizeof(*pairs));
}

void collection_start(struct collection *all, struct store *store)
{
	collection_end(all);
	scan_start(&all->scan, store, collection_take);
}

void collection_end(struct collection *all)
{
	scan_stop(&all->scan);
	arena_budget_charge(&all->charged, 0);
	buffer_free(&all->pairs);
	arena_free(all->arena);
	all->arena = NULL;
}
