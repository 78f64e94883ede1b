#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# How much of the kernel's memory a group takes on each of its hosts while it is idle.

. "${BASH_SOURCE[0]%/*}/lib.sh"

GROUPS_MADE=20		# with three members each, all of them here
MOST=128		# KiB for one member

# each_group COMMAND...: with the number of each group at its end.
each_group() {
	local i
	for ((i = 2; i < 2 + GROUPS_MADE; i++)); do
		"$@" "$i"
	done
}
members_add() {
	local i port=$((8000 + $1))
	for i in 1 2 3; do
		quietly_on "$i" paxosctl group add "$1" -k "$work/key" --self "$i" \
			--cluster 00112233445566778899aabbccddeeff --start \
			--durability memory -m "1,10.77.0.1:$port" \
			-m "2,10.77.0.2:$port" -m "3,10.77.0.3:$port"
	done
}
members_delete() {
	local i
	for i in 1 2 3; do
		quietly_on "$i" paxosctl group del "$1"
	done
}
decide() {
	quietly_on 1 paxosctl campaign --wait -t 10s -g "$1" >"$work/said"
	quietly_on 1 paxosctl propose -g "$1" -t 10s 'something' >"$work/said"
}

# taken SINCE MEMBERS: KiB for each of them.
taken() {
	local cache
	sync
	echo 3 >/proc/sys/vm/drop_caches
	# Linux 7.3 keeps most of a MiB of freed objects in its slab caches.
	for cache in /sys/kernel/slab/*/shrink; do
		echo 1 >"$cache"
	done
	echo $((($(memory) - $1) / $2))
}
takes_at_most() {
	taken "$(<"$work/before")" $((3 * GROUPS_MADE)) >"$work/taken" &&
		[ "$(<"$work/taken")" -le "$1" ]
}

an_idle_member_takes_at_most_128_KiB() {
	cluster up 3 --no-agents
	config_of 1 Key >"$work/key"
	# What is needed once does not count.
	members_add 1
	decide 1
	taken 0 1 >"$work/before"
	each_group members_add
	each_group decide
	until_true takes_at_most "$MOST" || wrong "it takes $(<"$work/taken") KiB"
	say "$(<"$work/taken") KiB"
}

and_gives_it_back() {
	each_group members_delete
	until_true takes_at_most 8 || wrong "$(<"$work/taken") KiB are left"
}

run_tests \
	an_idle_member_takes_at_most_128_KiB \
	and_gives_it_back
