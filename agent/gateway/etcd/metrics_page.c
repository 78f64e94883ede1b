// SPDX-License-Identifier: GPL-2.0
/* The page for Prometheus, in its text format 0.0.4. No sockets, no files. */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include "gateway/call.h"
#include "metrics.h"
#include "gateway/wire.h"

static const char *const statuses[WIRE_STATUSES] = {
	"OK", "Canceled", "Unknown", "InvalidArgument", "DeadlineExceeded", "NotFound",
	"AlreadyExists", "PermissionDenied", "ResourceExhausted", "FailedPrecondition",
	"Aborted", "OutOfRange", "Unimplemented", "Internal", "Unavailable", "DataLoss",
	"Unauthenticated",
};

static const struct {
	const char *name;
	const char *type;
	const char *help;
	size_t offset;
} families[] = {
	{ "connections", "gauge", "Clients that are connected.",
	  offsetof(struct wire_counters, connections) },
	{ "connections_total", "counter", "Clients that have connected.",
	  offsetof(struct wire_counters, accepted) },
	{ "received_bytes_total", "counter", "Bytes that came from clients.",
	  offsetof(struct wire_counters, received) },
	{ "sent_bytes_total", "counter", "Bytes that went to clients.",
	  offsetof(struct wire_counters, sent) },
};

/* The loop counts while this thread reads. */
static uint64_t read_counter(const uint64_t *counter)
{
	return __atomic_load_n(counter, __ATOMIC_RELAXED);
}

static void add_calls(FILE *out, const struct wire_counters *counters)
{
	unsigned int method, status;
	uint64_t n;

	fputs("# HELP paxos_etcd_calls_total Calls that have ended, by gRPC status.\n"
	      "# TYPE paxos_etcd_calls_total counter\n",
	      out);
	for (method = 0; method < WIRE_METHODS && methods[method].path;
	     method++)
		for (status = 0; status < WIRE_STATUSES; status++) {
			n = read_counter(&counters->calls[method][status]);
			if (n || !status)
				fprintf(out,
					"paxos_etcd_calls_total{method=\"%s\",code=\"%s\"} %" PRIu64
					"\n",
					methods[method].path + 1,
					statuses[status], n);
		}
}

char *metrics_page(const struct wire_counters *counters, size_t *size)
{
	char *text = NULL;
	FILE *out = open_memstream(&text, size);
	unsigned int i;

	if (!out)
		return NULL;
	for (i = 0; i < sizeof(families) / sizeof(families[0]); i++)
		fprintf(out,
			"# HELP paxos_etcd_%s %s\n# TYPE paxos_etcd_%s %s\n"
			"paxos_etcd_%s %" PRIu64 "\n",
			families[i].name, families[i].help, families[i].name,
			families[i].type, families[i].name,
			read_counter((const uint64_t *)((const char *)counters +
							families[i].offset)));
	add_calls(out, counters);
	if (fclose(out)) {
		free(text);
		return NULL;
	}
	return text;
}
