/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_COMMON_STORE_RAM_H
#define _PAXOS_COMMON_STORE_RAM_H

#include <stdbool.h>
#include <stdint.h>

#define STORE_LIMIT_DEFAULT	(64ULL << 20)

/* The rule of kmod/kv/limit.c: a store can take twice its limit, and the default fits. */
static inline bool store_ram_holds(uint32_t mib, uint64_t limit)
{
	return limit <= STORE_LIMIT_DEFAULT || limit >> 19 <= mib;
}

#endif
