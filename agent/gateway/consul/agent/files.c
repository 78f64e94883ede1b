// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>
#include "base/plain_text.h"
#include "checks.h"
#include "files.h"
#include "gateway/consul/hcl.h"
#include "gateway/privsep/paths.h"

/* Of one file, and of all records with their keys, which must fit in one transaction. */
#define BYTES_MOST (1024 * 1024)
#define PROTECTED "must belong to root, and be writable by nobody else"

/*
 * @origins: the file of each of @records, by the same keys. @file: the current one.
 * @tokens: as keys. @commands, @scripts: see files.h.
 */
struct reading {
	json_t *records, *origins, *tokens, *commands;
	struct buffer scripts;
	size_t bytes, checks;
	const char *file;
	struct fault fault;
};

json_t *files_current;

static bool has_suffix(const char *name, const char *suffix)
{
	return !strcasecmp(strrchr(name, '.') ?: "", suffix);
}

bool files_is_definition(const char *name)
{
	return name[0] != '.' && (has_suffix(name, ".json") || has_suffix(name, ".hcl"));
}

static bool read_bytes(int fd, struct buffer *bytes, struct fault *fault)
{
	struct stat status;
	char block[4096];
	ssize_t n;

	if (fd < 0 ? errno != PATHS_IRREGULAR : fstat(fd, &status))
		return fault_set(fault, 500, "%m");
	if (fd < 0 || !S_ISREG(status.st_mode))
		return fault_set(fault, 500, "not a regular file");
	while ((n = read(fd, block, sizeof(block))) > 0) {
		buffer_add(bytes, block, n);
		if (bytes->failed)
			return fault_set(fault, 500, "out of memory");
		if (bytes->length > BYTES_MOST)
			return fault_set(fault, 500, "larger than %d bytes", BYTES_MOST);
	}
	return !n || fault_set(fault, 500, "%m");
}

static const char *advice(const json_error_t *error)
{
	if (json_error_code(error) == json_error_invalid_utf8)
		return ": save the file as UTF-8";
	if (strstr(error->text, "near '/'") || strstr(error->text, "near '#'"))
		return ": JSON has no comments";
	return "";
}

/* Without the text that jansson quotes, which may be a token. */
static int cause_length(const json_error_t *error)
{
	return (strstr(error->text, " near '") ?: strchr(error->text, '\0')) - error->text;
}

/* As in Consul, a file of HCL may have JSON instead. */
static json_t *parse_text(const char *text, size_t length, bool hcl, struct fault *fault)
{
	json_error_t error;
	json_t *json;
	size_t i = 0;

	while (i < length && strchr(" \t\r\n", text[i]))
		i++;
	if (hcl && (i == length || text[i] != '{'))
		return hcl_parse_numbered(text, length, fault);
	json = json_loadb(text, length, JSON_REJECT_DUPLICATES, &error);
	if (!json)
		fault_set(fault, 500, "line %d: invalid JSON at column %d: %.*s%s", error.line,
			  error.column, cause_length(&error), error.text, advice(&error));
	return json;
}

/*
 * A valid file is taken as it is, because plain_text() also changes the blanks in strings. But if
 * its lines end with a bare CR, the first comment would hide all the rest.
 */
static json_t *parse(const char *bytes, size_t length, bool hcl, struct fault *fault)
{
	const bool bare = hcl && memchr(bytes, '\r', length) && !memmem(bytes, length, "\r\n", 2);
	json_t *json = bare ? NULL : parse_text(bytes, length, hcl, &(struct fault){ 0 });
	const char *why;
	char *text;

	if (json)
		return json;
	text = plain_text(bytes, length, &why);
	if (text)
		json = parse_text(text, strlen(text), hcl, fault);
	else
		fault_set(fault, 500, "%s", why);
	free(text);
	return json;
}

/* Closes @fd, which may be -1 with errno. */
static json_t *load(int fd, const char *name, struct fault *fault)
{
	struct buffer bytes = { 0 };
	json_t *json = NULL;

	if (read_bytes(fd, &bytes, fault))
		json = parse((const char *)buffer_at(&bytes), bytes.length,
			     has_suffix(name, ".hcl"), fault);
	if (fd >= 0)
		close(fd);
	buffer_free(&bytes);
	return json;
}

static bool adopt(struct reading *reading, const char *key, json_t *record)
{
	const bool check = layout_after(key, LAYOUT_CHECK);
	const char *other = text_of(reading->origins, key);
	json_t *agent = json_object_get(record, "Agent"), *args = json_object_get(agent, "Args");
	struct fault *fault = &reading->fault;

	if (*other)
		return fault_set(fault, 500, "the ID \"%s\" is also defined in %s",
				 text_of(record, check ? "CheckID" : "ID"), other);
	if (json_object_set_new(agent, "File", json_true()) ||
	    (args && json_object_set(reading->commands, text_of(record, "CheckID"), args)) ||
	    json_object_set(reading->records, key, record) ||
	    json_object_set_new(reading->origins, key, json_string_nocheck(reading->file)))
		return fault_set(fault, 500, "out of memory");
	reading->checks += check;
	reading->bytes += strlen(key) + json_dumpb(record, NULL, 0, JSON_COMPACT);
	json_object_del(agent, "Args");
	if (reading->bytes > BYTES_MOST || reading->checks > CHECKS_MOST)
		return fault_set(fault, 500, "the files define more than %d checks or %d bytes",
				 CHECKS_MOST, BYTES_MOST);
	return true;
}

