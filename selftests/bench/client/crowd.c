// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include "crowd.h"
#include "timing.h"

static int poller = -1;

int crowd_next_server(const char *servers)
{
	static const char *next;
	char *end;
	int port = strtol(next ?: servers, &end, 10);

	if (*end == ':') {
		place_enter(port);
		port = strtol(end + 1, &end, 10);
	}
	next = *end == ',' ? end + 1 : NULL;
	return port;
}

void crowd_add(struct client *client, int fd)
{
	struct epoll_event event = { .events = EPOLLIN, .data.ptr = client };

	if (poller < 0)
		poller = epoll_create1(EPOLL_CLOEXEC);
	if (epoll_ctl(poller, EPOLL_CTL_ADD, fd, &event))
		fail("epoll: %s", strerror(errno));
}

void crowd_poll(const char *operation, void (*receive)(struct client *client))
{
	struct epoll_event events[64];
	int i, n = epoll_wait(poller, events, 64, PATIENCE_MS);

	if (!n)
		fail("%s: no reply for %d ms", operation, PATIENCE_MS);
	for (i = 0; i < n; i++)
		receive(events[i].data.ptr);
}

uint32_t crowd_draw(uint32_t n)
{
	static uint64_t state;

	state = state * 6364136223846793005ULL + 1442695040888963407ULL;
	return (state >> 32) % n;
}
