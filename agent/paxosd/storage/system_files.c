// SPDX-License-Identifier: GPL-2.0
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "storage/system_files.h"

#define READ_MAX (1 << 20)

bool files_find(const char *root, const char *pattern, glob_t *found)
{
	char whole[2 * PATH_MAX];

	snprintf(whole, sizeof(whole), "%s%s", root, pattern);
	if (!glob(whole, GLOB_NOSORT, NULL, found))
		return true;
	globfree(found);
	return false;
}

bool files_exist(const char *root, const char *format, ...)
{
	char pattern[PATH_MAX];
	va_list args;
	glob_t found;

	va_start(args, format);
	vsnprintf(pattern, sizeof(pattern), format, args);
	va_end(args);
	if (!files_find(root, pattern, &found))
		return false;
	globfree(&found);
	return true;
}

bool files_contain(const char *root, const char *pattern, const void *bytes, size_t size)
{
	bool contains = false;
	char *content;
	glob_t found;

	if (!files_find(root, pattern, &found))
		return false;
	content = malloc(READ_MAX);
	for (size_t i = 0; content && !contains && i < found.gl_pathc; i++) {
		FILE *file = fopen(found.gl_pathv[i], "re");

		if (!file)
			continue;
		contains = memmem(content, fread(content, 1, READ_MAX, file), bytes, size);
		fclose(file);
	}
	free(content);
	globfree(&found);
	return contains;
}
