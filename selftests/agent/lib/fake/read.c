// SPDX-License-Identifier: GPL-2.0
/* GET, VALUE, BARRIER, INFO and LEASES, from the store of the caller's member. */
#include <linux/minmax.h>
#include <string.h>
#include "fake.h"

#define VALUE_PART	32000	/* as in kmod/kv/netlink/get.c */

static const void *bytes_of(const struct nlattr *attr, u16 *length)
{
	*length = attr ? mnl_attr_get_payload_len(attr) : 0;
	return attr ? mnl_attr_get_payload(attr) : NULL;
}

/* Which keys a GET or a WATCH names. */
int read_range(struct request *request, struct kv_range *range)
{
	const struct nlattr **attrs = request->attrs;

	*range = (struct kv_range){
		.revision = number(attrs[PAXOS_KV_A_REVISION]),
		.limit = number(attrs[PAXOS_KV_A_COUNT]),
	};
	range->prefix = bytes_of(attrs[PAXOS_KV_A_KEY], &range->prefix_len) ?: "";
	range->end = bytes_of(attrs[PAXOS_KV_A_END], &range->end_len);
	range->after = bytes_of(attrs[PAXOS_KV_A_AFTER], &range->after_len);
	if (number(attrs[PAXOS_KV_A_OLDEST]) ?
	    number(attrs[PAXOS_KV_A_EXACT]) || (attrs[PAXOS_KV_A_UNLESS] && range->end) :
	    !!attrs[PAXOS_KV_A_UNLESS])
		return refuse(request, -EINVAL,
			      "'oldest' needs several keys, and 'unless' needs it and a prefix");
	if (attrs[PAXOS_KV_A_NEWEST] &&
	    (number(attrs[PAXOS_KV_A_OLDEST]) || number(attrs[PAXOS_KV_A_EXACT])))
		return refuse(request, -EINVAL,
			      "'newest' needs several keys, and excludes 'oldest'");
	if (number(attrs[PAXOS_KV_A_QUEUE]) &&
	    (!kv_range_is_queue(range) || number(attrs[PAXOS_KV_A_EXACT]) ||
	     number(attrs[PAXOS_KV_A_OLDEST]) || attrs[PAXOS_KV_A_NEWEST] ||
	     number(attrs[PAXOS_KV_A_SHOW]) || number(attrs[PAXOS_KV_A_TOTAL])))
		return refuse(request, -EINVAL, "'queue' needs the prefix queue/NAME/ alone");
	if (number(attrs[PAXOS_KV_A_EXACT]) && (range->after || range->end))
		return refuse(request, -EINVAL, "%s cannot be given with an exact key",
			      range->after ? "'after'" : "an end");
	return scope_read(request, range);
}

static int get_refuse(struct request *request, const struct kv_range *range, int error)
{
	if (error == -ESTALE || error == -ERANGE)
		return refuse(request, error, "revision %llu %s", range->revision,
			      error == -ESTALE ? "was compacted" : "does not exist yet");
	if (error == -EINVAL)
		return refuse(request, error, range->end ? "'after' is before the first key" :
			      "'after' does not begin with the key");
	return 0;
}

static int census(struct kv_store *store, struct kv_range *range, struct pairs *pairs,
		  struct kv_pair *oldest)
{
	struct kv_census counted;
	const int error = kv_queue_census(store, range, &counted, oldest);

	mnl_attr_put_u64(pairs->answer, PAXOS_KV_A_COUNT, counted.items);
	mnl_attr_put_u64(pairs->answer, PAXOS_KV_A_CLAIMED, counted.claimed);
	mnl_attr_put_u64(pairs->answer, PAXOS_KV_A_DELAYED, counted.delayed);
	mnl_attr_put_u64(pairs->answer, PAXOS_KV_A_DEAD, counted.dead);
	return error;
}

static int find(struct request *request, struct kv_range *range, kv_found found,
		void *context)
{
	struct kv_store *store = member_store(request);
	struct kv_choice choice = { .fits = NULL };
	struct kv_pair pair;
	int error;

	choice.unless = bytes_of(request->attrs[PAXOS_KV_A_UNLESS], &choice.unless_len);
	if (request->attrs[PAXOS_KV_A_NEWEST])
		choice.before = number(request->attrs[PAXOS_KV_A_NEWEST]) ?: UINT64_MAX;
	if (number(request->attrs[PAXOS_KV_A_OLDEST]) || choice.before)
		error = kv_get_oldest(store, range, &choice, &pair);
	else if (number(request->attrs[PAXOS_KV_A_QUEUE]))
		error = census(store, range, context, &pair);
	else if (number(request->attrs[PAXOS_KV_A_EXACT]))
		error = kv_get(store, range->prefix, range->prefix_len, range->revision, &pair);
	else
		return get_refuse(request, range, kv_get_range(store, range, found, context));
	range->count = !error && found(context, &pair);
	range->more = !error && !range->count;
	return get_refuse(request, range, error);
}

