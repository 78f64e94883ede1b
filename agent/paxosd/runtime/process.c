// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>
#include "base/clock.h"
#include "runtime/ioprio.h"
#include "runtime/process.h"

struct process process;

#define NICE 10

uint64_t agent_now(void)
{
	return clock_ns(CLOCK_MONOTONIC);
}

int agent_fail_as(struct say_about about, const char *format, ...)
{
	const uint64_t one = 1;
	char text[PATH_MAX + 1024];
	va_list args;

	if (atomic_exchange(&process.has_failed, true))
		return -1;
	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	say_about(LOG_ERR, about, "%s", text);
	if (write(process.failed, &one, sizeof(one)) < 0)
		abort();
	return -1;
}

/* If one of these two fails, that costs the other threads some time, and nothing else. */
void agent_lower_io_priority(const char *name)
{
	if (syscall(SYS_ioprio_set, IOPRIO_WHO_PROCESS, syscall(SYS_gettid),
		    IOPRIO_PRIO_VALUE(IOPRIO_CLASS_BE, IOPRIO_NR_LEVELS - 1)) ||
	    pthread_setname_np(pthread_self(), name))
		errno = 0;
}

void agent_lower_priority(const char *name)
{
	if (setpriority(PRIO_PROCESS, syscall(SYS_gettid), NICE))
		errno = 0;
	agent_lower_io_priority(name);
}
