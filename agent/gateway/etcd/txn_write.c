// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include "gateway/space.h"
#include "txn.h"

/* A transaction as the entry that the store gets. */

static struct nlattr *begin_item(struct nlmsghdr *message, uint8_t section,
				 uint8_t what)
{
	struct nlattr *item = mnl_attr_nest_start(message, PAXOS_KV_A_ITEM);

	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_SECTION, section);
	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_WHAT, what);
	return item;
}

/* @end: of a range, for its targets; or NULL. */
static void put_compare(const struct txn *txn, struct nlmsghdr *message,
			const struct bytes *key, const struct bytes *end,
			uint8_t target, uint8_t relation, uint64_t number)
{
	struct nlattr *item = begin_item(message, PAXOS_KV_SECTION_IF, relation);
	const struct gateway *gateway = call_gateway(txn->call);

	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_TARGET, target);
	space_put_key(gateway, message, PAXOS_KV_A_ITEM_KEY, key);
	if (end)
		space_put_end(gateway, message, PAXOS_KV_A_ITEM_VALUE, end);
	mnl_attr_put_u64(message, PAXOS_KV_A_ITEM_NUMBER, number);
	mnl_attr_nest_end(message, item);
}

static int64_t number_of(const struct api_compare *compare)
{
	switch (compare->target) {
	case API_ON_VERSION:
		return compare->version;
	case API_ON_CREATE:
		return compare->create_revision;
	case API_ON_MOD:
		return compare->mod_revision;
	default:
		return compare->lease;
	}
}

static const uint8_t relations[] = {
	[API_IS_EQUAL] = PAXOS_KV_RELATION_EQUAL,
	[API_IS_GREATER] = PAXOS_KV_RELATION_GREATER,
	[API_IS_LESS] = PAXOS_KV_RELATION_LESS,
	[API_IS_NOT_EQUAL] = PAXOS_KV_RELATION_NOT_EQUAL,
};

/* Of one key, and of a range. */
static const uint8_t targets[][2] = {
	[API_ON_VERSION] = { PAXOS_KV_TARGET_VERSION,
			     PAXOS_KV_TARGET_RANGE_VERSION },
	[API_ON_CREATE] = { PAXOS_KV_TARGET_CREATE,
			    PAXOS_KV_TARGET_RANGE_CREATE },
	[API_ON_MOD] = { PAXOS_KV_TARGET_MOD, PAXOS_KV_TARGET_RANGE_MOD },
	[API_ON_VALUE] = { PAXOS_KV_TARGET_VALUE },
	[API_ON_LEASE] = { PAXOS_KV_TARGET_LEASE, PAXOS_KV_TARGET_RANGE_LEASE },
};

static void write_compare(const struct txn *txn, struct nlmsghdr *message,
			  const struct api_compare *compare)
{
	const struct gateway *gateway = call_gateway(txn->call);
	const bool range = compare->range_end.length;
	const int64_t number = number_of(compare);
	struct nlattr *item;

	/* The store has no negative numbers, and nothing is below 0. */
	if (compare->target != API_ON_VALUE && number < 0) {
		if (compare->result == API_IS_EQUAL ||
		    compare->result == API_IS_LESS)
			put_compare(txn, message, &compare->key, NULL,
				    PAXOS_KV_TARGET_VERSION,
				    PAXOS_KV_RELATION_LESS, 0);
		return;
	}
	item = begin_item(message, PAXOS_KV_SECTION_IF,
			  relations[compare->result]);
	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_TARGET,
			targets[compare->target][range]);
	space_put_key(gateway, message, PAXOS_KV_A_ITEM_KEY, &compare->key);
	if (range)
		space_put_end(gateway, message, PAXOS_KV_A_ITEM_VALUE,
			      &compare->range_end);
	if (compare->target == API_ON_VALUE)
		mnl_attr_put(message, PAXOS_KV_A_ITEM_VALUE,
			     compare->value.length, compare->value.at);
	else
		mnl_attr_put_u64(message, PAXOS_KV_A_ITEM_NUMBER,
				 compare->target == API_ON_LEASE ?
					 space_lease(number) : (uint64_t)number);
	mnl_attr_nest_end(message, item);
}

/* Is @end the first key after all that begin with @key? */
static bool is_prefix(const struct bytes *key, const struct bytes *end)
{
	const size_t length = key->length;

	return end->length == length && !memcmp(key->at, end->at, length - 1) &&
	       end->at[length - 1] == key->at[length - 1] + 1;
}

static bool one_zero(const struct bytes *bytes)
{
	return bytes->length == 1 && !bytes->at[0];
}

/* Every feature level knows how to delete a prefix, and only the later ones a range. */
static void write_delete(const struct txn *txn, struct nlmsghdr *message,
			 uint8_t section,
			 const struct api_delete_range_request *gone)
{
	const struct gateway *gateway = call_gateway(txn->call);
	static const struct bytes all;
	const struct bytes *key = &gone->key;
	uint8_t what = PAXOS_KV_OPERATION_DELETE_RANGE;
	struct nlattr *item;

	if (!gone->range_end.length) {
		what = PAXOS_KV_OPERATION_DELETE;
	} else if (one_zero(&gone->range_end) && one_zero(key)) {
		what = PAXOS_KV_OPERATION_DELETE_PREFIX;
		key = &all;
	} else if (is_prefix(key, &gone->range_end)) {
		what = PAXOS_KV_OPERATION_DELETE_PREFIX;
	}
	item = begin_item(message, section, what);
	space_put_key(gateway, message, PAXOS_KV_A_ITEM_KEY, key);
	if (what == PAXOS_KV_OPERATION_DELETE_RANGE)
		space_put_end(gateway, message, PAXOS_KV_A_ITEM_VALUE,
			      &gone->range_end);
	mnl_attr_nest_end(message, item);
}

