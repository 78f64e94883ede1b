/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_STANDBY_H
#define _PAXOSD_STANDBY_H

/*
 * While a member may not run, its agent pulls no record and takes no part in elections. It still
 * answers paxosctl, other agents and systemd, and writes its metrics.
 */

#include <stdbool.h>

/* Both may be repeated. standby_enter() returns 0, or -1 after saying why. */
int standby_enter(void);
void standby_leave(void);
/* Has SIGTERM or SIGINT come? Then process.stop is readable, too. */
bool standby_is_signalled(void);

void *standby_run(void *unused);

#endif
