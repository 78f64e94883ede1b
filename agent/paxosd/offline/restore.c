// SPDX-License-Identifier: GPL-2.0
/*
 * Snapshots outside of a state directory: shows what is in one, and begins a
 * new cluster with one.
 *
 * The new cluster has one member, whose log begins after a gap (advance.h). Its
 * state directory may be a mount point, which cannot be renamed. So the files are
 * made in a subdirectory and then moved up, the first segment last: without that
 * one, no agent starts from them.
 */

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>
#include "agent.h"
#include "common/json.h"
#include "common/say.h"
#include "kernel/configuration.h"
#include "kernel/group.h"
#include "offline/restore.h"
#include "storage/snapshot/seal.h"
#include "storage/snapshot/source.h"
#include "sync/log_space.h"
#include "sync/snapshot/advance.h"

#define SLOT_MAX (1ULL << 62)	/* the store counts up to twice that */

/* A verified backup. @level: its feature level, -1: one of a later build. */
struct backup {
	int fd;
	int level;
	struct snapshot_content content;
};

static int backup_verify(struct backup *backup, const char *name)
{
	char error[WAL_ERROR_SIZE];

	if (!snapshot_verify_fd(backup->fd, name, &backup->content, error,
				sizeof(error)))
		return seal_check(backup->fd, backup->content.size, name);
	if (seal_is_bbolt(backup->fd))
		say_error("%s is a snapshot of etcd itself (a bbolt database), not of paxos: restore it with etcdutl, start that etcd, and import its data with paxos-etcd-migrate(8)",
			  name);
	else
		say_error("%s", error);
	return -1;
}

static int backup_open(struct backup *backup, const char *path)
{
	struct snapshot_content *content = &backup->content;

	backup->fd = source_open(path);
	if (backup->fd < 0)
		return -1;
	if (backup_verify(backup, source_name(path))) {
		close(backup->fd);
		return -1;
	}
	/* A restore by version 1.3 dropped the level; the store may still tell. */
	backup->level = configuration_checkpoint_level(content->checkpoint,
						       content->checkpoint_length) ?:
			advance_store_level(backup->fd);
	return 0;
}

static void show_text(const char *path, const struct snapshot_content *content,
		      int level)
{
	const struct snapshot_about *about = &content->about;
	const time_t when = about->time;
	char cluster[WAL_CLUSTER_NAME_SIZE], date[32] = "-";
	struct tm tm;
	unsigned int i;

	if (gmtime_r(&when, &tm))
		strftime(date, sizeof(date), "%F %T UTC", &tm);
	printf("%s: whole, %" PRIu64 " bytes\n"
	       "  slot %" PRIu64 ", of group %u, cluster %s\n"
	       "  taken %s by member %u in epoch %u\n",
	       path, content->size, about->slot, about->group,
	       wal_cluster_name(cluster, about->cluster), date, about->member,
	       about->epoch);
	if (level < 0)
		printf("  feature level of a later build\n");
	else
		printf("  feature level %d\n", level);
	for (i = 0; i < content->n; i++)
		printf("  %-15s %" PRIu64 " bytes, CRC32C %08x\n",
		       content->sections[i].name, content->sections[i].length,
		       content->sections[i].crc);
}

static void show_json(const struct snapshot_content *content, int level)
{
	const struct snapshot_about *about = &content->about;
	char cluster[WAL_CLUSTER_NAME_SIZE];
	char crc[9];
	unsigned int i;

	json_object(NULL);
	json_number("slot", about->slot);
	json_number("group", about->group);
	json_string("cluster", wal_cluster_name(cluster, about->cluster));
	json_number("time", about->time);
	json_number("member", about->member);
	json_number("epoch", about->epoch);
	json_number("size", content->size);
	json_array("sections");
	for (i = 0; i < content->n; i++) {
		json_object(NULL);
		json_text("name", content->sections[i].name,
			  strlen(content->sections[i].name));
		json_number("size", content->sections[i].length);
		snprintf(crc, sizeof(crc), "%08x", content->sections[i].crc);
		json_string("crc32c", crc);
		json_end();
	}
	json_end();
	if (level < 0)
		json_null("level");
	else
		json_number("level", level);
	json_end();
}

int restore_show(const char *path, bool json)
{
	static struct backup backup;	/* too large for a stack */

	if (backup_open(&backup, path))
		return -1;
	if (json)
		show_json(&backup.content, backup.level);
	else
		show_text(source_name(path), &backup.content, backup.level);
	close(backup.fd);
	return 0;
}

