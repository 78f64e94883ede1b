#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The largest messages on the narrowest paths, and paths with long round trips.

. "${BASH_SOURCE[0]%/*}/lib.sh"

# links_take BYTES I...
links_take() {
	local i
	for i in "${@:2}"; do
		ip -n "paxos-$i" link set eth0 mtu "$1"
	done
}

# path_is I REGEX: its size, to the only other member that runs.
path_is() { [[ $(status "$1") =~ \"path_bytes\":$2, ]]; }

# has_unwritten I COUNT: at least so many records wait for the disk.
has_unwritten() { (($(state "$1" lsn) - $(state "$1" durable) >= $2)); }

# A large value, from host 2 to the leader and back. Only such traffic makes a
# member notice that a link has changed.
pass_large() {
	on 2 burst -n 1 -l 3000 -r "${PATIENCE}000" -t "${PATIENCE}000" "$1" \
		>"$work/acks"
	all_chosen "$work/acks" 1
}

a_round_trip_of_800_ms_does_not_shrink_the_path() {
	# Host 1 stays the leader, and the sizes below are those of plain datagrams.
	cluster up 2 --set Election=no --set Encryption=no
	lead 1
	cluster kill 2
	cluster netem all delay 400ms
	cluster start 2
	until_true path_is 2 1472
}

a_slow_path_that_loses_large_datagrams_is_still_noticed() {
	ip -n paxos-net link set port2 mtu 1280
	pass_large slow
	until_true path_is 2 '12[3-5].'
}

# Votes that are cast out of order are a range each, and only 30 ranges fit a datagram.
scattered_votes_fit_a_link_of_576_bytes() {
	need nft
	cluster heal
	cluster kill 1 2
	links_take 576 1 2
	cluster start 1 2
	lead 1
	pass_large narrow
	until_true path_is 1 548
	until_true path_is 2 548
	# Lose votes (5 in byte 9). The leader then holds new values back, and sends them
	# all at once when the first vote arrives. They fit the smallest window of a flow
	# and its backlog, and jitter shuffles them.
	on 2 nft -f - <<-END
		table inet votes {
			chain out {
				type filter hook output priority 0;
				udp dport 7400 udp length > 64 @th,136,8 5 counter drop
			}
		}
	END
	spawn 1 paxosctl propose -t "${PATIENCE}s" first
	until_true has_lost_a_vote
	kill -STOP "$(agent_pid 2)"
	spawn 1 burst -n 48 -o 48 -l 240 -r "${PATIENCE}000" \
		-t "${PATIENCE}000" scattered >"$work/acks"
	until_true is 1 pending 49
	cluster netem 1 delay 20ms 20ms
	on 2 nft delete table inet votes
	until_true has_unwritten 2 44
	cluster heal
	kill -CONT "$(agent_pid 2)"
	wait "$!"
	all_chosen "$work/acks" 48
}
has_lost_a_vote() { quietly_on 2 nft list chain inet votes out | grep 'packets [1-9]'; }

the_configuration_of_64_members_passes_the_smallest_IPv6_link() {
	local i
	cluster down
	# A feature level would put the first two members into the log.
	cluster up 2 -6 --no-leader
	cluster kill 1 2
	links_take 1280 1 2
	for i in {3..63}; do
		printf '[Member]\nId = %d\nAddress = [fd77::2]:%d\nRole = learner\n' \
			"$i" $((8000 + 2 * i))
	done | tee -a "$PAXOS_RUN/1.conf" >>"$PAXOS_RUN/2.conf"
	cluster start 1 2
	lead 1
	on 1 paxosctl member add -t "${PATIENCE}s" 64 '[fd77::2]:9000'
	until_true is 2 epoch 2
	on 1 grep -Eq '^Ip6FragCreates\s+0$' /proc/net/snmp6
}

run_tests \
	a_round_trip_of_800_ms_does_not_shrink_the_path \
	a_slow_path_that_loses_large_datagrams_is_still_noticed \
	scattered_votes_fit_a_link_of_576_bytes \
	the_configuration_of_64_members_passes_the_smallest_IPv6_link
