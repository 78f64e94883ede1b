// SPDX-License-Identifier: GPL-2.0
#include <linux/bitmap.h>
#include <linux/memcontrol.h>
#include <linux/random.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <net/sock.h>
#include "base/draft.h"
#include "core/wire.h"
#include "group.h"
#include "trace.h"

#define COMPLETIONS_MAX	64	/* done() calls before others get the CPU */

static const struct paxos_ops group_ops = {
	.value_alloc = paxos_value_alloc,
	.value_free = paxos_value_free,
	.chunk_alloc = paxos_chunk_alloc,
	.chunk_free = paxos_chunk_free,
	.send = paxos_send,
	.carries = paxos_carries,
	.records = paxos_persist_records,
	.deliver = paxos_deliver,
	.proposed = paxos_ended,
	.read_done = paxos_read_ended,
	.asked = paxos_asked,
	.answered = paxos_query_ended,
	.event = paxos_event,
};

/* The group @id of @net, with a reference; or NULL. */
struct paxos_group *paxos_group_get(const struct net *net, u32 id)
{
	struct paxos_group *group;

	rcu_read_lock();
	group = xa_load(&paxos_net(net)->groups, id);
	if (group && !refcount_inc_not_zero(&group->refs))
		group = NULL;
	rcu_read_unlock();
	return group;
}

/*
 * Free what a group consists of. A grace period has passed since it left the
 * table, if it ever was there, so no reader under RCU can see it.
 */
static void group_free(struct paxos_group *group)
{
	unsigned int i;

	for (i = 0; i <= PAXOS_MEMBERS_MAX; i++) {
		paxos_endpoint_free(rcu_dereference_raw(group->transport.endpoints[i]));
		kfree(group->transport.roams[i]);
	}
	paxos_links_free(group);
	paxos_key_free(rcu_dereference_raw(group->transport.key));
	paxos_key_free(rcu_dereference_raw(group->transport.other_key));
	paxos_msg_free(group->netlink.shown.status);
	free_percpu(group->stats);
	mempool_destroy(group->spare);
	bitmap_free(group->consumer.deliverable);
	paxos_parts_free(group);
	kfree(group->transport.paths);
	kfree(group->transport.probes);
	kvfree(group->chunks);
	paxos_value_drop(group->free);
	paxos_blocks_drain(&group->blocks);
	mem_cgroup_put(group->payer);
	kvfree(group);
}

void paxos_group_put(struct paxos_group *group)
{
	if (refcount_dec_and_test(&group->refs))
		group_free(group);
}

void paxos_group_lock(struct paxos_group *group)
	__acquires(&group->lock)
{
	spin_lock_bh(&group->lock);
	if (trace_paxos_unlock_enabled())
		group->locked = ktime_get_ns();
}

/*
 * Set the timer only if it would fire too late. A leader moves its deadline
 * with every Accept, and an early tick is harmless.
 */
static void group_arm(struct paxos_group *group)
{
	u64 wake = min(group->core.wake, group->watch);
	u64 now;

	lockdep_assert_held(&group->lock);
	if (unlikely(group->core.linger != PAXOS_NEVER))
		paxos_flows_linger(group);
	if (likely(wake >= group->armed) || group->dead)
		return;
	group->armed = wake;
	now = paxos_now();
	wake = wake > now ? min_t(u64, wake - now, 60 * USEC_PER_SEC) : 0;
	mod_timer(&group->timer, jiffies + usecs_to_jiffies(wake));
}

/*
 * Run done() of the requests that have ended. Only one CPU at a time does this
 * for a group: a done() may propose again, and that proposal may end within the
 * same call. It then finds this loop already running and does not deepen the
 * stack. After COMPLETIONS_MAX calls the timer goes on with the rest, so that a
 * group with a single member does not keep its CPU for ever. A dead group gets
 * no new requests, so there the loop runs to the end.
 */
static void run_ended(struct paxos_group *group)
{
	unsigned int budget = COMPLETIONS_MAX;
	struct paxos_request *request;

	spin_lock(&group->lock);
	if (group->completing) {
		spin_unlock(&group->lock);
		return;
	}
	group->completing = true;
	while (!list_empty(&group->ended) && (group->dead || budget--)) {
		request = list_first_entry(&group->ended, struct paxos_request,
					   node);
		list_del(&request->node);
		spin_unlock(&group->lock);
		if (request->handle)
			paxos_handle_done(request->handle, request);
		else
			request->done(request);
		spin_lock(&group->lock);
	}
	group->completing = false;
	if (!list_empty(&group->ended)) {
		group->armed = 0;
		mod_timer(&group->timer, jiffies);
	}
	spin_unlock(&group->lock);
}

