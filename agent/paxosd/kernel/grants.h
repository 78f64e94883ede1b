/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_KERNEL_GRANTS_H
#define _PAXOSD_KERNEL_GRANTS_H

/* Hands the lines of Grant to the kernel. Only for the main thread: looking up names may block. */

#include "member/config.h"

/* Look up the users and groups of @config, read from @path, and warn of unknown ones. */
void grants_resolve(const struct config *config, const char *path);
/* Give the kernel those. Returns a negative errno if it may still have earlier ones. */
int grants_apply(void);
/* In so many ms, call grants_renew(); -1: never. */
int grants_patience(void);
/* Give them again, to a module that may have been reloaded. */
void grants_renew(void);
/* Does any of them allow writes? Any thread may ask this. */
bool grants_allow_writes(void);

#endif
