/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_ARGUMENT_H
#define _PAXOS_BASE_ARGUMENT_H

#include <string.h>

/* Every user can read the arguments of a process. Wipe one; returns a copy that lasts. */
static inline const char *argument_hide(char *argument)
{
	const char *copy = strdup(argument);

	if (copy)
		explicit_bzero(argument, strlen(argument));
	return copy ?: argument;
}

#endif
