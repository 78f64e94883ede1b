// SPDX-License-Identifier: GPL-2.0
#include "api.h"
#include "gateway/etcd/grpc/fields.h"

static const char *const alarm_action[] = {
	"GET", "ACTIVATE", "DEACTIVATE", NULL
};

static const char *const alarm_type[] = {
	"NONE", "NOSPACE", "CORRUPT", NULL
};

static const char *const compare_result[] = {
	"EQUAL", "GREATER", "LESS", "NOT_EQUAL", NULL
};

static const char *const compare_target[] = {
	"VERSION", "CREATE", "MOD", "VALUE", "LEASE", NULL
};

static const char *const event_type[] = {
	"PUT", "DELETE", NULL
};

static const char *const filter_type[] = {
	"NOPUT", "NODELETE", NULL
};

static const char *const health_status[] = {
	"UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN", NULL
};

static const char *const sort_order[] = {
	"NONE", "ASCEND", "DESCEND", NULL
};

static const char *const sort_target[] = {
	"KEY", "VERSION", "CREATE", "MOD", "VALUE", NULL
};

static const struct field key_value_fields[] = {
	ONE(api_key_value, key, "key", 1, BYTES),
	ONE(api_key_value, create_revision, "create_revision", 2, INT64),
	ONE(api_key_value, mod_revision, "mod_revision", 3, INT64),
	ONE(api_key_value, version, "version", 4, INT64),
	ONE(api_key_value, value, "value", 5, BYTES),
	ONE(api_key_value, lease, "lease", 6, INT64),
};
MESSAGE(api_key_value, key_value_fields);

static const struct field event_fields[] = {
	ENUM(api_event, type, "type", 1, event_type),
	PART(api_event, kv, "kv", 2, api_key_value),
	PART(api_event, prev_kv, "prev_kv", 3, api_key_value),
};
MESSAGE(api_event, event_fields);

static const struct field response_header_fields[] = {
	ONE(api_response_header, cluster_id, "cluster_id", 1, UINT64),
	ONE(api_response_header, member_id, "member_id", 2, UINT64),
	ONE(api_response_header, revision, "revision", 3, INT64),
	ONE(api_response_header, raft_term, "raft_term", 4, UINT64),
};
MESSAGE(api_response_header, response_header_fields);

static const struct field empty_response_fields[] = {
	PART(api_empty_response, header, "header", 1, api_response_header),
};
MESSAGE(api_empty_response, empty_response_fields);

static const struct field range_request_fields[] = {
	ONE(api_range_request, key, "key", 1, BYTES),
	ONE(api_range_request, range_end, "range_end", 2, BYTES),
	ONE(api_range_request, limit, "limit", 3, INT64),
	ONE(api_range_request, revision, "revision", 4, INT64),
	ENUM(api_range_request, sort_order, "sort_order", 5, sort_order),
	ENUM(api_range_request, sort_target, "sort_target", 6, sort_target),
	ONE(api_range_request, serializable, "serializable", 7, BOOL),
	ONE(api_range_request, keys_only, "keys_only", 8, BOOL),
	ONE(api_range_request, count_only, "count_only", 9, BOOL),
	ONE(api_range_request, min_mod_revision, "min_mod_revision", 10, INT64),
	ONE(api_range_request, max_mod_revision, "max_mod_revision", 11, INT64),
	ONE(api_range_request, min_create_revision, "min_create_revision", 12, INT64),
	ONE(api_range_request, max_create_revision, "max_create_revision", 13, INT64),
};
MESSAGE(api_range_request, range_request_fields);

static const struct field range_response_fields[] = {
	PART(api_range_response, header, "header", 1, api_response_header),
	PARTS(api_range_response, kvs, "kvs", 2, api_key_value),
	ONE(api_range_response, more, "more", 3, BOOL),
	ONE(api_range_response, count, "count", 4, INT64),
};
MESSAGE(api_range_response, range_response_fields);

