/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_NETLINK_H
#define _PAXOS_NETLINK_H

/* The genl family: commands, status, notifications and the agent's channel. */

#include <linux/mutex.h>
#include <linux/skbuff.h>
#include <net/netlink.h>
#include "core/core.h"
#include <uapi/linux/paxos.h>

struct genl_info;
struct paxos_change;
struct paxos_endpoint;
struct paxos_consumer;
struct paxos_group;
struct paxos_key;
struct paxos_group_config;

/* What a member's agent says in its heartbeats, as our agent reports it. */
struct paxos_agent_seen {
	u64 heard;		/* our time; 0: never */
	u64 commit;
	u64 durable;
	u64 incarnation;
	u32 generation;		/* of the member, in the configuration in force */
	bool suspected;		/* our agent suspects that it has failed */
	u8 levels;		/* 1 + the highest that its build knows, or 0 */
	char build[PAXOS_NL_BUILD_MAX + 1];
};

/**
 * struct paxos_agent - the agent that writes this group's records
 * @portid: of its netlink socket, 0: there is no agent
 * @pull: header of the PULL that waits
 * @waiting: a PULL waits
 * @after: the PULL wants the records after this one
 * @urgent: replies wait for records up to this one
 * @given: when the oldest record was given out that is not durable yet
 * @fresh: since when a reply has waited for a record that was not given out, at
 *         most since the last answer; 0: none
 * @last: the last record that was given out
 * @retry: when to try again to answer a PULL, 0: at once
 * @stalled: listeners were told that the disk is stalled
 */
struct paxos_agent {
	u32 portid;
	struct nlmsghdr pull;
	bool waiting;
	bool stalled;
	u64 after;
	u64 urgent;
	u64 given;
	u64 fresh;
	u64 last;
	u64 retry;
};

/**
 * struct paxos_transfer - what LEARN brings from another member's log
 * @from: that member
 * @goal: the last slot of its log
 * @heard: when something last came, 0: never
 */
struct paxos_transfer {
	u8 from;
	u64 goal;
	u64 heard;
};

/**
 * struct paxos_space - what the agent says about its log
 * @used: how many bytes it takes on the disk, 0: the agent said nothing
 * @bound: how many bytes it may take, 0: any number
 * @first: the first slot that it holds
 * @goes: slots up to here are deleted when it is full
 * @held: a member that does not have those slots yet, 0: there is none
 * @trimmed: no other log that could be asked holds a slot below this one; 0:
 *           not known
 * @snapshot: slot of the newest snapshot beside the log, 0: there is none
 * @unsaved: the log must wait for a newer snapshot, and taking one has failed
 * @missing: a consumer whose state belongs in snapshots, but which does not
 *           have the group open; or ""
 * @error: PAXOS_A_DISK_ERROR
 */
struct paxos_space {
	u64 used;
	u64 bound;
	u64 first;
	u64 goes;
	u8 held;
	u64 trimmed;
	u64 snapshot;
	bool unsaved;
	char missing[PAXOS_NL_NAME_MAX + 1];
	u32 error;
};

/**
 * struct paxos_shown - the status as shown to users without privileges
 * @mutex: protects the other fields; taken before the group's lock
 * @taken: when the status was taken, 0: never
 * @error: from taking it
 * @status: attributes of GROUP_GET, or NULL
 */
struct paxos_shown {
	struct mutex mutex;	/* protects the next 3 fields */
	u64 taken;
	int error;
	struct sk_buff *status;
};

/* A transfer that has brought nothing for this long counts as ended. */
#define PAXOS_TRANSFER_US	3000000
/* The disk counts as stalled if a record waits for longer than this. */
#define PAXOS_STALL_US		1000000

/* This room's part of a group. The group's lock protects the fields up to @seen. */
struct paxos_netlink {
	struct paxos_agent agent;
	struct paxos_transfer transfer;
	struct paxos_space space;
	u64 unready;		/* PAXOS_A_UNREADY */
	struct paxos_agent_seen seen[PAXOS_MEMBERS_MAX + 1];

	/* Notices in their order; the lock of this queue nests inside the group's. */
	struct sk_buff_head notices;

	struct paxos_shown shown;
};

static inline int paxos_put_u64(struct sk_buff *skb, int attr, u64 value)
{
	return nla_put_u64_64bit(skb, attr, value, PAXOS_A_PAD);
}

