// SPDX-License-Identifier: GPL-2.0
#include "look.h"

static void look(struct gateway *gateway, struct store_call *call, struct bytes path,
		 uint64_t revision, uint32_t flags, store_done done)
{
	struct paxos_request get = space_read(gateway);
	uint8_t key[LAYOUT_KEY_MOST], end[LAYOUT_KEY_MOST];

	get.flags = flags;
	get.revision = revision;
	get.key = layout_key(key, path, flags & PAXOS_F_RANGE ? PART_DATA : PART_ACL);
	if (flags & PAXOS_F_RANGE)
		get.end = layout_key(end, path, PART_END);
	store_read(gateway->store, call, revision ? READ_FOLLOW_UP : READ_GUESS, &get, done);
}

void look_node(struct gateway *gateway, struct store_call *call, struct bytes path,
	       uint64_t revision, store_done done)
{
	look(gateway, call, path, revision, PAXOS_F_RANGE, done);
}

void look_keys(struct gateway *gateway, struct store_call *call, struct bytes path,
	       uint64_t revision, store_done done)
{
	look(gateway, call, path, revision, PAXOS_F_RANGE | PAXOS_F_SMALL, done);
}

void look_acl(struct gateway *gateway, struct store_call *call, struct bytes path,
	      uint64_t revision, store_done done)
{
	look(gateway, call, path, revision, 0, done);
}

struct node look_result(const struct paxos_result *answer)
{
	struct node node = { .version = 0 };
	size_t i;

	for (i = 0; i < answer->n_pairs; i++)
		layout_read(&node, &answer->pairs[i]);
	return node;
}
