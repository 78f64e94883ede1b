/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GROUP_H
#define _PAXOS_GROUP_H

/*
 * Which code calls which, and in which context. The functions of a room are in
 * its header; those of the top level are at the end of this one.
 *
 *	a datagram		paxos_receive()			softirq, RCU
 *	a deadline		timer of group.c		softirq
 *	a netlink command	netlink.c and others		process
 *	a kernel subsystem	api.c				any but hard irq
 *	     |
 *	paxos_group_lock()
 *	     paxos_core_*()
 *		ops: encode (send.c), end a request (request.c), note a
 *		chosen slot (event.c), ask for the disk (persist.c);
 *		they only queue, because the lock is held
 *	paxos_group_unlock()
 *	     handles what was queued, with softirqs off and no lock held:
 *	     datagrams to the IP output path (socket.c), notices and answers
 *	     to netlink sockets, done() of requests
 *
 * No thread and no work queue is involved between an Accept and its Accepted.
 * Work items tell consumers what was chosen (apply.c), write out their state
 * (snapshot.c), set the addresses of a new configuration (membership.c), and
 * connect a socket to the member that sends the most (demux.c).
 *
 * Locks, outermost first: paxos_net.mutex; paxos_handles_mutex or
 * paxos_netlink.shown.mutex; paxos_group.lock; that of a dead group; the lock of
 * paxos_netlink.notices. The IP output path is called without the spinlocks.
 */

#include <linux/jump_label_ratelimit.h>
#include <linux/ktime.h>
#include <linux/list.h>
#include <linux/mempool.h>
#include <linux/mutex.h>
#include <linux/netlink.h>
#include <linux/refcount.h>
#include <linux/skbuff.h>
#include <linux/spinlock.h>
#include <linux/timer.h>
#include <linux/workqueue.h>
#include <linux/xarray.h>
#include "base/block.h"
#include "base/compat.h"
#include "consumer/consumer.h"
#include "core/core.h"
#include "core/divergence.h"
#include "net/net.h"
#include "netlink/netlink.h"
#include "stats.h"
#include <uapi/linux/paxos.h>

struct mem_cgroup;
struct paxos_stages;

/*
 * The groups of a network namespace. Whoever holds @mutex must allocate without
 * I/O: a new address cannot be set without the mutex (membership.c), and
 * write-back may need that address.
 */
struct paxos_net {
	struct mutex mutex;	/* serialises adding, setting and deleting */
	struct xarray groups;	/* by id; writers: @mutex, readers: RCU */
	u32 count;		/* how many groups; @mutex */
	u32 generation;		/* of the set of groups; writers: @mutex */
	struct list_head doomed;	/* killed, but not reaped yet; @mutex */
	struct paxos_stats __percpu *stats;	/* datagrams of no group */
};

/**
 * struct paxos_group - one member of one group, on this host
 *
 * The fields from @net to @stats are written before anybody else sees the
 * group, and constant afterwards. Each room says what protects its part.
 */
struct paxos_group {
	struct net *net;
	u32 id;
	u64 instance;
	u8 cluster[PAXOS_CLUSTER_SIZE];
	void **chunks;			/* for the core's log */
	struct mem_cgroup *payer;	/* for values; NULL: nobody pays */
	struct paxos_stats __percpu *stats;

	struct paxos_transport transport;
	struct paxos_netlink netlink;

	spinlock_t lock;	/* protects the fields from here to @core */
	bool dead;			/* deleted: do not call the core */
	bool completing;		/* done() calls of @ended are running */
	u64 locked;			/* since when, in ns; 0: not traced */
	u64 armed;			/* when @timer fires, or PAXOS_NEVER */
	u64 watch;			/* next deadline outside the core */
	u64 up;				/* members reported as up */
	mempool_t *spare;		/* for spare.c; NULL: no handle yet */
	struct paxos_consumers consumer;
	struct paxos_divergence divergence;
	bool replayed;			/* the configuration is from the disk */
	struct list_head ended;		/* requests whose done() is due */
	struct list_head timed;		/* struct paxos_stages */
	struct paxos_core core;

	struct timer_list timer;

	/* A value that was freed, for the next one; no lock: memory.c. */
	struct paxos_value *free;
	struct paxos_block_pool blocks;	/* used only with @payer */