static bool dump_found(void *context, const struct kv_pair *pair)
{
	struct request *dump = context;
	struct nlmsghdr *answer = answer_begin(dump->header);
	struct kv_pair shown = *pair;

	if (pair->key_len + pair->value_len > PAXOS_KV_SMALL_MAX)
		shown.value = NULL;
	if ((!shown.value && !number(dump->attrs[PAXOS_KV_A_LARGE])) ||
	    (pair->key_len > KV_KEY_MAX && !number(dump->attrs[PAXOS_KV_A_LONG])))
		return false;
	pair_put(answer, &shown, NULL, NULL);
	if (!dump_add(answer))
		return false;
	dump->last = dump->last ?: must_alloc(KV_LONG_KEY_MAX);
	dump->last_len = pair->key_len;
	memcpy(dump->last, pair->key, pair->key_len);
	return true;
}

static int keys_page(struct request *dump)
{
	const struct nlattr **attrs = dump->attrs;
	struct kv_range range;
	int error = read_range(dump, &range);

	if (attrs[PAXOS_KV_A_TIMEOUT] || attrs[PAXOS_KV_A_END] || attrs[PAXOS_KV_A_SHOW] ||
	    attrs[PAXOS_KV_A_TOTAL] || attrs[PAXOS_KV_A_OLDEST] || attrs[PAXOS_KV_A_NEWEST] ||
	    attrs[PAXOS_KV_A_QUEUE])
		return refuse(dump, -EINVAL,
			      "a dump takes no timeout, end, show, total, oldest, newest or queue");
	error = error ?: request_group(dump);
	if (error)
		return error;
	if (!dump->shown)
		dump->position.revision = member_store(dump)->applied;
	if (dump->last) {
		range.after = dump->last;
		range.after_len = dump->last_len;
	}
	range.revision = range.revision ?: dump->position.revision;
	if (range.limit)
		range.limit -= dump->shown;
	error = find(dump, &range, dump_found, dump);
	if (!error && range.more && !range.count)
		return refuse(dump, -EMSGSIZE, TOO_LARGE_TO_READ);
	dump->shown += range.count;
	return error ?: range.more && (!range.limit || range.count < range.limit);
}

static bool any_found(void *context, const struct kv_pair *pair)
{
	return true;
}

/* How many keys there are, whatever the answer has room for. */
static int count(struct request *request, struct kv_range *range)
{
	if (number(request->attrs[PAXOS_KV_A_EXACT]))
		return find(request, range, any_found, NULL);
	return get_refuse(request, range, kv_count(member_store(request), range));
}

static int get_answer(struct request *request)
{
	const u8 show = number(request->attrs[PAXOS_KV_A_SHOW]);
	const u64 applied = member_store(request)->applied;
	struct pairs pairs = { .keys = show == PAXOS_KV_SHOW_KEYS };
	struct kv_range range;
	int error;

	pairs.answer = answer_begin(request->header);
	pairs.large = number(request->attrs[PAXOS_KV_A_LARGE]);
	pairs.long_keys = number(request->attrs[PAXOS_KV_A_LONG]);
	error = read_range(request, &range);
	if (!error && show != PAXOS_KV_SHOW_NONE)
		error = find(request, &range, pairs_found, &pairs);
	if (pairs.refused && !pairs.size)
		return refuse(request, -EMSGSIZE, TOO_LARGE_TO_READ);
	mnl_attr_put_u64(pairs.answer, PAXOS_KV_A_REVISION, range.revision ?: applied);
	if (range.more)
		mnl_attr_put_u8(pairs.answer, PAXOS_KV_A_MORE, 1);
	if (!error && (show == PAXOS_KV_SHOW_NONE || number(request->attrs[PAXOS_KV_A_TOTAL]))) {
		error = count(request, &range);
		mnl_attr_put_u64(pairs.answer, PAXOS_KV_A_COUNT, range.count);
	}
	return error ?: port_send(request->port, pairs.answer);
}

int read_get(struct request *request)
{
	struct kv_range range;

	if (is_dump(request))
		return dump_start(request, keys_page);
	if (!request->attrs[PAXOS_KV_A_TIMEOUT])
		return get_answer(request);
	return read_range(request, &range) ?: waiter_read(request, get_answer);
}

int read_value(struct request *request)
{
	const struct nlattr **attrs = request->attrs;
	const struct kv_range range = { .revision = number(attrs[PAXOS_KV_A_REVISION]) };
	const u32 offset = number(attrs[PAXOS_KV_A_OFFSET]);
	struct nlmsghdr *answer = answer_begin(request->header);
	struct kv_pair pair;
	int error;

	if (!attrs[PAXOS_KV_A_REVISION] || !attrs[PAXOS_KV_A_SUB])
		return refuse(request, -EINVAL, "%s must be given", attrs[PAXOS_KV_A_REVISION] ?
			      "a place within the revision" : "a revision");
	error = kv_get_placed(member_store(request), range.revision,
			      number(attrs[PAXOS_KV_A_SUB]), &pair);
	if (error)
		return get_refuse(request, &range, error);
	if (scope_of(request) && !kv_scope_shows(scope_of(request), &pair))
		return refuse(request, -EPERM, "that value is outside the scope");
	if (offset > pair.value_len)
		return refuse(request, -EINVAL, "the offset is beyond the end of the value");
	mnl_attr_put(answer, PAXOS_KV_A_DATA, min_t(u32, pair.value_len - offset, VALUE_PART),
		     pair.value + offset);
	return port_send(request->port, answer);
}

