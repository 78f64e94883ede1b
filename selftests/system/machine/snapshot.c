// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include "disk.h"
#include "fiber.h"
#include "image.h"
#include "memory.h"
#include "process.h"
#include "snapshot.h"

#define KEEP(snapshot, variable) snapshot_add(snapshot, &(variable), sizeof(variable))

/* @start is an alarm, or an image, or memory of which the region has a @copy. */
struct region {
	struct region *next;
	enum kind { STATIC, HEAP, IMAGE, ALARM } kind;
	void *start;
	size_t size;
	char copy[];
};

/* An alarm comes after the region that it is in. */
struct snapshot {
	struct host *host, saved;
	uint64_t number, when;
	struct region *regions, **last;
};

/* The one that is being taken. */
static struct snapshot *taking;

static void region_add(struct snapshot *snapshot, enum kind kind, void *start, size_t size)
{
	struct region *region = calloc(1, sizeof(*region) + size);

	*region = (struct region){ NULL, kind, start, size };
	memory_copy(region->copy, start, size);
	*snapshot->last = region;
	snapshot->last = &region->next;
}

void snapshot_add(struct snapshot *snapshot, void *start, size_t size)
{
	region_add(snapshot, STATIC, start, size);
}

static void save_block(void *block)
{
	const size_t size = block ? memory_pin(block, taking->number) : 0;

	if (size)
		region_add(taking, HEAP, block, size);
}

static void save_stack(void *start, size_t size)
{
	region_add(taking, STATIC, start, size);
}

/* It stays taken, so that nobody else gets its variables. */
static void save_image(struct image *image)
{
	long *variables;
	size_t n;

	if (!image)
		return;
	variables = image_share(image, &n);
	region_add(taking, STATIC, variables, n * sizeof(*variables));
	region_add(taking, IMAGE, image, 0);
}

static void save_alarm(struct alarm *alarm)
{
	const struct region *region = taking->regions;

	while (region && (uintptr_t)alarm - (uintptr_t)region->start >= region->size)
		region = region->next;
	if (!region && (uintptr_t)alarm - (uintptr_t)taking->host >= sizeof(struct host))
		fail("an alarm of host%u is not in its memory", taking->host->number);
	region_add(taking, ALARM, alarm, 0);
}

/* Restoring it would damage that disk. */
static void check_foreign_block(void *block)
{
	if (memory_belongs(block, taking->host))
		fail("a part of another disk is in the memory of host%u", taking->host->number);
}

struct snapshot *snapshot_take(struct host *host)
{
	static uint64_t count;
	const struct process *process;
	const struct host *other;
	struct task *task;

	if (!host->revertible || !host->kernel)
		fail("no snapshot of host%u can be taken", host->number);
	tasks_disturb(host);
	taking = malloc(sizeof(*taking));
	*taking = (struct snapshot){ host, *host, ++count, world_now, NULL, &taking->regions };
	for (task = host->tasks; task; task = task->next) {
		task->kept = true;
		KEEP(taking, *task);
		fiber_visit(task->fiber, save_block, save_stack);
	}
	save_image(host->image);
	for (process = host->processes; process; process = process->next)
		save_image(process->image);
	for (other = hosts; other < hosts + COUNT(hosts); other++)
		if (other != host && other->disk)
			disk_visit(other->disk, check_foreign_block);
	memory_visit(host, save_block);
	disk_visit(host->disk, save_block);
	KEEP(taking, host->disk->inodes);
	KEEP(taking, host->disk->changes);
	KEEP(taking, host->disk->last_number);
	KEEP(taking, host->disk->last_change);
	KEEP(taking, host->disk->used);
	alarms_visit(host, save_alarm);
	return taking;
}

/* What is not the host's own stays. To the outside, another boot has begun. */
static void host_restore(struct host *host, const struct host *saved)
{
	const struct host now = *host;

	*host = *saved;
	host->boots = now.boots + 1;
	host->clock_offset = now.clock_offset;
	host->allocation_one_in = now.allocation_one_in;
	host->paused_until = now.paused_until;
	host->power = now.power;
	host->power_fails = now.power_fails;
}

static void region_restore(const struct region *region, struct host *host)
{
	struct alarm *alarm = region->start;
	size_t n;

	switch (region->kind) {
	case HEAP:
		memory_revive(region->start, host);
		break;
	case IMAGE:
		image_share(region->start, &n);
		break;
	case ALARM:
		alarm->position = 0;
		alarm_set(alarm, alarm->deadline);
		break;
	case STATIC:
		break;
	}
	memory_copy(region->start, region->copy, region->size);
}

void snapshot_restore(const struct snapshot *snapshot, bool clocks_ran)
{
	struct host *host = snapshot->host;
	const struct region *region;

	host_cut_power(host);
	tasks_disturb(host);
	host_restore(host, &snapshot->saved);
	clock_revert(host, clocks_ran ? world_now : snapshot->when);
	for (region = snapshot->regions; region; region = region->next)
		region_restore(region, host);
}

void snapshot_free(struct snapshot *snapshot)
{
	struct region *region;

	while ((region = snapshot->regions)) {
		snapshot->regions = region->next;
		if (region->kind == HEAP)
			memory_unpin(region->start);
		if (region->kind == IMAGE)
			image_release(region->start);
		free(region);
	}
	free(snapshot);
}
