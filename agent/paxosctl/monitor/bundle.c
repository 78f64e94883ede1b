// SPDX-License-Identifier: GPL-2.0
/*
 * The support bundle. Each part is the output of a child process, so that one which hangs on a
 * disk or on the agent can be left behind. All run at once, and write to memory.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include "base/child.h"
#include "bundle.h"
#include "paxosctl/backup/destination.h"
#include "paxosctl/cli/print.h"
#include "resource/placement.h"

#define TIMEOUT_MS	10000
#define PART_MAX	(16 << 20)
#define BLOCK		512
#define PARTS		(sizeof(parts) / sizeof(*parts))

/* Users may call their own units paxos-*, and a Check or a fence agent may log by itself. */
#define UNITS		"paxosd@* paxos-access@* paxos-backup@* paxos-consul.* paxos-dlm.service " \
			"paxos-dlm-wait.* paxos-etcd.* paxos-failover@* paxos-failover.service paxos-md@* paxos-vg@* " \
			"paxos-volume@* paxos-volume-stop@* paxos-zookeeper.*"
#define PROGRAMS	"paxosd paxosctl paxos-access paxos-consul paxos-dlm paxos-etcd " \
			"paxos-failover paxos-zookeeper systemd systemd-coredump sh lvm mdadm"

/* $1 is the group, or 0 for all; $2 is a part's script. ctl is this very program. */
static const char prelude[] =
	"export PATH=\"$PATH:/usr/sbin:/sbin\" LC_ALL=C; only=${1#0}\n"
	"ctl() { /proc/$PPID/exe \"$@\"; }\n"
	"each() { for g in ${only:-$(ctl group list | cut -d' ' -f1)}; do \"$@\" -g $g; done; }\n"
	"eval \"$2\"";

static const struct part {
	const char *name, *script;
} parts[] = {
	{ "status.txt", "ctl status $only" },
	{ "status.json", "ctl -j status $only" },
	{ "health.txt", "each ctl health -t 2s" },
	{ "stats.txt", "ctl stats ${only:+-g $only}" },
	{ "detector.txt", "each ctl detector" },
	{ "level.txt", "each ctl level -t 2s" },
	/* Asking would open a store that is not in use. */
	{ "store.txt", "kv() { ctl -j status $2 | grep -q '\"consumer\":\"kv\"' &&"
		       " ctl kv status \"$@\" && ctl kv grants \"$@\"; }; each kv" },
	{ "versions.txt", "ctl --version; paxosd --version; uname -a; grep -s ^PRETTY /etc/os-release;"
			  "grep -H . /sys/module/*paxos*/version /sys/module/paxos/parameters/*" },
	{ "configurations.txt", NULL },
	{ "units.txt", "set -f; systemctl list-units --all --no-pager " UNITS },
	/* The output of a command may include a password, and so may a wrong line of any file. */
	{ "journal.txt", "set -f; journalctl --no-pager -o short-iso-precise -n 20000"
			 " $(printf ' -u %s' " UNITS ")"
			 " $(printf ' -t %s' " PROGRAMS ") |"
			 "sed -E 's,((FenceCommand|" PLACEMENT_CHECK
			 "|(\\.conf| /[^ :]+):[0-9]+): ).*,\\1(not shown),'" },
	{ "kernel.txt", "dmesg | grep -aE 'paxos|dlm: ' | grep -avi 'command line'" },
	{ "network.txt", "ip address; ip -4 route show table all; ip -6 route show table all;"
			 "cat /proc/net/dev /proc/net/snmp" },
	{ "host.txt", "date; cat /proc/uptime /proc/loadavg /proc/meminfo /proc/diskstats" },
	{ "space.txt", "df -k" },
	{ "state.txt", "{ ls -d /var/lib/paxos/*;"
		       " for f in /etc/paxos/*.conf; do paxosd --state-directory \"$f\"; done; }"
		       " 2>/dev/null | sort -u | { grep . || echo found no state directory >&2; } |"
		       " while read -r d; do ls -lnAR \"$d/\"; done" },
};

/* @pid: -1 if it could not be started. @output, @errors: files in memory */
struct job {
	pid_t pid;
	int output, errors;
};

