/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_API_H
#define _PAXOS_ETCD_API_H

/*
 * The messages of etcd's API, version 3, as far as it is served. Fields have the
 * names and the meaning that etcd's documentation gives them. Of a "oneof", at most
 * one pointer is set.
 */

#include "gateway/etcd/grpc/message.h"

/*
 * The release of etcd whose API this is. Clients choose features by it, and
 * kubeadm 1.34 refuses anything before 3.5.24.
 */
#define API_SERIES  "3.5"
#define API_VERSION API_SERIES ".30"

enum api_alarm_action {
	API_ALARM_GET = 0,
	API_ALARM_ACTIVATE = 1,
	API_ALARM_DEACTIVATE = 2,
};

enum api_alarm_type {
	API_ALARM_NONE = 0,
	API_ALARM_NOSPACE = 1,
	API_ALARM_CORRUPT = 2,
};

enum api_compare_result {
	API_IS_EQUAL = 0,
	API_IS_GREATER = 1,
	API_IS_LESS = 2,
	API_IS_NOT_EQUAL = 3,
};

enum api_compare_target {
	API_ON_VERSION = 0,
	API_ON_CREATE = 1,
	API_ON_MOD = 2,
	API_ON_VALUE = 3,
	API_ON_LEASE = 4,
};

enum api_event_type {
	API_EVENT_PUT = 0,
	API_EVENT_DELETE = 1,
};

enum api_filter_type {
	API_FILTER_NOPUT = 0,
	API_FILTER_NODELETE = 1,
};

enum api_health_status {
	API_HEALTH_UNKNOWN = 0,
	API_SERVING = 1,
	API_NOT_SERVING = 2,
	API_SERVICE_UNKNOWN = 3,
};

enum api_sort_order {
	API_SORT_NONE = 0,
	API_SORT_ASCEND = 1,
	API_SORT_DESCEND = 2,
};

enum api_sort_target {
	API_BY_KEY = 0,
	API_BY_VERSION = 1,
	API_BY_CREATE = 2,
	API_BY_MOD = 3,
	API_BY_VALUE = 4,
};

struct api_key_value {
	struct bytes key;
	int64_t create_revision;
	int64_t mod_revision;
	int64_t version;
	struct bytes value;
	int64_t lease;
};

struct api_event {
	int32_t type;	/* enum api_event_type */
	struct api_key_value *kv;
	struct api_key_value *prev_kv;
};

struct api_response_header {
	uint64_t cluster_id;
	uint64_t member_id;
	int64_t revision;
	uint64_t raft_term;
};

/* Every response that has only a header, such as those of Compact and LeaseRevoke. */
struct api_empty_response {
	struct api_response_header *header;
};

struct api_range_request {
	struct bytes key;
	struct bytes range_end;
	int64_t limit;
	int64_t revision;
	int32_t sort_order;	/* enum api_sort_order */
	int32_t sort_target;	/* enum api_sort_target */
	bool serializable;
	bool keys_only;
	bool count_only;
	int64_t min_mod_revision;
	int64_t max_mod_revision;
	int64_t min_create_revision;
	int64_t max_create_revision;
};

struct api_range_response {
	struct api_response_header *header;
	struct list kvs;	/* of struct api_key_value */
	bool more;
	int64_t count;
};

struct api_put_request {
	struct bytes key;
	struct bytes value;
	int64_t lease;
	bool prev_kv;
	bool ignore_value;
	bool ignore_lease;
};

struct api_put_response {
	struct api_response_header *header;
	struct api_key_value *prev_kv;
};

struct api_delete_range_request {
	struct bytes key;
	struct bytes range_end;
	bool prev_kv;
};

struct api_delete_range_response {
	struct api_response_header *header;
	int64_t deleted;
	struct list prev_kvs;	/* of struct api_key_value */
};

struct api_request_op {
	struct api_range_request *request_range;
	struct api_put_request *request_put;
	struct api_delete_range_request *request_delete_range;
	struct api_txn_request *request_txn;
};

struct api_response_op {
	struct api_range_response *response_range;
	struct api_put_response *response_put;
	struct api_delete_range_response *response_delete_range;
	struct api_txn_response *response_txn;
};

struct api_compare {
	int32_t result;	/* enum api_compare_result */
	int32_t target;	/* enum api_compare_target */
	struct bytes key;
	int64_t version;
	int64_t create_revision;
	int64_t mod_revision;
	struct bytes value;
	int64_t lease;
	struct bytes range_end;
};

struct api_txn_request {
	struct list compare;	/* of struct api_compare */
	struct list success;	/* of struct api_request_op */
	struct list failure;	/* of struct api_request_op */
};

struct api_txn_response {
	struct api_response_header *header;
	bool succeeded;
	struct list responses;	/* of struct api_response_op */
};

struct api_compaction_request {
	int64_t revision;
	bool physical;
};

struct api_hash_request {
	bool nothing;
};

struct api_hash_kv_request {
	int64_t revision;
};

struct api_hash_kv_response {
	struct api_response_header *header;
	uint32_t hash;
	int64_t compact_revision;
	int64_t hash_revision;
};

struct api_hash_response {
	struct api_response_header *header;
	uint32_t hash;
};

struct api_watch_request {
	struct api_watch_create_request *create_request;
	struct api_watch_cancel_request *cancel_request;
	struct api_watch_progress_request *progress_request;
};

struct api_watch_create_request {
	struct bytes key;
	struct bytes range_end;
	int64_t start_revision;
	bool progress_notify;
	struct list filters;	/* of int32_t */
	bool prev_kv;
	int64_t watch_id;
	bool fragment;
};

struct api_watch_cancel_request {
	int64_t watch_id;
};