static const struct field put_request_fields[] = {
	ONE(api_put_request, key, "key", 1, BYTES),
	ONE(api_put_request, value, "value", 2, BYTES),
	ONE(api_put_request, lease, "lease", 3, INT64),
	ONE(api_put_request, prev_kv, "prev_kv", 4, BOOL),
	ONE(api_put_request, ignore_value, "ignore_value", 5, BOOL),
	ONE(api_put_request, ignore_lease, "ignore_lease", 6, BOOL),
};
MESSAGE(api_put_request, put_request_fields);

static const struct field put_response_fields[] = {
	PART(api_put_response, header, "header", 1, api_response_header),
	PART(api_put_response, prev_kv, "prev_kv", 2, api_key_value),
};
MESSAGE(api_put_response, put_response_fields);

static const struct field delete_range_request_fields[] = {
	ONE(api_delete_range_request, key, "key", 1, BYTES),
	ONE(api_delete_range_request, range_end, "range_end", 2, BYTES),
	ONE(api_delete_range_request, prev_kv, "prev_kv", 3, BOOL),
};
MESSAGE(api_delete_range_request, delete_range_request_fields);

static const struct field delete_range_response_fields[] = {
	PART(api_delete_range_response, header, "header", 1, api_response_header),
	ONE(api_delete_range_response, deleted, "deleted", 2, INT64),
	PARTS(api_delete_range_response, prev_kvs, "prev_kvs", 3, api_key_value),
};
MESSAGE(api_delete_range_response, delete_range_response_fields);

static const struct field request_op_fields[] = {
	PART(api_request_op, request_range, "request_range", 1, api_range_request),
	PART(api_request_op, request_put, "request_put", 2, api_put_request),
	PART(api_request_op, request_delete_range, "request_delete_range", 3, api_delete_range_request),
	PART(api_request_op, request_txn, "request_txn", 4, api_txn_request),
};
MESSAGE(api_request_op, request_op_fields, .choice = true);

static const struct field response_op_fields[] = {
	PART(api_response_op, response_range, "response_range", 1, api_range_response),
	PART(api_response_op, response_put, "response_put", 2, api_put_response),
	PART(api_response_op, response_delete_range, "response_delete_range", 3, api_delete_range_response),
	PART(api_response_op, response_txn, "response_txn", 4, api_txn_response),
};
MESSAGE(api_response_op, response_op_fields, .choice = true);

static const struct field compare_fields[] = {
	ENUM(api_compare, result, "result", 1, compare_result),
	ENUM(api_compare, target, "target", 2, compare_target),
	ONE(api_compare, key, "key", 3, BYTES),
	ONE(api_compare, version, "version", 4, INT64),
	ONE(api_compare, create_revision, "create_revision", 5, INT64),
	ONE(api_compare, mod_revision, "mod_revision", 6, INT64),
	ONE(api_compare, value, "value", 7, BYTES),
	ONE(api_compare, lease, "lease", 8, INT64),
	ONE(api_compare, range_end, "range_end", 64, BYTES),
};
MESSAGE(api_compare, compare_fields);

static const struct field txn_request_fields[] = {
	PARTS(api_txn_request, compare, "compare", 1, api_compare),
	PARTS(api_txn_request, success, "success", 2, api_request_op),
	PARTS(api_txn_request, failure, "failure", 3, api_request_op),
};
MESSAGE(api_txn_request, txn_request_fields);

static const struct field txn_response_fields[] = {
	PART(api_txn_response, header, "header", 1, api_response_header),
	ONE(api_txn_response, succeeded, "succeeded", 2, BOOL),
	PARTS(api_txn_response, responses, "responses", 3, api_response_op),
};
MESSAGE(api_txn_response, txn_response_fields);

static const struct field compaction_request_fields[] = {
	ONE(api_compaction_request, revision, "revision", 1, INT64),
	ONE(api_compaction_request, physical, "physical", 2, BOOL),
};
MESSAGE(api_compaction_request, compaction_request_fields);

const struct message api_hash_request = { .size = sizeof(struct api_hash_request) };

