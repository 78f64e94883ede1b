// SPDX-License-Identifier: GPL-2.0
/*
 * Measures the whole guest while clients run. In virtual time, a busy nanosecond is an instruction.
 *
 * usage: bench-meter [-t] WARM-UP REQUESTS [TALLY...]
 *
 *   -t	switch tracing on while measuring
 *
 * Prints REQUESTS PER-SECOND INSTRUCTIONS PACKETS P50-NS P99-NS, the requests and P50-NS of each
 * TALLY (client/tally.h), and P99.9-NS. Instructions and packets are per request. Without a TALLY,
 * each second counts as a request.
 */
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "../client/tally.h"
#include "../client/timing.h"

static struct tally *tallies[BENCH_MEMBERS];
static int n_tallies;

struct reading {
	uint64_t ns, all, done[BENCH_MEMBERS];
	double idle, packets;
};

static uint64_t all_done(void)
{
	uint64_t n = 0;

	for (int i = 0; i < n_tallies; i++)
		n += tallies[i]->done;
	return n;
}

static void pass(uint64_t requests)
{
	const uint64_t goal = all_done() + requests, end = place_clock() + PATIENCE_MS * 1000000ULL;

	if (!n_tallies)
		sleep(requests);
	while (n_tallies && all_done() < goal) {
		if (place_clock() > end)
			fail("the clients have not finished in %d ms", PATIENCE_MS);
		usleep(10000);
	}
}

/* Of the lines that contain @name, add up the numbers that are @skipped after the colon. */
static double sum(const char *path, const char *name, int skipped)
{
	FILE *file = fopen(path, "re");
	char line[512], *at;
	double all = 0;

	if (!file)
		fail("cannot read %s", path);
	while (fgets(line, sizeof(line), file)) {
		at = strchr(line, ':');
		if (!at || !strstr(line, name))
			continue;
		at++;
		for (int i = 0; i <= skipped; i++)
			all += strtod(at, &at) * (i == skipped);
	}
	fclose(file);
	return all;
}

static void take(struct reading *reading)
{
	reading->idle = sum("/proc/timer_list", "_sleeptime", 0);
	reading->packets = sum("/proc/net/dev", " port", 1);
	for (int i = 0; i < n_tallies; i++)
		reading->done[i] = tallies[i]->done;
	reading->all = all_done();
	reading->ns = place_clock();
}

static void trace(const char *on)
{
	FILE *file = fopen("/sys/kernel/tracing/tracing_on", "we");

	if (!file || fputs(on, file) < 0 || fclose(file))
		fail("cannot switch tracing");
}

static void print_latencies(const struct reading *from, const struct reading *to)
{
	uint64_t *samples = place_alloc((to->all - from->all + 1) * sizeof(*samples));
	uint64_t medians[BENCH_MEMBERS] = { 0 };
	size_t n = 0;

	for (int i = 0; i < n_tallies; i++) {
		const size_t first = n;

		for (uint64_t at = from->done[i]; at < to->done[i]; at++)
			samples[n++] = tallies[i]->ns[at % TALLY_SAMPLES];
		samples_sort(samples + first, n - first);
		medians[i] = samples[(first + n) / 2];
	}
	samples_sort(samples, n);
	printf(" %.0f %.0f", (double)samples[n / 2], (double)samples[n * 99 / 100]);
	for (int i = 0; i < n_tallies; i++)
		printf(" %.0f %.0f", (double)(to->done[i] - from->done[i]), (double)medians[i]);
	printf(" %.0f", (double)samples[n * 999 / 1000]);
	free(samples);
}

int main(int argc, char **argv)
{
	const bool traces = argc > 1 && !strcmp(argv[1], "-t");
	struct reading from = { 0 }, to = { 0 };
	double ns, n;

	argv += traces;
	n_tallies = argc - traces - 3;
	if (n_tallies < 0 || n_tallies > BENCH_MEMBERS)
		fail("usage: bench-meter [-t] WARM-UP REQUESTS [TALLY...]");
	for (int i = 0; i < n_tallies; i++)
		tallies[i] = tally_map(argv[3 + i]);
	if (sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){ 99 }))
		fail("cannot get real-time priority");
	pass(atoi(argv[1]));
	take(&from);
	if (traces)
		trace("1");
	pass(atoi(argv[2]));
	if (traces)
		trace("0");
	take(&to);
	ns = to.ns - from.ns;
	n = n_tallies ? to.all - from.all : ns / 1e9;
	printf("%.0f %.1f %.0f %.3f", n, n * 1e9 / ns, (ns - (to.idle - from.idle)) / n,
	       (to.packets - from.packets) / n);
	print_latencies(&from, &to);
	putchar('\n');
	return 0;
}
