// SPDX-License-Identifier: GPL-2.0
#include <linux/build_bug.h>
#include <linux/mm.h>
#include <linux/slab.h>
#include <linux/user_namespace.h>
#include <uapi/linux/paxos_keys.h>
#include "base/repeats.h"
#include "kv/netlink/netlink.h"

/* The netlink commands that change the store. Each becomes an entry. */

#define BATCH_LIMITS "a batch has at most 32 transactions and 1000 bytes, and uses no queue"

/* Set a message if @writer could not take @attr. */
static int item_refuse(struct genl_info *info, const struct nlattr *attr,
		       const struct kv_writer *writer)
{
	if (!writer->err)
		return 0;
	if (writer->err != -EINVAL && writer->small)
		NL_SET_ERR_MSG_ATTR(info->extack, attr, BATCH_LIMITS);
	else if (writer->err != -EINVAL && writer->bulk && writer->nests <= KV_NESTS_MAX)
		NL_SET_ERR_MSG_ATTR(info->extack, attr,
				    "a value has at most 1572864 bytes, a transaction 8388608, and a section 262143 items");
	else if (writer->err == -EMSGSIZE)
		NL_SET_ERR_MSG_ATTR(info->extack, attr,
				    "a value has at most 1572864 bytes, and a transaction 1638400");
	else if (writer->err == -E2BIG)
		NL_SET_ERR_MSG_ATTR(info->extack, attr,
				    "a section has at most 32767 items and 256 nested transactions");
	else
		NL_SET_ERR_MSG_ATTR(info->extack, attr,
				    "invalid transaction item, or items out of order");
	return writer->err;
}

/* May a transaction have @item, whose key is long? */
static int long_key_check(struct genl_info *info, const struct nlattr *key,
			  const struct kv_item *item)
{
	if (!kv_nl_flag(info->attrs[PAXOS_KV_A_LONG]))
		return PAXOS_REFUSE_ATTR(info->extack, key, -ERANGE,
					 "a key has at most 1024 bytes, unless the command asks for long keys");
	if (item->target || (item->what != KV_PUT && item->what != KV_NOTIFY) ||
	    !paxos_keys_short(item->key, item->key_len))
		return 0;
	return PAXOS_REFUSE_ATTR(info->extack, key, -ENAMETOOLONG,
				 "a key below lock/, elect/, queue/, service/ or dlm/ has at most 1024 bytes");
}

/* May a transaction have @item, which deletes a prefix or a range? */
static int sweep_check(struct genl_info *info, const struct kv_item *item)
{
	struct kv_replica *replica = info->user_ptr[0];
	const struct kv_pass *pass = info->user_ptr[1];
	bool refused;

	mutex_lock(&replica->mutex);
	refused = !replica->error && kv_sweeps_gateway(replica->store, item, pass->scope.granted);
	mutex_unlock(&replica->mutex);
	if (!refused)
		return 0;
	return PAXOS_REFUSE(info->extack, -EPERM, KV_SWEEP_REFUSAL);
}

static int parse_item(struct genl_info *info, struct nlattr *attr,
		      struct kv_writer *writer)
{
	struct nlattr *part[PAXOS_KV_A_ITEM_MAX + 1] = { NULL };
	struct kv_item item = { .number = 0 };
	struct nlattr *at;
	int rest, err;
	u8 section;

