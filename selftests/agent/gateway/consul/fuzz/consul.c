// SPDX-License-Identifier: GPL-2.0
/*
 * paxos-consul with three clients, on the fake kernel, in virtual time. The input says what
 * happens next: a client sends a request, perhaps damaged or in pieces, or hangs up; a DNS query
 * comes; the service file is reloaded; the probe answers; paxosctl registers a service or
 * changes the gateway's records; the kernel fails; time passes.
 *
 * Each request gets one well-formed answer, and JSON in it parses. Unless paxosctl has changed
 * them, the records refer only to what exists. In the end nothing is left behind.
 *
 * The gateway can start only once in a process, so an input ends by emptying the store.
 */
#include <sys/socket.h>
#include <unistd.h>
#include <zlib.h>
#include "gateway/consul/agent.h"
#include "gateway/consul/agent/checks.h"
#include "gateway/consul/presence.h"
#include "gateway/consul/stats.h"
#include "gateway/net/connection.h"
#include "fuzz.h"

#define PEERS	    3
#define OWN_RECORDS 6		/* node, service, check, guard, alive and mode */
#define BUDGET	    (64 << 20)	/* of all arenas */
#define GO_ON	    "HTTP/1.1 100 Continue\r\n\r\n"

/* For driver.c. */
unsigned int fuzz_runs = 60;

/**
 * struct peer - a client; @fd is 0 while it has no connection
 * @unsent: bytes that it has yet to send
 * @asked: a byte for each request without an answer: whether it is a HEAD
 * @heard: the beginning of an answer
 * @damaged: after @asked it has sent something that may be any number of requests
 * @closed: an answer has announced the end of the connection
 */
static struct peer {
	int fd;
	struct buffer unsent, asked, heard;
	bool damaged, closed;
} peers[PEERS];

static bool tampered;

static void hang_up(struct peer *peer)
{
	if (peer->fd)
		close(peer->fd);
	buffer_free(&peer->unsent);
	buffer_free(&peer->asked);
	buffer_free(&peer->heard);
	*peer = (struct peer){ 0 };
}

static void unzip(struct buffer *out, struct bytes body)
{
	z_stream stream = { .next_in = (uint8_t *)body.at, .avail_in = body.length };
	int result = inflateInit2(&stream, 16 + MAX_WBITS);

	while (result == Z_OK) {
		stream.avail_out = 4096;
		stream.next_out = buffer_room(out, stream.avail_out);
		result = inflate(&stream, Z_NO_FLUSH);
		buffer_added(out, stream.total_out - out->length);
	}
	must(result == Z_STREAM_END && !stream.avail_in, "malformed gzip");
	inflateEnd(&stream);
}

static void check_body(const char *head, struct bytes body)
{
	const size_t flags = JSON_DECODE_ANY | JSON_DECODE_INT_AS_REAL | JSON_ALLOW_NUL |
			     (tampered ? 0 : JSON_REJECT_DUPLICATES);
	struct buffer text = { 0 };
	json_t *json = NULL;

	if (strstr(head, "\r\nContent-Encoding: gzip\r\n"))
		unzip(&text, body);
	else
		buffer_add(&text, body.at, body.length);
	trace("body", buffer_at(&text), text.length);
	if (body.length && strstr(head, "\r\nContent-Type: application/json\r\n")) {
		json = json_loadb((const char *)buffer_at(&text), text.length, flags, NULL);
		must(json, "malformed JSON");
	}
	json_decref(json);
	buffer_free(&text);
}

/* Returns the length of the body. */
static size_t check_head(const char *head)
{
	const char *line = strstr(head, "\r\n"), *length = strstr(head, "\r\nContent-Length: ");
	unsigned int code = 0;

	must(sscanf(head, "HTTP/1.1 %3u ", &code) == 1 && *http1_reason(code) && length,
	     "a malformed answer");
	for (; line[2]; line = strstr(line + 2, "\r\n"))
		must(strcspn(line + 2, ":") < strcspn(line + 2, "\r\n") &&
		     strpbrk(line + 2, "\r\n") == strstr(line + 2, "\r\n"), "a malformed header field");
	return strtoul(strchr(length, ' '), NULL, 10);
}

