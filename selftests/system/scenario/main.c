// SPDX-License-Identifier: GPL-2.0
/* Runs scenarios, each in a process of its own, and prints TAP. */

#include <err.h>
#include <libgen.h>
#include <sodium.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include "scenario.h"

/* The longest scenario takes about seven minutes. */
#define DURATION_MAX	(3600 * SECOND)

static struct scenario *scenarios, **last = &scenarios;
static bool ended;

void scenario_add(struct scenario *scenario)
{
	*last = scenario;
	last = &scenario->next;
}

static void scenario_overruns(struct alarm *alarm)
{
	fail("it has not ended after %llu s of virtual time", DURATION_MAX / SECOND);
}

static void scenario_main(void *context)
{
	static struct alarm limit = { .ring = scenario_overruns };
	const struct scenario *scenario = context;
	struct host *host;

	settings = (struct settings){ .capacity = 20ULL << 30 };
	network.delay = 100 * MICROSECOND;
	for (host = &hosts[1]; host <= &hosts[HOSTS_MAX]; host++) {
		*host = (struct host){ .number = host - hosts, .jitter = 50 * MICROSECOND };
		host->product = draw(UINT64_MAX);
		host->disk = disk_new();
		host->disk->latency = 500 * MICROSECOND;
		host->disk->direct = draw(2);
		host->disk->capacity = settings.capacity;
	}
	calm.random = draw(UINT64_MAX);
	alarm_set(&limit, DURATION_MAX);
	admin_begin();
	scenario->run();
	ended = true;
}

static bool scenario_passes(struct scenario *scenario)
{
	int status;
	pid_t pid;

	*report = (struct report){ .failure = "it crashes" };
	fflush(stdout);
	pid = fork();
	if (!pid) {
		draw_seed(strtoull(getenv("PAXOS_SEED") ?: "1", NULL, 0));
		task_start(NULL, scenario_main, scenario);
		alarms_run(&ended);
		_exit(0);
	}
	if (pid < 0 || waitpid(pid, &status, 0) < 0)
		err(2, "cannot run %s", scenario->name);
	if (status)
		printf("# %s\n", report->failure);
	printf("%sok - %s\n", status ? "not " : "", scenario->name);
	return !status;
}

static bool is_chosen(const struct scenario *scenario, const char *word)
{
	char file[100];

	snprintf(file, sizeof(file), "/%s.c", word);
	return !*word || !strcmp(scenario->name, word) || strstr(scenario->file, file);
}

int main(int argc, char **argv)
{
	unsigned int chosen = 0, passed = 0;
	struct scenario *scenario;
	int option;

	while ((option = getopt(argc, argv, "v")) == 'v')
		verbosity += verbosity < EVERYTHING;
	if (option != -1 || argc > optind + 1)
		errx(2, "usage: [PAXOS_SEED=N] scenarios [-v|-vv] [SUBJECT|NAME]");
	setenv("TZ", "UTC", 1);
	tzset();
	report = mmap(NULL, sizeof(*report), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (report == MAP_FAILED || sodium_init() < 0)
		errx(2, "cannot start");
	machine_open(dirname(realpath("/proc/self/exe", NULL)));
	for (scenario = scenarios; scenario; scenario = scenario->next)
		if (is_chosen(scenario, argv[optind] ?: "")) {
			chosen++;
			passed += scenario_passes(scenario);
		}
	if (!chosen)
		errx(2, "there is no subject or scenario '%s'", argv[optind]);
	return passed < chosen;
}
