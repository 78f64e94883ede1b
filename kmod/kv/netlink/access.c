// SPDX-License-Identifier: GPL-2.0
#include <linux/bsearch.h>
#include <linux/cred.h>
#include <linux/err.h>
#include <linux/fs.h>
#include "base/narrowed.h"
#include "kv/netlink/netlink.h"

/*
 * Admitting a netlink command. The grants to the users and groups of this host are looked up
 * for every command.
 */

void kv_access_init(struct kv_access *access)
{
	mutex_init(&access->mutex);
	xa_init(&access->accounts);
}

void kv_access_free(struct kv_access *access)
{
	struct kv_account *account;
	unsigned long uid;

	xa_for_each(&access->accounts, uid, account)
		kv_account_put(account);
	xa_destroy(&access->accounts);
	kv_account_put(access->all);
	kv_rules_put(access->grants);
}

/*
 * Both who opened a socket and who sends on it must be allowed, as for a capability.
 * Otherwise a setuid program could be made to write a command to somebody's socket.
 * One of them is NULL if it has CAP_NET_ADMIN, and so is the sender if the socket is lent.
 */
struct callers {
	const struct cred *opener;
	const struct cred *sender;
};

static struct callers callers_of(const struct sk_buff *request)
{
	struct sock *sk = NETLINK_CB(request).sk;
	struct user_namespace *owner = sock_net(sk)->user_ns;
	const struct file *file = sk->sk_socket->file;

	if (paxos_lent(sk))
		return (struct callers){ file->f_cred, NULL };
	if (file_ns_capable(file, owner, CAP_NET_ADMIN))
		return (struct callers){ NULL, current_cred() };
	return (struct callers){
		file->f_cred,
		ns_capable_noaudit(owner, CAP_NET_ADMIN) ? NULL : current_cred(),
	};
}

static int gid_order(const void *a, const void *b)
{
	return gid_gt(*(const kgid_t *)a, *(const kgid_t *)b) -
	       gid_lt(*(const kgid_t *)a, *(const kgid_t *)b);
}

static bool grantee_is(const struct kv_grantee *grantee, const struct cred *cred)
{
	if (!cred)
		return true;
	if (uid_valid(grantee->uid))
		return uid_eq(grantee->uid, cred->euid);
	return gid_eq(grantee->gid, cred->egid) ||
	       bsearch(&grantee->gid, cred->group_info->gid, cred->group_info->ngroups,
		       sizeof(kgid_t), gid_order);
}

/* Count the grants that apply to @callers, and copy them @to there unless it is NULL. */
static u32 grants_select(const struct kv_rules *grants, struct callers callers,
			 struct kv_prefix *to)
{
	u32 i, count = 0;

	for (i = 0; grants && i < grants->scope.count; i++) {
		if (!grantee_is(&grants->grantees[i], callers.opener) ||
		    !grantee_is(&grants->grantees[i], callers.sender))
			continue;
		if (to)
			to[count] = grants->prefixes[i];
		count++;
	}
	return count;
}

/* A pass with rules, a scope and an account, whose prefixes follow it; or ERR_PTR(). */
static struct kv_pass *access_pass(struct kv_access *access, struct callers callers, kuid_t uid)
{
	u32 count = grants_select(access->grants, callers, NULL);
	struct kv_account *account;
	struct kv_pass *pass;

	lockdep_assert_held(&access->mutex);
	if (!count)
		return ERR_PTR(-EPERM);
	account = kv_account_get(access, uid);
	if (IS_ERR(account))
		return ERR_CAST(account);
	/* the account bounds these; the sender's cgroup could hold up the mutex */
	pass = kvzalloc(sizeof(*pass) + count * sizeof(struct kv_prefix), GFP_KERNEL);
	if (!pass) {
		kv_account_put(account);
		return ERR_PTR(-ENOMEM);
	}
	refcount_set(&pass->refs, 1);
	refcount_inc(&access->grants->refs);
	pass->rules = access->grants;
	pass->account = account;
	pass->use = KV_USES;
	pass->scope = (struct kv_scope){
		.prefixes = (struct kv_prefix *)(pass + 1),
		.count = grants_select(access->grants, callers, (struct kv_prefix *)(pass + 1)),
		/* as the configuration has it, whatever user namespace the sender is in */
		.uid = from_kuid_munged(&init_user_ns, uid),
		.granted = true,
	};
	pass->scope.holder = kv_holder(&pass->scope);
	return pass;
}

