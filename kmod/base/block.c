// SPDX-License-Identifier: GPL-2.0
#include <linux/sched/mm.h>
#include <linux/vmalloc.h>
#include "group/group.h"

/*
 * Blocks from vmalloc(), which hold large values when memory is fragmented. Softirq
 * context cannot call vmalloc(), so it takes them from a pool that a worker refills.
 *
 * Groups share one pool. A group with a payer (memory.c) has its own instead, which
 * is charged to the payer and stays empty until it is first needed.
 */
#define BLOCKS_SHARED	64
#define BLOCKS_CHARGED	16

struct paxos_block {
	u8 bytes[PAXOS_BLOCK_SIZE];
	struct paxos_block_pool *pool;
	struct paxos_block *next;
};

static struct paxos_block_pool shared_pool = {
	.lock = __SPIN_LOCK_UNLOCKED(shared_pool.lock),
	.target = BLOCKS_SHARED,
};

/* Never waits for write-back. @gfp alone does not ensure that before Linux 5.17. */
void *paxos_vmalloc(size_t size, gfp_t gfp)
{
	unsigned int noio = memalloc_noio_save();
	void *bytes = __vmalloc(size, gfp | __GFP_NOWARN);

	memalloc_noio_restore(noio);
	return bytes;
}

static struct paxos_block_pool *block_pool(struct paxos_group *group)
{
	return group->payer ? &group->blocks : &shared_pool;
}

static struct paxos_block *block_new(struct paxos_block_pool *pool, struct mem_cgroup *payer)
{
	struct mem_cgroup *before = set_active_memcg(payer);
	struct paxos_block *block;

	block = paxos_vmalloc(sizeof(*block),
			      payer ? GFP_NOIO | __GFP_ACCOUNT | __GFP_NORETRY : GFP_NOIO);
	set_active_memcg(before);
	if (block)
		block->pool = pool;
	return block;
}

static struct paxos_block *block_pop(struct paxos_block_pool *pool)
{
	struct paxos_block *block;

	spin_lock_bh(&pool->lock);
	if (!pool->target)
		WRITE_ONCE(pool->target, BLOCKS_CHARGED);
	block = pool->first;
	if (block) {
		pool->first = block->next;
		WRITE_ONCE(pool->count, pool->count - 1);
	}
	spin_unlock_bh(&pool->lock);
	return block;
}

/* PAXOS_BLOCK_SIZE bytes, or NULL. Free them with paxos_block_put() or vfree(). */
void *paxos_block_get(struct paxos_group *group, gfp_t gfp)
{
	struct paxos_block *block;

	if (gfpflags_allow_blocking(gfp))
		return block_new(block_pool(group), group->payer);
	block = block_pop(block_pool(group));
	if (!READ_ONCE(group->dead))
		paxos_group_work(group, &group->memory);
	return block;
}

void paxos_block_put(void *bytes)
{
	struct paxos_block *block = bytes;
	struct paxos_block_pool *pool = block->pool;

	spin_lock_bh(&pool->lock);
	if (pool->count < pool->target) {
		block->next = pool->first;
		pool->first = block;
		WRITE_ONCE(pool->count, pool->count + 1);
	} else {
		/* With softirqs off, vfree() defers its work instead of sleeping. */
		vfree(block);
	}
	spin_unlock_bh(&pool->lock);
}

static void blocks_fill(struct paxos_block_pool *pool, struct mem_cgroup *payer)
{
	u32 budget = READ_ONCE(pool->target);
	struct paxos_block *block;

	while (budget-- && READ_ONCE(pool->count) < READ_ONCE(pool->target)) {
		block = block_new(pool, payer);
		if (!block)
			break;
		paxos_block_put(block);
	}
}

void paxos_blocks_refill(struct paxos_group *group)
{
	blocks_fill(block_pool(group), group->payer);
}

void paxos_blocks_drain(struct paxos_block_pool *pool)
{
	while (pool->first)
		vfree(block_pop(pool));
}

/* If memory is short now, the first user of the pool has it refilled. */
void paxos_blocks_init(void)
{
	blocks_fill(&shared_pool, NULL);
}

void paxos_blocks_exit(void)
{
	paxos_blocks_drain(&shared_pool);
}
