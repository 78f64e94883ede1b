#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# In the guest, in virtual time: the parts of scripts/bench-latency, with the number of
# requests divided by DIVISOR.
#
# usage: selftests/bench/latency/guest.sh DIVISOR PART...
#
# Prints these lines. Host 1 is the leader.
#	run SETTING HOST OPERATION REQUESTS FAILED PER-SECOND P0-NS P1-NS ... P100-NS
#	dropped SETTING HOST OPERATION PERCENT
#	failed TEXT
#
# The parts:
#   lan		put; get; from the start of a put on the leader to each host's watch event
#   wan, five	round trips of 20 ms, with three and five voters
#   loss		2 % loss each way; 64 puts in flight on a follower, at 0 and 5 %
#   behind	the slowest get on a follower with 5 % inbound loss, after three 1 MiB puts
#   queue	1 MiB puts, and 1 MiB over TCP to one host; drops are those of the worst port
#   far		1 MiB puts with round trips of 100 ms, after five for warm-up
#   hogs		puts by a real-time client beside eight busy processes; paxosd has no unit
#   gateway, etcd	paxos-etcd, and etcd with its default timing
#   memory, corosync	proposals, and libcpg messages in agreed order: CPG has no safe delivery
#
# Every part starts a new cluster, so that none inherits what another has learnt about a path.
# A single client pauses for 1 ms on average before each request in lan and, without loss, in
# memory and corosync; in wan and five, each pauses for 5 ms. Rates include the pauses.
# Ratios are of medians, and the slowest follower counts.

set -euo pipefail
divisor=$1
shift
# shellcheck source-path=SCRIPTDIR source=servers.sh
. selftests/bench/latency/servers.sh

lan=100us mib=1048576

# record SETTING HOST COMMAND...
record() {
	local line
	"${@:3}" >/run/figures || echo "failed $1: ${*:3}"
	while read -r line; do
		echo "run $1 $2 $line"
	done </run/figures
	$leads "$leader" || echo "failed $1: the leader or the ring has changed, after ${*:3}"
}

# measure SETTING HOSTS OPERATION REQUESTS [OPTION...]: from one host after the other.
measure() {
	local host
	for host in $2; do
		record "$1" "$host" bench-latency "${@:5}" "$3" "$host" \
			$((($4 + divisor - 1) / divisor))
	done
}

# everywhere SETTING REQUESTS PAUSE-US OPERATION...
everywhere() {
	local operation
	measure "$1" 1 echo "$2" -w 2
	measure "$1" 1 floor "$2" -w 2
	for operation in "${@:4}"; do
		measure "$1" "${members[*]}" "$operation" "$2" -w 5 -p "$3"
	done
}

part_lan() {
	paxos_start 3 $lan
	everywhere lan 200 1000 put get watch
}

part_wan() {
	paxos_start 3 10ms
	everywhere wan 30 5000 put get
	measure wan,8 '1 2' put 200 -c 8 -w 16 -p 5000
	measure wan,8 '1 2' get 200 -c 8 -w 16 -p 5000
}

part_five() {
	paxos_start 5 10ms
	everywhere five 20 5000 put
}

part_loss() {
	paxos_start 3 $lan
	# Without -e, the hosts would preempt the client after each put, and few would be in flight.
	measure loss0,64 2 put 3000 -c 64 -e -w 128
	network_lose 2 1 2 3
	measure loss2 '1 2' put 1000 -w 5
	measure loss2 '1 2' get 500 -w 5
	network_lose 5 1 2 3
	measure loss5,64 2 put 3000 -c 64 -e -w 128
}

part_behind() {
	paxos_start 3 $lan
	network_lose 5 2
	measure behind 2 behind 3
}

# through_queue HOST OPERATION
through_queue() {
	network_reset $lan
	network_limit 100mbit 64k
	measure queue "$1" "$2" 5 -s $mib
	echo "dropped queue $1 $2 $(network_dropped)"
}

part_queue() {
	paxos_start 3 $lan
	through_queue 1 put
	paxos_start 3 $lan
	through_queue 2 put
	through_queue 1 tcp
}

part_far() {
	paxos_start 3 50ms
	measure far 1 echo 3
	measure far '1 2' put 3 -s $mib -w $((5 / divisor))
}

part_hogs() {
	paxos_start 3 $lan
	measure hogs '1 2' put 500 -b 8 -w 20
	measure paced '1 2' put 200 -b 8 -w 20 -p 5000
}

# etcd_clients gateway|etcd
etcd_clients() {
	local loss clients host
	"$1_start" $lan
	for loss in 0 2; do
		network_lose $loss 1 2 3
		for clients in 1 64; do
			for host in 1 2; do
				record "$1$loss,$clients" $host bench-etcd -p -w $((clients + 10)) \
					-n $(((clients > 1 ? 1000 : 300) / divisor)) \
					$(((leader + host - 2) % 3 + 1)):2379 $clients 600 put get
			done
		done
	done
}

part_gateway() { etcd_clients gateway; }
part_etcd() { etcd_clients etcd; }

# in_memory SETTING OPERATION...
in_memory() {
	local operation
	measure "${1}0" 1 echo 200 -w 2
	for operation in "${@:2}"; do
		measure "${1}0" '1 2 3' "$operation" 200 -w 5 -p 1000
		measure "${1}0,64" '1 2' "$operation" 1000 -c 64 -w 128
	done
	network_lose 2 1 2 3
	for operation in "${@:2}"; do
		measure "${1}2" '1 2' "$operation" 200 -w 5
	done
}

part_memory() {
	paxos_start 3 $lan 's/^LogSpace.*/Durability = memory/'
	in_memory memory propose
}

part_corosync() {
	corosync_start $lan
	in_memory corosync agreed copied
}

for part; do
	echo "bench-latency: $part" >&2
	"part_$part"
done
