// SPDX-License-Identifier: GPL-2.0
/*
 * Locks as a value of the store. After a byte with the version come records, each
 * with a byte that says what it is. Numbers are little-endian.
 *
 *	OWNER	host: u8, pid: u32, session: u64, owner: u64
 *		whose the records are that follow
 *	SHARED, EXCLUSIVE	start: u64, end: u64
 *	WAITS_SHARED, WAITS_EXCLUSIVE	the same, and ticket: u64
 *
 * Every set of locks has one encoding only.
 */
#include "dlm/plock/locks.h"

#define VERSION	1

enum {
	OWNER = 1,
	SHARED,
	EXCLUSIVE,
	WAITS_SHARED,
	WAITS_EXCLUSIVE,
	RECORDS
};

static const uint8_t sizes[RECORDS] = {
	[OWNER] = 22,
	[SHARED] = 17,
	[EXCLUSIVE] = 17,
	[WAITS_SHARED] = 25,
	[WAITS_EXCLUSIVE] = 25,
};

static uint8_t *put(uint8_t *at, uint64_t number, unsigned int bytes)
{
	for (; bytes; bytes--, number >>= 8)
		*at++ = number;
	return at;
}

static uint64_t get(const uint8_t **at, unsigned int bytes)
{
	uint64_t number = 0;
	unsigned int i;

	for (i = 0; i < bytes; i++)
		number |= (uint64_t)*(*at)++ << 8 * i;
	return number;
}

static bool is_same(const struct lock *a, const struct lock *b)
{
	return a->session == b->session && a->owner == b->owner &&
	       a->pid == b->pid && a->host == b->host;
}

static uint8_t *put_lock(uint8_t *at, const struct lock *lock,
			 const struct lock *before)
{
	if (!before || !is_same(before, lock)) {
		*at++ = OWNER;
		*at++ = lock->host;
		at = put(at, lock->pid, 4);
		at = put(at, lock->session, 8);
		at = put(at, lock->owner, 8);
	}
	*at++ = (lock->ticket ? WAITS_SHARED : SHARED) + lock->ex;
	at = put(at, lock->start, 8);
	at = put(at, lock->end, 8);
	return lock->ticket ? put(at, lock->ticket, 8) : at;
}

size_t locks_encode(const struct locks *locks, uint8_t *bytes)
{
	uint8_t *at = bytes;
	unsigned int i;

	if (!locks->n_held && !locks->n_waiting)
		return 0;
	*at++ = VERSION;
	for (i = 0; i < locks->n_held; i++)
		at = put_lock(at, &locks->held[i],
			      i ? &locks->held[i - 1] : NULL);
	for (i = 0; i < locks->n_waiting; i++)
		at = put_lock(at, &locks->waiting[i],
			      i ? &locks->waiting[i - 1] : NULL);
	return at - bytes;
}

static size_t size_of(const struct lock *list, unsigned int n, uint8_t record)
{
	size_t size = n * sizes[record];
	unsigned int i;

	for (i = 0; i < n; i++)
		if (!i || !is_same(&list[i - 1], &list[i]))
			size += sizes[OWNER];
	return size;
}

size_t locks_size(const struct locks *locks)
{
	return 1 + size_of(locks->held, locks->n_held, SHARED) +
	       size_of(locks->waiting, locks->n_waiting, WAITS_SHARED);
}

/* May @lock stand after @before in the list of what is held? */
static bool is_next(const struct lock *before, const struct lock *lock)
{
	if (before->session != lock->session)
		return before->session < lock->session;
	if (before->owner != lock->owner)
		return before->owner < lock->owner;
	return before->end < lock->start &&
	       (before->end + 1 < lock->start || before->ex != lock->ex);
}

static bool add_held(struct locks *locks, const struct lock *lock)
{
	if (locks->n_waiting ||
	    (locks->n_held &&
	     !is_next(&locks->held[locks->n_held - 1], lock)))
		return false;
	locks->held[locks->n_held++] = *lock;
	return true;
}

static bool add_waiting(struct locks *locks, const struct lock *lock)
{
	if (!lock->ticket)
		return false;
	locks->waiting[locks->n_waiting++] = *lock;
	return true;
}

static bool get_lock(struct locks *locks, struct lock *lock, uint8_t record,
		     const uint8_t *at)
{
	lock->ex = record == EXCLUSIVE || record == WAITS_EXCLUSIVE;
	lock->start = get(&at, 8);
	lock->end = get(&at, 8);
	lock->ticket = 0;
	if (lock->start > lock->end || lock->end > LOCKS_END)
		return false;
	if (record < WAITS_SHARED)
		return add_held(locks, lock);
	lock->ticket = get(&at, 8);
	return add_waiting(locks, lock);
}

/* An owner is named only when it is another one, or begins a list. */
static bool is_named_well(const struct lock *before, const struct lock *lock,
			  bool named, bool first)
{
	return first ? named : named != is_same(before, lock);
}

bool locks_decode(struct locks *locks, const uint8_t *bytes, size_t length)
{
	const uint8_t *at = bytes, *end = bytes + length;
	struct lock lock = { 0 }, before;
	bool named = false, first;
	uint8_t record;

	locks->n_held = 0;
	locks->n_waiting = 0;
	if (!length)
		return true;
	if (length > LOCKS_BYTES || *at++ != VERSION || at == end)
		return false;
	before = lock;
	while (at < end) {
		record = *at;
		if (!record || record >= RECORDS || end - at < sizes[record])
			return false;
		if (record == OWNER) {
			if (named)
				return false;
			at++;
			lock.host = get(&at, 1);
			lock.pid = get(&at, 4);
			lock.session = get(&at, 8);
			lock.owner = get(&at, 8);
			named = true;
			continue;
		}
		first = record < WAITS_SHARED ? !locks->n_held :
						!locks->n_waiting;
		if (!is_named_well(&before, &lock, named, first) ||
		    !get_lock(locks, &lock, record, at + 1))
			return false;
		at += sizes[record];
		before = lock;
		named = false;
	}
	return !named;
}
