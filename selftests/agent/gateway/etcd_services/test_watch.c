// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <linux/paxos_kv.h>
#include <stdio.h>
#include "../../../seed.h"
#include "client.h"
#include "gateway/refusal.h"
#include "gateway/store/hub.h"

/*
 * Watches. At random, many of them come and go, begin in the past, and belong to clients
 * that do not read for a while: each client must hear of everything that it asked for,
 * once and in order, and of no revision in two answers.
 */

static struct api_watch_create_request wish(const char *key, const char *end,
					    int64_t start)
{
	return (struct api_watch_create_request){
		.key = b(key), .range_end = b(end), .start_revision = start,
	};
}

static void create(struct call *call, struct api_watch_create_request create)
{
	const struct api_watch_request request = { .create_request = &create };

	client_send(call, &request);
	kernel_run();
}

static void cancel(struct call *call, int64_t id)
{
	struct api_watch_cancel_request cancel = { .watch_id = id };
	const struct api_watch_request request = { .cancel_request = &cancel };

	client_send(call, &request);
	kernel_run();
}

static void ask_progress(struct call *call)
{
	struct api_watch_progress_request progress = { .nothing = false };
	const struct api_watch_request request = { .progress_request = &progress };

	client_send(call, &request);
}

static void test_present(void **state)
{
	struct call *call = client_call("Watch", NULL);

	(void)state;
	kernel_put("p/a", "0");
	create(call, wish("a", "", 0));
	assert_string_equal(client_said(call), "@11 created=1;");
	kernel_put("p/a", "1");
	kernel_put("p/b", "1");
	kernel_put("p/a", NULL);
	kernel_run();
	assert_string_equal(client_said(call),
		"@14 events( kv( key=a create_revision=11 mod_revision=12 version=2 value=1 ) )"
		" events( type=1 kv( key=a mod_revision=14 ) );");
	cancel(call, 3);
	assert_string_equal(client_said(call), "");
	cancel(call, 0);
	assert_string_equal(client_said(call), "@14 canceled=1;");
	kernel_put("p/a", "1");
	kernel_run();
	assert_string_equal(client_said(call), "");
	client_end(call);
}

static void test_nothing_is_encoded_for_a_watch_that_has_ended(void **state)
{
	struct call *calls[3];
	unsigned int i;

	(void)state;
	kernel.slow = true;
	for (i = 0; i < 3; i++) {
		calls[i] = client_call("Watch", NULL);
		create(calls[i], wish("a", "", 0));
	}
	kernel_put("p/a", "1");
	kernel_step();
	client_end(calls[0]);
	cancel(calls[1], 0);
	assert_int_equal(kernel.jobs, 1);
	assert_non_null(strstr(client_said(calls[2]), "value=1"));
	client_end(calls[1]);
	client_end(calls[2]);
}

static unsigned int comparisons;

typeof(kv_order_bytes) __wrap_kv_order_bytes, __real_kv_order_bytes;
typeof(space_has) __wrap_space_has, __real_space_has;

int __wrap_kv_order_bytes(const void *a, u32 a_len, const void *b, u32 b_len)
{
	comparisons++;
	return __real_kv_order_bytes(a, a_len, b, b_len);
}

bool __wrap_space_has(const struct bytes *key, const struct bytes *end, const struct bytes *other)
{
	comparisons++;
	return __real_space_has(key, end, other);
}

static void test_a_put_passes_unrelated_ranges(void **state)
{
	struct call *call = client_call("Watch", NULL);
	char key[16], end[16];
	int i;

	(void)state;
	for (i = 0; i < 10000; i++) {
		snprintf(key, sizeof(key), "%05d/", i);
		snprintf(end, sizeof(end), "%05d0", i);
		create(call, wish(key, end, 0));
	}
	client_said(call);
	comparisons = 0;
	kernel_put("p/07777/a", "1");
	kernel_put("p/05000-", "1");
	kernel_run();
	assert_string_equal(client_said(call),
		"@12 watch_id=7777 events( kv( key=07777/a create_revision=11 mod_revision=11 version=1 value=1 ) );");
	assert_in_range(comparisons, 1, 100);
	client_end(call);
}