/* Returns false if more has to come first. */
static bool take_answer(struct peer *peer)
{
	const char *text = string_of(&peer->heard), *end = strstr(text, "\r\n\r\n");
	struct bytes body = { (const uint8_t *)end, 0 };
	size_t size;
	char *head;

	if (!end)
		return false;
	must(!peer->closed && (peer->asked.length || peer->damaged), "an answer without a request");
	if (!strncmp(text, GO_ON, strlen(GO_ON))) {
		buffer_drop(&peer->heard, strlen(GO_ON));
		return true;
	}
	head = strndup(text, end + 2 - text);
	size = check_head(head);
	body.at += 4;
	body.length = *buffer_at(&peer->asked) ? 0 : size;
	size = end + 4 - text + body.length;
	if (size > peer->heard.length) {
		free(head);
		return false;
	}
	trace("answer", head, strlen(head));
	if (body.length)
		check_body(head, body);
	peer->closed = strstr(head, "\r\nConnection: close\r\n");
	buffer_drop(&peer->heard, size);
	buffer_drop(&peer->asked, !!peer->asked.length);
	free(head);
	return true;
}

/* Both return whether anything has happened. */
static bool receive(struct peer *peer)
{
	static uint8_t bytes[1 << 16];
	const ssize_t n = read(peer->fd, bytes, sizeof(bytes));

	if (n < 0 && errno == EAGAIN)
		return false;
	if (n <= 0) {
		must(peer->closed && !peer->heard.length, "the gateway hangs up without notice");
		hang_up(peer);
		return true;
	}
	buffer_add(&peer->heard, bytes, n);
	while (take_answer(peer))
		continue;
	return true;
}

static bool transmit(struct peer *peer, size_t length)
{
	const ssize_t n = length ? send(peer->fd, buffer_at(&peer->unsent), length, MSG_NOSIGNAL) : 0;

	if (n > 0)
		buffer_drop(&peer->unsent, n);
	return n > 0;
}

static void dial(struct peer *peer)
{
	int pair[2];

	must(!socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pair) &&
	     connection_new(consul->wire, pair[0]), "no connection");
	peer->fd = pair[1];
}

static void ask(struct peer *peer, struct input *input)
{
	struct buffer request = { 0 };
	bool head;

	if (peer->damaged)
		hang_up(peer);
	if (!peer->fd)
		dial(peer);
	make_request(&request, input);
	peer->damaged = rarely(input, 32);
	if (peer->damaged)
		damage(&request, input);
	/* Whether an answer to a malformed HEAD has a body is anyone's guess. */
	head = memmem(buffer_at(&request), request.length, "HEAD", 4);
	if (head) {
		buffer_empty(&request);
		buffer_text(&request, "HEAD /v1/kv/a HTTP/1.1\r\n\r\n");
		peer->damaged = false;
	}
	trace("request", buffer_at(&request), request.length);
	buffer_add(&peer->asked, &head, !peer->damaged);
	buffer_add(&peer->unsent, buffer_at(&request), request.length);
	buffer_free(&request);
}

/* A mutant of one record, under its own key or another one; or its deletion. */
static void tamper(struct input *input)
{
	const struct record *record = choose_record(input, "");
	struct buffer key = { 0 }, value = { 0 };

	tampered = true;
	buffer_text(&key, consul->settings.prefix);
	if (record && !rarely(input, 4))
		buffer_text(&key, record->key);
	else
		make_text(&key, input, "<record>");
	/* The key of a holder ends with a NUL. */
	buffer_add(&key, "", rarely(input, 8));
	if (record)
		make_mutant(&value, input, record->json);
	trace("put", buffer_at(&key), key.length);
	trace("as", buffer_at(&value), value.length);
	host_write((struct bytes){ buffer_at(&key), key.length }, rarely(input, 8) ? NULL : &value,
		   rarely(input, 8));
	buffer_free(&key);
	buffer_free(&value);
}

static void register_natively(struct input *input)
{
	struct buffer key = { 0 }, address = { 0 };

	make_text(&key, input, "service/<service>/<tag>");
	make_text(&address, input, "<place>");
	trace("register", buffer_at(&key), key.length);
	host_write((struct bytes){ buffer_at(&key), key.length }, &address, !rarely(input, 4));
	buffer_free(&key);
	buffer_free(&address);
}

