// SPDX-License-Identifier: GPL-2.0
#include "kv/netlink/netlink.h"

/*
 * GET without a dump: one answer: at once, from a worker if it is long, or after a
 * barrier. A range is looked up twice, first to see how large the answer must be.
 * And VALUE, for what does not fit there.
 */

#define VALUE_PART	32000	/* with all headers, within 32 KiB */

/**
 * kv_get_parse() - see which keys a command names, and what it wants of them
 * @attrs: of the command; @get points into them
 * @extack: gets a message if they make no sense
 * @get: filled
 *
 * Return: 0 or -EINVAL.
 */
int kv_get_parse(struct nlattr **attrs, struct netlink_ext_ack *extack,
		 struct kv_get *get)
{
	struct nlattr *key = attrs[PAXOS_KV_A_KEY];
	struct nlattr *end = attrs[PAXOS_KV_A_END];
	struct nlattr *after = attrs[PAXOS_KV_A_AFTER];
	struct nlattr *unless = attrs[PAXOS_KV_A_UNLESS];
	struct nlattr *newest = attrs[PAXOS_KV_A_NEWEST];
	struct kv_range *range = &get->range;

	*get = (struct kv_get){ .range.prefix = "" };
	if (key) {
		range->prefix = nla_data(key);
		range->prefix_len = nla_len(key);
	}
	if (end) {
		range->end = nla_data(end);
		range->end_len = nla_len(end);
	}
	if (after) {
		range->after = nla_data(after);
		range->after_len = nla_len(after);
	}
	get->exact = kv_nl_flag(attrs[PAXOS_KV_A_EXACT]);
	if (attrs[PAXOS_KV_A_REVISION])
		range->revision = nla_get_u64(attrs[PAXOS_KV_A_REVISION]);
	if (attrs[PAXOS_KV_A_COUNT])
		range->limit = nla_get_u64(attrs[PAXOS_KV_A_COUNT]);
	if (attrs[PAXOS_KV_A_SHOW])
		get->show = nla_get_u8(attrs[PAXOS_KV_A_SHOW]);
	get->total = kv_nl_flag(attrs[PAXOS_KV_A_TOTAL]);
	get->large = kv_nl_flag(attrs[PAXOS_KV_A_LARGE]);
	get->long_keys = kv_nl_flag(attrs[PAXOS_KV_A_LONG]);
	get->oldest = kv_nl_flag(attrs[PAXOS_KV_A_OLDEST]);
	if (unless) {
		get->choice.unless = nla_data(unless);
		get->choice.unless_len = nla_len(unless);
	}
	if ((get->oldest && get->exact) || (unless && (!get->oldest || end)))
		return PAXOS_REFUSE(extack, -EINVAL,
				    "'oldest' needs several keys, and 'unless' needs it and a prefix");
	if (newest && (get->oldest || get->exact))
		return PAXOS_REFUSE(extack, -EINVAL,
				    "'newest' needs several keys, and excludes 'oldest'");
	if (newest) {
		get->oldest = true;
		get->choice.before = nla_get_u64(newest) ?: U64_MAX;
	}
	get->queue = kv_nl_flag(attrs[PAXOS_KV_A_QUEUE]);
	if (get->queue && (!kv_range_is_queue(range) || get->exact || get->oldest || get->show ||
			   get->total))
		return PAXOS_REFUSE(extack, -EINVAL, "'queue' needs the prefix queue/NAME/ alone");
	if (get->exact && after)
		return PAXOS_REFUSE(extack, -EINVAL, "'after' cannot be given with an exact key");
	if (get->exact && end)
		return PAXOS_REFUSE(extack, -EINVAL, "an end cannot be given with an exact key");
	return 0;
}

/* How many bytes kv_get_copy() needs. */
size_t kv_get_size(const struct kv_get *get)
{
	return get->range.prefix_len + get->range.end_len + get->range.after_len +
	       get->choice.unless_len;
}

static const void *part_copy(u8 **at, const void *bytes, u16 len)
{
	u8 *copy = *at;

	if (!bytes)
		return NULL;
	memcpy(copy, bytes, len);
	*at += len;
	return copy;
}