/* Until it is known where "now" is, watches wait, and may go again. */
static void test_waiting_for_now(void **state)
{
	struct call *call = client_call("Watch", NULL);
	int i;

	(void)state;
	kernel_hold(PAXOS_KV_CMD_BARRIER, true);
	for (i = 0; i < 4; i++)
		create(call, wish("a", "", 0));
	cancel(call, 1);
	cancel(call, 3);
	create(call, wish("a", "", 0));
	assert_string_equal(client_said(call),
			    "@10 watch_id=1 canceled=1; @10 watch_id=3 canceled=1;");
	kernel_hold(PAXOS_KV_CMD_BARRIER, false);
	kernel_run();
	assert_string_equal(client_said(call),
			    "@10 created=1; @10 watch_id=2 created=1; @10 watch_id=4 created=1;");
	client_end(call);
}

static void past_filters_and_before(void)
{
	struct call *call = client_call("Watch", NULL);
	struct api_watch_create_request request = wish("a", "b", 12);
	int32_t filter = API_FILTER_NOPUT;

	kernel_put("p/a", "1");
	kernel_put("p/a", "2");
	kernel_put("p/a", NULL);
	request.prev_kv = true;
	create(call, request);
	assert_string_equal(client_said(call),
		"@13 created=1;"
		" @13 events( kv( key=a create_revision=11 mod_revision=12 version=2 value=2 )"
		" prev_kv( key=a create_revision=11 mod_revision=11 version=1 value=1 ) )"
		" events( type=1 kv( key=a mod_revision=13 )"
		" prev_kv( key=a create_revision=11 mod_revision=12 version=2 value=2 ) );");
	cancel(call, 0);
	request.prev_kv = false;
	request.filters = (struct list){ &filter, 1 };
	request.watch_id = 7;
	client_said(call);
	create(call, request);
	assert_string_equal(client_said(call),
		"@13 watch_id=7 created=1;"
		" @13 watch_id=7 events( type=1 kv( key=a mod_revision=13 ) );");
	create(call, request);
	assert_string_equal(client_said(call),
		"@13 watch_id=-1 created=1 canceled=1"
		" cancel_reason=mvcc: duplicate watch ID provided on the WatchStream;");
	create(call, wish("b", "a", 0));
	assert_non_null(strstr(client_said(call), "watcher range is empty"));
	client_end(call);
}

static void test_past_filters_and_before(void **state)
{
	(void)state;
	past_filters_and_before();
}

/* The kernel leaves out pairs that are too large. */
static void test_before_by_itself(void **state)
{
	(void)state;
	kernel.brief = true;
	past_filters_and_before();
}

/* Nothing is told while such a pair is read, nor is it said to be known. */
static void test_progress_before_it_is_told(void **state)
{
	struct call *call = client_call("Watch", NULL);
	struct api_watch_create_request request = wish("a", "", 12);

	(void)state;
	kernel_put("p/a", "1");
	kernel_put("p/a", "2");
	kernel.brief = true;
	request.prev_kv = true;
	kernel_hold(PAXOS_KV_CMD_GET, true);
	create(call, request);
	ask_progress(call);
	kernel_run();
	assert_string_equal(client_said(call), "@12 created=1;");
	/* Nor is the client to do without it, if the store fails for a moment. */
	kernel.fail = -ENOENT;
	kernel_hold(PAXOS_KV_CMD_GET, false);
	assert_string_equal(client_wait(call),
		"@12 events( kv( key=a create_revision=11 mod_revision=12 version=2 value=2 )"
		" prev_kv( key=a create_revision=11 mod_revision=11 version=1 value=1 ) );"
		" @12 watch_id=-1;");
	client_end(call);
}

