// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <linux/genetlink.h>
#include "gateway/store/group.h"
#include "gateway/store/store.h"
#include "kernel.h"
#include "lib/client.h"
#include "member/netlink.h"

#define CALLS	 65536
#define LEASES	 64
#define MESSAGE	 (1 << 20)

struct kernel kernel;

static struct store_call *calls[CALLS];
static struct paxos_call *requests[CALLS];
static size_t n_calls;
static struct paxos_client client = { .group = 1 };
static bool held[32];
static uint64_t seen;
static struct {
	uint64_t id, ttl;
} leases[LEASES];

void kernel_start(uint64_t revision)
{
	kernel_stop();
	kernel.pairs = 1000;
	kernel.revision = revision;
	seen = revision;
}

void kernel_stop(void)
{
	free(kernel.history);
	memset(&kernel, 0, sizeof(kernel));
	memset(leases, 0, sizeof(leases));
	memset(held, 0, sizeof(held));
	while (n_calls)
		free(requests[--n_calls]);
	free(client.pairs);
	client.pairs = NULL;
	client.n_pairs = 0;
}

void kernel_hold(uint8_t cmd, bool hold)
{
	held[cmd] = hold;
}

const struct version *kernel_get(const char *key, uint64_t revision)
{
	const struct version *version;
	size_t i = kernel.n;

	while (i--) {
		version = &kernel.history[i];
		if (version->revision <= revision && !strcmp(version->key, key))
			return version->version ? version : NULL;
	}
	return NULL;
}

void kernel_begin(void)
{
	kernel.revision++;
}

void kernel_put_also(const char *key, const char *value, uint64_t lease)
{
	const struct version *before = kernel_get(key, kernel.revision);
	struct version new = { .revision = kernel.revision, .lease = lease };

	if (!value && !before)
		return;
	snprintf(new.key, sizeof(new.key), "%s", key);
	if (value) {
		snprintf(new.value, sizeof(new.value), "%s", value);
		new.create = before ? before->create : kernel.revision;
		new.version = before ? before->version + 1 : 1;
	}
	if (kernel.n && kernel.history[kernel.n - 1].revision == kernel.revision)
		new.sub = kernel.history[kernel.n - 1].sub + 1;
	kernel.history = realloc(kernel.history, (kernel.n + 1) * sizeof(new));
	kernel.history[kernel.n++] = new;
}

void kernel_put(const char *key, const char *value)
{
	kernel_begin();
	kernel_put_also(key, value, 0);
}

/* Text of an attribute; it has no 0 within, but for the lowest key. */
static const char *text(const struct nlattr *attr, char *to)
{
	snprintf(to, KERNEL_KEY, "%.*s", attr ? mnl_attr_get_payload_len(attr) : 0,
		 attr ? mnl_attr_get_str(attr) : "");
	return to;
}

struct span {
	char key[KERNEL_KEY], end[KERNEL_KEY];
	bool exact, has_end;
};

static void get_span(struct span *span, const struct nlattr *const attrs[])
{
	text(attrs[PAXOS_KV_A_KEY], span->key);
	text(attrs[PAXOS_KV_A_END], span->end);
	span->exact = netlink_u8(attrs[PAXOS_KV_A_EXACT]);
	span->has_end = attrs[PAXOS_KV_A_END];
}

static bool within(const struct span *span, const char *key)
{
	if (span->exact)
		return !strcmp(key, span->key);
	if (!span->has_end)
		return !strncmp(key, span->key, strlen(span->key));
	return strcmp(key, span->key) >= 0 &&
	       (!span->end[0] || strcmp(key, span->end) < 0);
}

static void put_fields(struct nlmsghdr *answer, const struct version *version,
		       uint8_t show)
{
	mnl_attr_put(answer, PAXOS_KV_A_PAIR_KEY, strlen(version->key),
		     version->key);
	mnl_attr_put(answer, PAXOS_KV_A_PAIR_VALUE,
		     show == PAXOS_KV_SHOW_KEYS ? 0 : strlen(version->value),
		     version->value);
	mnl_attr_put_u64(answer, PAXOS_KV_A_PAIR_CREATE, version->create);
	mnl_attr_put_u64(answer, PAXOS_KV_A_PAIR_MOD, version->revision);
	mnl_attr_put_u64(answer, PAXOS_KV_A_PAIR_VERSION, version->version);
	mnl_attr_put_u64(answer, PAXOS_KV_A_PAIR_LEASE, version->lease);
}

