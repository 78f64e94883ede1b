// SPDX-License-Identifier: GPL-2.0
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "base/config_table.h"
#include "fence/program.h"
#include "resource/fence_host.h"
#include "settings.h"

#define OPTION "FenceOption"

static const char *set_cluster(struct settings *settings, const char *value)
{
	static const char letters[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
				      "abcdefghijklmnopqrstuvwxyz0123456789-_";

	if (!*value || strlen(value) > SETTINGS_CLUSTER ||
	    strspn(value, letters) != strlen(value))
		return "the name given to mkfs.gfs2 -t before the colon: up to 32 letters, digits, - and _";
	strcpy(settings->cluster, value);
	return NULL;
}

static const char *set_group(struct settings *settings, const char *value)
{
	return config_set_group(&settings->group, value);
}

static const char *set_lease(struct settings *settings, const char *value)
{
	return config_time(value, FENCE_LEASE_MIN, FENCE_LEASE_MAX,
			   &settings->lease) ?
		       "a time from 4s to 600s, such as 9s" : NULL;
}

static const char *set_loss(struct settings *settings, const char *value)
{
	settings->freezes = !strcasecmp(value, "freeze");
	return settings->freezes || !strcasecmp(value, "reset") ?
		       NULL : "reset or freeze";
}

static const char *set_never_paused(struct settings *settings, const char *value)
{
	settings->never_paused = !strcasecmp(value, "yes");
	return settings->never_paused || !strcasecmp(value, "no") ? NULL : "yes or no";
}

static bool set_path(char path[PATH_MAX], const char *value)
{
	if (value[0] != '/' || strlen(value) >= PATH_MAX)
		return false;
	strcpy(path, value);
	return true;
}

static const char *set_watchdog(struct settings *settings, const char *value)
{
	return set_path(settings->watchdog, value) ?
		       NULL : "a device, such as /dev/watchdog";
}

/* When a host has died, it is too late to notice that it cannot be run. */
static const char *set_command(struct settings *settings, const char *value)
{
	return !access(value, X_OK) && set_path(settings->command, value) ?
		       NULL :
		       "the absolute path of a program that exists, without arguments: those are FenceOption lines";
}

static const char *set_metrics(struct settings *settings, const char *value)
{
	return config_set_metrics(settings->metrics, value);
}

static bool add(char *list[SETTINGS_LIST], unsigned int *n, const char *value)
{
	if (*n == SETTINGS_LIST)
		return false;
	list[*n] = strdup(value);
	return list[*n] && ++*n;
}

static const char *add_option(struct settings *settings, const char *value)
{
	const char *equals = strchr(value, '=');

	return equals && equals > value &&
	       add(settings->options, &settings->n_options, value) ?
		       program_check_option(value) :
		       "NAME=VALUE, as the program takes it on its standard input; up to 64 of them";
}

static const char *add_disk(struct settings *settings, const char *value)
{
	return value[0] == '/' &&
	       add(settings->disks, &settings->n_disks, value) ?
		       NULL :
		       "a device, such as /dev/disk/by-id/wwn-0x5000c500a1b2c3d4; up to 64 of them";
}

static const struct config_key keys[] = {
	{ "Cluster", 0, set_cluster },
	{ "Group", 0, set_group },
	{ "Lease", 0, set_lease },
	{ "OnQuorumLoss", 0, set_loss },
	{ "Watchdog", CONFIG_PATH, set_watchdog },
	{ "NeverPaused", 0, set_never_paused },
	{ "FenceCommand", CONFIG_PATH | CONFIG_SECRET, set_command },
	{ OPTION, CONFIG_PATH | CONFIG_REPEATED | CONFIG_SECRET, add_option },
	{ "Disk", CONFIG_PATH | CONFIG_REPEATED | CONFIG_LIST, add_disk },
	{ "Metrics", CONFIG_PATH, set_metrics },
};

static int parse(struct settings *settings, struct config_lines *file)
{
	if (config_read_table(file, keys, sizeof(keys) / sizeof(keys[0]),
			      settings))
		return -1;
	if (settings->n_options && !settings->command[0])
		return config_fault(file, 0,
				    "there is " OPTION ", but no FenceCommand to pass it to");
	if (settings->freezes && !settings->command[0] && !settings->n_disks)
		return config_fault(file, 0,
				    "OnQuorumLoss = freeze needs a FenceCommand or a Disk: nothing else stops a frozen host from writing");
	return 0;
}

int settings_read(struct settings *settings, const char *path, char *error,
		  size_t size)
{
	struct config_lines file = {
		.path = path,
		.error = error,
		.size = size,
	};
	int result;

	memset(settings, 0, sizeof(*settings));
	settings->path = path;
	settings->lease = SETTINGS_LEASE;
	result = parse(settings, &file);
	config_unload(&file);
	if (result)
		settings_free(settings);
	return result;
}

void settings_free(struct settings *settings)
{
	while (settings->n_options) {
		char *option = settings->options[--settings->n_options];

		explicit_bzero(option, strlen(option));
		free(option);
	}
	while (settings->n_disks)
		free(settings->disks[--settings->n_disks]);
}
