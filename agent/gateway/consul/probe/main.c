// SPDX-License-Identifier: GPL-2.0
/* Runs the TCP, HTTP and gRPC checks of paxos-consul without that program's privileges. */
#include <dirent.h>
#include <err.h>
#include <errno.h>
#include <grp.h>
#include <linux/capability.h>
#include <signal.h>
#include <stddef.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>
#include "attempt.h"

#define NOBODY 65534
#define ORDERS_PER_TURN 16
#define IDLE_MS 30000
#define WATCHDOG_S 60

/* Nothing that the gateway has open may be reachable from here. */
static void close_inherited(void)
{
	DIR *files = opendir("/proc/self/fd");
	const struct dirent *entry;

	if (!files)
		err(EXIT_FAILURE, "cannot list /proc/self/fd");
	while ((entry = readdir(files))) {
		const int fd = atoi(entry->d_name);

		if (fd > STDERR_FILENO && fd != dirfd(files))
			close(fd);
	}
	closedir(files);
}

static void leave_root(void)
{
	/* A user namespace may forbid setgroups(), and may have no other user. */
	if (setgroups(0, NULL) && errno != EPERM)
		err(EXIT_FAILURE, "cannot leave its groups");
	if (setresgid(NOBODY, NOBODY, NOBODY) || setresuid(NOBODY, NOBODY, NOBODY))
		warn("runs as user 0 without capabilities: cannot become user %d", NOBODY);
}

static void drop_privileges(void)
{
	struct __user_cap_header_struct header = { .version = _LINUX_CAPABILITY_VERSION_3 };
	struct __user_cap_data_struct none[_LINUX_CAPABILITY_U32S_3] = { 0 };
	unsigned long capability = 0;

	/* This needs CAP_SETPCAP. Without it, no_new_privs still keeps exec from granting any. */
	while (!prctl(PR_CAPBSET_DROP, capability, 0L, 0L, 0L))
		capability++;
	if (!geteuid())
		leave_root();
	if (syscall(SYS_capset, &header, none) || prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) ||
	    chdir("/"))
		err(EXIT_FAILURE, "cannot drop its privileges");
}

static void prepare(void)
{
	struct rlimit files;
	sigset_t none;

	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	signal(SIGPIPE, SIG_IGN);
	if (!getrlimit(RLIMIT_NOFILE, &files)) {
		files.rlim_cur = files.rlim_max;
		setrlimit(RLIMIT_NOFILE, &files);
	}
}

/* Both return false if the gateway has gone. */
static bool take_orders(CURLM *multi)
{
	const ssize_t head = offsetof(struct probe_order, definition);
	static struct probe_order order;
	ssize_t length;
	int i;

	for (i = 0; i < ORDERS_PER_TURN; i++) {
		length = recv(STDIN_FILENO, &order, sizeof(order), MSG_DONTWAIT);
		if (length < head)
			return length < 0 && errno == EAGAIN;
		if (!attempt_begin(multi, &order, length - head)) {
			struct probe_result result = {
				order.ticket, PROBE_CRITICAL, "The check cannot be set up",
			};

			send(STDIN_FILENO, &result, sizeof(result), 0);
		}
	}
	return true;
}

static bool send_results(CURLM *multi)
{
	static struct probe_result result;
	CURLMsg *message;
	int left;

	while ((message = curl_multi_info_read(multi, &left))) {
		attempt_end(multi, message->easy_handle, message->data.result, &result);
		if (send(STDIN_FILENO, &result, sizeof(result), 0) < 0)
			return false;
	}
	return true;
}

int main(void)
{
	struct curl_waitfd gateway = { .fd = STDIN_FILENO, .events = CURL_WAIT_POLLIN };
	socklen_t size = sizeof(int);
	int running, type;
	CURLM *multi;

	if (getsockopt(STDIN_FILENO, SOL_SOCKET, SO_TYPE, &type, &size) || type != SOCK_SEQPACKET)
		errx(2, "only paxos-consul starts this program; see paxos-consul(8)");
	close_inherited();
	drop_privileges();
	prepare();
	multi = curl_global_init(CURL_GLOBAL_DEFAULT) ? NULL : curl_multi_init();
	if (!multi)
		errx(EXIT_FAILURE, "cannot start libcurl");
	do {
		/* The gateway may not signal another user's process, so end a hang from within. */
		alarm(WATCHDOG_S);
		if (curl_multi_poll(multi, &gateway, 1, IDLE_MS, NULL) ||
		    curl_multi_perform(multi, &running))
			errx(EXIT_FAILURE, "libcurl has failed");
	} while (send_results(multi) && take_orders(multi));
	/* Threads may still be looking up names. */
	_exit(EXIT_SUCCESS);
}
