// SPDX-License-Identifier: GPL-2.0
/* Pairs in answers, with the size limits of kmod/kv/replica/answer.c. */
#include "fake.h"

size_t pair_size(const struct kv_pair *pair)
{
	const size_t value = pair->value ? MNL_ATTR_HDRLEN + MNL_ALIGN(pair->value_len) :
					   2 * (MNL_ATTR_HDRLEN + sizeof(u32));

	return 2 * MNL_ATTR_HDRLEN + MNL_ALIGN(pair->key_len) + value +
	       4 * (MNL_ATTR_HDRLEN + sizeof(u64));
}

static struct nlattr *nest_pair(struct nlmsghdr *answer, u16 type,
				const struct kv_pair *pair)
{
	struct nlattr *nest = mnl_attr_nest_start(answer, type);

	mnl_attr_put(answer, PAXOS_KV_A_PAIR_KEY, pair->key_len, pair->key);
	if (pair->value) {
		mnl_attr_put(answer, PAXOS_KV_A_PAIR_VALUE, pair->value_len, pair->value);
	} else {
		mnl_attr_put_u32(answer, PAXOS_KV_A_PAIR_SIZE, pair->value_len);
		mnl_attr_put_u32(answer, PAXOS_KV_A_PAIR_SUB, pair->sub);
	}
	mnl_attr_put_u64(answer, PAXOS_KV_A_PAIR_CREATE, pair->create);
	mnl_attr_put_u64(answer, PAXOS_KV_A_PAIR_MOD, pair->mod);
	mnl_attr_put_u64(answer, PAXOS_KV_A_PAIR_VERSION, pair->version);
	mnl_attr_put_u64(answer, PAXOS_KV_A_PAIR_LEASE, pair->lease);
	return nest;
}

void pair_put(struct nlmsghdr *answer, const struct kv_pair *pair,
	      const struct kv_pair *before, const u32 *operation)
{
	struct nlattr *nest = nest_pair(answer, PAXOS_KV_A_PAIR, pair);

	if (operation)
		mnl_attr_put_u32(answer, PAXOS_KV_A_PAIR_OPERATION, *operation);
	if (before && !before->value && pair->value)
		mnl_attr_put_u32(answer, PAXOS_KV_A_PAIR_SUB, pair->sub);
	if (before)
		mnl_attr_nest_end(answer, nest_pair(answer, PAXOS_KV_A_PAIR_BEFORE, before));
	mnl_attr_nest_end(answer, nest);
}

/* kv_found, for struct pairs. The first pair always fits, unless it is refused. */
bool pairs_found(void *context, const struct kv_pair *pair)
{
	struct pairs *pairs = context;
	struct kv_pair shown = *pair, before;
	size_t size;
	bool both;

	if (pairs->scope && !kv_scope_shows(pairs->scope, pair))
		return true;
	if (pairs->keys)
		shown.value_len = 0;
	if (shown.key_len + shown.value_len > PAXOS_KV_SMALL_MAX)
		shown.value = NULL;
	pairs->refused = (!shown.value && !pairs->large) ||
			 (shown.key_len > KV_KEY_MAX && !pairs->long_keys);
	if (pairs->refused)
		return false;
	size = pair_size(&shown);
	both = pairs->history && pair->version != 1 && pair->mod > 1 &&
	       !kv_get(pairs->history, pair->key, pair->key_len, pair->mod - 1, &before);
	if (both && (before.key_len + before.value_len > PAXOS_KV_SMALL_MAX ||
		     size + pair_size(&before) > ANSWER_MAX)) {
		both = pairs->large;
		before.value = NULL;
	}
	if (both)
		size += pair_size(&before) + (before.value ? 0 : 2 * sizeof(u32));
	pairs->more = (fake.pairs_max && pairs->n == fake.pairs_max) ||
		      (pairs->size &&
		       pairs->size + size > (pair->key_len > KV_KEY_MAX ? ANSWER_LONG : ANSWER_MAX));
	if (pairs->more)
		return false;
	pairs->size += size;
	pairs->n++;
	pair_put(pairs->answer, &shown, both ? &before : NULL, NULL);
	return true;
}