/* A watch pauses, as another one has filled the stream, while it reads such a pair. */
static void test_pause_before_it_is_told(void **state)
{
	struct call *call = client_call("Watch", NULL);
	struct api_watch_create_request request = wish("b", "", 13);

	(void)state;
	kernel_put("p/a", "1");
	kernel_put("p/b", "1");
	kernel_put("p/b", "2");
	create(call, wish("a", "", 0));
	kernel.brief = true;
	request.prev_kv = true;
	kernel_hold(PAXOS_KV_CMD_GET, true);
	create(call, request);
	client_said(call);
	call->full = true;
	kernel_put("p/a", "2");
	kernel_run();
	assert_non_null(strstr(client_said(call), "key=a"));
	kernel_hold(PAXOS_KV_CMD_GET, false);
	kernel_run();
	assert_string_equal(client_said(call), "");
	call->full = false;
	call->method->room(call);
	kernel_run();
	assert_non_null(strstr(client_said(call), "prev_kv( key=b"));
	client_end(call);
}

/* A watch for the pairs before joins others, for which the kernel did not say them. */
static void test_before_is_wanted_later(void **state)
{
	struct call *call = client_call("Watch", NULL);
	struct api_watch_create_request request = wish("a", "", 0);

	(void)state;
	kernel_put("p/a", "1");
	create(call, request);
	request.prev_kv = true;
	create(call, request);
	client_said(call);
	kernel_put("p/a", "2");
	kernel_run();
	assert_non_null(strstr(client_said(call), "prev_kv( key=a"));
	client_end(call);
}

static void test_compacted_and_future(void **state)
{
	struct call *call = client_call("Watch", NULL);

	(void)state;
	kernel_put("p/a", "1");
	kernel_put("p/a", "2");
	kernel.compacted = 12;
	create(call, wish("a", "", 11));
	assert_string_equal(client_said(call),
		"@12 created=1; @12 canceled=1 compact_revision=12;");
	create(call, wish("a", "", 12));
	assert_non_null(strstr(client_said(call), "value=2"));
	cancel(call, 1);
	create(call, wish("a", "", 14));
	client_said(call);
	kernel_put("p/a", "13");
	kernel_run();
	assert_string_equal(client_said(call), "");
	kernel_put("p/a", "14");
	kernel_run();
	assert_non_null(strstr(client_said(call), "value=14"));
	client_end(call);
}

/* A watch from revision 11, which has failed once for lack of memory. */
static struct call *starved_watch(void)
{
	struct call *call = client_call("Watch", NULL);

	kernel_put("p/a", "1");
	kernel.too_large = 11;
	create(call, wish("a", "", 11));
	kernel_run();
	assert_string_equal(client_said(call), "@11 created=1;");
	return call;
}

/* Other calls may have taken the memory for a moment. Nothing was compacted. */
static void test_memory_is_short(void **state)
{
	struct call *call = starved_watch();

	(void)state;
	kernel.too_large = 0;
	assert_non_null(strstr(client_wait(call), "value=1 ) );"));
	client_end(call);
}

static void test_starved_delays_no_other(void **state)
{
	struct call *starved = starved_watch(), *other = client_call("Watch", NULL);

	(void)state;
	create(other, wish("b", "", 0));
	kernel_run();
	assert_string_equal(client_said(other), "@11 created=1;");
	kernel_put("p/b", "2");
	kernel_run();
	assert_non_null(strstr(client_said(other), "value=2 ) );"));
	client_end(other);
	client_end(starved);
}

/* It would fail again at the same revision, and stall without a word. */
static void test_too_large_to_hold(void **state)
{
	const uint64_t refused = refusal_count(LIMIT_REQUEST_MEMORY);
	struct call *call = starved_watch();

	(void)state;
	assert_non_null(strstr(client_wait(call), "canceled=1"));
	assert_int_equal(refusal_count(LIMIT_REQUEST_MEMORY), refused + 1);
	client_end(call);
}

