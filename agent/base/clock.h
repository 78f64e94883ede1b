/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_CLOCK_H
#define _PAXOS_BASE_CLOCK_H

/* Callers name their clock: a lease must count the time asleep, and most timeouts must not. */

#include <stdint.h>
#include <time.h>

static inline uint64_t clock_ns(clockid_t clock)
{
	struct timespec now;

	clock_gettime(clock, &now);
	return now.tv_sec * 1000000000ULL + now.tv_nsec;
}

static inline uint64_t clock_us(clockid_t clock) { return clock_ns(clock) / 1000; }
static inline uint64_t clock_ms(clockid_t clock) { return clock_ns(clock) / 1000000; }
static inline time_t clock_s(clockid_t clock) { return clock_ns(clock) / 1000000000; }

#endif
