#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# What holds for one link holds for two: a member is one host, its traffic stays on the
# chosen interfaces, and no datagram exceeds its path.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/hosts.bash"
. "${BASH_SOURCE[0]%/*}/links.bash"
. "${BASH_SOURCE[0]%/*}/reload.bash"

path_is_above() { [ "$(of "$1" "$2" path_bytes)" -gt "$3" ]; }

each_link_has_its_own_path_size() {
	cluster up 3 --links 2 --mtu 9000 --set Window=16 --set LogSize=32
	ip -n paxos-net link set second2 mtu 1400
	lead 1
	until_true fine 1 2 3
	commits 1 -l 8000
	until_true path_is_above 1 2 8000
	cluster unplug --silent 1
	until_true shows 1 2 link 2
	not path_is_above 1 2 1400
	commits 2 -l 8000
}

a_host_reboots_and_catches_up_without_the_first_network() {
	cluster kill 3
	until_true on 1 paxosctl propose 'without host 3'
	on 1 burst -n 100 -r $((PATIENCE * 1000)) missed >"$work/missed"
	all_chosen "$work/missed" 100
	cluster start 3
	until_true is_even 1 2 3
	[ "$(counter 3 transferred)" -gt 0 ]
	commits 3
	cluster heal
	until_true fine 1 2 3
}

a_transfer_goes_on_when_its_link_is_lost() {
	local i
	for i in 1 2; do
		set_key "$i" TransferRate 1M
		reload "$i"
	done
	cluster kill 3
	until_true on 1 paxosctl propose 'without host 3 again'
	on 1 burst -n 200 -l 30000 -r $((PATIENCE * 1000)) large >"$work/large"
	all_chosen "$work/large" 200
	cluster start 3
	until_true is_not 3 transfer_from null
	cluster unplug --silent 1
	until_true is_even 1 2 3
	agent_log 3 | grep 'the transfer from member . ends: link 1 is down'
	cluster heal
	until_true fine 1 2 3
}

a_host_starts_without_its_second_address() {
	cluster kill 3
	ip -n paxos-3 address flush dev eth1
	cluster start 3
	agent_log 3 | grep 'not an address of this host.*link 2 is down'
	until_true complains 1 "$(lost 2 3)"
	ip -n paxos-3 address add 10.78.0.3/24 dev eth1
	until_true fine 1 2 3
}

the_second_link_does_not_take_the_default_route() {
	need nft
	ip -n paxos-1 route add default via 10.77.0.2
	ip -n paxos-1 route del 10.78.0.0/24
	until_true complains 1 "$(lost 2 2); $(lost 2 3)"
	tally 1 postrouting 'oifname eth0 ip daddr 10.78.0.0/24 udp dport 7400-7401'
	sleep 2
	tallied 1 -eq 0
	ip -n paxos-1 route del default
	ip -n paxos-1 route add 10.78.0.0/24 dev eth1
	until_true fine 1 2 3
}

says_cut_off() { table_of "$1" | grep 'cannot reach any member'; }

a_host_without_its_first_address_is_not_called_cut_off() {
	ip -n paxos-3 address flush dev eth0 scope global
	until_true is_not 3 away_ms null
	until_true shows 3 1 link 2
	not says_cut_off 3
	cluster unplug 2 3
	until_true says_cut_off 3
	ip -n paxos-3 address add 10.77.0.3/24 dev eth0
	cluster heal
	until_true fine 1 2 3
}

# The member is never silent, because the second link works.
a_new_first_address_is_found() {
	renumber 3 10.77.0.33/24
	until_true shows 1 3 address 10.77.0.33:7400
	until_true fine 1 2 3
	renumber 3 10.77.0.3/24
	until_true shows 1 3 address 10.77.0.3:7400
	until_true shows 2 3 address 10.77.0.3:7400
	until_true fine 1 2 3
}

