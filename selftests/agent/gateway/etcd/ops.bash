# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# What operators and their monitoring use: health, status, metrics and alarms.

: "${work:?}"

one() { at=localhost:20000 ctl "$@"; }
# post PATH [JSON]: the body, and the status code after it.
post() { curl -s -w ' %{http_code}' -d "${2-{\}}" "http://localhost:20000/v3/$1"; }
status_of() { post maintenance/status | sed "s/.*\"$1\":\"\([^\"]*\)\".*/\1/"; }

a_healthy_host_says_so() {
	serve 1 ops
	[ "$(page /version)" = '{"etcdserver":"3.5.30","etcdcluster":"3.5.0"} 200' ]
	[ "$(status_of version)" = 3.5.30 ]
	[ "$(status_of storageVersion)" = 3.5.0 ]
	[ "$(status_of dbSizeQuota)" = "$(metric etcd_server_quota_backend_bytes)" ]
	post maintenance/status | grep -F '"downgradeInfo":{}'
	[ "$(page /health)" = '{"health":"true","reason":""} 200' ]
	[ "$(page '/health?serializable=true')" = '{"health":"true","reason":""} 200' ]
	[ "$(page /livez)" = $'ok\n 200' ]
	[ "$(page '/readyz?verbose' | grep -c '^\[+\]')" = 4 ]
	[ "$(grpc_health)" = SERVING ]
}

metrics_count_what_clients_do() {
	local watcher
	one put a 1
	one put b 2
	printf '\nput c 3\nput d 4\ndel a\n\nput e 5\n\n' | one txn
	one del b
	metric_is etcd_mvcc_put_total 4
	metric_is etcd_mvcc_delete_total 2
	metric_is etcd_debugging_mvcc_keys_total 2
	metric_is etcd_server_has_leader 1
	metric_is 'paxos_etcd_calls_total{method="etcdserverpb.KV/Put",code="OK"}' 2
	metric_is 'grpc_server_started_total{grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"}' 2
	curl -sN -d '{"create_request":{"key":"YQ=="}}{"create_request":{"key":"Yg=="}}' \
		http://localhost:20000/v3/watch >"$work/watch" &
	watcher=$!
	until_true metric_is etcd_debugging_mvcc_watcher_total 2
	metric_is etcd_debugging_mvcc_watch_stream_total 1
	kill $watcher
	until_true metric_is etcd_debugging_mvcc_watcher_total 0
	metric_is etcd_debugging_mvcc_watch_stream_total 0
	metric_is 'grpc_server_handled_total{grpc_code="Canceled",grpc_method="Watch",grpc_service="etcdserverpb.Watch",grpc_type="bidi_stream"}' 1
	[ "$(metric process_resident_memory_bytes)" -gt 100000 ]
	[ "$(metric process_open_fds)" -lt "$(metric process_max_fds)" ]
}

the_size_in_use_leaves_out_history() {
	one put large "$(printf '%20000s' x)"
	one del large
	[ $(($(status_of dbSize) - $(status_of dbSizeInUse))) -ge 20000 ]
	[ "$(status_of dbSizeInUse)" -gt 0 ]
}

# refused PATTERN ARGUMENT...: etcdctl fails, and says this.
refused() {
	! one "${@:2}" >"$work/refusal" 2>&1 || wrong "not refused: ${*:2}"
	grep "$1" "$work/refusal"
}

what_is_not_served_names_the_command_to_use() {
	refused 'paxosctl member add' member add x --peer-urls=http://localhost:1
	refused 'paxosctl member remove' member remove 2
	refused 'paxosctl member move' member update 2 --peer-urls=http://localhost:1
	refused 'paxosctl member promote' member promote 2
	post maintenance/downgrade '{"action":"ENABLE","version":"3.4"}' |
		grep 'no cluster version.* 501$'
	post maintenance/alarm '{"action":"ACTIVATE","alarm":"NOSPACE"}' |
		grep 'paxosctl kv limit.* 501$'
	post maintenance/alarm '{"action":7}' | grep 'unknown alarm action.* 400$'
}

json_has_the_paths_and_errors_of_both_releases() {
	local hash
	hash=$(post maintenance/hashkv | grep -o '"hash":[0-9]*')
	post maintenance/hash | grep -F "$hash"
	post maintenance/hashkv '{"revision":999999999}' | grep 'future revision.* 400$'
	post cluster/member/list '{"linearizable":true}' | grep 'clientURLs.* 200$'
	post lease/grant '{"ID":77,"TTL":600}'
	post lease/grant '{"ID":77,"TTL":600}' |
		grep '"error":"etcdserver: lease already exists".*"code":9.* 400$'
	post lease/revoke '{"ID":77}'
}

# Earlier tests leave some behind.
leases_are_revoked() {
	one lease list >"$work/leases" || return
	sed 1d "$work/leases" | while read -r lease; do
		one lease revoke "$lease"
	done
	grep -x 'found 0 leases' "$work/leases"
}

etcds_remedy_for_a_full_store_works() {
	local value i
	# After the compaction, any entry ends the alarm, even that of a lease's expiry.
	until_true leases_are_revoked
	value=$(printf '%20000s' x)
	on_host_1 'paxosctl kv history -g 1 all'
	on_host_1 "paxosctl kv limit -g 1 $(($(status_of dbSize) + 50000))"
	for i in 1 2; do
		one put same "$value$i"
	done
	refused 'database space exceeded' put same "$value"
	[[ $(page /health) == *'"ALARM NOSPACE"'*503 ]]
	[ "$(page /readyz)" = $'ok\n 200' ]
	[ "$(grpc_health)" = SERVING ]
	one compact "$(status_of revision)"
	one defrag
	one alarm disarm | grep alarm:NOSPACE
	[ -z "$(one alarm list)" ]
	one put same "$value"
	on_host_1 'paxosctl kv limit -g 1 64M && paxosctl kv history -g 1 auto'
}

check a_healthy_host_says_so metrics_count_what_clients_do \
	the_size_in_use_leaves_out_history what_is_not_served_names_the_command_to_use \
	json_has_the_paths_and_errors_of_both_releases etcds_remedy_for_a_full_store_works
