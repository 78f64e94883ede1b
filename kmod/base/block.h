/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BLOCK_H
#define _PAXOS_BLOCK_H

#include <linux/sizes.h>
#include <linux/spinlock.h>

/* Nothing may depend on more physically contiguous memory than this. */
#define PAXOS_CONTIGUOUS_MAX	SZ_16K

/* Room for the largest value, and the headers of a datagram or a netlink message. */
#define PAXOS_BLOCK_SIZE	(35U << 10)

struct paxos_group;

struct paxos_block_pool {
	spinlock_t lock;	/* protects the other fields */
	struct paxos_block *first;
	u32 count;
	u32 target;
};

/* process context */
void *paxos_vmalloc(size_t size, gfp_t gfp);
void paxos_blocks_init(void);
void paxos_blocks_exit(void);
void paxos_blocks_refill(struct paxos_group *group);
void paxos_blocks_drain(struct paxos_block_pool *pool);

/* any context but hard irq */
void *paxos_block_get(struct paxos_group *group, gfp_t gfp);
void paxos_block_put(void *bytes);

#endif
