// SPDX-License-Identifier: GPL-2.0
/* Keys with a NUL, which a client of the library can write below Prefix, but paxosctl cannot. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>
#include "gateway/arena.h"
#include "gateway/consul/entry.h"
#include "gateway/consul/mirror.h"

#define PAIR(k, v) { .key = { k, sizeof(k) - 1 }, .value = { v, sizeof(v) - 1 }, .version = 1 }

static void load(const struct paxos_pair *pairs, size_t n)
{
	struct loading loading = { .pairs = pairs, .n = n };
	int left;

	do
		left = mirror_load(&loading);
	while (left > 0);
	assert_int_equal(left, 0);
}

/* The gateway would try to delete that record again and again. */
static void a_longer_key_does_not_keep_a_deleted_record(void **state)
{
	const struct paxos_pair pairs[] = { PAIR("ttl/a", "[]"), PAIR("ttl/a\0", "[]") };

	(void)state;
	load(pairs, 1);
	load(pairs, 2);
	assert_non_null(mirror_get("ttl/a"));
	load(pairs + 1, 1);
	assert_null(mirror_next("", NULL));
}

static void a_longer_key_names_no_holder(void **state)
{
	const struct paxos_pair pairs[] = {
		PAIR("value/a", ""), PAIR("value/a\0", "holder"), PAIR("value/a\0x", "other"),
		PAIR("value/b", ""), PAIR("value/c\0", "other"), PAIR("value/c\0x", "other"),
	};
	struct collection all = { .arena = arena_new(1 << 20) };
	size_t n = sizeof(pairs) / sizeof(pairs[0]);
	const struct entry *entries = entries_of(&all, pairs, &n);

	(void)state;
	assert_int_equal(n, 2);
	assert_string_equal(entries[0].session, "holder");
	assert_string_equal(entries[1].session, "");
	arena_free(all.arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_longer_key_does_not_keep_a_deleted_record),
		cmocka_unit_test(a_longer_key_names_no_holder),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