static int check_first_member(const struct config *config)
{
	if (config->durability == PAXOS_NL_DURABILITY_MEMORY)
		say_error("with Durability = memory there is no log that could begin with a snapshot");
	else if (config->n_members != 1 ||
		 config->members[0].role != PAXOS_NL_ROLE_VOTER)
		say_error("the configuration must have one [Member]: this host, as a voter. Other members join later: without the snapshot they would start a different log");
	else
		return 0;
	return -1;
}

static int check_config(const struct config *config,
			const struct backup *backup)
{
	const struct snapshot_content *content = &backup->content;

	if (check_first_member(config))
		return -1;
	if (!memcmp(config->cluster, content->about.cluster,
		    sizeof(config->cluster)))
		say_error("the snapshot comes from this very Cluster: give the new cluster another id, or its members could be mistaken for those of the old one");
	else if (backup->level < 0 || backup->level > configuration_level())
		say_error("the snapshot needs a feature level above %u, the highest that this build knows: install the build that took it",
			  configuration_level());
	else if (content->about.slot > SLOT_MAX)
		say_error("the snapshot is invalid: its slot, %" PRIu64 ", leaves no room for later ones",
			  content->about.slot);
	else
		return 0;
	return -1;
}

/* How far the former group got, if this kernel still has it; else 0. */
static uint64_t former_commit(uint32_t group)
{
	static struct group_state state;	/* too large for a stack */
	struct netlink netlink;
	int error;

	error = netlink_open(&netlink) ?: group_get(&netlink, group, &state);
	netlink_close(&netlink);
	return error ? 0 : state.commit;
}

/* The header and the checkpoint of the new cluster's first snapshot. */
static void plan(const struct config *config, const struct backup *backup,
		 uint64_t after, struct snapshot_content *first)
{
	const uint64_t commit = former_commit(config->group);
	struct snapshot_about former = backup->content.about;

	former.slot = MAX(former.slot, MAX(after, commit));
	first->about = (struct snapshot_about) {
		.group = config->group,
		.epoch = backup->level ? 2 : 1,
		.member = config->self,
		.slot = advance_slot(&former, advance_clock()),
		.time = time(NULL),
	};
	memcpy(first->about.cluster, config->cluster, PAXOS_CLUSTER_SIZE);
	first->checkpoint_length =
		configuration_first_checkpoint(first->checkpoint,
					       first->about.slot, backup->level,
					       config->self,
					       &config->members[0].address);
}

static void init_log(int directory)
{
	const struct config *config = &process.config;
	struct wal_identity identity = {
		.group = config->group,
		.member = config->self,
		.durability = config->durability,
	};

	memcpy(identity.cluster, config->cluster, sizeof(identity.cluster));
	wal_init(&storage.wal, &identity, config->state_directory, directory);
	storage.wal.size = log_space_segment(config->log_space);
}

/* Create a log that begins after the snapshot @first. */
static int make_log(int directory, const struct snapshot_content *first)
{
	const struct record trim = {
		.type = PAXOS_NL_RECORD_TRIM,
		.lsn = 1,
		.slot = first->about.slot,
		.value = first->checkpoint,
		.length = first->checkpoint_length,
	};
	struct wal *wal = &storage.wal;
	int result;

	init_log(directory);
	result = wal_create(wal);
	if (!result) {
		wal_close(wal);
		init_log(directory);
		result = wal_open(wal);
	}
	if (!result)
		result = wal_confirm(wal, time(NULL));
	if (!result)
		result = wal_add(wal, &trim) ?: wal_commit(wal);
	if (result)
		say_error("%s", wal->error[0] ? wal->error :
						"there already is a log");
	return result ? -1 : 0;
}

/*
 * `paxosd init` is how a configuration gets written, and it also creates a log.
 * Is there such a log of this member, from which no agent has ever started?
 */
static bool has_unused_log(void)
{
	struct wal *wal = &storage.wal;
	bool unused;

	init_log(storage.state.directory);
	/* If this fails, check_empty() names the file. */
	unused = !state_joined(&storage.state) && !wal_open(wal) &&
		 wal->end.sequence == 1 && wal->end.offset == WAL_BLOCK;
	wal_close(wal);
	return unused;
}

static void drop_unused_log(void)
{
	char name[WAL_NAME_SIZE];

	if (!has_unused_log())
		return;
	unlinkat(storage.state.directory, "durable", 0);
	unlinkat(storage.state.directory, wal_segment_name(name, 1), 0);
}

static int check_empty(const char *path)
{
	DIR *list = opendir(path);
	struct dirent *entry;
	int result = 0;

	if (!list) {
		say_error("%s: cannot list: %s", path, strerror(errno));
		return -1;
	}
	while (!result && (entry = readdir(list))) {
		if (state_is_blank(entry->d_name))
			continue;
		say_error("%s is not empty ('%s'): move its content away, or name another StateDirectory",
			  path, entry->d_name);
		result = -1;
	}
	closedir(list);
	return result;
}

