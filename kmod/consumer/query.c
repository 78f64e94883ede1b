// SPDX-License-Identifier: GPL-2.0
#include <linux/export.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include "core/fold.h"
#include "group/group.h"

/* linux/paxos.h: queries, which a consumer answers from the leader's memory (core/query.c). */

#define QUERIES_MAX	256	/* that wait for one handle; more are lost, and sent again */

struct queued_query {
	struct list_head node;
	struct paxos_asker asker;
	u32 len;
	u8 bytes[];
};

static void query_queue(struct paxos_handle *handle, struct paxos_asker *asker,
			const void *bytes, u32 len)
{
	struct paxos_origin *last = &handle->queried[asker->member - 1];
	struct queued_query *query;

	/* A recording must not renew a dead host's lease. What was overtaken is sent again. */
	if (asker->incarnation == last->incarnation && asker->seq <= last->seq) {
		asker->seq = last->seq;
		return;
	}
	if (asker->incarnation < last->incarnation || handle->n_queries == QUERIES_MAX)
		return;
	last->incarnation = asker->incarnation;
	last->seq = asker->seq;
	query = kmalloc(struct_size(query, bytes, len), GFP_ATOMIC | __GFP_NOWARN);
	if (!query)
		return;
	query->asker = *asker;
	query->len = len;
	memcpy(query->bytes, bytes, len);
	list_add_tail(&query->node, &handle->queries);
	handle->n_queries++;
	queue_work(handle->queue, &handle->answer);
}

/* ops->asked */
bool paxos_asked(struct paxos_core *core, struct paxos_asker *asker, u64 topic,
		 const void *bytes, u32 len)
{
	struct paxos_handle *handle;

	list_for_each_entry(handle, &paxos_core_group(core)->consumer.handles, node) {
		if (handle->ops->answer && handle->topic == topic && !handle->stopped) {
			query_queue(handle, asker, bytes, len);
			return true;
		}
	}
	return false;
}

static void queries_answer(struct work_struct *work)
{
	struct paxos_handle *handle = container_of(work, struct paxos_handle, answer);
	struct paxos_group *group = handle->group;
	unsigned int noio = memalloc_noio_save();
	struct queued_query *query;
	u64 slot, answer;

	paxos_group_lock(group);
	while ((query = list_first_entry_or_null(&handle->queries, struct queued_query, node))) {
		list_del(&query->node);
		handle->n_queries--;
		if (!handle->closing && !handle->stopped && !group->dead) {
			paxos_group_unlock(group);
			cond_resched();
			answer = 0;
			slot = handle->ops->answer(handle->context, query->bytes, query->len,
						   &answer);
			paxos_group_lock(group);
			slot = slot ? max(slot, group->consumer.valued) : 0;
			if (!group->dead)
				paxos_core_answer(&group->core, &query->asker, slot,
						  answer & PAXOS_NUMBER_MAX, paxos_now());
		}
		kfree(query);
	}
	paxos_group_unlock(group);
	memalloc_noio_restore(noio);
}

/* The group of @handle is dead. On return, no query of it is left or being answered. */
void paxos_queries_flush(struct paxos_handle *handle)
{
	cancel_work_sync(&handle->answer);
	queries_answer(&handle->answer);
}

/* For a handle with ops. Once that is closing, nothing is queued, and the work frees the rest. */
void paxos_queries_init(struct paxos_handle *handle)
{
	const char *name = handle->ops->name;

	BUILD_BUG_ON(BIT_ULL(PAXOS_ANSWER_BITS) - 1 != PAXOS_NUMBER_MAX);
	INIT_LIST_HEAD(&handle->queries);
	INIT_WORK(&handle->answer, queries_answer);
	handle->topic = paxos_fold_bytes(0, name, strlen(name)) & PAXOS_NUMBER_MAX;
}

/**
 * paxos_query() - ask the consumer of the same name on the leader
 * @handle: of the group, with ops
 * @query: provided by the caller, with done() set; the caller's again when that is called
 * @bytes: for &paxos_handle_ops.answer, copied before this returns
 * @len: of @bytes, at most PAXOS_QUERY_MAX
 * @timeout_ms: the query ends after this time at the latest, and when the leader changes
 * @vital: as in paxos_propose_vital(), it does not need this host's agent
 *
 * This takes one round trip, and waits for no slot and no disk. If it ends as chosen, the
 * leader has answered after this call, and no later leader has begun to lead before it.
 *
 * Context: As paxos_propose().
 * Return: As paxos_propose(); -EOPNOTSUPP: the group's feature level is below 7.
 */
int paxos_query(struct paxos_handle *handle, struct paxos_query *query, const void *bytes,
		u32 len, u32 timeout_ms, bool vital)
{
	struct paxos_request *request = &query->request;
	struct paxos_group *group;
	int err;

	request->handle = handle;
	request->vital = vital;
	group = paxos_handle_lock(handle);
	err = paxos_handle_halted(handle, vital) ? -EBADMSG : paxos_handle_begin(handle);
	if (!err) {
		list_add_tail(&request->mine, &handle->requests);
		err = paxos_request_query(group, query, handle->topic, bytes, len, timeout_ms);
		if (err) {
			list_del(&request->mine);
			paxos_handle_put(handle);
		}
	}
	paxos_group_unlock(group);
	return err;
}
EXPORT_SYMBOL_GPL(paxos_query);

/**
 * paxos_reign() - tell one time as the leader from another
 * @handle: of the group
 *
 * Unlike paxos_leads(), this is exact. It changes before this member is given any value that a
 * later leader was the first to propose. It also changes if the host may have been reverted to
 * a snapshot, and so may have forgotten its answers.
 *
 * Context: As paxos_propose(), which includes that done() may be called.
 * Return: 0 unless this member leads; otherwise a number that does not come back.
 */
u64 paxos_reign(struct paxos_handle *handle)
{
	u64 reign;

	paxos_handle_lock(handle);
	reign = paxos_core_reign(&handle->group->core);
	paxos_group_unlock(handle->group);
	return reign;
}
EXPORT_SYMBOL_GPL(paxos_reign);
