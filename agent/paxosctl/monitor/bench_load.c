// SPDX-License-Identifier: GPL-2.0
/* bench: one measurement. Each sender starts its next request when the last is answered. */
#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>
#include "base/clock.h"
#include "bench.h"
#include "paxosctl/cli/interrupt.h"

#define NS_PER_MS	1000000ULL
#define TICK_MS		200	/* between progress lines, and between checks of the room */
#define KEEP_MS		(BENCH_LEASE_MS / 5)
#define ROOM_MAX	(256U << 20)

struct sender {
	struct load *load;
	struct paxos_call *call;
	uint64_t sent;
	size_t found;
	char key[BENCH_KEY_SIZE];
};

/* @error, @text: of the first failure. Times are in ns. */
struct load {
	struct bench *bench;
	struct measurement *row;
	uint64_t began, kept, started;
	struct paxos_call *keep, *info;
	int error;
	char text[512];
	struct sender senders[BENCH_PARALLEL_MAX];
};

/*
 * Automatic compaction leaves history 5/8 of the free room, so most of that stays the
 * users'. Without it, runs add up, but only to a ceiling.
 */
uint64_t bench_room(const struct paxos_result *state)
{
	const uint64_t taken = state->info.automatic ? state->info.live : state->info.used;
	const uint64_t ceiling = state->info.limit / 3 * 2;
	uint64_t room;

	if (taken >= ceiling)
		return 0;
	room = MIN((state->info.limit - taken) / 8, ceiling - taken);
	return MIN(room, ROOM_MAX);
}

static void name_key(const struct bench *bench, uint8_t number, char key[BENCH_KEY_SIZE])
{
	snprintf(key, BENCH_KEY_SIZE, "%s%u", bench->prefix, number);
}

static struct paxos_item put_of(const struct bench *bench, const char *key)
{
	return paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(key), bench->value, bench->lease);
}

int bench_seed(struct bench *bench)
{
	char key[BENCH_KEY_SIZE];
	struct paxos_item put;

	name_key(bench, 0, key);
	put = put_of(bench, key);
	return store_txn(&bench->store, &put, 1);
}

static void note_error(struct load *load, int error, const char *text)
{
	if (load->error || !error)
		return;
	load->error = error;
	snprintf(load->text, sizeof(load->text), "%s", text);
}

static struct paxos_call *submit(struct load *load, const struct paxos_request *request,
				 paxos_callback callback, void *context)
{
	struct paxos_call *call = paxos_submit(load->bench->store.client, request, callback,
					       context);

	if (!call)
		note_error(load, -ENOMEM, "out of memory");
	return call;
}

static void send_next(struct sender *sender);

static void answered(void *context, const struct paxos_result *result)
{
	struct sender *sender = context;
	struct load *load = sender->load;
	struct measurement *row = load->row;
	const uint64_t now = clock_ns(CLOCK_MONOTONIC);

	sender->found += result->n_pairs;
	if (result->partial)
		return;
	sender->call = NULL;
	note_error(load, result->error, result->text);
	if (!row->puts && !sender->found)
		note_error(load, -ENODATA, "its key was deleted, or its lease has ended");
	if (load->error)
		return;
	row->latencies[row->done++] = now - sender->sent;
	row->elapsed = now - load->began;
	if (load->started == row->most || interrupted)
		return;
	if (row->elapsed < load->bench->duration * NS_PER_MS)
		send_next(sender);
	else
		row->limit = "time";
}

static void send_next(struct sender *sender)
{
	struct load *load = sender->load;
	const struct paxos_item item = put_of(load->bench, sender->key);
	const struct paxos_request put = { .op = PAXOS_OP_TXN, .items = &item, .n_items = 1 };
	const struct paxos_request get = { .op = PAXOS_OP_GET, .key = item.key };

	load->started++;
	sender->found = 0;
	sender->sent = clock_ns(CLOCK_MONOTONIC);
	sender->call = submit(load, load->row->puts ? &put : &get, answered, sender);
}

static void kept(void *context, const struct paxos_result *result)
{
	struct load *load = context;

	load->keep = NULL;
	note_error(load, result->error, result->text);
}

static void check_room(void *context, const struct paxos_result *result)
{
	struct load *load = context;

	load->info = NULL;
	note_error(load, result->error, result->text);
	if (!bench_room(result))
		note_error(load, -ENOSPC, "stopped, because the store is now two thirds full");
}

/* Keep the lease, and notice if others fill the store. */
static void tick(struct load *load, uint64_t now)
{
	const struct paxos_request keep = { .op = PAXOS_OP_KEEP, .lease = load->bench->lease };
	const struct paxos_request info = { .op = PAXOS_OP_INFO };

	if (!load->keep && now - load->kept >= KEEP_MS * NS_PER_MS) {
		load->kept = now;
		load->keep = submit(load, &keep, kept, load);
	}
	if (!load->info && load->row->puts)
		load->info = submit(load, &info, check_room, load);
}

/* Returns the width of the line, which never shrinks. */
static int show_progress(const struct load *load, uint64_t now)
{
	const struct measurement *row = load->row;
	const uint64_t by_time = (now - load->began) / NS_PER_MS * 100 / load->bench->duration;
	const uint64_t percent = MAX(by_time, row->done * 100 / row->most);

	return fprintf(stderr, "%s, %u in flight: %3" PRIu64 " %%, %" PRIu64 " requests\r",
		       bench_operation(row), row->parallel, MIN(percent, 100), row->done) - 1;
}

static void run_load(struct load *load)
{
	const bool terminal = isatty(STDERR_FILENO);
	int width = terminal ? show_progress(load, load->began) : 0;
	uint64_t now, ticked = clock_ns(CLOCK_MONOTONIC);
	unsigned int i;

	load->began = ticked;
	load->kept = ticked;
	for (i = 0; i < load->row->parallel; i++)
		send_next(&load->senders[i]);
	while (load->row->done < load->started && !load->error && !interrupted) {
		paxos_client_dispatch(load->bench->store.client, TICK_MS);
		now = clock_ns(CLOCK_MONOTONIC);
		if (now - ticked < TICK_MS * NS_PER_MS)
			continue;
		ticked = now;
		tick(load, now);
		if (terminal)
			width = show_progress(load, now);
	}
	for (i = 0; i < load->row->parallel; i++)
		paxos_cancel(load->senders[i].call);
	paxos_cancel(load->keep);
	paxos_cancel(load->info);
	if (terminal)
		fprintf(stderr, "\r%*s\r", width, "");
}

static int ascending(const void *left, const void *right)
{
	const uint64_t *a = left, *b = right;

	return (*a > *b) - (*a < *b);
}

int bench_measure(struct bench *bench, struct measurement *row)
{
	const struct paxos_request keep = { .op = PAXOS_OP_KEEP, .lease = bench->lease };
	const int result = store_call(&bench->store, &keep);
	struct load load = { .bench = bench, .row = row };
	unsigned int i;

	if (result)
		return result;
	row->latencies = calloc(row->most, sizeof(*row->latencies));
	if (!row->latencies)
		return wrong(bench->store.arguments, "out of memory");
	for (i = 0; i < row->parallel; i++) {
		load.senders[i].load = &load;
		name_key(bench, row->puts ? i : 0, load.senders[i].key);
	}
	paxos_client_set_batch(bench->store.client, row->parallel > 1);
	run_load(&load);
	qsort(row->latencies, row->done, sizeof(*row->latencies), ascending);
	return interrupted ? EXIT_ERROR : store_complain(&bench->store, load.error, load.text);
}
