// SPDX-License-Identifier: GPL-2.0
/*
 * Replays a transcript against this host's paxos-etcd or paxos-consul.
 *
 * usage: http_transcript PORT
 *
 * A request is METHOD PATH [BODY]. In the body, <VALUE> is sent as a JSON string in
 * base64. Once an answer has had a token, later requests carry it.
 */
#include <err.h>
#include <stdlib.h>
#include <string.h>
#include <jansson.h>
#include <sodium.h>
#include "../../../net/chaos/clients/loopback.h"
#include "transcript.h"

#define BASE64	sodium_base64_VARIANT_ORIGINAL
#define ROOM	(2 << 20)

/* Fields of answers. Add a field that the releases lack to the first list. */
static const char * const ignored[] = { "header", "token", NULL };
static const char * const encoded[] = { "key", "range_end", "value", "keys", "Value", NULL };
static const char * const revisions[] = {
	"create_revision", "mod_revision", "authRevision", "CreateIndex", "ModifyIndex", NULL,
};

/* Names of list items that are in no store, and that the releases lack. */
static const char * const built_in[] = { "builtin/global-read-only", NULL };

static char authorization[2048];

static bool is_among(const char *name, const char * const *names)
{
	while (*names && strcmp(name, *names))
		names++;
	return *names;
}

static void decode(json_t *string)
{
	static char bytes[ROOM];
	size_t length;

	if (sodium_base642bin((uint8_t *)bytes, sizeof(bytes), json_string_value(string),
			      json_string_length(string), NULL, &length, NULL, BASE64))
		errx(1, "invalid base64: %s", json_string_value(string));
	json_string_set(string, transcript_show(bytes, length));
}

static int64_t number_of(const json_t *json)
{
	return json_is_string(json) ? atoll(json_string_value(json)) : json_integer_value(json);
}

/* Make the field @name readable, and the same in every run. */
static void normalize(const char *name, json_t *json)
{
	const char *key;
	json_t *member;
	void *next;
	size_t i;

	if (json_is_string(json) && is_among(name, encoded))
		decode(json);
	json_array_foreach(json, i, member)
		normalize(name, member);
	if (json_object_get(json, "grantedTTL"))
		json_object_del(json, "TTL");	/* the time that is left */
	json_object_foreach_safe(json, next, key, member) {
		if (is_among(key, ignored))
			json_object_del(json, key);
		else if (is_among(key, revisions) && transcript_is_new(number_of(member)))
			json_object_set_new(json, key, json_string("new"));
		else
			normalize(key, member);
	}
}

static void send_request(int fd, char *line)
{
	const char *method = strsep(&line, " "), *path = strsep(&line, " "), *value;
	static char base64[ROOM];
	size_t length;
	char *body;
	FILE *out = open_memstream(&body, &length);

	if (!out)
		err(1, "open_memstream");
	while (line) {
		fputs(transcript_value(strsep(&line, "<")), out);
		if (!line)
			break;
		value = transcript_value(strsep(&line, ">"));
		fprintf(out, "\"%s\"",
			sodium_bin2base64(base64, sodium_base64_ENCODED_LEN(strlen(value), BASE64),
					  (const uint8_t *)value, strlen(value), BASE64));
	}
	fclose(out);
	dprintf(fd, "%s %s HTTP/1.0\r\nHost: localhost\r\n%sContent-Length: %zu\r\n\r\n%s",
		method, path, authorization, length, body);
	free(body);
}

static void print_line(const json_t *json)
{
	json_dumpf(json, stdout, JSON_SORT_KEYS | JSON_ENCODE_ANY);
	putchar('\n');
}

static void print_answer(FILE *stream)
{
	static char answer[ROOM];
	const char *body, *token;
	json_t *json, *member;
	int status;
	size_t i;

	answer[fread(answer, 1, sizeof(answer) - 1, stream)] = '\0';
	body = strstr(answer, "\r\n\r\n");
	if (!body || sscanf(answer, "HTTP/%*s %d", &status) != 1)
		errx(1, "not an HTTP answer: '%s'", answer);
	body += 4;
	if (status != 200)
		printf("status %d\n", status);
	json = json_loads(body, JSON_DECODE_ANY, NULL);
	if (!json) {
		if (*body)
			puts(transcript_show(body, strlen(body)));
		return;
	}
	token = json_string_value(json_object_get(json, "token"));
	if (token)
		snprintf(authorization, sizeof(authorization), "Authorization: %s\r\n", token);
	normalize("", json);
	if (!json_array_size(json))
		print_line(json);
	json_array_foreach(json, i, member)
		if (!is_among(json_string_value(json_object_get(member, "Name")) ?: "", built_in))
			print_line(member);
	json_decref(json);
}

int main(int argc, char **argv)
{
	char *line;

	if (argc != 2)
		errx(64, "usage: http_transcript PORT");
	while ((line = transcript_next())) {
		FILE *stream = fdopen(loopback_connect(atoi(argv[1]), PATIENCE_MS), "r");

		if (!stream)
			errx(1, "cannot connect to port %s", argv[1]);
		send_request(fileno(stream), line);
		print_answer(stream);
		fclose(stream);
	}
	return 0;
}
