// SPDX-License-Identifier: GPL-2.0
/* Values for the store, from operands, files and standard input. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "kv.h"

/* What was read. It has room for one byte too many, which ends the reading. */
static struct value {
	struct value *next;
	char bytes[PAXOS_KV_VALUE_MAX + 1];
} *values;

static int value_take(const struct arguments *arguments, FILE *file, const char *name,
		      struct paxos_bytes *value)
{
	struct value *read = malloc(sizeof(*read));

	if (!read)
		abort();
	read->next = values;
	values = read;
	value->at = read->bytes;
	value->length = fread(read->bytes, 1, sizeof(read->bytes), file);
	if (ferror(file))
		return wrong(arguments, "cannot read %s: %s", name, strerror(errno));
	return EXIT_FINE;
}

int value_load(const struct arguments *arguments, const char *path,
	       struct paxos_bytes *value)
{
	FILE *file;
	int result;

	if (!strcmp(path, "-"))
		return value_take(arguments, stdin, "standard input", value);
	file = fopen(path, "re");
	if (!file)
		return wrong(arguments, "cannot open '%s': %s", path, strerror(errno));
	result = value_take(arguments, file, path, value);
	fclose(file);
	return result;
}

int value_read(const struct arguments *arguments, const char *path,
	       struct paxos_bytes *value)
{
	if (value_load(arguments, path, value))
		return EXIT_ERROR;
	if (value->length <= PAXOS_KV_VALUE_MAX)
		return EXIT_FINE;
	return wrong(arguments, "%s has more than %u bytes, the most that a value may have",
		     strcmp(path, "-") ? path : "standard input", PAXOS_KV_VALUE_MAX);
}

int value_given(const struct arguments *arguments, unsigned int i,
		struct paxos_bytes *value)
{
	const char *path = argument(arguments, "file");

	if (arguments->n_operands <= i)
		return value_read(arguments, path ?: "-", value);
	if (path)
		return wrong(arguments, "give either the value or --file");
	if (!strcmp(arguments->operands[i], "-"))
		return value_read(arguments, "-", value);
	*value = paxos_string(arguments->operands[i]);
	return EXIT_FINE;
}

void values_free(void)
{
	struct value *next;

	for (; values; values = next) {
		next = values->next;
		free(values);
	}
}
