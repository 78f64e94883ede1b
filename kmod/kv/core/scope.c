// SPDX-License-Identifier: GPL-2.0
#include <asm/byteorder.h>
#include <linux/errno.h>
#include <linux/math64.h>
#include <linux/minmax.h>
#include "../../../uapi/linux/paxos_keys.h"
#include "internal.h"
#include "scope.h"

/*
 * This host may lag, so a lease that it cannot tell to be the scope's own may still be.
 * Such a lease is replaced in the entry by one that never exists. That is harmless in
 * any case, and once the entry is applied, this host has caught up and can tell.
 */
#define ATTACH_LOOKS	16		/* keys of a lease, for KV_RIGHT_ATTACH */
#define HOLD_VALUE_MAX	1024		/* see item_holds() */

struct text {
	char *at;
	const char *last;
};

static void text_add(struct text *text, const char *words)
{
	while (*words && text->at < text->last)
		*text->at++ = *words++;
	*text->at = 0;
}

static void text_number(struct text *text, u64 number)
{
	char digits[21], *at = digits + sizeof(digits) - 1;
	u32 digit;

	*at = 0;
	do {
		number = div_u64_rem(number, 10, &digit);
		*--at = '0' + digit;
	} while (number);
	text_add(text, at);
}

/* A key is whatever its sender likes, so only printable ASCII is shown. */
static void text_key(struct text *text, const u8 *key, u32 len)
{
	u32 i;

	text_add(text, "\"");
	for (i = 0; i < len && text->at + sizeof("...") < text->last; i++)
		*text->at++ = key[i] < ' ' || key[i] > '~' ? '?' : key[i];
	text_add(text, i < len ? "...\"" : "\"");
}

static struct text verdict_begin(struct kv_verdict *verdict, const char *words)
{
	struct text text = { verdict->text, verdict->text + KV_VERDICT_SIZE - 1 };

	text_add(&text, words);
	return text;
}

/* Refuse what no prefix can allow. */
int kv_scope_lacks(const struct kv_scope *scope, struct kv_verdict *verdict)
{
	verdict_begin(verdict, scope->granted ?
		      "this needs CAP_NET_ADMIN, and cannot be granted: run it as root" :
		      "this socket is narrowed, and may not do that");
	return -EPERM;
}

static int scope_lacks_key(const struct kv_scope *scope, const struct kv_span *span,
			   bool write, struct kv_verdict *verdict)
{
	char grant[PAXOS_KEYS_GRANT_SIZE];
	struct text text;
	u16 len = span->key_len;

	if (!scope->granted) {
		text = verdict_begin(verdict, "this socket is narrowed, and may not ");
		text_add(&text, write ? "write " : "read ");
		text_add(&text, span->reach == KV_REACH_EXACT ? "" : "all from ");
		text_key(&text, span->key, len);
		return -EPERM;
	}
	if (span->reach == KV_REACH_BELOW)
		for (len = 0; len < min(span->key_len, span->end_len); len++)
			if (span->key[len] != span->end[len]) {
				len += len + 1 == span->end_len &&
				       span->key[len] + 1 == span->end[len];
				break;
			}
	if (!paxos_keys_grant(grant, span->key, len, write))
		return kv_scope_lacks(scope, verdict);
	text = verdict_begin(verdict, "needs \"Grant = ");
	text_number(&text, scope->uid);
	text_add(&text, " ");
	text_add(&text, grant);
	text_add(&text, "\" in paxosd.conf");
	return -EPERM;
}

/* Fencing trusts its keys, so no scope may change them. */
bool kv_prefix_fine(const struct kv_prefix *prefix)
{
	return !prefix->write || !paxos_keys_overlap(prefix->key, prefix->len, PAXOS_KEYS_DLM) ||
	       (prefix->exact && prefix->len < strlen(PAXOS_KEYS_DLM));
}

/* Does every key that is below the end of @span, and not before @prefix, have @prefix? */
static bool prefix_reaches(const struct kv_prefix *prefix, const struct kv_span *span)
{
	u16 len = prefix->len;

	while (len && prefix->key[len - 1] == 0xff)
		len--;
	if (!len)
		return true;
	if (!span->end_len)
		return false;
	if (kv_order_bytes(span->end, min(span->end_len, len), prefix->key, len) <= 0)
		return true;
	/* the first key that is beyond them all */
	return span->end_len == len && !memcmp(span->end, prefix->key, len - 1) &&
	       span->end[len - 1] == prefix->key[len - 1] + 1;
}

