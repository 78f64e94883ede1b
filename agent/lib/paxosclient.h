/* SPDX-License-Identifier: LGPL-2.1-or-later */
#ifndef _PAXOSCLIENT_H
#define _PAXOSCLIENT_H

/*
 * libpaxosclient: the log and the store of a paxos group, through the kernel of
 * this host. See paxosclient(3).
 *
 * A client belongs to one thread at a time. It needs CAP_NET_ADMIN, or a Grant in
 * paxosd.conf(5), or to be narrowed. Times are in milliseconds. Errors are negative
 * errnos, the same as in the kernel's own API:
 *
 *	PAXOS_UNKNOWN	 a change may have taken effect, or may still do so
 *
 * After every other error, a change has not taken effect and never will:
 *
 *	-ENOLINK	 no leader or no quorum, or this host is not a member
 *	-EUNATCH	 the group has no agent, or is not started
 *	-EAGAIN		 too many requests are in flight
 *	-ENOMEM
 *	-ETIMEDOUT	 a read got no answer in time
 *	-EPERM		 not allowed; the result's text says what to grant
 *	-ENOSPC		 the store is full, or the user's quota is used up
 *	-EKEYEXPIRED	 there is no such lease
 *	-ENOKEY		 there is no key whose value or lease could be kept
 *	-EEXIST		 there is a lease with that id; or a limit, for PAXOS_F_INITIAL
 *	-ESTALE		 that revision was compacted, or that slot was trimmed
 *	-ERANGE		 that revision does not exist yet
 *	-ENAMETOOLONG, -EMSGSIZE, -E2BIG: a key, the request, its number of items
 *	-EFBIG		 this host's RAM cannot hold that limit
 *	-EPROTONOSUPPORT the module of 1.6 refuses this until the leader is upgraded
 *	-EOPNOTSUPP	 the loaded module is too old
 *	-ENOPROTOOPT	 the module cannot be loaded
 *	-ENOENT		 there is no such group; -ENOTUNIQ: there are several
 *	-ENOTRECOVERABLE this host cannot hold the store
 *
 * The first four are retried until the request's time is up. linux/paxos_kv.h lists
 * what else the kernel can refuse.
 *
 * A value has up to PAXOS_KV_VALUE_MAX bytes and a transaction
 * up to PAXOS_KV_TXN_MAX. Results have whole values only. For more, see
 * paxos_client_set_long_keys() and PAXOS_F_BULK.
 */

#include <errno.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <linux/paxos_kv.h>

