#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Every command and daemon of one build, on the modules of another. Hosts start with the
# released programs, and then get PROGRAMS as from `apt install`.
#
# usage: commands.sh today|released     the PROGRAMS; `guest` runs it

: "${PAXOS_SHARE:?this replaces programs and state; use selftests/cluster/released/run}"
# shellcheck source=../../net/lib.sh
. "${BASH_SOURCE[0]%/*}/../../net/lib.sh"
# shellcheck source=../../net/counted.bash
. "$top/selftests/net/counted.bash"
. "${BASH_SOURCE[0]%/*}/gateways.bash"

programs=$1
T=--timeout=${PATIENCE}s
TTL=--ttl=600s

# --- Builds -----------------------------------------------------------------

install_programs() {
	rm -f "$top"/build/paxos*
	ln -s "$PAXOS_SHARE/$1"/programs/* "$top/build"
}

tried() { echo "$* " >>"$work/tried"; }
# ctl I WORD...: paxosctl on host I.
ctl() {
	tried "${@:2}"
	on "$1" paxosctl "${@:2}"
}
# prints PATTERN I WORD...: it succeeds, and prints that.
prints() {
	local out
	out=$(ctl "${@:2}") || wrong "it failed: $out" || return
	[[ $out =~ $1 ]] || wrong "it should print '$1': $out"
}
# background FILE I WORD...: a command that does not end by itself.
background() {
	tried "${@:3}"
	spawn "$2" paxosctl "${@:3}" >"$work/$1"
}
# daemon NAME LINE...: start it on host 1 with this configuration.
daemon() {
	tried "$1"
	printf '%s\n' "${@:2}" >"$work/$1.conf"
	"$1" --check "$work/$1.conf"
	spawn 1 "$1" "$work/$1.conf" 2>"$work/said"
}
has_said() { grep -E "$1" "$work/said" >&2 || wrong "$(<"$work/said")"; }

# --- Tests ------------------------------------------------------------------

ask_agents() {
	prints leader 1 status
	until_true prints fine 1 status --check
	prints . 2 health "$T"
	prints PHI 1 detector
	prints before 2 kv get "$T" --quorum kept
	rm -f "$work/saved"
	ctl 1 snapshot save "$work/saved"
	[ "$programs" != today ] || prints snapshot.gz 1 backup "$T" -c "$PAXOS_RUN/1.conf" -d "$work"
}

# Where a filesystem uses the DLM, the package does not restart them.
the_tool_works_with_the_agents_that_still_run() {
	install_programs released
	cluster up 2 --minimal --set Election=no
	lead 1
	on 1 paxosctl kv put "$T" kept before
	install_programs "$programs"
	ask_agents
}

new_agents_take_over() {
	tried paxosd
	paxosd --check "$PAXOS_RUN/1.conf"
	cluster kill --agent 1 2
	cluster start 1 2
	until_true ctl 1 campaign --wait
	ask_agents
	prints USES 1 keys
	[ "$programs" = today ] || until_true ctl 1 level "$T" 6
	until_true prints 'feature level [6-9]' 1 level
}

is_watched() { ctl 2 propose "$T" hello && grep hello "$work/events"; }

the_log_is_written_and_read() {
	background events 1 watch --log
	until_true is_watched
	prints hello 1 read "$T"
	prints hello 1 log
	prints leader 1 top -n 1 -i 100ms
	prints accept 1 stats --all
	ctl 1 transfer "$T" --to 2
	lead 1
}

the_store_is_used() {
	local lease
	refused 1 'no state on this member waits' ctl 2 trust
	prints 'get +4 +8 ' 2 bench "$T" -n 8 -p 4 -d 60s
	lease=$(field lease "$(ctl 1 kv lease grant "$T" -j 600s)")
	ctl 2 kv put "$T" -l "$lease" a one
	ctl 1 kv lease keep "$T" "$lease"
	prints '600000 ms' 1 kv lease list
	prints '^then' 2 kv txn "$T" if value a = one 'then' put b two put e three
	prints 'a  one.b  two' 1 kv get "$T" --prefix ''
	prints 'put  b  two' 1 kv watch b -r 1 -n 1
	prints '1 deleted' 1 kv lease revoke "$T" "$lease"
	prints '1 deleted' 2 kv del "$T" --prefix e
	ctl 1 kv compact "$T" "$lease"
	ctl 1 kv history "$T" 10000
	ctl 1 kv history "$T" all
	ctl 1 kv limit "$T" 32M
	prints 33554432 1 kv status
	prints '^$' 1 kv grants
}

locks_are_held() {
	prints 'PAXOS_TOKEN=[1-9]' 1 lock "$TTL" door -- env
	prints inner 2 lock "$TTL" -s door -- \
		paxosctl lock "$TTL" -s door -- echo inner
	prints '^me  token' 2 elect "$TTL" -v me office -- \
		paxosctl elect office --show
	prints holds 1 lock "$TTL" door -- paxosctl lock door --show
	refused 1 others ctl 1 lock "$TTL" door -- \
		paxosctl lock "$TTL" -t 1ms door -- true
}

queues_and_services_are_used() {
	local id token
	ctl 1 queue push "$T" jobs item
	prints '^1' 2 queue len "$T" jobs
	read -r id token _ < <(ctl 2 queue pop "$T" "$TTL" jobs)
	prints 'jobs +1 +1 ' 1 queue list "$T" jobs
	ctl 1 queue extend "$T" jobs "$id" "$token"
	ctl 1 queue release "$T" jobs "$id" "$token"
	prints ': 0$' 1 queue retry "$T" jobs
	read -r id token _ < <(ctl 2 queue pop "$T" "$TTL" jobs)
	ctl 1 queue ack "$T" jobs "$id" "$token"
	ctl 1 queue push "$T" jobs another
	background worker 1 queue work jobs -- true
	until_true prints '^0' 2 queue len "$T" jobs
	background service 1 service register "$T" "$TTL" --id one web here
	until_true prints 'web  one  here' 2 service list
	stop_spawned
	prints 'put  service/web/one.*del  service/web/one' 2 \
		service watch -r "$token" -n 2
}

ranges_lease_ids_and_large_values_are_used() {
	prints '1 deleted' 1 kv del "$T" b --to c
	prints 9223372036854775815 1 kv lease grant "$T" --id 7 600s
	seq 20000 >"$work/large"
	ctl 1 kv put "$T" large -f "$work/large"
	ctl 2 kv get "$T" --raw large | cmp - "$work/large"
}

# etcd PATH JSON: the gateway's answer, with its HTTP head.
etcd() {
	# shellcheck disable=SC2016	# expanded there
	printf 'POST /v3/%s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s' \
		"$1" ${#2} "$2" | quietly_on 1 timeout "$PATIENCE" \
		bash -c 'exec 3<>/dev/tcp/127.0.0.1/2379; cat >&3; cat <&3'
}
# answers PATTERN PATH JSON
answers() { refused 0 "$1" etcd "$2" "$3"; }

# verifies PATTERN: what paxos-etcd-migrate says when asked to compare the gateway with itself.
# It uses the module only through a gateway, and the guest has no etcd.
verifies() {
	local out url=http://127.0.0.1:2379
	tried paxos-etcd-migrate
	out=$(on 1 paxos-etcd-migrate verify --endpoints "$url" "$url" 2>&1) || out+=" (status $?)"
	[[ $out =~ $1 ]] || wrong "it should print '$1': $out"
}

the_etcd_gateway_serves() {
	local lease
	daemon paxos-etcd 'Listen = 127.0.0.1:2379'
	until_true has_said serving
	answers '200 OK' kv/put '{"key":"YQ==","value":"Yg=="}'
	verifies 'reading leases.*belong to the same cluster'
	answers Yg== kv/range '{"key":"YQ=="}'
	answers '"deleted":"1"' kv/deleterange '{"key":"YQ==","range_end":"eg=="}'
	lease=$(field ID "$(etcd lease/grant '{"TTL":600}')")
	answers '"TTL":"600"' lease/keepalive "{\"ID\":$lease}"
	answers '"key"' lock/lock "{\"name\":\"YQ==\",\"lease\":$lease}"
	answers '200 OK' lease/revoke "{\"ID\":$lease}"
	answers dbSize maintenance/status '{}'
	answers '200 OK' maintenance/alarm '{}'
	stop_spawned
}

# replays PATTERN GATEWAY REQUEST...: one of the answers matches.
replays() { printf '> %s\n' "${@:3}" | refused 0 "$1" replay "$2"; }

# The guest has no ZooKeeper, but the import checks the store before it looks for one.
the_ZooKeeper_gateway_serves() {
	daemon paxos-zookeeper 'Listen = 127.0.0.1:2181'
	until_true has_said serving
	replays "^/a/0000000000 'two'" zookeeper open \
		'create /a persistent one' 'create /a/ ephemeral-sequential two' 'tree /a' close
	tried paxos-zookeeper-import
	refused 1 'already has nodes' on 1 paxos-zookeeper-import \
		-c "$work/paxos-zookeeper.conf" 127.0.0.1:2181
	stop_spawned
}

# Its probe never talks to the module.
the_Consul_gateway_serves() {
	daemon paxos-consul 'Listen = 127.0.0.1:8500'
	until_true has_said serving
	replays '"Value": "one"' consul 'PUT /v1/kv/a one' 'GET /v1/kv/a'
	replays '"ServiceName": "web"' consul \
		'PUT /v1/agent/service/register {"Name": "web"}' 'GET /v1/catalog/service/web'
	tried paxos-consul-probe
	stop_spawned
}

# It joins no lockspace, so it is never armed: the hosts share a kernel.
the_DLM_daemon_gets_its_lease() {
	prints 'has no lease' 1 fence "$T"
	prints 'mode is off' 1 maintenance "$T" off
	prints '^$' 1 before-shutdown
	if [ "$programs" = today ]; then
		prints 'nothing to confirm' 1 confirm "$T"
	fi
	refused 1 paxos-dlm ctl 1 dlm
	mkdir -p /run/paxos-dlm
	daemon paxos-dlm 'Cluster = demo' 'Lease = 120s' "FenceCommand = $(type -P false)"
	need_module dlm
	until_true has_said 'is ready'
	prints 'has a lease of 120 s' 1 fence "$T"
	prints '^$' 1 before-shutdown
	until_true prints demo 1 dlm
	stop_spawned
}

# Today's dm-paxos is installed beside all modules, as it is until the reboot.
volumes_are_listed() {
	prints 'no volume is open' 1 volume list "$T"
	prints 'not open' 1 volume close data
	refused 1 'not a block device' ctl 1 volume open data /dev/null
	refused 1 'not a block device' ctl 1 volume check data /dev/null
	refused 1 'no volume is called data' ctl 1 volume forget "$T" data
}

# Likewise today's paxos_address.
an_address_floats() {
	[ "$programs" = today ] || return 0
	modprobe paxos_address
	spawn 1 floater hold 10.77.0.50/24 60000 >"$work/floater"
	until_true grep -x held "$work/floater"
	on 2 ping -nqc 1 -W "$PATIENCE" 10.77.0.50 >&2
	stop_spawned
	until_true rmmod paxos_address
}

# The guest has no systemd.
fake_systemctl() {
	mkdir "$work/systemd"
	cat >"$work/systemd/systemctl" <<-'END'
		#!/bin/sh
		case $1 in
		start) echo ActiveState=active >"$0.state" ;;
		stop) echo ActiveState=inactive >"$0.state" ;;
		show) echo LoadState=loaded && cat "$0.state" ;;
		esac
	END
	chmod +x "$work/systemd/systemctl"
	"$work/systemd/systemctl" stop
}

a_service_is_run_and_steered() {
	local -x PATH=$work/systemd:$PATH RUNTIME_DIRECTORY=$work/failover
	fake_systemctl
	printf '%s\n' 'Unit = db' 'Lease = 60s' >"$work/app.failover"
	tried paxos-failover
	spawn 1 paxos-failover "$work/app.failover"
	until_true prints 'app +1 .* running' 2 failover list "$T"
	prints 'running on host 1' 2 failover move "$T" app 1
	prints 'prefers host 1' 2 failover prefer "$T" app 1
	prints 'takes no services' 2 failover drain "$T" 2
	prints 'takes services again' 2 failover drain "$T" --off 2
	prints 'are forgotten' 2 failover retry "$T" app
	stop_spawned
	until_true prints 'app is forgotten' 2 failover forget "$T" app
}

a_container_uses_its_grant() {
	local -x PAXOS_ACCESS=$work/access
	tried paxos-access
	if [ "$programs" = today ]; then
		spawn 1 lending listen setpriv --inh-caps=-all --bounding-set=-all paxos-access
		until_true refused 1 'module is too old for this' unshare --net paxosctl kv get kept
	else
		spawn 1 lending listen paxos-access
		until_true refused 1 'of the host needs a Grant' unshare --net paxosctl kv get kept
		sed -i '/^\[Group\]/a Grant = 0 read kept' "$PAXOS_RUN/1.conf"
		kill -HUP "$(agent_pid 1)"
		until_true unshare --net paxosctl kv get kept
	fi
	stop_spawned
}

members_come_and_go() {
	cluster grow 2
	ctl 1 member add "$T" 3 10.77.0.3:7400
	cluster start 3
	ctl 1 member promote "$T" 3
	ctl 1 member demote "$T" 3
	cluster kill 3
	sleep 1.2	# PAXOS_SILENCE_US: until then, it keeps the address at which it answered
	until_true ctl 1 member move "$T" 3 10.77.0.33:7400
	prints 10.77.0.33 1 member list
	cluster start 4
	ctl 1 member replace "$T" 3 4 10.77.0.4:7400
	until_true prints before 4 kv get kept
	prints epoch 2 member promote "$T" 4
	ctl 1 member remove "$T" 4
	if [ "$programs" = today ]; then
		ctl 4 leave --yes -c "$PAXOS_RUN/4.conf"
		ctl 1 resume -c "$PAXOS_RUN/1.conf" | grep 'nothing to undo'
	fi
}

# restart_as CLUSTER: host 1 is its only member, and has the store.
restart_as() {
	sed -i "s/^Cluster = .*/Cluster = $1/" "$PAXOS_RUN/1.conf"
	cluster start 1
	lead 1
	until_true prints before 1 kv get kept
	ctl 1 kv put "$T" more keys
	[ "$programs" != today ] ||
		refused 1 'lists no other member|no host in the file answers' \
			ctl 1 rejoin --yes -c "$PAXOS_RUN/1.conf"
	cluster kill 1
}