static void put_pair(struct nlmsghdr *answer, const struct version *version,
		     uint8_t show, const struct version *before)
{
	struct nlattr *pair = mnl_attr_nest_start(answer, PAXOS_KV_A_PAIR), *nest;

	put_fields(answer, version, show);
	if (before) {
		nest = mnl_attr_nest_start(answer, PAXOS_KV_A_PAIR_BEFORE);
		put_fields(answer, before, show);
		mnl_attr_nest_end(answer, nest);
	}
	mnl_attr_nest_end(answer, pair);
}

static int by_key(const void *a, const void *b)
{
	return strcmp((*(const struct version *const *)a)->key,
		      (*(const struct version *const *)b)->key);
}

static int get(const struct nlattr *const attrs[], struct nlmsghdr *answer)
{
	uint64_t revision = netlink_u64(attrs[PAXOS_KV_A_REVISION]);
	const uint64_t limit = netlink_u64(attrs[PAXOS_KV_A_COUNT]);
	const uint8_t show = netlink_u8(attrs[PAXOS_KV_A_SHOW]);
	const struct version **found, *version;
	size_t i, n = 0, total = 0, shown = 0;
	char after[KERNEL_KEY];
	struct span span;
	bool more = false;

	if (!revision)
		revision = kernel.revision;
	if (revision > kernel.revision)
		return -ERANGE;
	if (revision < kernel.compacted)
		return -ESTALE;
	get_span(&span, attrs);
	text(attrs[PAXOS_KV_A_AFTER], after);
	found = calloc(kernel.n + 1, sizeof(*found));
	for (i = 0; i < kernel.n; i++) {
		version = &kernel.history[i];
		if (version == kernel_get(version->key, revision) &&
		    within(&span, version->key))
			found[n++] = version;
	}
	qsort(found, n, sizeof(*found), by_key);
	for (i = 0; i < n; i++) {
		total++;
		if (show == PAXOS_KV_SHOW_NONE ||
		    (after[0] && strcmp(found[i]->key, after) <= 0))
			continue;
		if (shown == kernel.pairs || (limit && shown == limit)) {
			more = true;
			continue;
		}
		put_pair(answer, found[i], show, NULL);
		shown++;
	}
	free(found);
	mnl_attr_put_u64(answer, PAXOS_KV_A_REVISION, revision);
	if (more)
		mnl_attr_put_u8(answer, PAXOS_KV_A_MORE, 1);
	if (netlink_u8(attrs[PAXOS_KV_A_TOTAL]))
		mnl_attr_put_u64(answer, PAXOS_KV_A_COUNT, total);
	return 0;
}

/* 1: there is nothing yet. */
static int watch(const struct nlattr *const attrs[], struct nlmsghdr *answer)
{
	uint64_t revision = netlink_u64(attrs[PAXOS_KV_A_REVISION]);
	uint32_t sub = netlink_u32(attrs[PAXOS_KV_A_SUB]);
	const bool before = netlink_u8(attrs[PAXOS_KV_A_BEFORE]);
	const struct version *version, *old;
	unsigned int shown = 0;
	struct span span;
	size_t i;

	if (revision < kernel.compacted)
		return -ESTALE;
	get_span(&span, attrs);
	for (i = 0; i < kernel.n; i++) {
		version = &kernel.history[i];
		if (version->revision < revision ||
		    (version->revision == revision && version->sub < sub) ||
		    !within(&span, version->key))
			continue;
		if (shown == kernel.pairs)
			break;
		old = before && !kernel.brief ? kernel_get(version->key, version->revision - 1) :
			       NULL;
		put_pair(answer, version, 0, old);
		shown++;
	}
	if (!shown && !netlink_u32(attrs[PAXOS_KV_A_TIMEOUT]))
		return 1;
	if (i < kernel.n) {
		revision = kernel.history[i].revision;
		sub = kernel.history[i].sub;
	} else if (revision <= kernel.revision) {
		revision = kernel.revision + 1;
		sub = 0;
	}
	mnl_attr_put_u64(answer, PAXOS_KV_A_REVISION, revision);
	mnl_attr_put_u32(answer, PAXOS_KV_A_SUB, sub);
	return 0;
}

