# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# What etcdctl sees when a host dies or is cut off. This needs the guest.

: "${work:?}" "${all:?}"

# Host 3 leads, and is the first that the client asks.
clients_go_on_when_a_member_dies() {
	local i
	serve 1 failover
	serve 2 failover
	serve 3 failover
	at=localhost:20010 ctl put greeting again
	guest 'nsenter --net=/run/netns/paxos-3 paxosctl campaign --wait -g 1'
	# shellcheck disable=SC2034 # for ctl
	at=localhost:20010,$all
	ctl put after/0 x
	guest 'scripts/cluster kill 3; xargs kill -9 </run/paxos-cluster/etcd-3.pid'
	guest 'paxosctl campaign --wait -g 1'
	# The first may have asked the one that is dead.
	until_true ctl put after/1 x
	for i in 1 2 3 4 5; do
		ctl put "after/$i" x
		[ "$(ctl get "after/$i" --print-value-only)" = x ]
	done
	[ "$(at=localhost:20005 ctl get greeting --print-value-only)" = again ]
	guest 'scripts/cluster start 3'
	serve 3 failover
	until_true has_all after/
}
has_all() { [ "$(at=localhost:20010 ctl get --prefix "$1" --keys-only | grep -c .)" -eq 6 ]; }

# So that they can ask another one.
watches_end_on_a_host_that_has_lost_the_group() {
	local status=0
	guest 'scripts/cluster cut 1 2; scripts/cluster cut 1 3'
	at=localhost:20000 ctl watch x >"$work/watch" 2>&1 || status=$?
	say "$status: $(<"$work/watch")"
	[ "$status" -ne 124 ]	# that of timeout
	grep -q 'watch is canceled' "$work/watch"
	[[ $(curl -s http://localhost:20000/health) == '{"health":"false",'* ]]
	guest 'scripts/cluster heal'
	at=localhost:20000 until_true ctl put after/2 x
}

member_list() {
	curl -s -m 30 -o "$work/members" -w '%{http_code}' -d "$1" \
		http://localhost:20000/v3/cluster/member/list
}
is_ready() { [ "$(page /readyz)" = $'ok\n 200' ]; }

a_host_without_quorum_is_alive_but_not_ready() {
	local leaders
	until_true is_ready
	guest 'nsenter --net=/run/netns/paxos-2 paxosctl campaign --wait -g 1'
	until_true metric_is etcd_server_is_leader 0
	leaders=$(metric etcd_server_leader_changes_seen_total)
	guest 'scripts/cluster cut 1 2; scripts/cluster cut 1 3'
	[[ $(page /readyz) == *'[+]serializable_read ok'*'[-]linearizable_read failed'*503 ]]
	[[ $(page /health) == *'"health":"false"'*503 ]]
	[[ $(page '/health?serializable=true') == *'"health":"true"'*200 ]]
	[ "$(page /livez)" = $'ok\n 200' ]
	[ "$(grpc_health)" = NOT_SERVING ]
	[ "$(member_list '{}')" = 200 ]
	[ "$(member_list '{"linearizable":true}')" = 503 ]
	say "$(page /health); has_leader $(metric etcd_server_has_leader)"
	guest 'scripts/cluster heal'
	until_true is_ready
	[ "$(grpc_health)" = SERVING ]
	guest 'paxosctl campaign --wait -g 1'
	until_true metric_is etcd_server_is_leader 1
	[ "$(metric etcd_server_leader_changes_seen_total)" -gt "$leaders" ]
}

a_gateway_that_starts_without_quorum_is_alive() {
	guest 'scripts/cluster cut 1 2; scripts/cluster cut 1 3'
	serve 1 failover
	[ "$(page /livez)" = $'ok\n 200' ]
	[[ $(page /readyz) == *503 ]]
	[ "$(metric etcd_server_quota_backend_bytes)" -gt 0 ]
	# It cannot know whether its host has replayed all that was served before.
	! at=localhost:20000 ctl get greeting --consistency s --command-timeout 1s || false
	guest 'scripts/cluster heal'
	until_true is_ready
	[ "$(at=localhost:20000 ctl get greeting --consistency s --print-value-only)" = again ]
}

# If all keys that begin with n have the value 1, put n and keep its value; otherwise put o.
the_module_evaluates_a_nested_transaction() {
	local nested='{"compare": [{"key": "bg==", "range_end": "bw==", "target": "VALUE", "value": "MQ=="}],
		"success": [{"request_put": {"key": "bg==", "ignore_value": true}}],
		"failure": [{"request_put": {"key": "bw=="}}]}'
	ctl put n 1
	curl -s -m 30 -d "{\"success\": [{\"request_txn\": $nested}]}" \
		http://localhost:20005/v3/kv/txn | tee "$work/txn"
	grep -q '"response_txn":{"header":{},"succeeded":true' "$work/txn"
	ctl get n -w json | grep '"version":2,"value":"MQ=="'
	guest 'paxosctl log -g 1' | grep 'nest if value .* otherwise put'
}

check clients_go_on_when_a_member_dies watches_end_on_a_host_that_has_lost_the_group \
	a_host_without_quorum_is_alive_but_not_ready a_gateway_that_starts_without_quorum_is_alive \
	the_module_evaluates_a_nested_transaction