static bool prefix_covers(const struct kv_prefix *prefix, const struct kv_span *span)
{
	if (span->key_len < prefix->len ||
	    kv_order_bytes(span->key, prefix->len, prefix->key, prefix->len))
		return false;
	if (prefix->exact)
		return span->reach == KV_REACH_EXACT && span->key_len == prefix->len;
	return span->reach != KV_REACH_BELOW || prefix_reaches(prefix, span);
}

/* Of the prefixes that allow this, the one with the highest quota; or NULL. */
static const struct kv_prefix *scope_find(const struct kv_scope *scope,
					  const struct kv_span *span, bool write)
{
	const struct kv_prefix *prefix, *best = NULL;

	for (prefix = scope->prefixes; prefix < scope->prefixes + scope->count; prefix++)
		if (prefix->write >= write && (!best || prefix->quota > best->quota) &&
		    prefix_covers(prefix, span))
			best = prefix;
	return best;
}

static bool scope_has(const struct kv_scope *scope, const u8 *key, u16 len, bool write)
{
	const struct kv_span span = { .key = key, .key_len = len, .reach = KV_REACH_EXACT };

	return scope_find(scope, &span, write);
}

static int scope_check(const struct kv_scope *scope, const struct kv_span *span, bool write,
		       struct kv_verdict *verdict)
{
	return scope_find(scope, span, write) ? 0 : scope_lacks_key(scope, span, write, verdict);
}

/* May @outer do all that @scope may? */
bool kv_scope_within(const struct kv_scope *scope, const struct kv_scope *outer)
{
	const struct kv_prefix *prefix;
	struct kv_span span;

	for (prefix = scope->prefixes; prefix < scope->prefixes + scope->count; prefix++) {
		span = (struct kv_span){
			.key = prefix->key,
			.key_len = prefix->len,
			.reach = prefix->exact ? KV_REACH_EXACT : KV_REACH_PREFIX,
		};
		if (!scope_find(outer, &span, prefix->write))
			return false;
	}
	return !(scope->rights & ~outer->rights);
}

bool kv_scope_shows(const struct kv_scope *scope, const struct kv_pair *pair)
{
	return scope_has(scope, pair->key, pair->key_len, false);
}

/* A request asks for @any reserve, or for @all of them, which only fencing may. */
int kv_scope_reserve(const struct kv_scope *scope, bool any, bool all,
		     struct kv_verdict *verdict)
{
	if (all || (any && !(scope->rights & KV_RIGHT_RESERVE)))
		return kv_scope_lacks(scope, verdict);
	return 0;
}

/* For a get or a watch. &kv_range.after needs no check: it only leaves keys out. */
int kv_scope_read(const struct kv_scope *scope, const struct kv_range *range, bool exact,
		  const struct kv_choice *choice, struct kv_verdict *verdict)
{
	struct kv_span span = {
		.key = range->prefix,
		.key_len = range->prefix_len,
		.end = range->end,
		.end_len = range->end_len,
		.reach = range->end ? KV_REACH_BELOW : exact ? KV_REACH_EXACT : KV_REACH_PREFIX,
	};
	int err = scope_check(scope, &span, false, verdict);

	if (err || !choice->unless)
		return err;
	span.key = choice->unless;
	span.key_len = choice->unless_len;
	span.reach = KV_REACH_PREFIX;
	return scope_check(scope, &span, false, verdict);
}

/* Is a host reset when it loses the lease @id? */
static bool lease_fences(const struct kv_store *store, u64 id)
{
	char key[sizeof(PAXOS_KEYS_FENCE) + 20];
	struct text text = { key, key + sizeof(key) - 1 };

	text_add(&text, PAXOS_KEYS_FENCE);
	text_number(&text, id);
	return kv_key_current(kv_key_find(store, key, text.at - key));
}

/* May @scope read one of the oldest keys of @lease? */
static bool lease_readable(const struct kv_scope *scope, const struct kv_lease *lease)
{
	const struct kv_version *version;
	u32 looks = 0;

	list_for_each_entry(version, &lease->versions, list) {
		if (looks++ == ATTACH_LOOKS)
			break;
		if (scope_has(scope, version->key->name, version->key->len, false))
			return true;
	}
	return false;
}

