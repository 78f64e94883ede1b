// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>
#include "common/say.h"
#include "common/whole_file.h"
#include "gateway/gateway.h"
#include "metrics.h"
#include "gateway/wire.h"

#define RENEW_MS 5000

static struct {
	pthread_t thread;
	int stop;
	bool runs;
} metrics = { .stop = -1 };

static void *run(void *context)
{
	const struct gateway *gateway = context;
	const char *path = gateway->settings.metrics;
	struct pollfd stop = { .fd = metrics.stop, .events = POLLIN };
	bool failing = false, failed;
	size_t size;
	char *page;

	do {
		page = metrics_page(&gateway->wire->counters, &size);
		failed = !page || whole_file_write(path, page, size);
		if (failed && !failing)
			say_warning("cannot write %s: %s", path,
				    strerror(errno));
		failing = failed;
		free(page);
	} while (poll(&stop, 1, RENEW_MS) <= 0);
	/* Outdated metrics are worse than none. */
	unlink(path);
	return NULL;
}

int metrics_start(struct gateway *gateway, char *error, size_t size)
{
	int result;

	if (!gateway->settings.metrics[0])
		return 0;
	metrics.stop = eventfd(0, EFD_CLOEXEC);
	result = metrics.stop < 0 ?
			 errno :
			 pthread_create(&metrics.thread, NULL, run, gateway);
	metrics.runs = !result;
	if (!result)
		return 0;
	snprintf(error, size, "cannot start a thread: %s", strerror(result));
	return EXIT_FAILURE;
}

void metrics_stop(void)
{
	const uint64_t one = 1;

	if (metrics.runs && write(metrics.stop, &one, sizeof(one)) > 0)
		pthread_join(metrics.thread, NULL);
	metrics.runs = false;
}
