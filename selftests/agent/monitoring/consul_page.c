// SPDX-License-Identifier: GPL-2.0
/* Print the metrics file of a paxos-consul that has TLS. */
#include <stdio.h>
#include "gateway/metrics.h"
#include "gateway/net/wire.h"

int main(void)
{
	static struct wire_counters counters = {
		.tls_expires = 1, .store_quota = 1, .store_measured = 1,
	};

	metrics_fill(stdout, &counters);
	return !!fflush(stdout);
}
