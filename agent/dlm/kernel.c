// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>
#include "base/child.h"
#include "base/say.h"
#include "base/wrong.h"
#include "kernel.h"

#define CONFIG	  "/sys/kernel/config"
#define CLUSTER	  CONFIG "/dlm/cluster"
#define COMMS	  CLUSTER "/comms"
#define SPACES	  CLUSTER "/spaces"
#define NOTE	  ".paxos-"
#define LOCKSPACE "/sys/kernel/dlm"
#define MONITOR	  "/dev/dlm-monitor"
#define GFS2	  "/sys/fs/gfs2"

#define RECOVERED 0x40	/* in recover_status: this host is done */

__attribute__((format(printf, 2, 3)))
static char *path_of(char path[PATH_MAX], const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(path, PATH_MAX, format, args);
	va_end(args);
	return path;
}

/* All of it in one write: the kernel takes each for a value of its own. */
static int write_bytes(const char *path, const void *bytes, size_t length)
{
	const int fd = open(path, O_WRONLY | O_CLOEXEC);
	int error = errno;
	ssize_t n = -1;

	if (fd >= 0) {
		n = write(fd, bytes, length);
		error = errno;
		close(fd);
	}
	errno = error;
	return n == (ssize_t)length ? 0 : -1;
}

__attribute__((format(printf, 2, 3)))
static int put(const char *path, const char *format, ...)
{
	char text[256];
	va_list args;
	int n;

	va_start(args, format);
	n = vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	if (!write_bytes(path, text, n))
		return 0;
	return say_failed("cannot write '%s' to %s: %s", text, path, strerror(errno));
}

static ssize_t get(const char *path, char *text, size_t size)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t n = -1;

	if (fd >= 0) {
		n = read(fd, text, size - 1);
		close(fd);
	}
	text[n > 0 ? n : 0] = '\0';
	text[strcspn(text, "\n")] = '\0';
	return n;
}

static int make(const char *path)
{
	if (!mkdir(path, 0755) || errno == EEXIST)
		return 0;
	return say_failed("cannot make %s: %s", path, strerror(errno));
}

static int drop(const char *path)
{
	if (!rmdir(path) || errno == ENOENT)
		return 0;
	return say_failed("cannot remove %s: %s", path, strerror(errno));
}

/* The next entry that is not hidden, or NULL. */
static const char *next(DIR *directory)
{
	const struct dirent *entry;

	while (directory && (entry = readdir(directory)))
		if (entry->d_name[0] != '.')
			return entry->d_name;
	return NULL;
}

static bool is_empty(const char *path)
{
	DIR *directory = opendir(path);
	const bool empty = directory ? !next(directory) : errno == ENOENT;

	if (directory)
		closedir(directory);
	return empty;
}

/* "ID-LIFE", or "ID-LIFE-SINCE" if @host has since. */
static bool take_name(const char *name, uint8_t *id, struct view_host *host)
{
	unsigned int number;
	int end = 0;

	host->since = 0;
	if (sscanf(name, "%2u-%16" SCNx64 "%n", &number, &host->life, &end) < 2 ||
	    !end || !number || number >= VIEW_HOSTS)
		return false;
	*id = number;
	return !name[end] ||
	       sscanf(name + end, "-%" SCNu64, &host->since) == 1;
}

/* --- Directories of hosts ---------------------------------------------------- */

/* In this section, @space is the name of a lockspace, or NO_SPACE for comms. */
#define NO_SPACE ""

static char *parent_path(char path[PATH_MAX], const char *space)
{
	return *space ? path_of(path, SPACES "/%s/nodes", space) :
			path_of(path, COMMS);
}

static char *note_path(char path[PATH_MAX], const char *space, uint8_t id,
		       const struct view_host *host)
{
	return path_of(path, SPACES "/" NOTE "%u-%016" PRIx64 "-%" PRIu64 ":%s",
		       id, host->life, host->since, space);
}

/* The next note about @space; false: there is none. */
static bool next_note(DIR *spaces, const char *space, uint8_t *id,
		      struct view_host *host)
{
	const struct dirent *entry;
	const char *colon;

