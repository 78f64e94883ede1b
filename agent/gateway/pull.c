// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <linux/genetlink.h>
#include "common/netlink.h"
#include "pull.h"
#include "space.h"

/* No revision is larger: it changes what the store holds, once. */
#define HELD_MAX (1UL << 30)

/* Changes of the answer that is being looked at; used again for each. */
static struct change *found;
static size_t n_found, found_room;

static void write_pull(struct store_call *ask, struct nlmsghdr *message)
{
	const struct pull *pull = (struct pull *)ask;

	space_put_range(pull->gateway, message, &pull->key, &pull->end);
	mnl_attr_put_u64(message, PAXOS_KV_A_REVISION, pull->next);
	if (pull->sub)
		mnl_attr_put_u32(message, PAXOS_KV_A_SUB, pull->sub);
	if (pull->before)
		mnl_attr_put_u8(message, PAXOS_KV_A_BEFORE, 1);
	mnl_attr_put_u32(message, PAXOS_KV_A_TIMEOUT, pull->wait);
}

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

static bool find(const struct pull *pull, const struct nlmsghdr *message)
{
	const struct nlattr *attr, *before;
	struct change *change;

	mnl_attr_for_each(attr, message, sizeof(struct genlmsghdr)) {
		if (mnl_attr_get_type(attr) != PAXOS_KV_A_PAIR)
			continue;
		change = add_found();
		if (!change)
			return false;
		if (!space_pair(pull->gateway, attr, &change->kv, &before))
			n_found--;
		else if (before)
			space_pair(pull->gateway, before, &change->before, NULL);
	}
	return true;
}

static bool copy(struct arena *arena, struct bytes *bytes)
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

static void write_before(struct store_call *ask, struct nlmsghdr *message)
{
	static const struct bytes none;
	const struct pull *pull = (struct pull *)ask;
	const struct api_key_value *kv = &pull->late[pull->at].kv;

	space_put_range(pull->gateway, message, &kv->key, &none);
	mnl_attr_put_u64(message, PAXOS_KV_A_REVISION, kv->mod_revision - 1);
}

static void complete_late(struct pull *pull);

/* If it was compacted, the client does without, as with etcd. */
static void take_before(struct store_call *ask, const struct store_answer *answer)
{
	struct pull *pull = (struct pull *)ask;
	struct api_key_value *before = &pull->late[pull->at++].before;

	if (answer->error && answer->error != -ESTALE)
		fail(pull, pull->next, answer->error);
	else if (answer->attrs[PAXOS_KV_A_PAIR] &&
		 space_pair(pull->gateway, answer->attrs[PAXOS_KV_A_PAIR],
			    before, NULL) &&
		 !(copy(pull->late_arena, &before->key) &&
		   copy(pull->late_arena, &before->value)))
		fail(pull, pull->next, -ENOMEM);
	else
		complete_late(pull);
}

/* Ask for the next pair that is missing; if there is none, tell all. */
static void complete_late(struct pull *pull)
{
	struct arena *arena = pull->late_arena;
	struct change *late = pull->late;

	while (pull->at < pull->n_late && !lacks_before(&late[pull->at]))
		pull->at++;
	if (pull->at < pull->n_late) {
		pull->ask.cmd = PAXOS_KV_CMD_GET;
		pull->ask.write = write_before;
		pull->ask.done = take_before;
		store_ask(pull->gateway->store, &pull->ask);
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

	while (n && (uint64_t)found[n - 1].kv.mod_revision >= next)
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

static void take_pull(struct store_call *ask, const struct store_answer *answer)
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
	if (!find(pull, answer->message))
		goto no_memory;
	pull->next = netlink_u64(answer->attrs[PAXOS_KV_A_REVISION]);
	pull->sub = netlink_u32(answer->attrs[PAXOS_KV_A_SUB]);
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
	pull->ask.cmd = PAXOS_KV_CMD_WATCH;
	pull->ask.read = true;
	pull->ask.past = true;
	pull->ask.write = write_pull;
	pull->ask.done = take_pull;
	store_ask(pull->gateway->store, &pull->ask);
}

void pull_end(struct pull *pull)
{
	store_forget(pull->gateway->store, &pull->ask);
	release(pull);
	pull->sub = 0;
}