static void step(struct input *input)
{
	static const unsigned int waits[] = { 100, 1000, 6000, 25000, 100000, 2 * NODE_TIMEOUT_MS };
	struct peer *peer = &peers[choose(input, PEERS)];
	const unsigned int action = choose(input, 64);

	if (action < 42) {
		ask(peer, input);
		if (action < 39)
			transmit(peer, peer->unsent.length -
				       (action < 37 ? 0 : choose(input, peer->unsent.length)));
	} else if (action < 49) {
		ask_dns(input);
	} else if (action < 53) {
		host_wait(PICK(input, waits));
	} else if (action < 56) {
		host_disturb(input);
	} else if (action < 58) {
		outside_probe(input);
	} else if (action < 60) {
		buffer_empty(&service_file);
		make_json(&service_file, input, "<file>");
		trace("file", buffer_at(&service_file), service_file.length);
		agent_reload();
	} else if (action == 60) {
		register_natively(input);
	} else if (action == 61) {
		tamper(input);
	} else {
		hang_up(peer);
	}
	if (rarely(input, 8))
		return;
	while (host_run() | outside_work())
		continue;
	if (peer->fd)
		receive(peer);
}

static void rest(void)
{
	struct peer *peer;
	bool moved;

	do {
		moved = host_run() | outside_work();
		for (peer = peers; peer < peers + PEERS; peer++)
			if (peer->fd && (transmit(peer, peer->unsent.length) || receive(peer)))
				moved = true;
	} while (moved);
}

/* Outlast a blocking query and a renewal of the node's lease, and then what is retried. */
static void settle(void)
{
	unsigned int i;

	for (i = 0; i < 3; i++) {
		rest();
		host_wait(i ? 1000 : NODE_TIMEOUT_MS / 5);
	}
	rest();
}

static void await_answers(struct peer *peer)
{
	size_t before;

	while (peer->asked.length) {
		before = peer->asked.length;
		settle();
		must(peer->asked.length < before, "a request has no answer");
	}
	hang_up(peer);
}

static void check_record(const struct record *record)
{
	const char *node = record_text(record, "Node"), *service = record_text(record, "ServiceID");
	const struct record *check;
	const char *id;
	json_t *value;

	if (layout_after(record->key, LAYOUT_DELAY))
		return;
	must(!*node || mirror_get(KEY(LAYOUT_NODE, node, NULL)), "a record has outlived its node");
	must(!*service || mirror_get(KEY(LAYOUT_SERVICE, node, service)),
	     "a check has outlived its service");
	must(!layout_after(record->key, LAYOUT_LOCK) ||
	     mirror_get(KEY(LAYOUT_SESSION, record_text(record, "Session"), NULL)),
	     "a lock has outlived its session");
	json_object_foreach(json_object_get(record->json, "Needs"), id, value) {
		check = mirror_get(KEY(LAYOUT_CHECK, node, id));
		must(check && strcmp(record_text(check, "Status"), CRITICAL),
		     "a session has outlived its check");
	}
}

static void empty_store(void)
{
	const struct record *record;
	size_t n = 0;

	outside_reset();
	agent_reload();
	rest();
	host_write((struct bytes){ (const uint8_t *)"service/", 8 }, NULL, false);
	host_write((struct bytes){ (const uint8_t *)"consul/", 7 }, NULL, false);
	settle();
	mirror_for_each(record, "")
		n++;
	must(presence_established() && n == OWN_RECORDS && !checks_count(),
	     "the gateway does not start afresh in an empty store");
	must(!consul->wire->connections && !consul->wire->calls && !consul->wire->waiting &&
	     !stats.blocked, "a connection has left something");
	n = 0;
	must(arena_budget_charge(&n, BUDGET) && arena_budget_charge(&n, 0),
	     "a request has kept memory");
	tampered = false;
}

static void fill_store(struct peer *peer)
{
	const uint64_t before = stats.answers[2];
	unsigned int i;

	dial(peer);
	for (i = 0; make_basic(&peer->unsent, i); i++) {
		buffer_add(&peer->asked, "", 1);
		rest();
	}
	must(stats.answers[2] == before + i && mirror_next(LAYOUT_LOCK, NULL),
	     "a basic request has failed");
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size)
{
	struct input input = { bytes, bytes + size };
	const struct record *record;
	struct peer *peer;

	if (!consul) {
		options.acl = MODE_ACL;
		host_start();
		empty_store();
	}
	fill_store(peers);
	while (input.at < input.end)
		step(&input);
	host_heal();
	settle();
	for (peer = peers; peer < peers + PEERS; peer++)
		await_answers(peer);
	mirror_for_each(record, "")
		if (!tampered)
			check_record(record);
	empty_store();
	return 0;
}
