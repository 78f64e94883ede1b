// SPDX-License-Identifier: GPL-2.0
/* The files are paxosd's own or this one's, so each line has the form "Key = value". */

#include <stdlib.h>
#include <string.h>
#include "admin.h"
#include "machine/tree.h"

#define TEXT_SIZE 4096

void config_write(struct node *node, const char *text)
{
	tree_write(node->host, CONFIG, text);
}

/* The newline before the line of @key in the section that begins at @section, or NULL. */
static char *line_find(char *section, const char *key)
{
	const char *end = strstr(section + 1, "\n[");
	char start[64], *line;

	snprintf(start, sizeof(start), "\n%s = ", key);
	line = strstr(section, start);
	return line && (!end || line < end) ? line : NULL;
}

char *config_get(const struct node *node, const char *key)
{
	char *text = tree_read(node->host, CONFIG), *value = line_find(strstr(text, "[Group]"), key);

	if (value) {
		value += strlen(key) + strlen("\n = ");
		value = strndup(value, strcspn(value, "\n"));
	}
	free(text);
	return value;
}

static void config_edit(struct node *node, const char *heading, const char *key, const char *value)
{
	char *text = tree_read(node->host, CONFIG), *section = strstr(text, heading);
	char *old = line_find(section, key), *at = old ?: section + strlen(heading) - 1;
	char edited[TEXT_SIZE], line[200] = "";

	if (value)
		snprintf(line, sizeof(line), "\n%s = %s", key, value);
	snprintf(edited, sizeof(edited), "%.*s%s%s", (int)(at - text), text, line,
		 old ? strchr(old + 1, '\n') : at);
	config_write(node, edited);
	narrate("host%u: in its file, %s = %s", NUMBER(node), key, value ?: "(nothing)");
	free(text);
}

void config_set(struct node *node, const char *key, const char *value)
{
	config_edit(node, "[Group]\n", key, value);
}

void config_set_own(struct node *node, const char *key, const char *value)
{
	char heading[32];

	snprintf(heading, sizeof(heading), "[Member]\nId = %u\n", node->id);
	config_edit(node, heading, key, value);
}

void config_adjust(struct node *node)
{
	char key[32], value[32];
	const char *line;

	for (line = settings.sizes; sscanf(line, "%31s = %31s", key, value) == 2; line = strchr(line, '\n') + 1)
		config_set(node, key, strcmp(value, "-") ? value : NULL);	/* "-" removes the line */
	/* A disk below the 16 MiB that paxosd asks for has no room for a segment of full size. */
	if (settings.capacity < SMALL_DISK)
		config_set(node, "LogSpace", "16M");
	if (settings.manual)
		config_set(node, "AutoReplace", NULL);
	if (settings.default_encryption)
		config_set(node, "Encryption", NULL);
}

void config_derive(struct node *node, const struct node *from)
{
	char *text = tree_read(from->host, CONFIG), derived[TEXT_SIZE], self[8];
	int at = strstr(text, "\n[Member]") - text;
	const struct node *member;

	snprintf(derived, sizeof(derived), "%.*s", at, text);
	for_each_member(member)
		if (member->id)
			at += snprintf(derived + at, sizeof(derived) - at,
				       "\n[Member]\nId = %u\nAddress = %s:7400\n", member->id,
				       node_address(member));
	config_write(node, derived);
	narrate("host%u gets the file of host%u, with all present members", NUMBER(node), NUMBER(from));
	snprintf(self, sizeof(self), "%u", node->id);
	config_set(node, "Self", settings.one_file ? NULL : self);
	free(text);
}
