// SPDX-License-Identifier: GPL-2.0
/*
 * One netlink message, as wrong as its writer wants it, and what the kernel
 * says of it: "ok", or "ERRNO", then "@ATTRIBUTE" that it points at or
 * "-ATTRIBUTE" that it misses, then its sentence.
 *
 * usage: nlsend [-k] [-d|-w|-a|-c] [-n TIMES] COMMAND [ITEM...]
 *
 *   COMMAND       a number, or a name such as group-add
 *   TYPE=u8:N     an attribute; u16, be16, u32, u64 likewise
 *   TYPE=zero:N   N zero bytes; text:WORD, hex:0a0b
 *   TYPE=u8:N@L   the same, but its header says that it is L bytes long
 *   +TYPE ITEM... -   a nest; ~TYPE ITEM... - one without NLA_F_NESTED
 *   junk:N        N bytes that belong to no attribute
 *   cut:N         the whole message is N bytes shorter than it says
 *   then          with -n: the items after it make another message with the
 *                 same command, in the same datagram
 *   -d            ask for a dump; "interrupted" where the kernel says that it
 *                 may not be of one moment
 *   -w            the same, and wait for a line when the first part is there
 *   -a            print the answer: "ATTRIBUTE=VALUE ..."; a nest is "pair( ... )"
 *   -c            the socket has room for an ACK, but not for a large answer;
 *                 "fits" if this kernel delivers that nevertheless
 *   -n TIMES      send it so often, wait for a line, and only then read: "N
 *                 answers", "N errors", and "lost" if the buffer was full
 *   -k            the family paxos_kv
 *
 * TYPE is a number, or a name such as group, member, member.id, record.lsn.
 */

#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <linux/sock_diag.h>
#include "family.h"
#include "genl.h"

#define DEPTH_MAX	64
#define ANSWER_MS	5000
#define CRAMPED_MS	120000

static const struct family *family = families;

/* The number that @name is, if it is one. */
static bool is_number(const char *name, unsigned int *number)
{
	char *end;

	*number = strtoul(name, &end, 0);
	return end != name && !*end;
}

static unsigned int find_command(const char *name)
{
	unsigned int i, number;

	if (is_number(name, &number))
		return number;
	for (i = 0; i < family->count; i++)
		if (!strcmp(family->commands[i].name, name))
			return family->commands[i].cmd;
	genl_fail("no command '%s'", name);
}

static unsigned int find_within(const struct attribute_set *set,
				const char *name, size_t length)
{
	unsigned int i;

	for (i = 0; set && i <= set->max; i++)
		if (set->attributes[i].name &&
		    strlen(set->attributes[i].name) == length &&
		    !strncmp(set->attributes[i].name, name, length))
			return i;
	genl_fail("no attribute '%s'", name);
}

static unsigned int find_attribute(const char *name)
{
	const struct attribute_set *set = family->set;
	const char *dot = strchr(name, '.');
	unsigned int number;

	if (is_number(name, &number))
		return number;
	if (dot) {
		number = find_within(set, name, dot - name);
		set = set->attributes[number].nest;
		name = dot + 1;
	}
	return find_within(set, name, strlen(name));
}

static const char *name_of(const struct attribute_set *set, unsigned int type)
{
	static char text[16];

	if (type <= set->max && set->attributes[type].name)
		return set->attributes[type].name;
	snprintf(text, sizeof(text), "%u", type);
	return text;
}

static void put_hex(struct nlmsghdr *message, unsigned int type,
		    const char *text)
{
	uint8_t bytes[PAXOS_NL_VALUE_MAX];
	unsigned int i, byte;

	for (i = 0; i < sizeof(bytes) && sscanf(text + 2 * i, "%2x", &byte) == 1;
	     i++)
		bytes[i] = byte;
	mnl_attr_put(message, type, i, bytes);
}

