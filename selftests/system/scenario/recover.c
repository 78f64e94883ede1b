// SPDX-License-Identifier: GPL-2.0
/* When `paxosctl recover` may end a cluster. */

#include "scenario.h"

#define RECOVER "paxosctl recover -c " CONFIG

/* Host 1 stops hearing host 2. Returns the id of their cluster. */
static const char *survivor(void)
{
	found(2, "");
	service_stop(NODE(1));
	cut(1, 2, TRAFFIC_ALL);
	task_sleep(SECOND);
	return config_get(NODE(1), "Cluster");
}

static struct process *prompt(void)
{
	struct process *process = command_start(NODE(1), RECOVER);

	process->typed = "";
	UNTIL(strstr(process->err.text, "Type the id"));
	return process;
}

static const struct process *answer(struct process *process, const char *word)
{
	char line[64];

	snprintf(line, sizeof(line), "%s\n", word);
	process->typed = line;
	waiters_wake(&process->changed);
	CHECK(process_wait(process, PATIENCE));
	return process;
}

SCENARIO(the_operator_must_name_the_cluster)
{
	const char *cluster = survivor();

	REFUSED(1, "is not the id of this cluster", 1, RECOVER " --confirm %.2s", cluster);
	REFUSED(1, "to proceed, give the id", 1, RECOVER);
	CHECK(ends_with(answer(prompt(), "yes"), 1, "is not the id of this cluster"));
	CHECK(ends_with(answer(prompt(), cluster), 0, "RECOVERED"));
}

SCENARIO(another_kernel_or_agent_forbids_it)
{
	const char *cluster = survivor();

	cut(1, 2, TRAFFIC_KERNEL);
	REFUSED(1, "kernels: none; agents: 2", 1, RECOVER " --confirm %s", cluster);
	cut(1, 2, TRAFFIC_HEARTBEATS);
	REFUSED(1, "kernels: 2; agents: none", 1, RECOVER " --confirm %s", cluster);
}

SCENARIO(so_does_a_member_that_returns_during_the_prompt)
{
	const char *cluster = survivor();
	struct process *process = prompt();

	cut(1, 2, 0);
	CHECK(ends_with(answer(process, cluster), 1, "other members are heard"));
}
