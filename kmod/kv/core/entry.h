/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_ENTRY_H
#define _PAXOS_KV_ENTRY_H

/*
 * Entries tell the store what to do. Each one is a value in the log of the
 * group, of at most KV_ENTRY_MAX bytes. All integers are little-endian.
 *
 *	entry	= header, numbers		grant, keep, revoke, compact,
 *						limit, history, keep all
 *		| header, numbers, ttl		retime
 *		| header, counts, items		transaction: compares, "then"
 *						and "else" operations
 *		| header, leases		keeps
 *		| header, numbers, bytes	fragment
 *		| header, batched...		batch
 *	batched	= 16-bit length, counts, items
 *	item	= fixed part, key, value
 *
 * A value without the magic belongs to somebody else. An entry of a later
 * version must not be skipped: a store that does not know the version stops. An
 * entry that is malformed in its version is so for every member, and changes
 * nothing.
 *
 * An entry has the lowest version that knows all of it: the highest with which any
 * of its parts is marked below, else 1. An entry that may use reserved room has
 * version 3. Applying an entry never depends on the group's feature level.
 *
 * A build stops at a version that it does not know. Every build that can be a member
 * knows those up to 6, so they are proposed at any level. A later version must wait
 * until paxos_level() has reached its number.
 *
 * A transaction that is longer than an entry is written just the same, and cut
 * into fragments. These have the same instance and seq. The store holds them until
 * the last one comes, and applies the whole transaction in the slot of that one.
 * The others may come in any order, and with any entries in between.
 *
 * The transactions of a batch are independent. Each is applied as if it were the next entry,
 * with its own revision and status. One with an operation on a queue is malformed, so a
 * batch neither begins nor ends a lease. So is the rest of a batch, if a length exceeds that.
 */

#include <linux/types.h>

#define KV_MAGIC	0x564b5850	/* "PXKV" */
#define KV_VERSION	7		/* the highest that is known */
#define KV_VERSION_QUEUES 6		/* of KV_CLAIM, KV_ACK and KV_RELEASE */
#define KV_VERSION_REIGNS 7		/* of KV_KEEP_ALL */
#define KV_VERSION_BATCHES 7		/* of KV_TXNS */
#define KV_RESERVES	2		/* see kv_ceiling() */
#define KV_ENTRY_MAX	32768		/* PAXOS_VALUE_MAX */
#define KV_SMALL_MAX	1024		/* PAXOS_SMALL */
#define KV_TXN_MAX	1638400		/* of all fragments together */
#define KV_BULK_MAX	8388608		/* the same in version 5 */
#define KV_VALUE_MAX	1572864
#define KV_FRAGMENT_LEN	32000		/* with all headers, within 32 KiB */
#define KV_KEEPS_MAX	256		/* leases in one KV_KEEPS */
#define KV_KEY_MAX	1024
#define KV_LONG_KEY_MAX	4352		/* the same in version 5 */
#define KV_ITEMS_FEW	512		/* in one section of a transaction */
#define KV_ITEMS_MAX	32767		/* the same in version 4 */
#define KV_BULK_ITEMS_MAX 262143	/* the same in version 5 */
#define KV_NESTS_MAX	256		/* in one section */
#define KV_DIGITS	10		/* that KV_NUMBERED writes */
#define KV_NUMBER_MAX	0x4000000000000000ULL	/* of KV_TOUCH and KV_ROOM */
#define KV_HISTORY_MS	0x8000000000000000ULL	/* flag: KV_HISTORY in ms */
/*
 * Two numbers of KV_HISTORY that need no feature level: builds before 1.4 take
 * them for more revisions than a log can have, and propose no compaction.
 */
#define KV_HISTORY_ALL	0x7fffffffffffffffULL
#define KV_HISTORY_AUTO	0x7ffffffffffffffeULL	/* as much as there is room for */
/*
 * Flag: the lease's id was chosen by whoever asked for it. Without it the id is
 * the revision of the grant, and none gets that high. So such an id never
 * comes back, and whoever lost such a lease cannot take a later one for it. An
 * id that was chosen can come back after its lease has ended.
 */
