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
	cluster exec 2 paxosd setup "$PAXOS_RUN/2.conf" | grep ^unchanged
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

# record LEASE ID NAME: what is left of an armed host whose lease has ended.
record() {
	on 1 paxosctl kv put --reserved "dlm/fence/$1" \
		"id=$2 life=1 lease=4000 watchdog=0 program=0 disks=0 name=$3"
}

a_host_is_given_by_name_or_as_self() {
	resolvable 1 2 3
	cluster exec 1 paxosctl member remove node3 | grep 'member 3 removed'
	refused 1 "no host called 'node3'; give self or one of 1 .*, 2 .10.77.0.2:7400" \
		cluster exec 1 paxosctl member demote node3
	cluster exec 1 paxosctl member promote node2 | grep 'member 2 is already a voter'
	on 2 paxosctl transfer --to self | grep 'member 2 leads'
	# A recorded name outlasts the membership, and does not override DNS.
	record 55 5 node2
	refused 1 "'node2' names several hosts.*: 2 .10.77.0.2:7400., 5 .node2." \
		cluster exec 1 paxosctl member remove node2
	on 1 paxosctl fence --off 5
	record 33 3 gone
	record 44 4 gone
	refused 1 "'gone' names several hosts.*: 3 .gone., 4 .gone." \
		cluster exec 1 paxosctl fence --off gone
	on 1 paxosctl fence --off 4
	cluster exec 1 paxosctl fence --off gone
	refused 1 'host 3 need not' on 1 paxosctl fence --off 3
}

run_tests \
	members_are_found_by_name \
	a_host_reboots_while_no_name_resolves \
	a_name_that_never_resolved_is_worth_another_start \
	a_member_is_added_by_name \
	a_host_is_given_by_name_or_as_self
