/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_STORAGE_NEXT_KERNEL_H
#define _PAXOSD_STORAGE_NEXT_KERNEL_H

/* Will this host have its modules after a reboot? All files are looked for below @root. */

#include <stdbool.h>
#include <stddef.h>

#define RELEASE_SIZE	65	/* as in struct utsname */
#define NEXT_KERNEL_TEXT_SIZE	400

/*
 * Find the @release that boots after @running: the newest in /boot, as boot loaders choose by
 * default. False if the kernel comes from elsewhere, or paxos is not installed for a boot.
 */
bool next_kernel_find(const char *root, const char *running, char release[RELEASE_SIZE]);
/* Could kernel @release not load the modules? Then @text says why, and what to run. */
bool next_kernel_fails(const char *root, const char *release, char text[NEXT_KERNEL_TEXT_SIZE]);

/* Raise or clear the warning for this host. One thread calls this every few seconds. */
void next_kernel_measure(void);
/* paxosd --check-kernel. @release may be NULL. 0, or -1 after a message. */
int next_kernel_report(const char *release);

#endif
