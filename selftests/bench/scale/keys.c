// SPDX-License-Identifier: GPL-2.0
/* Many keys, and large values. */
#include <inttypes.h>
#include <stdlib.h>
#include "scale.h"

#define AT_ONCE	256
#define PAGE	500

static uint64_t keys, paged_at;

void run_fill(const uint64_t *number)
{
	static char names[AT_ONCE][64];
	const struct paxos_bytes value = value_of(64, 0);
	struct paxos_item items[AT_ONCE];
	size_t n = 0;

	for (uint64_t i = number[0]; i < number[1]; i++) {
		struct paxos_bytes key = key_of(i);

		key.at = memcpy(names[n], key.at, key.length);
		items[n++] = paxos_put(THEN, key, value, number[2]);
		if (n == AT_ONCE || i + 1 == number[1]) {
			CALL(TXN, .items = items, .n_items = n);
			n = 0;
		}
	}
}

static void round_put(unsigned int i)
{
	put(key_of(random() % keys), value_of(64, i));
}

static void round_get(unsigned int i)
{
	if (CALL(GET, .key = key_of(random() % keys))->n_pairs != 1)
		fail("a key is missing");
}

static void round_count(unsigned int i)
{
	if (CALL(GET, .key = paxos_string(PREFIX),
		 .flags = PAXOS_F_PREFIX | PAXOS_F_COUNT)->count != keys)
		fail("the count is wrong");
}

/* As etcd's clients page: from some key on, in a revision that is past. */
static void round_page(unsigned int i)
{
	struct paxos_request request = {
		.op = PAXOS_OP_GET,
		.flags = PAXOS_F_PREFIX | PAXOS_F_TOTAL,
		.key = paxos_string(PREFIX),
		.revision = paged_at,
		.limit = PAGE,
	};
	const struct paxos_result *result;
	char after[64];

	request.after.length = snprintf(after, sizeof(after), PREFIX "%x", i % 4);
	request.after.at = after;
	while (request.limit) {
		result = call(&request);
		if (!result->n_pairs)
			fail("a page is not full");
		request.after.length = result->pairs[result->n_pairs - 1].key.length;
		memcpy(after, result->pairs[result->n_pairs - 1].key.at, request.after.length);
		request.limit -= result->n_pairs;
		request.flags &= ~PAXOS_F_TOTAL;
	}
}

void run_costs(const uint64_t *number)
{
	keys = number[0];
	measure("get", keys, 301, round_get);
	measure("count", keys, 101, round_count);
	paged_at = CALL(INFO)->revision;
	measure("put", keys, 301, round_put);
	measure("page", keys, 21, round_page);
}

static void round_large(unsigned int i)
{
	put(key_of(i), value_of(PAXOS_KV_VALUE_MAX, i));
	if (i % 64 == 63)
		fprintf(stderr, "%u MiB\n", (i + 1) * 3 / 2);
}

void run_large(const uint64_t *number)
{
	probe_begin(true);
	measure("large_put", number[0], number[0], round_large);
	probe_end("put_beside_large", number[0]);
}

static void round_verify(unsigned int i)
{
	const struct paxos_result *result = CALL(GET, .key = key_of(i));
	const struct paxos_bytes is = value_of(PAXOS_KV_VALUE_MAX, i);

	if (result->n_pairs != 1 || result->pairs->value.length != is.length ||
	    memcmp(result->pairs->value.at, is.at, is.length))
		fail("value %u is wrong", i);
}

void run_verify(const uint64_t *number)
{
	measure("large_get", number[0], number[0], round_verify);
}
