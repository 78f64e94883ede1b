#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# One part of scripts/bench-native, which sets the variables in capitals. Run it in mount and
# network namespaces of its own.
#
# usage: selftests/bench/native/part.sh PART KERNEL DIRECTORY [PEER]
#
# PEER is the program of the other system; without it, only paxos runs. Prints a line of meter.py
# for each run, that of zookeeper/warm.sh, and "doubt TEXT" if the figures may be wrong.

set -euo pipefail
part=$1 peer=${4-}
: "${CLIENTS:?}" "${ROUNDS:?}" "${BUSY:?}" "${SUSTAINED:?}" "${KEYS:?}" "${MANY:?}" "${WARM_UP:?}"
# shellcheck source-path=SCRIPTDIR source=../compare.sh
. selftests/bench/compare.sh
# shellcheck source-path=SCRIPTDIR source=hosts.sh
. selftests/bench/native/hosts.sh

endless=2000000000 day=86400
clients=() gateways=() peers=()

everywhere() { echo "1:$1,2:$1,3:$1"; }

give_up() {
	tail -n 40 /run/agents >&2
	say "$part: $*"
	exit 1
}

# client COMMAND...: it runs until it has been measured.
client() {
	BENCH_TALLY=/run/tally${#clients[@]} "$@" >&2 &
	clients+=($!) agents+=($!)
}

# measure WHO SECONDS: with the clients that were started.
measure() {
	local pid processes=(--client "${clients[@]}")
	if [ "$1" = paxos ]; then
		processes+=(--kernel "${kernels[@]}" --agent "${paxosds[@]}" --server "${gateways[@]}"
			--accounts /run/accounts{1,2,3})
	else
		processes+=(--server "${peers[@]}")
	fi
	say "$part: measuring $1 for $2 s"
	selftests/bench/native/meter.py "$part" "$1" "$2" "${processes[@]}" || give_up 'no figures'
	for pid in "${clients[@]}"; do
		kill "$pid" || give_up 'a client has given up'
	done
	# They end by that signal.
	wait "${clients[@]}" || true
	agents=("${agents[@]:0:${#agents[@]}-${#clients[@]}}") clients=()
	rm /run/tally*
	paxos_is_steady || echo "doubt The leader has changed in the part $part."
}

# gateways_start NAME COMMAND...: it prints the settings for the host that it is given.
gateways_start() {
	local i
	# There is room for a million keys, or for the history that etcd keeps, too.
	await 30 bridged at 1 build/paxosctl kv limit 768M
	for i in 1 2 3; do
		"${@:2}" $i >/run/gateway$i.conf
		bridged serve $i "build/paxos-$1" /run/gateway$i.conf
	done
	gateways=("${agents[@]: -3}")
}

listen() { echo "Listen = 127.0.0.1:$1"; }

# compare OUR-PORT THEIR-PORT: they take turns under the load of writers PORT.
compare() {
	local round
	for ((round = 0; round < ROUNDS; round++)); do
		writers "$1"
		measure paxos "$BUSY"
		[ -n "$peer" ] || continue
		writers "$2"
		measure peer "$BUSY"
	done
}

part_library() {
	local i
	for i in 1 2 3; do
		bridged client build/bench-library -e -c $(((CLIENTS + i - 1) / 3)) scatter $i $endless
	done
	measure paxos "$SUSTAINED"
}

# etcd_load PORT KEYS
etcd_load() {
	await 60 build/bench-etcd -n 3 "$(everywhere "$1")" 3 $day put
	build/bench-etcd -k "$2" "$(everywhere "$1")" 30 $day load >/run/load
}

part_million() {
	gateways_start etcd listen 2381
	etcd_load 2381 "$MANY"
	client build/bench-etcd -k "$MANY" -n $endless "$(everywhere 2381)" "$CLIENTS" $day put
	measure paxos "$BUSY"
}

part_etcd() {
	# shellcheck source-path=SCRIPTDIR source=../etcd/members.sh
	. selftests/bench/etcd/members.sh
	gateways_start etcd listen 2381
	etcd_load 2381 "$KEYS"
	if [ -n "$peer" ]; then
		etcd_members etcd "$peer"
		peers=("${agents[@]: -3}")
		etcd_load 2379 "$KEYS"
	fi
	writers() { client build/bench-etcd -k "$KEYS" -n $endless "$(everywhere "$1")" "$CLIENTS" $day put; }
	compare 2381 2379
}

zookeeper_load() {
	local i
	for i in 1 2 3; do
		await 120 at $i bash -c "exec 3<>/dev/tcp/127.0.0.1/$1 && echo srvr >&3 && grep ^Mode: <&3"
	done
	build/bench-zookeeper "$(everywhere "$1")" "$KEYS" 4 $day load >/run/load
}

part_zookeeper() {
	local i
	# shellcheck source-path=SCRIPTDIR source=../zookeeper/ensemble.sh
	. selftests/bench/zookeeper/ensemble.sh
	# shellcheck source-path=SCRIPTDIR source=../zookeeper/warm.sh
	. selftests/bench/zookeeper/warm.sh
	gateways_start zookeeper listen 2182
	zookeeper_load 2182
	if [ -n "$peer" ]; then
		for i in 1 2 3; do
			member /mnt/$i/zookeeper $i 10.9.0 2181 nsenter --net=/run/netns/bench$i "$peer" \
				>>/run/agents 2>&1 &
			agents+=($!) peers+=($!) jvms+=($!)
		done
		zookeeper_load 2181
		warm_up "$WARM_UP" build/bench-zookeeper "$(everywhere 2181)" "$KEYS" "$CLIENTS" "$BUSY" set
	fi
	writers() { client build/bench-zookeeper -n $endless "$(everywhere "$1")" "$KEYS" "$CLIENTS" $day set; }
	compare 2182 2181
}

consul_load() {
	local i
	for i in 1 2 3; do
		await 120 serves "$1" at $i
	done
	build/bench-consul "$(everywhere "$1")" "$KEYS" 64 $day load >/run/load
}

consul_settings() { gateway_settings "$1" 8501 /mnt; }

part_consul() {
	local i
	# shellcheck source-path=SCRIPTDIR source=../consul/servers.sh
	. selftests/bench/consul/servers.sh
	gateways_start consul consul_settings
	consul_load 8501
	if [ -n "$peer" ]; then
		for i in 1 2 3; do
			member /mnt/$i/consul $i 10.9.0 8500 nsenter --net=/run/netns/bench$i "$peer" \
				>>/run/agents 2>&1 &
			agents+=($!) peers+=($!)
		done
		await 120 voting 8500 at 1
		consul_load 8500
	fi
	writers() { client build/bench-consul -n $endless "$(everywhere "$1")" "$KEYS" "$CLIENTS" $day put; }
	compare 8501 8500
}

hosts_open "$3"
paxos_start "$2"
"part_$part"
