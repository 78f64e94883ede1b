// SPDX-License-Identifier: GPL-2.0
/* The gate and its cache when the store lags, fails or goes back in time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <cmocka.h>
#include "gateway/etcd/answer.h"
#include "gateway/etcd/auth/sync.h"
#include "gateway/etcd/auth/token.h"
#include "gateway/etcd/grpc/protobuf.h"
#include "gateway/etcd/services.h"
#include "gateway/net/carrier.h"
#include "gateway/net/connection.h"

static struct gateway gateway = { .settings.prefix = "p/" };
static struct wire wire = { .gateway = &gateway };
/* What methods and clients have seen since heard() was last called. */
static char said[256];

/* The store: the state, the user ann and her role, and the requests in flight. */
enum { ROLE, USER, STATE, PAIRS };
static struct paxos_pair pairs[PAIRS];
static struct tail values[PAIRS];
static uint64_t revision;
static struct store_call *reading, *watching;
static bool reads_all;
static unsigned int requests;
/* A request for clients' keys, and how many keys were compared with permissions. */
static struct store_call *listing;
static struct paxos_request listed;
static unsigned int lookups;

__typeof__(auth_ranges_cover) __real_auth_ranges_cover, __wrap_auth_ranges_cover;

bool __wrap_auth_ranges_cover(const struct auth_ranges *set, struct bytes key, struct bytes end)
{
	lookups++;
	return __real_auth_ranges_cover(set, key, end);
}

static uint64_t fake_us;

__typeof__(clock_gettime) __wrap_clock_gettime;

int __wrap_clock_gettime(clockid_t clock, struct timespec *now)
{
	(void)clock;
	*now = (struct timespec){ fake_us / 1000000, fake_us % 1000000 * 1000 };
	return 0;
}

static struct bytes b(const char *text)
{
	return from_store(paxos_string(text));
}

void store_ask(struct store *store, struct store_call *call,
	       const struct paxos_request *request, store_done done)
{
	struct store_call **slot = request->op == PAXOS_OP_WATCH ? &watching : &reading;

	(void)store;
	if (request->flags & PAXOS_F_KEYS) {
		slot = &listing;
		listed = *request;
	}
	assert_null(*slot);
	*slot = call;
	call->done = done;
	requests++;
	if (slot != &reading)
		return;
	reads_all = request->flags & PAXOS_F_PREFIX;
	assert_true(reads_all || !(request->flags & PAXOS_F_LOCAL));
}

void store_forget(struct store *store, struct store_call *call)
{
	(void)store;
	if (call == watching)
		watching = NULL;
}

static void answer(struct store_call **slot, struct paxos_result result)
{
	struct store_call *call = *slot;

	assert_non_null(call);
	*slot = NULL;
	call->done(call, &result);
}

static void answer_read(void)
{
	answer(&reading, (struct paxos_result){
		.revision = revision,
		.pairs = reads_all ? pairs : &pairs[STATE],
		.n_pairs = reads_all ? PAIRS : 1,
	});
}

static void answer_reads(void)
{
	while (reading)
		answer_read();
}

static void answer_watch(void)
{
	answer(&watching, (struct paxos_result){
		.revision = revision + 1, .pairs = pairs, .n_pairs = PAIRS,
	});
}

static void put(int i, const char *key, const struct auth_value *value)
{
	tail_empty(&values[i]);
	protobuf_write(&auth_value, value, &values[i]);
	pairs[i] = (struct paxos_pair){
		.key = paxos_string(key), .value = { tail_at(&values[i]), values[i].length },
		.create = 1, .mod = revision, .version = 1,
	};
}

/* From revision @at on, ann may use @key. NULL: authentication is off. */
static void change(uint64_t at, const char *key)
{
	static uint64_t stamp;
	struct auth_permission permission = { .type = AUTH_READWRITE, .key = b(key ?: "-") };
	struct bytes role = b("r");

	revision = at;
	put(ROLE, "role/r", &(struct auth_value){ .permissions = { &permission, 1 } });
	put(USER, "user/ann", &(struct auth_value){ .roles = { &role, 1 } });
	put(STATE, "state", &(struct auth_value){
		.enabled = key, .stamp = ++stamp, .secret = b("0123456789abcdef0123456789abcdef"),
	});
}

static void say(const char *text, size_t length)
{
	sprintf(said + strlen(said), "%.*s;", (int)length, text);
}

static void heard(const char *expected)
{
	assert_string_equal(said, expected);
	said[0] = '\0';
}

static void take_range(struct call *call, const void *request)
{
	const struct bytes key = ((const struct api_range_request *)request)->key;

	say((const char *)key.at, key.length);
	call_end(call);
}

static void take_txn(struct call *call, const void *request)
{
	(void)request;
	say("txn", 3);
	call_end(call);
}

