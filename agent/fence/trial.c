// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "base/clock.h"
#include "base/say.h"
#include "base/whole_file.h"
#include "fence/trial.h"

#define DIRECTORY	"/var/lib/paxos-dlm"
#define NOTICE_S	10	/* to change one's mind */
#define STEP_MS		100
#define MARGIN_MS	500

static const char *path_of(const struct watchdog *watchdog, char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, DIRECTORY "/watchdog-%s", watchdog->driver);
	return path;
}

enum trial_result trial_result(const struct watchdog *watchdog, uint32_t *lasted)
{
	char path[PATH_MAX], word[8];
	FILE *file = fopen(path_of(watchdog, path), "re");
	int n;

	if (!file)
		return TRIAL_NONE;
	n = fscanf(file, "%7s %" SCNu32, word, lasted);
	fclose(file);
	if (n != 2)
		return TRIAL_NONE;
	return strcmp(word, "passed") ? TRIAL_FAILED : TRIAL_PASSED;
}

#define UNSLEWED CLOCK_MONOTONIC_RAW	/* NTP does not slew this clock */

/* Keeps the verdict on disk that holds if the reset comes now. False: it cannot be written. */
static bool await_reset(const struct watchdog *watchdog, uint64_t fed, int file)
{
	/* with the tenth that is allowed for a slow clock */
	const uint32_t limit = watchdog->latest / 9 * 10;
	uint32_t lasted;
	char line[32];
	int length;

	do {
		usleep(STEP_MS * 1000);
		lasted = clock_ms(UNSLEWED) - fed;
		length = sprintf(line, "%s %10" PRIu32 "\n",
				 lasted > limit ? "failed" : "passed", lasted);
		if (lasted + MARGIN_MS >= watchdog->earliest &&
		    pwrite(file, line, length, 0) != length)
			return false;
	} while (lasted <= limit + MARGIN_MS);
	return true;
}

static void starve(const struct watchdog *watchdog, uint64_t fed)
{
	char path[PATH_MAX];
	const int file = open(path_of(watchdog, path), O_WRONLY | O_CREAT | O_DSYNC | O_CLOEXEC,
			      0644);

	say_notice("waiting up to %g s for %s. After the boot, paxos-dlm logs the result",
		   watchdog->latest / 1000.0, watchdog->driver);
	if (file >= 0 && !whole_file_settle(path) && await_reset(watchdog, fed, file))
		say_error("%s has not reset this host in time, so paxos-dlm will not rely on it. Check its settings and the firmware's, and test it again, or use another one",
			  watchdog->driver);
	else
		say_error("cannot write %s: %m", path);
	if (file >= 0)
		close(file);
}

void trial_run(const char *device, uint32_t lease)
{
	struct watchdog watchdog;
	char error[512];
	sigset_t all;
	int fd;

	if (!watchdog_exists(device, error, sizeof(error))) {
		say_error("%s", error);
		return;
	}
	say_warning("in %d s, %s will reset this host without a shutdown. Press Ctrl-C to cancel",
		    NOTICE_S, device);
	sleep(NOTICE_S);
	mkdir(DIRECTORY, 0755);
	sync();
	/* an interrupted trial would look like a reset */
	sigfillset(&all);
	sigprocmask(SIG_BLOCK, &all, NULL);
	fd = watchdog_open(device, error, sizeof(error));
	if (fd < 0) {
		say_error("%s. If paxos-dlm runs, unmount what needs it, and stop it", error);
		return;
	}
	watchdog_set(fd, lease, &watchdog);
	if (watchdog.flaw)
		say_error("the watchdog %s %s, so paxos-dlm does not rely on it",
			  watchdog.driver, watchdog.flaw);
	else
		starve(&watchdog, clock_ms(UNSLEWED));
	if (!watchdog_pause(fd))
		say_warning("the watchdog cannot be stopped, and may still reset this host");
	watchdog_stop(fd);
}
