/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_AGENT_DISK_H
#define _SELFTESTS_AGENT_DISK_H

/*
 * A disk that fails. pwrite(), pwritev2(), pread(), fdatasync(), fsync(),
 * fallocate(), renameat2() and unlinkat() go through here. What was written and not
 * synced is lost, sector by sector and at random, when the power goes or an
 * fdatasync fails; renames and removals likewise until the directory was synced.
 * RWF_DSYNC syncs only what that call writes, as FUA does.
 */

#include <stdbool.h>
#include <stdint.h>

enum disk_call {
	DISK_PWRITE,		/* and pwritev2() */
	DISK_FDATASYNC,
	DISK_FSYNC,
	DISK_FALLOCATE,
	DISK_RENAME,
	DISK_UNLINK,
	DISK_WRITES,		/* all of the above */
	DISK_PREAD = DISK_WRITES,
	DISK_CALLS,
};

void disk_reset(uint32_t seed);
/*
 * The @nth call from now of this kind (1: the next) fails with @error; of
 * DISK_PREAD all from there on. 0: a read or write of half of it.
 */
void disk_fail(enum disk_call call, unsigned int nth, int error);
/* The power goes at the @nth call from now: all fail from there on. */
void disk_cut(unsigned int nth);
/* Only the process died: all is there, but what was not synced is not safe. */
void disk_kill(void);
/* The power is back: what was not synced is lost in part. */
void disk_restart(void);
uint32_t disk_random(uint32_t below);
/* Reads fail if they touch the block at @offset of this file, until disk_reset(). */
void disk_spoil(int fd, uint64_t offset);
/* Count the writes to this file, and its syncs, in disk_touches until disk_reset(). */
void disk_watch(int directory, const char *name);
extern unsigned int disk_touches;
/* Was this directory synced since disk_reset()? */
bool disk_has_synced(const char *path);
/* Nothing that was written is ever lost, which is faster. */
extern bool disk_forgets_nothing;
/* As NFS, 9p and Ceph: renameat2() knows no flags. */
extern bool disk_renames_plainly;

/* What fstatfs() says, and what becomes of O_DIRECT and RWF_DSYNC. */
enum disk_kind {
	DISK_AS_IT_IS,
	DISK_DIRECT,		/* ext4; direct writes must be whole blocks */
	DISK_NO_DIRECT,		/* ext4 that refuses the flag */
	DISK_LARGE_SECTORS,	/* XFS that takes it, and refuses the writes */
	DISK_NO_DSYNC,		/* ext4 that refuses RWF_DSYNC */
	DISK_FUSE,		/* takes both, and syncs nothing */
	DISK_KINDS,
};

extern enum disk_kind disk_kind;

/* A fresh directory, and its end with all that is in it. */
#define DISK_MEMORY	"/dev/shm"	/* fast, and without O_DIRECT */
#define DISK_REAL	"/var/tmp"
char *disk_directory(const char *parent);
void disk_remove(char *path);

#endif
