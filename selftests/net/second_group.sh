#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A service without Group keeps the group of its first start.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "$here/consul.bash"

# gateway [LINE]: start it as its unit does.
gateway() {
	echo "${1-}" >"$work/consul.conf"
	spawn 1 env STATE_DIRECTORY="$work" paxos-consul "$work/consul.conf" 2>"$work/said"
}
says() { until_true grep -F "$1" "$work/said"; }
serves_the_first() { until_true shows 1 'kv/name?raw' '^first$'; }

the_only_group_is_the_default() {
	need paxos-consul
	cluster up 1
	lead 1
	until_true on 1 paxosctl level 4
	gateway
	until_true puts 1 kv/name first true
}

a_second_group_changes_nothing() {
	config_of 1 Key >"$work/key"
	on 1 paxosctl group add 2 -k "$work/key" --cluster "$(paxosctl gencluster)" --self 1 \
		--durability memory -m 1,127.0.0.1:7500 --start
	gateway
	serves_the_first
}

not_even_if_it_starts_first() {
	kill -9 "$(agent_pid 1)"
	until_true on 1 paxosctl group del 1
	gateway
	says 'there is no group 1 on this host'
	cluster start 1
	lead 1
	serves_the_first
}

a_damaged_record_is_named_and_Group_overrides_it() {
	echo one >"$work/group"
	gateway
	says "$work/group: not the Id of a group"
	stop_spawned
	gateway 'Group = 1'
	serves_the_first
}

a_first_start_does_not_guess() {
	local code=0
	rm "$work/group"
	gateway
	says 'there are 2 groups on this host'
	wait $! || code=$?
	[ "$code" -eq 3 ]
	[ ! -e "$work/group" ]
}

run_tests \
	the_only_group_is_the_default \
	a_second_group_changes_nothing \
	not_even_if_it_starts_first \
	a_damaged_record_is_named_and_Group_overrides_it \
	a_first_start_does_not_guess
