// SPDX-License-Identifier: GPL-2.0
#include "base/draft.h"
#include "kv/replica/replica.h"

/*
 * Answers over netlink. Each is as large as what it holds: the kernel may clear
 * all memory that it allots, and a large buffer would cost more than the rest
 * of a command.
 */

static const struct genl_family *answer_family __ro_after_init;

void __init kv_answers_init(const struct genl_family *family)
{
	answer_family = family;
}

int kv_answer_new(struct kv_answer *answer, struct net *net, u32 portid,
		  u32 seq, u8 cmd, size_t size)
{
	/* the store may be locked, and apply() waits for that lock */
	*answer = (struct kv_answer){ .net = net, .portid = portid };
	answer->skb = paxos_msg_new(size, GFP_NOIO | __GFP_ACCOUNT);
	if (!answer->skb)
		return -ENOMEM;
	genlmsg_put(answer->skb, portid, seq, answer_family, 0, cmd);
	return 0;
}

static struct nlmsghdr *answer_header(const struct kv_answer *answer)
{
	return (struct nlmsghdr *)(answer->skb->data + answer->start);
}

/*
 * Make room for a pair of @need bytes. Few transactions find much, so an answer
 * begins small. This may replace its skb with a draft, which never has to grow.
 */
bool kv_answer_grow(struct kv_answer *answer, size_t need)
{
	const gfp_t gfp = GFP_NOIO | __GFP_ACCOUNT | __GFP_NOWARN;
	struct sk_buff *skb = answer->skb, *draft;

	if (skb->len - answer->start + need + KV_ANSWER > KV_ANSWER_MAX)
		return false;
	need += (1 + answer->rest) * KV_ANSWER;
	if (skb_tailroom(skb) >= need)
		return true;
	if (skb->len + need > PAXOS_DRAFT_MAX)
		return false;
	need = max_t(size_t, need, skb->len);
	if (!pskb_expand_head(skb, 0, need, skb_end_offset(skb) + need > PAXOS_LINEAR_MAX ?
					    gfp & ~__GFP_DIRECT_RECLAIM : gfp))
		return true;
	BUILD_BUG_ON(KV_ANSWER_LONG + 2 * KV_ANSWER > PAXOS_DRAFT_MAX);
	BUILD_BUG_ON(KV_ANSWER_SHARED + KV_ANSWER_MAX > PAXOS_DRAFT_MAX);
	BUILD_BUG_ON(PAXOS_KV_TXNS_MAX * KV_ANSWER > KV_ANSWER_SHARED);
	/* so that a new answer is no draft */
	BUILD_BUG_ON(KV_ANSWER_SHARED > PAXOS_LINEAR_MAX);
	draft = paxos_draft_new(PAXOS_DRAFT_MAX, gfp);
	if (!draft)
		return false;
	skb_put_data(draft, skb->data, skb->len);
	consume_skb(skb);
	answer->skb = draft;
	return true;
}

/* Complete the current message. KV_ANSWER is enough room for that. */
void kv_answer_put(struct kv_answer *answer, u8 outcome, u64 revision,
		   const struct kv_result *result)
{
	struct sk_buff *skb = answer->skb;
	int err = nla_put_u8(skb, PAXOS_KV_A_OUTCOME, outcome);

	if (!err && result)
		err = nla_put_u8(skb, PAXOS_KV_A_STATUS, result->status) ?:
		      nla_put_u64_64bit(skb, PAXOS_KV_A_REVISION, revision,
					PAXOS_KV_A_PAD) ?:
		      nla_put_u8(skb, PAXOS_KV_A_SUCCEEDED,
				 result->succeeded) ?:
		      nla_put_u64_64bit(skb, PAXOS_KV_A_DELETED,
					result->deleted, PAXOS_KV_A_PAD) ?:
		      nla_put_u64_64bit(skb, PAXOS_KV_A_LEASE, result->lease,
					PAXOS_KV_A_PAD);
	if (!err && result && result->nests)
		err = nla_put(skb, PAXOS_KV_A_HELD, sizeof(result->held),
			      result->held);
	if (!err && result && result->failed)
		err = nla_put_u32(skb, PAXOS_KV_A_FAILED, result->failed - 1);
	if (!err && answer->more)
		err = nla_put_u8(skb, PAXOS_KV_A_MORE, 1);
	answer->more = false;
	WARN_ON_ONCE(err);
}

