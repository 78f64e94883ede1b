/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_CATCHUP_RATE_H
#define _PAXOSD_CATCHUP_RATE_H

/* How much the serve thread may read and send. No sockets and no clocks here. */

#include <stdint.h>

/**
 * struct transfer_budget - a token bucket
 * @left: bytes that may be read and sent now; below 0 nothing may
 * @refilled: when it last grew, in ns
 * @logged: bytes that the log had been written by then
 */
struct transfer_budget {
	int64_t left;
	uint64_t refilled;
	uint64_t logged;
};

/* @rate: TransferRate; 0: it is not set, and follows the growth of the log. */
void budget_refill(struct transfer_budget *budget, uint64_t rate, uint64_t now,
		   uint64_t logged);

#endif
