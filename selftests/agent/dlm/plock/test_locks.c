// SPDX-License-Identifier: GPL-2.0
/*
 * The locks of one inode: what POSIX says of ranges, who waits for whom, and the
 * value of the store. A model that knows each byte is the judge of random requests.
 */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "../../../seed.h"
#include "dlm/plock/locks.h"

#define OWNERS	5
#define BYTES	12	/* of the file; the last one stands for all that follow */
#define FIXED	20261122
#define RUNS	300
#define STEPS	200

static struct locks locks;

static struct lock lock_of(unsigned int owner, unsigned int start,
			   unsigned int end, bool ex)
{
	return (struct lock){
		.session = 1 + owner % 2, .owner = owner, .host = 1 + owner % 2,
		.pid = 100 + owner, .start = start,
		.end = end == BYTES - 1 ? LOCKS_END : end, .ex = ex,
	};
}

static int lock(unsigned int owner, unsigned int start, unsigned int end, bool ex)
{
	struct lock want = lock_of(owner, start, end, ex);

	return locks_lock(&locks, &want);
}

static int wait_for(unsigned int owner, unsigned int start, unsigned int end,
		    bool ex, uint64_t ticket)
{
	struct lock want = lock_of(owner, start, end, ex);

	want.ticket = ticket;
	return locks_wait(&locks, &want);
}

static int unlock(unsigned int owner, unsigned int start, unsigned int end)
{
	struct lock what = lock_of(owner, start, end, false);

	return locks_unlock(&locks, &what);
}

static void expect_held(unsigned int i, unsigned int owner, uint64_t start,
			uint64_t end, bool ex)
{
	assert_true(i < locks.n_held);
	assert_int_equal(locks.held[i].owner, owner);
	assert_int_equal(locks.held[i].start, start);
	assert_int_equal(locks.held[i].end, end);
	assert_int_equal(locks.held[i].ex, ex);
}

static int begin(void **state)
{
	(void)state;
	locks.n_held = 0;
	locks.n_waiting = 0;
	return 0;
}

static void ranges_split_and_merge(void **state)
{
	(void)state;
	assert_int_equal(lock(0, 0, 9, true), 1);
	assert_int_equal(lock(0, 2, 3, true), 0);
	assert_int_equal(lock(0, 4, 5, false), 1);
	assert_int_equal(locks.n_held, 3);
	expect_held(0, 0, 0, 3, true);
	expect_held(1, 0, 4, 5, false);
	expect_held(2, 0, 6, 9, true);
	assert_int_equal(unlock(0, 1, 1), 1);
	assert_int_equal(unlock(0, 1, 1), 0);
	assert_int_equal(locks.n_held, 4);
	assert_int_equal(lock(0, 1, BYTES - 1, true), 1);
	assert_int_equal(locks.n_held, 1);
	expect_held(0, 0, 0, LOCKS_END, true);
}

static void shared_ones_share(void **state)
{
	struct lock want = lock_of(2, 3, 3, true);
	const struct lock *found;

	(void)state;
	assert_int_equal(lock(0, 0, 5, false), 1);
	assert_int_equal(lock(1, 3, 9, false), 1);
	assert_int_equal(lock(0, 4, 4, true), -EAGAIN);
	assert_int_equal(lock(0, 0, 2, true), 1);
	found = locks_conflict(&locks, &want);
	assert_non_null(found);
	assert_int_equal(found->start, 3);
	want.ex = false;
	assert_null(locks_conflict(&locks, &want));
}

static void who_waits_is_served_in_order(void **state)
{
	struct lock who = lock_of(3, 0, 0, true);

	(void)state;
	assert_int_equal(lock(0, 0, 9, true), 1);
	assert_int_equal(wait_for(1, 0, 4, true, 7), 1);
	assert_int_equal(wait_for(1, 0, 4, true, 7), 0);
	assert_int_equal(wait_for(2, 3, 3, false, 8), 1);
	assert_int_equal(wait_for(3, 8, 9, true, 9), 1);
	assert_int_equal(locks.n_waiting, 3);
	/* the third one has what the others do not want */
	assert_int_equal(unlock(0, 8, 9), 1);
	assert_int_equal(locks.n_waiting, 2);
	assert_int_equal(locks_close(&locks, &who), 1);
	assert_int_equal(locks_close(&locks, &who), 0);
	assert_int_equal(unlock(0, 0, 9), 1);
	assert_int_equal(locks.n_waiting, 1);
	expect_held(0, 1, 0, 4, true);
	/* sharing lets in who wants to share */
	assert_int_equal(lock(1, 0, 4, false), 1);
	assert_int_equal(locks.n_waiting, 0);
}

