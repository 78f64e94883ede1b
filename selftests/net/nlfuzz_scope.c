// SPDX-License-Identifier: GPL-2.0
/*
 * The fuzzer's messages on a socket that may write below "b" and read below "c", because
 * it was narrowed, by a grant, or because it was lent by one who has that grant. Nobody else
 * uses the group meanwhile. So whatever that socket was shown, and whatever has changed
 * afterwards, must be within its scope.
 */

#include <arpa/inet.h>
#include <errno.h>
#include <string.h>
#include <unistd.h>
#include <linux/capability.h>
#include <sys/syscall.h>
#include "nlfuzz.h"

#define STEPS		150
#define TIMEOUT_MS	200000

static struct mnl_socket *root;
static struct nlmsghdr *message;
static bool batches;	/* its feature level has them */
static uint64_t numbers[PAXOS_KV_A_MAX + 1];	/* of the last answer to @root */

static void begin(struct fuzz *fuzz, unsigned int family, uint8_t cmd)
{
	message = genl_request(fuzz->buffer, fuzz_ids[family], cmd, NLM_F_ACK, 1);
	mnl_attr_put_u32(message, family ? PAXOS_KV_A_GROUP : PAXOS_A_GROUP, GROUPS);
}

static void timed(struct fuzz *fuzz, uint8_t cmd, uint32_t timeout)
{
	begin(fuzz, 1, cmd);
	mnl_attr_put_u32(message, PAXOS_KV_A_TIMEOUT, timeout);
}

/* @letters: with which the keys in @answer may begin */
static void check_pairs(const struct nlmsghdr *answer, const char *letters)
{
	const struct nlattr *attr;
	const char *key;

	if (answer->nlmsg_type != fuzz_ids[1])
		return;
	mnl_attr_for_each(attr, answer, GENL_HDRLEN) {
		if (mnl_attr_get_type(attr) != PAXOS_KV_A_PAIR)
			continue;
		key = mnl_attr_get_payload(mnl_attr_get_payload(attr));
		if (!*key || !strchr(letters, *key))
			genl_fail("a scope has reached a key that begins with %#x, not one of '%s'",
				  *key, letters);
	}
}

static void note(const struct nlmsghdr *answer)
{
	const struct nlattr *attr;

	memset(numbers, 0, sizeof(numbers));
	mnl_attr_for_each(attr, answer, GENL_HDRLEN)
		if (mnl_attr_get_type(attr) <= PAXOS_KV_A_MAX && mnl_attr_get_payload_len(attr) <= 8)
			memcpy(&numbers[mnl_attr_get_type(attr)], mnl_attr_get_payload(attr),
			       mnl_attr_get_payload_len(attr));
}

static uint8_t received[2 * GENL_MESSAGE_MAX];

/* @fuzz, unless NULL, learns from the answer, and so tries the leases and revisions of others. */
static int ask(struct fuzz *fuzz, struct mnl_socket *socket, const char *letters)
{
	const struct nlmsghdr *answer = (void *)received;

	if (mnl_socket_sendto(socket, message, message->nlmsg_len) < 0)
		genl_fail("cannot send: %s", strerror(errno));
	while (mnl_socket_recvfrom(socket, received, sizeof(received)) > 0) {
		if (answer->nlmsg_type == NLMSG_ERROR)
			return genl_error(answer);
		check_pairs(answer, letters);
		note(answer);
		if (fuzz)
			fuzz_answer(fuzz, answer, 0, GROUPS, families[1].first);
	}
	genl_fail("cannot receive: %s", strerror(errno));
}

static void must(struct fuzz *fuzz, struct mnl_socket *socket, const char *letters)
{
	if (ask(fuzz, socket, letters))
		genl_fail("around a scope: %s", genl_sentence((void *)received) ?: "refused");
}

