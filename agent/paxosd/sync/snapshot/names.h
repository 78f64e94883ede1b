/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_NAMES_H
#define _PAXOSD_SNAPSHOT_NAMES_H

/* A set of names of kernel subsystems, in the order in which they were added. */

#include <stdbool.h>
#include "storage/snapshot/file.h"

struct names {
	unsigned int n;
	char names[SNAPSHOT_SECTIONS_MAX][SNAPSHOT_NAME_MAX + 1];
};

bool names_have(const struct names *names, const char *name);
/* Does nothing if @name is empty or the set is full. */
void names_add(struct names *names, const char *name);
/* The first of @names that has no section in @content, or NULL. */
const char *names_unsaved(const struct names *names,
			  const struct snapshot_content *content);

#endif
