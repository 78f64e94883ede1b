#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# In the guest, on $PAXOS_DISK: paxos-zookeeper and Debian's ZooKeeper, asked the same by the
# same client. Three members each in the same three namespaces, on the same file system.
# Both get NODES nodes. The JVMs are warmed up for at most WARM-UP seconds, and then the
# two take turns, ROUNDS times. A run takes SECONDS, or BUSY-SECONDS with 64 clients.
# $PAXOS_SHARED has the JVM and ZooKeeper.
#
# usage: selftests/bench/zookeeper.sh ROUNDS SECONDS BUSY-SECONDS NODES WARM-UP
#
# Prints the rows of compare.sh, and these lines. Memory is KiB for all members together.
#	loaded PAXOS ZOOKEEPER			memory after loading the nodes
#	paxos TOTAL AGENTS GATEWAYS COMPACTED	after the last run, with as many nodes
#	zookeeper TOTAL RSS PSS HEAP		likewise; HEAP: live after a full collection, or 0
#	warm SECONDS STEADY JIT			see zookeeper/warm.sh
#
# setData and getData pick a random node, without a watch. Creates are persistent, and are
# deleted after the run. The VM runs without --measure: the JVM would use AVX and fast string
# instructions, which QEMU emulates slowly.

set -euo pipefail
rounds=$1 seconds=$2 busy=$3 nodes=$4 warm_up=$5
# shellcheck source-path=SCRIPTDIR source=compare.sh
. selftests/bench/compare.sh
# shellcheck source-path=SCRIPTDIR source=zookeeper/ensemble.sh
. selftests/bench/zookeeper/ensemble.sh
# shellcheck source-path=SCRIPTDIR source=zookeeper/warm.sh
. selftests/bench/zookeeper/warm.sh

# ask WHO CLIENTS SECONDS ARGUMENT...: a single client asks the leader.
ask() {
	local port=2182 host=1 servers
	[ "$1" = paxos ] || port=2181 host=$leader
	servers=$host:$port
	[ "$2" -eq 1 ] || servers=1:$port,2:$port,3:$port
	bench-zookeeper "$servers" "$nodes" "${@:2}" && return
	# Stack traces would push out a JVM's report of its crash.
	grep -v $'^\tat ' /run/agents | tail -n 100 >&2
	return 1
}

# load WHO: the nodes, and some use of them.
load() {
	say "loading $nodes nodes into $1"
	ask "$1" 4 3600 load >/run/load
	all_sync "$1" ask "$1" 1 3600 -n 100 set
	say "setting and getting $((nodes / 20)) of them"
	ask "$1" 64 3600 -n $((nodes / 20)) set get >/run/load
}

modprobe -a veth ext4
mkdir /java
mount -o ro "$PAXOS_SHARED" /java
nothing=$(memory)

modprobe paxos_kv
# shellcheck source-path=SCRIPTDIR source=agents.sh
. selftests/bench/agents.sh
agents_on_one_disk
# With this guest's RAM the default is 192M, which holds 300,000 nodes and some history.
[ "$nodes" -le 300000 ] || await 30 at 1 build/paxosctl kv limit $((nodes * 671))
echo 'Listen = 127.0.0.1:2182' >/run/gateway.conf
for i in 1 2 3; do
	nsenter "--net=/run/netns/bench$i" build/paxos-zookeeper /run/gateway.conf \
		>>/run/agents 2>&1 &
	agents+=($!)
done
# srvr HOST PORT
srvr() { at "$1" bash -c "exec 3<>/dev/tcp/127.0.0.1/$2 && echo srvr >&3 && cat <&3"; }
serve() { for i in 1 2 3; do srvr "$i" "$1" | grep '^Mode:' || return; done; }
await 30 serve 2182
load paxos
ours=$(memory)