static void test_progress(void **state)
{
	struct call *call = client_call("Watch", NULL);
	const struct api_put_request put = { .key = b("x"), .value = b("1") };

	(void)state;
	create(call, wish("a", "", 0));
	client_said(call);
	kernel_hold(PAXOS_KV_CMD_WATCH, true);
	kernel_put("p/a", "1");
	client_ask("Put", &put);	/* 12 */
	ask_progress(call);
	kernel_run();
	/* Revision 11 is not told yet. */
	assert_string_equal(client_said(call), "");
	kernel_hold(PAXOS_KV_CMD_WATCH, false);
	kernel_run();
	assert_string_equal(client_said(call),
		"@12 events( kv( key=a create_revision=11 mod_revision=11 version=1 value=1 ) );"
		" @12 watch_id=-1;");
	client_end(call);
}

/* A client does not wait for its watch to begin before it asks. */
static void test_progress_at_once(void **state)
{
	struct call *call = client_call("Watch", NULL);
	struct api_watch_create_request create = wish("a", "", 0);
	const struct api_watch_request request = { .create_request = &create };

	(void)state;
	client_send(call, &request);
	ask_progress(call);
	kernel_run();
	assert_string_equal(client_said(call), "@10 created=1; @10 watch_id=-1;");
	client_end(call);
}

/* One more watch begins while progress is asked for: it has to hear of its events, too. */
static void test_progress_of_a_later_watch(void **state)
{
	struct call *call = client_call("Watch", NULL);
	const struct api_put_request put = { .key = b("x"), .value = b("1") };

	(void)state;
	create(call, wish("a", "", 0));
	kernel_hold(PAXOS_KV_CMD_WATCH, true);
	kernel_put("p/a", "1");
	kernel_put("p/b", "1");
	client_ask("Put", &put);
	ask_progress(call);
	create(call, wish("b", "", 11));
	client_said(call);
	kernel_hold(PAXOS_KV_CMD_WATCH, false);
	kernel_run();
	assert_string_equal(client_said(call),
		"@13 events( kv( key=a create_revision=11 mod_revision=11 version=1 value=1 ) );"
		" @13 watch_id=1 events( kv( key=b create_revision=12 mod_revision=12 version=1 value=1 ) );"
		" @13 watch_id=-1;");
	client_end(call);
}

/* A client asks while it does not read, and the hub goes on without it for a while. */
static void test_progress_after_a_pause(void **state)
{
	struct call *call = client_call("Watch", NULL);
	struct call *other = client_call("Watch", NULL);
	const struct api_put_request put = { .key = b("x"), .value = b("1") };
	int i;

	(void)state;
	create(call, wish("a", "", 0));
	create(other, wish("z", "", 0));
	kernel.shuffle = true;
	kernel.pairs = 1;
	for (i = 0; i < 50; i++) {
		srand(i);
		call->full = true;
		kernel_put("p/a", "1");
		kernel_run();
		kernel_hold(PAXOS_KV_CMD_WATCH, true);
		kernel_put("p/a", "2");
		kernel_put("p/a", "3");
		kernel_put("p/b", "1");
		client_ask("Put", &put);
		ask_progress(call);
		kernel_hold(PAXOS_KV_CMD_WATCH, false);
		kernel_step();
		call->full = false;
		client_said(call);
		call->method->room(call);
		kernel_run();
		assert_non_null(strstr(client_said(call), "watch_id=-1;"));
	}
	client_end(call);
	client_end(other);
}

/* Events are told while it waits for a watch that is behind. */
static void test_progress_is_not_below_an_event(void **state)
{
	struct call *call = client_call("Watch", NULL);

	(void)state;
	create(call, wish("a", "", 0));
	kernel_hold(PAXOS_KV_CMD_WATCH, true);
	kernel_put("p/a", "1");
	ask_progress(call);
	kernel_run();
	kernel_put("p/a", "2");
	kernel_hold(PAXOS_KV_CMD_WATCH, false);
	kernel_run();
	assert_non_null(strstr(client_said(call), "value=2 ) ); @12 watch_id=-1;"));
	client_end(call);
}

