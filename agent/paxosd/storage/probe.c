// SPDX-License-Identifier: GPL-2.0
/*
 * The thread that times the disk. While the log is idle, it syncs a block of a file without a
 * name: otherwise a dead disk would be noticed only when its vote is needed.
 */

#include <errno.h>
#include <fcntl.h>
#include <sys/param.h>
#include <unistd.h>
#include "base/wait.h"
#include "storage/storage.h"

#define TICK_MS		1000
#define IDLE_TICKS	3

/* @batches, @ns: of the log, at the last tick. @samples: us, the newest first. */
struct probe {
	int fd;
	uint64_t batches, ns;
	uint32_t samples[3];
	unsigned int idle;
};

static void probe_add(struct probe *probe, uint64_t ns)
{
	uint32_t *samples = probe->samples;

	samples[2] = samples[1];
	samples[1] = samples[0];
	samples[0] = MIN(ns / 1000 + 1, UINT32_MAX);
	probe->idle = 0;
	atomic_store(&storage.probe.latency, MIN(samples[0], MIN(samples[1], samples[2])));
}

/* Returns false if the log has written nothing since the last tick. */
static bool probe_log(struct probe *probe)
{
	const uint64_t ns = atomic_load(&storage.disk.ns);
	uint64_t batches = 0;

	for (unsigned int i = 0; i <= METRICS_BOUNDS; i++)
		batches += atomic_load(&storage.disk.batches[i]);
	if (batches == probe->batches || ns == probe->ns)
		return false;
	probe_add(probe, (ns - probe->ns) / (batches - probe->batches));
	probe->batches = batches;
	probe->ns = ns;
	return true;
}

static void probe_close(struct probe *probe)
{
	if (probe->fd >= 0)
		close(probe->fd);
	probe->fd = -1;
}

static void probe_write(struct probe *probe)
{
	const uint64_t began = agent_now();
	int error = 0;

	atomic_store(&storage.probe.since, began);
	if (probe->fd < 0)
		probe->fd = openat(storage.state.directory, ".",
				   O_TMPFILE | O_EXCL | O_WRONLY | O_CLOEXEC, 0600);
	if (probe->fd >= 0 && pwrite(probe->fd, &began, sizeof(began), 0) >= 0 &&
	    !fdatasync(probe->fd)) {
		probe_add(probe, agent_now() - began);
	} else {
		/* Other errors say nothing about the log, whose space is allocated. */
		error = errno == EIO || errno == EROFS ? errno : 0;
		probe_close(probe);
	}
	atomic_store(&storage.probe.error, error);
	atomic_store(&storage.probe.since, 0);
}

/* A slow sync counts only once it is confirmed. */
static bool probe_is_unsure(const struct probe *probe)
{
	const uint32_t latency = atomic_load(&storage.probe.latency);

	return !latency || (probe->samples[0] >= DISK_SLOW_US && probe->samples[0] / 4 > latency);
}

void *probe_run(void *unused __attribute__((unused)))
{
	struct probe probe = { .fd = -1 };

	/* With a lower priority, it would measure the scheduler. */
	pthread_setname_np(pthread_self(), "probe");
	while (!agent_sleep(TICK_MS))
		if ((!probe_log(&probe) && (++probe.idle >= IDLE_TICKS || probe_is_unsure(&probe))) ||
		    atomic_load(&storage.probe.error))
			probe_write(&probe);
	probe_close(&probe);
	return NULL;
}