static void put_value(struct nlmsghdr *message, unsigned int type,
		      const char *text)
{
	static const uint8_t zeros[PAXOS_NL_VALUE_MAX * 2];
	struct nlattr *attr = mnl_nlmsg_get_payload_tail(message);
	const char *colon = strchr(text, ':'), *at = strchr(text, '@');
	unsigned long long number;

	if (!colon)
		genl_fail("'%s' has no colon", text);
	number = strtoull(colon + 1, NULL, 0);
	if (!strncmp(text, "u8:", 3))
		mnl_attr_put_u8(message, type, number);
	else if (!strncmp(text, "u16:", 4))
		mnl_attr_put_u16(message, type, number);
	else if (!strncmp(text, "be16:", 5))
		mnl_attr_put_u16(message, type, htons(number));
	else if (!strncmp(text, "u32:", 4))
		mnl_attr_put_u32(message, type, number);
	else if (!strncmp(text, "u64:", 4))
		mnl_attr_put_u64(message, type, number);
	else if (!strncmp(text, "hex:", 4))
		put_hex(message, type, colon + 1);
	else if (!strncmp(text, "text:", 5))
		mnl_attr_put(message, type, strlen(colon + 1), colon + 1);
	else if (!strncmp(text, "zero:", 5) && number <= sizeof(zeros))
		mnl_attr_put(message, type, number, zeros);
	else
		genl_fail("'%s' is no value", text);
	if (at)
		attr->nla_len = strtoul(at + 1, NULL, 0);
}

/* libmnl sets the flag in each nest. Returns the items after "then", or NULL. */
static char **build(struct nlmsghdr *message, char **items, size_t *cut)
{
	struct nlattr *nests[DEPTH_MAX];
	bool bare[DEPTH_MAX];
	unsigned int depth = 0;
	char *equals;

	for (; *items && strcmp(*items, "then"); items++) {
		equals = strchr(*items, '=');
		if (!strcmp(*items, "-")) {
			if (!depth--)
				genl_fail("a nest is closed that was not open");
			mnl_attr_nest_end(message, nests[depth]);
			if (bare[depth])
				nests[depth]->nla_type &= NLA_TYPE_MASK;
		} else if (**items == '+' || **items == '~') {
			if (depth == DEPTH_MAX)
				genl_fail("too deep");
			bare[depth] = **items == '~';
			nests[depth++] = mnl_attr_nest_start(message,
				find_attribute(*items + 1));
		} else if (!strncmp(*items, "junk:", 5)) {
			memset(mnl_nlmsg_get_payload_tail(message), 0xff,
			       atoi(*items + 5));
			message->nlmsg_len += atoi(*items + 5);
		} else if (!strncmp(*items, "cut:", 4)) {
			*cut = atoi(*items + 4);
		} else if (equals) {
			*equals = '\0';
			put_value(message, find_attribute(*items),
				  equals + 1);
		} else {
			genl_fail("'%s' is no item", *items);
		}
	}
	if (depth)
		genl_fail("a nest is not closed");
	return *items ? items + 1 : NULL;
}

/* The attribute of @message that covers @offset, with the nest around it. */
static void blame(const struct nlmsghdr *message, uint32_t offset)
{
	const struct attribute_set *set = family->set;
	const struct nlattr *attr;
	size_t start = sizeof(struct genlmsghdr);
	unsigned int type;
	uint32_t at;

	mnl_attr_for_each(attr, message, start) {
		at = (const char *)attr - (const char *)message;
		if (offset < at || offset >= at + attr->nla_len)
			continue;
		type = mnl_attr_get_type(attr);
		printf(" @%s", name_of(set, type));
		if (offset == at)
			return;
		attr = (const void *)((const char *)message + offset);
		if (type <= set->max && set->attributes[type].nest)
			printf(".%s", name_of(set->attributes[type].nest,
					      mnl_attr_get_type(attr)));
		else
			printf("+%u", offset - at);
		return;
	}
	printf(" @?");
}

static void print_error(const struct nlmsghdr *answer,
			const struct nlmsghdr *request)
{
	const struct nlmsgerr *error = mnl_nlmsg_get_payload(answer);
	const char *sentence = genl_sentence(answer);
	const struct nlattr *attr;

	printf("%s", strerrorname_np(-error->error) ?: "unknown errno");
	mnl_attr_for_each(attr, answer, genl_tlvs(answer)) {
		if (mnl_attr_get_type(attr) == NLMSGERR_ATTR_OFFS)
			blame(request, mnl_attr_get_u32(attr));
		if (mnl_attr_get_type(attr) == 5)	/* MISS_TYPE */
			printf(" -%s", name_of(family->set, mnl_attr_get_u32(attr)));
	}
	printf(" %s\n", sentence ?: "(no sentence)");
}

