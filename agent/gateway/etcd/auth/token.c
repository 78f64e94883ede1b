// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <sodium.h>
#include <stddef.h>
#include "base/base64.h"
#include "token.h"

#define BASE64	sodium_base64_VARIANT_URLSAFE_NO_PADDING
#define BEARER	"Bearer "
#define SETS	4096
#define WAYS	4

struct token {
	uint8_t mac[24];
	uint64_t issued;	/* little-endian */
	uint8_t name[PAXOS_KV_KEY_MAX];
};

#define HEAD offsetof(struct token, name)

_Static_assert(sodium_base64_ENCODED_LEN(sizeof(struct token), BASE64) <=
	       AUTH_TOKEN_SIZE, "a token must fit");

/* When tokens were last used here. The client of an evicted one logs in again. */
static struct use {
	uint64_t id;
	int64_t when;
} uses[SETS][WAYS];

static void token_sign(uint8_t *mac, const struct token *token,
		       const struct auth_entry *user)
{
	const uint64_t head[] = { token->issued, htole64(user->value.stamp) };
	crypto_generichash_state state;

	crypto_generichash_init(&state, auth_cache.state->value.secret.at,
				AUTH_SECRET, sizeof(token->mac));
	crypto_generichash_update(&state, (const uint8_t *)head, sizeof(head));
	crypto_generichash_update(&state, user->name.at, user->name.length);
	crypto_generichash_final(&state, mac, sizeof(token->mac));
}

struct bytes auth_token_make(char text[AUTH_TOKEN_SIZE],
			     const struct auth_entry *user, int64_t now)
{
	struct token token = { .issued = htole64(now) };

	memcpy(token.name, user->name.at, user->name.length);
	token_sign(token.mac, &token, user);
	sodium_bin2base64(text, AUTH_TOKEN_SIZE, (const uint8_t *)&token,
			  HEAD + user->name.length, BASE64);
	return from_store(paxos_string(text));
}

static bool recent(int64_t when, int64_t now)
{
	return when > now - AUTH_TOKEN_LIFE && when < now + AUTH_TOKEN_LIFE;
}

/* Return: false if it has expired. */
static bool token_use(const struct token *token, int64_t now)
{
	struct use *set, *use;
	unsigned int i;
	uint64_t id;

	memcpy(&id, token->mac, sizeof(id));
	set = uses[id % SETS];
	use = set;
	for (i = 1; i < WAYS && use->id != id; i++)
		if (set[i].id == id || set[i].when < use->when)
			use = &set[i];
	if (!recent(le64toh(token->issued), now) &&
	    !(use->id == id && recent(use->when, now)))
		return false;
	*use = (struct use){ id, now };
	return true;
}

struct auth_entry *auth_token_check(struct bytes text, int64_t now)
{
	struct auth_entry *user;
	struct token token;
	uint8_t mac[sizeof(token.mac)];
	size_t length;

	if (text.length > strlen(BEARER) && !memcmp(text.at, BEARER, strlen(BEARER))) {
		text.at += strlen(BEARER);
		text.length -= strlen(BEARER);
	}
	if (!base64_decode(&token, sizeof(token), (const char *)text.at, text.length, NULL,
			   &length, BASE64) ||
	    length < HEAD)
		return NULL;
	user = auth_find(&auth_cache.users, (struct bytes){ token.name, length - HEAD });
	if (!user)
		return NULL;
	token_sign(mac, &token, user);
	if (sodium_memcmp(mac, token.mac, sizeof(mac)))
		return NULL;
	return !now || token_use(&token, now) ? user : NULL;
}