static int move_up(int staging, int directory, const char *name)
{
	return renameat(staging, name, directory, name) ?: fsync(directory);
}

static int publish(int staging, uint64_t slot)
{
	const int directory = storage.state.directory;
	uint64_t sequence = storage.wal.end.sequence;
	char name[SNAPSHOT_FILE_SIZE];
	int result;

	result = move_up(staging, directory, snapshot_file_name(name, slot)) ?:
		 move_up(staging, directory, "durable");
	for (; !result && sequence; sequence--)
		result = move_up(staging, directory,
				 wal_segment_name(name, sequence));
	if (result)
		say_error("%s: cannot move the new files here: %s",
			  process.config.state_directory, strerror(errno));
	return result;
}

/* Remove STATE_STAGING with whatever a failure has left in it, and close it. */
static void staging_remove(int directory, int staging)
{
	DIR *list = fdopendir(staging);
	struct dirent *entry;

	while (list && (entry = readdir(list)))
		unlinkat(staging, entry->d_name, 0);
	if (list)
		closedir(list);
	unlinkat(directory, STATE_STAGING, AT_REMOVEDIR);
}

static int make_state(int from, const struct snapshot_content *first, bool compact)
{
	const char *path = process.config.state_directory;
	struct state *state = &storage.state;
	char error[WAL_ERROR_SIZE];
	int staging = -1, result;

	if (state_create(state, path, error, sizeof(error))) {
		say_error("%s", error);
		return -1;
	}
	drop_unused_log();
	if (check_empty(path))
		return -1;
	if (!mkdirat(state->directory, STATE_STAGING, 0700))
		staging = openat(state->directory, STATE_STAGING,
				 O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (staging < 0) {
		say_error("%s/%s: cannot create: %s", path, STATE_STAGING,
			  strerror(errno));
		return -1;
	}
	result = advance_copy(from, staging, first, compact, error,
			      sizeof(error));
	if (result)
		say_error("%s: %s", path, error);
	result = result ?: make_log(staging, first) ?:
		 publish(staging, first->about.slot);
	staging_remove(state->directory, staging);
	return result;
}

static void tell_restored(const struct config *config,
			  const struct backup *backup, uint64_t next, bool json)
{
	const uint64_t slot = backup->content.about.slot;
	char cluster[WAL_CLUSTER_NAME_SIZE];

	wal_cluster_name(cluster, config->cluster);
	if (json) {
		json_object(NULL);
		json_number("group", config->group);
		json_number("member", config->self);
		json_string("cluster", cluster);
		json_number("slot", slot);
		json_number("next_slot", next);
		json_signed("level", backup->level);
		json_end();
		return;
	}
	printf("%s is ready: member %u of group %u, the first of cluster %s\n"
	       "It has the state of slot %" PRIu64 " and feature level %d, and continues at slot %" PRIu64 ".\n\n"
	       "  1. if this kernel still has the former group: paxosctl group del %u\n"
	       "  2. start paxosd, and check the data\n"
	       "  3. join the other hosts, with this configuration and empty state directories:\n"
	       "     run paxosd setup there, and start the agent (below feature level 5, see upgrade.md)\n",
	       config->state_directory, config->self, config->group, cluster,
	       slot, backup->level, next, config->group);
}

int restore_check(void)
{
	const char *path = process.config.state_directory;
	char error[WAL_ERROR_SIZE];

	if (check_first_member(&process.config))
		return -1;
	if (access(path, F_OK) && errno == ENOENT)
		return 0;
	if (state_open(&storage.state, path, error, sizeof(error))) {
		say_error("%s", error);
		return -1;
	}
	return has_unused_log() ? 0 : check_empty(path);
}

int restore_member(const char *path, bool compact, uint64_t after, bool json)
{
	static struct snapshot_content first;	/* too large for a stack */
	static struct backup backup;
	const struct config *config = &process.config;
	int result;

	if (backup_open(&backup, path))
		return -1;
	result = check_config(config, &backup);
	if (!result) {
		plan(config, &backup, after, &first);
		result = make_state(backup.fd, &first, compact);
	}
	close(backup.fd);
	if (result)
		return result;
	tell_restored(config, &backup, first.about.slot + 1, json);
	if (!json && !compact)
		puts(ADVANCE_WATCHERS);
	if (!json && !after && first.about.slot < ADVANCE_SHORT_SLOTS)
		puts("\nIf clients have seen revisions of 16 digits, which restores and recoveries by\n"
		     "earlier releases gave, do not start paxosd: fencing tokens would fall. Empty the\n"
		     "state directory, and restore again with --after and any such revision.");
	return 0;
}
