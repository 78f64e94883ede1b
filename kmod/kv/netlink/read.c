// SPDX-License-Identifier: GPL-2.0
#include <linux/err.h>
#include <linux/slab.h>
#include <net/sock.h>
#include "base/draft.h"
#include "kv/netlink/netlink.h"

/* The state of the store, and GET as a dump: what this host knows. */

int kv_nl_info(struct sk_buff *skb, struct genl_info *info)
{
	struct kv_replica *replica = info->user_ptr[0];
	struct paxos_kv_info is;
	struct kv_answer answer;
	u64 lead;
	int err;

	err = kv_info(replica, &is, &lead);
	if (!err)
		err = kv_nl_answer_new(&answer, info, KV_ANSWER);
	if (err)
		return kv_refuse(info->extack, err);
	err = nla_put_u32(answer.skb, PAXOS_KV_A_GROUP, replica->group) ?:
	      kv_put_u64(answer.skb, PAXOS_KV_A_REVISION, is.revision) ?:
	      kv_put_u64(answer.skb, PAXOS_KV_A_COMPACTED, is.compacted) ?:
	      kv_put_u64(answer.skb, PAXOS_KV_A_USED, is.used) ?:
	      kv_put_u64(answer.skb, PAXOS_KV_A_LIMIT, is.limit) ?:
	      nla_put_u8(answer.skb, PAXOS_KV_A_SUCCEEDED, is.leads) ?:
	      nla_put_u8(answer.skb, PAXOS_KV_A_FULL, is.full);
	if (!err && lead)
		err = kv_put_u64(answer.skb, PAXOS_KV_A_LEAD, lead);
	if (!err && is.automatic)
		err = kv_put_u64(answer.skb, PAXOS_KV_A_LIVE, is.live);
	if (!err && is.revisions)
		err = kv_put_u64(answer.skb, PAXOS_KV_A_HISTORY, is.revisions);
	if (!err && is.period_ms)
		err = kv_put_u64(answer.skb, PAXOS_KV_A_PERIOD, is.period_ms);
	if (err) {
		kv_answer_free(&answer);
		return err;
	}
	return kv_answer_send(&answer);
}

/*
 * A GET under way. @replica is set from the first page on. @get.range.limit says
 * how many keys are left to show, @after is the last key that was shown, and
 * @need is the size of the next one. What else @get points to is in the command,
 * which is kept until the end. @pass has a reference.
 */
struct get_dump {
	struct kv_replica *replica;
	struct kv_pass *pass;
	struct kv_get get;
	size_t need;
	bool latest;
	bool over;
	u8 after[KV_LONG_KEY_MAX];
};

/* Before each page: get *@pass, unless there is one that is still good. */
int kv_dump_admit(struct netlink_callback *cb, struct kv_pass **pass)
{
	struct kv_pass *new;

	if (*pass && !kv_pass_void(*pass))
		return 0;
	new = kv_pass_new(cb->skb, paxos_dump_attrs(cb)[PAXOS_KV_A_GROUP], KV_USE_REQUESTS,
			  cb->extack);
	if (IS_ERR(new))
		return PTR_ERR(new);
	kv_pass_put(*pass);
	*pass = new;
	return 0;
}

struct kv_replica *kv_dump_replica(struct netlink_callback *cb)
{
	struct nlattr *attr = paxos_dump_attrs(cb)[PAXOS_KV_A_GROUP];
	struct kv_replica *replica;
	int err;

	if (!attr) {
		NL_SET_ERR_MSG(cb->extack, "a group must be named");
		return ERR_PTR(-EINVAL);
	}
	replica = kv_replica_get(sock_net(cb->skb->sk), nla_get_u32(attr));
	if (IS_ERR(replica)) {
		if (replica == ERR_PTR(-ENOENT))
			PAXOS_KV_REFUSE_GROUP(cb->extack, attr);
		else
			kv_refuse(cb->extack, PTR_ERR(replica));
		return replica;
	}
	err = kv_replica_able(replica);
	if (!err)
		return replica;
	kv_replica_put(replica);
	return ERR_PTR(kv_refuse(cb->extack, err));
}

static size_t dump_need(const struct get_dump *dump)
{
	return GENL_HDRLEN + NLMSG_HDRLEN + dump->need;
}

/* A page is as large as the user's buffer, but the next pair must fit, or go into a draft. */
static void dump_room(struct netlink_callback *cb, const struct get_dump *dump)
{
	cb->min_dump_alloc = min_t(size_t, dump_need(dump), PAXOS_LINEAR_MAX);
}

static bool pair_measured(void *context, const struct kv_pair *pair)
{
	struct get_dump *dump = context;
	struct kv_pair shown = *pair;

	if (kv_pair_large(pair))
		kv_pair_shorten(&shown);
	dump->need = kv_pair_size(&shown);
	return false;
}

static int dump_parse(struct get_dump *dump, struct netlink_callback *cb)
{
	struct nlattr **attrs = paxos_dump_attrs(cb);

	if (attrs[PAXOS_KV_A_TIMEOUT] || attrs[PAXOS_KV_A_END] ||
	    attrs[PAXOS_KV_A_SHOW] || attrs[PAXOS_KV_A_TOTAL] ||
	    attrs[PAXOS_KV_A_OLDEST] || attrs[PAXOS_KV_A_NEWEST] || attrs[PAXOS_KV_A_QUEUE])
		return PAXOS_REFUSE(cb->extack, -EINVAL,
				    "a dump takes no timeout, end, show, total, oldest, newest or queue");
	return kv_get_parse(attrs, cb->extack, &dump->get);
}