a_survivor_recovers() {
	local out
	cluster kill 2 4
	cluster kill --agent 1
	out=$(ctl 1 recover -j -c "$PAXOS_RUN/1.conf" --confirm "$(config_of 1 Cluster)")
	restart_as "$(field cluster "$out")"
}

a_backup_is_restored() {
	local id=0123456789abcdef0123456789abcdef
	prints slot 1 snapshot show "$work/saved"
	prints '^[0-9a-f]{32}$' 1 gencluster
	rm -r "$PAXOS_RUN/state-1"
	one_member 1
	sed -i "s/^Cluster = .*/Cluster = $id/" "$PAXOS_RUN/1.conf"
	ctl 1 snapshot restore -c "$PAXOS_RUN/1.conf" "$work/saved"
	restart_as "$id"
}

a_new_cluster_is_set_up() {
	rm -rf /var/lib/paxos
	mkdir -p /var/lib/paxos
	(umask 077 && paxosd config 10.77.0.2 >"$work/new.conf")
	on 2 paxosd setup --alone "$work/new.conf"
	spawn 2 paxosd "$work/new.conf"
	until_true ctl 2 kv put new cluster
	stop_spawned
}

a_group_runs_without_an_agent() {
	ctl 3 genkey >"$work/key"
	ctl 3 group add 7 --cluster "$(config_of 1 Cluster)" -k "$work/key" -s 1 \
		-d memory -m 1,10.77.0.3:7407
	ctl 3 start
	ctl 3 group set 7 --memory 8M
	prints '"group":7' 3 group list -j
	ctl 3 campaign --wait "$T"
	ctl 3 propose "$T" alone
	ctl 3 group del 7
}

