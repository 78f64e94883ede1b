/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_GUNZIP_H
#define _PAXOS_BASE_GUNZIP_H

/* Reads a stream that may be compressed with gzip. */

#include <stdbool.h>
#include <stdio.h>
#include <isa-l/igzip_lib.h>

/* Too large for a stack. @error: what is wrong with the compressed data, or NULL. */
struct gunzip {
	FILE *from;
	bool compressed;
	const char *error;
	struct inflate_state state;
	uint8_t input[1 << 16];
};

void gunzip_begin(struct gunzip *gunzip, FILE *from);
/* Returns less than @length at the end, with @error, or with ferror(). */
size_t gunzip_read(struct gunzip *gunzip, void *bytes, size_t length);

#endif
