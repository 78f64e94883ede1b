#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The store's memory, as /proc/meminfo counts it, stays within the bound of
# agent/docs/limits.md. The stores here are small, so SLACK stands in for its constant.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/counted.bash"

LIMIT=$((12 << 10)) SIZES=(8192 33000)	# KiB; bytes
[ -z "${LONG-}" ] || LIMIT=$((24 << 10)) SIZES=(2100 4096 8192 17000 33000 70000 600000)
PAGE=$(awk '$1 == "KernelPageSize:" { print $2; exit }' /proc/self/smaps)
SLACK=$((2048 + 128 * PAGE))	# KiB: Memory, and partly filled slabs of a few sizes
OPTIONS=(--set Memory=1M --set LogSize=512 --set Window=128 --mtu 9000)

kv() { on 1 paxosctl kv "$1" -t 60s "${@:2}"; }
store() { field "$2" "$(quietly_on "$1" paxosctl -j kv status)"; }
used() { echo $(($(store 1 used) >> 10)); }
put() { head -c "$2" /dev/zero | kv put "$1"; }

# Set $taken to the KiB of unreclaimable slab and vmalloc since begin().
measure() {
	local name kib
	taken=-$(<"$work/base")
	while read -r name kib _; do
		[[ $name != @(SUnreclaim|VmallocUsed): ]] || taken=$((taken + kib))
	done </proc/meminfo
}

# KASAN's redzones and quarantine count, too. There only the workloads are of use.
is_within() {
	[[ ${PAXOS_KERNEL-} == *-kasan ]] || [ "$1" -le "$2" ] ||
		wrong "$1 KiB are taken, more than $2"
}

is_steady() {
	local counted
	counted=$(used)
	measure
	echo "$taken KiB for $counted counted" >"$work/steady"
	is_within "$taken" $((counted * 5 / 4 + SLACK))
}
steady() {
	until_true is_steady
	say "$1: $(<"$work/steady")"
}

# Set $peak to the most that is taken until the process $1 has ended well.
watch_peak() {
	local taken
	peak=0
	while [ -d "/proc/$1" ]; do
		measure
		peak=$((taken > peak ? taken : peak))
		nap 5
	done
	wait "$1"
}

empty() {
	kv del --prefix k
	kv compact "$(store 1 revision)"
}

# begin HOSTS [OPTION...]
begin() {
	local taken
	cluster up "$1" "${OPTIONS[@]}" "${@:2}"
	lead 1
}
open_store() {
	kv limit "${LIMIT}K"
	echo 0 >"$work/base"
	measure
	echo "$taken" >"$work/base"
}

a_host_has_a_store() {
	need_module paxos_kv
	need_counted
	begin 1 --set LogSpace=64M
	counted 1 open 1	# first, so that its section of a snapshot comes first
	open_store
}

history_of_any_size_takes_at_most_a_quarter_more() {
	local size
	for size in "${SIZES[@]}"; do
		put key "$size"
		on 1 kv_burst key $((LIMIT * 1024 * 4 / 5 / (size + 128))) same 64
		[ "$(used)" -gt $((LIMIT * 3 / 4)) ]
		steady "$size bytes"
		empty
	done
}

# Keys that stay are written among history that goes.
so_does_what_is_left_after_the_size_has_changed() {
	local size count
	for size in 3000 ${LONG:+2000}; do
		count=$((LIMIT * 1024 * 3 / 4 / (size + 128)))
		put key "$size"
		spawn 1 kv_burst "kept/$size" $((count / 8)) "$size" 1 $((count / 8))
		on 1 kv_burst key "$count" same 8
		wait $!
		kv compact "$(store 1 revision)"
		steady "one in eight of $size bytes"
	done
	empty
}

# The snapshot waits for paxos_counted, so all of the store is yet to be saved.
a_stalled_snapshot_keeps_one_copy_and_holds_up_no_write() {
	local keys=$((LIMIT / 2048)) i saver peak
	for ((i = 0; i < keys; i++)); do
		put "key/$i" 1048576
	done
	# So that no automatic snapshot is due or in progress.
	on 1 paxosctl snapshot save "$work/backup"
	rm "$work/backup"
	until_true says 1 ended "$(tells 1 begun)"
	counted 1 slow 3000
	kv put wake counted
	spawn 1 paxosctl snapshot save "$work/backup"
	saver=$!
	nap 1000
	spawn 1 kv_burst key $((LIMIT * 4 / 1024)) same 2 "$keys"
	watch_peak $!
	[ -d "/proc/$saver" ] || [[ ${PAXOS_KERNEL-} == *-kasan ]]
	say "$peak KiB at most, with a limit of $LIMIT"
	[ "$peak" -gt $((LIMIT * 5 / 4)) ]
	is_within "$peak" $((3 * LIMIT + SLACK))
	counted 1 slow 0
	wait "$saver"
	rm "$work/backup"
	steady 'after the snapshot'
}

the_highest_limit_follows_from_the_bound() {
	local ram spare highest
	ram=$(awk '$1 == "MemTotal:" { print int($2 / 1024) }' /proc/meminfo)
	spare=$((ram / 8 > 256 ? ram / 8 : 256))
	highest=$(((ram - spare - 128) / 3))
	refused 1 "has $ram MiB of RAM, enough for a limit of ${highest}M" \
		kv limit $((highest + 1))M
	[[ $(on 1 nlsend -k -a limit group=u32:1 timeout=u32:60000 \
		limit=u64:$(((highest << 20) + 1))) == EFBIG*"limit of ${highest}M"* ]]
	kv limit "${highest}M"
}

# Host 1 and 2 no longer have the log after slot $1; otherwise it grows.
is_trimmed() {
	[[ $(state 1 log_first) -gt $1 && $(state 2 log_first) -gt $1 ]] && return
	fill 100 filler 30000
	false
}
has_revision() { [ "$(store "$1" revision)" -ge "$2" ]; }

a_member_that_catches_up_has_two_stores_at_most() {
	local before peak revision
	cluster down
	begin 3 --set LogSpace=16M --set SnapshotAfter=1M
	open_store
	kv history all
	put key 8192
	on 1 kv_burst key $((LIMIT * 1024 * 7 / 8 / 8320)) same 64
	revision=$(store 1 revision)
	until_true has_revision 3 "$revision"
	cluster cut 1 3
	cluster cut 2 3
	kv put while 'it is away'
	until_true is_trimmed $((revision + 100))
	revision=$(store 1 revision)
	measure
	before=$taken
	cluster heal
	until_true has_revision 3 "$revision" &
	watch_peak $!
	say "$((peak - before)) KiB more while it loads, for $(used) counted"
	[ $((peak - before)) -gt $((LIMIT / 2)) ]
	is_within $((peak - before)) $((LIMIT * 5 / 4 + SLACK))
	until_true is_back_to "$before"
}
is_back_to() {
	measure
	is_within "$taken" $(($1 + SLACK))
}

run_tests a_host_has_a_store \
	history_of_any_size_takes_at_most_a_quarter_more \
	so_does_what_is_left_after_the_size_has_changed \
	a_stalled_snapshot_keeps_one_copy_and_holds_up_no_write \
	the_highest_limit_follows_from_the_bound \
	${LONG:+a_member_that_catches_up_has_two_stores_at_most}
