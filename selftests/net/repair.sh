#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Members repair their damaged files from each other. The rules, and all kinds of
# damage, are in selftests/agent/paxosd/test_repair.c.

. "${BASH_SOURCE[0]%/*}/lib.sh"

KEYS=6

# spoil I TEXT [PATTERN]: change a byte of TEXT in the log of host I, or in those files.
spoil() {
	local found
	# shellcheck disable=SC2086	# a pattern
	found=$(grep -Habo -m1 "$2" "$PAXOS_RUN/state-$1"/${3:-*.wal} | sed -n 1p)
	printf X | logged dd of="${found%%:*}" bs=1 seek="$(cut -d: -f2 <<<"$found")" \
		conv=notrunc status=none
}
newest() { printf '%s\n' "$PAXOS_RUN/state-$1"/*.wal | tail -n 1; }
verify() { paxosd verify "$PAXOS_RUN/$1.conf"; }
# begin I: start its agent, which may not get as far as running the group.
begin() {
	PAXOS_PATIENCE=0 cluster start "$1" 2>/dev/null || true
}
holds_keys() { [ "$(quietly_on "$1" paxosctl kv get -p k | grep -c ' value-')" = "$2" ]; }
shows() { table=$(quietly_on "$1" paxosctl status) && grep "$2" <<<"$table"; }
repaired() { shows "$1" 'this disk: \([0-9]*\) found, \1 repaired'; }
is_fine() { quietly_on "$1" paxosctl status --check; }

three_hosts_hold_some_keys() {
	local n
	cluster up 3 --set AutoReplace=
	until_true on 1 paxosctl kv put first key
	until_true on 1 paxosctl snapshot save "$work/early"
	for ((n = 1; n <= KEYS; n++)); do
		until_true on 1 paxosctl kv put "k$n" "value-$n"
	done
	until_true is_even 1 2 3
	until_true is_idle 3
	log_of 1 >"$work/log"
	cluster kill 1 2 3
	verify 1 | grep 'intact'
}

verify_names_the_place_and_the_slot() {
	local i
	for i in 1 2 3; do
		spoil "$i" "value-$((i + 2))"
	done
	slot=$(awk '/value-3/ { print $1 }' "$work/log")
	refused 2 "lost slot $slot\$" verify 1
	grep '0000000002.wal: damaged at offset' "$work/refused"
	cp -a "$PAXOS_RUN/state-1" "$work/survivor"
}

alone_it_waits_and_names_the_slot() {
	begin 1
	until_true refused 1 'damaged.*has lost slot [0-9]+, and waits' is_fine 1
	is 1 state restoring
}

three_damaged_members_repair_each_other() {
	local i
	cluster start 2 3
	for i in 1 2 3; do
		until_true holds_keys "$i" "$KEYS"
		repaired "$i"
	done
	same_logs 1 2 3
	cmp "$work/log" <(head -n "$(wc -l <"$work/log")" "$work/log-1")
	until_true is_fine 1
}

a_member_that_has_lost_the_end_of_its_log_asks_all_others() {
	until_true on 3 paxosctl kv put k9 value-9
	until_true is_idle 3
	cluster kill 3
	truncate -s 4096 "$(newest 3)"
	cluster start 3
	until_true holds_keys 3 $((KEYS + 1))
	repaired 3
}

a_kernel_that_still_runs_says_what_the_log_held() {
	local incarnation
	incarnation=$(state 3 incarnation)
	until_true on 3 paxosctl kv put k9 value-9
	cluster kill --agent 3
	rm "$(newest 3)"
	cluster start 3
	until_true repaired 3
	until_true on 3 paxosctl kv put k9 value-9
	is 3 incarnation "$incarnation"
}

the_scrub_repairs_a_log_and_a_snapshot_while_the_member_runs() {
	local incarnation
	incarnation=$(state 2 incarnation)
	spoil 2 value-2
	spoil 2 paxossnp '0*.snapshot'
	until_true test -e "$PAXOS_RUN/state-2/damaged.snapshot"
	until_true shows 2 'this disk: 3 found, 3 repaired'
	until_true on 2 paxosctl kv put k9 value-9
	is 2 incarnation "$incarnation"
	until_true is_fine 2
	until_true compgen -G "$PAXOS_RUN/state-2/0*.snapshot"
	cluster kill 2 3
	verify 2
	verify 3
	cluster start 2 3
	until_true holds_keys 2 $((KEYS + 1))
	same_logs 1 2 3
	rolling_reboot 1 2 3
}

a_value_that_all_have_lost_gives_way_to_a_snapshot_and_the_files_are_kept() {
	local i
	until_true on 1 paxosctl kv put k9 everywhere
	until_true is_even 1 2 3
	for i in 1 2 3; do
		on "$i" paxosctl snapshot save "$work/late-$i"
	done
	until_true on 1 paxosctl kv put last key
	until_true is_idle 3
	cluster kill 1 2 3
	for i in 1 2 3; do
		spoil "$i" everywhere
	done
	cluster start 1 2 3
	for i in 1 2 3; do
		until_true holds_keys "$i" "$KEYS"
	done
	# Whichever was repaired first keeps them: see scenario/trim for the others.
	grep -la value-1 "$PAXOS_RUN"/state-[123]/damaged.*/*.wal.damaged
	on 2 paxosctl kv get k9 | grep everywhere
}

