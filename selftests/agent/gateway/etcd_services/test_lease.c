// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <linux/paxos_kv.h>
#include <stdio.h>
#include "client.h"

/* Leases, and what is made of them: locks and elections. */

static const char *grant(int64_t id)
{
	const struct api_lease_grant_request request = { .id = id, .ttl = 9 };

	return client_ask("LeaseGrant", &request);
}

static void test_leases(void **state)
{
	const struct api_put_request put = {
		.key = b("a"), .value = b("1"), .lease = 5,
	};
	const struct api_lease_time_to_live_request look = { .id = 5, .keys = true };
	const struct api_lease_revoke_request revoke = { .id = 5 };
	struct api_lease_grant_request request = { .ttl = 9000000001 };

	(void)state;
	assert_string_equal(grant(5), "@11 ID=5 TTL=9;");
	assert_string_equal(grant(5), "9 etcdserver: lease already exists;");
	client_ask("Put", &put);
	kernel.now = 4500;
	assert_string_equal(client_ask("LeaseTimeToLive", &look),
			    "@13 ID=5 TTL=4 grantedTTL=9 keys=a;");
	assert_string_equal(client_ask("LeaseLeases", &look), "@13 leases( ID=5 );");
	assert_string_equal(client_ask("LeaseRevoke", &revoke), "@14;");
	assert_null(kernel_get("p/a", 14));
	assert_string_equal(client_ask("LeaseRevoke", &revoke),
			    "5 etcdserver: requested lease not found;");
	assert_string_equal(client_ask("LeaseTimeToLive", &look), "@15 ID=5 TTL=-1;");
	assert_string_equal(client_ask("LeaseGrant", &request),
			    "11 etcdserver: too large lease TTL;");
	/* Without an id, one is drawn; less than etcd's least time becomes that. */
	request.ttl = 1;
	assert_non_null(strstr(client_ask("LeaseGrant", &request), "TTL=2;"));
	assert_non_null(strstr(client_ask("LeaseLeases", &look), "leases( ID="));
}

static void test_keep_alive(void **state)
{
	const struct api_lease_keep_alive_request known = { .id = 5 }, other = { .id = 6 };
	struct call *call = client_call("LeaseKeepAlive", NULL);

	(void)state;
	grant(5);
	client_send(call, &known);
	client_send(call, &other);
	call->method->closed(call);
	kernel_run();
	/* What is known of a lease takes one more question. */
	assert_string_equal(client_said(call), "@12 ID=6; @12 ID=5 TTL=9;end;");
	client_end(call);
	/* One who hangs up while the store is asked. */
	call = client_call("LeaseKeepAlive", &known);
	client_end(call);
	kernel_run();
}

static void test_keeps_pass_what_waits(void **state)
{
	const struct api_lease_keep_alive_request keep = { .id = 5 };
	const struct api_put_request put = { .key = b("a") };
	const struct api_range_request range = { .key = b("a") };
	struct call *calls[3];
	int i;

	(void)state;
	grant(5);
	kernel_hold(PAXOS_KV_CMD_TXN, true);
	kernel_hold(PAXOS_KV_CMD_GET, true);
	kernel_hold(PAXOS_KV_CMD_BARRIER, true);
	calls[0] = client_call("Put", &put);
	calls[1] = client_call("Range", &range);
	calls[2] = client_call("LeaseKeepAlive", &keep);
	kernel_run();
	assert_string_equal(client_said(calls[2]), "@11 ID=5 TTL=9;");
	kernel_hold(PAXOS_KV_CMD_TXN, false);
	kernel_hold(PAXOS_KV_CMD_GET, false);
	kernel_run();
	for (i = 0; i < 3; i++)
		client_end(calls[i]);
}

/*
 * A client with many leases keeps all of them at once, for example when it has connected again.
 * There is an end to that, too.
 */
