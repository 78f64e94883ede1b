// SPDX-License-Identifier: GPL-2.0
/*
 * POSIX locks as processes of one machine see them, on a file of any file system. On
 * GFS2 they are what agent/dlm/plock does.
 *
 * usage: posix FILE
 *        posix FILE COUNT	adds 1 to the number in the file, COUNT times, under a
 *				lock; others may do so at the same time, on any host
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

#define PATIENCE_MS	180000	/* only failures take so long */
#define QUIET_MS	1500

static const char *path;

/* A call of fcntl(), and what it returns: 0 or an errno. */
struct call {
	int command;
	struct flock lock;
	int result;
};

struct process {
	pid_t pid;
	int fd;
};

static void ignore(int signal)
{
	(void)signal;
}

static void obey(int from)
{
	const struct sigaction action = { .sa_handler = ignore };
	int fd = open(path, O_RDWR | O_CREAT, 0600);
	struct call call;

	sigaction(SIGUSR1, &action, NULL);
	while (read(from, &call, sizeof(call)) == sizeof(call)) {
		call.result = fcntl(fd, call.command, &call.lock) ? errno : 0;
		if (write(from, &call, sizeof(call)) < 0)
			break;
	}
	_exit(0);
}

static struct process begin(void)
{
	struct process process;
	int pair[2];

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair))
		exit(2);
	process.pid = fork();
	if (!process.pid) {
		prctl(PR_SET_PDEATHSIG, SIGKILL);
		close(pair[0]);
		obey(pair[1]);
	}
	close(pair[1]);
	process.fd = pair[0];
	return process;
}

static void end(struct process *process)
{
	kill(process->pid, SIGKILL);
	waitpid(process->pid, NULL, 0);
	close(process->fd);
}

static void ask(const struct process *process, int command, short type,
		off_t start, off_t length)
{
	const struct call call = {
		.command = command,
		.lock = { .l_type = type, .l_start = start, .l_len = length },
	};

	if (write(process->fd, &call, sizeof(call)) < 0)
		exit(2);
}

/* False: no answer within @ms. */
static bool hear(const struct process *process, struct call *call, int ms)
{
	struct pollfd fd = { .fd = process->fd, .events = POLLIN };

	return poll(&fd, 1, ms) == 1 &&
	       read(process->fd, call, sizeof(*call)) == sizeof(*call);
}

static int result(const struct process *process)
{
	struct call call;

	return hear(process, &call, PATIENCE_MS) ? call.result : -1;
}

static int set(const struct process *process, short type, off_t start,
	       off_t length)
{
	ask(process, F_SETLK, type, start, length);
	return result(process);
}

static bool waits(const struct process *process)
{
	struct call call;

	return !hear(process, &call, QUIET_MS);
}

#define expect(what) do {						\
	if (!(what)) {							\
		printf("# line %d: not so: %s\n", __LINE__, #what);	\
		return false;						\
	}								\
} while (0)

static bool locks_exclude_each_other(void)
{
	struct process a = begin(), b = begin();
	struct call call;

	expect(set(&a, F_WRLCK, 0, 100) == 0);
	expect(set(&b, F_RDLCK, 50, 1) == EAGAIN);
	expect(set(&a, F_RDLCK, 50, 10) == 0);
	expect(set(&b, F_RDLCK, 50, 10) == 0);
	expect(set(&b, F_WRLCK, 100, 0) == 0);
	ask(&b, F_GETLK, F_WRLCK, 0, 0);
	expect(hear(&b, &call, PATIENCE_MS) && !call.result);
	expect(call.lock.l_type == F_WRLCK && call.lock.l_pid == a.pid);
	expect(call.lock.l_start == 0 && call.lock.l_len == 50);
	expect(set(&a, F_UNLCK, 0, 0) == 0);
	ask(&b, F_GETLK, F_WRLCK, 0, 0);
	expect(hear(&b, &call, PATIENCE_MS) && call.lock.l_type == F_UNLCK);
	end(&a);
	end(&b);
	return true;
}

static bool who_waits_gets_it(void)
{
	struct process a = begin(), b = begin(), c = begin();

	expect(set(&a, F_WRLCK, 0, 10) == 0);
	ask(&b, F_SETLKW, F_WRLCK, 0, 10);
	expect(waits(&b));
	ask(&c, F_SETLKW, F_WRLCK, 5, 1);
	expect(waits(&c));
	expect(set(&a, F_UNLCK, 0, 0) == 0);
	expect(result(&b) == 0);
	expect(waits(&c));
	end(&b);	/* which gives up its locks */
	expect(result(&c) == 0);
	end(&c);
	expect(set(&a, F_WRLCK, 0, 0) == 0);
	end(&a);
	return true;
}

