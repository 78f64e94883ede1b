// SPDX-License-Identifier: GPL-2.0
/* What a program asks about its host, and the calls that have no effect on this machine. */

#include <linux/capability.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <stdarg.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>
#include <sys/wait.h>
#include "network.h"
#include "process.h"
#include "watchdog.h"

#define RETURNS(name, result) LIBC(long, name, void) { return result; }

RETURNS(geteuid, 0)
RETURNS(getgrgid, 0)
RETURNS(getgrnam, 0)
RETURNS(getpriority, 0)
RETURNS(getpwnam, 0)
RETURNS(getpwuid, 0)
RETURNS(mlockall, 0)
RETURNS(prctl, 0)
RETURNS(pthread_detach, 0)
RETURNS(pthread_mutex_destroy, 0)
RETURNS(pthread_setname_np, 0)
RETURNS(sem_destroy, 0)
RETURNS(setpriority, 0)
RETURNS(setrlimit, 0)
RETURNS(sodium_init, 0)
RETURNS(openlog, 0)
RETURNS(syslog, 0)
RETURNS(closelog, 0)
/* These never ring. paxosctl has one only to resume itself, and nobody stops it here. */
RETURNS(timer_create, 0)
RETURNS(timer_delete, 0)
RETURNS(timer_settime, 0)
/* SCHED_FIFO: the administrator has chosen a policy, so paxosd leaves priorities alone. */
RETURNS(sched_getscheduler, 1)

LIBC(int, sysinfo, struct sysinfo *host)
{
	*host = (struct sysinfo){ .totalram = HOST_RAM, .freeram = HOST_RAM / 2, .mem_unit = 1 };
	return 0;
}

LIBC(int, reboot, int how)
{
	host_reset("reboot(2)");
	return 0;
}

LIBC(int, gethostname, char *name, size_t size)
{
	snprintf(name, size, "host%u", this_host->number);
	return 0;
}

LIBC(int, uname, struct utsname *system)
{
	*system = (struct utsname){ .sysname = "Linux", .release = "6.12.0-simulated" };
	return __wrap_gethostname(system->nodename, sizeof(system->nodename));
}

LIBC(long, syscall, long number, ...)
{
	struct __user_cap_data_struct *sets;
	va_list args;
	int pid;

	if (number == SYS_gettid)
		return this_process->pid;
	if (number == SYS_ioprio_get || number == SYS_ioprio_set)
		return 0;
	va_start(args, number);
	pid = va_arg(args, long);
	sets = va_arg(args, void *);
	va_end(args);
	if (number == SYS_pidfd_open)
		return pidfd_install(pid);
	if (number != SYS_capget)
		fail("system call %ld is not simulated", number);
	memset(sets, 0xff, _LINUX_CAPABILITY_U32S_3 * sizeof(*sets));
	return 0;
}

LIBC(void, randombytes_buf, void *bytes, size_t size)
{
	draw_bytes_from(&this_host->random, bytes, size);
}

LIBC(ssize_t, getrandom, void *bytes, size_t size, unsigned int flags)
{
	draw_bytes_from(&this_host->random, bytes, size);
	return size;
}

LIBC(unsigned int, if_nametoindex, const char *name)
{
	return strcmp(name, "eth0") ? 0 : NETWORK_IFINDEX;
}

LIBC(char *, if_indextoname, unsigned int index, char *name)
{
	return index == NETWORK_IFINDEX ? strcpy(name, "eth0") : NULL;
}

/* Programs ask only to find VRFs, and there are none. */
LIBC(int, getifaddrs, struct ifaddrs **list)
{
	return libc_result(-ENOSYS);
}

LIBC(void, freeifaddrs, struct ifaddrs *list)
{
}

/* There is no DNS. */
LIBC(int, getaddrinfo, const char *name, const char *service, const struct addrinfo *hints,
     struct addrinfo **found)
{
	struct addrinfo numeric = *hints;

	numeric.ai_flags = (numeric.ai_flags & ~AI_ADDRCONFIG) | AI_NUMERICHOST | AI_NUMERICSERV;
	return getaddrinfo(name, service, &numeric, found);
}

LIBC(int, getnameinfo, const struct sockaddr *address, socklen_t size, char *host,
     socklen_t host_size, char *service, socklen_t service_size, int flags)
{
	return getnameinfo(address, size, host, host_size, service, service_size,
			   flags | NI_NUMERICHOST | NI_NUMERICSERV);
}

/* Every process is in the root directory. */
LIBC(int, chdir, const char *path)
{
	if (strcmp(path, "/"))
		fail("chdir to %s is not simulated", path);
	return 0;
}

LIBC(int, system, const char *command)
{
	const char *const argv[] = { "sh", "-c", command, NULL };
	struct process *shell;

	if (!strncmp(command, "systemd-detect-virt --vm ", 25))
		return W_EXITCODE(!hosts_are_virtual, 0);
	if (!program_find((char *const *)argv))
		fail("%s: a shell is not simulated", command);
	for (shell = process_start(this_host, argv); !shell->ended; process_block(FOREVER))
		task_watch(&shell->changed);
	return W_EXITCODE(shell->status & 255, 0);
}

/* A backup that meets a lost segment turns into a rescue. Here it fails to fork. */
LIBC(FILE *, popen, const char *command, const char *mode)
{
	errno = EAGAIN;
	return NULL;
}

/* Only commands that the administrator never runs here need these. */
#define MISSING(name) LIBC(void, name, void) { fail("%s is not simulated", #name); }

MISSING(dirfd)
MISSING(gettid)
MISSING(mkdtemp)
MISSING(mount)
MISSING(newterm)
MISSING(nftw)
MISSING(pclose)
MISSING(posix_fallocate)
MISSING(posix_spawn)
MISSING(pthread_getcpuclockid)
MISSING(pthread_setschedparam)
MISSING(removexattr)
MISSING(rmdir)
MISSING(sd_listen_fds_with_names)
MISSING(sd_pid_notify_with_fds)
MISSING(sleep)
MISSING(statx)
MISSING(tcgetpgrp)
MISSING(tcsetpgrp)
MISSING(timer_gettime)
MISSING(umount2)
MISSING(usleep)
