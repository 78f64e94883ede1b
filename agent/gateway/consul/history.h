/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_HISTORY_H
#define _PAXOS_CONSUL_HISTORY_H

/*
 * After a restore or a recovery, whatever is older than PAXOS_KEYS_START is inherited. Clients may
 * have seen later versions of it, and the end of its sessions.
 */

#include <stdbool.h>
#include <stdint.h>

/* Read that key. Call it before the mirror is read. For @when_settled, see history_settled(). */
void history_load(void (*when_settled)(void));

bool history_inherited(uint64_t revision);
/* The index that clients get for @revision: above all of the former cluster's. 0 stays 0. */
uint64_t history_index(uint64_t revision);
/* Have the holders of inherited sessions without a TTL had their time to notice? */
bool history_settled(void);

#endif
