/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_HEALTH_LOSS_H
#define _PAXOSD_HEALTH_LOSS_H

/* Packet loss on one link in one direction, from the numbers of the last 100 heartbeats. */

#include <stdbool.h>
#include <stdint.h>

/**
 * struct loss - all zero at first
 * @life, @count: of the newest heartbeat
 * @missing: bit n: number @count - n has not arrived
 * @lossy: there have been many separate losses. One outage, however long, is not that
 */
struct loss {
	uint64_t life, count;
	uint64_t missing[2];
	bool lossy;
};

void loss_hear(struct loss *loss, uint64_t life, uint64_t count);
unsigned int loss_percent(const struct loss *loss);

#endif
