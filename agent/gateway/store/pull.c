// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include "consistency.h"
#include "pull.h"

/* Of one revision; what all arenas may have together is the tighter limit. */
#define HELD_MAX (1UL << 30)

/* Changes of the answer that is being looked at; used again for each. */
static struct change *found;
static size_t n_found, found_room;
/* What a @done is being given: the first @n_told of those, or all of @told. */
static struct bundle *told;
static size_t n_told;

static struct change *add_found(void)
{
	const size_t room = found_room ? 2 * found_room : 256;
	struct change *more;

	if (n_found == found_room) {
		more = realloc(found, room * sizeof(*more));
		if (!more)
			return NULL;
		found = more;
		found_room = room;
	}
	memset(&found[n_found], 0, sizeof(*found));
	return &found[n_found++];
}

static bool find(const struct paxos_result *answer)
{
	const struct paxos_pair *pair = answer->pairs;
	struct change *change;
	size_t i;

	for (i = 0; i < answer->n_pairs; i++) {
		change = add_found();
		if (!change)
			return false;
		change->kv = pair[i];
		change->kv.before = NULL;
		if (pair[i].before)
			change->before = *pair[i].before;
	}
	return true;
}

static bool copy(struct arena *arena, struct paxos_bytes *bytes)
{
	uint8_t *to;

	if (!bytes->length)
		return true;
	to = arena_take(arena, bytes->length);
	if (to)
		bytes->at = memcpy(to, bytes->at, bytes->length);
	return to;
}

static bool copy_change(struct arena *arena, struct change *to,
			const struct change *from)
{
	*to = *from;
	return copy(arena, &to->kv.key) && copy(arena, &to->kv.value) &&
	       copy(arena, &to->before.key) && copy(arena, &to->before.value);
}

/* Add copies of @n changes to *@to, which is made if it is NULL. */
static bool bundle_add(struct bundle **to, const struct change *changes, size_t n)
{
	struct bundle *bundle = *to;
	struct change *all;

	if (!n)
		return true;
	if (!bundle) {
		bundle = calloc(1, sizeof(*bundle));
		if (!bundle)
			return false;
		*bundle = (struct bundle){ .users = 1, .arena = arena_new(HELD_MAX) };
		*to = bundle;
	}
	all = bundle->arena ? realloc(bundle->changes, (bundle->n + n) * sizeof(*all)) : NULL;
	if (!all)
		return false;
	bundle->changes = all;
	while (n--)
		if (!copy_change(bundle->arena, &all[bundle->n++], changes++))
			return false;
	return true;
}

void bundle_put(struct bundle *bundle)
{
	if (!bundle || --bundle->users)
		return;
	arena_free(bundle->arena);
	free(bundle->changes);
	free(bundle);
}

struct bundle *pull_keep(void)
{
	if (!told && !bundle_add(&told, found, n_told)) {
		bundle_put(told);
		told = NULL;
	}
	if (told)
		told->users++;
	return told;
}

/* Takes over @bundle. If that is NULL, tell the first @n that were found. */
static void tell(struct pull *pull, struct bundle *bundle, size_t n)
{
	told = bundle;
	n_told = n;
	pull->done(pull, 0, bundle ? bundle->changes : found, bundle ? bundle->n : n);
	bundle_put(told);
	told = NULL;
	n_told = 0;
}

static void release(struct pull *pull)
{
	bundle_put(pull->held);
	bundle_put(pull->late);
	pull->held = NULL;
	pull->late = NULL;
}

/* What was not told yet has to be asked for again, from revision @next on. */
static void fail(struct pull *pull, uint64_t next, int error)
{
	release(pull);
	pull->next = next;
	pull->sub = 0;
	pull->done(pull, error, NULL, 0);
}

/* There was a pair before, but the answer does not have it. */
static bool lacks_before(const struct change *change)
{
	return change->kv.version != 1 && !change->before.version;
}

static void complete_late(struct pull *pull);

