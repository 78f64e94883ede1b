/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_REAP_H
#define _PAXOS_CONSUL_REAP_H

/*
 * Acts on what time has ended: sessions past their TTL, dead nodes, lock-delays, locks that have
 * outlived their session, and the nodes of clients that are long dead.
 * Every gateway does this, so any one is enough.
 */
void reap_start(void);
/* Sessions may have become overdue without a change. */
void reap_sessions(void);

#endif
