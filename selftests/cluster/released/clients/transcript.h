/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_RELEASED_TRANSCRIPT_H
#define _PAXOS_RELEASED_TRANSCRIPT_H

/*
 * A transcript has requests, which begin with "> ", each followed by its answer.
 * A client reads one from standard input and prints it with the answers that it
 * gets now, so diff(1) shows what has changed.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define PATIENCE_MS	180000

/* Print and return the next request; NULL at the end. */
char *transcript_next(void);

/*
 * Revisions after $LAST_REVISION differ from run to run, so clients print "new"
 * in their place.
 */
bool transcript_is_new(int64_t revision);

/* These two return a buffer that their next call reuses. */

/* The value that @word stands for: "*N" is a pattern of N bytes. */
const char *transcript_value(const char *word);
/* @bytes as text, or their length and hash if they are long or binary. */
const char *transcript_show(const char *bytes, size_t length);

#endif
