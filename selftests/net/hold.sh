#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Every member holds what the group stores, whichever host the clients use, and
# trims its log only behind a snapshot of it.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/counted.bash"

# Jumbo frames only save time.
SMALL=(--mtu 9000 --set TransferRate=64M --set LogSpace=16M --set Memory=4M)

# Unlike a command of the store, this does not open it.
holds_store() { [[ $(status "$1") == *'"consumer":"kv"'* ]]; }
has_key() { [ "$(on "$1" paxosctl kv get -t "${PATIENCE}s" precious)" = 'precious  data' ]; }
is_fine() { quietly_on "$1" paxosctl status --check >&2; }
trimmed() { [ "$(state "$1" log_first)" -gt "$2" ]; }
plain() { on 1 burst -n "$1" -o 8 -l 30000 -t 60000 -r 60000 plain >"$work/acks"; }
# overflow I...: choose plain values until these logs have lost all that they hold.
overflow() {
	local i commit
	commit=$(state 1 commit)
	plain 400
	for i; do
		until_true trimmed_or_more "$i" $((commit + 1))
	done
}
trimmed_or_more() { trimmed "$@" || { plain 40 && false; }; }
# covered I NAME: its newest snapshot has that section, and reaches its log.
covered() {
	local first
	first=$(state "$1" log_first) && behind "$1" $((first - 2)) &&
		[[ $(paxosctl -j snapshot show "$(snapshots "$1" | tail -n 1)") == *"\"$2\""* ]]
}
# retire NAME I...: restart these agents with that RetiredSubsystems, or without.
retire() {
	local i
	cluster kill --agent "${@:2}"
	for i in "${@:2}"; do
		sed -i "/^Retired/d${1:+; /^Self/a RetiredSubsystems = $1}" "$PAXOS_RUN/$i.conf"
	done
	cluster start "${@:2}"
}

plain_values_are_trimmed_without_loading_the_store() {
	cluster up 3 "${BULK[@]}" "${SMALL[@]}"
	lead 1
	on 3 paxosctl propose first
	until_true is_idle 3
	cluster kill 3
	overflow 1 2
	not holds_store 1
	not holds_store 2
	refused 1 'no kernel subsystem' on 1 paxosctl snapshot save "$work/backup"
}

a_member_that_was_away_too_long_and_a_joiner_catch_up() {
	cluster start 3
	cluster grow
	on 1 paxosctl member add 4 10.77.0.4:7400
	cluster start 4
	until_true covered 4 kv
	until_true is_even 1 2 3 4
	grep 'continues after the snapshot' "$PAXOS_RUN/3.log" >&2
	not holds_store 3
	not holds_store 4
}

the_first_put_after_that_reaches_every_member() {
	local i
	on 1 paxosctl kv put -t "${PATIENCE}s" precious data
	until_true is_even 1 2 3 4
	for i in 2 3 4; do
		until_true holds_store "$i"
		on "$i" paxosctl snapshot save "$work/backup"
		grep -q precious "$work/backup"
	done
	on 1 paxosctl member remove 4
	cluster kill 4
}

a_subsystem_on_one_host_is_missed_on_the_others() {
	need_counted
	counted 1 open 1 0
	on 1 paxosctl propose counted
	until_true is 2 snapshot_lacks counted
	until_true refused 1 counted is_fine 2
}

they_trim_behind_copies_of_its_snapshots() {
	need_counted
	overflow 2 3
	until_true covered 2 counted
	until_true covered 3 counted
}

both_outlive_that_host() {
	local sum
	need_counted
	until_true is_even 1 2 3
	until_true says 1 last "$(state 1 commit)"
	sum=$(tells 1 sum)
	cluster kill 1
	counted 1 close
	counted 2 open 1
	until_true says 2 sum "$sum"
	lead 2
	has_key 2
	has_key 3
}

a_retired_subsystem_is_not_missed() {
	need_counted
	refused 1 RetiredSubsystems on 3 paxosctl snapshot save "$work/backup"
	retire counted 3
	on 3 paxosctl snapshot save "$work/backup"
	is 3 snapshot_lacks null
	counted 2 close
}

# Version 1.3 left clusters like this: two members have trimmed without a snapshot.
members_that_lack_the_store_say_so() {
	cluster down
	cluster up 3 "${BULK[@]}" "${SMALL[@]}" --set RetiredSubsystems=kv
	lead 1
	on 1 paxosctl kv put -t "${PATIENCE}s" precious data
	overflow 2 3
	on 1 paxosctl kv put -t "${PATIENCE}s" recent data
	until_true is_even 1 2 3
	cluster kill --agent 1 2 3
	rm -f "$PAXOS_RUN"/state-[23]/*.snapshot
	retire '' 2 3
	lead 2
	until_true refused 1 "lacks the state of 'kv'" is_fine 2
}

they_heal_when_the_member_that_has_it_is_back() {
	local i
	retire '' 1
	for i in 2 3; do
		until_true holds_store "$i"
		until_true covered "$i" kv
		until_true is_fine "$i"
	done
	cluster kill --agent 1
	on 1 paxosctl group del 1
	lead 2
	has_key 2
	has_key 3
}

# It begins in an epoch before its generation, where no member can be its witness.
a_reinstalled_host_catches_up_from_trimmed_logs() {
	rm -r "$PAXOS_RUN/state-1"
	cluster start 1
	until_true grep 'will never know earlier ones' "$PAXOS_RUN/1.log"
	until_true is 1 voters 3
	until_true is_fine 1
	has_key 1
}

members_without_a_disk_hold_it_too() {
	cluster down
	cluster up 3 "${BULK[@]}" --durability memory --set LogSize=512 --set Window=128
	lead 1
	on 1 paxosctl kv put -t "${PATIENCE}s" precious data
	until_true holds_store 2
	until_true holds_store 3
	# In steps: without a disk, a store that falls behind is lost.
	for _ in 1 2 3; do
		fill 200 plain
		has_key 2
		has_key 3
	done
	cluster kill 1
	lead 2
	has_key 3
}

run_tests \
	plain_values_are_trimmed_without_loading_the_store \
	a_member_that_was_away_too_long_and_a_joiner_catch_up \
	the_first_put_after_that_reaches_every_member \
	a_subsystem_on_one_host_is_missed_on_the_others \
	they_trim_behind_copies_of_its_snapshots \
	both_outlive_that_host \
	a_retired_subsystem_is_not_missed \
	members_that_lack_the_store_say_so \
	they_heal_when_the_member_that_has_it_is_back \
	a_reinstalled_host_catches_up_from_trimmed_logs \
	members_without_a_disk_hold_it_too
