// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include "disk.h"
#include "host.h"
#include "image.h"
#include "modprobe.h"
#include "process.h"
#include "tree.h"

#define BOOT_TAKES	(3 * SECOND)

struct host hosts[HOSTS_MAX + 1];
const bool machine_is_simulated = true;
bool modprobe_fails;

void machine_open(const char *directory)
{
	/* Two snapshots may keep theirs. */
	images_load(directory, "kernel", HOSTS_MAX + 2);
	images_load(directory, "paxosd", 2 * HOSTS_MAX);
	images_load(directory, "paxosctl", 10);
	images_load(directory, "paxos-failover", 4 * HOSTS_MAX + 2);
	images_load(directory, "paxos-dlm", HOSTS_MAX + 2);
	images_load(directory, "client", 3 * HOSTS_MAX + 4);
}

uint64_t machine_now(void)
{
	return world_now;
}

bool machine_await(uint64_t when)
{
	if (when == FOREVER)
		fail("everything waits for ever");
	world_now = when;
	return true;
}

void host_install(struct host *host)
{
	tree_make_directory(host, "/etc/paxos");
	tree_make_directory(host, "/var/backups");
	tree_make_directory(host, "/var/tmp");
	tree_make_directory(host, "/var/lib/paxos")->limited = true;
}

void host_boot(struct host *host)
{
	uint64_t boot = host->product + world_now;
	struct host *caller = this_host;
	char id[40];

	host->boots++;
	clock_start(host, BOOT_TAKES);
	host->last_pid = 100;
	host->random = draw(UINT64_MAX);
	tree_remove(host, "/dev");
	tree_remove(host, "/proc");
	tree_remove(host, "/run");
	tree_make_directory(host, "/run")->in_memory = true;
	tree_remove(host, "/sys");
	snprintf(id, sizeof(id), "%08x-%04x-4000-%04x-000000000000\n", (uint32_t)draw_from(&boot, 1ULL << 32),
		 host->number, host->boots);
	tree_write(host, "/proc/sys/kernel/random/boot_id", id);
	snprintf(id, sizeof(id), "%036" PRIx64 "\n", host->product);
	tree_write(host, "/sys/class/dmi/id/product_uuid", id);
	host->image = image_take("kernel");
	host->kernel = image_symbol(host->image, "kernel");
	this_host = host;
	host->kernel->boot();
	this_host = caller;
}

void host_cut_power(struct host *host)
{
	struct host *caller = this_host;

	if (!host->kernel)
		return;
	/* Another host may have called. What this allocates must not become its memory. */
	this_host = NULL;
	host->kernel = NULL;
	host->sockets = NULL;
	host->streams = NULL;
	host->mappings = NULL;
	host->paused_until = 0;
	host->fragmented = false;
	alarm_cancel(&host->power);
	while (host->tasks)
		task_drop(host->tasks);
	alarms_drop(host);
	processes_drop(host);
	disk_lose_power(host->disk);
	image_release(host->image);
	waiters_wake(&host->power_fails);
	this_host = caller;
}

static void host_power_ends(struct alarm *alarm)
{
	host_cut_power(PARENT(alarm, struct host, power));
}

static void host_halt(void)
{
	this_host->paused_until = FOREVER;
	this_host->power.ring = host_power_ends;
	alarm_set(&this_host->power, world_now);
}

void host_die(void)
{
	host_halt();
	for (;;)
		task_block(FOREVER);
}

void host_reset(const char *why)
{
	if (this_host->resets)
		this_host->resets(this_host, why);
	else
		fail("host%u resets itself: %s", this_host->number, why);
	if (this_task)
		host_die();
	host_halt();
}

void host_set_address(struct host *host, uint32_t address)
{
	host->address = address;
	if (host->kernel)
		host->kernel->address_changed(address);
}

void host_fork(struct host *host)
{
	struct host *caller = this_host;

	host->random = draw(UINT64_MAX);
	this_host = host;
	host->kernel->forked();
	this_host = caller;
}

void host_module_loaded(const char *name)
{
	char path[64];

	snprintf(path, sizeof(path), "/sys/module/%s", name);
	tree_write(this_host, path, "");
}

uint64_t host_latency(const struct host *host)
{
	if (!host)
		return 0;
	return MICROSECOND + draw(one_in(host->stall_one_in) ? 20 * MILLISECOND : host->jitter + 1);
}
