#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Stores that release 1e1d7c9 has written (selftests/cluster/released) open from their
# logs and from their snapshots. The gateways find their clients' data in them, and
# change it as that release did.

. "${BASH_SOURCE[0]%/*}/lib.sh"
released=$top/selftests/cluster/released
# shellcheck source=../cluster/released/answers.bash
. "$released/answers.bash"
# shellcheck source=../cluster/released/archives.bash
. "$released/archives.bash"
# shellcheck source=../cluster/released/gateways.bash
. "$released/gateways.bash"
. "${BASH_SOURCE[0]%/*}/counted.bash"

kv() { on "$1" paxosctl kv "$2" -t "${PATIENCE}s" "${@:3}"; }

# The store gets a snapshot only if the kernel does not hold the whole log.
hold_few_slots() { sed -i '/^\[Group\]/a Window = 16\nLogSize = 32' "$PAXOS_RUN/1.conf"; }
# loaded_snapshot SLOT: on host 1.
loaded_snapshot() { grep "kv lacks slots.* the snapshot .* slot $1$" "$PAXOS_RUN/1.log"; }

# opens LEVEL
opens() {
	local i
	cluster start 1 2
	for i in 1 2; do
		same "level-$1/member-$i" answer_member "$i"
		is "$i" level "$1"
	done
	lead 1
	for i in 1 2; do
		same "level-$1/store" answer_large_store "$i"
	done
}

a_group_at_feature_level_3_opens() {
	cluster up 2 --no-agents
	# As if they had agents, which were killed.
	sed -i 's/ agents=.*/ agents=1/' "$PAXOS_RUN/hosts"
	unpack level-3 1 2
	opens 3
	kv 2 put one more
}

# That log is too short for hold_few_slots.
its_snapshot_is_restored() {
	cluster kill 1 2
	unpack level-3 1
	cp "$PAXOS_RUN"/state-1/*016.snapshot "$PAXOS_RUN/saved.snapshot"
	one_member 1
	restore
	is 1 level 3
	lead 1
	same_restored level-3/store answer_large_store 1
}

# Member 1 starts from a snapshot, and member 2 replays the log.
a_group_at_feature_level_4_opens() {
	cluster kill 1 2
	unpack level-4 1 2
	hold_few_slots
	opens 4
	loaded_snapshot 73
}

a_transaction_that_lacked_its_last_fragment_is_completed() {
	local i
	# paxosctl refuses to propose an entry of the store.
	on 1 nlsend propose group=u32:1 "timeout=u32:${PATIENCE}000" \
		"value=hex:$(od -An -v -tx1 "$PAXOS_RUN/last-fragment" | tr -d ' \n')" |
		grep -x ok >&2
	for i in 1 2; do
		kv "$i" get --raw large/late | cmp - <(seq -f %01023g 40)
	done
}

a_recovery_that_the_release_began_is_finished() {
	cluster kill 1 2
	unpack level-4-recovered 1
	hold_few_slots
	cluster start 1
	lead 1
	same_restored level-4/store answer_large_store 1
	loaded_snapshot 87
	# New revisions follow the gap.
	kv 1 put one more
	[ "$(state 1 commit)" -gt 1000000 ]
}

a_key_from_a_snapshot_notifies_when_its_lease_ends() {
	kv 1 lease revoke 9223372036854775811	# --id 3
	[ "$(field version "$(kv 1 get -j small/gone)")" = 2 ]
}

the_gateways_read_and_change_their_data_from_a_log() {
	cluster kill 1
	unpack gateways 1
	cluster start 1
	lead 1
	gateways_repeat gateways read write
}

they_read_and_change_it_from_a_snapshot() {
	cluster kill 1
	unpack gateways-trimmed 1
	cluster start 1
	lead 1
	gateways_repeat gateways read write
}

# The writes resume a ZooKeeper session, which is not valid in a new cluster.
they_read_it_from_a_restored_backup() {
	cluster kill 1
	restore
	lead 1
	compacted=1 gateways_repeat gateways read
}

run_tests \
	a_group_at_feature_level_3_opens \
	its_snapshot_is_restored \
	a_group_at_feature_level_4_opens \
	a_transaction_that_lacked_its_last_fragment_is_completed \
	a_recovery_that_the_release_began_is_finished \
	a_key_from_a_snapshot_notifies_when_its_lease_ends \
	the_gateways_read_and_change_their_data_from_a_log \
	they_read_and_change_it_from_a_snapshot \
	they_read_it_from_a_restored_backup