static const struct field hash_kv_request_fields[] = {
	ONE(api_hash_kv_request, revision, "revision", 1, INT64),
};
MESSAGE(api_hash_kv_request, hash_kv_request_fields);

static const struct field hash_kv_response_fields[] = {
	PART(api_hash_kv_response, header, "header", 1, api_response_header),
	ONE(api_hash_kv_response, hash, "hash", 2, UINT32),
	ONE(api_hash_kv_response, compact_revision, "compact_revision", 3, INT64),
	ONE(api_hash_kv_response, hash_revision, "hash_revision", 4, INT64),
};
MESSAGE(api_hash_kv_response, hash_kv_response_fields);

static const struct field hash_response_fields[] = {
	PART(api_hash_response, header, "header", 1, api_response_header),
	ONE(api_hash_response, hash, "hash", 2, UINT32),
};
MESSAGE(api_hash_response, hash_response_fields);

static const struct field watch_request_fields[] = {
	PART(api_watch_request, create_request, "create_request", 1, api_watch_create_request),
	PART(api_watch_request, cancel_request, "cancel_request", 2, api_watch_cancel_request),
	PART(api_watch_request, progress_request, "progress_request", 3, api_watch_progress_request),
};
MESSAGE(api_watch_request, watch_request_fields, .choice = true);

static const struct field watch_create_request_fields[] = {
	ONE(api_watch_create_request, key, "key", 1, BYTES),
	ONE(api_watch_create_request, range_end, "range_end", 2, BYTES),
	ONE(api_watch_create_request, start_revision, "start_revision", 3, INT64),
	ONE(api_watch_create_request, progress_notify, "progress_notify", 4, BOOL),
	ENUMS(api_watch_create_request, filters, "filters", 5, filter_type),
	ONE(api_watch_create_request, prev_kv, "prev_kv", 6, BOOL),
	ONE(api_watch_create_request, watch_id, "watch_id", 7, INT64),
	ONE(api_watch_create_request, fragment, "fragment", 8, BOOL),
};
MESSAGE(api_watch_create_request, watch_create_request_fields);

static const struct field watch_cancel_request_fields[] = {
	ONE(api_watch_cancel_request, watch_id, "watch_id", 1, INT64),
};
MESSAGE(api_watch_cancel_request, watch_cancel_request_fields);

const struct message api_watch_progress_request = { .size = sizeof(struct api_watch_progress_request) };

static const struct field watch_response_fields[] = {
	PART(api_watch_response, header, "header", 1, api_response_header),
	ONE(api_watch_response, watch_id, "watch_id", 2, INT64),
	ONE(api_watch_response, created, "created", 3, BOOL),
	ONE(api_watch_response, canceled, "canceled", 4, BOOL),
	ONE(api_watch_response, compact_revision, "compact_revision", 5, INT64),
	ONE(api_watch_response, cancel_reason, "cancel_reason", 6, STRING),
	ONE(api_watch_response, fragment, "fragment", 7, BOOL),
	PARTS(api_watch_response, events, "events", 11, api_event),
};
MESSAGE(api_watch_response, watch_response_fields);

static const struct field lease_grant_request_fields[] = {
	ONE(api_lease_grant_request, ttl, "TTL", 1, INT64),
	ONE(api_lease_grant_request, id, "ID", 2, INT64),
};
MESSAGE(api_lease_grant_request, lease_grant_request_fields);

static const struct field lease_grant_response_fields[] = {
	PART(api_lease_grant_response, header, "header", 1, api_response_header),
	ONE(api_lease_grant_response, id, "ID", 2, INT64),
	ONE(api_lease_grant_response, ttl, "TTL", 3, INT64),
	ONE(api_lease_grant_response, error, "error", 4, STRING),
};
MESSAGE(api_lease_grant_response, lease_grant_response_fields);

static const struct field lease_revoke_request_fields[] = {
	ONE(api_lease_revoke_request, id, "ID", 1, INT64),
};
MESSAGE(api_lease_revoke_request, lease_revoke_request_fields);

