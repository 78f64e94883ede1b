#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# paxos-consul on three hosts, with what `paxosd config` writes and no file of its own.
# Each host has an instance of the service "web". Host 3 is cut off, and comes back.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "$here/installed.bash"
. "$here/consul.bash"

start_gateways() {
	local i
	for i in 1 2 3; do
		(
			nsenter --target "$(<"$PAXOS_RUN/$i.holder")" --net --mount \
				unshare --uts sh -c "hostname host$i && exec paxos-consul" \
				>>"$PAXOS_RUN/consul-$i.log" 2>&1 </dev/null &
			echo $! >"$work/gateway-$i"
		)
	done
}
kill_gateways() { cat "$work"/gateway-* | xargs kill -KILL; }

has_large_value() {
	shows "$1" 'kv/large?raw' '' && sed '1,/^\r$/d' "$work/answer" | cmp - "$work/large"
}

# lock I KEY SETTINGS: with a new session, whose ID is then in $work/KEY.
lock() {
	until_true puts "$1" session/create "$3"
	field ID "$(<"$work/answer")" >"$work/$2"
	until_true puts "$1" "kv/$2?acquire=$(<"$work/$2")" "host$1" '^true'
}

# block I KEY: the answer to a query that waits for a change will be in $work/blocked-I.
block() {
	local index
	until_true shows "$1" "kv/$2" ModifyIndex
	index=$(field ModifyIndex "$(<"$work/answer")")
	spawn "$1" http 8500 GET "/v1/kv/$2?index=$index&wait=10m" >"$work/blocked-$1"
}

it_serves_http_and_dns_on_loopback_without_configuration() {
	local i
	need paxos-consul busybox
	install_hosts 3
	new_cluster 3
	start_gateways
	undo kill_gateways
	for i in 1 2 3; do
		until_true puts "$i" agent/service/register '{"Name": "web", "Port": 80}'
	done
	until_true resolves 1 web.service 1 2 3
	until_true resolves 2 host3.node 3
	on 1 ss -Hlntup | awk '/paxos-consul/ { print $1, $5 }' | sort |
		diff - <(printf '%s 127.0.0.1:%s\n' tcp 8500 tcp 8600 udp 8600)
}

a_value_may_have_512_KiB() {
	head -c 512K /dev/urandom >"$work/large"
	until_true answers 1 200 '^true' PUT kv/large "$work/large"
	until_true has_large_value 2
}

# as_gateway LINE: on host 1, with the ids of its gateway.
as_gateway() {
	local id
	id=$(awk '/^Uid:/ { print $2 }' "/proc/$(<"$work/gateway-1")/status")
	shell 1 "setpriv --reuid $id --regid $id --clear-groups $1"
}

it_serves_without_privileges() {
	local status
	status=/proc/$(<"$work/gateway-1")/status
	not grep -E '^(Cap(Inh|Prm|Eff|Bnd|Amb):.*[1-9a-f]|[UG]id:.*\s0(\s|$))' "$status"
	as_gateway 'paxosctl status'
	refused 1 'Permission denied' as_gateway "cat $CONF"
	refused '[1-9]*' CAP_NET_ADMIN as_gateway 'paxosctl log'
	refused '[1-9]*' 'CAP_NET_ADMIN|only root' as_gateway 'paxosctl snapshot save /tmp/snapshot'
	# Consul's copy of this service is attached to a lease that is not the gateway's.
	spawn 1 paxosctl service register native 10.77.0.1:81
	until_true shows 2 catalog/service/native '"ServicePort":81'
	stop_spawned
	until_true shows 2 catalog/service/native '^\[\]'
}

has_dropped() { quietly_on 1 nft list table inet paxos_gateways | grep 'packets [1-9]'; }

the_firewall_rule_of_the_manual_admits_only_root() {
	local page=$top/agent/docs/security.md
	need nft
	sed -n '/^table inet paxos_gateways/,/^}/p' "$page" | on 1 nft -f -
	shows 1 status/leader 10.77
	not has_dropped
	spawn 1 setpriv --reuid 1000 bash -c 'exec 3<>/dev/tcp/127.0.0.1/8500'
	until_true has_dropped
	stop_spawned
	on 1 nft delete table inet paxos_gateways
}

