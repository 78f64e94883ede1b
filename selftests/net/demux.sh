#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Beside its bound socket a group has one that is connected to the member that
# sends the most. It makes receiving cheaper, and nothing else.

. "${BASH_SOURCE[0]%/*}/lib.sh"

# sockets I [PORT]: "LOCAL PEER" of the group's UDP sockets on host I; the bound one
# has no peer.
sockets() {
	quietly_on "$1" ss -Huan |
		awk -v port=":${2-7400}$" '$4 ~ port { print $4, $5 }'
}

# connected I ADDRESS [OWN]: so is host I, from its address OWN, and to nobody else.
connected() {
	local own=${3:-10.77.0.$1:7400}
	sockets "$1" >&2
	[ "$(sockets "$1" | sort)" = \
		"$(printf '%s\n' "$own $2" "$own 0.0.0.0:*" | sort)" ]
}

followers_are_connected_to_the_leader() {
	# The tests choose the leader.
	cluster up 3 --set Election=no
	lead 1
	until_true connected 2 10.77.0.1:7400
	until_true connected 3 10.77.0.1:7400
	on 3 paxosctl propose 'through it'
	same_logs 1 2 3
}

the_leader_is_connected_to_a_follower() {
	until_true connected 1 10.77.0.2:7400
}

they_follow_a_change_of_the_leader() {
	lead 3
	until_true connected 1 10.77.0.3:7400
	until_true connected 2 10.77.0.3:7400
	until_true connected 3 10.77.0.1:7400
	on 1 paxosctl propose 'to another one'
	same_logs 1 2 3
}

the_others_are_heard_too() {
	local i
	# Each elects one that it was not connected to.
	for i in 2 1 3 2; do
		lead "$i"
		on "$i" paxosctl propose "with $i"
	done
	same_logs 1 2 3
}

a_leader_turns_to_a_follower_that_is_up() {
	lead 1
	until_true connected 1 10.77.0.2:7400
	cluster kill 2
	until_true connected 1 10.77.0.3:7400
	on 1 paxosctl propose -t 30s 'with the other one'
	cluster start 2
	same_logs 1 2 3
}

they_follow_addresses() {
	ip -n paxos-1 addr flush dev eth0 scope global
	ip -n paxos-1 addr add 10.77.0.11/24 dev eth0
	until_true connected 3 10.77.0.11:7400
	until_true elsewhere
	until_true on 3 paxosctl propose 'to the new address'
	same_logs 1 2 3
}
# Host 1 may have lost the lead meanwhile: whom it is connected to does not matter.
elsewhere() {
	[ "$(sockets 1 | grep -c '^10.77.0.11:7400 10.77.0.[23]:7400$')" = 1 ] &&
		not grep 10.77.0.1: <(sockets 1)
}

nobody_can_share_the_port() {
	lead 3
	until_true connected 2 10.77.0.3:7400
	refused 1 'in use' on 2 timeout 10 udplisten 10.77.0.2 7400
	refused 1 'in use' on 2 timeout 10 udplisten 0.0.0.0 7400
}

another_programs_socket_is_left_alone() {
	spawn 2 udplisten 127.0.0.1 7400 >"$work/heard"
	until_true hears_all 1
	lead 1
	until_true on 2 paxosctl propose 'beside another program'
	lead 3
	until_true on 2 paxosctl propose 'and again'
	until_true hears_all 2
	stop_spawned
}
# hears_all TEXT: whatever is sent to it now, the program gets.
hears_all() {
	quietly_on 2 bash -c "echo $1 >/dev/udp/127.0.0.1/7400" &&
		grep -q "$1" "$work/heard"
}

it_does_not_matter_who_made_the_group() {
	local i members=()
	need setpriv
	for i in 2 3; do
		members+=(+member "member.id=u8:$i" "member.address=hex:0a4d000$i"
			member.port=be16:7500 -)
	done
	for i in 2 3; do
		on "$i" setpriv --reuid 65534 --inh-caps +net_admin \
			--ambient-caps +net_admin \
			nlsend group-add group=u32:5 cluster=zero:16 key=zero:16 \
			"self=u8:$i" durability=u8:1 "${members[@]}" | grep '^ok' >&2
		on "$i" nlsend start group=u32:5 incarnation=u64:1 lsn=u64:0 |
			grep '^ok' >&2
	done
	until_true quietly_on 2 paxosctl campaign --wait -t 2s -g 5
	until_true sees 3 '10.77.0.3:7500 10.77.0.2:7500'
	for i in 2 3; do on "$i" paxosctl group del 5; done
}
sees() { sockets "$1" 7500 | tee /dev/stderr | grep -qx "$2"; }

nothing_stays_when_the_group_is_deleted() {
	local i
	cluster kill 1 2 3
	for i in 1 2 3; do
		[ -z "$(sockets "$i")" ]
	done
}

run_tests \
	followers_are_connected_to_the_leader \
	the_leader_is_connected_to_a_follower \
	they_follow_a_change_of_the_leader \
	the_others_are_heard_too \
	a_leader_turns_to_a_follower_that_is_up \
	they_follow_addresses \
	nobody_can_share_the_port \
	another_programs_socket_is_left_alone \
	it_does_not_matter_who_made_the_group \
	nothing_stays_when_the_group_is_deleted
