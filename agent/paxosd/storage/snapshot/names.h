/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_NAMES_H
#define _PAXOSD_SNAPSHOT_NAMES_H

/* A set of names of kernel subsystems, in the order in which they were added. */

#include <stdbool.h>
#include "storage/snapshot/content.h"

struct names {
	unsigned int n;
	char names[SNAPSHOT_SECTIONS_MAX][SNAPSHOT_NAME_MAX + 1];
};

bool snapshot_has(const struct snapshot_content *content, const char *name);
bool names_have(const struct names *names, const char *name);
/* Does nothing if @name is empty or the set is full. */
void names_add(struct names *names, const char *name);
/* The first of @names that has no section in @content, or NULL. */
const char *names_unsaved(const struct names *names,
			  const struct snapshot_content *content);

#define AWAITED_FILE	"awaited.snapshot"

/* Read what an earlier life of the agent wrote. No file: no names. */
void awaited_read(int directory, struct names *awaited);
/* Returns 0 once it is on the disk, or -1 and errno. */
int awaited_write(int directory, const struct names *awaited);

#endif
