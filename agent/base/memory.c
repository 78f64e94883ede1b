// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include "base/memory.h"
#include "base/say.h"

#ifndef PR_SET_IO_FLUSHER
#define PR_SET_IO_FLUSHER 57
#endif

/*
 * Pages that are touched later stay in memory, too, but only from then on: stacks are
 * larger than what is used of them, and under a memory limit no thread could start.
 */
void memory_stay(void)
{
	const struct rlimit none = { RLIM_INFINITY, RLIM_INFINITY };

	/*
	 * Sooner or later, khugepaged would replace the few pages that a thread uses
	 * with 2 MiB of locked memory. This fails only where it is filtered, and then
	 * costs nothing but that memory.
	 */
	prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0);
	if (setrlimit(RLIMIT_MEMLOCK, &none) || mlockall(MCL_CURRENT) ||
	    mlockall(MCL_FUTURE | MCL_ONFAULT) ||
	    prctl(PR_SET_IO_FLUSHER, 1, 0, 0, 0))
		say_warning("cannot lock its memory: %s. Writeback to a kernel subsystem of this group may then deadlock. Grant CAP_SYS_RESOURCE to prevent that",
			    strerror(errno));
}
