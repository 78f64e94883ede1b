/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_SNAPSHOT_END_H
#define _PAXOS_SNAPSHOT_END_H

/*
 * What paxosctl knows of snapshot/file.h. No other checksum covers the last
 * block, so a backup is marked there while it is copied. Releases up to 1.6 ignore the mark.
 */

#include <linux/types.h>

#define SNAPSHOT_MAGIC		"paxossnp"
#define SNAPSHOT_CLUSTER_AT	16	/* in the header */
#define SNAPSHOT_SEED_AT	60	/* its CRC, which that of each block starts from */

#define SNAPSHOT_STALE		1	/* it may lack acknowledged writes */
#define SNAPSHOT_RESCUED	2	/* it was taken without the agent */

/* @crc: of the other fields. @total: the CRC of all before this block. */
struct snapshot_end {
	__le32 crc;
	__le32 length;
	__u8 type;
	__u8 mark;
	__u8 zero[6];
	__le64 offset;
	__le32 total;
	__le32 sections;
};

#endif
