// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>
#include "metrics.h"
#include "say.h"
#include "whole_file.h"

#define RENEW_MS 5000
#define FIRST_MS 1000	/* while there is nothing to report */

/* Returns the time until the next page is due, in ms. */
static int write_page(const struct metrics_file *file, bool *failing)
{
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);
	const bool filled = out && file->fill(out, file->context);
	const bool failed = !out || fclose(out) ||
			    (filled && (file->write ?: whole_file_write)(file->path, text, size));

	if (failed && !*failing)
		say_warning("cannot write %s: %s", file->path, strerror(errno));
	*failing = failed;
	free(text);
	return filled ? RENEW_MS : FIRST_MS;
}

void metrics_renew(const struct metrics_file *file)
{
	struct pollfd stop = { .fd = file->stop, .events = POLLIN };
	bool failing = false;

	while (poll(&stop, 1, write_page(file, &failing)) <= 0)
		;
	/* Outdated metrics are worse than none. */
	(file->remove ?: unlink)(file->path);
}

static void *run(void *file)
{
	metrics_renew(file);
	return NULL;
}

int metrics_start(struct metrics_file *file, char *error, size_t size)
{
	int result;

	if (!file->path[0])
		return 0;
	file->stop = eventfd(0, EFD_CLOEXEC);
	result = file->stop < 0 ? errno :
				  pthread_create(&file->thread, NULL, run, file);
	file->runs = !result;
	if (result)
		snprintf(error, size, "cannot start a thread: %s",
			 strerror(result));
	return result ? -1 : 0;
}

void metrics_stop(struct metrics_file *file)
{
	if (file->runs && !eventfd_write(file->stop, 1))
		pthread_join(file->thread, NULL);
	if (file->runs)
		close(file->stop);
	file->runs = false;
}
