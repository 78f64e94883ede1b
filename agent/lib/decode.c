// SPDX-License-Identifier: LGPL-2.1-or-later
/* Netlink answers as results. Keys and values stay where they were received. */
#include <stdlib.h>
#include "client.h"

static uint64_t number(const struct nlattr *attr)
{
	switch (attr ? attr->nla_len - MNL_ATTR_HDRLEN : 0) {
	case sizeof(uint8_t):
		return mnl_attr_get_u8(attr);
	case sizeof(uint32_t):
		return mnl_attr_get_u32(attr);
	case sizeof(uint64_t):
		return mnl_attr_get_u64(attr);
	default:
		return 0;
	}
}

static struct paxos_bytes bytes(const struct nlattr *attr)
{
	if (!attr)
		return (struct paxos_bytes){ "", 0 };
	return (struct paxos_bytes){ attr + 1, attr->nla_len - MNL_ATTR_HDRLEN };
}

/* libmnl's iterators cost four calls into a shared library for each attribute. */
#define for_each_attr(attr, from, end)						\
	for (attr = (const struct nlattr *)(from);				\
	     (end) - (const char *)attr >= (ptrdiff_t)MNL_ATTR_HDRLEN &&	\
	     attr->nla_len >= MNL_ATTR_HDRLEN &&				\
	     attr->nla_len <= (end) - (const char *)attr;			\
	     attr = (const void *)((const char *)attr + MNL_ALIGN(attr->nla_len)))

static unsigned int type_of(const struct nlattr *attr)
{
	return attr->nla_type & NLA_TYPE_MASK;
}

/* The error of an NLMSG_ERROR or NLMSG_DONE, and the kernel's words for it. */
int decode_error(const struct nlmsghdr *answer, const char **text)
{
	const char *end = (const char *)answer + answer->nlmsg_len;
	const char *at = mnl_nlmsg_get_payload(answer);
	const struct nlmsgerr *refusal = (const void *)at;
	size_t skip = sizeof(int);
	const struct nlattr *attr;

	*text = "";
	if (answer->nlmsg_type == NLMSG_ERROR)
		skip = sizeof(*refusal);
	if (mnl_nlmsg_get_payload_len(answer) < skip)
		return answer->nlmsg_type == NLMSG_ERROR ? -EPROTO : 0;
	/* NETLINK_CAP_ACK is set, so the request is not echoed. */
	if (answer->nlmsg_flags & NLM_F_ACK_TLVS)
		for_each_attr(attr, at + skip, end)
			if (type_of(attr) == NLMSGERR_ATTR_MSG &&
			    !mnl_attr_validate(attr, MNL_TYPE_NUL_STRING))
				*text = mnl_attr_get_str(attr);
	return refusal->error < 0 ? refusal->error : 0;
}

/* False: its key is outside @space. @spare: for the pair before it, or NULL. */
static bool decode_pair(const struct nlattr *nest, struct paxos_bytes space,
			struct paxos_pair *pair, struct paxos_pair *spare)
{
	const struct nlattr *attrs[PAXOS_KV_A_PAIR_MAX + 1] = { NULL }, *attr;

	for_each_attr(attr, nest + 1, (const char *)nest + nest->nla_len)
		if (type_of(attr) <= PAXOS_KV_A_PAIR_MAX)
			attrs[type_of(attr)] = attr;
	*pair = (struct paxos_pair){
		.key = bytes(attrs[PAXOS_KV_A_PAIR_KEY]),
		.value = bytes(attrs[PAXOS_KV_A_PAIR_VALUE]),
		.create = number(attrs[PAXOS_KV_A_PAIR_CREATE]),
		.mod = number(attrs[PAXOS_KV_A_PAIR_MOD]),
		.version = number(attrs[PAXOS_KV_A_PAIR_VERSION]),
		.lease = number(attrs[PAXOS_KV_A_PAIR_LEASE]),
		.operation = number(attrs[PAXOS_KV_A_PAIR_OPERATION]),
	};
	if (attrs[PAXOS_KV_A_PAIR_SIZE])
		pair->value = (struct paxos_bytes){ NULL, number(attrs[PAXOS_KV_A_PAIR_SIZE]) };
	PAIR_SUB(pair) = number(attrs[PAXOS_KV_A_PAIR_SUB]);
	if (pair->key.length < space.length ||
	    (space.length && memcmp(pair->key.at, space.at, space.length)))
		return false;
	pair->key.at = (const char *)pair->key.at + space.length;
	pair->key.length -= space.length;
	attr = attrs[PAXOS_KV_A_PAIR_BEFORE];
	if (attr && spare && decode_pair(attr, space, spare, NULL))
		pair->before = spare;
	return true;
}

