// SPDX-License-Identifier: GPL-2.0
#include <linux/cred.h>
#include <linux/hash.h>
#include <linux/math64.h>
#include "kv/netlink/netlink.h"

#define REFUSED_PERMILLE 800	/* one oversized write must not hide a quota that is nearly full */
#define ROW_SIZE	(128 + PAXOS_KV_USAGE_KEY_MAX)

/* One PAXOS_KV_A_USAGE. */
struct row {
	u8 kind;
	struct kv_grantee who;
	union kv_name name;
	u64 used;
	u64 limit;
	bool refused;
	u16 len;
	u8 key[PAXOS_KV_USAGE_KEY_MAX];
};

void kv_usage_init(struct kv_usage *usage)
{
	spin_lock_init(&usage->lock);
	usage->since = jiffies;
}

void kv_usage_free(struct kv_usage *usage)
{
	int i;

	for (i = 0; i < KV_QUOTAS; i++)
		kv_pass_put(usage->quotas[i].pass);
}

static void period_end(struct kv_usage *usage)
{
	const struct kv_sender *most = usage->senders[0];
	int i;

	for (i = 0; i < 2 << KV_SENDER_BITS; i++)
		if (usage->senders[i / 2][i % 2].writes > most->writes)
			most = &usage->senders[i / 2][i % 2];
	usage->busiest = *most;
	usage->busiest.writes = div64_u64((u64)most->writes * HZ, jiffies - usage->since);
	usage->since = jiffies;
	memset(usage->senders, 0, sizeof(usage->senders));
}

static bool sender_is(const struct kv_sender *sender, const union kv_name *name, kuid_t uid)
{
	return sender->name.words[0] == name->words[0] &&
	       sender->name.words[1] == name->words[1] && uid_eq(sender->uid, uid);
}

/* The command of @pass has proposed an entry. With an account, it runs in a worker. */
void kv_usage_count(struct kv_usage *usage, const struct kv_pass *pass, u32 writes)
{
	const kuid_t uid = pass->account ? pass->account->uid : current_cred()->euid;
	const union kv_name *name = &pass->socket->name;
	const u32 hash = hash_64(name->words[0] ^ name->words[1] ^ __kuid_val(uid), KV_SENDER_BITS);
	struct kv_sender *pair = usage->senders[hash];

	spin_lock(&usage->lock);
	if (unlikely(jiffies - usage->since >= HZ))
		period_end(usage);
	if (sender_is(&pair[0], name, uid))
		pair[0].writes += writes;
	else if (sender_is(&pair[1], name, uid))
		pair[1].writes += writes;
	else
		pair[pair[1].writes < pair[0].writes] = (struct kv_sender){ *name, uid, writes };
	spin_unlock(&usage->lock);
}

static u64 row_permille(u64 used, u64 limit, bool refused)
{
	return max_t(u64, div64_u64(used * 1000, limit ?: 1), refused ? REFUSED_PERMILLE : 0);
}

/* Put these figures in @row if they are closer to their limit than those that it has. */
static bool row_offer(struct row *row, u64 used, u64 limit, bool refused)
{
	if (row_permille(used, limit, refused) <= row_permille(row->used, row->limit, row->refused))
		return false;
	row->used = used;
	row->limit = limit;
	row->refused = refused;
	return true;
}

static void row_name_key(struct row *row, const u8 *key, u16 len)
{
	row->len = min_t(u16, len, sizeof(row->key));
	memcpy(row->key, key, row->len);
}

static void usage_writer(struct kv_replica *replica, struct row *row)
{
	struct kv_usage *usage = &replica->usage;

	spin_lock(&usage->lock);
	if (jiffies - usage->since >= HZ)
		period_end(usage);
	row->who.uid = usage->busiest.uid;
	row->name = usage->busiest.name;
	row->used = usage->busiest.writes;
	spin_unlock(&usage->lock);
}

/* Has its grantee a larger quota for the same keys? Who is in which group is not known here. */
static bool grant_overridden(const struct kv_rules *grants, u32 index)
{
	const struct kv_scope own = { .prefixes = &grants->prefixes[index], .count = 1 };
	const struct kv_grantee *who = &grants->grantees[index];
	struct kv_scope other = { .prefixes = grants->prefixes, .count = 1 };
	u32 i;

	for (i = 0; i < grants->scope.count; i++, other.prefixes++)
		if (other.prefixes->quota > own.prefixes->quota &&
		    uid_eq(grants->grantees[i].uid, who->uid) &&
		    gid_eq(grants->grantees[i].gid, who->gid) && kv_scope_within(&own, &other))
			return true;
	return false;
}

