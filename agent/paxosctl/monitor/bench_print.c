// SPDX-License-Identifier: GPL-2.0
/* bench: the results, as a table or as JSON. */
#include <inttypes.h>
#include "bench.h"
#include "paxosctl/cli/names.h"
#include "paxosctl/cli/view.h"

/* @least: with fewer samples, it would only repeat the maximum. */
static const struct percentile {
	const char *heading, *key;
	unsigned int permille, least;
} percentiles[] = {
	{ "P50", "p50_ns", 500, 1 },
	{ "P90", "p90_ns", 900, 10 },
	{ "P99", "p99_ns", 990, 100 },
	{ "P99.9", "p999_ns", 999, 1000 },
	{ "MAX", "max_ns", 1000, 1 },
};

#define PERCENTILES (sizeof(percentiles) / sizeof(*percentiles))

/* By nearest rank. */
static struct maybe latency(const struct measurement *row, const struct percentile *at)
{
	if (row->done < at->least)
		return (struct maybe){ false, 0 };
	return (struct maybe){ true, row->latencies[(row->done * at->permille - 1) / 1000] };
}

static double rate(const struct measurement *row)
{
	return row->done * 1e9 / (row->elapsed ?: 1);
}

static void row_json(const struct bench *bench, const struct group_state *state,
		     const struct measurement *row)
{
	size_t i;

	json_put_group(state->id);
	json_number("self", state->self);
	json_maybe("leader", unless_zero(row->leader));
	json_maybe_bool("leads", (struct maybe){ row->leader, row->leader == state->self });
	json_number("voters", view_voters(state));
	json_put_string("durability", name_durability(state->durability));
	json_put_string("operation", bench_operation(row));
	json_number("size", bench->value.length);
	json_number("parallel", row->parallel);
	json_number("requests", row->done);
	json_put_string("limit", row->limit);
	json_number("elapsed_ns", row->elapsed);
	json_decimal("per_second", rate(row));
	for (i = 0; i < PERCENTILES; i++)
		json_maybe(percentiles[i].key, latency(row, &percentiles[i]));
	json_end();
}

static void row_cells(struct table *table, const struct measurement *row)
{
	char text[DURATION_SIZE];
	struct maybe ns;
	size_t i;

	table_cell(table, "%s", bench_operation(row));
	table_cell(table, "%u", row->parallel);
	table_cell(table, "%" PRIu64, row->done);
	table_cell(table, "%.*f", rate(row) < 100 ? 1 : 0, rate(row));
	for (i = 0; i < PERCENTILES; i++) {
		ns = latency(row, &percentiles[i]);
		table_cell(table, "%s", ns.known ? print_duration(text, ns.value) : "-");
	}
	table_cell(table, "%s", row->limit);
}

static void print_role(const struct group_state *state, const struct measurement *rows, size_t n)
{
	uint8_t leader = rows[0].leader;
	size_t i;

	for (i = 1; i < n; i++)
		if (rows[i].leader != leader)
			leader = 0;
	if (!leader)
		print("the leader changed during the run");
	else if (leader == state->self)
		print("this host leads");
	else
		print("this host follows member %u", leader);
}

void bench_print(const struct bench *bench, const struct group_state *state,
		 const struct measurement *rows, size_t n)
{
	/* Only the first and the last column hold words. */
	struct table table = { .columns = PERCENTILES + 5, .right = (1 << (PERCENTILES + 4)) - 2 };
	size_t i;

	if (print_json) {
		for (i = 0; i < n; i++)
			row_json(bench, state, &rows[i]);
		return;
	}
	print("group %u: ", state->id);
	print_role(state, rows, n);
	print("; voters %u, %s, %zu-byte values\n", view_voters(state),
	      name_durability(state->durability), bench->value.length);
	table_titles(&table, "OP|PARALLEL|COUNT|RATE/S");
	for (i = 0; i < PERCENTILES; i++)
		table_cell(&table, "%s", percentiles[i].heading);
	table_cell(&table, "LIMIT");
	for (i = 0; i < n; i++)
		row_cells(&table, &rows[i]);
	table_print(&table, "");
}