void watch_take(struct call *call, const void *message)
{
	const struct api_watch_request *request = message;

	(void)call;
	if (request->create_request)
		say((const char *)request->create_request->key.at, 1);
	if (request->cancel_request)
		say("cancel", 6);
}

void watch_refuse(struct call *call, const char *why)
{
	(void)call;
	(void)why;
	say("refused", 7);
}

void watch_cancel_unless(struct call *call,
			 bool (*allowed)(const void *context, struct bytes key, struct bytes end),
			 const void *context, const char *why)
{
	if (!allowed(context, b("a"), b("")))
		watch_refuse(call, why);
}

void watch_gone(struct call *call)
{
	(void)call;
}

void watch_closed(struct call *call)
{
	say("closed", 6);
	call_end(call);
}

enum { RANGE, WATCH, NEW, TXN };
const struct method methods[] = {
	{ "/etcdserverpb.KV/Range", .request = &api_range_request, .take = take_range },
	{ "/etcdserverpb.Watch/Watch", .request = &api_watch_request, .many_requests = true,
	  .take = watch_take, .closed = watch_closed, .gone = watch_gone },
	{ "/etcdserverpb.KV/RangeStream", .request = &api_range_request, .take = take_range },
	{ "/etcdserverpb.KV/Txn", .request = &api_txn_request, .take = take_txn },
	{ .path = NULL },
};

void answer_fail(struct call *call, const struct paxos_result *result)
{
	(void)result;
	call_fail(call, GRPC_UNAVAILABLE, "failed");
}

void *answer_take(struct call *call, size_t size)
{
	return arena_take(call_arena(call), size);
}

static void end(void *stream, enum grpc_status status, const char *text)
{
	(void)stream;
	text = strchr(text, ' ') ? strrchr(text, ' ') + 1 : text;
	if (status)
		say(text, strlen(text));
}

static unsigned int vouched;

static void vouch(void *stream)
{
	(void)stream;
	vouched++;
}

/* With a certificate for ann. */
static struct call *begin(int method)
{
	static const struct carrier carrier = { .end = end, .vouch = vouch };
	struct call *call = call_new(&wire, &methods[method], &carrier, said, 0);

	call_identify(call, NULL, &(struct connection){ .peer = "ann" });
	return call;
}

static struct call *ask(int method, const char *key, bool serializable)
{
	struct call *call = begin(method);
	struct api_range_request *request = answer_take(call, sizeof(*request));

	request->key = b(key);
	request->serializable = serializable;
	call_take(call, request);
	return call;
}

static void get(const char *key)
{
	ask(RANGE, key, false);
}

static void create(struct call *call, char key)
{
	struct api_watch_create_request request = { .key = { (uint8_t *)&key, 1 } };

	call_take(call, &(struct api_watch_request){ .create_request = &request });
}

static void start(const char *key)
{
	reading = NULL;
	watching = NULL;
	auth_cache_clear();
	change(10, key);
	auth_start(&gateway);
}

static void started(const char *key)
{
	start(key);
	answer_reads();
}

static void test_nothing_passes_before_the_first_read(void **state)
{
	(void)state;
	start(NULL);
	ask(RANGE, "a", true);
	answer(&reading, (struct paxos_result){ .error = -ENOLINK });
	answer(&reading, (struct paxos_result){ .error = -ENOLINK });
	heard("failed;");
	get("a");
	heard("");
	answer_reads();
	heard("a;");
}

static void test_disabled_asks_nothing(void **state)
{
	(void)state;
	started(NULL);
	requests = 0;
	get("a");
	heard("a;");
	assert_int_equal(requests, 0);
	change(11, "b");
	answer_watch();
	get("a");
	answer_reads();
	heard("denied;");
}

static void test_disabled_is_confirmed_while_calls_pass(void **state)
{
	(void)state;
	started(NULL);
	for (int i = 0; i < 3; i++) {
		fake_us += AUTH_TRUST_US - 1;
		get("a");
		heard("a;");
		answer_read();
	}
}

static void test_disabled_is_not_believed_for_long(void **state)
{
	struct call *watcher;

	(void)state;
	started(NULL);
	fake_us += AUTH_TRUST_US / 2 + 1;
	get("a");
	heard("a;");
	/* That round has read the state early, and its answer comes late. */
	fake_us += AUTH_TRUST_US;
	answer_read();
	change(11, "b");
	get("a");
	answer_reads();
	heard("");
	/* These see only what was written while authentication was off. */
	ask(RANGE, "c", true);
	watcher = begin(WATCH);
	create(watcher, 'd');
	heard("c;d;");
	call_gone(watcher);
	answer_watch();
	answer_reads();
	heard("denied;");
}

