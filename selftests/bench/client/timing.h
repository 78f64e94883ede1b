/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _BENCH_TIMING_H
#define _BENCH_TIMING_H

#include "../bench.h"

#define WARM_UP_NS	400000000
#define PATIENCE_MS	120000

/* The latencies of one run's requests. They also go to the file $BENCH_TALLY: see tally.h. */
void timing_reset(void);
void timing_add(uint64_t ns);
/* Prints NAME MEDIAN-NS P99-NS PER-SECOND. The run took @ns, and a request counts for @units. */
void timing_print(const char *name, uint64_t ns, uint32_t units);
/* Prints NAME REQUESTS FAILED PER-SECOND, and the percentiles from 0 to 100 in ns. */
void timing_print_percentiles(const char *name, uint64_t ns, uint32_t failed);

#endif
