// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include "gateway/space.h"
#include "txn.h"

/* A transaction as the entry that the store gets. */

/* One more than the store's three sections hold, so that too many are refused. */
#define ITEMS (3 * TXN_STEPS + 1)

struct entry {
	struct paxos_item items[ITEMS];
	size_t n;
};

static void add(struct entry *entry, struct paxos_item item)
{
	if (entry->n < ITEMS)
		entry->items[entry->n++] = item;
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

static void write_compare(struct entry *entry, const struct api_compare *compare)
{
	const struct paxos_bytes key = to_store(&compare->key);
	const bool range = compare->range_end.length;
	const int64_t number = number_of(compare);
	struct paxos_item item;

	/* The store has no negative numbers, and nothing is below 0. */
	if (compare->target != API_ON_VALUE && number < 0) {
		if (compare->result == API_IS_EQUAL ||
		    compare->result == API_IS_LESS)
			add(entry, paxos_if(PAXOS_KV_TARGET_VERSION, key,
					    PAXOS_KV_RELATION_LESS, 0));
		return;
	}
	item = paxos_if(targets[compare->target][range], key,
			relations[compare->result], 0);
	item.value = space_end(&compare->range_end);
	if (compare->target == API_ON_VALUE)
		item.value = to_store(&compare->value);
	else if (compare->target == API_ON_LEASE)
		item.number = space_lease(number);
	else
		item.number = number;
	add(entry, item);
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
static void write_delete(struct entry *entry, uint8_t section,
			 const struct api_delete_range_request *gone)
{
	struct paxos_item item = paxos_do(section, PAXOS_KV_OPERATION_DELETE_PREFIX,
					  to_store(&gone->key));

	if (!gone->range_end.length) {
		item.what = PAXOS_KV_OPERATION_DELETE;
	} else if (one_zero(&gone->range_end) && one_zero(&gone->key)) {
		item.key.length = 0;
	} else if (!is_prefix(&gone->key, &gone->range_end)) {
		item.what = PAXOS_KV_OPERATION_DELETE_RANGE;
		item.value = space_end(&gone->range_end);
	}
	add(entry, item);
}

static void write_op(struct entry *entry, uint8_t section,
		     const struct api_request_op *op, const struct bytes *value,
		     int64_t lease)
{
	if (op->request_delete_range)
		write_delete(entry, section, op->request_delete_range);
	if (op->request_put)
		add(entry, paxos_put(section, to_store(&op->request_put->key),
				     to_store(value), space_lease(lease)));
}

static void write_ops(struct entry *entry, uint8_t section, const struct list *ops)
{
	const struct api_request_op *op = ops->items;
	const struct api_put_request *put;
	size_t i;

	for (i = 0; i < ops->n; i++) {
		put = op[i].request_put;
		write_op(entry, section, &op[i], put ? &put->value : NULL,
			 put ? put->lease : 0);
	}
}

/* Nothing has changed in the range of @read, and no key has come or gone. */
static void write_guard(struct entry *entry, const struct txn_read *read)
{
	const struct api_range_request *request = &read->request;
	const struct paxos_bytes key = to_store(&request->key);
	const struct range *range = &read->range;
	struct paxos_item older = paxos_if(PAXOS_KV_TARGET_RANGE_MOD, key,
					   PAXOS_KV_RELATION_LESS,
					   range->revision + 1);
	size_t i;

	for (i = 0; i < range->n; i++)
		add(entry, paxos_if(PAXOS_KV_TARGET_MOD, to_store(&range->kvs[i].key),
				    PAXOS_KV_RELATION_EQUAL,
				    range->kvs[i].mod_revision));
	older.value = space_end(&request->range_end);
	if (request->range_end.length)
		add(entry, older);
	else if (!range->n)
		add(entry, paxos_if(PAXOS_KV_TARGET_MOD, key,
				    PAXOS_KV_RELATION_EQUAL, 0));
}

static void write_guarded(struct entry *entry, const struct txn *txn)
{
	const struct txn_step *step = txn->steps;
	size_t i;

	for (i = 0; i < txn->n_reads; i++)
		if (txn->reads[i].used)
			write_guard(entry, &txn->reads[i]);
	for (i = 0; i < txn->n_steps; i++)
		write_op(entry, PAXOS_KV_SECTION_THEN, step[i].op, &step[i].value,
			 step[i].lease);
}

struct paxos_request txn_write(const struct txn *txn)
{
	const struct api_compare *compare = txn->request->compare.items;
	static struct entry entry;
	size_t i;

	entry.n = 0;
	if (txn->guarded) {
		write_guarded(&entry, txn);
	} else {
		for (i = 0; i < txn->request->compare.n; i++)
			write_compare(&entry, &compare[i]);
		write_ops(&entry, PAXOS_KV_SECTION_THEN, &txn->request->success);
		write_ops(&entry, PAXOS_KV_SECTION_ELSE, &txn->request->failure);
	}
	return space_txn(call_gateway(txn->call), entry.items, entry.n);
}
