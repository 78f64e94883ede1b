// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>
#include <sys/random.h>
#include "gateway/refusal.h"
#include "lease.h"
#include "range.h"
#include "services.h"
#include "lease_time.h"
#include "gateway/store/space.h"

/*
 * etcdserverpb.Lease. Times are in seconds there and in milliseconds in the store.
 * Every lease has an id that was chosen, by the client or here: see space.h.
 */

#define TTL_MIN 2		/* seconds, as etcd with its usual settings */
#define TTL_MAX 9000000000

struct grant {
	struct store_call ask;
	struct call *call;
	int64_t ttl;
	int64_t id;
};

static void answer_grant(struct store_call *ask,
			 const struct paxos_result *answer)
{
	const struct grant *grant = (struct grant *)ask;
	struct api_lease_grant_response response = {
		.id = grant->id,
		.ttl = grant->ttl,
	};

	if (answer_failed(grant->call, answer))
		return;
	response.header = answer_header(call_gateway(grant->call),
					answer->revision);
	call_reply(grant->call, &response);
}

int64_t lease_draw(void)
{
	uint64_t id = 0;

	while (!id)
		if (getrandom(&id, sizeof(id), 0) == sizeof(id))
			id &= INT64_MAX;
	return id;
}

void lease_grant(struct call *call, const void *message)
{
	const struct api_lease_grant_request *request = message;
	struct grant *grant;

	if (request->ttl > TTL_MAX) {
		refusal_note(LIMIT_LEASE_TTL);
		call_fail(call, GRPC_OUT_OF_RANGE, SAYS_TTL_TOO_LARGE);
		return;
	}
	if (request->id < 0) {
		call_fail(call, GRPC_INVALID_ARGUMENT,
			  "etcdserver: a lease cannot have a negative ID");
		return;
	}
	grant = answer_take(call, sizeof(*grant));
	if (!grant)
		return;
	grant->call = call;
	grant->id = request->id ? request->id : lease_draw();
	grant->ttl = request->ttl < TTL_MIN ? TTL_MIN : request->ttl;
	store_ask(call_gateway(call)->store, &grant->ask, &(struct paxos_request){
		.op = PAXOS_OP_GRANT,
		.ttl = grant->ttl * 1000,
		.lease = space_lease_named(grant->id),
	}, answer_grant);
}

/* A question about one lease. */
struct about {
	struct store_call ask;
	struct call *call;
	int64_t id;
};

static void answer_revoke(struct store_call *ask,
			  const struct paxos_result *answer)
{
	struct call *call = ((struct about *)ask)->call;

	if (answer->error)
		answer_fail(call, answer);
	else
		answer_empty(call, answer->revision);
}

void lease_revoke(struct call *call, const void *message)
{
	const struct api_lease_revoke_request *request = message;
	struct about *about = answer_take(call, sizeof(*about));

	if (!about)
		return;
	about->call = call;
	store_ask(call_gateway(call)->store, &about->ask, &(struct paxos_request){
		.op = PAXOS_OP_REVOKE, .lease = space_lease_named(request->id),
	}, answer_revoke);
}

/**
 * struct look - a LeaseTimeToLive
 * @about: the question to the store
 * @time: the question to the leader
 * @range: all keys, if the lease has too many for one answer
 */
struct look {
	struct about about;
	struct lease_time time;
	struct range range;
	struct api_range_request all;
	struct api_lease_time_to_live_response response;
	bool keys;
};

static void reply_look(struct look *look)
{
	struct gateway *gateway = call_gateway(look->about.call);

	look->response.header = answer_header(gateway,
					      store_seen(gateway->store));
	answer_send(look->about.call, &look->response,
		    answer_work(look->about.call, look->response.keys.n, look->range.bytes));
}

static void take_time(struct lease_time *time)
{
	struct look *look = owner_of(time, struct look, time);
	struct api_lease_time_to_live_response *response = &look->response;

	response->ttl = time->remaining / 1000;
	if (time->ended)
		*response = (struct api_lease_time_to_live_response){
			.id = look->about.id, .ttl = -1,
		};
	reply_look(look);
}

static void ask_leader(struct look *look)
{
	look->time.lease = space_lease_named(look->about.id);
	look->time.done = take_time;
	lease_time_ask(call_gateway(look->about.call), &look->time);
}

/* Of @n pairs, the keys that belong to the lease. */
static bool show_keys(struct look *look, const struct api_key_value *kvs, size_t n)
{
	struct bytes *keys;
	size_t i, found = 0;

	if (!n)
		return true;
	keys = answer_take(look->about.call, n * sizeof(*keys));
	if (!keys)
		return false;
	for (i = 0; i < n; i++)
		if (kvs[i].lease == look->about.id)
			keys[found++] = kvs[i].key;
	look->response.keys = (struct list){ .items = keys, .n = found };
	return true;
}

