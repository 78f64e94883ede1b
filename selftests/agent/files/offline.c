// SPDX-License-Identifier: GPL-2.0
/* paxosd without a kernel, a clock or chance. Its errors go to trial_error. */
#include <errno.h>
#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include "base/say.h"
#include "member/netlink.h"
#include "sync/snapshot/advance.h"
#include "trial.h"

typeof(advance_clock) __wrap_advance_clock;
typeof(netlink_open) __wrap_netlink_open;
typeof(randombytes_buf) __wrap_randombytes_buf;
typeof(say_about) __wrap_say_about;

uint64_t __wrap_advance_clock(void)
{
	return 1800000000 * 1000000ULL;
}

int __wrap_netlink_open(struct netlink *netlink)
{
	memset(netlink, 0, sizeof(*netlink));
	return -ENOENT;
}

/* Salts: all differ, and the same input gets the same ones. */
void __wrap_randombytes_buf(void *const bytes, const size_t size)
{
	memset(bytes, 0, size);
	memcpy(bytes, &trial_salt, size < sizeof(trial_salt) ? size : sizeof(trial_salt));
	trial_salt++;
}

void __wrap_say_about(int level, struct say_about about, const char *format, ...)
{
	va_list args;

	(void)about;
	va_start(args, format);
	if (level <= LOG_ERR)
		vsnprintf(trial_error, sizeof(trial_error), format, args);
	va_end(args);
}
