/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_TEST_H
#define _PAXOSCTL_TEST_H

/* Shared by all files here: each test begins with nothing printed. */
int setup(void **state);
int teardown(void **state);
/* What was printed, and complained about, since the last call. */
const char *output(void);
const char *complaint(void);

/* A fake store for store_each(): in the order of creation, up to a NULL key. */
struct stored {
	const char *key;
	const char *value;
	unsigned int lease;
};

extern const struct stored *stored;

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

/* Returns how many failed. */
int test_messages(void);
int test_reserved(void);
int test_child(void);
int test_standing(void);
int test_quorum(void);
int test_entry(void);
int test_sizes(void);
int test_fence(void);
int test_dlm(void);
int test_lock(void);
int test_snapshot(void);
int test_retention(void);
int test_volume(void);

#endif
