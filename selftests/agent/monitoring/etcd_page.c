// SPDX-License-Identifier: GPL-2.0
/* Print /metrics of a paxos-etcd whose calls have ended in every way. */
#include <stdio.h>
#include "gateway/etcd/prometheus.h"
#include "gateway/net/wire.h"

int main(void)
{
	static struct wire wire;
	static struct gateway gateway = { .wire = &wire };
	static const struct group group = { .self = 1, .leader = 1 };
	static const struct probe probe = { .gateway = &gateway, .group = &group };
	unsigned int status;

	for (status = 0; status < WIRE_STATUSES; status++)
		wire.counters.calls[0][status] = 1;
	wire.counters.started[0] = WIRE_STATUSES;
	wire.counters.tls_expires = 1;
	wire.counters.store_quota = 1;
	wire.counters.store_measured = 1;
	prometheus_fill(stdout, &probe, 1);
	return !!fflush(stdout);
}
