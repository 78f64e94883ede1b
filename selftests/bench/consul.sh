#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# In the guest, on $PAXOS_DISK: paxos-consul and Consul, asked the same by the same client.
# Three members each in the same three namespaces, on the same file system. Both get KEYS keys,
# and then take turns, ROUNDS times. A run takes SECONDS, or BUSY-SECONDS with 64 clients.
# Finally one gateway serves puts with and without WAITING blocking queries.
#
# usage: selftests/bench/consul.sh ROUNDS SECONDS BUSY-SECONDS KEYS WAITING
#
# Prints the rows of compare.sh, and these lines. Memory is KiB for all members together.
#	loaded PAXOS CONSUL			memory after loading the keys
#	paxos TOTAL AGENTS GATEWAYS RSS		after the last run
#	consul TOTAL RSS			likewise

set -euo pipefail
rounds=$1 seconds=$2 busy=$3 keys=$4 waiting=$5
# shellcheck source-path=SCRIPTDIR source=compare.sh
. selftests/bench/compare.sh
# shellcheck source-path=SCRIPTDIR source=consul/servers.sh
. selftests/bench/consul/servers.sh

declare -A ports=([paxos]=8501 [consul]=8500)

leader() { get "${ports[$1]}" status/leader at 1 | sed 's/^"10\.9\.0\.\(.\):.*/\1/'; }
all_serve() { for i in 1 2 3; do serves "${ports[$1]}" at "$i" || return; done; }

# ask WHO CLIENTS SECONDS ARGUMENT...: a single client asks the leader.
ask() {
	local port=${ports[$1]} servers
	servers=1:$port,2:$port,3:$port
	[ "$2" -gt 1 ] || servers=$(leader "$1"):$port
	bench-consul "$servers" "$keys" "${@:2}" && return
	tail -n 50 /run/agents >&2
	return 1
}

# load WHO: the services and keys, and a warm-up.
load() {
	await 120 all_serve "$1"
	say "loading $keys keys into $1"
	ask "$1" 3 3600 register load >/run/load
	all_sync "$1" ask "$1" 1 3600 -n 100 put
	ask "$1" 64 3600 -n 1000 put get dns >/run/load
}

# note WHO CLIENTS: record the runs in /run/figures.
note() {
	local operation figures rates=''
	while read -r operation figures; do
		record "$1" "$operation $2" "$figures"
		rates+=" $operation ${figures##* }"
	done </run/figures
	say "round $round of $rounds, $1, $2 in flight, per second:$rates"
}

ulimit -n 20000
modprobe -a veth ext4
nothing=$(memory)

modprobe paxos_kv
# shellcheck source-path=SCRIPTDIR source=agents.sh
. selftests/bench/agents.sh
agents_on_one_disk
for i in 1 2 3; do
	gateway_settings $i "${ports[paxos]}" /mnt >/run/gateway$i.conf
	nsenter "--net=/run/netns/bench$i" build/paxos-consul /run/gateway$i.conf \
		>>/run/agents 2>&1 &
	agents+=($!)
done
load paxos
ours=$(memory)

say 'starting Consul'
for i in 1 2 3; do
	member "/mnt/consul$i" $i 10.9.0 "${ports[consul]}" nsenter "--net=/run/netns/bench$i" \
		consul >>/run/agents 2>&1 &
	agents+=($!)
done
consuls=("${agents[@]:6}")
await 120 voting "${ports[consul]}" at 1
load consul
echo "loaded $((ours - nothing)) $(($(memory) - ours))"

for ((round = 1; round <= rounds; round++)); do
	for who in paxos consul; do
		ask $who 64 "$busy" put get dns >/run/figures
		note $who 64
		ask $who 1 "$seconds" put get dns >/run/figures
		note $who 1
	done
done
print_rows consul

both=$(memory) rss=$(rollup Rss "${consuls[@]}")
kill "${consuls[@]}"
wait "${consuls[@]}" || true
agents=("${agents[@]:0:6}")
ours=$(memory)
echo "consul $((both - ours)) $rss"
echo "paxos $((ours - nothing)) $(rollup Pss_Anon "${agents[@]:0:3}")" \
	"$(rollup Pss_Anon "${agents[@]:3}") $(rollup Rss "${agents[@]}")"

# unrelated WHO QUERIES: the puts go through the gateway that holds all the queries.
unrelated() {
	bench-consul -w "$2" "1:${ports[paxos]}" "$keys" 64 "$busy" put |
		sed s/^put/unrelated/ >/run/figures
	note "$1" 64
}
rows=()
for ((round = 1; round <= rounds; round++)); do
	unrelated paxos 0
	unrelated waiting "$waiting"
done
print_rows waiting
