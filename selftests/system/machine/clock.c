// SPDX-License-Identifier: GPL-2.0
#include <sys/param.h>
#include "host.h"

#define EPOCH		(1800000000 * SECOND)
#define MILLION		1000000
#define TAGS		(DEADLINE_MONOTONIC | DEADLINE_RAW)
/* No life lasts until then. */
#define TIME_MAX	(1ULL << 53)

static uint64_t clock_elapsed(const struct clock *clock, uint64_t now)
{
	return now > clock->since ? now - clock->since : 0;
}

static uint64_t clock_slewed(const struct clock *clock, uint64_t duration)
{
	return duration / MILLION * (MILLION + clock->slew) +
	       duration % MILLION * (MILLION + clock->slew) / MILLION;
}

/* The shortest duration of which clock_slewed() makes @counted. */
static uint64_t clock_unslewed(const struct clock *clock, uint64_t counted)
{
	const uint64_t rate = MILLION + clock->slew;

	return counted / rate * MILLION + howmany(counted % rate * MILLION, rate);
}

uint64_t clock_monotonic(const struct host *host)
{
	const struct clock *clock = &host->clock;

	return clock->monotonic + clock_slewed(clock, clock_elapsed(clock, world_now));
}

uint64_t clock_raw(const struct host *host)
{
	return host->clock.raw + clock_elapsed(&host->clock, world_now);
}

/* Count the time up to @now, so that the rate can change. */
static void clock_settle(struct clock *clock, uint64_t now)
{
	const uint64_t elapsed = clock_elapsed(clock, now);

	clock->monotonic += clock_slewed(clock, elapsed);
	clock->raw += elapsed;
	clock->since += elapsed;
}

static void clock_note_stop(struct clock *clock, uint64_t duration)
{
	clock->stops[clock->n_stops++ % COUNT(clock->stops)] =
		(struct clock_stop){ clock->monotonic, duration };
}

void clock_start(struct host *host, uint64_t time)
{
	host->clock = (struct clock){ world_now, time, time, host->clock.slew };
}

void clock_slew(struct host *host, int ppm)
{
	clock_settle(&host->clock, world_now);
	host->clock.slew = ppm;
	alarms_retime(host);
}

void clock_freeze(struct host *host, uint64_t duration)
{
	clock_settle(&host->clock, world_now);
	clock_note_stop(&host->clock, duration);
	host->clock.since = world_now + duration;
	host->paused_until = world_now + duration;
	alarms_retime(host);
}

void clock_revert(struct host *host, uint64_t when)
{
	clock_settle(&host->clock, when);
	clock_note_stop(&host->clock, LOST_IN_REVERT);
	host->clock.since = world_now;
}

uint64_t clock_lost(const struct host *host, uint64_t span)
{
	const struct clock *clock = &host->clock;
	uint64_t lost = 0;
	unsigned int i;

	for (i = 0; i < MIN(clock->n_stops, COUNT(clock->stops)); i++)
		if (clock->stops[i].at + span >= clock_monotonic(host))
			lost += clock->stops[i].duration;
	return lost;
}

uint64_t clock_timeout(const struct host *host, uint64_t duration)
{
	return duration >= TIME_MAX ? FOREVER : (clock_monotonic(host) + duration) | DEADLINE_MONOTONIC;
}

uint64_t clock_raw_timeout(const struct host *host, uint64_t duration)
{
	return duration >= TIME_MAX ? FOREVER : (clock_raw(host) + duration) | DEADLINE_RAW;
}

uint64_t clock_when(const struct host *host, uint64_t deadline)
{
	const uint64_t time = deadline & ~TAGS;
	const struct clock *clock;

	if (deadline == FOREVER || deadline == time)
		return deadline;
	clock = &host->clock;
	if (deadline & DEADLINE_RAW)
		return time > clock->raw ? clock->since + (time - clock->raw) : 0;
	return time > clock->monotonic ? clock->since + clock_unslewed(clock, time - clock->monotonic) : 0;
}

/* As on a guest whose time is set when it resumes. */
uint64_t host_wall_clock(void)
{
	return EPOCH + world_now + this_host->clock_offset;
}

uint64_t host_deadline(uint64_t time)
{
	return time >= TIME_MAX ? FOREVER : time | DEADLINE_MONOTONIC;
}

uint64_t deadline_left(uint64_t deadline)
{
	const uint64_t time = deadline & ~TAGS;
	uint64_t now;

	if (deadline == FOREVER)
		return FOREVER;
	now = deadline == time ? world_now : deadline & DEADLINE_RAW ? clock_raw(this_host) : host_monotonic();
	return time > now ? time - now : 0;
}
