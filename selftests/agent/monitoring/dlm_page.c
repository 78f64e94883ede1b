// SPDX-License-Identifier: GPL-2.0
/* Print the metrics of a paxos-dlm that has one lockspace. */
#include <stdio.h>
#include "dlm/status.h"

int main(void)
{
	const struct control_lockspace lockspace = { .name = "data" };
	const struct control_dlm dlm = { .n = 1 };
	size_t size;
	const char *page = status_page(&dlm, &lockspace, 1, &size);

	return !page || fputs(page, stdout) < 0;
}