elsewhere() { drops 1 | awk '$1 == "elsewhere" { n = $2 } END { print n + 0 }'; }
more_elsewhere() { [ "$(elsewhere)" -gt "$1" ]; }

# copy_state I: for host 1I, a copy of host I.
copy_state() {
	cluster kill --agent "$1"
	rm -rf "$work/state-1$1"
	cp -a "$PAXOS_RUN/state-$1" "$work/state-1$1"
	sed "s|^StateDirectory = .*|StateDirectory = $work/state-1$1|" \
		"$PAXOS_RUN/$1.conf" >"$work/1$1.conf"
	cluster start "$1"
	drop_hosts "1$1"
	ip netns add "paxos-1$1"
	undo drop_hosts "1$1"
}
start_copy() { spawn "$1" paxosd "$work/$1.conf" 2>"$work/$1.log"; }

# wire_copy LINK: host 13 gets the addresses of host 3, and is on that network only.
wire_copy() {
	ip -n paxos-net link add port13 up master "br$(($1 - 1))" type veth \
		peer name "eth$(($1 - 1))" netns paxos-13
	printf '%s\n' 'link set lo up' \
		"link add eth$((2 - $1)) up type veth peer name spare" \
		"link set eth$(($1 - 1)) up" \
		'address add 10.77.0.3/24 dev eth0' \
		'address add 10.78.0.3/24 dev eth1' | ip -n paxos-13 -batch -
}

# copy_on LINK: host 13, a copy of host 3, takes its place on that network.
copy_on() {
	local link=$1 before
	# An election would leave the copy behind the original.
	fresh_cluster 3 --links 2 --set Election=no
	lead 1
	until_true is_idle 3
	copy_state 3
	until_true fine 1 2 3
	cluster unplug "$link" 3
	until_true complains 1 "$(lost "$link" 3)"
	until_true complains 2 "$(lost "$link" 3)"
	until_true is_idle 3

	wire_copy "$link"
	start_copy 13
	until_true shows 13 1 "link${link}_up" true
	before=$(elsewhere)
	until_true more_elsewhere $((before + 10))
	shows 1 3 "link${link}_up" false
	shows 1 3 link $((3 - link))
	is 13 wait witness
	commits 3

	# Member 2 still hears the original, so member 1 must not turn to the copy.
	cluster unplug $((3 - link)) 1
	sleep 7
	shows 1 3 link $((3 - link))
	shows 2 3 link $((3 - link))
	is 13 wait witness
	commits 1
	until_true refused 1 "a second host at 10.$((76 + link)).0.3:7401" \
		on 2 paxosctl status --check
}

a_copy_on_the_second_network_is_not_heard() { copy_on 2; }
a_copy_on_the_first_network_does_not_displace_the_member() { copy_on 1; }

# It has run with a copy of member 1, and would say that member 1 has lost votes.
a_copy_that_ran_ahead_does_not_replace_a_silent_member() {
	fresh_cluster 3 --links 2 --set Election=no
	lead 1
	until_true is_idle 1
	until_true is_idle 3
	copy_state 1
	copy_state 3
	until_true fine 1 2 3
	cluster unplug 2 3
	wire_copy 2
	ip -n paxos-net link set port13 down
	ip -n paxos-13 link set spare netns paxos-11
	printf '%s\n' 'link set lo up' 'link set spare up' \
		'address add 10.77.0.1/24 dev spare' | ip -n paxos-11 -batch -
	start_copy 11
	start_copy 13
	lead 11
	on 11 burst -n 100 -r $((PATIENCE * 1000)) ahead >"$work/ahead"
	until_true is_idle 11
	until_true is_idle 13
	stop_spawned
	on 11 paxosctl group del 1
	on 13 paxosctl group del 1
	ip -n paxos-net link set port13 up
	start_copy 13
	until_true shows 13 1 link 2
	until_true grep 'a second host at 10.78.0.3' "$PAXOS_RUN/1.log"
	cluster kill 3
	sleep 7
	shows 1 3 link 1
	is 1 state running
	lead 1
	commits 1
}

