/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_OFFLINE_FIRST_ENTRY_H
#define _PAXOSD_OFFLINE_FIRST_ENTRY_H

/* The entry of the store that makes a new history inert: "New histories" in ../README.md. */

#include <stdint.h>
#include <linux/paxos.h>
#include "base/address.h"

/* @agents: by id, with the family 0 where there is none. */
struct predecessor {
	uint8_t cluster[PAXOS_CLUSTER_SIZE];
	union address agents[PAXOS_NL_MEMBERS_MAX + 1];
};

/* @kind: the value of PAXOS_KEYS_START. Returns the length of the entry, which is in *@bytes. */
uint32_t first_entry(const char *kind, const struct predecessor *predecessors, unsigned int n,
		     const void **bytes);

#endif
