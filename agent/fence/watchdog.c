// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <linux/watchdog.h>
#include "fence/watchdog.h"

#define TRIES 16	/* longer time-outs, for drivers with a minimum */

/**
 * struct driver - how one turns a time-out into a reset, by its source in Linux 6.12
 * @identity: in struct watchdog_info
 * @passes: how often the time-out may pass before the reset
 * @tick_ms: by how much its counter may be off
 * @action: a file that says "none" if the driver does not reset
 *
 * Counters that run up to a tenth slow need no allowance here: the kernel makes one for
 * NTP, which does not slew them.
 */
struct driver {
	const char *identity;
	unsigned int passes;
	unsigned int tick_ms;
	const char *action;
};

static const struct driver drivers[] = {
	{ "Software Watchdog", .passes = 1 },
	{ "i6300ESB timer", .passes = 1 },	/* two stages, each set to half */
	{ "sp805-wdt", .passes = 1 },		/* the same */
	{ "SP5100 TCO timer", .passes = 1 },
	{ "HPE iLO2+ HW Watchdog Timer", .passes = 1 },
	{ "xen_wdt", .passes = 1 },
	{ "IPMI", .passes = 1, .action = "/sys/module/ipmi_watchdog/parameters/action" },
	/* It resets at the second expiry, which the driver allows for only in version 1. */
	{ "iTCO_wdt", .passes = 2, .tick_ms = 600 },
	/*
	 * Two stages are common, and a driver need not halve them: sbsa_gwdt does not with
	 * action=1, and wdat_wdt drives whatever timer the firmware describes.
	 */
	{ NULL, .passes = 2 },
};

static const struct driver *driver_find(const char *identity)
{
	const struct driver *driver = drivers;

	while (driver->identity && strcmp(driver->identity, identity))
		driver++;
	return driver;
}

static bool driver_is_idle(const struct driver *driver)
{
	FILE *file = driver->action ? fopen(driver->action, "re") : NULL;
	char action[5] = "";

	if (!file)
		return false;
	if (!fgets(action, sizeof(action), file))
		*action = '\0';
	fclose(file);
	return !strcmp(action, "none");
}

static void explain(const char *device, char *error, size_t size)
{
	if (errno == ENOENT || errno == ENODEV || errno == ENXIO)
		snprintf(error, size, "there is no watchdog %s: load its driver (modprobe softdog, if the machine has none)",
			 device);
	else if (errno == EBUSY)
		snprintf(error, size, "%s is in use: turn off what feeds it, such as RuntimeWatchdogSec= in /etc/systemd/system.conf, or name another one with Watchdog =",
			 device);
	else
		snprintf(error, size, "%s: %m", device);
}

bool watchdog_exists(const char *device, char *error, size_t size)
{
	if (!access(device, F_OK))
		return true;
	explain(device, error, size);
	return false;
}

int watchdog_open(const char *device, char *error, size_t size)
{
	const int fd = open(device, O_WRONLY | O_CLOEXEC);

	if (fd < 0)
		explain(device, error, size);
	return fd;
}

/* Returns the one that the driver has now, which may be fixed or rounded; 0: unknown. */
static int set_timeout(int fd, int least)
{
	int seconds, i, none = 0;

	/* A pretimeout may panic the host long before the time-out. */
	ioctl(fd, WDIOC_SETPRETIMEOUT, &none);
	for (i = 0; i < TRIES; i++) {
		seconds = least + i;
		if (!ioctl(fd, WDIOC_SETTIMEOUT, &seconds) || errno != EINVAL)
			break;
	}
	return ioctl(fd, WDIOC_GETTIMEOUT, &seconds) || seconds < 0 ? 0 : seconds;
}

void watchdog_set(int fd, uint32_t lease, struct watchdog *watchdog)
{
	struct watchdog_info about = { .options = 0 };
	const struct driver *driver;
	uint32_t timeout;
	char *at;

	if (ioctl(fd, WDIOC_GETSUPPORT, &about))
		strcpy((char *)about.identity, "unknown");
	*watchdog = (struct watchdog){ .flaw = NULL };
	memcpy(watchdog->driver, about.identity, sizeof(about.identity));
	driver = driver_find(watchdog->driver);
	for (at = watchdog->driver; *at; at++)
		if (!isalnum((unsigned char)*at))
			*at = '_';

	timeout = set_timeout(fd, (lease / 3 / driver->passes + 999) / 1000) * 1000U;
	if (timeout) {
		watchdog->earliest = timeout - driver->tick_ms;
		watchdog->latest = driver->passes * timeout + driver->tick_ms;
	}
	if (about.options & WDIOF_ALARMONLY)
		watchdog->flaw = "only raises an alarm";
	else if (driver_is_idle(driver))
		watchdog->flaw = "is loaded with action=none";
	else if (!timeout)
		watchdog->flaw = "does not report its time-out";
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