# Member 1 never hears the original, so nothing keeps it from the copy.
two_hosts_that_take_part_on_different_links_are_stopped() {
	fresh_cluster 3 --links 2 --set Election=no
	until_true is_idle 3
	cluster kill 1 2
	copy_state 3
	cluster unplug 2 3
	wire_copy 2
	start_copy 13
	cluster start 2
	until_true shows 2 3 link1_up true
	cluster unplug --silent 1 1
	cluster start 1
	until_true grep 'another host takes part as member 3' "$PAXOS_RUN/3.log"
}

# The others last heard it on link 1. Neither may keep the other from link 2.
a_host_returns_after_the_first_network_has_failed() {
	fresh_cluster 3 --links 2
	lead 1
	until_true fine 1 2 3
	cluster kill 3
	cluster unplug --silent 1
	cluster unplug --silent 2 1
	cluster start 3
	until_true shows 2 3 link2_up true
	ip -n paxos-net link set second1 master br1
	until_true shows 1 3 link2_up true
	lead 1
	commits 3
	not grep 'a second host' "$PAXOS_RUN"/[12].log
	cluster heal
	until_true fine 1 2 3
}

# refuses_links PATTERN ITEM...
refuses_links() {
	on 1 nlsend links-set group=u32:1 "${@:2}" | tee /dev/stderr | grep "$1"
}

the_kernel_refuses_bad_addresses() {
	local one=(+member member.id=u8:1 member.port=be16:7400)
	local two=(+member member.id=u8:2 member.port=be16:7400)
	local own=("${one[@]}" member.address=hex:0a4e0001 -)
	refuses_links 'first address' "${one[@]}" member.address=hex:0a4d0001 -
	refuses_links 'do not mix' "${one[@]}" \
		member.address=hex:fd780000000000000000000000000001 -
	refuses_links 'same id' "${own[@]}" "${own[@]}"
	refuses_links 'same address' "${own[@]}" "${two[@]}" member.address=hex:0a4e0001 -
	refuses_links EADDRINUSE +member member.id=u8:1 member.port=be16:7401 \
		member.address=hex:0a4e0001 -
	until_true shows 1 2 link2_up true
}

ipv6_and_memory_work_the_same() {
	fresh_cluster 3 -6 --links 2 --durability memory
	lead 1
	until_true fine 1 2 3
	cluster unplug 1 1
	until_true shows 2 1 link1_up false
	commits 2 -l 8000
	on 1 paxosctl status --check | grep -F 'link 1 to member 2 ([fd77::2]:7400)' ||
		[ "${PIPESTATUS[*]}" = '1 0' ]
	on 2 paxosctl transfer --to 3
	cluster heal
	until_true fine 1 2 3
}

a_link_in_use_can_be_removed() {
	cluster unplug 1
	until_true shows 1 2 link 2
	cluster heal
	sed -i /^SecondAddress/d "$PAXOS_RUN/1.conf"
	reload 1
	shows 1 2 link null
	until_true fine 1
	commits 1
}

run_tests each_link_has_its_own_path_size \
	a_host_reboots_and_catches_up_without_the_first_network \
	a_transfer_goes_on_when_its_link_is_lost \
	a_host_starts_without_its_second_address \
	the_second_link_does_not_take_the_default_route \
	a_host_without_its_first_address_is_not_called_cut_off \
	a_new_first_address_is_found \
	${full:+a_copy_on_the_second_network_is_not_heard} \
	${full:+a_copy_on_the_first_network_does_not_displace_the_member} \
	a_copy_that_ran_ahead_does_not_replace_a_silent_member \
	two_hosts_that_take_part_on_different_links_are_stopped \
	a_host_returns_after_the_first_network_has_failed \
	the_kernel_refuses_bad_addresses \
	${full:+ipv6_and_memory_work_the_same} \
	a_link_in_use_can_be_removed