static void read_file(struct reading *reading, const char *name, int fd)
{
	json_t *given = load(fd, name, &reading->fault), *records = json_object(), *record;
	const size_t before = json_object_size(reading->commands);
	const char *key;

	reading->file = name;
	if (given && define_file(records, reading->tokens, given, &reading->fault))
		json_object_foreach(records, key, record)
			if (!adopt(reading, key, record))
				break;
	if (json_object_size(reading->commands) > before) {
		buffer_text(&reading->scripts, name);
		buffer_text(&reading->scripts, "/");
	}
	json_decref(records);
	json_decref(given);
}

static void check_references(struct reading *reading)
{
	const char *key, *id;
	json_t *record;

	json_object_foreach(reading->records, key, record) {
		id = text_of(record, "ServiceID");
		if (reading->fault.code || !*id || json_object_get(reading->records, SERVICE_KEY(id)))
			continue;
		reading->file = text_of(reading->origins, key);
		fault_set(&reading->fault, 500, "no file defines the service \"%s\"", id);
	}
}

static struct reading begin_reading(void)
{
	struct reading reading = {
		.records = json_object(), .origins = json_object(), .tokens = json_object(),
		.commands = json_object(), .file = "",
	};

	if (!reading.records || !reading.origins || !reading.tokens || !reading.commands)
		fault_set(&reading.fault, 500, "out of memory");
	return reading;
}

/* Returns @result, or frees it and fills in @error. */
static json_t *end_reading(struct reading *reading, json_t *result, char error[FILES_ERROR])
{
	char text[PATH_MAX + FILES_ERROR];

	if (!result || reading->scripts.failed)
		fault_set(&reading->fault, 500, "out of memory");
	if (reading->fault.code) {
		snprintf(text, sizeof(text), "%s/%s: %s", options.services, reading->file,
			 reading->fault.text);
		plain_quote(error, FILES_ERROR, text);
		json_decref(result);
		result = NULL;
	}
	json_decref(reading->records);
	json_decref(reading->origins);
	json_decref(reading->tokens);
	json_decref(reading->commands);
	buffer_free(&reading->scripts);
	return result;
}

static json_t *sum_up(struct reading *reading)
{
	json_t *tokens = json_array(), *value;
	const char *token;

	json_object_foreach(reading->tokens, token, value)
		if (json_array_append_new(tokens, json_string(token)))
			fault_set(&reading->fault, 500, "out of memory");
	return json_pack("{sO,so,so}", "Records", reading->records, "Tokens", tokens, "Scripts",
			 json_stringn_nocheck((const char *)buffer_at(&reading->scripts),
					      reading->scripts.length));
}

json_t *files_read(char error[FILES_ERROR])
{
	struct reading reading = begin_reading();
	char *names = paths_list(options.services, files_is_definition);
	const char *name;
	json_t *result;

	if (!names && (errno != ENOENT || strcmp(options.services, OPTIONS_SERVICES)))
		fault_set(&reading.fault, 500, "cannot read ServiceDirectory: %m");
	for (name = names ?: ""; *name && !reading.fault.code; name += strlen(name) + 1)
		read_file(&reading, name, paths_open_in(options.services, name));
	check_references(&reading);
	result = end_reading(&reading, sum_up(&reading), error);
	free(names);
	return result;
}

static bool is_protected(int fd)
{
	struct stat status;

	return !fstat(fd, &status) && (!status.st_uid || status.st_uid == geteuid()) &&
	       !(status.st_mode & (S_IWGRP | S_IWOTH));
}

/* No link: it might lead to a file of root whose text comes from the server, such as Metrics. */
static int open_protected(const char *name, struct fault *fault)
{
	const int directory = open(options.services, O_PATH | O_DIRECTORY | O_CLOEXEC);
	int fd = -1;

	if (directory >= 0 && is_protected(directory))
		fd = openat(directory, name,
			    O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
	else if (directory >= 0)
		fault_set(fault, 500, "has a script check, so its directory " PROTECTED);
	if (fd < 0)
		fault_set(fault, 500, "%s", errno != ELOOP ? strerror(errno) :
			  "has a script check, so it must not be a symbolic link");
	else if (!is_protected(fd))
		fault_set(fault, 500, "has a script check, so it " PROTECTED);
	if (directory >= 0)
		close(directory);
	if (fd >= 0 && fault->code)
		close(fd);
	return fault->code ? -1 : fd;
}

json_t *files_read_commands(const char *scripts, char error[FILES_ERROR])
{
	struct reading reading = begin_reading();
	char name[NAME_MAX + 1];
	const char *end;

	for (; !reading.fault.code && (end = strchr(scripts, '/')); scripts = end + 1) {
		snprintf(name, sizeof(name), "%.*s", (int)(end - scripts), scripts);
		if (files_is_definition(name))
			read_file(&reading, name, open_protected(name, &reading.fault));
	}
	return end_reading(&reading, json_incref(reading.commands), error);
}
