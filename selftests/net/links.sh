#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Three hosts on two networks lose either one, and go on as if nothing had happened.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/links.bash"
. "${BASH_SOURCE[0]%/*}/reload.bash"

granted() { field lease "$(quietly_on "$1" paxosctl -j kv lease grant 4s)"; }
leases() { quietly_on 1 paxosctl kv lease list -s >"$work/leases"; }
lives() { leases && grep -qw "$1" "$work/leases"; }
gone() { leases && not grep -qw "$1" "$work/leases"; }
measures() {
	grep -x "paxos_member_link_up{.*member=\"2\",link=\"$1\"} $2" "$work/1.prom"
}
is_heard() { [ "$(of "$@")" -lt 500 ]; }

a_running_cluster_gets_its_second_link_host_by_host() {
	local i
	cluster up 3 --links 2 --set TimeoutMin=3s --set TimeoutMax=4s
	set_key 1 Metrics "$work/1.prom"
	for i in 1 2 3; do
		cp "$PAXOS_RUN/$i.conf" "$work/$i.conf"
		sed -i /^SecondAddress/d "$PAXOS_RUN/$i.conf"
	done
	cluster kill --agent 1
	cluster start 1
	reload 2
	reload 3
	until_true fine 1 2 3
	lead 1
	shows 1 2 link null
	shows 2 1 second_address null
	state 1 ballot >"$work/ballot"

	sed 's/10\.78\.0\.1$/10.78.0.9/' "$work/1.conf" >"$PAXOS_RUN/1.conf"
	refuses 1
	agent_log 1 | grep '10.78.0.9:7400, is not an address of this host'
	for i in 1 2 3; do
		cp "$work/$i.conf" "$PAXOS_RUN/$i.conf"
		reload "$i"
		[ "$i" -ne 2 ] || until_true complains 1 "$(lost 2 3)"
	done
	until_true fine 1 2 3
	shows 1 2 second_address 10.78.0.2:7400
	is 1 ballot "$(<"$work/ballot")"
}

a_start_keeps_the_link_that_a_reload_would_not_give_up() {
	sed 's/10\.78\.0\.3$/10.78.0.9/' "$work/3.conf" >"$PAXOS_RUN/3.conf"
	cluster kill --agent 3
	cluster start 3
	until_true grep '10.78.0.9:7400, is not an address.*stay in force' "$PAXOS_RUN/3.log"
	until_true fine 1 2
	cp "$work/3.conf" "$PAXOS_RUN/3.conf"
	reload 3
	until_true fine 1 2 3
}

# survives LINK [--silent]: the network is lost under load, for longer than a lease.
survives() {
	local link=$1 lease other i
	lease=$(granted 2)
	[ "$(on 2 nlsend -k fence-keep group=u32:1 "lease=u64:$lease")" = ok ]
	spawn 3 burst -n 1000000 -o 2 -p 50 -l 2000 load >/dev/null
	await_growth 1
	cluster unplug "${@:2}" "$link"
	other=$(granted 1)
	until_true complains 1 "$(lost "$link" 2); $(lost "$link" 3)"
	shows 1 2 link $((3 - link))
	shows 1 2 "link${link}_up" false
	on 3 paxosctl status | grep -x "  $(lost "$link" 1)"
	until_true gone "$other"
	lives "$lease"
	await_growth 2
	until_true is_heard 2 1 agent_heard_ms
	until_true measures "$link" 0
	measures $((3 - link)) 1
	agent_log 1 | grep -F "$(lost "$link" 2)"
	cluster heal
	until_true fine 1 2 3
	lives "$lease"
	[ "$(on 2 nlsend -k fence-keep group=u32:1)" = ok ]
	for i in 1 2 3; do
		is "$i" ballot "$(<"$work/ballot")"
	done
}

the_first_network_loses_every_packet() { survives 1 --silent; }
the_second_network_loses_its_carrier() { survives 2; }

traffic_returns_to_the_first_link() { until_true shows 1 2 link 1; }

a_firewall_that_drops_only_heartbeats_is_reported() {
	local link
	need nft
	not grep 'no heartbeats of member' "$PAXOS_RUN"/[123].log
	for link in 2 1; do
		on 1 nft -f - <<-END
			table inet wall {
				chain in {
					type filter hook input priority 0;
					ip saddr 10.$((76 + link)).0.2 udp dport 7401 drop
				}
			}
		END
		until_true refused 1 "no heartbeats of member 2 arrive on link $link" \
			on 1 paxosctl status --check
		until_true grep '^paxos_warning{.*kind="second_link"} 1$' "$work/1.prom"
		on 1 nft delete table inet wall
		until_true fine 1 2 3
	done
}

kernels_change_links_without_their_agents() {
	cluster kill --agent 2
	cluster unplug 1 2
	until_true shows 2 1 link1_up false
	until_true is_heard 2 1 heard_ms
	until_true is_heard 1 2 heard_ms
	until_true is 2 leader 1
	cluster start 2
}

agents_connect_over_the_second_link() {
	on 2 paxosctl transfer --to 3
	until_true leads 3
	agent_log 1 | grep 'member 2 forwards a paxosctl command'
}

# Without a source address, a connection would take the dead default route.
connections_follow_the_routing_rule_of_the_second_address() {
	printf '%s\n' 'route add 10.78.0.0/24 dev eth1 table 2' \
		'rule add from 10.78.0.2 lookup 2' 'route del 10.78.0.0/24' \
		'route add default via 10.77.0.1' | ip -n paxos-2 -batch -
	until_true is 2 leader 3
	on 2 paxosctl transfer --to 1
	until_true leads 1
	agent_log 3 | grep 'member 2 forwards a paxosctl command'
	cluster heal
	ip -n paxos-2 route add 10.78.0.0/24 dev eth1
	rolling_reboot 1 2 3
}

run_tests a_running_cluster_gets_its_second_link_host_by_host \
	a_start_keeps_the_link_that_a_reload_would_not_give_up \
	the_first_network_loses_every_packet \
	traffic_returns_to_the_first_link \
	the_second_network_loses_its_carrier \
	a_firewall_that_drops_only_heartbeats_is_reported \
	kernels_change_links_without_their_agents \
	agents_connect_over_the_second_link \
	connections_follow_the_routing_rule_of_the_second_address
