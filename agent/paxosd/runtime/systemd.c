// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>
#include "base/clock.h"
#include "runtime/systemd.h"

void systemd_ready(const struct config *config)
{
	sd_notifyf(0, "READY=1\nSTATUS=member %u of group %u takes part",
		   config->self, config->group);
}

void systemd_waits(const char *waits)
{
	sd_notifyf(0, "READY=1\nSTATUS=This member %s\nWATCHDOG=1", waits);
}

void systemd_reloading(void)
{
	/* This tells systemd which reload is answered. */
	sd_notifyf(0, "RELOADING=1\nMONOTONIC_USEC=%" PRIu64, clock_us(CLOCK_MONOTONIC));
}

void systemd_stopping(void)
{
	sd_notify(0, "STOPPING=1");
}

void systemd_watch(struct systemd_watchdog *watchdog, uint64_t now)
{
	uint64_t limit = 0;

	/* Three signs of life fit into the limit, so two may be late. */
	if (sd_watchdog_enabled(0, &limit) > 0)
		watchdog->period = limit * 1000 / 3;
	watchdog->due = now;
}

/*
 * Like sd_notify(3), which waits if systemd does not read. While systemd waits
 * for a disk, the others would not hear this member.
 */
static void sign(void)
{
	static const char state[] = "WATCHDOG=1";
	const char *path = getenv("NOTIFY_SOCKET");
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	const size_t length = path ? strlen(path) : 0;
	int fd;

	if (!length || length > sizeof(address.sun_path))
		return;
	memcpy(address.sun_path, path, length);
	if (*path == '@')
		address.sun_path[0] = '\0';
	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0)
		return;
	sendto(fd, state, strlen(state), MSG_NOSIGNAL,
	       (const struct sockaddr *)&address,
	       offsetof(struct sockaddr_un, sun_path) + length);
	close(fd);
}

uint64_t systemd_beat(struct systemd_watchdog *watchdog, uint64_t now)
{
	if (!watchdog->period)
		return UINT64_MAX;
	if (now >= watchdog->due) {
		sign();
		watchdog->due = now + watchdog->period;
	}
	return watchdog->due - now;
}
