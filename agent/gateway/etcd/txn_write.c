// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>
#include "gateway/store/batch.h"
#include "txn.h"

/* A transaction as the entry that the store gets. */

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
	[API_ON_VALUE] = { PAXOS_KV_TARGET_VALUE, PAXOS_KV_TARGET_RANGE_VALUE },
	[API_ON_LEASE] = { PAXOS_KV_TARGET_LEASE, PAXOS_KV_TARGET_RANGE_LEASE },
};

/* The end of a range in @item is followed by the @value to compare with. */
static void append_value(struct batch *entry, struct paxos_item *item,
			 const struct bytes *value)
{
	uint8_t *both = batch_memory(entry, item->value.length + value->length + 1);

	if (!both)
		return;
	item->number = item->value.length;
	memcpy(both, item->value.at, item->number);
	if (value->length)
		memcpy(both + item->number, value->at, value->length);
	item->value = (struct paxos_bytes){ both, item->number + value->length };
}

static void write_compare(struct batch *entry, uint8_t section,
			  const struct api_compare *compare)
{
	const bool range = compare->range_end.length;
	const int64_t number = number_of(compare);
	struct paxos_item item = paxos_if(targets[compare->target][range],
					  to_store(&compare->key),
					  relations[compare->result], 0);

	item.section = section;
	item.value = space_end(&compare->range_end);
	if (compare->target == API_ON_VALUE && range) {
		append_value(entry, &item, &compare->value);
	} else if (compare->target == API_ON_VALUE) {
		item.value = to_store(&compare->value);
	} else if (number >= 0) {
		item.number = compare->target == API_ON_LEASE ? space_lease(number) :
								(uint64_t)number;
	} else if (compare->result == API_IS_EQUAL || compare->result == API_IS_LESS) {
		/* The store has no negative numbers, and nothing is below 0. */
		item.what = PAXOS_KV_RELATION_LESS;
	} else {
		return;
	}
	batch_add(entry, item);
}

static void write_compares(struct batch *entry, uint8_t section,
			   const struct list *compares)
{
	const struct api_compare *compare = compares->items;
	size_t i;

	for (i = 0; i < compares->n; i++)
		write_compare(entry, section, &compare[i]);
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

static void write_delete(struct batch *entry, uint8_t section,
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
	batch_add(entry, item);
}

static void write_put(struct batch *entry, uint8_t section,
		      const struct api_put_request *put)
{
	static const uint8_t operations[2][2] = {
		{ PAXOS_KV_OPERATION_PUT, PAXOS_KV_OPERATION_PUT_VALUE },
		{ PAXOS_KV_OPERATION_PUT_LEASE, PAXOS_KV_OPERATION_TOUCH },
	};
	struct paxos_item item = paxos_put(section, to_store(&put->key),
					   to_store(&put->value),
					   space_lease(put->lease));

	item.what = operations[put->ignore_value][put->ignore_lease];
	batch_add(entry, item);
}

static void write_keyless(struct batch *entry, uint8_t section, uint8_t what,
			  uint64_t number)
{
	batch_add(entry, (struct paxos_item){ .section = section, .what = what, .number = number });
}

static void write_ops(struct batch *entry, uint8_t section, const struct list *ops);

static void write_nested(struct batch *entry, uint8_t section,
			 const struct api_txn_request *request)
{
	const size_t nest = batch_position(entry);

	write_keyless(entry, section, PAXOS_KV_OPERATION_NEST, 0);
	write_compares(entry, section, &request->compare);
	if (!entry->failed)
		entry->operations.at[nest].number = batch_position(entry) - nest - 1;
	write_ops(entry, section, &request->success);
	if (request->failure.n)
		write_keyless(entry, section, PAXOS_KV_OPERATION_OTHERWISE, 0);
	write_ops(entry, section, &request->failure);
	write_keyless(entry, section, PAXOS_KV_OPERATION_END, 0);
}

static void write_ops(struct batch *entry, uint8_t section, const struct list *ops)
{
	const struct api_request_op *op = ops->items;
	size_t i;

	for (i = 0; i < ops->n; i++) {
		if (op[i].request_put)
			write_put(entry, section, op[i].request_put);
		else if (op[i].request_delete_range)
			write_delete(entry, section, op[i].request_delete_range);
		else if (op[i].request_txn)
			write_nested(entry, section, op[i].request_txn);
		else if (op[i].request_range->revision > 0)
			write_keyless(entry, section, PAXOS_KV_OPERATION_READABLE,
				      op[i].request_range->revision);
	}
}

/* Nothing has changed in the range of @read, and no key has come or gone. */
static void write_guard(struct batch *entry, const struct txn_read *read)
{
	const struct api_range_request *request = &read->request;
	const struct paxos_bytes key = to_store(&request->key);
	const struct range *range = &read->range;
	struct paxos_item older = paxos_if(PAXOS_KV_TARGET_RANGE_MOD, key,
					   PAXOS_KV_RELATION_LESS,
					   range->revision + 1);
	size_t i;

	for (i = 0; i < range->n; i++)
		batch_add(entry, paxos_if(PAXOS_KV_TARGET_MOD, to_store(&range->kvs[i].key),
					  PAXOS_KV_RELATION_EQUAL,
					  range->kvs[i].mod_revision));
	older.value = space_end(&request->range_end);
	if (request->range_end.length)
		batch_add(entry, older);
	else if (!range->n)
		batch_add(entry, paxos_if(PAXOS_KV_TARGET_MOD, key,
					  PAXOS_KV_RELATION_EQUAL, 0));
}

static void write_guarded(struct batch *entry, const struct txn *txn)
{
	const struct txn_step *step = txn->steps;
	const struct api_request_op *op;
	size_t i;

	for (i = 0; i < txn->n_reads; i++)
		if (txn->reads[i].used)
			write_guard(entry, &txn->reads[i]);
	for (i = 0; i < txn->n_steps; i++) {
		op = step[i].op;
		if (op->request_delete_range)
			write_delete(entry, PAXOS_KV_SECTION_THEN, op->request_delete_range);
		if (op->request_put)
			batch_add(entry, paxos_put(PAXOS_KV_SECTION_THEN,
						   to_store(&op->request_put->key),
						   to_store(&step[i].value),
						   space_lease(step[i].lease)));
	}
}

/* Whatever the store would take, the limit is the gateway's own. */
static bool too_many(const struct batch *entry, size_t most)
{
	const struct paxos_item *operations = entry->operations.at;
	size_t i;

	for (i = most; i < entry->operations.n; i++)
		if (operations[i].section == operations[i - most].section)
			return true;
	return entry->compares.n > most;
}

int txn_write(struct txn *txn, store_done done)
{
	struct batch entry = { .borrows = true };

	if (txn->guarded) {
		write_guarded(&entry, txn);
	} else {
		write_compares(&entry, PAXOS_KV_SECTION_IF, &txn->request->compare);
		write_ops(&entry, PAXOS_KV_SECTION_THEN, &txn->request->success);
		write_ops(&entry, PAXOS_KV_SECTION_ELSE, &txn->request->failure);
	}
	if (!too_many(&entry, txn_steps_limit(txn->call)))
		return batch_send(&entry, call_gateway(txn->call), &txn->ask, done) ? 0 : -EMSGSIZE;
	batch_clear(&entry);
	return -E2BIG;
}
