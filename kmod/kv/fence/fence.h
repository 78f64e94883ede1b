/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_FENCE_H
#define _PAXOS_KV_FENCE_H

#include <linux/hrtimer.h>
#include <linux/paxos_fence.h>
#include <linux/paxos_lock.h>
#include <linux/wait.h>
#include <uapi/linux/paxos_keys.h>
#include "kv/recipes/recipes.h"

struct file;

#define FENCE_TTL_MAX	600000		/* ms */
#define FENCE_RETRY_MS	100		/* while the lease is not being kept */
#define FENCE_RECORD_SIZE	(sizeof(PAXOS_KEYS_FENCE) + 20)

enum fence_state {
	FENCE_NEW,	/* no keep was chosen yet */
	FENCE_SAFE,
	FENCE_DOUBT,	/* subsystems were told to stop */
	FENCE_LOST,	/* the lease may end, or has ended */
};

struct fence_keep {
	u64 seq;
	u64 sent;
};

/**
 * struct kv_fence - the lease of this host, in one group
 * @refs: one for the store, and one for each keep under way
 * @kv: the store; NULL while the fence is parked
 * @net: of the store, without a reference; NULL: it has ended
 * @group: of the store
 * @parked: see park.c
 * @taken: a program wants the lease; protected by kv_replica.fence_mutex
 * @timer: sends keeps, and watches the lease's age
 * @keep_at: when it sends the next one
 * @queried: when it has sent a query whose success it has yet to check, or 0
 * @settled: queries will do. A new lease and a change of its time need keeps in the log
 * @n_keeps: how many it has proposed
 * @keeps: the last ones; protected by kv_replica.lock
 * @wanted: the time that the lease is to have; set under both mutexes of the store
 * @asked: the renewal that the last KV_RETIME named; protected by kv_replica.mutex
 * @judged: woken by @timer, so every FENCE_RETRY_MS while the lease is in doubt
 * @telling: held while @users are told; taken before @lock
 * @lock: protects the fields from here to @users, with softirqs off
 * @state: of the lease
 * @lease: its id
 * @ttl: its time, or @wanted if the lease may already have that shorter one
 * @sent: when the last keep that counts was sent
 * @took: how long that keep took
 * @armed: a program wants the host to be restarted if the lease is lost
 * @waits: but only once the lease has really ended
 * @users: struct paxos_fence, who want the restart in any case; changed under
 *         kv_replica.fence_mutex and @telling, too
 * @feeding: protects the next seven fields; taken before @telling
 * @watchdog: /dev/watchdogN, which a program has opened; or NULL
 * @watchdog_ms: its time-out; while that is being changed, the longest it may be
 * @shortest_ms: and the shortest
 * @fed_young: when it was last fed, the last keep was young enough
 * @unfed: its driver refused the last feed
 * @queue: for @feed
 * @feed: feeds it
 */
struct kv_fence {
	struct kref refs;
	struct paxos_kv *kv;
	const struct net *net;
	u32 group;
	struct list_head parked;
	bool taken;

	struct hrtimer timer;
	u64 keep_at;
	u64 queried;
	bool settled;
	u32 n_keeps;
	struct fence_keep keeps[32];
	u32 wanted;
	u64 asked;
	wait_queue_head_t judged;

	spinlock_t telling;	/* callbacks of @users */
	spinlock_t lock;	/* the lease, and who relies on it */
	enum fence_state state;
	u64 lease;
	u32 ttl;
	u64 sent;
	u64 took;
	bool armed;
	bool waits;
	struct list_head users;

	struct mutex feeding;	/* the watchdog */
	struct file *watchdog;
	u32 watchdog_ms;
	u32 shortest_ms;
	bool fed_young;
	bool unfed;
	struct workqueue_struct *queue;
	struct delayed_work feed;
};

/* The shortest time that the lease has, or may get without further notice. */
static inline u32 kv_fence_least(const struct kv_fence *fence)
{
	return min(READ_ONCE(fence->ttl), READ_ONCE(fence->wanted));
}