#define KV_LEASE_CHOSEN	0x8000000000000000ULL
#define KV_LEASE_NEVER	0x7fffffffffffffffULL	/* not chosen, and above any revision */

/*
 * A grant without "only" makes the revision the lease's id; otherwise "only" is the
 * id, and has KV_LEASE_CHOSEN (version 2). After KV_COMPACT_BELOW a watch can
 * begin in that revision itself, after KV_COMPACT in the next one. KV_RETIME is a
 * keep that also sets the ttl. Unless it makes the ttl longer, it must name the last
 * renewal: one that comes late must not shorten a lease behind its holder's back.
 */
enum kv_type {
	KV_TXN = 1,
	KV_GRANT,	/* number: ttl in ms; only: 0, or the lease's id */
	KV_KEEP,	/* number: lease */
	KV_REVOKE,	/* number: lease; only: if last renewed in that revision */
	KV_COMPACT,	/* number: revision; forget what was replaced by then */
	KV_LIMIT,	/* number: bytes; only: enum kv_limit */
	KV_HISTORY,	/* number: revisions to keep, or ms; 0: the default */
	KV_COMPACT_BELOW,	/* number: revision (version 2) */
	KV_RETIME,	/* as KV_REVOKE, and a ttl in ms (version 3) */
	KV_KEEPS,	/* 2 or more leases; keeps those that exist (version 4) */
	KV_FRAGMENT,	/* number: bytes of all; only: which, from 0 (version 4) */
	KV_KEEP_ALL,	/* number: its proposer's reign; spares inherited ones (version 7) */
	KV_TXNS,	/* a batch of transactions (version 7) */
	KV_TYPES,
};

/* A limit counts as unset while it is the default, unless KV_LIMIT_MEANT made it so. */
enum kv_limit {
	KV_LIMIT_PLAIN,
	KV_LIMIT_MEANT,		/* version 5 */
	KV_LIMIT_INITIAL,	/* the same, but only if it is unset (version 5) */
};

enum kv_section {
	KV_IF = 0,	/* compares */
	KV_THEN,	/* operations, done if all compares hold */
	KV_ELSE,	/* operations, done otherwise */
	KV_SECTIONS,
};

/*
 * What a compare looks at. A missing key has 0 for each number. A compare of a
 * range holds if it holds for each key there is; if there is none, as for a
 * missing key.
 */
enum kv_target {
	KV_ON_VERSION = 1,
	KV_ON_CREATE,
	KV_ON_MOD,
	KV_ON_LEASE,
	KV_ON_VALUE,	/* never holds for a missing key */
	KV_ON_RANGE_VERSION,	/* the value is the end (version 2) */
	KV_ON_RANGE_CREATE,
	KV_ON_RANGE_MOD,
	KV_ON_RANGE_LEASE,
	KV_ON_RANGE_VALUE,	/* value: the end, of number bytes, and then
				 * what to compare with (version 4)
				 */
	KV_TARGETS,
};

enum kv_relation {
	KV_EQUAL = 1,
	KV_NOT_EQUAL,
	KV_LESS,
	KV_GREATER,
	KV_RELATIONS,
};

/*
 * A range has the keys from "key" on that are below "value"; empty: no end.
 *
 * A nested transaction is KV_NEST, its compares, and operations up to the matching
 * KV_END. These are done if the compares held before the entry, or, after
 * KV_OTHERWISE, if they did not. All from KV_PUT_VALUE on have version 4.
 *
 * The compares after KV_REQUIRE see what the operations before them did. If one
 * fails, the section ends, and all since the last KV_CHECKPOINT is undone.
 *
 * KV_NUMBERED writes the version of its key into the key of the next item, as
 * KV_DIGITS decimal digits. It passes over KV_READABLE and all operations after
 * that in this list. The item must be about a single key.
 *
 * KV_NOTIFY comes right before a KV_PUT with a lease. When the end of that lease
 * deletes the key of the put, the key of the KV_NOTIFY is put, with an empty value.
 *
 * queue.c explains KV_CLAIM, KV_ACK and KV_RELEASE, which have version 6. A transaction
 * has at most one of them, and not after KV_NUMBERED.
 */
