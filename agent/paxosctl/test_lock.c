// SPDX-License-Identifier: GPL-2.0
/* Unit tests of lock --show: what others say of themselves, as text. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "print.h"
#include "recipe.h"
#include "test.h"

#define PREFIX PAXOS_KEYS_LOCK "a/"

/* What the store holds below PREFIX: the value of each key, in their order. */
static const char *const *owners;

static void show_owner(unsigned int n, const char *owner, pair_fn take, void *arg)
{
	struct nlattr *pair[PAXOS_KV_A_PAIR_MAX + 1];
	struct nl_msg *message = nlmsg_alloc();
	struct nlattr *attrs;

	assert_non_null(message);
	attrs = nlmsg_data(nlmsg_hdr(message));
	nla_put_string(message, PAXOS_KV_A_PAIR_KEY, PREFIX "x1");
	nla_put(message, PAXOS_KV_A_PAIR_VALUE, strlen(owner), owner);
	nla_put_u64(message, PAXOS_KV_A_PAIR_CREATE, n);
	assert_int_equal(nla_parse(pair, PAXOS_KV_A_PAIR_MAX, attrs,
				   nlmsg_datalen(nlmsg_hdr(message)), NULL), 0);
	take(pair, arg);
	nlmsg_free(message);
}

/* In place of the kernel. */
int __wrap_store_each(const struct store *store, const char *prefix,
		      uint64_t *revision, pair_fn take, void *arg);
int __wrap_store_each(const struct store *store, const char *prefix,
		      uint64_t *revision, pair_fn take, void *arg)
{
	unsigned int i;

	(void)store;
	assert_string_equal(prefix, PREFIX);
	*revision = 9;
	for (i = 0; owners[i]; i++)
		show_owner(i + 1, owners[i], take, arg);
	return EXIT_FINE;
}

static void names_of_hosts_are_only_text(void **state)
{
	static const char *const some[] = {
		"host=gr\xc3\xbcn pid=7 since=0",
		"host=\x1b[2J\xc2\x9b pid=31 since=0",
		"what a kernel subsystem says",
		NULL,
	};
	const struct store store = { 0 };

	(void)state;
	owners = some;
	assert_int_equal(lock_show(&store, PREFIX), EXIT_FINE);
	assert_string_equal(output(),
		"       HOST             PROCESS  SINCE  TOKEN\n"
		"holds  gr\xc3\xbcn                   7  -          1\n"
		"waits  \\x1b[2J\\xc2\\x9b       31  -          2\n"
		"waits  -                      -  -          3\n");
}

int test_lock(void)
{
	const struct CMUnitTest tests[] = {
		TEST(names_of_hosts_are_only_text),
	};

	return cmocka_run_group_tests_name("paxosctl: lock", tests, NULL, NULL);
}