static void take_all(struct range *range, const struct paxos_result *answer)
{
	struct look *look = owner_of(range, struct look, range);

	if (answer->error)
		answer_fail(look->about.call, answer);
	else if (show_keys(look, range->kvs, range->n))
		ask_leader(look);
}

static void look_at_all(struct look *look)
{
	static const struct bytes zero = { .at = (const uint8_t *)"", .length = 1 };

	look->all.key = zero;
	look->all.range_end = zero;
	look->all.keys_only = true;
	range_for(&look->range, look->about.call);
	look->range.request = &look->all;
	look->range.purpose = READ_FOLLOW_UP;
	look->range.keep = true;
	look->range.done = take_all;
	range_read(&look->range);
}

static void answer_look(struct store_call *ask, const struct paxos_result *answer)
{
	struct look *look = (struct look *)ask;
	struct api_lease_time_to_live_response *response = &look->response;
	struct range range = { .call = NULL };

	response->id = look->about.id;
	response->ttl = -1;
	if (answer->error == -EKEYEXPIRED) {
		reply_look(look);
		return;
	}
	if (answer_failed(look->about.call, answer))
		return;
	look->time.remaining = answer->remaining;
	look->time.renewed = answer->renewed;
	response->granted_ttl = answer->ttl / 1000;
	if (answer->more) {
		look_at_all(look);
		return;
	}
	range_for(&range, look->about.call);
	if (!range_take(&range, answer, true)) {
		answer_fail(look->about.call,
			    &(struct paxos_result){ .error = -EMSGSIZE });
		return;
	}
	if (show_keys(look, range.kvs, range.n))
		ask_leader(look);
}

/* This host has heard of all leases that anybody knows: look at this one. */
static void take_barrier(struct store_call *ask, const struct paxos_result *answer)
{
	struct look *look = (struct look *)ask;
	const struct gateway *gateway = call_gateway(look->about.call);
	struct paxos_request request = space_request(gateway, PAXOS_OP_LEASE);

	request.lease = space_lease_named(look->about.id);
	request.flags = look->keys ? PAXOS_F_KEYS : 0;
	if (answer->error)
		answer_fail(look->about.call, answer);
	else
		store_ask(gateway->store, ask, &request, answer_look);
}

void lease_time_to_live(struct call *call, const void *message)
{
	const struct api_lease_time_to_live_request *request = message;
	struct look *look = answer_take(call, sizeof(*look));

	if (!look)
		return;
	look->about.call = call;
	look->about.id = request->id;
	look->keys = request->keys;
	store_revision(call_gateway(call)->store, &look->about.ask, READ_LATEST, take_barrier);
}

/* A LeaseLeases; @room: in the list. */
struct leases {
	struct store_call ask;
	struct call *call;
	struct list found;
	size_t room;
	bool failed;
};

static void take_lease(struct leases *leases, uint64_t id)
{
	struct api_lease_status *items;

	if (!(id & PAXOS_KV_LEASE_CHOSEN) || leases->failed)
		return;
	if (leases->found.n == leases->room) {
		leases->room = leases->room ? 2 * leases->room : 64;
		items = arena_take(call_arena(leases->call),
				   leases->room * sizeof(*items));
		leases->failed = !items;
		if (!items)
			return;
		if (leases->found.n)
			memcpy(items, leases->found.items,
			       leases->found.n * sizeof(*items));
		leases->found.items = items;
	}
	items = leases->found.items;
	items[leases->found.n++].id = space_lease_shown(id);
}

static void answer_leases(struct store_call *ask,
			  const struct paxos_result *answer)
{
	struct leases *leases = (struct leases *)ask;
	struct gateway *gateway = call_gateway(leases->call);
	struct api_lease_leases_response response = { .leases = leases->found };

	if (answer->partial) {
		take_lease(leases, answer->lease);
		return;
	}
	if (answer->error || leases->failed) {
		answer_fail(leases->call, answer->error ? answer :
			    &(struct paxos_result){ .error = -EMSGSIZE });
		return;
	}
	response.header = answer_header(gateway, store_seen(gateway->store));
	answer_send(leases->call, &response, answer_work(leases->call, leases->found.n, 0));
}

static void list_leases(struct store_call *ask, const struct paxos_result *answer)
{
	struct call *call = ((struct leases *)ask)->call;

	if (answer->error)
		answer_fail(call, answer);
	else
		store_ask_op(call_gateway(call)->store, ask, PAXOS_OP_LEASES,
			     answer_leases);
}

void lease_leases(struct call *call, const void *message)
{
	struct leases *leases = answer_take(call, sizeof(*leases));

	(void)message;
	if (!leases)
		return;
	leases->call = call;
	store_revision(call_gateway(call)->store, &leases->ask, READ_LATEST, list_leases);
}
