#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Leases whose ids were chosen, ranges, and a watch from the compacted revision on.
# The store does not wait for a feature level.

. "${BASH_SOURCE[0]%/*}/lib.sh"

kv() { on "$1" paxosctl kv "${@:2}"; }
number() { sed -n "s/.*\"$1\":\([0-9]*\).*/\1/p"; }
revision_of() { on 1 paxosctl -j kv "$@" | number revision; }
# caught_up I: a watch from a revision asks no quorum, so it may still find history that
# another host has compacted. A linearizable read waits for that compaction.
caught_up() { kv "$1" get c >/dev/null; }
SEVEN=9223372036854775815	# 2^63 + 7

all_of_it_works_at_level_0() {
	stay_at_level_0 4
	modprobe paxos_kv
	for key in a b c d; do
		kv 1 put "$key" 1
	done
	[ "$(kv 2 lease grant 60s --id 7)" = "lease $SEVEN" ]
	refused 1 'a lease with that id already exists' kv 3 lease grant 60s --id 7
	kv 1 put leased x -l "$SEVEN"
	[ "$(kv 3 del a --to c)" != '' ]
	[ "$(kv 2 get --prefix '' | xargs)" = 'c 1 d 1 leased x' ]
	kv 1 put --reserved lock/a/x1 ''
	refused 1 'includes keys of a lock' kv 1 del e --to ''
	kv 1 del --reserved lock/a/x1
	kv 1 txn 'then' get-range c e | grep '^d  1' >&2
	is 1 level 0
}

a_host_is_not_fenced_by_an_id_that_can_come_back() {
	local answer
	answer=$(quietly_on 1 nlsend -k fence-keep group=u32:1 \
		"lease=u64:$SEVEN")
	echo "$answer" >&2
	[[ $answer =~ ^EKEYREJECTED ]]
	answer=$(quietly_on 1 nlsend -k grant group=u32:1 timeout=u32:100 \
		ttl=u64:1000 lease=u64:7)
	echo "$answer" >&2
	[[ $answer =~ ^'EINVAL @lease ids below 2^63' ]]
}

a_watch_from_the_compacted_revision_hears_of_its_deletions() {
	local revision
	revision=$(revision_of del d)
	kv 1 put d 2
	kv 2 compact "$revision"
	caught_up 3
	[ "$(kv 3 watch d -r "$revision" -n 2 | awk '{ print $2 }' | xargs)" = \
		'del put' ]
	refused 1 'history begins after' kv 3 watch d -r $((revision - 1))
}

it_all_comes_back_from_the_disks() {
	local i
	cluster kill 1 2 3
	cluster start 1 2 3
	lead 2
	for i in 1 2 3; do
		[ "$(kv "$i" get --prefix '' | xargs)" = 'c 1 d 2 leased x' ]
	done
	kv 3 lease revoke "$SEVEN"
	refused 1 'no such key' kv 1 get leased
	kv 1 lease grant 60s --id 7
}

# figure NAME COMMAND...: that of selftests/bench/scale.
figure() { "${@:2}" | tee /dev/stderr | awk -v name="$1" '$1 == name { print $3 }'; }

# Here all keeps go through the log. The agents of all hosts may share one processor, and must
# not cause pauses between them.
keeps_share_entries_and_overtake_a_long_one() {
	local entries
	entries=$(figure entries on 2 chrt -f 99 scale leases 100 0 1)
	((entries >= 1 && entries <= 50))
	on 2 scale fill 0 3000
	[ "$(figure overtook on 2 scale stall walks 3000)" -ge 1 ]
	is 1 level 0
}

run_tests all_of_it_works_at_level_0 \
	a_host_is_not_fenced_by_an_id_that_can_come_back \
	a_watch_from_the_compacted_revision_hears_of_its_deletions \
	it_all_comes_back_from_the_disks keeps_share_entries_and_overtake_a_long_one
