// SPDX-License-Identifier: LGPL-2.1-or-later
/* Narrowing sockets, and telling a user without a scope what to ask for. */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include <linux/paxos_keys.h>
#include "broker.h"
#include "client.h"

#define PREFIX_SIZE	(PAXOS_KV_KEY_MAX + 32)

static int narrow_check(const struct paxos_prefix *prefixes, size_t n, uint32_t rights)
{
	if (n > PAXOS_KV_PREFIXES_MAX)
		return -E2BIG;
	while (n--) {
		if (prefixes[n].key.length > PAXOS_KV_KEY_MAX)
			return -ENAMETOOLONG;
		if (prefixes[n].flags >= PAXOS_PREFIX_EXACT << 1 || prefixes[n].reserved)
			return -EINVAL;
	}
	return rights & ~PAXOS_KV_RIGHTS_ALL ? -EINVAL : 0;
}

/* Returns the command, for free(); or NULL with *@error. */
static struct nlmsghdr *narrow_command(struct paxos_client *client,
				       const struct paxos_prefix *prefix, size_t n,
				       uint32_t rights, int *error)
{
	struct nlmsghdr *command;
	char why[TEXT_SIZE];
	struct nlattr *nest;

	*error = narrow_check(prefix, n, rights) ?: family_find(client, FAMILY_KV, why);
	command = *error ? NULL : calloc(n + 1, PREFIX_SIZE);
	if (!command) {
		*error = *error ?: -ENOMEM;
		return NULL;
	}
	encode_header(command, PAXOS_KV_CMD_NARROW);
	command->nlmsg_type = client->families[FAMILY_KV];
	command->nlmsg_flags |= NLM_F_ACK;
	mnl_attr_put_u32(command, PAXOS_KV_A_GROUP, client->group);
	mnl_attr_put_u32(command, PAXOS_KV_A_RIGHTS, rights);
	for (; n--; prefix++) {
		nest = mnl_attr_nest_start(command, PAXOS_KV_A_PREFIX);
		mnl_attr_put(command, PAXOS_KV_A_PREFIX_KEY, prefix->key.length,
			     prefix->key.at ?: "");
		mnl_attr_put_u8(command, PAXOS_KV_A_PREFIX_WRITE,
				!!(prefix->flags & PAXOS_PREFIX_WRITE));
		mnl_attr_put_u8(command, PAXOS_KV_A_PREFIX_EXACT,
				!!(prefix->flags & PAXOS_PREFIX_EXACT));
		mnl_attr_nest_end(command, nest);
	}
	return command;
}

/* The kernel answers before sendto() returns. Late answers to earlier calls are dropped. */
static int narrow(struct paxos_client *client, struct mnl_socket *socket,
		  struct nlmsghdr *command)
{
	uint32_t memory[256];
	const struct nlmsghdr *answer = (void *)memory;
	ssize_t length;

	command->nlmsg_seq = ++client->seq;
	if (mnl_socket_sendto(socket, command, command->nlmsg_len) < 0)
		return -errno;
	do {
		length = recv(mnl_socket_get_fd(socket), memory, sizeof(memory), 0);
		if (length < 0 && errno == EINTR)
			continue;
		if (length < (ssize_t)NLMSG_LENGTH(sizeof(int)))
			return length < 0 ? -errno : -EPROTO;
	} while (length < 0 || answer->nlmsg_seq != command->nlmsg_seq);
	return *(const int *)mnl_nlmsg_get_payload(answer);
}

int paxos_client_narrow(struct paxos_client *client, const struct paxos_prefix *prefixes,
			size_t n, uint32_t rights)
{
	struct nlmsghdr *command;
	struct lane *lane;
	int error;

	if (client->dispatching || !TAILQ_EMPTY(&client->calls))
		return -EBUSY;
	command = narrow_command(client, prefixes, n, rights, &error);
	/* Later the process may be unable to narrow one, so all are opened now. */
	for (lane = client->lanes; !error && lane < client->lanes + LANES; lane++)
		error = lane_open(client, lane);
	for (lane = client->lanes; !error && lane < client->lanes + LANES; lane++)
		error = narrow(client, lane->socket, command);
	free(command);
	return error;
}

int paxos_broker_socket(struct paxos_client *client, const struct paxos_prefix *prefixes,
			size_t n, uint32_t rights, int receive, int send)
{
	struct mnl_socket *socket;
	struct nlmsghdr *command;
	int result;

	command = narrow_command(client, prefixes, n, rights, &result);
	if (!command)
		return result;
	socket = lane_socket_sized(receive, send);
	result = socket ? narrow(client, socket, command) : -errno;
	if (!result) {
		result = fcntl(mnl_socket_get_fd(socket), F_DUPFD_CLOEXEC, 0);
		result = result < 0 ? -errno : result;
	}
	if (socket)
		mnl_socket_close(socket);
	free(command);
	return result;
}

void paxos_client_set_broker(struct paxos_client *client,
			     int (*socket)(void *context, int receive, int send),
			     void *context)
{
	client->broker = socket;
	client->broker_context = context;
}

/* The first key that @call names, or else its space. */
static struct paxos_bytes first_key(const struct paxos_call *call)
{
	const struct nlattr *attr, *part, *key = NULL;

	mnl_attr_for_each(attr, call->main.header, GENL_HDRLEN) {
		if (mnl_attr_get_type(attr) == PAXOS_KV_A_KEY)
			key = attr;
		if (mnl_attr_get_type(attr) == PAXOS_KV_A_ITEM) {
			mnl_attr_for_each_nested(part, attr)
				if (mnl_attr_get_type(part) == PAXOS_KV_A_ITEM_KEY)
					key = part;
		}
		if (key)
			return (struct paxos_bytes){
				mnl_attr_get_payload(key), mnl_attr_get_payload_len(key),
			};
	}
	return call->space;
}

static bool begins(const char *text, const char *words)
{
	return !strncmp(text, words, strlen(words));
}

/*
 * The kernel names the grant for a key that it has refused. But it refuses a user without
 * any before it looks at keys, a lease has none, and Linux 6.1 refuses a dump in silence.
 */
const char *scope_advice(const struct paxos_call *call, const char *text, char why[TEXT_SIZE])
{
	char grant[PAXOS_KEYS_GRANT_SIZE];
	struct paxos_bytes key;

	if (call->family != FAMILY_KV ||
	    !(begins(text, "needs CAP_NET_ADMIN, or") || begins(text, "needs a Grant") ||
	      (!*text && call_dumps(call))))
		return text;
	key = first_key(call);
	if (!paxos_keys_grant(grant, key.at, key.length, call->traits & CHANGES))
		return *text ? text : "needs CAP_NET_ADMIN, or a Grant in paxosd.conf";
	snprintf(why, TEXT_SIZE, "needs CAP_NET_ADMIN, or \"Grant = %u %s\" in paxosd.conf",
		 geteuid(), grant);
	return why;
}
