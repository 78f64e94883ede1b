// SPDX-License-Identifier: GPL-2.0
/* The rights of the tokens that callers present for /v1/agent. Only the members know them. */
#include <sodium.h>
#include "gateway/consul/access.h"
#include "gateway/consul/acl/rights.h"
#include "gateway/consul/fleet.h"
#include "gateway/consul/route.h"
#include "gateway/refusal.h"
#include "own.h"

/* The member's own view may be half a second old, and a revocation takes under one. */
#define FRESH	 (SECOND * 2 / 5)
#define PATIENCE SECOND
#define TOKENS	 256

struct waiter {
	TAILQ_ENTRY(waiter) link;
	struct request *request;
};

/* @rights: as a member last knew them, or NULL. @asked: when. */
struct token {
	struct remote remote;
	struct rights *rights;
	uint64_t asked;
	bool asks;

	TAILQ_HEAD(waiters, waiter) waiters;
	uint8_t hash[crypto_generichash_BYTES];
};

static struct token *tokens[TOKENS];

static void token_serve(const struct token *token, struct request *request)
{
	request->rights = rights_get(token->rights);
	route_request(request);
}

/* As in Consul, the last known rights apply while no member answers: TTL checks must go on. */
static void token_answered(struct remote *remote, const char *failure)
{
	struct token *token = owner_of(remote, struct token, remote);
	struct fault fault = { 0 };
	json_t *answer = remote_json(remote, failure, &fault);
	struct request *request;

	remote_clear(remote);
	if (answer || fault.code == 403) {
		struct rights *rights = answer ? rights_from(answer) : NULL;

		if (strcmp(rights ? rights_digest(rights) : "",
			   token->rights ? rights_digest(token->rights) : ""))
			state_save();
		rights_put(token->rights);
		token->rights = rights;
	}
	if (answer && !token->rights)
		fault_set(&fault, 500, "The member's answer describes no rights");
	json_decref(answer);
	while (!TAILQ_EMPTY(&token->waiters)) {
		request = TAILQ_FIRST(&token->waiters)->request;
		TAILQ_REMOVE(&token->waiters, TAILQ_FIRST(&token->waiters), link);
		if (request->http1)
			connection_pause(request->http1->connection, false);
		if (!request->http1)
			reply_end(request);
		else if (token->rights)
			token_serve(token, request);
		else
			reply_fault(request, &fault);
	}
	token->asks = false;
}

/* Unknown tokens make room first, so that they cannot push out the others. */
static uint64_t token_worth(const struct token *token)
{
	return !token ? 1 : token->asks ? UINT64_MAX : token->rights ? token->asked : 0;
}

/* NULL: there is no room. */
static struct token *token_of_hash(const uint8_t hash[crypto_generichash_BYTES])
{
	struct token **at, **spare = tokens;

	for (at = tokens; at < tokens + TOKENS; at++) {
		if (*at && !sodium_memcmp(hash, (*at)->hash, sizeof((*at)->hash)))
			return *at;
		if (token_worth(*at) < token_worth(*spare))
			spare = at;
	}
	*spare = *spare ?: calloc(1, sizeof(**spare));
	if (!*spare || (*spare)->asks)
		return NULL;
	rights_put((*spare)->rights);
	(*spare)->rights = NULL;
	TAILQ_INIT(&(*spare)->waiters);
	memcpy((*spare)->hash, hash, sizeof((*spare)->hash));
	return *spare;
}

static struct token *token_find(const char *secret)
{
	uint8_t hash[crypto_generichash_BYTES];

	crypto_generichash(hash, sizeof(hash), (const uint8_t *)secret, strlen(secret), NULL, 0);
	return token_of_hash(hash);
}

static void token_ask(struct token *token, const char *secret)
{
	if (token->asks)
		return;
	token->asks = true;
	token->asked = timer_now();
	token->remote = (struct remote){
		.done = token_answered, .patience = PATIENCE, .repeatable = true,
	};
	remote_write(&token->remote, "GET", remote_text(FLEET_RIGHTS), secret, "", remote_text(""));
	remote_send(&token->remote);
}

void tokens_prefetch(void)
{
	struct token *token = token_find(options.default_token ?: "");

	if (token)
		token_ask(token, options.default_token);
}

json_t *tokens_describe(void)
{
	char hex[2 * crypto_generichash_BYTES + 1];
	json_t *all = json_object();

	for (struct token **at = tokens; at < tokens + TOKENS; at++)
		if (*at && (*at)->rights)
			catalog_set(&all, sodium_bin2hex(hex, sizeof(hex), (*at)->hash,
							 sizeof((*at)->hash)),
				    rights_describe((*at)->rights));
	return all;
}

void tokens_restore(json_t *described)
{
	json_t *description;
	const char *hex;

	json_object_foreach(described, hex, description) {
		uint8_t hash[crypto_generichash_BYTES] = { 0 };
		struct token *token;

		sodium_hex2bin(hash, sizeof(hash), hex, strlen(hex), NULL, NULL, NULL);
		token = token_of_hash(hash);
		if (token && !token->rights) {
			token->rights = rights_from(description);
			/* Long ago, but worth more than an empty place. */
			token->asked = 2;
		}
	}
}

/* A commit needs it, perhaps after the caller has left. False: it has answered. */
static bool keep_secret(struct request *request, const char *secret)
{
	struct parameter *kept = request_take(request, sizeof(*kept) + strlen(secret) + 1);

	if (!kept)
		return false;
	*kept = (struct parameter){ "token", strcpy((char *)(kept + 1), secret), request->parameters };
	request->parameters = kept;
	return true;
}

void rights_fetch(struct request *request)
{
	const char *secret = access_token(request) ?: options.default_token;
	struct token *token = token_find(secret ?: "");
	struct waiter *waiter;

	if (!token) {
		refusal_note(LIMIT_IN_FLIGHT);
		return reply_text(request, 429, "Too many different tokens at a time");
	}
	if (secret && !keep_secret(request, secret))
		return;
	if (token->rights && !token->asks && timer_now() - token->asked < FRESH)
		return token_serve(token, request);
	waiter = request_take(request, sizeof(*waiter));
	if (!waiter || !request_keep_body(request))
		return;
	waiter->request = request;
	connection_pause(request->http1->connection, true);
	TAILQ_INSERT_TAIL(&token->waiters, waiter, link);
	token_ask(token, secret);
}
