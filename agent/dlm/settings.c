// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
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
#define PROGRAM \
	"the absolute path of a program that exists, without arguments: those are FenceOption lines"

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

/* When a host has died, it is too late to notice that it cannot be run. */
static const char *check_command(struct settings *settings, const char *value)
{
	(void)settings;
	return access(value, X_OK) ? PROGRAM : NULL;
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

static const char *const losses[] = { "reset", "freeze" };

static const struct config_key keys[] = {
	{ "Cluster", 0, .set = set_cluster },
	CONFIG_KEY_GROUP,
	{ "Lease", 0, CONFIG_RANGE(TIME, CONFIG_SETTING(lease), FENCE_LEASE_MIN, FENCE_LEASE_MAX,
				   "a time from 4s to 600s, such as 9s") },
	{ "OnQuorumLoss", 0, CONFIG_WORD(CONFIG_SETTING(freezes), losses, "reset or freeze") },
	{ "Watchdog", CONFIG_PATH,
	  CONFIG_STRING(FILE, CONFIG_SETTING(watchdog), "a device, such as /dev/watchdog") },
	{ "NeverPaused", 0, CONFIG_BOOL(CONFIG_SETTING(never_paused)) },
	{ "FenceCommand", CONFIG_PATH | CONFIG_SECRET,
	  CONFIG_STRING(FILE, CONFIG_SETTING(command), PROGRAM), .set = check_command },
	{ OPTION, CONFIG_PATH | CONFIG_REPEATED | CONFIG_SECRET, .set = add_option },
	{ "Disk", CONFIG_PATH | CONFIG_REPEATED | CONFIG_LIST, .set = add_disk },
	CONFIG_KEY_METRICS,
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
	/* A volume starts this program, and needs no settings on a real machine with a watchdog. */
	if (!strcmp(path, SETTINGS_FILE) && access(path, F_OK) && errno == ENOENT)
		return 0;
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
