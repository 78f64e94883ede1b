// SPDX-License-Identifier: GPL-2.0
#include <err.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
#include "link.h"
#include "migrate/channel.h"
#include "migrate/show.h"

#define SESSION_MS	30000
#define DIAL_MS		10000
#define CONNECT_S	15
#define READ_SIZE	65536
#define FRAME_MOST	(1U << 30)	/* a list of children can be long */
#define XID_AUTH	(-4)

static struct channel channel = { .fd = -1 };
static struct buffer in, out;
/* Where the last frame of @out begins; the size of the first one of @in, once it is taken. */
static size_t begun, taken;
static char host[NI_MAXHOST];
static int64_t last_zxid;

static void link_end_frame(void)
{
	needed(out.failed ? NULL : &out);
	if (out.length)
		jute_set_int(&out, begun, out.length - begun - sizeof(int32_t));
}

static void link_begin_frame(void)
{
	link_end_frame();
	begun = out.length;
	jute_put_int(&out, 0);
}

/* Requests are sent only when no answer is at hand. */
static bool link_frame(struct jute *frame, uint32_t ms)
{
	uint32_t length;
	ssize_t n;

	buffer_drop(&in, taken);
	for (taken = 0;; buffer_added(&in, n)) {
		*frame = (struct jute){ .rest = bytes_of(&in) };
		length = jute_int(frame);
		if (!frame->failed && length <= frame->rest.length)
			break;
		strcpy(channel.error, "it speaks another protocol");
		link_end_frame();
		channel_allow(&channel, ms);
		if (length > FRAME_MOST || channel_write(&channel, buffer_at(&out), out.length))
			return false;
		buffer_empty(&out);
		n = channel_read(&channel, needed(buffer_room(&in, READ_SIZE)), READ_SIZE, true);
		if (n < 0)
			return false;
	}
	frame->rest.length = length;
	taken = sizeof(length) + length;
	return true;
}

static bool link_greet(void)
{
	static const uint8_t password[ZK_PASSWORD];
	struct jute answer;

	buffer_empty(&out);
	taken = in.length;
	link_begin_frame();
	jute_put_int(&out, 0);	/* the protocol's version */
	jute_put_long(&out, 0);	/* the last zxid */
	jute_put_int(&out, SESSION_MS);
	jute_put_long(&out, 0);	/* the session */
	jute_put_bytes(&out, (struct bytes){ password, sizeof(password) });
	jute_put_bool(&out, false);	/* read-only */
	return link_frame(&answer, DIAL_MS);
}

/* Try every address of @server. Sets *@alive if one accepts the connection. */
static bool link_dial(const char *server, bool *alive)
{
	const struct addrinfo hints = { .ai_socktype = SOCK_STREAM };
	const char *port = strrchr(server, ':');
	const int bracket = *server == '[';
	char number[64], endpoint[80];
	struct addrinfo *found, *at;
	bool open = false;
	int error;

	if (!port || !port[1] || strchr(port, ']'))
		errx(EXIT_FAILURE, "'%s' has no port: give HOST:PORT, or several with commas", server);
	snprintf(host, sizeof(host), "%.*s", (int)(port - server) - 2 * bracket, server + bracket);
	error = getaddrinfo(host, port + 1, &hints, &found);
	if (error) {
		snprintf(channel.error, sizeof(channel.error), "%s", gai_strerror(error));
		return false;
	}
	for (at = found; at && !open; at = at->ai_next) {
		if (getnameinfo(at->ai_addr, at->ai_addrlen, number, sizeof(number), NULL, 0,
				NI_NUMERICHOST))
			continue;
		snprintf(endpoint, sizeof(endpoint), "[%s]%s", number, port);
		channel_allow(&channel, DIAL_MS);
		if (!channel_open(&channel, endpoint)) {
			*alive = true;
			open = link_greet();
		}
	}
	freeaddrinfo(found);
	return open;
}

/* At first ZooKeeper may still be starting. In an election, it accepts connections and ends them. */
const char *link_open(const char *servers)
{
	const time_t end = time(NULL) + CONNECT_S;
	const bool first = !host[0];
	char *list, *server, *rest;
	bool open = false, alive;

	if (strchr(servers, '/'))
		errx(EXIT_FAILURE, "'%s' has a path, but only the whole tree can be copied", servers);
	do {
		alive = false;
		list = needed(strdup(servers));
		for (rest = list; !open && (server = strtok_r(rest, ", ", &rest));)
			open = link_dial(server, &alive);
		free(list);
		if (open)
			return host;
	} while ((first || alive) && time(NULL) < end && !sleep(1));
	errx(EXIT_FAILURE, "no session with %s: %s. Is ZooKeeper serving there, without TLS?",
	     servers, channel.error);
}

void link_close(void)
{
	struct jute body;

	link_ask(ZK_CLOSE_SESSION, NULL);
	link_take(&body);
	channel_close(&channel);
}

struct buffer *link_ask(enum zk_opcode opcode, const char *path)
{
	static int32_t xid;

	xid = xid % INT32_MAX + 1;
	link_begin_frame();
	jute_put_int(&out, opcode == ZK_AUTH ? XID_AUTH : xid);
	jute_put_int(&out, opcode);
	if (path)
		jute_put_bytes(&out, bytes_text(path));
	return &out;
}

int64_t link_zxid(void)
{
	return last_zxid;
}

int link_take(struct jute *body)
{
	int64_t zxid;

	if (!link_frame(body, SESSION_MS))
		return LINK_LOST;
	jute_int(body);
	zxid = jute_long(body);
	if (zxid > last_zxid)
		last_zxid = zxid;
	return jute_int(body) ?: body->failed ? ZK_MARSHALLING_ERROR : ZK_OK;
}

void link_check(int error, const char *what, const char *path)
{
	if (error)
		errx(EXIT_FAILURE, "cannot %s %s in ZooKeeper: %s (error %d)", what,
		     show_bytes(bytes_text(path)),
		     error == LINK_LOST ? channel.error :
		     error == ZK_NEEDS_SASL ? "it requires SASL: use --sasl or --kerberos" :
		     error == ZK_NO_AUTH ? "an ACL forbids it" :
		     error == ZK_MARSHALLING_ERROR ? "a message is malformed" : "it refuses", error);
}