	refcount_t refs;
	struct list_head node;		/* in paxos_net.doomed */
	struct work_struct membership;	/* holds a reference while queued */
	struct work_struct memory;	/* the same; makes room (memory.c) */
};

/* What GROUP_ADD asks for. */
struct paxos_group_config {
	u32 id;
	u8 cluster[PAXOS_CLUSTER_SIZE];
	u8 roaming;
	u8 dscp;
	struct paxos_settings settings;
	struct paxos_config config;
	struct paxos_key *key;
	struct paxos_endpoint *endpoints[PAXOS_MEMBERS_MAX + 1];
};

/**
 * struct paxos_change - what a RECONFIGURE asks for, and the result
 * @wanted: the member to change
 * @role: enum paxos_nl_role that it gets
 * @addressed: @wanted has an address
 * @renews: it gets a new generation
 * @exclusive: it must not be a member yet
 * @members: of the next configuration, to encode
 * @len: of @bytes
 * @bytes: the next configuration, encoded
 */
struct paxos_change {
	struct paxos_member wanted;
	u8 role;
	bool addressed;
	bool renews;
	bool exclusive;
	struct paxos_member members[PAXOS_MEMBERS_MAX];
	u32 len;
	u8 bytes[PAXOS_CONFIG_MAX];
};

/* A member's agent that is silent for longer than this counts as down. */
#define PAXOS_AGENT_SILENCE_US	3000000

static inline struct paxos_group *paxos_core_group(struct paxos_core *core)
{
	struct paxos_group *group = container_of(core, struct paxos_group, core);

	lockdep_assert_held(&group->lock);
	return group;
}

static inline u64 paxos_now(void)
{
	return ktime_to_us(ktime_get());
}

/* Have the timer look at the deadlines outside the core at @when or earlier. */
static inline void paxos_group_watch(struct paxos_group *group, u64 when)
{
	lockdep_assert_held(&group->lock);
	if (when < group->watch)
		group->watch = when;
}

/* There may be something to do for the consumers, or the group was deleted. */
static inline void paxos_handles_kick(struct paxos_group *group)
{
	struct paxos_handle *handle;

	lockdep_assert_held(&group->lock);
	list_for_each_entry(handle, &group->consumer.handles, node)
		queue_work(handle->queue, &handle->work);
}

/* NULL if there never was a second link. It lives as long as the group. */
static inline struct paxos_links *paxos_links(const struct paxos_group *group)
{
	return rcu_dereference_raw(group->transport.links);
}

/* The second address of member @id, or NULL. RCU, or the group's lock. */
static inline struct paxos_endpoint *
paxos_link_second(const struct paxos_group *group, u8 id)
{
	struct paxos_links *links = paxos_links(group);

	return links ? rcu_dereference_check(links->pairs[id].second,
					     lockdep_is_held(&group->lock)) :
		       NULL;
}

/* main.c: process context */
struct paxos_net *paxos_net(const struct net *net);
bool paxos_leaving(void);

/* group.c: process context */
struct paxos_group *paxos_group_get(const struct net *net, u32 id);
void paxos_group_put(struct paxos_group *group);
int paxos_group_add(struct net *net, struct paxos_group_config *config,
		    struct netlink_ext_ack *extack);
int paxos_group_del(struct paxos_group *group, bool returns);
void paxos_groups_kill(struct net *net);
void paxos_groups_reap(struct paxos_net *groups);
/* group.c: any context but hard irq */
void paxos_group_lock(struct paxos_group *group)
	__acquires(&group->lock);
void paxos_group_unlock(struct paxos_group *group)
	__releases(&group->lock);
/* group.c: group locked; before START only */
int paxos_group_renew(struct paxos_group *group);

/* memory.c: process context */
void paxos_memory_work(struct work_struct *work);
struct mem_cgroup *paxos_payer_get(const struct net *net);
/* memory.c: any context */
void *paxos_value_memory(u32 len, gfp_t gfp);
void *paxos_group_memory(struct paxos_group *group, u32 len, gfp_t gfp);
void paxos_value_release(void *value, u32 len);
void *paxos_group_memory_now(struct paxos_group *group, u32 len);
struct paxos_value *paxos_value_make(struct paxos_group *group,
				     const void *bytes, u32 len, gfp_t gfp);

static inline void paxos_value_drop(struct paxos_value *value)
{
	if (value)
		paxos_value_release(value, value->len);
}

