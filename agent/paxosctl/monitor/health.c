// SPDX-License-Identifier: GPL-2.0
/* Is the group well? Commits a no-op, and shows how long that takes. */
#include <errno.h>
#include <inttypes.h>
#include "base/clock.h"
#include "bundle.h"
#include "health.h"
#include "paxosctl/cli/names.h"
#include "paxosctl/cli/subcommands.h"
#include "status.h"

const struct option_spec health_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "bundle", 0, "FILE", "write a support bundle (tar); waits up to 10s" },
	OPTION_END
};

/* Why the member is not healthy, or NULL. */
static const char *health_problem(const struct health *health)
{
	if (health->outcome.outcome != PAXOS_NL_OUTCOME_CHOSEN)
		return health->outcome.reason;
	return warnings_critical(&health->view.warnings);
}

static void json_health(const struct health *health, bool well)
{
	const struct group_view *view = &health->view;
	const struct group_state *state = &view->state;
	const struct outcome *outcome = &health->outcome;

	json_put_group(state->id);
	json_bool("healthy", well);
	json_put_string("outcome", name_outcome(outcome->outcome));
	json_maybe_string("reason", health_problem(health));
	json_maybe("leader", unless_zero(state->leader));
	json_number("voters", view_voters(state));
	json_maybe("up", REPORTED(state, PAXOS_A_UP));
	json_number("needed", standing_needed(state));
	json_maybe("slot", outcome->slot);
	json_number("total_ns", health->total);
	json_maybe("netlink_ns", health->netlink);
	json_maybe("accepted_ns", outcome->accepted);
	json_maybe("persisted_ns", outcome->persisted);
	json_maybe("chosen_ns", outcome->chosen);
	json_maybe("delivered_ns", outcome->delivered);
	json_maybe("elapsed_ns", outcome->elapsed);
	warnings_json(&view->warnings);
	json_end();
}

static void print_stage(const char *name, struct maybe ns)
{
	char text[DURATION_SIZE];

	if (ns.known)
		print(", %s %s", name, print_duration(text, ns.value));
}

int health_print(const struct health *health)
{
	const struct group_view *view = &health->view;
	const struct group_state *state = &view->state;
	const struct outcome *outcome = &health->outcome;
	const bool well = !health_problem(health);
	char reason[VIEW_REASON_SIZE];
	const bool waits = !view->warnings.health.n_faults && !view_disk_is_only_slow(view) &&
			   *view_agent_reason(view, reason);
	const bool degraded = waits || warnings_degraded(&view->warnings) ||
			      state->up < view_voters(state);
	char text[DURATION_SIZE];

	if (print_json) {
		json_health(health, well);
	} else if (outcome->outcome == PAXOS_NL_OUTCOME_CHOSEN) {
		print("group %u: %s: slot %" PRIu64 " in %s", state->id,
		      !well ? "unhealthy" : degraded ? "degraded" : "fine",
		      outcome->slot.value,
		      print_duration(text, health->total));
		print_stage("netlink", health->netlink);
		print_stage("accepted", outcome->accepted);
		print_stage("persisted", outcome->persisted);
		print_stage("chosen", outcome->chosen);
		print_stage("delivered", outcome->delivered);
		print_stage("told", outcome->elapsed);
		print("; leader %u, %u of %u up\n", state->leader,
		      state->up, view_voters(state));
		if (waits)
			print("  cause: %s\n", reason);
	} else {
		print("group %u: %s: %s, after %s\n", state->id,
		      name_outcome(outcome->outcome), outcome->reason,
		      print_duration(text, health->total));
	}
	if (!print_json)
		warnings_print_causes(&view->warnings);
	if (!print_json && degraded)
		status_print_redundancy(view);
	if (well)
		return EXIT_FINE;
	return outcome->no_quorum ? EXIT_NO_QUORUM : EXIT_ERROR;
}

/* Measure the way to the kernel and back: the shortest of three tries. */
static int measure_netlink(struct kernel *kernel, uint32_t group,
			   struct health *health)
{
	uint64_t began, took;
	int i;

	for (i = 0; i < 3; i++) {
		began = clock_ns(CLOCK_MONOTONIC);
		if (view_get(kernel, group, &health->view.state))
			return -1;
		took = clock_ns(CLOCK_MONOTONIC) - began;
		if (!health->netlink.known || took < health->netlink.value)
			health->netlink = (struct maybe){ true, took };
	}
	return 0;
}

/* That the member is mute is a result, too. Returns 0, or -1. */
static int mute(struct kernel *kernel, struct health *health)
{
	struct outcome *outcome = &health->outcome;
	const struct failure failure = *kernel_failure(kernel);

	if (failure.error != EUNATCH ||
	    view_get(kernel, health->view.state.id, &health->view.state))
		return -1;
	outcome->outcome = PAXOS_NL_OUTCOME_NOT_CHOSEN;
	if (!*view_reason(&health->view.state, outcome->reason))
		snprintf(outcome->reason, sizeof(outcome->reason), "%s",
			 failure.sentence);
	return 0;
}

static int examine(struct kernel *kernel, uint32_t group, uint32_t timeout,
		   struct health *health)
{
	uint64_t began;
	int refused;

	if (measure_netlink(kernel, group, health))
		return -1;
	began = clock_ns(CLOCK_MONOTONIC);
	refused = propose_in_time(kernel, group, timeout, NULL, 0,
				  &health->outcome);
	health->total = clock_ns(CLOCK_MONOTONIC) - began;
	/* The agent comes first: if writing the no-op has ended it, the kernel then says why. */
	warnings_get(group, timeout, &health->view.warnings);
	return refused ? mute(kernel, health) : view_get(kernel, group, &health->view.state);
}

int run_health(const struct arguments *arguments)
{
	struct health health = { 0 };
	struct kernel *kernel;
	uint32_t group = 0, timeout;
	int result;

	if (argument(arguments, "bundle"))
		return bundle_write(arguments, argument(arguments, "bundle"));
	if (argument_timeout(arguments, &timeout))
		return EXIT_ERROR;
	kernel = view_open(arguments, &group);
	if (!kernel)
		return EXIT_ERROR;
	if (examine(kernel, group, timeout, &health))
		result = view_complain(arguments, kernel, group);
	else
		result = health_print(&health);
	kernel_close(kernel);
	return result;
}