static bool is_second(void *context, uint64_t session)
{
	(void)context;
	return session == 2;
}

static void locks_end_with_their_session(void **state)
{
	(void)state;
	lock(0, 0, 3, true);
	lock(1, 4, 6, true);
	wait_for(1, 0, 0, true, 1);
	wait_for(2, 4, 4, true, 2);
	assert_int_equal(locks_bury(&locks, is_second, NULL), 1);
	assert_int_equal(locks_bury(&locks, is_second, NULL), 0);
	assert_int_equal(locks.n_held, 2);
	assert_int_equal(locks.n_waiting, 0);
	expect_held(0, 1, 0, 0, true);
	expect_held(1, 1, 4, 6, true);
}

static void there_is_room_or_enolck(void **state)
{
	struct lock want = lock_of(0, 0, BYTES - 1, true);
	unsigned int n = 0;
	int result;

	(void)state;
	assert_int_equal(locks_lock(&locks, &want), 1);
	want.ex = false;
	do {
		want.start = want.end = 2 * ++n;
		result = locks_lock(&locks, &want);
	} while (result == 1);
	assert_int_equal(result, -ENOLCK);
	assert_true(n > 800);
	/* but locks can still be given up, here and there */
	result = 0;
	for (n += 10; result < 50; result++, n++) {
		want.start = want.end = 2 * n;
		assert_int_equal(locks_unlock(&locks, &want), 1);
	}
	assert_true(locks_size(&locks) <= LOCKS_BYTES);
}

/* Each of them splits a lock of its owner, and has a pid of its own. */
static void there_is_room_for_all_who_wait(void **state)
{
	static uint8_t bytes[LOCKS_BYTES];
	struct lock want = lock_of(0, 0, BYTES - 1, false);
	unsigned int n = 0;
	int result;

	(void)state;
	assert_int_equal(locks_lock(&locks, &want), 1);
	assert_int_equal(lock(1, 0, BYTES - 1, false), 1);
	want.ex = true;
	do {
		want.start = want.end = 2 * ++n;
		want.pid = want.ticket = n;
		result = locks_wait(&locks, &want);
	} while (result == 1);
	assert_int_equal(result, -ENOLCK);
	assert_true(n > 250);
	assert_int_equal(unlock(1, 0, BYTES - 1), 1);
	assert_int_equal(locks.n_waiting, 0);
	assert_true(locks_size(&locks) <= LOCKS_BYTES);
	assert_int_equal(locks_encode(&locks, bytes), locks_size(&locks));
}

static void no_other_value_is_taken(void **state)
{
	static struct locks copy;
	uint8_t bytes[LOCKS_BYTES];
	size_t length, i;

	(void)state;
	assert_int_equal(locks_encode(&locks, bytes), 0);
	lock(0, 0, 3, true);
	lock(1, 4, 6, true);
	wait_for(1, 0, 0, true, 1);
	length = locks_encode(&locks, bytes);
	assert_int_equal(length, 1 + 22 + 17 + 22 + 17 + 22 + 25);
	assert_true(locks_decode(&copy, bytes, length));
	for (i = 1; i < length; i++)
		if (i != 40 && i != 79)	/* the ends of records */
			assert_false(locks_decode(&copy, bytes, i));
	bytes[0]++;
	assert_false(locks_decode(&copy, bytes, length));
	locks.held[1].end = (uint64_t)LOCKS_END + 1;
	length = locks_encode(&locks, bytes);
	assert_false(locks_decode(&copy, bytes, length));
}

/* --- Against a model -------------------------------------------------------- */

struct request {
	unsigned int owner, start, end;
	bool ex;
	uint64_t ticket;
};

/* What each owner has of each byte: 0, 's' or 'x'. */
static struct {
	char has[OWNERS][BYTES];
	struct request waiting[STEPS];
	unsigned int n_waiting;
} model;

static uint64_t seed;

/* splitmix64 (Steele, Lea, Flood 2014) */
static unsigned int draw(unsigned int below)
{
	uint64_t z = seed += 0x9e3779b97f4a7c15;

	z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
	z = (z ^ z >> 27) * 0x94d049bb133111eb;
	return (z ^ z >> 31) % below;
}

static bool model_free(const struct request *want)
{
	unsigned int owner, i;

	for (owner = 0; owner < OWNERS; owner++)
		for (i = want->start; i <= want->end; i++)
			if (owner != want->owner && model.has[owner][i] &&
			    (want->ex || model.has[owner][i] == 'x'))
				return false;
	return true;
}