/* Kubernetes reads the revision at one gateway, and waits for progress at another. */
static void test_progress_without_events(void **state)
{
	struct call *call = client_call("Watch", NULL);

	(void)state;
	create(call, wish("a", "", 0));
	client_said(call);
	kernel_put("other", "1");
	ask_progress(call);
	kernel_run();
	assert_string_equal(client_said(call), "@11 watch_id=-1;");
	client_end(call);
}

static void test_progress_in_a_new_store(void **state)
{
	struct call *call = client_call("Watch", NULL);

	(void)state;
	kernel_start(0);
	create(call, wish("a", "", 0));
	client_said(call);
	ask_progress(call);
	kernel_run();
	assert_non_null(strstr(client_said(call), "watch_id=-1;"));
	client_end(call);
}

static void test_progress_at_intervals(void **state)
{
	const struct api_lease_grant_request grant = { .ttl = 9 };
	struct api_watch_create_request request = wish("a", "", 0);
	struct call *call = client_call("Watch", NULL);

	(void)state;
	request.progress_notify = true;
	create(call, request);
	client_said(call);
	assert_string_equal(client_wait(call), "@10;");
	client_ask("LeaseGrant", &grant);
	assert_string_equal(client_wait(call), "@11;");
	client_end(call);
}

/* It has missed nothing, so nobody else's request may make it look compacted. */
static void test_idle_watch_outlives_a_compaction(void **state)
{
	struct api_watch_create_request request = wish("z", "", 0);
	struct call *other = client_call("Watch", NULL);
	struct call *idle = client_call("Watch", NULL);
	const char *said;

	(void)state;
	kernel_put("p/z", "0");
	create(idle, wish("a", "", 0));
	while (kernel.revision < 14)
		kernel_commit();
	kernel_run();
	kernel.compacted = kernel.revision;
	request.prev_kv = true;
	create(other, request);
	ask_progress(other);
	kernel_run();
	client_said(idle);
	kernel_put("p/a", "1");
	kernel_put("p/z", "1");
	assert_non_null(strstr(client_wait(idle), "value=1"));
	said = client_said(other);
	assert_non_null(strstr(said, "prev_kv( key=z"));
	assert_non_null(strstr(said, "watch_id=-1"));
	client_end(idle);
	client_end(other);
}

/* Nor may a busy watch on the same stream, which the client does not read. */
static void test_idle_watch_outlives_a_full_stream(void **state)
{
	struct api_watch_create_request request = wish("idle", "", 0);
	struct call *call = client_call("Watch", NULL);
	int i;

	(void)state;
	create(call, wish("busy", "", 0));
	request.progress_notify = true;
	create(call, request);
	call->full = true;
	kernel_put("p/busy", "1");
	kernel_run();
	client_said(call);
	kernel_put("p/other", "1");
	kernel_put("p/other", "2");
	kernel_run();
	kernel.compacted = kernel.revision;
	/* Reports of progress do not pile up meanwhile. */
	for (i = 0; i < 3; i++) {
		client_run_timer();
		kernel_run();
	}
	assert_string_equal(client_said(call), "");
	call->full = false;
	call->method->room(call);
	kernel_run();
	assert_string_equal(client_said(call), "");
	assert_string_equal(client_wait(call), "@13 watch_id=1;");
	client_end(call);
}

