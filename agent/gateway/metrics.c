// SPDX-License-Identifier: GPL-2.0
/* The page for Prometheus. No sockets, no files. */

#include <string.h>
#include <time.h>
#include "base/metrics.h"
#include "dialect.h"
#include "gateway/net/probation.h"
#include "gateway/net/wire.h"
#include "gateway/store/group.h"
#include "metrics.h"
#include "refusal.h"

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

void metrics_calls(struct metrics_page *page, const struct wire_counters *counters)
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

static void add_refusals(struct metrics_page *page)
{
	enum limit limit;

	metrics_family(page, "refusals_total", "counter",
		       "Requests and connections that were refused at a limit.");
	for (limit = 0; limit < LIMITS; limit++) {
		metrics_label(page, "limit", "%s", refusal_name(limit));
		metrics_integer(page, refusal_count(limit));
	}
}

/* With a negative @used, only if the limit has a gauge. */
static void add_limit(struct metrics_page *page, enum limit limit, double used)
{
	used = refusal_used(limit, used);
	if (used < 0)
		return;
	metrics_label(page, "limit", "%s", refusal_name(limit));
	metrics_number(page, used);
}

static void add_limits(struct metrics_page *page, const struct wire *wire)
{
	const struct wire_counters *counters = &wire->counters;

	metrics_family(page, "limit_used_ratio", "gauge",
		       "How much of a limit is used. Refusals begin at 1.");
	add_limit(page, LIMIT_CONNECTIONS,
		  (double)read_counter(&counters->connections) / (counters->connections_limit ?: 1));
	add_limit(page, LIMIT_REQUEST_MEMORY, arena_budget_used());
	add_limit(page, LIMIT_HANDSHAKES,
		  (double)__atomic_load_n(&wire->n_probation, __ATOMIC_RELAXED) / PROBATION_CONNECTIONS);
	add_limit(page, LIMIT_UNREAD,
		  (double)__atomic_load_n(&wire->waiting, __ATOMIC_RELAXED) / WIRE_FULL);
	add_limit(page, LIMIT_JOBS, 0);
	add_limit(page, LIMIT_STORE_SIZE, -1);
	if (counters->store_quota && __atomic_load_n(&counters->store_measured, __ATOMIC_ACQUIRE))
		add_limit(page, LIMIT_QUOTA,
			  (double)read_counter(&counters->store_used) / counters->store_quota);
}

static void add_writes(struct metrics_page *page, const struct wire_counters *counters)
{
	metrics_family(page, "write_seconds", "histogram",
		       "Time that the store took for a transaction, a compaction, or to grant or revoke a lease.");
	metrics_histogram(page, &counters->writes);
	metrics_single(page, "writes_failed_total", "counter",
		       "Writes that were not committed in time, or whose outcome is unknown.",
		       read_counter(&counters->writes_failed));
}

static void add_usage(struct metrics_page *page, struct wire_counters *counters)
{
	__atomic_store_n(&counters->scraped, 1, __ATOMIC_RELAXED);
	if (__atomic_load_n(&counters->store_measured, __ATOMIC_ACQUIRE))
		metrics_single(page, "store_used_bytes", "gauge",
			       "What the keys below Prefix take, without history.",
			       read_counter(&counters->store_used));
	if (counters->store_quota)
		metrics_single(page, "store_quota_bytes", "gauge", "Quota, if it is set.",
			       counters->store_quota);
}

static void add_tls(struct metrics_page *page, const struct wire_counters *counters)
{
	const uint64_t expires = read_counter(&counters->tls_expires);

	if (!expires)
		return;
	metrics_single(page, "tls_certificate_expiry_timestamp_seconds", "gauge",
		       "When the server certificate in use expires.", expires);
	metrics_single(page, "tls_handshake_failures_total", "counter",
		       "TLS handshakes that failed or timed out.",
		       read_counter(&counters->tls_failures));
	metrics_single(page, "tls_reload_failed", "gauge",
		       "1 if the TLS files cannot be loaded, so older ones are in use.",
		       read_counter(&counters->tls_reload_failed));
}

