# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Starts and stops what is measured. Each start is a new cluster on a network without loss, so
# nothing is remembered of earlier paths. Sourced, in the guest.

# shellcheck source-path=SCRIPTDIR source=../agents.sh
. selftests/bench/agents.sh
# shellcheck source-path=SCRIPTDIR source=../disks.sh
. selftests/bench/disks.sh
# shellcheck source-path=SCRIPTDIR source=network.sh
. selftests/bench/latency/network.sh
# shellcheck source-path=SCRIPTDIR source=../etcd/members.sh
. selftests/bench/etcd/members.sh

modprobe paxos_kv
umask 077
members=()

# afresh HOSTS ONE-WAY-DELAY
afresh() {
	local i
	agents_stop
	for i in "${members[@]}"; do
		at "$i" build/paxosctl group del 1 >/run/deleted
	done
	members=()
	rm -rf /mnt/*/state
	: >/run/agents
	for ((i = ${#hosts[@]} + 1; i <= $1; i++)); do
		network_add "$i"
		disk_mount "$i" 200000 0 4096
	done
	network_reset "$2"
}

# paxos_start MEMBERS ONE-WAY-DELAY [SED-COMMAND]: with the configuration that paxosd config
# writes, edited by the command. Host 1 leads.
paxos_start() {
	local i first=/run/first$1.conf
	local -a alone=()
	afresh "$1" "$2"
	mapfile -t members < <(seq "$1")
	[ -e "$first" ] || build/paxosd config "${members[@]/#/10.9.0.}" >"$first"
	[ "$1" -gt 1 ] || alone=(--alone)
	for i in "${members[@]}"; do
		sed "s|^Key = .*|&\nSelf = $i\nStateDirectory = /mnt/$i/state|; ${3-}" "$first" \
			>"/run/$i.conf"
		await 0 at "$i" build/paxosd setup "${alone[@]}" "/run/$i.conf"
	done
	for i in "${members[@]}"; do
		serve "$i" build/paxosd "/run/$i.conf"
	done
	sleep 2
	await 30 at 1 build/paxosctl campaign -w
	for i in "${members[@]}"; do
		await 30 at "$i" build/paxosctl kv put key value
	done
	# New agents first write zeros ahead of their logs.
	sleep 3
	leader=1 leads=paxos_leads ballot=$(ballot_of 1)
}

ballot_of() { at "$1" build/paxosctl -j status 1 | grep -Eo '"ballot":[^,]+' | sed -n 1p; }
paxos_leads() {
	[[ $(at "$1" build/paxosctl -j status 1) =~ \"leader\":\ *$1[^0-9] ]] &&
		[ "$(ballot_of "$1")" = "$ballot" ]
}

gateways_serve() { [ "$(grep -c 'serving etcd' /run/agents)" -eq 3 ]; }

# gateway_start ONE-WAY-DELAY
gateway_start() {
	local i
	paxos_start 3 "$1"
	echo 'Listen = 127.0.0.1:2379' >/run/gateway.conf
	for i in 1 2 3; do
		serve $i build/paxos-etcd /run/gateway.conf
	done
	await 30 gateways_serve
}

# etcd_start ONE-WAY-DELAY
etcd_start() {
	afresh 3 "$1"
	etcd_members state
	sleep 4
	leads=etcd_leads
	await 60 find_leader
}

etcd_leads() {
	[[ $(at "$1" wget -qO- http://127.0.0.1:2378/metrics | grep '^etcd_server_is_leader') = *1 ]]
}

# corosync_start ONE-WAY-DELAY [TOTEM-LINE...]: /share has its programs and their libraries.
corosync_start() {
	local i
	afresh 3 "$1"
	{
		printf '%s\n' 'totem {' 'version: 2' 'cluster_name: bench' "${@:2}" '}' \
			'logging {' 'to_stderr: yes' 'to_syslog: no' '}' \
			'quorum {' 'provider: corosync_votequorum' '}' \
			'system {' 'state_dir: /run' '}' 'nodelist {'
		printf 'node {\nnodeid: %s\nring0_addr: 10.9.0.%s\n}\n' 1 1 2 2 3 3
		echo '}'
	} >/tmp/corosync.conf
	# Each needs a /run of its own, for its lock file.
	for i in 1 2 3; do
		serve $i unshare -m --propagation unchanged sh -c 'mount -t tmpfs run /run &&
			LD_LIBRARY_PATH=/share exec /share/corosync -f -c /tmp/corosync.conf'
	done
	sleep 5
	leader=1 leads=ring_is_whole
	await 30 ring_is_whole 1
}

# corosync has no leader. Instead, all three must have joined, and only once.
ring_is_whole() {
	[ "$(LD_LIBRARY_PATH=/share at "$1" /share/corosync-cmapctl runtime.members |
		grep -cE 'status .* = joined$|join_count .* = 1$')" -eq 6 ]
}

find_leader() {
	for leader in 1 2 3; do
		! $leads $leader || return 0
	done
	return 1
}
