#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Members that come and go, while values are proposed.

. "${BASH_SOURCE[0]%/*}/lib.sh"

has_epoch() { is "$1" epoch "$2"; }
voters() {
	quietly_on "$1" paxosctl -j status 1 |
		grep -o '"member":[0-9]*,"address":"[^"]*","role":"voter"' |
		sed 's/"member":\([0-9]*\),.*/\1/' | tr '\n' ' ' | sed 's/ $//'
}
votes() { [ "$(voters "$1")" = "$2" ]; }

# load I...: proposals on these hosts, until end_load.
load() {
	local i
	rm -f "$work"/load-?
	for i; do
		spawn "$i" burst -n 100000 -o 4 -p 10 -t 20000 -r 20000 \
			"load-$i-$SECONDS" >"$work/load-$i"
	done
}

end_load() {
	stop_spawned
	cat "$work"/load-? >"$work/acks"
	grep -c '^chosen ' "$work/acks" >&2
}

three_grow_to_five_under_load() {
	# The tests choose the leader.
	cluster up 3 --set LogSize=65536 --set Election=no
	lead 1
	on 1 paxosctl propose 'of three'
	cluster grow 2
	load 1 2 3
	on 1 paxosctl member add -t 60s 4 10.77.0.4:7400
	on 1 paxosctl member add -t 60s 5 10.77.0.5:7400
	cluster start 4 5
	on 1 paxosctl member promote -t 60s 4
	on 1 paxosctl member promote -t 60s 5
	await_growth 4
	end_load
	until_true votes 5 '1 2 3 4 5'
	until_true votes 2 '1 2 3 4 5'
	same_logs 1 2 3 4 5
	acknowledged "$work/acks" 1 2 3 4 5
	on 5 paxosctl propose 'of five'
	[ "$(state 5 needed)" = 3 ]
}

new_voters_make_the_quorum() {
	cluster kill 2 3
	on 1 paxosctl propose 'with the new ones'
	same_logs 1 4 5
	cluster start 2 3
	same_logs 1 2 3 4 5
}

what_may_not_be_is_refused_with_a_reason() {
	refused 1 'there is no member 9' \
		on 2 paxosctl member demote 9 -t "${PATIENCE}s"
	refused 1 'there is no member 9' on 1 paxosctl member remove 9
	refused 1 'member 4 exists, with another address' \
		on 1 paxosctl member add 4 10.77.0.44:7400
	refused 1 'member 2 has that address' \
		on 1 paxosctl member add 6 10.77.0.2:7400
	refused 1 'do not mix' on 1 paxosctl member add 6 '[fd77::6]:7400'
	refused 1 "not '65'" on 1 paxosctl member add 65 10.77.0.6:7400
	# Of 5, 2 down, one of the others may not go.
	cluster kill 4 5
	until_true is 1 up 3
	refused 2 'the quorum would be lost: 2 of 4 voters are up, 3 needed' \
		on 1 paxosctl member remove 2
	# One of those that are down may.
	on 1 paxosctl member remove 5
	cluster start 4 5
	# It was down, and does not know; whoever it asks for votes tells it.
	not on 5 paxosctl campaign --wait -t 2s
	until_true is 5 standing removed
	# No member will be its witness, so it does not wait for one.
	is 5 wait member
	on 1 paxosctl propose 'goes on'
	same_logs 1 2 3 4
}

a_command_that_is_run_twice_changes_nothing() {
	local epoch
	epoch=$(state 1 epoch)
	on 1 paxosctl member add 2 10.77.0.2:7400 |
		grep '^member 2 already exists, as a voter$' >&2
	on 1 paxosctl member promote 3 | grep '^member 3 is already a voter$' >&2
	on 1 paxosctl member move 3 10.77.0.3:7400 |
		grep '^member 3 already has that address$' >&2
	on 1 paxosctl -j member promote 3 |
		grep '"change":"votes","outcome":"chosen","slot":null' >&2
	on 1 paxosctl member demote 3
	on 1 paxosctl member demote 3 | grep '^member 3 is already a learner$' >&2
	on 1 paxosctl member add 3 10.77.0.3:7400 |
		grep '^member 3 already exists, as a learner$' >&2
	on 1 paxosctl member promote 3
	is 1 epoch $((epoch + 2))
	votes 1 '1 2 3 4 5'
}

no_vote_is_taken_that_nobody_asked_for() {
	refused 1 'give the fresh host an id' \
		on 1 paxosctl member replace 3 3 10.77.0.6:7400
	refused 1 'member 2 exists, with another address' \
		on 1 paxosctl member replace 3 2 10.77.0.6:7400
	refused 1 'member 2 is already a voter.*paxosctl member remove 3' \
		on 1 paxosctl member replace 3 2 10.77.0.2:7400
	on 2 paxosctl member add 3 10.77.0.3:7400 -t "${PATIENCE}s" |
		grep 'already exists'
	votes 1 '1 2 3 4 5'
}

