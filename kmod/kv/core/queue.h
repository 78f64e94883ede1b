/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_QUEUE_H
#define _PAXOS_KV_QUEUE_H

#include <linux/string.h>
#include <linux/types.h>
#include "../../../uapi/linux/paxos_keys.h"

struct kv_pair;
struct kv_store;

#define KV_NAME_MAX		255	/* of a queue, and of an item */
#define KV_QUEUE_KEY_MAX	(2 * KV_NAME_MAX + sizeof("queue//" PAXOS_KEYS_DELAY "/"))

#define kv_terms_attempts(terms) ((u16)((terms) / PAXOS_TERMS_ATTEMPT))

/* The value of an item's place: see linux/paxos_keys.h. */
struct kv_place {
	__le64 pushed;
	__le64 deliveries;
	u8 claimant[8];
};

enum kv_part { KV_PART_ORDER, KV_PART_ITEM, KV_PART_CLAIM, KV_PART_DELAY, KV_PART_DEAD, KV_PARTS };

/**
 * struct kv_queue - the keys of one item, or without an id the prefixes of all
 * @space: length of queue/NAME/
 * @prefix: of each key, up to the id
 * @id_len: of the id that follows each prefix
 * @keys: by enum kv_part
 */
struct kv_queue {
	u16 space;
	u16 prefix[KV_PARTS];
	u16 id_len;
	u8 keys[KV_PARTS][KV_QUEUE_KEY_MAX];
};

/* The length of the queue/NAME/ with which @key begins, or 0. */
static inline u16 kv_queue_space(const u8 *key, u16 len)
{
	const u16 name = __paxos_keys_after(PAXOS_KEYS_QUEUE, (const char *)key, len);
	u16 at = name;

	while (name && at < len && key[at] && key[at] != '/')
		at++;
	return at > name && at - name <= KV_NAME_MAX && at < len && key[at] ? at + 1 : 0;
}

static const char *const kv_queue_parts[KV_PARTS] = {
	PAXOS_KEYS_ORDER "/", PAXOS_KEYS_ITEM "/", PAXOS_KEYS_CLAIM "/", PAXOS_KEYS_DELAY "/",
	PAXOS_KEYS_DEAD "/",
};

/* What follows the @space bytes of queue/NAME/ in @key. KV_PARTS: none of the parts. */
static inline enum kv_part kv_queue_part(const u8 *key, u16 len, u16 space)
{
	enum kv_part part = 0;

	while (part < KV_PARTS &&
	       !__paxos_keys_after(kv_queue_parts[part], (const char *)key + space, len - space))
		part++;
	return part;
}

static inline bool kv_name_fine(const void *name, size_t len)
{
	return len <= KV_NAME_MAX && __paxos_keys_match("N", name, len);
}

/* Is it a user's key among those of a queue, such as queue/NAME/order/a/b? */
static inline bool kv_queue_stray(const u8 *key, u16 len)
{
	const u16 space = kv_queue_space(key, len);
	const enum kv_part part = space ? kv_queue_part(key, len, space) : KV_PARTS;
	const u16 id = part < KV_PARTS ? space + strlen(kv_queue_parts[part]) : 0;

	return id && !kv_name_fine(key + id, len - id);
}

bool kv_queue_init(struct kv_queue *queue, const void *name, size_t len);
bool kv_queue_name(struct kv_queue *queue, const void *id, size_t len);
struct kv_place kv_place_read(const void *value, u32 len);
int kv_queue_first(struct kv_store *store, struct kv_queue *queue, enum kv_part from,
		   u64 revision, struct kv_pair *place);
bool kv_queue_offers(const struct kv_store *store, const struct kv_pair *event);

#endif
