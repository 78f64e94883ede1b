// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <sys/wait.h>
#include <unistd.h>
#include "base/child.h"
#include "lib/module_missing.h"
#include "mapper.h"

#define UUID_PREFIX	"PAXOS-"

/* Keep the start of what comes until the end of @fd, without trailing newlines. */
static void collect(int fd, char output[MAPPER_TEXT])
{
	size_t length = 0;
	char part[256];
	ssize_t n, i;

	while ((n = read(fd, part, sizeof(part))) > 0 || (n && errno == EINTR))
		for (i = 0; i < n && length < MAPPER_TEXT - 1; i++)
			output[length++] = part[i];
	while (length && output[length - 1] == '\n')
		length--;
	output[length] = '\0';
}

int mapper_parse_error(const char *output)
{
	const char *reason = strstr(output, " ioctl on ");
	size_t length;
	int error;

	reason = reason ? strstr(reason, " failed: ") : NULL;
	if (!reason)
		return MAPPER_FAILED;
	reason += strlen(" failed: ");
	length = strcspn(reason, "\n");
	for (error = 1; error <= EHWPOISON; error++)
		if (strlen(strerror(error)) == length &&
		    !strncmp(reason, strerror(error), length))
			return -error;
	return MAPPER_FAILED;
}

/* After a failure, @output is the first line: later ones only repeat that it failed. */
static int run(const char *const words[], char output[MAPPER_TEXT])
{
	int ends[2] = { -1, -1 }, status;
	/* A signal between its ioctls would leave a device without a table. */
	const pid_t child = pipe2(ends, O_CLOEXEC) ? -1 : child_spawn(&(struct child_setup){
		.flags = CHILD_FORK | CHILD_BLOCKED | CHILD_SBIN,
		.fds = { 0, ends[1], ends[1] }, .variables = { "LC_ALL=C" },
	}, words);

	if (child < 0)
		snprintf(output, MAPPER_TEXT, "cannot run %s: %m", words[0]);
	close(ends[1]);
	if (child > 0)
		collect(ends[0], output);
	status = child_wait(child);
	close(ends[0]);
	if (!status)
		return 0;
	/* A host that is short of memory may do better next time. */
	status = child < 0 || WIFSIGNALED(status) ? -EAGAIN : mapper_parse_error(output);
	output[strcspn(output, "\n")] = '\0';
	return status;
}

#define DMSETUP(output, ...) \
	run((const char *const[]){ "dmsetup", __VA_ARGS__, NULL }, output)

int mapper_modprobe(const char *name, char why[MAPPER_TEXT])
{
	char *advice;

	if (!run((const char *const[]){ "modprobe", name, NULL }, why))
		return 0;
	/* It needs symbols that the loaded paxos_kv lacks, or has in another version. */
	if (strstr(why, "Unknown symbol") || strstr(why, strerror(EINVAL))) {
		snprintf(why, MAPPER_TEXT, "cannot load %s: " MODULE_TOO_OLD, name);
	} else if (!strstr(why, strerror(EPERM)) || !geteuid()) {
		module_missing_here(name, why, MAPPER_TEXT);
		advice = strstr(why, ", then start paxosd");
		if (advice)
			*advice = '\0';
	}
	return MAPPER_FAILED;
}

int mapper_load_module(char why[MAPPER_TEXT])
{
	return access("/sys/module/dm_paxos", F_OK) ? mapper_modprobe("dm-paxos", why) : 0;
}

/* The first line of a file in the sysfs directory of a device, or "". */
static const char *attribute(const char *directory, const char *file,
			     char text[MAPPER_TEXT])
{
	FILE *stream;

	snprintf(text, MAPPER_TEXT, "%s/%s", directory, file);
	stream = fopen(text, "re");
	if (!stream || !fgets(text, MAPPER_TEXT, stream))
		text[0] = '\0';
	if (stream)
		fclose(stream);
	text[strcspn(text, "\n")] = '\0';
	return text;
}