static int order_numbers(uint64_t a, uint64_t b)
{
	return a < b ? -1 : a > b;
}

static bool holds_for(const struct nlattr *const item[], uint8_t target,
		      const struct nlattr *compared, const struct version *is)
{
	const uint64_t number = netlink_u64(item[PAXOS_KV_A_ITEM_NUMBER]);
	const struct version none = { .revision = 0 };
	char value[KERNEL_KEY];
	int order;

	if (!is && target == PAXOS_KV_TARGET_VALUE)
		return false;
	if (!is)
		is = &none;
	switch (target) {
	case PAXOS_KV_TARGET_VERSION:
		order = order_numbers(is->version, number);
		break;
	case PAXOS_KV_TARGET_CREATE:
		order = order_numbers(is->create, number);
		break;
	case PAXOS_KV_TARGET_MOD:
		order = order_numbers(is->revision, number);
		break;
	case PAXOS_KV_TARGET_LEASE:
		order = order_numbers(is->lease, number);
		break;
	default:
		order = strcmp(is->value, text(compared, value));
	}
	switch (netlink_u8(item[PAXOS_KV_A_ITEM_WHAT])) {
	case PAXOS_KV_RELATION_EQUAL:
		return !order;
	case PAXOS_KV_RELATION_NOT_EQUAL:
		return order;
	case PAXOS_KV_RELATION_LESS:
		return order < 0;
	default:
		return order > 0;
	}
}

/* Of the store before the entry. @data: what follows the item. */
static bool holds(const struct nlattr *const item[], const char *key,
		  const struct nlattr *data)
{
	uint8_t target = netlink_u8(item[PAXOS_KV_A_ITEM_TARGET]);
	struct span span = { .has_end = true };
	const struct version *version;
	bool any = false;
	size_t i;

	if (target < PAXOS_KV_TARGET_RANGE_VERSION)
		return holds_for(item, target, item[PAXOS_KV_A_ITEM_VALUE],
				 kernel_get(key, kernel.revision - 1));
	target += PAXOS_KV_TARGET_VERSION - PAXOS_KV_TARGET_RANGE_VERSION;
	snprintf(span.key, sizeof(span.key), "%s", key);
	text(item[PAXOS_KV_A_ITEM_VALUE], span.end);
	for (i = 0; i < kernel.n; i++) {
		version = &kernel.history[i];
		if (!within(&span, version->key) ||
		    version != kernel_get(version->key, kernel.revision - 1))
			continue;
		any = true;
		if (!holds_for(item, target, data, version))
			return false;
	}
	return any || holds_for(item, target, data, NULL);
}

static uint64_t *ttl_of(uint64_t id)
{
	size_t i;

	for (i = 0; i < LEASES; i++)
		if (id && leases[i].id == id)
			return &leases[i].ttl;
	return NULL;
}

static unsigned int delete_span(const struct span *span)
{
	const struct version *version;
	char key[KERNEL_KEY];
	unsigned int deleted = 0;
	size_t i, n = kernel.n;

	for (i = 0; i < n; i++) {
		version = &kernel.history[i];
		if (version != kernel_get(version->key, kernel.revision) ||
		    !within(span, version->key))
			continue;
		snprintf(key, sizeof(key), "%s", version->key);
		kernel_put_also(key, NULL, 0);
		deleted++;
	}
	return deleted;
}