static void usage_grant(struct kv_replica *replica, struct row *row)
{
	const struct kv_prefix *prefix;
	struct kv_rules *grants;
	u32 i;

	mutex_lock(&replica->access.mutex);
	grants = replica->access.grants;
	if (grants)
		refcount_inc(&grants->refs);
	mutex_unlock(&replica->access.mutex);
	for (i = 0; grants && i < grants->scope.count; i++) {
		prefix = &grants->prefixes[i];
		if (!prefix->write || grant_overridden(grants, i))
			continue;
		mutex_lock(&replica->mutex);
		if (row_offer(row, kv_prefix_bytes(replica->store, prefix->key, prefix->len),
			      prefix->quota, grants->refusing[i] > kv_now_ms())) {
			row->who = grants->grantees[i];
			row_name_key(row, prefix->key, prefix->len);
		}
		mutex_unlock(&replica->mutex);
		cond_resched();
	}
	kv_rules_put(grants);
}

static void usage_leases(struct kv_replica *replica, struct row *row)
{
	struct kv_account *account;
	unsigned long uid;
	u32 count;

	mutex_lock(&replica->access.mutex);
	xa_for_each(&replica->access.accounts, uid, account) {
		refcount_inc(&account->refs);
		mutex_unlock(&replica->access.mutex);
		mutex_lock(&replica->mutex);
		count = kv_account_leases(account, replica->store);
		mutex_unlock(&replica->mutex);
		if (row_offer(row, count, KV_USER_LEASES, false))
			row->who.uid = account->uid;
		kv_account_put(account);
		cond_resched();
		mutex_lock(&replica->access.mutex);
	}
	mutex_unlock(&replica->access.mutex);
}

static void row_offer_account(struct row *row, const struct kv_account *account)
{
	static const u8 uses[] = {
		[PAXOS_KV_USAGE_SOCKETS] = KV_USE_SOCKETS,
		[PAXOS_KV_USAGE_WATCHES] = KV_USE_WATCHES,
		[PAXOS_KV_USAGE_REQUESTS] = KV_USE_REQUESTS,
		[PAXOS_KV_USAGE_KEEPS] = KV_USE_KEEPS,
		[PAXOS_KV_USAGE_BYTES] = KV_USE_BYTES,
	};
	enum kv_use use = uses[row->kind];

	if (use == KV_USE_REQUESTS &&
	    atomic_read(&account->used[KV_USE_TURNS]) > atomic_read(&account->used[use]))
		use = KV_USE_TURNS;
	if (row_offer(row, atomic_read(&account->used[use]), kv_account_limit(account, use), false))
		row->who.uid = account->uid;
}

static void usage_accounts(struct kv_replica *replica, struct row *row)
{
	struct kv_account *account;
	unsigned long uid;

	mutex_lock(&replica->access.mutex);
	xa_for_each(&replica->access.accounts, uid, account)
		row_offer_account(row, account);
	if (replica->access.all)
		row_offer_account(row, replica->access.all);
	mutex_unlock(&replica->access.mutex);
}

/* Root's watches count only against the host's limit, beyond which gateways need their reserve. */
static void usage_watches(struct kv_replica *replica, struct row *row)
{
	usage_accounts(replica, row);
	mutex_lock(&replica->mutex);
	if (row_offer(row, replica->n_watches, KV_WATCHES_MAX, false))
		row->who.uid = INVALID_UID;
	mutex_unlock(&replica->mutex);
}

static void usage_users(struct kv_replica *replica, struct row *row)
{
	struct kv_account *account;
	unsigned long uid;

	row->limit = KV_ACCOUNTS_MAX;
	mutex_lock(&replica->access.mutex);
	xa_for_each(&replica->access.accounts, uid, account)
		row->used += refcount_read(&account->refs) > 1;
	mutex_unlock(&replica->access.mutex);
}

static bool quota_lasts(const struct kv_quota *quota)
{
	return quota->pass && !kv_pass_void(quota->pass);
}

static void usage_quota(struct kv_replica *replica, struct row *row)
{
	const struct kv_quota *quota;

	mutex_lock(&replica->mutex);
	for (quota = replica->usage.quotas; quota < replica->usage.quotas + KV_QUOTAS; quota++) {
		if (!quota_lasts(quota) ||
		    !row_offer(row, quota->used ?:
			       kv_prefix_bytes(replica->store, quota->key, quota->len),
			       quota->bytes, false))
			continue;
		row->name = quota->pass->socket->name;
		row_name_key(row, quota->key, quota->len);
	}
	mutex_unlock(&replica->mutex);
}

