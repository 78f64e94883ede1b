/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MEMBER_CONTROL_DLM_H
#define _PAXOS_MEMBER_CONTROL_DLM_H

/*
 * How paxosctl asks paxos-dlm: as it asks paxosd (control.h), over the socket
 * CONTROL_DLM of the group. A struct control_request is answered by one struct
 * control_dlm and then one struct control_lockspace for each lockspace. Anybody
 * may ask.
 */

#include "member/control.h"

#define CONTROL_DLM	    "/dlm"
#define CONTROL_DLM_VERSION 1

enum {
	CONTROL_DLM_STATUS = 1,
};

enum control_lockspace_state {
	LOCKSPACE_ELSEWHERE,	/* only other hosts are in it */
	LOCKSPACE_RUNS,
	LOCKSPACE_JOINS,
	LOCKSPACE_LEAVES,
	LOCKSPACE_CHANGES,	/* all stop and start with new members */
	LOCKSPACE_STATES
};

/**
 * struct control_dlm - the answer, followed by @n lockspaces
 * @armed: losing the lease restarts this host
 * @lease: ms, of Lease
 * @cluster: Cluster
 * @why: what all lockspaces wait for, or ""
 */
struct control_dlm {
	uint32_t version;
	uint32_t n;
	uint32_t lease;
	uint8_t self;
	uint8_t armed;
	char cluster[65];
	char why[256];
};

/**
 * struct control_lockspace - one lockspace; of hosts, bit ID - 1 is set
 * @state: enum control_lockspace_state
 * @recovers: the kernel's DLM is not done yet with the last change
 * @members: who is in
 * @lost: who was in and died, until all go on without it
 * @waits: for whom it waits
 * @number: of the lockspace in the kernel
 * @generation: of its members: grows with each change
 * @since: ms since it began to wait
 * @why: what it waits for, after "waits", or ""
 */
struct control_lockspace {
	uint32_t version;
	uint8_t state;
	uint8_t recovers;
	uint32_t number;
	uint64_t members;
	uint64_t lost;
	uint64_t waits;
	uint64_t generation;
	uint64_t since;
	uint64_t changes;
	uint64_t recoveries;
	char name[65];
	char why[256];
};

/*
 * Ask the paxos-dlm of @group. Returns 0, or -1 with a sentence in @error. The
 * caller frees *lockspaces.
 */
int control_ask_dlm(uint32_t group, struct control_dlm *dlm,
		    struct control_lockspace **lockspaces, char *error,
		    size_t size);

#endif
