// SPDX-License-Identifier: GPL-2.0
#include "auth/messages.h"
#include "candidate.h"
#include "gateway/net/wire.h"
#include "move_leader.h"
#include "services.h"
#include "snapshot.h"

#define KV(name)	  "/etcdserverpb.KV/" name
#define LEASE(name)	  "/etcdserverpb.Lease/" name
#define CLUSTER(name)	  "/etcdserverpb.Cluster/" name
#define MAINTENANCE(name) "/etcdserverpb.Maintenance/" name
#define AUTH(name)	  "/etcdserverpb.Auth/" name
#define HEALTH(name)	  "/grpc.health.v1.Health/" name
#define LOCK(name)	  "/v3lockpb.Lock/" name
#define ELECTION(name)	  "/v3electionpb.Election/" name

const struct method methods[] = {
	{ KV("Range"), { "kv/range" },
	  &api_range_request, &api_range_response, .take = kv_range },
	{ KV("Put"), { "kv/put" },
	  &api_put_request, &api_put_response, .take = kv_put },
	{ KV("DeleteRange"), { "kv/deleterange" },
	  &api_delete_range_request, &api_delete_range_response,
	  .take = kv_delete_range },
	{ KV("Txn"), { "kv/txn" },
	  &api_txn_request, &api_txn_response, .take = kv_txn },
	{ KV("Compact"), { "kv/compaction" },
	  &api_compaction_request, &api_empty_response,
	  .take = kv_compaction },

	{ "/etcdserverpb.Watch/Watch", { "watch" },
	  &api_watch_request, &api_watch_response,
	  .many_requests = true, .many_responses = true,
	  .take = watch_take, .closed = watch_closed, .gone = watch_gone,
	  .room = watch_room },

	{ LEASE("LeaseGrant"), { "lease/grant" },
	  &api_lease_grant_request, &api_lease_grant_response,
	  .take = lease_grant },
	{ LEASE("LeaseRevoke"), { "lease/revoke", "kv/lease/revoke" },
	  &api_lease_revoke_request, &api_empty_response,
	  .take = lease_revoke },
	{ LEASE("LeaseKeepAlive"), { "lease/keepalive" },
	  &api_lease_keep_alive_request, &api_lease_keep_alive_response,
	  .many_requests = true, .many_responses = true,
	  .take = lease_keep_alive, .closed = lease_keep_alive_closed,
	  .gone = lease_keep_alive_gone },
	{ LEASE("LeaseTimeToLive"), { "lease/timetolive", "kv/lease/timetolive" },
	  &api_lease_time_to_live_request, &api_lease_time_to_live_response,
	  .take = lease_time_to_live },
	{ LEASE("LeaseLeases"), { "lease/leases", "kv/lease/leases" },
	  &api_lease_leases_request, &api_lease_leases_response,
	  .take = lease_leases },

	{ CLUSTER("MemberList"), { "cluster/member/list" },
	  &api_member_list_request, &api_member_list_response,
	  .take = cluster_member_list },
	/* These are always refused, so their fields are not read. */
	{ CLUSTER("MemberAdd"), { "cluster/member/add" },
	  &api_status_request, &api_empty_response,
	  .take = cluster_member_add },
	{ CLUSTER("MemberRemove"), { "cluster/member/remove" },
	  &api_status_request, &api_empty_response,
	  .take = cluster_member_remove },
	{ CLUSTER("MemberUpdate"), { "cluster/member/update" },
	  &api_status_request, &api_empty_response,
	  .take = cluster_member_update },
	{ CLUSTER("MemberPromote"), { "cluster/member/promote" },
	  &api_status_request, &api_empty_response,
	  .take = cluster_member_promote },
	{ MAINTENANCE("Downgrade"), { "maintenance/downgrade" },
	  &api_status_request, &api_empty_response,
	  .take = maintenance_downgrade },

	{ MAINTENANCE("Alarm"), { "maintenance/alarm" },
	  &api_alarm_request, &api_alarm_response, .take = maintenance_alarm },
	/* Its messages look like these: an empty one, and a header alone. */
	{ MAINTENANCE("Defragment"), { "maintenance/defragment" },
	  &api_status_request, &api_empty_response,
	  .take = maintenance_defragment },
	{ MAINTENANCE("Status"), { "maintenance/status" },
	  &api_status_request, &api_status_response,
	  .take = maintenance_status },
	{ MAINTENANCE("Hash"), { NULL },
	  &api_hash_request, &api_hash_response, .take = maintenance_hash },
	/* etcd 3.4 has it at the second path. Without a revision it answers as Hash does. */
	{ MAINTENANCE("HashKV"), { "maintenance/hashkv", "maintenance/hash" },
	  &api_hash_kv_request, &api_hash_kv_response,
	  .take = maintenance_hash_kv },
	{ MAINTENANCE("Snapshot"), { "maintenance/snapshot" },
	  &api_status_request, &api_snapshot_response, .many_responses = true,
	  .take = snapshot_take, .gone = snapshot_gone, .room = snapshot_room },
	{ MAINTENANCE("MoveLeader"), { "maintenance/transfer-leadership" },
	  &api_move_leader_request, &api_empty_response,
	  .take = move_leader, .gone = move_leader_gone },

	{ AUTH("Authenticate"), { "auth/authenticate" },
	  &auth_login_request, &auth_login_response,
	  .take = auth_login, .gone = auth_login_gone },
	{ AUTH("AuthEnable"), { "auth/enable" },
	  &auth_empty_request, &auth_empty_response, .take = auth_admin },
	{ AUTH("AuthDisable"), { "auth/disable" },
	  &auth_empty_request, &auth_empty_response, .take = auth_admin },
	{ AUTH("AuthStatus"), { "auth/status" },
	  &auth_empty_request, &auth_status_response, .take = auth_admin },
	{ AUTH("UserAdd"), { "auth/user/add" },
	  &auth_user_add_request, &auth_empty_response, .take = auth_admin },
	{ AUTH("UserGet"), { "auth/user/get" },
	  &auth_user_request, &auth_roles_response, .take = auth_admin },
	{ AUTH("UserList"), { "auth/user/list" },
	  &auth_empty_request, &auth_users_response, .take = auth_admin },
	{ AUTH("UserDelete"), { "auth/user/delete" },
	  &auth_user_request, &auth_empty_response, .take = auth_admin },
	{ AUTH("UserChangePassword"), { "auth/user/changepw" },
	  &auth_user_password_request, &auth_empty_response, .take = auth_admin },
	{ AUTH("UserGrantRole"), { "auth/user/grant" },
	  &auth_user_grant_request, &auth_empty_response, .take = auth_admin },
	{ AUTH("UserRevokeRole"), { "auth/user/revoke" },
	  &auth_user_revoke_request, &auth_empty_response, .take = auth_admin },
	{ AUTH("RoleAdd"), { "auth/role/add" },
	  &auth_role_add_request, &auth_empty_response, .take = auth_admin },
	{ AUTH("RoleGet"), { "auth/role/get" },
	  &auth_role_request, &auth_role_response, .take = auth_admin },
	{ AUTH("RoleList"), { "auth/role/list" },
	  &auth_empty_request, &auth_roles_response, .take = auth_admin },
	{ AUTH("RoleDelete"), { "auth/role/delete" },
	  &auth_role_request, &auth_empty_response, .take = auth_admin },
	{ AUTH("RoleGrantPermission"), { "auth/role/grant" },
	  &auth_role_grant_request, &auth_empty_response, .take = auth_admin },
	{ AUTH("RoleRevokePermission"), { "auth/role/revoke" },
	  &auth_role_revoke_request, &auth_empty_response, .take = auth_admin },

	{ HEALTH("Check"), { NULL },
	  &api_health_request, &api_health_response, .take = health_check },
	{ HEALTH("Watch"), { NULL },
	  &api_health_request, &api_health_response, .many_responses = true,
	  .take = health_watch, .gone = health_watch_gone },

	{ LOCK("Lock"), { "lock/lock" },
	  &api_lock_request, &api_lock_response,
	  .take = lock_lock, .gone = candidate_gone },
	{ LOCK("Unlock"), { "lock/unlock" },
	  &api_unlock_request, &api_empty_response, .take = lock_unlock },

	{ ELECTION("Campaign"), { "election/campaign" },
	  &api_campaign_request, &api_campaign_response,
	  .take = election_campaign, .gone = candidate_gone },
	{ ELECTION("Proclaim"), { "election/proclaim" },
	  &api_proclaim_request, &api_empty_response,
	  .take = election_proclaim },
	{ ELECTION("Leader"), { "election/leader" },
	  &api_leader_request, &api_leader_response, .take = election_leader },
	{ ELECTION("Observe"), { "election/observe" },
	  &api_leader_request, &api_leader_response, .many_responses = true,
	  .take = election_observe, .gone = election_observe_gone,
	  .room = election_observe_room },
	{ ELECTION("Resign"), { "election/resign" },
	  &api_resign_request, &api_empty_response, .take = election_resign },
	{ .path = NULL },
};

_Static_assert(sizeof(methods) / sizeof(methods[0]) <= WIRE_METHODS, "raise WIRE_METHODS");
