#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# What a large store and an old log need, at a small scale: snapshots that follow
# the log's size on disk, a start that reads little, and a member that catches up
# although copying the snapshot takes longer than filling the log.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/counted.bash"

LENGTH=30000
PER_MIB=34

# write MIB: to 100 keys.
write() { on 1 kv_burst key $(($1 * PER_MIB)) "$LENGTH" 16 100; }
kv() { on "$1" paxosctl kv "$2" -t "${PATIENCE}s" "${@:3}"; }
shows() { quietly_on "$1" paxosctl status 1 | grep -E "$2" >&2; }

small_writes_count_with_their_blocks() {
	local before
	cluster up 1 --set SnapshotAfter=1M --set LogSize=64 --set Window=32
	lead 1
	kv 1 put oldest 'written once'
	until_true behind 1 0
	before=$(newest 1)
	on 1 kv_burst small 400 64 1
	until_true behind 1 "$before"
}

a_start_skips_the_old_log_and_deletes_none_of_it() {
	local bytes commit
	fill $((70 * PER_MIB)) old "$LENGTH"
	on 1 paxosctl snapshot save "$work/saved"
	until_true test -e "$(directory 1)/summary.snapshot"
	commit=$(state 1 commit)
	cluster kill 1
	cluster start 1
	lead 1
	kv 1 get oldest | grep 'written once'
	bytes=$(sed -n 's/^rchar: //p' "/proc/$(agent_pid 1)/io")
	say "read $bytes bytes of $(state 1 log_bytes)"
	# All of it would be read twice.
	[ "$bytes" -lt $(($(state 1 log_bytes) * 3 / 2)) ]
	is 1 log_first 1
	log_of 1 | grep "^ *$((commit - 32)) " >"$work/held"
}

one_snapshot_is_enough_while_the_log_fills_and_progress_is_shown() {
	local i
	cluster down
	cluster up 3 --mtu 9000 --set LogSpace=16M --set Memory=4M \
		--set TransferRate=1M
	lead 1
	kv 1 limit 7M
	until_true is_even 1 2 3
	cluster kill 3
	sed -i "s|^Self = 3|&\nMetrics = $work/3.prom|" "$PAXOS_RUN/3.conf"
	write 20
	cluster start 3
	until_true is 3 work copy_snapshot
	write 14
	until_true shows 3 '^  copying the log: [0-9]+ of [0-9]+ slots \([0-9]+ %\)$'
	until_true grep 'progress_ratio{.*work="copy_log"' "$work/3.prom"
	until_true grep 'copying the log: ' "$PAXOS_RUN/3.log"
	for i in 1 2; do
		sed -i '/^TransferRate/d' "$PAXOS_RUN/$i.conf"
		kill -HUP "$(agent_pid "$i")"
	done
	kv 1 put newest 'written last'
	until_true is_even 1 2 3
	kv 3 get newest | grep 'written last'
	[ "$(grep -c 'sent its snapshot' "$PAXOS_RUN/3.log")" -eq 1 ]
}

run_tests \
	small_writes_count_with_their_blocks \
	a_start_skips_the_old_log_and_deletes_none_of_it \
	one_snapshot_is_enough_while_the_log_fills_and_progress_is_shown
