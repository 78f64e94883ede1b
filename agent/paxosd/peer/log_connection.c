// SPDX-License-Identifier: GPL-2.0
/* A connection to another member's agent. */

#include <errno.h>
#include <netinet/tcp.h>
#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <unistd.h>
#include "base/say.h"
#include "kernel/group.h"
#include "kernel/members.h"
#include "peer/keys.h"
#include "peer/log_client.h"
#include "peer/route.h"
#include "peer/transport.h"
#include "runtime/wait.h"

#define TELL_NS		60000000000ULL
#define FRAME_NS	30000000000ULL	/* for a whole frame, even a slow one */
#define CONNECT_MS	1250		/* for a SYN and its first repetition */
#define LOOK_MS		250		/* whether the link is lost */

__attribute__((format(printf, 2, 3)))
enum end connection_fails(struct log_client *client, const char *format, ...)
{
	const uint8_t id = client->learn.from;
	const uint64_t now = agent_now();
	char text[CLIENT_ERROR_SIZE];
	va_list args;

	if (client->error) {
		va_start(args, format);
		vsnprintf(client->error, CLIENT_ERROR_SIZE, format, args);
		va_end(args);
		return END_SOURCE;
	}
	client->failures[id]++;
	if (client->tells[id] && now - client->tells[id] < TELL_NS)
		return END_SOURCE;
	client->tells[id] = now;
	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	say_about(LOG_WARNING, SAY(.peer = id),
		  "the transfer from member %u ends: %s", id, text);
	return END_SOURCE;
}

/* Is the link of the connection down, and the other one up? */
static bool link_is_lost(const struct log_client *client)
{
	return !client->place &&
	       atomic_load(&transport.links.lost[client->learn.from]) == client->link;
}

/* Wait @left ms until the socket is ready for @events. Returns why not, or END_DONE. */
static enum end await(struct log_client *client, short events, int left)
{
	struct pollfd event = { .fd = client->fd, .events = events };

	if (client->deadline && agent_now() >= client->deadline)
		return connection_fails(client, "it is too slow");
	do {
		if (agent_wait(&event, 1, left < LOOK_MS ? left : LOOK_MS))
			return END_STOP;
		if (event.revents)
			return END_DONE;
		if (link_is_lost(client))
			return connection_fails(client, "link %u is down",
						client->link + 1);
		left -= LOOK_MS;
	} while (left > 0);
	return connection_fails(client, "it does not respond");
}

/*
 * Find the member's agent where the kernel says that it is. Only the file knows
 * those of later epochs.
 * @second: gets this host's second address, if it has one.
 */
static bool locate(struct log_client *client, union address *address,
		   union address *second)
{
	const struct config *config = &process.config;
	const uint8_t id = client->learn.from;
	const struct config_member *filed = config_member(config, id);
	struct group_state state;
	bool found = false;
	unsigned int i;

	if (client->place) {
		*address = *client->place;
		return true;
	}
	if (group_get(client->learn.netlink, config->group, &state))
		return false;
	route_follow(&state);
	if (client->address || (filed && !members_find(&state, id))) {
		*address = client->address ? *client->address : filed->heartbeat;
		client->link = LINK_FIRST;
		return true;
	}
	for (i = 0; i < state.n_members; i++) {
		client->party.members |= 1ULL << (state.members[i].id - 1);
		if (state.members[i].id == config->self)
			*second = state.members[i].second;
		if (state.members[i].id != id ||
		    !state.members[i].address.any.sa_family)
			continue;
		found = true;
		client->link = state.members[i].link;
		if (client->link == LINK_FIRST)
			members_agent(config, id, &state.members[i].address, address);
		else
			found = links_agent(config, &state.members[i], address);
	}
	return found;
}

/* Whoever counts failures has other members to ask, so it waits briefly at first. */
static int connect_patience(const struct log_client *client)
{
	const unsigned int failures = client->failures[client->learn.from];

	return client->error ? client->patience :
			       MIN(client->patience, CONNECT_MS << MIN(failures, 8));
}

static enum end connection_try(struct log_client *client)
{
	const int segment = FRAME_SEGMENT;
	union address where, *address = &where, second = { 0 };
	char name[ADDRESS_NAME_SIZE];
	socklen_t size = sizeof(int);
	int error = 0;
	enum end end;

