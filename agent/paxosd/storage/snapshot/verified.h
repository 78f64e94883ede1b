/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_VERIFIED_H
#define _PAXOSD_SNAPSHOT_VERIFIED_H

/*
 * Remembers the last snapshot that was found intact, so that gigabytes are not
 * read again each time a thread needs to know what it holds. Whoever reads its
 * sections still checks every block. For any thread.
 */

#include "storage/snapshot/content.h"

/* Like snapshot_verify(), for the file of @slot, unless it has not changed since. */
int verified_get(int directory, uint64_t slot, struct snapshot_content *content,
		 char *error, size_t size);
/* The file of @content was verified under another name. */
void verified_note(int directory, const struct snapshot_content *content);
/* Reading it has failed after all. */
void verified_forget(void);

#endif
