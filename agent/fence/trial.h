/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FENCE_TRIAL_H
#define _PAXOS_FENCE_TRIAL_H

/*
 * paxos-dlm --test-watchdog. Firmware or a jumper can disable the reset without the driver
 * knowing, so only a trial shows that it works. The result is kept for each driver.
 */

#include "fence/watchdog.h"

enum trial_result {
	TRIAL_NONE,
	TRIAL_PASSED,
	TRIAL_FAILED,
};

/* Let the watchdog reset this host. Returns only if it does not, having said why. */
void trial_run(const char *device, uint32_t lease);

/* *@lasted: how long the host ran after the last feed, in ms */
enum trial_result trial_result(const struct watchdog *watchdog, uint32_t *lasted);

#endif
