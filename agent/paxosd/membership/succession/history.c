// SPDX-License-Identifier: GPL-2.0
#include "membership/succession/history.h"
#include "storage/wal/wal.h"

const char *history_name(char name[HISTORY_NAME_SIZE], const char *prefix, const uint8_t *cluster)
{
	wal_cluster_name(stpcpy(name, prefix), cluster);
	return name;
}

const struct paxos_pair *history_find(const struct history *history, const char *name)
{
	static const struct paxos_pair missing = { .value.at = "" };
	size_t i;

	for (i = 0; i < history->keys->n_pairs; i++)
		if (!strcmp(history->keys->pairs[i].key.at, name))
			return &history->keys->pairs[i];
	return &missing;
}

struct paxos_item history_unchanged(const struct history *history, const char *name)
{
	return paxos_if(PAXOS_KV_TARGET_MOD, paxos_string(name), PAXOS_KV_RELATION_EQUAL,
			history_find(history, name)->mod);
}

bool history_change(const struct history *history, const struct paxos_item *items, size_t n)
{
	const struct paxos_result *result = paxos_call(history->store, &(struct paxos_request){
		.op = PAXOS_OP_TXN, .items = items, .n_items = n,
	});

	return !result->error && result->succeeded;
}
