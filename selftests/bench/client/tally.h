/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _BENCH_TALLY_H
#define _BENCH_TALLY_H

#include "../bench.h"

#define TALLY_SAMPLES	(1 << 17)

/* The latest requests of a running client, in a file that load/meter.c reads meanwhile. */
struct tally {
	uint64_t _Atomic done;
	uint64_t ns[TALLY_SAMPLES];
};

struct tally *tally_map(const char *path);

#endif
