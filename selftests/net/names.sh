#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Host names stand wherever an address does. The hosts have an /etc/hosts of their own,
# and no name server.

. "${BASH_SOURCE[0]%/*}/lib.sh"

# resolvable I...: only these hosts have a name, nodeI. ip netns exec mounts the files.
resolvable() {
	local i j
	for i in 1 2 3; do
		mkdir -p "/etc/netns/paxos-$i"
		for j; do
			echo "10.77.0.$j node$j"
		done >"/etc/netns/paxos-$i/hosts"
	done
}

members_are_found_by_name() {
	undo 'rm -r /etc/netns/paxos-[123]'
	resolvable 1 2 3
	cluster up 2
	cluster kill 1 2
	sed -i 's/10\.77\.0\.\(.\):7400/node\1/' "$PAXOS_RUN"/[12].conf
	cluster start 1 2
	lead 1
	on 1 paxosctl propose named
}

a_host_reboots_while_no_name_resolves() {
	resolvable
	cluster kill 2
	cluster exec 2 paxosd init "$PAXOS_RUN/2.conf"	# it knows its own files
	cluster start 2
	grep 'node1 .* last known address, 10.77.0.1:7400' "$PAXOS_RUN/2.log"
	until_true on 2 paxosctl propose -t 2s unnamed
}

# Status 3 would keep systemd from trying again.
a_name_that_never_resolved_is_worth_another_start() {
	sed 's/node1/node9/' "$PAXOS_RUN/2.conf" >"$work/new.conf"
	cluster kill --agent 2
	refused 1 "'Address = node9': .* a host name that resolves" \
		cluster exec 2 paxosd "$work/new.conf"
	[ "$(on 2 paxosd --state-directory "$work/new.conf")" = "$PAXOS_RUN/state-2" ]
	cluster start 2
}

a_member_is_added_by_name() {
	refused 1 "'node3' must be a host name that resolves" \
		cluster exec 1 paxosctl member add 3 node3
	resolvable 3
	cluster exec 1 paxosctl member add 3 node3
	[[ $(status 1) == *10.77.0.3* ]]
}

run_tests \
	members_are_found_by_name \
	a_host_reboots_while_no_name_resolves \
	a_name_that_never_resolved_is_worth_another_start \
	a_member_is_added_by_name
