/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_STANDBY_H
#define _PAXOSD_STANDBY_H

/*
 * While a member may not run, its agent pulls no record and takes no part in elections. It still
 * answers paxosctl, other agents and systemd, and writes its metrics.
 */

#include "common/control.h"
#include "lifecycle.h"

struct agent;

/* Both may be repeated. standby_enter() returns 0, or -1 after saying why. */
int standby_enter(struct agent *agent);
void standby_leave(struct agent *agent);
/* Has SIGTERM or SIGINT come? Then agent->stop is readable, too. */
bool standby_is_signalled(void);

/* Set what paxosctl status shows. @text: what the member waits for; NULL: no change. */
void standby_show(enum lifecycle_state state, const char *text);
void standby_report(struct control_lifecycle *report);

void *standby_run(void *agent);

#endif
