/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_FENCING_H
#define _PAXOSD_FENCING_H

/* Warnings and questions about fencing. They need no paxos-dlm on this host. */

#include "lib/paxosclient.h"
#include "member/netlink.h"

/**
 * struct fencing - what earlier looks found; begins as zeros
 * @slow: for how many more looks a slow lease is reported
 * @unfenced: in how many looks in a row a dead host was not fenced
 * @inert: the cluster may fence and start nothing
 */
struct fencing {
	unsigned int slow;
	unsigned int unfenced;
	bool inert;
};

/* Set @fencing->inert and its warnings. Call it before the next one; it returns the same. */
int fencing_measure_inert(struct fencing *fencing, struct paxos_client *store);
/* One look, every few seconds. Returns 0, or why the keys could not be read. */
int fencing_measure(struct fencing *fencing, struct netlink *kernel,
		    struct paxos_client *store, uint32_t group);
/*
 * Is a host with @id armed, or dead and not fenced yet? Another host with that id would be
 * taken for its reboot, and its locks released. 1, 0, or a negative errno.
 */
int fencing_holds(struct netlink *kernel, uint32_t group, uint8_t id);
/* Is this host armed, with or without a record in the store? */
bool fencing_is_armed(struct netlink *kernel, uint32_t group);
/* This host has no store, and so no lease. */
void fencing_clear(struct fencing *fencing);

#endif
