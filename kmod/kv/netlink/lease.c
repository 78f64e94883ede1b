// SPDX-License-Identifier: GPL-2.0
#include <linux/err.h>
#include "kv/netlink/netlink.h"

/* LEASES: all of them as a dump, or one with what remains of its time. */

static int lease_put(struct sk_buff *skb, const struct kv_lease *lease)
{
	return kv_put_u64(skb, PAXOS_KV_A_LEASE, lease->id) ?:
	       kv_put_u64(skb, PAXOS_KV_A_TTL, lease->ttl) ?:
	       kv_put_u64(skb, PAXOS_KV_A_RENEWED, lease->renewed);
}

static bool lease_shown(const struct kv_pass *pass, const struct kv_store *store,
			const struct kv_lease *lease)
{
	return !pass->rules || kv_scope_owns(&pass->scope, store, lease);
}

/* @last: the last lease that was looked at */
struct lease_dump {
	u64 last;
	struct kv_pass *pass;
};

static struct lease_dump *lease_dump(struct netlink_callback *cb)
{
	BUILD_BUG_ON(sizeof(struct lease_dump) > sizeof(cb->ctx));
	return (struct lease_dump *)cb->ctx;
}

int kv_nl_leases_start(struct netlink_callback *cb)
{
	return kv_dump_admit(cb, &lease_dump(cb)->pass);
}

int kv_nl_leases_done(struct netlink_callback *cb)
{
	kv_pass_put(lease_dump(cb)->pass);
	return 0;
}

struct lease_page {
	struct sk_buff *skb;
	struct netlink_callback *cb;
	struct kv_replica *replica;
};

static int lease_page_fill(void *context)
{
	const struct lease_page *page = context;
	struct kv_replica *replica = page->replica;
	struct netlink_callback *cb = page->cb;
	struct lease_dump *dump = lease_dump(cb);
	struct sk_buff *skb = page->skb;
	const struct kv_lease *lease;
	struct kv_store *store;
	u32 steps = 0;
	void *header;

	mutex_lock(&replica->mutex);
	store = replica->store;
	while ((lease = kv_lease_after(store, dump->last))) {
		if (!lease_shown(dump->pass, store, lease)) {
			dump->last = lease->id;
			kv_step(store, &steps, 2);
			continue;
		}
		header = genlmsg_put(skb, NETLINK_CB(cb->skb).portid,
				     cb->nlh->nlmsg_seq, &paxos_kv_family,
				     NLM_F_MULTI, PAXOS_KV_CMD_LEASES);
		if (!header)
			break;
		if (lease_put(skb, lease)) {
			genlmsg_cancel(skb, header);
			break;
		}
		genlmsg_end(skb, header);
		dump->last = lease->id;
	}
	mutex_unlock(&replica->mutex);
	return skb->len;
}

int kv_nl_leases(struct sk_buff *skb, struct netlink_callback *cb)
{
	struct nlattr **attrs = paxos_dump_attrs(cb);
	struct lease_dump *dump = lease_dump(cb);
	struct lease_page page = { skb, cb };
	int result;

	result = kv_dump_admit(cb, &dump->pass);
	if (result)
		return result;
	if (attrs[PAXOS_KV_A_LEASE] || attrs[PAXOS_KV_A_SHOW])
		return PAXOS_REFUSE(cb->extack, -EINVAL,
				    "a dump lists all leases: it takes no lease or show");
	page.replica = kv_dump_replica(cb);
	if (IS_ERR(page.replica))
		return PTR_ERR(page.replica);
	result = kv_pass_run(dump->pass, page.replica, lease_page_fill, &page, cb->extack);
	kv_replica_put(page.replica);
	return result;
}

static int lease_answer(struct kv_replica *replica, struct genl_info *info,
			const struct kv_lease *lease, bool keys)
{
	u64 now = kv_now_ms(), end = kv_lease_deadline(replica, lease);
	const struct kv_pass *pass = info->user_ptr[1];
	struct kv_pairs pairs = {
		.scope = pass->rules ? &pass->scope : NULL,
		.keys = true,
		.long_keys = kv_nl_flag(info->attrs[PAXOS_KV_A_LONG]),
	};
	struct kv_answer answer;
	int err;

	lockdep_assert_held(&replica->mutex);
	if (keys)
		kv_lease_keys(replica->store, lease, kv_pairs_found, &pairs);
	if (pairs.refused)
		return -EMSGSIZE;
	err = kv_nl_answer_new(&answer, info, KV_ANSWER + pairs.size);
	if (err)
		return err;
	err = lease_put(answer.skb, lease) ?:
	      kv_put_u64(answer.skb, PAXOS_KV_A_REMAINING, end > now ? end - now : 0);
	if (!err && pairs.more)
		err = nla_put_u8(answer.skb, PAXOS_KV_A_MORE, 1);
	pairs.skb = answer.skb;
	pairs.size = 0;
	if (!err && keys)
		kv_lease_keys(replica->store, lease, kv_pairs_found, &pairs);
	return kv_nl_answer_send(&answer, err);
}

int kv_nl_lease(struct sk_buff *skb, struct genl_info *info)
{
	struct kv_replica *replica = info->user_ptr[0];
	struct nlattr *attr = info->attrs[PAXOS_KV_A_LEASE];
	struct nlattr *show = info->attrs[PAXOS_KV_A_SHOW];
	const struct kv_lease *lease;
	int err;

	if (GENL_REQ_ATTR_CHECK(info, PAXOS_KV_A_LEASE))
		return PAXOS_REFUSE(info->extack, -EINVAL, "name a lease, or request a dump");
	mutex_lock(&replica->mutex);
	err = replica->error;
	lease = err ? NULL : kv_lease_find(replica->store, nla_get_u64(attr));
	if (lease && !lease_shown(info->user_ptr[1], replica->store, lease))
		lease = NULL;
	if (lease)
		err = lease_answer(replica, info, lease, show &&
				   nla_get_u8(show) == PAXOS_KV_SHOW_KEYS);
	mutex_unlock(&replica->mutex);
	if (err)
		return kv_refuse(info->extack, err);
	if (lease)
		return 0;
	PAXOS_REFUSE_FMT(info->extack, "there is no lease %llu",
			 nla_get_u64(attr));
	return -EKEYEXPIRED;
}