	/* the policy has checked all but repetitions */
	nla_for_each_nested(at, attr, rest) {
		const int type = nla_type(at);

		if (type == PAXOS_KV_A_ITEM_PAD || type > PAXOS_KV_A_ITEM_MAX)
			continue;
		if (part[type])
			return PAXOS_REFUSE_ATTR(info->extack, part[type], -EINVAL,
						 "this attribute is repeated in the item");
		part[type] = at;
	}
	if (!part[PAXOS_KV_A_ITEM_SECTION] || !part[PAXOS_KV_A_ITEM_WHAT])
		return PAXOS_REFUSE_ATTR(info->extack, attr, -EINVAL,
					 "an item needs a section, and a relation or operation");
	section = nla_get_u8(part[PAXOS_KV_A_ITEM_SECTION]);
	item.what = nla_get_u8(part[PAXOS_KV_A_ITEM_WHAT]);
	if (part[PAXOS_KV_A_ITEM_TARGET])
		item.target = nla_get_u8(part[PAXOS_KV_A_ITEM_TARGET]);
	if (part[PAXOS_KV_A_ITEM_NUMBER])
		item.number = nla_get_u64(part[PAXOS_KV_A_ITEM_NUMBER]);
	if (part[PAXOS_KV_A_ITEM_KEY]) {
		item.key = nla_data(part[PAXOS_KV_A_ITEM_KEY]);
		item.key_len = nla_len(part[PAXOS_KV_A_ITEM_KEY]);
	}
	if (part[PAXOS_KV_A_ITEM_VALUE]) {
		item.value = nla_data(part[PAXOS_KV_A_ITEM_VALUE]);
		item.value_len = nla_len(part[PAXOS_KV_A_ITEM_VALUE]);
	}
	if (item.key_len > KV_KEY_MAX) {
		err = long_key_check(info, part[PAXOS_KV_A_ITEM_KEY], &item);
		if (err)
			return err;
	}
	kv_entry_item(writer, section, &item);
	if (kv_item_sweeps(&item) && !writer->err)
		return sweep_check(info, &item);
	return item_refuse(info, attr, writer);
}

/* An entry that has timed out may still be in the log, but no longer counts for its user. */
#define GRANTED_TIMEOUT_MIN	1000U

/* Only the store knows the age of a lease with a chosen id. Asking it saves a probe. */
static bool change_suspect(struct kv_replica *replica, const struct kv_writer *writer)
{
	bool suspect;

	if (!kv_suspect(replica, writer))
		return false;
	mutex_lock(&replica->mutex);
	suspect = replica->start == KV_START_UNKNOWN ||
		  kv_entry_inherits(replica->store, replica->start, writer->bytes, writer->len);
	mutex_unlock(&replica->mutex);
	return suspect;
}

/* Propose what @writer has: @count transactions, or another change. The answer comes later. */
static int change_call(struct genl_info *info, struct kv_writer *writer, struct kv_rank rank,
		       u32 count)
{
	u32 timeout = nla_get_u32(info->attrs[PAXOS_KV_A_TIMEOUT]);
	struct kv_replica *replica = info->user_ptr[0];
	struct kv_pass *pass = info->user_ptr[1];
	struct kv_answer answer;
	int err;

	if (pass->scope.granted) {
		rank.places = min_t(u8, rank.places, KV_PLACES_KEEP_CHOSEN);
		timeout = max(timeout, GRANTED_TIMEOUT_MIN);
	}
	err = kv_nl_answer_new(&answer, info, count * KV_ANSWER);
	if (err)
		return kv_refuse(info->extack, err);
	answer.pass = kv_pass_hold(pass);
	answer.rest = count - 1;
	answer.large = kv_nl_flag(info->attrs[PAXOS_KV_A_LARGE]);
	answer.long_keys = writer->long_keys;
	err = paxos_ack_reserve(info, GFP_KERNEL_ACCOUNT, &answer.ack);
	if (err)
		kv_answer_free(&answer);
	else
		err = kv_call(replica, &answer, writer, rank, GFP_KERNEL_ACCOUNT, timeout);
	if (err)
		return kv_refuse(info->extack, err);
	kv_usage_count(&replica->usage, pass, count);
	return paxos_ack_later(info);
}

static int change_propose(struct genl_info *info, struct kv_writer *writer)
{
	struct kv_replica *replica = info->user_ptr[0];
	struct kv_pass *pass = info->user_ptr[1];
	struct kv_rank rank = kv_nl_rank(info);
	const int err = pass->rules ? kv_pass_entry(pass, replica, writer, info->extack) : 0;

	if (err)
		return err;
	/* it no longer names that lease, and so must not share an entry that would */
	if (pass->doubts[0] && rank.kept)
		rank = (struct kv_rank){ .kept = 0 };
	rank.suspect = change_suspect(replica, writer);
	return change_call(info, writer, rank, 1);
}

static void change_announce(struct kv_replica *replica)
{
	if (kv_replica_enter(replica))
		return;
	paxos_more(replica->handle);
	kv_replica_leave(replica);
}

