// SPDX-License-Identifier: GPL-2.0
/*
 * Our own metrics, and those of etcd's that mean the same here. Gauges that etcd names
 * "_total" are untyped, because promtool rejects such a gauge.
 */
#include "api.h"
#include "base/metrics.h"
#include "gateway/metrics.h"
#include "gateway/net/carrier.h"
#include "prometheus.h"

static void add_constant(struct metrics_page *page, const char *name, const char *help,
			 const char *label, const char *value)
{
	metrics_family(page, name, "gauge", help);
	metrics_label(page, label, "%s", value);
	metrics_integer(page, 1);
}

static void add_member(struct metrics_page *page, const struct group *group,
		       uint64_t leader_changes)
{
	char id[8];

	snprintf(id, sizeof(id), "%x", group->self);
	add_constant(page, "server_id", "This member's id, in hexadecimal.",
		     "server_id", id);
	add_constant(page, "server_version", "The etcd release whose API is served.",
		     "server_version", API_VERSION);
	add_constant(page, "cluster_version", "The API's major and minor version.",
		     "cluster_version", API_SERIES);
	metrics_single(page, "server_has_leader", "gauge",
		       "1 if this member knows a leader.", !!group->leader);
	metrics_single(page, "server_is_leader", "gauge", "1 if this member leads.",
		       group->leader && group->leader == group->self);
	metrics_single(page, "server_is_learner", "gauge",
		       "1 if this member is a learner.", group->learners[group->self]);
	metrics_single(page, "server_leader_changes_seen_total", "counter",
		       "Leaders seen since the first scrape, sampled every second.",
		       leader_changes);
}

/* Alerts divide the size by the quota, so these describe the limit that is closer. */
static void add_size(struct metrics_page *page, const struct probe *probe)
{
	const struct wire_counters *counters = &probe->gateway->wire->counters;
	const uint64_t own = counters->store_used, quota = counters->store_quota;
	const bool closer = quota && (double)own * probe->limit > (double)probe->in_use * quota;

	metrics_single(page, "server_quota_backend_bytes", "gauge",
		       "The limit of the store; or Quota, if a larger share of that is used.",
		       closer ? quota : probe->limit);
	metrics_single(page, "mvcc_db_total_size_in_bytes", "gauge",
		       "Size of the store, with its history; or what counts against Quota, if that is the limit shown.",
		       closer ? own : probe->used);
	metrics_single(page, "mvcc_db_total_size_in_use_in_bytes", "gauge",
		       "The same, without history that is dropped when space runs short.",
		       closer ? own : probe->in_use);
}

static void add_store(struct metrics_page *page, const struct probe *probe)
{
	const uint64_t commit = probe->group->commit;

	/* The group may have been read earlier, and what is applied was chosen. */
	metrics_single(page, "server_proposals_committed_total", "untyped",
		       "The last slot that this member knows to be chosen.",
		       commit > probe->slot ? commit : probe->slot);
	metrics_single(page, "server_proposals_applied_total", "untyped",
		       "The last slot that this member has applied.", probe->slot);
	add_size(page, probe);
	metrics_single(page, "debugging_mvcc_current_revision", "gauge",
		       "The revision of the store on this member.", probe->revision);
	metrics_single(page, "debugging_mvcc_compact_revision", "gauge",
		       "The revision of the last compaction.", probe->compacted);
}

static void add_clients(struct metrics_page *page, const struct wire_counters *counters)
{
	static const char path[] = "/etcdserverpb.Watch/Watch";
	const struct method *watch = call_method((struct bytes){
		(const uint8_t *)path, sizeof(path) - 1,
	});

	metrics_single(page, "server_proposals_failed_total", "counter",
		       "The same as paxos_etcd_writes_failed_total.", counters->writes_failed);
	metrics_single(page, "mvcc_put_total", "counter",
		       "Puts through this gateway, also in transactions.", counters->puts);
	metrics_single(page, "mvcc_delete_total", "counter",
		       "Deletes through this gateway, also in transactions.",
		       counters->deletes);
	metrics_single(page, "debugging_mvcc_watch_stream_total", "untyped",
		       "Open watch streams.", metrics_running(counters, watch));
	metrics_single(page, "debugging_mvcc_watcher_total", "untyped",
		       "Watches on these streams.", counters->watches);
	metrics_single(page, "network_client_grpc_received_bytes_total", "counter",
		       "Bytes received from clients, in any protocol.", counters->received);
	metrics_single(page, "network_client_grpc_sent_bytes_total", "counter",
		       "Bytes sent to clients, in any protocol.", counters->sent);
}

void prometheus_fill(FILE *out, const struct probe *probe, uint64_t leader_changes)
{
	const struct wire_counters *counters = &probe->gateway->wire->counters;
	struct metrics_page page = { .out = out, .prefix = "etcd_" };

	metrics_fill(out, probe->gateway->wire);
	metrics_fill_identity(out, probe->group);
	metrics_fill_grpc(out, counters);
	metrics_fill_process(out);
	add_member(&page, probe->group, leader_changes);
	add_clients(&page, counters);
	if (!probe->state.error)
		add_store(&page, probe);
	if (!probe->local.error)
		metrics_single(&page, "debugging_mvcc_keys_total", "untyped",
			       "Keys that clients can see.", probe->keys);
}
