/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_CONTROL_USAGE_H
#define _PAXOSD_CONTROL_USAGE_H

/* This host's busiest writer, and the user or gateway closest to a limit. For the capacity thread. */

#include "lib/paxosclient.h"

/* @store has just reported that it holds @used of @limit bytes. */
void usage_measure(struct paxos_client *store, uint64_t used, uint64_t limit);
/* This host does not hold the store. */
void usage_clear(void);

#endif
