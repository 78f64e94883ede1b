/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_NETLINK_H
#define _PAXOS_KV_NETLINK_H

/* The generic netlink family of uapi/linux/paxos_kv.h. */

#include "kv/fence/fence.h"

/* A command that a worker goes on with: see kv_set_aside(). */
struct kv_aside {
	struct work_struct work;
	struct kv_replica *replica;
	void (*run)(struct kv_replica *replica, struct kv_aside *aside);
};

/**
 * struct kv_get - which keys a command names, and what it wants of them
 * @range: the keys; with @exact, its prefix is the key
 * @choice: for @oldest
 * @census: what kv_get_find() has counted for @queue
 * @pass: of a netlink command, from kv_pass_read()
 * @exact: one key
 * @oldest: only the key that kv_get_oldest() finds
 * @queue: the census of a queue
 * @large: as in struct kv_answer
 * @long_keys: as in struct kv_answer
 * @total: say how many there are, too
 * @show: enum paxos_kv_show
 */
struct kv_get {
	struct kv_range range;
	struct kv_choice choice;
	struct kv_census census;
	struct kv_pass *pass;
	bool exact;
	bool oldest;
	bool queue;
	bool large;
	bool long_keys;
	bool total;
	u8 show;
};

#define PAXOS_KV_REFUSE_GROUP(extack, attr)				\
	PAXOS_REFUSE_FMT(extack, "no group %u in this network namespace", \
			 nla_get_u32(attr))

extern struct genl_family paxos_kv_family;

/* Like kv_answer_new(), for the command @info. */
static inline int kv_nl_answer_new(struct kv_answer *answer, struct genl_info *info,
				   size_t size)
{
	return kv_answer_new(answer, genl_info_net(info), info->snd_portid, info->snd_seq,
			     info->genlhdr->cmd, size);
}

/* Send @answer. @err: an attribute had no room, which its size rules out. */
static inline int kv_nl_answer_send(struct kv_answer *answer, int err)
{
	if (WARN_ON_ONCE(err)) {
		kv_answer_free(answer);
		return err;
	}
	return kv_answer_send(answer);
}

static inline int kv_put_u64(struct sk_buff *skb, int attr, u64 value)
{
	return nla_put_u64_64bit(skb, attr, value, PAXOS_KV_A_PAD);
}

/* netlink.c: process context */
struct kv_replica *kv_nl_replica(struct genl_info *info);
int kv_nl_find_replica(struct genl_info *info);
int kv_nl_run(struct sk_buff *skb, struct genl_info *info);

/* access.c: process context */
void kv_access_init(struct kv_access *access);
struct kv_pass *kv_pass_new(const struct sk_buff *request, const struct nlattr *group,
			    enum kv_use use, struct netlink_ext_ack *extack);
int kv_nl_access_set(struct sk_buff *skb, struct genl_info *info);
int kv_nl_access_get(struct sk_buff *skb, struct netlink_callback *cb);
/* access.c: any context but hard interrupt */
void kv_access_free(struct kv_access *access);

/* turn.c: process context */
void kv_turns_init(struct kv_turns *turns);
int kv_turn(struct kv_replica *replica, struct sk_buff *skb, struct genl_info *info);

/* wait.c: process context */
int kv_wait(struct kv_replica *replica, const struct sk_buff *skb,
	    struct genl_info *info, const struct kv_get *get);
int kv_nl_barrier(struct sk_buff *skb, struct genl_info *info);
/* wait.c: process context, kv_replica.mutex held */
void kv_waiters_serve(struct kv_replica *replica, int err);
void kv_waiters_tell(struct kv_replica *replica, int error);

/* change.c: process context */
int kv_nl_txn(struct sk_buff *skb, struct genl_info *info);
int kv_nl_txns(struct sk_buff *skb, struct genl_info *info);
int kv_nl_numbers(struct sk_buff *skb, struct genl_info *info);
int kv_nl_history(struct sk_buff *skb, struct genl_info *info);

/* get.c: process context */
int kv_get_parse(struct nlattr **attrs, struct netlink_ext_ack *extack,
		 struct kv_get *get);
int kv_get_refuse(struct netlink_ext_ack *extack, const struct kv_get *get,
		  int err);
int kv_pass_read(struct kv_pass *pass, struct kv_get *get, struct netlink_ext_ack *extack);
size_t kv_get_size(const struct kv_get *get);
void kv_get_copy(struct kv_get *to, u8 *bytes, const struct kv_get *get);
int kv_nl_get(struct sk_buff *skb, struct genl_info *info);
int kv_nl_value(struct sk_buff *skb, struct genl_info *info);
/* get.c: process context, kv_replica.mutex held; they may rest */
int kv_get_find(struct kv_store *store, struct kv_get *get, kv_found found,
		void *context);
int kv_get_serve(struct kv_replica *replica, struct kv_get *get, const struct nlmsghdr *request,
		 struct netlink_ext_ack *extack);

/* read.c: process context */
int kv_dump_admit(struct netlink_callback *cb, struct kv_pass **pass);
struct kv_replica *kv_dump_replica(struct netlink_callback *cb);
int kv_nl_info(struct sk_buff *skb, struct genl_info *info);
int kv_nl_gets_start(struct netlink_callback *cb);
int kv_nl_gets(struct sk_buff *skb, struct netlink_callback *cb);
int kv_nl_gets_done(struct netlink_callback *cb);

/* lease.c: process context */
int kv_nl_lease(struct sk_buff *skb, struct genl_info *info);
int kv_nl_leases_start(struct netlink_callback *cb);
int kv_nl_leases(struct sk_buff *skb, struct netlink_callback *cb);
int kv_nl_leases_done(struct netlink_callback *cb);

/* watch.c: process context */
int kv_nl_watch(struct sk_buff *skb, struct genl_info *info);
/* watch.c: process context, kv_replica.mutex held */
void kv_watches_start(struct kv_replica *replica, u64 slot);
void kv_watches_tell(struct kv_replica *replica);
void kv_watches_review(struct kv_replica *replica);
void kv_watches_tick(struct kv_replica *replica);
void kv_watches_end(struct kv_replica *replica);

/* deferred.c: process context, kv_replica.mutex held */
bool kv_set_aside(struct kv_replica *replica, struct kv_aside *aside,
		  void (*run)(struct kv_replica *replica, struct kv_aside *aside));

/* fence_command.c: process context */
int kv_nl_fence_keep(struct sk_buff *skb, struct genl_info *info);
int kv_nl_fence_arm(struct sk_buff *skb, struct genl_info *info);
int kv_nl_fence_watchdog(struct sk_buff *skb, struct genl_info *info);
int kv_nl_fence_get(struct sk_buff *skb, struct genl_info *info);

/* usage.c: process context */
void kv_usage_init(struct kv_usage *usage);
void kv_usage_count(struct kv_usage *usage, const struct kv_pass *pass, u32 writes);
int kv_nl_usage(struct sk_buff *skb, struct genl_info *info);
int kv_nl_quota(struct sk_buff *skb, struct genl_info *info);
/* usage.c: any context but hard interrupt */
void kv_usage_free(struct kv_usage *usage);

#endif