static void test_a_lagging_watch_admits_nothing_old(void **state)
{
	(void)state;
	started("a");
	change(11, "b");
	get("a");
	get("b");
	answer_reads();
	heard("");
	answer_watch();
	answer_reads();
	heard("denied;b;");
}

static void test_calls_share_the_next_round(void **state)
{
	(void)state;
	started("a");
	requests = 0;
	get("a");
	get("a");
	call_gone(ask(RANGE, "a", false));
	get("a");
	answer_read();
	heard("a;");
	answer_read();
	heard("a;a;");
	assert_int_equal(requests, 2);
}

static void test_serializable_reads_need_no_quorum(void **state)
{
	(void)state;
	started("a");
	ask(RANGE, "a", true);
	heard("a;");
	change(11, "b");
	ask(RANGE, "b", true);
	answer_reads();
	answer_watch();
	heard("b;");
}

static void test_a_compacted_watch_hides_no_change(void **state)
{
	(void)state;
	started(NULL);
	change(20, "b");
	answer(&watching, (struct paxos_result){ .error = -ESTALE });
	get("a");
	answer_reads();
	heard("denied;");
	assert_non_null(watching);
}

static void test_a_restored_store_is_reloaded(void **state)
{
	(void)state;
	started("a");
	change(10, "b");
	get("a");
	answer_reads();
	heard("denied;");
	change(5, "c");
	get("c");
	answer_reads();
	heard("c;");
}

static void say_enabled(struct auth_wait *wait, const struct paxos_result *failure)
{
	const char *text = auth_enabled() ? "on" : "off";

	(void)wait;
	assert_null(failure);
	say(text, strlen(text));
}

/* Authentication is enabled in revision 11, and the state is deleted by hand in 12. */
static void test_a_lagging_watch_revives_no_deleted_state(void **state)
{
	(void)state;
	start(NULL);
	while (reading)
		answer(&reading, (struct paxos_result){ .revision = 10 });
	auth_sync_wait(&(struct auth_wait){ .done = say_enabled }, auth_sync_next());
	change(11, "b");
	answer_watch();
	while (reading)
		answer(&reading, (struct paxos_result){ .revision = 12 });
	heard("off;");
}

static void test_a_damaged_key_refuses_all(void **state)
{
	(void)state;
	started("a");
	change(11, "a");
	pairs[STATE].value = paxos_string("\xff");
	answer_watch();
	ask(RANGE, "a", true);
	answer_reads();
	heard("failed;");
}

static void test_a_method_without_a_rule_needs_root(void **state)
{
	(void)state;
	started("a");
	ask(NEW, "a", false);
	answer_reads();
	heard("denied;");
}

static void test_a_stream_keeps_its_order(void **state)
{
	struct api_watch_cancel_request cancel = { 0 };
	struct call *call;

	(void)state;
	started("a");
	call = begin(WATCH);
	create(call, 'a');
	call_take(call, &(struct api_watch_request){ .cancel_request = &cancel });
	create(call, 'b');
	create(call, 'a');
	call_closed(call);
	heard("");
	answer_reads();
	heard("a;cancel;refused;a;closed;");
}

static void test_a_stream_cannot_queue_without_limit(void **state)
{
	struct call *call;
	unsigned int i;

	(void)state;
	started("a");
	call = begin(WATCH);
	for (i = 0; i < 100000 && !said[0]; i++)
		create(call, 'a');
	heard("requests;");
	assert_int_equal(wire.calls, 0);
}

static void test_only_credentials_vouch_for_a_client(void **state)
{
	struct call *call;
	unsigned int i;

	(void)state;
	started("a");
	vouched = 0;
	call = begin(WATCH);
	call_identify(call, "forged", &(struct connection){ 0 });
	call_take(call, &(struct api_watch_request){ 0 });
	for (i = 0; i < 20; i++)
		create(call, 'a');
	assert_true(call_memory(call) > 20000);
	answer_reads();
	assert_true(call_memory(call) < 20000);
	call_gone(call);
	said[0] = '\0';
	assert_int_equal(vouched, 0);
	get("b");
	answer_reads();
	heard("denied;");
	assert_true(vouched);
}

#define PUTS 2048

/* Put "a" many times, with the leases 1 to @leases in no order. */
static void put_with_leases(unsigned int leases)
{
	static struct api_put_request puts[PUTS];
	static struct api_request_op ops[PUTS];
	static const struct api_txn_request txn = { .success = { ops, PUTS } };
	unsigned int i;

	for (i = 0; i < PUTS; i++) {
		puts[i] = (struct api_put_request){ .key = b("a"), .lease = i * 7 % leases + 1 };
		ops[i].request_put = &puts[i];
	}
	call_take(begin(TXN), &txn);
	answer_reads();
}