/* Go on with the message for the next transaction of a batch. There is room for it. */
void kv_answer_next(struct kv_answer *answer)
{
	struct nlmsghdr *header = answer_header(answer);

	nlmsg_end(answer->skb, header);
	answer->start = answer->skb->len;
	answer->rest--;
	genlmsg_put(answer->skb, answer->portid, header->nlmsg_seq + 1, answer_family, 0,
		    PAXOS_KV_CMD_TXNS);
}

/*
 * If the messages before the current one, which is still empty, leave it too little room for pairs,
 * send them. Without memory for that, it may get fewer pairs.
 */
void kv_answer_part(struct kv_answer *answer)
{
	const size_t rest = (1 + answer->rest) * KV_ANSWER;
	struct kv_answer earlier;

	if (answer->start + rest <= KV_ANSWER_SHARED || kv_socket_closed(answer->pass->socket) ||
	    kv_answer_new(&earlier, answer->net, answer->portid, answer_header(answer)->nlmsg_seq,
			  PAXOS_KV_CMD_TXNS, rest))
		return;
	swap(earlier.skb, answer->skb);
	skb_trim(earlier.skb, answer->start);
	answer->start = 0;
	if (genlmsg_unicast(answer->net, paxos_msg_finish(earlier.skb), answer->portid))
		answer->lost = true;
}

/*
 * -ENOBUFS: it is lost. Netlink says -EAGAIN of a full socket, but that would tell
 * the client that nothing was done.
 */
int kv_answer_send(struct kv_answer *answer)
{
	struct sk_buff *skb = answer->skb, *ack = answer->ack;
	int err;

	nlmsg_end(skb, answer_header(answer));
	answer->skb = NULL;
	answer->ack = NULL;
	err = genlmsg_unicast(answer->net, paxos_msg_finish(skb), answer->portid);
	paxos_ack_send(answer->net, ack, !err && !answer->lost);
	return err ? -ENOBUFS : 0;
}

/* Free what is left of an answer, which need not have been sent. */
void kv_answer_free(struct kv_answer *answer)
{
	paxos_msg_free(answer->skb);
	nlmsg_free(answer->ack);
	kv_pass_put(answer->pass);
}

/*
 * A command that has waited is over: send the error with the message of
 * @extack, or the ACK after its answer, if one is wanted.
 */
void kv_answer_end(struct net *net, const struct nlmsghdr *request, int err,
		   const struct netlink_ext_ack *extack)
{
	struct sk_buff *skb;

	if (!err && !paxos_ack_wanted(request))
		return;
	skb = paxos_ack_new(request, err, extack->_msg, GFP_NOIO);
	if (skb)
		genlmsg_unicast(net, skb, request->nlmsg_pid);
}

/* What kv_pair_put() takes of an answer, without an operation. */
size_t kv_pair_size(const struct kv_pair *pair)
{
	return nla_total_size(0) + nla_total_size(pair->key_len) +
	       (pair->value ? nla_total_size(pair->value_len) :
			      2 * nla_total_size(4)) +
	       4 * nla_total_size_64bit(8);
}

static int value_put(struct sk_buff *skb, const struct kv_pair *pair)
{
	if (pair->value)
		return nla_put(skb, PAXOS_KV_A_PAIR_VALUE, pair->value_len,
			       pair->value);
	return nla_put_u32(skb, PAXOS_KV_A_PAIR_SIZE, pair->value_len) ?:
	       nla_put_u32(skb, PAXOS_KV_A_PAIR_SUB, pair->sub);
}

