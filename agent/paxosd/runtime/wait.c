// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include "runtime/process.h"
#include "runtime/wait.h"

#define RETRY_MS 250

bool agent_wait(struct pollfd *events, unsigned int n, int ms)
{
	struct pollfd all[1 + WAIT_MAX];
	unsigned int i;
	int ready;

	all[0] = (struct pollfd){ .fd = process.stop, .events = POLLIN };
	for (i = 0; i < n; i++)
		all[1 + i] = (struct pollfd){ .fd = events[i].fd, .events = events[i].events };
	do
		ready = poll(all, 1 + n, ms);
	while (ready < 0 && errno == EINTR);
	if (ready < 0)
		poll(all, 1, ms < 0 || ms > RETRY_MS ? RETRY_MS : ms);
	for (i = 0; i < n; i++)
		events[i].revents = all[1 + i].revents;
	return all[0].revents;
}