/* Count the command of @pass, and its socket if that is new. */
static int pass_charge(struct kv_pass *pass, const struct sk_buff *request, enum kv_use use,
		       struct netlink_ext_ack *extack)
{
	struct kv_socket *socket = kv_socket_of(request);
	struct kv_account *account = pass->account;
	int err;

	if (IS_ERR(socket))
		return kv_refuse(extack, PTR_ERR(socket));
	pass->socket = kv_pass_hold(&socket->own)->socket;
	if (!READ_ONCE(socket->account)) {
		err = kv_account_charge(account, KV_USE_SOCKETS, 1, extack);
		if (err)
			return err;
		if (cmpxchg(&socket->account, NULL, account))
			kv_account_credit(account, KV_USE_SOCKETS, 1);
		else
			refcount_inc(&account->refs);
	}
	if (use == KV_USE_TURNS)	/* see kv_turn() */
		return 0;
	err = kv_account_charge(account, use, 1, extack);
	if (!err)
		pass->use = use;
	return err;
}

/**
 * pass_granted() - the pass for a command that relies on grants
 * @request: the command
 * @group: that it names, or 0
 * @use: what it counts as
 * @extack: gets a message
 *
 * Without a grant, nothing is allocated, and no store is opened.
 *
 * Return: the pass; or ERR_PTR() of -EPERM, -EAGAIN or -ENOMEM.
 */
static struct kv_pass *pass_granted(const struct sk_buff *request, u32 group, enum kv_use use,
				    struct netlink_ext_ack *extack)
{
	struct kv_replica *replica = kv_replica_find(sock_net(NETLINK_CB(request).sk), group);
	const struct callers callers = callers_of(request);
	const kuid_t uid = (callers.sender ?: callers.opener)->euid;
	struct kv_pass *pass = ERR_PTR(-EPERM);
	int err;

	if (replica) {
		mutex_lock(&replica->access.mutex);
		pass = access_pass(&replica->access, callers, uid);
		mutex_unlock(&replica->access.mutex);
	}
	err = PTR_ERR_OR_ZERO(pass);
	if (err == -EPERM)
		NL_SET_ERR_MSG(extack, "needs CAP_NET_ADMIN, or a Grant in paxosd.conf");
	else if (err)
		kv_refuse(extack, err);
	else
		err = pass_charge(pass, request, use, extack);
	if (err == -EAGAIN && use == KV_USE_WATCHES)
		WRITE_ONCE(replica->access.review, true);
	if (replica)
		kv_replica_put(replica);
	if (err && !IS_ERR(pass))
		kv_pass_put(pass);
	return err ? ERR_PTR(err) : pass;
}

static struct kv_pass *pass_narrowed(struct kv_socket *socket, u32 group,
				     struct netlink_ext_ack *extack)
{
	struct kv_pass *pass = kzalloc(sizeof(*pass), GFP_KERNEL_ACCOUNT);

	if (!pass)
		return ERR_PTR(kv_refuse(extack, -ENOMEM));
	refcount_set(&pass->refs, 1);
	pass->socket = kv_pass_hold(&socket->own)->socket;
	pass->rules = kv_socket_rules(socket);
	pass->scope = pass->rules->scope;
	if (group == pass->rules->group)
		return pass;
	PAXOS_REFUSE_FMT(extack, "this socket is narrowed to group %u", pass->rules->group);
	kv_pass_put(pass);
	return ERR_PTR(-EPERM);
}

/**
 * kv_pass_new() - admit a command
 * @request: the command
 * @group: the attribute that names its group, or NULL
 * @use: what it counts as, if it comes from a user with grants
 * @extack: gets a message
 *
 * Return: its pass, for kv_pass_put(); or ERR_PTR().
 */
struct kv_pass *kv_pass_new(const struct sk_buff *request, const struct nlattr *group,
			    enum kv_use use, struct netlink_ext_ack *extack)
{
	const bool narrowed = paxos_narrowed(request);
	const u32 id = group ? nla_get_u32(group) : 0;
	struct kv_socket *socket;

	if (!narrowed && !netlink_net_capable(request, CAP_NET_ADMIN))
		return pass_granted(request, id, use, extack);
	socket = kv_socket_of(request);
	if (IS_ERR(socket))
		return ERR_PTR(kv_refuse(extack, PTR_ERR(socket)));
	if (!narrowed)
		return kv_pass_hold(&socket->own);
	return paxos_lent(NETLINK_CB(request).sk) ? pass_granted(request, id, use, extack) :
						    pass_narrowed(socket, id, extack);
}

