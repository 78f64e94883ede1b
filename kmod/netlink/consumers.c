// SPDX-License-Identifier: GPL-2.0
#include <linux/mm.h>
#include <linux/slab.h>
#include <net/genetlink.h>
#include "base/refuse.h"
#include "core/wire.h"
#include "group/group.h"

/* The agent's commands for consumers: it feeds them, and takes their snapshots. */

/* How many bytes a consumer takes in a netlink message, at most. */
#define PAXOS_CONSUMER_SIZE	256

static struct paxos_consumer *paxos_consumer_find(struct paxos_group *group,
						  struct genl_info *info)
{
	u32 id = nla_get_u32(info->attrs[PAXOS_A_WHICH]);
	struct paxos_consumer *consumer;

	lockdep_assert_held(&group->lock);
	list_for_each_entry(consumer, &group->consumer.consumers, node)
		if (consumer->id == id)
			return consumer;
	return NULL;
}

/* -ENOENT: it is gone. */
static int find_open(struct paxos_group *group, struct genl_info *info,
		     struct paxos_consumer **consumer)
{
	int err = paxos_agent_named(group, info);

	if (err)
		return err;
	*consumer = paxos_consumer_find(group, info);
	if (!*consumer || (*consumer)->off)
		return PAXOS_REFUSE_ATTR(info->extack, info->attrs[PAXOS_A_WHICH], -ENOENT,
					 "that consumer no longer exists");
	return 0;
}

/* Find a consumer that wants something. -EALREADY: it lacks nothing. */
static int find_hungry(struct paxos_group *group, struct genl_info *info,
		       struct paxos_consumer **consumer)
{
	int err = find_open(group, info, consumer);

	if (err)
		return err;
	if (!(*consumer)->feeding.wants)
		return PAXOS_REFUSE_ATTR(info->extack, info->attrs[PAXOS_A_WHICH], -EALREADY,
					 "that consumer is already up to date");
	return 0;
}

/* Do the checksums show that @checkpoint belongs to other slots up to @base? */
static bool feed_differs(const struct paxos_group *group, u64 base,
			 const struct nlattr *checkpoint)
{
	u64 here = paxos_core_checksum(&group->core, base);
	const struct paxos_wire_checkpoint *head;
	u64 there;

	if (!here)
		return false;
	head = nla_data(checkpoint);
	there = get_unaligned_le64(&head->checksum);
	return there && there != here;
}

static int check_base(struct paxos_consumer *consumer, u64 base, bool loads,
		      struct genl_info *info)
{
	struct nlattr *slot = info->attrs[PAXOS_A_SLOT];

	if (consumer->feeding.state == PAXOS_FEEDING_LOADING) {
		/* Whoever brought that section has given it up. */
		if (!consumer->feeding.in.ended)
			paxos_stream_fail(&consumer->feeding.in, -ECANCELED);
		return PAXOS_REFUSE(info->extack, -EBUSY, "an earlier load has not ended yet");
	}
	if (loads && !consumer->ops->snapshot_load)
		return PAXOS_REFUSE_ATTR(info->extack, info->attrs[PAXOS_A_WHICH], -EOPNOTSUPP,
					 "that consumer cannot load snapshots");
	if (base > consumer->group->core.commit)
		return PAXOS_REFUSE_ATTR(info->extack, slot, -ERANGE,
					 "that slot is not known to be chosen here");
	if (feed_differs(consumer->group, base, info->attrs[PAXOS_A_VALUE]))
		return PAXOS_REFUSE_ATTR(info->extack, info->attrs[PAXOS_A_VALUE], -EBADMSG,
					 "that checkpoint belongs to another log");
	/* It must not see a slot twice, nor miss one. */
	if (loads ? base + 1 < *consumer->next :
		    consumer->feeding.broken || base + 1 > *consumer->next ||
		    consumer->digests.differs == PAXOS_NL_DIFFERS_RELOADS)
		return PAXOS_REFUSE_ATTR(info->extack, slot, -ERANGE,
					 "that consumer is at another slot");
	return 0;
}

