/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_POOL_H
#define _PAXOS_GATEWAY_POOL_H

/*
 * Like malloc(3), for the small blocks that every call needs, and only on the event loop's
 * thread. glibc keeps seven of each size at hand, which is too few for many calls at once.
 */

#include <stddef.h>

void *pool_malloc(size_t size);
void *pool_calloc(size_t n, size_t size);
void *pool_realloc(void *memory, size_t size);
void pool_free(void *memory);

#endif
