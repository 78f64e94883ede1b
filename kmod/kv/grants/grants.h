/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_GRANTS_H
#define _PAXOS_KV_GRANTS_H

/*
 * Who may do what over netlink. Each command gets a pass, which stays with it until it
 * is answered:
 *
 *	CAP_NET_ADMIN	the socket's own pass, without a scope
 *	narrowed	a pass with the socket's rules			socket.c
 *	lent		a pass with its opener's grants, and as below
 *	anybody else	a pass with the grants that apply		netlink/access.c
 *			and a charge to the user's account		account.c
 *
 * pass.c holds a command to its scope, by core/scope.c. share.c has users wait for each other.
 */

#include <linux/refcount.h>
#include "kv/core/scope.h"
#include "kv/kv.h"

#define KV_USER_LEASES	512
#define KV_ACCOUNTS_MAX	1024
#define KV_CHANGE_BYTES	1024	/* a change counts as this much more than its size */
#define KV_SHARE_MIN	(5 * KV_CHANGE_BYTES)

/* What an account counts. */
enum kv_use {
	KV_USE_REQUESTS,	/* that this host answers by itself */
	KV_USE_TURNS,		/* requests that wait for the group */
	KV_USE_KEEPS,
	KV_USE_WATCHES,
	KV_USE_SOCKETS,
	KV_USE_BYTES,		/* of changes */
	KV_USE_WAITING,		/* bytes of commands in its line */
	KV_USES,
};

/* The user or the group to whom a prefix is granted; the other one is invalid. */
struct kv_grantee {
	kuid_t uid;
	kgid_t gid;
};

/**
 * struct kv_rules - the prefixes of a narrowed socket, or all grants of a group
 * @refs: one for the socket or the replica, one for each pass
 * @replaced: other rules apply now. Only this, @refusing and @ahead ever change
 * @group: its id
 * @scope: all of @prefixes
 * @grantees: one for each prefix; they count only in grants
 * @refusing: likewise: until when its quota is reported as refusing; protected by
 *            kv_replica.mutex
 * @ahead: likewise: what its grantees' entries that are not applied yet may add below it
 * @prefixes: followed by @refusing, by @ahead, by @grantees and by the keys
 */
struct kv_rules {
	refcount_t refs;
	bool replaced;
	u32 group;
	struct kv_scope scope;
	struct kv_grantee *grantees;
	u64 *refusing;
	atomic64_t *ahead;
	struct kv_prefix prefixes[];
};

/* The lease @id; or without one, a grant that may have made a lease, @until it would end. */
struct kv_tenancy {
	u64 id;
	u64 until;
};

/**
 * struct kv_account - what a user with grants takes of a store on this host
 * @refs: one for struct kv_access, one for each pass and socket
 * @uid: of the user
 * @all: the account of all users together; NULL in that one
 * @used: by enum kv_use
 * @ahead: the cost of entries that are not applied yet
 * @line: its commands that wait for their turn; protected by kv_turns.mutex
 * @node: in &kv_turns.round, if there are any
 * @leases: KV_USER_LEASES of them, except in @all; protected by kv_replica.mutex
 */
struct kv_account {
	refcount_t refs;
	kuid_t uid;
	struct kv_account *all;
	atomic_t used[KV_USES];
	atomic64_t ahead;
	struct list_head line;
	struct list_head node;
	struct kv_tenancy leases[];
};

/**
 * struct kv_pass - what a netlink command may do, and where it came from
 * @refs: one for the command, one for whatever answers it later
 * @socket: with a reference, unless this is its own pass
 * @rules: with a reference; NULL: it is privileged, and no other field counts
 * @scope: from @rules
 * @account: with a reference, if @scope is granted
 * @use: enum kv_use: what the command counts as; KV_USES: it has yet to get its turn
 * @rest: it counts as so many more, because it is a batch
 * @unknown: its outcome is
 * @bytes: its part of KV_USE_BYTES
 * @replica: once it has its turn; whoever holds the pass keeps that alive
 * @begun: when it got its turn, if the share applied then; or 0
 * @cost: its part of &kv_account.ahead
 * @loads: of its transactions; while it has a @cost, they are part of &kv_rules.ahead
 * @tenancy: for the lease that it asks for, or NULL
 * @ttl: of that lease
 * @doubts: as in struct kv_verdict
 */