static void test_split_revision(void **state)
{
	struct call *call = client_call("Watch", NULL);
	char key[] = "p/?";
	int i;

	(void)state;
	create(call, wish("a", "z", 0));
	client_said(call);
	kernel.pairs = 2;
	kernel_put("p/a", "0");
	for (i = 0; i < 5; i++) {
		key[2] = 'b' + i;
		kernel_stage(key, "1");
	}
	kernel_commit();
	kernel_put("p/a", "2");
	kernel_run();
	assert_string_equal(client_said(call),
		"@11 events( kv( key=a create_revision=11 mod_revision=11 version=1 value=0 ) );"
		" @12 events( kv( key=b create_revision=12 mod_revision=12 version=1 value=1 ) )"
		" events( kv( key=c create_revision=12 mod_revision=12 version=1 value=1 ) )"
		" events( kv( key=d create_revision=12 mod_revision=12 version=1 value=1 ) )"
		" events( kv( key=e create_revision=12 mod_revision=12 version=1 value=1 ) )"
		" events( kv( key=f create_revision=12 mod_revision=12 version=1 value=1 ) );"
		" @13 events( kv( key=a create_revision=11 mod_revision=13 version=2 value=2 ) );");
	client_end(call);
}

static void ignore_place(struct watcher *watcher, uint64_t revision)
{
	(void)watcher, (void)revision;
}

/* A client is reminded of the present, and not of a revision that it waits for. */
static void test_present_revision(void **state)
{
	struct watcher future = { .pull = { .key = b("a"), .next = 50 }, .began = ignore_place };
	struct watcher present = { .pull = { .key = b("a") }, .began = ignore_place };

	(void)state;
	hub_join(call_gateway(NULL), &present);
	hub_join(call_gateway(NULL), &future);
	assert_int_equal(hub_present(&present), 0);
	kernel_run();
	kernel_put("p/b", "1");
	kernel_run();
	assert_int_equal(hub_present(&present), 11);
	assert_int_equal(hub_present(&future), 0);
	hub_leave(&present);
	hub_leave(&future);
	assert_int_equal(hub_present(&present), 0);
}

/* One watch in the kernel, whoever watches. */
static void test_many_share_one(void **state)
{
	struct call *calls[100];
	unsigned int asked;
	int i;

	(void)state;
	for (i = 0; i < 100; i++) {
		calls[i] = client_call("Watch", NULL);
		create(calls[i], wish("a", "b", 0));
		client_said(calls[i]);
	}
	asked = kernel.asked[PAXOS_KV_CMD_WATCH];
	kernel_put("p/a", "1");
	kernel_run();
	assert_int_equal(kernel.asked[PAXOS_KV_CMD_WATCH], asked + 1);
	for (i = 0; i < 100; i++) {
		assert_non_null(strstr(client_said(calls[i]), "value=1"));
		client_end(calls[i]);
	}
}

/* The kernel fails: what happens meanwhile is told later, and once. */
static void test_errors(void **state)
{
	struct call *present = client_call("Watch", NULL);
	struct call *past = client_call("Watch", NULL);

	(void)state;
	create(present, wish("a", "", 0));
	client_said(present);
	kernel_put("p/a", "1");
	kernel.fail_watch = -ENOENT;
	kernel_step();
	kernel_put("p/a", "2");
	create(past, wish("a", "", 11));
	assert_string_equal(client_said(past), "");
	assert_non_null(strstr(client_wait(present), "value=2 ) );"));
	assert_string_equal(client_said(present), "");
	assert_non_null(strstr(client_wait(past), "value=2 ) );"));
	client_end(past);
	past = client_call("Watch", NULL);
	kernel_hold(PAXOS_KV_CMD_WATCH, true);
	create(past, wish("a", "", 11));
	assert_string_equal(client_said(past), "@12 created=1;");
	kernel_hold(PAXOS_KV_CMD_WATCH, false);
	/* The kernel's watch is asked first, then the one that catches up. */
	kernel.fail_watch = -ENOENT;
	kernel_step();
	kernel.fail_watch = -ENOENT;
	kernel_step();
	assert_non_null(strstr(client_wait(past), "value=2 ) );"));
	kernel_put("p/a", "3");
	assert_non_null(strstr(client_wait(present), "value=3 ) );"));
	assert_non_null(strstr(client_wait(past), "value=3 ) );"));
	client_end(present);
	client_end(past);
}

