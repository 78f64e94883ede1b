/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_DLM_FENCE_WATCHDOG_H
#define _PAXOS_DLM_FENCE_WATCHDOG_H

/* /dev/watchdogN until the kernel feeds it, and after that. */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/*
 * Open @device (NULL: the first one there is) with a time-out that fits @lease.
 * *@timeout: the one that its driver has taken; both in ms. Returns a descriptor.
 * Otherwise @error has a sentence: -ENODEV: there is no watchdog; -EINVAL: it does
 * not fit; or another negative errno.
 */
int watchdog_open(const char *device, uint32_t lease, uint32_t *timeout,
		  char *error, size_t size);

/* Returns the time-out that the driver has taken; 0: unknown; or an error. */
int watchdog_set(int fd, uint32_t timeout);

/* Close @fd so that the watchdog stops. */
void watchdog_stop(int fd);
/* Whether this one can be stopped; if so, it does not run until it is fed. */
bool watchdog_pause(int fd);

#endif