static bool make_room(struct paxos_client *client, size_t n)
{
	if (n <= client->n_pairs)
		return true;
	free(client->pairs);
	client->pairs = malloc(n * sizeof(*client->pairs));
	client->n_pairs = client->pairs ? n : 0;
	return client->pairs;
}

static void refuse(struct paxos_result *result, int error, const char *text)
{
	result->error = error;
	result->text = text;
}

static void lose(const struct paxos_call *call, struct paxos_result *result)
{
	if (call->traits & CHANGES)
		refuse(result, PAXOS_UNKNOWN,
		       "its answer was lost: it may have taken effect");
	else
		refuse(result, -ENOBUFS, "its answer was lost");
}

static void decode_outcome(struct paxos_result *result, const struct nlattr *attr)
{
	if (!attr || number(attr) == PAXOS_NL_OUTCOME_CHOSEN)
		return;
	if (number(attr) == PAXOS_NL_OUTCOME_NOT_CHOSEN)
		refuse(result, -ENOLINK,
		       "not chosen, and never will be: no quorum in time");
	else
		refuse(result, PAXOS_UNKNOWN,
		       "no answer in time; it may still be chosen");
}

static void decode_status(struct paxos_result *result, uint64_t status)
{
	static const struct {
		int error;
		const char *text;
	} statuses[] = {
		[PAXOS_KV_STATUS_FOREIGN] = { -EPROTO, "not understood" },
		[PAXOS_KV_STATUS_MALFORMED] = { -EINVAL, "malformed" },
		[PAXOS_KV_STATUS_NO_SPACE] = {
			-ENOSPC, "no space: delete and compact, or set a higher limit" },
		[PAXOS_KV_STATUS_NO_LEASE] = { -EKEYEXPIRED, "there is no such lease" },
		[PAXOS_KV_STATUS_RENEWED] = { -EBUSY, "the lease was renewed meanwhile" },
		[PAXOS_KV_STATUS_COMPACTED] = {
			-ESTALE, "it is already compacted up to that revision" },
		[PAXOS_KV_STATUS_FUTURE] = { -ERANGE, "that revision does not exist yet" },
		[PAXOS_KV_STATUS_EXISTS] = { -EEXIST, "a lease with that id already exists" },
		[PAXOS_KV_STATUS_NO_KEY] = { -ENOKEY, "there is no such key" },
		[PAXOS_KV_STATUS_TOO_LARGE] = {
			-EMSGSIZE, "a value would have more than 1572864 bytes" },
	};

	if (status >= MNL_ARRAY_SIZE(statuses))
		refuse(result, -EPROTO, "the store refused it for an unknown reason");
	else if (status)
		refuse(result, statuses[status].error, statuses[status].text);
}

static void decode_info(const struct nlattr *const attrs[],
			struct paxos_result *result)
{
	const uint64_t revisions = number(attrs[PAXOS_KV_A_HISTORY]);

