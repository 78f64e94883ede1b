#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Maintenance mode, freezing, another lease while hosts are armed, and small groups.

. "${BASH_SOURCE[0]%/*}/hosts.bash"

# all COMMAND [ARGUMENT...]: for each host.
all() { "$1" 1 "${@:2}" && "$1" 2 "${@:2}" && "$1" 3 "${@:2}"; }
note_lease() { ask "$1" lease >"$work/lease-$1"; }
has_lease() {
	until_true renews "$1" && kernel_has "$1" lease "$(<"$work/lease-$1")" &&
		until_true alive "$(<"$work/lease-$1")"
}
# restart I [SETTING...]: as after an edit of dlm.conf
restart() { end "$1" && fence "$@"; }

# Only host 1 has a watchdog, and only the others have a FenceCommand.
three_hosts_are_armed() {
	hosts 3
	program 0
	fence 2 "command=$work/program"
	fence 3 "command=$work/program"
	watchdog soft_noboot=0
	fence 1
	all arm
	all note_lease
}

in_maintenance_mode_the_switch_can_be_rebooted() {
	refused 1 'on or off' on 1 paxosctl maintenance maybe
	on 1 paxosctl kv limit 100
	on 2 paxosctl maintenance on
	on 1 paxosctl kv limit 64M
	all kernel_has waits 1
	until_true warns 3 'maintenance mode'
	plug down 1 2 3
	sleep 20
	plug up 2 3
	sleep 25
	plug up 1
	all has_lease
	not was_called 1
	on 3 paxosctl maintenance off
	all kernel_has waits 0
	shows 2 '"host":1,[^}]*"watchdog_ms":3000'
	until_true is_fine 3
}

it_outlasts_the_daemons() {
	on 1 paxosctl maintenance on
	restart 1
	arm 1
	kernel_has 1 waits 1
	[[ $(on 2 paxosctl -j maintenance) == *'"maintenance":true,"unconfirmed":[]'* ]]
	on 1 paxosctl maintenance off
}

a_host_that_does_not_confirm_is_named() {
	signal STOP 3
	refused 1 'host 3 .* has not confirmed' on 1 paxosctl maintenance on -t 3s
	signal CONT 3
	until_true on 1 paxosctl maintenance
	on 1 paxosctl maintenance off
}

nobody_is_fenced_in_maintenance_mode() {
	on 1 paxosctl maintenance on
	dead 4 3000 'watchdog=0 program=1 disks=0'
	sleep 10
	alive "$lease"
	refused 1 'maintenance off' on 1 paxosctl fence --off 4
	on 1 paxosctl kv lease revoke --reserved "$lease"
	until_true answers '*maintenance*' 2 'done' 4 44
	not was_called 1
	on 1 paxosctl maintenance off
	until_true void 2 4 44
	was_called 1
}

the_lease_changes_while_hosts_are_armed() {
	local TTL
	for TTL in 60000 4000 9000; do
		restart 1
		until_true shows 2 "\"host\":1,[^}]*\"lease_ms\":$TTL,\"watchdog_ms\":$((
			(TTL + 2999) / 3000))000,"
		[[ $(on 2 nlsend -k -a leases group=u32:1 "lease=u64:$(<"$work/lease-1")") == \
			*" ttl=$TTL "* ]]
		if [ "$TTL" = 60000 ]; then blip 20 1; else sleep 6; fi
		has_lease 1
	done
}

# Between its two steps, a daemon may die. The watchdog still has 3 s then.
a_watchdog_that_is_lent_is_fed_for_either_time_out() {
	local lease
	end 1
	lease=$(<"$work/lease-1")
	[ "$(on 1 nlsend -k fence-keep group=u32:1 "lease=u64:$lease" ttl=u64:120000)" = ok ]
	until_true kernel_has 1 ttl 120000
	[ "$(on 1 nlsend -k fence-watchdog group=u32:1 timeout=u32:60000)" = ok ]
	sleep 14
	fence 1
	until_true shows 1 '"lease_ms":9000,.*"watchdog_ms":3000,"keep_ms"'
}