	while (spaces && (entry = readdir(spaces))) {
		colon = strchr(entry->d_name, ':');
		if (colon && !strcmp(colon + 1, space) &&
		    !strncmp(entry->d_name, NOTE, strlen(NOTE)) &&
		    take_name(entry->d_name + strlen(NOTE), id, host))
			return true;
	}
	return false;
}

static char *number_path(char path[PATH_MAX], const char *space, uint8_t id)
{
	char parent[PATH_MAX];

	return path_of(path, "%s/%u", parent_path(parent, space), id);
}

static void read_hosts(const char *space, struct view_host hosts[VIEW_HOSTS])
{
	DIR *directory = opendir(SPACES);
	struct view_host host;
	char path[PATH_MAX];
	uint8_t id;

	memset(hosts, 0, VIEW_HOSTS * sizeof(*hosts));
	while (next_note(directory, space, &id, &host))
		if (!access(number_path(path, space, id), F_OK))
			hosts[id] = host;
	if (directory)
		closedir(directory);
}

static int drop_notes(const char *space, uint8_t id)
{
	DIR *spaces = opendir(SPACES);
	struct view_host host;
	char path[PATH_MAX];
	int result = 0;
	uint8_t other;

	while (next_note(spaces, space, &other, &host))
		if (other == id)
			result |= drop(note_path(path, space, id, &host));
	if (spaces)
		closedir(spaces);
	return result;
}

/*
 * The note is made before the directory and removed after it. So whenever this
 * process is killed, each directory has exactly one note.
 */
static int add_host(const char *space, uint8_t id, const struct view_host *host)
{
	char path[PATH_MAX], attribute[PATH_MAX];

	if (drop_notes(space, id) || make(note_path(path, space, id, host)) ||
	    make(number_path(path, space, id)))
		return -1;
	/* Kernels before 6.13 ignore the directory's name. */
	return put(path_of(attribute, "%s/nodeid", path), "%u", id);
}

static int drop_host(const char *space, uint8_t id)
{
	char path[PATH_MAX];

	return drop(number_path(path, space, id)) ?: drop_notes(space, id);
}

/* --- The cluster ------------------------------------------------------------- */

static void load_module(void)
{
	static char *const environment[] = { "PATH=/usr/sbin:/usr/bin:/sbin:/bin", NULL };
	const struct child_setup setup = { .fds = { 0, 1, 2 }, .environment = environment };

	child_wait(child_spawn(&setup, (const char *[]){ "modprobe", "-q", "dlm", NULL }));
	if (access(CONFIG "/dlm", F_OK))
		mount("configfs", CONFIG, "configfs", 0, NULL);
}

/* Hosts that another program told the kernel of would be in the way. */
static int clear_hosts(char *error, size_t size)
{
	struct view_host ours[VIEW_HOSTS];
	char path[PATH_MAX];
	const char *name;
	unsigned long id;
	int result = 0;
	DIR *comms;

	read_hosts(NO_SPACE, ours);
	comms = opendir(COMMS);
	while (!result && (name = next(comms))) {
		id = strtoul(name, NULL, 10);
		if (id < VIEW_HOSTS && ours[id].life)
			continue;
		if (!is_empty(LOCKSPACE)) {
			snprintf(error, size, "the kernel's lockspaces belong to another program, such as dlm_controld: unmount what uses them and stop it, or restart this host");
			result = -1;
		} else {
			drop(path_of(path, COMMS "/%s", name));
		}
	}
	if (comms)
		closedir(comms);
	return result;
}

/* A setting that is right already may not be changed while lockspaces run. */
static int set(const char *name, const char *value, char *error, size_t size)
{
	char path[PATH_MAX], text[KERNEL_NAME_MAX + 1];

	path_of(path, CLUSTER "/%s", name);
	if (get(path, text, sizeof(text)) >= 0 && !strcmp(text, value))
		return 0;
	if (!write_bytes(path, value, strlen(value)))
		return 0;
	return wrong(error, size, "cannot write '%s' to %s: %s", value, path,
		     strerror(errno));
}