static int row_put(struct sk_buff *skb, const struct row *row)
{
	struct nlattr *nest = nla_nest_start(skb, PAXOS_KV_A_USAGE);
	const size_t name_len = strnlen(row->name.text, sizeof(row->name.text));
	struct user_namespace *reader = current_user_ns();

	if (!nest || nla_put_u8(skb, PAXOS_KV_A_USAGE_KIND, row->kind) ||
	    (uid_valid(row->who.uid) &&
	     nla_put_u32(skb, PAXOS_KV_A_USAGE_UID, from_kuid_munged(reader, row->who.uid))) ||
	    (gid_valid(row->who.gid) &&
	     nla_put_u32(skb, PAXOS_KV_A_USAGE_GID, from_kgid_munged(reader, row->who.gid))) ||
	    nla_put(skb, PAXOS_KV_A_USAGE_NAME, name_len, row->name.text) ||
	    nla_put(skb, PAXOS_KV_A_USAGE_KEY, row->len, row->key) ||
	    nla_put_u64_64bit(skb, PAXOS_KV_A_USAGE_USED, row->used, PAXOS_KV_A_USAGE_PAD) ||
	    nla_put_u64_64bit(skb, PAXOS_KV_A_USAGE_LIMIT, row->limit, PAXOS_KV_A_USAGE_PAD) ||
	    nla_put_u8(skb, PAXOS_KV_A_USAGE_REFUSED, row->refused))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

int kv_nl_usage(struct sk_buff *skb, struct genl_info *info)
{
	static void (* const finders[])(struct kv_replica *replica, struct row *row) = {
		[PAXOS_KV_USAGE_WRITER] = usage_writer,
		[PAXOS_KV_USAGE_GRANT] = usage_grant,
		[PAXOS_KV_USAGE_LEASES] = usage_leases,
		[PAXOS_KV_USAGE_QUOTA] = usage_quota,
		[PAXOS_KV_USAGE_SOCKETS] = usage_accounts,
		[PAXOS_KV_USAGE_WATCHES] = usage_watches,
		[PAXOS_KV_USAGE_USERS] = usage_users,
		[PAXOS_KV_USAGE_REQUESTS] = usage_accounts,
		[PAXOS_KV_USAGE_KEEPS] = usage_accounts,
		[PAXOS_KV_USAGE_BYTES] = usage_accounts,
	};
	struct kv_answer answer;
	int err;
	u8 kind;

	err = kv_nl_answer_new(&answer, info, ARRAY_SIZE(finders) * ROW_SIZE);
	for (kind = 0; !err && kind < ARRAY_SIZE(finders); kind++) {
		struct row row = { .kind = kind, .who = { INVALID_UID, INVALID_GID } };

		finders[kind](info->user_ptr[0], &row);
		if (row.used || row.refused)
			err = row_put(answer.skb, &row);
	}
	if (!err)
		return kv_answer_send(&answer);
	kv_answer_free(&answer);
	return kv_refuse(info->extack, err);
}

/* The place that @socket has, or else a free one, or NULL. */
static struct kv_quota *quota_place(struct kv_usage *usage, const struct kv_socket *socket)
{
	struct kv_quota *quota, *vacant = NULL;

	for (quota = usage->quotas; quota < usage->quotas + KV_QUOTAS; quota++)
		if (!quota_lasts(quota))
			vacant = quota;
		else if (quota->pass->socket == socket)
			return quota;
	return vacant;
}

int kv_nl_quota(struct sk_buff *skb, struct genl_info *info)
{
	const struct nlattr *used = info->attrs[PAXOS_KV_A_USED];
	struct kv_replica *replica = info->user_ptr[0];
	struct kv_pass *pass = info->user_ptr[1];
	struct kv_quota *quota;
	struct kv_get get;
	int err;

	if (pass->rules && !(pass->scope.rights & KV_RIGHT_RESERVE))
		return PAXOS_REFUSE(info->extack, -EPERM,
				    "needs CAP_NET_ADMIN, or a gateway's narrowed socket");
	if (PAXOS_LACKS(info, PAXOS_KV_A_KEY, "a prefix") ||
	    PAXOS_LACKS(info, PAXOS_KV_A_LIMIT, "a limit"))
		return -EINVAL;
	err = kv_get_parse(info->attrs, info->extack, &get) ?:
	      kv_pass_read(pass, &get, info->extack);
	if (err)
		return err;
	if (nla_len(info->attrs[PAXOS_KV_A_KEY]) > PAXOS_KV_USAGE_KEY_MAX)
		return PAXOS_REFUSE(info->extack, -ENAMETOOLONG,
				    "the prefix of a quota has at most 128 bytes");
	mutex_lock(&replica->mutex);
	quota = quota_place(&replica->usage, pass->socket);
	if (quota) {
		kv_pass_put(quota->pass);
		quota->pass = kv_pass_hold(pass);
		quota->bytes = nla_get_u64(info->attrs[PAXOS_KV_A_LIMIT]);
		quota->used = used ? nla_get_u64(used) : 0;
		quota->len = nla_len(info->attrs[PAXOS_KV_A_KEY]);
		memcpy(quota->key, nla_data(info->attrs[PAXOS_KV_A_KEY]), quota->len);
	}
	mutex_unlock(&replica->mutex);
	if (quota)
		return 0;
	PAXOS_REFUSE_FMT(info->extack, "at most %u sockets may announce a quota", KV_QUOTAS);
	return -EBUSY;
}