static uint8_t operate(const struct nlattr *const item[], const char *key,
		       uint64_t *deleted, struct nlmsghdr *answer)
{
	uint64_t lease = netlink_u64(item[PAXOS_KV_A_ITEM_NUMBER]);
	const uint8_t what = netlink_u8(item[PAXOS_KV_A_ITEM_WHAT]);
	const struct version *old = kernel_get(key, kernel.revision);
	struct span span = { .exact = true };
	char value[KERNEL_KEY];

	snprintf(span.key, sizeof(span.key), "%s", key);
	text(item[PAXOS_KV_A_ITEM_VALUE], value);
	switch (what) {
	case PAXOS_KV_OPERATION_READABLE:
		return lease >= kernel.revision ? PAXOS_KV_STATUS_FUTURE :
		       lease < kernel.compacted ? PAXOS_KV_STATUS_COMPACTED : 0;
	case PAXOS_KV_OPERATION_PUT_VALUE:
	case PAXOS_KV_OPERATION_PUT_LEASE:
	case PAXOS_KV_OPERATION_TOUCH:
		if (!old)
			return PAXOS_KV_STATUS_NO_KEY;
		if (what != PAXOS_KV_OPERATION_PUT_VALUE)
			strcpy(value, old->value);
		if (what != PAXOS_KV_OPERATION_PUT_LEASE)
			lease = old->lease;
		/* fall through */
	case PAXOS_KV_OPERATION_PUT:
		if (lease && !ttl_of(lease))
			return PAXOS_KV_STATUS_NO_LEASE;
		kernel_put_also(key, value, lease);
		return 0;
	case PAXOS_KV_OPERATION_GET:
		if (kernel_get(key, kernel.revision))
			put_pair(answer, kernel_get(key, kernel.revision), 0, NULL);
		return 0;
	case PAXOS_KV_OPERATION_DELETE_RANGE:
		snprintf(span.end, sizeof(span.end), "%s", value);
		span.has_end = true;
		/* fall through */
	case PAXOS_KV_OPERATION_DELETE_PREFIX:
		span.exact = false;
		/* fall through */
	case PAXOS_KV_OPERATION_DELETE:
		*deleted += delete_span(&span);
		return 0;
	}
	return PAXOS_KV_STATUS_MALFORMED;
}

static size_t entry_size(const struct nlmsghdr *question)
{
	const struct nlattr *attr, *part;
	size_t size = 0;

	mnl_attr_for_each(attr, question, sizeof(struct genlmsghdr)) {
		if (mnl_attr_get_type(attr) != PAXOS_KV_A_ITEM)
			continue;
		size += 16;
		mnl_attr_for_each_nested(part, attr)
			if (mnl_attr_get_type(part) == PAXOS_KV_A_ITEM_KEY ||
			    mnl_attr_get_type(part) == PAXOS_KV_A_ITEM_VALUE)
				size += mnl_attr_get_payload_len(part);
	}
	return size;
}

/* A transaction at one level of nesting: is it @reached, and has it @held? */
struct level {
	bool reached, held, otherwise;
	unsigned int bit;
};

static const struct nlattr *data_after(const struct nlmsghdr *question,
				       const struct nlattr *item)
{
	const struct nlattr *next = mnl_attr_next(item);

	return (void *)next < mnl_nlmsg_get_payload_tail(question) &&
	       mnl_attr_get_type(next) == PAXOS_KV_A_DATA ? next : NULL;
}

static bool is_flat(const struct nlmsghdr *question)
{
	const struct nlattr *item[PAXOS_KV_A_ITEM_MAX + 1], *attr;

	mnl_attr_for_each(attr, question, sizeof(struct genlmsghdr)) {
		if (mnl_attr_get_type(attr) != PAXOS_KV_A_ITEM)
			continue;
		netlink_parse_nested(attr, item, PAXOS_KV_A_ITEM_MAX);
		if (netlink_u8(item[PAXOS_KV_A_ITEM_WHAT]) > PAXOS_KV_OPERATION_GET_RANGE ||
		    netlink_u8(item[PAXOS_KV_A_ITEM_TARGET]) > PAXOS_KV_TARGET_RANGE_LEASE)
			return false;
	}
	return true;
}

