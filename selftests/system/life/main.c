// SPDX-License-Identifier: GPL-2.0
/* Runs lives, each in a process of its own, shrinks those that fail, and prints TAP. */

#include <err.h>
#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <libgen.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include "life.h"

#define ALL_STEPS	((uint32_t)((1ULL << STEPS_MAX) - 1))
#define JOBS_MAX	256
#define CPU_SECONDS_MAX	300
/* With so many lives, every rare path must have been reached. */
#define LONG_RUN	1000

static const char usage[] =
	"usage: system [OPTION...]\n"
	"  --seed N      the first seed (1)\n"
	"  --lives N     how many, with consecutive seeds (1)\n"
	"  --minutes N   instead: begin lives for so long\n"
	"  --jobs N      lives at a time (1)\n"
	"  --steps MASK  only the steps that have a bit in this number\n"
	"  --only A,B    only the faults and runbooks that have A or B in their names\n"
	"  --holders     every life has holders, not only one in three\n"
	"  --keep-going  do not stop at a failure, and do not shrink it\n"
	"  --verbose     print the administrator's commands; twice: the journals, too\n";

static struct {
	uint64_t seed, lives, minutes, jobs, steps;
	bool keep_going;
	enum verbosity verbosity;
} options = { .seed = 1, .lives = 1, .jobs = 1, .steps = ALL_STEPS };

static struct job {
	pid_t pid;
	uint64_t seed;
	struct report report;
} *jobs;

static struct {
	uint64_t passed, failed, steps, calls, duration, hash;
	uint64_t paths[PATHS_MAX];
} total;

static void job_start(struct job *job, uint64_t seed, uint32_t steps, enum verbosity level)
{
	pid_t pid;

	*job = (struct job){ .seed = seed };
	fflush(stdout);
	pid = fork();
	if (pid < 0)
		err(2, "fork");
	if (pid) {
		job->pid = pid;
		return;
	}
	setrlimit(RLIMIT_CPU, &(struct rlimit){ CPU_SECONDS_MAX, CPU_SECONDS_MAX });
	report = &job->report;
	verbosity = level;
	report->hash = life_run(seed, steps);
	report->duration = world_now;
	/* It could still write to the report. */
	if (waitpid(-1, NULL, WNOHANG) >= 0)
		fail("a program outlives the life");
	_exit(0);
}

/* Wait for the job with @pid, or for any if that is -1. */
static struct job *job_await(pid_t pid)
{
	struct job *job = jobs;
	int status;

	pid = waitpid(pid, &status, 0);
	if (pid < 0)
		err(2, "waitpid");
	while (job->pid != pid)
		job++;
	job->pid = 0;
	if (status && !job->report.rule) {
		job->report.rule = WIFSIGNALED(status) ? "is killed" : "crashes";
		snprintf(job->report.failure, sizeof(job->report.failure), "it %s (wait status %#x)",
			 job->report.rule, status);
	}
	return job;
}

static const struct report *live(uint64_t seed, uint32_t steps, enum verbosity level)
{
	struct job *job = &jobs[JOBS_MAX];

	job_start(job, seed, steps, level);
	return &job_await(job->pid)->report;
}

/* Leave out ever shorter runs of steps, as long as the same rule is broken. */
static uint32_t shrink(uint64_t seed, const char *rule)
{
	uint32_t steps = options.steps, fewer, before;
	unsigned int length, at;

	do {
		before = steps;
		for (length = STEPS_MAX / 2; length; length /= 2)
			for (at = STEPS_MAX; at; at -= length) {
				fewer = steps & ~(((1U << length) - 1) << (at - length));
				if (fewer != steps && live(seed, fewer, SILENT)->rule == rule)
					steps = fewer;
			}
	} while (steps != before);
	return steps;
}

static void explain(uint64_t seed, const char *rule)
{
	const uint32_t steps = shrink(seed, rule);

	printf("# Shrunk to %d steps. For the journals: %s --seed %" PRIu64 " --steps %#x -vv",
	       __builtin_popcount(steps), program_invocation_name, seed, steps);
	fputs(life_holders ? " --holders" : "", stdout);
	printf(life_only ? " --only '%s'\n" : "\n", life_only);
	live(seed, steps, COMMANDS);
}

static void count(struct job *job)
{
	struct report *result = &job->report;
	unsigned int i;

	total.hash += result->hash;
	total.steps += result->steps;
	total.calls += result->calls;
	total.duration += result->duration;
	for (i = 0; i < PATHS_MAX; i++)
		total.paths[i] += result->paths[i];
	if (!result->rule) {
		total.passed++;
		return;
	}
	total.failed++;
	printf("not ok - seed %" PRIu64 ": %s\n", job->seed, result->failure);
	if (!options.keep_going && !options.verbosity)
		explain(job->seed, result->rule);
}