struct api_watch_progress_request {
	bool nothing;
};

struct api_watch_response {
	struct api_response_header *header;
	int64_t watch_id;
	bool created;
	bool canceled;
	int64_t compact_revision;
	struct bytes cancel_reason;
	bool fragment;
	struct list events;	/* of struct api_event */
};

struct api_lease_grant_request {
	int64_t ttl;
	int64_t id;
};

struct api_lease_grant_response {
	struct api_response_header *header;
	int64_t id;
	int64_t ttl;
	struct bytes error;
};

struct api_lease_revoke_request {
	int64_t id;
};

struct api_lease_keep_alive_request {
	int64_t id;
};

struct api_lease_keep_alive_response {
	struct api_response_header *header;
	int64_t id;
	int64_t ttl;
};

struct api_lease_time_to_live_request {
	int64_t id;
	bool keys;
};

struct api_lease_time_to_live_response {
	struct api_response_header *header;
	int64_t id;
	int64_t ttl;
	int64_t granted_ttl;
	struct list keys;	/* of struct bytes */
};

struct api_lease_leases_request {
	bool nothing;
};

struct api_lease_status {
	int64_t id;
};

struct api_lease_leases_response {
	struct api_response_header *header;
	struct list leases;	/* of struct api_lease_status */
};

struct api_member {
	uint64_t id;
	struct bytes name;
	struct list peer_urls;	/* of struct bytes */
	struct list client_urls;	/* of struct bytes */
	bool is_learner;
};

struct api_member_list_request {
	bool linearizable;
};

struct api_member_list_response {
	struct api_response_header *header;
	struct list members;	/* of struct api_member */
};

struct api_alarm_request {
	int32_t action;	/* enum api_alarm_action */
	uint64_t member_id;
	int32_t alarm;	/* enum api_alarm_type */
};

struct api_alarm_member {
	uint64_t member_id;
	int32_t alarm;	/* enum api_alarm_type */
};

struct api_alarm_response {
	struct api_response_header *header;
	struct list alarms;	/* of struct api_alarm_member */
};

struct api_health_request {
	struct bytes service;
};

struct api_health_response {
	int32_t status;	/* enum api_health_status */
};

struct api_status_request {
	bool nothing;
};

struct api_downgrade_info {
	bool enabled;
	struct bytes target_version;
};

struct api_status_response {
	struct api_response_header *header;
	struct bytes version;
	int64_t db_size;
	uint64_t leader;
	uint64_t raft_index;
	uint64_t raft_term;
	uint64_t raft_applied_index;
	struct list errors;	/* of struct bytes */
	int64_t db_size_in_use;
	bool is_learner;
	struct bytes storage_version;
	int64_t db_size_quota;
	struct api_downgrade_info *downgrade_info;
};

struct api_lock_request {
	struct bytes name;
	int64_t lease;
};

struct api_lock_response {
	struct api_response_header *header;
	struct bytes key;
};

struct api_unlock_request {
	struct bytes key;
};

struct api_campaign_request {
	struct bytes name;
	int64_t lease;
	struct bytes value;
};

struct api_campaign_response {
	struct api_response_header *header;
	struct api_leader_key *leader;
};

struct api_leader_key {
	struct bytes name;
	struct bytes key;
	int64_t rev;
	int64_t lease;
};

struct api_leader_request {
	struct bytes name;
};

struct api_leader_response {
	struct api_response_header *header;
	struct api_key_value *kv;
};

struct api_resign_request {
	struct api_leader_key *leader;
};

struct api_proclaim_request {
	struct api_leader_key *leader;
	struct bytes value;
};

extern const struct message api_key_value;
extern const struct message api_event;
extern const struct message api_response_header;
extern const struct message api_empty_response;
extern const struct message api_range_request;
extern const struct message api_range_response;
extern const struct message api_put_request;
extern const struct message api_put_response;
extern const struct message api_delete_range_request;
extern const struct message api_delete_range_response;
extern const struct message api_request_op;
extern const struct message api_response_op;
extern const struct message api_compare;
extern const struct message api_txn_request;
extern const struct message api_txn_response;
extern const struct message api_compaction_request;
extern const struct message api_hash_request;
extern const struct message api_hash_kv_request;
extern const struct message api_hash_kv_response;
extern const struct message api_hash_response;
extern const struct message api_watch_request;
extern const struct message api_watch_create_request;
extern const struct message api_watch_cancel_request;
extern const struct message api_watch_progress_request;
extern const struct message api_watch_response;
extern const struct message api_lease_grant_request;
extern const struct message api_lease_grant_response;
extern const struct message api_lease_revoke_request;
extern const struct message api_lease_keep_alive_request;
extern const struct message api_lease_keep_alive_response;
extern const struct message api_lease_time_to_live_request;
extern const struct message api_lease_time_to_live_response;
extern const struct message api_lease_leases_request;
extern const struct message api_lease_status;
extern const struct message api_lease_leases_response;
extern const struct message api_member;
extern const struct message api_member_list_request;
extern const struct message api_member_list_response;
extern const struct message api_alarm_request;
extern const struct message api_alarm_member;
extern const struct message api_alarm_response;
extern const struct message api_health_request;
extern const struct message api_health_response;
extern const struct message api_status_request;
extern const struct message api_downgrade_info;
extern const struct message api_status_response;
extern const struct message api_lock_request;
extern const struct message api_lock_response;
extern const struct message api_unlock_request;
extern const struct message api_campaign_request;
extern const struct message api_campaign_response;
extern const struct message api_leader_key;
extern const struct message api_leader_request;
extern const struct message api_leader_response;
extern const struct message api_resign_request;
extern const struct message api_proclaim_request;

#endif
