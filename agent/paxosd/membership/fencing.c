// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <linux/paxos_keys.h>
#include "kernel/consumer.h"
#include "member/group_state.h"
#include "membership/fencing.h"
#include "resource/fence_host.h"
#include "resource/inert.h"
#include "runtime/warnings.h"

#define SLOW_LOOKS	3	/* so that the warning does not flap */
#define UNFENCED_LOOKS	5	/* fencing that works is done by then */
#define HOLDS_MS	1000

/* The lease of this host, in ms. */
struct own {
	bool armed, waits, unfed;
	uint32_t ttl, watchdog;
	uint64_t lease, age, took;
};

/* What the keys of paxos-dlm say. */
struct keys {
	uint64_t own;		/* this host's lease */
	bool bare;		/* its key names neither a watchdog nor a disk */
	bool program;		/* some host has a FenceCommand */
	bool maintenance;
	unsigned int n;
	uint64_t leases[PAXOS_NL_MEMBERS_MAX];	/* that hosts have */
	struct fence_host unfenced;
};

static int read_own(struct paxos_client *store, struct own *own)
{
	const struct paxos_result *result =
		paxos_call(store, &(struct paxos_request){ .op = PAXOS_OP_FENCE_GET });

	*own = (struct own){
		.armed = result->fence.armed,
		.waits = result->fence.waits,
		.unfed = result->fence.unfed,
		.lease = result->lease,
		.ttl = result->ttl,
		.watchdog = result->fence.watchdog,
		.age = result->fence.age,
		.took = result->fence.took,
	};
	return result->error;
}

static void judge_lease(struct fencing *fencing, const struct own *own)
{
	const char *danger = own->waits ? "lose its lease" : "be reset";
	uint32_t limit = own->ttl / 4;
	struct fence_times times;

	fence_times(&times, own->ttl, own->watchdog);
	if (own->watchdog && times.young < limit)
		limit = times.young;
	if (own->armed && own->age > own->ttl / 2) {
		warning_caution(WARNING_SLOW_LEASE,
				"this host's lease of %g s was last renewed %g s ago: the host may %s. Check the network and the other members",
				own->ttl / 1000.0, own->age / 1000.0, danger);
		fencing->slow = SLOW_LOOKS;
	} else if (own->armed && own->took > limit / 2) {
		warning_caution(WARNING_SLOW_LEASE,
				"renewing this host's lease took %g s; above %g s the host may %s. Check the network and the log disks, or raise Lease in dlm.conf",
				own->took / 1000.0, limit / 1000.0, danger);
		fencing->slow = SLOW_LOOKS;
	} else if (!fencing->slow || !--fencing->slow) {
		warning_clear(WARNING_SLOW_LEASE);
	}
}

static void judge_spare(const struct own *own, const struct group_state *state)
{
	const unsigned int voters = __builtin_popcountll(state->voters);

	if (own->armed && voters > 1 && (state->q1 == voters || state->q2 == voters))
		warning_caution(WARNING_NO_SPARE,
				"the group needs all of its %u voters: if any of them stops, this host %s. Add a tie-breaker (operate.md)",
				voters, own->waits ? "freezes" : "is reset");
	else
		warning_clear(WARNING_NO_SPARE);
}

static bool is_alive(const struct keys *keys, uint64_t lease)
{
	unsigned int i;

	for (i = 0; i < keys->n; i++)
		if (keys->leases[i] == lease)
			return true;
	return false;
}

static bool begins(const char *key, const char *prefix)
{
	return !strncmp(key, prefix, strlen(prefix));
}

static void take_host(struct keys *keys, const struct paxos_pair *pair)
{
	struct fence_host host;

	keys->leases[keys->n++] = pair->lease;
	if (!fence_host_parse(&host, pair->value.at, pair->value.length))
		return;
	keys->program |= host.program;
	if (pair->lease == keys->own)
		keys->bare = host.mode == FENCE_RESETS && !host.watchdog_ms && !host.disks;
}

static void take_key(struct keys *keys, const struct paxos_pair *pair)
{
	const char *key = pair->key.at;
	struct fence_host host;

	if (!paxos_keys_owner(key, pair->key.length, 0))
		return;
	if (!strcmp(key, PAXOS_KEYS_MAINTENANCE))
		keys->maintenance = true;
	else if (begins(key, FENCE_HOST_KEYS) && keys->n < PAXOS_NL_MEMBERS_MAX)
		take_host(keys, pair);
	else if (begins(key, PAXOS_KEYS_FENCE) &&
		 !is_alive(keys, strtoull(key + strlen(PAXOS_KEYS_FENCE), NULL,
					  10)) &&
		 fence_host_parse(&host, pair->value.at, pair->value.length))
		keys->unfenced = host;
}

static int list(struct paxos_client *store, const char *prefix, struct keys *keys)
{
	const struct paxos_result *result = paxos_call(store, &(struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_PREFIX | PAXOS_F_LOCAL,
		.key = paxos_string(prefix),
	});
	size_t i;

	for (i = 0; i < result->n_pairs; i++)
		take_key(keys, &result->pairs[i]);
	return result->error;
}

