// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>
#include "base/clock.h"
#include "base/say.h"
#include "base/whole_file.h"
#include "base/wrong.h"
#include "hypervisor.h"
#include "kernel.h"
#include "lockspaces.h"
#include "member/service_group.h"
#include "start.h"
#include "uevent.h"

#define CLUSTERS "dlm/cluster/"
#define AGAIN_MS 1000
#define BOOT_WAIT_S 90
#define TAKEN_LEASES 16	/* a watchdog may stretch a lease fourfold, and each election prolongs it */

/* The kernel draws a number each time it boots, and shows it to everybody. */
static uint64_t read_life(void)
{
	FILE *file = fopen("/proc/sys/kernel/random/boot_id", "re");
	uint32_t parts[4] = { 0 };

	if (file) {
		if (fscanf(file, "%8" SCNx32 "-%4" SCNx32 "-%4" SCNx32
			   "-%4" SCNx32, &parts[0], &parts[1], &parts[2],
			   &parts[3]) != 4)
			parts[0] = 0;
		fclose(file);
	}
	return (uint64_t)parts[0] << 32 | parts[1] << 16 | parts[3];
}

/* It has a socket whose name begins with a 0, which this list shows as @. */
static bool other_controller(void)
{
	FILE *file = fopen("/proc/net/unix", "re");
	char line[256];
	bool found = false;

	while (file && !found && fgets(line, sizeof(line), file))
		found = strstr(line, "@dlmc_sock");
	if (file)
		fclose(file);
	return found;
}

static int find_group(struct dlm *dlm, char *error, size_t size)
{
	uint32_t group = dlm->settings.group;
	int result;

	if (!dlm->netlink.socket && netlink_open(&dlm->netlink)) {
		snprintf(error, size, "%s", dlm->netlink.error);
		netlink_close(&dlm->netlink);
		return EXIT_FAILURE;
	}
	result = group ? 0 : service_group(&dlm->netlink, dlm->settings.path, &group, error, size);
	if (result)
		return result;
	if (members_get(&dlm->netlink, group, &dlm->members)) {
		snprintf(error, size, "group %" PRIu32 ": %s: is paxosd started?",
			 group, dlm->netlink.error);
		/* The module may be loaded again meanwhile. */
		netlink_close(&dlm->netlink);
		return EXIT_FAILURE;
	}
	if (!dlm->members.self ||
	    !dlm->members.addresses[dlm->members.self].any.sa_family)
		return wrong_with(EXIT_FAILURE, error, size,
				  "this host is not a member of group %" PRIu32 " yet",
				  group);
	dlm->instance = dlm->members.instance;
	say_of(group, dlm->members.self);
	return 0;
}

bool start_is_outdated(struct dlm *dlm)
{
	struct members now;
	const int error = members_get(&dlm->netlink, dlm->members.group, &now);

	return error ? error == -ENOENT : now.instance != dlm->instance;
}

/* Descriptors that systemd kept while no paxos-dlm ran. */
static void find_kept(struct dlm *dlm)
{
	char **names = NULL;
	const int n = sd_listen_fds_with_names(1, &names);
	int i, fd;

	for (i = 0; i < n; i++) {
		fd = SD_LISTEN_FDS_START + i;
		if (!strcmp(names[i], "monitor") && dlm->monitor < 0)
			dlm->monitor = fd;
		else if (!strcmp(names[i], "events") && dlm->events < 0)
			dlm->events = fd;
		else
			close(fd);
	}
	for (i = 0; i < n; i++)
		free(names[i]);
	free(names);
}

static int open_kept(struct dlm *dlm, char *error, size_t size)
{
	find_kept(dlm);
	if (dlm->monitor < 0) {
		dlm->monitor = kernel_monitor(error, size);
		if (dlm->monitor < 0)
			return EXIT_FAILURE;
		sd_pid_notify_with_fds(0, 0, "FDSTORE=1\nFDNAME=monitor",
				       &dlm->monitor, 1);
	}
	if (dlm->events < 0) {
		dlm->events = uevent_open(error, size);
		if (dlm->events < 0)
			return EXIT_FAILURE;
		sd_pid_notify_with_fds(0, 0, "FDSTORE=1\nFDNAME=events",
				       &dlm->events, 1);
	}
	return 0;
}

/* The machine that this member has moved from may still have its lease, but does not renew it. */
static bool id_stays_taken(struct dlm *dlm)
{
	const uint64_t now = clock_ms(CLOCK_MONOTONIC);

	dlm->taken_since = dlm->taken_since ?: now;
	return now - dlm->taken_since >= TAKEN_LEASES * dlm->settings.lease;
}