/* The number in @attr, or @otherwise if that is NULL. */
static inline u8 paxos_u8_or(const struct nlattr *attr, u8 otherwise)
{
	return attr ? nla_get_u8(attr) : otherwise;
}

static inline u32 paxos_u32_or(const struct nlattr *attr, u32 otherwise)
{
	return attr ? nla_get_u32(attr) : otherwise;
}

static inline u64 paxos_u64_or(const struct nlattr *attr, u64 otherwise)
{
	return attr ? nla_get_u64(attr) : otherwise;
}

/* persist.c: group locked */
void paxos_persist_records(struct paxos_core *core);
struct sk_buff *paxos_persist_answer(struct paxos_group *group, u32 *portid);
void paxos_persist_watch(struct paxos_group *group, u64 now);
void paxos_persist_end(struct paxos_group *group);
void paxos_persist_cancel(struct paxos_group *group);
u64 paxos_persist_oldest(const struct paxos_group *group);
/* persist.c: softirqs off */
void paxos_persist_give(struct paxos_group *group, struct sk_buff *skb,
			u32 portid);
/* persist.c: process context */
int paxos_nl_pull(struct sk_buff *skb, struct genl_info *info);

/* agent.c: group locked */
int paxos_agent_check(struct paxos_group *group, struct genl_info *info);
int paxos_agent_named(struct paxos_group *group, struct genl_info *info);
/* agent.c: process context */
int paxos_agent_init(void);
void paxos_agent_exit(void);
int paxos_record_parse(struct nlattr *attr, struct paxos_record_view *record,
		       u32 without, struct netlink_ext_ack *extack);
