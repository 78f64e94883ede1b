// SPDX-License-Identifier: GPL-2.0
/*
 * Has the module write the entries of a feature level that paxosctl cannot ask for.
 * Each leaves a trace in the leases, or in the keys below small/ or large/.
 *
 * usage: entries 3|4|5
 */
#include <err.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "lib/paxosclient.h"

#define DAY_MS		86400000
#define HOST_TTL_MS	600000
#define LEASE(n)	(PAXOS_KV_LEASE_CHOSEN | (n))
#define KEEPS		4
#define MANY		600	/* more items than level 3 allows */

#define CALL(error, ...)	call(error, &(struct paxos_request){ __VA_ARGS__ })
#define DO(what, ...)		add(0, PAXOS_KV_OPERATION_##what, __VA_ARGS__)
#define EQUAL(target, ...)	add(PAXOS_KV_TARGET_##target, PAXOS_KV_RELATION_EQUAL, __VA_ARGS__)

static struct paxos_client *client;
static struct paxos_item items[MANY];
static size_t n_items;

static const struct paxos_result *call(int error, const struct paxos_request *request)
{
	const struct paxos_result *result = paxos_call(client, request);

	if (result->error != error)
		errx(1, "request %d ended with %d instead of %d: %s", request->op,
		     result->error, error, result->text);
	return result;
}

static void add(uint8_t target, uint8_t what, const char *key, const char *value,
		uint64_t number)
{
	items[n_items++] = (struct paxos_item){
		.section = PAXOS_KV_SECTION_THEN,
		.target = target,
		.what = what,
		.key = paxos_string(key),
		.value = paxos_string(value),
		.number = number,
	};
}

static void commit(int error)
{
	CALL(error, .op = PAXOS_OP_TXN, .space = paxos_string("small/"), .items = items,
	     .n_items = n_items);
	n_items = 0;
}

static void use_reserves(void)
{
	const uint64_t used = CALL(0, .op = PAXOS_OP_INFO)->info.used;

	CALL(0, .op = PAXOS_OP_LIMIT, .number = used);
	DO(PUT, "wrong", "the store is full", 0);
	commit(-ENOSPC);
	paxos_client_set_reserve(client, PAXOS_KV_RESERVE_HALF);
	DO(PUT, "half", "of the reserve", 0);
	commit(0);
	paxos_client_set_reserve(client, PAXOS_KV_RESERVE_ALL);
	CALL(0, .op = PAXOS_OP_GRANT, .ttl = DAY_MS, .lease = LEASE(9));
	DO(PUT, "all", "of the reserve", LEASE(9));
	commit(0);
	paxos_client_set_reserve(client, PAXOS_KV_RESERVE_NONE);
	CALL(0, .op = PAXOS_OP_LIMIT, .number = 32 << 20);
}

static void retime(void)
{
	const uint64_t lease = CALL(0, .op = PAXOS_OP_GRANT, .ttl = HOST_TTL_MS / 10)->lease;

	CALL(0, .op = PAXOS_OP_FENCE_KEEP, .lease = lease);
	CALL(0, .op = PAXOS_OP_FENCE_KEEP, .lease = lease, .ttl = HOST_TTL_MS);
	while (CALL(0, .op = PAXOS_OP_FENCE_GET)->ttl != HOST_TTL_MS)
		sleep(1);
	CALL(0, .op = PAXOS_OP_FENCE_KEEP);
}

static void kept(void *left, const struct paxos_result *result)
{
	if (result->error)
		errx(1, "cannot keep a lease: %s", result->text);
	--*(int *)left;
}

static void keep_together(void)
{
	struct paxos_request keep = { .op = PAXOS_OP_KEEP };
	int left = KEEPS;

	for (int i = 1; i <= KEEPS; i++)
		CALL(0, .op = PAXOS_OP_GRANT, .ttl = DAY_MS, .lease = LEASE(i));
	paxos_client_set_batch(client, true);
	for (keep.lease = LEASE(1); keep.lease <= LEASE(KEEPS); keep.lease++)
		if (!paxos_submit(client, &keep, kept, &left))
			errx(1, "out of memory");
	while (left)
		paxos_client_dispatch(client, -1);
}

static void change_in_part(void)
{
	DO(PUT, "spliced", "kept, replaced", LEASE(1));
	DO(PUT, "moved", "to another lease", LEASE(1));
	DO(PUT, "touched", "often", 0);
	commit(0);
	DO(PUT_VALUE, "spliced", "added", 6);
	DO(PUT_LEASE, "moved", "", LEASE(2));
	DO(TOUCH, "touched", "", 41);
	for (int i = n_items; i < MANY - 1; i++)
		DO(DELETE, "missing", "", 0);
	DO(GET, "spliced", "", 4);
	commit(0);
}

static void branch(void)
{
	DO(NEST, "", "", 1);
	EQUAL(RANGE_VALUE, "t", "uoften", 1);
	DO(NEST, "", "", 1);
	EQUAL(VERSION, "touched", "", 1);
	DO(PUT, "wrong", "inner branch", 0);
	DO(OTHERWISE, "", "", 0);
	DO(PUT, "nested", "then, otherwise", 0);
	DO(END, "", "", 0);
	DO(OTHERWISE, "", "", 0);
	DO(PUT, "wrong", "outer branch", 0);
	DO(END, "", "", 0);
	commit(0);
}

static void require(void)
{
	DO(READABLE, "", "", paxos_client_seen(client));
	DO(ROOM, "", "", 1000);
	DO(PUT, "checkpoint", "stays", 0);
	DO(CHECKPOINT, "", "", 0);
	DO(PUT, "wrong", "is undone", 0);
	DO(REQUIRE, "", "", 1);
	EQUAL(VERSION, "wrong", "", 0);
	commit(0);
	DO(READABLE, "", "", 1 << 30);
	DO(PUT, "wrong", "no such revision", 0);
	commit(-ERANGE);
	DO(ROOM, "", "", 1 << 30);
	DO(PUT, "wrong", "no room", 0);
	commit(-ENOSPC);
}

/* Lease 3 is left for the test to revoke. */
static void notify(void)
{
	DO(NUMBERED, "touched", "", 2);
	DO(NOTIFY, "gone", "", 0);
	DO(PUT, "number-##########-a", "notifies later", LEASE(3));
	DO(NOTIFY, "gone", "", 0);
	DO(PUT, "brief", "notifies now", LEASE(4));
	commit(0);
	CALL(0, .op = PAXOS_OP_REVOKE, .lease = LEASE(4));
}

/* More bytes than level 4 allows. */
static void put_in_bulk(void)
{
	static char value[1 << 20];

	memset(value, 'b', sizeof(value) - 1);
	DO(PUT, "large/bulk-1", value, 0);
	DO(PUT, "large/bulk-2", value, 0);
	CALL(0, .op = PAXOS_OP_TXN, .flags = PAXOS_F_BULK, .items = items, .n_items = n_items);
}

int main(int argc, char **argv)
{
	const int level = argc == 2 ? atoi(argv[1]) : 0;

	client = paxos_client_open(0);
	if (!client)
		err(1, "paxos_client_open");
	if (level == 3) {
		use_reserves();
		retime();
	} else if (level == 4) {
		keep_together();
		change_in_part();
		branch();
		require();
		notify();
	} else if (level == 5) {
		CALL(0, .op = PAXOS_OP_LIMIT, .flags = PAXOS_F_INITIAL, .number = 48 << 20);
		put_in_bulk();
	} else {
		errx(64, "usage: entries 3|4|5");
	}
	paxos_client_close(client);
	return 0;
}
