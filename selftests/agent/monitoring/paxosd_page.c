// SPDX-License-Identifier: GPL-2.0
/*
 * Print paxosd's metrics for a kernel that gives every attribute there is. The
 * arguments are the names of that kernel's counters.
 */
#include <stdio.h>
#include <linux/genetlink.h>
#include "control/failover.h"
#include "control/metrics.h"
#include "control/queues.h"
#include "control/usage.h"
#include "runtime/warnings.h"

static struct nlmsghdr *begin(void *buffer)
{
	struct nlmsghdr *message = mnl_nlmsg_put_header(buffer);

	mnl_nlmsg_put_extra_header(message, sizeof(struct genlmsghdr));
	return message;
}

static void put_nest(struct nlmsghdr *message, int type, int max)
{
	struct nlattr *nest = mnl_attr_nest_start(message, type);

	for (type = 1; type <= max; type++)
		mnl_attr_put_u64(message, type, 1);
	mnl_attr_nest_end(message, nest);
}

static const struct nlmsghdr *group_answer(void)
{
	static uint32_t buffer[4096];
	struct nlmsghdr *message = begin(buffer);
	int type;

	for (type = 1; type <= PAXOS_A_MAX; type++) {
		if (type == PAXOS_A_MEMBER)
			put_nest(message, type, PAXOS_A_MEMBER_MAX);
		else if (type == PAXOS_A_CONSUMER)
			put_nest(message, type, PAXOS_A_CONSUMER_MAX);
		else
			mnl_attr_put_u64(message, type, 1);
	}
	return message;
}

static void put_counter(struct nlmsghdr *message, int type, const char *name)
{
	struct nlattr *nest = mnl_attr_nest_start(message, type);

	mnl_attr_put_strz(message, PAXOS_A_COUNTER_NAME, name);
	mnl_attr_put_u64(message, PAXOS_A_COUNTER_VALUE, 1);
	mnl_attr_nest_end(message, nest);
}

static const struct nlmsghdr *stats_answer(char **names)
{
	static const uint64_t latencies[PAXOS_NL_LATENCIES];
	static uint32_t buffer[4096];
	struct nlmsghdr *message = begin(buffer);

	for (; *names; names++)
		put_counter(message, PAXOS_A_COUNTER, *names);
	put_counter(message, PAXOS_A_DROP, "tag");
	mnl_attr_put(message, PAXOS_A_LATENCY, sizeof(latencies), latencies);
	return message;
}

int main(int argc, char **argv)
{
	static const struct control_detector detector = { .n = 1 };
	static const struct control_progress progress = {
		.n = 1,
		.works = { { .name = "copy_snapshot", .done = 1, .total = 2 } },
	};
	static const struct control_encryption encryption;
	static const struct control_health health = {
		.survives = -1, .should_survive = 2, .blocked = true, .n_members = 2,
		.members = { { .id = 1, .able = true, .disk = 2500 }, { .id = 7, .loss = 15 } },
	};
	static struct metrics_times round_trips[PAXOS_NL_MEMBERS_MAX];
	static const struct service_figures services[] = { { .name = "web" }, { .name = "" } };
	static const struct config config = { .queues = { "mail" } };
	static const struct queues_figures queues;
	static struct usage_shares usage;
	static struct metrics_disk disk;
	const struct metrics_sources sources = {
		.id = 1,
		.group = group_answer(),
		.stats = stats_answer(argv + 1),
		.detector = &detector,
		.encryption = &encryption,
		.health = &health,
		.round_trips = round_trips,
		.disk = &disk,
		.progress = &progress,
		.usage = &usage,
		.services = services,
		.queues = &queues,
		.config = &config,
	};

	(void)argc;
	warning_measure(WARNING_STORE_SPACE, 1, 2, false);
	warning_measure(WARNING_DISK_SPACE, 1, 2, false);
	warning_measure(WARNING_MEMBER_IDS, 1, 2, false);
	warning_age(WARNING_BACKUP, 1, 2, NULL);
	metrics_print(stdout, &sources);
	return !!fflush(stdout);
}
