// SPDX-License-Identifier: GPL-2.0
#include "batch.h"
#include "options.h"

#define MEMORY	 (64 << 20)
/* Releasing a lock copies its value, of up to half of this. */
#define HEADROOM (1 << 20)

static void batch_copy(struct batch *batch, struct paxos_bytes *bytes)
{
	void *copy;

	if (!bytes->length)
		return;
	batch->arena = batch->arena ?: arena_new(MEMORY);
	copy = batch->arena ? arena_take(batch->arena, bytes->length) : NULL;
	if (copy)
		bytes->at = memcpy(copy, bytes->at, bytes->length);
	else
		batch->failed = true;
}

void batch_add(struct batch *batch, struct paxos_item item)
{
	batch_copy(batch, &item.key);
	batch_copy(batch, &item.value);
	buffer_add(item.section == PAXOS_KV_SECTION_IF ? &batch->compares : &batch->operations,
		   &item, sizeof(item));
}

void batch_do(struct batch *batch, enum paxos_kv_operation what, const char *key)
{
	batch_add(batch, paxos_do(PAXOS_KV_SECTION_THEN, what, paxos_string(key)));
}

void batch_put(struct batch *batch, const char *key, const char *value, uint64_t lease)
{
	batch_add(batch, paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(key), paxos_string(value),
				   lease));
}

void batch_put_json(struct batch *batch, const char *key, const json_t *json, uint64_t lease)
{
	char *text = json_dumps(json, JSON_COMPACT);

	if (text)
		batch_put(batch, key, text, lease);
	else
		batch->failed = true;
	free(text);
}

void batch_guard(struct batch *batch, const char *key, uint64_t mod)
{
	batch_add(batch, paxos_if(PAXOS_KV_TARGET_MOD, paxos_string(key), PAXOS_KV_RELATION_EQUAL,
				  mod));
}

static void batch_number(struct batch *batch, enum paxos_kv_operation what, uint64_t number)
{
	batch_add(batch, (struct paxos_item){
		.section = PAXOS_KV_SECTION_THEN, .what = what, .number = number,
	});
}

void batch_grows(struct batch *batch, size_t bytes)
{
	batch_number(batch, PAXOS_KV_OPERATION_ROOM, HEADROOM + bytes);
}

void batch_nest(struct batch *batch, unsigned int n)
{
	batch->nests++;
	batch_number(batch, PAXOS_KV_OPERATION_NEST, n);
}

bool batch_send(struct batch *batch, struct store_call *ask, store_done done)
{
	struct buffer *items = &batch->compares;
	struct paxos_request request;
	bool whole;

	buffer_add(items, buffer_at(&batch->operations), batch->operations.length);
	whole = !batch->failed && !items->failed && !batch->operations.failed;
	request = space_txn(consul, (const void *)items->bytes,
			    items->length / sizeof(struct paxos_item));
	if (whole)
		store_ask(consul->store, ask, &request, done);
	batch_clear(batch);
	return whole;
}

void batch_clear(struct batch *batch)
{
	buffer_free(&batch->compares);
	buffer_free(&batch->operations);
	arena_free(batch->arena);
	*batch = (struct batch){ .arena = NULL };
}