# It is slow commits that make people raise it.
the_lease_is_raised_while_commits_are_slow() {
	end 2
	tc -n paxos-net qdisc add dev port2 root netem delay 1300ms
	[ "$(on 2 nlsend -k fence-keep group=u32:1 "lease=u64:$(<"$work/lease-2")" \
		ttl=u64:10000)" = ok ]
	until_true kernel_has 2 ttl 10000
	tc -n paxos-net qdisc del dev port2 root
	fence 2 "command=$work/program"
	until_true kernel_has 2 ttl 9000
}

# As a paxos-dlm does that knows nothing of waiting.
plain_arming_ends_the_waiting() {
	end 2
	[ "$(on 2 nlsend -k fence-arm group=u32:1 waits=u8:1)" = ok ]
	kernel_has 2 waits 1
	[ "$(on 2 nlsend -k fence-arm group=u32:1 armed=u8:1)" = ok ]
	kernel_has 2 waits 0
	fence 2 "command=$work/program"
}

# Host 1 never hears that maintenance is over, so its watchdog goes on being fed.
a_host_that_missed_the_end_of_maintenance_is_not_taken_for_reset() {
	restart 2 command=/bin/false
	leave 3
	on 1 paxosctl maintenance on
	plug down 1
	until_true hands_to 2
	refused 1 'host 1 .* has not confirmed' on 2 paxosctl maintenance off -t 1s
	until_true shows 2 '"host":1,[^}]*"state":"to be fenced"[^}]*"watchdog_ms":0'
	sleep 6
	not void 2 1 a1
	# what a person would switch off
	[ "$(on 1 nlsend -k fence-arm group=u32:1 armed=u8:0)" = ok ]
	on 2 paxosctl fence --off 1
	void 2 1 a1
	plug up 1
	until_true hands_to 1
	leave 1
	leave 2
	modprobe -r softdog
}

a_frozen_host_that_stays_away_is_fenced() {
	: >"$work/calls"
	all fence "command=$work/program" loss=freeze
	all arm
	shows 1 '"host":3,[^}]*"no_quorum":"freeze"'
	program 1
	plug down 3
	until_true was_called 2
	not void 1 3 a3
	power_off 3
	program 0
	until_true void 1 3 a3
	plug up 3
}

an_armed_group_of_two_is_warned_of() {
	until_true is_fine 1
	until_true on 1 paxosctl member demote 3
	until_true warns 1 'needs all of its 2 voters'
	until_true on 1 paxosctl member promote 3
	until_true is_fine 1
}

# Member 3 has no paxos-dlm.
with_a_tie_breaker_either_host_may_die() {
	local i
	for i in 1 2; do
		restart "$i" "command=$work/program"
		until_true kernel_has "$i" waits 0
	done
	until_true hands_to 1
	power_off 1
	cluster kill 1
	until_true void 2 1 a1
	cluster start 1
	until_true is_fine 1
	fence 1 "command=$work/program"
	arm 1
	until_true hands_to 2
	power_off 2
	cluster kill 2
	until_true void 1 2 a2
	until_true renews 1
	leave 1
}

run_tests three_hosts_are_armed \
	in_maintenance_mode_the_switch_can_be_rebooted it_outlasts_the_daemons \
	a_host_that_does_not_confirm_is_named nobody_is_fenced_in_maintenance_mode \
	the_lease_changes_while_hosts_are_armed \
	a_watchdog_that_is_lent_is_fed_for_either_time_out \
	the_lease_is_raised_while_commits_are_slow plain_arming_ends_the_waiting \
	a_host_that_missed_the_end_of_maintenance_is_not_taken_for_reset \
	a_frozen_host_that_stays_away_is_fenced \
	an_armed_group_of_two_is_warned_of with_a_tie_breaker_either_host_may_die