	if (!locate(client, address, &second))
		return connection_fails(client, "its address is not known");
	address_name(address, name);
	client->fd = socket(address->any.sa_family,
			    SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (client->fd < 0)
		return connection_fails(client, "cannot create a socket: %s",
					strerror(errno));
	setsockopt(client->fd, IPPROTO_TCP, TCP_MAXSEG, &segment,
		   sizeof(segment));
	if (route_bind(client->learn.from, client->link, client->fd))
		return connection_fails(client, "cannot connect to TCP %s: %s",
					name, strerror(errno));
	/* Routing rules may choose the second network by the source address. */
	if (client->link == LINK_SECOND && second.any.sa_family) {
		address_set_port(&second, 0);
		if (bind(client->fd, &second.any, address_size(&second)))
			return connection_fails(client, "cannot bind to SecondAddress: %s",
						strerror(errno));
	}
	if (!connect(client->fd, &address->any, address_size(address)))
		return END_DONE;
	if (errno != EINPROGRESS)
		return connection_fails(client, "cannot connect to TCP %s: %s",
				    name, strerror(errno));
	end = await(client, POLLOUT, connect_patience(client));
	if (end)
		return end;
	if (getsockopt(client->fd, SOL_SOCKET, SO_ERROR, &error, &size) ||
	    error)
		return connection_fails(client, "cannot connect to TCP %s: %s",
				    name, strerror(error));
	return END_DONE;
}

/* The link may fail before the kernel has noticed. Then take the other one. */
enum end connection_open(struct log_client *client)
{
	const enum end end = connection_try(client);
	const enum link tried = client->link;
	union address address, second;

	if (end != END_SOURCE || !locate(client, &address, &second) ||
	    client->link == tried)
		return end;
	connection_close(client);
	if (client->error)
		client->error[0] = '\0';
	return connection_try(client);
}

static enum end send_frame(struct log_client *client, uint8_t type, uint32_t length)
{
	const uint8_t *at = client->buffer + FRAME_ROOM;
	size_t left = frame_seal(&client->asks, client->buffer, type,
				 length);
	enum end end;
	ssize_t n;

	while (left) {
		n = send(client->fd, at, left, MSG_NOSIGNAL);
		if (n < 0 && errno != EAGAIN && errno != EINTR)
			return connection_fails(client, "cannot send: %s",
					    strerror(errno));
		if (n > 0) {
			at += n;
			left -= n;
			continue;
		}
		end = await(client, POLLOUT, client->patience);
		if (end)
			return end;
	}
	return END_DONE;
}

static enum end receive_frame(struct log_client *client, struct frame *frame)
{
	size_t size = 0, wanted = frame_size(client->buffer, 0, FRAME_SIZE_MAX);
	const uint64_t since = agent_now();
	enum frame_fault fault;
	enum end end;
	ssize_t n;

	while (size < wanted) {
		n = recv(client->fd, client->buffer + FRAME_ROOM + size,
			 wanted - size, 0);
		if (!n)
			return connection_fails(client, "it closed the connection");
		if (n < 0 && errno != EAGAIN && errno != EINTR)
			return connection_fails(client, "cannot receive: %s",
					    strerror(errno));
		if (n < 0) {
			end = await(client, POLLIN, client->patience);
			if (end)
				return end;
			continue;
		}
		size += n;
		if (agent_now() - since >= FRAME_NS)
			return connection_fails(client, "it is too slow");
		wanted = frame_size(client->buffer, size, FRAME_SIZE_MAX);
		if (!wanted)
			return connection_fails(client, "it sent something %s",
					    frame_fault_name(FRAME_LENGTH));
	}
	fault = frame_open(&client->answers, client->buffer, size, frame);
	if (fault)
		return connection_fails(client, "it sent something %s",
				    frame_fault_name(fault));
	return END_DONE;
}

/* A plain connection ends when a reload turns encryption on. */
static enum end check_encryption(struct log_client *client)
{
	if (client->asks.encrypted || !keys_encrypt())
		return END_DONE;
	return connection_fails(client, "encryption was turned on, so a new connection is needed");
}

enum end connection_send(struct log_client *client, uint8_t type, uint32_t length)
{
	return check_encryption(client) ?: send_frame(client, type, length);
}

enum end connection_receive(struct log_client *client, struct frame *frame)
{
	return check_encryption(client) ?: receive_frame(client, frame);
}

enum end connection_greet(struct log_client *client)
{
	uint8_t *payload = frame_payload(client->buffer);
	struct frame_offer other, offer = { .encrypts = keys_encrypt() };
	struct frame_keys keys;
	enum frame_fault fault;
	struct frame frame;
	enum end end;
	uint8_t id;

	keys_frame(false, &keys);
	frame_begin(&client->asks, &client->answers, &keys);
	randombytes_buf(offer.nonce, sizeof(offer.nonce));
	end = send_frame(client, FRAME_HELLO,
			 frame_put_hello(payload, &client->party,
					 client->learn.from, &offer, NULL));
	if (!end)
		end = receive_frame(client, &frame);
	if (end)
		return end;
	fault = frame_get_hello(&frame, &client->party, &offer, &id, &other);
	if (!fault && id != client->learn.from)
		fault = FRAME_MEMBER;
	if (fault)
		return connection_fails(client, "its greeting is %s",
				    frame_fault_name(fault));
	frame_agree(&client->asks, &client->answers, &keys, &offer, &other);
	return END_DONE;
}

void connection_close(struct log_client *client)
{
	if (client->fd >= 0)
		close(client->fd);
	client->fd = -1;
}