/* A standby looks every few seconds, so this starts no program. *ours: by its UUID. */
static bool find_in_sysfs(const char *name, dev_t *device, bool *ours)
{
	unsigned int high, low;
	char text[MAPPER_TEXT];
	bool found = false;
	glob_t all;
	size_t i;

	if (glob("/sys/block/dm-*", GLOB_NOSORT, NULL, &all))
		return false;
	for (i = 0; i < all.gl_pathc && !found; i++) {
		const char *directory = all.gl_pathv[i];

		if (strcmp(attribute(directory, "dm/name", text), name) ||
		    sscanf(attribute(directory, "dev", text), "%u:%u", &high,
			   &low) != 2)
			continue;
		*device = makedev(high, low);
		*ours = !strncmp(attribute(directory, "dm/uuid", text),
				 UUID_PREFIX, strlen(UUID_PREFIX));
		found = true;
	}
	globfree(&all);
	return found;
}

bool mapper_exists(const char *name)
{
	return find_in_sysfs(name, &(dev_t){ 0 }, &(bool){ false });
}

bool mapper_parse_table(const char *table, const char *name,
			struct mapping *mapping)
{
	unsigned int high, low;
	char volume[128];

	if (sscanf(table, "0 %" SCNu64 " paxos %" SCNu32 " %127s %u:%u %" SCNu64,
		   &mapping->sectors, &mapping->group, volume, &high, &low,
		   &mapping->start) != 6)
		return false;
	mapping->disk = makedev(high, low);
	return !strcmp(volume, name) && !strchr(table, '\n');
}

int mapper_find(const char *name, struct mapping *mapping, char why[MAPPER_TEXT])
{
	char state[16];
	bool ours;
	int error;

	*mapping = (struct mapping){ .kind = MAPPING_NONE };
	if (!find_in_sysfs(name, &mapping->self, &ours))
		return 0;
	error = DMSETUP(why, "table", name);
	if (!error && !mapper_parse_table(why, name, mapping)) {
		mapping->kind = ours && !*why ? MAPPING_EMPTY :
				ours && strstr(why, " error") ? MAPPING_DETACHED : MAPPING_FOREIGN;
		return 0;
	}
	error = error ?: DMSETUP(why, "status", name);
	/* It may have been removed meanwhile. */
	if (error)
		return find_in_sysfs(name, &mapping->self, &ours) ? error : 0;
	mapping->kind = MAPPING_VOLUME;
	mapping->lost = sscanf(why, "0 %*u paxos holder %*s token %" SCNu64 " %15s",
			       &mapping->token, state) == 2 && !strcmp(state, "lost");
	return 0;
}

int mapper_create(const char *name, uint32_t group, dev_t disk, uint64_t sectors,
		  char why[MAPPER_TEXT])
{
	char table[256], uuid[128];

	snprintf(table, sizeof(table), "0 %" PRIu64 " paxos %" PRIu32 " %s %u:%u 0",
		 sectors, group, name, major(disk), minor(disk));
	snprintf(uuid, sizeof(uuid), UUID_PREFIX "%s", name);
	return DMSETUP(why, "create", name, "--uuid", uuid, "--table", table);
}

/* --retry: udev opens a device for a moment after each change. */
int mapper_remove(const char *name, char why[MAPPER_TEXT])
{
	return DMSETUP(why, "remove", "--retry", name);
}

/* A filesystem that has had I/O errors cannot be frozen. */
int mapper_detach(const char *name, char why[MAPPER_TEXT])
{
	int error = DMSETUP(why, "wipe_table", name);

	if (error)
		error = DMSETUP(why, "wipe_table", "--nolockfs", name);
	return error ?: DMSETUP(why, "remove", "--deferred", name);
}

int mapper_make_node(const char *name, char why[MAPPER_TEXT])
{
	snprintf(why, MAPPER_TEXT, MAPPER_DIRECTORY "%s", name);
	return access(why, F_OK) ? DMSETUP(why, "mknodes", name) : 0;
}