static void model_set(const struct request *want, char kind)
{
	memset(&model.has[want->owner][want->start], kind,
	       want->end - want->start + 1);
}

static void model_forget(unsigned int i)
{
	model.n_waiting--;
	memmove(&model.waiting[i], &model.waiting[i + 1],
		(model.n_waiting - i) * sizeof(*model.waiting));
}

/* The first one who can have it gets it, until nobody can. */
static void model_grant(void)
{
	struct request *want;
	unsigned int i;

	for (i = 0; i < model.n_waiting; i++) {
		want = &model.waiting[i];
		if (!model_free(want))
			continue;
		model_set(want, want->ex ? 'x' : 's');
		model_forget(i);
		i = -1;
	}
}

static char kind_of(unsigned int owner, unsigned int byte)
{
	const struct lock *held;
	char kind = 0;
	unsigned int i;

	for (i = 0; i < locks.n_held; i++) {
		held = &locks.held[i];
		if (held->owner != owner || held->start > byte ||
		    held->end < byte)
			continue;
		assert_int_equal(kind, 0);
		kind = held->ex ? 'x' : 's';
	}
	return kind;
}

static void compare(void)
{
	static struct locks copy;
	uint8_t bytes[LOCKS_BYTES], again[LOCKS_BYTES];
	unsigned int owner, i;
	size_t length;

	for (owner = 0; owner < OWNERS; owner++)
		for (i = 0; i < BYTES; i++)
			assert_int_equal(kind_of(owner, i),
					 model.has[owner][i]);
	assert_int_equal(locks.n_waiting, model.n_waiting);
	for (i = 0; i < locks.n_waiting; i++)
		assert_int_equal(locks.waiting[i].ticket,
				 model.waiting[i].ticket);
	length = locks_encode(&locks, bytes);
	assert_true(!length || length == locks_size(&locks));
	assert_true(locks_decode(&copy, bytes, length));
	assert_int_equal(locks_encode(&copy, again), length);
	assert_memory_equal(bytes, again, length);
}

static void step(uint64_t ticket)
{
	struct request want = {
		.owner = draw(OWNERS), .start = draw(BYTES), .ex = draw(2),
		.ticket = ticket,
	};
	struct lock who;
	unsigned int i;
	int result;

	want.end = want.start + draw(BYTES - want.start);
	who = lock_of(want.owner, want.start, want.end, want.ex);
	switch (draw(8)) {
	case 0:
	case 1:
		result = lock(want.owner, want.start, want.end, want.ex);
		assert_int_equal(result == -EAGAIN, !model_free(&want));
		if (result != -EAGAIN)
			model_set(&want, want.ex ? 'x' : 's');
		break;
	case 2:
	case 3:
		wait_for(want.owner, want.start, want.end, want.ex, ticket);
		if (model_free(&want))
			model_set(&want, want.ex ? 'x' : 's');
		else
			model.waiting[model.n_waiting++] = want;
		break;
	case 4:
	case 5:
		unlock(want.owner, want.start, want.end);
		model_set(&want, 0);
		break;
	case 6:
		if (!model.n_waiting)
			break;
		i = draw(model.n_waiting);
		who = lock_of(model.waiting[i].owner, 0, 0, false);
		who.ticket = model.waiting[i].ticket;
		assert_int_equal(locks_cancel(&locks, &who), 1);
		model_forget(i);
		break;
	case 7:
		if (draw(4))
			break;
		locks_close(&locks, &who);
		memset(model.has[want.owner], 0, BYTES);
		for (i = 0; i < model.n_waiting; i++)
			if (model.waiting[i].owner == want.owner)
				model_forget(i--);
	}
	model_grant();
	compare();
}

static void run(uint64_t from)
{
	unsigned int i, n;

	for (i = 0; i < RUNS; i++) {
		seed = from + i;
		memset(&model, 0, sizeof(model));
		begin(NULL);
		for (n = 1; n <= STEPS; n++)
			step(n);
	}
}

static void random_requests_do_what_a_model_does(void **state)
{
	(void)state;
	run(FIXED);
	run(test_seed(FIXED + RUNS));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(ranges_split_and_merge, begin),
		cmocka_unit_test_setup(shared_ones_share, begin),
		cmocka_unit_test_setup(who_waits_is_served_in_order, begin),
		cmocka_unit_test_setup(locks_end_with_their_session, begin),
		cmocka_unit_test_setup(there_is_room_or_enolck, begin),
		cmocka_unit_test_setup(there_is_room_for_all_who_wait, begin),
		cmocka_unit_test_setup(no_other_value_is_taken, begin),
		cmocka_unit_test(random_requests_do_what_a_model_does),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