five_shrink_to_three_under_load() {
	local ballot
	load 1 2 3
	on 1 paxosctl member demote -t 60s 4
	on 1 paxosctl member remove -t 60s 4
	await_growth 3
	end_load
	until_true votes 3 '1 2 3'
	same_logs 1 2 3
	acknowledged "$work/acks" 1 2 3
	[ "$(state 1 needed)" = 2 ]
	# Who is no member proposes nothing, and disturbs nobody.
	until_true is 4 wait member
	ballot=$(state 1 ballot)
	refused 1 'not chosen: this host was removed from the group' \
		on 4 paxosctl propose 'from outside'
	until_true leads 1
	is 1 ballot "$ballot"
}

a_dead_host_is_replaced_by_a_fresh_one() {
	cluster kill 3
	cluster grow
	# One that was interrupted before its last step goes on.
	on 1 paxosctl member add 6 10.77.0.6:7400
	cluster start 6
	on 1 paxosctl member promote 6
	on 1 paxosctl member replace 3 6 10.77.0.6:7400
	until_true votes 6 '1 2 6'
	same_logs 1 2 6
	# It votes: one of the others may die now.
	cluster kill 2
	on 6 paxosctl propose 'with the fresh one'
	same_logs 1 6
	cluster start 2
	# Again, and nothing is left to do.
	on 1 paxosctl member replace 3 6 10.77.0.6:7400 |
		grep '^member 3 was already removed$' >&2
	refused 1 'there is no member 33' \
		on 1 paxosctl member replace 33 6 10.77.0.6:7400
}

# A count would not do: member 2 was restarted a moment ago, and may be the one that is missing.
only_6_is_down() {
	[[ $(quietly_on 1 paxosctl -j member list) =~ \"member\":6,[^}]*\"up\":false ]] && is 1 up 2
}

# The member that it was has to go first.
a_host_with_a_new_disk_keeps_its_address() {
	local file=$PAXOS_RUN/6.conf
	refused 1 'member 6 has that address' \
		on 1 paxosctl member replace 6 7 10.77.0.6:7400
	cluster kill 6
	rm -r "$PAXOS_RUN/state-6"
	sed -i 's/^Self = 6$/Self = 7/; s/^Id = 6$/Id = 7/' "$file"
	until_true only_6_is_down
	cluster start 6 &
	on 1 paxosctl member replace 6 7 10.77.0.6:7400
	wait $!
	until_true votes 6 '1 2 7'
	same_logs 1 2 6
	on 1 paxosctl member replace 6 7 10.77.0.6:7400 |
		grep '^member 6 was already removed$' >&2
}

the_leader_removes_itself() {
	until_true is 1 up 3
	on 1 paxosctl member remove 1
	until_true is 1 wait member
	until_true is 2 leader null
	lead 2
	until_true votes 6 '2 7'
	on 6 paxosctl propose 'without the first'
	same_logs 2 6
	refused 1 'this host was removed' on 1 paxosctl campaign --wait -t 1s
}

all_come_back_in_their_epoch() {
	local epoch
	epoch=$(state 2 epoch)
	cluster kill 2 6
	cluster start 2 6
	until_true has_epoch 2 "$epoch"
	until_true has_epoch 6 "$epoch"
	until_true votes 6 '2 7'
	lead 6
	on 2 paxosctl propose 'after all'
	same_logs 2 6
	on 6 paxosctl log >&2
	rolling_reboot 2 6
}

# At the same address, the old member goes first. Then only the log says that it voted.
a_replacement_that_began_with_the_removal_goes_on() {
	cluster down
	# A feature level would put the first members into the log.
	stay_at_level_0 3
	cluster grow
	until_true on 1 paxosctl member remove 3
	cluster start 4
	until_true is_even 1 4
	refused 1 'If it did, run paxosctl member promote 4' \
		on 1 paxosctl member replace 3 4 10.77.0.4:7400
	until_true on 1 paxosctl member remove 2
	until_true on 1 paxosctl member replace 2 4 10.77.0.4:7400
	until_true votes 1 '1 4'
}

# So does a new host that replays the log. Only its file knows where the others are.
a_host_catches_up_after_all_others_of_its_epoch_have_left() {
	cluster down
	cluster up 1 --set LogSize=512 --set Window=256
	lead 1
	cluster grow 2
	until_true on 1 paxosctl member add 3 10.77.0.3:7400
	cluster start 3
	until_true is_even 1 3
	cluster kill 3
	until_true on 1 paxosctl member add 2 10.77.0.2:7400
	cluster start 2
	until_true on 1 paxosctl member promote 2
	until_true on 1 paxosctl member remove 1
	lead 2
	cluster kill 1
	on 2 burst -n 1000 -o 64 -t 60000 -r 60000 away >"$work/acks"
	cluster start 3
	until_true is_even 2 3
	grep 'member 2 sends the missing slots' "$PAXOS_RUN/3.log" >&2
}

run_tests \
	three_grow_to_five_under_load \
	new_voters_make_the_quorum \
	a_command_that_is_run_twice_changes_nothing \
	no_vote_is_taken_that_nobody_asked_for \
	what_may_not_be_is_refused_with_a_reason \
	five_shrink_to_three_under_load \
	a_dead_host_is_replaced_by_a_fresh_one \
	a_host_with_a_new_disk_keeps_its_address \
	the_leader_removes_itself \
	all_come_back_in_their_epoch \
	a_replacement_that_began_with_the_removal_goes_on \
	a_host_catches_up_after_all_others_of_its_epoch_have_left