static int transact(const struct nlmsghdr *question, struct nlmsghdr *answer)
{
	struct level levels[PAXOS_KV_NESTS_MAX] = { { true, true, false, 0 } }, *level = levels;
	const struct nlattr *item[PAXOS_KV_A_ITEM_MAX + 1], *attr;
	uint8_t held[PAXOS_KV_NESTS_MAX / 8] = { 0 }, what, status = 0;
	const size_t n = kernel.n;
	unsigned int nests = 0;
	uint64_t deleted = 0, announced = 0;
	char key[KERNEL_KEY];
	bool taken;

	if (entry_size(question) > PAXOS_NL_VALUE_MAX)
		return -EMSGSIZE;
	if (kernel.flat && !is_flat(question))
		return -EPROTONOSUPPORT;
	kernel_begin();
	mnl_attr_for_each(attr, question, sizeof(struct genlmsghdr)) {
		if (mnl_attr_get_type(attr) != PAXOS_KV_A_ITEM || status)
			continue;
		netlink_parse_nested(attr, item, PAXOS_KV_A_ITEM_MAX);
		levels->otherwise = netlink_u8(item[PAXOS_KV_A_ITEM_SECTION]) ==
				    PAXOS_KV_SECTION_ELSE;
		what = netlink_u8(item[PAXOS_KV_A_ITEM_WHAT]);
		taken = level->reached && level->held != level->otherwise;
		text(item[PAXOS_KV_A_ITEM_KEY], key);
		/* A nest announces exactly the compares that follow it. */
		if (level != levels && !announced != !item[PAXOS_KV_A_ITEM_TARGET])
			abort();
		if (item[PAXOS_KV_A_ITEM_TARGET]) {
			announced -= level != levels;
			level->held &= holds(item, key, data_after(question, attr));
		} else if (what == PAXOS_KV_OPERATION_NEST) {
			*++level = (struct level){ taken, true, false, nests };
			nests += taken;
			announced = netlink_u64(item[PAXOS_KV_A_ITEM_NUMBER]);
		} else if (what == PAXOS_KV_OPERATION_OTHERWISE) {
			level->otherwise = true;
		} else if (what == PAXOS_KV_OPERATION_END) {
			held[level->bit / 8] |= (level->reached && level->held) << level->bit % 8;
			level--;
		} else if (taken) {
			status = operate(item, key, &deleted, answer);
		}
	}
	if (status)
		kernel.n = n;
	mnl_attr_put_u8(answer, PAXOS_KV_A_STATUS, status);
	mnl_attr_put_u8(answer, PAXOS_KV_A_SUCCEEDED, levels->held);
	mnl_attr_put_u64(answer, PAXOS_KV_A_DELETED, deleted);
	mnl_attr_put(answer, PAXOS_KV_A_HELD, sizeof(held), held);
	return 0;
}

static void end_lease(uint64_t id)
{
	const struct version *version;
	char key[KERNEL_KEY];
	size_t i, n = kernel.n;

	for (i = 0; i < n; i++) {
		version = &kernel.history[i];
		if (version->lease != id ||
		    version != kernel_get(version->key, kernel.revision))
			continue;
		snprintf(key, sizeof(key), "%s", version->key);
		kernel_put_also(key, NULL, 0);
	}
}

static int change_lease(uint8_t cmd, const struct nlattr *const attrs[],
			struct nlmsghdr *answer)
{
	const uint64_t id = netlink_u64(attrs[PAXOS_KV_A_LEASE]);
	uint64_t *ttl = ttl_of(id);
	uint8_t status = 0;
	size_t i;

	if (!id)
		return -EINVAL;
	kernel_begin();
	if (cmd == PAXOS_KV_CMD_GRANT) {
		status = ttl ? PAXOS_KV_STATUS_EXISTS : 0;
		/* If there are too many, the last one makes room. */
		for (i = 0; !ttl && leases[i].id && i < LEASES - 1; i++)
			;
		if (!ttl) {
			leases[i].id = id;
			leases[i].ttl = netlink_u64(attrs[PAXOS_KV_A_TTL]);
		}
	} else if (!ttl) {
		status = PAXOS_KV_STATUS_NO_LEASE;
	} else if (cmd == PAXOS_KV_CMD_REVOKE) {
		end_lease(id);
		ttl[-1] = 0;
	}
	mnl_attr_put_u8(answer, PAXOS_KV_A_STATUS, status);
	mnl_attr_put_u64(answer, PAXOS_KV_A_LEASE, id);
	return 0;
}

