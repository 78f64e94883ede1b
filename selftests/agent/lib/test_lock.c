// SPDX-License-Identifier: GPL-2.0
/* Locks and elections. */
#include "harness.h"

#define TTL		4000
#define EXCLUSIVE	PAXOS_LOCK_EXCLUSIVE
#define SHARED		PAXOS_LOCK_SHARED

static unsigned int changes;

static void count(void *context, struct paxos_lock *lock)
{
	changes++;
}

static struct paxos_lock *start(struct paxos_client *owner, enum paxos_lock_kind kind,
				const char *value)
{
	struct paxos_lock *lock = paxos_lock_start(owner, kind, "l", S(value), TTL, count, NULL);

	assert_non_null(lock);
	run(0);
	return lock;
}

/* A letter for each lock: Joining, Waiting, Held, Ended, or - if it is NULL. */
static const char *states(struct paxos_lock *const locks[], unsigned int n)
{
	static char text[10];

	text[n] = '\0';
	while (n--)
		text[n] = locks[n] ? "JWHE"[paxos_lock_state(locks[n])] : '-';
	return text;
}

#define assert_states(locks, letters) ({					\
	const char *expected = letters;						\
										\
	assert_string_equal(states(locks, strlen(expected)), expected);	\
})

static void give_up(struct paxos_lock **lock)
{
	assert_int_equal(paxos_lock_release(*lock), 0);
	*lock = NULL;
	run(0);
}

static const struct paxos_result *keys(void)
{
	return works(REQUEST(LIST, .flags = PAXOS_F_PREFIX));
}

static void delete_keys(void)
{
	works(REQUEST(TXN, ITEMS(paxos_do(THEN, PAXOS_KV_OPERATION_DELETE_PREFIX, S("")))));
}

static void test_holders_follow_in_order(void **state)
{
	struct paxos_lock *locks[4];
	unsigned int i;

	changes = 0;
	for (i = 0; i < 4; i++) {
		locks[i] = start(client_new(1), EXCLUSIVE, "");
		assert_true(!i || paxos_lock_token(locks[i]) > paxos_lock_token(locks[i - 1]));
	}
	run(5 * TTL);
	assert_states(locks, "HWWW");
	assert_int_equal(changes, 4);
	assert_in_range(paxos_lock_remaining(locks[0]), TTL / 2, TTL / 5 * 4);
	assert_int_equal(paxos_lock_remaining(locks[1]), 0);
	give_up(&locks[2]);
	assert_states(locks, "HW-W");
	give_up(&locks[0]);
	assert_states(locks, "-H-W");
	paxos_lock_free(locks[1]);
	run(0);
	assert_int_equal(paxos_lock_state(locks[3]), PAXOS_LOCK_HELD);
	give_up(&locks[3]);
	assert_int_equal(keys()->n_pairs, 0);
}

static void test_shared(void **state)
{
	struct paxos_lock *locks[5];
	unsigned int i;

	for (i = 0; i < 5; i++)
		locks[i] = start(client, i == 2 ? EXCLUSIVE : SHARED, "");
	assert_states(locks, "HHWWW");
	give_up(&locks[1]);
	assert_states(locks, "H-WWW");
	give_up(&locks[0]);
	assert_states(locks, "--HWW");
	give_up(&locks[2]);
	assert_states(locks, "---HH");
	give_up(&locks[3]);
	give_up(&locks[4]);
}

static void test_waiting(void **state)
{
	struct paxos_client *other = client_new(1);
	struct paxos_lock *holder = start(other, EXCLUSIVE, "");
	struct paxos_lock *lock = paxos_lock_start(client, EXCLUSIVE, "l", S(""), TTL, NULL, NULL);
	const u64 begun = fake.now;

	assert_int_equal(paxos_lock_wait(lock, 0), -EBUSY);
	assert_int_equal(paxos_lock_wait(lock, 500), -EBUSY);
	assert_int_equal(fake.now - begun, 500);
	/* Nobody dispatches the holder's client, as if its process were stopped. */
	assert_int_equal(paxos_lock_wait(lock, -1), 0);
	assert_in_range(fake.now - begun, TTL, TTL + 100);
	assert_int_equal(paxos_lock_state(holder), PAXOS_LOCK_ENDED);
	assert_int_equal(paxos_lock_remaining(holder), 0);
	assert_int_equal(paxos_lock_release(holder), -EKEYEXPIRED);
	give_up(&lock);
}

