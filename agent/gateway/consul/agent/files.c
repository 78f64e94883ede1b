// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>
#include "checks.h"
#include "common/plain_text.h"
#include "files.h"
#include "gateway/privsep/paths.h"

/* Of one file, and of all records with their keys, which must fit in one transaction. */
#define BYTES_MOST (1024 * 1024)

/* @origins: the file of each of @records, by the same keys. @file: the current one. */
struct reading {
	json_t *records, *origins;
	size_t bytes, checks;
	const char *file;
	struct fault fault;
};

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

/* Valid JSON is taken as it is, because plain_text() also changes the blanks in strings. */
static json_t *parse(const char *bytes, size_t length, struct fault *fault)
{
	json_t *json = json_loadb(bytes, length, JSON_REJECT_DUPLICATES, NULL);
	json_error_t error;
	const char *why;
	char *text;

	if (json)
		return json;
	text = plain_text(bytes, length, &why);
	if (!text) {
		fault_set(fault, 500, "%s", why);
		return NULL;
	}
	json = json_loads(text, JSON_REJECT_DUPLICATES, &error);
	if (!json)
		fault_set(fault, 500, "line %d: invalid JSON at column %d: %.*s%s", error.line,
			  error.column, cause_length(&error), error.text, advice(&error));
	free(text);
	return json;
}

static json_t *load(const char *name, struct fault *fault)
{
	struct buffer bytes = { 0 };
	json_t *json = NULL;
	int fd;

	if (has_suffix(name, ".hcl")) {
		fault_set(fault, 500, "HCL is not supported: write the definitions as JSON");
		return NULL;
	}
	fd = paths_open_in(options.services, name);
	if (read_bytes(fd, &bytes, fault))
		json = parse((const char *)buffer_at(&bytes), bytes.length, fault);
	if (fd >= 0)
		close(fd);
	buffer_free(&bytes);
	return json;
}

static bool adopt(struct reading *reading, const char *key, json_t *record)
{
	const bool check = layout_after(key, LAYOUT_CHECK);
	const char *other = text_of(reading->origins, key);
	struct fault *fault = &reading->fault;

	if (*other)
		return fault_set(fault, 500, "the ID \"%s\" is also defined in %s",
				 text_of(record, check ? "CheckID" : "ID"), other);
	if (json_object_set_new(json_object_get(record, "Agent"), "File", json_true()) ||
	    json_object_set(reading->records, key, record) ||
	    json_object_set_new(reading->origins, key, json_string_nocheck(reading->file)))
		return fault_set(fault, 500, "out of memory");
	reading->checks += check;
	reading->bytes += strlen(key) + json_dumpb(record, NULL, 0, JSON_COMPACT);
	if (reading->bytes > BYTES_MOST || reading->checks > CHECKS_MOST)
		return fault_set(fault, 500, "the files define more than %d checks or %d bytes",
				 CHECKS_MOST, BYTES_MOST);
	return true;
}

static void read_file(struct reading *reading, const char *name)
{
	json_t *given = load(name, &reading->fault), *records = json_object(), *record;
	const char *key;

	reading->file = name;
	if (given && define_file(records, given, &reading->fault))
		json_object_foreach(records, key, record)
			if (!adopt(reading, key, record))
				break;
	json_decref(records);
	json_decref(given);
}

static bool check_references(struct reading *reading)
{
	const char *key, *id;
	json_t *record;

	json_object_foreach(reading->records, key, record) {
		id = text_of(record, "ServiceID");
		if (!*id || json_object_get(reading->records, SERVICE_KEY(id)))
			continue;
		reading->file = text_of(reading->origins, key);
		return fault_set(&reading->fault, 500, "no file defines the service \"%s\"", id);
	}
	return true;
}

json_t *files_read(char error[FILES_ERROR])
{
	struct reading reading = { .records = json_object(), .origins = json_object(), .file = "" };
	char text[PATH_MAX + FILES_ERROR];
	char *names = paths_list(options.services, files_is_definition);
	const char *name;

	if (!names && (errno != ENOENT || strcmp(options.services, OPTIONS_SERVICES)))
		fault_set(&reading.fault, 500, "cannot read ServiceDirectory: %m");
	if (!reading.records)
		fault_set(&reading.fault, 500, "out of memory");
	for (name = names ?: ""; *name && !reading.fault.code; name += strlen(name) + 1)
		read_file(&reading, name);
	if (reading.fault.code || !check_references(&reading)) {
		snprintf(text, sizeof(text), "%s/%s: %s", options.services, reading.file,
			 reading.fault.text);
		plain_quote(error, FILES_ERROR, text);
		json_decref(reading.records);
		reading.records = NULL;
	}
	free(names);
	json_decref(reading.origins);
	return reading.records;
}