static const struct field lease_keep_alive_request_fields[] = {
	ONE(api_lease_keep_alive_request, id, "ID", 1, INT64),
};
MESSAGE(api_lease_keep_alive_request, lease_keep_alive_request_fields);

static const struct field lease_keep_alive_response_fields[] = {
	PART(api_lease_keep_alive_response, header, "header", 1, api_response_header),
	ONE(api_lease_keep_alive_response, id, "ID", 2, INT64),
	ONE(api_lease_keep_alive_response, ttl, "TTL", 3, INT64),
};
MESSAGE(api_lease_keep_alive_response, lease_keep_alive_response_fields);

static const struct field lease_time_to_live_request_fields[] = {
	ONE(api_lease_time_to_live_request, id, "ID", 1, INT64),
	ONE(api_lease_time_to_live_request, keys, "keys", 2, BOOL),
};
MESSAGE(api_lease_time_to_live_request, lease_time_to_live_request_fields);

static const struct field lease_time_to_live_response_fields[] = {
	PART(api_lease_time_to_live_response, header, "header", 1, api_response_header),
	ONE(api_lease_time_to_live_response, id, "ID", 2, INT64),
	ONE(api_lease_time_to_live_response, ttl, "TTL", 3, INT64),
	ONE(api_lease_time_to_live_response, granted_ttl, "grantedTTL", 4, INT64),
	MANY(api_lease_time_to_live_response, keys, "keys", 5, BYTES),
};
MESSAGE(api_lease_time_to_live_response, lease_time_to_live_response_fields);

const struct message api_lease_leases_request = { .size = sizeof(struct api_lease_leases_request) };

static const struct field lease_status_fields[] = {
	ONE(api_lease_status, id, "ID", 1, INT64),
};
MESSAGE(api_lease_status, lease_status_fields);

static const struct field lease_leases_response_fields[] = {
	PART(api_lease_leases_response, header, "header", 1, api_response_header),
	PARTS(api_lease_leases_response, leases, "leases", 2, api_lease_status),
};
MESSAGE(api_lease_leases_response, lease_leases_response_fields);

static const struct field member_fields[] = {
	ONE(api_member, id, "ID", 1, UINT64),
	ONE(api_member, name, "name", 2, STRING),
	MANY(api_member, peer_urls, "peerURLs", 3, STRING),
	MANY(api_member, client_urls, "clientURLs", 4, STRING),
	ONE(api_member, is_learner, "isLearner", 5, BOOL),
};
MESSAGE(api_member, member_fields);

static const struct field member_list_request_fields[] = {
	ONE(api_member_list_request, linearizable, "linearizable", 1, BOOL),
};
MESSAGE(api_member_list_request, member_list_request_fields);

static const struct field member_list_response_fields[] = {
	PART(api_member_list_response, header, "header", 1, api_response_header),
	PARTS(api_member_list_response, members, "members", 2, api_member),
};
MESSAGE(api_member_list_response, member_list_response_fields);

static const struct field alarm_request_fields[] = {
	ENUM(api_alarm_request, action, "action", 1, alarm_action),
	ONE(api_alarm_request, member_id, "memberID", 2, UINT64),
	ENUM(api_alarm_request, alarm, "alarm", 3, alarm_type),
};
MESSAGE(api_alarm_request, alarm_request_fields);

static const struct field alarm_member_fields[] = {
	ONE(api_alarm_member, member_id, "memberID", 1, UINT64),
	ENUM(api_alarm_member, alarm, "alarm", 2, alarm_type),
};
MESSAGE(api_alarm_member, alarm_member_fields);

static const struct field alarm_response_fields[] = {
	PART(api_alarm_response, header, "header", 1, api_response_header),
	PARTS(api_alarm_response, alarms, "alarms", 2, api_alarm_member),
};
MESSAGE(api_alarm_response, alarm_response_fields);

static const struct field health_request_fields[] = {
	ONE(api_health_request, service, "service", 1, STRING),
};
MESSAGE(api_health_request, health_request_fields);

static const struct field health_response_fields[] = {
	ENUM(api_health_response, status, "status", 1, health_status),
};
MESSAGE(api_health_response, health_response_fields);

