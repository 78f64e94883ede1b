// SPDX-License-Identifier: GPL-2.0
/*
 * The thread that times the disk. While the log is idle, it syncs a block of a file without a
 * name: otherwise a dead disk would be noticed only when its vote is needed.
 *
 * A disk with a limit on its IOPS completes a lone sync at once. So unless the log is busy, it
 * gets a burst of them now and then, and only a burst can show that it is no longer slow.
 */

#include <errno.h>
#include <fcntl.h>
#include <sys/param.h>
#include <unistd.h>
#include "runtime/wait.h"
#include "storage/storage.h"

#define TICK_MS		1000
#define IDLE_TICKS	3
#define BURST_TICKS	30
#define BURST		5
#define SLOW_NS		(DISK_SLOW_US * 1000ULL)
#define BUSY_SYNCS	(TICK_MS * 1000 / DISK_SLOW_US)	/* in a tick: more than a slow disk does */

/*
 * @batches, @ns: of the log, at the last tick
 * @samples: us, the newest first
 * @idle, @light: ticks since the last sample, and since the last burst or busy tick
 */
struct probe {
	int fd;
	uint64_t batches, ns;
	uint32_t samples[3];
	unsigned int idle, light;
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

/* Returns how often the log has synced since the last tick, and sets @mean to the ns of each. */
static uint64_t probe_log(struct probe *probe, uint64_t *mean)
{
	const uint64_t ns = atomic_load(&storage.disk.ns);
	uint64_t batches = 0;

	for (unsigned int i = 0; i <= METRICS_BOUNDS; i++)
		batches += atomic_load(&storage.disk.batches[i]);
	if (batches == probe->batches || ns == probe->ns)
		return 0;
	batches -= probe->batches;
	*mean = (ns - probe->ns) / batches;
	probe->batches += batches;
	probe->ns = ns;
	return batches;
}

static void probe_close(struct probe *probe)
{
	if (probe->fd >= 0)
		close(probe->fd);
	probe->fd = -1;
}

/* Returns the ns that it took, or 0 if it failed. */
static uint64_t probe_write(struct probe *probe)
{
	const uint64_t began = agent_now();
	uint64_t ns = 0;
	int error = 0;

	atomic_store(&storage.probe.since, began);
	if (probe->fd < 0)
		probe->fd = openat(storage.state.directory, ".",
				   O_TMPFILE | O_EXCL | O_WRONLY | O_CLOEXEC, 0600);
	if (probe->fd >= 0 && pwrite(probe->fd, &began, sizeof(began), 0) >= 0 &&
	    !fdatasync(probe->fd)) {
		ns = agent_now() - began + 1;
	} else {
		/* Other errors say nothing about the log, whose space is allocated. */
		error = errno == EIO || errno == EROFS ? errno : 0;
		probe_close(probe);
	}
	atomic_store(&storage.probe.error, error);
	atomic_store(&storage.probe.since, 0);
	return ns;
}

/* The same for a burst: the faster of its last two syncs, or the first if that is slow already. */
static uint64_t probe_burst(struct probe *probe)
{
	uint64_t last = probe_write(probe), before = last;
	const unsigned int count = last < SLOW_NS ? BURST : 1;

	probe->light = 0;
	for (unsigned int i = 1; last && i < count; i++) {
		before = last;
		last = probe_write(probe);
	}
	return MIN(before, last);
}

/* A slow sync counts only once it is confirmed. */
static bool probe_is_unsure(const struct probe *probe)
{
	const uint32_t latency = atomic_load(&storage.probe.latency);

	return !latency || (probe->samples[0] >= DISK_SLOW_US && probe->samples[0] / 4 > latency);
}

/* Returns this tick's sample in ns, or 0. */
static uint64_t probe_tick(struct probe *probe)
{
	const bool due = ++probe->idle >= IDLE_TICKS || probe_is_unsure(probe);
	const uint32_t *samples = probe->samples;
	const bool was_slow = MAX(samples[0], MAX(samples[1], samples[2])) >= DISK_SLOW_US;
	uint64_t mean = 0;
	const uint64_t syncs = probe_log(probe, &mean);

	if (atomic_load(&storage.probe.error))
		return probe_write(probe) ?: mean;
	if (syncs > BUSY_SYNCS || mean >= SLOW_NS) {
		probe->light = 0;
		return mean;
	}
	if (++probe->light >= BURST_TICKS || (was_slow && due))
		return probe_burst(probe) ?: mean;
	if (was_slow)
		return 0;
	return !syncs && due ? probe_write(probe) : mean;
}

void *probe_run(void *unused __attribute__((unused)))
{
	struct probe probe = { .fd = -1, .light = BURST_TICKS };

	/* With a lower priority, it would measure the scheduler. */
	pthread_setname_np(pthread_self(), "probe");
	while (!agent_sleep(TICK_MS)) {
		const uint64_t ns = probe_tick(&probe);

		if (ns)
			probe_add(&probe, ns);
	}
	probe_close(&probe);
	return NULL;
}
