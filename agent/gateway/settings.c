// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <linux/paxos_keys.h>
#include "common/config_table.h"
#include "listen.h"
#include "message.h"
#include "settings.h"

static const char *set_group(struct settings *settings, const char *value)
{
	return config_set_group(&settings->group, value);
}

static const char *add_listen(struct settings *settings, const char *value)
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
static const char *set_prefix(struct settings *settings, const char *value)
{
	static const char *const others[] = {
		PAXOS_KEYS_LOCK,    PAXOS_KEYS_ELECT, PAXOS_KEYS_QUEUE,
		PAXOS_KEYS_SERVICE, PAXOS_KEYS_DLM,
	};
	const size_t length = strlen(value);
	unsigned int i;

	for (i = 0; i < sizeof(others) / sizeof(others[0]); i++)
		if (!strncmp(value, others[i], strlen(others[i])))
			return "another one: locks, elections, queues, services and the DLM have lock/, elect/, queue/, service/ and dlm/";

	if (length < 2 || length > 64 || value[length - 1] != '/' ||
	    value[0] == '/')
		return "up to 64 bytes that end with /, such as etcd/";
	strcpy(settings->prefix, value);
	return NULL;
}

static const char *set_advertise(struct settings *settings, const char *value)
{
	if (strlen(value) >= sizeof(settings->advertise) ||
	    (strncmp(value, "http://", 7) && strncmp(value, "https://", 8) &&
	     strncmp(value, "unix://", 7)))
		return "a URL, such as https://db1.example.com:2379";
	strcpy(settings->advertise, value);
	return NULL;
}

static const char *set_metrics(struct settings *settings, const char *value)
{
	return config_set_metrics(settings->metrics, value);
}

static const struct config_key keys[] = {
	{ "Group", 0, set_group },
	{ "Listen", CONFIG_REPEATED | CONFIG_LIST, add_listen },
	{ "Prefix", 0, set_prefix },
	{ "Advertise", 0, set_advertise },
	{ "Metrics", CONFIG_PATH, set_metrics },
};

/* Clients that ask for the members want a URL; TCP serves more of them. */
static void find_advertise(struct settings *settings)
{
	const char *listen = settings->listen[0];
	unsigned int i;

	for (i = 0; i < settings->n_listen; i++)
		if (settings->listen[i][0] != '/') {
			listen = settings->listen[i];
			break;
		}
	snprintf(settings->advertise, sizeof(settings->advertise), "%s%s",
		 listen[0] == '/' ? "unix://" : "http://", listen);
}

/* The defaults serve, so the usual file need not be there. */
static bool is_absent(const char *path)
{
	return !strcmp(path, SETTINGS_FILE) && access(path, F_OK) &&
	       errno == ENOENT;
}

static int parse(struct settings *settings, struct config_lines *file)
{
	if (!is_absent(file->path) &&
	    config_read_table(file, keys, sizeof(keys) / sizeof(keys[0]),
			      settings))
		return -1;
	if (!settings->n_listen && add_listen(settings, SETTINGS_LISTEN))
		return config_fault(file, 0, "out of memory");
	if (!settings->advertise[0])
		find_advertise(settings);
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
	strcpy(settings->prefix, SETTINGS_PREFIX);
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
