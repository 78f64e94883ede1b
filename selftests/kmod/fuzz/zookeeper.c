// SPDX-License-Identifier: GPL-2.0
/*
 * paxos-zookeeper with three clients, on the fake kernel. The input says what happens next: a
 * client sends requests, perhaps damaged or in pieces, reads, hangs up or takes a session; the
 * kernel holds a request back or loses its outcome; a damaged record is stored; time passes.
 *
 * Answers must come in the order of the requests, and their zxids must not fall. In the end
 * each complete request is answered or its connection closed, and nothing is left behind.
 */
#include <sodium.h>
#include <unistd.h>
#include "lib/harness.h"
#include "gateway/net/connection.h"
#include "gateway/gateway.h"
#include "gateway/store/group.h"
#include "gateway/store/space.h"
#include "gateway/store/store.h"
#include "gateway/zookeeper/census.h"
#include "gateway/zookeeper/feed.h"
#include "gateway/zookeeper/protocol.h"
#include "gateway/zookeeper/words.h"
#include "zookeeper.h"

#define PEERS 3

/* For driver.c: each input starts a gateway. */
unsigned int fuzz_runs = 300;

/**
 * struct peer - a client; @fd is 0 while it has no connection
 * @unsent: bytes that it has yet to send
 * @asked: those that it has sent, from the first request without an answer
 * @heard: the beginning of a frame from the gateway
 * @greeted: the handshake is over, which gave it @session and @password
 */
static struct peer {
	int fd;
	struct buffer unsent, asked, heard;
	bool greeted;
	int32_t xid;
	int64_t zxid, session;
	uint8_t password[ZK_PASSWORD];
} peers[PEERS];

static struct gateway gateway;

int netlink_open(struct netlink *netlink)
{
	return 0;
}

void netlink_close(struct netlink *netlink)
{
}

int group_read(struct group *group, struct netlink *netlink, char *error, size_t size)
{
	*group = (struct group){ .number = 1, .self = 1, .leader = 1 };
	return 0;
}

/* Returns whether anything has happened. */
static bool run_gateway(void)
{
	unsigned int turns = 0;

	while (sd_event_run(gateway.event, 0) > 0)
		must(++turns < 100000, "the loop does not rest");
	return turns;
}

/* Its first frame. ->failed: that is not complete. */
static struct jute frame_of(const struct buffer *stream)
{
	struct jute in = { .rest = bytes_of(stream) };
	const struct bytes frame = jute_buffer(&in);

	return (struct jute){ .rest = frame, .failed = !frame.at };
}

static void drop_frame(struct buffer *stream)
{
	buffer_drop(stream, sizeof(uint32_t) + frame_of(stream).rest.length);
}

static void take_greeting(struct peer *peer, struct jute in)
{
	struct bytes password;

	jute_long(&in);
	peer->session = jute_long(&in);
	password = jute_buffer(&in);
	must(password.length == ZK_PASSWORD, "a malformed ConnectResponse");
	memcpy(peer->password, password.at, ZK_PASSWORD);
	peer->greeted = true;
}

static void take_frame(struct peer *peer, struct jute in)
{
	struct jute request = frame_of(&peer->asked), header = in;
	const int32_t xid = jute_int(&header);
	const int64_t zxid = jute_long(&header);

	if (peer->greeted && xid == ZK_XID_EVENT && zxid == -1)
		return;
	must(!request.failed, "an answer without a request");
	if (peer->greeted) {
		must(xid == jute_int(&request), "an answer out of turn");
		must(!zxid || zxid >= peer->zxid, "a zxid has fallen");
		peer->zxid = zxid ?: peer->zxid;
	} else {
		take_greeting(peer, in);
	}
	drop_frame(&peer->asked);
}

static void hang_up(struct peer *peer)
{
	if (peer->fd)
		close(peer->fd);
	peer->fd = 0;
	buffer_free(&peer->unsent);
	buffer_free(&peer->asked);
	buffer_free(&peer->heard);
}

/* Both return whether any byte has moved. */
static bool receive(struct peer *peer)
{
	static uint8_t bytes[1 << 16];
	const ssize_t n = read(peer->fd, bytes, sizeof(bytes));

	if (!n || (n < 0 && errno != EAGAIN))
		hang_up(peer);
	if (n <= 0)
		return false;
	buffer_add(&peer->heard, bytes, n);
	for (; !frame_of(&peer->heard).failed; drop_frame(&peer->heard))
		take_frame(peer, frame_of(&peer->heard));
	return true;
}

static bool transmit(struct peer *peer, size_t most)
{
	const size_t length = peer->unsent.length < most ? peer->unsent.length : most;
	const ssize_t n = send(peer->fd, buffer_at(&peer->unsent), length, MSG_NOSIGNAL);

	if (n <= 0)
		return false;
	buffer_add(&peer->asked, buffer_at(&peer->unsent), n);
	buffer_drop(&peer->unsent, n);
	return true;
}