static int job_start(struct job *job, const struct part *part, const char *group)
{
	const char *argv[] = { "/bin/sh", "-c", prelude, "sh", group, part->script, NULL };

	job->output = memfd_create("output", MFD_CLOEXEC);
	job->errors = memfd_create("errors", MFD_CLOEXEC);
	if (job->output < 0 || job->errors < 0)
		return -1;
	job->pid = !part->script ? fork() : child_spawn(&(struct child_setup){
		.flags = CHILD_FORK | CHILD_GROUP, .fds = { CHILD_NULL, job->output, job->errors },
	}, argv);
	if (job->pid < 0)
		dprintf(job->errors, "cannot start: %s\n", strerror(errno));
	if (job->pid)
		return 0;
	setpgid(0, 0);
	dup2(job->output, STDOUT_FILENO);
	dup2(job->errors, STDERR_FILENO);
	bundle_print_configs();
	_exit(0);
}

/* Say in @missing, and to the user, why the part @name is incomplete, if it is. */
static void job_finish(const struct job *job, const char *name, uint64_t deadline, int missing)
{
	char why[256] = "";

	while (job->pid > 0 && !*why && !waitpid(job->pid, NULL, WNOHANG)) {
		if (now_ms() < deadline) {
			poll(NULL, 0, 20);
			continue;
		}
		/* It is not waited for: a task that waits for a disk may never die. */
		kill(-job->pid, SIGKILL);
		strcpy(why, "timed out");
	}
	/* An exit status would not tell: that of an unhealthy group is 1, too. */
	if (!*why && pread(job->errors, why, sizeof(why) - 1, 0) <= 0)
		return;
	why[strcspn(why, "\n")] = '\0';
	dprintf(missing, "%s: %s\n", name, why);
	complain("%s is incomplete: %s", name, why);
}

/* Append the file @from to @tar, in the ustar format. */
static bool tar_add(int tar, const char *name, int from)
{
	const off_t length = lseek(from, 0, SEEK_END), size = MIN(length, PART_MAX);
	char block[BLOCK] = "";
	unsigned int sum = 0;
	off_t at;

	snprintf(block, 100, "paxos-bundle/%s", name);
	/* mode, uid, gid, size, time, a blank checksum and the type */
	snprintf(block + 100, 100, "0000600 0000000 0000000 %011o %011llo %8s0", (unsigned int)size,
		 (unsigned long long)time(NULL), "");
	memcpy(block + 257, "ustar\0" "00", 8);
	for (at = 0; at < BLOCK; at++)
		sum += block[at];
	snprintf(block + 148, 8, "%06o", sum & 0777777);
	for (at = length - size; write(tar, block, BLOCK) == BLOCK; at += BLOCK) {
		memset(block, 0, BLOCK);
		if (at >= length)
			return true;
		if (pread(from, block, BLOCK, at) < 0)
			break;
	}
	return false;
}

int bundle_write(const struct arguments *arguments, const char *path)
{
	const int tar = memfd_create("bundle", MFD_CLOEXEC);
	const int missing = memfd_create("missing", MFD_CLOEXEC);
	static const char end[2 * BLOCK];
	uint64_t group = 0, deadline;
	uint32_t timeout = TIMEOUT_MS;
	bool fine = tar >= 0 && missing >= 0;
	struct job jobs[PARTS];
	char number[24];
	size_t i, n;

	if (argument_number(arguments, "group", 1, UINT32_MAX, &group) ||
	    (argument(arguments, "timeout") && argument_timeout(arguments, &timeout)))
		return EXIT_ERROR;
	snprintf(number, sizeof(number), "%" PRIu64, group);
	deadline = now_ms() + timeout;
	for (n = 0; fine && n < PARTS; n += fine)
		fine = !job_start(&jobs[n], &parts[n], number);
	for (i = 0; i < n; i++) {
		job_finish(&jobs[i], parts[i].name, deadline, missing);
		fine = fine && tar_add(tar, parts[i].name, jobs[i].output);
	}
	if (!fine || !tar_add(tar, "missing.txt", missing) ||
	    write(tar, end, sizeof(end)) != sizeof(end))
		return wrong(arguments, "cannot assemble the bundle: %s", strerror(errno));
	return destination_write(arguments,
				 &(struct taken){ .fd = tar, .size = lseek(tar, 0, SEEK_END) }, path);
}