static int start_fence(struct dlm *dlm, char *error, size_t size)
{
	const struct settings *settings = &dlm->settings;
	const struct fence_settings fence = {
		.group = dlm->members.group,
		.self = dlm->members.self,
		.life = dlm->life,
		.lease_ms = settings->lease,
		.freezes = settings->freezes,
		.pausable = dlm->pausable,
		.no_lockspaces = !kernel_in_use(),
		.watchdog = settings->watchdog[0] ? settings->watchdog : NULL,
		.command = settings->command[0] ? settings->command : NULL,
		.options = (const char *const *)settings->options,
		.n_options = settings->n_options,
		.disks = (const char *const *)settings->disks,
		.n_disks = settings->n_disks,
	};
	const int result = fence_start(&dlm->fence, &fence, error, size);

	dlm->inert = result == -EHOSTDOWN;
	if (!result) {
		dlm->life = fence_life(dlm->fence);
		return 0;
	}
	return result == -EINVAL || (result == -EEXIST && id_stays_taken(dlm)) ? EXIT_REFUSES :
										 EXIT_FAILURE;
}

struct clusters {
	const struct dlm *dlm;
	char *error;
	size_t size;
};

static int compare_cluster(void *context, const struct store_pair *pair)
{
	const struct clusters *clusters = context;
	const char *host = pair->key + strlen(CLUSTERS);
	const char *name = clusters->dlm->settings.cluster;

	if (strtoul(host, NULL, 10) == clusters->dlm->members.self ||
	    (pair->length == strlen(name) &&
	     !memcmp(pair->value, name, pair->length)))
		return 0;
	return wrong_with(-EXDEV, clusters->error, clusters->size,
			  "Cluster = %s, but host %.3s has Cluster = %.*s: it must be the same on all hosts, and the name given to mkfs.gfs2 -t",
			  name, host, (int)pair->length, (const char *)pair->value);
}

int start_say_cluster(struct dlm *dlm)
{
	char key[sizeof(CLUSTERS) + 4];
	const struct store_change put = {
		.key = key,
		.value = dlm->settings.cluster,
		.length = strlen(dlm->settings.cluster),
		.lease = fence_lease(dlm->fence),
	};
	int result;

	if (!put.lease || put.lease == dlm->said_with)
		return 0;
	snprintf(key, sizeof(key), CLUSTERS "%u", dlm->members.self);
	result = store_txn(&dlm->store, NULL, 0, &put, 1);
	if (result >= 0)
		dlm->said_with = put.lease;
	return result;
}

/* All hosts of a group have the same Cluster. */
static int check_cluster(struct dlm *dlm, char *error, size_t size)
{
	struct clusters clusters = { dlm, error, size };
	int result;

	result = store_list(&dlm->store, CLUSTERS, true, compare_cluster,
			    &clusters);
	if (result == -EXDEV)
		return EXIT_REFUSES;
	if (!result)
		result = start_say_cluster(dlm);
	if (result >= 0)
		return 0;
	snprintf(error, size, "cannot use the store of group %" PRIu32 ": %s",
		 dlm->members.group, dlm->store.error);
	return EXIT_FAILURE;
}

static int open_store(struct dlm *dlm, char *error, size_t size)
{
	if (dlm->store.client ||
	    (!store_open(&dlm->store, dlm->members.group) &&
	     !store_watch(&dlm->store, "dlm/view/")))
		return 0;
	snprintf(error, size, "cannot use the store of group %" PRIu32 ": %s",
		 dlm->members.group, dlm->store.error);
	store_close(&dlm->store);
	return EXIT_FAILURE;
}

static int start_plocks(struct dlm *dlm, char *error, size_t size)
{
	return plocks_start(&dlm->plocks, dlm->members.group,
			    dlm->members.self, dlm->life, error, size) ?
		       EXIT_FAILURE : 0;
}

/* The kernel lets lockspaces be made as soon as it knows this host. */
static int tell_self(struct dlm *dlm, char *error, size_t size)
{
	const uint8_t self = dlm->members.self;

	dlm->told[self] = dlm->members.addresses[self];
	if (!kernel_host(self, dlm->life, &dlm->told[self], true))
		return 0;
	snprintf(error, size, "the kernel's DLM rejects this host's address");
	return EXIT_FAILURE;
}

/* Is the kernel's DLM to be controlled? If not, this program only fences, for volumes. */
static int choose_role(struct dlm *dlm, char *error, size_t size)
{
	const bool other = other_controller(), named = dlm->settings.cluster[0];

	if (named && other)
		return wrong_with(EXIT_REFUSES, error, size,
				  "dlm_controld runs on this host, and the kernel's DLM can have one controller: systemctl disable --now dlm, and whatever starts it");
	dlm->serves = named && kernel_load();
	if (dlm->serves || other || !kernel_in_use())
		return 0;
	/* they rely on this host being armed */
	return wrong_with(EXIT_REFUSES, error, size, "lockspaces run on this host, but %s", named ?
			  "/sys/kernel/config/dlm is missing: mount configfs" :
			  "there is no Cluster = NAME, the name given to mkfs.gfs2 -t NAME:FILESYSTEM");
}