/* memory.c: group locked */
struct paxos_value *paxos_value_alloc(struct paxos_core *core, u32 len);
void paxos_value_free(struct paxos_core *core, struct paxos_value *value);

/* chunk.c: group locked */
void *paxos_chunk_alloc(struct paxos_core *core);
void paxos_chunk_free(struct paxos_core *core, void *chunk);

/* spare.c: process context */
int paxos_spare_make(struct paxos_group *group);
/* spare.c: group locked */
struct paxos_value *paxos_spare_alloc(struct paxos_group *group, u32 len);
void paxos_spare_free(struct paxos_group *group, struct paxos_value *value);

/* event.c: group locked */
void paxos_deliver(struct paxos_core *core, u64 slot,
		   const struct paxos_value *value);
void paxos_event(struct paxos_core *core, enum paxos_event event, u64 slot,
		 u64 ballot);

/* members.c: group locked */
void paxos_member_heard(struct paxos_group *group, u8 id, u64 now);
void paxos_members_watch(struct paxos_group *group, u64 now);
void paxos_members_distance(const struct paxos_group *group, u32 *us, u32 *bytes);
u64 paxos_members_up(const struct paxos_group *group, u64 now);

/* divergence.c: group locked */
void paxos_divergence_watch(struct paxos_group *group, u64 now);
void paxos_divergence_heard(struct paxos_group *group, u8 id,
			    struct nlattr **part, u64 now);
int paxos_divergence_put(struct sk_buff *skb, const struct paxos_group *group);
int paxos_divergence_put_member(struct sk_buff *skb,
				const struct paxos_group *group, u8 id);

/* request.c: group locked */
int paxos_group_able(const struct paxos_group *group);
int paxos_request_propose(struct paxos_group *group,
			  struct paxos_request *request, const void *bytes,
			  u32 len, struct paxos_value **made, u32 timeout_ms);
int paxos_request_noop(struct paxos_group *group, struct paxos_request *request,
		       struct paxos_stages *stages, u32 timeout_ms);
int paxos_request_read(struct paxos_group *group,
		       struct paxos_request *request, u64 deadline);
int paxos_request_query(struct paxos_group *group, struct paxos_query *query, u64 topic,
			const void *bytes, u32 len, u32 timeout_ms);
void paxos_query_ended(struct paxos_core *core, void *cookie, enum paxos_outcome outcome,
		       u64 slot, u64 answer);
bool paxos_request_cancel(struct paxos_group *group,
			  struct paxos_request *request);
void paxos_ended(struct paxos_core *core, void *cookie,
		 enum paxos_outcome outcome, u64 slot);
void paxos_read_ended(struct paxos_core *core, void *cookie,
		      enum paxos_outcome outcome, u64 slot);

/* stage.c: process context */
struct paxos_stages *paxos_stages_new(struct paxos_request *request);
/* stage.c: any context but hard irq */
void paxos_stages_free(struct paxos_stages *stages);
int paxos_stages_put(struct sk_buff *skb, const struct paxos_stages *stages,
		     u64 started);
/* stage.c: group locked */
void paxos_stages_begin(struct paxos_group *group, struct paxos_stages *stages);
void paxos_stages_end(struct paxos_group *group, struct paxos_request *request);
void paxos_stages_see(struct paxos_group *group, enum paxos_event event,
		      u64 slot);
/* stage.c: whether any proposal is timed, in any group */
extern struct static_key_false_deferred paxos_stages_timed;

/* membership.c: process context */
int paxos_change_parse(struct genl_info *info, struct paxos_change *change);
void paxos_membership_work(struct work_struct *work);
int paxos_membership_init(void);
void paxos_membership_exit(void);
void paxos_group_do(struct paxos_group *group,
		    void (*job)(struct paxos_group *group));
/* membership.c: group locked, RCU */
int paxos_change_make(struct paxos_group *group, struct genl_info *info,
		      struct paxos_change *change);
void paxos_change_encode(struct paxos_group *group,
			 const struct paxos_config *next,
			 struct paxos_change *change);
/* membership.c: any context */
void paxos_group_work(struct paxos_group *group, struct work_struct *work);
/* membership.c: group locked */
void paxos_membership_changed(struct paxos_group *group, u64 slot);

#endif