static bool who_waits_can_be_killed(void)
{
	struct process a = begin(), b = begin(), c = begin();

	expect(set(&a, F_WRLCK, 0, 10) == 0);
	ask(&b, F_SETLKW, F_WRLCK, 0, 10);
	expect(waits(&b));
	end(&b);	/* returns only when it is gone */
	expect(set(&a, F_UNLCK, 0, 0) == 0);
	expect(set(&c, F_WRLCK, 0, 10) == 0);
	end(&a);
	end(&c);
	return true;
}

/* Up to Linux 6.5, only a process that is killed stops waiting for the server. */
static bool a_signal_interrupts_or_not(void)
{
	struct process a = begin(), b = begin();
	struct call call;

	expect(set(&a, F_WRLCK, 0, 10) == 0);
	ask(&b, F_SETLKW, F_WRLCK, 0, 10);
	expect(waits(&b));
	kill(b.pid, SIGUSR1);
	if (hear(&b, &call, 10 * QUIET_MS)) {
		expect(call.result == EINTR);
		printf("# it does\n");
		expect(set(&a, F_UNLCK, 0, 0) == 0);
		expect(set(&a, F_WRLCK, 0, 10) == 0);
	} else {
		expect(set(&a, F_UNLCK, 0, 0) == 0);
		expect(result(&b) == 0);
	}
	end(&a);
	end(&b);
	return true;
}

static int own_result = -1;

static void *wait_for_it(void *fd)
{
	struct flock lock = { .l_type = F_WRLCK, .l_len = 10 };

	own_result = fcntl(*(int *)fd, F_SETLKW, &lock) ? errno : 0;
	return NULL;
}

/* Closing any descriptor of a file gives up the locks, but not the waiting. */
static bool a_close_does_not_end_the_waiting(void)
{
	int fd = open(path, O_RDWR), other = open(path, O_RDWR);
	struct flock lock = { .l_type = F_WRLCK, .l_start = 50, .l_len = 1 };
	struct process a = begin();
	pthread_t thread;

	expect(set(&a, F_WRLCK, 0, 10) == 0);
	expect(!fcntl(fd, F_SETLK, &lock));
	pthread_create(&thread, NULL, wait_for_it, &fd);
	expect(waits(&a));
	close(other);
	expect(set(&a, F_WRLCK, 50, 1) == 0);
	expect(own_result == -1);
	expect(set(&a, F_UNLCK, 0, 0) == 0);
	pthread_join(thread, NULL);
	expect(own_result == 0);
	expect(set(&a, F_WRLCK, 0, 1) == EAGAIN);
	close(fd);
	expect(set(&a, F_WRLCK, 0, 1) == 0);
	end(&a);
	return true;
}

/* Returns how many were added. */
static int count(int times)
{
	int fd = open(path, O_RDWR | O_CREAT, 0600), i;
	struct flock lock = { .l_len = 1 };
	char text[32];

	for (i = 0; i < times; i++) {
		lock.l_type = F_WRLCK;
		if (fcntl(fd, F_SETLKW, &lock))
			break;
		memset(text, 0, sizeof(text));
		if (pread(fd, text, 20, 0) < 0)
			break;
		snprintf(text, sizeof(text), "%-19ld\n", atol(text) + 1);
		if (pwrite(fd, text, 20, 0) != 20)
			break;
		lock.l_type = F_UNLCK;
		if (fcntl(fd, F_SETLK, &lock))
			break;
	}
	if (i < times)
		perror(path);
	return i;
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		bool (*run)(void);
	} tests[] = {
		{ "locks exclude each other", locks_exclude_each_other },
		{ "who waits gets it", who_waits_gets_it },
		{ "who waits can be killed", who_waits_can_be_killed },
		{ "a signal interrupts or not", a_signal_interrupts_or_not },
		{ "a close does not end the waiting",
		  a_close_does_not_end_the_waiting },
	};
	unsigned int i, n = sizeof(tests) / sizeof(*tests), failed = 0;
	bool fine;

	if (argc != 2 && argc != 3) {
		fprintf(stderr, "usage: posix FILE [COUNT]\n");
		return 2;
	}
	path = argv[1];
	if (argc == 3)
		return count(atoi(argv[2])) != atoi(argv[2]);
	close(open(path, O_RDWR | O_CREAT, 0600));
	setbuf(stdout, NULL);
	printf("1..%u\n", n);
	for (i = 0; i < n; i++) {
		fine = tests[i].run();
		printf("%sok %u %s\n", fine ? "" : "not ", i + 1,
		       tests[i].name);
		failed += !fine;
	}
	return failed != 0;
}
