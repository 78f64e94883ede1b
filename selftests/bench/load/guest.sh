#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# In the guest, in virtual time: the parts of scripts/bench-load, with the number of requests
# divided by DIVISOR.
#
# usage: selftests/bench/load/guest.sh DIVISOR PART...
#
# Prints these lines:
#	run SETTING CLIENTS ...		and what meter.c prints
#	figure NAME NUMBER
#	failed TEXT

set -euo pipefail
divisor=$1
shift
# shellcheck source-path=SCRIPTDIR source=../latency/servers.sh
. selftests/bench/latency/servers.sh

lan=100us endless=100000000
clients=() tallies=() traced=

# client HOST CLIENTS etcd|zookeeper|OPERATION [OPTION...]: it runs until it has been measured.
client() {
	local -x BENCH_TALLY=/run/tally$1
	case $3 in
	etcd) bench-etcd -k 2000 -n $endless "$1:2379" "$2" 600 put & ;;
	zookeeper) bench-zookeeper -n $endless "$1:2181" 2000 "$2" 600 set & ;;
	*) bench-latency -c "$2" "${@:4}" "$3" "$1" $endless >&2 & ;;
	esac
	clients+=($!) tallies+=("$BENCH_TALLY")
}

# profile SETTING REQUESTS [TALLY...]: divide the instructions in $figures among threads and
# functions. Sampling costs instructions, so it gets a run of its own.
profile() {
	local cost
	[[ -n ${BENCH_TOP-} && -n $figures ]] || return 0
	read -r _ _ cost _ <<<"$figures"
	perf record -qaBN -e cpu-clock -c 97000 -m 2048 --no-bpf-event -o /run/perf -- \
		bench-meter 0 "${@:2}" >/dev/null
	[ ${#clients[@]} -eq 0 ] || kill -STOP "${clients[@]}"
	printf '\n%s: %s instructions\n' "$1" "$cost" >&2
	perf report -qi /run/perf --stdio -F sample,comm,symbol -s comm,symbol | awk -v cost="$cost" '
		!NF || /_halt|default_idle/ || $2 ~ /^perf|^bench-meter/ { next }
		{
			sub(/\/.*/, "", $2)
			all += $1
			samples["thread " $2] += $1
			samples["  " $4] += $1
		}
		END {
			for (name in samples)
				printf "%9d %s\n", cost * samples[name] / all, name
		}' | sort -rn | sed -n "1,${BENCH_TOP}p" >&2
	[ ${#clients[@]} -eq 0 ] || kill -CONT "${clients[@]}"
}

# measure SETTING CLIENTS [REQUESTS]
measure() {
	local pid requests=$((${3:-600 + 12 * $2} / divisor))
	figures=$(bench-meter ${traced:+-t} $((requests / 4 + $2)) $requests "${tallies[@]}") ||
		echo "failed $1: no progress"
	profile "$1" $((2 * requests)) "${tallies[@]}"
	for pid in "${clients[@]}"; do
		kill "$pid" || echo "failed $1: a client has given up"
	done
	# They end by that signal.
	wait "${clients[@]}" || true
	echo "run $1 $2 $figures"
	rm "${tallies[@]}"
	clients=() tallies=()
	sleep 0.5
	$leads "$leader" || echo "failed $1: the leader or the ring has changed"
}

# spread CLIENTS ARGUMENT...: over the three hosts.
spread() {
	local host
	for host in 1 2 3; do
		client $host $((($1 + host - 1) / 3)) "${@:2}"
	done
}

# curve SETTING ARGUMENT...
curve() {
	local n
	for n in 3 16 64 256; do
		[[ -z ${BENCH_TOP-} || $n -eq 256 ]] || continue
		spread $n "${@:2}"
		measure "$1" $n
	done
}

part_library() {
	paxos_start 3 $lan
	figures=$(bench-meter 5 5)
	echo "run idle 0 $figures"
	profile idle 20
	curve library scatter -e
	[ -z "${BENCH_TOP-}" ] || return 0
	# Tracing costs instructions, so it gets a run of its own.
	echo 0 >$tracing/tracing_on
	echo 8192 >$tracing/buffer_size_kb
	echo 'self == 1' >$tracing/events/paxos/paxos_unlock/filter
	echo paxos_unlock softirq_entry softirq_exit netif_receive_skb >$tracing/set_event
	spread 256 scatter -e
	traced=1 measure traced 256 2000
	: >$tracing/set_event
	awk -v requests="${figures%% *}" '
		/paxos_unlock/ { held += ns = substr($NF, 4) + 0; if (ns > longest) longest = ns }
		match($0, /[0-9]+\.[0-9]+:/) { now = substr($0, RSTART, RLENGTH - 1) }
		/softirq_entry/ { began = last = now; packets = 0 }
		/netif_receive_skb|softirq_exit/ && began {
			if (now - last > step)
				step = now - last
			last = now
		}
		/netif_receive_skb/ { packets++ }
		/softirq_exit/ && began && now - began > most { most = now - began; served = packets }
		END {
			print "figure locked", held / requests
			print "figure lock", longest
			print "figure softirq", most * 1e9
			print "figure served", served
			print "figure step", step * 1e9
		}
	' $tracing/trace
}

# The store and the log are small, so that each host compacts and takes snapshots meanwhile.
part_sustained() {
	local before
	paxos_start 3 $lan '/^Key/s/$/\nSnapshotAfter = 4M/'
	await 30 at 1 build/paxosctl kv limit 8M
	before=$(snapshots)
	spread 256 scatter -e
	measure sustained 256 100000
	[[ $divisor -gt 1 || $(snapshots) -ge $((before + 3)) ]] || echo 'failed sustained: no snapshots'
}

snapshots() { awk '/snapshot at slot/ { n++ } END { print n + 0 }' /run/agents; }

part_gateways() {
	local host
	gateway_start $lan
	curve paxos-etcd etcd
	echo 'Listen = 127.0.0.1:2181' >/run/zookeeper.conf
	for host in 1 2 3; do
		serve $host build/paxos-zookeeper /run/zookeeper.conf
		await 30 at $host bash -c 'exec 3<>/dev/tcp/127.0.0.1/2181 && echo srvr >&3 && grep Mode: <&3'
	done
	bench-zookeeper 1:2181 2000 1 600 load >/run/loaded
	curve paxos-zookeeper zookeeper
}

part_etcd() {
	etcd_start $lan
	curve etcd etcd
}

# On this long path the window is the limit, not the CPU.
part_fairness() {
	paxos_start 3 50ms
	spread 3000 propose -e
	measure equal 3000 12000
	client 1 1000 propose -e
	client 2 1 propose
	measure greedy 1001 12000
}

# sent: how many Acks all hosts have sent, and how many messages.
sent() {
	local host
	for host in 1 2 3; do
		at $host build/paxosctl -j stats -g 1
	done | tr ',{' '\n' | awk -F : '/"ack-out"/ { acks += $2 }
		/-out"/ && !/bytes/ { all += $2 } END { print acks, all }'
}

part_jitter() {
	local before
	paxos_start 3 "$lan 50us"
	before=$(sent)
	spread 256 scatter -e
	measure jitter 256 8000
	sent | awk -v before="$before" '{
		split(before, was)
		print "figure acks", 100 * ($1 - was[1]) / ($2 - was[2])
	}'
}

# Values of 4 KiB, and disks that take 5 ms.
part_disk() {
	local host
	afresh 3 $lan
	for host in 1 2 3; do
		disk_mount slow$host 5000000 0 4096
	done
	paxos_start 3 $lan 's|/mnt/|&slow|'
	spread 256 propose -e -s 4096
	measure slow-disk 256 2000
}

part_memory() {
	paxos_start 3 $lan 's/^LogSpace.*/Durability = memory/'
	client 2 64 propose -e
	measure memory 64 4000
}

part_corosync() {
	ln -s /share /usr/lib/x86_64-linux-gnu/kronosnet
	corosync_start $lan 'crypto_model: openssl' 'crypto_cipher: aes256' 'crypto_hash: sha256' \
		"key: $(printf %0256d 1)"
	client 2 64 agreed
	measure corosync 64 4000
}

for part; do
	echo "bench-load: $part" >&2
	"part_$part"
done
