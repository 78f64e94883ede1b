/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MEMBER_BACKUP_RECORD_H
#define _PAXOS_MEMBER_BACKUP_RECORD_H

/*
 * How `paxosctl backup` tells the agent of NAME.conf about its runs. The agent never looks at
 * the backups themselves, because their file system may hang or be missing.
 */

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

#define BACKUP_RECORDS		"/var/lib/paxos-backup"
#define BACKUP_GOOD		".good"		/* rewritten by each good run */
#define BACKUP_LIMIT		".limit"	/* the hours of --warn-after */

/* Find the NAME of the file @config. */
char *backup_name(char name[NAME_MAX], const char *config);
/* Write BACKUP_RECORDS/@name@suffix. 0, or -1 and errno. */
int backup_record(const char *name, const char *suffix, uint64_t number);

/**
 * struct backup_age - in seconds
 * @age: since the last good run or, without one, since backups were enabled.
 *       It is negative if the clock has gone back
 * @limit: the age that deserves a warning; 0: no backups are expected on this host
 * @any: there has been a good run
 */
struct backup_age {
	int64_t age, limit;
	bool any;
};

struct backup_age backup_age(const char *name);

#endif
