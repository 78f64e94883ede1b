#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Two hosts, and a third member with Priority = 0 that votes and does not stay leader.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/reload.bash"

# A ballot ends with the id of its owner.
big_host_leads() { is 3 wait none && [[ $(state 3 ballot) == *.[12] ]]; }
has_handed_over() { said_more 3 'member 3 hands the lead over' "$1"; }

# comes_back COMMAND...: it makes member 3 the leader, but not for long.
comes_back() {
	local before
	before=$(log_lines 3 'member 3 hands the lead over')
	"$@"
	until_true has_handed_over "$before"
	until_true big_host_leads
}

it_hands_on_a_lead_that_it_was_given() {
	cluster up 3 --set Window=16 --set LogSize=32
	echo 'Priority = 0' >>"$PAXOS_RUN/3.conf"
	reload 3
	log_lines 3 'member 3 campaigns' >"$work/campaigns"
	until_true big_host_leads
	comes_back on 1 paxosctl transfer --to 3
}

# If the restart takes seconds, the others take over before it can hand over.
it_does_so_after_a_campaign_and_a_restart() {
	lead 3
	cluster kill --agent 3
	cluster start 3
	until_true big_host_leads
}

one_host_goes_on_with_it() {
	cluster kill 2
	until_true leads 1
	on 1 burst -n 100 -r $((PATIENCE * 1000)) alone >"$work/alone"
	all_chosen "$work/alone" 100
}

# Member 2 lacks more than the tie-breaker's kernel holds, and nobody leads.
the_other_host_takes_over_what_only_the_tiebreaker_has() {
	[ "$(state 3 first)" -gt 50 ]
	cluster kill 1
	cluster start 2
	until_true leads 2
	on 2 paxosctl propose 'the other host'
	until_true is_even 2 3
	on 2 paxosctl log -g 1 --from 90 | grep -w alone-100
	not said_more 3 'member 3 campaigns' "$(<"$work/campaigns")"
	cluster start 1
	rolling_reboot 1 2 3
}

run_tests it_hands_on_a_lead_that_it_was_given \
	it_does_so_after_a_campaign_and_a_restart \
	one_host_goes_on_with_it \
	the_other_host_takes_over_what_only_the_tiebreaker_has