static void test_its_key_is_deleted(void **state)
{
	struct paxos_lock *locks[] = { start(client, EXCLUSIVE, ""), start(client, EXCLUSIVE, "") };

	run(TTL / 3);
	delete_keys();
	run(0);
	assert_states(locks, "EE");
	assert_int_equal(paxos_lock_error(locks[0], NULL), -EIDRM);
	assert_int_equal(paxos_lock_release(locks[0]), -EIDRM);
	assert_int_equal(paxos_lock_release(locks[1]), -EIDRM);
}

static void test_release_sees_that_its_key_was_deleted(void **state)
{
	struct paxos_lock *lock = start(client_new(1), EXCLUSIVE, "");

	delete_keys();
	assert_int_equal(paxos_lock_release(lock), -EIDRM);
}

static void test_a_key_that_is_put_again_is_another_one(void **state)
{
	struct paxos_lock *lock = start(client_new(1), EXCLUSIVE, "");

	assert_string_equal(show(keys()), "lock/l/x1=");
	delete_keys();
	works(PUT("lock/l/x1", ""));
	run(0);
	assert_int_equal(paxos_lock_release(lock), -EIDRM);
}

static void test_its_lease_is_revoked(void **state)
{
	struct paxos_lock *lock = start(client, EXCLUSIVE, "");

	works(REQUEST(REVOKE, .lease = keys()->pairs->lease));
	run(0);
	assert_states(&lock, "E");
	assert_int_equal(paxos_lock_release(lock), -EKEYEXPIRED);
}

/* Whatever keeps it from renewing, the holder is told while the lease still lasts. */
static void test_it_ends_before_its_lease(void **state)
{
	static const struct fault faults[] = {
		{ FAULT_REFUSE, 0, ALWAYS, -ENOLINK, "no quorum" },
		{ FAULT_HOLD, 0, ALWAYS, 0, NULL },
		{ FAULT_UNKNOWN, PAXOS_KV_CMD_KEEP, ALWAYS, 0, NULL },
		{ FAULT_REFUSE, PAXOS_KV_CMD_GET, ALWAYS, -ENOMEM, "no memory" },
	};
	struct paxos_lock *lock;
	unsigned int i;

	for (i = 0; i < MNL_ARRAY_SIZE(faults); i++) {
		lock = start(client, EXCLUSIVE, "");
		changes = 0;
		kernel.fault = faults[i];
		run(TTL / 5 * 4 - 1);
		assert_states(&lock, "H");
		run(1);
		assert_int_equal(changes, 1);
		inject(FAULT_NONE, 0);
		assert_int_equal(keys()->n_pairs, 1);
		assert_int_equal(paxos_lock_release(lock), -EKEYEXPIRED);
		run(2 * TTL);
	}
}

static void test_it_outlives_short_faults(void **state)
{
	struct paxos_lock *locks[] = { start(client, EXCLUSIVE, ""), start(client, EXCLUSIVE, "") };
	unsigned int i;

	for (i = 0; i < 6; i++) {
		inject(FAULT_REFUSE, 0, ALWAYS, i % 2 ? -EUNATCH : -ESHUTDOWN, "not now");
		run(TTL / 3);
		inject(FAULT_UNKNOWN, PAXOS_KV_CMD_KEEP, 1);
		run(TTL + 100 * i);
		works(REQUEST(COMPACT, .revision = works(REQUEST(BARRIER))->revision));
		assert_states(locks, "HW");
	}
	give_up(&locks[0]);
	assert_states(locks, "-H");
	give_up(&locks[1]);
}

/* The library waits two seconds beyond a time-out, so this takes a longer lease. */
static void test_it_outlives_a_renewal_without_an_answer(void **state)
{
	struct paxos_lock *lock;

	lock = paxos_lock_start(client, EXCLUSIVE, "l", S(""), 10000, NULL, NULL);
	inject(FAULT_SILENCE, PAXOS_KV_CMD_KEEP, 1);
	run(30000);
	assert_states(&lock, "H");
	give_up(&lock);
}

static void test_joining_fails(void **state)
{
	struct paxos_lock *lock;
	const char *text;

	inject(FAULT_REFUSE, PAXOS_KV_CMD_GRANT, ALWAYS, -ENOLINK, "no quorum");
	lock = start(client, EXCLUSIVE, "");
	assert_int_equal(paxos_lock_wait(lock, 0), -ENOLINK);
	assert_int_equal(paxos_lock_error(lock, &text), -ENOLINK);
	assert_string_equal(text, "no quorum");
	paxos_lock_free(lock);
	inject(FAULT_UNKNOWN, PAXOS_KV_CMD_TXN, 1);
	lock = start(client, EXCLUSIVE, "");
	assert_int_equal(paxos_lock_release(lock), PAXOS_UNKNOWN);
	assert_int_equal(keys()->n_pairs, 0);
	assert_null(paxos_lock_start(client, EXCLUSIVE, "a/b", S(""), TTL, NULL, NULL));
	assert_null(paxos_lock_start(client, EXCLUSIVE, filler(256), S(""), TTL, NULL, NULL));
	assert_null(paxos_lock_start(client, EXCLUSIVE, "l", S(""), 999, NULL, NULL));
	assert_int_equal(errno, EINVAL);
	assert_null(paxos_lock_start(client, EXCLUSIVE, "l", S(filler(32000)), TTL, NULL, NULL));
	assert_int_equal(errno, EMSGSIZE);
}

