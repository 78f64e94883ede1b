// SPDX-License-Identifier: GPL-2.0
/*
 * The cgroup is a child of our own, and enables no controller. So its processes stay in our
 * systemd unit, under the same limits.
 */
#include <dirent.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <ftw.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>
#include <linux/sched.h>
#include "cgroup.h"

#define PREFIX		"paxosctl-"
#define ATTEMPTS	3

/*
 * A cgroup does not end with its creator, so a watcher waits for the end of its input. It is a
 * shell, and its arguments name neither us nor the command, so that killall(1) and pkill(1)
 * miss it. The loop does the killing before Linux 5.14.
 */
static const char watcher_script[] =
	"read -r _ && exit; echo 1 >\"$CGROUP/cgroup.kill\"; "
	"while p=$(find \"$CGROUP\" -name cgroup.procs -exec cat {} +); [ \"$p\" ]; "
	"do kill -9 $p; sleep 0.1; done; find \"$CGROUP\" -type d -delete";

static bool write_digit(int directory, const char *name, char digit)
{
	const int file = openat(directory, name, O_WRONLY | O_CLOEXEC);
	bool written;

	if (file < 0)
		return false;
	written = write(file, &digit, 1) == 1;
	close(file);
	return written;
}

static bool lists_this_process(const char *path)
{
	const pid_t self = getpid();
	char name[PATH_MAX + sizeof("/cgroup.procs")];
	pid_t pid = 0;
	FILE *file;

	snprintf(name, sizeof(name), "%s/cgroup.procs", path);
	file = fopen(name, "re");
	if (!file)
		return false;
	while (pid != self && fscanf(file, "%d", &pid) == 1)
		;
	fclose(file);
	return pid == self;
}

/* In a container, the same path may lead to another cgroup, with other limits. */
static bool find_own(char path[PATH_MAX])
{
	static const char * const mounts[] = { "/sys/fs/cgroup", "/sys/fs/cgroup/unified" };
	FILE *file = fopen("/proc/self/cgroup", "re");
	char line[PATH_MAX / 2];
	bool found = false;

	if (!file)
		return false;
	while (!found && fgets(line, sizeof(line), file))
		found = !strncmp(line, "0::/", 4);
	fclose(file);
	for (size_t i = 0; found && i < sizeof(mounts) / sizeof(*mounts); i++) {
		snprintf(path, PATH_MAX, "%s%.*s", mounts[i], (int)strcspn(line + 3, "\n"), line + 3);
		if (!access(path, W_OK) && lists_this_process(path))
			return true;
	}
	return false;
}

static int remove_directory(const char *path, const struct stat *status, int type, struct FTW *walk)
{
	(void)status;
	(void)walk;
	return type == FTW_DP ? rmdir(path) : 0;
}

/* A nested paxosctl that was killed has left its own cgroup inside. */
static bool remove_tree(const char *path)
{
	return !rmdir(path) || !nftw(path, remove_directory, 8, FTW_DEPTH | FTW_PHYS);
}

/* Returns the directory, locked; -1: it is in use, or gone. */
static int claim(const char *path)
{
	const int directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (directory < 0)
		return -1;
	if (!flock(directory, LOCK_EX | LOCK_NB) && !access(path, F_OK))
		return directory;
	close(directory);
	return -1;
}

/* Clean up after those that were killed together with their watcher. */
static void remove_abandoned(const char *parent)
{
	DIR *siblings = opendir(parent);
	const struct dirent *entry;
	char *path;

	if (!siblings)
		return;
	while ((entry = readdir(siblings))) {
		int directory;

		if (fnmatch(PREFIX "??????", entry->d_name, 0) ||
		    asprintf(&path, "%s/%s", parent, entry->d_name) < 0)
			continue;
		directory = claim(path);
		if (directory >= 0) {
			write_digit(directory, "cgroup.kill", '1');
			remove_tree(path);
			close(directory);
		}
		free(path);
	}
	closedir(siblings);
}

