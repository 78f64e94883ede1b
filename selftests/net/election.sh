#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Agents elect by themselves: a leader that can commit comes soon, without
# anybody's hand. ../system/scenario/election.c has stopped agents and lost links.

. "${BASH_SOURCE[0]%/*}/lib.sh"

# leader_among I...: one of these leads, has a quorum, and all of them follow
# it; it is then in $leader.
leader_among() {
	local i found=''
	for i; do
		! is "$i" phase leader || found=$i
	done
	[ -n "$found" ] && is "$found" wait none || return 1
	for i; do
		is "$i" leader "$found" || return 1
	done
	echo "$found" >"$work/leader"
}
await_leader() {
	until_true leader_among "$@"
	leader=$(<"$work/leader")
	say "member $leader leads"
}
# campaigns I...: how often these were told to by their agents.
campaigns() {
	local i
	for i; do
		cat "$PAXOS_RUN/$i.log"
	done | awk '/ campaigns$/ { n++ } END { print n + 0 }'
}
others() {
	local i
	for i in 1 2 3 4 5; do
		[ "$i" = "$1" ] || echo "$i"
	done
}

a_group_finds_its_first_leader() {
	cluster up 5
	await_leader 1 2 3 4 5
	on 3 paxosctl propose 'nobody campaigned by hand'
	[ "$(campaigns 1 2 3 4 5)" -le 2 ]
}

a_dead_leader_is_replaced() {
	local -a rest
	await_leader 1 2 3 4 5
	mapfile -t rest < <(others "$leader")
	cluster kill "$leader"
	until_true leader_among "${rest[@]}"
	on "${rest[0]}" paxosctl propose 'the next one leads'
	cluster start "$leader"
	await_leader 1 2 3 4 5
	same_logs 1 2 3 4 5
}

a_lead_is_handed_over() {
	local old target
	await_leader 1 2 3 4 5
	old=$leader
	target=$(others "$old" | head -n 1)
	spawn "$old" burst -n "$(scaled 200 40)" -o 8 -t 30000 -r 60000 given \
		>"$work/acks"
	on "$old" paxosctl transfer --to "$target" |
		grep "^member $target leads" >&2
	wait
	all_chosen "$work/acks" "$(scaled 200 40)"
	await_leader 1 2 3 4 5
	[ "$leader" = "$target" ]
	same_logs 1 2 3 4 5
	acknowledged "$work/acks" 1 2 3 4 5
}

a_lead_goes_to_another_voter_only() {
	local other
	await_leader 1 2 3 4 5
	other=$(others "$leader" | head -n 1)
	refused 1 'not a voter' on "$other" paxosctl transfer --to 9 \
		-t "${PATIENCE}s"
	refused 1 'not a voter' on "$leader" paxosctl transfer --to 9
	refused 1 'name the new leader' on "$leader" paxosctl transfer
	on "$leader" paxosctl transfer --to "$leader" |
		grep "^member $leader leads" >&2
	[ "$(on "$other" nlsend transfer group=u32:1 leader=u8:"$other" \
		timeout=u32:100)" = 'ENOLINK this member does not lead' ]
	[ "$(on "$other" nlsend resign group=u32:1)" = \
		'EALREADY this member neither leads nor campaigns' ]
}

who_resigned_is_replaced() {
	local ballot
	await_leader 1 2 3 4 5
	ballot=$(state "$leader" ballot)
	[ "$(on "$leader" nlsend resign group=u32:1)" = ok ]
	await_leader 1 2 3 4 5
	is_not "$leader" ballot "$ballot"
}

# end_leader [SIGNAL]: it hands its lead over first, even if SIGNAL follows.
end_leader() {
	local old
	local -a rest
	await_leader 1 2 3 4 5
	old=$leader
	mapfile -t rest < <(others "$old")
	: >"$PAXOS_RUN/$old.log"
	kill -TERM "$(agent_pid "$old")"
	if [ $# -gt 0 ]; then
		until_true grep -q 'the agent exits' "$PAXOS_RUN/$old.log"
		kill "-$1" "$(agent_pid "$old")"
	fi
	until_true agent_ended "$old"
	grep 'hands the lead over to member' "$PAXOS_RUN/$old.log" >&2
	# It was over before the agent ended: nobody had to notice.
	leader_among "${rest[@]}"
	on "${rest[0]}" paxosctl propose -t 1s 'handed over'
	cluster start "$old"
	await_leader 1 2 3 4 5
}
sigterm_hands_the_lead_over() { end_leader; }
a_reload_does_not_cut_that_short() {
	cluster netem all delay 100ms
	end_leader HUP
	cluster heal
}
agent_ended() { ! kill -0 "$(agent_pid "$1")" 2>/dev/null; }

run_tests \
	a_group_finds_its_first_leader \
	a_dead_leader_is_replaced \
	a_lead_is_handed_over \
	a_lead_goes_to_another_voter_only \
	who_resigned_is_replaced \
	sigterm_hands_the_lead_over \
	a_reload_does_not_cut_that_short
