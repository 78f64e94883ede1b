#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# What snapshots write, what a restart reads, and how a new member catches up:
#
#	scripts/vm --virtual 0 --mem 3072 -- selftests/bench/snapshots.sh [PART...]
#
#   writes[=STORE,...]         write four times the size of a store to it
#   small[=COUNT]              so many puts of 64 bytes, one at a time
#   restart[=STORE:LOG,...]    reboot a member that has written so much log
#   join[=STORE:LOGSPACE[:N],...]
#                              add a member while a client keeps N puts (4) in flight
#
# Sizes are in MiB. Without a PART it runs all four. Prints a line for each
# measurement: the part, then NAME=VALUE. A store's size is its limit: keys with 8 KiB
# values take half, and history most of the rest. The log is measured to within 8 MiB.
# A restart includes an election, and a join a wait of 5 s for members that might hold slot 1.

set -euo pipefail
cluster=scripts/cluster
run=${PAXOS_RUN:-/run/paxos-cluster}
PATH=$PWD/build:$PWD/build/net:$PATH
. selftests/lib/selftest.bash

POLL=50
VALUE=8192
PER_MIB=$((1048576 / VALUE))
PATIENCE=${PATIENCE:-60}	# seconds of the guest's clock

on() { nsenter "--net=/run/netns/paxos-$1" "${@:2}"; }
field() { grep -o "\"$1\":[^,}]*" | sed -n '1s/.*://p'; }
state() { { on "$1" paxosctl -j status 1 || true; } | field "$2"; }
mib() { echo $((($1 + 524288) >> 20)); }
ms() { echo $((${EPOCHREALTIME/./} / 1000)); }
await() { retry "$PATIENCE" "$@" >/run/awaited 2>&1; }

# begin STORE [OPTION...]: one member. Keys will take half of its store, and history
# most of the rest.
begin() {
	$cluster up 1 --mtu 9000 --minimal --set Encryption=yes "${@:2}" >&2
	await on 1 paxosctl kv limit "$1M"
}
# write MIB STORE
write() { on 1 kv_burst key $(($1 * PER_MIB)) $VALUE 64 $(($2 * PER_MIB / 2)); }

# Segments have 16 MiB, and the first one is empty. The last one counts half.
log_written() {
	local segments=("$run"/state-1/[0-9]*.wal) last
	last=${segments[-1]##*/}
	echo $(((10#${last%.wal} - 1) * 16 - 8))
}
# Prints their number and their bytes.
snapshots_written() {
	awk '/ snapshot at slot [0-9]*: / { sub(/.* slot [0-9]*: /, ""); n++; sum += $1 }
		END { printf "%d %.0f\n", n, sum }' "$run/1.log"
}
tell_written() {
	local count bytes log
	sleep 2		# a snapshot may be under way
	read -r count bytes < <(snapshots_written)
	log=$(log_written)
	echo "$* log_mib=$log snapshots=$count snapshots_mib=$(mib "$bytes")" \
		"ratio=$(awk "BEGIN { printf \"%.2f\", $bytes / 1048576 / $log }")"
}

# SnapshotAfter is a sixteenth of the default, and so are the stores.
writes() {
	local i
	begin "$1" --set LogSpace=2G --set SnapshotAfter=4M
	# The one processor is the agent's, too: give it time for every snapshot.
	for ((i = 0; i < 4 * $1; i++)); do
		on 1 kv_burst "key$((i % ($1 / 2)))" $PER_MIB $VALUE 64 $PER_MIB
		sleep 0.3
	done
	tell_written "writes store_mib=$1"
}

small() {
	begin 64 --set LogSpace=2G
	on 1 kv_burst key "$1" 64 1 1000
	tell_written "small puts=$1"
}

# Without LogSpace, as in the oldest configurations: the log is never trimmed.
restart() {
	local began bytes
	begin "$1"
	write "$2" "$1"
	sleep 2
	$cluster kill 1 >&2
	began=$(ms)
	$cluster start 1 >&2
	await on 1 paxosctl kv get key/0
	began=$(($(ms) - began))
	bytes=$(awk '$1 == "rchar:" { print $2 }' "/proc/$(<"$run/1.pid")/io")
	echo "restart store_mib=$1 log_mib=$(log_written) read_mib=$(mib "$bytes") ms=$began"
}

# The store of host 2 has what the leader had a moment ago, from the kernels.
is_level() {
	local goal
	goal=$(state 1 commit)
	sleep 0.05
	[ "$(state 2 wait)" = '"none"' ] && [ "$(state 2 applied)" -ge "$goal" ]
}

# on_disk I LOGSPACE: move its state to a disk of its own, whose requests take 1 ms.
on_disk() {
	local disk=/sys/kernel/config/nullb/nullb$1 state=$run/state-$1
	[ -d /sys/kernel/config/nullb ] || {
		modprobe -a ext4 null_blk
		mount -t configfs configfs /sys/kernel/config
	}
	mkdir "$disk"
	echo 1 >"$disk/memory_backed"
	echo $((5 * $2)) >"$disk/size"
	echo 2 >"$disk/irqmode"
	echo 1000000 >"$disk/completion_nsec"
	echo 1 >"$disk/power"
	[ -e "/dev/nullb$1" ] && disk=/dev/nullb$1 || disk=/dev/nullb$(<"$disk/index")
	mkfs.ext4 -q -m 0 -b 4096 -N 1000 -E lazy_itable_init=0 "$disk"
	$cluster kill "$1" >&2
	mv "$state" "$run/moved"
	mkdir "$state"
	mount "$disk" "$state"
	cp -a "$run/moved/." "$state/"
	rm -r "$run/moved"
}

# All hosts share one processor, which four puts in flight saturate.
join() {
	local began commit load took
	begin "$1" --set "LogSpace=$2M"
	on_disk 1 "$2"
	$cluster start 1 >&2
	await on 1 paxosctl kv put key first
	write $(($2 * 3 / 4)) "$1"
	$cluster grow >&2
	on 2 paxosd setup "$run/2.conf" >&2
	on_disk 2 "$2"
	nsenter --net=/run/netns/paxos-1 \
		kv_burst key 4000000000 $VALUE "${3:-4}" $(($1 * PER_MIB / 2)) &
	load=$!
	began=$(ms) commit=$(state 1 commit)
	$cluster start 2 >&2
	await is_level && took=$(($(ms) - began)) || took=never
	echo "join store_mib=$1 log_space_mib=$2 ms=$took" \
		"load_mib_per_s=$((($(state 1 commit) - commit) * 1000 / PER_MIB / ($(ms) - began)))" \
		"snapshots_copied=$(grep -c 'sent its snapshot' "$run/2.log")"
	kill $load
	wait
}

[ $# -gt 0 ] || set -- writes small restart join
for part; do
	case $part in
	writes) part+='=8,32' ;;
	small) part+='=20000' ;;
	restart) part+='=4:64,4:256,32:256' ;;
	join) part+='=16:128' ;;
	writes=* | small=* | restart=* | join=*) ;;
	*)
		echo "snapshots: unknown part '$part' (writes, small, restart, join)" >&2
		exit 64
		;;
	esac
	IFS=, read -ra cases <<<"${part#*=}"
	for sizes in "${cases[@]}"; do
		# shellcheck disable=SC2086	# up to three numbers
		"${part%%=*}" ${sizes//:/ }
		[ -z "${V-}" ] || cat "$run"/*.log >&2
		$cluster down >&2
		[ "${part%%=*}" != join ] || rmdir /sys/kernel/config/nullb/nullb[12]
	done
done
