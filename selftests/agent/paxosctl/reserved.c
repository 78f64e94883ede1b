// SPDX-License-Identifier: GPL-2.0
/* Unit tests of reserved keys: which they are, and what is refused. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>
#include <cmocka.h>
#include "paxosctl/store/kv.h"
#include "test.h"

const struct stored *stored;

/* In place of the kernel. */
int __wrap_store_each(struct store *store, const char *prefix, pair_fn take,
		      void *arg);
int __wrap_store_each(struct store *store, const char *prefix, pair_fn take,
		      void *arg)
{
	const struct stored *one;

	(void)store;
	for (one = stored; one->key; one++)
		if (!strncmp(one->key, prefix, strlen(prefix)))
			take(&(struct paxos_pair){
				.key = paxos_string(one->key),
				.value = paxos_string(one->value),
				.create = one - stored + 1,
				.lease = one->lease,
			}, arg);
	return EXIT_FINE;
}

int __wrap_store_each_key(struct store *store, const char *prefix, pair_fn take,
			  void *arg);
int __wrap_store_each_key(struct store *store, const char *prefix, pair_fn take,
			  void *arg)
{
	return __wrap_store_each(store, prefix, take, arg);
}

/* @keys are separated by spaces. */
static void all_belong_to(enum paxos_keys_of owner, uint64_t lease,
			  const char *keys)
{
	while (*keys) {
		const int length = strcspn(keys, " ");

		if (paxos_keys_owner(keys, length, lease) != owner)
			fail_msg("%.*s has another owner", length, keys);
		keys += length + !!keys[length];
	}
}

static void only_what_recipes_write_is_reserved(void **state)
{
	(void)state;
	all_belong_to(PAXOS_KEYS_OF_LOCK, 0, "lock/a/x7 lock/N.D/s18");
	all_belong_to(PAXOS_KEYS_OF_ELECT, 7, "elect/a/x7");
	all_belong_to(PAXOS_KEYS_OF_QUEUE, 0,
		      "queue/a/order/b queue/a/item/b queue/a/claim/b");
	all_belong_to(PAXOS_KEYS_OF_SERVICE, 7, "service/web/one");
	all_belong_to(PAXOS_KEYS_OF_DLM, 0,
		      "dlm/cluster/1 dlm/host/64 dlm/fence/9 dlm/fencer/9 "
		      "dlm/arm/9 dlm/stop/3 dlm/lock/volume:a "
		      "dlm/view/a/members dlm/view/a/in/1 dlm/view/a/left/1 "
		      "dlm/view/a/stopped/1 dlm/ls/a/plocker/1 "
		      "dlm/ls/a/plock/00000000000000af");
	all_belong_to(PAXOS_KEYS_OF_USER, 0, "service/web/config");
	all_belong_to(PAXOS_KEYS_OF_USER, 7,
		      "lock lock/ lock/a/ lock/a/x lock//x7 lock/a/x7a "
		      "lock/a/b/x7 elect/a/s7 queue/a/end queue/a/item/b/c "
		      "service/web service/web/ service/web/a/b dlm/x "
		      "dlm/host/1.bak dlm/view/a/note etcd/lock/a/x7");
	assert_int_equal(paxos_keys_owner("lock/a\0/x7", 10, 7), 0);
	assert_int_equal(paxos_keys_owner("", 0, 7), 0);
}

#define PUT(key, lease)	{ PAXOS_KV_OPERATION_PUT, key, NULL, lease }
#define DEL(key)	{ PAXOS_KV_OPERATION_DELETE, key, NULL, 0 }
#define PREFIX(key)	{ PAXOS_KV_OPERATION_DELETE_PREFIX, key, NULL, 0 }
#define RANGE(key, end)	{ PAXOS_KV_OPERATION_DELETE_RANGE, key, end, 0 }

