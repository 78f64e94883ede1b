/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_SERVICES_H
#define _PAXOS_ETCD_SERVICES_H

/* What the table of methods calls: one function for each method, or more. */

#include "gateway/net/call.h"

void kv_range(struct call *call, const void *request);
void kv_put(struct call *call, const void *request);
void kv_delete_range(struct call *call, const void *request);
void kv_compaction(struct call *call, const void *request);
void kv_txn(struct call *call, const void *request);

void watch_take(struct call *call, const void *request);
void watch_closed(struct call *call);
void watch_gone(struct call *call);
void watch_room(struct call *call);
/* For auth/gate.c, after watch_take(): refuse a new watch; end those that are not @allowed. */
void watch_refuse(struct call *call, const char *why);
void watch_cancel_unless(struct call *call,
			 bool (*allowed)(const void *context, struct bytes key, struct bytes end),
			 const void *context, const char *why);

void lease_grant(struct call *call, const void *request);
void lease_revoke(struct call *call, const void *request);
void lease_time_to_live(struct call *call, const void *request);
void lease_leases(struct call *call, const void *request);

void lease_keep_alive(struct call *call, const void *request);
void lease_keep_alive_closed(struct call *call);
void lease_keep_alive_gone(struct call *call);

void cluster_member_list(struct call *call, const void *request);
void cluster_member_add(struct call *call, const void *request);
void cluster_member_remove(struct call *call, const void *request);
void cluster_member_update(struct call *call, const void *request);
void cluster_member_promote(struct call *call, const void *request);

void maintenance_alarm(struct call *call, const void *request);
void maintenance_defragment(struct call *call, const void *request);
void maintenance_downgrade(struct call *call, const void *request);
void maintenance_status(struct call *call, const void *request);
void maintenance_hash(struct call *call, const void *request);
void maintenance_hash_kv(struct call *call, const void *request);

void auth_start(struct gateway *gateway);
void auth_login(struct call *call, const void *request);
void auth_login_gone(struct call *call);
void auth_admin(struct call *call, const void *request);

void health_check(struct call *call, const void *request);
void health_watch(struct call *call, const void *request);
void health_watch_gone(struct call *call);

void lock_lock(struct call *call, const void *request);
void lock_unlock(struct call *call, const void *request);

void election_campaign(struct call *call, const void *request);
void election_proclaim(struct call *call, const void *request);
void election_leader(struct call *call, const void *request);
void election_resign(struct call *call, const void *request);
void election_observe(struct call *call, const void *request);
void election_observe_gone(struct call *call);
void election_observe_room(struct call *call);

#endif