static void make_group(struct fuzz *fuzz)
{
	static const uint8_t zeros[PAXOS_CLUSTER_SIZE];
	struct nlattr *nest;

	begin(fuzz, 0, PAXOS_CMD_GROUP_ADD);
	mnl_attr_put(message, PAXOS_A_CLUSTER, PAXOS_CLUSTER_SIZE, zeros);
	mnl_attr_put(message, PAXOS_A_KEY, PAXOS_KEY_SIZE, zeros);
	mnl_attr_put_u8(message, PAXOS_A_SELF, 1);
	mnl_attr_put_u8(message, PAXOS_A_DURABILITY, PAXOS_NL_DURABILITY_MEMORY);
	nest = mnl_attr_nest_start(message, PAXOS_A_MEMBER);
	mnl_attr_put_u8(message, PAXOS_A_MEMBER_ID, 1);
	mnl_attr_put_u32(message, PAXOS_A_MEMBER_ADDRESS, htonl(INADDR_LOOPBACK));
	mnl_attr_put_u16(message, PAXOS_A_MEMBER_PORT, htons(6999));
	mnl_attr_nest_end(message, nest);
	must(fuzz, root, "");
	begin(fuzz, 0, PAXOS_CMD_START);
	mnl_attr_put_u64(message, PAXOS_A_INCARNATION, 1);
	mnl_attr_put_u64(message, PAXOS_A_LSN, 0);
	must(fuzz, root, "");
	begin(fuzz, 0, PAXOS_CMD_CAMPAIGN);
	must(fuzz, root, "");
	do
		timed(fuzz, PAXOS_KV_CMD_BARRIER, TIMEOUT_MS);
	while (ask(fuzz, root, "") == -ENOLINK);
	/* From level 4, for all operations of a transaction. */
	begin(fuzz, 0, PAXOS_CMD_RECONFIGURE);
	mnl_attr_put_u32(message, PAXOS_A_TIMEOUT, TIMEOUT_MS);
	mnl_attr_put_u8(message, PAXOS_A_LEVEL, batches ? 7 : 4);
	must(fuzz, root, "");
}

/* Keys in the scope, and on both sides of it. Returns the lease of the latter. */
static uint64_t plant(struct fuzz *fuzz)
{
	static const char *const keys[] = { "a", "ab", "b", "c", "ca", "d", "db" };
	struct nlattr *nest;
	uint64_t lease;
	unsigned int i;

	timed(fuzz, PAXOS_KV_CMD_GRANT, TIMEOUT_MS);
	mnl_attr_put_u64(message, PAXOS_KV_A_TTL, UINT32_MAX);
	must(fuzz, root, "");
	lease = numbers[PAXOS_KV_A_LEASE];
	for (i = 0; i < MNL_ARRAY_SIZE(keys); i++) {
		timed(fuzz, PAXOS_KV_CMD_TXN, TIMEOUT_MS);
		nest = mnl_attr_nest_start(message, PAXOS_KV_A_ITEM);
		mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_SECTION, PAXOS_KV_SECTION_THEN);
		mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_WHAT, PAXOS_KV_OPERATION_PUT);
		mnl_attr_put_str(message, PAXOS_KV_A_ITEM_KEY, keys[i]);
		mnl_attr_put_u64(message, PAXOS_KV_A_ITEM_NUMBER,
				 strchr("bc", *keys[i]) ? 0 : lease);
		mnl_attr_nest_end(message, nest);
		must(fuzz, root, "");
	}
	return lease;
}

static void put_prefix(const char *key, bool write, bool granted)
{
	struct nlattr *nest = mnl_attr_nest_start(message, PAXOS_KV_A_PREFIX);

	mnl_attr_put_str(message, PAXOS_KV_A_PREFIX_KEY, key);
	mnl_attr_put_u8(message, PAXOS_KV_A_PREFIX_WRITE, write);
	if (granted)
		mnl_attr_put_u32(message, PAXOS_KV_A_PREFIX_UID, 0);
	if (granted && write)
		mnl_attr_put_u64(message, PAXOS_KV_A_PREFIX_QUOTA, 64 << 10);
	mnl_attr_nest_end(message, nest);
}

static void be_capable(bool capable)
{
	struct __user_cap_header_struct header = { .version = _LINUX_CAPABILITY_VERSION_3 };
	struct __user_cap_data_struct sets[2];

	syscall(SYS_capget, &header, sets);
	sets[0].effective = capable ? sets[0].permitted : 0;
	if (syscall(SYS_capset, &header, sets))
		genl_fail("cannot change capabilities: %s", strerror(errno));
}

/* Its place in the family "paxos_kv". */
static unsigned int place_of(uint8_t cmd)
{
	unsigned int i = 0;

	while (families[1].commands[i].cmd != cmd)
		i++;
	return i;
}

