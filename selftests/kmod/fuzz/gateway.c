// SPDX-License-Identifier: GPL-2.0
/*
 * What clients of etcd send, with some bytes changed: messages in protobuf and JSON, and
 * whole connections. What is accepted must stay the same when written and read again, and
 * no connection may leave anything behind. Also users and roles as they are stored, and
 * tokens, of which none that was changed may be accepted. A hashedPassword must be accepted
 * if, and only if, it is a bcrypt hash of a cost that the gateway can bear.
 */
#include <regex.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "gateway/etcd/auth/password.h"
#include "gateway/etcd/auth/token.h"
#include "gateway/etcd/grpc/json.h"
#include "gateway/etcd/grpc/protobuf.h"
#include "gateway/client.h"
#include "gateway/draw.h"
#include "gateway/fuzz_migrate.h"

#define MESSAGES 23
#define MEMORY	 (256 << 20)

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size);

static void broken(const char *what)
{
	fprintf(stderr, "gateway: %s\n", what);
	abort();
}

/* Each three bytes of the input: where to change, and how. */
static void change(struct buffer *text, const uint8_t *bytes, size_t size,
		   size_t from)
{
	uint8_t *at = (uint8_t *)buffer_at(text);
	size_t i, where;

	for (i = 0; i + 3 <= size && i < 24 && text->length > from; i += 3) {
		where = from +
			(bytes[i] << 8 | bytes[i + 1]) % (text->length - from);
		if (bytes[i + 2] < 16)
			text->length = where;
		else if (bytes[i + 2] < 64)
			at[where] ^= 1 << bytes[i + 2] % 8;
		else
			at[where] = bytes[i + 2];
	}
}

static void write_both(const struct message *message, const void *from,
		       struct buffer *protobuf, struct buffer *json)
{
	struct tail tail = { 0 };

	protobuf_write(message, from, &tail);
	buffer_add(protobuf, tail_at(&tail), tail.length);
	free(tail.bytes);
	json_write(message, from, json);
}

/* From memory that ends where the text ends, so that ASan sees what is beyond. */
static const char *read_one(const struct message *message, void *to,
			    const struct buffer *text, bool json,
			    struct arena *arena)
{
	uint8_t *copy = arena_take(arena, text->length);
	const struct bytes bytes = { copy, text->length };
	size_t used;

	memcpy(copy, buffer_at(text), text->length);
	return json ? json_read(message, to, bytes, &used, arena) :
		      protobuf_read(message, to, bytes, arena);
}

static const struct message *choose_message(uint64_t number)
{
	static const struct message *const auth[] = {
		&auth_empty_request, &auth_login_request, &auth_user_request,
		&auth_user_add_request, &auth_user_password_request, &auth_user_grant_request,
		&auth_user_revoke_request, &auth_role_request, &auth_role_add_request,
		&auth_role_grant_request, &auth_role_revoke_request, &auth_status_response,
		&auth_login_response, &auth_users_response, &auth_roles_response,
		&auth_role_response,
	};

	number %= MESSAGES + sizeof(auth) / sizeof(*auth);
	return number < MESSAGES ? draw_messages[number] : auth[number - MESSAGES];
}

static void try_message(uint64_t seed, bool json, const uint8_t *bytes,
			size_t size)
{
	const struct message *message = choose_message(draw_number(&seed));
	struct buffer texts[4] = { 0 };
	struct arena *arena = arena_new(MEMORY);
	void *one = arena_take(arena, message->size), *two;
	unsigned int i;

	write_both(message, draw_message(&seed, message, arena), &texts[0],
		   &texts[1]);
	change(&texts[json], bytes, size, 0);
	if (!read_one(message, one, &texts[json], json, arena)) {
		buffer_empty(&texts[!json]);
		write_both(message, one, &texts[2], &texts[!json]);
		two = arena_take(arena, message->size);
		if (read_one(message, two, &texts[2], false, arena))
			broken("does not read what it has written");
		buffer_empty(&texts[json]);
		write_both(message, two, &texts[3], &texts[json]);
		if (texts[2].length != texts[3].length ||
		    (texts[2].length &&
		     memcmp(buffer_at(&texts[2]), buffer_at(&texts[3]),
			    texts[2].length)))
			broken("reads something else than it has written");
	}
	for (i = 0; i < 4; i++)
		buffer_free(&texts[i]);
	arena_free(arena);
}

