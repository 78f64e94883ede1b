// SPDX-License-Identifier: GPL-2.0
/*
 * Overwrites a key in the store of group 1 as fast as it can. Fails unless every
 * put succeeds. With KEYS, it writes that many keys in turn: KEY/0, KEY/1 ...
 * If BYTES is "same", it only sets their lease, which copies the values.
 *
 * usage: kv_burst KEY COUNT BYTES AT-ONCE [KEYS]
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include <linux/paxos_kv.h>
#include "genl.h"

#define TIMEOUT_MS	180000
#define SAME		UINT32_MAX

static char buffer[GENL_MESSAGE_MAX] __attribute__((aligned(8)));

static void put(struct mnl_socket *socket, uint16_t family, const char *key,
		uint32_t size)
{
	static const char value[PAXOS_NL_VALUE_MAX];
	struct nlmsghdr *message;
	struct nlattr *item;

	message = genl_request(buffer, family, PAXOS_KV_CMD_TXN, 0, 1);
	mnl_attr_put_u32(message, PAXOS_KV_A_GROUP, 1);
	mnl_attr_put_u32(message, PAXOS_KV_A_TIMEOUT, TIMEOUT_MS);
	item = mnl_attr_nest_start(message, PAXOS_KV_A_ITEM);
	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_SECTION,
			PAXOS_KV_SECTION_THEN);
	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_WHAT,
			size == SAME ? PAXOS_KV_OPERATION_PUT_LEASE : PAXOS_KV_OPERATION_PUT);
	mnl_attr_put(message, PAXOS_KV_A_ITEM_KEY,
		     strnlen(key, PAXOS_KV_KEY_MAX), key);
	if (size != SAME)
		mnl_attr_put(message, PAXOS_KV_A_ITEM_VALUE, size, value);
	mnl_attr_nest_end(message, item);
	if (mnl_socket_sendto(socket, message, message->nlmsg_len) < 0)
		genl_fail("send: %s", strerror(errno));
}

/* False: the group had no quorum for a moment, and nothing was proposed. */
static bool succeeded(struct mnl_socket *socket)
{
	const struct nlmsghdr *message = (void *)buffer;
	const struct nlattr *attr;

	if (mnl_socket_recvfrom(socket, buffer, sizeof(buffer)) < 0)
		genl_fail("receive: %s", strerror(errno));
	if (message->nlmsg_type == NLMSG_ERROR) {
		if (genl_error(message) == -ENOLINK)
			return false;
		genl_fail("%s", strerror(-genl_error(message)));
	}
	mnl_attr_for_each(attr, message, GENL_HDRLEN) {
		if (mnl_attr_get_type(attr) != PAXOS_KV_A_STATUS)
			continue;
		if (mnl_attr_get_u8(attr) == PAXOS_KV_STATUS_OK)
			return true;
		genl_fail("refused with status %u", mnl_attr_get_u8(attr));
	}
	genl_fail("a put was not chosen in time");
}

int main(int argc, char **argv)
{
	uint32_t left, size, most, flying = 0, paused = 0, keys, sent = 0;
	char key[PAXOS_KV_KEY_MAX + 1];
	struct mnl_socket *socket;
	uint16_t family;

	if (argc != 5 && argc != 6)
		genl_fail("usage: kv_burst KEY COUNT BYTES AT-ONCE [KEYS]");
	left = genl_number(argv[2], UINT32_MAX);
	size = strcmp(argv[3], "same") ? genl_number(argv[3], PAXOS_NL_VALUE_MAX) : SAME;
	most = genl_number(argv[4], 128);
	keys = argv[5] ? genl_number(argv[5], UINT32_MAX) : 0;
	socket = genl_open_family(PAXOS_KV_GENL_NAME, &family);
	for (; left; flying--) {
		for (; flying < most && flying < left; flying++) {
			if (keys)
				snprintf(key, sizeof(key), "%s/%u", argv[1],
					 sent++ % keys);
			put(socket, family, keys ? key : argv[1], size);
		}
		if (succeeded(socket))
			left--;
		else if (paused++ < TIMEOUT_MS / 10)
			usleep(10000);
		else
			genl_fail("no quorum");
	}
	return 0;
}