enum kv_operation {
	KV_PUT = 1,		/* key, value; number: lease, 0: none */
	KV_DELETE,		/* key */
	KV_DELETE_PREFIX,	/* key: the prefix, may be empty */
	KV_GET,			/* key; number: at most so many bytes (version 4) */
	KV_GET_PREFIX,		/* prefix; number: at most so many, 0: all */
	KV_DELETE_RANGE,	/* key, may be empty; value (version 2) */
	KV_GET_RANGE,		/* key, value; number: as above (version 2) */
	KV_PUT_VALUE,		/* key, which must exist, and keeps its lease; value,
				 * which follows the first number bytes of the old one
				 */
	KV_PUT_LEASE,		/* key, which keeps its value; number: lease */
	KV_TOUCH,		/* key, which keeps both; number: its least version */
	KV_NEST,		/* number: how many compares follow */
	KV_OTHERWISE,
	KV_END,
	KV_READABLE,		/* number: a revision, which must be readable */
	KV_REQUIRE,		/* number: how many compares follow */
	KV_CHECKPOINT,
	KV_NUMBERED,		/* key; number: how many bytes follow the digits */
	KV_NOTIFY,		/* key */
	KV_ROOM,		/* number: bytes that must still fit */
	KV_CLAIM,		/* key: queue/NAME/; value: 8 bytes; number: terms */
	KV_ACK,			/* key: queue/NAME/claim/ID */
	KV_RELEASE,		/* the same key; number: terms */
	KV_OPERATIONS,
};

/**
 * struct kv_header - the beginning of every entry
 * @reserves: how many reserves a transaction or grant may use (version 3)
 * @instance: which instance of the module has proposed the entry
 * @seq: which proposal of that instance it is. The proposer recognises its
 *       entries by these two fields; the store itself looks at neither
 */
struct kv_header {
	__le32 magic;
	u8 version;
	u8 type;
	u8 reserves;
	u8 zero;
	__le64 instance;
	__le64 seq;
};

struct kv_numbers {
	__le64 number;
	__le64 only;
};

/* @high: bits 16 to 19 of each count, those of KV_IF lowest */
struct kv_counts {
	__le16 items[KV_SECTIONS];
	__le16 high;
};

/* @what: in a compare: target << 4 | relation; otherwise enum kv_operation */
struct kv_wire_item {
	u8 what;
	u8 zero;
	__le16 key_len;
	__le32 value_len;
	__le64 number;
};

/**
 * struct kv_item - a compare or an operation
 * @target: of a compare; 0 in an operation that was read
 * @what: enum kv_relation or enum kv_operation
 */
struct kv_item {
	u8 target;
	u8 what;
	u16 key_len;
	u32 value_len;
	u64 number;
	const u8 *key;
	const u8 *value;
};

/* Does @item give a key to the lease @item->number? */
static inline bool kv_item_attaches(const struct kv_item *item)
{
	return !item->target && item->number &&
	       (item->what == KV_PUT || item->what == KV_PUT_LEASE);
}

/**
 * struct kv_entry - an entry that was found to be well formed
 * @version: of the entry
 * @nests: a transaction has nested ones
 * @ttl: of KV_RETIME, or of the lease that a transaction may begin
 * @count: number of items in each section of a transaction
 * @items: the first item, for kv_entry_items(); the @number leases of KV_KEEPS,
 *         for kv_entry_lease(); the @number bytes of a batch, for kv_entry_batched();
 *         or the bytes of a fragment
 */
struct kv_entry {
	u8 version;
	u8 type;
	u8 reserves;
	bool nests;
	u64 instance;
	u64 seq;
	u64 number;
	u64 only;
	u64 ttl;
	u32 count[KV_SECTIONS];
	const u8 *items;
};

/* Reads the items of a transaction in turn. The next @compares are compares. */
struct kv_items {
	const u8 *at;
	u32 compares;
};

