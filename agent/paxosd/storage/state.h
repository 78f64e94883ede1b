/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_STATE_H
#define _PAXOSD_STATE_H

/* The state directory: whose it is. Only one agent at a time may use it. */

#include <limits.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#define STATE_FORMER "former."		/* subdirectories: see former.h */
#define STATE_STAGING "restore.new"	/* where a restore makes its files */
/*
 * Bytes that end with their own unseeded CRC have the CRC of zeros. A misdirected write of them
 * onto zeros in a value would leave its checksum valid. So such files end with this, which
 * readers ignore.
 */
#define STATE_TRAILER 0xffffffff

/**
 * struct state - a state directory that this process has locked
 * @directory: its file descriptor, or -1
 * @lock: file descriptor of its file "lock", or -1
 * @fleeting: it is on a file system in memory
 * @lost: the log is no longer in it, or it is no longer at its path
 */
struct state {
	int directory;
	int lock;
	bool fleeting;
	atomic_bool lost;
};

/* These return 0, or -1 with a sentence in @error. Always call state_close() after opening. */
int state_open(struct state *state, const char *path, char *error, size_t size);
/* Create the directory and its parents if they are missing. Refuse one with other files in it. */
int state_prepare(const char *path, char *error, size_t size);
/* Both, but STATE_STAGING may exist, which state_check_staging() refuses. */
int state_create_staged(struct state *state, const char *path, char *error, size_t size);
int state_check_staging(const char *path, char *error, size_t size);
bool state_has(const struct state *state, const char *name);
bool state_is_at(const struct state *state, const char *path);
/* Bytes of its file system, as df(1) counts them. -1: unknown. */
int state_space(const struct state *state, uint64_t *used, uint64_t *available);
/* May a directory with this entry count as empty? */
bool state_is_blank(const char *name);
bool state_joined(const struct state *state);
int state_join(const struct state *state, char *error, size_t size);
/*
 * Small files. Writing replaces one at once; that and removing are on the disk on return.
 * A missing file counts as removed. -1 with errno.
 */
ssize_t state_read(const struct state *state, const char *name, void *bytes, size_t size);
int state_write(const struct state *state, const char *name, const void *bytes, size_t size);
int state_remove(const struct state *state, const char *name);
/* The same for a subdirectory that holds only files. */
int state_remove_directory(int directory, const char *name);
/* Remove its files, without a sync. */
int state_empty_directory(int directory);
/* Write a file of constant size in place, which needs no free space but may tear. */
int state_overwrite(const struct state *state, const char *name, const void *bytes, size_t size,
		    bool sync);
void state_close(struct state *state);

#endif