int paxos_nl_attach(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_restore(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_learn(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_start(struct sk_buff *skb, struct genl_info *info);

/* space.c: group locked */
int paxos_space_put(struct sk_buff *skb, const struct paxos_group *group);
/* space.c: process context */
int paxos_nl_checkpoint_get(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_space_set(struct sk_buff *skb, struct genl_info *info);

/* notify.c: group locked */
void paxos_notify_member(struct paxos_group *group, u8 event, u8 member);
void paxos_notify_agent(struct paxos_group *group, u8 event, u32 portid);
void paxos_notify_stalled(struct paxos_group *group, u32 stalled);
void paxos_notify_error(struct paxos_group *group,
			const struct nlmsghdr *request, int err,
			const char *sentence);
void paxos_notify_plain(struct paxos_group *group, u8 event);
void paxos_notify_epoch(struct paxos_group *group, u64 slot);
void paxos_notify_space(struct paxos_group *group);
void paxos_notify_diverged(struct paxos_group *group, u8 member);
void paxos_notify_halted(struct paxos_group *group);
bool paxos_notify_follows(const struct paxos_group *group);
void paxos_notify_missed(struct paxos_group *group);
void paxos_notify_chosen(struct paxos_group *group, u64 slot);
void paxos_notify_leader(struct paxos_group *group, u64 ballot);
void paxos_notify_quorum(struct paxos_group *group, u8 event);
void paxos_notify_behind(struct paxos_group *group, u64 slot);
/* notify.c: softirqs off */
void paxos_notify_queued(struct paxos_group *group);

/* propose.c: process context */
void paxos_refuse_unstarted(const struct paxos_group *group,
			    struct genl_info *info);
int paxos_nl_propose(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_read(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_reconfigure(struct sk_buff *skb, struct genl_info *info);

/* consumers.c: process context */
int paxos_nl_snapshot_begin(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_snapshot_pull(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_snapshot_end(struct sk_buff *skb, struct genl_info *info);
int paxos_consumer_put_verdict(struct sk_buff *skb, const struct paxos_consumer *consumer);
int paxos_nl_consumer_get(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_consumer_feed(struct sk_buff *skb, struct genl_info *info);

/* netlink.c: process context */
extern struct genl_family paxos_family;
struct sk_buff *paxos_reply_new(struct genl_info *info, size_t size, gfp_t gfp);
int paxos_reply(struct sk_buff *answer, struct genl_info *info, int err);
int paxos_netlink_init(void);
void paxos_netlink_exit(void);

/* keys.c: process context */
int paxos_keys_parse(struct genl_info *info, const u8 *cluster, struct paxos_key **key,
		     struct paxos_key **other);
int paxos_keys_mode(struct genl_info *info, struct paxos_key *key, const struct paxos_key *old);
/* keys.c: process context; paxos_net.mutex */
void paxos_keys_swap(struct paxos_group *group, struct paxos_key *keys[2]);

/* netlink_attr.c: process context */
int paxos_attr_config(struct genl_info *info,
		      struct paxos_group_config *config);
void paxos_attr_config_free(struct paxos_group_config *config);
int paxos_nl_group_set(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_links_set(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_peer_set(struct sk_buff *skb, struct genl_info *info);

int paxos_attr_once(struct genl_info *info);
int paxos_nest_parse(struct nlattr **part, int max, struct nlattr *nest,
		     const struct nla_policy *policy,
		     struct netlink_ext_ack *extack);
int paxos_attr_endpoint(struct genl_info *info, struct nlattr *attr,
			struct nlattr **part, struct paxos_endpoint **out);

/* level.c: group locked */
void paxos_build_heard(struct paxos_agent_seen *seen, struct nlattr *build,
		       struct nlattr *level);
int paxos_build_put(struct sk_buff *skb, const struct paxos_group *group,
		    u8 id);
/* level.c: group locked, RCU */
int paxos_level_make(struct paxos_group *group, struct genl_info *info,
		     struct paxos_change *change);

/* status.c: process context */
int paxos_nl_group_get(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_group_start(struct netlink_callback *cb);
int paxos_nl_group_dump(struct sk_buff *skb, struct netlink_callback *cb);

/* dump.c: process context */
int paxos_nl_log_start(struct netlink_callback *cb);
int paxos_nl_log_dump(struct sk_buff *skb, struct netlink_callback *cb);
/* dump.c: group locked */
int paxos_chosen_put(struct sk_buff *skb, struct paxos_group *group, u64 slot);
size_t paxos_chosen_size(const struct paxos_group *group, u64 slot);

/* policy.c: the attributes of each command; uapi/paxos.yaml says the same. */
extern const struct nla_policy paxos_group_policy[PAXOS_A_GROUP + 1];
extern const struct nla_policy paxos_group_del_policy[PAXOS_A_CLUSTER + 1];
extern const struct nla_policy paxos_group_add_policy[PAXOS_A_MAX + 1];
extern const struct nla_policy paxos_group_set_policy[PAXOS_A_MAX + 1];
extern const struct nla_policy paxos_propose_policy[PAXOS_A_MAX + 1];
extern const struct nla_policy paxos_read_policy[PAXOS_A_MAX + 1];
extern const struct nla_policy paxos_log_policy[PAXOS_A_MAX + 1];
extern const struct nla_policy paxos_attach_policy[PAXOS_A_MAX + 1];
extern const struct nla_policy paxos_restore_policy[PAXOS_A_MAX + 1];
extern const struct nla_policy paxos_start_policy[PAXOS_A_MAX + 1];
extern const struct nla_policy paxos_pull_policy[PAXOS_A_MAX + 1];
extern const struct nla_policy paxos_learn_policy[PAXOS_A_MAX + 1];
extern const struct nla_policy paxos_space_set_policy[PAXOS_A_MAX + 1];
extern const struct nla_policy paxos_feed_policy[PAXOS_A_MAX + 1];
extern const struct nla_policy paxos_snapshot_policy[PAXOS_A_MAX + 1];
extern const struct nla_policy paxos_snapshot_pull_policy[PAXOS_A_MAX + 1];
extern const struct nla_policy paxos_peer_set_policy[PAXOS_A_MAX + 1];
extern const struct nla_policy paxos_links_set_policy[PAXOS_A_MAX + 1];
extern const struct nla_policy paxos_transfer_policy[PAXOS_A_MAX + 1];
extern const struct nla_policy paxos_reconfigure_policy[PAXOS_A_MAX + 1];

extern const struct nla_policy
	paxos_member_add_policy[PAXOS_A_MEMBER_MAX + 1];
extern const struct nla_policy
	paxos_member_set_policy[PAXOS_A_MEMBER_MAX + 1];
extern const struct nla_policy
	paxos_member_peer_policy[PAXOS_A_MEMBER_MAX + 1];
extern const struct nla_policy
	paxos_member_change_policy[PAXOS_A_MEMBER_MAX + 1];
extern const struct nla_policy paxos_record_policy[PAXOS_A_RECORD_MAX + 1];

#endif
