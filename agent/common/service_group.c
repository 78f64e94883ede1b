// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "daemon.h"
#include "say.h"
#include "service_group.h"
#include "whole_file.h"

/* The groups in the kernel: all, or only the @recorded one. */
struct groups {
	uint32_t recorded;
	unsigned int n;
	uint32_t last;
};

static int groups_count(void *context, const struct nlmsghdr *message,
			const struct nlattr *const attrs[])
{
	const uint32_t group = netlink_u32(attrs[PAXOS_A_GROUP]);
	struct groups *groups = context;

	(void)message;
	if (!groups->recorded || group == groups->recorded) {
		groups->n++;
		groups->last = group;
	}
	return 0;
}

/* Returns NULL, or what is wrong. A missing file leaves *@group unchanged. */
static const char *choice_read(const char *path, uint32_t *group)
{
	FILE *file = fopen(path, "re");
	uint64_t number;
	char extra;
	int n;

	if (!file)
		return errno == ENOENT ? NULL : strerror(errno);
	n = fscanf(file, "%11" SCNu64 " %c", &number, &extra);
	fclose(file);
	if (n != 1 || !number || number > UINT32_MAX)
		return "not the Id of a group";
	*group = number;
	return NULL;
}

static void choice_write(const char *path, uint32_t group)
{
	char text[16];
	int fd = -1;

	if (!whole_file_write(path, text, sprintf(text, "%" PRIu32 "\n", group)))
		fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0 || fsync(fd) || whole_file_settle(path))
		say_warning("cannot write %s: %m. Set Group = %" PRIu32 " before you add another group",
			    path, group);
	else
		say_notice("using group %" PRIu32 " from now on, as recorded in %s", group, path);
	if (fd >= 0)
		close(fd);
}

int service_group(struct netlink *netlink, uint32_t *group, char *error, size_t size)
{
	const char *state = getenv("STATE_DIRECTORY"), *fault = NULL;
	struct groups groups = { .n = 0 };
	char path[PATH_MAX] = "";

	if (state && *state) {
		snprintf(path, sizeof(path), "%.*s/group", (int)strcspn(state, ":"), state);
		fault = choice_read(path, &groups.recorded);
	}
	if (fault) {
		snprintf(error, size, "%s: %s: delete the file, or set Group = ID", path, fault);
		return EXIT_REFUSES;
	}
	netlink_begin_all(netlink, PAXOS_CMD_GROUP_GET);
	if (netlink_ask(netlink, groups_count, &groups)) {
		snprintf(error, size, "cannot list the groups: %s", netlink->error);
		return EXIT_FAILURE;
	}
	if (groups.n > 1) {
		snprintf(error, size,
			 "there are %u groups on this host: say which one with Group = ID",
			 groups.n);
		return EXIT_REFUSES;
	}
	if (!groups.n && groups.recorded) {
		snprintf(error, size,
			 "there is no group %" PRIu32 " on this host: is paxosd started? To use another group, set Group = ID, or delete %s",
			 groups.recorded, path);
		return EXIT_FAILURE;
	}
	if (!groups.n) {
		snprintf(error, size, "there is no group on this host: is paxosd started?");
		return EXIT_FAILURE;
	}
	if (*path && !groups.recorded)
		choice_write(path, groups.last);
	*group = groups.last;
	return 0;
}