say 'starting ZooKeeper'
mkdir -p /usr/share
ln -s /java/usr/share/java /usr/share/java
java=(env LD_LIBRARY_PATH=/java/usr/lib/x86_64-linux-gnu /java/jre/bin/java)
# QEMU may miss that one CPU patches code which the other runs, and that crashes a JVM. So each
# stays on one CPU until its compilers have calmed down, but is set up for two.
for i in 1 2 3; do
	member "/mnt/zookeeper$i" $i 10.9.0 2181 nsenter "--net=/run/netns/bench$i" \
		taskset -c $((i % 2)) "${java[@]}" -XX:ActiveProcessorCount=2 >>/run/agents 2>&1 &
	agents+=($!)
done
jvms=("${agents[@]:6}")
leads() { srvr "$1" "$2" | grep -x 'Mode: leader'; }
someone_leads() {
	sleep 2
	serve 2181 || return
	for leader in 1 2 3; do
		! leads $leader 2181 || return 0
	done
	return 1
}
await 600 someone_leads
for i in 1 2 3; do
	await 10 taskset -apc $((i == leader)) "${jvms[i - 1]}"
done
load zookeeper
echo "loaded $((ours - nothing)) $(($(memory) - ours))"

warm_up "$warm_up" ask zookeeper 64 10 set create get
for pid in "${jvms[@]}"; do
	await 10 taskset -apc 0,1 "$pid"
done

# measure CLIENTS DEPTH OPERATION...: a row for each operation.
measure() {
	local who operation figures duration=$seconds
	[ $(($1 * $2)) -eq 1 ] || duration=$busy
	for who in paxos zookeeper; do
		ask $who "$1" "$duration" -d "${@:2}" >/run/figures
		while read -r operation figures; do
			[ "$2" -eq 1 ] || operation+=-pipelined
			record $who "$operation $1" "$figures"
		done </run/figures
		say "round $round of $rounds, $who, $1 x $2 in flight, per second:" \
			"$(awk '{ printf "%s%s %d", (NR > 1 ? " " : ""), $1, $4 }' /run/figures)"
	done
}
for ((round = 1; round <= rounds; round++)); do
	measure 64 1 set create create-apart get
	measure 1 1 set get
	measure 1 64 set
done
if ! await 10 leads "$leader" 2181 || ! await 10 leads 1 2182; then
	say 'a leader has changed, so the single client has asked a follower'
	exit 1
fi
print_rows zookeeper

both=$(memory)
theirs="$(rollup Rss "${jvms[@]}") $(rollup Pss "${jvms[@]}")"
say 'measuring the live heap'
# A new JVM and a full collection patch code, too.
for pid in "${jvms[@]}"; do
	await 10 taskset -apc 0 "$pid"
done
heap=$(taskset -c 1 "${java[@]}" -XX:TieredStopAtLevel=1 -Dsun.tools.attach.attachTimeout=600000 \
	-m jdk.jcmd/sun.tools.jcmd.JCmd QuorumPeerMain GC.class_histogram | tee /run/heap |
	awk '$1 == "Total" { sum += $3; n++ } END { print int(sum / 1024); exit n != 3 }') || {
	say "not every JVM has reported its heap: $(grep -vE '^ *[0-9]+: ' /run/heap)"
	heap=0
}
kill "${jvms[@]}"
wait "${jvms[@]}" || true
agents=("${agents[@]:0:6}")
ours=$(memory)
echo "zookeeper $((both - ours)) $theirs $heap"

parts="$(rollup Pss_Anon "${agents[@]:0:3}") $(rollup Pss_Anon "${agents[@]:3}")"
say 'compacting the history'
at 1 build/paxosctl kv compact \
	"$(at 1 build/paxosctl kv status | sed -n 's/^revision \([0-9]*\),.*/\1/p')" >/run/load
# What the last revision deleted stays.
swept() {
	[[ $(at "$1" build/paxosctl kv status) =~ ([0-9]+)\ of\ [0-9]+\ bytes,\ ([0-9]+) ]] &&
		[ $((BASH_REMATCH[1] - BASH_REMATCH[2])) -lt 65536 ]
}
for i in 1 2 3; do
	await 120 swept $i
done
echo "paxos $((ours - nothing)) $parts $(($(memory) - nothing))"
