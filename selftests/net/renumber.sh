#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The file, the log and the network disagree about addresses: NAT, routes, IPv6, and hosts
# with several addresses. selftests/system/scenario/move.c has the rest.

. "${BASH_SOURCE[0]%/*}/lib.sh"
# shellcheck source-path=SCRIPTDIR source=hosts.bash
. "$here/hosts.bash"

# behind_NAT OPTION...: what host 2 begins comes from 10.77.0.102, from other ports.
behind_NAT() {
	need nft
	fresh_cluster 2 "$@"
	cluster kill 1 2
	ip -n paxos-2 address add 10.77.0.102/24 dev eth0
	on 2 nft -f - <<-END
		table ip nat {
			chain out {
				type nat hook postrouting priority 100;
				udp sport 7400 snat to 10.77.0.102:30000
				udp sport 7401 snat to 10.77.0.102:40000
			}
		}
	END
}
both_hear_each_other() {
	cluster start 2
	cluster start 1
	lead 1
	until_true on 2 paxosctl propose "$(printf '%09000d' 0)"
	sleep 3		# heartbeats from before the kernels met no longer count
	until_true hears_agent 1 2
	until_true hears_agent 2 1
}

heartbeats_reach_a_host_that_only_NAT_leads_to() {
	behind_NAT
	on 1 nft -f - <<-END
		table ip hidden {
			chain out {
				type filter hook output priority 0;
				ip daddr 10.77.0.2 drop
			}
		}
	END
	both_hear_each_other
	at 1 10.77.0.102:30000
}

source_NAT_needs_no_roaming_if_the_address_is_reachable() {
	behind_NAT --set Roaming=no
	both_hear_each_other
	at 1 10.77.0.2:7400
}

a_member_gets_no_address_of_another_family() {
	fresh_cluster 2 --set Roaming=no
	lead 1
	refused 1 'do not mix' on 1 paxosctl member add 3 '[fd77::3]:7400'
	refused 1 'do not mix' on 1 paxosctl member move 2 '[fd77::2]:7400'
	is 1 epoch 2
}

an_agent_whose_group_listens_elsewhere_says_so() {
	cluster kill --agent 2
	# If the host did not have it, the agent would go where the kernel is.
	on 2 ip address add 10.77.0.44/24 dev eth0
	sed "s/10.77.0.2:/10.77.0.44:/" "$PAXOS_RUN/2.conf" >"$work/2.conf"
	refused 3 'it listens on 10.77.0.2:7400, but in the file member 2 has 10.77.0.44:7400' \
		on 2 timeout "$PATIENCE" paxosd "$work/2.conf"
}

# As in networks that route to each host: no route uses the address's interface.
an_address_on_the_loopback_interface_works() {
	renumber 2 10.77.0.22/24
	ip -n paxos-2 address add 10.77.0.2/32 dev lo
	cluster kill 2
	cluster start 2
	until_true on 2 paxosctl propose routed
	until_true hears_agent 1 2
}

# Host 2 sends through eth0, and host 1 answers through eth1.
agents_connect_over_asymmetric_routes() {
	local i
	fresh_cluster 2
	cluster kill 1 2
	ip link add eth1 netns paxos-1 type veth peer name eth1 netns paxos-2
	for i in 1 2; do
		on "$i" tee /proc/sys/net/ipv4/conf/all/rp_filter <<<2
		ip -n "paxos-$i" address add "10.78.0.$i/24" dev eth1
		ip -n "paxos-$i" link set eth1 up
	done
	ip -n paxos-1 route add 10.77.0.2 via 10.78.0.2
	cluster start 1 2
	# A follower passes these commands to the leader over TCP.
	lead 1
	until_true on 2 paxosctl member move 2 10.77.0.2:7400
	lead 2
	until_true on 1 paxosctl member demote 1
}

run_tests \
	heartbeats_reach_a_host_that_only_NAT_leads_to \
	source_NAT_needs_no_roaming_if_the_address_is_reachable \
	a_member_gets_no_address_of_another_family \
	an_agent_whose_group_listens_elsewhere_says_so \
	an_address_on_the_loopback_interface_works \
	agents_connect_over_asymmetric_routes
