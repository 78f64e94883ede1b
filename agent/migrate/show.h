/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_SHOW_H
#define _PAXOS_MIGRATE_SHOW_H

/* What the user sees on standard error. Errors end the program, with errx(3). */

#include "gateway/arena.h"

#define EXIT_DIFFERENT	2
#define SHOWN_MAX	10	/* keys or leases of one kind that are named */

/* Begin a phase of work, such as "reading keys". A phase ends at its @total. */
void show_phase(const char *name);
void show_progress(uint64_t done, uint64_t total);

/* Print a line. */
__attribute__((format(printf, 1, 2)))
void show(const char *format, ...);
/* @bytes as printable ASCII, shortened if long. Valid until the next call. */
const char *show_bytes(struct bytes bytes);

/* Returns @memory, or exits if it is NULL. */
void *needed(void *memory);

#endif