/* May @scope use the lease @id, which is @lease here, or NULL? With @attach: only for a put. */
static bool lease_usable(const struct kv_scope *scope, const struct kv_store *store, u64 id,
			 const struct kv_lease *lease, bool attach)
{
	const struct kv_key *oldest;

	if (lease && lease_fences(store, id))
		return false;
	if (lease && lease->holder == scope->holder)
		return !(id & KV_LEASE_CHOSEN) || scope->rights & KV_RIGHT_CHOSEN;
	if (!lease || list_empty(&lease->versions))
		return id & KV_LEASE_CHOSEN && scope->rights & KV_RIGHT_CHOSEN;
	if (attach && scope->rights & KV_RIGHT_ATTACH)
		return lease_readable(scope, lease);
	oldest = list_version(lease->versions.next)->key;
	/* by the time of the entry, a chosen id may name another lease */
	return (!(id & KV_LEASE_CHOSEN) || scope->rights & KV_RIGHT_CHOSEN) &&
	       scope_has(scope, oldest->name, oldest->len, true);
}

bool kv_scope_owns(const struct kv_scope *scope, const struct kv_store *store,
		   const struct kv_lease *lease)
{
	return lease_usable(scope, store, lease->id, lease, false);
}

enum use { USE_NONE, USE_READ, USE_WRITE, USE_UNKNOWN };

/* Which keys @item is about, and what it does with them. */
static enum use item_use(const struct kv_item *item, struct kv_span *span)
{
	*span = (struct kv_span){
		.key = item->key,
		.key_len = item->key_len,
		.end = item->value,
		.end_len = item->target == KV_ON_RANGE_VALUE ? item->number : item->value_len,
		.reach = item->target > KV_ON_VALUE ? KV_REACH_BELOW : KV_REACH_EXACT,
	};
	if (item->target)
		return USE_READ;
	switch (item->what) {
	case KV_PUT:
	case KV_PUT_VALUE:
	case KV_PUT_LEASE:
	case KV_TOUCH:
	case KV_DELETE:
	case KV_NOTIFY:
		return USE_WRITE;
	case KV_GET:
	case KV_NUMBERED:
		return USE_READ;
	case KV_DELETE_PREFIX:
	case KV_GET_PREFIX:
		span->reach = KV_REACH_PREFIX;
		return item->what == KV_GET_PREFIX ? USE_READ : USE_WRITE;
	case KV_DELETE_RANGE:
	case KV_GET_RANGE:
		span->reach = KV_REACH_BELOW;
		return item->what == KV_GET_RANGE ? USE_READ : USE_WRITE;
	case KV_CLAIM:
	case KV_ACK:
	case KV_RELEASE:
		span->key_len = kv_queue_space(item->key, item->key_len);
		span->reach = KV_REACH_PREFIX;
		return USE_WRITE;
	case KV_NEST:
	case KV_OTHERWISE:
	case KV_END:
	case KV_READABLE:
	case KV_REQUIRE:
	case KV_CHECKPOINT:
	case KV_ROOM:
		return USE_NONE;
	}
	return USE_UNKNOWN;
}

/* Does @span include keys below @prefix without starting there? To a grant, the start counts. */
static bool span_sweeps(const struct kv_span *span, const struct kv_store *store,
			const void *prefix, u16 len, bool granted)
{
	return kv_span_has(span, prefix, len) && (granted || span->key_len != len ||
						  memcmp(span->key, prefix, len)) &&
	       kv_prefix_bytes(store, prefix, len);
}

/**
 * kv_sweeps_gateway() - would this deletion take a gateway's keys along with others?
 * @store: of this host
 * @item: deletes a prefix or a range
 * @granted: its sender is a user with grants
 *
 * A gateway's access rules are among its keys, so it would then serve everybody.
 *
 * Return: true if @item must be refused.
 */
bool kv_sweeps_gateway(const struct kv_store *store, const struct kv_item *item, bool granted)
{
	static const char claims[] = PAXOS_KEYS_GATEWAYS, users[] = PAXOS_KEYS_ETCD_AUTH;
	struct kv_key *key = kv_key_seek(store, claims, strlen(claims));
	struct kv_node *next;
	struct kv_span span;
	u16 at;

	item_use(item, &span);
	while (key && __paxos_keys_after(claims, (const char *)key->name, key->len)) {
		at = paxos_keys_claimed(key->name, key->len);
		if (at < key->len && kv_key_current(key) &&
		    span_sweeps(&span, store, key->name + at, key->len - at, granted))
			return true;
		next = kv_tree_step(&key->node, 1);
		key = next ? node_key(next) : NULL;
	}
	return span_sweeps(&span, store, claims, strlen(claims), granted) ||
	       span_sweeps(&span, store, users, strlen(users), granted);
}

