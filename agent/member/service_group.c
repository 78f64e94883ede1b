// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "base/config_lines.h"
#include "base/daemon.h"
#include "base/say.h"
#include "base/whole_file.h"
#include "base/wrong.h"
#include "service_group.h"

/**
 * struct groups - what is known of the groups on this host
 * @recorded: 0, or the only one that counts
 * @runs: one of them is in the kernel
 * @ids: the first two that were found, or 0
 * @places: where they were found
 */
struct groups {
	uint32_t recorded;
	bool runs;
	uint32_t ids[2];
	char places[2][256];
};

static void groups_add(struct groups *groups, uint32_t group, const char *place)
{
	const int i = groups->ids[0] && groups->ids[0] != group;

	if (groups->ids[i])
		return;
	groups->ids[i] = group;
	snprintf(groups->places[i], sizeof(groups->places[i]), "%s", place);
}

static int groups_add_running(void *context, const struct nlmsghdr *message,
			      const struct nlattr *const attrs[])
{
	const uint32_t group = netlink_u32(attrs[PAXOS_A_GROUP]);
	struct groups *groups = context;

	(void)message;
	if (!groups->recorded || group == groups->recorded) {
		groups->runs = true;
		groups_add(groups, group, "the kernel");
	}
	return 0;
}

struct search {
	struct config_lines file;
	struct groups *groups;
	bool in_group;
};

static int search_line(void *context, char *line)
{
	struct search *search = context;
	uint64_t id;

	line = config_trim(line);
	if (*line == '[') {
		line[strcspn(line, "#;")] = '\0';
		search->in_group = config_called(config_trim(line), "[Group]");
	} else if (search->in_group && config_named(line, "Id") &&
		   config_number(config_value(&search->file, strchr(line, '=') + 1, false),
				 UINT32_MAX, &id)) {
		groups_add(search->groups, id, search->file.path);
	}
	return 0;
}

static bool is_file(const char *path)
{
	struct stat status;

	return !stat(path, &status) && S_ISREG(status.st_mode);
}

/* The agents that are configured in @directory may not have started yet. */
static void groups_add_configured(struct groups *groups, const char *directory)
{
	char path[PATH_MAX + NAME_MAX + 1], ignored[1];
	DIR *files = opendir(directory);
	const struct dirent *entry;

	if (!files)
		return;
	while ((entry = readdir(files))) {
		struct search search = {
			.file = { .path = path, .error = ignored, .size = sizeof(ignored) },
			.groups = groups,
		};

		snprintf(path, sizeof(path), "%s/%s", directory, entry->d_name);
		if (fnmatch("*.conf", entry->d_name, FNM_PERIOD) || !is_file(path))
			continue;
		config_load(&search.file, search_line, &search);
		config_unload(&search.file);
	}
	closedir(files);
}

static void directory_of(char directory[PATH_MAX], const char *config)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s", config);
	if (!realpath(dirname(path), directory))
		*directory = '\0';
}

void service_file(char path[PATH_MAX], const char *config, const char *name)
{
	const char *state = getenv("STATE_DIRECTORY"), *slash = strrchr(config, '/');
	const char *base = slash ? slash + 1 : config;
	char directory[PATH_MAX];

	directory_of(directory, config);
	*path = '\0';
	if (state && *state)
		snprintf(path, PATH_MAX, "%.*s/%s", (int)strcspn(state, ":"), state, name);
	else if (!strcmp(directory, "/etc/paxos"))	/* as under its unit */
		snprintf(path, PATH_MAX, "/var/lib/paxos-%.*s/%s",
			 (int)((strrchr(base, '.') ?: strchr(base, '\0')) - base), base, name);
	else if (is_file(config))
		snprintf(path, PATH_MAX, "%s.%s", config, name);
}

/* Returns NULL, or what is wrong. A missing file leaves *@group unchanged. */
static const char *choice_read(const char *path, uint32_t *group)
{
	FILE *file = fopen(path, "re");
	uint64_t number;
	char extra;
	int n;

	if (!file)
		return errno == ENOENT ? NULL : strerror(errno);
	n = fscanf(file, "%11" SCNu64 " %c", &number, &extra);
	fclose(file);
	if (n != 1 || !number || number > UINT32_MAX)
		return "not the Id of a group";
	*group = number;
	return NULL;
}

/*
 * It gets its name only once it is on the disk, or a power cut could leave it empty. Other
 * services may be writing it, too.
 */
static void choice_write(const char *path, uint32_t group)
{
	char text[16], copy[PATH_MAX + 24];
	const int failed = whole_file_directory(dirname(strcpy(copy, path)), 0755);

	snprintf(copy, sizeof(copy), "%s.draft-%d", path, getpid());
	if (failed || whole_file_write(copy, text, sprintf(text, "%" PRIu32 "\n", group)) ||
	    whole_file_sync(copy) || rename(copy, path) || whole_file_settle(path))
		say_warning("cannot write %s: %m. Set Group = %" PRIu32 " before you add another group",
			    path, group);
	else
		say_notice("using group %" PRIu32 " from now on, as recorded in %s", group, path);
}

int service_group(struct netlink *netlink, const char *config, uint32_t *group, char *error,
		  size_t size)
{
	char path[PATH_MAX], directory[PATH_MAX];
	struct groups groups = { .runs = false };
	const char *fault;

	directory_of(directory, config);
	service_file(path, config, "group");
	fault = choice_read(path, &groups.recorded);
	if (fault)
		return wrong_with(EXIT_REFUSES, error, size,
				  "%s: %s: delete the file, or set Group = ID", path, fault);
	if (!groups.recorded)
		groups_add_configured(&groups, directory);
	netlink_begin_all(netlink, PAXOS_CMD_GROUP_GET);
	if (netlink_ask(netlink, groups_add_running, &groups))
		return wrong_with(EXIT_FAILURE, error, size, "cannot list the groups: %s",
				  netlink->error);
	if (groups.ids[1])
		return wrong_with(EXIT_REFUSES, error, size,
				  "this host has groups %" PRIu32 " and %" PRIu32 " (in %s and %s): choose one with Group = ID in %s",
				  groups.ids[0], groups.ids[1], groups.places[0],
				  groups.places[1], config);
	if (!groups.runs && groups.recorded)
		return wrong_with(EXIT_FAILURE, error, size,
				  "there is no group %" PRIu32 " on this host: is paxosd started? To use another group, set Group = ID, or delete %s",
				  groups.recorded, path);
	if (!groups.runs)
		return wrong_with(EXIT_FAILURE, error, size,
				  "there is no group on this host: is paxosd started?");
	if (*path && !groups.recorded)
		choice_write(path, groups.ids[0]);
	*group = groups.ids[0];
	return 0;
}
