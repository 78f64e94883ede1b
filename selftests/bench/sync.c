// SPDX-License-Identifier: GPL-2.0
/*
 * What Durability = sync costs. The guest sleeps while a disk works, so its
 * instructions are its clock without that time.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include "../kmod/modules/bench_uapi.h"
#include "group.h"
#include "kernel.h"
#include "sync.h"

/* The members' work for successive commits overlaps, so it is counted in blocks. */
#define BLOCK_ROUNDS	50
#define DISK_BLOCK	4096

/* What a round works on: a group and a value, or a file and a block. */
struct subject {
	struct group *group;
	int fd;
	void *bytes;
	uint32_t size;
};

typedef void (*sync_round)(const struct subject *subject, uint32_t number);

static uint64_t busy(int device)
{
	uint64_t instructions;

	if (ioctl(device, BENCH_BUSY, &instructions))
		fail("cannot count instructions: %s", strerror(errno));
	return instructions;
}

static void measure(const char *key, const struct run *run, sync_round round,
		    const struct subject *subject)
{
	const uint32_t blocks = (run->rounds + BLOCK_ROUNDS - 1) / BLOCK_ROUNDS;
	const uint32_t n = blocks * BLOCK_ROUNDS;
	uint64_t *costs = place_alloc(blocks * sizeof(*costs));
	uint64_t *times = place_alloc(n * sizeof(*times));
	const int device = kernel_open(1);
	uint64_t first, last, now;
	uint32_t i;

	for (i = 0; i < run->warmup; i++)
		round(subject, i);
	first = busy(device);
	for (last = first, i = 0; i < n; i++) {
		now = place_clock();
		round(subject, run->warmup + i);
		times[i] = place_clock() - now;
		if ((i + 1) % BLOCK_ROUNDS)
			continue;
		now = busy(device);
		costs[i / BLOCK_ROUNDS] = (now - last) / BLOCK_ROUNDS;
		last = now;
	}
	samples_sort(costs, blocks);
	samples_sort(times, n);
	printf("%s %u %" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu64 "\n",
	       key, run->size, costs[blocks / 2], (last - first) / n, times[n / 2],
	       times[n - 1 - n / 100], times[n - 1]);
	close(device);
	free(times);
	free(costs);
}

static void commit_round(const struct subject *subject, uint32_t number)
{
	group_propose(subject->group, subject->bytes, subject->size, number + 1);
	if (group_answer(subject->group) != number + 1)
		fail("the answer is for another proposal");
}

void sync_commit(const char *key, const struct run *run)
{
	const struct subject subject = {
		.group = group_open(1, BENCH_GROUP),
		.bytes = place_alloc(run->size),
		.size = run->size,
	};

	measure(key, run, commit_round, &subject);
	group_close(subject.group);
	free(subject.bytes);
}

static void request_round(const struct subject *subject, uint32_t number)
{
	if (pwrite(subject->fd, subject->bytes, subject->size,
		   (off_t)number * subject->size) != subject->size)
		fail("cannot write: %s", strerror(errno));
}

/* Each round overwrites blocks of its own, as the agent does. */
void sync_request(const char *key, const struct run *run)
{
	struct subject subject = { .size = run->size };
	uint32_t i;

	subject.bytes = aligned_alloc(DISK_BLOCK, run->size);
	subject.fd = open(run->path, O_CREAT | O_TRUNC | O_WRONLY | O_CLOEXEC, 0600);
	if (!subject.bytes || subject.fd < 0)
		fail("%s: '%s': %s", key, run->path, strerror(errno));
	memset(subject.bytes, 0, run->size);
	for (i = 0; i < run_total(run) + BLOCK_ROUNDS; i++)
		request_round(&subject, i);
	if (fsync(subject.fd) || posix_fadvise(subject.fd, 0, 0, POSIX_FADV_DONTNEED))
		fail("%s: '%s': %s", key, run->path, strerror(errno));
	close(subject.fd);
	subject.fd = open(run->path, O_WRONLY | O_CLOEXEC | O_DIRECT | O_DSYNC);
	if (subject.fd < 0)
		fail("%s: '%s': %s", key, run->path, strerror(errno));
	measure(key, run, request_round, &subject);
	close(subject.fd);
	unlink(run->path);
	free(subject.bytes);
}

void sync_pipeline(const char *key, const struct run *run)
{
	const struct bench_load load = {
		.rounds = run->rounds,
		.outstanding = run->outstanding,
		.size = run->size,
		.group = BENCH_GROUP,
	};
	const int device = kernel_open(1);
	const uint64_t first = busy(device), start = place_clock();

	if (ioctl(device, BENCH_LOAD, &load))
		fail("%s: %s", key, strerror(errno));
	printf("%s %u %" PRIu64 " %" PRIu64 "\n", key, run->outstanding,
	       (busy(device) - first) / run->rounds,
	       (place_clock() - start) / run->rounds);
	close(device);
}

void sync_idle(const char *key, const struct run *run)
{
	const int device = kernel_open(1);
	const uint64_t first = busy(device);

	if (!run->seconds || sleep(run->seconds))
		fail("%s: no time has passed", key);
	printf("%s %" PRIu64 "\n", key, (busy(device) - first) / run->seconds);
	close(device);
}
