/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FENCE_WATCHDOG_H
#define _PAXOS_FENCE_WATCHDOG_H

/* /dev/watchdogN, and what its driver guarantees. */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define WATCHDOG_DEVICE	"/dev/watchdog"	/* not /dev/watchdog0, which old drivers lack */

/**
 * struct watchdog - what is known of an open one
 * @driver: its identity, with _ for all but letters and digits
 * @earliest: it does not reset the host sooner after a feed, in ms
 * @latest: it has reset the host by then
 * @flaw: why it guarantees no reset, to follow "the watchdog"; or NULL
 */
struct watchdog {
	char driver[33];
	uint32_t earliest;
	uint32_t latest;
	const char *flaw;
};

/* False if there is no @device, and then @error says so. Does not start the watchdog. */
bool watchdog_exists(const char *device, char *error, size_t size);

/*
 * Returns a descriptor, or -1 with a sentence in @error. This starts the watchdog, and
 * some cannot be stopped: be ready to feed it.
 */
int watchdog_open(const char *device, char *error, size_t size);

/* Set a time-out near a third of @lease, in ms. This feeds the watchdog. */
void watchdog_set(int fd, uint32_t lease, struct watchdog *watchdog);

/* Close @fd so that the watchdog stops. */
void watchdog_stop(int fd);
/* Whether this one can be stopped; if so, it does not run until it is fed. */
bool watchdog_pause(int fd);

#endif