/* Everything that was done before is skipped: some of it may have had to wait. */
static int try(struct dlm *dlm, char *error, size_t size)
{
	int result;

	if (!dlm->status.runs) {
		result = choose_role(dlm, error, size) ?: find_group(dlm, error, size);
		if (result)
			return result;
		if (dlm->settings.cluster[0] && !dlm->serves)
			say_warning("this kernel has no dlm (modprobe dlm fails), so GFS2 and the like cannot be used: install a standard kernel, such as linux-image-amd64, or remove Cluster from %s",
				    dlm->settings.path);
		if (status_start(&dlm->status, dlm->members.group,
				 dlm->settings.metrics, error, size) ||
		    (dlm->serves && kernel_open(dlm->settings.cluster, error, size)))
			return EXIT_REFUSES;
	}
	if (!dlm->serves)
		return start_fence(dlm, error, size);
	result = open_kept(dlm, error, size) ?: open_store(dlm, error, size);
	if (!result && !dlm->fence)
		result = start_fence(dlm, error, size);
	return result ?: check_cluster(dlm, error, size) ?:
	       start_plocks(dlm, error, size);
}

/* Why nothing happens yet, for all who ask. */
static void say_waits(struct dlm *dlm, const char *why)
{
	struct control_dlm head = {
		.version = CONTROL_DLM_VERSION,
		.lease = dlm->settings.lease,
		.self = dlm->members.self,
	};

	snprintf(head.cluster, sizeof(head.cluster), "%s",
		 dlm->settings.cluster);
	snprintf(head.why, sizeof(head.why), "to start: %s", why);
	if (dlm->status.runs)
		status_say(&dlm->status, &head,
			   calloc(1, sizeof(struct control_lockspace)));
	daemon_waits(why);
	sd_notify(0, "EXTEND_TIMEOUT_USEC=60000000");
}

/*
 * A quorum may never come, so systemd is told at some point that the start is complete. Until
 * it really is, this file holds back the units that need the DLM.
 */
static void mark_waiting(bool waiting)
{
	const char *directory = getenv("RUNTIME_DIRECTORY");
	char path[PATH_MAX];

	if (!directory)
		return;
	snprintf(path, sizeof(path), "%s/waiting", directory);
	if (!waiting)
		unlink(path);
	else if (whole_file_write(path, "", 0))
		say_warning("cannot write %s: %m. Mounts will fail until there is a quorum", path);
}

static int ready_to_fence(struct dlm *dlm)
{
	fence_arm(dlm->fence, false);
	mark_waiting(false);
	say_notice("host %u is ready, for volumes only%s", dlm->members.self,
		   dlm->settings.cluster[0] ? "" : ": the DLM needs Cluster = NAME");
	sd_notifyf(0, "READY=1\nSTATUS=host %u, fencing only", dlm->members.self);
	return 0;
}

int start(struct dlm *dlm, int signals, char *error, size_t size)
{
	struct pollfd stop = { .fd = signals, .events = POLLIN };
	const time_t began = clock_s(CLOCK_MONOTONIC);
	bool holds_boot = true;
	int result;

	dlm->life = read_life();
	dlm->pausable = !dlm->settings.never_paused && hypervisor_is_present();
	while ((result = try(dlm, error, size)) == EXIT_FAILURE) {
		if (dlm->status.runs && start_is_outdated(dlm))
			return START_AGAIN;
		say_waits(dlm, error);
		if (holds_boot && (dlm->inert || clock_s(CLOCK_MONOTONIC) - began >= BOOT_WAIT_S)) {
			holds_boot = false;
			mark_waiting(true);
			sd_notify(0, "READY=1");
		}
		if (poll(&stop, 1, AGAIN_MS) > 0)
			return START_STOPPED;
	}
	if (result)
		return result;
	if (!dlm->serves)
		return ready_to_fence(dlm);
	lockspaces_take_over(dlm);
	if (tell_self(dlm, error, size))
		return EXIT_FAILURE;
	mark_waiting(false);
	say_notice("host %u of cluster %s is ready", dlm->members.self,
		   dlm->settings.cluster);
	sd_notifyf(0, "READY=1\nSTATUS=host %u of cluster %s",
		   dlm->members.self, dlm->settings.cluster);
	return 0;
}

void stop(const struct dlm *dlm)
{
	sd_notify(0, "STOPPING=1");
	if (lockspaces_any(dlm))
		say_warning("stopped while this host uses lockspaces: their members cannot change, and locks may block, until paxos-dlm runs again");
	else if (dlm->fence && fence_armed(dlm->fence))
		say_notice("stopped; the kernel keeps this host's lease for open volumes");
	else
		say_notice("stopped");
}

void end(struct dlm *dlm)
{
	if (dlm->plocks)
		plocks_end(dlm->plocks);
	if (dlm->fence)
		fence_end(dlm->fence);
	status_end(&dlm->status);
	lockspaces_free(dlm);
	store_close(&dlm->store);
	netlink_close(&dlm->netlink);
	*dlm = (struct dlm){
		.settings = dlm->settings, .monitor = dlm->monitor, .events = dlm->events,
	};
}
