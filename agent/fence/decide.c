// SPDX-License-Identifier: GPL-2.0
#include "fence/decide.h"

/*
 * Only an expired lease fences. By then a host with a watchdog has stopped for
 * certain, unless it is a virtual machine that is paused. Whoever sets a
 * FenceCommand or a Disk has such hosts, so then the watchdog proves nothing.
 */
enum fence_step fence_decide(const struct fence_look *look)
{
	const struct fence_host *host = look->host;

	if (look->returned)
		return FENCE_VOID;
	if (!look->ended)
		return FENCE_LIVES;
	if (look->suspended)
		return FENCE_HOLD;
	if (look->program == PROGRAM_OFF || (look->preempted && look->failed))
		return FENCE_VOID;
	if (look->program == PROGRAM_RUNS)
		return FENCE_AWAIT_PROGRAM;
	if (look->has_program)
		return look->program == PROGRAM_CLAIMED ? FENCE_RUN :
							  FENCE_CLAIM;
	if (host->disks)
		return look->preempted ? FENCE_VOID : FENCE_AWAIT_DISKS;
	return host->watchdog_ms && !host->program ? FENCE_VOID : FENCE_PERSON;
}
