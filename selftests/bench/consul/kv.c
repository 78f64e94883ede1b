// SPDX-License-Identifier: GPL-2.0
/*
 * A value has the number of its key and the time of its put, so no put repeats a value.
 * Each key has one writer, so a get knows the value that it must find.
 */
#include <inttypes.h>
#include <sodium.h>
#include "client.h"

#define VALUE_SIZE	100
#define KEY_DIGITS	9	/* whole groups of base64 */

/* When this process last put the key, or 0. */
static uint64_t *stamp_of(uint32_t key)
{
	static uint64_t *stamps;

	if (!stamps)
		stamps = place_alloc(n_keys * sizeof(*stamps));
	return &stamps[key];
}

static const char *value_of(uint32_t key, uint64_t stamp)
{
	static char value[2 * VALUE_SIZE];

	snprintf(value, sizeof(value), "%0*u%0*" PRIu64, KEY_DIGITS, key,
		 VALUE_SIZE - KEY_DIGITS, stamp);
	return value;
}

/* Without a stamp, only the start that all values of the key have. */
static const char *base64_of(uint32_t key, uint64_t stamp)
{
	static char text[2 * VALUE_SIZE];

	return sodium_bin2base64(text, sizeof(text), (const uint8_t *)value_of(key, stamp),
				 stamp ? VALUE_SIZE : KEY_DIGITS, sodium_base64_VARIANT_ORIGINAL);
}

void expect_value(const struct http *http, uint32_t key, uint64_t stamp)
{
	http_expect(http, base64_of(key, stamp));
}

void ask_txn(struct http *http, const char *folder, uint32_t first, uint32_t end)
{
	char body[HTTP_MAX] = "[", *at = body + 1;
	uint32_t key;

	for (key = first; key < end && key < first + TXN_KEYS; key++)
		at += sprintf(at,
			      "{\"KV\":{\"Verb\":\"set\",\"Key\":\"%s/%07u\",\"Value\":\"%s\"}},",
			      folder, key, base64_of(key, place_clock()));
	at[-1] = ']';
	http_ask(http, body, "txn");
}

bool ask_load(struct client *client)
{
	static uint32_t next;

	if (next >= n_keys)
		return false;
	ask_txn(&client->http, "loaded", next, n_keys);
	next += TXN_KEYS;
	return true;
}

bool ask_put(struct client *client)
{
	const uint32_t key = crowd_draw(n_keys / n_clients) * n_clients + (client - clients);

	*stamp_of(key) = place_clock();
	http_ask(&client->http, value_of(key, *stamp_of(key)), "kv/loaded/%07u", key);
	return true;
}

bool receive_put(struct client *client)
{
	if (!http_read(&client->http))
		return false;
	http_expect(&client->http, "true");
	return true;
}

bool ask_get(struct client *client)
{
	client->subject = crowd_draw(n_keys);
	http_ask(&client->http, NULL, "kv/loaded/%07u?consistent", client->subject);
	return true;
}

bool receive_get(struct client *client)
{
	if (!http_read(&client->http))
		return false;
	expect_value(&client->http, client->subject, *stamp_of(client->subject));
	return true;
}