bool metrics_fill(FILE *out, void *context)
{
	struct wire *wire = context;
	struct wire_counters *counters = &wire->counters;
	char prefix[32];
	struct metrics_page page = { .out = out, .prefix = prefix };

	snprintf(prefix, sizeof(prefix), "paxos_%s_", dialect.name);
	metrics_single(&page, "connections", "gauge", "Clients that are connected.",
		       read_counter(&counters->connections));
	metrics_single(&page, "connections_total", "counter", "Clients that have connected.",
		       read_counter(&counters->accepted));
	metrics_single(&page, "connections_evicted_total", "counter",
		       "Unauthenticated connections that were closed to make room.",
		       read_counter(&counters->evicted));
	metrics_single(&page, "received_bytes_total", "counter", "Bytes that came from clients.",
		       read_counter(&counters->received));
	metrics_single(&page, "sent_bytes_total", "counter", "Bytes that went to clients.",
		       read_counter(&counters->sent));
	dialect.metrics(&page, counters);
	add_refusals(&page);
	add_limits(&page, wire);
	add_writes(&page, counters);
	add_usage(&page, counters);
	add_tls(&page, counters);
	metrics_single(&page, "store_narrowed", "gauge",
		       "1 if the kernel confines the gateway to its own keys.", 1);
	metrics_single(&page, "runs_as_root", "gauge",
		       "1 if the gateway could not leave root, and handles clients as that user.",
		       counters->runs_as_root);
	/* A gateway that is killed leaves its last page behind. */
	metrics_single(&page, "written_timestamp_seconds", "gauge",
		       "When the gateway wrote this page.", time(NULL));
	return true;
}

void metrics_fill_identity(FILE *out, const struct group *group)
{
	char prefix[32];
	struct metrics_page page = { .out = out, .prefix = prefix };

	snprintf(prefix, sizeof(prefix), "paxos_%s_", dialect.name);
	metrics_identity(&page, group->cluster.bytes, group->self);
}

uint64_t metrics_running(const struct wire_counters *counters,
			 const struct method *method)
{
	unsigned int status;
	uint64_t n;

	if (!method || method - methods >= WIRE_METHODS)
		return 0;
	n = counters->started[method - methods];
	for (status = 0; status < WIRE_STATUSES; status++)
		n -= counters->calls[method - methods][status];
	return n;
}

static void label_method(struct metrics_page *page, const struct method *method)
{
	static const char *const types[2][2] = {
		{ "unary", "server_stream" }, { "client_stream", "bidi_stream" },
	};
	const char *service = method->path + 1, *slash = strchr(service, '/');

	metrics_label(page, "grpc_method", "%s", slash + 1);
	metrics_label(page, "grpc_service", "%.*s", (int)(slash - service), service);
	metrics_label(page, "grpc_type", "%s",
		      types[method->many_requests][method->many_responses]);
}

/* As go-grpc-prometheus names them. */
void metrics_fill_grpc(FILE *out, const struct wire_counters *counters)
{
	struct metrics_page page = { .out = out, .prefix = "grpc_server_" };
	unsigned int i, status;

	metrics_family(&page, "started_total", "counter", "Calls that have begun.");
	for (i = 0; i < WIRE_METHODS && methods[i].path; i++) {
		label_method(&page, &methods[i]);
		metrics_integer(&page, counters->started[i]);
	}
	metrics_family(&page, "handled_total", "counter", "Calls that have ended.");
	for (i = 0; i < WIRE_METHODS && methods[i].path; i++)
		for (status = 0; status < WIRE_STATUSES; status++) {
			/* With no failure listed, a graph of failures would be empty, not 0. */
			if (!counters->calls[i][status] && status && status != GRPC_UNAVAILABLE)
				continue;
			metrics_label(&page, "grpc_code", "%s", statuses[status]);
			label_method(&page, &methods[i]);
			metrics_integer(&page, counters->calls[i][status]);
		}
	metrics_family(&page, "handling_seconds", "histogram",
		       "Duration of calls, for the methods that have been called.");
	for (i = 0; i < WIRE_METHODS && methods[i].path; i++) {
		if (!counters->started[i])
			continue;
		label_method(&page, &methods[i]);
		metrics_histogram(&page, &counters->handling[i]);
	}
}
