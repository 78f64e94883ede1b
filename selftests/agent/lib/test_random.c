// SPDX-License-Identifier: GPL-2.0
/*
 * Calls, cancellations and faults at random. Each call that is not cancelled gets exactly
 * one final result, and that of a put is true. PAXOS_SEED chooses other seeds.
 */
#include "harness.h"

#define SEEDS	12
#define CALLS	1500
#define LOCKS	3

static struct call {
	struct outcome outcome;
	bool cancelled, puts, follows;
} calls[CALLS];

static struct paxos_lock *locks[LOCKS];
static unsigned int n_calls, seed, noise;

static unsigned int below(unsigned int n)
{
	return rand_r(&noise) % n;
}

static void draw(void)
{
	static const int errors[] = { -ENOLINK, -EUNATCH, -EAGAIN, -ENOMEM, -ESHUTDOWN };
	static const enum fault_kind kinds[] = {
		FAULT_REFUSE, FAULT_REFUSE, FAULT_HOLD, FAULT_HOLD, FAULT_HOLD, FAULT_SEND,
		FAULT_OVERRUN, FAULT_NO_ROOM, FAULT_SILENCE, FAULT_UNKNOWN, FAULT_NOT_CHOSEN,
	};
	const enum fault_kind kind = kinds[below(MNL_ARRAY_SIZE(kinds))];

	inject(kind, kind == FAULT_UNKNOWN || kind == FAULT_NOT_CHOSEN ? PAXOS_KV_CMD_TXN : 0,
	       !below(5), errors[below(MNL_ARRAY_SIZE(errors))], "injected");
}

static bool is_open(const struct call *call)
{
	return call->outcome.call && !call->cancelled && !call->outcome.finals;
}

static void cancel(struct call *call)
{
	if (!is_open(call))
		return;
	paxos_cancel(call->outcome.call);
	call->cancelled = true;
	/* A callback after this fails the test. */
	call->outcome.call = NULL;
}

static void cancel_any(void)
{
	if (n_calls)
		cancel(&calls[n_calls - 1 - below(n_calls < 30 ? n_calls : 30)]);
}

static void submit_any(void);

static void meddle(struct outcome *outcome)
{
	const unsigned int what = below(outcome->last.partial ? 200 : 10);

	if (what == 0)
		cancel_any();
	else if (what == 1)
		submit_any();
	else if (what == 2)
		cancel((struct call *)outcome);
}

static void submit_any(void)
{
	struct call *call = &calls[n_calls];
	struct paxos_item item;
	struct paxos_request request = { .flags = PAXOS_F_PREFIX, .key = S("k") };
	char key[20];

	if (n_calls == CALLS)
		return;
	sprintf(key, "%c%u", below(10) ? 'p' : 'k', n_calls++);
	*call = (struct call){ .cancelled = false };
	switch (below(12)) {
	case 0:
		request.op = PAXOS_OP_GET;
		break;
	case 1:
		request.op = PAXOS_OP_LIST;
		request.flags |= below(2) ? PAXOS_F_LOCAL : 0;
		break;
	case 2:
		request.op = PAXOS_OP_WATCH;
		request.flags |= below(2) ? PAXOS_F_NOWAIT : 0;
		request.revision = below(n_calls);
		break;
	case 3:
		request.op = PAXOS_OP_WATCH;
		call->follows = !below(4);
		request.flags |= call->follows ? PAXOS_F_FOLLOW : 0;
		break;
	case 4:
		request = *REQUEST(PUSH, .key = S("q"), .id = S(key));
		break;
	case 5:
		request = *REQUEST(POP, .key = S("q"), .ttl = 500, .number = below(300));
		break;
	case 6:
		request = *REQUEST(COMPACT, .revision = 1 + below(n_calls));
		break;
	case 7:
		request = below(2) ? *REQUEST(LEASES) : *REQUEST(PROPOSE, .value = S(key));
		break;
	default:
		item = paxos_put(THEN, S(key), S(filler(below(4000))), 0);
		request = *REQUEST(TXN, .items = &item, .n_items = 1);
		call->puts = true;
	}
	request.timeout = 1 + below(2000);
	submit(&call->outcome, &request);
	call->outcome.then = meddle;
}

static void check_locks(void *context, struct paxos_lock *lock)
{
	unsigned int i, holders = 0;

	for (i = 0; i < LOCKS; i++)
		holders += locks[i] && paxos_lock_state(locks[i]) == PAXOS_LOCK_HELD;
	if (holders > 1)
		fail_msg("seed %u: a lock has %u holders", seed, holders);
}

static void toggle(struct paxos_lock **lock)
{
	if (*lock)
		paxos_lock_free(*lock);
	*lock = *lock ? NULL : paxos_lock_start(client, PAXOS_LOCK_EXCLUSIVE, "l", S(""),
						1000, check_locks, NULL);
}

static void step(void)
{
	const unsigned int what = below(100);

	if (what < 45)
		submit_any();
	else if (what < 52)
		cancel_any();
	else if (what < 70 && kernel.held)
		release(below(kernel.held));
	else if (what < 85)
		paxos_client_dispatch(client, 0);
	else if (what < 96)
		run(below(60));
	else if (what < 98)
		toggle(&locks[below(LOCKS)]);
	else if (what < 99)
		paxos_client_set_batch(client, below(2));
	else
		fake.kv_family++;
}

static u64 version_of(char letter, unsigned int i)
{
	struct kv_pair pair;
	char key[20];

	if (kv_get(&fake.replicas[0].store, key, sprintf(key, "%c%u", letter, i), 0, &pair))
		return 0;
	return pair.version;
}

static void check(unsigned int i)
{
	const struct call *call = &calls[i];
	const int error = call->outcome.last.error;
	const u64 version = version_of('k', i) + version_of('p', i);

	if (is_open(call))
		fail_msg("seed %u: call %u never ended", seed, i);
	if (version > 1 ||
	    (call->puts && !call->cancelled && error != PAXOS_UNKNOWN && version != !error))
		fail_msg("seed %u: put %u ended with %d, and took effect %llu times", seed, i,
			 error, version);
}

static void try_seed(void)
{
	unsigned int i;

	noise = seed;
	n_calls = 0;
	kernel.buffer = seed % 2 ? SMALL_BUFFER : INT32_MAX;
	kernel.draw = draw;
	paxos_client_set_reserve(client, seed % 3 ? 0 : PAXOS_KV_RESERVE_PLACES);
	/* Then most reads have to fetch values. */
	if (seed % 4 < 2) {
		kernel.draw = NULL;
		fill("k-", 2, 40000);
		kernel.draw = draw;
	}
	while (n_calls < CALLS)
		step();
	kernel.draw = NULL;
	inject(FAULT_NONE, 0);
	while (kernel.held)
		release(0);
	for (i = 0; i < LOCKS; i++)
		if (locks[i])
			toggle(&locks[i]);
	for (i = 0; i < CALLS; i++)
		if (calls[i].follows)
			cancel(&calls[i]);
	paxos_client_flush(client);
	run(20000);
	for (i = 0; i < CALLS; i++)
		check(i);
	works(REQUEST(LIST, .flags = PAXOS_F_PREFIX));
}

static void test_each_call_ends_once(void **state)
{
	const unsigned int first = SEEDS * strtoul(getenv("PAXOS_SEED") ?: "0", NULL, 10);

	for (seed = first; seed != first + SEEDS; seed++) {
		try_seed();
		/* An answer that is repeated, or given up on, may find its room taken. */
		fake.overruns = 0;
		harness_stop(state);
		harness_start(state);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_each_call_ends_once),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