static bool grants_equal(const struct kv_rules *a, const struct kv_rules *b)
{
	const struct kv_prefix *ours = a->prefixes, *theirs = b->prefixes;
	u32 i;

	if (a->scope.count != b->scope.count)
		return false;
	for (i = 0; i < a->scope.count; i++, ours++, theirs++)
		if (kv_order_bytes(ours->key, ours->len, theirs->key, theirs->len) ||
		    ours->write != theirs->write || ours->exact != theirs->exact ||
		    ours->quota != theirs->quota)
			return false;
	return !memcmp(a->grantees, b->grantees, a->scope.count * sizeof(*a->grantees));
}

/* Returns the rules that @replica does not need, or NULL. */
static struct kv_rules *grants_replace(struct kv_replica *replica, struct kv_rules *grants)
{
	struct kv_access *access = &replica->access;

	mutex_lock(&access->mutex);
	if (!access->grants || !grants_equal(access->grants, grants))
		swap(access->grants, grants);
	if (grants)
		WRITE_ONCE(grants->replaced, true);
	mutex_unlock(&access->mutex);
	mutex_lock(&replica->mutex);
	kv_watches_review(replica);
	mutex_unlock(&replica->mutex);
	return grants;
}

/* Only a grant makes this host hold the store. One that has stopped takes them, too. */
int kv_nl_access_set(struct sk_buff *skb, struct genl_info *info)
{
	struct kv_rules *grants = kv_rules_parse(info, true);
	struct kv_replica *replica;

	if (IS_ERR(grants))
		return PTR_ERR(grants);
	replica = grants->scope.count ? kv_nl_replica(info) :
					kv_replica_find(genl_info_net(info), grants->group);
	if (!IS_ERR_OR_NULL(replica)) {
		grants = grants_replace(replica, grants);
		kv_replica_put(replica);
	}
	kv_rules_put(grants);
	return PTR_ERR_OR_ZERO(replica);
}

static int grant_put(struct sk_buff *skb, const struct kv_prefix *prefix,
		     const struct kv_grantee *grantee)
{
	struct nlattr *nest = nla_nest_start(skb, PAXOS_KV_A_PREFIX);
	struct user_namespace *reader = current_user_ns();

	if (!nest || nla_put(skb, PAXOS_KV_A_PREFIX_KEY, prefix->len, prefix->key) ||
	    nla_put_u8(skb, PAXOS_KV_A_PREFIX_WRITE, prefix->write) ||
	    nla_put_u8(skb, PAXOS_KV_A_PREFIX_EXACT, prefix->exact) ||
	    (uid_valid(grantee->uid) ?
	     nla_put_u32(skb, PAXOS_KV_A_PREFIX_UID, from_kuid_munged(reader, grantee->uid)) :
	     nla_put_u32(skb, PAXOS_KV_A_PREFIX_GID, from_kgid_munged(reader, grantee->gid))) ||
	    (prefix->write && nla_put_u64_64bit(skb, PAXOS_KV_A_PREFIX_QUOTA, prefix->quota,
						PAXOS_KV_A_PREFIX_PAD)))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

/* args[0]: how many were shown */
static void grants_dump(struct sk_buff *skb, struct netlink_callback *cb,
			struct kv_replica *replica)
{
	const struct kv_rules *grants = replica->access.grants;
	void *header;
	u32 i;

	for (i = cb->args[0]; grants && i < grants->scope.count; cb->args[0] = ++i) {
		header = genlmsg_put(skb, NETLINK_CB(cb->skb).portid, cb->nlh->nlmsg_seq,
				     &paxos_kv_family, NLM_F_MULTI, PAXOS_KV_CMD_ACCESS_GET);
		if (!header)
			return;
		if (grant_put(skb, &grants->prefixes[i], &grants->grantees[i])) {
			genlmsg_cancel(skb, header);
			return;
		}
		genlmsg_end(skb, header);
	}
}

int kv_nl_access_get(struct sk_buff *skb, struct netlink_callback *cb)
{
	const struct nlattr *group = paxos_dump_attrs(cb)[PAXOS_KV_A_GROUP];
	struct kv_replica *replica;

	if (paxos_refuse_narrowed(cb->skb, cb->extack))
		return -EPERM;
	if (!group)
		return PAXOS_REFUSE(cb->extack, -EINVAL, "a group must be named");
	replica = kv_replica_find(sock_net(skb->sk), nla_get_u32(group));
	if (!replica)
		return 0;
	mutex_lock(&replica->access.mutex);
	grants_dump(skb, cb, replica);
	mutex_unlock(&replica->access.mutex);
	kv_replica_put(replica);
	return skb->len;
}