static int dump_measure(void *context)
{
	struct get_dump *dump = context;
	struct kv_replica *replica = dump->replica;

	mutex_lock(&replica->mutex);
	if (dump->latest)
		dump->get.range.revision = replica->store->applied;
	kv_get_find(replica->store, &dump->get, pair_measured, dump);
	mutex_unlock(&replica->mutex);
	return 0;
}

/* Find the store, and see how large the first pair is. */
static int dump_begin(struct get_dump *dump, struct netlink_callback *cb)
{
	struct kv_replica *replica;

	if (dump_parse(dump, cb))
		return -EINVAL;
	if (kv_pass_read(dump->pass, &dump->get, cb->extack))
		return -EPERM;
	replica = kv_dump_replica(cb);
	if (IS_ERR(replica))
		return PTR_ERR(replica);
	dump->replica = replica;
	dump->latest = !dump->get.range.revision;
	kv_pass_run(dump->pass, replica, dump_measure, dump, cb->extack);
	dump_room(cb, dump);
	return 0;
}

int kv_nl_gets_start(struct netlink_callback *cb)
{
	struct kv_pass *pass = NULL;
	struct get_dump *dump;
	int err;

	err = kv_dump_admit(cb, &pass);
	if (err)
		return err;
	dump = kmalloc(sizeof(*dump), GFP_KERNEL_ACCOUNT);
	if (!dump) {
		kv_pass_put(pass);
		return -ENOMEM;
	}
	dump->pass = pass;
	dump->replica = NULL;
	dump->need = 0;
	dump->over = false;
	cb->args[0] = (long)dump;
	/* on 6.1 an error has no message here: the first page tries again */
	dump_begin(dump, cb);
	return 0;
}

int kv_nl_gets_done(struct netlink_callback *cb)
{
	struct get_dump *dump = (struct get_dump *)cb->args[0];

	if (dump) {
		if (dump->replica)
			kv_replica_put(dump->replica);
		kv_pass_put(dump->pass);
		kfree(dump);
	}
	return 0;
}

struct get_message {
	struct sk_buff *skb;
	struct netlink_callback *cb;
	struct get_dump *dump;
};

static bool get_found(void *context, const struct kv_pair *pair)
{
	struct get_message *message = context;
	struct get_dump *dump = message->dump;
	struct kv_pair shown = *pair;
	void *header;

	if (kv_pair_refused(pair, dump->get.large, dump->get.long_keys))
		return false;
	if (kv_pair_large(pair))
		kv_pair_shorten(&shown);
	header = genlmsg_put(message->skb,
			     NETLINK_CB(message->cb->skb).portid,
			     message->cb->nlh->nlmsg_seq, &paxos_kv_family,
			     NLM_F_MULTI, PAXOS_KV_CMD_GET);
	if (!header || kv_pair_put(message->skb, &shown, NULL, NULL)) {
		if (header)
			genlmsg_cancel(message->skb, header);
		return pair_measured(dump, pair);
	}
	genlmsg_end(message->skb, header);
	memcpy(dump->after, pair->key, pair->key_len);
	dump->get.range.after = dump->after;
	dump->get.range.after_len = pair->key_len;
	return true;
}

/* All pages are of the same revision as the first one. */
static int dump_next(struct get_dump *dump, struct get_message *message)
{
	struct kv_store *store = dump->replica->store;
	struct kv_range *range = &dump->get.range;
	u64 limit = range->limit;
	int err;

	err = kv_get_find(store, &dump->get, get_found, message);
	if (err == -ESTALE && dump->latest) {
		/* compacted since dump_measure() */
		range->revision = store->applied;
		err = kv_get_find(store, &dump->get, get_found, message);
	}
	dump->latest = false;
	if (err)
		return err;
	if (!range->more || (limit && range->count == limit))
		dump->over = true;
	else if (!range->count)
		return -EMSGSIZE;
	if (limit)
		range->limit = limit - range->count;
	dump_room(message->cb, dump);
	return 0;
}

static int dump_fill(void *context)
{
	struct get_message *message = context;
	struct netlink_ext_ack *extack = message->cb->extack;
	struct get_dump *dump = message->dump;
	struct kv_replica *replica = dump->replica;
	int err;

	mutex_lock(&replica->mutex);
	err = kv_replica_able(replica);
	if (err)
		kv_refuse(extack, err);
	else
		err = kv_get_refuse(extack, &dump->get, dump_next(dump, message));
	mutex_unlock(&replica->mutex);
	return err;
}

static int dump_next_page(struct sk_buff *skb, struct netlink_callback *cb)
{
	struct get_dump *dump = (struct get_dump *)cb->args[0];
	struct get_message message = { skb, cb, dump };
	int err = kv_pass_run(dump->pass, dump->replica, dump_fill, &message, cb->extack);

	/* 0 ends the dump */
	return err ?: dump->over ? 0 : skb->len;
}

int kv_nl_gets(struct sk_buff *skb, struct netlink_callback *cb)
{
	struct get_dump *dump = (struct get_dump *)cb->args[0];
	int err;

	if (dump->over)
		return 0;
	err = kv_dump_admit(cb, &dump->pass);
	if (!err)
		err = dump->replica ? kv_pass_read(dump->pass, &dump->get, cb->extack) :
				      dump_begin(dump, cb);
	if (err)
		return err;
	if (skb_tailroom(skb) < dump_need(dump))
		return paxos_draft_dump(skb, cb, dump_need(dump), dump_next_page);
	return dump_next_page(skb, cb);
}
