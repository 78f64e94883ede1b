// SPDX-License-Identifier: GPL-2.0
/* The commands that become entries, as in kmod/kv/netlink/change.c and call.c. */
#include <string.h>
#include <linux/paxos_keys.h>
#include "fake.h"
#include "kv/core/inherited.h"
#include "member/store_ram.h"

#define ANSWER_REST	160	/* KV_ANSWER */

static u8 entry[KV_BULK_MAX];

struct finding {
	struct nlmsghdr *answer;
	struct kv_result result;
	bool large, long_keys, refused, more;
};

static bool found(void *context, const struct kv_pair *pair)
{
	struct finding *finding = context;
	const size_t used = finding->answer->nlmsg_len;
	const bool large = pair->key_len + pair->value_len > PAXOS_KV_SMALL_MAX;
	struct kv_pair shown = *pair;

	if (large || (finding->large && used + pair_size(pair) + 8 + ANSWER_REST > ANSWER_MAX))
		shown.value = NULL;
	finding->refused |= (large && !finding->large) ||
			    (pair->key_len > KV_KEY_MAX && !finding->long_keys);
	finding->more |= finding->refused ||
			 used + pair_size(&shown) + 8 + ANSWER_REST > ANSWER_MAX;
	if (!finding->more)
		pair_put(finding->answer, &shown, NULL, &finding->result.operation);
	return !finding->more;
}

/* As kmod/kv/replica/upload.c does. Returns the slot of the last fragment. */
static u64 upload(struct replica *replica, const struct kv_writer *txn,
		  struct kv_result *result)
{
	static u8 bytes[KV_FRAGMENT_SIZE];
	struct kv_writer writer;
	u64 slot = 0;
	u32 i;

	for (i = 0; i <= kv_fragment_last(txn->len); i++) {
		writer = (struct kv_writer){ .bytes = bytes };
		kv_entry_fragment(&writer, txn->bytes, txn->len, i);
		slot = replica_apply(replica, bytes, writer.len, result);
	}
	return slot;
}

static u64 apply(struct request *request, const struct kv_writer *writer,
		 struct finding *finding)
{
	u64 slot;

	*finding = (struct finding){
		.answer = answer_begin(request->header),
		.result = { .found = found, .context = finding },
		.large = number(request->attrs[PAXOS_KV_A_LARGE]),
		.long_keys = writer->long_keys,
	};
	if (writer->len > KV_ENTRY_MAX)
		slot = upload(request->replica, writer, &finding->result);
	else if (replica_renew(request->replica, writer->bytes, writer->len, &finding->result))
		slot = request->replica->store.applied;
	else
		slot = replica_apply(request->replica, writer->bytes, writer->len,
				     &finding->result);
	if (finding->result.status || finding->refused) {
		finding->answer = answer_begin(request->header);
		finding->more = false;
	}
	return slot;
}

static void put_result(const struct finding *finding, u64 slot)
{
	const struct kv_result *result = &finding->result;
	struct nlmsghdr *answer = finding->answer;

	/* The reader would take a missing pair for a missing key. */
	if (finding->refused && !result->status) {
		mnl_attr_put_u8(answer, PAXOS_KV_A_OUTCOME, PAXOS_NL_OUTCOME_UNKNOWN);
		return;
	}
	mnl_attr_put_u8(answer, PAXOS_KV_A_OUTCOME, PAXOS_NL_OUTCOME_CHOSEN);
	mnl_attr_put_u8(answer, PAXOS_KV_A_STATUS, result->status);
	mnl_attr_put_u64(answer, PAXOS_KV_A_REVISION, slot);
	mnl_attr_put_u8(answer, PAXOS_KV_A_SUCCEEDED, result->succeeded);
	mnl_attr_put_u64(answer, PAXOS_KV_A_DELETED, result->deleted);
	mnl_attr_put_u64(answer, PAXOS_KV_A_LEASE, result->lease);
	if (result->nests)
		mnl_attr_put(answer, PAXOS_KV_A_HELD, sizeof(result->held), result->held);
	if (result->failed)
		mnl_attr_put_u32(answer, PAXOS_KV_A_FAILED, result->failed - 1);
	if (finding->more)
		mnl_attr_put_u8(answer, PAXOS_KV_A_MORE, 1);
}

