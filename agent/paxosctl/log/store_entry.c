// SPDX-License-Identifier: GPL-2.0
/* Entries of the store as text. Only kmod/kv/core knows their format. */
#include <errno.h>
#include <string.h>
#include "kv/core/entry.h"
#include "paxosctl/store/kv.h"
#include "paxosctl/cli/print.h"
#include "store_entry.h"

/* Print it with quotes unless it is a single word. */
static void print_word(const void *bytes, size_t length)
{
	const bool plain = length && !memchr(bytes, ' ', length) &&
			   !memchr(bytes, '"', length);

	if (!plain)
		print("\"");
	print_escaped(bytes, length);
	if (!plain)
		print("\"");
}

static void print_compare(const struct kv_item *item)
{
	const bool range = item->target > KV_ON_VALUE;
	const unsigned int target = item->target - (range ? KV_ON_VALUE : 0);

	print("if %s ", kv_targets[target - 1]);
	print_word(item->key, item->key_len);
	if (range) {
		print(" to ");
		print_word(item->value, target == KV_ON_VALUE ? item->number : item->value_len);
	}
	print(" %s ", kv_relations[item->what - 1]);
	if (target == KV_ON_VALUE)
		print_word(item->value + item->number, item->value_len - item->number);
	else
		print("%llu", item->number);
}

static void print_operation(const struct kv_item *item)
{
	/* paxosctl kv txn does not take these. */
	static const char *const later[KV_OPERATIONS] = {
		[KV_PUT_VALUE] = "put-value", [KV_PUT_LEASE] = "put-lease",
		[KV_TOUCH] = "touch", [KV_NEST] = "nest", [KV_OTHERWISE] = "otherwise",
		[KV_END] = "end", [KV_READABLE] = "readable", [KV_REQUIRE] = "require",
		[KV_CHECKPOINT] = "checkpoint", [KV_NUMBERED] = "numbered",
		[KV_NOTIFY] = "notify", [KV_ROOM] = "room", [KV_CLAIM] = "claim",
		[KV_ACK] = "ack", [KV_RELEASE] = "release",
	};
	/* What the number of an operation with a key means. */
	static const char *const numbers[KV_OPERATIONS] = {
		[KV_PUT] = "lease", [KV_PUT_LEASE] = "lease", [KV_GET] = "first",
		[KV_PUT_VALUE] = "keep", [KV_TOUCH] = "version", [KV_NUMBERED] = "offset",
	};

	print("%s", later[item->what] ?: kv_operations[item->what - 1]);
	if (item->what == KV_READABLE || item->what == KV_REQUIRE || item->what == KV_ROOM)
		print(" %llu", item->number);
	if (item->what >= KV_NEST && !item->key_len)
		return;
	print(" ");
	print_word(item->key, item->key_len);
	if (item->what == KV_PUT || item->what == KV_PUT_VALUE ||
	    item->what == KV_DELETE_RANGE || item->what == KV_GET_RANGE) {
		print(" ");
		print_word(item->value, item->value_len);
	}
	if (numbers[item->what] && item->number)
		print(" %s %llu", numbers[item->what], item->number);
	if (item->what >= KV_CLAIM && item->number & PAXOS_TERMS_MS)
		print(" %llu ms", item->number & PAXOS_TERMS_MS);
	if (item->what >= KV_CLAIM && item->number & PAXOS_TERMS_DEAD)
		print(" dead");
}

static void print_txn(const struct kv_entry *entry)
{
	static const char *const sections[] = { "", "then", "else" };
	const bool plain = !entry->count[KV_IF] && !entry->count[KV_ELSE];
	struct kv_items items = kv_entry_items(entry);
	const char *between = "";
	struct kv_item item;
	uint32_t section, i;

	for (section = 0; section < KV_SECTIONS; section++) {
		if (section != KV_IF && entry->count[section] && !plain) {
			print("%s%s", between, sections[section]);
			between = " ";
		}
		for (i = 0; i < entry->count[section]; i++) {
			kv_items_next(&items, &item);
			print("%s", between);
			between = " ";
			if (item.target)
				print_compare(&item);
			else
				print_operation(&item);
		}
	}
}

static void print_batch(const struct kv_entry *batch)
{
	struct kv_entry txn;
	uint32_t at = 0;

	do {
		print(at ? "; " : "batch: ");
		if (kv_entry_batched(batch, &at, &txn))
			print("malformed");
		else
			print_txn(&txn);
	} while (at);
}

static void print_entry(const void *value, size_t length)
{
	char text[DURATION_SIZE];
	struct kv_entry entry;
	int error;

	error = kv_entry_decode(value, length, &entry);
	if (error) {
		print(error == -EPROTO ? "of a later version" : "malformed");
		return;
	}
	switch (entry.type) {
	case KV_TXN:
		print_txn(&entry);
		break;
	case KV_TXNS:
		print_batch(&entry);
		break;
	case KV_GRANT:
		print("lease grant %s",
		      print_duration(text, entry.number * 1000000));
		if (entry.only)
			print(" id %llu", entry.only);
		break;
	case KV_KEEP:
		print("lease keep %llu", entry.number);
		break;
	case KV_KEEPS:
		print("lease keep");
		for (uint32_t i = 0; i < entry.number; i++)
			print(" %llu", kv_entry_lease(&entry, i));
		break;
	case KV_KEEP_ALL:
		print("lease keep all");
		break;
	case KV_FRAGMENT:
		print("fragment %llu of %u of a transaction of %llu bytes", entry.only + 1,
		      kv_fragment_last(entry.number) + 1, entry.number);
		break;
	case KV_RETIME:
		print("lease keep %llu for %s", entry.number,
		      print_duration(text, entry.ttl * 1000000));
		break;
	case KV_REVOKE:
		print("lease %s %llu", entry.only ? "over" : "revoke",
		      entry.number);
		break;
	case KV_COMPACT:
	case KV_COMPACT_BELOW:
		print("compact %llu", entry.number);
		break;
	case KV_LIMIT:
		print("limit %llu%s", entry.number,
		      entry.only == KV_LIMIT_INITIAL ? " unless it is set" : "");
		break;
	case KV_HISTORY:
		if (!entry.number || entry.number == KV_HISTORY_ALL)
			print("history all");
		else if (entry.number == KV_HISTORY_AUTO)
			print("history auto");
		else if (entry.number & KV_HISTORY_MS)
			print("history %s",
			      print_duration(text, (entry.number &
						    ~KV_HISTORY_MS) * 1000000));
		else
			print("history %llu", entry.number);
		break;
	}
}

bool store_entry_is(const void *value, size_t length)
{
	return kv_entry_ours(value, length);
}

char *store_entry_text(const void *value, size_t length)
{
	return kv_entry_ours(value, length) ?
		       text_of(print_entry, value, length) : NULL;
}
