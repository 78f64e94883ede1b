// SPDX-License-Identifier: GPL-2.0
/* The linearizable read before a backup. It needs no store, and every module has it. */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <sys/param.h>
#include "snapshot_barrier.h"

#define PAUSE_MS 50

/* Returns true if another try would change nothing. */
static bool barrier_try(struct kernel *kernel, uint32_t group, uint32_t timeout,
			struct outcome *outcome)
{
	struct nl_msg *request = kernel_request(kernel, PAXOS_CMD_READ, group);
	const struct failure *failure;

	nla_put_u32(request, PAXOS_A_TIMEOUT, timeout);
	if (!outcome_get(kernel, request, group, outcome))
		return outcome->outcome == PAXOS_NL_OUTCOME_CHOSEN || outcome->removed;
	failure = kernel_failure(kernel);
	outcome->outcome = PAXOS_NL_OUTCOME_NOT_CHOSEN;
	snprintf(outcome->reason, sizeof(outcome->reason), "%s", failure->sentence);
	return failure->error != EAGAIN && failure->error != ENOMEM;
}

void snapshot_barrier(struct kernel *kernel, uint32_t group, uint32_t timeout,
		      uint32_t catch_up, struct outcome *outcome)
{
	const uint64_t since = now_ms();
	struct group_state state;
	bool follows;

	while (!barrier_try(kernel, group, timeout, outcome)) {
		follows = !outcome->no_quorum && !view_get(kernel, group, &state) &&
			  state.leader && state.leader != state.self;
		if (now_ms() - since + PAUSE_MS >= (follows ? MAX(catch_up, timeout) : timeout))
			return;
		poll(NULL, 0, PAUSE_MS);
	}
}
