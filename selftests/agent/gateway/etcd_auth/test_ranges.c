// SPDX-License-Identifier: GPL-2.0
/* Merged permissions against a model that tries every key. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "gateway/etcd/auth/ranges.h"

/* Bounds have up to 3 bytes, so keys of 4 reach every gap between them. */
#define BOUNDS (3 + 9 + 27)
#define KEYS   (BOUNDS + 81)
#define GRANTS 8

struct pair {
	struct bytes key, end;
};

static uint8_t text[KEYS][4];
static struct bytes keys[KEYS];

static void make_keys(void)
{
	static const uint8_t letters[] = { 0, 1, 0xff };
	unsigned int length, count = 3, n = 0, i, j, digits;

	for (length = 1; length <= 4; length++, count *= 3) {
		for (i = 0; i < count; i++, n++) {
			for (j = 0, digits = i; j < length; j++, digits /= 3)
				text[n][j] = letters[digits % 3];
			keys[n] = (struct bytes){ text[n], length };
		}
	}
}

static int order(struct bytes a, struct bytes b)
{
	return memcmp(a.at, b.at, a.length < b.length ? a.length : b.length) ?:
	       (int)a.length - (int)b.length;
}

static bool has(const struct pair *range, struct bytes key)
{
	if (!range->end.length)
		return !order(range->key, key);
	return order(key, range->key) >= 0 &&
	       (!order(range->end, keys[0]) || order(key, range->end) < 0);
}

static struct pair draw(void)
{
	struct pair pair = { .key = keys[random() % BOUNDS] };

	if (random() % 3)
		pair.end = keys[random() % 8 ? random() % BOUNDS : 0];
	return pair;
}

static bool model_covers(const struct pair *grants, size_t n, const struct pair *wanted)
{
	size_t i, j;

	for (i = 0; i < KEYS; i++) {
		if (!has(wanted, keys[i]) && order(wanted->key, keys[i]))
			continue;
		for (j = 0; j < n && !has(&grants[j], keys[i]); j++)
			;
		if (j == n)
			return false;
	}
	return true;
}

static void test_against_model(void **state)
{
	const char *seed = getenv("PAXOS_SEED") ?: "1";
	struct auth_range items[GRANTS];
	struct pair grants[GRANTS], wanted;
	unsigned int round, i, allowed = 0;
	bool expected;
	size_t n;

	(void)state;
	print_message("PAXOS_SEED=%s\n", seed);
	srandom(strtoul(seed, NULL, 0));
	make_keys();
	for (round = 0; round < 1000; round++) {
		struct auth_ranges set = { items, round % (GRANTS + 1) };

		for (n = 0; n < set.n; n++) {
			do
				grants[n] = draw();
			while (!has(&grants[n], grants[n].key));
			items[n] = auth_range(grants[n].key, grants[n].end);
		}
		auth_ranges_merge(&set);
		for (i = 0; i < 40; i++) {
			wanted = draw();
			expected = model_covers(grants, n, &wanted);
			assert_int_equal(auth_ranges_cover(&set, wanted.key, wanted.end), expected);
			allowed += expected;
		}
	}
	assert_in_range(allowed, 4000, 36000);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_against_model) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
