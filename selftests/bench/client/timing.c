// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include "tally.h"
#include "timing.h"

static uint64_t *samples;
static size_t n_samples, room;
static struct tally *tally;

void timing_reset(void)
{
	const char *path = getenv("BENCH_TALLY");

	if (path && !tally)
		tally = tally_map(path);
	n_samples = 0;
}

void timing_add(uint64_t ns)
{
	if (tally) {
		tally->ns[tally->done % TALLY_SAMPLES] = ns;
		tally->done++;
	}
	if (n_samples == room) {
		room = 2 * room + 4096;
		samples = reallocarray(samples, room, sizeof(*samples));
		if (!samples)
			fail("no memory for the samples");
	}
	samples[n_samples++] = ns;
}

void timing_print(const char *name, uint64_t ns, uint32_t units)
{
	if (!n_samples)
		fail("%s: there was nothing to do", name);
	samples_sort(samples, n_samples);
	printf("%s %llu %llu %.1f\n", name, (unsigned long long)samples[n_samples / 2],
	       (unsigned long long)samples[n_samples * 99 / 100], 1e9 * n_samples * units / ns);
}

void timing_print_percentiles(const char *name, uint64_t ns, uint32_t failed)
{
	int i;

	if (!n_samples)
		fail("%s: there was nothing to do", name);
	samples_sort(samples, n_samples);
	printf("%s %zu %u %.2f", name, n_samples, failed, 1e9 * (n_samples - failed) / ns);
	for (i = 0; i < 100; i++)
		printf(" %llu", (unsigned long long)samples[n_samples * i / 100]);
	printf(" %llu\n", (unsigned long long)samples[n_samples - 1]);
}