static int checked(const struct operation *operation, bool forced)
{
	static const struct paxos_pair pairs[] = {
		{ .key = { "/gateways/", 10 } }, { .key = { "/gateways/etcd/my/etcd/", 23 } },
	};
	struct paxos_result claims = { .pairs = pairs, .n_pairs = 2 };
	char *argv[] = { "kv", "del", "x", forced ? "--reserved" : NULL, NULL };
	struct arguments arguments;
	struct store store = { .arguments = &arguments, .claims = &claims, .claims_latest = true };
	int words;

	assert_int_equal(arguments_parse(&arguments,
					 command_find(3, argv, &words),
					 2 + forced, argv + 1), 0);
	return check_operation(&store, operation);
}

static void plain_commands_change_only_users_keys(void **state)
{
	static const struct stored some[] = {
		{ "consul/value/a", "", 0 },
		{ "dlm/x", "", 0 }, { "etcd/a", "", 0 }, { "etcd/b", "", 3 },
		{ "lock/a/x7", "", 7 }, { "service/web/config", "", 0 },
		{ "service/web/one", "", 8 }, { "zookeeper/a", "", 0 },
		{ "my/etcd/a", "", 0 }, { "/etcd-auth/5/etcd/state", "", 0 }, { 0 },
	};
	static const struct {
		struct operation operation;
		const char *complaint;	/* NULL: it may */
	} cases[] = {
		{ PUT("dlm/x", 0), NULL },
		{ PUT("service/web/config", 0), NULL },
		{ PUT("service/web/on", 0), NULL },
		{ PUT("service/web/one", 9), NULL },
		{ PUT("service/web/one", 0), "a key of a service" },
		{ PUT("lock/b/x1", 0), "'lock/b/x1' is a key of a lock" },
		{ DEL("service/web/one"), "a key of a service" },
		{ DEL("dlm/fence/5"), "a key of the DLM" },
		{ PREFIX(""), "an empty prefix matches every key" },
		{ PREFIX("serv"), "matches keys of a service" },
		{ PREFIX("service/web/c"), NULL },
		{ PREFIX("dlm/"), NULL },
		{ PREFIX("e"), "keys of paxos-etcd" },
		{ PREFIX("c"), "keys of paxos-consul" },
		{ PREFIX("z"), "keys of paxos-zookeeper" },
		{ PREFIX("/"), "keys of paxos-etcd's users" },
		{ PREFIX("/config"), NULL },
		{ PREFIX("my/"), "keys of a gateway" },
		{ PREFIX("my/other"), NULL },
		{ PUT("my/etcd/b", 0), "a key of a gateway" },
		{ PUT("my/etcd", 0), NULL },
		{ PUT("etcd-urls/1", 0), "a key of paxos-etcd" },
		{ DEL("/gateways/etcd/etcd/"), "a key of the gateways" },
		{ PREFIX("etcd/none"), "keys of paxos-etcd" },
		{ RANGE("", ""), "matches every key" },
		{ RANGE("d", "etcd/b"), "keys of paxos-etcd" },
		{ RANGE("d", "etcd/a"), NULL },
		{ RANGE("f", "lock/a/x7"), NULL },
		{ RANGE("lock/a/x7", "m"), "includes keys of a lock" },
		{ RANGE("lock/b", ""), "includes keys of a service" },
	};
	unsigned int i;

	(void)state;
	stored = some;
	for (i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		assert_int_equal(checked(&cases[i].operation, false),
				 cases[i].complaint ? EXIT_ERROR : EXIT_FINE);
		if (cases[i].complaint)
			assert_non_null(strstr(complaint(), cases[i].complaint));
		assert_int_equal(checked(&cases[i].operation, true), EXIT_FINE);
	}
}

int test_reserved(void)
{
	const struct CMUnitTest tests[] = {
		TEST(only_what_recipes_write_is_reserved),
		TEST(plain_commands_change_only_users_keys),
	};

	return cmocka_run_group_tests_name("paxosctl: reserved keys", tests,
					   NULL, NULL);
}