an_http_check_runs_in_a_process_without_capabilities() {
	local probe
	mkdir "$work/site"
	echo healthy >"$work/site/index.html"
	spawn 1 busybox httpd -f -p 127.0.0.1:8080 -h "$work/site"
	until_true puts 1 agent/service/register \
		'{"Name": "site", "Check": {"HTTP": "http://127.0.0.1:8080/", "Interval": "2s"}}'
	until_true shows 2 health/checks/site '"Status":"passing"'
	probe=$(pgrep -P "$(pgrep -P "$(<"$work/gateway-1")")" -f paxos-consul-probe)
	grep -E '^(Cap|NoNewPrivs)' "/proc/$probe/status" | tee "$work/privileges"
	not grep -E '^Cap(Inh|Prm|Eff|Amb):.*[1-9a-f]' "$work/privileges"
	grep -q '^NoNewPrivs:.1' "$work/privileges"
	stop_spawned
	until_true shows 2 health/checks/site '"Status":"critical"'
}

a_host_that_is_cut_off_ends_its_blocking_queries_and_loses_its_locks() {
	lock 1 kept '{"Checks": []}'
	lock 3 lost '{"LockDelay": "1s"}'
	block 2 lost
	block 3 kept
	nap 1000
	[ ! -s "$work/blocked-2" ]
	[ ! -s "$work/blocked-3" ]
	ip -n paxos-net link set port3 down
	wait
	cat "$work"/blocked-*
	grep -q '^HTTP/1.. 500' "$work/blocked-3"
	grep -q '"Key":"lost"' "$work/blocked-2"
	not grep '"Session"' "$work/blocked-2"
	until_true shows 1 session/node/host3 '^\[\]'
	lock 2 lost '{"Checks": []}'
}

its_services_turn_critical_elsewhere() {
	until_true shows 1 health/node/host3 '"Status":"critical"'
	until_true resolves 2 web.service 1 2
}

it_refuses_default_and_consistent_reads() {
	local path
	for path in {kv/lost,health/service/web}{,?consistent}; do
		answers 3 500 'No cluster leader' GET "$path"
	done
}

it_serves_stale_reads_and_dns() {
	shows 3 'kv/lost?stale&raw' '^host3$'
	shows 3 'health/service/web?stale' '"Node":"host1"'
	grep -i '^X-Consul-KnownLeader: false' "$work/answer"
	resolves 3 web.service 1 2 3
}

it_recovers_unaided() {
	ip -n paxos-net link set port3 up
	until_true shows 3 'kv/lost?raw' ''
	grep -x host2 "$work/answer"
	until_true resolves 1 web.service 1 2 3
	lock 3 again '{}'
}

keys_locks_services_and_checks_survive_a_restart_of_all_hosts() {
	local i
	kill_gateways
	power_off 1 2 3
	for i in 1 2 3; do
		shell "$i" 'systemctl start paxosd@one'
	done
	start_gateways
	until_true has_large_value 3
	until_true shows 2 kv/kept "\"Session\":\"$(<"$work/kept")\""
	until_true resolves 1 web.service 1 2 3
	until_true shows 2 health/checks/site '"Status":"critical"'
	spawn 1 busybox httpd -f -p 127.0.0.1:8080 -h "$work/site"
	until_true resolves 2 site.service 1
}

run_tests \
	it_serves_http_and_dns_on_loopback_without_configuration \
	a_value_may_have_512_KiB \
	it_serves_without_privileges \
	the_firewall_rule_of_the_manual_admits_only_root \
	an_http_check_runs_in_a_process_without_capabilities \
	a_host_that_is_cut_off_ends_its_blocking_queries_and_loses_its_locks \
	its_services_turn_critical_elsewhere \
	it_refuses_default_and_consistent_reads \
	it_serves_stale_reads_and_dns \
	it_recovers_unaided \
	keys_locks_services_and_checks_survive_a_restart_of_all_hosts