/* In both cases it must join without comparing a range. */
static void test_without_ranges_or_with_the_longest_value(void **state)
{
	struct paxos_lock *locks[2];
	struct paxos_bytes value;
	unsigned int i;

	for (int ranges = 0; ranges < 2; ranges++) {
		value = S(filler(ranges ? PAXOS_LOCK_VALUE_MAX : 0));
		if (!ranges)
			inject(FAULT_REFUSE, PAXOS_KV_CMD_TXN, 2, -EPROTONOSUPPORT);
		for (i = 0; i < 2; i++)
			locks[i] = paxos_lock_start(client, PAXOS_LOCK_ELECTION, filler(255),
						    value, TTL, NULL, NULL);
		run(0);
		assert_int_equal(paxos_lock_set(locks[0], S(filler(PAXOS_LOCK_VALUE_MAX))), 0);
		run(TTL);
		assert_states(locks, "HW");
		assert_int_equal(keys()->pairs->value.length, PAXOS_LOCK_VALUE_MAX);
		give_up(&locks[0]);
		give_up(&locks[1]);
	}
}

static void test_keys_of_users_are_no_rivals(void **state)
{
	struct paxos_lock *lock, *next;

	works(PUT("lock/l/", "mine"));
	works(PUT("lock/l/xyz", "mine"));
	works(PUT("lock/l/x1/below", "mine"));
	lock = start(client, EXCLUSIVE, "");
	assert_states(&lock, "H");
	works(PUT("lock/l/x2/between", "mine"));
	next = start(client, EXCLUSIVE, "");
	assert_states(&next, "W");
	give_up(&lock);
	assert_states(&next, "H");
	give_up(&next);
}

/* That module cannot find the key ahead, so the library lists them all. */
static void test_waiting_with_the_module_of_1_6(void **state)
{
	struct paxos_lock *locks[3] = { start(client, EXCLUSIVE, "") };

	for (int i = 1; i < 3; i++) {
		inject(FAULT_REFUSE, PAXOS_KV_CMD_GET, 1, -EINVAL, "Unknown attribute type");
		locks[i] = start(client, EXCLUSIVE, "");
	}
	assert_states(locks, "HWW");
	inject(FAULT_REFUSE, PAXOS_KV_CMD_GET, 1, -EINVAL, "Unknown attribute type");
	give_up(&locks[0]);
	assert_states(locks, "-HW");
	give_up(&locks[1]);
	give_up(&locks[2]);
}

/* Bytes of answers to join behind @others, and to get the lock with as many behind. */
static size_t turn_cost(enum paxos_lock_kind kind, unsigned int others)
{
	const char *prefix = kind == PAXOS_LOCK_ELECTION ? "elect/l/x00" : "lock/l/x00";
	struct paxos_lock *lock;
	char behind[20];
	size_t cost;

	fill(prefix, others, 0);
	kernel.received = 0;
	lock = start(client, kind, "");
	cost = kernel.received;
	snprintf(behind, sizeof(behind), "%.*s2", (int)strlen(prefix) - 1, prefix);
	fill(behind, others, 0);
	assert_states(&lock, "W");
	kernel.received = 0;
	works(REQUEST(TXN, ITEMS(paxos_do(THEN, PAXOS_KV_OPERATION_DELETE_PREFIX, S(prefix)))));
	run(0);
	assert_states(&lock, "H");
	if (kind == PAXOS_LOCK_ELECTION)
		assert_int_equal(paxos_election_leader(client, "l")->pairs->create,
				 paxos_lock_token(lock));
	cost += kernel.received;
	give_up(&lock);
	delete_keys();
	run(TTL);
	return cost;
}

static void test_a_turn_costs_the_same_among_many(void **state)
{
	for (enum paxos_lock_kind kind = EXCLUSIVE; kind <= PAXOS_LOCK_ELECTION; kind++) {
		const size_t few = turn_cost(kind, 10);

		/* Some keys have more digits. */
		assert_in_range(turn_cost(kind, 1000), few, few + 32);
	}
}

