// SPDX-License-Identifier: GPL-2.0
/* The page for Prometheus. No sockets, no files. */

#include "common/metrics.h"
#include "dialect.h"
#include "metrics.h"
#include "wire.h"

static const char *const statuses[WIRE_STATUSES] = {
	"OK", "Canceled", "Unknown", "InvalidArgument", "DeadlineExceeded", "NotFound",
	"AlreadyExists", "PermissionDenied", "ResourceExhausted", "FailedPrecondition",
	"Aborted", "OutOfRange", "Unimplemented", "Internal", "Unavailable", "DataLoss",
	"Unauthenticated",
};

/* The loop counts while this thread reads. */
static uint64_t read_counter(const uint64_t *counter)
{
	return __atomic_load_n(counter, __ATOMIC_RELAXED);
}

static void add_calls(struct metrics_page *page,
		      const struct wire_counters *counters)
{
	unsigned int method, status;
	uint64_t n;

	metrics_family(page, "calls_total", "counter",
		       "Calls that have ended, by gRPC status.");
	for (method = 0; method < WIRE_METHODS && methods[method].path;
	     method++)
		for (status = 0; status < WIRE_STATUSES; status++) {
			n = read_counter(&counters->calls[method][status]);
			if (!n && status)
				continue;
			metrics_label(page, "method", "%s", methods[method].path + 1);
			metrics_label(page, "code", "%s", statuses[status]);
			metrics_integer(page, n);
		}
}

bool metrics_fill(FILE *out, void *context)
{
	const struct wire_counters *counters = context;
	char prefix[32];
	struct metrics_page page = { .out = out, .prefix = prefix };

	snprintf(prefix, sizeof(prefix), "paxos_%s_", dialect.name);
	metrics_single(&page, "connections", "gauge", "Clients that are connected.",
		       read_counter(&counters->connections));
	metrics_single(&page, "connections_total", "counter", "Clients that have connected.",
		       read_counter(&counters->accepted));
	metrics_single(&page, "received_bytes_total", "counter", "Bytes that came from clients.",
		       read_counter(&counters->received));
	metrics_single(&page, "sent_bytes_total", "counter", "Bytes that went to clients.",
		       read_counter(&counters->sent));
	add_calls(&page, counters);
	return true;
}