static void test_keep_many(void **state)
{
	struct call *call = client_call("LeaseKeepAlive", NULL);
	struct api_lease_keep_alive_request keep = { .id = 0 };
	const char *said;
	char id[32];

	(void)state;
	while (++keep.id <= 5000) {
		client_send(call, &keep);
		assert_false(call->ended);
	}
	kernel_run();
	said = client_said(call);
	for (keep.id = 1; keep.id <= 5000; keep.id++) {
		snprintf(id, sizeof(id), "ID=%d;", (int)keep.id);
		said = strstr(said, id);
		assert_non_null(said);
	}
	while (!call->ended)
		client_send(call, &keep);
	assert_string_equal(client_said(call), "8 etcdserver: too many requests;");
	client_end(call);
}

/* There is no lease 0, and a negative id must not name another one. */
static void test_ids_that_cannot_be(void **state)
{
	static const int64_t ids[] = { 0, -1, INT64_MIN, INT64_MIN + 5 };
	size_t i;

	(void)state;
	grant(5);
	for (i = 0; i < 4; i++) {
		const struct api_lease_keep_alive_request keep = { .id = ids[i] };
		const struct api_lease_time_to_live_request look = { .id = ids[i] };
		const struct api_lease_revoke_request revoke = { .id = ids[i] };
		struct call *call = client_call("LeaseKeepAlive", &keep);

		kernel_run();
		assert_null(strstr(client_said(call), "TTL"));
		assert_false(call->ended);
		client_end(call);
		assert_non_null(strstr(client_ask("LeaseTimeToLive", &look), " TTL=-1;"));
		assert_string_equal(client_ask("LeaseRevoke", &revoke),
				    "5 etcdserver: requested lease not found;");
	}
	assert_string_equal(grant(5), "9 etcdserver: lease already exists;");
}

/* This host may not have heard of a lease yet that others know. */
static void test_time_to_live_asks_a_quorum(void **state)
{
	const struct api_lease_time_to_live_request look = { .id = 5 };
	struct call *call;

	(void)state;
	kernel_hold(PAXOS_KV_CMD_BARRIER, true);
	call = client_call("LeaseTimeToLive", &look);
	kernel_run();
	assert_string_equal(client_said(call), "");
	grant(5);
	kernel.now = 4500;
	kernel_hold(PAXOS_KV_CMD_BARRIER, false);
	kernel_run();
	assert_string_equal(client_said(call), "@11 ID=5 TTL=4 grantedTTL=9;");
	client_end(call);
}

/* A client that asks again and again, and never reads, is sent away. */
static void test_keep_alive_unread(void **state)
{
	const struct api_lease_keep_alive_request keep = { .id = 5 };
	struct call *call = client_call("LeaseKeepAlive", &keep);

	(void)state;
	call->full = true;
	client_send(call, &keep);
	assert_string_equal(client_said(call), "8 etcdserver: too many requests;");
	client_end(call);
}

static struct call *lock(int64_t lease)
{
	const struct api_lock_request request = { .name = b("l"), .lease = lease };
	struct call *call = client_call("Lock", &request);

	kernel_run();
	return call;
}

static void test_lock(void **state)
{
	const struct api_unlock_request unlock = { .key = b("l/a") };
	const struct api_lease_revoke_request revoke = { .id = 12 };
	struct call *first, *second, *third, *fourth;

	(void)state;
	grant(10);
	grant(11);
	grant(12);
	grant(13);
	first = lock(10);
	assert_string_equal(client_said(first), "@15 key=l/a;");
	second = lock(11);
	third = lock(12);
	fourth = lock(13);
	assert_string_equal(client_said(second), "");
	/* Whoever hangs up loses the place; the next one still waits for the first. */
	client_end(second);
	kernel_run();
	assert_null(kernel_get("p/l/b", kernel.revision));
	assert_string_equal(client_said(third), "");
	client_ask("Unlock", &unlock);
	kernel_run();
	assert_non_null(strstr(client_said(third), "key=l/c;"));
	assert_string_equal(client_said(fourth), "");
	client_ask("LeaseRevoke", &revoke);
	kernel_run();
	assert_non_null(strstr(client_said(fourth), "key=l/d;"));
	client_end(first);
	client_end(third);
	client_end(fourth);
}

