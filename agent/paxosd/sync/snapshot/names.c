// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>
#include "sync/snapshot/names.h"
#include "sync/snapshot/snapshot.h"

bool names_have(const struct names *names, const char *name)
{
	unsigned int i;

	for (i = 0; i < names->n; i++)
		if (!strcmp(names->names[i], name))
			return true;
	return false;
}

void names_add(struct names *names, const char *name)
{
	if (names->n < SNAPSHOT_SECTIONS_MAX && *name &&
	    !names_have(names, name))
		snprintf(names->names[names->n++], sizeof(names->names[0]),
			 "%s", name);
}

const char *names_unsaved(const struct names *names,
			  const struct snapshot_content *content)
{
	unsigned int i;

	for (i = 0; i < names->n; i++)
		if (!snapshot_has(content, names->names[i]))
			return names->names[i];
	return NULL;
}
