// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include "candidate.h"
#include "services.h"
#include "gateway/space.h"

/*
 * Observe: tell a client who leads an election, whenever that changes or the leader
 * says something else.
 */

#define ROUND_MAX (64 << 20)	/* bytes of all keys of one election */

/**
 * struct observer - a client
 * @watcher: of the leader's key, or of all keys if there is no leader
 * @leader: there is one
 * @full: the client has to read first; @watcher has left meanwhile
 */
struct observer {
	struct watcher watcher;
	struct call *call;
	struct gateway *gateway;
	struct range range;
	struct api_range_request request;
	struct arena *arena;
	bool leader;
	bool full;
	struct bytes name;
	uint8_t bytes[];
};

static void look(struct observer *observer);

static void release(struct observer *observer)
{
	hub_leave(&observer->watcher);
	store_forget(observer->gateway->store, &observer->range.ask);
	arena_free(observer->arena);
	free(observer);
}

static void fail(struct observer *observer, const struct paxos_result *answer)
{
	answer_fail(observer->call, answer);
	release(observer);
}

static void say(struct observer *observer, const struct api_key_value *kv,
		uint64_t revision)
{
	const struct api_leader_response response = {
		.header = answer_header(observer->gateway, revision),
		.kv = (struct api_key_value *)kv,
	};

	call_reply(observer->call, &response);
	observer->full = call_full(observer->call);
	if (observer->full)
		hub_leave(&observer->watcher);
}

static void changed(struct watcher *watcher, const struct change *changes,
		    size_t n)
{
	struct observer *observer = (struct observer *)watcher;
	const struct change *last = NULL;
	size_t i;

	/* Without a leader, any new key means that there is one. */
	for (i = 0; i < n && observer->leader; i++) {
		last = &changes[i];
		if (!last->kv.version)
			break;
	}
	if (observer->leader && i == n) {
		const struct api_key_value kv = answer_pair(&last->kv);

		say(observer, &kv, last->kv.mod);
		return;
	}
	hub_leave(watcher);
	look(observer);
}

static void lost(struct watcher *watcher)
{
	look((struct observer *)watcher);
}

static void began(struct watcher *watcher, uint64_t revision)
{
	(void)watcher, (void)revision;
}

static void take_look(struct range *range, const struct paxos_result *answer)
{
	struct observer *observer = (struct observer *)
		((char *)range - offsetof(struct observer, range));
	struct watcher *watcher = &observer->watcher;
	struct api_range_response found = { .count = 0 };
	const struct api_key_value *kv;

	if (answer->error) {
		fail(observer, answer);
		return;
	}
	range_answer(range, &found);
	observer->leader = found.kvs.n;
	kv = found.kvs.items;
	*watcher = (struct watcher){
		.pull = {
			.key = found.kvs.n ? kv->key : observer->request.key,
			.next = range->revision + 1,
		},
		.began = began,
		.changed = changed,
		.lost = lost,
	};
	if (!found.kvs.n)
		watcher->pull.end = observer->request.range_end;
	if (found.kvs.n)
		say(observer, kv, range->revision);
	if (!observer->full)
		hub_join(observer->gateway, watcher);
}

/* Who leads? */
static void look(struct observer *observer)
{
	static const struct paxos_result no_memory = { .error = -EMSGSIZE };

	arena_free(observer->arena);
	observer->arena = arena_new(ROUND_MAX);
	memset(&observer->request, 0, sizeof(observer->request));
	observer->request.sort_target = API_BY_CREATE;
	observer->request.limit = 1;
	if (!observer->arena || !candidate_range(observer->arena, &observer->name,
						 &observer->request)) {
		fail(observer, &no_memory);
		return;
	}
	observer->range = (struct range){
		.gateway = observer->gateway,
		.arena = observer->arena,
		.request = &observer->request,
		.keep = true,
		.quorum = true,
		.done = take_look,
	};
	range_read(&observer->range);
}

void election_observe(struct call *call, const void *message)
{
	const struct api_leader_request *request = message;
	const struct bytes longest = { .length = request->name.length + 1 };
	struct observer *observer;

	if (!space_fits(call_gateway(call), &longest)) {
		call_fail(call, GRPC_INVALID_ARGUMENT, SAYS_TOO_LARGE);
		return;
	}
	observer = calloc(1, sizeof(*observer) + request->name.length);
	if (!observer) {
		call_fail(call, GRPC_RESOURCE_EXHAUSTED, "etcdserver: out of memory");
		return;
	}
	*call_context(call) = observer;
	observer->call = call;
	observer->gateway = call_gateway(call);
	if (request->name.length)
		memcpy(observer->bytes, request->name.at, request->name.length);
	observer->name = (struct bytes){ .at = observer->bytes,
					 .length = request->name.length };
	look(observer);
}

void election_observe_gone(struct call *call)
{
	struct observer *observer = *call_context(call);

	if (observer)
		release(observer);
}

void election_observe_room(struct call *call)
{
	struct observer *observer = *call_context(call);

	if (!observer || !observer->full)
		return;
	observer->full = false;
	hub_join(observer->gateway, &observer->watcher);
}
