#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Host 2 of two has its addresses in VRFs, so nothing is chosen without them.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/links.bash"

# enslave INTERFACE VRF TABLE
enslave() {
	printf '%s\n' "link add name $2 up type vrf table $3" "link set dev $1 master $2" |
		ip -n paxos-2 -batch -
}

# Datagrams, heartbeats, and TCP in both directions: a follower relays these commands.
all_traffic_passes() {
	local i
	for i in 1 2 1; do
		until_true on "$i" paxosctl transfer --to "$i"
		commits "$i"
	done
}

each_link_works_alone() {
	local link
	for link in 2 1; do
		until_true fine 1 2
		cluster unplug --silent $link
		all_traffic_passes
		cluster heal
	done
}

a_running_member_follows_each_link_into_its_vrf() {
	need_module vrf
	cluster up 2 --links 2
	enslave eth0 blue 10
	enslave eth1 red 11
	each_link_works_alone
}

it_boots_there() {
	need_module vrf
	reboot_host 2
	each_link_works_alone
}

it_follows_a_vrf_that_is_deleted_or_created_again() {
	need_module vrf
	ip -n paxos-2 link del dev blue
	ip -n paxos-2 link del dev red
	enslave eth1 red 11
	each_link_works_alone
}

it_does_not_follow_its_address_to_a_stranger() {
	need_module vrf
	ip -n paxos-2 address add 10.77.0.2/32 dev red
	ip -n paxos-2 address del 10.77.0.2/24 dev eth0
	until_true is_away_for 5000
	ip -n paxos-2 address add 10.77.0.2/24 dev eth0
}
is_away_for() { [ "$(state 2 away_ms)" -gt "$1" ]; }

an_address_in_two_vrfs_is_refused() {
	need_module vrf
	cluster kill 2
	enslave eth0 blue 10
	refused 1 'several VRFs' on 2 paxosd "$PAXOS_RUN/2.conf"
}

with_ipv6_it_also_roams_within_its_vrf() {
	need_module vrf
	cluster down
	cluster up 2 -6
	cluster kill 2
	enslave eth0 blue 10
	ip -n paxos-2 address replace fd77::2/64 dev eth0 nodad
	cluster start 2
	all_traffic_passes
	ip -n paxos-2 address add fd77::22/64 dev eth0 nodad
	ip -n paxos-2 address del fd77::2/64 dev eth0
	all_traffic_passes
}

run_tests \
	a_running_member_follows_each_link_into_its_vrf \
	it_boots_there \
	it_follows_a_vrf_that_is_deleted_or_created_again \
	it_does_not_follow_its_address_to_a_stranger \
	an_address_in_two_vrfs_is_refused \
	with_ipv6_it_also_roams_within_its_vrf