static void write_op(const struct txn *txn, struct nlmsghdr *message,
		     uint8_t section, const struct api_request_op *op,
		     const struct bytes *value, int64_t lease)
{
	struct nlattr *item;

	if (op->request_delete_range)
		write_delete(txn, message, section, op->request_delete_range);
	if (!op->request_put)
		return;
	item = begin_item(message, section, PAXOS_KV_OPERATION_PUT);
	space_put_key(call_gateway(txn->call), message, PAXOS_KV_A_ITEM_KEY,
		      &op->request_put->key);
	mnl_attr_put(message, PAXOS_KV_A_ITEM_VALUE, value->length, value->at);
	if (lease)
		mnl_attr_put_u64(message, PAXOS_KV_A_ITEM_NUMBER,
				 space_lease(lease));
	mnl_attr_nest_end(message, item);
}

static void write_ops(const struct txn *txn, struct nlmsghdr *message,
		      uint8_t section, const struct list *ops)
{
	const struct api_request_op *op = ops->items;
	const struct api_put_request *put;
	size_t i;

	for (i = 0; i < ops->n; i++) {
		put = op[i].request_put;
		write_op(txn, message, section, &op[i], put ? &put->value : NULL,
			 put ? put->lease : 0);
	}
}

/* Nothing has changed in the range of @read, and no key has come or gone. */
static void write_guard(const struct txn *txn, struct nlmsghdr *message,
			const struct txn_read *read)
{
	const struct api_range_request *request = &read->request;
	const struct range *range = &read->range;
	size_t i;

	for (i = 0; i < range->n; i++)
		put_compare(txn, message, &range->kvs[i].key, NULL,
			    PAXOS_KV_TARGET_MOD, PAXOS_KV_RELATION_EQUAL,
			    range->kvs[i].mod_revision);
	if (request->range_end.length)
		put_compare(txn, message, &request->key, &request->range_end,
			    PAXOS_KV_TARGET_RANGE_MOD, PAXOS_KV_RELATION_LESS,
			    range->revision + 1);
	else if (!range->n)
		put_compare(txn, message, &request->key, NULL,
			    PAXOS_KV_TARGET_MOD, PAXOS_KV_RELATION_EQUAL, 0);
}

static void write_guarded(const struct txn *txn, struct nlmsghdr *message)
{
	const struct txn_step *step = txn->steps;
	size_t i;

	for (i = 0; i < txn->n_reads; i++)
		if (txn->reads[i].used)
			write_guard(txn, message, &txn->reads[i]);
	for (i = 0; i < txn->n_steps; i++)
		write_op(txn, message, PAXOS_KV_SECTION_THEN, step[i].op,
			 &step[i].value, step[i].lease);
}

void txn_write(struct store_call *ask, struct nlmsghdr *message)
{
	const struct txn *txn = (struct txn *)ask;
	const struct api_compare *compare = txn->request->compare.items;
	size_t i;

	store_put_timeout(ask, message);
	if (txn->guarded) {
		write_guarded(txn, message);
		return;
	}
	for (i = 0; i < txn->request->compare.n; i++)
		write_compare(txn, message, &compare[i]);
	write_ops(txn, message, PAXOS_KV_SECTION_THEN, &txn->request->success);
	write_ops(txn, message, PAXOS_KV_SECTION_ELSE, &txn->request->failure);
}

#define ITEM_COST 16	/* in the entry, beside key and value */
#define ENTRY_MAX 32768

static size_t op_size(const struct api_request_op *op, size_t value, size_t cost)
{
	const struct api_delete_range_request *gone = op->request_delete_range;

	if (op->request_put)
		return cost + op->request_put->key.length + value;
	return gone ? cost + gone->key.length + gone->range_end.length : 0;
}

static size_t ops_size(const struct list *ops, size_t cost)
{
	const struct api_request_op *op = ops->items;
	const struct api_put_request *put;
	size_t size = 0, i;

	for (i = 0; i < ops->n; i++) {
		put = op[i].request_put;
		size += op_size(&op[i], put ? put->value.length : 0, cost);
	}
	return size;
}

static size_t guard_size(const struct txn_read *read, size_t cost)
{
	const struct api_range_request *request = &read->request;
	size_t size = cost + request->key.length + request->range_end.length, i;

	for (i = 0; i < read->range.n; i++)
		size += cost + read->range.kvs[i].key.length;
	return size;
}

/* The store knows exactly, but the question must fit its buffer, too. */
bool txn_fits(const struct txn *txn)
{
	const size_t cost = ITEM_COST +
			    strlen(call_gateway(txn->call)->settings.prefix);
	const struct api_txn_request *request = txn->request;
	const struct api_compare *compare = request->compare.items;
	size_t size = 0, i;

	if (txn->guarded) {
		for (i = 0; i < txn->n_reads; i++)
			size += guard_size(&txn->reads[i], cost);
		for (i = 0; i < txn->n_steps; i++)
			size += op_size(txn->steps[i].op,
					txn->steps[i].value.length, cost);
		return size <= ENTRY_MAX;
	}
	for (i = 0; i < request->compare.n; i++)
		size += cost + compare[i].key.length + compare[i].value.length +
			compare[i].range_end.length;
	return size + ops_size(&request->success, cost) +
	       ops_size(&request->failure, cost) <= ENTRY_MAX;
}
