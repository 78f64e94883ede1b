#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Hosts far apart, and hosts with slow disks, find a leader in few campaigns.
#
# The state of all hosts is on one ext4, on dm-delay over a loop.

. "${BASH_SOURCE[0]%/*}/lib.sh"

# leader_among I...: one leads, and all of them follow it; it is in $work/leader.
leader_among() {
	local i leader
	leader=$(state "$1" leader)
	[ "$leader" != null ] && is "$leader" wait none || return 1
	for i; do
		is "$i" leader "$leader" || return 1
	done
	echo "$leader" >"$work/leader"
}
# campaigns: how many there were since the last time.
campaigns() {
	local before now
	before=$(cat "$work/campaigns" 2>/dev/null || echo 0)
	now=$(cat "$PAXOS_RUN"/[123].log | grep -c ' campaigns$')
	echo "$now" >"$work/campaigns"
	say "$((now - before)) campaigns"
	[ "$((now - before))" -le 2 ]
}

# The leader dies and comes back, and the others find another one.
replaces_its_leader() {
	local leader
	local -a rest
	leader=$(<"$work/leader")
	cluster kill "$leader"
	mapfile -t rest < <(printf '%s\n' 1 2 3 | grep -vx "$leader")
	until_true leader_among "${rest[@]}"
	campaigns
	on "${rest[0]}" paxosctl propose --timeout 20s 'and again'
	cluster start "$leader"
	until_true leader_among 1 2 3
}

over_round_trips_of_440_ms() {
	cluster up 3
	until_true leader_among 1 2 3
	cluster netem all delay 220ms 10ms
	campaigns
	replaces_its_leader
	cluster heal
}

# delay MS: what a write takes from now on.
delay() {
	logged dmsetup reload paxos-slow --table \
		"0 $(blockdev --getsz "$(<"$work/loop")") delay $(<"$work/loop") 0 0 $(<"$work/loop") 0 $1"
	dmsetup suspend --noflush --nolockfs paxos-slow
	dmsetup resume paxos-slow
}

with_disks_that_take_300_ms_a_write() {
	local i loop state
	need losetup mke2fs dmsetup
	need_module loop
	need_module ext4
	need_module dm-delay
	truncate -s 400M "$work/disk"
	loop=$(losetup --find --show "$work/disk")
	undo "losetup -d $loop"
	echo "$loop" >"$work/loop"
	dmsetup create paxos-slow --table \
		"0 $(blockdev --getsz "$loop") delay $loop 0 0 $loop 0 0"
	undo "dmsetup remove paxos-slow"
	mke2fs -q -t ext4 -m 0 -O ^has_journal /dev/mapper/paxos-slow
	mkdir "$work/slow"
	mount /dev/mapper/paxos-slow "$work/slow"
	undo "umount -l $work/slow"
	cluster kill 1 2 3
	for i in 1 2 3; do
		state=$PAXOS_RUN/state-$i
		mv "$state" "$work/slow/$i"
		mkdir "$state"
		mount --bind "$work/slow/$i" "$state"
	done
	cluster start 1 2 3
	until_true leader_among 1 2 3
	campaigns || true
	delay 300
	replaces_its_leader
	delay 0
}

run_tests \
	over_round_trips_of_440_ms \
	with_disks_that_take_300_ms_a_write
