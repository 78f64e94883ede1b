// SPDX-License-Identifier: GPL-2.0
/* Waiting: poll, epoll, eventfd, timerfd and the clocks. */

#include <signal.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include "file.h"
#include "process.h"

#define EPOLL_MAX 80

LIBC(int, clock_gettime, clockid_t clock, struct timespec *time)
{
	const uint64_t now = clock == CLOCK_REALTIME ? host_wall_clock() :
			     clock == CLOCK_MONOTONIC_RAW ? clock_raw(this_host) : host_monotonic();

	*time = (struct timespec){ now / SECOND, now % SECOND };
	return 0;
}

LIBC(time_t, time, time_t *time)
{
	const time_t now = host_wall_clock() / SECOND;

	if (time)
		*time = now;
	return now;
}

LIBC(int, nanosleep, const struct timespec *duration, struct timespec *left)
{
	const uint64_t deadline = host_timeout(nanoseconds(duration));

	while (!deadline_passed(deadline))
		process_block(deadline);
	return 0;
}

LIBC(int, clock_nanosleep, clockid_t clock, int flags, const struct timespec *time,
     struct timespec *left)
{
	const uint64_t end = nanoseconds(time) + (flags & TIMER_ABSTIME ? 0 : host_monotonic());

	if (clock == CLOCK_REALTIME)
		fail("timers on the wall clock are not simulated");
	process_call();
	while (host_monotonic() < end)
		process_block(host_deadline(end));
	return 0;
}

static int poll_once(struct pollfd *events, nfds_t n, bool watch)
{
	struct open_file *file;
	int ready = 0;

	for (; n--; events++) {
		file = file_of(events->fd, NULL);
		events->revents = file ? file_poll(file, watch) & (events->events | POLLERR | POLLHUP) :
				  events->fd < 0 ? 0 : POLLNVAL;
		ready += !!events->revents;
	}
	return ready;
}

static int poll_for(struct pollfd *events, nfds_t n, uint64_t duration)
{
	const uint64_t deadline = host_timeout(duration);
	int ready;

	process_call();
	while (!(ready = poll_once(events, n, false)) && !deadline_passed(deadline)) {
		poll_once(events, n, true);
		process_block(deadline);
	}
	return ready;
}

LIBC(int, poll, struct pollfd *events, nfds_t n, int ms)
{
	return poll_for(events, n, ms < 0 ? FOREVER : ms * MILLISECOND);
}

/* Level-triggered. An interest pins its file, and lasts until that is closed. */
struct epoll {
	struct open_file file;
	unsigned int n;
	struct interest {
		struct open_file *file;
		int fd;
		bool spent;
		struct epoll_event event;
	} interests[EPOLL_MAX];
};

static uint32_t interest_poll(const struct interest *interest, bool watch)
{
	if (interest->spent || !interest->file->opens)
		return 0;
	return file_poll(interest->file, watch) & (interest->event.events | POLLERR | POLLHUP);
}

static void epoll_remove(struct epoll *epoll, unsigned int i)
{
	file_unpin(epoll->interests[i].file);
	epoll->interests[i] = epoll->interests[--epoll->n];
}

static short epoll_poll(struct open_file *file, bool watch)
{
	const struct epoll *epoll = (void *)file;
	unsigned int i;

	for (i = 0; i < epoll->n; i++)
		if (interest_poll(&epoll->interests[i], watch))
			return POLLIN;
	return 0;
}

static void epoll_close(struct open_file *file)
{
	struct epoll *epoll = (void *)file;

	while (epoll->n)
		epoll_remove(epoll, 0);
}

static const struct file_ops epoll_ops = { .poll = epoll_poll, .close = epoll_close };

LIBC(int, epoll_create1, int flags)
{
	return file_install(file_new(&epoll_ops, sizeof(struct epoll)), flags);
}

