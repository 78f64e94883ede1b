// SPDX-License-Identifier: GPL-2.0
/* Virtual time. It passes only while a client waits, or a test lets it. */
#include <linux/minmax.h>
#include <unistd.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include "harness.h"

#define TIMERS		16
#define FOR_EVER_MS	600000

typeof(clock_gettime) __wrap_clock_gettime, __real_clock_gettime;
typeof(timerfd_create) __wrap_timerfd_create;
typeof(timerfd_settime) __wrap_timerfd_settime;
typeof(epoll_wait) __wrap_epoll_wait, __real_epoll_wait;
typeof(close) __wrap_close, __real_close;

/* An eventfd stands in for each. @fd 0: unused; @when 0: not set */
static struct timer {
	int fd;
	u64 when;
} timers[TIMERS];

time_t clock_epoch;

static struct timer *timer_of(int fd)
{
	unsigned int i;

	for (i = 0; i < TIMERS; i++)
		if (timers[i].fd == fd)
			return &timers[i];
	return NULL;
}

static void fire(struct timer *timer)
{
	if (!timer->when || timer->when > fake.now)
		return;
	timer->when = 0;
	eventfd_write(timer->fd, 1);
}

void clock_step(u64 until)
{
	u64 next = min(until, (fake.now / FAKE_TICK_MS + 1) * FAKE_TICK_MS);
	unsigned int i;

	for (i = 0; i < TIMERS; i++)
		if (timers[i].when)
			next = min(next, max(timers[i].when, fake.now));
	fake_tick(next);
	for (i = 0; i < TIMERS; i++)
		fire(&timers[i]);
}

int __wrap_clock_gettime(clockid_t clock, struct timespec *now)
{
	/* libFuzzer times itself by it. */
	if (clock == CLOCK_REALTIME && !clock_epoch)
		return __real_clock_gettime(clock, now);
	*now = (struct timespec){ fake.now / 1000, fake.now % 1000 * 1000000 };
	now->tv_sec += clock == CLOCK_REALTIME ? clock_epoch : 0;
	return 0;
}

int __wrap_timerfd_create(int clock, int flags)
{
	struct timer *timer = timer_of(0);

	assert_non_null(timer);
	timer->fd = eventfd(0, EFD_NONBLOCK);
	return timer->fd;
}

int __wrap_timerfd_settime(int fd, int flags, const struct itimerspec *at,
			   struct itimerspec *old)
{
	struct timer *timer = timer_of(fd);
	eventfd_t count;

	assert_int_equal(flags, TFD_TIMER_ABSTIME);
	eventfd_read(fd, &count);
	timer->when = at->it_value.tv_sec * 1000ULL + at->it_value.tv_nsec / 1000000;
	fire(timer);
	return 0;
}

int __wrap_close(int fd)
{
	struct timer *timer = timer_of(fd);

	if (timer)
		*timer = (struct timer){ 0, 0 };
	return __real_close(fd);
}

int __wrap_epoll_wait(int poll, struct epoll_event *events, int size, int timeout)
{
	const u64 until = fake.now + (timeout < 0 ? FOR_EVER_MS : timeout);
	int n;

	while (!(n = __real_epoll_wait(poll, events, size, 0)) && fake.now < until)
		clock_step(until);
	if (!n && timeout < 0)
		fail_msg("a client waits for ever");
	return n;
}