/**
 * struct pass - over all items of a transaction
 * @items: those that follow
 * @left: how many these are
 * @digits: after KV_NUMBERED: so many bytes at the end of the next key are not known yet
 * @numbered: @item has such a key. Then @span is the prefix that is known
 * @item: the current one
 * @span: the keys that it is about
 * @use: what it does with them
 */
struct pass {
	struct kv_items items;
	u32 left;
	u32 digits;
	bool numbered;
	struct kv_item item;
	struct kv_span span;
	enum use use;
};

static struct pass pass_begin(const struct kv_entry *entry)
{
	return (struct pass){
		.items = kv_entry_items(entry),
		.left = entry->count[KV_IF] + entry->count[KV_THEN] + entry->count[KV_ELSE],
	};
}

static bool pass_next(struct pass *pass)
{
	const struct kv_item *item = &pass->item;

	if (!pass->left)
		return false;
	pass->left--;
	kv_items_next(&pass->items, &pass->item);
	pass->use = item_use(item, &pass->span);
	pass->numbered = pass->digits && (item->target || item->what < KV_READABLE);
	if (pass->numbered) {
		/* decoding has made sure that this is one key, which is long enough */
		pass->span.key_len -= pass->digits;
		pass->span.reach = KV_REACH_PREFIX;
		pass->digits = 0;
	} else if (!item->target && item->what == KV_NUMBERED) {
		pass->digits = max_t(u32, pass->digits, item->number + KV_DIGITS);
	}
	return true;
}

static bool scope_writes(const struct kv_scope *scope)
{
	u32 i;

	for (i = 0; i < scope->count; i++)
		if (scope->prefixes[i].write)
			return true;
	return false;
}

static int scope_lacks_writing(const struct kv_scope *scope, struct kv_verdict *verdict)
{
	verdict_begin(verdict, scope->granted ?
		      "needs a Grant in paxosd.conf that allows more than reading" :
		      "this socket is narrowed, and may only read");
	return -EPERM;
}

static int txn_check(const struct kv_scope *scope, const struct kv_entry *entry,
		     const struct kv_pace *pace, struct kv_verdict *verdict)
{
	struct pass pass = pass_begin(entry);
	int err = 0;

	if (!pass.left && !(scope->rights & KV_RIGHT_COMPACT))
		return kv_scope_lacks(scope, verdict);
	verdict->consults = scope->granted;
	while (pass_next(&pass)) {
		if (pass.use == USE_UNKNOWN)
			return kv_scope_lacks(scope, verdict);
		/* name a write if one is refused: its grant may well cover the reads */
		if (pass.use == USE_WRITE && scope_check(scope, &pass.span, true, verdict))
			return -EPERM;
		if (pass.use == USE_READ && !err)
			err = scope_check(scope, &pass.span, false, verdict);
		verdict->consults |= kv_item_attaches(&pass.item);
		if (pace && pass.left && !(pass.left % KV_PACE_ITEMS))
			pace->pause(pace->context);
	}
	/* even reads take a slot of the log, and only grants have limits on that */
	return err ?: scope->granted || scope_writes(scope) ? 0 :
		      scope_lacks_writing(scope, verdict);
}

/**
 * kv_scope_entry() - check an entry, as far as that does not depend on the store
 * @scope: of the sender
 * @writer: the whole entry, which is decoded just as it will be when it is applied
 * @pace: for a long one; may be NULL
 * @entry: filled in, for kv_scope_stored()
 * @verdict: says whether that must follow
 *
 * Return: 0; -EPERM; -EINVAL: it is malformed.
 */
