/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RECOVERY_HEARD_H
#define _PAXOSD_RECOVERY_HEARD_H

/*
 * How far the other members' disks were, as they said. The kernel remembers that
 * and tells a member that comes back with less (kmod/core/witness.c). The file
 * "heard" keeps it while this host is down.
 *
 * The file is rewritten in place, and synced only when the agent ends or first hears
 * another member, so the disk thread does not wait for it. An older version of it is
 * still true, and a torn one fails its CRC.
 */

#include <stdbool.h>
#include <stdint.h>
#include <linux/paxos.h>
#include <linux/types.h>

struct group_state;

#define HEARD_MAGIC	"paxohrd1"
#define HEARD_KEEP_MS	10000	/* the file lags by at most this */
#define HEARD_FORKED	PAXOS_NL_DOUBLE	/* see agent_forked() */
/* This file exists from `paxosctl resume` until the other members have accepted the disk. */
#define HEARD_RESUMED	"resumed"

/**
 * struct heard_file - the whole file, little-endian
 * @lsn: by member, from 1; PAXOS_NL_DOUBLE: two hosts are that member. For
 *	@self: 0, HEARD_FORKED, or the lsn that a late witness has shown it to have lost
 * @self: the member that heard all this; 0 before version 1.4
 * @crc: CRC32C of all before it
 */
struct heard_file {
	__u8 magic[8] __attribute__((nonstring));
	__u8 cluster[PAXOS_CLUSTER_SIZE];
	__le64 lsn[PAXOS_NL_MEMBERS_MAX];
	__le32 self;
	__le32 crc;
};
_Static_assert(sizeof(struct heard_file) == 544, "on disk");

/*
 * This follows. Once a member has a generation, @crc covers the whole file, and that of
 * struct heard_file is inverted, so that the file is invalid without this. Until then it is
 * optional, and holds only STATE_TRAILER.
 *
 * @trusted repeats @crc. Version 1.5 neither reads nor writes it, and could record the lsn
 * of a former disk under the new generation. So without it, the lsn of another member counts
 * only for generation 0.
 */
struct heard_generations {
	__le32 of[PAXOS_NL_MEMBERS_MAX];
	__le32 crc;
	__le32 trusted;
};

/* Does the file know of any other member? */
bool heard_any_other(void);
/* Read the file, whatever state the group is in, before anything writes it. */
void heard_load(void);
/*
 * Add what the kernel has heard, also while no agent ran. The heart thread's. Returns the
 * members that have a generation which this process had not seen in the kernel.
 */
uint64_t heard_merge(const struct group_state *state);
/* Tell the kernel what the file says, before START. Failures are not fatal. */
void heard_restore(void);
/*
 * Write what is new, @idle or if the last time was a while ago. The disk
 * thread's.
 */
void heard_keep(bool idle);
/* Write and sync the file, once no other thread runs. */
void heard_close(void);
/* Keep only which members were heard, and sync the file. 0, or -1 with errno. */
int heard_forget(void);

#endif