static int show_lease(const struct nlattr *const attrs[], struct nlmsghdr *answer)
{
	const uint64_t id = netlink_u64(attrs[PAXOS_KV_A_LEASE]);
	const uint64_t *ttl = ttl_of(id);
	size_t i;

	if (!ttl)
		return -EKEYEXPIRED;
	mnl_attr_put_u64(answer, PAXOS_KV_A_TTL, *ttl);
	mnl_attr_put_u64(answer, PAXOS_KV_A_REMAINING, *ttl / 2);
	if (netlink_u8(attrs[PAXOS_KV_A_SHOW]) != PAXOS_KV_SHOW_KEYS)
		return 0;
	for (i = 0; i < kernel.n; i++)
		if (kernel.history[i].lease == id &&
		    &kernel.history[i] == kernel_get(kernel.history[i].key,
						     kernel.revision))
			put_pair(answer, &kernel.history[i], PAXOS_KV_SHOW_KEYS,
				 NULL);
	return 0;
}

static int compact(const struct nlattr *const attrs[], struct nlmsghdr *answer)
{
	const uint64_t revision = netlink_u64(attrs[PAXOS_KV_A_REVISION]);
	uint8_t status = 0;

	if (revision > kernel.revision)
		status = PAXOS_KV_STATUS_FUTURE;
	else if (revision <= kernel.compacted)
		status = PAXOS_KV_STATUS_COMPACTED;
	else
		kernel.compacted = revision;
	kernel_begin();
	mnl_attr_put_u8(answer, PAXOS_KV_A_STATUS, status);
	return 0;
}

/* 1: it has to wait. */
static int reply(const struct nlmsghdr *question, const struct nlattr *const attrs[],
		 uint8_t cmd, struct nlmsghdr *answer)
{
	int *fail = cmd == PAXOS_KV_CMD_WATCH ? &kernel.fail_watch : &kernel.fail;
	int error = *fail;

	*fail = 0;
	if (error)
		return error;
	switch (cmd) {
	case PAXOS_KV_CMD_GET:
		return get(attrs, answer);
	case PAXOS_KV_CMD_WATCH:
		if (kernel.too_large &&
		    kernel.too_large == mnl_attr_get_u64(attrs[PAXOS_KV_A_REVISION]))
			return -ENOMEM;
		return watch(attrs, answer);
	case PAXOS_KV_CMD_LEASES:
		return show_lease(attrs, answer);
	case PAXOS_KV_CMD_INFO:
		mnl_attr_put_u64(answer, PAXOS_KV_A_COMPACTED, kernel.compacted);
		mnl_attr_put_u8(answer, PAXOS_KV_A_FULL, 0);
		break;
	case PAXOS_KV_CMD_BARRIER:
		break;
	case PAXOS_KV_CMD_TXN:
		error = transact(question, answer);
		break;
	case PAXOS_KV_CMD_COMPACT:
		compact(attrs, answer);
		break;
	default:
		error = change_lease(cmd, attrs, answer);
	}
	mnl_attr_put_u64(answer, PAXOS_KV_A_REVISION, kernel.revision);
	return error;
}

static struct nlmsghdr *begin(uint8_t *bytes)
{
	struct nlmsghdr *message = mnl_nlmsg_put_header(bytes);

	message->nlmsg_type = NLMSG_MIN_TYPE;
	mnl_nlmsg_put_extra_header(message, sizeof(struct genlmsghdr));
	return message;
}

static void parse(const struct nlmsghdr *message, const struct nlattr **attrs)
{
	const struct nlattr *attr;

	mnl_attr_for_each(attr, message, sizeof(struct genlmsghdr))
		attrs[mnl_attr_get_type(attr)] = attr;
}

static void dump(struct store_call *call)
{
	struct paxos_result lease = { .text = "", .partial = true };
	size_t i;

	for (i = 0; i < LEASES; i++) {
		lease.lease = leases[i].id;
		if (lease.lease)
			call->done(call, &lease);
	}
}