bool kernel_load(void)
{
	if (access(CONFIG "/dlm", F_OK))
		load_module();
	return !access(CONFIG "/dlm", F_OK);
}

bool kernel_in_use(void)
{
	return !is_empty(LOCKSPACE);
}

int kernel_open(const char *cluster, char *error, size_t size)
{
	char name[KERNEL_NAME_MAX + 1];

	get(CLUSTER "/cluster_name", name, sizeof(name));
	if (name[0] && strcmp(name, cluster) && !is_empty(LOCKSPACE))
		return wrong(error, size,
			     "lockspaces of cluster '%s' run on this host: unmount what uses them, or correct Cluster = %s",
			     name, cluster);
	if (mkdir(CLUSTER, 0755) && errno != EEXIST)
		return wrong(error, size, "cannot make " CLUSTER ": %s",
			     strerror(errno));
	return clear_hosts(error, size) ||
	       set("cluster_name", cluster, error, size) ||
	       set("recover_callbacks", "1", error, size) ||
	       set("protocol", "0", error, size) ? -1 : 0;
}

int kernel_monitor(char *error, size_t size)
{
	const int fd = open(MONITOR, O_RDONLY | O_CLOEXEC);

	if (fd < 0)
		snprintf(error, size, "cannot open " MONITOR ": %s",
			 strerror(errno));
	return fd;
}

static int put_address(const char *host, const union address *address)
{
	struct sockaddr_storage storage = { .ss_family = AF_UNSPEC };
	char path[PATH_MAX + 8], name[ADDRESS_NAME_SIZE];
	union address to = *address;

	address_set_port(&to, 0);
	memcpy(&storage, &to, sizeof(to));
	snprintf(path, sizeof(path), "%s/addr", host);
	if (!write_bytes(path, &storage, sizeof(storage)) || errno == EEXIST)
		return 0;
	return say_failed("cannot tell the kernel's DLM that %s is at %s: %s",
			  strrchr(host, '/') + 1, address_name(address, name),
			  strerror(errno));
}

int kernel_host(uint8_t id, uint64_t life, const union address *address,
		bool self)
{
	const struct view_host host = { .life = life };
	char path[PATH_MAX], attribute[PATH_MAX];
	struct view_host known[VIEW_HOSTS];

	read_hosts(NO_SPACE, known);
	if (known[id].life != life) {
		if (known[id].life && drop_host(NO_SPACE, id))
			return -1;
		if (add_host(NO_SPACE, id, &host))
			return -1;
	}
	if (put_address(number_path(path, NO_SPACE, id), address))
		return -1;
	return self ? put(path_of(attribute, "%s/local", path), "1") : 0;
}

void kernel_host_moved(uint8_t id, const union address *address)
{
	struct view_host known[VIEW_HOSTS];
	char path[PATH_MAX];

	read_hosts(NO_SPACE, known);
	if (known[id].life)
		put_address(number_path(path, NO_SPACE, id), address);
}

void kernel_host_died(uint8_t id, uint64_t life)
{
	struct view_host known[VIEW_HOSTS];

	read_hosts(NO_SPACE, known);
	if (known[id].life == life)
		drop_host(NO_SPACE, id);
}

/* --- Lockspaces -------------------------------------------------------------- */

void kernel_lockspaces(void (*visit)(void *context, const char *name),
		       void *context)
{
	DIR *directory = opendir(LOCKSPACE);
	const char *name;

	while ((name = next(directory)))
		visit(context, name);
	if (directory)
		closedir(directory);
}

bool kernel_has(const char *name)
{
	char path[PATH_MAX];

	return !access(path_of(path, LOCKSPACE "/%s", name), F_OK);
}

void kernel_members(const char *name, struct view_host hosts[VIEW_HOSTS])
{
	read_hosts(name, hosts);
}