/* Copy @get, and its keys into @bytes: the command is gone when it is answered. */
void kv_get_copy(struct kv_get *to, u8 *bytes, const struct kv_get *get)
{
	const struct kv_range *range = &get->range;

	*to = *get;
	to->range.prefix = part_copy(&bytes, range->prefix, range->prefix_len);
	to->range.end = part_copy(&bytes, range->end, range->end_len);
	to->range.after = part_copy(&bytes, range->after, range->after_len);
	to->choice.unless = part_copy(&bytes, get->choice.unless,
				      get->choice.unless_len);
}

/* May @pass read what @get names? It becomes its pass, without a further reference. */
int kv_pass_read(struct kv_pass *pass, struct kv_get *get, struct netlink_ext_ack *extack)
{
	struct kv_verdict verdict;
	int err;

	get->pass = pass;
	if (!pass->rules)
		return 0;
	err = kv_scope_read(&pass->scope, &get->range, get->exact, &get->choice, &verdict);
	if (err)
		PAXOS_REFUSE_FMT(extack, "%s", verdict.text);
	return err;
}

/* Set a message that says why these keys cannot be read, if there is an @err. */
int kv_get_refuse(struct netlink_ext_ack *extack, const struct kv_get *get,
		  int err)
{
	if (err == -ESTALE)
		PAXOS_REFUSE_FMT(extack, "revision %llu was compacted",
				 get->range.revision);
	else if (err == -ERANGE)
		PAXOS_REFUSE_FMT(extack, "revision %llu does not exist yet",
				 get->range.revision);
	else if (err == -EAGAIN && get->pass && kv_pass_void(get->pass))
		NL_SET_ERR_MSG(extack, "the scope has changed meanwhile: try again");
	else if (err == -EAGAIN)
		NL_SET_ERR_MSG(extack, "the read could not keep up with writes: try again");
	else if (err == -EINVAL && get->range.end)
		NL_SET_ERR_MSG(extack, "'after' is before the first key");
	else if (err == -EINVAL)
		NL_SET_ERR_MSG(extack, "'after' does not begin with the key");
	else if (err)
		kv_refuse(extack, err);
	return err;
}

/* Call @found for the keys; @get->range says what came of it. */
int kv_get_find(struct kv_store *store, struct kv_get *get, kv_found found,
		void *context)
{
	struct kv_range *range = &get->range;
	struct kv_pair pair;
	int err;

	if (get->oldest) {
		err = kv_get_oldest(store, range, &get->choice, &pair);
	} else if (get->queue) {
		err = kv_queue_census(store, range, &get->census, &pair);
	} else if (get->exact) {
		range->at = range->revision ?: store->applied;
		range->count = 0;
		range->more = false;
		err = kv_get(store, range->prefix, range->prefix_len,
			     range->revision, &pair);
	} else {
		return kv_get_range(store, range, found, context);
	}
	if (err)
		return err == -ENOENT ? 0 : err;
	range->more = !found(context, &pair);
	range->count = !range->more;
	return 0;
}

static bool any_found(void *context, const struct kv_pair *pair)
{
	return true;
}

/* How many keys there are, whatever the answer has room for. */
static int get_total(struct kv_store *store, struct kv_get *get, u64 *total)
{
	struct kv_get all = *get;
	int err;

	err = get->exact ? kv_get_find(store, &all, any_found, NULL) :
			   kv_count(store, &all.range);
	get->range.at = all.range.at;
	*total = all.range.count;
	return err;
}

static int answer_fill(struct kv_store *store, struct kv_get *get,
		       struct kv_pairs *pairs, const u64 *total)
{
	struct sk_buff *skb = pairs->skb;
	bool more = get->range.more;
	int err;