#ifdef __cplusplus
extern "C" {
#endif

#define PAXOS_UNKNOWN	(-ETIME)
#define PAXOS_TIMEOUT	5000	/* of a request that names none */
#define PAXOS_NAME_MAX	255	/* of a lock, an election, a queue or its item */
#define PAXOS_LOCK_VALUE_MAX	31744	/* of a lock or an election */
#define PAXOS_REASON_MAX	1024	/* of a dead letter */

/* The library exports these helpers too, for other languages. */
#ifndef _PAXOS_INLINE
#define _PAXOS_INLINE static inline
#endif

struct paxos_client;
struct paxos_call;
struct paxos_lock;

struct paxos_bytes {
	const void *at;
	size_t length;
};

_PAXOS_INLINE struct paxos_bytes paxos_string(const char *string)
{
	const struct paxos_bytes bytes = { string, strlen(string) };

	return bytes;
}

/**
 * enum paxos_op - what a request does: the fields that it uses; those of its result
 * @PAXOS_OP_PROPOSE: append @value to the log; @revision is its slot
 * @PAXOS_OP_LOG: the values in the log, from slot @revision on (0: the oldest one that
 *	the kernel holds). Linearizable. Partial results have one pair without a key,
 *	whose @mod is the slot; @revision is the last slot of the log
 * @PAXOS_OP_TXN: @items; @revision, @succeeded, @held, @failed, @count of deleted keys, @pairs,
 *	@more
 * @PAXOS_OP_GET: one page of keys: @key, @end, @after, @revision, @limit; @revision,
 *	@pairs, @more, @count. Linearizable unless PAXOS_F_LOCAL, and even then never older
 *	than what the client has seen
 * @PAXOS_OP_LIST: the same for any number of keys, all from one @revision, in partial
 *	results. Of the flags it takes PREFIX, LOCAL and KEYS.
 *	It never sets @more.
 * @PAXOS_OP_WATCH: the changes to @key, @end from @revision (0: now) and @sub on, as
 *	soon as there are any or the time is up; @pairs, and the @revision and @sub to
 *	continue with. A deletion has version 0
 * @PAXOS_OP_BARRIER: wait until this host has all that was chosen before; @revision
 * @PAXOS_OP_INFO: the state of this host's replica; @revision, @info
 * @PAXOS_OP_GRANT: start a lease: @ttl, and @lease to choose its id; @lease, @revision
 * @PAXOS_OP_KEEP: renew @lease; @revision, the last one that this host has applied
 * @PAXOS_OP_REVOKE: end @lease; @revision, @count of deleted keys
 * @PAXOS_OP_LEASE: what this host knows of @lease; @ttl, @remaining, @renewed, and with
 *	PAXOS_F_KEYS @pairs and @more
 * @PAXOS_OP_LEASES: all leases, in partial results; @lease, @ttl, @renewed
 * @PAXOS_OP_COMPACT: discard the history up to @revision
 * @PAXOS_OP_LIMIT: let the store hold @number bytes
 * @PAXOS_OP_HISTORY: keep @number revisions, or those of the last @ttl
 * @PAXOS_OP_PUSH: append @value to the queue @key, as item @id; @revision. If that
 *	item is in the queue already, @succeeded is false: so an unknown outcome can be
 *	settled by pushing again. With a @ttl, it is delayed for that long
 * @PAXOS_OP_POP: claim the oldest free item of the queue @key for @ttl, waiting up to
 *	@number for one; a pair with its id and value, and the claim's token in
 *	@revision. -ENODATA: no item is due; -EBUSY: all such are claimed.
 *	@deliveries counts from 1, and items that have had @limit (0: no limit)
 *	become dead letters instead. PAXOS_F_DEAD claims one of those. @remaining: how long
 *	the claim lasts at least
 * @PAXOS_OP_ACK: remove item @id from the queue @key, given the token in @revision.
 *	-EKEYEXPIRED: the claim has ended
 * @PAXOS_OP_LENGTH: of the queue @key; @count of items, @claimed and @delayed of them,
 *	and @dead letters; a pair with the id of the oldest item, and when it was @pushed
 * @PAXOS_OP_FENCE_GET: this host's own lease; @lease, @ttl, @remaining, @fence. The
 *	FENCE requests are for fencing daemons, and are not retried: linux/paxos_kv.h
 * @PAXOS_OP_FENCE_KEEP: have the kernel keep @lease (0: none), or change its @ttl
 * @PAXOS_OP_FENCE_ARM: arm the host if @number is 1, else disarm it; PAXOS_F_WAITS
 * @PAXOS_OP_FENCE_WAITS: change only whether it waits, by @number
 * @PAXOS_OP_FENCE_GIVE: have the kernel feed watchdog @number, whose time-out is @ttl
 * @PAXOS_OP_FENCE_TAKE: take it back, or borrow it to set its time-out to @ttl;
 *	@fence.descriptor
 * @PAXOS_OP_QUOTA: announce that this program limits the prefix @key to @number bytes,
 *	so that paxosd warns near that. @ttl: the bytes used, or 0 for the store's count.
 *	Needs PAXOS_F_PREFIX
 * @PAXOS_OP_EXTEND: given the same as ACK, let the time of the claim begin again
 * @PAXOS_OP_RELEASE: given the same, return the item to the queue, after a delay of @ttl;
 *	or with PAXOS_F_DEAD make it a dead letter, with the reason in @value
 * @PAXOS_OP_NEXT_QUEUE: a pair with the name of the queue after @key, or of the first if
 *	that is empty; no pair after the last. Like LENGTH, it takes PAXOS_F_LOCAL
 * @PAXOS_OP_REMOVE: delete item @id, or with PAXOS_F_DEAD that dead letter, from the queue
 *	@key; @revision. -ENOKEY: there is none; -EBUSY: it is claimed
 * @PAXOS_OP_ADVANCE: end those delays in the queue @key that have at most @ttl left, as this
 *	host knows them; the @count of items, and whether there may be @more
 */
enum paxos_op {
	PAXOS_OP_PROPOSE = 1,
	PAXOS_OP_LOG,
	PAXOS_OP_TXN,
	PAXOS_OP_GET,
	PAXOS_OP_LIST,
	PAXOS_OP_WATCH,
	PAXOS_OP_BARRIER,
	PAXOS_OP_INFO,
	PAXOS_OP_GRANT,
	PAXOS_OP_KEEP,
	PAXOS_OP_REVOKE,
	PAXOS_OP_LEASE,
	PAXOS_OP_LEASES,
	PAXOS_OP_COMPACT,
	PAXOS_OP_LIMIT,
	PAXOS_OP_HISTORY,
	PAXOS_OP_PUSH,
	PAXOS_OP_POP,
	PAXOS_OP_ACK,
	PAXOS_OP_LENGTH,
	PAXOS_OP_FENCE_GET,
	PAXOS_OP_FENCE_KEEP,
	PAXOS_OP_FENCE_ARM,
	PAXOS_OP_FENCE_WAITS,
	PAXOS_OP_FENCE_GIVE,
	PAXOS_OP_FENCE_TAKE,
	PAXOS_OP_QUOTA,
	PAXOS_OP_EXTEND,
	PAXOS_OP_RELEASE,
	PAXOS_OP_NEXT_QUEUE,
	PAXOS_OP_REMOVE,
	PAXOS_OP_ADVANCE,
};

/* Without PREFIX or RANGE, a request is about @key alone. */
enum paxos_flag {
	PAXOS_F_PREFIX = 1 << 0,	/* all keys that begin with @key */
	PAXOS_F_RANGE = 1 << 1,		/* from @key to before @end; empty: no end */
	PAXOS_F_LOCAL = 1 << 2,		/* do not ask a quorum */
	PAXOS_F_KEYS = 1 << 3,		/* leave the values out */
	PAXOS_F_TOTAL = 1 << 4,		/* count all keys, whatever @limit is */
	PAXOS_F_COUNT = 1 << 5,		/* only count them */
	PAXOS_F_BEFORE = 1 << 6,	/* WATCH: with the previous pairs */
	PAXOS_F_NOWAIT = 1 << 7,	/* WATCH: answer even if nothing has changed */
	PAXOS_F_FOLLOW = 1 << 8,	/* WATCH: go on, with partial results */
	PAXOS_F_WAITS = 1 << 9,		/* FENCE_ARM */
	PAXOS_F_SMALL = 1 << 10,	/* GET, WATCH: large values may come empty */
	PAXOS_F_BULK = 1 << 11,		/* TXN: up to PAXOS_KV_BULK_MAX bytes */
	PAXOS_F_INITIAL = 1 << 12,	/* LIMIT: only if it has never been set */
	PAXOS_F_DEAD = 1 << 13,		/* POP, RELEASE, REMOVE: a dead letter */
	PAXOS_F_OLDEST = 1 << 14,	/* GET: only the key that was created first */
	PAXOS_F_NEWEST = 1 << 15,	/* GET: or last, before revision @number (0: any) */
	PAXOS_F_UNCOUNTED = 1 << 16,	/* RELEASE: this delivery was no attempt */
};

/**
 * struct paxos_item - a compare or an operation; transactions list them by section
 * @section: enum paxos_kv_section
 * @target: enum paxos_kv_target in a compare, else 0
 * @what: enum paxos_kv_relation in a compare, else enum paxos_kv_operation
 * @reserved: 0
 * @key: or a prefix, or the start of a range
 * @value: to put or to compare with; or the end of a range, empty if it has none
 * @number: to compare with; or the lease of a put; or the limit of a get
 *
 * linux/paxos_kv.h has the other meanings of @number, and says how transactions nest and
 * how the values of a range are compared.
 */
struct paxos_item {
	uint8_t section, target, what, reserved[5];
	struct paxos_bytes key, value;
	uint64_t number;
};

_PAXOS_INLINE struct paxos_item paxos_if(enum paxos_kv_target target,
					 struct paxos_bytes key,
					 enum paxos_kv_relation relation,
					 uint64_t number)
{
	const struct paxos_item item = {
		PAXOS_KV_SECTION_IF, (uint8_t)target, (uint8_t)relation, { 0 },
		key, { NULL, 0 }, number,
	};

	return item;
}

_PAXOS_INLINE struct paxos_item paxos_put(enum paxos_kv_section section,
					  struct paxos_bytes key,
					  struct paxos_bytes value,
					  uint64_t lease)
{
	const struct paxos_item item = {
		(uint8_t)section, 0, PAXOS_KV_OPERATION_PUT, { 0 }, key, value, lease,
	};

	return item;
}

/* A get or a deletion, of a key or a prefix. */
_PAXOS_INLINE struct paxos_item paxos_do(enum paxos_kv_section section,
					 enum paxos_kv_operation operation,
					 struct paxos_bytes key)
{
	const struct paxos_item item = {
		(uint8_t)section, 0, (uint8_t)operation, { 0 }, key, { NULL, 0 }, 0,
	};

	return item;
}

/*
 * Set what enum paxos_op names, and leave the rest 0. @timeout: 0 means the client's.
 * @space is put before every key of a TXN, GET, LIST, WATCH or LEASE, and removed
 * from the keys of its results; ranges end where it does.
 */
struct paxos_request {
	enum paxos_op op;
	uint32_t flags;
	uint32_t timeout;
	uint32_t sub;
	struct paxos_bytes space, key, end, after, id, value;
	const struct paxos_item *items;
	size_t n_items;
	uint64_t revision, limit, lease, ttl, number;
	uint64_t reserved[4];
};

/**
 * struct paxos_pair - a key, or a change to one
 * @key: any bytes
 * @value: any bytes
 * @create: the revision in which it was created
 * @mod: the revision in which it was last changed
 * @version: 1 when it is created; 0: it was deleted
 * @lease: 0: none
 * @before: with PAXOS_F_BEFORE: the previous pair, unless there was none, it was
 *	    compacted
 * @operation: in a transaction: the position in its section of the get that found it
 * @reserved: for later versions
 */
struct paxos_pair {
	struct paxos_bytes key, value;
	uint64_t create, mod, version, lease;
	const struct paxos_pair *before;
	uint32_t operation;
	uint32_t reserved[3];
};

/**
 * struct paxos_result - later versions may add fields at its end
 * @error: 0 or a negative errno
 * @text: the reason in words, or ""
 * @partial: the call goes on, and more results will follow
 * @succeeded: the compares of a transaction held
 * @more: there are more pairs than fit; a GET continues @after the last one
 * @info: @used of @limit bytes, or @live without history; how much history is kept:
 *	@revisions, or a @period, or if @automatic as much as fits, else all of it;
 *	@full: a change was refused for lack of space, which modules say if @knows_full
 * @fence: as in linux/paxos_kv.h; @watchdog is its time-out, and modules that are
 *	@adjustable know @waits, @period and @took; @unfed: the last feed failed
 * @held: bit i % 8 of byte i / 8: the compares held of the i-th nested transaction that
 *	was reached
 * @failed: 1 + the position in its section of the compare after a REQUIRE that failed;
 *	0: none did
 * @pushed: in seconds since 1970, by the clock of the host that pushed; 0: unknown
 * @lead: of BARRIER and INFO: how far @revision is above its slot of the log
 * See enum paxos_op for the others.
 */
struct paxos_result {
	int error;
	const char *text;
	bool partial, succeeded, more;
	uint32_t sub;
	uint64_t revision, count, claimed;
	const struct paxos_pair *pairs;
	size_t n_pairs;
	uint64_t lease, ttl, remaining, renewed;
	struct {
		uint64_t compacted, used, live, limit, revisions, period;
		bool automatic, full, knows_full;
	} info;
	struct {
		uint64_t age, period, took;
		uint32_t watchdog;
		int descriptor;
		bool armed, waits, adjustable;
		bool unfed;
	} fence;
	uint8_t held[PAXOS_KV_NESTS_MAX / 8];
	uint32_t failed;
	uint64_t deliveries, delayed, dead, pushed;
	uint64_t lead;
};

/*
 * Takes a result, which is valid until it returns. It may submit and cancel calls, but
 * must not block on, dispatch or close its client.
 */
typedef void (*paxos_callback)(void *context, const struct paxos_result *result);

/* @group 0: the only one on this host. NULL with errno: no memory or descriptors. */
struct paxos_client *paxos_client_open(uint32_t group);
/* Calls in flight are cancelled. Free the client's locks first. */
void paxos_client_close(struct paxos_client *client);
void paxos_client_set_timeout(struct paxos_client *client, uint32_t timeout);
/* Use reserved places and room, if the module has any. Never on behalf of others. */
void paxos_client_set_reserve(struct paxos_client *client,
			      enum paxos_kv_reserve reserve);
/*
 * By default a request has the kernel load a module that is missing. Without @autoload
 * it fails with -ENOPROTOOPT instead, so that a monitor never undoes an rmmod.
 */
void paxos_client_set_autoload(struct paxos_client *client, bool autoload);
/*
 * With @long_keys, keys in requests and results have up to PAXOS_KV_LONG_KEY_MAX bytes.
 * Without, they have up to PAXOS_KV_KEY_MAX, and reading a longer one is -EMSGSIZE.
 */
void paxos_client_set_long_keys(struct paxos_client *client, bool long_keys);
/* The longest key that the client can read, with the module that its last request found. */
size_t paxos_client_key_max(const struct paxos_client *client);
/* The highest revision that this client has seen to exist. */
uint64_t paxos_client_seen(const struct paxos_client *client);

enum paxos_prefix_flag {
	PAXOS_PREFIX_WRITE = 1 << 0,	/* its keys may be changed, and not only read */
	PAXOS_PREFIX_EXACT = 1 << 1,	/* only @key itself */
};

/* The keys that begin with @key. @reserved: 0 */
struct paxos_prefix {
	struct paxos_bytes key;
	uint32_t flags, reserved;
};

/*
 * Confine the client for good to its group, to @prefixes, to its own leases and to @rights,
 * a sum of PAXOS_KV_RIGHT_*. This needs CAP_NET_ADMIN; afterwards the client works without
 * it, and can only be narrowed further. It opens all of its 64 sockets now.
 * 0; -EBUSY: calls are in flight; -EOPNOTSUPP: the loaded module cannot narrow; -EPERM;
 * -EINVAL, -E2BIG or -ENAMETOOLONG for the prefixes. After any other error, close the client.
 */
int paxos_client_narrow(struct paxos_client *client, const struct paxos_prefix *prefixes,
			size_t n, uint32_t rights);

/* Readable whenever paxos_client_dispatch() has work to do, time-outs included. */
int paxos_client_fd(const struct paxos_client *client);
/*
 * Wait up to @timeout (0: not at all; -1: for ever) for work, and do a bounded amount
 * of it. All callbacks run here. Returns 0, -EINTR, or -EDEADLK inside a callback.
 */
int paxos_client_dispatch(struct paxos_client *client, int timeout);
/*
 * With @batch, a request that is submitted while others are in flight waits for the
 * next flush or dispatch, so that one system call sends many, and small transactions
 * share a slot of the log.
 */
void paxos_client_set_batch(struct paxos_client *client, bool batch);
void paxos_client_flush(struct paxos_client *client);
/* Is a flush due? */
bool paxos_client_unflushed(const struct paxos_client *client);

/*
 * Start a call; @request is copied. @callback gets any partial results and then exactly
 * one final result, never before this returns. The handle is valid until that final
 * result. NULL: out of memory.
 */
struct paxos_call *paxos_submit(struct paxos_client *client,
				const struct paxos_request *request,
				paxos_callback callback, void *context);
/* No more callbacks. A change may still take effect. NULL is ignored. */
void paxos_cancel(struct paxos_call *call);

/*
 * Submit @request and dispatch until it ends. Returns the final result, never NULL, with
 * the pairs of all partial ones. It is valid until the next blocking call on @client.
 */
const struct paxos_result *paxos_call(struct paxos_client *client,
				      const struct paxos_request *request);
/*
 * The same, but @visit takes each partial result as it comes, instead. If it returns
 * false, the call ends with -ECANCELED.
 */
const struct paxos_result *
paxos_call_each(struct paxos_client *client, const struct paxos_request *request,
		bool (*visit)(void *context, const struct paxos_result *result),
		void *context);
/*
 * A copy for free(3), or NULL. In it, as in the results of blocking calls, a 0 byte
 * follows each key and value.
 */
struct paxos_result *paxos_result_copy(const struct paxos_result *result);

enum paxos_lock_kind {
	PAXOS_LOCK_EXCLUSIVE,
	PAXOS_LOCK_SHARED,
	PAXOS_LOCK_ELECTION,	/* exclusive, with names of its own */
};

enum paxos_lock_state {
	PAXOS_LOCK_JOINING,	/* its place in the queue is not known yet */
	PAXOS_LOCK_WAITING,	/* others are ahead */
	PAXOS_LOCK_HELD,
	PAXOS_LOCK_ENDED,	/* lost, or never acquired */
};

/*
 * Queue for the lock @name, under a lease of @ttl (at least 1000), with a @value for
 * others to read. The client must be dispatched several times per @ttl to renew the
 * lease. @changed, which may be NULL, is called when the state changes, and may free
 * the lock. NULL with errno: EINVAL, EMSGSIZE, or no memory or descriptors.
 */
struct paxos_lock *
paxos_lock_start(struct paxos_client *client, enum paxos_lock_kind kind,
		 const char *name, struct paxos_bytes value, uint32_t ttl,
		 void (*changed)(void *context, struct paxos_lock *lock),
		 void *context);
/*
 * Dispatch until the lock is held: 0. After @timeout (-1: for ever), but not before
 * its first attempt: -EBUSY if others are ahead, else paxos_lock_error(). -EINTR.
 */
int paxos_lock_wait(struct paxos_lock *lock, int timeout);
enum paxos_lock_state paxos_lock_state(const struct paxos_lock *lock);
/*
 * How long nobody else can hold it, by this host's clock, with a fifth of @ttl to spare.
 * 0: it is not held. Only deleting its key or revoking its lease can shorten this.
 */
uint32_t paxos_lock_remaining(const struct paxos_lock *lock);
/* The fencing token: higher for every later holder. 0: not in the queue yet. */
uint64_t paxos_lock_token(const struct paxos_lock *lock);
/*
 * Why it ended, or why the last attempt failed; @text may be NULL. -EKEYEXPIRED: its
 * lease ran out; -EIDRM: its key was deleted.
 */
int paxos_lock_error(const struct paxos_lock *lock, const char **text);
/* Change the value with the next renewal, which starts at once. 0 or an error. */
int paxos_lock_set(struct paxos_lock *lock, struct paxos_bytes value);
/*
 * Give it up, so that the next one need not wait for the lease, and free it. Blocks.
 * 0: its key was there until now; -EIDRM or -EKEYEXPIRED: it had been lost; or the
 * error of the revocation, and the lease runs out by itself.
 */
int paxos_lock_release(struct paxos_lock *lock);
/* The same without blocking, and without a result. NULL is ignored. */
void paxos_lock_free(struct paxos_lock *lock);
/*
 * Who has won the election @name: one pair, with the token in @create; none if nobody
 * stands. Blocks, as paxos_call() does.
 */
const struct paxos_result *paxos_election_leader(struct paxos_client *client,
						 const char *name);

#ifdef __cplusplus
}
#endif

#endif