int kernel_set_members(const char *name,
		       const struct view_host hosts[VIEW_HOSTS])
{
	struct view_host known[VIEW_HOSTS];
	char path[PATH_MAX];
	int result;
	uint8_t id;

	result = make(path_of(path, SPACES "/%s", name));
	kernel_members(name, known);
	for (id = 1; id < VIEW_HOSTS; id++) {
		if (view_same(&known[id], &hosts[id]))
			continue;
		if (known[id].life && drop_host(name, id))
			result = -1;
		else if (hosts[id].life)
			result |= add_host(name, id, &hosts[id]);
	}
	return result;
}

static char *recover_path(char path[PATH_MAX], const char *name, uint8_t id)
{
	return path_of(path, SPACES "/%s/nodes/%u/release_recover", name, id);
}

bool kernel_recovers_living(const char *name, uint8_t self)
{
	char path[PATH_MAX];

	return !access(recover_path(path, name, self), F_OK);
}

int kernel_recover_living(const char *name, uint8_t id)
{
	char path[PATH_MAX];

	/* It is gone if an earlier attempt got as far as removing it. */
	if (access(recover_path(path, name, id), F_OK))
		return 0;
	return put(path, "1");
}

int kernel_stop(const char *name)
{
	char path[PATH_MAX];

	return put(path_of(path, LOCKSPACE "/%s/control", name), "0");
}

int kernel_start(const char *name)
{
	char path[PATH_MAX];

	return put(path_of(path, LOCKSPACE "/%s/control", name), "1");
}

int kernel_set_id(const char *name, uint32_t id)
{
	char path[PATH_MAX];

	return put(path_of(path, LOCKSPACE "/%s/id", name), "%" PRIu32, id);
}

uint32_t kernel_id(const char *name)
{
	char path[PATH_MAX], text[16];

	get(path_of(path, LOCKSPACE "/%s/id", name), text, sizeof(text));
	return strtoul(text, NULL, 10);
}

int kernel_event_done(const char *name, int result)
{
	char path[PATH_MAX];

	return put(path_of(path, LOCKSPACE "/%s/event_done", name), "%d",
		   result);
}

int kernel_forget(const char *name)
{
	static const struct view_host nobody[VIEW_HOSTS];
	char path[PATH_MAX];

	if (access(path_of(path, SPACES "/%s", name), F_OK))
		return 0;
	return kernel_set_members(name, nobody) || drop(path) ? -1 : 0;
}

uint8_t kernel_waits(const char *name, bool *recovers)
{
	char path[PATH_MAX], text[16];

	get(path_of(path, LOCKSPACE "/%s/recover_status", name), text,
	    sizeof(text));
	*recovers = !(strtoul(text, NULL, 16) & RECOVERED);
	get(path_of(path, LOCKSPACE "/%s/recover_nodeid", name), text,
	    sizeof(text));
	return *recovers ? strtoul(text, NULL, 10) : 0;
}

void kernel_withdrawals(void)
{
	DIR *directory = opendir(GFS2);
	char path[PATH_MAX], text[8];
	const char *name, *lockspace;

	while ((name = next(directory))) {
		lockspace = strchr(name, ':');
		if (!lockspace || !kernel_has(lockspace + 1))
			continue;
		get(path_of(path, GFS2 "/%s/withdraw", name), text,
		    sizeof(text));
		if (strcmp(text, "1"))
			continue;
		/* Another file of that name: 1 if it need not wait. */
		get(path_of(path, GFS2 "/%s/lock_module/withdraw", name), text,
		    sizeof(text));
		if (strcmp(text, "0"))
			continue;
		say_warning("GFS2 %s has withdrawn: the other hosts recover its journal. Restart this host before it mounts that filesystem again, and check it with fsck.gfs2 while no host has it mounted",
			    name);
		put(path, "1");
	}
	if (directory)
		closedir(directory);
}

bool kernel_withdrew(const char *cluster, const char *name)
{
	char path[PATH_MAX], text[8];

	get(path_of(path, GFS2 "/%s:%s/withdraw", cluster, name), text,
	    sizeof(text));
	if (strcmp(text, "1"))
		return false;
	/* The same kernels have made this file write-only. */
	path_of(path, GFS2 "/%s:%s/lock_module/withdraw", cluster, name);
	return get(path, text, sizeof(text)) < 0 && errno == EACCES;
}