	err = kv_put_u64(skb, PAXOS_KV_A_REVISION, get->range.at);
	if (!err && total)
		err = kv_put_u64(skb, PAXOS_KV_A_COUNT, *total);
	if (!err && get->queue)
		err = kv_put_u64(skb, PAXOS_KV_A_COUNT, get->census.items) ?:
		      kv_put_u64(skb, PAXOS_KV_A_CLAIMED, get->census.claimed) ?:
		      kv_put_u64(skb, PAXOS_KV_A_DELAYED, get->census.delayed) ?:
		      kv_put_u64(skb, PAXOS_KV_A_DEAD, get->census.dead);
	if (!err && more)
		err = nla_put_u8(skb, PAXOS_KV_A_MORE, 1);
	if (err || !pairs->size)
		return err;
	pairs->size = 0;
	/* nothing has rested since this one was found, so it is still valid */
	if (pairs->only)
		return kv_pairs_found(pairs, pairs->only) ? 0 : -EMSGSIZE;
	return kv_get_find(store, get, kv_pairs_found, pairs);
}

/**
 * get_answer() - answer a GET
 * @replica: locked; it may rest
 * @get: what it wants
 * @portid: of the socket that asked
 * @seq: of the command
 *
 * Return: 0; or an error of kv_get_range(), -EMSGSIZE, -ENOMEM or -ENOBUFS: no
 * answer.
 */
static int get_answer(struct kv_replica *replica, struct kv_get *get, u32 portid, u32 seq)
{
	struct kv_pair only;
	struct kv_pairs pairs = {
		.only = get->exact || get->queue ? &only : NULL,
		.keys = get->show == PAXOS_KV_SHOW_KEYS,
		.large = get->large,
		.long_keys = get->long_keys,
	};
	struct kv_store *store = replica->store;
	bool total = get->total || get->show == PAXOS_KV_SHOW_NONE;
	struct kv_answer answer;
	u64 count;
	int err = 0;

	lockdep_assert_held(&replica->mutex);
	if (get->show != PAXOS_KV_SHOW_NONE) {
		err = kv_get_find(store, get, kv_pairs_found, &pairs);
		get->range.again = true;
	}
	if (pairs.refused && !pairs.size)
		return -EMSGSIZE;
	count = get->range.count;
	if (!err && total &&
	    (get->range.more || get->oldest || get->show == PAXOS_KV_SHOW_NONE))
		err = get_total(store, get, &count);
	if (!err)
		err = kv_answer_new(&answer, replica->net, portid, seq,
				    PAXOS_KV_CMD_GET,
				    pairs.size + nla_total_size(1) +
				    (get->queue ? 5 : 2) * nla_total_size_64bit(8));
	if (err)
		return err;
	pairs.skb = answer.skb;
	get->range.budget = 0;
	err = answer_fill(store, get, &pairs, total ? &count : NULL);
	if (!err && kv_pass_void(get->pass))
		err = -EAGAIN;
	if (err) {
		WARN_ON_ONCE(err != -EAGAIN);
		kv_answer_free(&answer);
		return err;
	}
	return kv_answer_send(&answer);
}

static int get_run(struct kv_replica *replica, struct kv_get *get,
		   const struct nlmsghdr *request, struct netlink_ext_ack *extack)
{
	int err = replica->error;

	lockdep_assert_held(&replica->mutex);
	if (err)
		return kv_refuse(extack, err);
	err = get_answer(replica, get, request->nlmsg_pid, request->nlmsg_seq);
	return err == -EINPROGRESS ? err : kv_get_refuse(extack, get, err);
}

struct long_get {
	struct kv_aside aside;
	struct nlmsghdr request;	/* from paxos_ack_request() */
	struct kv_get get;		/* its keys are in @bytes */
	u8 bytes[];
};

static void long_get_run(struct kv_replica *replica, struct kv_aside *aside)
{
	struct long_get *later = container_of(aside, struct long_get, aside);
	struct netlink_ext_ack extack = { ._msg = NULL };
	int err;

	mutex_lock(&replica->mutex);
	err = kv_replica_able(replica);
	if (err)
		kv_refuse(&extack, err);
	else
		err = get_run(replica, &later->get, &later->request, &extack);
	mutex_unlock(&replica->mutex);
	if (!kv_socket_closed(later->get.pass->socket))
		kv_answer_end(replica->net, &later->request, err, &extack);
	kv_pass_put(later->get.pass);
	kfree(later);
}

