// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <sodium.h>
#include "access.h"
#include "acl/mode.h"
#include "acl/records.h"
#include "base/config_lines.h"
#include "feed.h"
#include "options.h"

#define TOKENS	    256
#define TOKEN_LEAST 16
#define TOKEN_MOST  256
#define BEARER	    "Bearer "

/* Hashes have one length, so comparing them takes constant time. */
static struct {
	uint8_t hash[crypto_generichash_BYTES];
	enum access access;
} tokens[TOKENS];
static unsigned int n_tokens;

static void token_hash(uint8_t hash[crypto_generichash_BYTES], const char *token)
{
	crypto_generichash(hash, crypto_generichash_BYTES, (const uint8_t *)token, strlen(token),
			   NULL, 0);
}

static enum access token_access(const char *token)
{
	uint8_t hash[crypto_generichash_BYTES];
	unsigned int i;

	token_hash(hash, token);
	for (i = 0; i < n_tokens; i++)
		if (!sodium_memcmp(hash, tokens[i].hash, sizeof(hash)))
			return tokens[i].access;
	return ACCESS_NONE;
}

struct token_file {
	struct config_lines lines;
	enum access access;
	char **secret;
};

static int token_add(void *context, char *line)
{
	struct token_file *file = context;
	const char *token = config_trim(line), *wrong = NULL;
	size_t length = 0;

	if (!*token || *token == '#')
		return 0;
	while (isgraph((unsigned char)token[length]))
		length++;
	if (token[length] || length < TOKEN_LEAST || length > TOKEN_MOST)
		wrong = "a token has 16 to 256 ASCII characters, and no blanks";
	else if (file->secret)
		wrong = *file->secret ? "it has more than one" : NULL;
	else if (token_access(token))
		wrong = "this token is listed twice";
	else if (n_tokens == TOKENS)
		wrong = "there may be at most 256 tokens";
	if (wrong)
		return config_fault(&file->lines, file->lines.line, "%s", wrong);
	if (file->secret) {
		*file->secret = strdup(token);
		return 0;
	}
	token_hash(tokens[n_tokens].hash, token);
	tokens[n_tokens++].access = file->access;
	return 0;
}

static const char *token_hidden(const char *line)
{
	(void)line;
	return "(not shown)";
}

const char *access_load(const char *path, enum access access, char **secret)
{
	static char error[400], should[500];
	const unsigned int before = n_tokens;
	struct token_file file = {
		{ .path = path, .error = error, .size = sizeof(error), .secret = token_hidden },
		access, secret,
	};
	int result;

	if (*path != '/')
		return "the absolute path of a file";
	result = config_load(&file.lines, token_add, &file);
	if (!result && (secret ? !*secret : n_tokens == before))
		result = config_fault(&file.lines, 0, "it has none");
	config_unload(&file.lines);
	snprintf(should, sizeof(should), "a file with one token%s: %s",
		 secret ? "" : " in each line", error);
	return result ? should : NULL;
}

bool access_has_files(void)
{
	return n_tokens;
}

static bool ends_with(struct bytes text, const char *end)
{
	const size_t n = strlen(end);

	return text.length >= n && !strncasecmp((const char *)text.at + text.length - n, end, n);
}

static bool is_field(struct bytes name, const char *word)
{
	return name.length == strlen(word) && ends_with(name, word);
}

/*
 * A web page can point its own domain at 127.0.0.1, and then read from there without an Origin.
 * Only the Host gives it away.
 */
static bool is_public_name(struct bytes host)
{
	const uint8_t *port = memchr(host.at, ':', host.length);
	size_t i = 0;

	if (port)
		host.length = port - host.at;
	while (i < host.length && (isdigit(host.at[i]) || host.at[i] == '.'))
		i++;
	return i < host.length && memchr(host.at, '.', host.length) &&
	       !ends_with(host, ".localhost") && !ends_with(host, ".localdomain") &&
	       !ends_with(host, ".consul");
}

/* Does a client without a token have only what was granted to the anonymous one? */
static bool needs_token(void)
{
	return mode_now() == MODE_TOKENS || (mode_now() == MODE_DENY && !options.default_token);
}