/*
 * The only key in the store is "z", with @lease. With @large, no lease fits in one answer.
 * Return: the number of requests.
 */
static unsigned int answer_lists(int64_t lease, bool large)
{
	struct paxos_pair pair = { .key = paxos_string("z"), .lease = space_lease(lease) };
	unsigned int n;

	for (n = 0; listing; n++)
		answer(&listing, (struct paxos_result){
			.pairs = &pair,
			.n_pairs = listed.op == PAXOS_OP_GET ? listed.key.length :
							       !large && listed.lease == pair.lease,
			.more = large && listed.op == PAXOS_OP_LEASE,
		});
	return n;
}

static void test_many_leases_cost_no_more_than_the_request(void **state)
{
	(void)state;
	started("a");
	lookups = 0;
	put_with_leases(512);
	assert_int_equal(answer_lists(600, false), 512);
	heard("txn;");
	assert_in_range(lookups, PUTS, 3 * PUTS);
	/* One lease, and one search of the keys before and after "a". */
	put_with_leases(512);
	assert_int_equal(answer_lists(600, true), 3);
	heard("txn;");
	put_with_leases(513);
	answer_lists(600, false);
	heard("request;");
}

static void test_every_lease_is_checked(void **state)
{
	int64_t lease;

	(void)state;
	started("a");
	for (lease = 1; lease <= 5; lease++) {
		put_with_leases(5);
		answer_lists(lease, false);
		put_with_leases(5);
		answer_lists(lease, true);
		heard("denied;denied;");
	}
}

static void test_rules_change_between_leases(void **state)
{
	(void)state;
	started("a");
	put_with_leases(5);
	answer(&listing, (struct paxos_result){ 0 });
	change(11, "a");
	answer_watch();
	/* The first answer is void, so the second lease is asked for again. */
	assert_int_equal(answer_lists(2, false), 2);
	heard("denied;");
	put_with_leases(5);
	change(12, "b");
	answer_watch();
	answer_lists(600, false);
	heard("denied;");
}

static void test_tokens_expire_when_idle(void **state)
{
	const int64_t login = 1000000, step = AUTH_TOKEN_LIFE - 1;
	char used[AUTH_TOKEN_SIZE], idle[AUTH_TOKEN_SIZE];
	const struct auth_entry *ann;
	size_t i;

	(void)state;
	started("a");
	ann = auth_find(&auth_cache.users, b("ann"));
	auth_token_make(used, ann, login);
	auth_token_make(idle, ann, login + 1);
	assert_ptr_equal(auth_token_check(b(used), login + step), ann);
	assert_ptr_equal(auth_token_check(b(used), login + 2 * step), ann);
	assert_null(auth_token_check(b(idle), login + 2 * step));
	assert_null(auth_token_check(b(used), login + 3 * step + 1));
	assert_ptr_equal(auth_token_check(b(idle), 0), ann);
	for (i = 0; used[i]; i++) {
		strcpy(idle, used);
		idle[i] = used[i] == 'A' ? 'B' : 'A';
		assert_null(auth_token_check(b(idle), 0));
		idle[i] = '\0';
		assert_null(auth_token_check(b(idle), 0));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_nothing_passes_before_the_first_read),
		cmocka_unit_test(test_disabled_asks_nothing),
		cmocka_unit_test(test_disabled_is_confirmed_while_calls_pass),
		cmocka_unit_test(test_disabled_is_not_believed_for_long),
		cmocka_unit_test(test_a_lagging_watch_admits_nothing_old),
		cmocka_unit_test(test_calls_share_the_next_round),
		cmocka_unit_test(test_serializable_reads_need_no_quorum),
		cmocka_unit_test(test_a_compacted_watch_hides_no_change),
		cmocka_unit_test(test_a_restored_store_is_reloaded),
		cmocka_unit_test(test_a_lagging_watch_revives_no_deleted_state),
		cmocka_unit_test(test_a_damaged_key_refuses_all),
		cmocka_unit_test(test_a_method_without_a_rule_needs_root),
		cmocka_unit_test(test_a_stream_keeps_its_order),
		cmocka_unit_test(test_a_stream_cannot_queue_without_limit),
		cmocka_unit_test(test_only_credentials_vouch_for_a_client),
		cmocka_unit_test(test_many_leases_cost_no_more_than_the_request),
		cmocka_unit_test(test_every_lease_is_checked),
		cmocka_unit_test(test_rules_change_between_leases),
		cmocka_unit_test(test_tokens_expire_when_idle),
	};

	gateway.wire = &wire;
	if (sd_event_new(&gateway.event) < 0)
		return EXIT_FAILURE;
	return cmocka_run_group_tests(tests, NULL, NULL);
}
