// SPDX-License-Identifier: GPL-2.0
/* Print the metrics of a paxos-dlm that has one lockspace. */
#include <stdio.h>
#include "dlm/status.h"

int main(void)
{
	const struct control_lockspace lockspace = { .name = "data" };
	const struct control_dlm dlm = { .n = 1 };

	status_page(stdout, &dlm, &lockspace, 1);
	return !!fflush(stdout);
}
