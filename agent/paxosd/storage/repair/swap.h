/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_REPAIR_SWAP_H
#define _PAXOSD_REPAIR_SWAP_H

/*
 * Replaces the log of a state directory with one that was written in a subdirectory.
 * Renaming that decides it; after a crash, swap_resume() does the rest. In between,
 * a segment is always missing, so that no older build takes a part for the whole.
 *
 * Functions return -1 and errno if they fail.
 */

#include <stdbool.h>

#define SWAP_STAGING	"repair.new"
#define SWAP_DECIDED	"repair"
#define SWAP_KEEPING	"salvage"	/* the same, if the old files are to be kept */
#define SWAP_KEPT	"damaged."	/* and the time: where they are in the end */

/* Create an empty SWAP_STAGING, and return its file descriptor. */
int swap_stage(int directory);
int swap_discard(int directory);
/* The log in SWAP_STAGING is complete and closed: put it in place. */
int swap_commit(int directory, bool keep);
/* Call this before reading the log. It writes only if something was interrupted. */
int swap_resume(int directory);

#endif