static int pair_fill(struct sk_buff *skb, const struct kv_pair *pair)
{
	return nla_put(skb, PAXOS_KV_A_PAIR_KEY, pair->key_len, pair->key) ?:
	       value_put(skb, pair) ?:
	       nla_put_u64_64bit(skb, PAXOS_KV_A_PAIR_CREATE, pair->create,
				 PAXOS_KV_A_PAIR_PAD) ?:
	       nla_put_u64_64bit(skb, PAXOS_KV_A_PAIR_MOD, pair->mod,
				 PAXOS_KV_A_PAIR_PAD) ?:
	       nla_put_u64_64bit(skb, PAXOS_KV_A_PAIR_VERSION, pair->version,
				 PAXOS_KV_A_PAIR_PAD) ?:
	       nla_put_u64_64bit(skb, PAXOS_KV_A_PAIR_LEASE, pair->lease,
				 PAXOS_KV_A_PAIR_PAD);
}

static int before_put(struct sk_buff *skb, const struct kv_pair *before)
{
	struct nlattr *nest = nla_nest_start(skb, PAXOS_KV_A_PAIR_BEFORE);
	int err = nest ? pair_fill(skb, before) : -EMSGSIZE;

	if (!err)
		nla_nest_end(skb, nest);
	return err;
}

/**
 * kv_pair_put() - add a pair to an answer
 * @skb: the answer
 * @pair: the pair
 * @before: the pair before it, or NULL
 * @operation: of a transaction, which found it, or NULL
 *
 * Return: 0; -EMSGSIZE: there is no room, and @skb is unchanged.
 */
int kv_pair_put(struct sk_buff *skb, const struct kv_pair *pair,
		const struct kv_pair *before, const u32 *operation)
{
	struct nlattr *nest = nla_nest_start(skb, PAXOS_KV_A_PAIR);
	int err;

	if (!nest)
		return -EMSGSIZE;
	err = pair_fill(skb, pair);
	if (!err && operation)
		err = nla_put_u32(skb, PAXOS_KV_A_PAIR_OPERATION, *operation);
	/* a reader that cannot hold all those values goes on from here */
	if (!err && before && !before->value && pair->value)
		err = nla_put_u32(skb, PAXOS_KV_A_PAIR_SUB, pair->sub);
	if (!err && before)
		err = before_put(skb, before);
	if (err) {
		nla_nest_cancel(skb, nest);
		return -EMSGSIZE;
	}
	nla_nest_end(skb, nest);
	return 0;
}

/* The pair before an event. False: there was none, or it was compacted. */
static bool pair_before(const struct kv_store *store,
			const struct kv_pair *pair, struct kv_pair *before)
{
	return store && pair->version != 1 && pair->mod > 1 &&
	       !kv_get(store, pair->key, pair->key_len, pair->mod - 1, before);
}

/*
 * kv_found: add @pair to struct kv_pairs, or measure it. An answer has at least
 * one pair, which always fits, unless that is refused.
 */
bool kv_pairs_found(void *context, const struct kv_pair *pair)
{
	struct kv_pairs *pairs = context;
	struct kv_pair shown = *pair, before;
	size_t size;
	bool both;

	if (pairs->scope && !kv_scope_shows(pairs->scope, pair))
		return true;
	if (pairs->only)
		*pairs->only = shown;
	if (pairs->keys)
		shown.value_len = 0;
	pairs->refused = kv_pair_refused(&shown, pairs->large, pairs->long_keys);
	if (pairs->refused)
		return false;
	if (kv_pair_large(&shown))
		kv_pair_shorten(&shown);
	size = kv_pair_size(&shown);
	both = pair_before(pairs->history, pair, &before);
	if (both && (kv_pair_large(&before) ||
		     size + kv_pair_size(&before) > KV_ANSWER_MAX)) {
		/* who takes no sizes can still ask for it by itself */
		both = pairs->large;
		kv_pair_shorten(&before);
	}
	if (both)
		size += kv_pair_size(&before) + (before.value ? 0 : nla_total_size(4));
	/* readers count on a few keys in a row, such as a znode's, to share an answer */
	pairs->more = pairs->size && pairs->size + size > KV_ANSWER_MAX &&
		      (pair->key_len <= KV_KEY_MAX || pairs->size + size > KV_ANSWER_LONG);
	if (pairs->more)
		return false;
	pairs->size += size;
	return !pairs->skb ||
	       !kv_pair_put(pairs->skb, &shown, both ? &before : NULL, NULL);
}