/* If it was compacted, the client does without, as with etcd. */
static void take_before(struct store_call *ask, const struct paxos_result *answer)
{
	struct pull *pull = (struct pull *)ask;
	struct paxos_pair *before = &pull->late->changes[pull->at++].before;

	if (answer->n_pairs)
		*before = *answer->pairs;
	if (answer->error && answer->error != -ESTALE)
		fail(pull, pull->next, answer->error);
	else if (!copy(pull->late->arena, &before->key) ||
		 !copy(pull->late->arena, &before->value))
		fail(pull, pull->next, -ENOMEM);
	else
		complete_late(pull);
}

static void ask_before(struct pull *pull, const struct paxos_pair *kv)
{
	struct paxos_request request = space_read(pull->gateway);

	request.key = kv->key;
	request.revision = kv->mod - 1;
	store_read(pull->gateway->store, &pull->ask, READ_FOLLOW_UP, &request, take_before);
}

/* Ask for the next pair that is missing; if there is none, tell all. */
static void complete_late(struct pull *pull)
{
	struct bundle *late = pull->late;

	while (pull->at < late->n && !lacks_before(&late->changes[pull->at]))
		pull->at++;
	if (pull->at < late->n) {
		ask_before(pull, &late->changes[pull->at].kv);
		return;
	}
	pull->late = NULL;
	pull->next = pull->then;
	tell(pull, late, 0);
}

static bool any_lacks_before(const struct change *changes, size_t n)
{
	while (n && !lacks_before(&changes[n - 1]))
		n--;
	return n;
}

/* The first change of revision @next or a later one. */
static size_t complete(uint64_t next)
{
	size_t n = n_found;

	while (n && found[n - 1].kv.mod >= next)
		n--;
	return n;
}

static void take_pull(struct store_call *ask, const struct paxos_result *answer)
{
	struct pull *pull = (struct pull *)ask;
	const uint64_t before = pull->next;
	struct bundle *whole = NULL;
	bool late;
	size_t n;

	n_found = 0;
	if (answer->error) {
		pull->done(pull, answer->error, NULL, 0);
		return;
	}
	if (!find(answer))
		goto no_memory;
	pull->next = answer->revision;
	pull->sub = answer->sub;
	if (pull->next == before) {
		/* Still the same revision. */
		if (!bundle_add(&pull->held, found, n_found))
			goto no_memory;
		pull->done(pull, 0, NULL, 0);
		return;
	}
	n = complete(pull->next);
	whole = pull->held;
	pull->held = NULL;
	late = pull->before && (any_lacks_before(found, n) ||
				(whole && any_lacks_before(whole->changes, whole->n)));
	if (((whole || late) && !bundle_add(&whole, found, n)) ||
	    (n < n_found && !bundle_add(&pull->held, found + n, n_found - n)))
		goto no_memory;
	if (!late) {
		tell(pull, whole, n);
		return;
	}
	/* They wait for the missing pairs. Meanwhile they are not told, so @next stays. */
	pull->late = whole;
	pull->at = 0;
	pull->then = pull->next;
	pull->next = before;
	complete_late(pull);
	return;
no_memory:
	bundle_put(whole);
	fail(pull, before, -ENOMEM);
}

void pull_ask(struct pull *pull)
{
	struct paxos_request request = space_request(pull->gateway, PAXOS_OP_WATCH);

	request.key = to_store(&pull->key);
	request.end = space_end(&pull->end);
	request.revision = pull->next;
	request.sub = pull->sub;
	request.timeout = pull->wait;
	request.flags = (pull->end.length ? PAXOS_F_RANGE : 0) |
			(pull->before ? PAXOS_F_BEFORE : 0) |
			(pull->gateway->small ? PAXOS_F_SMALL : 0) |
			(pull->wait ? 0 : PAXOS_F_NOWAIT);
	store_ask(pull->gateway->store, &pull->ask, &request, take_pull);
}

void pull_end(struct pull *pull)
{
	store_forget(pull->gateway->store, &pull->ask);
	release(pull);
	pull->sub = 0;
}