static unsigned long long number_in(const struct nlattr *attr)
{
	switch (mnl_attr_get_payload_len(attr)) {
	case 1:
		return mnl_attr_get_u8(attr);
	case 2:
		return mnl_attr_get_u16(attr);
	case 4:
		return mnl_attr_get_u32(attr);
	default:
		return mnl_attr_get_u64(attr);
	}
}

static void print_within(const struct attribute_set *set, const void *payload,
			 size_t len)
{
	const struct nlattr *attr;
	unsigned int type, holds;
	const char *bytes;

	mnl_attr_for_each_payload(payload, len) {
		type = mnl_attr_get_type(attr);
		bytes = mnl_attr_get_payload(attr);
		holds = type <= set->max ? set->attributes[type].holds : BYTES;
		if (holds == PAD)
			continue;
		printf("%s", name_of(set, type));
		if (holds == NEST) {
			printf("( ");
			print_within(set->attributes[type].nest, bytes,
				     mnl_attr_get_payload_len(attr));
			printf(") ");
		} else if (holds == BYTES) {
			printf("=%.*s ", mnl_attr_get_payload_len(attr), bytes);
		} else {
			printf("=%llu ", number_in(attr));
		}
	}
}

static void print_answer(const struct nlmsghdr *answer,
			 const struct nlmsghdr *request)
{
	size_t head = sizeof(struct genlmsghdr);

	if (answer->nlmsg_type == NLMSG_ERROR) {
		print_error(answer, request);
		return;
	}
	print_within(family->set, mnl_nlmsg_get_payload_offset(answer, head),
		     mnl_nlmsg_get_payload_len(answer) - head);
	putchar('\n');
}

/* Nobody reads until there is a line to read on standard input. */
static int send_often(struct mnl_socket *socket, const struct nlmsghdr *message,
		      char **rest, unsigned int times)
{
	const struct genlmsghdr *genl = mnl_nlmsg_get_payload(message);
	size_t length = message->nlmsg_len, cut;
	struct nlmsghdr *next;
	static uint8_t buffer[GENL_MESSAGE_MAX];
	const struct nlmsghdr *answer = (void *)buffer;
	struct pollfd poll_fd = {
		.fd = mnl_socket_get_fd(socket),
		.events = POLLIN,
	};
	unsigned int i, messages = 1, answers = 0, errors = 0;
	bool lost = false;

	for (; rest; messages++) {
		next = genl_request((char *)message + length, message->nlmsg_type,
				    genl->cmd, 0, 1);
		rest = build(next, rest, &cut);
		length += next->nlmsg_len;
	}
	for (i = 0; i < times; i++)
		if (mnl_socket_sendto(socket, message, length) < 0)
			genl_fail("cannot send: %s", strerror(errno));
	getchar();
	while (answers + errors < times * messages &&
	       poll(&poll_fd, 1, lost ? 0 : ANSWER_MS) > 0) {
		if (mnl_socket_recvfrom(socket, buffer, sizeof(buffer)) < 0)
			lost |= errno == ENOBUFS;
		else if (answer->nlmsg_type == NLMSG_ERROR)
			errors++;
		else
			answers++;
	}
	printf("%u answers, %u errors%s\n", answers, errors,
	       lost ? ", lost" : "");
	return 0;
}

static uint32_t socket_figure(struct mnl_socket *socket, unsigned int which)
{
	uint32_t figures[SK_MEMINFO_VARS];
	socklen_t size = sizeof(figures);

	if (getsockopt(mnl_socket_get_fd(socket), SOL_SOCKET, SO_MEMINFO, figures,
		       &size))
		genl_fail("SO_MEMINFO: %s", strerror(errno));
	return figures[which];
}

/*
 * An empty socket takes a message of any size. So the ACK of a no-op stays in it
 * until the kernel has reacted to @message. Returns true if the answer was lost.
 */