static int feed_begin(struct paxos_group *group, struct genl_info *info,
		      bool loads)
{
	const u64 base = paxos_u64_or(info->attrs[PAXOS_A_SLOT], 0);
	struct nlattr *value = info->attrs[PAXOS_A_VALUE];
	struct paxos_consumer *consumer;
	struct paxos_seen *seen;
	LIST_HEAD(garbage);
	int err = 0;

	seen = kvcalloc(PAXOS_MEMBERS_MAX + 1, sizeof(*seen),
			GFP_KERNEL_ACCOUNT);
	if (!seen)
		return paxos_no_memory(info);
	if (base && (!value ||
		     paxos_checkpoint_seen(base, nla_data(value),
					   nla_len(value), seen))) {
		GENL_SET_ERR_MSG(info, "that is not a checkpoint");
		err = -EINVAL;
	}
	paxos_group_lock(group);
	err = err ?: find_hungry(group, info, &consumer) ?:
	      check_base(consumer, base, loads, info);
	if (!err) {
		paxos_feed_reset(consumer, &garbage);
		consumer->feeding.base = base;
		consumer->feeding.at = base + 1;
		swap(consumer->feeding.seen, seen);
		paxos_feed_view(consumer, base ? nla_data(value) : NULL);
		consumer->feeding.state = loads ? PAXOS_FEEDING_LOADS :
					    PAXOS_FEEDING_VALUES;
		paxos_consumer_wake(consumer);
	}
	paxos_group_unlock(group);
	kvfree(seen);
	paxos_chunks_free(&garbage);
	return err;
}

/* More bytes of a section; without bytes, the section is complete. */
static int feed_section(struct paxos_group *group, struct genl_info *info)
{
	struct nlattr *value = info->attrs[PAXOS_A_VALUE];
	struct paxos_consumer *consumer;
	struct paxos_chunk *chunk = NULL;
	struct paxos_snapshot *in;
	int err;

	if (value && nla_len(value)) {
		chunk = paxos_chunk_new(nla_data(value), nla_len(value));
		if (!chunk)
			return paxos_no_memory(info);
	}
	paxos_group_lock(group);
	err = find_hungry(group, info, &consumer);
	in = err ? NULL : &consumer->feeding.in;
	if (!err && consumer->feeding.state == PAXOS_FEEDING_NONE)
		err = -ECANCELED;
	else if (!err && !paxos_feed_loads(consumer))
		err = 0;	/* the consumer did not need the rest */
	else if (!err && in->error)
		err = -ECANCELED;
	else if (!err && in->ended)
		err = chunk ? -EINVAL : 0;
	else if (!err && in->held >= PAXOS_STREAM_MAX)
		err = -EAGAIN;
	else if (!err) {
		if (chunk) {
			list_add_tail(&chunk->node, &in->chunks);
			in->held += chunk->len;
			chunk = NULL;
		} else {
			in->ended = true;
		}
		wake_up_all(&in->wait);
	}
	paxos_group_unlock(group);
	kvfree(chunk);
	return err;
}

static int parse_values(struct genl_info *info, struct list_head *values,
			u64 *first, u64 *next)
{
	struct paxos_record_view record;
	struct paxos_chunk *chunk;
	struct nlattr *attr;
	int rest, err;

	*first = 0;
	nlmsg_for_each_attr(attr, info->nlhdr, GENL_HDRLEN, rest) {
		if (nla_type(attr) != PAXOS_A_RECORD)
			continue;
		memset(&record, 0, sizeof(record));
		err = paxos_record_parse(attr, &record,
					 BIT(PAXOS_A_RECORD_LSN),
					 info->extack);
		if (err)
			return err;
		if (record.type != PAXOS_RECORD_ACCEPT || !record.slot ||
		    !paxos_item_valid(&record.item) ||
		    (*first && record.slot != *next))
			return PAXOS_REFUSE_ATTR(info->extack, attr, -EINVAL,
						 "this is not a value, or not the next one");
		if (!*first)
			*first = record.slot;
		*next = record.slot + 1;
		chunk = paxos_chunk_new(record.item.bytes, record.item.len);
		if (!chunk)
			return paxos_no_memory(info);
		chunk->slot = record.slot;
		chunk->kind = record.item.kind;
		chunk->origin = record.item.origin;
		list_add_tail(&chunk->node, values);
	}
	return *first ? 0 : -EINVAL;
}