/* The module takes a large transaction first, and then fails to propose its fragments. */
static int propose_without_quorum(struct request *request, const struct kv_writer *writer)
{
	if (writer->len <= KV_ENTRY_MAX)
		return refuse(request, -ENOLINK, NO_QUORUM);
	say_outcome(request->port, request->header, PAXOS_NL_OUTCOME_NOT_CHOSEN);
	return 0;
}

static int propose(struct request *request, struct kv_writer *writer)
{
	const u8 reserve = number(request->attrs[PAXOS_KV_A_RESERVE]);
	struct replica *replica = request->replica;
	struct finding finding;
	const struct kv_result *result = &finding.result;
	struct kv_verdict verdict;
	u64 slot;
	int error;

	error = scope_entry(request, writer, &verdict);
	if (error)
		return error;
	if (reserve >= PAXOS_KV_RESERVE_HALF)
		kv_entry_reserves(writer, reserve == PAXOS_KV_RESERVE_ALL ? KV_RESERVES : 1);
	if (!member_leader(request->port->member))
		return propose_without_quorum(request, writer);
	if (kv_entry_inherits(&replica->store, kv_start(&replica->store), writer->bytes,
			      writer->len))
		kv_entry_numbers(writer, KV_KEEP, KV_LEASE_NEVER, 0);
	/* An entry that only history keeps out waits for a compaction. */
	do
		slot = apply(request, writer, &finding);
	while (result->status == KV_NO_SPACE && kv_can_fit(&replica->store, result->need) &&
	       replica_make_room(replica, result->need));
	if (scope_of(request) &&
	    !kv_scope_applied(scope_of(request), &replica->store, verdict.doubts, result)) {
		mnl_attr_put_u8(finding.answer, PAXOS_KV_A_OUTCOME, PAXOS_NL_OUTCOME_NOT_CHOSEN);
		error = waiter_change(request, finding.answer);
	} else if (request->cmd == PAXOS_KV_CMD_KEEP && !result->status &&
		   kv_lease_find(member_store(request), result->lease)) {
		/* It overtakes the entries that wait to be applied, as in overtake.c of kmod/kv. */
		put_result(&finding, member_store(request)->applied);
		error = port_send(request->port, finding.answer);
	} else {
		put_result(&finding, slot);
		error = waiter_change(request, finding.answer);
	}
	watches_tell(replica);
	replica_make_room(replica, 0);
	return error;
}

static int item_refuse(struct request *request, const struct kv_writer *writer)
{
	if (!writer->err)
		return 0;
	if (writer->err != -EINVAL && writer->bulk && writer->nests <= KV_NESTS_MAX)
		return refuse(request, writer->err,
			      "a value has at most 1572864 bytes, a transaction 8388608, and a section 262143 items");
	return refuse(request, writer->err, "%s",
		      writer->err == -EMSGSIZE ?
		      "a value has at most 1572864 bytes, and a transaction 1638400" :
		      writer->err == -E2BIG ?
		      "a section has at most 32767 items and 256 nested transactions" :
		      "invalid transaction item, or items out of order");
}

static int parse_item(struct request *request, const struct nlattr *nest,
		      struct kv_writer *writer)
{
	const struct nlattr *part[PAXOS_KV_A_ITEM_MAX + 1] = { NULL }, *attr;
	struct kv_item item = { .key = NULL };
	u8 section;

