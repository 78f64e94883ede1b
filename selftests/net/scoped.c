// SPDX-License-Identifier: GPL-2.0
/*
 * Tries what a scope allows and what it must not, in group 1. Each case ends with status 1
 * and its line if the kernel answers otherwise.
 *
 * usage: scoped commands|keys|leases|again|notices|port|batch	as root
 *        scoped refusals	as root; uids 1001 and 1003 have grants, but not for secret*
 *        scoped reload COMMAND	as root; COMMAND loads paxos_kv anew; uid 1001 is granted app/
 *        scoped callers|lent	as root; uid 1001 is granted app/, and 1002 is not
 *        scoped greedy		as a user who is granted app/; then it waits for a signal
 *        scoped reader		as a user who may only read app/
 *        scoped ahead|line|share|crowd|batches COMMAND
 *				as root; group 3000 is granted big/, and small/ with 16K.
 *				Nothing commits until COMMAND has run
 *        scoped revoked|deleted COMMAND	likewise; it ends the grants, or the group
 */

#include <errno.h>
#include <grp.h>
#include <sched.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/wait.h>
#include <linux/paxos_kv.h>
#include "genl.h"

#define TIMEOUT_MS	120000
#define IF		PAXOS_KV_SECTION_IF
#define THEN		PAXOS_KV_SECTION_THEN
#define ELSE		PAXOS_KV_SECTION_ELSE

#define CHECK(truth) ((truth) ? (void)0 : genl_fail("line %d: not %s: error %d, '%s', keys '%s'", \
						   __LINE__, #truth, got.error, got.text, got.keys))