static int feed_values(struct paxos_group *group, struct genl_info *info)
{
	struct paxos_consumer *consumer;
	struct paxos_chunk *chunk;
	LIST_HEAD(values);
	u64 first, next = 0;
	int err;

	err = parse_values(info, &values, &first, &next);
	if (err)
		goto out;
	paxos_group_lock(group);
	err = find_hungry(group, info, &consumer);
	if (!err) {
		if (consumer->feeding.state == PAXOS_FEEDING_NONE)
			err = -ECANCELED;
		else if (paxos_feed_loads(consumer) ||
			 consumer->feeding.in.held >= PAXOS_STREAM_MAX)
			err = -EAGAIN;
		else if (first != consumer->feeding.at ||
			 next > group->core.commit + 1)
			err = -ERANGE;
	}
	if (!err) {
		list_for_each_entry(chunk, &values, node)
			consumer->feeding.in.held += chunk->len;
		list_splice_tail_init(&values, &consumer->feeding.in.chunks);
		consumer->feeding.at = next;
		paxos_consumer_wake(consumer);
	}
	paxos_group_unlock(group);
out:
	paxos_chunks_free(&values);
	return err;
}

/* The agent has nothing for the consumer, which is stopped. */
static int feed_nothing(struct paxos_group *group, struct genl_info *info)
{
	struct paxos_consumer *consumer;
	int err;

	paxos_group_lock(group);
	err = find_hungry(group, info, &consumer);
	if (!err) {
		consumer->off = true;
		consumer->stop = -ESTALE;
		paxos_saving_leave(consumer);
		paxos_stream_fail(&consumer->feeding.in, -ESTALE);
		paxos_consumer_wake(consumer);
	}
	paxos_group_unlock(group);
	return err;
}

/* What the agent has made of the members' digests. */
static int feed_verdict(struct paxos_group *group, struct genl_info *info, u8 what)
{
	const u64 slot = paxos_u64_or(info->attrs[PAXOS_A_SLOT], 0);
	struct paxos_consumer *consumer;
	int err;

	paxos_group_lock(group);
	err = find_open(group, info, &consumer);
	if (err)
		goto out;
	if (!consumer->ops->digest ||
	    (what == PAXOS_NL_FEED_RELOAD &&
	     (!consumer->ops->snapshot_load || group->core.settings.durability != PAXOS_SYNC))) {
		NL_SET_ERR_MSG_ATTR(info->extack, info->attrs[PAXOS_A_WHICH],
				    "that consumer has no digest, or cannot be reloaded");
		err = -EOPNOTSUPP;
	} else if (what == PAXOS_NL_FEED_AGREES) {
		paxos_digest_agrees(consumer, slot);
	} else if (what == PAXOS_NL_FEED_DIFFERS) {
		paxos_digest_differs(consumer, slot);
	} else {
		paxos_digest_reload(consumer);
	}
out:
	paxos_group_unlock(group);
	return err;
}

/* Set a message if there is none yet. */
static int feed_refuse(struct genl_info *info, int err)
{
	if (info->extack->_msg)
		return err;
	switch (err) {
	case -ECANCELED:
		GENL_SET_ERR_MSG(info, "no load is in progress");
		break;
	case -EAGAIN:
		GENL_SET_ERR_MSG(info,
				 "no room until the consumer has processed some data");
		break;
	case -ERANGE:
		GENL_SET_ERR_MSG(info,
				 "these are not the next slots, or not all are chosen here");
		break;
	case -EINVAL:
		GENL_SET_ERR_MSG(info,
				 "no values, or more data for a section that has ended");
		break;
	}
	return err;
}

