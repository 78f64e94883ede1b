/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_PAXOSD_REDIRECT_H
#define _SELFTESTS_PAXOSD_REDIRECT_H

#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>
#include "offline/first_config.h"

/* As `paxosd config ADDRESSES >PATH`. The fuzzers' stdout is not descriptor 1, so set both. */
static inline int redirect_config(const char *path, char *const addresses[], char *error,
				  size_t size)
{
	FILE *const stream = stdout;
	const int descriptor = dup(STDOUT_FILENO);
	int result;

	fflush(stream);
	stdout = fdopen(creat(path, 0644), "w");
	dup2(fileno(stdout), STDOUT_FILENO);
	result = first_config_print(addresses, error, size);
	fclose(stdout);
	dup2(descriptor, STDOUT_FILENO);
	close(descriptor);
	stdout = stream;
	return result;
}

#endif