LIBC(int, epoll_ctl, int set, int operation, int fd, struct epoll_event *event)
{
	struct epoll *epoll = file_of(set, &epoll_ops);
	struct open_file *file = file_of(fd, NULL);
	unsigned int i;

	if (!epoll || !file)
		return libc_result(-EBADF);
	for (i = epoll->n; i--;)
		if (!epoll->interests[i].file->opens)
			epoll_remove(epoll, i);
	for (i = 0; i < epoll->n; i++)
		if (epoll->interests[i].file == file && epoll->interests[i].fd == fd)
			break;
	if ((i < epoll->n) == (operation == EPOLL_CTL_ADD))
		return libc_result(i < epoll->n ? -EEXIST : -ENOENT);
	if (operation == EPOLL_CTL_DEL) {
		epoll_remove(epoll, i);
		return 0;
	}
	if (i == EPOLL_MAX || event->events & EPOLLET)
		fail("this use of epoll is not simulated");
	file->pins += i == epoll->n;
	epoll->n += i == epoll->n;
	epoll->interests[i] = (struct interest){ file, fd, false, *event };
	waiters_wake(&epoll->file.waiters);
	return 0;
}

LIBC(int, epoll_wait, int set, struct epoll_event *events, int room, int ms)
{
	struct pollfd any = { .fd = set, .events = POLLIN };
	struct interest *interest;
	unsigned int i, first;
	struct epoll *epoll;
	uint32_t ready;
	int n = 0;

	if (!__wrap_poll(&any, 1, ms))
		return 0;
	epoll = file_of(set, &epoll_ops);
	if (!epoll)
		return libc_result(-EBADF);
	first = draw(epoll->n);
	for (i = 0; i < epoll->n && n < room; i++) {
		interest = &epoll->interests[(first + i) % epoll->n];
		ready = interest_poll(interest, false);
		if (!ready)
			continue;
		events[n++] = (struct epoll_event){ ready, interest->event.data };
		interest->spent = interest->event.events & EPOLLONESHOT;
	}
	return n;
}

/* An eventfd, or a timerfd. */
struct counter {
	struct open_file file;
	uint64_t count, period;
	struct alarm alarm;
};

static ssize_t counter_read(struct open_file *file, void *bytes, size_t size)
{
	struct counter *counter = (void *)file;

	if (!counter->count)
		return -EAGAIN;
	memcpy(bytes, &counter->count, sizeof(counter->count));
	counter->count = 0;
	return sizeof(counter->count);
}

static ssize_t counter_write(struct open_file *file, const void *bytes, size_t size)
{
	uint64_t more;

	memcpy(&more, bytes, sizeof(more));
	((struct counter *)file)->count += more;
	waiters_wake(&file->waiters);
	return sizeof(more);
}

static short counter_poll(struct open_file *file, bool watch)
{
	return POLLOUT | (((struct counter *)file)->count ? POLLIN : 0);
}

static void counter_close(struct open_file *file)
{
	alarm_cancel(&((struct counter *)file)->alarm);
}

static const struct file_ops counter_ops = {
	.read = counter_read,
	.write = counter_write,
	.poll = counter_poll,
	.close = counter_close,
};

LIBC(int, eventfd, unsigned int count, int flags)
{
	struct counter *counter = file_new(&counter_ops, sizeof(*counter));

	counter->count = count;
	return file_install(&counter->file, flags);
}

LIBC(int, eventfd_read, int fd, eventfd_t *count)
{
	return __wrap_read(fd, count, sizeof(*count)) < 0 ? -1 : 0;
}

LIBC(int, eventfd_write, int fd, eventfd_t count)
{
	return __wrap_write(fd, &count, sizeof(count)) < 0 ? -1 : 0;
}

static void timer_expires(struct alarm *alarm)
{
	struct counter *timer = PARENT(alarm, struct counter, alarm);

	timer->count++;
	if (timer->period)
		alarm_set(alarm, host_timeout(timer->period));
	waiters_wake(&timer->file.waiters);
}

LIBC(int, timerfd_create, int clock, int flags)
{
	if (clock == CLOCK_REALTIME)
		fail("timers on the wall clock are not simulated");
	return __wrap_eventfd(0, flags);
}

LIBC(int, timerfd_settime, int fd, int flags, const struct itimerspec *new, struct itimerspec *old)
{
	struct counter *timer = file_of(fd, &counter_ops);
	const uint64_t time = nanoseconds(&new->it_value);

	if (!timer)
		return libc_result(-EBADF);
	alarm_cancel(&timer->alarm);
	timer->count = 0;
	timer->period = nanoseconds(&new->it_interval);
	timer->alarm = (struct alarm){ .ring = timer_expires, .host = this_host };
	if (time)
		alarm_set(&timer->alarm,
			  flags & TFD_TIMER_ABSTIME ? host_deadline(time) : host_timeout(time));
	return 0;
}
