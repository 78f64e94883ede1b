// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>
#include <linux/paxos_keys.h>
#include "kv/core/entry.h"
#include "offline/first_entry.h"

static void add(struct kv_writer *writer, enum kv_operation what, const char *key, const char *value)
{
	const struct kv_item item = {
		.what = what,
		.key = (const u8 *)key,
		.key_len = strlen(key),
		.value = (const u8 *)value,
		.value_len = strlen(value),
	};

	kv_entry_item(writer, KV_THEN, &item);
}

static void add_predecessor(struct kv_writer *writer, const struct predecessor *predecessor)
{
	char key[sizeof(PAXOS_KEYS_FORMER) + 2 * PAXOS_CLUSTER_SIZE] = PAXOS_KEYS_FORMER;
	char value[PAXOS_NL_MEMBERS_MAX * (ADDRESS_NAME_SIZE + 4)] = "", name[ADDRESS_NAME_SIZE];
	unsigned int i, length = 0;

	for (i = 0; i < PAXOS_CLUSTER_SIZE; i++)
		sprintf(key + strlen(PAXOS_KEYS_FORMER) + 2 * i, "%02x", predecessor->cluster[i]);
	for (i = 1; i <= PAXOS_NL_MEMBERS_MAX; i++)
		if (predecessor->agents[i].any.sa_family)
			length += sprintf(value + length, "%s%u=%s", length ? " " : "", i,
					  address_name(&predecessor->agents[i], name));
	add(writer, KV_PUT, key, value);
}

uint32_t first_entry(const char *kind, const struct predecessor *predecessors, unsigned int n,
		     const void **bytes)
{
	static u8 entry[KV_ENTRY_MAX];
	struct kv_writer writer = { .bytes = entry };
	const bool copy = !strcmp(kind, PAXOS_KEYS_COPY);
	unsigned int i;

	kv_entry_txn(&writer);
	if (copy)
		add(&writer, KV_DELETE_PREFIX, PAXOS_KEYS_DLM, "");
	add(&writer, KV_PUT, PAXOS_KEYS_START, kind);
	add(&writer, KV_PUT, PAXOS_KEYS_INERT, kind);
	for (i = 0; !copy && i < n; i++)
		add_predecessor(&writer, &predecessors[i]);
	/* The store may be full. */
	kv_entry_reserves(&writer, KV_RESERVES);
	kv_entry_sign(&writer, 0, 0);
	*bytes = entry;
	return writer.len;
}