static inline struct kv_items kv_entry_items(const struct kv_entry *entry)
{
	return (struct kv_items){ entry->items, entry->count[KV_IF] };
}

void kv_items_next(struct kv_items *items, struct kv_item *item);

/* Long work calls @pause with @context after each KV_PACE_ITEMS items. */
struct kv_pace {
	void (*pause)(void *context);
	void *context;
};

#define KV_PACE_ITEMS	1024

bool kv_entry_ours(const void *bytes, u32 len);
u8 kv_entry_level(const void *bytes, u32 len);
int kv_entry_decode(const void *bytes, u32 len, struct kv_entry *entry);
int kv_entry_decode_joined(const void *bytes, u32 len, struct kv_entry *entry,
			   const struct kv_pace *pace);
int kv_entry_batched(const struct kv_entry *batch, u32 *at, struct kv_entry *txn);
u32 kv_batched_key(const struct kv_entry *batch, u32 at, struct kv_item *item);
u64 kv_entry_lease(const struct kv_entry *entry, u32 i);
bool kv_entry_partial(const void *bytes, u32 len);

/* The longest KV_KEEPS, and the longest KV_FRAGMENT. */
#define KV_KEEPS_SIZE	(sizeof(struct kv_header) + KV_KEEPS_MAX * sizeof(u64))
#define KV_FRAGMENT_SIZE \
	(sizeof(struct kv_header) + sizeof(struct kv_numbers) + KV_FRAGMENT_LEN)

/* The index of the last fragment of a transaction of @len bytes. */
static inline u32 kv_fragment_last(u32 len)
{
	return (len - 1) / KV_FRAGMENT_LEN;
}

/**
 * struct kv_writer - an entry that is being written
 * @bytes: buffer of the caller, with KV_ENTRY_MAX bytes
 * @small: set by the caller: it has KV_SMALL_MAX bytes instead
 * @large: set by the caller: it has up to KV_TXN_MAX bytes instead, and a section
 *         may have more than KV_ITEMS_FEW items
 * @bulk: set by the caller, with @large: KV_BULK_MAX and KV_BULK_ITEMS_MAX apply
 * @long_keys: set by the caller: KV_LONG_KEY_MAX applies
 * @last: where the last item begins; 0: there is none
 * @count: how many items @section has
 * @section: section of the last item
 * @compares: how many are yet to follow the last KV_NEST or KV_REQUIRE
 * @nests: how many nested transactions @section has
 * @compared: the last item is a compare
 * @version: of the entry, as far as it is written
 * @err: the first error, or 0; after an error do not use the entry
 */
struct kv_writer {
	u8 *bytes;
	u32 len;
	u32 last;
	u32 count;
	u16 compares;
	u16 nests;
	bool compared;
	bool small;
	bool large;
	bool bulk;
	bool long_keys;
	u8 section;
	u8 version;
	int err;
};

/* How many bytes the entry of @writer may have. */
static inline u32 kv_writer_room(const struct kv_writer *writer)
{
	if (writer->large)
		return writer->bulk ? KV_BULK_MAX : KV_TXN_MAX;
	return writer->small ? KV_SMALL_MAX : KV_ENTRY_MAX;
}

void kv_entry_numbers(struct kv_writer *writer, enum kv_type type, u64 number,
		      u64 only);
void kv_entry_retime(struct kv_writer *writer, u64 lease, u64 renewed, u64 ttl);
void kv_entry_keeps(struct kv_writer *writer, const u64 *leases, u32 count);
void kv_entry_fragment(struct kv_writer *writer, const void *txn, u32 len,
		       u32 index);
void kv_entry_txn(struct kv_writer *writer);
void kv_entry_item(struct kv_writer *writer, enum kv_section section,
		   const struct kv_item *item);
void kv_entry_extend(struct kv_writer *writer, const void *bytes, u32 len);
void kv_entry_batch(struct kv_writer *writer);
void kv_entry_append(struct kv_writer *writer, const struct kv_writer *txn);
void kv_entry_reserves(struct kv_writer *writer, u8 reserves);
void kv_entry_sign(struct kv_writer *writer, u64 instance, u64 seq);

#endif