/* Between two keeps. */
static inline u32 kv_fence_period(const struct kv_fence *fence)
{
	return kv_fence_least(fence) / 8;
}

/* From then on, subsystems must begin nothing more. */
static inline u64 kv_fence_doubt_at(const struct kv_fence *fence)
{
	return READ_ONCE(fence->sent) + READ_ONCE(fence->ttl) / 5 * 3;
}

/* Until then nobody can have proposed the lease's expiry, with a margin. */
static inline u64 kv_fence_lost_at(const struct kv_fence *fence)
{
	return fence->sent + fence->ttl / 5 * 4;
}

/* Write the key that exists while the host with @lease may write. Returns its length. */
static inline int kv_fence_record(char key[FENCE_RECORD_SIZE], u64 lease)
{
	return scnprintf(key, FENCE_RECORD_SIZE, PAXOS_KEYS_FENCE "%llu", lease);
}

/* fence.c: process context */
void kv_fence_end(struct kv_replica *replica);
/* fence.c: process context, kv_replica.fence_mutex held */
int kv_fence_keep(struct kv_replica *replica, u64 lease, u64 ttl, u64 sent);
int kv_fence_retime(struct kv_replica *replica, u64 ttl);
int kv_fence_drop(struct kv_replica *replica);
int kv_fence_arm(struct kv_replica *replica, bool armed, bool waits);
int kv_fence_wait(struct kv_replica *replica, bool waits);
int kv_fence_adopt(struct kv_replica *replica);
/* fence.c: any context */
bool kv_fence_armed(struct kv_fence *fence);
bool kv_fence_timed(struct kv_fence *fence);
void kv_fence_kept(struct kv_fence *fence, u64 lease, u64 sent, bool applied);
u64 kv_fence_judge(struct kv_fence *fence, u64 now);
void kv_fence_lose(struct kv_fence *fence);

/* fenced.c: process context */
void kv_fenced_free(struct kv_replica *replica);
/* fenced.c: process context, kv_replica.mutex held */
void kv_fenced_tick(struct kv_replica *replica);

/* park.c: process context */
void kv_parked_net_exit(const struct net *net);
void kv_fence_park(struct kv_fence *fence);
struct kv_fence *kv_fence_unpark(const struct net *net, u32 group);

/* record.c: process context, kv_replica.mutex held */
bool kv_fence_suspended(const struct kv_replica *replica, u64 lease);
void kv_fence_follow_mode(struct kv_replica *replica);
bool kv_fence_recorded(const struct kv_replica *replica, u64 lease);
bool kv_fence_inert(const struct kv_replica *replica);
void kv_fence_retract(struct kv_replica *replica, u64 lease);

/* renew.c: process context */
void kv_renew_init(struct kv_fence *fence);
void kv_renew_start(struct kv_fence *fence, u32 ttl);
void kv_renew_stop(struct kv_fence *fence);
/* renew.c: process context, kv_replica.mutex held */
void kv_renew_applied(struct kv_replica *replica, const struct kv_result *result);
void kv_renew_tick(struct kv_replica *replica);
/* renew.c: any context */
void kv_fence_put(struct kv_fence *fence);

/* watchdog.c: process context */
int kv_watchdog_init(struct kv_fence *fence);
void kv_watchdog_exit(struct kv_fence *fence);
bool kv_watchdog_fits(u32 watchdog_ms, u32 ttl);
int kv_watchdog_give(struct kv_fence *fence, int fd, u32 timeout_ms);
int kv_watchdog_lend(struct kv_fence *fence, u32 timeout_ms);
struct file *kv_watchdog_take(struct kv_fence *fence);
/* watchdog.c: any context */
bool kv_watchdog_young(const struct kv_fence *fence, u32 watchdog_ms, u32 ttl);
void kv_watchdog_feed(struct kv_fence *fence);

#endif
