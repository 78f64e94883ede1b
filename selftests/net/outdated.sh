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

run_tests \
	an_older_module_is_not_served_until_it_is_upgraded