static void unlist(size_t i)
{
	calls[i]->asked = false;
	free(requests[i]);
	n_calls--;
	memmove(&calls[i], &calls[i + 1], (n_calls - i) * sizeof(*calls));
	memmove(&requests[i], &requests[i + 1], (n_calls - i) * sizeof(*requests));
}

/* False: it has to wait. */
static bool respond(struct paxos_call *request, struct nlmsghdr *message,
		    struct paxos_result *answer)
{
	const struct nlmsghdr *question = request->main.header;
	const struct genlmsghdr *header = mnl_nlmsg_get_payload(question);
	const struct nlattr *attrs[PAXOS_KV_A_MAX + 1] = { NULL };

	if (held[header->cmd])
		return false;
	parse(question, attrs);
	if (request->op != PAXOS_OP_LEASES)
		answer->error = reply(question, attrs, header->cmd, message);
	if (answer->error == 1) {
		/* A watch that waits keeps up with the store. */
		if (netlink_u64(request->main.revision) <= kernel.revision) {
			memcpy(mnl_attr_get_payload(request->main.revision),
			       &(uint64_t){ kernel.revision + 1 }, sizeof(uint64_t));
			memset(mnl_attr_get_payload(request->main.sub), 0, sizeof(uint32_t));
		}
		return false;
	}
	kernel.asked[header->cmd]++;
	if (!answer->error)
		decode(request, message, answer);
	if (request->op != PAXOS_OP_WATCH && answer->revision > seen)
		seen = answer->revision;
	if (request->op == PAXOS_OP_WATCH && answer->revision > seen + 1 &&
	    answer->revision <= kernel.revision + 1)
		seen = answer->revision - 1;
	return true;
}

static bool answer_call(size_t i)
{
	static uint8_t to[MESSAGE] __attribute__((aligned(8)));
	struct paxos_result answer = { .text = "", .error = requests[i]->error };
	struct store_call *call = calls[i];

	if (!answer.error && !respond(requests[i], begin(to), &answer))
		return false;
	if (requests[i]->op == PAXOS_OP_LEASES)
		dump(call);
	unlist(i);
	call->done(call, &answer);
	/* Answers are valid for a moment only. */
	memset(to, 0xee, 4096);
	return true;
}

bool kernel_step(void)
{
	const size_t first = kernel.shuffle && n_calls ? rand() % n_calls : 0;
	const size_t n = n_calls;
	size_t i;

	if (kernel.shuffle && rand() % 2 && kernel_run_task())
		return true;
	for (i = 0; i < n; i++)
		if (answer_call((first + i) % n))
			return true;
	return kernel_run_task();
}

void kernel_run(void)
{
	while (kernel_step())
		;
}

void store_ask(struct store *store, struct store_call *call,
	       const struct paxos_request *request, store_done done)
{
	const char *text;
	const int error = encode_check(request, false, false, &text);
	struct paxos_call *encoded =
		calloc(1, sizeof(*encoded) + (error ? 0 : encode_size(request)));

	(void)store;
	if (call->asked || n_calls == CALLS)
		abort();
	encoded->client = &client;
	encoded->error = error;
	if (!error)
		encode(encoded, request);
	/* The library sets this when it sends; here 0 means that a watch waits. */
	if (!error && request->flags & PAXOS_F_NOWAIT)
		*(uint32_t *)mnl_attr_get_payload(encoded->main.timeout) = 1;
	call->asked = true;
	call->done = done;
	requests[n_calls] = encoded;
	calls[n_calls++] = call;
}

void store_forget(struct store *store, struct store_call *call)
{
	size_t i;

	(void)store;
	for (i = 0; call->asked && i < n_calls; i++)
		if (calls[i] == call)
			unlist(i);
}

bool store_deaf(const struct store *store)
{
	(void)store;
	return false;
}

uint64_t store_seen(const struct store *store)
{
	(void)store;
	return seen;
}

const struct group *store_group(struct store *store)
{
	static const struct group group = { .cluster.bytes[7] = 7, .self = 1 };

	(void)store;
	return &group;
}

const struct group *store_group_now(struct store *store)
{
	return store_group(store);
}
