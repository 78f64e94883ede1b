#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The fence of paxos-dlm: how it starts and ends, and what it does about dead hosts.
# Those are made up: keys with a lease that nobody keeps.

. "${BASH_SOURCE[0]%/*}/hosts.bash"

it_is_there() { hosts 3; }

# refuses WORDS SETTING...: host 1 does not start.
refuses() { refused 1 "$1" quietly_on 1 fencing 1 1 a1 "${@:2}" </dev/null; }

what_is_unsafe_is_refused() {
	refuses 'modprobe softdog.*FenceCommand' "$TTL"
	refuses 'too short.*set 4s at least' 1000
	refuses 'no watchdog /dev/none' "$TTL" watchdog=/dev/none command=/bin/true
	refuses 'no persistent reservations' "$TTL" disk=/dev/loop0
	shows 1 '"lease":null'
}

# Its kernel keeps what it began.
a_daemon_that_is_killed_changes_nothing() {
	local first
	fence 1 command=/bin/true
	first=$(ask 1 lease)
	answers ok 1 arm
	shows 1 '"armed":true'
	refused 1 unmount on 1 paxosctl group del 1
	signal KILL 1
	sleep 12
	shows 1 '"armed":true'
	fence 1 command=/bin/true
	answers "$first" 1 lease
	# now it may go, and all that it had
	leave 1
	shows 1 '"lease":null'
	not alive "$first"
}

# triggered: softdog would have restarted the machine
triggered() { dmesg | grep -i 'softdog: .*triggered' >&2; }

the_watchdog_is_fed_while_the_daemon_stands_still() {
	watchdog soft_noboot=1
	fence 1
	shows 1 '"watchdog_ms":3000'
	answers ok 1 arm
	signal STOP 1
	sleep 12
	signal CONT 1
	not triggered
	leave 1
	# stopped, not only left alone
	sleep 7
	not triggered
}

with_a_watchdog_time_is_enough() {
	fence 1
	dead 3 3000 'watchdog=8000 program=0 disks=0'
	shows 1 '"host":3,[^}]*"state":"armed"'
	not void 1 3 33
	until_true void 1 3 33
	not alive "$lease"
	end 1
	modprobe -r softdog
}

a_silent_host_is_switched_off_only_when_its_lease_has_ended() {
	program 0
	cluster kill 3
	fence 1 "command=$work/program" 'option=ip=bmc-{id}'
	dead 3 600000 'watchdog=0 program=0 disks=0'
	until_true suspected 3
	sleep 5
	not was_called 1
	on 1 paxosctl kv lease revoke --reserved "$lease"
	until_true void 1 3 33
	grep -x plug=dead-3 "$work/calls"
	grep -x ip=bmc-3 "$work/calls"
	[ "$(calls)" = 1 ]
	has_logged 1 'FenceCommand: it is done'
	end 1
	cluster start 3
}
suspected() {
	quietly_on 1 paxosctl -j detector |
		grep -q "\"member\":$1,\"heard\":[a-z]*,\"suspected\":true"
}

# Older builds leave "failed"; a daemon that dies leaves "runs".
no_old_claim_keeps_the_command_from_running() {
	local claim
	program 0
	fence 1 "command=$work/program"
	for claim in 'failed 2' 'runs 2'; do
		: >"$work/calls"
		dead 3 3000 'watchdog=8000 program=1 disks=0'
		on 1 paxosctl kv put --reserved "dlm/fencer/$lease" "$claim"
		until_true void 1 3 33
		was_called 1
	done
}

# With this delay it takes host 2 seconds to learn that its claim was chosen.
a_host_that_returns_during_the_claim_is_not_switched_off() {
	local back
	end 1
	: >"$work/calls"
	fence 2 "command=$work/program"
	back=$(field lease "$(on 1 paxosctl -j kv lease grant 60s)")
	dead 3 600000 'watchdog=0 program=1 disks=0'
	tc -n paxos-net qdisc add dev port2 root netem delay 700ms
	on 1 paxosctl kv lease revoke --reserved "$lease"
	until_true on 1 paxosctl kv get "dlm/fencer/$lease"
	on 1 paxosctl kv put --reserved --lease "$back" dlm/host/3 \
		'id=3 life=34 lease=9000 watchdog=0 program=1 disks=0 name=back'
	until_true void 2 3 33
	tc -n paxos-net qdisc del dev port2 root
	not was_called 1
	on 1 paxosctl kv lease revoke --reserved "$back"
	end 2
}

host_1_is_not_taken_for_host_10() {
	local other
	fence 1 command=/bin/false
	dead 10 600000 'watchdog=0 program=0 disks=0'
	answers ok 1 arm
	other=$lease
	leave 1
	on 1 paxosctl kv lease revoke --reserved "$other"
	on 1 paxosctl fence --off 10
}

# Its own former life is over, and so is that of a host that is back.
who_returns_needs_no_fencing() {
	dead 1 600000 'watchdog=0 program=0 disks=0'
	refuses 'under the name dead-1' "$TTL" command=/bin/false
	quietly_on 1 paxosctl kv lease revoke --reserved "$lease" >&2
	fence 1 command=/bin/false
	until_true void 1 1 11
	end 1
}

run_tests it_is_there what_is_unsafe_is_refused \
	a_daemon_that_is_killed_changes_nothing \
	the_watchdog_is_fed_while_the_daemon_stands_still \
	with_a_watchdog_time_is_enough \
	a_silent_host_is_switched_off_only_when_its_lease_has_ended \
	no_old_claim_keeps_the_command_from_running \
	a_host_that_returns_during_the_claim_is_not_switched_off \
	host_1_is_not_taken_for_host_10 who_returns_needs_no_fencing