/* Leave the session and the tree of processes, and ignore what a unit gets when it stops. */
static void become_watcher(const char *path, int input)
{
	char *environment[] = { NULL, "PATH=/usr/bin:/bin", NULL };
	char *words[] = { "sh", "-c", (char *)watcher_script, NULL };
	const int null = open("/dev/null", O_WRONLY | O_CLOEXEC);

	for (int number = 1; number < NSIG; number++)
		if (number != SIGCHLD)
			signal(number, SIG_IGN);
	if (setsid() < 0 || asprintf(environment, "CGROUP=%s", path) < 0 ||
	    dup2(input, STDIN_FILENO) < 0 || fcntl(STDIN_FILENO, F_SETFD, 0))
		_exit(1);
	dup2(null, STDOUT_FILENO);
	dup2(null, STDERR_FILENO);
	syscall(__NR_close_range, STDERR_FILENO + 1, ~0U, 0);
	posix_spawn(NULL, "/bin/sh", NULL, NULL, words, environment);
	_exit(0);
}

/* Returns the socket to it, or -1. */
static int start_watcher(const char *path)
{
	int ends[2];
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends))
		return -1;
	pid = fork();
	if (!pid)
		become_watcher(path, ends[0]);
	close(ends[0]);
	if (pid > 0)
		waitpid(pid, NULL, 0);
	return ends[1];
}

static pid_t fork_into(int directory)
{
	struct clone_args arguments = {
		.flags = CLONE_INTO_CGROUP, .exit_signal = SIGCHLD, .cgroup = directory,
	};

	return syscall(__NR_clone3, &arguments, sizeof(arguments));
}

/* Sandboxes may forbid it. Some kernels kill the child if our own cgroup was ever killed. */
static bool can_fork_into(int directory)
{
	const pid_t pid = fork_into(directory);
	int status;

	if (!pid)
		_exit(0);
	return pid > 0 && waitpid(pid, &status, 0) == pid && !status;
}

static bool create(struct cgroup *cgroup, const char *parent)
{
	char *path;

	if (asprintf(&path, "%s/" PREFIX "XXXXXX", parent) < 0)
		return false;
	cgroup->directory = mkdtemp(path) ? claim(path) : -1;
	if (cgroup->directory < 0) {
		free(path);
		return false;
	}
	fchmod(cgroup->directory, 0755);
	cgroup->path = path;
	cgroup->direct = can_fork_into(cgroup->directory);
	cgroup->watcher = start_watcher(path);
	return true;
}

void cgroup_prepare(struct cgroup *cgroup)
{
	char parent[PATH_MAX];

	/* The watcher never writes, so an event means that it has died. */
	if (cgroup->path && !poll(&(struct pollfd){ cgroup->watcher, POLLIN, 0 }, 1, 0) &&
	    !access(cgroup->path, F_OK))
		return;
	cgroup_remove(cgroup);
	if (!find_own(parent))
		return;
	/* If an inherited SIG_IGN stayed, waitpid() would find no child. */
	signal(SIGCHLD, SIG_DFL);
	remove_abandoned(parent);
	/* Until it is locked, another paxosctl may take it for abandoned. */
	for (int i = 0; i < ATTEMPTS && !create(cgroup, parent); i++)
		;
}

pid_t cgroup_fork(const struct cgroup *cgroup)
{
	pid_t pid;

	if (cgroup->path && cgroup->direct)
		return fork_into(cgroup->directory);
	/* Moving is slower: it can wait for an RCU grace period. */
	pid = fork();
	if (!pid && cgroup->path)
		write_digit(cgroup->directory, "cgroup.procs", '0');
	return pid;
}

void cgroup_kill(const struct cgroup *cgroup)
{
	if (cgroup->path)
		write_digit(cgroup->directory, "cgroup.kill", '1');
}

void cgroup_remove(struct cgroup *cgroup)
{
	if (!cgroup->path)
		return;
	/* A line dismisses the watcher. */
	if (remove_tree(cgroup->path))
		send(cgroup->watcher, "\n", 1, MSG_NOSIGNAL);
	close(cgroup->watcher);
	close(cgroup->directory);
	free(cgroup->path);
	cgroup->path = NULL;
}
