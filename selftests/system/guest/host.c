// SPDX-License-Identifier: GPL-2.0
/* Real time, and the hosts' power. */

#include <err.h>
#include <inttypes.h>
#include <sched.h>
#include <signal.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include "guest.h"
#include "machine/tree.h"

struct host hosts[HOSTS_MAX + 1];
const bool machine_is_simulated;

static int events = -1;
static uint64_t began;

uint64_t machine_now(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * SECOND + now.tv_nsec - began;
}

void guest_watch(int fd, struct waiters *waiters)
{
	struct epoll_event event = { .events = EPOLLIN | EPOLLET, .data.ptr = waiters };

	MUST(epoll_ctl(events, EPOLL_CTL_ADD, fd, &event));
}

void guest_unwatch(int fd)
{
	MUST(epoll_ctl(events, EPOLL_CTL_DEL, fd, NULL));
	close(fd);
}

void shell(const char *format, ...)
{
	char line[4000];
	va_list args;
	int status;
	pid_t pid;

	va_start(args, format);
	vsnprintf(line, sizeof(line), format, args);
	va_end(args);
	/* The guest's sh is busybox, which prefers its own ip and mke2fs. */
	if (posix_spawnp(&pid, "bash", NULL, NULL, (char *[]){ "bash", "-c", line, NULL }, environ) ||
	    waitpid(pid, &status, 0) < 0 || status)
		fail("this fails: %s", line);
}

void machine_open(const char *directory)
{
	if (!getenv("PAXOS_GUEST"))
		errx(2, "this takes over the machine: run it with selftests/system/guest/run");
}

/* With a priority above the agents', a power cut follows its trigger at once. */
static void machine_begin(void)
{
	MUST(sched_setscheduler(0, SCHED_FIFO | SCHED_RESET_ON_FORK, &(struct sched_param){ 50 }));
	umask(077);
	events = MUST(epoll_create1(EPOLL_CLOEXEC));
	shell("modprobe paxos");
	network_open();
	began = machine_now();
}

bool machine_await(uint64_t when)
{
	struct epoll_event ready[16];
	struct host *host;
	int n;

	if (events < 0)
		machine_begin();
	world_now = machine_now();
	if (when <= world_now)
		return true;
	for (host = &hosts[1]; host <= &hosts[HOSTS_MAX]; host++) {
		disk_follow(host);
		network_follow(host);
	}
	world_now = MIN(machine_now(), when);
	n = epoll_wait(events, ready, COUNT(ready), howmany(MIN(when - world_now, SECOND), MILLISECOND));
	world_now = machine_now();
	while (n-- > 0)
		waiters_wake(ready[n].data.ptr);
	return false;
}

void host_boot(struct host *host)
{
	static const struct kernel real;
	char product[40];

	host->boots++;
	snprintf(product, sizeof(product), "%036" PRIx64 "\n", host->product);
	tree_write(host, "/sys/class/dmi/id/product_uuid", product);
	network_plug(host);
	host->kernel = &real;
	network_follow(host);
}

/* The programs stop first, so that none sees its disk fail or says goodbye. */
void host_cut_power(struct host *host)
{
	if (!host->kernel)
		return;
	host->kernel = NULL;
	processes_signal(host, SIGSTOP);
	disk_shut_down(host);
	network_unplug(host);
	processes_drop(host);
	disk_remount(host);
	waiters_wake(&host->power_fails);
}

void host_set_address(struct host *host, uint32_t address)
{
	host->address = address;
	network_follow(host);
}

uint64_t host_latency(const struct host *host)
{
	return 0;
}