const struct message api_status_request = { .size = sizeof(struct api_status_request) };

static const struct field downgrade_info_fields[] = {
	ONE(api_downgrade_info, enabled, "enabled", 1, BOOL),
	ONE(api_downgrade_info, target_version, "targetVersion", 2, STRING),
};
MESSAGE(api_downgrade_info, downgrade_info_fields);

static const struct field status_response_fields[] = {
	PART(api_status_response, header, "header", 1, api_response_header),
	ONE(api_status_response, version, "version", 2, STRING),
	ONE(api_status_response, db_size, "dbSize", 3, INT64),
	ONE(api_status_response, leader, "leader", 4, UINT64),
	ONE(api_status_response, raft_index, "raftIndex", 5, UINT64),
	ONE(api_status_response, raft_term, "raftTerm", 6, UINT64),
	ONE(api_status_response, raft_applied_index, "raftAppliedIndex", 7, UINT64),
	MANY(api_status_response, errors, "errors", 8, STRING),
	ONE(api_status_response, db_size_in_use, "dbSizeInUse", 9, INT64),
	ONE(api_status_response, is_learner, "isLearner", 10, BOOL),
	ONE(api_status_response, storage_version, "storageVersion", 11, STRING),
	ONE(api_status_response, db_size_quota, "dbSizeQuota", 12, INT64),
	PART(api_status_response, downgrade_info, "downgradeInfo", 13, api_downgrade_info),
};
MESSAGE(api_status_response, status_response_fields);

static const struct field lock_request_fields[] = {
	ONE(api_lock_request, name, "name", 1, BYTES),
	ONE(api_lock_request, lease, "lease", 2, INT64),
};
MESSAGE(api_lock_request, lock_request_fields);

static const struct field lock_response_fields[] = {
	PART(api_lock_response, header, "header", 1, api_response_header),
	ONE(api_lock_response, key, "key", 2, BYTES),
};
MESSAGE(api_lock_response, lock_response_fields);

static const struct field unlock_request_fields[] = {
	ONE(api_unlock_request, key, "key", 1, BYTES),
};
MESSAGE(api_unlock_request, unlock_request_fields);

static const struct field campaign_request_fields[] = {
	ONE(api_campaign_request, name, "name", 1, BYTES),
	ONE(api_campaign_request, lease, "lease", 2, INT64),
	ONE(api_campaign_request, value, "value", 3, BYTES),
};
MESSAGE(api_campaign_request, campaign_request_fields);

static const struct field campaign_response_fields[] = {
	PART(api_campaign_response, header, "header", 1, api_response_header),
	PART(api_campaign_response, leader, "leader", 2, api_leader_key),
};
MESSAGE(api_campaign_response, campaign_response_fields);

static const struct field leader_key_fields[] = {
	ONE(api_leader_key, name, "name", 1, BYTES),
	ONE(api_leader_key, key, "key", 2, BYTES),
	ONE(api_leader_key, rev, "rev", 3, INT64),
	ONE(api_leader_key, lease, "lease", 4, INT64),
};
MESSAGE(api_leader_key, leader_key_fields);

static const struct field leader_request_fields[] = {
	ONE(api_leader_request, name, "name", 1, BYTES),
};
MESSAGE(api_leader_request, leader_request_fields);

static const struct field leader_response_fields[] = {
	PART(api_leader_response, header, "header", 1, api_response_header),
	PART(api_leader_response, kv, "kv", 2, api_key_value),
};
MESSAGE(api_leader_response, leader_response_fields);

static const struct field resign_request_fields[] = {
	PART(api_resign_request, leader, "leader", 1, api_leader_key),
};
MESSAGE(api_resign_request, resign_request_fields);

static const struct field proclaim_request_fields[] = {
	PART(api_proclaim_request, leader, "leader", 1, api_leader_key),
	ONE(api_proclaim_request, value, "value", 2, BYTES),
};
MESSAGE(api_proclaim_request, proclaim_request_fields);
