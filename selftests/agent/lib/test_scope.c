// SPDX-License-Identifier: GPL-2.0
/* A narrowed client. selftests/net/scope.sh has the module's side, and grants. */
#include "harness.h"

static int narrow_to(const char *key)
{
	const struct paxos_prefix prefixes[] = {
		{ S(key), PAXOS_PREFIX_WRITE, 0 },
		{ S("lock/job/"), PAXOS_PREFIX_WRITE, 0 },
		{ S("queue/job/"), PAXOS_PREFIX_WRITE, 0 },
	};

	return paxos_client_narrow(client, prefixes, MNL_ARRAY_SIZE(prefixes), 0);
}

static void test_every_socket_of_the_client_is_narrowed(void **state)
{
	const struct paxos_request *outside[] = {
		PUT("b", ""), PUT("b", filler(100000)), REQUEST(GET, .key = S("b")),
		REQUEST(GET, .key = S("b"), .flags = PAXOS_F_LOCAL), REQUEST(LIST, .key = S("b")),
		REQUEST(LIST, .flags = PAXOS_F_PREFIX), REQUEST(WATCH, .key = S("b")),
		REQUEST(WATCH, .key = S("b"), .flags = PAXOS_F_NOWAIT), REQUEST(LOG, .revision = 1),
		REQUEST(PROPOSE, .value = S("b")), REQUEST(COMPACT, .revision = 1),
	};

	works(PUT("b", "before"));
	assert_int_equal(narrow_to("a/"), 0);
	for (size_t i = 0; i < MNL_ARRAY_SIZE(outside); i++)
		assert_non_null(strstr(fails(-EPERM, outside[i])->text, "narrowed"));
	works(PUT("k", filler(100000), .space = S("a/")));
	assert_int_equal(works(REQUEST(GET, .space = S("a/"), .flags = PAXOS_F_RANGE))
			 ->pairs->value.length, 100000);
	assert_int_equal(narrow_to("a"), -EPERM);
	assert_int_equal(narrow_to("a/b/"), 0);
	fails(-EPERM, PUT("a/k", ""));
}

static void test_locks_and_queues_need_only_their_prefix(void **state)
{
	struct paxos_lock *lock;
	uint64_t token;

	assert_int_equal(narrow_to("a/"), 0);
	lock = paxos_lock_start(client, PAXOS_LOCK_EXCLUSIVE, "job", S(""), 1000, NULL, NULL);
	assert_int_equal(paxos_lock_wait(lock, -1), 0);
	run(3000);
	assert_int_equal(paxos_lock_release(lock), 0);
	works(REQUEST(PUSH, .key = S("job"), .id = S("1"), .value = S("work")));
	token = works(REQUEST(POP, .key = S("job")))->revision;
	works(REQUEST(ACK, .key = S("job"), .id = S("1"), .revision = token));
	assert_null(kv_lease_after(&fake.replicas[0].store, 0));
}

static void test_a_host_that_lags_does_not_call_a_lease_ended(void **state)
{
	u8 bytes[256];
	struct kv_writer writer = { .bytes = bytes };
	struct kv_result result = { .found = NULL };
	uint64_t lease;

	assert_int_equal(narrow_to("a/"), 0);
	member_become(1, MEMBER_LAGGING);
	/* through another host */
	kv_entry_numbers(&writer, KV_GRANT, 60000, 0);
	lease = replica_apply(fake.replicas, writer.bytes, writer.len, &result);
	kv_entry_txn(&writer);
	kv_entry_item(&writer, KV_THEN, &(struct kv_item){
		.what = KV_PUT, .key = (const u8 *)"a/k", .key_len = 3, .number = lease,
	});
	replica_apply(fake.replicas, writer.bytes, writer.len, &result);
	works(REQUEST(KEEP, .lease = lease));
	assert_int_equal(kernel.requests[PAXOS_KV_CMD_KEEP], 2);
	fails(-EKEYEXPIRED, REQUEST(KEEP, .lease = lease + 100));
}

static void test_what_cannot_be_narrowed_is_refused(void **state)
{
	struct outcome waiting;

	assert_int_equal(narrow_to("dl"), -EINVAL);
	assert_int_equal(narrow_to(filler(1025)), -ENAMETOOLONG);
	works(PUT("b", ""));
	submit(&waiting, REQUEST(WATCH, .key = S("b")));
	assert_int_equal(narrow_to("a/"), -EBUSY);
}

static void test_a_bare_refusal_gets_the_grant_that_is_missing(void **state)
{
	const struct paxos_item reads[] = {
		paxos_if(PAXOS_KV_TARGET_VERSION, S("a/k"), PAXOS_KV_RELATION_EQUAL, 0),
		paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_GET, S("a/l")),
	};

	inject(FAULT_REFUSE, 0, ALWAYS, -EPERM, "needs CAP_NET_ADMIN, or a Grant in paxosd.conf");
	assert_non_null(strstr(fails(-EPERM, PUT("a/b/c", ""))->text, " write a/b/\" in paxosd.conf"));
	assert_non_null(strstr(fails(-EPERM, REQUEST(LIST, .key = S("key")))->text, " read key\""));
	assert_non_null(strstr(fails(-EPERM, REQUEST(PUSH, .key = S("job"), .id = S("1")))->text,
			       " lock job\""));
	assert_non_null(strstr(fails(-EPERM, REQUEST(TXN, .items = reads, .n_items = 2))->text,
			       " read a/\""));
	assert_null(strchr(fails(-EPERM, PUT("dlm/maintenance", ""))->text, '"'));
	assert_null(strchr(fails(-EPERM, PUT("a\033[2J\n", ""))->text, '\033'));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_every_socket_of_the_client_is_narrowed),
		TEST(test_locks_and_queues_need_only_their_prefix),
		TEST(test_a_host_that_lags_does_not_call_a_lease_ended),
		TEST(test_what_cannot_be_narrowed_is_refused),
		TEST(test_a_bare_refusal_gets_the_grant_that_is_missing),
	};

	return cmocka_run_group_tests_name("scopes", tests, NULL, NULL);
}
