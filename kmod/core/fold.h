/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CORE_FOLD_H
#define _PAXOS_CORE_FOLD_H

/*
 * The hash of the log's checksum (checksum.c) and of the store's digest. Members of
 * different builds and processors compare its results, so it must never change.
 */

#include <asm/byteorder.h>
#include <linux/string.h>
#include <linux/types.h>

static inline u64 paxos_fold_turn(u64 sum)
{
	return sum << 29 | sum >> 35;
}

/* One multiplication for two words, because this runs over the whole log. */
static inline u64 paxos_fold(u64 sum, u64 a, u64 b)
{
	return paxos_fold_turn(paxos_fold_turn(sum ^ a) ^ b) * 0x9e3779b97f4a7c15ULL;
}

/* Inline: a call for every 16 bytes costs as much as the sum itself. */
static __always_inline u64 paxos_fold_16(u64 sum, const u8 *bytes)
{
	__le64 a, b;

	memcpy(&a, bytes, sizeof(a));
	memcpy(&b, bytes + sizeof(a), sizeof(b));
	return paxos_fold(sum, le64_to_cpu(a), le64_to_cpu(b));
}

/* The bytes are padded with zeros, so the caller must fold in their number, too. */
static inline u64 paxos_fold_bytes(u64 sum, const u8 *at, u32 rest)
{
	u8 last[16] = {};

	for (; rest >= 64; rest -= 64, at += 64) {
		sum = paxos_fold_16(sum, at);
		sum = paxos_fold_16(sum, at + 16);
		sum = paxos_fold_16(sum, at + 32);
		sum = paxos_fold_16(sum, at + 48);
	}
	for (; rest >= 16; rest -= 16, at += 16)
		sum = paxos_fold_16(sum, at);
	if (!rest)
		return sum;
	memcpy(last, at, rest);
	return paxos_fold_16(sum, last);
}

#endif
