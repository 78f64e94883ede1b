#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Members older than 1.6 are not served, and their neighbours say why.

. "${BASH_SOURCE[0]%/*}/lib.sh"

# kernel_of_version N: host 2 plays a module with that wire version. 1.5 has 3, and 1.6 has 4.
kernel_of_version() {
	on 2 timeout "$PATIENCE" outdated 10.77.0.2 10.77.0.1 \
		"$(config_of 1 Key)" "$(config_of 1 Cluster)" "$1"
}
is_served() { [ "$(kernel_of_version "$1")" = served ]; }

an_older_module_is_not_served_until_it_is_upgraded() {
	cluster up 2 --no-agents
	on 1 paxosctl group add -c "$PAXOS_RUN/1.conf"
	is_served 4
	[ "$(kernel_of_version 3)" = 'not served' ]
	dmesg | grep 'group 1: member 2 is not served, because its module is older than 1.6' >&2
	is_served 4
}

has_refused() { agent_log 1 | grep 'member 3 is not served, because .* older than 1.6' >&2; }
lists_the_herald() { status 1 | grep -q '"build":"9.9"'; }

# The herald of level 5 plays version 1.5, and that of level 6 plays 1.6.
an_older_agent_is_not_believed() {
	cluster down
	cluster up 3
	cluster kill 3
	ip -n paxos-net link set port3 up
	on 3 timeout "$PATIENCE" herald "$PAXOS_RUN/3.conf" 1 5
	until_true has_refused
	on 1 paxosctl propose -t "${PATIENCE}s" 'the others go on'
	not lists_the_herald
	on 3 timeout "$PATIENCE" herald "$PAXOS_RUN/3.conf" 1 6
	until_true lists_the_herald
}

run_tests \
	an_older_module_is_not_served_until_it_is_upgraded \
	an_older_agent_is_not_believed
