// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <errno.h>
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

static bool parse_word(const struct config_field *field, const char *value, uint64_t *index)
{
	bool yes;

	if (config_bool(value, &yes))
		value = yes ? "yes" : "no";
	for (*index = 0; *index <= field->max; ++*index)
		if (field->words[*index] && config_called(value, field->words[*index]))
			return true;
	return false;
}

static const char *store_string(const struct config_field *field, char *to, const char *value)
{
	if (!*value || strlen(value) >= field->size ||
	    (field->type != CONFIG_TYPE_TEXT && *value != '/') ||
	    (field->type == CONFIG_TYPE_METRICS && strcmp(strrchr(value, '.') ?: "", ".prom")))
		return field->should;
	strcpy(to, value);
	return NULL;
}

const char *config_store(const struct config_field *field, void *base, const char *value)
{
	void *to = field->global ?: (char *)base + field->offset;
	uint64_t number;
	bool valid;
	int error;

	switch (field->type) {
	case CONFIG_TYPE_NUMBER:
	case CONFIG_TYPE_POWER:
		valid = config_number(value, field->max, &number) &&
			(field->type == CONFIG_TYPE_NUMBER || !(number & (number - 1)));
		break;
	case CONFIG_TYPE_SIZE:
		valid = config_size(value, field->max, &number);
		break;
	case CONFIG_TYPE_WORD:
		valid = parse_word(field, value, &number);
		break;
	case CONFIG_TYPE_TIME:
		error = config_time(value, false, field->min, field->max, to);
		return error == -EDOM ? CONFIG_WHOLE_MS : error ? field->should : NULL;
	case CONFIG_TYPE_BOOL:
		return config_bool(value, to) ? NULL : field->should;
	default:
		return store_string(field, to, value);
	}
	if (!valid || number < field->min)
		return field->should;
	/* The low bytes come first or last. */
	memcpy(to, (char *)&number + (BYTE_ORDER == BIG_ENDIAN) * (sizeof(number) - field->size),
	       field->size);
	return NULL;
}

static const char *set_key(const struct reading *reading, const struct config_key *key,
			   const char *value)
{
	const char *should = key->field.type ? config_store(&key->field, reading->settings, value) :
					       NULL;

	return should || !key->set ? should : key->set(reading->settings, value);
}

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
		should = set_key(reading, key, item);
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
					  set_key(reading, key, value);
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
