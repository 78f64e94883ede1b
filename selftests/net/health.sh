#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# paxosctl health with real system calls, and a real file system that freezes.
# ../system/scenario/stages.c has the rest.

. "${BASH_SOURCE[0]%/*}/lib.sh"

# health HOST: the object, in "$work/health"; the exit status is the tool's
health() { on "$1" paxosctl -j health -t 2s >"$work/health"; }
stage() { field "$1" "$(<"$work/health")"; }
# in_order STAGE...: each is known, and none before the one that it follows
in_order() {
	local name last=0 now
	for name; do
		now=$(stage "$name")
		[ "$now" -ge "$last" ]
		last=$now
	done
}

the_leader_tells_each_stage() {
	# The tests choose the leader.
	cluster up 3 --set Election=no
	lead 1
	on 1 paxosctl propose 'a value'
	health 1
	cat "$work/health" >&2
	[ "$(stage healthy)" = true ]
	in_order accepted_ns chosen_ns delivered_ns elapsed_ns total_ns
	[ "$(stage netlink_ns)" -gt 0 ]
	[ "$(stage leader)" -eq 1 ]
	until_true all_are_up
	[ "$(grep -vc '^  note: ' "$work/line")" -eq 1 ]
}

all_are_up() {
	on 1 paxosctl health >"$work/line" || return
	grep -E '^group 1: fine: slot [0-9]+ in .* netlink .*, accepted .*, chosen .*; leader 1, 3 of 3 up$' \
		"$work/line"
}

the_others_name_a_disk_that_freezes_while_the_group_is_idle() {
	local state=$PAXOS_RUN/state-3
	need mke2fs fsfreeze
	need_module ext4
	truncate -s 300M "$work/disk"
	mke2fs -q -t ext4 -m 0 -J size=4 "$work/disk"
	cluster kill --agent 3
	mv "$state" "$state.old"
	mkdir "$state"
	mount -o loop "$work/disk" "$state"
	cp -a "$state.old/." "$state"
	cluster start 3
	until_true is_idle 3
	until_true on 2 paxosctl status --can-stop self
	fsfreeze -f "$state"
	trap 'fsfreeze -u "$PAXOS_RUN/state-3"; end_test' EXIT
	until_true refused 1 'the disk of member 3 has stalled' on 2 paxosctl status --check
	refused 1 '"can_stop":false' on 2 paxosctl -j status --can-stop self
	refused 0 'group 1: degraded: ' on 2 paxosctl health
	refused 0 '^ +3 +no ' on 2 paxosctl top -n 1 -i 100ms
}

run_tests \
	the_leader_tells_each_stage \
	the_others_name_a_disk_that_freezes_while_the_group_is_idle