static bool send_cramped(struct mnl_socket *socket, const struct nlmsghdr *message)
{
	const struct nlmsghdr noop = {
		.nlmsg_len = sizeof(noop),
		.nlmsg_type = NLMSG_NOOP,
		.nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK,
	};
	int fd = mnl_socket_get_fd(socket), on = 1, room = 4096, ms;
	uint32_t taken;

	if (setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &room, sizeof(room)) ||
	    mnl_socket_setsockopt(socket, NETLINK_NO_ENOBUFS, &on, sizeof(on)) ||
	    mnl_socket_sendto(socket, &noop, sizeof(noop)) < 0)
		genl_fail("cannot fill the socket: %s", strerror(errno));
	taken = socket_figure(socket, SK_MEMINFO_RMEM_ALLOC);
	if (mnl_socket_sendto(socket, message, message->nlmsg_len) < 0)
		genl_fail("cannot send: %s", strerror(errno));
	/* one of both is lost in any case: if not the answer, then its ACK */
	for (ms = 0; !socket_figure(socket, SK_MEMINFO_DROPS); ms += 10) {
		if (ms > CRAMPED_MS)
			genl_fail("no large answer came");
		usleep(10000);
	}
	recv(fd, NULL, 0, 0);
	return socket_figure(socket, SK_MEMINFO_RMEM_ALLOC) < taken + room;
}

/* Returns true once the kernel has said its last word. */
static bool take(const struct nlmsghdr *answer, const struct nlmsghdr *request)
{
	static bool interrupted;

	interrupted |= answer->nlmsg_flags & NLM_F_DUMP_INTR;
	if (answer->nlmsg_type != NLMSG_ERROR &&
	    answer->nlmsg_type != NLMSG_DONE)
		return false;
	if (genl_error(answer))
		print_error(answer, request);
	else
		puts(interrupted ? "interrupted" : "ok");
	return true;
}

int main(int argc, char **argv)
{
	static uint8_t request[GENL_MESSAGE_MAX], buffer[GENL_MESSAGE_MAX];
	struct nlmsghdr *message, *answer;
	struct mnl_socket *socket;
	struct pollfd poll_fd;
	uint16_t id, flags = NLM_F_ACK;
	bool waits = false, prints = false, cramped = false;
	int left, option, times = 0;
	size_t cut = 0;
	ssize_t length;
	char **rest;

	while ((option = getopt(argc, argv, "+kdwacn:")) != -1) {
		if (option == 'k') {
			family = &families[1];
		} else if (option == 'a') {
			prints = true;
			flags = 0;
		} else if (option == 'c') {
			cramped = true;
		} else if (option == 'n') {
			times = genl_number(optarg, 100000);
			flags = 0;
		} else if (option == 'd' || option == 'w') {
			flags = NLM_F_DUMP;
			waits = option == 'w';
		} else {
			argc = 0;
		}
	}
	argc -= optind;
	argv += optind;
	if (argc < 1)
		genl_fail("usage: nlsend [-k] [-d|-w|-a|-c] [-n TIMES] COMMAND [ITEM...]");
	socket = genl_open_family(family->name, &id);
	message = genl_request(request, id, find_command(argv[0]),
			       flags, 1);
	rest = build(message, argv + 1, &cut);
	message->nlmsg_len -= cut;
	if (times)
		return send_often(socket, message, rest, times);
	if (cramped && !send_cramped(socket, message)) {
		puts("fits");
		return 0;
	}
	if (!cramped && mnl_socket_sendto(socket, message, message->nlmsg_len) < 0)
		genl_fail("cannot send: %s", strerror(errno));

	poll_fd = (struct pollfd){
		.fd = mnl_socket_get_fd(socket),
		.events = POLLIN,
	};
	while (poll(&poll_fd, 1, ANSWER_MS) > 0) {
		length = mnl_socket_recvfrom(socket, buffer, sizeof(buffer));
		if (length < 0)
			genl_fail("cannot receive: %s", strerror(errno));
		left = length;
		if (prints) {
			print_answer((void *)buffer, message);
			return 0;
		}
		for (answer = (void *)buffer; mnl_nlmsg_ok(answer, left);
		     answer = mnl_nlmsg_next(answer, &left))
			if (take(answer, message))
				return 0;
		if (waits)
			getchar();
		waits = false;
	}
	puts("no answer");
	return 1;
}
