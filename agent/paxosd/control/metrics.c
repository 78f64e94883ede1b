// SPDX-License-Identifier: GPL-2.0
/*
 * The thread that writes the file of Metrics. It has sockets of its own and
 * asks as paxosctl does, so that no other thread waits for it or for that file.
 */

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include "base/metrics.h"
#include "base/say.h"
#include "control/failover.h"
#include "control/metrics.h"
#include "control/queues.h"
#include "control/usage.h"
#include "runtime/progress.h"
#include "sync/replica.h"

struct reporter {
	struct netlink netlink;
};

/* Keep the kernel's answer. */
static int keep(void *context, const struct nlmsghdr *message,
		const struct nlattr *const attrs[])
{
	struct nlmsghdr **kept = context;

	(void)attrs;
	free(*kept);
	*kept = malloc(message->nlmsg_len);
	if (!*kept)
		return -ENOMEM;
	memcpy(*kept, message, message->nlmsg_len);
	return 0;
}

static struct nlmsghdr *ask(struct netlink *netlink, uint8_t cmd,
			    uint32_t group)
{
	struct nlmsghdr *message = NULL;

	netlink_begin(netlink, cmd, group);
	if (netlink_ask(netlink, keep, &message)) {
		free(message);
		return NULL;
	}
	return message;
}

static bool fill(FILE *out, void *context)
{
	static struct control_detector detector;
	static struct metrics_times round_trips[PAXOS_NL_MEMBERS_MAX];
	static struct control_health health;
	struct reporter *reporter = context;
	const struct config *config = &process.config;
	struct nlmsghdr *group = ask(&reporter->netlink, PAXOS_CMD_GROUP_GET,
				     config->group);
	struct nlmsghdr *stats = ask(&reporter->netlink, PAXOS_CMD_STATS_GET,
				     config->group);
	struct service_figures *services = failover_figures();
	struct control_encryption encryption;
	struct control_progress progress;
	struct queues_figures queues;
	struct metrics_sources sources = {
		.id = config->group,
		.group = group,
		.stats = stats,
		.round_trips = round_trips,
		.progress = &progress,
		.usage = usage_shares.known ? &usage_shares : NULL,
		.services = services,
		.queues = queues_figures(&queues) ? &queues : NULL,
		.config = config,
		.snapshot_size = atomic_load(&replica.snapshots.size),
	};

#define ASK(what, answer) \
	control_ask(config->group, what, CONTROL_PATIENCE_MS, &(answer), sizeof(answer), NULL, 0)
	if (!ASK(CONTROL_DETECTOR, detector))
		sources.detector = &detector;
	if (sources.detector && !ASK(CONTROL_ENCRYPTION, encryption))
		sources.encryption = &encryption;
	if (sources.detector && !ASK(CONTROL_HEALTH, health))
		sources.health = &health;
	if (config->durability == PAXOS_NL_DURABILITY_SYNC)
		sources.disk = &storage.disk;
	progress_list(&progress);
	metrics_print(out, &sources);
	free(group);
	free(stats);
	free(services);
	return true;
}

void *metrics_run(void *unused __attribute__((unused)))
{
	struct reporter reporter = { 0 };
	const struct metrics_file file = {
		.path = process.config.metrics,
		.fill = fill,
		.context = &reporter,
		.stop = process.stop,
	};

	agent_lower_priority("metrics");
	if (netlink_open(&reporter.netlink))
		say_warning("cannot write metrics: %s", reporter.netlink.error);
	else
		metrics_renew(&file);
	netlink_close(&reporter.netlink);
	return NULL;
}