/* Replaces @socket with one that keeps to the grant, although its holder is capable again. */
static void lend(struct fuzz *fuzz, struct mnl_socket **socket)
{
	mnl_socket_close(*socket);
	*socket = genl_open(&fuzz_ids[0]);
	begin(fuzz, 1, PAXOS_KV_CMD_LEND);
	must(fuzz, *socket, "");
	fuzz_answer(fuzz, (void *)received, 0, GROUPS,
		    families[1].first + place_of(PAXOS_KV_CMD_LEND));
	be_capable(true);
}

static void take_answers(struct fuzz *fuzz, struct mnl_socket *socket)
{
	const unsigned int batch = families[1].first + place_of(PAXOS_KV_CMD_TXNS);
	const struct nlmsghdr *answer;
	uint8_t cmd;
	int length;

	while ((length = recv(mnl_socket_get_fd(socket), received, sizeof(received),
			      MSG_DONTWAIT)) >= 0 || errno != EAGAIN)
		for (answer = (void *)received; mnl_nlmsg_ok(answer, length);
		     answer = mnl_nlmsg_next(answer, &length)) {
			check_pairs(answer, "bc");
			if (answer->nlmsg_type != fuzz_ids[1])
				continue;
			cmd = *(uint8_t *)mnl_nlmsg_get_payload(answer);
			/* The answer to a transaction would make it forget the last lease. */
			if (cmd == PAXOS_KV_CMD_TXNS) {
				__atomic_fetch_add(&fuzz->totals->ok[batch], 1, __ATOMIC_RELAXED);
				__atomic_fetch_add(&fuzz->totals->answers[batch], 1, __ATOMIC_RELAXED);
			} else if (cmd != PAXOS_KV_CMD_TXN) {
				fuzz_answer(fuzz, answer, 0, GROUPS, families[1].first);
			}
		}
}

/* End a batch with a transaction that the scope allows. */
static void end_batch(struct nlmsghdr *batch)
{
	struct nlattr *nest = mnl_attr_nest_start(batch, PAXOS_KV_A_ITEM);

	mnl_attr_put_u8(batch, PAXOS_KV_A_ITEM_SECTION, PAXOS_KV_SECTION_ELSE);
	mnl_attr_put_u8(batch, PAXOS_KV_A_ITEM_WHAT, PAXOS_KV_OPERATION_GET);
	mnl_attr_put_str(batch, PAXOS_KV_A_ITEM_KEY, "c");
	mnl_attr_nest_end(batch, nest);
}

/* A renewal in the leader's memory leaves no trace for check_outside(), so only its answer tells. */
static void try_to_keep(struct fuzz *fuzz, struct mnl_socket *socket, uint64_t lease)
{
	timed(fuzz, PAXOS_KV_CMD_KEEP, TIMEOUT_MS);
	mnl_attr_put_u64(message, PAXOS_KV_A_LEASE, lease);
	if (!ask(NULL, socket, "") && !numbers[PAXOS_KV_A_STATUS])
		genl_fail("a scope has kept the lease of another");
}

static void try_anything(struct fuzz *fuzz, struct mnl_socket *socket)
{
	unsigned int i;

	if (batches) {
		timed(fuzz, PAXOS_KV_CMD_TXNS, TIMEOUT_MS);
		end_batch(message);
		mnl_attr_put_u8(message, PAXOS_KV_A_NEXT, 1);
		end_batch(message);
		mnl_socket_sendto(socket, message, message->nlmsg_len);
	}
	for (i = 0; i < STEPS; i++) {
		fuzz->right = !one_in(fuzz, 4);
		fuzz->mistakes = fuzz_draw(fuzz, MISTAKES);
		fuzz->family = &families[!one_in(fuzz, 8)];
		fuzz->command = &fuzz->family->commands[one_in(fuzz, 2) ? 0 :
						fuzz_draw(fuzz, fuzz->family->count)];
		if (batches && fuzz->family != families && one_in(fuzz, 3))
			fuzz->command = &fuzz->family->commands[place_of(PAXOS_KV_CMD_TXNS)];
		/* It would soon be allowed nothing. */
		if (fuzz->family != families && fuzz->command->cmd == PAXOS_KV_CMD_NARROW &&
		    i < STEPS - 30)
			continue;
		fuzz_build(fuzz, 2);
		if (fuzz->family != families && fuzz->command->cmd == PAXOS_KV_CMD_TXNS &&
		    fuzz->message->nlmsg_len < 4096)
			end_batch(fuzz->message);
		if (fuzz->verbose)
			fuzz_print(fuzz, "scope");
		mnl_socket_sendto(socket, fuzz->message, fuzz->message->nlmsg_len);
		take_answers(fuzz, socket);
	}
}