/*
 * paxos_group_unlock - unlock, then do what the calls into the core asked for
 *
 * The caller holds a reference, or is the receive path under RCU, or the timer.
 */
void paxos_group_unlock(struct paxos_group *group)
	__releases(&group->lock)
{
	struct sk_buff *answer;
	bool ended, notices;
	u32 portid;

	lockdep_assert_held(&group->lock);
	if (!list_empty(&group->consumer.handles))
		paxos_handles_watch(group);
	answer = paxos_persist_answer(group, &portid);
	group_arm(group);
	ended = !list_empty(&group->ended);
	notices = !skb_queue_empty(&group->netlink.notices);
	if (unlikely(group->locked)) {
		trace_paxos_unlock(group, ktime_get_ns() - group->locked);
		group->locked = 0;
	}

	rcu_read_lock();
	paxos_send_unlock(group);
	if (answer)
		paxos_persist_give(group, answer, portid);
	if (notices)
		paxos_notify_queued(group);
	if (ended)
		run_ended(group);
	rcu_read_unlock();
	local_bh_enable();
}

static void group_timer(struct timer_list *timer)
{
	struct paxos_group *group = timer_container_of(group, timer, timer);
	u64 now = paxos_now();

	paxos_group_lock(group);
	if (!group->dead) {
		group->armed = PAXOS_NEVER;
		paxos_core_tick(&group->core, now);
		if (group->watch <= now) {
			group->watch = PAXOS_NEVER;
			paxos_members_watch(group, now);
			paxos_persist_watch(group, now);
			paxos_probe_watch(group, now);
			paxos_link_watch(group, now);
			paxos_path_watch(group, now);
			paxos_flows_watch(group, now);
			paxos_parts_watch(group, now);
			paxos_home_watch(group, now);
			paxos_divergence_watch(group, now);
			paxos_snapshot_watch(group, now);
			paxos_demux_watch(group);
			if (paxos_handles_eager(group) || paxos_notify_follows(group))
				paxos_core_watch(&group->core, now);
		}
	}
	paxos_group_unlock(group);
}

static int group_new(struct net *net, struct paxos_group_config *config,
		     struct paxos_group **out)
{
	struct paxos_settings *settings = &config->settings;
	struct paxos_group *group;
	unsigned int i;
	int err = -ENOMEM;

	/* It has less than 64 KiB, to which the slab rounds it up. */
	BUILD_BUG_ON(sizeof(spinlock_t) <= sizeof(int) && sizeof(*group) > 64 << 10);
	group = kvzalloc(sizeof(*group), GFP_KERNEL_ACCOUNT);
	if (!group)
		return -ENOMEM;
	group->net = net;
	group->payer = paxos_payer_get(net);
	group->id = config->id;
	group->transport.roaming = config->roaming;
	group->transport.dscp = config->dscp;
	group->instance = get_random_u64();
	settings->instance = (group->instance & PAXOS_NUMBER_MAX) ?: 1;
	memcpy(group->cluster, config->cluster, sizeof(group->cluster));
	spin_lock_init(&group->lock);
	spin_lock_init(&group->blocks.lock);
	group->armed = PAXOS_NEVER;
	group->watch = PAXOS_NEVER;
	INIT_WORK(&group->membership, paxos_membership_work);
	INIT_WORK(&group->memory, paxos_memory_work);
	INIT_WORK(&group->transport.roam, paxos_roam_work);
	INIT_WORK(&group->transport.home, paxos_home_work);
	INIT_WORK(&group->transport.demux, paxos_demux_work);
	mutex_init(&group->netlink.shown.mutex);
	INIT_LIST_HEAD(&group->consumer.handles);
	INIT_LIST_HEAD(&group->consumer.consumers);
	INIT_LIST_HEAD(&group->ended);
	INIT_LIST_HEAD(&group->timed);
	__skb_queue_head_init(&group->transport.out);
	skb_queue_head_init(&group->netlink.notices);
	paxos_flows_init(group);
	timer_setup(&group->timer, group_timer, 0);
	refcount_set(&group->refs, 1);

	/* Now they belong to the group, and group_free() releases them. */
	paxos_endpoint_move(&group->transport.first, config->endpoints[settings->self]);
	RCU_INIT_POINTER(group->transport.key, config->key);
	group->transport.overhead = paxos_key_overhead(config->key);
	settings->payload = PAXOS_PAYLOAD_DEFAULT - group->transport.overhead;
	config->key = NULL;
	for (i = 0; i <= PAXOS_MEMBERS_MAX; i++) {
		RCU_INIT_POINTER(group->transport.endpoints[i], config->endpoints[i]);
		config->endpoints[i] = NULL;
	}