/* Its next revision is far in the new group's future, so it would miss events in silence. */
static void test_group_created_again(void **state)
{
	struct call *call = client_call("Watch", NULL);

	(void)state;
	create(call, wish("a", "", 0));
	client_said(call);
	kernel_recreate(3);
	kernel.fail_watch = -ESHUTDOWN;
	assert_non_null(strstr(client_wait(call), "canceled=1"));
	client_end(call);
}

#define CLIENTS 8
#define STEPS	10000
#define KEYS	6
#define CHANGES 800

/* All that write_some() has done. */
static struct written {
	uint64_t revision;
	int key;
	bool deleted;
} history[CHANGES + 4];
static size_t n_history;

/* What a client has been told. @seen: all up to this revision. */
struct told {
	struct call *call;
	bool watches;
	int first, last;	/* keys */
	uint64_t next;		/* the first event that is still to come */
	uint64_t highest;	/* of all headers */
	size_t events;
	int unread;		/* answers with events since it stopped reading */
	bool asks;		/* for progress */
};

static const char *const keys[KEYS + 1] = { "a", "b", "c", "d", "e", "f", "g" };

static const struct written *next_event(const struct told *told, uint64_t from, size_t *i)
{
	for (; *i < n_history; ++*i)
		if (history[*i].revision >= from && history[*i].key >= told->first &&
		    history[*i].key < told->last)
			return &history[(*i)++];
	return NULL;
}

static void take_answer(struct call *call, const void *message)
{
	const struct api_watch_response *response = message;
	const struct api_event *event = response->events.items;
	const uint64_t revision = response->header->revision;
	struct told *told = call->taker;
	const struct written *version;
	size_t at = 0, i;

	if (response->watch_id == -1)
		assert_true(revision >= told->highest);
	if (revision > told->highest)
		told->highest = revision;
	if (response->canceled)
		told->watches = false;
	else if (response->watch_id == -1)
		told->asks = false;
	if (!told->watches)
		return;
	if (response->created) {
		if (!told->next)
			told->next = revision + 1;
		return;
	}
	/* The gateway notices after the first one. */
	if (response->events.n)
		assert_true(!call->full || !told->unread++);
	for (i = 0; i < response->events.n; i++) {
		version = next_event(told, told->next, &at);
		assert_non_null(version);
		assert_true(event[i].kv->mod_revision == (int64_t)version->revision);
		assert_memory_equal(event[i].kv->key.at, keys[version->key], 1);
		assert_int_equal(event[i].type == API_EVENT_DELETE, version->deleted);
		told->events++;
	}
	/* Nothing up to this revision may be missing. */
	version = next_event(told, told->next, &at);
	assert_true(!version || version->revision > revision);
	if (told->next <= revision)
		told->next = revision + 1;
}

static void start_watch(struct told *told)
{
	struct api_watch_create_request create = { .prev_kv = rand() % 2 };
	const struct api_watch_request request = { .create_request = &create };

	told->first = rand() % KEYS;
	told->last = told->first + 1 + rand() % (KEYS - told->first);
	told->next = rand() % 2 ? 0 : 1 + rand() % (kernel.revision + 3);
	if (told->next && told->next < kernel.compacted)
		told->next = kernel.compacted;
	create.start_revision = told->next;
	create.key = b(keys[told->first]);
	create.range_end = b(keys[told->last]);
	told->watches = true;
	client_send(told->call, &request);
}

