#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Each new host gets its own id, and counts only once its disk holds the store.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "$here/installed.bash"

state_of() { echo "$PAXOS_RUN/lib-$1/1"; }
start() { shell "$1" 'systemctl start paxosd@one'; }
# A host cannot copy a snapshot while a directory has the name of the temporary file.
block_snapshots() { mkdir "$(state_of "$1")/snapshot.fetched"; }
allow_snapshots() { rmdir "$(state_of "$1")/snapshot.fetched"; }

a_restored_host_has_its_store_only_in_a_snapshot() {
	need_module paxos_kv
	install_hosts 3
	new_cluster 1
	until_true on 1 paxosctl kv put key saved
	shell 1 'paxosctl snapshot save /var/backups/first'
	wipe 1
	shell 1 "paxosd config 10.77.0.1 >$CONF; paxosctl snapshot restore -c $CONF /var/backups/first"
	start 1
	until_true on 1 paxosctl confirm --yes
	until_true on 1 paxosctl kv put later acknowledged
}

hosts_that_have_only_the_log_are_not_promoted() {
	local i
	for i in 2 3; do
		set_up_new "$i" $((i - 1))
		block_snapshots "$i"
		start "$i"
	done
	until_true is_even 1 2 3
	refused 1 'member 2 does not hold the state' on 1 paxosctl member promote --wait 3s 2
	is 1 voters 1
}

they_vote_once_they_have_the_snapshot() {
	allow_snapshots 2
	allow_snapshots 3
	until_true is 1 voters 3
	until_true is_fine 1
}

voters_without_the_store_are_reported() {
	local i
	for i in 2 3; do
		power_off "$i"
		rm "$(state_of "$i")"/[0-9]*.snapshot
		block_snapshots "$i"
		start "$i"
	done
	until_true refused 1 'voters lack the state.*: 2 3' on 1 paxosctl status --check
}

the_only_copy_cannot_leave_whoever_leads() {
	local i
	for i in 2 1; do
		lead "$i"
		refused 1 'only 0 .* hold the state' on 1 paxosctl member remove -t 1s 1
		refused 1 'only 0 .* hold the state' on 1 paxosctl member demote -t 1s 1
	done
}

# The leader's new agent has never heard that of host 1, whose kernel is up.
nor_while_nobody_knows_that_it_is_one() {
	shell 1 'systemctl stop paxosd@one'
	shell 2 'systemctl restart paxosd@one'
	lead 2
	refused 1 'only 0 .* hold the state' on 2 paxosctl member remove -t 1s 1
	start 1
}

it_leaves_when_the_others_have_the_store() {
	allow_snapshots 2
	allow_snapshots 3
	until_true is_fine 1
	on 1 paxosctl member remove 1
	until_true is_fine 2
	wipe 1
	until_true holds 2 key saved
	until_true holds 3 later acknowledged
}

of_parallel_additions_of_one_id_only_one_succeeds() {
	local i added=0 pids=()
	cluster netem all delay 20ms
	for i in 11 12 13 14; do
		spawn $((2 + i % 2)) paxosctl member add 20 "10.77.0.$i"
		pids+=($!)
	done
	for i in "${pids[@]}"; do
		if wait "$i"; then
			added=$((added + 1))
		fi
	done
	logged test $added -eq 1
	on 2 paxosctl member remove 20
	cluster heal
	rolling_reboot 2 3
}

run_tests \
	a_restored_host_has_its_store_only_in_a_snapshot \
	hosts_that_have_only_the_log_are_not_promoted \
	they_vote_once_they_have_the_snapshot \
	voters_without_the_store_are_reported \
	the_only_copy_cannot_leave_whoever_leads \
	nor_while_nobody_knows_that_it_is_one \
	it_leaves_when_the_others_have_the_store \
	of_parallel_additions_of_one_id_only_one_succeeds
