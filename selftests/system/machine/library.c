// SPDX-License-Identifier: GPL-2.0
/*
 * libmnl and libnl are shared libraries, whose calls the linker cannot redirect. So this
 * program defines what they import, under libc's names. It has no use for those itself.
 */

#include <errno.h>
#include <stddef.h>
#include <sys/syscall.h>
#include "schedule.h"

long syscall(long number, ...);

/* All of their arguments are integers or pointers, which travel in the same registers. */
#define FORWARD(name, outside)							\
	long __wrap_##name(long a, long b, long c, long d, long e, long f);	\
	long forward_##name(long a, long b, long c, long d, long e, long f) __asm__(#name); \
	long forward_##name(long a, long b, long c, long d, long e, long f)	\
	{									\
		if (this_task && this_task->process)				\
			return __wrap_##name(a, b, c, d, e, f);			\
		return outside;							\
	}
#define SOCKET_CALL(name) FORWARD(name, (errno = ENOSYS, -1))

SOCKET_CALL(bind)
SOCKET_CALL(getsockname)
SOCKET_CALL(getsockopt)
SOCKET_CALL(recvmsg)
SOCKET_CALL(sendmsg)
SOCKET_CALL(sendto)
SOCKET_CALL(setsockopt)
SOCKET_CALL(socket)
SOCKET_CALL(time)
FORWARD(close, syscall(SYS_close, a))
FORWARD(getpid, syscall(SYS_getpid))
