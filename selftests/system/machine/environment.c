// SPDX-License-Identifier: GPL-2.0
/* A process's environment, and its line to systemd. */

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include "process.h"
#include "tree.h"

LIBC(char *, getenv, const char *name)
{
	const size_t length = strlen(name);
	char **entry;

	for (entry = this_process->environment; *entry; entry++)
		if (!strncmp(*entry, name, length) && (*entry)[length] == '=')
			return *entry + length + 1;
	return NULL;
}

LIBC(char *, secure_getenv, const char *name)
{
	return __wrap_getenv(name);
}

LIBC(int, unsetenv, const char *name)
{
	const char *old = __wrap_getenv(name);
	char **from, **to = this_process->environment;

	for (from = to; *from; from++)
		if (*from + strlen(name) + 1 != old)
			*to++ = *from;
	*to = NULL;
	return 0;
}

LIBC(int, setenv, const char *name, const char *value, int overwrite)
{
	char **entry = this_process->environment;

	if (!overwrite && __wrap_getenv(name))
		return 0;
	__wrap_unsetenv(name);
	while (*entry)
		entry++;
	if (entry == this_process->environment + COUNT(this_process->environment) - 1)
		return libc_result(-ENOMEM);
	entry[1] = NULL;
	return asprintf(entry, "%s=%s", name, value) > 0 ? 0 : -1;
}

LIBC(int, putenv, char *text)
{
	char *value = strdupa(text);
	const char *name = strsep(&value, "=");

	return value ? __wrap_setenv(name, value, true) : __wrap_unsetenv(name);
}

/* Unless a scenario creates this, the administrator of life/ starts and stops the agents. */
LIBC(int, sd_booted, void)
{
	return !!tree_find(this_host, "/run/systemd/system");
}

LIBC(int, sd_watchdog_enabled, int unset, uint64_t *microseconds)
{
	const char *text = __wrap_getenv("WATCHDOG_USEC");

	if (text && microseconds)
		*microseconds = strtoull(text, NULL, 10);
	return !!text;
}

LIBC(int, sd_notify, int unset, const char *state)
{
	if (strstr(state, "READY=1")) {
		this_process->ready = true;
		waiters_wake(&this_process->changed);
	}
	if (this_process->notified)
		this_process->notified(this_process, state);
	return 1;
}

LIBC(int, sd_notifyf, int unset, const char *format, ...)
{
	char state[512];
	va_list args;

	va_start(args, format);
	vsnprintf(state, sizeof(state), format, args);
	va_end(args);
	return __wrap_sd_notify(unset, state);
}
