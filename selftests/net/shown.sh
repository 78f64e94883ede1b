#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# What paxosctl shows: to monitoring whether all is well, and to people who holds a
# lock, what an entry did to the store, and what to type instead.

. "${BASH_SOURCE[0]%/*}/lib.sh"

# As monitoring runs it: without any privilege.
check() {
	on "$1" setpriv --reuid 65534 --regid 65534 --clear-groups \
		--inh-caps=-all --no-new-privs paxosctl status --check
}
fine() { check "$1" >"$work/check" && grep '^group 1: fine: leader [123], 3 of 3 up$' "$work/check"; }
says_wrong() {
	local code=0
	check 1 >"$work/check" || code=$?
	cat "$work/check" >&2
	[ "$code" -eq "$1" ] && grep -E "$2" "$work/check"
}

monitoring_has_a_status_to_trust() {
	need setpriv
	need_module paxos_kv
	undo rmmod paxos_kv
	cluster up 3
	until_true fine 1
	cluster kill 3
	until_true says_wrong 1 '^group 1: not up: member 3$'
	cluster kill 2
	until_true says_wrong 2 '^group 1: no quorum: 1 of 3, 2 needed'
	cluster kill --agent 1
	until_true says_wrong 1 '^group 1: no agent is attached'
	cluster start 1 2 3
	until_true fine 2
	ip netns add paxos-empty
	undo ip netns del paxos-empty
	refused 1 'there is no group' ip netns exec paxos-empty paxosctl status --check
}

members_are_listed() {
	on 2 paxosctl member list | tee "$work/list" >&2
	[ "$(grep -cE '^ +[123] +10\.77\.0\.[123]:7400 ' "$work/list")" -eq 3 ]
	[ "$(quietly_on 2 paxosctl -j member list | grep -c '"member":')" -eq 3 ]
}

a_value_may_be_a_negative_number() {
	on 1 paxosctl kv put temperature -5
	[ "$(quietly_on 2 paxosctl kv get --raw temperature)" = -5 ]
	refused 1 'Put -- before an argument' on 1 paxosctl kv put temperature -cold
	on 1 paxosctl kv put temperature -- -cold
	refused 1 'if value greeting = hello then' \
		on 1 paxosctl kv txn if greeting = hello
}

the_log_says_what_was_done_to_the_store() {
	on 1 paxosctl propose 'a value'
	until_true is_even 1 2 3
	on 2 paxosctl log | tee "$work/log" >&2
	grep '  (kv: put temperature -5)$' "$work/log"
	grep '  a value$' "$work/log"
	[ "$(quietly_on 2 paxosctl log --values | sed 's/^[0-9]*  //')" = 'a value' ]
	[ "$(quietly_on 1 paxosctl read --last --values | sed 's/^[0-9]*  //')" = \
		'a value' ]
	quietly_on 2 paxosctl -j log | grep '"kv":"put temperature -5"' >&2
}

completion_offers_only_keys_that_a_shell_leaves_alone() {
	on 1 paxosctl kv txn 'then' put tab/plain-1 a put 'tab/a;b' b put 'tab/a b' c put tab/é d
	[ "$(quietly_on 1 paxosctl --complete kv get ta)" = tab/plain-1 ]
}

shows() {
	quietly_on 3 paxosctl lock --show disk >"$work/shown" 2>&1 &&
		[ "$(grep -c "^$1 " "$work/shown")" -eq "$2" ]
}

who_holds_a_lock_and_who_waits() {
	local holder
	refused 1 'nobody holds it' on 1 paxosctl lock --show disk
	spawn 1 paxosctl lock disk -- sleep 600
	holder=$!
	until_true shows holds 1
	spawn 2 paxosctl lock -w 600s disk -- sleep 600
	until_true shows waits 1
	cat "$work/shown" >&2
	grep -E "^holds +$(uname -n) +$holder +20[0-9-]+ [0-9:]+ +[0-9]+$" \
		"$work/shown"
	[ "$(quietly_on 3 paxosctl -j lock --show disk |
		grep -c "\"held\":true,.*\"pid\":$holder,")" -eq 1 ]
	refused 1 'held by others' on 3 paxosctl lock --wait 1s disk -- true
	stop_spawned
}

# As propose says it, not as an errno is called.
refusals_say_why() {
	# Without elections, or the leader might resign before it is asked.
	cluster down
	cluster up 3 --set Election=no
	lead 1
	on 1 paxosctl kv put a b
	cluster kill 2 3
	until_true is 1 wait quorum
	refused 2 'no quorum: 1 of 3, 2 needed' on 1 paxosctl kv put -t 2s a b
	refused 2 'no quorum: 1 of 3, 2 needed' on 1 paxosctl kv get -t 2s a
	cluster kill --agent 1
	until_true is 1 wait agent
	refused 1 'no agent is attached' on 1 paxosctl kv put -t 2s a b
}

# An agent names its build only to those that it has heard. Until then it is not believed.
a_member_that_has_just_started_is_not_taken_for_an_old_one() {
	cluster down
	cluster up 2
	until_true build_of_2 '[0-9.]+ +[1-9]'
	cluster kill --agent 2
	cluster cut --one-way 1 2
	cluster start 2
	until_true grep 'member 1: its agent has not been heard yet' "$PAXOS_RUN/2.log"
	build_of_2 '[0-9.]+ +[1-9]'
	on 1 paxosctl keys | not grep older
	cluster heal
	until_true build_of_2 '[0-9.]+ +[1-9]'
}
build_of_2() { on 1 paxosctl level | tee /dev/stderr | grep -E "^ +2 +$1\$"; }

run_tests \
	monitoring_has_a_status_to_trust \
	members_are_listed \
	a_value_may_be_a_negative_number \
	the_log_says_what_was_done_to_the_store \
	completion_offers_only_keys_that_a_shell_leaves_alone \
	who_holds_a_lock_and_who_waits \
	refusals_say_why \
	a_member_that_has_just_started_is_not_taken_for_an_old_one
