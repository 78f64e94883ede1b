// SPDX-License-Identifier: GPL-2.0
/* Print the metrics of a paxos-zookeeper that has TLS and has counted its nodes. */
#include <stdio.h>
#include "gateway/metrics.h"
#include "gateway/net/wire.h"
#include "gateway/store/group.h"
#include "gateway/zookeeper/stats.h"

int main(void)
{
	static struct wire wire = {
		.counters = { .tls_expires = 1, .store_quota = 1, .store_measured = 1 },
	};

	stats.nodes = 4;
	metrics_fill(stdout, &wire);
	metrics_fill_identity(stdout, &(struct group){ .self = 1 });
	return !!fflush(stdout);
}