	group->chunks = kvcalloc(PAXOS_CHUNKS(settings->log_size),
				 sizeof(*group->chunks), GFP_KERNEL_ACCOUNT);
	group->consumer.deliverable = bitmap_zalloc(settings->log_size,
						    GFP_KERNEL_ACCOUNT);
	group->transport.probes = kcalloc(PAXOS_MEMBERS_MAX + 1, sizeof(*group->transport.probes),
					  GFP_KERNEL_ACCOUNT);
	group->transport.paths = kcalloc(PAXOS_MEMBERS_MAX + 1, sizeof(struct paxos_path),
					 GFP_KERNEL_ACCOUNT);
	group->stats = paxos_stats_new();
	if (!group->chunks || !group->consumer.deliverable || !group->stats ||
	    !group->transport.paths || !group->transport.probes)
		goto error;
	for (i = 1; i <= PAXOS_MEMBERS_MAX; i++) {
		const struct paxos_endpoint *filed =
			rcu_dereference_raw(group->transport.endpoints[i]);

		if (filed && paxos_roam_add(group, i, filed))
			goto error;
	}
	err = paxos_core_init(&group->core, &group_ops, settings,
			      &config->config, group->chunks);
	if (err)
		goto error;
	*out = group;
	return 0;

error:
	group_free(group);
	return err;
}

/*
 * Forget what was restored into a group that was not started: its agent died
 * before START, and the next agent begins with the first record.
 */
int paxos_group_renew(struct paxos_group *group)
{
	struct paxos_settings settings = group->core.settings;
	struct paxos_config config = group->core.first;

	lockdep_assert_held(&group->lock);
	paxos_core_destroy(&group->core);
	bitmap_zero(group->consumer.deliverable, settings.log_size);
	memset(&group->divergence, 0, sizeof(group->divergence));
	return paxos_core_init(&group->core, &group_ops, &settings, &config,
			       group->chunks);
}

/* Bind the socket of @group, and put the group into the table. */
static int group_enter(struct paxos_net *groups, struct paxos_group *group,
		       struct netlink_ext_ack *extack)
{
	int err;

	lockdep_assert_held(&groups->mutex);
	if (paxos_leaving()) {
		NL_SET_ERR_MSG(extack, "the module is being removed");
		return -ESHUTDOWN;
	}
	if (xa_load(&groups->groups, group->id)) {
		PAXOS_REFUSE_FMT(extack, "group %u exists in this namespace",
				 group->id);
		return -EEXIST;
	}
	if (groups->count >= PAXOS_NL_GROUPS_MAX) {
		PAXOS_REFUSE_FMT(extack,
				 "this namespace has %u groups, the limit",
				 PAXOS_NL_GROUPS_MAX);
		return -ENOSPC;
	}
	/* Reserve the entry, so that nothing can fail once datagrams arrive. */
	err = xa_reserve_bh(&groups->groups, group->id, GFP_KERNEL);
	if (err) {
		NL_SET_ERR_MSG(extack, "no memory for the group");
		return err;
	}
	err = paxos_socket_open(group, &group->transport.first, extack);
	if (err) {
		xa_erase_bh(&groups->groups, group->id);
		return err;
	}
	xa_store_bh(&groups->groups, group->id, group, GFP_KERNEL);
	paxos_group_lock(group);
	paxos_home_watch(group, paxos_now());
	paxos_probe_watch(group, paxos_now());
	paxos_group_unlock(group);
	groups->count++;
	WRITE_ONCE(groups->generation, groups->generation + 1);
	return 0;
}

/*
 * paxos_group_add - create a group, bind its socket and put it into the table
 *
 * Takes over the key and the endpoints of @config, even if it fails. Returns 0,
 * -EEXIST, -ENOSPC, -ENOMEM, -ESHUTDOWN, or the error from binding the socket.
 */
int paxos_group_add(struct net *net, struct paxos_group_config *config,
		    struct netlink_ext_ack *extack)
{
	struct paxos_net *groups = paxos_net(net);
	struct paxos_group *group;
	unsigned int noio;
	int err;

	err = group_new(net, config, &group);
	if (err) {
		PAXOS_REFUSE_FMT(extack, "%s", err == -ENOMEM ?
				 "no memory for the group" :
				 "invalid group configuration");
		return err;
	}
	mutex_lock(&groups->mutex);
	noio = memalloc_noio_save();
	err = group_enter(groups, group, extack);
	memalloc_noio_restore(noio);
	if (!err)
		paxos_handles_added(group);
	mutex_unlock(&groups->mutex);
	if (err) {
		paxos_core_destroy(&group->core);
		group_free(group);
	}
	return err;
}