int paxos_nl_consumer_feed(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = info->user_ptr[0];

	if (PAXOS_LACKS(info, PAXOS_A_AGENT, "the agent's port") ||
	    PAXOS_LACKS(info, PAXOS_A_WHICH, "a consumer's id") ||
	    PAXOS_LACKS(info, PAXOS_A_FEED, "the kind of feed"))
		return -EINVAL;
	switch (nla_get_u8(info->attrs[PAXOS_A_FEED])) {
	case PAXOS_NL_FEED_BEGIN:
		return feed_begin(group, info, false);
	case PAXOS_NL_FEED_LOAD:
		return feed_begin(group, info, true);
	case PAXOS_NL_FEED_SECTION:
		return feed_refuse(info, feed_section(group, info));
	case PAXOS_NL_FEED_VALUES:
		return feed_refuse(info, feed_values(group, info));
	case PAXOS_NL_FEED_NOTHING:
		return feed_nothing(group, info);
	default:
		return feed_verdict(group, info, nla_get_u8(info->attrs[PAXOS_A_FEED]));
	}
}

/* Attributes of @consumer's nest, also in the status. */
int paxos_consumer_put_verdict(struct sk_buff *skb, const struct paxos_consumer *consumer)
{
	const struct paxos_digests *digests = &consumer->digests;

	if (!consumer->ops->digest)
		return 0;
	return nla_put_u64_64bit(skb, PAXOS_A_CONSUMER_AGREED, digests->agreed,
				 PAXOS_A_CONSUMER_PAD) ?:
	       nla_put_u8(skb, PAXOS_A_CONSUMER_DIFFERS, digests->differs) ?:
	       nla_put_u32(skb, PAXOS_A_CONSUMER_RELOADS, digests->reloads);
}

static int consumer_put_digests(struct sk_buff *skb, const struct paxos_consumer *consumer)
{
	if (!consumer->ops->digest)
		return 0;
	return nla_put_u32(skb, PAXOS_A_CONSUMER_DIGEST_VERSION, consumer->ops->digest_version) ?:
	       nla_put(skb, PAXOS_A_CONSUMER_DIGESTS, sizeof(consumer->digests.points),
		       consumer->digests.points) ?:
	       paxos_consumer_put_verdict(skb, consumer);
}

