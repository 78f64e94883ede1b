/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_WATCHDOG_H
#define _SYSTEM_WATCHDOG_H

/* The timer behind a host's /dev/watchdog. Its driver is kernel/watchdog.c. */

#include "host.h"

#define WATCHDOG_RESET "its watchdog"

/**
 * struct watchdog_model - what the hosts of a life have
 * @identity: of the driver; NULL: they have no watchdog
 * @passes: how often the time-out passes before the reset
 * @independent: it runs on while its host is paused: it is hardware, in a real machine
 * @nowayout: once it is started, it cannot be stopped
 */
extern struct watchdog_model {
	const char *identity;
	unsigned int passes;
	bool independent, nowayout;
} watchdog_model;

/* The hosts are virtual machines. */
extern bool hosts_are_virtual;

/* For an independent one of this_host. Any other is a timer in the host's memory. 0 stops it. */
void watchdog_timer_set(uint64_t duration);

#endif