static void judge_protection(const struct own *own, const struct keys *keys)
{
	if (own->unfed)
		warning_caution(WARNING_UNPROTECTED,
				"this host's watchdog cannot be fed, so it may reset the host, or protect nothing. See the kernel's log");
	else if (own->armed && keys->bare && !keys->program && !keys->maintenance)
		warning_caution(WARNING_UNPROTECTED,
				"nothing could fence this host, so if it fails, the others will wait for paxosctl fence --off. The log of paxos-dlm says why");
	else
		warning_clear(WARNING_UNPROTECTED);
}

static void judge_keys(struct fencing *fencing, const struct keys *keys)
{
	const struct fence_host *host = &keys->unfenced;

	if (keys->maintenance)
		warning_caution(WARNING_MAINTENANCE,
				"maintenance mode: no host is reset, fenced or recovered. End it with paxosctl maintenance off");
	else
		warning_clear(WARNING_MAINTENANCE);
	if (!host->id) {
		fencing->unfenced = 0;
		warning_clear(WARNING_UNFENCED);
	} else if (++fencing->unfenced >= UNFENCED_LOOKS) {
		warning_caution(WARNING_UNFENCED,
				"host %u (%s) has lost its lease and is not fenced, so its lockspaces and volumes wait: see paxosctl dlm. If it is off, run paxosctl fence --off %u",
				host->id, host->name, host->id);
	}
}

static void judge_inert(const struct inert *inert)
{
	if (inert->cause == INERT_COPY)
		warning_caution(WARNING_COPY, "%s", inert->why);
	else
		warning_clear(WARNING_COPY);
	if (inert->cause && inert->cause != INERT_COPY)
		warning_caution(WARNING_INERT, "%s", inert->why);
	else
		warning_clear(WARNING_INERT);
}

int fencing_measure_inert(struct fencing *fencing, struct paxos_client *store)
{
	struct inert inert;
	const int error = inert_read(store, PAXOS_F_LOCAL, &inert)->error;

	if (error)
		return error;
	judge_inert(&inert);
	fencing->inert = inert.cause;
	return 0;
}

int fencing_measure(struct fencing *fencing, struct netlink *kernel,
		    struct paxos_client *store, uint32_t group)
{
	struct keys keys = { .n = 0 };
	struct group_state state;
	struct own own;
	int error;

	if (!read_own(store, &own)) {
		judge_lease(fencing, &own);
		if (!group_get(kernel, group, &state))
			judge_spare(&own, &state);
	}
	keys.own = own.lease;
	error = list(store, FENCE_HOST_KEYS, &keys) ?:
		list(store, PAXOS_KEYS_FENCE, &keys) ?:
		list(store, PAXOS_KEYS_MAINTENANCE, &keys);
	if (error)
		return error;
	/* Their advice would mislead. */
	if (fencing->inert)
		keys = (struct keys){ .n = 0 };
	judge_keys(fencing, &keys);
	judge_protection(&own, &keys);
	return 0;
}

int fencing_holds(struct netlink *kernel, uint32_t group, uint8_t id)
{
	const struct paxos_result *result;
	struct paxos_client *store;
	struct consumers consumers;
	struct inert inert = { .start = 0 };
	struct fence_host host;
	int holds = consumer_list(kernel, group, &consumers);
	size_t i;

	/* Asking would open the store. */
	if (holds || !consumers_have_store(&consumers))
		return holds;
	store = paxos_client_open(group);
	if (!store)
		return -errno;
	/* Nothing acts on an inherited record, and old hosts rejoin before it is deleted. */
	inert_read(store, PAXOS_F_LOCAL, &inert);
	result = paxos_call(store, &(struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_PREFIX,
		.timeout = HOLDS_MS,
		.key = paxos_string(PAXOS_KEYS_FENCE),
	});
	holds = result->error;
	for (i = 0; !holds && i < result->n_pairs; i++)
		holds = result->pairs[i].mod > inert.start &&
			fence_host_parse(&host, result->pairs[i].value.at,
					 result->pairs[i].value.length) && host.id == id;
	paxos_client_close(store);
	return holds;
}

bool fencing_is_armed(struct netlink *kernel, uint32_t group)
{
	struct consumers consumers;
	struct paxos_client *store;
	struct own own;

	if (consumer_list(kernel, group, &consumers) || !consumers_have_store(&consumers))
		return false;
	store = paxos_client_open(group);
	if (!store)
		return false;
	read_own(store, &own);
	paxos_client_close(store);
	return own.armed;
}

void fencing_clear(struct fencing *fencing)
{
	static const struct keys none;

	judge_keys(fencing, &none);
	judge_inert(&(struct inert){ .cause = INERT_NOT });
	warning_clear(WARNING_UNPROTECTED);
	warning_clear(WARNING_SLOW_LEASE);
	warning_clear(WARNING_NO_SPARE);
}