/* Have a worker begin @get anew. False: the caller has to. */
static bool get_set_aside(struct kv_replica *replica, const struct kv_get *get,
			  const struct nlmsghdr *request)
{
	struct long_get *later;

	/* apply() waits for the lock, and writeback may wait for apply() */
	lockdep_assert_held(&replica->mutex);
	later = kmalloc(sizeof(*later) + kv_get_size(get), GFP_NOIO | __GFP_ACCOUNT);
	if (!later)
		return false;
	later->request = *request;
	kv_get_copy(&later->get, later->bytes, get);
	kv_pass_hold(get->pass);
	if (kv_set_aside(replica, &later->aside, long_get_run))
		return true;
	kv_pass_put(get->pass);
	kfree(later);
	return false;
}

/* Answer @get, which has no barrier before it. -EINPROGRESS: it is long, and a worker ends it. */
int kv_get_serve(struct kv_replica *replica, struct kv_get *get, const struct nlmsghdr *request,
		 struct netlink_ext_ack *extack)
{
	struct kv_get brief = *get;
	int err;

	brief.range.budget = KV_SLICE - 1;	/* it gives up before it would rest */
	err = get_run(replica, &brief, request, extack);
	if (err != -EINPROGRESS || get_set_aside(replica, get, request))
		return err;
	return get_run(replica, get, request, extack);
}

int kv_nl_get(struct sk_buff *skb, struct genl_info *info)
{
	const struct nlmsghdr request = paxos_ack_request(info);
	struct kv_replica *replica = info->user_ptr[0];
	struct kv_get get;
	int err;

	if (kv_get_parse(info->attrs, info->extack, &get))
		return -EINVAL;
	if (kv_pass_read(info->user_ptr[1], &get, info->extack))
		return -EPERM;
	if (info->attrs[PAXOS_KV_A_TIMEOUT])
		return kv_wait(replica, skb, info, &get);
	mutex_lock(&replica->mutex);
	err = kv_get_serve(replica, &get, &request, info->extack);
	mutex_unlock(&replica->mutex);
	return err == -EINPROGRESS ? paxos_ack_later(info) : err;
}

static int value_answer(struct genl_info *info,
			const struct kv_pair *pair, u32 offset)
{
	u32 len = min_t(u32, pair->value_len - offset, VALUE_PART);
	struct kv_answer answer;
	int err;

	err = kv_nl_answer_new(&answer, info, nla_total_size(len));
	if (err)
		return err;
	err = nla_put(answer.skb, PAXOS_KV_A_DATA, len, pair->value + offset);
	return kv_nl_answer_send(&answer, err);
}

int kv_nl_value(struct sk_buff *skb, struct genl_info *info)
{
	struct nlattr *from = info->attrs[PAXOS_KV_A_OFFSET];
	struct kv_replica *replica = info->user_ptr[0];
	const struct kv_pass *pass = info->user_ptr[1];
	u32 offset = from ? nla_get_u32(from) : 0;
	struct kv_get get = { .exact = true };
	struct kv_pair pair;
	int err;

	if (PAXOS_LACKS(info, PAXOS_KV_A_REVISION, "a revision") ||
	    PAXOS_LACKS(info, PAXOS_KV_A_SUB, "a place within the revision"))
		return -EINVAL;
	get.range.revision = nla_get_u64(info->attrs[PAXOS_KV_A_REVISION]);
	mutex_lock(&replica->mutex);
	err = replica->error;
	if (err) {
		kv_refuse(info->extack, err);
		goto out;
	}
	err = kv_get_placed(replica->store, get.range.revision,
			    nla_get_u32(info->attrs[PAXOS_KV_A_SUB]), &pair);
	if (!err && pass->rules && !kv_scope_shows(&pass->scope, &pair)) {
		GENL_SET_ERR_MSG(info, "that value is outside the scope");
		err = -EPERM;
		goto out;
	}
	if (!err && offset > pair.value_len) {
		NL_SET_ERR_MSG_ATTR(info->extack, from,
				    "the offset is beyond the end of the value");
		err = -EINVAL;
		goto out;
	}
	err = kv_get_refuse(info->extack, &get,
			    err ?: value_answer(info, &pair, offset));
out:
	mutex_unlock(&replica->mutex);
	return err;
}
