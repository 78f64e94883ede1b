#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A backup holds every write that was acknowledged before it began, or says that it may not.

. "${BASH_SOURCE[0]%/*}/lib.sh"

put() { until_true on 1 paxosctl kv put "$1" "value-$1"; }
save() { rm -f "$work/backup" && on 3 paxosctl snapshot save "$@"; }
save_to_output() { on 3 paxosctl snapshot save "$@" - >"$work/backup"; }
# holds KEY: the backup is intact, and has it.
holds() { paxosctl snapshot show "$work/backup" && grep -qa "value-$1" "$work/backup"; }

a_lagging_follower_catches_up_first() {
	need_module sch_netem
	cluster up 3
	lead 1
	put first
	until_true on 3 paxosctl kv get first
	tc -n paxos-net qdisc add dev port3 root netem delay 700ms
	put late
	save -j "$work/backup" >"$work/json"
	tc -n paxos-net qdisc del dev port3 root
	holds late
	grep '"stale":false' "$work/json"
	cp "$work/backup" "$work/complete"
}

a_host_that_is_cut_off_saves_what_it_has_and_says_so() {
	cluster unplug 1 3
	put unseen
	refused 2 'may be stale: .*quorum' save "$work/backup"
	holds late
	refused 2 '"stale":true' save_to_output -j -t 100ms
	holds late
	refused 1 'No such file' save -t 100ms "$work/nowhere/backup"
}

it_is_marked_and_replaces_no_complete_backup() {
	local file before
	refused 2 stale save -t 100ms "$work/backup"
	paxosctl snapshot show "$work/backup" | grep '^  stale: '
	gzip <"$work/complete" >"$work/complete.gz"
	for file in "$work"/complete{,.gz}; do
		before=$(sha256sum "$file")
		refused 2 "writing $file.stale" on 3 paxosctl snapshot save -t 100ms "$file"
		refused 2 "writing $file.stale" on 3 paxosctl snapshot save -t 100ms --rescue "$file"
		[ "$(sha256sum "$file")" = "$before" ]
		paxosctl -j snapshot show "$file" | grep '"stale":false,"rescued":false'
		paxosctl -j snapshot show "$file.stale" | grep '"stale":true,"rescued":true'
	done
}

nor_one_on_a_disk() {
	local device
	need losetup
	need_module loop
	truncate -s 1M "$work/disk"
	device=$(losetup --find --show "$work/disk")
	undo "losetup -d $device"
	refused 2 'saved, but may be stale' on 3 paxosctl snapshot save -t 100ms "$device"
	cat "$work/complete" >"$device"
	refused 1 'name another place' on 3 paxosctl snapshot save -t 100ms "$device"
	paxosctl -j snapshot show "$device" | grep '"stale":false'
}

a_rescue_says_so_too_but_succeeds() {
	refused 0 'may be stale' save -j --rescue "$work/backup"
	grep '"stale":true' "$work/refused"
	holds late
}

a_quorum_that_returns_in_time_is_waited_for() {
	local pid
	save -t "${PATIENCE}s" "$work/backup" &
	pid=$!
	cluster heal
	wait "$pid"
	holds unseen
	refused 0 '"stale":false' save -j -t "${PATIENCE}s" --rescue "$work/backup"
	paxosctl snapshot show "$work/backup" | grep '^  rescued: '
}

a_removed_host_says_so() {
	until_true on 1 paxosctl member remove 3
	put removed
	refused 2 'may be stale' save "$work/backup"
	holds unseen
	rolling_reboot 1 2
}

run_tests \
	a_lagging_follower_catches_up_first \
	a_host_that_is_cut_off_saves_what_it_has_and_says_so \
	it_is_marked_and_replaces_no_complete_backup \
	nor_one_on_a_disk \
	a_rescue_says_so_too_but_succeeds \
	a_quorum_that_returns_in_time_is_waited_for \
	a_removed_host_says_so
