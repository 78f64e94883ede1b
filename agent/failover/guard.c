// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include <systemd/sd-daemon.h>
#include "base/child.h"
#include "base/say.h"
#include "base/whole_file.h"
#include "guard.h"
#include "session.h"

#define REPEAT_MS	500	/* less than a fifth of the shortest claim */
#define DESCRIPTORS_MAX	1024	/* this program opens a few for each part */

static const struct settings *guarded;
static _Atomic uint64_t *deadline;	/* in the file, as session_now(); 0: all units have stopped */
static pid_t guard;
static bool fired;

static const char *deadline_path(void)
{
	static char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/%s.deadline", session.runtime, session.presence.service);
	return path;
}

static void systemctl_all(const char *verb, const char *option)
{
	const char *words[PARTS_MAX + 4] = { "systemctl", verb, option };
	unsigned int n = 3;

	for (unsigned int i = guarded->n_parts; i--;)
		if (guarded->parts[i].kind == PART_UNIT)
			words[n++] = guarded->parts[i].name;
	/* It complains of every unit that has no process. */
	child_wait(child_spawn(&(struct child_setup){ .fds = { 0, 1, CHILD_NULL } }, words));
}

/*
 * The stop keeps systemd from restarting the units, but runs further commands. So the kill is
 * repeated, after a pause in which a quick ExecStop can finish. An orphan repeats it once.
 */
static void guard_run(pid_t parent)
{
	uint64_t until, enforced = 0;

	while ((until = *deadline)) {
		const struct timespec then = { until / 1000, until % 1000 * 1000000 };

		if (session_now() < until) {
			clock_nanosleep(CLOCK_BOOTTIME, TIMER_ABSTIME, &then, NULL);
			continue;
		}
		systemctl_all("kill", "--signal=KILL");
		if (enforced != until)
			systemctl_all("stop", "--no-block");
		else if (getppid() != parent)
			break;
		enforced = until;
		poll(NULL, 0, REPEAT_MS);
	}
}

static int guard_spawn(void)
{
	const pid_t parent = getpid();

	guard = fork();
	if (guard)
		return guard < 0 ? -1 : 0;
	setsid();
	prctl(PR_SET_NAME, "failover-guard");
	unsetenv("NOTIFY_SOCKET");
	/* The locks and the addresses must end with the parent. */
	for (int fd = STDERR_FILENO + 1; fd < DESCRIPTORS_MAX; fd++)
		close(fd);
	guard_run(parent);
	_exit(EXIT_SUCCESS);
}

/* If the guard is frozen along with this process, systemd ends both and runs --stop. */
static void limit_watchdog(uint64_t limit_us)
{
	uint64_t usual_us;

	if (sd_watchdog_enabled(0, &usual_us) > 0)
		sd_notifyf(0, "WATCHDOG_USEC=%" PRIu64, limit_us < usual_us ? limit_us : usual_us);
}

static int guard_open(const struct settings *settings)
{
	const int fd = open(deadline_path(), O_RDWR | O_CLOEXEC);
	void *map;

	if (fd < 0)
		return -1;
	map = mmap(NULL, sizeof(*deadline), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	close(fd);
	if (map == MAP_FAILED)
		return -1;
	deadline = map;
	guarded = settings;
	limit_watchdog(settings->lease * 1000ULL);
	return guard_spawn();
}

int guard_start(const struct settings *settings)
{
	const uint64_t until = presence_deadline(&session.claim);

	if (!settings_stop_time(settings))
		return 0;
	return whole_file_write(deadline_path(), (const char *)&until, sizeof(until)) ?:
	       guard_open(settings);
}

void guard_resume(const struct settings *settings)
{
	if (!deadline && guard_open(settings) && errno != ENOENT)
		say_warning("cannot guard the units: %m");
}

void guard_turn(void)
{
	if (!deadline)
		return;
	if (!fired && session_now() >= *deadline) {
		say_warning("the lease is lost and KillAfter has passed: killing the units");
		fired = true;
	}
	if (session_owns())
		*deadline = presence_deadline(&session.claim);
	/* A job may have reaped it. */
	if (guard < 0 || waitpid(guard, NULL, WNOHANG))
		guard_spawn();
}

void guard_end(void)
{
	unlink(deadline_path());
	if (!deadline)
		return;
	/* For the guard of an earlier process. */
	*deadline = 0;
	if (guard > 0 && !waitpid(guard, NULL, WNOHANG)) {
		kill(guard, SIGKILL);
		kill(-guard, SIGKILL);
	}
	munmap((void *)deadline, sizeof(*deadline));
	deadline = NULL;
	fired = false;
	limit_watchdog(UINT64_MAX);
}

bool guard_is_on(void)
{
	return deadline;
}

bool guard_has_fired(void)
{
	return fired;
}
