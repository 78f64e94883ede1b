// SPDX-License-Identifier: GPL-2.0
#include "sync/catchup/rate.h"

#define NS_PER_MS	1000000ULL
#define RATE_IDLE	(64 << 20)	/* bytes a second, if the log does not grow */
/*
 * A byte of the log counts twice, as it is read and sent. So this is twice as
 * fast as the group writes.
 */
#define RATE_GAIN	4

void budget_refill(struct transfer_budget *budget, uint64_t rate, uint64_t now,
		   uint64_t logged)
{
	const uint64_t ms = (now - budget->refilled) / NS_PER_MS;
	int64_t most;

	if (!ms)
		return;
	if (!rate)
		rate = RATE_IDLE + RATE_GAIN * (logged - budget->logged) * 1000 / ms;
	most = rate / 10;
	budget->refilled += ms * NS_PER_MS;
	budget->logged = logged;
	budget->left += ms < 1000 ? (int64_t)(rate * ms / 1000) : most;
	if (budget->left > most)
		budget->left = most;
}