static void act(struct told *told)
{
	struct api_watch_cancel_request cancel = { .watch_id = 0 };
	const struct api_watch_request request = { .cancel_request = &cancel };

	switch (rand() % 8) {
	case 0:
		if (told->watches) {
			client_end(told->call);
			told->call = client_call("Watch", NULL);
			told->call->take = take_answer;
			told->call->taker = told;
			told->watches = false;
			told->asks = false;
			told->unread = 0;
		} else {
			start_watch(told);
		}
		break;
	case 1:
		told->asks = true;
		ask_progress(told->call);
		break;
	case 2:
		told->call->full = true;
		break;
	case 3:
	case 4:
		if (told->call->full) {
			told->call->full = false;
			told->unread = 0;
			told->call->method->room(told->call);
		}
		break;
	case 5:
		/* Ids count up, so this ends the first watch alone. */
		if (rand() % 8 == 0)
			client_send(told->call, &request);
	}
}

static void write_some(void)
{
	static bool exists[KEYS];
	char key[] = "p/?";
	int i;

	for (i = rand() % 5; i; i--) {
		const int at = rand() % KEYS;
		const bool puts = rand() % 3;

		key[2] = 'a' + at;
		kernel_stage(key, puts ? "v" : NULL);
		if (puts || exists[at])
			history[n_history++] = (struct written){ kernel.revision + 1, at, !puts };
		exists[at] = puts;
	}
	kernel_commit();
}

static void test_random(void **state)
{
	struct told clients[CLIENTS] = { { NULL } };
	size_t events = 0;
	int i, j;

	(void)state;
	srand(test_seed(1));
	kernel.shuffle = true;
	for (i = 0; i < CLIENTS; i++) {
		clients[i].call = client_call("Watch", NULL);
		clients[i].call->take = take_answer;
		clients[i].call->taker = &clients[i];
	}
	for (i = 0; i < STEPS; i++) {
		kernel.pairs = 1 + rand() % 3;
		kernel.brief = rand() % 2;
		if (rand() % 20 == 0 && n_history < CHANGES)
			write_some();
		if (rand() % 4 == 0)
			act(&clients[rand() % CLIENTS]);
		for (j = rand() % 6; j; j--)
			kernel_step();
	}
	for (i = 0; i < CLIENTS; i++) {
		clients[i].call->full = false;
		clients[i].call->method->room(clients[i].call);
	}
	kernel_run();
	for (i = 0; i < CLIENTS; i++) {
		assert_false(clients[i].asks);
		ask_progress(clients[i].call);
	}
	kernel_run();
	for (i = 0; i < CLIENTS; i++) {
		size_t at = 0;

		if (clients[i].watches)
			assert_null(next_event(&clients[i], clients[i].next, &at));
		events += clients[i].events;
		client_end(clients[i].call);
	}
	assert_true(events > 500);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
#define TEST(name) cmocka_unit_test_setup_teardown(name, client_setup, client_teardown)
		TEST(test_present),
		TEST(test_waiting_for_now),
		TEST(test_past_filters_and_before),
		TEST(test_before_by_itself),
		TEST(test_progress_before_it_is_told),
		TEST(test_pause_before_it_is_told),
		TEST(test_before_is_wanted_later),
		TEST(test_compacted_and_future),
		TEST(test_memory_is_short),
		TEST(test_starved_delays_no_other),
		TEST(test_too_large_to_hold),
		TEST(test_group_created_again),
		TEST(test_progress),
		TEST(test_progress_at_once),
		TEST(test_progress_of_a_later_watch),
		TEST(test_progress_after_a_pause),
		TEST(test_progress_is_not_below_an_event),
		TEST(test_progress_without_events),
		TEST(test_progress_in_a_new_store),
		TEST(test_progress_at_intervals),
		TEST(test_idle_watch_outlives_a_compaction),
		TEST(test_idle_watch_outlives_a_full_stream),
		TEST(test_split_revision),
		TEST(test_present_revision),
		TEST(test_many_share_one),
		TEST(test_a_put_passes_unrelated_ranges),
		TEST(test_nothing_is_encoded_for_a_watch_that_has_ended),
		TEST(test_errors),
		TEST(test_random),
	};

	return cmocka_run_group_tests_name("etcd's watches", tests, NULL, NULL);
}