/* Connect with the session of @from, if that has one; or send a four-letter word. */
static void dial(struct peer *peer, const struct peer *from, struct input *input)
{
	static const char *const words[] = { "wchs", "stat", "cons", "dump" };
	const unsigned int kind = choose(input, 64);
	struct buffer *out = &peer->unsent;
	int pair[2];

	must(!socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pair) &&
	     connection_new(gateway.wire, pair[0]), "no connection");
	peer->fd = pair[1];
	peer->greeted = false;
	if (kind >= 60) {
		buffer_text(out, words[kind - 60]);
		return;
	}
	jute_put_int(out, 45);
	jute_put_int(out, 0);
	jute_put_long(out, from->zxid);
	jute_put_int(out, 1000 * kind);
	jute_put_long(out, from->session);
	jute_put_bytes(out, (struct bytes){ from->password, ZK_PASSWORD });
	jute_put_bool(out, false);
	peer->zxid = 0;
}

/* An administrator can put any key there. */
static void tamper(struct input *input)
{
	struct buffer key = { 0 }, value = { 0 };
	struct paxos_request request;
	struct paxos_item put;

	make_record(&key, &value, input);
	damage(rarely(input, 4) ? &key : &value, input);
	if (rarely(input, 4))
		value.length = choose(input, value.length);
	put = paxos_put(THEN, (struct paxos_bytes){ buffer_at(&key), key.length },
			(struct paxos_bytes){ buffer_at(&value), value.length }, 0);
	request = space_txn(&gateway, &put, 1);
	store_tell(gateway.store, &request);
	buffer_free(&key);
	buffer_free(&value);
}

static void disturb(struct input *input)
{
	static const uint8_t commands[] = {
		PAXOS_KV_CMD_TXN, PAXOS_KV_CMD_TXN, PAXOS_KV_CMD_GET, PAXOS_KV_CMD_WATCH,
		PAXOS_KV_CMD_BARRIER, PAXOS_KV_CMD_GRANT, PAXOS_KV_CMD_REVOKE,
	};
	const unsigned int kind = choose(input, 16);

	if (kind == 15)
		fake_tick(fake.now + 5000);
	else if (kind == 14)
		inject(FAULT_UNKNOWN, PAXOS_KV_CMD_TXN, 1);
	else if (kernel.held)
		release(choose(input, kernel.held));
	else
		inject(FAULT_HOLD, commands[kind % sizeof(commands)], 1 + choose(input, 3));
}

static void step(struct input *input)
{
	struct peer *peer = &peers[choose(input, PEERS)];
	const unsigned int action = choose(input, 64);

	if (!peer->fd) {
		dial(peer, action < 48 ? peer : &peers[action % PEERS], input);
	} else if (action < 32) {
		make_request(&peer->unsent, input, ++peer->xid);
	} else if (action < 47) {
		transmit(peer, action < 44 ? SIZE_MAX : choose(input, 256));
		run_gateway();
	} else if (action < 53) {
		receive(peer);
	} else if (action < 60) {
		disturb(input);
	} else if (action < 61) {
		tamper(input);
	} else if (action < 63) {
		damage(&peer->unsent, input);
	} else {
		hang_up(peer);
	}
}

/* Without faults, go on until nothing moves. */
static void settle(void)
{
	struct peer *peer;
	bool moved;

	inject(FAULT_NONE);
	while (kernel.held)
		release(0);
	do {
		moved = run_gateway();
		for (peer = peers; peer < peers + PEERS; peer++)
			if (peer->fd && (transmit(peer, SIZE_MAX) || receive(peer)))
				moved = true;
	} while (moved);
}

static void start(void)
{
	char error[256];

	kernel = (struct kernel){ .buffer = INT32_MAX };
	memset(peers, 0, sizeof(peers));
	fake_start(1000000);
	gateway = (struct gateway){ .settings.prefix = "zookeeper/" };
	must(sodium_init() >= 0 && sd_event_new(&gateway.event) >= 0, "no event loop");
	must(!wire_start(&gateway, error, sizeof(error)) &&
	     !store_start(&gateway, error, sizeof(error)), error);
	words_allow("*");
	feed_start(&gateway);
}

static void stop(void)
{
	wire_stop(&gateway);
	census_forget();
	store_stop(&gateway);
	free(gateway.wire);
	sd_event_unref(gateway.event);
	fake_stop();
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size)
{
	struct input input = { bytes, bytes + size };
	struct peer *peer;

	start();
	while (input.at < input.end)
		step(&input);
	settle();
	for (peer = peers; peer < peers + PEERS; peer++) {
		must(!peer->fd || frame_of(&peer->asked).failed, "a request has no answer");
		hang_up(peer);
	}
	settle();
	must(!gateway.wire->connections && !gateway.wire->calls && !gateway.wire->waiting &&
	     !anything_counted(), "a connection has left something");
	stop();
	return 0;
}