int kv_scope_entry(const struct kv_scope *scope, const struct kv_writer *writer,
		   const struct kv_pace *pace, struct kv_entry *entry,
		   struct kv_verdict *verdict)
{
	if (writer->len > KV_ENTRY_MAX ?
	    kv_entry_decode_joined(writer->bytes, writer->len, entry, pace) :
	    kv_entry_decode(writer->bytes, writer->len, entry)) {
		verdict_begin(verdict, "the transaction is malformed");
		return -EINVAL;
	}
	switch (entry->type) {
	case KV_TXN:
		/* a reader has no quota, and must not fill the log with what it compares */
		if (writer->len > KV_ENTRY_MAX && !scope_writes(scope))
			return scope_lacks_writing(scope, verdict);
		return txn_check(scope, entry, pace, verdict);
	case KV_GRANT:
		if (entry->only && !(scope->rights & KV_RIGHT_CHOSEN))
			break;
		verdict->consults = scope->granted;
		return scope_writes(scope) ? 0 : scope_lacks_writing(scope, verdict);
	case KV_KEEP:
	case KV_REVOKE:
		verdict->consults = true;
		return scope_writes(scope) ? 0 : scope_lacks_writing(scope, verdict);
	case KV_COMPACT:
	case KV_COMPACT_BELOW:
		if (scope->rights & KV_RIGHT_COMPACT)
			return 0;
	}
	return kv_scope_lacks(scope, verdict);
}

/* The lease @id is written at @offset. Take it out, unless @scope may use it. */
static void lease_check(const struct kv_scope *scope, const struct kv_store *store,
			struct kv_writer *writer, size_t offset, u64 id, bool attach,
			struct kv_verdict *verdict)
{
	const __le64 never = cpu_to_le64(KV_LEASE_NEVER);
	u32 i;

	if (lease_usable(scope, store, id, kv_lease_find(store, id), attach))
		return;
	memcpy(writer->bytes + offset, &never, sizeof(never));
	for (i = 0; i < KV_DOUBTS; i++)
		if (!verdict->doubts[i] || verdict->doubts[i] == id) {
			verdict->doubts[i] = id;
			return;
		}
}

/* Is this put one that locks, elects, claims an item or registers a service? */
static bool item_holds(const struct kv_item *item)
{
	return item->what == KV_PUT && item->number && item->value_len <= HOLD_VALUE_MAX &&
	       paxos_keys_short(item->key, item->key_len);
}

/* Grants get no room for @data in the last quarter, and none at all in the last 16th. */
static int room_check(const struct kv_store *store, u64 bytes, bool data,
		      struct kv_verdict *verdict)
{
	if ((kv_history_auto(store) ? store->live : store->used) + bytes <=
	    store->limit - (data ? store->limit / 4 : store->limit / 16))
		return 0;
	verdict_begin(verdict, data ?
		      "the store is three quarters full: the rest is not for grants" :
		      "the store is 15/16 full: the rest is not for grants");
	return -ENOSPC;
}

/* @written: bytes of the values before this item, which an append may have to copy */
static u64 put_cost(const struct kv_store *store, const struct pass *pass, u64 written)
{
	const struct kv_item *item = &pass->item;
	const struct kv_version *old;
	u64 kept = 0;

	if (item->what == KV_NOTIFY)
		return kv_cost(0, item->key_len);
	if (item->what != KV_PUT) {
		old = kv_key_current(kv_key_find(store, item->key, item->key_len));
		kept = pass->numbered ? KV_VALUE_MAX : written + (old ? kv_version_cost(old) : 0);
	}
	return KV_COST + item->key_len + kv_cost(item->value_len, 0) +
	       min_t(u64, kept, KV_VALUE_MAX);
}

/*
 * Keys with a lease get an eighth more, so that a queue that is full can still be
 * drained, and a lock taken.
 */
static int quota_check(const struct kv_scope *scope, const struct kv_store *store,
		       const struct pass *pass, u64 cost, struct kv_verdict *verdict)
{
	const struct kv_prefix *prefix = scope_find(scope, &pass->span, true);
	const struct kv_load *load = &verdict->loads[prefix - scope->prefixes];
	struct text text;
	u64 bytes;
	u32 i;

	verdict->cost += cost;
	for (i = 0; i < scope->count; i++)
		if (prefix_covers(&scope->prefixes[i], &pass->span))
			verdict->loads[i].cost += cost;
	bytes = load->ahead + load->cost + kv_prefix_bytes(store, prefix->key, prefix->len);
	if (bytes <= prefix->quota ||
	    (kv_item_attaches(&pass->item) && bytes - prefix->quota <= prefix->quota / 8))
		return 0;
	verdict->exceeded = prefix;
	text = verdict_begin(verdict, "over the quota of ");
	text_number(&text, prefix->quota);
	text_add(&text, " bytes that is granted for ");
	text_key(&text, prefix->key, prefix->len);
	return -ENOSPC;
}

