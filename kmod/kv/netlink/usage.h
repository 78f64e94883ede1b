/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_USAGE_H
#define _PAXOS_KV_USAGE_H

/* Who writes most on this host, and who is closest to a limit. Nothing here is enforced. */

#include "kv/grants/grants.h"

#define KV_SENDER_BITS	4
#define KV_QUOTAS	8

struct kv_sender {
	union kv_name name;
	kuid_t uid;
	u32 writes;
};

/* A quota that a gateway has announced. It lasts until @pass, with a reference, is void. */
struct kv_quota {
	struct kv_pass *pass;
	u64 bytes;
	u64 used;
	u16 len;
	u8 key[PAXOS_KV_USAGE_KEY_MAX];
};

/**
 * struct kv_usage - the part of a replica for PAXOS_KV_CMD_USAGE
 * @lock: protects the next 3 fields; no other lock is taken inside it
 * @since: when the current period began, in jiffies
 * @senders: of this period, in pairs by hash. A newcomer replaces the less busy of its pair
 * @busiest: of the previous period, with its writes per second
 * @quotas: protected by kv_replica.mutex
 */
struct kv_usage {
	spinlock_t lock;	/* the senders */
	unsigned long since;
	struct kv_sender senders[1 << KV_SENDER_BITS][2];
	struct kv_sender busiest;
	struct kv_quota quotas[KV_QUOTAS];
};

/* usage.c: process context */
void kv_usage_init(struct kv_usage *usage);
void kv_usage_count(struct kv_usage *usage, const struct kv_pass *pass);
int kv_nl_usage(struct sk_buff *skb, struct genl_info *info);
int kv_nl_quota(struct sk_buff *skb, struct genl_info *info);
/* usage.c: process context, kv_replica.mutex held */
void kv_usage_refused(struct kv_rules *grants, const struct kv_prefix *copy);
/* usage.c: any context but hard interrupt */
void kv_usage_free(struct kv_usage *usage);

#endif