static uint64_t real_seconds(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec;
}

static void run_lives(void)
{
	const uint64_t start = real_seconds();
	uint64_t begun = 0, running = 0, told = start;
	struct job *job = jobs;

	for (;;) {
		while (running < options.jobs && (!total.failed || options.keep_going) &&
		       (options.minutes ? real_seconds() - start < 60 * options.minutes :
					  begun < options.lives)) {
			job_start(begun < options.jobs ? &jobs[begun] : job, options.seed + begun,
				  options.steps, options.verbosity);
			begun++;
			running++;
		}
		if (!running--)
			return;
		job = job_await(-1);
		count(job);
		if (real_seconds() >= told + 60) {
			told = real_seconds();
			printf("# %" PRIu64 " lives so far\n", total.passed + total.failed);
		}
	}
}

/* Returns how many were never reached. */
static unsigned int print_paths(void)
{
	unsigned int i, missed = 0;

	for (i = 0; path_name(i); i++) {
		printf("# %10" PRIu64 "  %s\n", total.paths[i], path_name(i));
		missed += !total.paths[i];
	}
	return missed;
}

static int conclude(void)
{
	const uint64_t lives = total.passed + total.failed;
	const unsigned int missed = lives > 1 ? print_paths() : 0;
	const bool is_long = lives >= LONG_RUN && !life_only;
	struct rusage used;

	getrusage(RUSAGE_CHILDREN, &used);
	printf("# A life had %.1f steps and %" PRIu64 " calls of clients, and took %" PRIu64
	       " s of virtual time and %.2f s of processor time.\n",
	       (double)total.steps / lives, total.calls / lives, total.duration / lives / (uint64_t)SECOND,
	       (used.ru_utime.tv_sec + used.ru_stime.tv_sec +
		(used.ru_utime.tv_usec + used.ru_stime.tv_usec) / 1e6) / lives);
	if (!total.failed)
		printf("ok - %" PRIu64 " lives from seed %" PRIu64 " on # fingerprint %016" PRIx64 "\n",
		       lives, options.seed, total.hash);
	if (is_long)
		printf("%sok - every rare path is reached\n", missed ? "not " : "");
	return total.failed || (is_long && missed);
}

static uint64_t number(uint64_t least, uint64_t most)
{
	char *end;
	const uint64_t value = strtoull(optarg, &end, 0);

	if (end == optarg || *end || value < least || value > most)
		errx(2, "'%s' is not a number from %" PRIu64 " to %" PRIu64, optarg, least, most);
	return value;
}

static void parse(int argc, char **argv)
{
	static const struct option known[] = {
		{ "seed", 1, NULL, 's' }, { "lives", 1, NULL, 'l' }, { "minutes", 1, NULL, 'm' },
		{ "jobs", 1, NULL, 'j' }, { "steps", 1, NULL, 'S' }, { "only", 1, NULL, 'o' },
		{ "keep-going", 0, NULL, 'k' }, { "verbose", 0, NULL, 'v' }, { "help", 0, NULL, 'h' },
		{ "holders", 0, NULL, 'H' }, { 0 }
	};
	int option;

	while ((option = getopt_long(argc, argv, "v", known, NULL)) != -1 || optind < argc)
		switch (option) {
		case 's': options.seed = number(0, INT64_MAX); break;
		case 'l': options.lives = number(1, INT64_MAX); break;
		case 'm': options.minutes = number(1, INT32_MAX); break;
		case 'j': options.jobs = number(1, JOBS_MAX); break;
		case 'S': options.steps = number(0, ALL_STEPS); break;
		case 'o': life_only = optarg; break;
		case 'H': life_holders = true; break;
		case 'k': options.keep_going = true; break;
		case 'v': options.verbosity += options.verbosity < EVERYTHING; break;
		default:
			fputs(usage, option == 'h' ? stdout : stderr);
			exit(option == 'h' ? 0 : 2);
		}
}

int main(int argc, char **argv)
{
	const char *directory = dirname(realpath("/proc/self/exe", NULL));

	parse(argc, argv);
	setenv("TZ", "UTC", 1);
	tzset();
	jobs = mmap(NULL, (JOBS_MAX + 1) * sizeof(*jobs), PROT_READ | PROT_WRITE,
		    MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (jobs == MAP_FAILED || sodium_init() < 0)
		errx(2, "cannot start");
	machine_open(directory);
	run_lives();
	return conclude();
}
