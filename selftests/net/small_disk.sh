#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The log's disk is much smaller than the LogSpace that paxosd config writes. Members have
# equal logs and fill up together, so this one gets no help from others.

. "${BASH_SOURCE[0]%/*}/lib.sh"

DISK=36		# MiB: two segments of the usual size, and no third
STATE=$PAXOS_RUN/state-1
CONF=$PAXOS_RUN/1.conf

is_fine() { quietly_on 1 paxosctl status --check; }
has_large_segments() { [ "$(stat -c %s "$STATE/spare")" = $((16 << 20)) ]; }
# leave KIB: another file takes the rest of the disk.
leave() { fallocate -l $(($(df -k "$STATE" | awk 'NR == 2 { print $4 }') - $1))K "$STATE/other"; }

comes_back() {
	cluster start 1
	until_true on 1 paxosctl kv put new key
	[ "$(on 1 paxosctl kv get --raw greeting)" = hello ]
	until_true is_not 1 log_first 1
}

# Older builds left the same files with LogSpace = 2G.
without_log_space_the_log_fills_the_disk() {
	# Memory shrinks with the disk, which must have room for it.
	cluster up 1 --set Memory=8M
	cluster kill 1
	rm -r "${STATE:?}"/*
	mount -t tmpfs -o "size=${DISK}M,mode=700" small "$STATE"
	sed -i 's/^LogSpace/#&/' "$CONF"
	on 1 paxosd setup --alone "$CONF"
	cluster start 1
	until_true on 1 paxosctl kv put greeting hello
	spawn 1 burst -n $((DISK * 32)) -o 8 -l 32768 -t 60000 -r 60000 fill >/dev/null
	until_true grep 'No space left.*Nothing more is acknowledged' "$PAXOS_RUN/1.log"
	stop_spawned
	cluster kill --agent 1
	cp -a "$STATE" "$work/full"
	sed -i 's/^#LogSpace/LogSpace/' "$CONF"
}

with_it_a_restarted_agent_makes_room() {
	comes_back
	until_true is_fine
}

so_does_a_rebooted_host_with_almost_no_free_space() {
	cluster kill 1
	rm -r "${STATE:?}"/*
	cp -a "$work/full/." "$STATE"
	leave 128
	comes_back
	rm "$STATE/other"
}

the_log_stays_within_the_disk_and_reports_that_limit() {
	: >"$PAXOS_RUN/1.log"
	on 1 burst -n $((DISK * 32)) -o 8 -l 32768 -t 60000 -r 60000 more >"$work/acks"
	all_chosen "$work/acks" $((DISK * 32))
	not grep 'No space' "$PAXOS_RUN/1.log"
	[ "$(state 1 log_space)" -le $((DISK / 2 << 20)) ]
	until_true is_fine
}

a_disk_that_is_too_small_is_reported() {
	cluster kill 1
	sed -i '/^Memory/d' "$CONF"
	cluster start 1
	until_true refused 1 "the log's disk is too small.* at least 80 MiB" is_fine
	mount -o remount,size=8G "$STATE"
	until_true is_fine
	until_true is 1 log_space $((2 << 30))
	until_true has_large_segments
	rolling_reboot 1
}

run_tests \
	without_log_space_the_log_fills_the_disk \
	with_it_a_restarted_agent_makes_room \
	so_does_a_rebooted_host_with_almost_no_free_space \
	the_log_stays_within_the_disk_and_reports_that_limit \
	a_disk_that_is_too_small_is_reported
