#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# In the guest, on $PAXOS_DISK: paxos-etcd and Debian's etcd, asked the same by the same
# client over etcd's API. Three members each in the same three namespaces, on the same
# file system, and the client asks the one that leads. They take turns, BLOCKS times.
#
# usage: selftests/bench/etcd.sh BLOCKS SECONDS
#
# Prints the median over the blocks, and the memory that each takes after a load, all
# members and the kernel together, without the page cache:
#	OPERATION CLIENTS P50-NS ETCD'S P99-NS ETCD'S PER-SECOND ETCD'S
#	memory KIB ETCD'S

set -euo pipefail
blocks=$1 seconds=$2
size=64

# In use, without what can be dropped and the free pages of each processor: KiB.
memory() {
	awk '/^Mem(Total|Free):/ { sum += $1 == "MemTotal:" ? $2 : -$2 }
		/^(Buffers|Cached|SReclaimable):/ { sum -= $2 }
		/^Shmem:/ { sum += $2 }
		$1 == "count:" { sum -= 4 * $2 }
		END { print sum }' /proc/meminfo /proc/zoneinfo
}

modprobe -a veth paxos_kv
nothing=$(memory)
# shellcheck source-path=SCRIPTDIR source=agents.sh
. selftests/bench/agents.sh
agents_on_one_disk
for i in 1 2 3; do
	printf '%s\n' 'Listen = 127.0.0.1:2381' >"/run/gateway$i.conf"
	at $i build/paxos-etcd "/run/gateway$i.conf" >>/run/agents 2>&1 &
	agents+=($!)
done
serves() { [ "$(grep -c 'serving etcd' /run/agents)" -eq 3 ]; }
await 30 serves

# ask WHO OPERATION CLIENTS ROUNDS
ask() {
	local host=1 port=2381
	[ "$1" = ours ] || host=$leader port=2379
	bench-etcd "$host" $port "$2" $size "$4" "$3" "$3"
}

# load WHO: until its memory is what it stays at. All of its members must sync.
load() {
	local before
	before=$(syncs)
	ask "$1" put 1 100 >/run/load
	awk -v syncs=$(($(syncs) - before)) 'BEGIN { exit syncs < 250 }' || {
		echo "etcd.sh: $1: not every member syncs a put" >&2
		exit 1
	}
	ask "$1" put 64 $((seconds * 4000)) >/run/load
	ask "$1" get 64 $((seconds * 4000)) >/run/load
}

load ours
ours=$(memory)

peers=n1=http://10.9.0.1:2380,n2=http://10.9.0.2:2380,n3=http://10.9.0.3:2380
for i in 1 2 3; do
	at $i etcd --name "n$i" --data-dir "/mnt/etcd$i" \
		--initial-cluster $peers --initial-cluster-state new \
		--initial-advertise-peer-urls "http://10.9.0.$i:2380" \
		--listen-peer-urls "http://10.9.0.$i:2380" \
		--advertise-client-urls "http://10.9.0.$i:2379" \
		--listen-client-urls "http://10.9.0.$i:2379,http://127.0.0.1:2379" \
		--log-level warn >>/run/agents 2>&1 &
	agents+=($!)
done
leads() {
	at "$1" wget -qO- "http://10.9.0.$1:2379/metrics" |
		grep -x 'etcd_server_is_leader 1'
}
someone_leads() {
	for leader in 1 2 3; do
		! leads $leader || return 0
	done
	return 1
}
await 120 someone_leads
load theirs
theirs=$(memory)

# measure WHO OPERATION CLIENTS: for so many seconds, as far as a first run tells.
measure() {
	local rate
	read -r _ _ _ _ rate < <(ask "$@" $(($3 * 4)))
	ask "$@" "$(awk -v rate="$rate" -v seconds="$seconds" \
		'BEGIN { print int(rate * seconds) + 1 }')" >>"/run/$1-$2-$3"
}
for ((block = 0; block < blocks; block++)); do
	for clients in 1 64; do
		for operation in put get; do
			measure ours $operation $clients
			measure theirs $operation $clients
		done
	done
done

# median WHO OPERATION CLIENTS FIELD
median() {
	awk -v n="$4" '{ print $n }' "/run/$1-$2-$3" | sort -g |
		sed -n "$((blocks / 2 + 1))p"
}
for clients in 1 64; do
	for operation in put get; do
		line="$operation $clients"
		for field in 3 4 5; do
			line+=" $(median ours $operation $clients $field)"
			line+=" $(median theirs $operation $clients $field)"
		done
		echo "$line"
	done
done
echo "memory $((ours - nothing)) $((theirs - ours))"
