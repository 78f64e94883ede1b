/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FAILOVER_FLOATING_PROBE_H
#define _PAXOS_FAILOVER_FLOATING_PROBE_H

/*
 * Asks the network whether another machine has an address, with ARP probes (RFC 5227) or
 * duplicate address detection (RFC 4862). No function waits for an answer. Times are in ms.
 */

#include "floating.h"

enum floating_use {
	FLOATING_UNKNOWN,
	FLOATING_FREE,
	FLOATING_TAKEN,
};

/**
 * struct floating_probe - rounds of probes for one address; it begins as zeroes
 * @due: when floating_probe_step() has work
 * @sent: probes of this round. @fd is open on the interface @index unless this is 0
 * @why: who has taken the address, or why it cannot be probed yet; otherwise ""
 */
struct floating_probe {
	enum floating_use use;
	uint64_t due;
	unsigned int sent;
	int fd, index;
	char why[FLOATING_TEXT];
};

/* Read the answers to the last probe, and send the next. Call it once @due has come. */
void floating_probe_step(struct floating_probe *probe, const struct floating_spec *spec,
			 uint64_t now);
/* End the round, and consider the address free until the next. */
void floating_probe_rest(struct floating_probe *probe, uint64_t now);

#endif