void access_field(struct http1 *http1, struct bytes name, struct bytes value)
{
	const struct connection *connection = http1->connection;

	if (is_field(name, "X-Consul-Token") && value.length) {
		free(http1->token);
		if (asprintf(&http1->token, BEARER "%.*s", (int)value.length, value.at) < 0)
			http1->token = NULL;
	} else if (is_field(name, "Host") && !consul->settings.allow_anonymous &&
		   !connection->tls &&
		   !connection->monitor && is_public_name(value)) {
		http1->named = true;
		http1->page |= !(mode_now() & MODE_DENY);
	}
}

static const char *header_token(const char *header)
{
	if (!header || strncasecmp(header, BEARER, strlen(BEARER)))
		return NULL;
	header += strlen(BEARER);
	header += strspn(header, " ");
	return *header ? header : NULL;
}

const char *access_token(const struct request *request)
{
	const char *token = request_option(request, "token");

	return token && *token ? token : header_token(request->http1->token);
}

static struct rights *file_rights(enum access access)
{
	static struct rights *made[ACCESS_WRITE + 1];
	const char *level = access == ACCESS_WRITE ? "write" : "read";
	json_t *description;

	if (access && !made[access]) {
		description = json_pack("{ss,s{ss}}", "default", level, "acl", "", level);
		made[access] = rights_from(description);
		json_decref(description);
	}
	return rights_get(made[access]);
}

static struct rights *credential_rights(const char *credential)
{
	/* Until the mirror is loaded, not even the mode is known. */
	if (!feed_revision() || mode_now() == MODE_TOKENS)
		return NULL;
	return mode_now() & MODE_ACL ? acl_rights(acl_token_of(credential)) : file_rights(ACCESS_WRITE);
}

/* Writes @credential only if the token is not from a file. */
static struct rights *access_find(const char *secret, char credential[CREDENTIAL_SIZE])
{
	enum access access;

	if (!secret && mode_now() != MODE_TOKENS)
		secret = options.default_token;
	access = secret && n_tokens ? token_access(secret) : ACCESS_NONE;
	if (access)
		return file_rights(access);
	return credential_rights(mirror_credential(credential, secret ?: ANONYMOUS_SECRET));
}

struct rights *access_resolve(const char *secret)
{
	return access_find(secret, (char [CREDENTIAL_SIZE]){ 0 });
}

struct rights *access_for_dns(void)
{
	return mode_now() & MODE_ACL ? access_resolve(NULL) : file_rights(ACCESS_READ);
}

static bool is_secret(const char *token)
{
	return token && strcmp(token, ANONYMOUS_SECRET);
}

bool access_from_page(const struct request *request)
{
	return mode_now() & MODE_ACL && request->http1->named && !is_secret(access_token(request));
}

bool access_is_certified(const struct request *request)
{
	return request->http1 && request->http1->connection->tls && consul->settings.client_ca[0];
}

bool access_identify(struct request *request)
{
	const char *secret = access_token(request);

	request->rights = access_find(secret, request->credential);
	if (request->rights && (!needs_token() || is_secret(secret)))
		call_vouch(request->call);
	return request->rights;
}

bool access_lasts(const struct request *request)
{
	return !*request->credential || !(mode_now() & MODE_DENY) ||
	       (mode_now() & MODE_ACL && acl_token_of(request->credential));
}

bool access_renew(struct request *request)
{
	struct rights *rights;

	if (!*request->credential)
		return true;
	rights = credential_rights(request->credential);
	if (!rights)
		return false;
	rights_put(request->rights);
	request->rights = rights;
	return true;
}

bool request_may(struct request *request, enum resource resource, const char *name,
		 enum level level)
{
	if (rights_allow(request->rights, resource, name, level))
		return true;
	return reply_refusal(request, 403, RIGHTS_DENIED);
}

static bool access_knows(const char *header)
{
	const char *secret = header_token(header);
	struct rights *rights;
	bool known;

	if (!needs_token())
		return true;
	rights = is_secret(secret) ? access_resolve(secret) : NULL;
	known = rights;
	rights_put(rights);
	return known;
}

void access_start(void)
{
	static const struct gate gate = { .knows = access_knows };

	consul->wire->gate = &gate;
	mode_start();
	acl_start();
}
