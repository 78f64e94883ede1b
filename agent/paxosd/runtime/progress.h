/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RUNTIME_PROGRESS_H
#define _PAXOSD_RUNTIME_PROGRESS_H

/*
 * Work that may take minutes with a large store. paxosctl and the metrics show it,
 * and it is logged every ten seconds. Any thread may call these functions, as
 * often as it likes: none of them waits for I/O.
 */

#include <stdint.h>
#include "member/control.h"

enum work {
	WORK_COPY_LOG,
	WORK_COPY_SNAPSHOT,
	WORK_VERIFY_SNAPSHOT,
	WORK_LOAD_SNAPSHOT,
	WORK_APPLY_LOG,
	WORK_WRITE_SNAPSHOT,
	WORKS
};

/* The first step begins @work. A @total below @done counts as unknown. */
void progress_step(enum work work, uint64_t done, uint64_t total);
void progress_end(enum work work);
/* All that has begun and not ended. */
void progress_list(struct control_progress *list);

#endif
