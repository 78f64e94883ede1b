#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Recorded heartbeats deceive nobody, and agents whose Encryption does not fit say so.

. "${BASH_SOURCE[0]%/*}/lib.sh"
# shellcheck source-path=SCRIPTDIR source=reload.bash
. "$here/reload.bash"

hears() { quietly_on "$1" paxosctl -j detector | grep "\"member\":$2,\"heard\":true"; }
shows() { quietly_on "$1" paxosctl status | grep -- "$2"; }
encrypts() { set_key "$1" Encryption "$2" && reload "$1"; }

# The agent of a host that has lost its memory never comes up as `cluster start` expects.
start_lost() {
	setsid ip netns exec paxos-3 paxosd "$PAXOS_RUN/3.conf" \
		>>"$PAXOS_RUN/3.log" 2>&1 </dev/null &
	echo $! >"$PAXOS_RUN/3.pid"
	disown
}

# play FROM: as host 3, which is down, to host 1. Its agent has read them all on return.
play() {
	on 3 tape play "$1" 10.77.0.1 <"$work/tape"
	reload 1
}

a_recording_does_not_revive_a_member() {
	# Host 1 stays the leader, and the tests turn encryption on.
	cluster up 3 --durability memory --set AutoReplace=yes --set Election=no --set Encryption=no
	lead 1
	until_true hears 1 3
	until_true hears 3 1
	cluster kill --agent 1
	on 1 tape record 10.77.0.1 10.77.0.3 5 >"$work/tape"
	cluster kill 3
	ip -n paxos-net link set port3 up
	cluster start 1
	until_true hears 1 2
	play 10.77.0.3
	not hears 1 3
}

a_reload_that_would_cut_a_member_off_is_refused() {
	shows 1 ', not encrypted'
	set_key 1 Encryption yes
	refuses 1
	agent_log 1 | grep 'member 2 still sends plain traffic'
	encrypts 1 send
	shows 1 ', partly encrypted'
	shows 1 'member 2 last sent plain'
	# The leader's agent has this connection encrypted.
	on 2 paxosctl member demote -t "${PATIENCE}s" 3
	encrypts 2 send
	until_true not shows 1 'last sent plain'
	encrypts 1 yes
	shows 1 ', encrypted'
	set_key 2 Encryption no
	refuses 2
	agent_log 2 | grep 'member 1 refuses plain traffic'
}

both_sides_name_a_member_that_is_refused() {
	cluster kill --agent 2
	on 2 paxosd force "$PAXOS_RUN/2.conf"
	cluster start 2
	until_true shows 1 'member 2 is running, but its traffic is refused'
	until_true shows 2 "member 1 refuses this host's traffic"
	[ "$(state 1 plain_heartbeats)" -gt 0 ]
	encrypts 2 yes
	until_true not shows 1 'warning:'
	until_true not shows 2 'warning:'
	cluster kill --agent 2
	is 2 encrypted true
	cluster start 2
}

a_host_that_lost_its_memory_returns_with_encryption() {
	set_key 3 Encryption yes
	start_lost
	until_true grep 'this host is generation' "$PAXOS_RUN/3.log"
	until_true on 1 paxosctl member promote 3
	until_true is 3 voters 3
	on 3 paxosctl propose 'by who forgot'
	is 3 encrypted true
	same_logs 1 2 3
}

run_tests \
	a_recording_does_not_revive_a_member \
	a_reload_that_would_cut_a_member_off_is_refused \
	both_sides_name_a_member_that_is_refused \
	a_host_that_lost_its_memory_returns_with_encryption