# Hosts 1 and 2 have not been upgraded.
a_new_host_joins_released_agents_and_repairs_its_log_from_them() {
	local found
	[ "$programs" = today ] || return 0
	[ ! -e "$PAXOS_RUN/hosts" ] || cluster down
	install_programs released
	cluster up 2 --minimal --set Election=no
	lead 1
	until_true ctl 1 level "$T" 6
	install_programs today
	cluster grow
	cluster start 3
	ctl 1 member promote "$T" 3
	until_true on 1 paxosctl propose 'to be damaged'
	until_true is_idle 3
	on 1 paxosctl propose 'after it'
	until_true is_idle 3
	cluster kill 3
	found=$(grep -Habo -m1 'to be damaged' "$PAXOS_RUN"/state-3/*.wal | sed -n 1p)
	printf X | dd of="${found%%:*}" bs=1 seek="$(cut -d: -f2 <<<"$found")" \
		conv=notrunc status=none
	cluster start 3
	grep 'copied from other members' "$PAXOS_RUN/3.log"
	same_logs 1 3
	ctl 3 leave --yes -c "$PAXOS_RUN/3.conf"
}

no_command_or_daemon_was_left_out() {
	local name all
	all=$'\n'$(<"$work/tried")
	# Releases up to 1.6 ignore --all, and list everything anyway.
	paxosctl --help --all | sed -nE 's/^  ([a-z-]+( [a-z-]+)?)( .*)?$/\1/p' >"$work/all"
	grep -x 'kv lease' "$work/all"
	find "$PAXOS_SHARE/$programs/programs" -type f ! -name paxosctl -printf '%f\n' \
		>>"$work/all"
	while read -r name; do
		[[ $all == *$'\n'"$name "* ]] || wrong "no test here runs '$name'"
	done <"$work/all"
}

run_tests the_tool_works_with_the_agents_that_still_run new_agents_take_over \
	the_log_is_written_and_read the_store_is_used locks_are_held \
	queues_and_services_are_used ranges_lease_ids_and_large_values_are_used \
	the_etcd_gateway_serves the_ZooKeeper_gateway_serves \
	the_Consul_gateway_serves the_DLM_daemon_gets_its_lease volumes_are_listed \
	an_address_floats a_service_is_run_and_steered a_container_uses_its_grant \
	members_come_and_go a_survivor_recovers a_backup_is_restored \
	a_new_cluster_is_set_up a_group_runs_without_an_agent \
	a_new_host_joins_released_agents_and_repairs_its_log_from_them \
	no_command_or_daemon_was_left_out
