/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_FIRST_CONFIG_H
#define _PAXOSD_FIRST_CONFIG_H

#include <stdbool.h>
#include <stddef.h>

/*
 * Write the configuration of a new cluster to @path, with a key and an id of its own.
 * Its members are at @addresses, which end with a NULL; one of them is this host's.
 * 0, or -1 with the reason in @error; then there is no new file.
 */
int first_config_write(const char *path, char *const addresses[], bool encrypt,
		       char *error, size_t size);
/* The same on standard output and without Self, on any machine. */
int first_config_print(char *const addresses[], char *error, size_t size);

#endif
