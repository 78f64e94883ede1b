// SPDX-License-Identifier: GPL-2.0
/*
 * bench: plans measurements that a store in production can afford, and cleans up.
 *
 * All keys have one lease, and revoking it is the only deletion. So no other key can
 * be hit, and a put that is still in flight cannot bring a key back.
 */
#include <inttypes.h>
#include <sodium.h>
#include <stdlib.h>
#include <sys/param.h>
#include "bench.h"
#include "paxosctl/cli/interrupt.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"

#define DURATION_MAX_MS	60000
#define COUNT_MAX	1000000
#define FLIGHT_BYTES	(4U << 20)
#define OVERHEAD	128	/* what the store charges for a version, a key or a lease */
#define KEY_COST	(2 * OVERHEAD + BENCH_KEY_SIZE)	/* with its deletion */
#define LOG_BYTES	(256U << 20)	/* that a run may add to each member's log */
#define LOG_BLOCK	4096		/* a put that is written alone takes whole blocks */

const struct option_spec bench_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "size", 's', "SIZE", "size of a value: 100, 4K (default: 256)" },
	{ "parallel", 'p', "N", "requests in flight, up to 256 (default: 32)" },
	{ "count", 'n', "N", "request limit per row (default: 10000)" },
	{ "duration", 'd', "TIME", "time limit per row, up to 60s (default: 3s)" },
	OPTION_RESERVED,
	OPTION_END,
};

struct plan {
	bool puts, gets;
	uint32_t size, duration;
	uint64_t parallel, count;
	struct measurement rows[4];
	size_t n_rows;
};

static int read_plan(const struct arguments *arguments, struct plan *plan)
{
	const char *only = arguments->n_operands ? arguments->operands[0] : NULL;
	const char *duration = argument(arguments, "duration");
	const char *size = argument(arguments, "size");

	plan->puts = !only || !strcmp(only, "put");
	plan->gets = !only || !strcmp(only, "get");
	if (!plan->puts && !plan->gets)
		return wrong(arguments, "cannot measure '%s'; choose put or get", only);
	if (size && (!parse_size(size, &plan->size) || plan->size > PAXOS_KV_VALUE_MAX))
		return wrong(arguments, "--size must be from 0 to 1536K, not '%s'", size);
	if (duration &&
	    parse_time(arguments, "--duration", duration, 1, DURATION_MAX_MS, &plan->duration))
		return EXIT_ERROR;
	if (argument_number(arguments, "parallel", 1, BENCH_PARALLEL_MAX, &plan->parallel) ||
	    argument_number(arguments, "count", 1, COUNT_MAX, &plan->count))
		return EXIT_ERROR;
	return EXIT_FINE;
}

/* Leave most of the group's window and memory to others. */
static uint64_t parallel_allowed(const struct plan *plan, const struct group_state *state)
{
	const uint64_t bytes = MIN(FLIGHT_BYTES, state->numbers[PAXOS_A_BYTES] / 4);
	uint64_t parallel = MIN(plan->parallel, state->window / 4);

	parallel = MIN(parallel, bytes / (plan->size + OVERHEAD));
	return MAX(parallel, 1);
}

static void add_rows(struct plan *plan, bool puts, uint64_t most)
{
	struct measurement row = {
		.puts = puts,
		.parallel = 1,
		.most = most,
		.limit = most < plan->count ? "space" : "count",
	};

	plan->rows[plan->n_rows++] = row;
	row.parallel = MIN(plan->parallel, most);
	if (row.parallel > 1)
		plan->rows[plan->n_rows++] = row;
}

/* Every put takes room in the log, and in the store, where the old value becomes history. */
static int plan_rows(const struct arguments *arguments, struct plan *plan, uint64_t room,
		     bool durable)
{
	const uint64_t rows = plan->parallel > 1 ? 2 : 1;
	const uint64_t put = plan->size + OVERHEAD;
	const uint64_t fixed = OVERHEAD + put + plan->parallel * KEY_COST;
	const uint64_t each = rows * put;
	const uint64_t least = plan->puts ? fixed + each : fixed;
	const uint64_t logged = rows * roundup(put + KEY_COST, LOG_BLOCK);
	const uint64_t most = durable ? MIN(plan->count, LOG_BYTES / logged) : plan->count;

	if (room < least)
		return wrong(arguments,
			     "the store can spare %" PRIu64 " bytes, and this needs %" PRIu64
			     ". Lower --size or --parallel, or make room: see paxosctl kv status",
			     room, least);
	if (plan->puts)
		add_rows(plan, true, MIN(most, (room - fixed) / each));
	if (plan->gets)
		add_rows(plan, false, plan->count);
	return EXIT_FINE;
}