/*
 * First half of deleting a group: nobody can find it any more, and those who
 * have found it see that it is dead.
 *
 * These may still use it:
 * - the receive path, and those who walk the table, under RCU, until a grace
 *   period has passed
 * - the timer, until it is deleted
 * - netlink commands and handles of kernel subsystems, each with a reference;
 *   they can only release it
 *
 * All of them take the lock and look at @dead first. Proposals and reads end
 * here, so none outlives its group.
 *
 * Without @force, it returns false if a subsystem holds the group. Whoever holds it
 * too late finds it dead. If it @returns, its handles wait for the next group of its id.
 */
static bool group_kill(struct paxos_net *groups, struct paxos_group *group, bool force,
		       bool returns)
{
	lockdep_assert_held(&groups->mutex);
	mutex_lock(&paxos_handles_mutex);
	paxos_group_lock(group);
	if (group->consumer.held && !force) {
		paxos_group_unlock(group);
		mutex_unlock(&paxos_handles_mutex);
		return false;
	}
	xa_erase(&groups->groups, group->id);
	groups->count--;
	WRITE_ONCE(groups->generation, groups->generation + 1);
	paxos_handles_detach(group, returns);
	paxos_persist_end(group);
	paxos_consumers_alone(group, -ESHUTDOWN);
	paxos_core_stop(&group->core, paxos_now());
	WRITE_ONCE(group->dead, true);
	paxos_notify_plain(group, PAXOS_NL_EVENT_GROUP_DELETED);
	paxos_handles_kick(group);
	paxos_group_unlock(group);
	mutex_unlock(&paxos_handles_mutex);

	rcu_assign_pointer(group->transport.sock, NULL);
	rcu_assign_sk_user_data(group->transport.socket->sk, NULL);
	if (group->transport.connected.socket)
		rcu_assign_sk_user_data(group->transport.connected.socket->sk, NULL);
	paxos_links_kill(group);
	return true;
}

/* Free the values in the log of a dead group, which may be a gigabyte. */
static void drop_values(struct paxos_group *group)
{
	bool more;

	do {
		paxos_group_lock(group);
		more = paxos_core_empty(&group->core);
		paxos_group_unlock(group);
		cond_resched();
	} while (more);
}

/*
 * Second half, a grace period later: no datagram is being sent or received any
 * more. Release the routes, which belong to the namespace: a handle may keep
 * the group for longer than the namespace exists.
 */
static void group_reap(struct paxos_group *group)
{
	paxos_demux_close(group);
	paxos_socket_close(group->transport.socket);
	paxos_links_reap(group);
	timer_delete_sync(&group->timer);
	paxos_flows_reap(group);
	if (cancel_work_sync(&group->membership))
		paxos_group_put(group);
	if (cancel_work_sync(&group->memory))
		paxos_group_put(group);
	if (cancel_work_sync(&group->transport.roam))
		paxos_group_put(group);
	if (cancel_work_sync(&group->transport.home))
		paxos_group_put(group);
	if (cancel_work_sync(&group->transport.demux))
		paxos_group_put(group);
	paxos_routes_reset(group);
	drop_values(group);
	paxos_group_put(group);
}

/*
 * -ENOENT: another caller has deleted the group already; -EBUSY: a kernel
 * subsystem needs it.
 */
int paxos_group_del(struct paxos_group *group, bool returns)
{
	struct paxos_net *groups = paxos_net(group->net);

	mutex_lock(&groups->mutex);
	if (group->dead) {
		mutex_unlock(&groups->mutex);
		return -ENOENT;
	}
	if (!group_kill(groups, group, false, returns)) {
		mutex_unlock(&groups->mutex);
		return -EBUSY;
	}
	mutex_unlock(&groups->mutex);
	synchronize_rcu();
	group_reap(group);
	return 0;
}

/* Kill all groups of a namespace; reap them after a grace period. */
void paxos_groups_kill(struct net *net)
{
	struct paxos_net *groups = paxos_net(net);
	struct paxos_group *group;
	unsigned long id;

	mutex_lock(&groups->mutex);
	xa_for_each(&groups->groups, id, group) {
		group_kill(groups, group, true, false);
		list_add(&group->node, &groups->doomed);
	}
	paxos_handles_abandon(net);
	mutex_unlock(&groups->mutex);
}

void paxos_groups_reap(struct paxos_net *groups)
{
	struct paxos_group *group, *next;

	mutex_lock(&groups->mutex);
	list_for_each_entry_safe(group, next, &groups->doomed, node) {
		list_del(&group->node);
		group_reap(group);
	}
	mutex_unlock(&groups->mutex);
}
