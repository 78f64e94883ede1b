/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_GUEST_H
#define _SYSTEM_GUEST_H

/*
 * What life/ needs of machine/, done by a real kernel in a guest of scripts/vm. A host is a
 * network namespace and a chroot on ext4, and its programs are the ones that ship.
 *
 * life/ injects a fault by setting a field of a host, a disk or the network. The functions named
 * *_follow() apply such changes before time passes.
 */

#include <string.h>
#include "machine/process.h"

#define GUEST_PATH_SIZE 200

/* The result of a system call, which must not fail. */
#define MUST(call) ({							\
	const long result_ = (call);					\
									\
	if (result_ < 0)						\
		fail("%s: %s", #call, strerror(errno));			\
	result_;							\
})

/* host.c */
/* Wake @waiters whenever more can be read from @fd, until guest_unwatch() closes it. */
void guest_watch(int fd, struct waiters *waiters);
void guest_unwatch(int fd);
/* Run a line of shell, which must succeed. No task runs meanwhile. */
PRINTF(1) void shell(const char *format, ...);

/* disk.c */
/* Where this process finds @path of @host. Valid until the second call after this one. */
const char *disk_path(const struct host *host, const char *path);
/* The same for a change, which must not block. */
const char *disk_thawed_path(const struct host *host, const char *path);
/* Drop all that is not on the disk; mount it again, once its users have ended. */
void disk_shut_down(const struct host *host);
void disk_remount(const struct host *host);
void disk_follow(struct host *host);

/* network.c */
void network_open(void);
/* Give @host a new namespace; disconnect that and release it. */
void network_plug(const struct host *host);
void network_unplug(const struct host *host);
void network_enter(const struct host *host);
void network_follow(const struct host *host);

/* process.c. SIGCONT skips those that process_signal() has stopped. */
void processes_signal(const struct host *host, int signal);
/* Returns when all have stopped. Their disk must not be frozen. */
void processes_stop(const struct host *host);

/* record.c */
int client_main(int argc, char **argv);
/* In a client: send the calls of history.h through @fd. */
void record_connect(int fd);
/* In the administrator: make those calls for this_process. */
void record_serve(int fd);

#endif