static void store_auth(const char *key, const struct auth_value *value,
		       const uint8_t *bytes, size_t size)
{
	static uint64_t revision;
	struct buffer text = { 0 }, json = { 0 };

	write_both(&auth_value, value, &text, &json);
	change(&text, bytes, size, 0);
	revision++;
	auth_cache_apply(&(struct paxos_pair){
		.key = paxos_string(key), .value = { buffer_at(&text), text.length },
		.create = revision, .mod = revision, .version = 1,
	});
	buffer_free(&text);
	buffer_free(&json);
}

static void try_token(struct auth_entry *user, const uint8_t *bytes, size_t size)
{
	char room[AUTH_TOKEN_SIZE];
	const struct bytes token = auth_token_make(room, user, 1);
	struct buffer text = { 0 };
	struct bytes copy;

	buffer_add(&text, token.at, token.length);
	change(&text, bytes, size, 0);
	copy = (struct bytes){ memcpy(malloc(text.length), buffer_at(&text), text.length),
			       text.length };
	if (auth_token_check(copy, 1) != (space_order(&copy, &token) ? NULL : user))
		broken("a token must be valid if, and only if, it is unchanged");
	free((void *)copy.at);
	buffer_free(&text);
}

static void try_auth(uint64_t seed, const uint8_t *bytes, size_t size)
{
	static const uint8_t secret[AUTH_SECRET];
	const struct auth_value state = { .enabled = true, .secret = { secret, AUTH_SECRET } };
	struct bytes name = { (const uint8_t *)"a", 1 };
	struct arena *arena = arena_new(MEMORY);
	struct auth_value *value = draw_message(&seed, &auth_value, arena);
	const size_t few = size < 6 ? size : 6;
	const struct auth_ranges *ranges;
	struct auth_entry *user;

	value->roles = (struct list){ &name, 1 };
	store_auth(AUTH_KEY_STATE, &state, bytes, seed % 4 == 0 ? few : 0);
	store_auth(AUTH_KEY_ROLE "a", value, bytes, seed % 4 == 1 ? few : 0);
	store_auth(AUTH_KEY_USER "a", value, bytes, seed % 4 == 2 ? few : 0);
	user = auth_find(&auth_cache.users, name);
	ranges = user ? auth_user_ranges(user, AUTH_READ) : NULL;
	if (ranges)
		auth_ranges_cover(ranges, name, (struct bytes){ bytes, few });
	if (user && auth_enabled())
		try_token(user, bytes, seed % 8 < 4 ? size : few / 2);
	auth_cache_clear();
	arena_free(arena);
}

static bool is_bcrypt(const char *hash)
{
	static regex_t form;

	if (!form.re_nsub &&
	    regcomp(&form, "^\\$2[aby]\\$(0[4-9]|1[0-4])\\$[./0-9A-Za-z]{53}$", REG_EXTENDED))
		broken("cannot compile a pattern");
	return !regexec(&form, hash, 0, NULL, 0);
}

static void try_hash(uint64_t seed, const uint8_t *bytes, size_t size)
{
	static const char costs[] = "0014590 \t+-x";
	char hash[AUTH_HASH_LENGTH + 2], encoded[2 * sizeof(hash)];
	struct buffer plain = { 0 }, text = { 0 };
	struct auth_hashing hashing = { 0 };
	const size_t few = size < 3 ? 0 : 3;
	struct bytes copy;
	bool accepted;

	snprintf(hash, sizeof(hash), "$2%c$%c%c$%0*d", "abyx"[draw_number(&seed) % 4],
		 costs[draw_number(&seed) % strlen(costs)],
		 costs[draw_number(&seed) % strlen(costs)], seed % 8 ? 53 : 54, 0);
	buffer_text(&plain, hash);
	change(&plain, bytes, seed % 3 == 1 ? few : 0, 0);
	sodium_bin2base64(encoded, sizeof(encoded), buffer_at(&plain), plain.length,
			  sodium_base64_VARIANT_ORIGINAL);
	buffer_text(&text, encoded);
	change(&text, bytes, seed % 3 == 2 ? few : 0, 0);
	copy = (struct bytes){ memcpy(malloc(text.length), buffer_at(&text), text.length),
			       text.length };
	accepted = !auth_password_import(&hashing, copy);
	buffer_add(&plain, "", 1);
	if (accepted && !is_bcrypt(hashing.hash))
		broken("accepts a hashedPassword that is not one");
	if (bytes_are(copy, encoded) && plain.length == AUTH_HASH_LENGTH + 1 &&
	    is_bcrypt((const char *)buffer_at(&plain)) &&
	    (!accepted || memcmp(hashing.hash, buffer_at(&plain), plain.length)))
		broken("refuses or changes a valid hashedPassword");
	free((void *)copy.at);
	buffer_free(&plain);
	buffer_free(&text);
}