#define U8(type, number)	mnl_attr_put_u8(message, PAXOS_KV_A_##type, number)
#define U32(type, number)	mnl_attr_put_u32(message, PAXOS_KV_A_##type, number)
#define U64(type, number)	mnl_attr_put_u64(message, PAXOS_KV_A_##type, number)
#define STR(type, text)		mnl_attr_put_str(message, PAXOS_KV_A_##type, text)
#define BEGIN(cmd)		begin(kv, PAXOS_KV_CMD_##cmd, NLM_F_ACK)
#define TIMED(cmd)		(BEGIN(cmd), U32(TIMEOUT, TIMEOUT_MS))
#define DUMP(cmd)		begin(kv, PAXOS_KV_CMD_##cmd, NLM_F_DUMP)
#define DO(what, key, value, number) item(THEN, 0, PAXOS_KV_OPERATION_##what, key, value, number)
#define ON(target, key, value, number) \
	item(IF, PAXOS_KV_TARGET_##target, PAXOS_KV_RELATION_EQUAL, key, value, number)
/* A transaction, of the items that the arguments add. */
#define TXN(socket, ...)	(TIMED(TXN), __VA_ARGS__, ask(socket))
#define TXNS(socket, ...)	(TIMED(TXNS), __VA_ARGS__, ask(socket))
#define NEXT			U8(NEXT, 1)
#define GET(socket, ...)	(BEGIN(GET), __VA_ARGS__, ask(socket))

static uint16_t kv, paxos;
static struct mnl_socket *root;
static uint64_t buffer[GENL_MESSAGE_MAX / 8], answers[GENL_MESSAGE_MAX / 8];
static struct nlmsghdr *message;

/* Of the last request. @keys: each followed by a blank; @numbers: the last of each attribute */
static struct {
	int error;
	unsigned int count;
	char text[200], keys[200];
	uint64_t numbers[PAXOS_KV_A_MAX + 1];
} got;

static void begin(uint16_t family, uint8_t cmd, uint16_t flags)
{
	message = genl_request(buffer, family, cmd, flags, 1);
	mnl_attr_put_u32(message, family == kv ? PAXOS_KV_A_GROUP : PAXOS_A_GROUP, 1);
}

static void item(uint8_t section, uint8_t target, uint8_t what, const char *key,
		 const char *value, uint64_t number)
{
	struct nlattr *nest = mnl_attr_nest_start(message, PAXOS_KV_A_ITEM);

	U8(ITEM_SECTION, section);
	U8(ITEM_TARGET, target);
	U8(ITEM_WHAT, what);
	STR(ITEM_KEY, key);
	STR(ITEM_VALUE, value);
	U64(ITEM_NUMBER, number);
	mnl_attr_nest_end(message, nest);
}

static void prefix(const char *key, bool write, bool exact)
{
	struct nlattr *nest = mnl_attr_nest_start(message, PAXOS_KV_A_PREFIX);

	STR(PREFIX_KEY, key);
	U8(PREFIX_WRITE, write);
	U8(PREFIX_EXACT, exact);
	mnl_attr_nest_end(message, nest);
}

static void take(const struct nlmsghdr *answer)
{
	const struct nlattr *attr, *key;
	unsigned int type;

	got.count++;
	mnl_attr_for_each(attr, answer, GENL_HDRLEN) {
		type = mnl_attr_get_type(attr);
		key = mnl_attr_get_payload(attr);
		if (answer->nlmsg_type == kv && type == PAXOS_KV_A_PAIR)
			snprintf(got.keys + strlen(got.keys), sizeof(got.keys) - strlen(got.keys),
				 "%.*s ", mnl_attr_get_payload_len(key),
				 (char *)mnl_attr_get_payload(key));
		else if (type <= PAXOS_KV_A_MAX && mnl_attr_get_payload_len(attr) == 8)
			got.numbers[type] = mnl_attr_get_u64(attr);
		else if (type <= PAXOS_KV_A_MAX && mnl_attr_get_payload_len(attr) == 1)
			got.numbers[type] = mnl_attr_get_u8(attr);
	}
}

static void post(struct mnl_socket *socket)
{
	CHECK(mnl_socket_sendto(socket, message, message->nlmsg_len) > 0);
}

/* Read up to the next ACK, error or end of a dump. */
static int await(struct mnl_socket *socket)
{
	const struct nlmsghdr *answer;
	int length;

	memset(&got, 0, sizeof(got));
	for (;;) {
		length = mnl_socket_recvfrom(socket, answers, sizeof(answers));
		CHECK(length > 0);
		for (answer = (void *)answers; mnl_nlmsg_ok(answer, length);
		     answer = mnl_nlmsg_next(answer, &length)) {
			if (answer->nlmsg_type >= NLMSG_MIN_TYPE) {
				take(answer);
				continue;
			}
			snprintf(got.text, sizeof(got.text), "%s", genl_sentence(answer) ?: "");
			got.error = genl_error(answer);
			return got.error;
		}
	}
}

static int ask(struct mnl_socket *socket)
{
	post(socket);
	return await(socket);
}

static bool is_silent(struct mnl_socket *socket)
{
	return recv(mnl_socket_get_fd(socket), answers, sizeof(answers), MSG_DONTWAIT) < 0 &&
	       errno == EAGAIN;
}

static uint64_t status(void)
{
	CHECK(!got.error && got.numbers[PAXOS_KV_A_OUTCOME] == PAXOS_NL_OUTCOME_CHOSEN);
	return got.numbers[PAXOS_KV_A_STATUS];
}

static uint64_t put(struct mnl_socket *socket, const char *key, uint64_t lease)
{
	TXN(socket, DO(PUT, key, "value", lease));
	return status();
}

static uint64_t grant(struct mnl_socket *socket, uint64_t id)
{
	TIMED(GRANT);
	U64(TTL, 3600000);
	if (id)
		U64(LEASE, id);
	return ask(socket) ? 0 : got.numbers[PAXOS_KV_A_LEASE];
}

static uint64_t on_lease(struct mnl_socket *socket, uint8_t cmd, uint64_t lease)
{
	begin(kv, cmd, NLM_F_ACK);
	U32(TIMEOUT, TIMEOUT_MS);
	U64(LEASE, lease);
	ask(socket);
	return status();
}

static int show(struct mnl_socket *socket, uint64_t lease)
{
	BEGIN(LEASES);
	U64(LEASE, lease);
	U8(SHOW, PAXOS_KV_SHOW_KEYS);
	return ask(socket);
}

static struct mnl_socket *plain(void)
{
	return genl_open_family(PAXOS_KV_GENL_NAME, &kv);
}

/* It may write below @own and the key "flag", and read below pub/. */
static struct mnl_socket *narrow(struct mnl_socket *socket, const char *own, uint32_t rights)
{
	BEGIN(NARROW);
	prefix(own, true, false);
	prefix("pub/", false, false);
	prefix("flag", true, true);
	U32(RIGHTS, rights);
	CHECK(!ask(socket));
	return socket;
}

static void become(uid_t uid)
{
	CHECK(!setgroups(0, NULL) && !setresgid(uid, uid, uid) && !setresuid(uid, uid, uid));
}

/* --- Every command --- */

static uint64_t own_lease, own_revision;

static void timed(void)
{
	U32(TIMEOUT, TIMEOUT_MS);
}

static void a_put(void)
{
	timed();
	DO(PUT, "app/a", "value", 0);
}

static void a_ttl(void)
{
	timed();
	U64(TTL, 3600000);
}

static void a_lease(void)
{
	timed();
	U64(LEASE, own_lease);
}

static void a_revision(void)
{
	timed();
	U64(REVISION, own_revision);
}

static void a_key(void)
{
	STR(KEY, "app/");
}

static void a_watch(void)
{
	a_revision();
	a_key();
}

static void a_place(void)
{
	U64(REVISION, own_revision);
	U32(SUB, 0);
}

static void a_look(void)
{
	if (!(message->nlmsg_flags & NLM_F_DUMP))
		U64(LEASE, own_lease);
}

static void a_scope(void)
{
	prefix("app/", true, false);
}

/* What a narrowed socket may send. @fill: what the command needs besides the group */
static const struct rule {
	const uint16_t *family;
	uint8_t cmd;
	bool allowed;
	void (*fill)(void);
} rules[] = {
	{ &paxos, PAXOS_CMD_GROUP_ADD, false, NULL },
	{ &paxos, PAXOS_CMD_GROUP_SET, false, NULL },
	{ &paxos, PAXOS_CMD_GROUP_DEL, false, NULL },
	{ &paxos, PAXOS_CMD_GROUP_GET, true, NULL },
	{ &paxos, PAXOS_CMD_PROPOSE, false, NULL },
	{ &paxos, PAXOS_CMD_READ, false, NULL },
	{ &paxos, PAXOS_CMD_LOG_GET, false, NULL },
	{ &paxos, PAXOS_CMD_CAMPAIGN, false, NULL },
	{ &paxos, PAXOS_CMD_STATS_GET, true, NULL },
	{ &paxos, PAXOS_CMD_ATTACH, false, NULL },
	{ &paxos, PAXOS_CMD_RESTORE, false, NULL },
	{ &paxos, PAXOS_CMD_START, false, NULL },
	{ &paxos, PAXOS_CMD_PULL, false, NULL },
	{ &paxos, PAXOS_CMD_PEER_SET, false, NULL },
	{ &paxos, PAXOS_CMD_RESIGN, false, NULL },
	{ &paxos, PAXOS_CMD_TRANSFER, false, NULL },
	{ &paxos, PAXOS_CMD_LEARN, false, NULL },
	{ &paxos, PAXOS_CMD_RECONFIGURE, false, NULL },
	{ &paxos, PAXOS_CMD_CHECKPOINT_GET, false, NULL },
	{ &paxos, PAXOS_CMD_SPACE_SET, false, NULL },
	{ &paxos, PAXOS_CMD_CONSUMER_GET, false, NULL },
	{ &paxos, PAXOS_CMD_CONSUMER_FEED, false, NULL },
	{ &paxos, PAXOS_CMD_SNAPSHOT_BEGIN, false, NULL },
	{ &paxos, PAXOS_CMD_SNAPSHOT_PULL, false, NULL },
	{ &paxos, PAXOS_CMD_SNAPSHOT_END, false, NULL },
	{ &paxos, PAXOS_CMD_LINKS_SET, false, NULL },
	{ &kv, PAXOS_KV_CMD_TXN, true, a_put },
	{ &kv, PAXOS_KV_CMD_GRANT, true, a_ttl },
	{ &kv, PAXOS_KV_CMD_KEEP, true, a_lease },
	{ &kv, PAXOS_KV_CMD_REVOKE, true, a_lease },
	{ &kv, PAXOS_KV_CMD_COMPACT, false, a_revision },
	{ &kv, PAXOS_KV_CMD_LIMIT, false, NULL },
	{ &kv, PAXOS_KV_CMD_BARRIER, true, timed },
	{ &kv, PAXOS_KV_CMD_GET, true, a_key },
	{ &kv, PAXOS_KV_CMD_WATCH, true, a_watch },
	{ &kv, PAXOS_KV_CMD_INFO, true, NULL },
	{ &kv, PAXOS_KV_CMD_LEASES, true, a_look },
	{ &kv, PAXOS_KV_CMD_HISTORY, false, NULL },
	{ &kv, PAXOS_KV_CMD_FENCE_KEEP, false, NULL },
	{ &kv, PAXOS_KV_CMD_FENCE_ARM, false, NULL },
	{ &kv, PAXOS_KV_CMD_FENCE_WATCHDOG, false, NULL },
	{ &kv, PAXOS_KV_CMD_FENCE_GET, false, NULL },
	{ &kv, PAXOS_KV_CMD_VALUE, true, a_place },
	{ &kv, PAXOS_KV_CMD_NARROW, true, a_scope },
	{ &kv, PAXOS_KV_CMD_ACCESS_SET, false, NULL },
	{ &kv, PAXOS_KV_CMD_ACCESS_GET, false, NULL },
	{ &kv, PAXOS_KV_CMD_USAGE, false, NULL },
	{ &kv, PAXOS_KV_CMD_QUOTA, false, NULL },
	{ &kv, PAXOS_KV_CMD_LEND, false, NULL },
	{ &kv, PAXOS_KV_CMD_TXNS, true, a_put },
};

/* Of a family: its nests in CTRL_ATTR_OPS or CTRL_ATTR_MCAST_GROUPS. */
static const struct nlattr *family_has(const char *name, uint16_t type)
{
	static uint64_t answer[GENL_MESSAGE_MAX / 8];
	const struct nlattr *attr;

	message = genl_request(buffer, GENL_ID_CTRL, CTRL_CMD_GETFAMILY, 0, 1);
	mnl_attr_put_strz(message, CTRL_ATTR_FAMILY_NAME, name);
	post(root);
	CHECK(mnl_socket_recvfrom(root, answer, sizeof(answer)) > 0);
	mnl_attr_for_each(attr, (struct nlmsghdr *)answer, GENL_HDRLEN)
		if (mnl_attr_get_type(attr) == type)
			return attr;
	genl_fail("the family %s has no attribute %u", name, type);
}

static const struct nlattr *part(const struct nlattr *nest, uint16_t type)
{
	const struct nlattr *attr;

	mnl_attr_for_each_nested(attr, nest)
		if (mnl_attr_get_type(attr) == type)
			return attr;
	genl_fail("a nest has no attribute %u", type);
}

/* The socket is a user's. What it may do is not tried, and its refusals have other words. */
static bool is_lent;

static void try_rule(struct mnl_socket *socket, const struct rule *rule, uint16_t flags)
{
	if (is_lent && rule->allowed)
		return;
	if (rule->fill == a_lease || rule->fill == a_look)
		own_lease = grant(socket, 0);
	begin(*rule->family, rule->cmd, flags);
	/* That dump is of all groups. */
	if (rule->family == &paxos && rule->cmd == PAXOS_CMD_GROUP_GET && flags == NLM_F_DUMP)
		message->nlmsg_len = NLMSG_LENGTH(GENL_HDRLEN);
	if (rule->fill)
		rule->fill();
	if (ask(socket) != (rule->allowed ? 0 : -EPERM) ||
	    (!rule->allowed && (got.count || (!getuid() && !is_lent && flags == NLM_F_ACK &&
					      !strstr(got.text, "narrowed")))))
		genl_fail("command %u of %s, flags %#x, as uid %u: error %d, '%s'", rule->cmd,
			  rule->family == &kv ? "paxos_kv" : "paxos", flags, getuid(), got.error,
			  got.text);
}

/* The kernel says which commands there are. Returns how many. */
static unsigned int try_family(struct mnl_socket *socket, const char *name, const uint16_t *family)
{
	const struct nlattr *all = family_has(name, CTRL_ATTR_OPS), *one;
	const struct rule *rule, *end = rules + MNL_ARRAY_SIZE(rules);
	uint32_t cmd, ways;
	unsigned int n = 0;

	mnl_attr_for_each_nested(one, all) {
		cmd = mnl_attr_get_u32(part(one, CTRL_ATTR_OP_ID));
		ways = mnl_attr_get_u32(part(one, CTRL_ATTR_OP_FLAGS));
		for (rule = rules; rule < end && (rule->family != family || rule->cmd != cmd);)
			rule++;
		if (rule == end)
			genl_fail("command %u of %s is not in rules[]: decide whether a scope may send it",
				  cmd, name);
		if (ways & GENL_CMD_CAP_DO)
			try_rule(socket, rule, NLM_F_ACK);
		if (ways & GENL_CMD_CAP_DUMP)
			try_rule(socket, rule, NLM_F_DUMP);
		n++;
	}
	return n;
}

static void commands(void)
{
	struct mnl_socket *socket = narrow(plain(), "app/", 0);
	unsigned int round;

	CHECK(!put(root, "app/a", 0));
	own_revision = got.numbers[PAXOS_KV_A_REVISION];
	for (round = 0; round < 2; round++) {
		CHECK(try_family(socket, PAXOS_GENL_NAME, &paxos) +
		      try_family(socket, PAXOS_KV_GENL_NAME, &kv) == MNL_ARRAY_SIZE(rules));
		if (!round)
			become(65534);
	}
}

/* --- Ways around a prefix --- */

static void reads(struct mnl_socket *socket, uint64_t secret)
{
	CHECK(!GET(socket, STR(KEY, "app/")) && !strcmp(got.keys, "app/a "));
	CHECK(!GET(socket, STR(KEY, "pub/"), STR(END, "pub0")) && !strcmp(got.keys, "pub/p "));
	CHECK(!GET(socket, STR(KEY, "flag"), U8(EXACT, 1)));
	CHECK(GET(socket, STR(KEY, "flag")) == -EPERM);
	CHECK(GET(socket, U8(TOTAL, 1)) == -EPERM);
	CHECK(GET(socket, STR(KEY, "app")) == -EPERM);
	CHECK(GET(socket, STR(KEY, "\033[2J\n"), U8(EXACT, 1)) == -EPERM &&
	      strstr(got.text, "may not read \"?[2J?\""));
	CHECK(GET(socket, STR(KEY, "secret"), timed()) == -EPERM);
	CHECK(GET(socket, STR(KEY, "app/"), STR(KEY, "secret")) == -EPERM);
	CHECK(GET(socket, STR(KEY, "app/"), STR(END, "")) == -EPERM);
	CHECK(GET(socket, STR(KEY, "app/"), STR(END, "app00"), U8(SHOW, 2)) == -EPERM);
	CHECK(GET(socket, STR(KEY, "app/"), STR(END, "pub0")) == -EPERM);
	CHECK(GET(socket, STR(KEY, "app/"), STR(AFTER, "pub/")) == -EINVAL);
	CHECK(GET(socket, STR(KEY, "app/"), STR(END, "app0"), STR(AFTER, "a")) == -EINVAL);
	CHECK(!GET(socket, STR(KEY, "app/"), STR(END, "app0"), STR(AFTER, "app/z"), U8(TOTAL, 1)) &&
	      !*got.keys && !got.numbers[PAXOS_KV_A_COUNT]);
	CHECK(!GET(socket, STR(KEY, "app/"), U8(OLDEST, 1), STR(UNLESS, "pub/")));
	CHECK(GET(socket, STR(KEY, "app/"), U8(OLDEST, 1), STR(UNLESS, "secret")) == -EPERM);
	CHECK((DUMP(GET), STR(KEY, "app"), ask(socket)) == -EPERM && !got.count);
	CHECK((TIMED(WATCH), U64(REVISION, secret), ask(socket)) == -EPERM);
	CHECK((TIMED(WATCH), STR(KEY, "app/"), STR(END, "t"), U8(BEFORE, 1), ask(socket)) == -EPERM);
	CHECK((BEGIN(VALUE), U64(REVISION, secret), U32(SUB, 0), ask(socket)) == -EPERM);
	CHECK((BEGIN(VALUE), U64(REVISION, secret), U32(SUB, 0), U32(OFFSET, 99),
	       ask(socket)) == -EPERM && !strstr(got.text, "secret"));
	CHECK(GET(socket, STR(KEY, "app/"), U32(GROUP, 2)) == -EPERM);
}

static void large_put(const char *key)
{
	static const char piece[30000];

	U8(LARGE, 1);
	U8(BULK, 1);
	DO(PUT, key, "", 0);
	mnl_attr_put(message, PAXOS_KV_A_DATA, sizeof(piece), piece);
	mnl_attr_put(message, PAXOS_KV_A_DATA, sizeof(piece), piece);
}

static void writes(struct mnl_socket *socket)
{
	CHECK(!put(socket, "app/b", 0) && !put(socket, "flag", 0));
	CHECK(TXN(socket, DO(PUT, "pub/p", "", 0)) == -EPERM);
	CHECK(TXN(socket, DO(PUT, "flagpole", "", 0)) == -EPERM);
	CHECK(TXN(socket, DO(PUT_VALUE, "pub/p", "", 0)) == -EPERM);
	CHECK(TXN(socket, DO(PUT_LEASE, "pub/p", "", 0)) == -EPERM);
	CHECK(TXN(socket, DO(TOUCH, "pub/p", "", 0)) == -EPERM);
	CHECK(TXN(socket, DO(DELETE, "secret", "", 0)) == -EPERM);
	CHECK(TXN(socket, DO(DELETE_PREFIX, "app", "", 0)) == -EPERM);
	CHECK(TXN(socket, DO(DELETE_RANGE, "app/", "", 0)) == -EPERM);
	CHECK(TXN(socket, DO(GET, "secret", "", 0)) == -EPERM);
	CHECK(TXN(socket, DO(GET_PREFIX, "", "", 0)) == -EPERM);
	CHECK(TXN(socket, DO(GET_RANGE, "pub/", "t", 0)) == -EPERM);
	CHECK(TXN(socket, item(ELSE, 0, PAXOS_KV_OPERATION_PUT, "secret", "", 0)) == -EPERM);
	CHECK(TXN(socket, ON(VALUE, "secret", "guess", 0)) == -EPERM);
	CHECK(TXN(socket, ON(RANGE_VERSION, "app/", "t", 0)) == -EPERM);
	CHECK(!TXN(socket, ON(RANGE_VALUE, "app/", "app0guess", 4)));
	CHECK(TXN(socket, ON(RANGE_VALUE, "app/", "app0guess", 5)) == -EPERM);
	CHECK(TXN(socket, DO(REQUIRE, "", "", 1),
		  item(THEN, PAXOS_KV_TARGET_MOD, PAXOS_KV_RELATION_EQUAL, "secret", "", 0)) == -EPERM);
	/* DATA continues the end of a range, after the item itself has passed. */
	CHECK(!TXN(socket, DO(GET_RANGE, "app/", "app0", 0)));
	CHECK(TXN(socket, DO(DELETE_RANGE, "app/", "app0", 0), STR(DATA, "z")) == -EPERM);
	CHECK(!TXN(socket, large_put("app/large")) && !status());
	CHECK(TXN(socket, large_put("app/large"), DO(DELETE, "secret", "", 0)) == -EPERM);
	/* The digits must not replace a part of the prefix. */
	CHECK(!TXN(socket, DO(NUMBERED, "pub/p", "", 0), DO(PUT, "app/##########", "", 0)));
	CHECK(TXN(socket, DO(NUMBERED, "pub/p", "", 1), DO(PUT, "app/##########", "", 0)) == -EPERM);
	CHECK(TXN(socket, DO(NUMBERED, "secret", "", 0), DO(PUT, "app/##########", "", 0)) == -EPERM);
	CHECK(TXN(socket, DO(NOTIFY, "secret", "", 0), DO(PUT, "app/n", "", 1)) == -EPERM);
	CHECK(TXN(socket, U8(LARGE, 1)) == -EPERM);
	CHECK(TXN(socket, U8(RESERVE, PAXOS_KV_RESERVE_PLACES), DO(PUT, "app/b", "", 0)) == -EPERM);
}

static void keys(void)
{
	struct mnl_socket *socket = narrow(plain(), "app/", 0);
	uint64_t secret;

	CHECK(!put(root, "app/a", 0) && !put(root, "app0", 0) && !put(root, "pub/p", 0));
	CHECK(!put(root, "secret", 0));
	secret = got.numbers[PAXOS_KV_A_REVISION];
	reads(socket, secret);
	writes(socket);
	CHECK(!TXN(socket, DO(DELETE_RANGE, "app/", "app0", 0), DO(DELETE, "flag", "", 0)));
	CHECK(!GET(root, U8(SHOW, 1)) && !strcmp(got.keys, "app0 pub/p secret "));

	socket = narrow(plain(), "app/", PAXOS_KV_RIGHTS_ALL);
	CHECK(!TXN(socket, U8(RESERVE, PAXOS_KV_RESERVE_HALF), DO(PUT, "app/b", "", 0)));
	CHECK(TXN(socket, U8(RESERVE, PAXOS_KV_RESERVE_ALL), DO(PUT, "app/b", "", 0)) == -EPERM);
	CHECK((TIMED(BARRIER), U8(RESERVE, PAXOS_KV_RESERVE_ALL), ask(socket)) == -EPERM);
	CHECK(!(TIMED(COMPACT), U64(REVISION, secret), ask(socket)) && !status());
	CHECK((TIMED(LIMIT), U64(LIMIT, 1), ask(socket)) == -EPERM);
}

/* --- Leases --- */

static bool is_hidden(struct mnl_socket *socket, uint64_t lease)
{
	uint64_t remaining;

	/* Once it has aged this much, a renewal of any kind shows. */
	while (CHECK(!show(root, lease)),
	       got.numbers[PAXOS_KV_A_REMAINING] > got.numbers[PAXOS_KV_A_TTL] - 300)
		usleep(100000);
	remaining = got.numbers[PAXOS_KV_A_REMAINING];
	return show(socket, lease) == -EKEYEXPIRED &&
	       put(socket, "app/on", lease) == PAXOS_KV_STATUS_NO_LEASE &&
	       on_lease(socket, PAXOS_KV_CMD_KEEP, lease) == PAXOS_KV_STATUS_NO_LEASE &&
	       on_lease(socket, PAXOS_KV_CMD_REVOKE, lease) == PAXOS_KV_STATUS_NO_LEASE &&
	       !show(root, lease) && got.numbers[PAXOS_KV_A_REMAINING] <= remaining;
}

static void leases(void)
{
	const uint64_t id = PAXOS_KV_LEASE_CHOSEN | 7;
	struct mnl_socket *socket = narrow(plain(), "app/", 0), *other = narrow(plain(), "other/", 0);
	struct mnl_socket *mighty = narrow(plain(), "app/", PAXOS_KV_RIGHTS_ALL);
	uint64_t lease = grant(root, 0), own;
	char key[64];

	CHECK(is_hidden(socket, lease) && is_hidden(mighty, lease));
	CHECK(!put(root, "lock/door/x1", lease) && is_hidden(mighty, lease));
	lease = grant(other, 0);
	CHECK(is_hidden(socket, lease) && !put(other, "other/a", lease) && is_hidden(socket, lease));
	CHECK(!(DUMP(LEASES), ask(other)) && got.count == 1 && got.numbers[PAXOS_KV_A_LEASE] == lease);

	/* A lease from before the narrowing, or from another host, is known by its oldest key. */
	own = grant(root, 0);
	CHECK(!put(root, "app/session", own) && !put(root, "secret", own));
	CHECK(!on_lease(socket, PAXOS_KV_CMD_KEEP, own) && !put(socket, "app/more", own));
	CHECK(!show(socket, own) && !strcmp(got.keys, "app/session app/more "));
	snprintf(key, sizeof(key), "dlm/fence/%llu", (unsigned long long)own);
	CHECK(!put(root, key, 0) && is_hidden(mighty, own));
	CHECK(!TXN(root, DO(DELETE, key, "", 0)) && !on_lease(socket, PAXOS_KV_CMD_REVOKE, own));

	lease = grant(root, 0);
	CHECK(!put(root, "pub/service", lease) && is_hidden(socket, lease));
	CHECK(!put(mighty, "app/follows", lease));
	CHECK(on_lease(mighty, PAXOS_KV_CMD_REVOKE, lease) == PAXOS_KV_STATUS_NO_LEASE);

	CHECK(!grant(socket, id) && got.error == -EPERM);
	CHECK(grant(root, id) == id && is_hidden(socket, id));
	CHECK(!on_lease(mighty, PAXOS_KV_CMD_KEEP, id));
	CHECK(!put(root, "other/chosen", id) && is_hidden(mighty, id));
}

/* --- The socket --- */

static void again(void)
{
	struct mnl_socket *socket = narrow(plain(), "app/", PAXOS_KV_RIGHT_RESERVE);

	CHECK((BEGIN(NARROW), prefix("d", true, false), ask(root)) == -EINVAL);
	CHECK((BEGIN(NARROW), prefix("app", false, false), ask(socket)) == -EPERM);
	CHECK((BEGIN(NARROW), prefix("pub/", true, false), ask(socket)) == -EPERM);
	CHECK((BEGIN(NARROW), prefix("flag", false, false), ask(socket)) == -EPERM);
	CHECK((BEGIN(NARROW), U32(RIGHTS, PAXOS_KV_RIGHT_COMPACT), ask(socket)) == -EPERM);
	CHECK((BEGIN(NARROW), U32(GROUP, 2), ask(socket)) == -EPERM);
	/* A watch from before sees nothing after. */
	CHECK(!put(socket, "app/a", 0));
	TIMED(WATCH);
	STR(KEY, "app/");
	U64(REVISION, got.numbers[PAXOS_KV_A_REVISION] + 1);
	post(socket);
	CHECK(!(BEGIN(NARROW), prefix("app/in/", false, false), ask(socket)));
	CHECK(!put(root, "app/a", 0) && !await(socket) && got.count == 1 && !*got.keys);
	CHECK(!GET(socket, STR(KEY, "app/in/")) && GET(socket, STR(KEY, "app/")) == -EPERM);
	CHECK(TXN(socket, DO(GET, "app/in/a", "", 0)) == -EPERM && !grant(socket, 0));
	become(65534);
	CHECK((BEGIN(NARROW), ask(root)) == -EPERM);
}

static void join_log(struct mnl_socket *socket)
{
	const struct nlattr *all = family_has(PAXOS_GENL_NAME, CTRL_ATTR_MCAST_GROUPS), *one;
	int id = 0;

	mnl_attr_for_each_nested(one, all)
		if (!strcmp(mnl_attr_get_str(part(one, CTRL_ATTR_MCAST_GRP_NAME)), PAXOS_MCGRP_LOG))
			id = mnl_attr_get_u32(part(one, CTRL_ATTR_MCAST_GRP_ID));
	CHECK(!mnl_socket_setsockopt(socket, NETLINK_ADD_MEMBERSHIP, &id, sizeof(id)));
}

static void notices(void)
{
	struct mnl_socket *before = plain(), *after = narrow(plain(), "app/", 0), *control = plain();
	unsigned int i;
	int none = 0;

	join_log(before);
	narrow(before, "app/", 0);
	CHECK(setsockopt(mnl_socket_get_fd(after), SOL_SOCKET, SO_DETACH_FILTER, &none,
			 sizeof(none)) && errno == EPERM);
	join_log(after);
	join_log(control);
	/* When the second notice comes, the first has been to every listener. */
	for (i = 0; i < 2; i++)
		CHECK(!put(root, "secret", 0) &&
		      mnl_socket_recvfrom(control, answers, sizeof(answers)) > 0);
	CHECK(is_silent(before) && is_silent(after));
}

static struct mnl_socket *succeed(struct mnl_socket *socket)
{
	const unsigned int port = mnl_socket_get_portid(socket);

	mnl_socket_close(socket);
	socket = mnl_socket_open(NETLINK_GENERIC);
	CHECK(socket && !mnl_socket_bind(socket, 0, port));
	return socket;
}

/* Whoever takes the port id of a closed socket gets neither its answers nor its scope. */
static void port(void)
{
	struct mnl_socket *socket = plain();

	CHECK(!put(root, "secret", 0));
	TIMED(WATCH);
	U64(REVISION, got.numbers[PAXOS_KV_A_REVISION] + 1);
	post(socket);
	socket = succeed(socket);
	CHECK(!put(root, "secret", 0) && !put(root, "secret", 0) && is_silent(socket));
	narrow(socket, "app/", 0);
	become(65534);
	CHECK(!GET(socket, STR(KEY, "app/")));
	socket = succeed(socket);
	CHECK(GET(socket, STR(KEY, "app/")) == -EPERM);
}

static struct mnl_socket *lent_by(uid_t uid)
{
	struct mnl_socket *socket;

	CHECK(!seteuid(uid));
	socket = plain();
	CHECK(!(BEGIN(LEND), ask(socket)) && !seteuid(0));
	return socket;
}

static void reload(const char *command)
{
	struct mnl_socket *socket = narrow(plain(), "app/", 0), *lent = lent_by(1001);

	CHECK(!system(command) && !genl_family(root, PAXOS_KV_GENL_NAME, &kv));
	CHECK(!(BEGIN(INFO), ask(root)));
	CHECK((BEGIN(INFO), ask(socket)) == -EBADFD);
	CHECK((BEGIN(NARROW), ask(socket)) == -EBADFD);
	CHECK((begin(paxos, PAXOS_CMD_CAMPAIGN, NLM_F_ACK), ask(socket)) == -EPERM);
	/* A lent socket works again once the agent has brought the grants. */
	while (GET(lent, STR(KEY, "app/")) == -EPERM)
		usleep(10000);
	CHECK(got.error != -EBADFD && GET(lent, STR(KEY, "secret")) == -EPERM);
	CHECK((begin(paxos, PAXOS_CMD_CAMPAIGN, NLM_F_ACK), ask(lent)) == -EPERM);
}

/* --- Grants --- */

static struct mnl_socket *opened_by(uid_t uid)
{
	struct mnl_socket *socket;

	CHECK(!seteuid(uid));
	socket = plain();
	CHECK(!seteuid(0));
	return socket;
}

/* With write(), as a setuid program would on a descriptor that it was given. */
static int read_as(uid_t uid, struct mnl_socket *socket, const char *key)
{
	BEGIN(GET);
	STR(KEY, key);
	CHECK(!seteuid(uid) && write(mnl_socket_get_fd(socket), message, message->nlmsg_len) > 0 &&
	      !seteuid(0));
	return await(socket);
}

static void callers(void)
{
	CHECK(!read_as(1001, opened_by(1001), "app/") && !read_as(1001, root, "app/"));
	CHECK(read_as(1001, root, "secret") == -EPERM);
	CHECK(read_as(1002, opened_by(1001), "app/") == -EPERM);
	CHECK(read_as(1001, opened_by(1002), "app/") == -EPERM);
	CHECK(read_as(0, opened_by(1002), "app/") == -EPERM);
	CHECK(!read_as(0, opened_by(1001), "app/") && read_as(0, opened_by(1001), "secret") == -EPERM);
}

/* Root sends with an address, so Linux does not look at the opener's capabilities. */
static void lent(void)
{
	struct mnl_socket *socket = lent_by(1001);

	CHECK(!GET(socket, STR(KEY, "app/")) && GET(socket, STR(KEY, "secret")) == -EPERM);
	CHECK(!read_as(1002, socket, "app/") && read_as(1002, socket, "lock/jobs") == -EPERM);
	CHECK((BEGIN(NARROW), prefix("secret", false, false), ask(socket)) == -EPERM);
	is_lent = true;
	own_revision = 1;
	CHECK(try_family(socket, PAXOS_GENL_NAME, &paxos));
	CHECK(try_family(socket, PAXOS_KV_GENL_NAME, &kv));
	/* Nobody lends root's rights, or another user's. */
	CHECK((BEGIN(LEND), ask(root)) == -EPERM);
	socket = opened_by(1001);
	CHECK((BEGIN(LEND), ask(socket)) == -EPERM);
	CHECK(!seteuid(1001) && (BEGIN(LEND), ask(root)) == -EPERM);
}

static void refused_alone(unsigned int n)
{
	const uid_t uid = n % 2 ? 1001 : 1003;
	struct mnl_socket *socket = plain();
	char key[16], text[80];

	snprintf(key, sizeof(key), "secret%02u", n);
	snprintf(text, sizeof(text), "needs \"Grant = %u read %s\" in paxosd.conf", uid, key);
	CHECK(read_as(uid, socket, key) == -EPERM && !strcmp(got.text, text));
	_exit(0);
}

/*
 * A worker writes a user's refusal, and the user's task sends it. On one processor, these
 * priorities make all tasks ask before the worker runs, and all wait until it has finished.
 */
static void refusals(void)
{
	const struct sched_param first = { 1 }, last = { 0 };
	unsigned int round, n;
	pid_t users[16];
	int status;

	CHECK(!sched_setscheduler(0, SCHED_FIFO, &first));
	for (round = 0; round < 4; round++) {
		for (n = 0; n < MNL_ARRAY_SIZE(users); n++) {
			users[n] = fork();
			CHECK(users[n] >= 0);
			if (!users[n])
				refused_alone(n);
		}
		sched_yield();
		for (n = 0; n < MNL_ARRAY_SIZE(users); n++)
			CHECK(!sched_setscheduler(users[n], SCHED_IDLE, &last));
		for (n = 0; n < MNL_ARRAY_SIZE(users); n++)
			CHECK(wait(&status) > 0 && !status);
	}
}

/* A dump of a lease is under way until it is read. The grant may still count at first. */
static void greedy_requests(void)
{
	const uint64_t lease = grant(root, 0);
	struct mnl_socket *held[64];
	unsigned int n;

	for (n = 0; !(BEGIN(INFO), ask(root)); n++) {
		CHECK(n < 64);
		held[n] = plain();
		DUMP(LEASES);
		post(held[n]);
	}
	CHECK(n >= 63 && got.error == -EAGAIN && strstr(got.text, "at most 64 requests"));
	while (n--) {
		CHECK(!await(held[n]));
		mnl_socket_close(held[n]);
	}
	CHECK(!on_lease(root, PAXOS_KV_CMD_REVOKE, lease));
}

/* Returns how many @socket was allowed. */
static unsigned int greedy_watches(struct mnl_socket *socket)
{
	unsigned int n;

	for (n = 0; n < 2000; n++) {
		begin(kv, PAXOS_KV_CMD_WATCH, 0);
		timed();
		STR(KEY, "app/never");
		post(socket);
		if (recv(mnl_socket_get_fd(socket), answers, 1, MSG_DONTWAIT | MSG_PEEK) >= 0)
			break;
	}
	CHECK(n < 2000 && await(socket) == -EAGAIN && strstr(got.text, "at most 1024 watches"));
	return n;
}

static void greedy(void)
{
	struct mnl_socket *socket = plain();
	unsigned int n;

	greedy_requests();
	CHECK(TXN(root, DO(ROOM, "", "", 1ULL << 40), DO(DELETE, "app/a", "", 0)) == -ENOSPC);
	CHECK(TXN(root, U8(RESERVE, 1), DO(PUT, "app/a", "", 0)) == -EPERM);
	CHECK(greedy_watches(socket) == 1024 && !greedy_watches(plain()));
	/* The watches of a closed socket do not wait out their minute. */
	mnl_socket_close(socket);
	socket = plain();
	for (n = 0; !greedy_watches(socket); n++)
		CHECK(n < 300 && !usleep(100000));
	for (n = 0; grant(root, 0); n++)
		CHECK(n < 512);
	CHECK(n == 512 && got.error == -ENOSPC && strstr(got.text, "at most 512 leases"));
	for (n = 0; socket = plain(), !(BEGIN(INFO), ask(socket)); n++)
		CHECK(n < 512);
	CHECK(n > 500 && got.error == -EAGAIN && strstr(got.text, "at most 512 sockets"));
	puts("sated");
	fflush(stdout);
	pause();
}

static void reader(void)
{
	CHECK(!TXN(root, ON(VERSION, "app/none", "", 0), DO(GET, "app/colour", "", 0)) &&
	      !strcmp(got.keys, "app/colour "));
	CHECK(TXN(root, DO(GET, "secret", "", 0)) == -EPERM);
	CHECK(TXN(root, item(ELSE, 0, PAXOS_KV_OPERATION_DELETE, "app/colour", "", 0)) == -EPERM);
	CHECK(!grant(root, 0) && got.error == -EPERM);
}

/* --- Requests under way --- */

static const char *release_command;

/* Go on as @uid of group 3000, with a new socket that has room for many answers. */
static struct mnl_socket *user(uid_t uid)
{
	struct mnl_socket *socket = plain();
	int size = 8 << 20;

	CHECK(!seteuid(0) && !setsockopt(mnl_socket_get_fd(socket), SOL_SOCKET, SO_RCVBUFFORCE,
					 &size, sizeof(size)));
	CHECK(!setegid(3000) && !seteuid(uid));
	return socket;
}

static void release(void)
{
	const uid_t uid = geteuid();

	CHECK(!seteuid(0) && !setegid(0) && !system(release_command));
	CHECK(!setegid(3000) && !seteuid(uid));
}

static void post_puts(struct mnl_socket *socket, const char *key, unsigned int count)
{
	TIMED(TXN);
	DO(PUT, key, "", 0);
	while (count--)
		post(socket);
	CHECK(is_silent(socket));
}

/* Returns the revision of the last. */
static uint64_t await_puts(struct mnl_socket *socket, unsigned int count)
{
	while (count--)
		CHECK(!await(socket) && !status());
	return got.numbers[PAXOS_KV_A_REVISION];
}

static void ahead(void)
{
	struct mnl_socket *socket = user(3001);
	static char value[10000];

	memset(value, 'v', sizeof(value) - 1);
	TIMED(TXN);
	DO(PUT, "big/a", value, 0);
	post(socket);
	TIMED(TXN);
	DO(PUT, "small/a", value, 0);
	post(socket);
	CHECK(is_silent(socket));
	CHECK(TXN(socket, DO(PUT, "small/b", value, 0)) == -ENOSPC);
	release();
	await_puts(socket, 2);
	CHECK(!put(socket, "small/b", 0));
}

static void puts_together(const char *key, const char *value, unsigned int count)
{
	while (DO(PUT, key, value, 0), --count)
		NEXT;
}

static void batch(void)
{
	struct mnl_socket *socket = narrow(plain(), "app/", 0);
	const uint64_t own = grant(socket, 0), other = grant(root, 0);
	char value[PAXOS_KV_TXNS_SIZE] = "";
	struct nlattr *nest;

	CHECK(!TXNS(socket, DO(PUT, "app/1", "", own), NEXT, DO(TOUCH, "app/none", "", 0), NEXT,
		    DO(GET, "app/1", "", 0)) && !status() && got.count == 3 &&
	      !strcmp(got.keys, "app/1 "));
	/* Nothing of these is done. */
	CHECK(TXNS(socket, DO(PUT, "app/2", "", 0), NEXT, DO(GET, "secret", "", 0)) == -EPERM);
	CHECK(TXNS(socket, DO(PUT, "secret", "", 0), NEXT, DO(PUT, "app/2", "", 0)) == -EPERM);
	CHECK(TXNS(socket, DO(PUT, "app/2", "", other), NEXT, DO(GET, "app/1", "", 0)) == -EBUSY);
	CHECK(TXNS(socket, DO(PUT, "app/2", "", 0), NEXT) == -EPERM);
	CHECK(TXNS(root, DO(PUT, "app/2", "", 0), NEXT, DO(ACK, "queue/q/claim/1", "", 0)) == -EINVAL);
	CHECK(TXNS(root, puts_together("a", "", PAXOS_KV_TXNS_MAX + 1)) == -EMSGSIZE);
	memset(value, 'v', sizeof(value) - 1);
	CHECK(TXNS(root, puts_together("app/2", value, 1)) == -EMSGSIZE);
	/* Without its padding, this item is shorter than it will be in the entry. */
	value[958] = 0;
	TIMED(TXNS);
	DO(PUT, "app/2", value, 0);
	nest = mnl_attr_nest_start(message, PAXOS_KV_A_ITEM);
	U8(ITEM_SECTION, THEN);
	U8(ITEM_WHAT, PAXOS_KV_OPERATION_CHECKPOINT);
	mnl_attr_nest_end(message, nest);
	nest->nla_len -= 3;
	CHECK(ask(socket) == -EMSGSIZE);
	value[PAXOS_KV_TXNS_SIZE / 2 - 30] = 0;
	CHECK(TXNS(root, puts_together("app/2", value, 2)) == -EMSGSIZE);
	CHECK(!GET(root, timed(), STR(KEY, "app/2")) && !*got.keys);
	CHECK(!TXNS(root, puts_together("app/2", value + 1, 2)));
	CHECK(!TXNS(root, puts_together("a", "", PAXOS_KV_TXNS_MAX)) &&
	      got.count == PAXOS_KV_TXNS_MAX);
}

/* A batch counts as its transactions do: against quotas, and as turns. */
static void batches(void)
{
	struct mnl_socket *socket = user(3001), *late = plain();
	static char value[10000];

	memset(value, 'v', sizeof(value) - 1);
	TIMED(TXN);
	DO(PUT, "small/c", value, 0);
	post(socket);
	/* There is room for 23 more. */
	CHECK(TXNS(late, puts_together("small/d", "", 24)) == -ENOSPC);
	TIMED(TXNS);
	puts_together("small/d", "", 15);
	post(socket);
	CHECK(TXNS(late, puts_together("small/d", "", 15)) == -ENOSPC);
	TIMED(TXNS);
	puts_together("big/c", "", 24);
	post(socket);
	post(socket);
	CHECK(is_silent(socket));
	CHECK(TXN(late, U32(TIMEOUT, 1), DO(PUT, "big/late", "", 0)) == -EAGAIN &&
	      strstr(got.text, "no turn"));
	release();
	await_puts(socket, 4);
	CHECK(!TXNS(socket, puts_together("small/d", "", 15)) && !status());
	CHECK(!TXNS(socket, DO(DELETE, "small/c", "", 0), NEXT, DO(DELETE, "small/d", "", 0)));
}

static void line(void)
{
	struct mnl_socket *socket = user(3001), *reads = plain(), *wrong = plain();

	post_puts(socket, "big/a", 150);
	TIMED(GET);
	STR(KEY, "big/a");
	post(reads);
	post_puts(wrong, "secret", 1);
	/* Neither a local read nor a time-out waits for the line. */
	CHECK(!GET(root, STR(KEY, "big/late")));
	CHECK(TXN(root, U32(TIMEOUT, 1), DO(PUT, "big/late", "", 0)) == -EAGAIN &&
	      strstr(got.text, "no turn"));
	release();
	await_puts(socket, 150);
	CHECK(!await(reads) && !strcmp(got.keys, "big/a "));
	CHECK(await(wrong) == -EPERM && strstr(got.text, "write secret"));
	CHECK(!GET(root, timed(), STR(KEY, "big/late")) && !*got.keys);
}

/* Five users take all places, with reads, which have no share. A sixth does not go last. */
static void crowd(void)
{
	struct mnl_socket *sockets[6];
	unsigned int i, n;
	uint64_t sixth;

	/* Reads need no disk. They keep their places only behind a write. */
	post_puts(root, "big/first", 1);
	for (i = 0; i < 5; i++) {
		sockets[i] = user(3001 + i);
		TIMED(BARRIER);
		for (n = 0; n < 64; n++)
			post(sockets[i]);
		sockets[i] = plain();
		post_puts(sockets[i], "big/a", 20);
	}
	sockets[5] = user(3006);
	post_puts(sockets[5], "big/a", 1);
	release();
	sixth = await_puts(sockets[5], 1);
	for (i = 0; i < 5; i++)
		CHECK(await_puts(sockets[i], 20) > sixth);
}

/* Once a second user is active, the first cannot put all that it has ahead of it. */
static void share(void)
{
	struct mnl_socket *busy = user(3001), *modest = plain();
	unsigned int n;

	/* In step, so that both stay active however slow the machine is. */
	for (n = 0; n < 40; n++) {
		CHECK(!seteuid(0) && !seteuid(3002));
		TIMED(BARRIER);
		post(root);
		CHECK(!seteuid(0) && !seteuid(3001));
		post_puts(busy, "big/a", 1);
	}
	CHECK(!seteuid(0) && !seteuid(3002));
	post_puts(modest, "big/b", 1);
	release();
	CHECK(await_puts(modest, 1) < await_puts(busy, 40));
}

static void abandoned(int error)
{
	struct mnl_socket *socket = user(3001);

	post_puts(socket, "big/a", 64);
	post_puts(root, "big/never", 1);
	release();
	CHECK(await(root) == error);
}

static void revoked(void)
{
	abandoned(-EAGAIN);
}

/* The line is full, too. */
static void deleted(void)
{
	struct mnl_socket *socket = user(3002);
	unsigned int n;

	post_puts(socket, "big/a", 64);
	TIMED(TXN);
	large_put("big/large");
	for (n = 0; recv(mnl_socket_get_fd(socket), answers, 1, MSG_DONTWAIT | MSG_PEEK) < 0; n++) {
		CHECK(n < 300);
		post(socket);
	}
	CHECK(n > 250 && await(socket) == -EAGAIN && strstr(got.text, "requests waiting"));
	abandoned(-ESHUTDOWN);
}

/* Hold 56 of a user's 64 requests, as unread dumps, and 420 of its 512 sockets. */
static void hoard(void)
{
	unsigned int n;

	CHECK(grant(root, 0));
	for (n = 1; n < 420; n++) {
		struct mnl_socket *socket = plain();

		DUMP(LEASES);
		post(socket);
		CHECK(n <= 56 || !await(socket));
	}
	pause();
}

/* As ZooKeeper's ephemeral nodes: 800 bytes of each count in the store, but not in a Quota. */
static void ephemerals(void)
{
	const uint64_t lease = grant(root, 0);
	char key[] = "consul/0";

	for (; key[7] <= '9'; key[7]++)
		CHECK(!TXN(root, DO(NOTIFY, "gone", "", 0), DO(PUT, key, "", lease)));
}

static int announce(struct mnl_socket *socket, const char *key)
{
	BEGIN(QUOTA);
	STR(KEY, key);
	U64(LIMIT, 1 << 30);
	return ask(socket);
}

static void quotas(void)
{
	struct mnl_socket *socket = narrow(plain(), "app/", PAXOS_KV_RIGHT_RESERVE);
	char key[PAXOS_KV_USAGE_KEY_MAX + 2] = "";
	unsigned int n;

	CHECK(announce(socket, "other/") == -EPERM);
	memset(key, 'k', sizeof(key) - 1);
	CHECK(announce(root, key) == -ENAMETOOLONG);
	for (n = 0; n < 7; n++)
		CHECK(!announce(socket, "app/") && !announce(plain(), "app/"));
	CHECK(announce(root, "app/") == -EBUSY);
	mnl_socket_close(socket);
	CHECK(!announce(root, "app/"));
	/* It may write app/. */
	become(1001);
	CHECK(announce(plain(), "app/") == -EPERM);
	CHECK((BEGIN(USAGE), ask(root)) == -EPERM);
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		void (*run)(void);
	} cases[] = {
		{ "commands", commands }, { "keys", keys }, { "leases", leases },
		{ "again", again }, { "notices", notices }, { "port", port },
		{ "callers", callers }, { "greedy", greedy }, { "quotas", quotas },
		{ "hoard", hoard }, { "ephemerals", ephemerals }, { "reader", reader },
		{ "ahead", ahead }, { "line", line }, { "crowd", crowd }, { "share", share },
		{ "revoked", revoked }, { "deleted", deleted }, { "refusals", refusals },
		{ "lent", lent }, { "batch", batch }, { "batches", batches },
	};
	unsigned int i;

	mnl_socket_close(genl_open(&paxos));
	root = plain();
	if (argc == 3 && !strcmp(argv[1], "reload")) {
		reload(argv[2]);
		return 0;
	}
	release_command = argv[argc - 1];
	for (i = 0; argc >= 2 && i < MNL_ARRAY_SIZE(cases); i++)
		if (!strcmp(argv[1], cases[i].name)) {
			cases[i].run();
			return 0;
		}
	genl_fail("usage: scoped CASE");
}
