/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RUNTIME_SYSTEMD_H
#define _PAXOSD_RUNTIME_SYSTEMD_H

#include <stdint.h>
#include "member/config.h"

/*
 * What the agent tells systemd: see sd_notify(3). Nothing, unless it is
 * supervised.
 */

/* The member takes part: it is restored, attached and started. */
void systemd_ready(const struct config *config);
/* It reloads its configuration; systemd_ready() says that it has finished. */
void systemd_reloading(void);
/*
 * Alive, but waiting for other hosts, perhaps for ever. That counts as ready, or it would hold
 * up the boot and the services of other groups. @waits: what "This member" does, for people.
 */
void systemd_waits(const char *waits);
/* The agent is about to end. */
void systemd_stopping(void);

/**
 * struct systemd_watchdog - when to send signs of life
 * @period: ns between two of them, 0: systemd wants none
 * @due: when the next one is
 */
struct systemd_watchdog {
	uint64_t period;
	uint64_t due;
};

void systemd_watch(struct systemd_watchdog *watchdog, uint64_t now);
/* Send a sign of life if it is due. Returns ns until the next or UINT64_MAX. */
uint64_t systemd_beat(struct systemd_watchdog *watchdog, uint64_t now);

#endif