a_last_survivor_is_salvaged_and_keeps_its_files() {
	local conf=$PAXOS_RUN/1.conf state=$PAXOS_RUN/state-1 slot
	slot=$(awk '/value-3/ { print $1 }' "$work/log")
	cluster kill 1 2 3
	rm -r "$state"
	cp -a "$work/survivor" "$state"
	ip -n paxos-net link set port1 up
	refused 1 "the value of slot $slot is lost" on 1 paxosctl recover -c "$conf" </dev/null
	diff -r -x lock "$work/survivor" "$state"
	on 1 paxosctl recover -c "$conf" --confirm "$(config_of 1 Cluster)" >"$work/said"
	grep "the value of slot $slot is lost" "$work/said"
	cmp "$work/survivor/0000000002.wal" "$state"/damaged.*/0000000002.wal.damaged
	sed -i "s/^Cluster = .*/$(grep -om1 'Cluster = .*' "$work/said")/" "$conf"
	cluster start 1
	until_true holds_keys 1 $((KEYS - 1))
	rolling_reboot 1
}

is_trimmed() { [ ! -e "$PAXOS_RUN/state-$1/0000000002.wal" ]; }

a_trimmed_log_and_its_damaged_snapshots_are_repaired_from_others() {
	local file
	cluster down
	cluster up 3 --set AutoReplace= --mtu 9000 --set LogSpace=16M --set Memory=4M
	until_true on 1 paxosctl kv put k1 value-1
	until_true on 1 burst -n 700 -l 30000 -r "${PATIENCE}000" fill >/dev/null
	until_true is_trimmed 3
	until_true on 3 paxosctl kv put k2 value-2
	until_true on 3 paxosctl kv put last key
	until_true is_idle 3
	cluster kill 3
	spoil 3 value-2
	for file in "$PAXOS_RUN"/state-3/0*.snapshot; do
		spoil 3 value-1 "${file##*/}"
	done
	cluster start 3
	until_true holds_keys 3 2
	until_true repaired 3
	until_true is_fine 3
	cluster kill 3
	verify 3
}

run_tests \
	three_hosts_hold_some_keys \
	verify_names_the_place_and_the_slot \
	alone_it_waits_and_names_the_slot \
	three_damaged_members_repair_each_other \
	a_member_that_has_lost_the_end_of_its_log_asks_all_others \
	${full:+a_kernel_that_still_runs_says_what_the_log_held} \
	the_scrub_repairs_a_log_and_a_snapshot_while_the_member_runs \
	${full:+a_value_that_all_have_lost_gives_way_to_a_snapshot_and_the_files_are_kept} \
	a_last_survivor_is_salvaged_and_keeps_its_files \
	${full:+a_trimmed_log_and_its_damaged_snapshots_are_repaired_from_others}
