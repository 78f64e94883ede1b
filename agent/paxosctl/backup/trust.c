// SPDX-License-Identifier: GPL-2.0
/* trust: a person decides whose state is right, where no majority does. */
#include "member/control.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"

int run_trust(const struct arguments *arguments)
{
	struct control_trust answer;
	uint32_t group = 0;

	if (view_ask_agent(arguments, &group, CONTROL_TRUST, &answer, sizeof(answer)))
		return EXIT_ERROR;
	if (answer.refused)
		return wrong(arguments, "only root and the agent's user may do this");
	if (!answer.disputed)
		return wrong(arguments, "no state on this member waits for a decision: see paxosctl status");
	if (print_json) {
		json_put_group(group);
		json_bool("trusted", true);
		json_end();
	} else {
		print("group %u: members whose state differs will reload it from this one\n", group);
	}
	return EXIT_FINE;
}
