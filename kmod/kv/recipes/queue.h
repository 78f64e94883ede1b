/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_USER_QUEUE_H
#define _PAXOS_KV_USER_QUEUE_H

/* What the functions of linux/paxos_queue.h share. agent/lib sends the same transactions. */

#include <linux/err.h>
#include <linux/export.h>
#include <linux/paxos_queue.h>
#include <linux/slab.h>
#include "kv/recipes/recipes.h"

struct kv_queue *kv_queue_new(const char *name, size_t name_len, const char *id, size_t id_len);
int kv_queue_read(struct kv_replica *replica, struct kv_range *range, kv_found found,
		  void *context);

static inline struct paxos_kv_item kv_queue_do(u8 operation, const struct kv_queue *queue,
					       enum kv_part part, u64 number)
{
	return (struct paxos_kv_item){
		.section = PAXOS_KV_SECTION_THEN,
		.what = operation,
		.key = queue->keys[part],
		.key_len = queue->prefix[part] + queue->id_len,
		.number = number,
	};
}

/* Compare the mod revision of a key, which is 0 if it does not exist. */
static inline struct paxos_kv_item kv_queue_if(const struct kv_queue *queue, enum kv_part part,
					       u8 relation, u64 mod)
{
	struct paxos_kv_item item = kv_queue_do(relation, queue, part, mod);

	item.section = PAXOS_KV_SECTION_IF;
	item.target = PAXOS_KV_TARGET_MOD;
	return item;
}

#endif
