/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MEMBER_STORE_RAM_H
#define _PAXOS_MEMBER_STORE_RAM_H

#include <stdbool.h>
#include <stdint.h>

#define STORE_LIMIT_DEFAULT	(64ULL << 20)

/*
 * The highest limit for a host with @mib of RAM, by the rule of kmod/kv/replica/limit.c: three
 * times the limit plus 128 MiB must leave an eighth of the RAM, and at least 256 MiB.
 */
static inline uint64_t store_ram_highest(uint32_t mib)
{
	const uint32_t spare = 128 + (mib / 8 > 256 ? mib / 8 : 256);
	const uint64_t limit = mib > spare ? (uint64_t)(mib - spare) / 3 << 20 : 0;

	return limit > STORE_LIMIT_DEFAULT ? limit : STORE_LIMIT_DEFAULT;
}

static inline bool store_ram_holds(uint32_t mib, uint64_t limit)
{
	return limit <= store_ram_highest(mib);
}

#endif