	mnl_attr_for_each_nested(attr, nest) {
		if (part[mnl_attr_get_type(attr)])
			return refuse(request, -EINVAL, "this attribute is repeated in the item");
		part[mnl_attr_get_type(attr)] = attr;
	}
	section = number(part[PAXOS_KV_A_ITEM_SECTION]);
	item.what = number(part[PAXOS_KV_A_ITEM_WHAT]);
	item.target = number(part[PAXOS_KV_A_ITEM_TARGET]);
	item.number = number(part[PAXOS_KV_A_ITEM_NUMBER]);
	if (part[PAXOS_KV_A_ITEM_KEY]) {
		item.key = mnl_attr_get_payload(part[PAXOS_KV_A_ITEM_KEY]);
		item.key_len = mnl_attr_get_payload_len(part[PAXOS_KV_A_ITEM_KEY]);
	}
	if (part[PAXOS_KV_A_ITEM_VALUE]) {
		item.value = mnl_attr_get_payload(part[PAXOS_KV_A_ITEM_VALUE]);
		item.value_len = mnl_attr_get_payload_len(part[PAXOS_KV_A_ITEM_VALUE]);
	}
	if (!part[PAXOS_KV_A_ITEM_SECTION] || !part[PAXOS_KV_A_ITEM_WHAT])
		return refuse(request, -EINVAL,
			      "an item needs a section, and a relation or operation");
	if (item.key_len > KV_KEY_MAX && !writer->long_keys)
		return refuse(request, -ERANGE,
			      "a key has at most 1024 bytes, unless the command asks for long keys");
	if (item.key_len > KV_KEY_MAX && !item.target &&
	    (item.what == KV_PUT || item.what == KV_NOTIFY) &&
	    paxos_keys_short(item.key, item.key_len))
		return refuse(request, -ENAMETOOLONG,
			      "a key below lock/, elect/, queue/, service/ or dlm/ has at most 1024 bytes");
	kv_entry_item(writer, section, &item);
	if (kv_item_sweeps(&item) && !writer->err &&
	    kv_sweeps_gateway(member_store(request), &item, false))
		return refuse(request, -EPERM, KV_SWEEP_REFUSAL);
	return item_refuse(request, writer);
}

int change_txn(struct request *request)
{
	struct kv_writer writer = {
		.bytes = entry,
		.large = true,
		.bulk = number(request->attrs[PAXOS_KV_A_BULK]),
		.long_keys = number(request->attrs[PAXOS_KV_A_LONG]),
	};
	const struct nlattr *attr;
	int error = 0;

	kv_entry_txn(&writer);
	mnl_attr_for_each(attr, request->header, GENL_HDRLEN) {
		if (mnl_attr_get_type(attr) == PAXOS_KV_A_ITEM) {
			error = parse_item(request, attr, &writer);
		} else if (mnl_attr_get_type(attr) == PAXOS_KV_A_DATA) {
			kv_entry_extend(&writer, mnl_attr_get_payload(attr),
					mnl_attr_get_payload_len(attr));
			error = item_refuse(request, &writer);
		}
		if (error)
			return error;
	}
	return propose(request, &writer);
}

/* Each becomes a request of its own. Where the module would refuse all, only that one is not chosen. */
int change_txns(struct request *request)
{
	static u64 memory[2 * KV_ENTRY_MAX / sizeof(u64)];
	struct nlmsghdr *header = memcpy(memory, request->header, NLMSG_LENGTH(GENL_HDRLEN));
	const struct nlattr *attr = mnl_nlmsg_get_payload_offset(request->header, GENL_HDRLEN);
	const void *end = mnl_nlmsg_get_payload_tail(request->header);
	struct request txn = *request;

	if (request->header->nlmsg_len > sizeof(memory))
		return refuse(request, -EMSGSIZE, "the batch is too large");
	header->nlmsg_len = NLMSG_LENGTH(GENL_HDRLEN);
	header->nlmsg_flags &= ~NLM_F_ACK;
	txn.header = header;
	for (;; attr = mnl_attr_next(attr)) {
		const int type = (const void *)attr < end ? mnl_attr_get_type(attr) : PAXOS_KV_A_NEXT;
		int result;

		if (type == PAXOS_KV_A_ITEM)
			memcpy(mnl_nlmsg_put_extra_header(header, attr->nla_len), attr, attr->nla_len);
		if (type != PAXOS_KV_A_NEXT)
			continue;
		result = change_txn(&txn);
		if (result && result != LATER && result != -ENOBUFS)
			say_outcome(request->port, header, PAXOS_NL_OUTCOME_NOT_CHOSEN);
		if ((const void *)attr >= end)
			return 0;
		header->nlmsg_len = NLMSG_LENGTH(GENL_HDRLEN);
		header->nlmsg_seq++;
	}
}