	result->info.compacted = number(attrs[PAXOS_KV_A_COMPACTED]);
	result->info.used = number(attrs[PAXOS_KV_A_USED]);
	result->info.live = number(attrs[PAXOS_KV_A_LIVE]);
	result->info.limit = number(attrs[PAXOS_KV_A_LIMIT]);
	result->info.revisions = revisions < PAXOS_KV_HISTORY_AUTO ? revisions : 0;
	result->info.period = number(attrs[PAXOS_KV_A_PERIOD]);
	result->info.automatic = attrs[PAXOS_KV_A_LIVE];
	result->info.full = number(attrs[PAXOS_KV_A_FULL]);
	result->info.knows_full = attrs[PAXOS_KV_A_FULL];
}

static void decode_fence(const struct nlattr *const attrs[],
			 struct paxos_result *result)
{
	result->fence.age = number(attrs[PAXOS_KV_A_AGE]);
	result->fence.period = number(attrs[PAXOS_KV_A_PERIOD]);
	result->fence.took = number(attrs[PAXOS_KV_A_TOOK]);
	result->fence.watchdog = number(attrs[PAXOS_KV_A_TIMEOUT]);
	result->fence.armed = number(attrs[PAXOS_KV_A_ARMED]);
	result->fence.waits = number(attrs[PAXOS_KV_A_WAITS]);
	result->fence.unfed = number(attrs[PAXOS_KV_A_UNFED]);
	result->fence.adjustable = attrs[PAXOS_KV_A_WAITS];
	if (attrs[PAXOS_KV_A_WATCHDOG])
		result->fence.descriptor = number(attrs[PAXOS_KV_A_WATCHDOG]);
}

/* The result is one value without a key. */
static void decode_value(struct paxos_call *call, const struct nlattr *value,
			 struct paxos_result *result)
{
	if (!make_room(call->client, 1)) {
		lose(call, result);
		return;
	}
	*call->client->pairs = (struct paxos_pair){
		.key = bytes(NULL),
		.value = bytes(value),
		.mod = result->revision,
	};
	result->pairs = call->client->pairs;
	result->n_pairs = 1;
}

/* Returns whether a value is missing. */
static bool decode_pairs(struct paxos_call *call, const char *from, const char *end,
			 size_t n, struct paxos_result *result)
{
	struct paxos_pair *pair = call->client->pairs;
	const struct nlattr *attr;
	bool lacks = false;

	result->pairs = pair;
	for_each_attr(attr, from, end) {
		if (type_of(attr) != PAXOS_KV_A_PAIR ||
		    !decode_pair(attr, call->space, pair, pair + n))
			continue;
		/* The kernel's dumps always have values. */
		if ((call->op == PAXOS_OP_LIST && call->flags & PAXOS_F_KEYS) ||
		    (call->flags & PAXOS_F_SMALL && !pair->value.at)) {
			pair->value = bytes(NULL);
			PAIR_SUB(pair) = 0;
		}
		lacks |= !pair->value.at || (pair->before && !pair->before->value.at);
		pair++;
	}
	result->n_pairs = pair - result->pairs;
	return lacks;
}

static bool decode_store(struct paxos_call *call, const char *from, const char *end,
			 struct paxos_result *result)
{
	const struct nlattr *attrs[PAXOS_KV_A_MAX + 1] = { NULL }, *attr;
	size_t n = 0;

