// SPDX-License-Identifier: GPL-2.0
/* Kills the users of a device, and unmounts it. fuser(1) would hang on any dead NFS mount. */
#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>
#include "resource/mapper.h"
#include "volume.h"

#define ROUND_MS	500
#define TERM_ROUNDS	4
#define ROUNDS		8

static bool is_on(int directory, const char *link, dev_t device)
{
	struct statx file;

	return !statx(directory, link, AT_STATX_DONT_SYNC, STATX_TYPE, &file) &&
	       (makedev(file.stx_dev_major, file.stx_dev_minor) == device ||
		(S_ISBLK(file.stx_mode) &&
		 makedev(file.stx_rdev_major, file.stx_rdev_minor) == device));
}

/* The links in a process's own directory are cwd, exe and root. */
static bool has_link_to(pid_t pid, const char *subdirectory, dev_t device)
{
	const struct dirent *entry;
	bool found = false;
	char path[64];
	DIR *links;

	snprintf(path, sizeof(path), "/proc/%d/%s", pid, subdirectory);
	links = opendir(path);
	if (!links)
		return false;
	while (!found && (entry = readdir(links)))
		found = entry->d_type == DT_LNK && is_on(dirfd(links), entry->d_name, device);
	closedir(links);
	return found;
}

/* Returns how many users there are. */
static unsigned int signal_users(const struct arguments *arguments, dev_t device, int signal)
{
	DIR *processes = opendir("/proc");
	const struct dirent *entry;
	unsigned int n = 0;

	if (!processes)
		return 0;
	while ((entry = readdir(processes))) {
		const pid_t pid = atoi(entry->d_name);

		if (pid <= 1 || pid == getpid() || pid == getppid() ||
		    !(has_link_to(pid, "", device) || has_link_to(pid, "fd", device) ||
		      has_link_to(pid, "map_files", device)))
			continue;
		n++;
		if (!kill(pid, signal) && signal)
			wrong(arguments, "sent %s to process %d, which uses the volume",
			      signal == SIGKILL ? "SIGKILL" : "SIGTERM", pid);
	}
	closedir(processes);
	return n;
}

/* Another filesystem may cover the mount, and that one is not ours to unmount. */
static bool unmount_all(dev_t device, int flags)
{
	char where[MAPPER_TEXT];

	while (device_mounted(device, where))
		if (!is_on(AT_FDCWD, where, device) ||
		    umount2(where, flags | UMOUNT_NOFOLLOW))
			return false;
	return true;
}

void volume_evict(const struct arguments *arguments, dev_t device)
{
	for (int round = 0; round < ROUNDS; round++) {
		/* No signal at first: udev opens the device for a moment after each change. */
		const int signal = round == 1 ? SIGTERM : round > TERM_ROUNDS ? SIGKILL : 0;

		if (!signal_users(arguments, device, signal) && unmount_all(device, 0))
			return;
		poll(NULL, 0, ROUND_MS);
	}
	unmount_all(device, MNT_DETACH);
}