struct kv_pass {
	refcount_t refs;
	struct kv_socket *socket;
	struct kv_rules *rules;
	struct kv_scope scope;
	struct kv_account *account;
	u8 use;
	u8 rest;
	bool unknown;
	u32 bytes;
	struct kv_replica *replica;
	ktime_t begun;
	u64 cost;
	struct kv_load *loads;
	struct kv_tenancy *tenancy;
	u64 ttl;
	u64 doubts[KV_DOUBTS];
};

/**
 * struct kv_socket - a netlink socket that has used a store
 * @own: for its privileged commands. Its references are those of the whole
 * @node: in the table of sockets, by @net and @portid
 * @sk: NULL once it is closed. It has no reference, which would keep its namespace alive
 * @net: only to compare with
 * @portid: of @sk
 * @name: of the process that used it first
 * @lock: protects @rules
 * @rules: if it is narrowed
 * @account: the first one that it used, which counts it; or NULL
 */
struct kv_socket {
	struct kv_pass own;
	struct hlist_node node;
	struct sock __rcu *sk;
	const struct net *net;
	u32 portid;
	union kv_name name;
	spinlock_t lock;	/* @rules and their count */
	struct kv_rules *rules;
	struct kv_account *account;
};

static inline struct kv_pass *kv_pass_hold(struct kv_pass *pass)
{
	refcount_inc(&pass->refs);
	return pass;
}

/* Is this u8 given, and not 0? */
static inline bool kv_nl_flag(const struct nlattr *attr)
{
	return attr && nla_get_u8(attr);
}

/* refuse.c: any context */
int kv_refuse(struct netlink_ext_ack *extack, int err);

/* socket.c: process context */
int kv_sockets_init(void);
void kv_sockets_exit(void);
struct kv_socket *kv_socket_of(const struct sk_buff *request);
struct kv_rules *kv_socket_rules(struct kv_socket *socket);
int kv_nl_narrow(struct sk_buff *skb, struct genl_info *info);
int kv_nl_lend(struct sk_buff *skb, struct genl_info *info);
/* socket.c: any context */
bool kv_socket_closed(const struct kv_socket *socket);

/* rules.c: process context */
void kv_rules_init(void);
struct kv_rules *kv_rules_parse(struct genl_info *info, bool grants);
u64 kv_holder(const struct kv_scope *scope);
/* rules.c: any context but hard interrupt */
void kv_rules_put(struct kv_rules *rules);

/* account.c: process context, kv_access.mutex held */
struct kv_account *kv_account_get(struct kv_access *access, kuid_t uid);
/* account.c: process context, kv_replica.mutex held */
struct kv_tenancy *kv_account_tenancy(struct kv_account *account, const struct kv_store *store,
				      struct netlink_ext_ack *extack);
u32 kv_account_leases(const struct kv_account *account, const struct kv_store *store);
/* account.c: any context but hard interrupt */
int kv_account_charge(struct kv_account *account, enum kv_use use, u32 amount,
		      struct netlink_ext_ack *extack);
u32 kv_account_limit(const struct kv_account *account, enum kv_use use);
void kv_account_credit(struct kv_account *account, enum kv_use use, u32 amount);
void kv_account_put(struct kv_account *account);

/* share.c: process context, kv_turns.mutex held */
bool kv_turn_take(struct kv_replica *replica, const struct genl_info *info);
/* share.c: process context, kv_replica.mutex held */
void kv_turn_applied(const struct kv_pass *pass);
/* share.c: any context but hard interrupt */
void kv_turns_kick(struct kv_replica *replica);

/* pass.c: process context */
int kv_pass_run(const struct kv_pass *pass, struct kv_replica *replica,
		int (*run)(void *context), void *context, struct netlink_ext_ack *extack);
int kv_pass_reserve(const struct kv_pass *pass, struct genl_info *info);
int kv_pass_entry(struct kv_pass *pass, struct kv_replica *replica, struct kv_writer *writer,
		  struct netlink_ext_ack *extack);
/* pass.c: process context, kv_replica.mutex held */
bool kv_pass_applied(struct kv_pass *pass, struct kv_store *store,
		     const struct kv_result *result);
/* pass.c: any context but hard interrupt */
bool kv_pass_void(const struct kv_pass *pass);
void kv_pass_put(struct kv_pass *pass);

#endif
