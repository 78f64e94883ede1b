// SPDX-License-Identifier: GPL-2.0
#include <linux/mempool.h>
#include "group.h"

/*
 * A reserve of memory for values and their slots, for groups that kernel
 * subsystems have open. The machine may be waiting for what they propose in
 * order to free memory. So proposing must neither wait for memory nor fail for
 * ever without it. Chosen values make room for new ones (paxos_value_new()), so
 * a small reserve is enough.
 */
#define SPARE_VALUES	64
#define SPARE_CHUNKS	4	/* where so many values may be */
#define SPARE_LEN	(PAXOS_CHUNK_BYTES - sizeof(struct paxos_value))

static_assert(PAXOS_VALUE_SPARE <= SPARE_LEN);

static void *spare_alloc(gfp_t gfp, void *group)
{
	return paxos_group_memory(group, SPARE_LEN, gfp);
}

static void spare_free(void *value, void *unused)
{
	paxos_value_release(value, SPARE_LEN);
}

/* 0 or -ENOMEM. The reserve stays until the group is freed. */
int paxos_spare_make(struct paxos_group *group)
{
	mempool_t *pool = mempool_create(SPARE_VALUES + SPARE_CHUNKS,
					 spare_alloc, spare_free, group);

	if (!pool)
		return -ENOMEM;
	paxos_group_lock(group);
	if (!group->spare)
		swap(group->spare, pool);
	paxos_group_unlock(group);
	mempool_destroy(pool);
	return 0;
}

struct paxos_value *paxos_spare_alloc(struct paxos_group *group, u32 len)
{
	struct paxos_value *value;

	lockdep_assert_held(&group->lock);
	if (!group->spare || len > PAXOS_VALUE_SPARE)
		return NULL;
	value = mempool_alloc(group->spare, GFP_NOWAIT | __GFP_NOWARN);
	if (!value)
		return NULL;
	paxos_count(group->stats, PAXOS_COUNT_SPARES);
	value->spare = true;
	return value;
}

void paxos_spare_free(struct paxos_group *group, struct paxos_value *value)
{
	lockdep_assert_held(&group->lock);
	mempool_free(value, group->spare);
}
