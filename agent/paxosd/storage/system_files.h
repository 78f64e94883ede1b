/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_STORAGE_SYSTEM_FILES_H
#define _PAXOSD_STORAGE_SYSTEM_FILES_H

/* Questions about the files that match a glob pattern below @root. */

#include <glob.h>
#include <stdbool.h>

/* If there are any, the caller must globfree() them. */
bool files_find(const char *root, const char *pattern, glob_t *found);
__attribute__((format(printf, 2, 3)))
bool files_exist(const char *root, const char *format, ...);
/* Does one have these @bytes in its first MiB? Unreadable files have nothing. */
bool files_contain(const char *root, const char *pattern, const void *bytes, size_t size);

#endif
