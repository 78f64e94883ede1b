// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <sys/epoll.h>
#include <unistd.h>
#include "runtime/pollset.h"

void pollset_reset(struct pollset *set)
{
	if (set->open)
		close(set->epoll);
	set->open = false;
}

static bool is_current(const struct pollset *set, const struct pollfd *events,
		       unsigned int n)
{
	unsigned int i;

	if (!set->open || set->n != n)
		return false;
	for (i = 0; i < n; i++)
		if (set->fds[i] != events[i].fd)
			return false;
	return true;
}

static int renew(struct pollset *set, const struct pollfd *events, unsigned int n)
{
	struct epoll_event event = { .events = EPOLLIN };
	unsigned int i;

	pollset_reset(set);
	set->epoll = epoll_create1(EPOLL_CLOEXEC);
	if (set->epoll < 0)
		return -1;
	set->open = true;
	set->n = n;
	for (i = 0; i < n; i++) {
		set->fds[i] = events[i].fd;
		event.data.u32 = i;
		if (events[i].fd >= 0 &&
		    epoll_ctl(set->epoll, EPOLL_CTL_ADD, events[i].fd, &event)) {
			pollset_reset(set);
			return -1;
		}
	}
	return 0;
}

int pollset_wait(struct pollset *set, struct pollfd *events, unsigned int n, int ms)
{
	struct epoll_event ready[POLLSET_MAX];
	unsigned int i;
	int count;

	/* poll() needs neither a descriptor nor memory. */
	if (!is_current(set, events, n) && renew(set, events, n))
		return poll(events, n, ms);
	count = epoll_wait(set->epoll, ready, n, ms);
	/* Unlike poll(), it fails after SIGCONT instead of telling what has come. */
	if (count < 0 && errno == EINTR)
		return poll(events, n, 0);
	for (i = 0; i < n; i++)
		events[i].revents = 0;
	for (i = 0; (int)i < count; i++)
		events[ready[i].data.u32].revents = ready[i].events;
	return count;
}
