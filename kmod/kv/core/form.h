/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_FORM_H
#define _PAXOS_KV_FORM_H

/* What an entry may hold, and which version that takes. entry.c and writer.c must agree on it. */

#include <asm/byteorder.h>
#include <linux/minmax.h>
#include <linux/string.h>
#include "entry.h"
#include "queue.h"

/* Read the item at @at, which was checked. Returns where the next one is. */
static inline const u8 *item_read(const u8 *at, bool compare, struct kv_item *item)
{
	struct kv_wire_item wire;

	memcpy(&wire, at, sizeof(wire));
	item->target = compare ? wire.what >> 4 : 0;
	item->what = compare ? wire.what & 15 : wire.what;
	item->key_len = le16_to_cpu(wire.key_len);
	item->value_len = le32_to_cpu(wire.value_len);
	item->number = le64_to_cpu(wire.number);
	item->key = at + sizeof(wire);
	item->value = item->key + item->key_len;
	return item->value + item->value_len;
}

static inline bool announces_compares(const struct kv_item *operation)
{
	return operation->what == KV_NEST || operation->what == KV_REQUIRE;
}

/* The end of a range may be what comes right after the longest key. */
static inline bool range_fine(const struct kv_item *item)
{
	return item->value_len <= KV_LONG_KEY_MAX + 1;
}

/* Fields without a meaning must be 0, so that an entry has only one form. */
static inline bool compare_fine(const struct kv_item *item)
{
	if (!item->target || item->target >= KV_TARGETS || !item->what ||
	    item->what >= KV_RELATIONS)
		return false;
	if (item->target == KV_ON_RANGE_VALUE)
		return item->number <= min_t(u32, item->value_len, KV_LONG_KEY_MAX + 1);
	if (item->target > KV_ON_VALUE)
		return range_fine(item);
	return item->key_len && (item->target == KV_ON_VALUE ?
				 !item->number : !item->value_len);
}

/* Does the key match @pattern, which has @fixed bytes after queue/NAME/, with short names? */
static inline bool queue_key_fine(const struct kv_item *item, const char *pattern, u16 fixed)
{
	u16 space;

	if (!__paxos_keys_match(pattern, (const char *)item->key, item->key_len))
		return false;
	space = kv_queue_space(item->key, item->key_len);
	return space && item->key_len - space - fixed <= KV_NAME_MAX;
}

static inline bool queue_fine(const struct kv_item *item)
{
	if (item->what == KV_CLAIM)
		return queue_key_fine(item, "queue/N/", 0) && item->value_len == sizeof(u64) &&
		       item->number & PAXOS_TERMS_MS && item->number < 2 * PAXOS_TERMS_DEAD &&
		       (item->number < PAXOS_TERMS_DEAD || !kv_terms_attempts(item->number));
	return queue_key_fine(item, "queue/N/claim/N", strlen("claim/")) && !item->value_len &&
	       (item->what == KV_ACK ? !item->number :
		item->number <= PAXOS_TERMS_MS || item->number == PAXOS_TERMS_DEAD);
}

static inline bool operation_fine(const struct kv_item *item)
{
	switch (item->what) {
	case KV_PUT:
	case KV_PUT_VALUE:
		return item->key_len;
	case KV_DELETE:
	case KV_NOTIFY:
		return item->key_len && !item->value_len && !item->number;
	case KV_TOUCH:
		return item->key_len && !item->value_len &&
		       item->number <= KV_NUMBER_MAX;
	case KV_NUMBERED:
		return item->key_len && !item->value_len &&
		       item->number <= KV_LONG_KEY_MAX - KV_DIGITS;
	case KV_DELETE_PREFIX:
		return !item->value_len && !item->number;
	case KV_GET_PREFIX:
		return !item->value_len;
	case KV_DELETE_RANGE:
		return range_fine(item) && !item->number;
	case KV_GET_RANGE:
		return range_fine(item);
	case KV_GET:
	case KV_PUT_LEASE:
		return item->key_len && !item->value_len;
	case KV_NEST:
		return !item->key_len && !item->value_len &&
		       item->number < KV_ITEMS_FEW;
	case KV_REQUIRE:
		return !item->key_len && !item->value_len && item->number &&
		       item->number < KV_ITEMS_FEW;
	case KV_ROOM:
		return !item->key_len && !item->value_len &&
		       item->number <= KV_NUMBER_MAX;
	case KV_CHECKPOINT:
	case KV_OTHERWISE:
	case KV_END:
		return !item->key_len && !item->value_len && !item->number;
	case KV_READABLE:
		return !item->key_len && !item->value_len && item->number;
	case KV_CLAIM:
	case KV_ACK:
	case KV_RELEASE:
		return queue_fine(item);
	}
	return false;
}

/* Of an item that has @version unless the end of its range is long. */
static inline u8 range_version(u64 end_len, u8 version)
{
	return end_len > KV_KEY_MAX + 1 ? 5 : version;
}

/* The version that an entry needs for this. Only long keys need 5. */
static inline u8 item_version(const struct kv_item *item, bool compare)
{
	if (item->key_len > KV_KEY_MAX)
		return 5;
	if (compare)
		return item->target <= KV_ON_VALUE ? 1 :
		       item->target <= KV_ON_RANGE_LEASE ? range_version(item->value_len, 2) :
							   range_version(item->number, 4);
	if (item->what <= KV_GET_PREFIX)
		return item->what == KV_GET && item->number ? 4 : 1;
	if (item->what <= KV_GET_RANGE)
		return range_version(item->value_len, 2);
	if (item->what >= KV_CLAIM)
		return KV_VERSION_QUEUES;
	return item->what == KV_NUMBERED && item->number > KV_KEY_MAX - KV_DIGITS ? 5 : 4;
}

/* The version that a section of @count items needs. */
static inline u8 count_version(u32 count)
{
	return count <= KV_ITEMS_FEW ? 1 : count <= KV_ITEMS_MAX ? 4 : 5;
}

static inline u8 numbers_version(enum kv_type type, u64 number, u64 only)
{
	if (type == KV_FRAGMENT)
		return number > KV_TXN_MAX ? 5 : 4;
	if (type == KV_KEEP_ALL)
		return KV_VERSION_REIGNS;
	if (type == KV_RETIME)
		return 3;
	if (type == KV_LIMIT && only)
		return 5;
	return type == KV_COMPACT_BELOW || (type == KV_GRANT && only) ? 2 : 1;
}

static inline bool type_takes_room(enum kv_type type)
{
	return type == KV_TXN || type == KV_GRANT;
}

static inline u32 fragment_len(u32 len, u32 index)
{
	return min_t(u32, len - index * KV_FRAGMENT_LEN, KV_FRAGMENT_LEN);
}

#endif
