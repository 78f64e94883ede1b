// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>
#include "config_table.h"

/* @at: the line on which each key was last set */
struct reading {
	struct config_lines *file;
	const struct config_key *keys;
	unsigned int n_keys;
	struct settings *settings;
	unsigned int at[CONFIG_KEYS];
};

static int unknown(const struct reading *reading, const char *name)
{
	char known[640] = "";
	unsigned int i;

	for (i = 0; i < reading->n_keys; i++)
		snprintf(known + strlen(known), sizeof(known) - strlen(known),
			 "%s%s", i ? ", " : "", reading->keys[i].name);
	return config_stray(reading->file, "unknown key '%s'; there are %s", name, known);
}

static const char *set_list(const struct reading *reading,
			    const struct config_key *key, char *list)
{
	const char *should;
	char *item, *end;

	do {
		item = list;
		end = item + config_item(reading->file, item);
		list = end + strspn(end, CONFIG_SEPARATORS);
		*end = '\0';
		should = key->set(reading->settings, item);
	} while (!should && *list);
	return should;
}

static int take(void *arg, char *text)
{
	struct reading *reading = arg;
	struct config_lines *file = reading->file;
	const struct config_key *key;
	const char *should;
	char *name, *value;
	unsigned int i;

	text = config_trim(text);
	if (!*text || *text == '#' || *text == ';')
		return 0;
	if (*text == '[')
		return config_stray(file,
				    "this file has no sections: remove the line. Groups and members are configured for paxosd, in another file");
	value = strchr(text, '=');
	if (!value)
		return config_stray(file, "this is not 'Key = value'");
	*value++ = '\0';
	name = config_trim(text);
	for (i = 0; i < reading->n_keys; i++)
		if (config_called(name, reading->keys[i].name))
			break;
	if (i == reading->n_keys)
		return unknown(reading, config_stray_name(name, value));
	key = &reading->keys[i];
	file->hidden = key->how & CONFIG_SECRET;
	if (reading->at[i] && !(key->how & CONFIG_REPEATED))
		return config_fault(file, file->line,
				    "a second %s; the first is on line %u",
				    key->name, reading->at[i]);
	reading->at[i] = file->line;
	value = config_value(file, value, key->how & CONFIG_PATH);
	if (config_check_value(file, value, key->how))
		return -1;
	should = key->how & CONFIG_LIST ? set_list(reading, key, value) :
					  key->set(reading->settings, value);
	return should ? config_fault(file, file->line, "%s must be %s",
				     key->name, should) : 0;
}

int config_read_table(struct config_lines *file, const struct config_key *keys,
		      unsigned int n_keys, struct settings *settings)
{
	struct reading reading = {
		.file = file,
		.keys = keys,
		.n_keys = n_keys,
		.settings = settings,
	};

	return config_load(file, take, &reading);
}

const char *config_set_group(uint32_t *group, const char *value)
{
	uint64_t number;

	if (!config_number(value, UINT32_MAX, &number) || !number)
		return "the Id of a group of paxosd: a number from 1 to 4294967295";
	*group = number;
	return NULL;
}

/* The collector reads only files that end in .prom. */
const char *config_set_metrics(char path[PATH_MAX], const char *value)
{
	const char *end = strrchr(value, '.');

	if (value[0] != '/' || strlen(value) >= PATH_MAX || !end ||
	    strcmp(end, ".prom"))
		return "an absolute path that ends in .prom";
	strcpy(path, value);
	return NULL;
}
