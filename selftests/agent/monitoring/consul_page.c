// SPDX-License-Identifier: GPL-2.0
/* Print the metrics of a paxos-consul that has TLS. */
#include <stdio.h>
#include "gateway/consul/options.h"
#include "gateway/metrics.h"
#include "gateway/net/wire.h"
#include "gateway/store/group.h"

int main(void)
{
	static struct wire wire = {
		.counters = { .tls_expires = 1, .store_quota = 1, .store_measured = 1 },
	};

	/* For those that only a client has. */
	options.n_servers = 1;
	metrics_fill(stdout, &wire);
	metrics_fill_identity(stdout, &(struct group){ .self = 1 });
	return !!fflush(stdout);
}
