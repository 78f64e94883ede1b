/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_RESOURCE_RESET_H
#define _PAXOS_RESOURCE_RESET_H

#include <poll.h>
#include <stdio.h>
#include <sys/reboot.h>

/* Returns only if that is not allowed. reboot(2) comes second: it may wait for a dead disk. */
static inline void reset_host(void)
{
	FILE *trigger = fopen("/proc/sysrq-trigger", "we");

	poll(NULL, 0, 1000);	/* for the journal */
	if (trigger) {
		fputc('b', trigger);
		fclose(trigger);
	}
	reboot(RB_AUTOBOOT);
}

#endif
