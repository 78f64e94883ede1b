// SPDX-License-Identifier: GPL-2.0
/* The simulator's scheduler in real time, without the delays that it draws to find races. */

#include <errno.h>
#include <sys/prctl.h>
#include "machine/file.h"
#include "native.h"

/* Nothing interrupts a task, so input waits for up to this long. */
#define SLICE		(100 * MICROSECOND)
/* In Linux, cond_resched() costs next to nothing. So most calls do not read the clock. */
#define CALLS_UNTIMED	16

static int events;
/* @origin: the real monotonic clock at the world's time 0. */
static uint64_t origin, polled;

static uint64_t real_clock(clockid_t clock)
{
	struct timespec now;

	clock_gettime(clock, &now);
	return nanoseconds(&now);
}

uint64_t loop_now(void)
{
	world_now = real_clock(CLOCK_MONOTONIC) - origin;
	return world_now;
}

void loop_open(void)
{
	events = epoll_create1(0);
	if (events < 0 || prctl(PR_SET_TIMERSLACK, 1))
		fail("cannot make the event loop: %m");
	/* No kernel loads a module in its first second. */
	origin = real_clock(CLOCK_MONOTONIC) - SECOND;
	clock_start(HOST, loop_now());
	HOST->clock_offset = real_clock(CLOCK_REALTIME) - host_wall_clock();
}

void loop_watch(int fd, uint32_t wanted, struct waiters *waiters)
{
	struct epoll_event event = { .events = wanted | EPOLLET, .data.ptr = waiters };

	if (epoll_ctl(events, EPOLL_CTL_ADD, fd, &event))
		fail("epoll_ctl: %m");
}

void loop_wait(struct waiters *waiters)
{
	task_watch(waiters);
	task_block(FOREVER);
}

void loop_share(void)
{
	if (loop_now() - polled > SLICE)
		task_block(world_now);
}

static void loop_poll(uint64_t patience)
{
	const struct timespec limit = { patience / SECOND, patience % SECOND };
	struct epoll_event ready[64];
	int n = epoll_pwait2(events, ready, COUNT(ready), &limit, NULL);

	if (n < 0 && errno != EINTR)
		fail("epoll_pwait2: %m");
	polled = loop_now();
	while (n-- > 0)
		waiters_wake(ready[n].data.ptr);
}

DIVERT(bool, machine_await, uint64_t when)
{
	account_switch(ACCOUNT_OTHER);
	if (when <= world_now && world_now - polled <= SLICE)
		return true;
	CHARGED(ACCOUNT_MACHINE, loop_poll(when > world_now ? when - world_now : 0));
	return false;
}

DIVERT(void, cond_resched, void)
{
	static unsigned int calls;

	if (!(++calls % CALLS_UNTIMED))
		loop_share();
}

DIVERT(uint64_t, clock_monotonic, const struct host *host)
{
	return loop_now();
}

DIVERT(uint64_t, clock_raw, const struct host *host)
{
	return loop_now();
}

DIVERT(uint64_t, host_latency, const struct host *host)
{
	return 0;
}

/* Every delay is the mean one, and nothing happens that has a chance of one_in(). */
DIVERT(uint64_t, draw, uint64_t bound)
{
	return bound / 2;
}
