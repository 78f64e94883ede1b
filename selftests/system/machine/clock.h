/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_CLOCK_H
#define _SYSTEM_CLOCK_H

/*
 * A host's clocks. NTP slews the monotonic one, but not the raw one, and a hypervisor stops both.
 *
 * A deadline is FOREVER, a time of the world, or a time on one of these clocks with that clock's
 * tag. So use the functions here to compare one with the present.
 */

#include "schedule.h"

#define DEADLINE_MONOTONIC	(1ULL << 62)
#define DEADLINE_RAW		(1ULL << 61)
/* What fencing.md allows for, in parts per million. */
#define SLEW_MAX		100000
/* For clock_lost(): after a revert, anything may have happened. */
#define LOST_IN_REVERT		(3600 * SECOND)

/**
 * struct clock - the clocks of one host
 * @since: as world_now. They show @monotonic and @raw until then, and run from then on
 * @slew: of the monotonic one, in parts per million
 * @stops: the latest times that they stood still: showing what, and for how long
 */
struct clock {
	uint64_t since, monotonic, raw;
	int slew;
	struct clock_stop {
		uint64_t at, duration;
	} stops[16];
	unsigned int n_stops;
};

/* Both clocks show @time now. */
void clock_start(struct host *host, uint64_t time);
void clock_slew(struct host *host, int ppm);
/* Pause @host and its clocks. It must not be paused yet. */
void clock_freeze(struct host *host, uint64_t duration);
/* The clocks come from a snapshot, and have stood still since @when. */
void clock_revert(struct host *host, uint64_t when);
/*
 * For how long the clocks have stood still during the last @span that they counted, including
 * the rest of a pause in progress.
 */
uint64_t clock_lost(const struct host *host, uint64_t span);

uint64_t clock_monotonic(const struct host *host);
uint64_t clock_raw(const struct host *host);
/* Deadlines, @duration from now. */
uint64_t clock_timeout(const struct host *host, uint64_t duration);
uint64_t clock_raw_timeout(const struct host *host, uint64_t duration);
/* The world's time at @deadline, if the clocks of @host go on as they do now. */
uint64_t clock_when(const struct host *host, uint64_t deadline);

/* The rest is for this_host. */
#define host_monotonic()		clock_monotonic(this_host)
#define host_timeout(duration)		clock_timeout(this_host, duration)
#define host_raw_timeout(duration)	clock_raw_timeout(this_host, duration)

uint64_t host_wall_clock(void);
/* The deadline at which the monotonic clock shows @time. */
uint64_t host_deadline(uint64_t time);
/* By the deadline's own clock; 0 once it has passed. */
uint64_t deadline_left(uint64_t deadline);

static inline bool deadline_passed(uint64_t deadline)
{
	return !deadline_left(deadline);
}

#endif
