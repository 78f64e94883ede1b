// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <linux/paxos.h>
#include "candidate.h"
#include "lease.h"
#include "gateway/store/space.h"

#define LEASE_TTL 60		/* seconds, of a lease that the client did not bring */
#define ID_SIZE	  20		/* "/", 16 digits and a 0 */
#define ROUND_MAX (64 << 20)	/* bytes of all keys of one lock or election */

static void look(struct candidate *candidate);

static void release(struct candidate *candidate)
{
	hub_leave(&candidate->watcher);
	store_forget(candidate->gateway->store, &candidate->ask);
	store_forget(candidate->gateway->store, &candidate->range.scan.ask);
	arena_free(candidate->range.arena);
	free(candidate);
}

/* If this cannot be done either, the end of the lease does it. */
static void left(struct store_call *ask, const struct paxos_result *answer)
{
	struct candidate *candidate = (struct candidate *)ask;

	if (candidate->ahead && !answer->error && !answer->succeeded)
		look(candidate);
	else
		release(candidate);
}

/* Another call with the same lease may have taken the key over, and put it again. */
static void delete_key(struct candidate *candidate,
		       const struct api_key_value *ahead)
{
	const struct paxos_bytes key = to_store(&candidate->key);
	struct paxos_request request;
	struct paxos_item items[3];
	size_t n = 0;

	candidate->ahead = ahead;
	items[n++] = paxos_if(PAXOS_KV_TARGET_MOD, key, PAXOS_KV_RELATION_EQUAL,
			      candidate->entered);
	if (ahead)
		items[n++] = paxos_if(PAXOS_KV_TARGET_CREATE, to_store(&ahead->key),
				      PAXOS_KV_RELATION_EQUAL,
				      ahead->create_revision);
	items[n++] = paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE, key);
	request = space_txn(candidate->gateway, items, n);
	store_ask(candidate->gateway->store, &candidate->ask, &request, left);
}

/*
 * Nobody waits any more: delete the key. If it is not known whether there is one, it stays
 * until the lease ends, or the client asks again.
 *
 * If an earlier call created the key, that call may have been granted the lock, on any
 * host. Such a key is deleted only while another one is ahead of it, which proves that it
 * has never been the first.
 */
static void leave(struct candidate *candidate)
{
	if (!candidate->entered) {
		release(candidate);
		return;
	}
	hub_leave(&candidate->watcher);
	store_forget(candidate->gateway->store, &candidate->range.scan.ask);
	if (candidate->created == candidate->entered)
		delete_key(candidate, NULL);
	else
		look(candidate);
}

void candidate_gone(struct call *call)
{
	struct candidate *candidate = *call_context(call);

	if (!candidate)
		return;
	candidate->call = NULL;
	/* If the key is being created, its answer comes first. */
	if (!candidate->ask.asked)
		leave(candidate);
}

static void fail(struct candidate *candidate, const struct paxos_result *answer)
{
	if (!candidate->call) {
		release(candidate);
		return;
	}
	answer_fail(candidate->call, answer);
	candidate->call = NULL;
	leave(candidate);
}

static void changed(struct watcher *watcher, const struct change *changes,
		    size_t n)
{
	struct candidate *candidate = owner_of(watcher, struct candidate, watcher);

	while (n && changes[n - 1].kv.version)
		n--;
	if (!n)
		return;
	hub_leave(watcher);
	look(candidate);
}

static void lost(struct watcher *watcher)
{
	look(owner_of(watcher, struct candidate, watcher));
}

/* Wait until @key is deleted. */
static void wait_for(struct candidate *candidate, const struct bytes *key)
{
	struct watcher *watcher = &candidate->watcher;

	*watcher = (struct watcher){
		.pull = { .key = *key, .next = candidate->range.revision + 1 },
		.changed = changed,
		.lost = lost,
	};
	hub_join(candidate->gateway, watcher);
}

static void take_look(struct range *range, const struct paxos_result *answer)
{
	struct candidate *candidate = owner_of(range, struct candidate, range);
	const struct api_key_value *kv, *before = NULL, *own = NULL;
	size_t i;

	if (answer->error) {
		fail(candidate, answer);
		return;
	}
	/* The put has replaced a large value, which was compacted before it was read. */
	for (i = 0; !candidate->created && i < range->n; i++)
		if ((uint64_t)range->kvs[i].mod_revision == candidate->entered)
			candidate->created = range->kvs[i].create_revision;
	for (i = 0; i < range->n; i++) {
		kv = &range->kvs[i];
		if ((uint64_t)kv->create_revision == candidate->created)
			own = kv;
		else if ((uint64_t)kv->create_revision < candidate->created &&
			 (!before ||
			  kv->create_revision > before->create_revision))
			before = kv;
	}
	if (!candidate->call) {
		if (own && before &&
		    (uint64_t)own->mod_revision == candidate->entered)
			delete_key(candidate, before);
		else
			release(candidate);
		return;
	}
	if (own && before) {
		wait_for(candidate, &before->key);
		return;
	}
	candidate->revision = range->revision;
	if (own)
		candidate->elected(candidate);
	else
		call_fail(candidate->call, GRPC_UNKNOWN,
			  "mutex: session is expired");
	release(candidate);
}

/* Who is before this one? While it waits, its own key and the next older one will do. */
static void look(struct candidate *candidate)
{
	candidate->request = (struct api_range_request){
		.keys_only = true,
		.sort_target = API_BY_CREATE,
		.sort_order = API_SORT_DESCEND,
		.max_create_revision = candidate->created,
		.limit = candidate->call && candidate->created,
	};
	candidate_read(&candidate->range, candidate->gateway, &candidate->name,
		       &candidate->request, take_look);
}

