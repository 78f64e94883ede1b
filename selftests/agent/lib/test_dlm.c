// SPDX-License-Identifier: GPL-2.0
/* What agent/resource/store.c promises beyond the library. */
#include "harness.h"
#include "resource/store.h"

static int count(void *context, const struct store_pair *pair)
{
	++*(unsigned int *)context;
	return 0;
}

/* A record of a host that is missing there would count as proof that it was fenced. */
static void an_older_store_is_never_listed(void **state)
{
	unsigned int n = 0, i;
	struct store store;
	u64 now;

	fill("k", 50, 1);
	assert_int_equal(store_open(&store, 1), 0);
	assert_int_equal(store_list(&store, "k", true, count, &n), 0);
	assert_int_equal(n, 50);
	now = fake.now;
	fake_stop();
	fake_start(now);
	for (i = 0; i < 4; i++)
		assert_int_equal(store_list(&store, "k", i % 2, count, &n), -ESTALE);
	store_close(&store);
}

int main(void)
{
	const struct CMUnitTest tests[] = { TEST(an_older_store_is_never_listed) };

	return cmocka_run_group_tests_name("the store of paxos-dlm", tests, NULL, NULL);
}
