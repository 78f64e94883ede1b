#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A group in a WireGuard tunnel stays there, whatever happens to the tunnel.
#
#	paxos-1  wg0 10.99.0.1, fd99::1 ==== 10.99.0.2, fd99::2 wg0  paxos-2
#	        eth0 10.77.0.1, fd77::1 ---- 10.77.0.2, fd77::2 eth0
#
# eth0 is the public network, and has the default routes.

. "${BASH_SOURCE[0]%/*}/lib.sh"
# shellcheck source-path=SCRIPTDIR source=hosts.bash
. "$here/hosts.bash"

need_tunnel() {
	need wg nft
	need_module wireguard
}

# tunnel_up I [NUMBER]: in the order of wg-quick. NUMBER ends its addresses.
tunnel_up() {
	local other=$((3 - $1))
	ip -n "paxos-$1" link add wg0 type wireguard
	on "$1" wg set wg0 listen-port 51820 private-key "$work/wg-$1" \
		peer "$(wg pubkey <"$work/wg-$other")" \
		endpoint "10.77.0.$other:51820" allowed-ips 10.99.0.0/24,fd99::/64
	printf '%s\n' "address add 10.99.0.${2:-$1}/24 dev wg0" \
		"address add fd99::${2:-$1}/64 dev wg0 nodad" 'link set wg0 up' |
		ip -n "paxos-$1" -batch -
}

# private_cluster ADDRESS: for sed; \1 is the number of the host.
private_cluster() {
	local i
	fresh_cluster 2 --set Window=16 --set LogSize=32
	cluster kill 1 2
	rm -r "$PAXOS_RUN"/state-[12]	# their logs have the public addresses
	wg genkey >"$work/wg-1"
	wg genkey >"$work/wg-2"
	for i in 1 2; do
		ip -n paxos-net link set "port$i" up
		printf '%s\n' "address add fd77::$i/64 dev eth0 nodad" \
			"route add default via 10.77.0.$((3 - i))" \
			"route add ::/0 via fd77::$((3 - i))" | ip -n "paxos-$i" -batch -
		tunnel_up "$i"
		sed -i "s/10\.77\.0\.\(.\):/$1:/" "$PAXOS_RUN/$i.conf"
		watch_public "$i"
	done
	cluster start 1 2
	lead 1
}

watch_public() {
	tally "$1" postrouting \
		'oifname eth0 meta l4proto { tcp, udp } th dport != 51820'
}
nothing_was_public() { tallied 1 -eq 0 && tallied 2 -eq 0; }

# is_cut_off SECONDS: host 2 is, for so long. Roaming begins within three.
is_cut_off() {
	refused '[123]' . on 2 paxosctl propose -t 200ms secret
	sleep "$1"
	nothing_was_public
}
is_back() {
	until_true on 2 paxosctl propose -t 1s again
	until_true hears_agent 1 2
}

# restart_with ROAMING I...
restart_with() {
	local i
	for i in "${@:2}"; do
		cluster kill --agent "$i"
		sed -i "/^Roaming/d; s/^Self = .*/&\nRoaming = $1/" "$PAXOS_RUN/$i.conf"
		cluster start "$i"
	done
}

values_heartbeats_and_logs_travel_through_WireGuard() {
	need_tunnel
	private_cluster '10.99.0.\1'
	until_true on 1 paxosctl member demote 2
	cluster kill --agent 2
	on 2 paxosctl group del 1
	on 1 burst -n 100 -o 8 -t 60000 -r 60000 secret >"$work/acks"
	cluster start 2
	until_true on 2 paxosctl propose "$(printf '%09000d' 0)"
	until_true is_even 1 2
	[ "$(counter 2 transferred)" -gt 0 ]
	is_back
	nothing_was_public
}

nothing_takes_the_default_route_when_the_tunnel_loses_its_own() {
	need_tunnel
	ip -n paxos-2 route del 10.99.0.0/24
	is_cut_off 1
	# As after a boot: these addresses were never reached through the tunnel.
	on 2 paxosctl group set 1 -m 1,10.99.0.9:7400
	on 2 paxosctl group set 1 -m 1,10.99.0.1:7400
	is_cut_off 1
	ip -n paxos-2 link set wg0 down
	is_cut_off 1
}

a_member_does_not_roam_to_the_public_interface() {
	need_tunnel
	ip -n paxos-2 link del wg0
	is_cut_off 4
	at 2 10.99.0.2:7400
}

it_roams_within_a_tunnel_that_is_set_up_again() {
	need_tunnel
	tunnel_up 2 22
	until_true at 1 10.99.0.22:7400
	is_back
	nothing_was_public
}

Roaming_any_leaves_the_interface_if_both_hosts_allow_it() {
	need_tunnel
	restart_with any 2
	ip -n paxos-2 link del wg0
	until_true tallied 2 -gt 0
	sleep 1
	tallied 1 -eq 0
	restart_with any 1
	until_true at 1 10.77.0.2:7400
	is_back
}

IPv6_stays_in_the_tunnel_too() {
	need_tunnel
	private_cluster '[fd99::\1]'
	is_back
	ip -n paxos-2 link del wg0
	# IPv6 takes a datagram's interface as a preference: one heartbeat may race.
	until_true grep 'cannot send heartbeats' "$PAXOS_RUN/2.log"
	tallied 2 -le 1
	watch_public 2
	is_cut_off 4
	tunnel_up 2
	is_back
	nothing_was_public
}

run_tests \
	values_heartbeats_and_logs_travel_through_WireGuard \
	nothing_takes_the_default_route_when_the_tunnel_loses_its_own \
	a_member_does_not_roam_to_the_public_interface \
	it_roams_within_a_tunnel_that_is_set_up_again \
	Roaming_any_leaves_the_interface_if_both_hosts_allow_it \
	IPv6_stays_in_the_tunnel_too
