// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <linux/watchdog.h>
#include "common/fence_host.h"
#include "dlm/fence/watchdog.h"

static int fail(int fd, int result)
{
	watchdog_stop(fd);
	return result;
}

int watchdog_set(int fd, uint32_t timeout)
{
	int seconds = timeout / 1000;

	/* some drivers have a fixed time-out, or take another one than this */
	if (ioctl(fd, WDIOC_SETTIMEOUT, &seconds) && errno != EOPNOTSUPP &&
	    errno != EINVAL && errno != ENOTTY)
		return -errno;
	if (ioctl(fd, WDIOC_GETTIMEOUT, &seconds) || seconds < 1)
		return 0;
	return seconds * 1000;
}

int watchdog_open(const char *device, uint32_t lease, uint32_t *timeout,
		  char *error, size_t size)
{
	struct fence_times times;
	int fd, taken;

	/* not /dev/watchdog0, which old drivers lack */
	if (!device)
		device = "/dev/watchdog";
	fd = open(device, O_WRONLY | O_CLOEXEC);
	if (fd < 0) {
		const int code = errno;

		if (code == ENOENT || code == ENODEV || code == ENXIO)
			snprintf(error, size, "there is no watchdog %s: load its driver (modprobe softdog, if the machine has none)",
				 device);
		else if (code == EBUSY)
			snprintf(error, size, "%s is in use: turn off what else feeds it, such as RuntimeWatchdogSec= in /etc/systemd/system.conf, or name another one with Watchdog =",
				 device);
		else
			snprintf(error, size, "%s: %s", device, strerror(code));
		return code == ENOENT || code == ENXIO ? -ENODEV : -code;
	}
	fence_times(&times, lease, 0);
	taken = watchdog_set(fd, times.watchdog);
	if (taken < 0) {
		snprintf(error, size, "%s rejects a time-out of %u s: %s",
			 device, times.watchdog / 1000, strerror(-taken));
		return fail(fd, taken);
	}
	if (!taken) {
		snprintf(error, size, "%s does not report its time-out, so no lease is known to be safe: name another one with Watchdog =",
			 device);
		return fail(fd, -EINVAL);
	}
	*timeout = taken;
	if (!fence_fits(lease, *timeout, device, error, size))
		return fail(fd, -EINVAL);
	return fd;
}

bool watchdog_pause(int fd)
{
	int option = WDIOS_DISABLECARD;

	/* old drivers know only the magic character */
	return !ioctl(fd, WDIOC_SETOPTIONS, &option) || errno != EBUSY;
}

void watchdog_stop(int fd)
{
	watchdog_pause(fd);
	/* the magic character: this close is meant */
	if (write(fd, "V", 1) < 0)
		errno = 0;
	close(fd);
}
