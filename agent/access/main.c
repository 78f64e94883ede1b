// SPDX-License-Identifier: GPL-2.0
/* Answers each connection with a netlink socket that carries this user's grants. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <linux/capability.h>
#include <linux/paxos_kv.h>
#include <systemd/sd-daemon.h>
#include "base/daemon.h"
#include "base/say.h"
#include "lib/borrow.h"
#include "lib/module_missing.h"
#include "member/netlink.h"

#define NAME		"paxos-access"
#define GROUPS_MAX	256	/* of a network namespace */

#define refuse(answer, code, ...) \
	((answer)->error = (code), snprintf((answer)->text, sizeof((answer)->text), __VA_ARGS__))

_Static_assert((int)PAXOS_A_GROUP == PAXOS_KV_A_GROUP, "netlink_begin() serves both families");

static const char usage[] =
	"usage: " NAME "           serve the socket that " NAME "@USER.socket passes\n"
	"       " NAME " --version\n";

struct groups {
	uint32_t ids[GROUPS_MAX], n;
};

static bool has_capabilities(void)
{
	struct __user_cap_header_struct header = { .version = _LINUX_CAPABILITY_VERSION_3 };
	struct __user_cap_data_struct sets[2] = { 0 };

	return syscall(SYS_capget, &header, sets) || sets[0].permitted || sets[1].permitted;
}

/* The kernel reports a busy writer by the name of the process that used its socket first. */
static void take_name(int line)
{
	struct ucred peer = { 0 };
	char path[32], name[16];
	FILE *file;

	getsockopt(line, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){ sizeof(peer) });
	snprintf(path, sizeof(path), "/proc/%d/comm", peer.pid);
	file = fopen(path, "re");
	if (!file)
		return;
	if (fscanf(file, "%15[^\n]", name) == 1)
		prctl(PR_SET_NAME, name);
	fclose(file);
}

static int take_group(void *context, const struct nlmsghdr *message,
		      const struct nlattr *const attrs[])
{
	struct groups *groups = context;

	(void)message;
	if (groups->n < GROUPS_MAX)
		groups->ids[groups->n++] = netlink_u32(attrs[PAXOS_A_GROUP]);
	return 0;
}

static void open_socket(struct netlink *netlink, struct borrow_answer *answer)
{
	struct groups groups = { .n = 0 };
	int error = netlink_open(netlink);
	uint32_t i;

	if (!error) {
		netlink_begin_all(netlink, PAXOS_CMD_GROUP_GET);
		error = netlink_ask(netlink, take_group, &groups);
	}
	if (!error && groups.n)
		error = netlink_find_family(netlink, PAXOS_KV_GENL_NAME);
	if (error || !groups.n) {
		refuse(answer, error ?: -ENOENT, "%.240s",
		       error ? netlink->error : "there is no group on this host: is paxosd started?");
		return;
	}
	refuse(answer, -EPERM, "uid %u of the host needs a Grant in paxosd.conf", answer->uid);
	for (i = 0; answer->error && i < groups.n; i++) {
		netlink_begin(netlink, PAXOS_KV_CMD_LEND, groups.ids[i]);
		error = netlink_ask(netlink, NULL, NULL);
		if (error == -EOPNOTSUPP)
			refuse(answer, error, "on the host, " MODULE_TOO_OLD);
		else if (error != -EPERM)
			refuse(answer, error, "%.240s", error ? netlink->error : "");
	}
}

static void serve(int line)
{
	union {
		struct cmsghdr header;
		char bytes[CMSG_SPACE(sizeof(int))];
	} control = { .header = {
		.cmsg_len = CMSG_LEN(sizeof(int)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS,
	} };
	struct borrow_answer answer = { .uid = geteuid() };
	struct msghdr message = {
		.msg_iov = &(struct iovec){ &answer, sizeof(answer) }, .msg_iovlen = 1,
	};
	struct netlink netlink = { 0 };

	take_name(line);
	open_socket(&netlink, &answer);
	if (!answer.error) {
		memcpy(CMSG_DATA(&control.header), &(int){ netlink_fd(&netlink) }, sizeof(int));
		message.msg_control = &control;
		message.msg_controllen = control.header.cmsg_len;
	}
	sendmsg(line, &message, MSG_DONTWAIT | MSG_NOSIGNAL);
	netlink_close(&netlink);
	close(line);
}

int main(int argc, char **argv)
{
	int line;

	daemon_help(argc, argv, NAME, usage);
	if (argc > 1 || sd_listen_fds(0) != 1 ||
	    sd_is_socket(SD_LISTEN_FDS_START, AF_UNIX, SOCK_SEQPACKET, 1) <= 0) {
		fputs(usage, stderr);
		return EXIT_FAILURE;
	}
	say_as(NAME);
	/* That is how 1.6 served a socket that was open to all users. */
	if (has_capabilities())
		return say_failed_with(EXIT_REFUSES,
				       "must run as the user whose grants it lends, without capabilities. Use " NAME "@USER.socket");
	for (;;) {
		prctl(PR_SET_NAME, NAME);
		line = accept(SD_LISTEN_FDS_START, NULL, NULL);
		if (line >= 0)
			serve(line);
		else
			usleep(100000);	/* the host is short of memory or files */
	}
}
