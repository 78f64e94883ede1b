// SPDX-License-Identifier: GPL-2.0
#include <linux/memcontrol.h>
#include <linux/mm.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <linux/user_namespace.h>
#include "group.h"

/*
 * Memory for values, and who pays for it. Root of a user namespace may create
 * groups without being asked to by an administrator of this host, so the memory
 * of such a group counts against the memory cgroup of whoever created it. Most
 * values come in datagrams, in softirq context, where `current` is an unrelated
 * task. Therefore the group remembers who pays.
 */

/* The memory cgroup that pays for a group of @net; NULL: nobody pays. */
struct mem_cgroup *paxos_payer_get(const struct net *net)
{
	return net->user_ns == &init_user_ns ?
	       NULL : get_mem_cgroup_from_mm(current->mm);
}

/*
 * Memory for a value of @len bytes. A value that is too large for a slab gets
 * whole pages: rounded up to a power of two, values of 32 KiB would take 64
 * KiB. This is a function of its own so that a test can make it fail
 * (selftests/kmod/modules/fail.c).
 */
noinline void *paxos_value_memory(u32 len, gfp_t gfp)
{
	size_t size = sizeof(struct paxos_value) + len;

	gfp |= __GFP_NOWARN;
	return size <= KMALLOC_MAX_CACHE_SIZE ?
	       kmalloc(kmalloc_size_roundup(size), gfp) :
	       alloc_pages_exact(size, gfp);
}

/*
 * The same, charged to the payer of @group. If that cgroup is full, the group
 * can go on by dropping its oldest values, so the OOM killer is not called.
 */
static void *memory_charged(const struct paxos_group *group, u32 len, gfp_t gfp)
{
	struct mem_cgroup *before;
	void *value;

	if (likely(!group->payer))
		return paxos_value_memory(len, gfp);
	before = set_active_memcg(group->payer);
	value = paxos_value_memory(len, gfp | __GFP_ACCOUNT | __GFP_NORETRY);
	set_active_memcg(before);
	return value;
}

static bool value_large(u32 len)
{
	return sizeof(struct paxos_value) + len > PAXOS_CONTIGUOUS_MAX;
}

static noinline void *memory_large(struct paxos_group *group, u32 len, gfp_t gfp)
{
	void *value = memory_charged(group, len, gfp | __GFP_NORETRY);

	if (value || sizeof(struct paxos_value) + len > PAXOS_BLOCK_SIZE)
		return value;
	return paxos_block_get(group, gfp);
}

/* Memory for a value of @group. It need not be physically contiguous. */
void *paxos_group_memory(struct paxos_group *group, u32 len, gfp_t gfp)
{
	return unlikely(value_large(len)) ? memory_large(group, len, gfp) :
					    memory_charged(group, len, gfp);
}

void paxos_value_release(void *value, u32 len)
{
	size_t size = sizeof(struct paxos_value) + len;

	if (value_large(len) && is_vmalloc_addr(value))
		paxos_block_put(value);
	else if (size <= KMALLOC_MAX_CACHE_SIZE)
		kfree(value);
	else if (value)
		free_pages_exact(value, size);
}

/*
 * As a value comes, the oldest one usually goes, and is as large. So the next one
 * takes over its memory. That saves the way through the slab, and clearing bytes
 * that are overwritten at once, as Debian's kernel does.
 */
static struct paxos_value *value_reuse(struct paxos_group *group, u32 len)
{
	size_t size = sizeof(struct paxos_value) + len;
	struct paxos_value *value;
	size_t room;

	if (!READ_ONCE(group->free))
		return NULL;
	value = xchg(&group->free, NULL);
	if (unlikely(!value) || likely(value->len == len))
		return value;
	room = kmalloc_size_roundup(sizeof(*value) + value->len);
	if (size <= room && size > room / 2)
		return value;
	kfree(value);
	return NULL;
}

/*
 * paxos_value_make - make a value of @len @bytes before @group is locked
 *
 * So nobody waits for the lock while up to 32 KiB are copied; and process
 * context can wait for memory, which the core cannot. Give what the core did
 * not take to paxos_value_drop(). NULL is fine, too: then the core copies the
 * value, and makes room if it must.
 */
struct paxos_value *paxos_value_make(struct paxos_group *group,
				     const void *bytes, u32 len, gfp_t gfp)
{
	struct paxos_value *value = value_reuse(group, len) ?:
				    paxos_group_memory(group, len, gfp);

	if (unlikely(!value))
		return NULL;
	value->len = len;
	value->spare = false;
	memcpy(value->bytes, bytes, len);
	return value;
}

/*
 * A block was taken from the pool. Or the payer's cgroup is full, perhaps of memory
 * that can be reclaimed, such as cached files. Both need a task that may sleep.
 */
void paxos_memory_work(struct work_struct *work)
{
	struct paxos_group *group = container_of(work, struct paxos_group,
						 memory);

	paxos_blocks_refill(group);
	/* do not write pages back: they may wait for this */
	if (group->payer)
		paxos_value_release(paxos_group_memory(group, PAXOS_VALUE_MAX, GFP_NOIO),
				    PAXOS_VALUE_MAX);
	paxos_group_put(group);
}

/* Memory for what came in a datagram. */
void *paxos_group_memory_now(struct paxos_group *group, u32 len)
{
	void *value;

	if (likely(!group->payer))
		return paxos_group_memory(group, len, GFP_ATOMIC);
	/* GFP_ATOMIC would be charged even if the cgroup is full */
	value = paxos_group_memory(group, len, GFP_NOWAIT);
	if (!value)
		paxos_group_work(group, &group->memory);
	return value;
}

/* ops->value_alloc */
struct paxos_value *paxos_value_alloc(struct paxos_core *core, u32 len)
{
	struct paxos_group *group = paxos_core_group(core);
	struct paxos_value *value = value_reuse(group, len) ?:
				    paxos_group_memory_now(group, len);

	if (likely(value))
		value->spare = false;
	else
		value = paxos_spare_alloc(group, len);
	return value;
}

/* ops->value_free */
void paxos_value_free(struct paxos_core *core, struct paxos_value *value)
{
	struct paxos_group *group = paxos_core_group(core);

	if (unlikely(value->spare)) {
		paxos_spare_free(group, value);
		return;
	}
	if (likely(sizeof(*value) + value->len <= KMALLOC_MAX_CACHE_SIZE &&
		   !value_large(value->len)))
		value = xchg(&group->free, value);
	if (unlikely(value))
		paxos_value_release(value, value->len);
}
