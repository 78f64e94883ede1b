/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_OFFLINE_UNIT_H
#define _PAXOSD_OFFLINE_UNIT_H

/*
 * Lets a command stop and start the agent whose state it changes. Under systemd, the agent of
 * /etc/paxos/NAME.conf is paxosd@NAME. Any other agent is the user's to stop and start: these
 * then do nothing, and the lock on the state directory keeps the command out.
 *
 * Those that return int give 0, or -1 after saying why.
 */

#include <stdbool.h>

/* Does systemd run the agent of agent.path? */
bool unit_exists(void);
int unit_stop(void);
/* Undo unit_stop(), if the agent ran. */
int unit_resume(void);
/* Start it, now and at every boot. */
int unit_enable(void);
/* The same, together with the unit for shared services. */
int unit_enable_failover(void);
int unit_disable(void);

#endif