static void test_a_turn_takes_few_questions_among_many(void **state)
{
	const struct api_unlock_request unlock = { .key = b("l/1") };
	struct call *calls[100];
	int i;

	(void)state;
	kernel.pairs = 1;
	for (i = 0; i < 100; i++) {
		grant(1 + i);
		kernel.asked[PAXOS_KV_CMD_GET] = 0;
		calls[i] = lock(1 + i);
	}
	client_ask("Unlock", &unlock);
	kernel_run();
	assert_non_null(strstr(client_said(calls[1]), "key=l/2;"));
	assert_string_equal(client_said(calls[2]), "");
	assert_in_range(kernel.asked[PAXOS_KV_CMD_GET], 2, 5);
	while (i--)
		client_end(calls[i]);
	kernel_run();
}

static void test_lock_without_lease(void **state)
{
	const struct api_lease_leases_request all = { .nothing = false };
	struct call *call = lock(0);

	(void)state;
	assert_non_null(strstr(client_said(call), "key=l/"));
	assert_non_null(strstr(client_ask("LeaseLeases", &all), "ID="));
	client_end(call);
	/* The lease ends while its owner waits. */
	grant(5);
	call = lock(5);
	assert_string_equal(client_said(call), "");
	kernel_put("p/l/5", NULL);
	client_ask("LeaseRevoke", &(struct api_lease_revoke_request){ .id = 5 });
	client_end(call);
	kernel_run();
}

/*
 * A client hangs up and asks again with the same lease. What is left of its first call
 * must not take the lock from the second one, whichever the store does first.
 */
static void test_lock_again(void **state)
{
	const struct api_lock_request request = { .name = b("l"), .lease = 11 };
	struct call *first, *second;
	int i;

	(void)state;
	grant(11);
	for (i = 0; i < 50; i++) {
		srand(i);
		kernel.shuffle = true;
		first = client_call("Lock", &request);
		kernel_step();
		client_end(first);
		second = client_call("Lock", &request);
		kernel_run();
		assert_non_null(strstr(client_said(second), "key=l/b;"));
		assert_non_null(kernel_get("p/l/b", kernel.revision));
		client_end(second);
	}
	/* Nobody knows whether there is a key: it stays, as it may be needed. */
	kernel.asked[PAXOS_KV_CMD_TXN] = 0;
	kernel.fail = -ETIMEDOUT;
	first = client_call("Lock", &request);
	kernel_run();
	assert_string_equal(client_said(first), "14 etcdserver: request timed out;");
	assert_int_equal(kernel.asked[PAXOS_KV_CMD_TXN], 1);
	client_end(first);
}

static struct call *campaign(int64_t lease, const char *value)
{
	const struct api_campaign_request request = {
		.name = b("e"), .lease = lease, .value = b(value),
	};
	struct call *call = client_call("Campaign", &request);

	kernel_run();
	return call;
}

static struct call *compete(const char *method, int64_t lease)
{
	const struct api_lock_request lock = { .name = b("l"), .lease = lease };
	const struct api_campaign_request campaign = {
		.name = b("l"), .lease = lease, .value = b("v"),
	};

	return strcmp(method, "Lock") ? client_call(method, &campaign) :
					client_call(method, &lock);
}

/* The holder asks again, and that call is cancelled or fails, after any step. */
static void holder_asks_again(const char *method)
{
	struct call *holder, *rival, *again;
	int i, steps;

	grant(10);
	grant(11);
	holder = compete(method, 10);
	rival = compete(method, 11);
	kernel_run();
	assert_non_null(strstr(client_said(holder), "key=l/a"));
	for (i = 0; i < 8; i++) {
		again = compete(method, 10);
		for (steps = i / 2; steps; steps--)
			kernel_step();
		if (i % 2) {
			kernel.fail = -ETIMEDOUT;
			kernel_run();
			kernel.fail = 0;
		}
		client_end(again);
		kernel_run();
		assert_non_null(kernel_get("p/l/a", kernel.revision));
		assert_string_equal(client_said(rival), "");
	}
	client_end(holder);
	client_end(rival);
	kernel_run();
}