static void check_outside(struct fuzz *fuzz, uint64_t lease, uint64_t planted)
{
	uint64_t last;

	timed(fuzz, PAXOS_KV_CMD_BARRIER, TIMEOUT_MS);
	must(fuzz, root, "");
	last = numbers[PAXOS_KV_A_REVISION];
	numbers[PAXOS_KV_A_REVISION] = planted + 1;
	while (numbers[PAXOS_KV_A_REVISION] <= last) {
		timed(fuzz, PAXOS_KV_CMD_WATCH, 1);
		mnl_attr_put_u64(message, PAXOS_KV_A_REVISION, numbers[PAXOS_KV_A_REVISION]);
		mnl_attr_put_u32(message, PAXOS_KV_A_SUB, numbers[PAXOS_KV_A_SUB]);
		mnl_attr_put_u8(message, PAXOS_KV_A_LARGE, 1);
		mnl_attr_put_u8(message, PAXOS_KV_A_LONG, 1);
		must(fuzz, root, "b");
		if (numbers[PAXOS_KV_A_REVISION] > planted + 1)
			__atomic_fetch_add(&fuzz->totals->scoped, 1, __ATOMIC_RELAXED);
	}
	begin(fuzz, 1, PAXOS_KV_CMD_LEASES);
	mnl_attr_put_u64(message, PAXOS_KV_A_LEASE, lease);
	mnl_attr_put_u8(message, PAXOS_KV_A_SHOW, PAXOS_KV_SHOW_KEYS);
	must(fuzz, root, "ad");
	/* At the level of batches, the leader renews all leases when its reign begins. */
	if (!batches && numbers[PAXOS_KV_A_RENEWED] != lease)
		genl_fail("a scope has renewed the lease of another");
	begin(fuzz, 1, PAXOS_KV_CMD_INFO);
	must(fuzz, root, "");
	if (numbers[PAXOS_KV_A_LIMIT] != 64 << 20 || !numbers[PAXOS_KV_A_LIVE] ||
	    numbers[PAXOS_KV_A_COMPACTED])
		genl_fail("a scope has changed the limit or the history");
}

void fuzz_scope(struct fuzz *fuzz)
{
	const bool granted = one_in(fuzz, 2);
	struct mnl_socket *socket;
	uint64_t lease, planted;

	batches = one_in(fuzz, 2);
	fuzz->host = 0;
	fuzz->group = GROUPS;
	root = genl_open(&fuzz_ids[0]);
	make_group(fuzz);
	lease = plant(fuzz);
	planted = numbers[PAXOS_KV_A_REVISION];
	begin(fuzz, 1, PAXOS_KV_CMD_LEASES);
	mnl_attr_put_u64(message, PAXOS_KV_A_LEASE, lease);
	must(fuzz, root, "");
	socket = genl_open(&fuzz_ids[0]);
	begin(fuzz, 1, granted ? PAXOS_KV_CMD_ACCESS_SET : PAXOS_KV_CMD_NARROW);
	put_prefix("b", true, granted);
	put_prefix("c", false, granted);
	if (!granted)
		mnl_attr_put_u32(message, PAXOS_KV_A_RIGHTS,
				 fuzz_draw(fuzz, PAXOS_KV_RIGHTS_ALL) & ~PAXOS_KV_RIGHT_COMPACT);
	must(fuzz, socket, "");
	be_capable(!granted);
	if (granted && one_in(fuzz, 2))
		lend(fuzz, &socket);
	try_to_keep(fuzz, socket, lease);
	try_anything(fuzz, socket);
	be_capable(true);
	check_outside(fuzz, lease, planted);
	take_answers(fuzz, socket);
	/* Whatever it has left waiting goes with the group, or with the socket. */
	if (one_in(fuzz, 2))
		mnl_socket_close(socket);
	begin(fuzz, 0, PAXOS_CMD_GROUP_DEL);
	must(fuzz, root, "");
}
