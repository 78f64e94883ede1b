// SPDX-License-Identifier: GPL-2.0
/* dmsetup and modprobe, with the words that paxosctl gives them. */

#include <fcntl.h>
#include <linux/dm-ioctl.h>
#include <string.h>
#include <sys/ioctl.h>
#include "machine/device.h"
#include "machine/storage.h"
#include "volume.h"

#define RETRIES		25
#define RETRY_AFTER	(200 * MILLISECOND)

struct request {
	struct dm_ioctl head;
	struct dm_target_spec target;
	char parameters[256];
	int control;
};

/* Returns an errno. */
static int request_try(struct request *request, unsigned long command, uint32_t flags)
{
	request->head.flags = flags;
	process_call();
	return __wrap_ioctl(request->control, command, request) ? errno : 0;
}

static int request_report(const struct request *request, const char *name, int error)
{
	if (error)
		process_print(2, "device-mapper: %s ioctl on %s  failed: %s\nCommand failed.\n", name,
			      request->head.name, strerror(error));
	return !!error;
}

static int table_set(struct request *request, const char *table)
{
	struct dm_target_spec *target = &request->target;

	*request->parameters = '\0';
	if (sscanf(table, "%llu %llu %15s %255[^\n]", &target->sector_start, &target->length,
		   target->target_type, request->parameters) < 3)
		fail("dmsetup gets the table '%s'", table);
	return request_report(request, "reload", request_try(request, DM_TABLE_LOAD, 0)) ?:
	       request_report(request, "resume", request_try(request, DM_DEV_SUSPEND, 0));
}

static int create(struct request *request, const char *uuid, const char *table)
{
	snprintf(request->head.uuid, sizeof(request->head.uuid), "%s", uuid);
	if (request_report(request, "create", request_try(request, DM_DEV_CREATE, 0)))
		return 1;
	resets_note_opening(this_host);
	if (!table_set(request, table))
		return 0;
	request_try(request, DM_DEV_REMOVE, 0);
	return 1;
}

static int show(struct request *request, uint32_t flags)
{
	const struct dm_target_spec *target = &request->target;

	if (request_report(request, "table", request_try(request, DM_TABLE_STATUS, flags)))
		return 1;
	if (request->head.target_count)
		process_print(1, "%llu %llu %s %s\n", target->sector_start, target->length,
			      target->target_type, request->parameters);
	return 0;
}

static int remove_device(struct request *request, const char *option)
{
	const uint32_t flags = strcmp(option, "--deferred") ? 0 : DM_DEFERRED_REMOVE;
	unsigned int retries = strcmp(option, "--retry") ? 0 : RETRIES;
	int error;

	while ((error = request_try(request, DM_DEV_REMOVE, flags)) == EBUSY && retries--)
		process_sleep(RETRY_AFTER);
	return request_report(request, "remove", error);
}

PROGRAM(dmsetup, "dmsetup")
{
	const bool creates = !strcmp(argv[1], "create");
	struct request request = {
		.head.data_size = offsetof(struct request, control),
		.control = __wrap_open("/dev/mapper/control", O_RDWR),
	};

	snprintf(request.head.name, sizeof(request.head.name), "%s", argv[creates ? 2 : argc - 1]);
	if (creates)
		return create(&request, argv[4], argv[6]);
	if (!strcmp(argv[1], "table") || !strcmp(argv[1], "status"))
		return show(&request, *argv[1] == 't' ? DM_STATUS_TABLE_FLAG : 0);
	if (!strcmp(argv[1], "remove"))
		return remove_device(&request, argv[2]);
	if (!strcmp(argv[1], "wipe_table"))
		return table_set(&request, "0 8 error");
	/* The kernel here makes the nodes itself. */
	if (!strcmp(argv[1], "mknodes"))
		return 0;
	fail("dmsetup %s is not simulated", argv[1]);
}

PROGRAM(modprobe, "modprobe")
{
	char *name = strdupa(argv[argc - 1]), *dash;

	while ((dash = strchr(name, '-')))
		*dash = '_';
	if (!this_host->kernel->modprobe(name))
		return 0;
	process_print(2, "modprobe: FATAL: Module %s not found\n", argv[argc - 1]);
	return 1;
}