static void test_holder_locks_again(void **state)
{
	(void)state;
	holder_asks_again("Lock");
}

static void test_leader_campaigns_again(void **state)
{
	(void)state;
	holder_asks_again("Campaign");
}

/* Two calls wait with one lease. One is cancelled just as the other gets the lock. */
static void test_cancel_races_with_grant(void **state)
{
	struct call *first, *second;
	int seed, steps, granted = 0;

	(void)state;
	grant(11);
	kernel.shuffle = true;
	for (seed = 0; seed < 60; seed++) {
		srand(seed);
		kernel_put("p/l/b", NULL);
		kernel_put("p/l/a", "");
		first = lock(11);
		second = lock(11);
		client_end(second);
		for (steps = seed % 3; steps; steps--)
			kernel_step();
		kernel_hold(PAXOS_KV_CMD_TXN, true);
		kernel_put("p/l/a", NULL);
		kernel_run();
		kernel_hold(PAXOS_KV_CMD_TXN, false);
		kernel_run();
		if (strstr(client_said(first), "key=l/b")) {
			assert_non_null(kernel_get("p/l/b", kernel.revision));
			granted++;
		}
		client_end(first);
	}
	assert_true(granted);
}

/* A waiter that asked twice and gave up leaves the queue, even while the queue moves. */
static void test_waiter_gives_up_twice(void **state)
{
	struct call *first, *second;

	(void)state;
	grant(12);
	kernel_put("p/l/a", "");
	kernel_put("p/l/b", "");
	first = lock(12);
	second = lock(12);
	client_end(first);
	client_end(second);
	kernel_hold(PAXOS_KV_CMD_TXN, true);
	kernel_run();
	kernel_put("p/l/b", NULL);
	kernel_hold(PAXOS_KV_CMD_TXN, false);
	kernel_run();
	assert_null(kernel_get("p/l/c", kernel.revision));
}

static void test_election(void **state)
{
	const struct api_leader_request who = { .name = b("e") };
	struct api_leader_key key = {
		.name = b("e"), .key = b("e/5"), .rev = 13, .lease = 5,
	};
	struct api_proclaim_request proclaim = { .leader = &key, .value = b("new") };
	const struct api_resign_request resign = { .leader = &key };
	struct call *first, *second, *observer;

	(void)state;
	grant(5);
	grant(6);
	assert_string_equal(client_ask("Leader", &who), "2 election: no leader;");
	observer = client_call("Observe", &who);
	kernel_run();
	assert_string_equal(client_said(observer), "");
	first = campaign(5, "one");
	assert_string_equal(client_said(first),
			    "@13 leader( name=e key=e/5 rev=13 lease=5 );");
	second = campaign(6, "two");
	assert_string_equal(client_said(second), "");
	assert_string_equal(client_ask("Leader", &who),
		"@14 kv( key=e/5 create_revision=13 mod_revision=13 version=1 value=one lease=5 );");
	assert_non_null(strstr(client_said(observer), "value=one"));
	assert_string_equal(client_ask("Proclaim", &proclaim), "@15;");
	assert_non_null(strstr(client_said(observer), "value=new"));
	assert_string_equal(client_ask("Resign", &resign), "@16;");
	kernel_run();
	assert_non_null(strstr(client_said(second), "key=e/6"));
	assert_non_null(strstr(client_said(observer), "value=two"));
	assert_string_equal(client_ask("Proclaim", &proclaim),
			    "2 election: not leader;");
	proclaim.leader = NULL;
	assert_string_equal(client_ask("Proclaim", &proclaim),
			    "2 \"leader\" field must be provided;");
	client_end(first);
	client_end(second);
	client_end(observer);
}

