/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RUNTIME_POLLSET_H
#define _PAXOSD_RUNTIME_POLLSET_H

/*
 * poll() for input on descriptors that seldom change. poll() itself joins and leaves
 * the wait queue of each descriptor in every call; an epoll stays on them.
 */

#include <poll.h>
#include <stdbool.h>

#define POLLSET_MAX	16

/**
 * struct pollset - begin with zeros
 * @open: @epoll exists, and watches the @n descriptors in @fds
 */
struct pollset {
	bool open;
	int epoll;
	unsigned int n;
	int fds[POLLSET_MAX];
};

/* As poll(), with POLLIN as the events of all, and @n at most POLLSET_MAX. */
int pollset_wait(struct pollset *set, struct pollfd *events, unsigned int n, int ms);
/*
 * Free the epoll; the next wait makes another. Call this also if a descriptor has
 * kept its number since the last wait, but may be another file.
 */
void pollset_reset(struct pollset *set);

#endif
