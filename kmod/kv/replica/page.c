// SPDX-License-Identifier: GPL-2.0
#include "kv/replica/replica.h"

/* Copies pairs into the pages of kernel subsystems. */

/* False: there is no room for this pair, nor for any after it. */
bool kv_filling_add(struct kv_filling *filling, const struct kv_pair *pair,
		    u16 operation)
{
	struct paxos_kv_page *page = filling->page;
	struct paxos_kv_pair *copy = page->bytes + page->used;
	size_t len = (size_t)pair->key_len + pair->value_len;
	size_t size = ALIGN(sizeof(*copy) + len, sizeof(u64));
	u8 *bytes = (u8 *)(copy + 1);

	filling->refused = kv_pair_refused(pair, filling->kv->large, false);
	if (page->more || filling->refused || size > page->size - page->used) {
		filling->need = size;
		page->more = true;
		return false;
	}
	memcpy(bytes, pair->key, pair->key_len);
	if (pair->value_len)
		memcpy(bytes + pair->key_len, pair->value, pair->value_len);
	*copy = (struct paxos_kv_pair){
		.key = bytes,
		.value = bytes + pair->key_len,
		.key_len = pair->key_len,
		.operation = operation,
		.value_len = pair->value_len,
		.create = pair->create,
		.mod = pair->mod,
		.version = pair->version,
		.lease = pair->lease,
	};
	page->used += size;
	page->count++;
	return true;
}

/* kv_found */
bool kv_filling_found(void *filling, const struct kv_pair *pair)
{
	return kv_filling_add(filling, pair, 0);
}

/* Why the page has not taken even the first pair; or 0. */
int kv_filling_error(const struct kv_filling *filling)
{
	if (filling->page->count || !filling->need)
		return 0;
	return filling->refused ? -EMSGSIZE : -ENOSPC;
}
