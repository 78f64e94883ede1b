// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include "control/failover.h"
#include "kernel/consumer.h"
#include "runtime/warnings.h"

/* The services in one state of health: how many, and what is wrong with the first. */
struct tally {
	unsigned int n;
	char text[PLACEMENT_LINE];
};

/* One look does not count, so that a quick move raises no warning. */
static bool was_down;

static pthread_mutex_t figures_lock = PTHREAD_MUTEX_INITIALIZER;
static struct service_figures *figures;
static size_t n_figures;

static void figures_replace(struct service_figures *list, size_t n)
{
	pthread_mutex_lock(&figures_lock);
	free(figures);
	figures = list;
	n_figures = n;
	pthread_mutex_unlock(&figures_lock);
}

struct service_figures *failover_figures(void)
{
	struct service_figures *copy;

	pthread_mutex_lock(&figures_lock);
	copy = figures ? calloc(n_figures + 1, sizeof(*copy)) : NULL;
	if (copy)
		memcpy(copy, figures, n_figures * sizeof(*copy));
	pthread_mutex_unlock(&figures_lock);
	return copy;
}

static enum service_state state_of(const struct placement *placement, enum placement_health health)
{
	const struct host_report *owner = &placement->hosts[placement_holder(placement)].report;

	if (owner->role == ROLE_STARTING || owner->role == ROLE_STOPPING)
		return owner->role == ROLE_STARTING ? SERVICE_STARTING : SERVICE_STOPPING;
	if (health == PLACEMENT_DOWN)
		return owner->role == ROLE_RUNNING ? SERVICE_FAILING : SERVICE_DOWN;
	return placement->mode == PLACEMENT_STOPPED && !owner->role ? SERVICE_STOPPED : SERVICE_RUNNING;
}

static struct service_figures figures_of(const struct placement *placement, enum placement_health health)
{
	struct service_figures one = {
		.state = state_of(placement, health),
		.volume = placement_volume(placement),
		.paused = placement->mode != PLACEMENT_STOPPED && placement_hold(placement),
		.owner = placement->owner,
		.standbys = placement_standbys(placement),
		.moves = placement->last.moves,
	};

	strcpy(one.name, placement->name);
	return one;
}

/* The token of the fenced lock @name, or 0 unless its holder has a lease. */
static uint64_t live_token(struct paxos_client *store, const char *name)
{
	struct paxos_request lease = { .op = PAXOS_OP_LEASE };
	const struct paxos_result *lock;
	char key[PLACEMENT_KEY];
	uint64_t token;

	snprintf(key, sizeof(key), PAXOS_KEYS_FENCED "%s", name);
	lock = paxos_call(store, &(struct paxos_request){
		.op = PAXOS_OP_LIST, .flags = PAXOS_F_LOCAL, .key = paxos_string(key),
	});
	if (!lock->n_pairs || sscanf(lock->pairs->value.at, "lease=%" SCNu64, &lease.lease) != 1)
		return 0;
	token = lock->pairs->mod;
	return paxos_call(store, &lease)->error == -EKEYEXPIRED ? 0 : token;
}

static void warn_of(enum warning_kind kind, const struct tally *tally)
{
	if (!tally->n)
		warning_clear(kind);
	else if (tally->n == 1)
		warning_caution(kind, "%s", tally->text);
	else
		warning_caution(kind, "%s. paxosctl failover list shows %u more", tally->text,
				tally->n - 1);
}

int failover_measure(struct paxos_client *store)
{
	static struct placement placement;
	const struct paxos_result *result = placement_read_maintenance(store, PAXOS_F_LOCAL, &placement);
	struct tally tallies[PLACEMENT_HEALTHS] = { 0 };
	struct service_figures *fresh;
	struct paxos_result *list;
	char text[PLACEMENT_LINE];
	size_t n = 0;

	if (!result->error)
		result = placement_list(store, NULL, PAXOS_F_LOCAL);
	if (result->error)
		return result->error;
	list = paxos_result_copy(result);
	fresh = calloc(result->n_pairs + 1, sizeof(*fresh));
	if (!list || !fresh) {
		free(list);
		free(fresh);
		return -ENOMEM;
	}
	for (size_t at = 0; placement_next(&placement, list, &at);) {
		const uint64_t token =
			placement_volume(&placement) ? live_token(store, placement.name) : 0;
		const enum placement_health health = placement_judge(&placement, token, text);

		if (!tallies[health].n++)
			strcpy(tallies[health].text, text);
		if (placement.known)
			fresh[n++] = figures_of(&placement, health);
	}
	free(list);
	figures_replace(fresh, n);
	if (was_down)
		warn_of(WARNING_SERVICE_DOWN, &tallies[PLACEMENT_DOWN]);
	/* A service that goes from bad to worse must not look fine in between. */
	if (was_down || !tallies[PLACEMENT_DOWN].n)
		warn_of(WARNING_NO_STANDBY, &tallies[PLACEMENT_NO_STANDBY]);
	was_down = tallies[PLACEMENT_DOWN].n;
	return 0;
}

const char *failover_held(struct netlink *kernel, uint32_t group, uint8_t id)
{
	static struct placement placement;
	const struct paxos_result *list;
	struct consumers consumers;
	struct paxos_client *store;
	bool held = false;

	if (consumer_list(kernel, group, &consumers) || !consumers_have_store(&consumers))
		return NULL;
	store = paxos_client_open(group);
	if (!store)
		return NULL;
	list = placement_list(store, NULL, PAXOS_F_LOCAL);
	for (size_t at = 0; !held && !list->error && placement_next(&placement, list, &at);)
		held = placement_holder(&placement) == id;
	paxos_client_close(store);
	return held ? placement.name : NULL;
}

void failover_clear(void)
{
	figures_replace(NULL, 0);
	warning_clear(WARNING_SERVICE_DOWN);
	warning_clear(WARNING_NO_STANDBY);
}
