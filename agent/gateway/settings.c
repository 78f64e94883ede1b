// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <linux/paxos_keys.h>
#include "dialect.h"
#include "listen.h"
#include "settings.h"

const char *settings_group(struct settings *settings, const char *value)
{
	return config_set_group(&settings->group, value);
}

const char *settings_listen(struct settings *settings, const char *value)
{
	char place[LISTEN_SIZE];
	const char *should = listen_parse(place, value);

	if (should)
		return should;
	if (settings->n_listen == SETTINGS_LIST)
		return "there at most 8 times";
	settings->listen[settings->n_listen] = strdup(place);
	return settings->listen[settings->n_listen++] ?
		       NULL :
		       "shorter: out of memory";
}

/* Clients must not touch what paxosctl and paxos-dlm keep in the same store. */
const char *settings_prefix(struct settings *settings, const char *value)
{
	static const char *const others[] = {
		PAXOS_KEYS_LOCK,    PAXOS_KEYS_ELECT, PAXOS_KEYS_QUEUE,
		PAXOS_KEYS_SERVICE, PAXOS_KEYS_DLM,
	};
	static char should[SETTINGS_TEXT];
	const size_t length = strlen(value);
	unsigned int i;

	for (i = 0; i < sizeof(others) / sizeof(others[0]); i++)
		if (!strncmp(value, others[i], strlen(others[i])))
			return "another one: locks, elections, queues, services and the DLM have lock/, elect/, queue/, service/ and dlm/";

	if (length < 2 || length > 64 || value[length - 1] != '/' ||
	    value[0] == '/') {
		snprintf(should, sizeof(should),
			 "up to 64 bytes that end with /, such as %s", dialect.prefix);
		return should;
	}
	strcpy(settings->prefix, value);
	return NULL;
}

const char *settings_metrics(struct settings *settings, const char *value)
{
	return config_set_metrics(settings->metrics, value);
}

/* The defaults serve, so the usual file need not be there. */
static bool is_absent(const char *path)
{
	return !strcmp(path, dialect.file) && access(path, F_OK) &&
	       errno == ENOENT;
}

static int parse(struct settings *settings, struct config_lines *file)
{
	if (!is_absent(file->path) &&
	    config_read_table(file, dialect.keys, dialect.n_keys, settings))
		return -1;
	if (!settings->n_listen && settings_listen(settings, dialect.listen))
		return config_fault(file, 0, "out of memory");
	dialect.complete(settings);
	return 0;
}

int settings_read(struct settings *settings, const char *path, char *error,
		  size_t size)
{
	struct config_lines file = { .path = path,
				     .error = error,
				     .size = size };
	int result;

	memset(settings, 0, sizeof(*settings));
	strcpy(settings->prefix, dialect.prefix);
	result = parse(settings, &file);
	config_unload(&file);
	if (result)
		settings_free(settings);
	return result;
}

void settings_free(struct settings *settings)
{
	while (settings->n_listen)
		free(settings->listen[--settings->n_listen]);
}