/* Without the barrier, a host that lags would plan with room that is gone. */
static int prepare(struct store *store, struct plan *plan, struct group_state *state)
{
	const int result = store_call(store, &(struct paxos_request){ .op = PAXOS_OP_BARRIER }) ?:
			   store_call(store, &(struct paxos_request){ .op = PAXOS_OP_INFO }) ?:
			   view_read(store->arguments, &store->group, state);

	if (result)
		return result;
	plan->parallel = parallel_allowed(plan, state);
	return plan_rows(store->arguments, plan, bench_room(store->result),
			 state->durability != PAXOS_NL_DURABILITY_MEMORY);
}

static int measure(struct bench *bench, struct measurement *row, struct group_state *state)
{
	const uint64_t ballot = state->ballot;
	const uint8_t leader = state->leader;
	const int result = bench_measure(bench, row) ?:
			   view_read(bench->store.arguments, &bench->store.group, state);

	if (state->leader == leader && state->ballot == ballot)
		row->leader = leader;
	return result;
}

static int remove_keys(struct bench *bench, int status)
{
	const struct paxos_request revoke = { .op = PAXOS_OP_REVOKE, .lease = bench->lease };
	const struct paxos_result *result = paxos_call(bench->store.client, &revoke);

	if (!result->error || result->error == -EKEYEXPIRED)
		return status;
	if (!status)
		status = store_complain(&bench->store, result->error, result->text);
	wrong(bench->store.arguments, "its keys in %s may remain until their lease of %d s ends",
	      bench->prefix, BENCH_LEASE_MS / 1000);
	return status;
}

static int run_plan(struct bench *bench, struct plan *plan, struct group_state *state)
{
	const struct paxos_request grant = { .op = PAXOS_OP_GRANT, .ttl = BENCH_LEASE_MS };
	size_t done = 0;
	int result;

	heed_interrupts();
	result = store_call(&bench->store, &grant);
	if (result)
		return result;
	bench->lease = bench->store.result->lease;
	result = bench_seed(bench);
	while (!result && done < plan->n_rows) {
		result = measure(bench, &plan->rows[done], state);
		done += !result;
	}
	/* First, because printing may block or raise SIGPIPE. */
	result = remove_keys(bench, result);
	if (done)
		bench_print(bench, state, plan->rows, done);
	return result;
}

/* The value is random so that no disk or tunnel compresses it. */
static void draw_data(struct bench *bench, uint32_t size)
{
	static char value[PAXOS_KV_VALUE_MAX];
	uint64_t id[2];

	randombytes_buf(id, sizeof(id));
	snprintf(bench->prefix, sizeof(bench->prefix), "bench/%016" PRIx64 "%016" PRIx64 "/",
		 id[0], id[1]);
	randombytes_buf(value, size);
	bench->value = (struct paxos_bytes){ value, size };
}

int run_bench(const struct arguments *arguments)
{
	struct plan plan = { .size = 256, .parallel = 32, .count = 10000, .duration = 3000 };
	struct bench bench = { 0 };
	struct group_state state;
	int result;
	size_t i;

	if (sodium_init() < 0)
		return wrong(arguments, "cannot initialize libsodium");
	if (read_plan(arguments, &plan) || store_open(arguments, &bench.store))
		return EXIT_ERROR;
	bench.duration = plan.duration;
	draw_data(&bench, plan.size);
	result = check_operation(&bench.store, &(struct operation){
		.what = PAXOS_KV_OPERATION_PUT, .key = bench.prefix,
	}) ?: prepare(&bench.store, &plan, &state) ?: run_plan(&bench, &plan, &state);
	for (i = 0; i < plan.n_rows; i++)
		free(plan.rows[i].latencies);
	store_close(&bench.store);
	if (interrupted)
		print_flush();
	die_if_interrupted();
	return result;
}