static int barrier_answer(struct request *request)
{
	struct nlmsghdr *answer = answer_begin(request->header);

	mnl_attr_put_u64(answer, PAXOS_KV_A_REVISION, member_store(request)->applied);
	return port_send(request->port, answer);
}

int read_barrier(struct request *request)
{
	return waiter_read(request, barrier_answer);
}

int read_info(struct request *request)
{
	const struct copy *copy = request->replica->copies[request->port->member];
	const u64 lacking = copy ? copy->lacking : request->replica->lacking;
	const struct kv_store *store = member_store(request);
	struct nlmsghdr *answer = answer_begin(request->header);
	const u64 kept = store->history_kept;

	mnl_attr_put_u32(answer, PAXOS_KV_A_GROUP, number(request->attrs[PAXOS_KV_A_GROUP]));
	mnl_attr_put_u64(answer, PAXOS_KV_A_REVISION, store->applied);
	mnl_attr_put_u64(answer, PAXOS_KV_A_COMPACTED, store->compacted);
	mnl_attr_put_u64(answer, PAXOS_KV_A_USED, store->used);
	mnl_attr_put_u64(answer, PAXOS_KV_A_LIMIT, store->limit);
	mnl_attr_put_u8(answer, PAXOS_KV_A_SUCCEEDED, request->port->member == fake.leader);
	mnl_attr_put_u8(answer, PAXOS_KV_A_FULL, lacking && !kv_can_fit(store, lacking));
	if (kv_history_auto(store))
		mnl_attr_put_u64(answer, PAXOS_KV_A_LIVE, store->live);
	else if (kept & KV_HISTORY_MS)
		mnl_attr_put_u64(answer, PAXOS_KV_A_PERIOD, kept & ~KV_HISTORY_MS);
	else if (kept != KV_HISTORY_ALL)
		mnl_attr_put_u64(answer, PAXOS_KV_A_HISTORY, kept);
	return port_send(request->port, answer);
}

static struct nlmsghdr *lease_answer(struct request *request, const struct kv_lease *lease)
{
	struct nlmsghdr *answer = answer_begin(request->header);

	mnl_attr_put_u64(answer, PAXOS_KV_A_LEASE, lease->id);
	mnl_attr_put_u64(answer, PAXOS_KV_A_TTL, lease->ttl);
	mnl_attr_put_u64(answer, PAXOS_KV_A_RENEWED, lease->renewed);
	return answer;
}

static int leases_page(struct request *dump)
{
	const struct kv_lease *lease;
	int error;

	if (dump->attrs[PAXOS_KV_A_LEASE] || dump->attrs[PAXOS_KV_A_SHOW])
		return refuse(dump, -EINVAL, "a dump lists all leases: it takes no lease or show");
	error = request_group(dump);
	if (error)
		return error;
	while ((lease = kv_lease_after(member_store(dump), dump->position.revision))) {
		if (scope_owns(dump, lease) && !dump_add(lease_answer(dump, lease)))
			return LATER;
		dump->position.revision = lease->id;
	}
	return 0;
}

int read_leases(struct request *request)
{
	const u64 id = number(request->attrs[PAXOS_KV_A_LEASE]);
	struct pairs pairs = { .scope = scope_of(request), .keys = true };
	const struct kv_lease *lease;

	if (is_dump(request))
		return dump_start(request, leases_page);
	if (!request->attrs[PAXOS_KV_A_LEASE])
		return refuse(request, -EINVAL, "name a lease, or request a dump");
	lease = kv_lease_find(member_store(request), id);
	if (!lease || !scope_owns(request, lease))
		return refuse(request, -EKEYEXPIRED, "there is no lease %llu", id);
	pairs.answer = lease_answer(request, lease);
	pairs.long_keys = number(request->attrs[PAXOS_KV_A_LONG]);
	mnl_attr_put_u64(pairs.answer, PAXOS_KV_A_REMAINING,
			 lease->deadline > fake.now ? lease->deadline - fake.now : 0);
	if (number(request->attrs[PAXOS_KV_A_SHOW]) == PAXOS_KV_SHOW_KEYS)
		kv_lease_keys(member_store(request), lease, pairs_found, &pairs);
	if (pairs.refused)
		return refuse(request, -EMSGSIZE, TOO_LARGE_TO_READ);
	if (pairs.more)
		mnl_attr_put_u8(pairs.answer, PAXOS_KV_A_MORE, 1);
	return port_send(request->port, pairs.answer);
}
