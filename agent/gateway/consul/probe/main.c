// SPDX-License-Identifier: GPL-2.0
/* Runs the checks of paxos-consul without that program's privileges. */
#include <err.h>
#include <errno.h>
#include <grp.h>
#include <linux/capability.h>
#include <signal.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>
#include "attempt.h"
#include "descriptors.h"
#include "script.h"

#define NOBODY 65534
#define ORDERS_PER_TURN 16
#define IDLE_MS 30000
#define WATCHDOG_S 60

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
		if (!script_begin(&order, length - head) &&
		    !attempt_begin(multi, &order, length - head)) {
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

int main(int argc, char **argv)
{
	struct curl_waitfd waits[1 + SCRIPT_WAITS] = { { STDIN_FILENO, CURL_WAIT_POLLIN, 0 } };
	socklen_t size = sizeof(int);
	int running, type, ms;
	unsigned int n;
	CURLM *multi;

	if (getsockopt(STDIN_FILENO, SOL_SOCKET, SO_TYPE, &type, &size) || type != SOCK_SEQPACKET)
		errx(2, "only paxos-consul starts this program; see paxos-consul(8)");
	if (argc > 1 && !strcmp(argv[1], PROBE_SCRIPTS) && !scripts_load())
		errx(EXIT_FAILURE, "cannot read the commands of scripts");
	/* Nothing that the gateway has open may be reachable from here. */
	if (!descriptors_close())
		err(EXIT_FAILURE, "cannot list /proc/self/fd");
	drop_privileges();
	prepare();
	if (!scripts_start())
		err(EXIT_FAILURE, "cannot watch for the end of scripts");
	multi = curl_global_init(CURL_GLOBAL_DEFAULT) ? NULL : curl_multi_init();
	if (!multi)
		errx(EXIT_FAILURE, "cannot start libcurl");
	do {
		/* The gateway may not signal another user's process, so end a hang from within. */
		alarm(WATCHDOG_S);
		ms = IDLE_MS;
		n = scripts_wait(waits + 1, &ms);
		if (curl_multi_poll(multi, waits, 1 + n, ms, NULL) ||
		    curl_multi_perform(multi, &running))
			errx(EXIT_FAILURE, "libcurl has failed");
		scripts_turn();
	} while (send_results(multi) && take_orders(multi));
	scripts_stop();
	/* Threads may still be looking up names. */
	_exit(EXIT_SUCCESS);
}
