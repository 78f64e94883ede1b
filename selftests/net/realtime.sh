#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Which threads of the agent have real-time priority, and when.

. "${BASH_SOURCE[0]%/*}/lib.sh"

ALL='(disk) 1 (heart) 1 (realtime) 2'

# urgent TEXT: these are the agent's real-time threads and their priorities; see proc(5).
urgent() {
	local threads
	threads=$(awk '$40 { print $2, $40 }' "/proc/$agent"/task/*/stat) &&
		[ "$(sort <<<"$threads" | paste -sd ' ')" = "$1" ]
}

# start_agent LIMIT: as in the unit, with LimitRTPRIO and without CAP_SYS_NICE.
start_agent() {
	spawn 1 prlimit "--rtprio=$1" setpriv --bounding-set -sys_nice \
		paxosd "$PAXOS_RUN/1.conf" 2>"$work/said"
	agent=$!
	lead 1
	on 1 paxosctl propose x
}

stop_agent() {
	kill "$agent"
	wait "$agent"
	cat "$work/said" >&2
}

# These fail, too, if some other thread ends meanwhile.
three_reset_on_fork() { [ "$(chrt -ap "$agent" | grep -c SCHED_RESET_ON_FORK)" = 3 ]; }
disk_is_best_effort() {
	local disk
	disk=$(grep -lx disk "/proc/$agent"/task/*/comm | cut -d/ -f5) &&
		[ "$(ionice -p "$disk")" = 'best-effort: prio 4' ]
}
# With less than their share of a busy CPU, a member would never catch up.
transfers_are_not_nice() {
	[ "$(awk '$2 ~ /^.(serve|snapshot|transfer).$/ { print $2, $19 }' "/proc/$agent"/task/*/stat |
		sort | paste -sd ' ')" = '(serve) 0 (snapshot) 10 (transfer) 0' ]
}

only_votes_and_heartbeats_have_it_and_do_not_pass_it_on() {
	need chrt ionice prlimit
	cluster up 1
	agent=$(agent_pid 1)
	until_true urgent "$ALL"
	until_true three_reset_on_fork
	until_true disk_is_best_effort
	until_true transfers_are_not_nice
	cluster kill --agent 1
}

a_thread_loses_it_while_it_spins() {
	local files
	start_agent 2
	until_true urgent "$ALL"
	# Without descriptors, the heart thread tries again and again to accept this client.
	files=$(prlimit -p "$agent" --nofile -o SOFT --noheadings --raw)
	prlimit -p "$agent" --nofile=12:
	spawn 1 paxosctl detector
	until_true urgent '(disk) 1 (realtime) 2'
	prlimit -p "$agent" "--nofile=$files:"
	until_true urgent "$ALL"
	stop_agent
	[ "$(grep -c 'the heart thread uses more than' "$work/said")" = 1 ]
}

a_refusal_is_logged_once_and_the_agent_works() {
	start_agent 0
	until_true grep -q 'without real-time priority: Operation not permitted' "$work/said"
	until_true urgent ''
	stop_agent
	[ "$(grep -c real-time "$work/said")" = 1 ]
}

it_can_be_turned_off() {
	sed -i '/^\[Group\]/a Realtime = no' "$PAXOS_RUN/1.conf"
	start_agent 2
	until_true urgent ''
	stop_agent
	not grep real-time "$work/said"
}

# Timers on its CPU clock fire only when it returns from the kernel. Busy programs keep it
# below its share, which must not get it promoted again.
a_thread_loses_it_while_it_spins_in_the_kernel() {
	local i
	cluster down
	cluster up 2
	cluster kill --agent 2
	agent=$(agent_pid 1)
	until_true urgent "$ALL"
	need_module paxos_spin
	until_true urgent '(disk) 1 (realtime) 2'
	for ((i = 0; i < 5 * $(nproc); i++)); do
		while :; do :; done &
	done
	for i in {1..4}; do
		nap 500
		urgent '(disk) 1 (realtime) 2'
	done
	stop_spawned
	rmmod paxos_spin
	until_true urgent "$ALL"
}

run_tests \
	only_votes_and_heartbeats_have_it_and_do_not_pass_it_on \
	a_thread_loses_it_while_it_spins \
	a_refusal_is_logged_once_and_the_agent_works \
	it_can_be_turned_off \
	a_thread_loses_it_while_it_spins_in_the_kernel
