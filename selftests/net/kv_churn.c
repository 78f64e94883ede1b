// SPDX-License-Identifier: GPL-2.0
/*
 * Wears a store out without making it larger.
 *
 * usage: kv_churn LEASE FIRST LAST
 *
 * Each round from FIRST to LAST takes the lock "churn" with LEASE, overwrites the
 * keys churn/0 to churn/15 with 32,000 bytes that begin with the round's number,
 * keeps the lease, and releases the lock. All of that can safely be repeated, and
 * is if the leader changes. Any refusal by the store ends it with status 1.
 */

#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <linux/paxos_kv.h>
#include "genl.h"

#define KEYS		16
#define LENGTH		32000
#define TIMEOUT_MS	60000
#define AGAIN_US	100000
#define TRIES		1000

static uint8_t buffer[GENL_MESSAGE_MAX];
static struct mnl_socket *store;
static uint16_t family;
static unsigned int pending;

static struct nlmsghdr *request(uint8_t cmd)
{
	struct nlmsghdr *message = genl_request(buffer, family, cmd, 0, ++pending);

	mnl_attr_put_u32(message, PAXOS_KV_A_GROUP, 1);
	mnl_attr_put_u32(message, PAXOS_KV_A_TIMEOUT, TIMEOUT_MS);
	return message;
}

static void submit(const struct nlmsghdr *message)
{
	if (mnl_socket_sendto(store, message, message->nlmsg_len) < 0)
		genl_fail("cannot send: %s", strerror(errno));
}

/* Put @value, or delete @key if that is NULL. */
static void change(const char *key, const void *value, size_t length,
		   uint64_t lease)
{
	struct nlmsghdr *message = request(PAXOS_KV_CMD_TXN);
	struct nlattr *nest = mnl_attr_nest_start(message, PAXOS_KV_A_ITEM);

	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_SECTION, PAXOS_KV_SECTION_THEN);
	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_WHAT,
			value ? PAXOS_KV_OPERATION_PUT : PAXOS_KV_OPERATION_DELETE);
	mnl_attr_put(message, PAXOS_KV_A_ITEM_KEY, strlen(key), key);
	if (value)
		mnl_attr_put(message, PAXOS_KV_A_ITEM_VALUE, length, value);
	if (lease)
		mnl_attr_put_u64(message, PAXOS_KV_A_ITEM_NUMBER, lease);
	mnl_attr_nest_end(message, nest);
	submit(message);
}

static void keep(uint64_t lease)
{
	struct nlmsghdr *message = request(PAXOS_KV_CMD_KEEP);

	mnl_attr_put_u64(message, PAXOS_KV_A_LEASE, lease);
	submit(message);
}

/* Wait for one answer. Returns whether its entry is known to be chosen. */
static bool is_chosen(void)
{
	const struct nlmsghdr *message = (void *)buffer;
	const struct nlattr *attr;
	bool chosen = false;
	int error;

	if (mnl_socket_recvfrom(store, buffer, sizeof(buffer)) < 0)
		genl_fail("no answer: %s", strerror(errno));
	if (message->nlmsg_type == NLMSG_ERROR) {
		error = genl_error(message);
		if (error == -EAGAIN || error == -ENOLINK)
			return false;
		genl_fail("%s", genl_sentence(message) ?: strerror(-error));
	}
	mnl_attr_for_each(attr, message, sizeof(struct genlmsghdr)) {
		if (mnl_attr_get_type(attr) == PAXOS_KV_A_OUTCOME)
			chosen = mnl_attr_get_u8(attr) == PAXOS_NL_OUTCOME_CHOSEN;
		if (mnl_attr_get_type(attr) == PAXOS_KV_A_STATUS &&
		    mnl_attr_get_u8(attr) != PAXOS_KV_STATUS_OK)
			genl_fail("the store refuses with status %u",
				  mnl_attr_get_u8(attr));
	}
	return chosen;
}

static bool all_are_chosen(void)
{
	bool all = true;

	for (; pending; pending--)
		all &= is_chosen();
	return all;
}

static bool run_round(uint64_t lease, uint32_t round)
{
	static char value[LENGTH];
	char lock[64], key[64];
	unsigned int i;

	memset(value, '.', sizeof(value));
	value[sprintf(value, "%u", round)] = '.';
	sprintf(lock, "lock/churn/x%llu", (unsigned long long)lease);
	change(lock, "", 0, lease);
	for (i = 0; i < KEYS; i++) {
		sprintf(key, "churn/%u", i);
		change(key, value, sizeof(value), 0);
	}
	if (!all_are_chosen())
		return false;
	keep(lease);
	change(lock, NULL, 0, 0);
	return all_are_chosen();
}

int main(int argc, char **argv)
{
	uint32_t lease, round, last, tries;

	if (argc != 4)
		genl_fail("usage: kv_churn LEASE FIRST LAST");
	lease = genl_number(argv[1], UINT32_MAX);
	last = genl_number(argv[3], INT32_MAX);
	store = genl_open_family(PAXOS_KV_GENL_NAME, &family);
	for (round = genl_number(argv[2], last); round <= last; round++)
		for (tries = 1; !run_round(lease, round); tries++) {
			if (tries == TRIES)
				genl_fail("round %u is not chosen", round);
			usleep(AGAIN_US);
		}
	return 0;
}
