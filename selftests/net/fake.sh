#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The fake kernel of the native tests answers random requests, valid or not, as the module does.
# Run it in virtual time: the fake does not follow if a pause costs the module its leader.

. "${BASH_SOURCE[0]%/*}/lib.sh"
PATH=$top/build/fake:$PATH

# compare I COUNT: on host I, and on the same member of the fake.
compare() { on "$1" replay "$work/$1" "$2"; }
order() { replay "$work/$1" "$2"; }

# With its first lease, the leader takes a slot at a time of its own choosing. Get that over with.
begin_reign() {
	local lease
	lease=$(on 1 paxosctl kv lease grant 600s | sed -n 's/^lease //p')
	until_true is_kept_in_memory "$lease"
	on 1 paxosctl kv lease revoke "$lease"
}
is_kept_in_memory() {
	local commit
	commit=$(state 1 commit) && quietly_on 1 paxosctl kv lease keep "$1" && is 1 commit "$commit"
}

the_answers_agree() {
	need paxos-fake replay
	# The fake holds no elections.
	cluster up 3 --durability memory --set Election=no
	lead 1
	modprobe paxos_kv
	begin_reign
	paxos-fake "$work" >"$work/fake" 2>&1 &
	undo kill $!
	disown
	until_true grep -q ready "$work/fake"
	compare 1 3500
}

they_agree_on_a_member_that_is_cut_off() {
	need paxos-fake replay
	compare 3 100
	cluster cut 1 3
	cluster cut 2 3
	order 3 cut
	until_true is 3 leader null
	compare 1 100
	compare 3 300
}

they_agree_when_it_is_back() {
	need paxos-fake replay
	cluster heal
	order 3 heal
	until_true knows_leader 3
	compare 3 200
}

run_tests \
	the_answers_agree \
	they_agree_on_a_member_that_is_cut_off \
	they_agree_when_it_is_back