static bool ram_holds(const struct kv_store *store, u64 limit)
{
	return store_ram_holds(fake.ram >> 20, limit) || limit <= store->limit;
}

int change_numbers(struct request *request)
{
	static const struct {
		u8 type, attr;
	} of[] = {
		[PAXOS_KV_CMD_GRANT] = { KV_GRANT, PAXOS_KV_A_TTL },
		[PAXOS_KV_CMD_KEEP] = { KV_KEEP, PAXOS_KV_A_LEASE },
		[PAXOS_KV_CMD_REVOKE] = { KV_REVOKE, PAXOS_KV_A_LEASE },
		[PAXOS_KV_CMD_COMPACT] = { KV_COMPACT, PAXOS_KV_A_REVISION },
		[PAXOS_KV_CMD_LIMIT] = { KV_LIMIT, PAXOS_KV_A_LIMIT },
	};
	const struct nlattr *attr = request->attrs[of[request->cmd].attr], *chosen = NULL;
	struct kv_writer writer = { .bytes = entry };
	u8 type = of[request->cmd].type;
	u64 how = KV_LIMIT_PLAIN;

	if (!number(attr))
		return refuse(request, -EINVAL, attr ? "must not be 0" :
			      "the number for this command must be given");
	if (type == KV_LIMIT && !ram_holds(member_store(request), number(attr)))
		return refuse(request, -EFBIG,
			      "this host has %llu MiB of RAM, enough for a limit of %lluM",
			      fake.ram >> 20, (u64)store_ram_highest(fake.ram >> 20) >> 20);
	if (number(request->attrs[PAXOS_KV_A_INITIAL]))
		how = KV_LIMIT_INITIAL;
	else if (type == KV_LIMIT && number(attr) == KV_LIMIT_DEFAULT)
		how = KV_LIMIT_MEANT;
	if (how == KV_LIMIT_INITIAL && member_store(request)->limit_said)
		return refuse(request, -EEXIST,
			      "the limit was set before, or the store came from a snapshot");
	if (type == KV_GRANT)
		chosen = request->attrs[PAXOS_KV_A_LEASE];
	if (chosen && !(number(chosen) & KV_LEASE_CHOSEN))
		return refuse(request, -EINVAL,
			      "ids below 2^63 are reserved for revisions");
	if (type == KV_COMPACT)
		type = KV_COMPACT_BELOW;
	kv_entry_numbers(&writer, type, number(attr), number(chosen) ?: how);
	return propose(request, &writer);
}

int change_history(struct request *request)
{
	const struct nlattr *revisions = request->attrs[PAXOS_KV_A_HISTORY];
	const struct nlattr *period = request->attrs[PAXOS_KV_A_PERIOD];
	struct kv_writer writer = { .bytes = entry };
	u64 kept = number(revisions ?: period);

	if (revisions && period)
		return refuse(request, -EINVAL, "give either revisions or a period, not both");
	if (kept & KV_HISTORY_MS)
		return refuse(request, -EINVAL, "too long: leave this out to keep all history");
	if (period && kept)
		kept |= KV_HISTORY_MS;
	kv_entry_numbers(&writer, KV_HISTORY, kept ?: KV_HISTORY_ALL, 0);
	return propose(request, &writer);
}
