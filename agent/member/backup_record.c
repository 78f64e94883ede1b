// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include "backup_record.h"
#include "base/whole_file.h"

#define TIMER		"/etc/systemd/system/timers.target.wants/paxos-backup@%s.timer"
#define TIMER_HOURS	3	/* two runs may fail */

char *backup_name(char name[NAME_MAX], const char *config)
{
	const char *file = basename(config), *dot = strrchr(file, '.');

	snprintf(name, NAME_MAX, "%.*s", dot && dot > file ? (int)(dot - file) : NAME_MAX, file);
	return name;
}

int backup_record(const char *name, const char *suffix, uint64_t number)
{
	char path[PATH_MAX], text[24];

	mkdir(BACKUP_RECORDS, 0755);
	snprintf(path, sizeof(path), BACKUP_RECORDS "/%s%s", name, suffix);
	return whole_file_write(path, text, sprintf(text, "%" PRIu64 "\n", number)) ?:
	       whole_file_sync(path);
}

struct backup_age backup_age(const char *name)
{
	struct stat since, good;
	unsigned int hours = 0;
	char path[PATH_MAX];
	FILE *file;
	bool any;

	snprintf(path, sizeof(path), BACKUP_RECORDS "/%s" BACKUP_LIMIT, name);
	file = fopen(path, "re");
	if (!file || fscanf(file, "%u", &hours) != 1) {
		/* The link shows that backups are expected even if the timer has never run. */
		snprintf(path, sizeof(path), TIMER, name);
		hours = TIMER_HOURS;
	}
	if (file)
		fclose(file);
	if (lstat(path, &since))
		return (struct backup_age){ 0 };
	snprintf(path, sizeof(path), BACKUP_RECORDS "/%s" BACKUP_GOOD, name);
	any = !stat(path, &good);
	return (struct backup_age){
		.age = time(NULL) - (any ? good.st_mtime : since.st_mtime),
		.limit = hours * 3600LL,
		.any = any,
	};
}
