#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Years in minutes: a cluster from `paxosd config`, with a small log and a small
# store, takes many times their size through host 1, and then loses that host.
# Until then, no command of the store runs on another host.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/counted.bash"

LOG=16384 STORE=2048	# KiB
LAPS=$(scaled 20 10)
ROUNDS=33		# of kv_churn, 500 KiB each: a lap is more than LOG

kv() { on "$1" paxosctl kv "$2" -t "${PATIENCE}s" "${@:3}"; }
is_fine() { quietly_on "$1" paxosctl status --check >&2; }
all_keys() { kv "$1" get --prefix '' | tr -s .; }
# KiB in all state directories; files come and go meanwhile.
disk() { { du -skc "$PAXOS_RUN"/state-* 2>"$work/du" || true; } | awk 'END { print $1 }'; }
# KiB of the kernel and of all processes, without files in memory.
ram() { echo $(($(memory) - $(awk '/^Shmem:/ { print $2 }' /proc/meminfo))); }

a_cluster_is_founded() {
	# Jumbo frames only save time. Memory may be half of LogSpace at most.
	cluster up 3 --mtu 9000 --set LogSpace=$((LOG / 1024))M --set Memory=$((LOG / 2048))M
	until_true is_fine 1
	until_true kv 1 limit "$((STORE / 1024))M"
	until_true kv 1 lease grant 3600s >"$work/granted"
	sed -n 's/^lease //p' "$work/granted" >"$work/lease"
	until_true kv 1 put leased 'from the start' -l "$(<"$work/lease")"
	until_true kv 1 put oldest 'written once'
}

it_takes_many_times_its_limits_through_one_host() {
	local lap i
	for ((lap = 0; lap < LAPS; lap++)); do
		on 1 kv_churn "$(<"$work/lease")" $((lap * ROUNDS + 1)) $(((lap + 1) * ROUNDS))
		echo "$(disk) $(ram)" >>"$work/series"
	done
	for i in 1 2 3; do
		until_true is_fine "$i"
	done
}

# least COLUMN FIRST,LAST: of these laps. Use goes up and down; a leak raises its floor.
least() { sed -n "$2p" "$work/series" | cut -d ' ' -f "$1" | sort -n | sed -n 1p; }

# Between the two periods, each host takes LAPS / 2 times LOG.
memory_and_disk_use_are_flat() {
	local early=$((LAPS / 5)),$((LAPS / 2)) late=$((LAPS * 7 / 10)),$LAPS
	say 'KiB on the disks and in memory:'
	cat "$work/series" >&2
	[ "$(wc -l <"$work/series")" -eq "$LAPS" ]
	[ "$(least 1 "$late")" -le $((3 * (LOG + 3 * STORE))) ]
	[ "$(least 1 "$late")" -le $(($(least 1 "$early") + LOG / 2)) ]
	[ "$(least 2 "$late")" -le $(($(least 2 "$early") + LOG / 2)) ]
}

has_all_keys() { all_keys "$1" | diff "$work/expected" - >&2; }

every_key_outlives_that_host() {
	{
		printf "churn/%d  $((LAPS * ROUNDS)).\n" {0..15}
		printf '%s\n' 'leased  from the start' 'oldest  written once'
	} | LC_ALL=C sort >"$work/expected"
	cluster kill 1
	rm -r "$(directory 1)"
	until_true has_all_keys 2
	until_true has_all_keys 3
}

and_a_reboot_of_the_others() {
	cluster kill 2 3
	cluster start 2 3
	until_true has_all_keys 2
	until_true has_all_keys 3
	until_true kv 2 lease keep "$(<"$work/lease")"
	until_true on 3 paxosctl lock -t 10s churn -- true
}

run_tests \
	a_cluster_is_founded \
	it_takes_many_times_its_limits_through_one_host \
	memory_and_disk_use_are_flat \
	every_key_outlives_that_host \
	and_a_reboot_of_the_others