int kv_nl_txn(struct sk_buff *skb, struct genl_info *info)
{
	struct kv_writer writer = { .section = KV_IF };
	struct nlattr *attr;
	int rest, err = 0;
	size_t size;

	BUILD_BUG_ON((int)PAXOS_KV_STATUS_TOO_LARGE != KV_TOO_LARGE);
	BUILD_BUG_ON((int)PAXOS_KV_SECTION_ELSE != KV_ELSE);
	BUILD_BUG_ON((int)PAXOS_KV_TARGET_RANGE_VALUE != KV_ON_RANGE_VALUE);
	BUILD_BUG_ON((int)PAXOS_KV_RELATION_GREATER != KV_GREATER);
	BUILD_BUG_ON((int)PAXOS_KV_OPERATION_RELEASE != KV_RELEASE);
	BUILD_BUG_ON(PAXOS_KV_ITEMS_MAX != KV_ITEMS_MAX);
	BUILD_BUG_ON(PAXOS_KV_NESTS_MAX != KV_NESTS_MAX);
	BUILD_BUG_ON(PAXOS_KV_LEASE_CHOSEN != KV_LEASE_CHOSEN);
	BUILD_BUG_ON(PAXOS_KV_HISTORY_ALL != KV_HISTORY_ALL);
	BUILD_BUG_ON(PAXOS_KV_HISTORY_AUTO != KV_HISTORY_AUTO);
	BUILD_BUG_ON(PAXOS_KV_KEY_MAX != KV_KEY_MAX);
	BUILD_BUG_ON(PAXOS_KV_LONG_KEY_MAX != KV_LONG_KEY_MAX);
	BUILD_BUG_ON(PAXOS_KV_BULK_MAX != KV_BULK_MAX);
	BUILD_BUG_ON(PAXOS_KV_BULK_ITEMS_MAX != KV_BULK_ITEMS_MAX);
	BUILD_BUG_ON(KV_ENTRY_MAX != PAXOS_VALUE_MAX);
	BUILD_BUG_ON(KV_ENTRY_MAX != PAXOS_KV_SMALL_MAX);
	BUILD_BUG_ON(KV_VALUE_MAX != PAXOS_KV_VALUE_MAX);
	BUILD_BUG_ON(KV_TXN_MAX != PAXOS_KV_TXN_MAX);

	if (PAXOS_LACKS(info, PAXOS_KV_A_TIMEOUT, "a timeout"))
		return -EINVAL;
	/* an item takes more of the message than of the entry */
	size = info->nlhdr->nlmsg_len + sizeof(struct kv_header) +
	       sizeof(struct kv_counts);
	/* a short one reaches neither limit */
	if (size > KV_ITEMS_FEW * sizeof(struct kv_wire_item)) {
		const struct kv_pass *pass = info->user_ptr[1];

		writer.large = true;
		writer.bulk = kv_nl_flag(info->attrs[PAXOS_KV_A_BULK]) && !pass->scope.granted;
		size = min_t(size_t, size, kv_writer_room(&writer));
	}
	writer.long_keys = kv_nl_flag(info->attrs[PAXOS_KV_A_LONG]);
	writer.bytes = kvmalloc(size, GFP_KERNEL);
	if (!writer.bytes)
		return kv_refuse(info->extack, -ENOMEM);
	kv_entry_txn(&writer);
	nlmsg_for_each_attr(attr, info->nlhdr, GENL_HDRLEN, rest) {
		if (nla_type(attr) == PAXOS_KV_A_ITEM) {
			err = parse_item(info, attr, &writer);
		} else if (nla_type(attr) == PAXOS_KV_A_DATA) {
			kv_entry_extend(&writer, nla_data(attr), nla_len(attr));
			err = item_refuse(info, attr, &writer);
		}
		if (err)
			break;
		if (writer.bulk)
			cond_resched();
	}
	if (!err && paxos_command_repeats(skb, info))
		change_announce(info->user_ptr[0]);
	if (!err)
		err = change_propose(info, &writer);
	kvfree(writer.bytes);
	return err;
}

