// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include "candidate.h"
#include "gateway/refusal.h"
#include "services.h"

/*
 * Observe: tell a client who leads an election, whenever that changes or the leader
 * says something else.
 */

/**
 * struct observer - a client
 * @watcher: of the leader's key, or of all keys if there is no leader
 * @leader: there is one, and this is its @key
 * @full: the client has to read first; @watcher has left meanwhile
 */
struct observer {
	struct watcher watcher;
	struct call *call;
	struct gateway *gateway;
	struct range range;
	struct api_range_request request;
	bool leader;
	bool full;
	uint8_t key[PAXOS_KV_LONG_KEY_MAX];
	struct bytes name;
	uint8_t bytes[];
};

static void look(struct observer *observer);

static void release(struct observer *observer)
{
	hub_leave(&observer->watcher);
	store_forget(observer->gateway->store, &observer->range.scan.ask);
	arena_free(observer->range.arena);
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

static void follow(struct observer *observer, const struct api_key_value *leader,
		   uint64_t revision);

/* As in etcd: all that the leader says is told, and then who leads at present. */
static void changed(struct watcher *watcher, const struct change *changes,
		    size_t n)
{
	struct observer *observer = (struct observer *)watcher;
	struct api_key_value kv;
	size_t i;

	for (i = 0; i < n; i++) {
		kv = answer_pair(&changes[i].kv);
		if (kv.version && observer->leader) {
			say(observer, &kv, kv.mod_revision);
			continue;
		}
		hub_leave(watcher);
		if (kv.version)
			follow(observer, &kv, kv.mod_revision);
		else
			look(observer);
		return;
	}
}

static void lost(struct watcher *watcher)
{
	fail((struct observer *)watcher, &(struct paxos_result){ .error = -ESTALE });
}

/* @leader leads in @revision; NULL: nobody does. Tell that, and watch what follows. */
static void follow(struct observer *observer, const struct api_key_value *leader,
		   uint64_t revision)
{
	struct watcher *watcher = &observer->watcher;

	*watcher = (struct watcher){
		.pull = {
			.key = observer->request.key,
			.end = observer->request.range_end,
			.next = revision + 1,
		},
		.changed = changed,
		.lost = lost,
	};
	observer->leader = leader;
	if (leader) {
		memcpy(observer->key, leader->key.at, leader->key.length);
		watcher->pull.key = (struct bytes){ observer->key, leader->key.length };
		watcher->pull.end.length = 0;
		say(observer, leader, revision);
	}
	if (!observer->full)
		hub_join(observer->gateway, watcher);
}

static void take_look(struct range *range, const struct paxos_result *answer)
{
	struct observer *observer = owner_of(range, struct observer, range);
	struct api_range_response found = { .count = 0 };

	if (answer->error) {
		fail(observer, answer);
		return;
	}
	range_answer(range, &found);
	follow(observer, found.kvs.n ? found.kvs.items : NULL, range->revision);
}

/* Who leads? */
static void look(struct observer *observer)
{
	observer->request = (struct api_range_request){ .sort_target = API_BY_CREATE, .limit = 1 };
	candidate_read(&observer->range, observer->gateway, &observer->name, &observer->request,
		       take_look);
}

void election_observe(struct call *call, const void *message)
{
	const struct api_leader_request *request = message;
	struct observer *observer;

	if (!answer_key_fits(call, request->name.length + 1))
		return;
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
	if (!observer->range.scan.ask.asked)
		hub_join(observer->gateway, &observer->watcher);
}
