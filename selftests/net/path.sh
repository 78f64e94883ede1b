#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Any value on any path: networks lose large datagrams without a word, and values
# pass all the same.

. "${BASH_SOURCE[0]%/*}/lib.sh"

# switch_takes BYTES: what a host sends through the switch, and what it gets.
switch_takes() {
	local i
	for i in 1 2 3; do
		ip -n paxos-net link set "port$i" mtu "$1"
	done
}

links_take() {
	local i
	for i in 1 2 3; do
		ip -n "paxos-$i" link set eth0 mtu "$1"
	done
}

# paths_are LEAST [MOST]: so large are datagrams between host 1 and each other.
paths_are() {
	local i path
	for i in 1 2 3; do
		for path in $(status "$i" | grep -o '"path_bytes":[^,]*'); do
			echo "host $i: $path" >&2
			path=${path#*:}
			[ "$path" != null ] || continue
			((path >= $1 && path <= ${2:-$1})) || return 1
		done
	done
}

# pass I SIZE: host I proposes a value of that size, and the others get it.
pass() {
	local host
	head -c "$2" /dev/urandom >"$work/value"
	on "$1" paxosctl propose -t 30s -f "$work/value"
	for host in 1 2 3; do
		until_true has_value "$host"
	done
}
has_value() {
	quietly_on "$1" paxosctl read --last --raw | cmp - "$work/value"
}

# Of IPv4, or with -6.
nothing_is_fragmented() {
	local i
	for i in 1 2 3; do
		on "$i" cat /proc/net/snmp | awk '$1 == "Ip:" && !column {
				for (i = 2; i <= NF; i++)
					if ($i == "FragCreates") column = i
				next
			}
			$1 == "Ip:" && $column { exit 1 }'
		on "$i" cat /proc/net/snmp6 |
			awk '$1 == "Ip6FragCreates" && $2 { exit 1 }'
	done
}

jumbo_frames_on_the_hosts_and_none_on_the_switch() {
	# Host 1 must go on leading over paths that lose its values.
	cluster up 3 --set Election=no
	lead 1
	until_true paths_are 1472
	links_take 9000
	pass 1 3000
	on 1 paxosctl propose 'a small one'
	pass 2 32768
	nothing_is_fragmented
}

a_switch_with_jumbo_frames_is_made_use_of() {
	ip -n paxos-net link set br0 mtu 9000
	switch_takes 9000
	# A path that was too small is tried again after a minute, or at once where
	# the link has changed.
	links_take 1500
	pass 1 3000
	links_take 9000
	pass 1 3000
	pass 2 3000
	pass 3 3000
	until_true paths_are 8952
	pass 1 8000
	pass 3 32768
}

# The frames are gone where they end; nobody is told.
a_path_that_shrinks_under_load() {
	local n before
	n=$(scaled 200 50)
	before=$(state 3 commit)
	spawn 1 burst -n "$n" -o 8 -l 6000 -t 60000 one >"$work/acks-1"
	spawn 2 burst -n "$n" -o 8 -l 6000 -t 60000 two >"$work/acks-2"
	until_true grows_from 3 "$before"
	switch_takes 1500
	wait
	cat "$work"/acks-? >"$work/acks"
	all_chosen "$work/acks" $((2 * n))
	same_logs 1 2 3
	acknowledged "$work/acks" 1 2 3
	until_true paths_are 1472
}

a_tunnel_with_1280_bytes() {
	switch_takes 1280
	pass 1 32768
	pass 2 1400
	until_true paths_are 1232 1252
	nothing_is_fragmented
}

a_value_of_32_KiB_where_a_fifth_is_lost() {
	local i
	cluster netem all loss 20%
	for i in 1 2 3; do
		pass "$i" 32768
	done
	cluster heal
}

# narrow BYTES: hosts 2 and 3 lose longer datagrams; the UDP header counts.
narrow() {
	local i
	for i in 2 3; do
		on "$i" nft -f - <<-E
			table inet narrow
			delete table inet narrow
			table inet narrow {
				chain input {
					type filter hook input priority 0;
					udp length > $1 drop
				}
			}
		E
	done
}
names_narrow() {
	quietly_on 1 paxosctl status |
		grep "path: member $1 receives no datagrams of 1232 bytes, only up to 5"
}

# An IPv4 packet has 20 bytes more.
a_path_with_576_bytes_will_do_and_is_named() {
	narrow 556
	pass 1 3000
	pass 2 32768
	until_true names_narrow 2
	until_true names_narrow 3
}

# One of them may be noticed before the other.
both_get_small_datagrams_only() {
	is 1 wait path && status 1 | grep -q \
		'"reason":"members 2, 3 answer small datagrams, but none of 512 bytes'
}

# Heartbeats have 128 bytes, and an empty Accept has 88.
a_member_that_gets_small_datagrams_only_is_named() {
	local i
	narrow 400
	head -c 3000 /dev/urandom >"$work/value"
	spawn 1 paxosctl propose -t 120s -f "$work/value"
	until_true both_get_small_datagrams_only
	for i in 2 3; do
		on "$i" nft delete table inet narrow
	done
	wait "$!"
	until_true paths_are 1232 1252
	until_true is 1 wait none
}

over_IPv6_too() {
	cluster down
	cluster up 3 -6
	lead 1
	until_true paths_are 1452
	switch_takes 1280
	pass 1 32768
	pass 3 3000
	until_true paths_are 1232 1252
	nothing_is_fragmented
}

run_tests \
	jumbo_frames_on_the_hosts_and_none_on_the_switch \
	a_switch_with_jumbo_frames_is_made_use_of \
	a_path_that_shrinks_under_load \
	a_tunnel_with_1280_bytes \
	a_value_of_32_KiB_where_a_fifth_is_lost \
	a_path_with_576_bytes_will_do_and_is_named \
	a_member_that_gets_small_datagrams_only_is_named \
	over_IPv6_too
