/* SPDX-License-Identifier: LGPL-2.1-or-later */
#ifndef _PAXOS_LIB_MODULE_MISSING_H
#define _PAXOS_LIB_MODULE_MISSING_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>

/* What programs say after an upgrade if they need more than the old module has. */
#define MODULE_TOO_OLD \
	"the loaded kernel module is too old for this: reboot, or reload the modules (see upgrade.md)"

/*
 * Why the running kernel, @release, does not load the module @name when a program
 * asks for it, and what to do, in one line. All files are looked for below @root.
 */
void module_missing(const char *root, const char *release, const char *name,
		    char *text, size_t size);

/* The same of this host. */
void module_missing_here(const char *name, char *text, size_t size);

/* Does the index of kernel @release list the module @name? Then @path is its file. */
bool module_find(const char *root, const char *release, const char *name,
		 char path[PATH_MAX]);
/* Does the running kernel refuse unsigned modules? Was it started with Secure Boot? */
bool module_needs_signature(const char *root);
bool module_secure_boot(const char *root);

#endif