static void add_http1(struct buffer *text)
{
	buffer_text(
		text,
		"POST /v3/kv/put HTTP/1.1\r\nContent-Length: 29\r\n\r\n"
		"{\"key\":\"aw==\",\"value\":\"dg==\"}"
		"POST /v3/lease/keepalive HTTP/1.1\r\nTransfer-Encoding: chunked\r\n"
		"\r\n9\r\n{\"ID\":7} \r\n8\r\n{\"ID\":8}\r\n0\r\n\r\n"
		"GET /health HTTP/1.1\r\nConnection: keep-alive\r\n\r\n"
		"POST /v3/watch HTTP/1.1\r\nContent-Length: 21\r\n\r\n"
		"{\"create_request\":{}}");
}

static void add_http2(struct buffer *text)
{
	static const struct api_put_request put = {
		.key = { (const uint8_t *)"k", 1 },
		.value = { (const uint8_t *)"v", 1 },
	};
	static const struct api_watch_request watch = { 0 };
	struct client *client = client_open();
	const uint8_t *at;
	ssize_t n;

	client_call(client, "/etcdserverpb.KV/Put", &put, &api_put_request,
		    "5S", true);
	client_call(client, "/etcdserverpb.Watch/Watch", &watch,
		    &api_watch_request, NULL, false);
	client_call(client, "/v3lockpb.Lock/Lock", &put, &api_put_request, "1m",
		    true);
	while ((n = nghttp2_session_mem_send(client->session, &at)) > 0)
		buffer_add(text, at, n);
	nghttp2_submit_rst_stream(client->session, 0, 3, NGHTTP2_CANCEL);
	nghttp2_submit_ping(client->session, 0, NULL);
	while ((n = nghttp2_session_mem_send(client->session, &at)) > 0)
		buffer_add(text, at, n);
	client_close(client);
}

static void try_connection(struct buffer *text, const uint8_t *bytes,
			   size_t size, size_t from, size_t cut)
{
	static uint8_t answer[1 << 16];
	const int fd = gateway_connect();
	size_t at, n;

	change(text, bytes, size, from);
	for (at = 0; at < text->length; at += n) {
		n = text->length - at < cut ? text->length - at : cut;
		if (send(fd, buffer_at(text) + at, n, MSG_NOSIGNAL) !=
		    (ssize_t)n)
			break;
		gateway_run();
		while (recv(fd, answer, sizeof(answer), 0) > 0)
			;
	}
	close(fd);
	gateway_run();
	if (gateway.wire->connections || gateway.wire->calls ||
	    gateway.wire->waiting)
		broken("a connection has left something");
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size)
{
	static struct buffer http1, http2;
	struct buffer text = { 0 };
	uint64_t seed;

	if (size < 10)
		return 0;
	if (!gateway.event) {
		gateway_open();
		add_http1(&http1);
		add_http2(&http2);
	}
	memcpy(&seed, bytes, sizeof(seed));
	if (bytes[8] >= 224) {
		try_auth(seed, bytes + 9, size - 9);
		try_hash(seed, bytes + 9, size - 9);
		return 0;
	}
	if (bytes[8] >= 208) {
		fuzz_migrate(bytes + 9, size - 9);
		return 0;
	}
	if (bytes[8] % 4 < 2) {
		try_message(seed, bytes[8] % 2, bytes + 9, size - 9);
		return 0;
	}
	buffer_add(&text, buffer_at(bytes[8] % 2 ? &http1 : &http2),
		   bytes[8] % 2 ? http1.length : http2.length);
	/* The first 24 bytes of HTTP/2 are always the same. */
	try_connection(&text, bytes + 9, size - 9, bytes[8] % 2 ? 0 : 24,
		       seed % 2 ? text.length : 1 + seed % 100);
	buffer_free(&text);
	return 0;
}
