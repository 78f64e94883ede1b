// SPDX-License-Identifier: GPL-2.0
/* One run of the scheduled backups. */
#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "archive.h"
#include "base/config_lines.h"
#include "base/whole_file.h"
#include "member/backup_record.h"
#include "member/config.h"
#include "paxosctl/cli/offline.h"
#include "paxosctl/cli/print.h"
#include "paxosctl/cli/subcommands.h"
#include "snapshot.h"

#define BACKUPS		"/var/backups"
#define DIRECTORY	BACKUPS "/paxos"

const struct option_spec backup_options[] = {
	OPTION_CONFIG,
	{ "directory", 'd', "DIRECTORY", "instead of " DIRECTORY },
	{ "keep", 0, "H,D,W", "hourly, daily, weekly (default: 24,7,4)" },
	{ "share", 0, "PERCENT", "of the free space, at most (default: 25)" },
	{ "warn-after", 0, "TIME", "have the agent warn of an older backup" },
	{ "timeout", 't', "TIME", "how long to wait for a quorum (default: 5s)" },
	OPTION_END
};

static int backup_retention(const struct arguments *arguments, struct retention *retention)
{
	const char *keep = argument(arguments, "keep") ?: "24,7,4";
	uint64_t share = 25;
	int end = 0;

	sscanf(keep, "%4u,%4u,%4u%n", &retention->hours, &retention->days, &retention->weeks, &end);
	if (!end || end != (int)strlen(keep) || strchr(keep, '-'))
		return wrong(arguments, "--keep must be three numbers such as 24,7,4, not '%s'",
			     keep);
	if (argument_number(arguments, "share", 1, 100, &share))
		return EXIT_ERROR;
	retention->share = share;
	return EXIT_FINE;
}

static int backup_note(const struct arguments *arguments, const char *name, const char *suffix,
		       uint64_t number)
{
	if (!backup_record(name, suffix, number))
		return EXIT_FINE;
	return wrong(arguments, "cannot write " BACKUP_RECORDS "/%s%s: %s", name, suffix,
		     strerror(errno));
}

static int backup_take(struct archive *archive, uint32_t group, const char *name)
{
	char file[sizeof(archive->path) + ARCHIVE_NAME_SIZE];
	struct taken taken;
	uint64_t slot;
	int result = snapshot_take_complete(archive->arguments, group, &taken, &slot);

	if (result)
		return result;
	result = archive_add(archive, &taken, time(NULL));
	close(taken.fd);
	if (result)
		return result;
	snprintf(file, sizeof(file), "%s/%s", archive->path, archive->name);
	snapshot_print(group, slot, archive->size, file, false);
	return backup_note(archive->arguments, name, BACKUP_GOOD, slot);
}

/* A bare number counts hours here. */
static int backup_limit(const struct arguments *arguments, uint64_t *hours)
{
	const char *text = argument(arguments, "warn-after");
	const uint32_t hour = CONFIG_DAY / 24;
	uint32_t ms;

	if (!text || parse_number(text, 1, 10000, hours))
		return EXIT_FINE;
	if (config_time(text, false, hour, UINT32_MAX, &ms) || ms % hour)
		return wrong(arguments, "--warn-after must be whole hours, such as 3h or 2d, not '%s'", text);
	*hours = ms / hour;
	return EXIT_FINE;
}

int run_backup(const struct arguments *arguments)
{
	const char *path = argument(arguments, "config"), *parent = argument(arguments, "directory");
	struct archive archive = { .arguments = arguments };
	static struct config config;	/* too large for a stack */
	char name[NAME_MAX], error[512];
	uint32_t timeout;
	uint64_t hours = 0;
	int noted = EXIT_FINE, result;

	if (!path)
		return wrong(arguments, "--config is missing: give paxosd's configuration file");
	if (backup_retention(arguments, &archive.retention) || argument_timeout(arguments, &timeout) ||
	    backup_limit(arguments, &hours))
		return EXIT_ERROR;
	/* This comes first, so that the agent warns even if no run ever gets further. */
	backup_name(name, path);
	if (hours && backup_age(name).limit != (int64_t)hours * 3600)
		noted = backup_note(arguments, name, BACKUP_LIMIT, hours);
	if (config_read_offline(&config, path, error, sizeof(error)))
		return wrong(arguments, "%s", error);
	/* A missing --directory may be a missing mount, so only the default is created. */
	if (!parent && (whole_file_directory(BACKUPS, 0755) || whole_file_directory(DIRECTORY, 0700)))
		return wrong(arguments, DIRECTORY ": cannot create: %s", strerror(errno));
	snprintf(archive.path, sizeof(archive.path), "%s/%s", parent ?: DIRECTORY, name);
	result = archive_open(&archive, timeout) ?: backup_take(&archive, config.group, name);
	archive_close(&archive);
	return result ?: noted;
}
