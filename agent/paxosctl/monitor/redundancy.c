// SPDX-License-Identifier: GPL-2.0
/* What the agent says about further failures: a line of the status, and status --can-stop. */
#include "paxosctl/failover/hosts.h"
#include "status.h"

void status_print_redundancy(const struct group_view *view)
{
	const struct control_health *health = &view->warnings.health;

	if (!view->warnings.judged || health->survives < 0)
		return;
	print("  survives: %d more failure%s", health->survives, health->survives == 1 ? "" : "s");
	if (health->survives < health->should_survive)
		print(", instead of %d", health->should_survive);
	print("\n");
}

/* Why member @id must keep running, or NULL. */
static const char *objection(const struct group_view *view, unsigned int id)
{
	const struct control_health *health = &view->warnings.health;

	if (!view->warnings.judged)
		return "this cannot be judged here. Ask on a member that runs paxosd 1.6 or later";
	for (unsigned int i = 0; i < health->n_members; i++) {
		if (health->members[i].id != id)
			continue;
		/* A rolling reboot that would lose a member should not even begin. */
		if (health->members[i].stoppable)
			return warnings_next_kernel(&view->warnings);
		if (!health->should_survive)
			return "the group needs every voter";
		if (id == view->state.leader && health->survives > 0 && !health->n_faults)
			return "it leads, and no successor is certain: run paxosctl transfer first";
		return health->n_faults ? health->causes[0].text :
					  "too few of the other voters are known to work";
	}
	return "there is no such member";
}

static bool can_stop(const struct group_view *view, unsigned int id)
{
	const char *reason = objection(view, id);

	if (!print_json) {
		print("group %u: member %u %s%s\n", view->state.id, id,
		      reason ? "must not stop: " : "can stop", reason ?: "");
		return !reason;
	}
	json_put_group(view->state.id);
	json_number("member", id);
	json_bool("can_stop", !reason);
	json_maybe_string("reason", reason);
	json_end();
	return !reason;
}

int status_can_stop(const struct arguments *arguments, const struct views *views)
{
	const char *who = argument(arguments, "can-stop");
	int result = EXIT_FINE;
	uint64_t number;
	uint8_t id;

	if (argument(arguments, "check"))
		return wrong(arguments, "--check and --can-stop exclude each other");
	if (!views->n)
		return wrong(arguments, "there is no group in this network namespace: start paxosd");
	if (views->n > 1 && parse_number(who, 1, PAXOS_NL_MEMBERS_MAX, &number))
		return wrong(arguments, "ids differ between groups: choose one with --group");
	for (unsigned int i = 0; i < views->n; i++)
		if (host_find(arguments, views->views[i].state.id, who, 0, &id) ||
		    !can_stop(&views->views[i], id))
			result = EXIT_ERROR;
	return result;
}