/* The gateway learns of several changes at once, and the client reads slowly. */
static void test_observer_misses_nothing(void **state)
{
	const struct api_leader_request who = { .name = b("e") };
	struct call *observer = client_call("Observe", &who);
	const char *said;

	(void)state;
	kernel_run();
	kernel_put("p/e/5", "one");
	kernel_put("p/e/5", "two");
	kernel_put("p/e/6", "next");
	kernel_put("p/e/5", "three");
	kernel_put("p/e/5", NULL);
	kernel_hold(PAXOS_KV_CMD_GET, true);
	while (kernel_step() && !observer->length)
		;
	observer->full = true;
	kernel_run();
	said = client_said(observer);
	assert_non_null(strstr(said, "value=one"));
	assert_non_null(strstr(said, "value=two"));
	assert_non_null(strstr(said, "value=three"));
	observer->full = false;
	observer->method->room(observer);
	kernel_hold(PAXOS_KV_CMD_GET, false);
	kernel_run();
	assert_non_null(strstr(client_said(observer), "value=next"));

	observer->full = true;
	kernel_put("p/e/6", "read");
	kernel_run();
	client_said(observer);
	kernel_put("p/e/6", "lost");
	kernel_put("p/e/6", "last");
	kernel_run();
	kernel.compacted = kernel.revision;
	observer->full = false;
	observer->method->room(observer);
	kernel_run();
	assert_non_null(strstr(client_said(observer), "has been compacted"));
	client_end(observer);
}

/* The oldest key leads, and a client that does not read is sent nothing more. */
static void test_observer_hears_each_change_once(void **state)
{
	const struct api_leader_request who = { .name = b("e") };
	struct call *observer;

	(void)state;
	kernel_put("p/e/7", "one");
	kernel_put("p/e/6", "two");
	kernel_put("p/e/5", "last");
	kernel_put("p/e/7", "again");
	observer = client_call("Observe", &who);
	kernel_run();
	assert_string_equal(client_said(observer),
		"@14 kv( key=e/7 create_revision=11 mod_revision=14 version=2 value=again );");
	observer->full = true;
	kernel_put("p/e/7", NULL);
	kernel_run();
	kernel_put("p/e/6", "three");
	kernel_run();
	assert_string_equal(client_said(observer),
		"@15 kv( key=e/6 create_revision=12 mod_revision=12 version=1 value=two );");
	observer->full = false;
	observer->method->room(observer);
	kernel_run();
	assert_string_equal(client_said(observer),
		"@16 kv( key=e/6 create_revision=12 mod_revision=16 version=2 value=three );");
	client_end(observer);
}

static void test_rest(void **state)
{
	const struct api_hash_kv_request past = { .revision = 11 };
	const char *hash;
	char before[64];

	(void)state;
	/* What is known of the group is older than what the store says. */
	assert_non_null(strstr(client_ask("Status", &past),
			       " raftIndex=10 raftAppliedIndex=10"));
	kernel_put("p/a", "1");
	hash = strstr(client_ask("HashKV", &past), "hash=");
	assert_non_null(hash);
	assert_non_null(strstr(hash, " compact_revision=-1 hash_revision=11;"));
	snprintf(before, sizeof(before), "%.*s", (int)strcspn(hash, " "), hash);
	kernel_put("q", "others'");
	assert_non_null(strstr(client_ask("Hash", &past), before));
	kernel_put("p/a", "2");
	assert_null(strstr(client_ask("Hash", &past), before));
	assert_non_null(strstr(client_ask("HashKV", &past), before));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
#define TEST(name) cmocka_unit_test_setup_teardown(name, client_setup, client_teardown)
		TEST(test_leases),
		TEST(test_keep_alive),
		TEST(test_keeps_pass_what_waits),
		TEST(test_keep_many),
		TEST(test_ids_that_cannot_be),
		TEST(test_time_to_live_asks_a_quorum),
		TEST(test_keep_alive_unread),
		TEST(test_lock),
		TEST(test_a_turn_takes_few_questions_among_many),
		TEST(test_lock_without_lease),
		TEST(test_lock_again),
		TEST(test_holder_locks_again),
		TEST(test_leader_campaigns_again),
		TEST(test_cancel_races_with_grant),
		TEST(test_waiter_gives_up_twice),
		TEST(test_election),
		TEST(test_observer_misses_nothing),
		TEST(test_observer_hears_each_change_once),
		TEST(test_rest),
	};

	return cmocka_run_group_tests_name("etcd's leases, locks and elections", tests,
					   NULL, NULL);
}
