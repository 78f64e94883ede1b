// SPDX-License-Identifier: GPL-2.0
/* The process_* metrics that Prometheus's client libraries export. */
#include <dirent.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>
#include "base/clock.h"
#include "base/metrics.h"
#include "metrics.h"

static void add_stat(struct metrics_page *page)
{
	/* Computed once: a value that changes would look like a restart. */
	static uint64_t started;
	unsigned long long ticks, size, pages;
	FILE *file = fopen("/proc/self/stat", "re");
	const char *fields = NULL;
	char line[1024];

	if (!file)
		return;
	if (fgets(line, sizeof(line), file))
		fields = strrchr(line, ')');
	fclose(file);
	/* Fields 22 to 24 of proc_pid_stat(5). */
	if (!fields ||
	    sscanf(fields, ") %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %llu %llu %llu",
		   &ticks, &size, &pages) != 3)
		return;
	if (!started)
		started = clock_ns(CLOCK_REALTIME) / 1e9 - clock_ns(CLOCK_BOOTTIME) / 1e9 +
			  (double)ticks / sysconf(_SC_CLK_TCK);
	metrics_single(page, "start_time_seconds", "gauge", "When the gateway started.",
		       started);
	metrics_single(page, "virtual_memory_bytes", "gauge",
		       "The gateway's virtual memory.", size);
	metrics_single(page, "resident_memory_bytes", "gauge",
		       "The gateway's resident memory. The store is not part of it.",
		       pages * sysconf(_SC_PAGESIZE));
}

struct descriptors metrics_descriptors(void)
{
	DIR *directory = opendir("/proc/self/fd");
	struct descriptors files = { 0 };
	const struct dirent *entry;
	struct rlimit limit;

	if (!getrlimit(RLIMIT_NOFILE, &limit))
		files.limit = limit.rlim_cur;
	if (!directory)
		return files;
	while ((entry = readdir(directory)))
		files.open += entry->d_name[0] != '.';
	closedir(directory);
	return files;
}

static void add_descriptors(struct metrics_page *page)
{
	const struct descriptors files = metrics_descriptors();

	if (files.limit)
		metrics_single(page, "max_fds", "gauge", "Limit of open file descriptors.",
			       files.limit);
	if (files.open)
		metrics_single(page, "open_fds", "gauge", "Open file descriptors.", files.open);
}

void metrics_fill_process(FILE *out)
{
	struct metrics_page page = { .out = out, .prefix = "process_" };

	metrics_family(&page, "cpu_seconds_total", "counter",
		       "CPU time that the gateway has used.");
	metrics_number(&page, clock_ns(CLOCK_PROCESS_CPUTIME_ID) / 1e9);
	add_stat(&page);
	add_descriptors(&page);
}
