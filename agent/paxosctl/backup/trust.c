// SPDX-License-Identifier: GPL-2.0
/* trust: a person decides whose state is right, where no majority does. */
#include "member/control.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"

int run_trust(const struct arguments *arguments)
{
	struct kernel *kernel = view_connect(arguments);
	struct control_trust answer;
	char error[256];
	uint32_t group;
	int result;

	if (!kernel)
		return EXIT_ERROR;
	result = view_choose(arguments, kernel, &group);
	kernel_close(kernel);
	if (result)
		return EXIT_ERROR;
	if (control_ask(group, CONTROL_TRUST, CONTROL_PATIENCE_MS, &answer, sizeof(answer),
			error, sizeof(error)))
		return wrong(arguments, "%s", error);
	if (answer.refused)
		return wrong(arguments, "only root and the agent's user may do this");
	if (!answer.disputed)
		return wrong(arguments, "no state on this member waits for a decision: see paxosctl status");
	if (print_json) {
		json_put_object(NULL);
		json_number("group", group);
		json_bool("trusted", true);
		json_end();
	} else {
		print("group %u: members whose state differs will reload it from this one\n", group);
	}
	return EXIT_FINE;
}