static int batch_admit(struct genl_info *info)
{
	struct kv_replica *replica = info->user_ptr[0];
	const int err = kv_replica_enter(replica);
	u8 level;

	if (err)
		return kv_refuse(info->extack, err);
	level = paxos_level(replica->handle);
	kv_replica_leave(replica);
	return level >= KV_VERSION_BATCHES ? 0 :
	       PAXOS_REFUSE(info->extack, -EOPNOTSUPP, "batches need feature level 7");
}

/* Check @txn as change_propose() would, and add it to @batch. */
static int batch_add(struct genl_info *info, struct kv_writer *batch, struct kv_writer *txn)
{
	struct kv_replica *replica = info->user_ptr[0];
	struct kv_pass *pass = info->user_ptr[1];
	int err;

	kv_entry_append(batch, txn);
	if (batch->err)
		return PAXOS_REFUSE(info->extack, batch->err, BATCH_LIMITS);
	err = pass->rules ? kv_pass_entry(pass, replica, txn, info->extack) : 0;
	if (!err && (pass->doubts[0] || change_suspect(replica, txn)))
		return PAXOS_REFUSE(info->extack, -EBUSY, "this host is not sure of a lease");
	kv_entry_txn(txn);
	return err;
}

/* Returns how many transactions @batch has got, or an error. @txn has room for one. */
static int batch_parse(struct genl_info *info, struct kv_writer *batch, struct kv_writer *txn)
{
	int rest, count = 1, err = 0;
	struct nlattr *attr;

	kv_entry_batch(batch);
	kv_entry_txn(txn);
	nlmsg_for_each_attr(attr, info->nlhdr, GENL_HDRLEN, rest) {
		if (nla_type(attr) == PAXOS_KV_A_ITEM)
			err = parse_item(info, attr, txn);
		else if (nla_type(attr) == PAXOS_KV_A_NEXT)
			err = ++count <= PAXOS_KV_TXNS_MAX ? batch_add(info, batch, txn) :
			      PAXOS_REFUSE_ATTR(info->extack, attr, -EMSGSIZE, BATCH_LIMITS);
		if (err)
			return err;
	}
	return batch_add(info, batch, txn) ?: count;
}

/*
 * A batch stays small. As bulk data, it would wait behind large values, and for a voter whose
 * disk pauses, which none of its transactions would do alone.
 */
int kv_nl_txns(struct sk_buff *skb, struct genl_info *info)
{
	struct kv_writer batch = {
		.small = true,
		.long_keys = kv_nl_flag(info->attrs[PAXOS_KV_A_LONG]),
	};
	struct kv_writer txn = batch;
	int result;

	BUILD_BUG_ON(KV_SMALL_MAX != PAXOS_SMALL);
	BUILD_BUG_ON(sizeof(struct kv_header) + PAXOS_KV_TXNS_SIZE != KV_SMALL_MAX);
	if (PAXOS_LACKS(info, PAXOS_KV_A_TIMEOUT, "a timeout"))
		return -EINVAL;
	result = batch_admit(info);
	if (result)
		return result;
	txn.bytes = kmalloc(2 * KV_SMALL_MAX, GFP_KERNEL);
	if (!txn.bytes)
		return kv_refuse(info->extack, -ENOMEM);
	batch.bytes = txn.bytes + KV_SMALL_MAX;
	result = batch_parse(info, &batch, &txn);
	if (result > 0 && paxos_command_repeats(skb, info))
		change_announce(info->user_ptr[0]);
	if (result > 0)
		result = change_call(info, &batch, kv_nl_rank(info), result);
	kfree(txn.bytes);
	return result;
}

static const struct {
	u8 type;
	u16 attr;
} numbers_of[] = {
	[PAXOS_KV_CMD_GRANT] = { KV_GRANT, PAXOS_KV_A_TTL },
	[PAXOS_KV_CMD_KEEP] = { KV_KEEP, PAXOS_KV_A_LEASE },
	[PAXOS_KV_CMD_REVOKE] = { KV_REVOKE, PAXOS_KV_A_LEASE },
	[PAXOS_KV_CMD_COMPACT] = { KV_COMPACT_BELOW, PAXOS_KV_A_REVISION },
	[PAXOS_KV_CMD_LIMIT] = { KV_LIMIT, PAXOS_KV_A_LIMIT },
};