	for_each_attr(attr, from, end) {
		if (type_of(attr) <= PAXOS_KV_A_MAX)
			attrs[type_of(attr)] = attr;
		n += type_of(attr) == PAXOS_KV_A_PAIR;
	}
	result->revision = number(attrs[PAXOS_KV_A_REVISION]);
	result->lead = number(attrs[PAXOS_KV_A_LEAD]);
	result->sub = number(attrs[PAXOS_KV_A_SUB]);
	result->succeeded = number(attrs[PAXOS_KV_A_SUCCEEDED]);
	result->more = number(attrs[PAXOS_KV_A_MORE]);
	result->count = number(attrs[PAXOS_KV_A_DELETED] ?: attrs[PAXOS_KV_A_COUNT]);
	result->lease = number(attrs[PAXOS_KV_A_LEASE]);
	result->ttl = number(attrs[PAXOS_KV_A_TTL]);
	result->remaining = number(attrs[PAXOS_KV_A_REMAINING]);
	result->renewed = number(attrs[PAXOS_KV_A_RENEWED]);
	if (bytes(attrs[PAXOS_KV_A_HELD]).length == sizeof(result->held))
		memcpy(result->held, attrs[PAXOS_KV_A_HELD] + 1, sizeof(result->held));
	if (attrs[PAXOS_KV_A_FAILED])
		result->failed = number(attrs[PAXOS_KV_A_FAILED]) + 1;
	if (call->flags & F_QUEUE) {
		result->claimed = number(attrs[PAXOS_KV_A_CLAIMED]);
		result->delayed = number(attrs[PAXOS_KV_A_DELAYED]);
		result->dead = number(attrs[PAXOS_KV_A_DEAD]);
	}
	if (call->op == PAXOS_OP_INFO)
		decode_info(attrs, result);
	if (call->op >= PAXOS_OP_FENCE_GET)
		decode_fence(attrs, result);
	decode_status(result, number(attrs[PAXOS_KV_A_STATUS]));
	decode_outcome(result, attrs[PAXOS_KV_A_OUTCOME]);
	if (call->op == OP_VALUE)
		decode_value(call, attrs[PAXOS_KV_A_DATA], result);
	if (!n || result->error)
		return false;
	if (make_room(call->client, 2 * n))
		return decode_pairs(call, from, end, n, result);
	lose(call, result);
	return false;
}

static void decode_log(struct paxos_call *call, const char *from, const char *end,
		       struct paxos_result *result)
{
	const struct nlattr *attrs[PAXOS_A_MAX + 1] = { NULL }, *attr;

	for_each_attr(attr, from, end)
		if (type_of(attr) <= PAXOS_A_MAX)
			attrs[type_of(attr)] = attr;
	result->revision = number(attrs[PAXOS_A_SLOT]);
	decode_outcome(result, attrs[PAXOS_A_OUTCOME]);
	if (call->op != PAXOS_OP_LOG)
		return;
	if (result->error)
		refuse(result, -ENOLINK, "no quorum in time");
	if (number(attrs[PAXOS_A_KIND]) == PAXOS_NL_KIND_DATA)
		decode_value(call, attrs[PAXOS_A_VALUE], result);
}

/* If a request names a revision, only these words tell this ESTALE from a compaction. */
static bool lacks_snapshot(const char *text)
{
	return strstr(text, "the log begins later");
}

/* Some errors mean two things in the kernel, and one here. */
static void decode_refusal(struct paxos_call *call, const struct nlmsghdr *answer,
			   struct paxos_result *result)
{
	const bool past = call->stage == STAGE_MAIN &&
			  (call->op == PAXOS_OP_LIST ||
			   (call->traits & PAST && !(call->traits & CHANGES)));

	result->error = decode_error(answer, &result->text);
	if (result->error == -ENOBUFS)
		lose(call, result);
	else if (result->error == -ESTALE && (!past || lacks_snapshot(result->text)))
		result->error = -ENOTRECOVERABLE;
	else if (result->error == -ERANGE && call->op == PAXOS_OP_LOG)
		result->error = -ESTALE;
	else if (result->error == -EBADMSG && !*result->text)
		result->text = "this member's log differs from the others'";
}

bool decode(struct paxos_call *call, const struct nlmsghdr *answer,
	    struct paxos_result *result)
{
	const char *from = (const char *)answer + NLMSG_HDRLEN + GENL_HDRLEN;
	const char *end = (const char *)answer + answer->nlmsg_len;

	result->fence.descriptor = -1;
	if (answer->nlmsg_type < NLMSG_MIN_TYPE)
		decode_refusal(call, answer, result);
	else if (call->family == FAMILY_KV)
		return decode_store(call, from, end, result);
	else
		decode_log(call, from, end, result);
	if (answer->nlmsg_flags & NLM_F_DUMP_INTR && call->op == PAXOS_OP_LOG)
		refuse(result, -ESTALE, "the log was trimmed while it was read");
	return false;
}