static uint64_t created(const struct paxos_result *answer)
{
	if (answer->succeeded)
		return answer->revision;
	return answer->n_pairs ? answer->pairs->create : 0;
}

static void entered(struct store_call *ask, const struct paxos_result *answer)
{
	struct candidate *candidate = (struct candidate *)ask;

	if (!answer->error) {
		candidate->entered = answer->revision;
		candidate->created = created(answer);
	}
	if (!candidate->call)
		leave(candidate);
	else if (!candidate->entered)
		fail(candidate, answer);
	else
		look(candidate);
}

/* The same lease may have the key already: then it keeps its place. */
static void put_key(struct candidate *candidate)
{
	const struct paxos_bytes key = to_store(&candidate->key);
	const struct paxos_bytes value = to_store(&candidate->value);
	const uint64_t lease = space_lease(candidate->lease);
	const struct paxos_item items[] = {
		paxos_if(PAXOS_KV_TARGET_CREATE, key, PAXOS_KV_RELATION_EQUAL, 0),
		paxos_put(PAXOS_KV_SECTION_THEN, key, value, lease),
		paxos_do(PAXOS_KV_SECTION_ELSE, PAXOS_KV_OPERATION_GET, key),
		paxos_put(PAXOS_KV_SECTION_ELSE, key, value, lease),
	};
	const struct paxos_request request =
		space_txn(candidate->gateway, items, sizeof(items) / sizeof(*items));

	store_ask(candidate->gateway->store, &candidate->ask, &request, entered);
}

static void enter(struct candidate *candidate)
{
	uint8_t *key = (uint8_t *)candidate->key.at;
	char id[ID_SIZE];

	snprintf(id, sizeof(id), "/%" PRIx64, (uint64_t)candidate->lease);
	memcpy(key + candidate->name.length, id, strlen(id));
	candidate->key.length = candidate->name.length + strlen(id);
	put_key(candidate);
}

static void granted(struct store_call *ask, const struct paxos_result *answer)
{
	struct candidate *candidate = (struct candidate *)ask;

	if (!candidate->call)
		leave(candidate);
	else if (answer->error)
		fail(candidate, answer);
	else
		enter(candidate);
}

static bool possible(struct call *call, const struct bytes *name, int64_t lease,
		     const struct bytes *value)
{
	if (lease < 0)
		call_fail(call, GRPC_NOT_FOUND, SAYS_NO_LEASE);
	else if (!answer_key_fits(call, name->length + ID_SIZE))
		return false;
	else if (value->length > PAXOS_KV_VALUE_MAX)
		answer_fail(call, &(struct paxos_result){ .error = -EMSGSIZE });
	else
		return true;
	return false;
}

void candidate_start(struct call *call, const struct bytes *name, int64_t lease,
		     const struct bytes *value,
		     void (*elected)(struct candidate *candidate))
{
	struct candidate *candidate;
	uint8_t *at;

	if (!possible(call, name, lease, value))
		return;
	candidate = calloc(1, sizeof(*candidate) + name->length + ID_SIZE +
				      value->length);
	if (!candidate) {
		call_fail(call, GRPC_RESOURCE_EXHAUSTED, "etcdserver: out of memory");
		return;
	}
	*call_context(call) = candidate;
	candidate->call = call;
	candidate->gateway = call_gateway(call);
	candidate->elected = elected;
	at = candidate->bytes;
	if (name->length)
		memcpy(at, name->at, name->length);
	candidate->name = (struct bytes){ .at = at, .length = name->length };
	candidate->key.at = at;
	at += name->length + ID_SIZE;
	if (value->length)
		memcpy(at, value->at, value->length);
	candidate->value = (struct bytes){ .at = at, .length = value->length };
	candidate->lease = lease ? lease : lease_draw();
	if (lease) {
		enter(candidate);
		return;
	}
	store_ask(candidate->gateway->store, &candidate->ask,
		  &(struct paxos_request){
			.op = PAXOS_OP_GRANT,
			.ttl = LEASE_TTL * 1000,
			.lease = space_lease_named(candidate->lease),
		  }, granted);
}

bool candidate_range(struct arena *arena, const struct bytes *name,
		     struct api_range_request *request)
{
	const size_t length = name->length + 1;
	uint8_t *at = arena_take(arena, 2 * length);

	if (!at)
		return false;
	if (name->length) {
		memcpy(at, name->at, name->length);
		memcpy(at + length, name->at, name->length);
	}
	at[length - 1] = '/';
	at[2 * length - 1] = '/' + 1;
	request->key = (struct bytes){ .at = at, .length = length };
	request->range_end = (struct bytes){ .at = at + length,
					     .length = length };
	return true;
}

void candidate_read(struct range *range, struct gateway *gateway, const struct bytes *name,
		    struct api_range_request *request,
		    void (*done)(struct range *range, const struct paxos_result *answer))
{
	static const struct paxos_result no_memory = { .error = -EMSGSIZE };

	arena_free(range->arena);
	range->arena = arena_new(ROUND_MAX);
	if (!range->arena || !candidate_range(range->arena, name, request)) {
		done(range, &no_memory);
		return;
	}
	*range = (struct range){
		.gateway = gateway,
		.arena = range->arena,
		.request = request,
		.keep = true,
		.purpose = READ_LATEST,
		.done = done,
	};
	range_read(range);
}