static const char *leader(void)
{
	const struct paxos_result *result = paxos_election_leader(client, "l");

	assert_int_equal(result->error, 0);
	return result->n_pairs ? result->pairs->value.at : "nobody";
}

static void test_an_election_and_its_value(void **state)
{
	struct paxos_lock *locks[3];
	u64 token;

	works(PUT("elect/l/mine", "not a candidate"));
	assert_string_equal(leader(), "nobody");
	/* The second one's key, x10, sorts before x8. */
	fill("k", 6, 1);
	locks[0] = start(client, PAXOS_LOCK_ELECTION, "first");
	locks[1] = start(client, PAXOS_LOCK_ELECTION, "second");
	locks[2] = start(client, EXCLUSIVE, "a lock of the same name");
	token = paxos_lock_token(locks[0]);
	assert_string_equal(leader(), "first");
	paxos_lock_set(locks[0], S("changed"));
	run(0);
	assert_string_equal(leader(), "changed");
	inject(FAULT_HOLD, PAXOS_KV_CMD_TXN, 1);
	paxos_lock_set(locks[0], S("twice"));
	run(0);
	paxos_lock_set(locks[0], S("thrice"));
	release(0);
	run(0);
	assert_string_equal(leader(), "thrice");
	inject(FAULT_REFUSE, PAXOS_KV_CMD_TXN, 1, -EPERM, "not now");
	paxos_lock_set(locks[0], S("later"));
	run(TTL);
	assert_string_equal(leader(), "later");
	assert_int_equal(paxos_election_leader(client, "l")->pairs->create, token);
	assert_states(locks, "HWH");
	give_up(&locks[0]);
	assert_string_equal(leader(), "second");
	give_up(&locks[1]);
	give_up(&locks[2]);
}

static void test_a_value_is_set_while_it_joins(void **state)
{
	struct paxos_lock *lock;

	inject(FAULT_HOLD, PAXOS_KV_CMD_TXN, 1);
	lock = start(client, PAXOS_LOCK_ELECTION, "old");
	paxos_lock_set(lock, S("new"));
	release(0);
	run(0);
	assert_string_equal(leader(), "new");
	give_up(&lock);
}

static void free_in(void *context, struct paxos_lock *lock)
{
	if (paxos_lock_state(lock) == *(enum paxos_lock_state *)context) {
		paxos_lock_free(lock);
		changes++;
	}
}

static void test_the_callback_frees_it(void **state)
{
	enum paxos_lock_state when;
	struct paxos_lock *first;

	for (when = PAXOS_LOCK_WAITING; when <= PAXOS_LOCK_ENDED; when++) {
		first = start(client, EXCLUSIVE, "");
		changes = 0;
		paxos_lock_start(client, EXCLUSIVE, "l", S(""), TTL, free_in, &when);
		run(0);
		give_up(&first);
		delete_keys();
		run(0);
		assert_int_equal(changes, 1);
		assert_null(kv_lease_after(&fake.replicas[0].store, 0));
	}
}

static void test_it_is_freed_at_any_step(void **state)
{
	struct paxos_lock *first = start(client, EXCLUSIVE, ""), *lock;
	unsigned int steps, i;

	for (steps = 0; steps < 12; steps++) {
		lock = paxos_lock_start(client, EXCLUSIVE, "l", S(""), TTL, NULL, NULL);
		for (i = 0; i < steps; i++)
			paxos_client_dispatch(client, -1);
		paxos_lock_free(lock);
		run(0);
		assert_int_equal(keys()->n_pairs, 1);
	}
	give_up(&first);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_holders_follow_in_order),
		TEST(test_shared),
		TEST(test_waiting),
		TEST(test_its_key_is_deleted),
		TEST(test_release_sees_that_its_key_was_deleted),
		TEST(test_a_key_that_is_put_again_is_another_one),
		TEST(test_its_lease_is_revoked),
		TEST(test_it_ends_before_its_lease),
		TEST(test_it_outlives_short_faults),
		TEST(test_it_outlives_a_renewal_without_an_answer),
		TEST(test_joining_fails),
		TEST(test_without_ranges_or_with_the_longest_value),
		TEST(test_keys_of_users_are_no_rivals),
		TEST(test_waiting_with_the_module_of_1_6),
		TEST(test_a_turn_costs_the_same_among_many),
		TEST(test_an_election_and_its_value),
		TEST(test_a_value_is_set_while_it_joins),
		TEST(test_the_callback_frees_it),
		TEST(test_it_is_freed_at_any_step),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
