// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <sodium.h>
#include "access.h"
#include "common/config_lines.h"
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

static const char *token_file_read(const char *path, enum access access, char **secret)
{
	static char error[400], should[500];
	const unsigned int before = n_tokens;
	struct token_file file = {
		{ .path = path, .error = error, .size = sizeof(error), .secret = token_hidden },
		access, secret,
	};
	int result = config_load(&file.lines, token_add, &file);

	if (!result && (secret ? !*secret : n_tokens == before))
		result = config_fault(&file.lines, 0, "it has none");
	config_unload(&file.lines);
	snprintf(should, sizeof(should), "a file with one token%s: %s",
		 secret ? "" : " in each line", error);
	return result ? should : NULL;
}

const char *access_load(const char *path, enum access access)
{
	return token_file_read(path, access, NULL);
}

const char *access_load_secret(const char *path, char **secret)
{
	return *path == '/' ? token_file_read(path, ACCESS_NONE, secret) :
			      "the absolute path of a file";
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

void access_field(struct http1 *http1, struct bytes name, struct bytes value)
{
	const struct connection *connection = http1->connection;

	if (is_field(name, "X-Consul-Token") && value.length) {
		free(http1->token);
		if (asprintf(&http1->token, BEARER "%.*s", (int)value.length, value.at) < 0)
			http1->token = NULL;
	} else if (is_field(name, "Host") && !n_tokens && !options.allow_anonymous &&
		   !connection->tls && !connection->monitor) {
		http1->page |= is_public_name(value);
	}
}

static enum access header_access(const char *header)
{
	if (!n_tokens)
		return ACCESS_WRITE;
	if (!header || strncasecmp(header, BEARER, strlen(BEARER)))
		return ACCESS_NONE;
	header += strlen(BEARER);
	return token_access(header + strspn(header, " "));
}

enum access access_of(const struct request *request)
{
	const char *token = n_tokens ? request_option(request, "token") : NULL;

	return token && *token ? token_access(token) : header_access(request->http1->token);
}

static bool access_knows(const char *header)
{
	return header_access(header) != ACCESS_NONE;
}

void access_start(void)
{
	static const struct gate gate = { .knows = access_knows };

	consul->wire->gate = &gate;
}
