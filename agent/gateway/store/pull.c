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

/* Keep @n changes whose revision is not complete. */
static bool hold(struct pull *pull, const struct change *changes, size_t n)
{
	struct change *held, *last;

	if (!n)
		return true;
	if (!pull->arena)
		pull->arena = arena_new(HELD_MAX);
	held = realloc(pull->held, (pull->n_held + n) * sizeof(*held));
	if (!held || !pull->arena) {
		free(held ? held : pull->held);
		pull->held = NULL;
		return false;
	}
	pull->held = held;
	for (last = held + pull->n_held + n, held += pull->n_held; held < last;
	     held++)
		if (!copy_change(pull->arena, held, changes++))
			return false;
	pull->n_held += n;
	return true;
}

static void release(struct pull *pull)
{
	arena_free(pull->arena);
	free(pull->held);
	pull->arena = NULL;
	pull->held = NULL;
	pull->n_held = 0;
	arena_free(pull->late_arena);
	free(pull->late);
	pull->late_arena = NULL;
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
	struct paxos_pair *before = &pull->late[pull->at++].before;

	if (answer->n_pairs)
		*before = *answer->pairs;
	if (answer->error && answer->error != -ESTALE)
		fail(pull, pull->next, answer->error);
	else if (!copy(pull->late_arena, &before->key) ||
		 !copy(pull->late_arena, &before->value))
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
	struct arena *arena = pull->late_arena;
	struct change *late = pull->late;

	while (pull->at < pull->n_late && !lacks_before(&late[pull->at]))
		pull->at++;
	if (pull->at < pull->n_late) {
		ask_before(pull, &late[pull->at].kv);
		return;
	}
	pull->late_arena = NULL;
	pull->late = NULL;
	pull->next = pull->then;
	pull->done(pull, 0, late, pull->n_late);
	arena_free(arena);
	free(late);
}

/* Do the first @n changes have to wait for pairs that are missing? */
static bool late(const struct pull *pull, size_t n)
{
	while (n && !lacks_before(&found[n - 1]))
		n--;
	return pull->before && n;
}

/* Keep them until then. Meanwhile they are not told, so @next stays where it was. */
static bool delay(struct pull *pull, uint64_t next, size_t n)
{
	size_t i;

	pull->then = pull->next;
	pull->next = next;
	pull->at = 0;
	pull->n_late = n;
	pull->late_arena = arena_new(HELD_MAX);
	pull->late = calloc(n, sizeof(*pull->late));
	if (!pull->late_arena || !pull->late)
		return false;
	for (i = 0; i < n; i++)
		if (!copy_change(pull->late_arena, &pull->late[i], &found[i]))
			return false;
	return true;
}

/* The first change of revision @next or a later one. */
static size_t complete(uint64_t next)
{
	size_t n = n_found;

	while (n && found[n - 1].kv.mod >= next)
		n--;
	return n;
}

/* Put what is held before what was found. */
static bool join(const struct pull *pull)
{
	const size_t n = n_found, held = pull->n_held;
	size_t i;

	for (i = 0; i < held; i++)
		if (!add_found())
			return false;
	memmove(found + held, found, n * sizeof(*found));
	memcpy(found, pull->held, held * sizeof(*found));
	return true;
}

static void take_pull(struct store_call *ask, const struct paxos_result *answer)
{
	struct pull *pull = (struct pull *)ask;
	const uint64_t before = pull->next;
	struct arena *arena;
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
		if (!hold(pull, found, n_found))
			goto no_memory;
		pull->done(pull, 0, NULL, 0);
		return;
	}
	if (pull->n_held && !join(pull))
		goto no_memory;
	n = complete(pull->next);
	/* The callback still needs what was held. */
	arena = pull->arena;
	pull->arena = NULL;
	pull->n_held = 0;
	if (!hold(pull, found + n, n_found - n)) {
		arena_free(arena);
		goto no_memory;
	}
	if (!late(pull, n))
		pull->done(pull, 0, found, n);
	else if (delay(pull, before, n))
		complete_late(pull);
	else
		fail(pull, before, -ENOMEM);
	arena_free(arena);
	return;
no_memory:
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
