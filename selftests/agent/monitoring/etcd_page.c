// SPDX-License-Identifier: GPL-2.0
/* Print the metrics of a paxos-etcd whose calls have ended in every way. */
#include <stdio.h>
#include "gateway/metrics.h"
#include "gateway/wire.h"

int main(void)
{
	static struct wire_counters counters;
	unsigned int status;

	for (status = 0; status < WIRE_STATUSES; status++)
		counters.calls[0][status] = 1;
	metrics_fill(stdout, &counters);
	return !!fflush(stdout);
}
