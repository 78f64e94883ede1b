/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_CRC_H
#define _PAXOS_BASE_CRC_H

#include <isa-l/crc.h>
#include <stddef.h>
#include <stdint.h>

/* CRC32C without the inversion at the end; start with ~0 or a seed. */
static inline uint32_t crc32c(uint32_t seed, const void *bytes, size_t length)
{
	return crc32_iscsi((unsigned char *)(uintptr_t)bytes, length, seed);
}

#endif
