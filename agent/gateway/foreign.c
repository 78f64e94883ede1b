// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "dialect.h"
#include "foreign.h"

#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-"

static int foreign_fold(char c)
{
	return c == '_' ? '-' : tolower((unsigned char)c);
}

/* An option may be a flag, a Java property, or a variable such as ETCD_DATA_DIR. */
static bool foreign_matches(const char *word, const char *end, const char *name)
{
	const size_t own = strlen(dialect.name);

	word += strncmp(word, "-D", 2) ? strspn(word, "-") : 2;
	if (!strncasecmp(word, dialect.name, own) && (word[own] == '.' || word[own] == '_'))
		word += own + 1;
	while (word < end && foreign_fold(*word) == foreign_fold(*name))
		word++, name++;
	return *name == '*' || (word == end && (!*name || *name == ' '));
}

static bool foreign_is_ours(const char *line)
{
	unsigned int i;

	for (i = 0; i < dialect.n_keys; i++)
		if (config_named(line, dialect.keys[i].name))
			return true;
	return false;
}

/* In properties, YAML, HCL and JSON alike, one of = : { follows the name. */
static bool foreign_in_line(const char *line, const char *name)
{
	const char *word = line + strspn(line, " \t"), *end;
	char next;

	if (*word == '#' || *word == ';' || !strncmp(word, "//", 2))
		return false;
	for (; *(word += strcspn(word, LETTERS)); word = end) {
		end = word + strspn(word, LETTERS);
		next = end[strspn(end, "\" \t")];
		if (next && strchr("=:{", next) && foreign_matches(word, end, name))
			return true;
	}
	return false;
}

/* @any: also in lines that the gateway's own file could have. */
static bool foreign_in_file(const struct config_lines *file, const char *name, bool any)
{
	unsigned int i;

	for (i = 1; i <= file->n_lines; i++)
		if (foreign_in_line(file->lines[i], name) &&
		    (any || !foreign_is_ours(file->lines[i])))
			return true;
	return false;
}

/* Returns whether the file has an option of @row that the gateway does not share. */
static bool foreign_advise(const struct config_lines *file, const struct foreign *row, FILE *out)
{
	bool found = false, strange = false;
	const char *name;
	int length;

	for (name = row->names; *name; name += length + !!name[length]) {
		length = strcspn(name, " ");
		if (!foreign_in_file(file, name, true))
			continue;
		fprintf(out, "%s%.*s", found ? ", " : "; ", length, name);
		found = true;
		strange |= foreign_in_file(file, name, false);
	}
	if (found)
		fprintf(out, " -> %s", row->advice);
	return strange;
}

void foreign_explain(struct config_lines *file)
{
	char advice[2048] = "";
	FILE *out = fmemopen(advice, sizeof(advice) - 1, "w");
	const struct foreign *row;
	bool strange = false;

	if (!out)
		return;
	for (row = dialect.foreign; row && row->names; row++)
		strange |= foreign_advise(file, row, out);
	fclose(out);
	if (strange)
		config_fault(file, 0,
			     "%s does not read %s's own configuration. Write lines 'Key = value' as in %s.conf(5): %s",
			     dialect.program, dialect.title, dialect.name, advice + strlen("; "));
}
