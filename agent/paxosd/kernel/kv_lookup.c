// SPDX-License-Identifier: GPL-2.0
#include "kernel/kv_lookup.h"
#include "lib/paxosclient.h"

#define TIMEOUT_MS 200	/* for retries; nothing here waits for other hosts */

/* Peers of any release read @held->error, and know the kernel's errnos only. */
static uint32_t wire_error(int error)
{
	return error == -ENOPROTOOPT ? ENOENT :
	       error == -ENOTRECOVERABLE ? ESTALE : -error;
}

void kv_lookup(uint32_t group, const void *key, size_t length,
	       struct kv_held *held)
{
	struct paxos_client *client = paxos_client_open(group);
	const struct paxos_result *result;
	const struct paxos_pair *pair;

	memset(held, 0, sizeof(*held));
	if (!client) {
		held->error = errno;
		return;
	}
	result = paxos_call(client, &(struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_LOCAL,
		.timeout = TIMEOUT_MS,
		.key = { key, length },
	});
	held->error = wire_error(result->error);
	held->applied = result->revision;
	pair = held->applied && result->n_pairs ? result->pairs : NULL;
	if (pair && pair->value.length > sizeof(held->value)) {
		held->error = EMSGSIZE;
	} else if (pair) {
		held->found = true;
		held->length = pair->value.length;
		memcpy(held->value, pair->value.at, held->length);
		held->create = pair->create;
		held->mod = pair->mod;
		held->version = pair->version;
		held->lease = pair->lease;
	}
	paxos_client_close(client);
}
