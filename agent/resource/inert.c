// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include "base/plain_text.h"
#include "inert.h"

static const char *const reasons[] = {
	[INERT_UNCONFIRMED] = "this cluster was restored or recovered, and fences, opens and starts nothing yet. Once the old hosts are off or have rejoined, run paxosctl confirm",
	[INERT_COPY] = "this is a copy for testing, and fences, opens and starts nothing. If it reaches none of the original's disks, addresses and power switches, you may run paxosctl confirm",
	[INERT_SUCCEEDED] = "a successor has replaced this cluster, so it fences, opens and starts nothing. Run paxosctl rejoin to join the successor, or paxosctl resume if that is gone",
};

static bool begins(const struct paxos_pair *pair, const char *prefix)
{
	return !strncmp(pair->key.at, prefix, strlen(prefix));
}

static void inert_take(struct inert *inert, const struct paxos_pair *pair)
{
	char value[INERT_TEXT];

	plain_ascii(value, sizeof(value), pair->value.at, pair->value.length);
	if (!strcmp(pair->key.at, PAXOS_KEYS_INERT)) {
		inert->mod = pair->mod;
		inert->cause = !strcmp(value, PAXOS_KEYS_COPY) ? INERT_COPY :
			       !strcmp(value, "succeeded") ? INERT_SUCCEEDED : INERT_UNCONFIRMED;
		snprintf(inert->why, INERT_TEXT, "%s", reasons[inert->cause]);
	} else if (!strcmp(pair->key.at, PAXOS_KEYS_START)) {
		inert->start = pair->mod;
	} else if (!strcmp(pair->key.at, INERT_MARK)) {
		inert->mark = strtoul(value, NULL, 10);
	} else if (begins(pair, INERT_SERVING) && pair->mod > inert->start) {
		strcpy(inert->serving, value);
	} else if (begins(pair, INERT_OUSTED) && !inert->cause) {
		inert->cause = INERT_DISK;
		snprintf(inert->why, INERT_TEXT, "another cluster has taken over %.64s, so this one fences, opens and starts nothing. Join that cluster, or see DISKS in dlm.conf(5) to take the disk back",
			 value);
	}
}

const struct paxos_result *inert_read(struct paxos_client *client, uint32_t flags,
				      struct inert *inert)
{
	const struct paxos_result *list = paxos_call(client, &(struct paxos_request){
		.op = PAXOS_OP_LIST, .flags = PAXOS_F_PREFIX | flags, .key = paxos_string(INERT_KEYS),
	});

	if (list->error)
		return list;
	*inert = (struct inert){ .cause = INERT_NOT };
	/* Backwards, so that the start is known first. */
	for (size_t i = list->n_pairs; i--;)
		if (paxos_keys_owner(list->pairs[i].key.at, list->pairs[i].key.length, 0))
			inert_take(inert, &list->pairs[i]);
	return list;
}