/* Memory belongs to the host: without its administrator there is a limit. */
static int check_limit(struct genl_info *info, const struct nlattr *limit)
{
	if (genl_info_net(info)->user_ns == &init_user_ns ||
	    nla_get_u64(limit) <= KV_LIMIT_FOREIGN)
		return 0;
	return PAXOS_REFUSE_ATTR(info->extack, limit, -EPERM,
				 "outside the initial user namespace a store has 64 MiB at most");
}

/* @how: enum kv_limit */
static int limit_how(struct genl_info *info, u64 bytes, u64 *how)
{
	struct kv_replica *replica = info->user_ptr[0];

	*how = kv_nl_flag(info->attrs[PAXOS_KV_A_INITIAL]) ? KV_LIMIT_INITIAL :
							     kv_limit_how(bytes);
	if (*how != KV_LIMIT_INITIAL || !kv_limit_said(replica))
		return 0;
	return PAXOS_REFUSE(info->extack, -EEXIST,
			    "the limit was set before, or the store came from a snapshot");
}

/* 0 if the group is to choose the id of a new lease. */
static int chosen_lease(struct genl_info *info, u64 *id)
{
	const struct nlattr *lease = info->attrs[PAXOS_KV_A_LEASE];

	*id = lease ? nla_get_u64(lease) : 0;
	if (!lease || *id & KV_LEASE_CHOSEN)
		return 0;
	return PAXOS_REFUSE_ATTR(info->extack, lease, -EINVAL,
				 "ids below 2^63 are reserved for revisions");
}

/* GRANT, KEEP, REVOKE, COMPACT, LIMIT */
int kv_nl_numbers(struct sk_buff *skb, struct genl_info *info)
{
	u8 bytes[sizeof(struct kv_header) + sizeof(struct kv_numbers)];
	struct kv_writer writer = { .bytes = bytes };
	u8 type = numbers_of[info->genlhdr->cmd].type;
	u16 attr = numbers_of[info->genlhdr->cmd].attr;
	u64 number, only = 0;

	if (PAXOS_LACKS(info, PAXOS_KV_A_TIMEOUT, "a timeout") ||
	    PAXOS_LACKS(info, attr, "the number for this command"))
		return -EINVAL;
	number = nla_get_u64(info->attrs[attr]);
	if (!number)
		return PAXOS_REFUSE_ATTR(info->extack, info->attrs[attr], -EINVAL, "must not be 0");
	if (type == KV_LIMIT && check_limit(info, info->attrs[attr]))
		return -EPERM;
	if (type == KV_LIMIT &&
	    kv_limit_check(info->user_ptr[0], number, info->extack))
		return -EFBIG;
	if (type == KV_LIMIT && limit_how(info, number, &only))
		return -EEXIST;
	if (type == KV_GRANT && chosen_lease(info, &only))
		return -EINVAL;
	kv_entry_numbers(&writer, type, number, only);
	return change_propose(info, &writer);
}

int kv_nl_history(struct sk_buff *skb, struct genl_info *info)
{
	u8 bytes[sizeof(struct kv_header) + sizeof(struct kv_numbers)];
	struct nlattr *revisions = info->attrs[PAXOS_KV_A_HISTORY];
	struct nlattr *period = info->attrs[PAXOS_KV_A_PERIOD];
	struct kv_writer writer = { .bytes = bytes };
	u64 number = 0;

	if (PAXOS_LACKS(info, PAXOS_KV_A_TIMEOUT, "a timeout"))
		return -EINVAL;
	if (revisions && period)
		return PAXOS_REFUSE_ATTR(info->extack, period, -EINVAL,
					 "give either revisions or a period, not both");
	if (revisions || period)
		number = nla_get_u64(revisions ?: period);
	if (number & KV_HISTORY_MS)
		return PAXOS_REFUSE_ATTR(info->extack, revisions ?: period, -EINVAL,
					 "too long: leave this out to keep all history");
	if (period && number)
		number |= KV_HISTORY_MS;
	kv_entry_numbers(&writer, KV_HISTORY, number ?: KV_HISTORY_ALL, 0);
	return change_propose(info, &writer);
}