/* Queues are drained whatever the quota says. The limit on leases bounds what that adds. */
static bool pass_puts(const struct pass *pass)
{
	return pass->use == USE_WRITE && pass->item.what < KV_CLAIM &&
	       pass->item.what != KV_DELETE &&
	       pass->item.what != KV_DELETE_PREFIX && pass->item.what != KV_DELETE_RANGE;
}

static int txn_room(const struct kv_scope *scope, struct kv_store *store,
		    const struct kv_entry *entry, u64 ahead, struct kv_verdict *verdict)
{
	struct pass pass = pass_begin(entry);
	u64 written = 0, room = 0;
	bool data = false;
	u32 steps = 0;
	int err;

	while (pass_next(&pass)) {
		kv_step(store, &steps, 2);
		/* a refusal in the log would tell all hosts that the store is full */
		if (!pass.item.target && pass.item.what == KV_ROOM)
			room = max(room, pass.item.number);
		/* claims and releases count only if their history is kept */
		if (!pass.item.target && !kv_history_auto(store) &&
		    (pass.item.what == KV_CLAIM || pass.item.what == KV_RELEASE))
			verdict->cost += 2 * kv_cost(sizeof(struct kv_place), KV_QUEUE_KEY_MAX);
		if (!pass_puts(&pass))
			continue;
		err = quota_check(scope, store, &pass, put_cost(store, &pass, written), verdict);
		if (err)
			return err;
		written += pass.item.value_len;
		data |= !item_holds(&pass.item);
	}
	if (!verdict->cost && !room)
		return 0;
	return room_check(store, ahead + verdict->cost + room, data || room, verdict);
}

/**
 * kv_scope_stored() - check the leases of an entry, and the room for a scope that is granted
 * @scope: of the sender
 * @store: of this host; it may rest
 * @writer: the entry. Leases that @scope may not use are replaced by one that never exists
 * @entry: from kv_scope_entry()
 * @ahead: the cost of the user's entries that are not applied yet
 * @verdict: gets those leases, for kv_scope_applied(), and the cost of this entry
 *
 * Return: 0 or -ENOSPC.
 */
int kv_scope_stored(const struct kv_scope *scope, struct kv_store *store,
		    struct kv_writer *writer, const struct kv_entry *entry, u64 ahead,
		    struct kv_verdict *verdict)
{
	struct pass pass = pass_begin(entry);
	u32 steps = 0;
	int err;

	if (entry->type == KV_GRANT)
		return room_check(store, ahead + KV_COST, false, verdict);
	if (entry->type != KV_TXN) {
		lease_check(scope, store, writer, sizeof(struct kv_header), entry->number, false,
			    verdict);
		return 0;
	}
	err = scope->granted ? txn_room(scope, store, entry, ahead, verdict) : 0;
	while (!err && pass_next(&pass)) {
		if (kv_item_attaches(&pass.item))
			lease_check(scope, store, writer,
				    pass.item.key - writer->bytes - sizeof(struct kv_wire_item) +
				    offsetof(struct kv_wire_item, number),
				    pass.item.number, true, verdict);
		kv_step(store, &steps, 1);
	}
	return err;
}

/**
 * kv_scope_applied() - an entry of @scope was just applied on the host that proposed it
 * @scope: becomes the holder of a lease that was granted
 * @store: of this host
 * @doubts: from kv_scope_stored()
 * @result: of the entry
 *
 * Return: false: it has done nothing, and only because this host was behind. Its sender
 * should be told to try again.
 */
bool kv_scope_applied(const struct kv_scope *scope, struct kv_store *store,
		      const u64 doubts[KV_DOUBTS], const struct kv_result *result)
{
	u32 i;

	if ((result->type == KV_GRANT || result->type == KV_TXN) && result->lease)
		kv_lease_find(store, result->lease)->holder = scope->holder;
	for (i = 0; result->status == KV_NO_LEASE && i < KV_DOUBTS && doubts[i]; i++)
		if (lease_usable(scope, store, doubts[i], kv_lease_find(store, doubts[i]),
				 result->type == KV_TXN))
			return false;
	return true;
}
