/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_SNAPSHOT_ETCD_SEAL_H
#define _PAXOS_SNAPSHOT_ETCD_SEAL_H

/*
 * etcdctl accepts a snapshot only if it is a multiple of 512 bytes plus a SHA-256. So
 * paxos-etcd appends a seal to the agent's file: zeros up to that multiple, and the
 * SHA-256 of the file and the zeros.
 */

#include <stdint.h>

#define SEAL_ALIGN	512
#define SEAL_HASH	32

/* Where the hash starts, after a snapshot of @size bytes. */
static inline uint64_t seal_hash_offset(uint64_t size)
{
	return (size + SEAL_ALIGN - 1) / SEAL_ALIGN * SEAL_ALIGN;
}

#endif
