// SPDX-License-Identifier: GPL-2.0
/*
 * Keeps three things in step: what dlm.conf and maintenance mode want, what this
 * host's kernel does, and what the host's keys tell the others. The keys never
 * promise more than the kernel does: they stop naming a watchdog before the kernel
 * waits for a quorum, and name it again only after the kernel has stopped that.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <linux/paxos_keys.h>
#include "base/say.h"
#include "base/wrong.h"
#include "fence/lease.h"
#include "fence/thread.h"

enum {
	WARNED_LEASE = 1,
	WARNED_MODE = 2,
};

static bool first_time(struct fence *fence, unsigned int warning)
{
	const bool first = !(fence->warned & warning);

	fence->warned |= warning;
	return first;
}

/* --- The host's keys -------------------------------------------------------- */

/* A key that should have the value of @change, or not exist. */
struct key {
	const struct store_change *change;
	uint64_t mod;
	bool same;
};

static int take_key(void *context, const struct store_pair *pair)
{
	struct key *key = context;
	const struct store_change *change = key->change;

	key->mod = pair->mod;
	key->same = change->value && pair->lease == change->lease &&
		    pair->length == change->length &&
		    !memcmp(pair->value, change->value, pair->length);
	return 0;
}

static int read_key(struct store *store, const struct store_change *change,
		    struct key *key)
{
	*key = (struct key){ .change = change, .same = !change->value };
	return store_get(store, change->key, false, take_key, key);
}

/*
 * One transaction, which rewrites dlm/host/ID and compares its revision. So there
 * is no record unless the lease exists, and a change that comes late fails.
 */
int settle_keys(struct fence *fence, struct store *store)
{
	char host_key[FENCE_KEY_MAX], record_key[FENCE_KEY_MAX];
	char value[FENCE_VALUE_MAX];
	const uint32_t length = fence_host_write(&fence->self, value);
	const struct store_change changes[] = {
		{ host_key, value, length, fence->lease },
		{ record_key, fence->recorded ? value : NULL, length, 0 },
	};
	struct store_if unchanged = { .key = host_key };
	struct key host, record;
	int result;

	snprintf(host_key, sizeof(host_key), FENCE_HOST_KEYS "%u",
		 fence->self.id);
	snprintf(record_key, sizeof(record_key), PAXOS_KEYS_FENCE "%" PRIu64,
		 changes[0].lease);
	result = read_key(store, &changes[0], &host) ?:
		 read_key(store, &changes[1], &record);
	if (result || (host.same && record.same && !fence->unsure))
		return result;
	/* The others take an armed host without this key for dead, and may act. */
	if (fence->recorded && !host.mod)
		return wrong_with(-EKEYEXPIRED, store->error, sizeof(store->error), "%s is gone",
				  host_key);
	unchanged.mod = host.mod;
	result = store_txn(store, &unchanged, 1, changes, 2);
	fence->unsure = result != 1;
	if (result)
		return result < 0 ? result : 0;
	return wrong_with(-EAGAIN, store->error, sizeof(store->error),
			  "%s was changed meanwhile", host_key);
}

/* --- Lease ------------------------------------------------------------------ */

/* The watchdog is made shorter before the lease, and longer after it. */
static void settle_time(struct fence *fence, struct store *store,
			const struct lease_state *state)
{
	uint32_t ttl;

	proof_tune(fence, store, state);
	ttl = proof_lease(fence);
	if (state->watchdog && fence->tuned != state->ttl && ttl <= state->ttl)
		return;
	if (fence->retimed != ttl && !lease_retime(store, fence->lease, ttl))
		fence->retimed = ttl;
	if (fence->retimed != ttl && state->ttl != ttl &&
	    first_time(fence, WARNED_LEASE))
		say_warning("Lease = %gs cannot replace %gs while the kernel keeps it: %s",
			    ttl / 1000.0, state->ttl / 1000.0, store->error);
}

/* --- Maintenance mode and freezing ------------------------------------------ */

static int take_any(void *context, const struct store_pair *pair)
{
	(void)context;
	(void)pair;
	return 1;
}

int settle_maintenance(struct store *store)
{
	return store_get(store, PAXOS_KEYS_MAINTENANCE, false, take_any, NULL);
}

/* @reserved: the host has Disk lines, and all of these disks are */
static enum fence_mode wanted_mode(const struct fence *fence, bool maintenance,
				   bool reserved, bool inert)
{
	const struct fence_settings *settings = &fence->settings;

	/* A successor counts this host as off. Only the disks or a reset can make that true. */
	if (inert)
		return reserved ? FENCE_FREEZES : FENCE_RESETS;
	if (maintenance)
		return FENCE_SUSPENDED;
	return settings->freezes && (settings->command || reserved) ?
		       FENCE_FREEZES : FENCE_RESETS;
}

/* @timed: the kernel resets the host in time, and will not be told otherwise */
static int announce(struct fence *fence, struct store *store,
		    enum fence_mode wanted, bool timed)
{
	struct fence_host *self = &fence->self;
	struct lease_state state;
	int result = lease_state(store, &state);

	if (result)
		return result;
	if (self->lease_ms != state.ttl && state.ttl == proof_lease(fence))
		say_notice("this host's lease is %g s now", state.ttl / 1000.0);
	self->lease_ms = state.ttl;
	self->watchdog_ms = proof_judge(fence, &state) && timed ? state.watchdog : 0;
	self->mode = state.waits ? wanted ?: FENCE_SUSPENDED : FENCE_RESETS;
	return settle_keys(fence, store);
}

int settle(struct fence *fence, struct store *store)
{
	const int maintenance = settle_maintenance(store);
	struct lease_state state;
	enum fence_mode wanted;
	struct inert inert;
	int result;
	bool all;

	if (!fence->lease)
		return -ENOLINK;
	result = maintenance < 0 ? maintenance :
		 lease_state(store, &state) ?: roster_read_inert(&inert, store, false);
	if (result)
		return result;
	settle_time(fence, store, &state);
	fence->self.disks = disks_protecting(fence->disks, &all);
	wanted = wanted_mode(fence, maintenance, all && fence->self.disks, inert.cause);
	if (!wanted)
		return announce(fence, store, wanted, !lease_wait(store, false));
	result = announce(fence, store, wanted, false);
	if (result || state.waits)
		return result;
	if (!lease_wait(store, true))
		return announce(fence, store, wanted, false);
	if (first_time(fence, WARNED_MODE))
		say_warning("this host still resets without a quorum: %s",
			    store->error);
	return 0;
}
