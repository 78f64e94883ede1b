#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# An agent is killed, and restarts while the clock jumps, or slowly.
# ../system/scenario/kill.c kills agents and hosts in the midst of proposals.

. "${BASH_SOURCE[0]%/*}/lib.sh"

three_hosts_form_a_group() {
	# The tests compare ballots, which an election would change.
	cluster up 3 --set LogSize=65536 --set Election=no
	lead 1
}

a_clock_that_is_set_back_and_forth_changes_nothing() {
	local ballot
	[ -n "${PAXOS_GUEST-}" ] || skip "would set this machine's clock"
	ballot=$(state 1 ballot)
	spawn 2 burst -n "$(scaled 300 30)" -o 2 -t 60000 -r 60000 clock \
		>"$work/acks"
	date -s '+1 day' >&2
	sleep 0.3
	date -s '-2 days' >&2
	sleep 0.3
	kill -9 "$(agent_pid 3)"
	cluster start 3
	date -s '+1 day' >&2
	wait
	all_chosen "$work/acks" "$(scaled 300 30)"
	is 1 ballot "$ballot"
	same_logs 1 2 3
	acknowledged "$work/acks" 1 2 3
}

an_agent_that_is_slow_to_launch_is_not_taken_for_dead() {
	mkdir "$work/slow"
	printf '#!/bin/sh\nsleep 7\nexec %s "$@"\n' "$(type -P setsid)" >"$work/slow/setsid"
	chmod +x "$work/slow/setsid"
	kill -9 "$(agent_pid 3)"
	PATH=$work/slow:$PATH logged "$cluster" start 3
}

run_tests \
	three_hosts_form_a_group \
	a_clock_that_is_set_back_and_forth_changes_nothing \
	an_agent_that_is_slow_to_launch_is_not_taken_for_dead
