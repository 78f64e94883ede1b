#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Members are found where they are: hosts get other addresses, and nobody types a
# command.

. "${BASH_SOURCE[0]%/*}/lib.sh"
# shellcheck source-path=SCRIPTDIR source=hosts.bash
. "$here/hosts.bash"

a_host_that_gets_another_address_is_back_by_itself() {
	local i
	cluster up 3
	lead 1
	on 3 paxosctl propose 'before'
	renumber 3 10.77.0.33/24
	for i in 1 2 3; do
		until_true at "$i" 10.77.0.33:7400
	done
	on 3 paxosctl propose 'from the new address'
	same_logs 1 2 3
	# The agents follow, and hear each other in both directions.
	for i in 1 2; do
		until_true hears_agent "$i" 3
		until_true hears_agent 3 "$i"
	done
	# Its vote counts.
	cluster kill 2
	on 1 paxosctl propose -t 30s 'with its vote'
	cluster start 2
	same_logs 1 2 3
}

the_leader_may_move_too() {
	renumber 1 10.77.0.11/24
	until_true at 2 10.77.0.11:7400
	until_true at 3 10.77.0.11:7400
	until_true on 2 paxosctl propose 'to the leader, elsewhere'
	# Its agent accepts connections there, and so hangs up on one that says nothing.
	until_true hears_agent 2 1
	on 2 timeout 60 bash -c 'cat </dev/tcp/10.77.0.11/7401'
	same_logs 1 2 3
}

its_agent_may_start_again_with_the_old_file() {
	cluster kill --agent 3
	cluster start 3
	until_true hears_agent 1 3
	on 3 paxosctl propose 'after its agent died'
}

it_returns_to_its_first_address() {
	renumber 3 10.77.0.3/24
	until_true at 1 10.77.0.3:7400
	until_true on 3 paxosctl propose 'back again'
	same_logs 1 2 3
}

a_host_without_any_address_says_so() {
	ip -n paxos-3 addr flush dev eth0 scope global
	until_true says_away 3
	ip -n paxos-3 addr add 10.77.0.3/24 dev eth0
	until_true on 3 paxosctl propose 'with an address'
	until_true not says_away 3
}
says_away() {
	quietly_on "$1" paxosctl status |
		grep 'no longer has the address of member'
}

# Answers of host 3 that somebody has recorded come again from host 2's address.
# They are authentic, and nobody there can answer a Probe.
recorded_datagrams_move_nobody() {
	on 2 flood -k "$(config_of 1 Key)" -c "$(config_of 1 Cluster)" \
		-f 3 -t 1 -n 500 -e recorded "$(state_address 1)" 7400
	at 1 10.77.0.3:7400
	on 3 paxosctl propose 'from the same address'
}
state_address() {
	ip -n "paxos-$1" -4 -o addr show dev eth0 |
		sed 's/.* inet \([^/]*\).*/\1/'
}

# All hosts move to another subnet while they are down, and their files with them.
# The log has older addresses, since members were changed.
corrected_files_are_enough() {
	local i
	cluster down
	cluster up 3
	lead 1
	on 1 paxosctl member demote 2
	until_true on 1 paxosctl member promote 2
	cluster kill 1 2 3
	for i in 1 2 3; do
		renumber "$i" "10.88.0.$i/24"
		sed -i 's/^Address = 10\.77\./Address = 10.88./' \
			"$PAXOS_RUN/$i.conf"
	done
	cluster start 1 2 3
	for i in 1 2 3; do
		until_true at "$i" 10.88.0.1:7400
	done
	lead 1
	on 2 paxosctl propose 'in the other subnet'
	same_logs 1 2 3
	rolling_reboot 1 2 3
}

over_IPv6_too() {
	cluster down
	cluster up 3 -6
	lead 1
	renumber 3 fd77::33/64 nodad
	until_true at 1 '[fd77::33]:7400'
	until_true on 3 paxosctl propose 'from the new address'
	same_logs 1 2 3
}

an_agent_may_start_with_the_new_file_before_its_kernel_has_moved() {
	cluster kill --agent 2
	sed -i 's/fd77::2]/fd77::22]/' "$PAXOS_RUN/2.conf"
	renumber 2 fd77::22/64 nodad
	cluster start 2
	until_true hears_agent 1 2
}

the_only_member_moves_too() {
	fresh_cluster 1
	lead 1
	renumber 1 10.77.0.11/24
	until_true on 1 paxosctl member move 1 10.77.0.11:7400
	at 1 10.77.0.11:7400
}

run_tests \
	a_host_that_gets_another_address_is_back_by_itself \
	the_leader_may_move_too \
	its_agent_may_start_again_with_the_old_file \
	it_returns_to_its_first_address \
	a_host_without_any_address_says_so \
	recorded_datagrams_move_nobody \
	corrected_files_are_enough \
	over_IPv6_too \
	an_agent_may_start_with_the_new_file_before_its_kernel_has_moved \
	the_only_member_moves_too