static int paxos_consumer_put(struct sk_buff *skb,
			      const struct paxos_consumer *consumer)
{
	const struct paxos_handle_ops *ops = consumer->ops;
	struct nlattr *nest = nla_nest_start(skb, PAXOS_A_CONSUMER);
	u64 next = consumer->feeding.broken ? 0 : *consumer->next;

	if (!nest ||
	    nla_put_u32(skb, PAXOS_A_CONSUMER_ID, consumer->id) ||
	    nla_put_string(skb, PAXOS_A_CONSUMER_NAME, ops->name) ||
	    nla_put_u64_64bit(skb, PAXOS_A_CONSUMER_NEXT, next,
			      PAXOS_A_CONSUMER_PAD) ||
	    nla_put_u8(skb, PAXOS_A_CONSUMER_SAVES, !!ops->snapshot_begin) ||
	    nla_put_u8(skb, PAXOS_A_CONSUMER_LOADS, !!ops->snapshot_load) ||
	    nla_put_u8(skb, PAXOS_A_CONSUMER_WANTS, consumer->feeding.wants) ||
	    consumer_put_digests(skb, consumer))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

/*
 * Answer with room for @most consumers, or return -EMSGSIZE. Those that do not save
 * snapshots, have no digest and lack nothing are left out.
 */
static int consumers_reply(struct genl_info *info, unsigned int most)
{
	struct paxos_group *group = info->user_ptr[0];
	struct paxos_consumer *consumer;
	struct sk_buff *answer;
	u32 n = 0;
	int err;

	answer = paxos_reply_new(info, 128 + most * PAXOS_CONSUMER_SIZE, GFP_KERNEL);
	if (!answer)
		return paxos_no_memory(info);
	paxos_group_lock(group);
	err = paxos_put_u64(answer, PAXOS_A_COMMIT, group->core.commit);
	list_for_each_entry(consumer, &group->consumer.consumers, node) {
		if (err || consumer->off || n == PAXOS_NL_CONSUMERS_MAX ||
		    (!consumer->ops->snapshot_begin && !consumer->ops->digest &&
		     !consumer->feeding.wants))
			continue;
		paxos_digest_ask(consumer);
		err = paxos_consumer_put(answer, consumer);
		n++;
	}
	paxos_group_unlock(group);
	WARN_ON_ONCE(err && most == PAXOS_NL_CONSUMERS_MAX);
	return paxos_reply(answer, info, err);
}

/* An agent keeps asking, and many kernels zero what they allocate: begin small. */
int paxos_nl_consumer_get(struct sk_buff *skb, struct genl_info *info)
{
	int err = consumers_reply(info, 2);

	return err == -EMSGSIZE ? consumers_reply(info, PAXOS_NL_CONSUMERS_MAX) : err;
}

/* Have each consumer that saves snapshots pin a view at the same slot. */
static int views_begin(struct paxos_group *group, struct genl_info *info)
{
	struct paxos_core *core = &group->core;
	struct paxos_consumer *consumer;

	if (core->state != PAXOS_RUNNING || !core->commit)
		return PAXOS_REFUSE(info->extack, -EUNATCH,
				    "the group is not started, or has chosen nothing");
	if (group->divergence.halted)
		return PAXOS_REFUSE(info->extack, -EBADMSG,
				    "this member's log differs from the others'");
	if (group->consumer.snapshot.slot)
		return PAXOS_REFUSE(info->extack, -EBUSY, "another snapshot is being taken");
	list_for_each_entry(consumer, &group->consumer.consumers, node) {
		if (consumer->off || !consumer->ops->snapshot_begin)
			continue;
		if (consumer->saving.state != PAXOS_SAVING_NONE) {
			PAXOS_REFUSE_FMT(info->extack,
					 "%s still holds the last snapshot",
					 consumer->ops->name);
			return -EBUSY;
		}
		if (consumer->feeding.wants || consumer->former.slot ||
		    *consumer->next < core->log.first) {
			PAXOS_REFUSE_FMT(info->extack, "%s is behind",
					 consumer->ops->name);
			return -EAGAIN;
		}
	}
	group->consumer.snapshot.slot = core->commit;
	group->consumer.snapshot.heard = paxos_now();
	paxos_snapshot_watch(group, group->consumer.snapshot.heard);
	list_for_each_entry(consumer, &group->consumer.consumers, node) {
		if (consumer->off || !consumer->ops->snapshot_begin)
			continue;
		consumer->saving.state = PAXOS_SAVING_WANTED;
		consumer->saving.slot = core->commit;
		consumer->saving.ending = false;
		consumer->saving.error = 0;
		consumer->saving.out.error = 0;
		consumer->saving.out.ended = false;
		paxos_consumer_wake(consumer);
	}
	return 0;
}

static int put_begun(struct sk_buff *answer, struct paxos_group *group,
		     void *bytes)
{
	struct paxos_consumer *consumer;
	u32 len = paxos_core_checkpoint(&group->core, bytes);

	if (paxos_put_u64(answer, PAXOS_A_SLOT, group->consumer.snapshot.slot) ||
	    nla_put_u32(answer, PAXOS_A_EPOCH, group->core.config.epoch) ||
	    nla_put(answer, PAXOS_A_VALUE, len, bytes))
		return -EMSGSIZE;
	list_for_each_entry(consumer, &group->consumer.consumers, node)
		if (consumer->saving.state == PAXOS_SAVING_WANTED &&
		    paxos_consumer_put(answer, consumer))
			return -EMSGSIZE;
	return 0;
}

int paxos_nl_snapshot_begin(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = info->user_ptr[0];
	struct sk_buff *answer;
	void *bytes;
	int err;

	if (PAXOS_LACKS(info, PAXOS_A_AGENT, "the agent's port"))
		return -EINVAL;
	bytes = kmalloc(PAXOS_CHECKPOINT_MAX, GFP_KERNEL);
	answer = paxos_reply_new(info, PAXOS_CHECKPOINT_MAX + 128 +
				 PAXOS_NL_CONSUMERS_MAX * PAXOS_CONSUMER_SIZE,
				 GFP_KERNEL);
	if (!bytes || !answer) {
		err = paxos_no_memory(info);
		goto out;
	}
	paxos_group_lock(group);
	err = paxos_agent_named(group, info) ?: views_begin(group, info);
	if (!err) {
		err = put_begun(answer, group, bytes);
		if (WARN_ON_ONCE(err))
			paxos_snapshot_end(group, err);
	}
	paxos_group_unlock(group);
out:
	kfree(bytes);
	return paxos_reply(answer, info, err);
}

/*
 * The next chunk of a consumer's view; NULL: the view is complete. -EAGAIN:
 * nothing is there yet.
 */
static int snapshot_pull(struct paxos_group *group, struct genl_info *info,
			 struct paxos_chunk **chunk)
{
	struct paxos_consumer *consumer = paxos_consumer_find(group, info);
	struct paxos_snapshot *out;

	if (!consumer || !group->consumer.snapshot.slot ||
	    consumer->saving.state == PAXOS_SAVING_NONE)
		return PAXOS_REFUSE(info->extack, -ESRCH, "that snapshot has ended");
	group->consumer.snapshot.heard = paxos_now();
	out = &consumer->saving.out;
	if (consumer->saving.state == PAXOS_SAVING_PINNED)
		paxos_saving_start(consumer);
	*chunk = list_first_entry_or_null(&out->chunks, struct paxos_chunk,
					  node);
	if (*chunk) {
		list_del(&(*chunk)->node);
		out->held -= (*chunk)->len;
		wake_up_all(&out->wait);
		return 0;
	}
	if (consumer->saving.state == PAXOS_SAVING_FAILED ||
	    (consumer->saving.state == PAXOS_SAVING_SAVED && consumer->saving.error)) {
		PAXOS_REFUSE_FMT(info->extack, "%s failed with error %d",
				 consumer->ops->name,
				 consumer->saving.error);
		return -EIO;
	}
	if (consumer->saving.state == PAXOS_SAVING_SAVED)
		return 0;
	return PAXOS_REFUSE(info->extack, -EAGAIN, "there is no more data yet");
}

int paxos_nl_snapshot_pull(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = info->user_ptr[0];
	struct paxos_chunk *chunk = NULL;
	struct sk_buff *answer;
	int err;

	if (PAXOS_LACKS(info, PAXOS_A_AGENT, "the agent's port") ||
	    PAXOS_LACKS(info, PAXOS_A_WHICH, "a consumer's id"))
		return -EINVAL;
	paxos_group_lock(group);
	err = paxos_agent_named(group, info) ?:
	      snapshot_pull(group, info, &chunk);
	paxos_group_unlock(group);
	if (err)
		return err;

	answer = paxos_reply_new(info, (chunk ? chunk->len : 0) + 128, GFP_KERNEL);
	if (!answer)
		err = -ENOMEM;
	else
		err = nla_put_u32(answer, PAXOS_A_WHICH, nla_get_u32(info->attrs[PAXOS_A_WHICH]));
	if (!err && chunk)
		err = nla_put(answer, PAXOS_A_VALUE, chunk->len, chunk->bytes);
	kvfree(chunk);
	if (!paxos_reply(answer, info, err))
		return 0;
	/* This chunk is lost, so the snapshot is not complete. */
	paxos_group_lock(group);
	paxos_snapshot_end(group, -ENOMEM);
	paxos_group_unlock(group);
	return paxos_no_memory(info);
}

int paxos_nl_snapshot_end(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = info->user_ptr[0];
	int err;

	if (PAXOS_LACKS(info, PAXOS_A_AGENT, "the agent's port"))
		return -EINVAL;
	paxos_group_lock(group);
	err = paxos_agent_named(group, info);
	if (!err)
		paxos_snapshot_end(group, -ECANCELED);
	paxos_group_unlock(group);
	return err;
}
