#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Two servers lose each other, but both still reach the tie-breaker:
#
#	1 --x-- 2
#	 \     /
#	    3		Priority = 0
#
# The standby leads, and the other server must keep its fencing lease. It is not armed, so
# a failure does not reset the machine. selftests/agent/paxosd/test_reach.c checks the
# time limit, and many more faults.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/reload.bash"

a_server_leads() { knows_leader 3 && [ "$leader" != 3 ] && is $((3 - leader)) leader "$leader"; }
can_write() { quietly_on "$1" paxosctl kv put -t 1s "from-$1" value; }
keep() { [ "$(quietly_on "$1" nlsend -k fence-keep group=u32:1 "${@:2}")" = ok ]; }

# block FROM TO PORTS
block() {
	on "$2" nft -f - <<-END
		table ip reach {
			chain in {
				type filter hook input priority 0;
				ip saddr $(address_of "$1") udp dport { $3 } drop
			}
		}
	END
}

# It sets $leader and $holder.
repair() {
	need nft
	on 1 nft flush ruleset
	on 2 nft flush ruleset
	until_true a_server_leads
	holder=$((3 - leader))
}

all_write_through_the_tiebreaker() {
	local i
	until_true leads 3
	for i in 1 2 3; do
		until_true can_write "$i"
	done
}

a_server_is_elected() {
	need_module paxos_kv
	cluster up 3
	echo 'Priority = 0' >>"$PAXOS_RUN/3.conf"
	reload 3
	until_true is 1 level 7
	until_true a_server_leads
}

a_lost_link_between_the_servers_costs_no_lease() {
	local lease ballot
	repair
	lease=$(field lease "$(on "$holder" paxosctl -j kv lease grant "$(term 9s 30s)")")
	keep "$holder" "lease=u64:$lease"
	block 1 2 7400,7401
	block 2 1 7400,7401
	all_write_through_the_tiebreaker
	ballot=$(state 3 ballot)
	sleep "$(term 12 30)"	# longer than the lease, and than a tie-breaker waits
	is 3 ballot "$ballot"
	on "$holder" paxosctl kv lease list | grep -w "$lease"
	keep "$holder"
}

# From here on the group is idle.
only_the_kernels_port_is_lost_from_the_leader() {
	repair
	block "$leader" "$holder" 7400
	all_write_through_the_tiebreaker
}

only_the_kernels_port_is_lost_to_the_leader() {
	repair
	block "$holder" "$leader" 7400
	all_write_through_the_tiebreaker
}

only_the_agents_port_is_lost() {
	repair
	block 1 2 7401
	block 2 1 7401
	sleep 5		# the holder's agent gives the leader up
	until_true can_write "$holder"
	is_not 3 phase leader
}

run_tests a_server_is_elected \
	a_lost_link_between_the_servers_costs_no_lease \
	only_the_kernels_port_is_lost_from_the_leader \
	only_the_kernels_port_is_lost_to_the_leader \
	only_the_agents_port_is_lost
