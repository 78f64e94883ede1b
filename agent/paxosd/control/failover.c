// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include "control/failover.h"
#include "kernel/consumer.h"
#include "resource/placement.h"
#include "runtime/warnings.h"

/* The services in one state of health: how many, and what is wrong with the first. */
struct tally {
	unsigned int n;
	char text[PLACEMENT_LINE];
};

/* One look does not count, so that a quick move raises no warning. */
static bool was_down;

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
	const struct paxos_result *result = placement_list(store, NULL, PAXOS_F_LOCAL);
	struct tally tallies[PLACEMENT_HEALTHS] = { 0 };
	static struct placement placement;
	struct paxos_result *list;
	char text[PLACEMENT_LINE];

	list = result->error ? NULL : paxos_result_copy(result);
	if (!list)
		return result->error ?: -ENOMEM;
	for (size_t at = 0; placement_next(&placement, list, &at);) {
		const uint64_t token =
			placement_volume(&placement) ? live_token(store, placement.name) : 0;
		struct tally *tally = &tallies[placement_judge(&placement, token, text)];

		if (!tally->n++)
			strcpy(tally->text, text);
	}
	free(list);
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
	warning_clear(WARNING_SERVICE_DOWN);
	warning_clear(WARNING_NO_STANDBY);
}
