#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The group of host 3 is deleted under paxos-dlm and its watchdog. A wrong reset by the
# kernel ends the machine.

. "${BASH_SOURCE[0]%/*}/hosts.bash"

CONF=$PAXOS_RUN/3.conf

# It outlasts the test.
daemon() {
	printf '%s\n' 'FenceCommand = /bin/true' 'Watchdog = /dev/watchdog' 'NeverPaused = yes' \
		>"$work/dlm.conf"
	(
		spawn 3 paxos-dlm "$work/dlm.conf" 2>>"$PAXOS_RUN/fence-3.log"
		echo $! >"$work/pid-3"
	)
}
is_protected() {
	[ "$(kernel 3 timeout)" -gt 0 ] && renews 3 && [ "$(kernel 3 remaining)" -gt 0 ]
}
triggered() { dmesg | grep -i 'softdog: .*triggered' >&2; }
# For longer than its time-out.
is_fed() { sleep 7 && not triggered; }
is_back() { is_fine 3 && is_protected && shows 1 '"host":3,[^}]*"watchdog_ms":[1-9]'; }
waits_armed() { quietly_on 3 paxosctl status | grep 'this host is armed: first close its volumes'; }

# As operate.md says.
start_over() {
	cluster kill --agent 3
	rm -r "$PAXOS_RUN/state-3"
	on 3 paxosd setup "$CONF"
	setsid ip netns exec paxos-3 paxosd "$CONF" >>"$PAXOS_RUN/3.log" 2>&1 </dev/null &
	echo $! >"$PAXOS_RUN/3.pid"
	disown
}

a_standby_starts_over() {
	hosts 3 --set AutoReplace=yes
	watchdog soft_noboot=1
	daemon
	until_true is_back
	start_over
	until_true has_logged 3 'was deleted'
	until_true is_back
}

a_host_with_a_volume_is_told_to_close_it() {
	need_module dm-mod
	need_module loop
	truncate -s 2M "$work/image"
	on 3 dmsetup create data --table "0 2048 paxos 1 data $(losetup -f --show "$work/image") 8"
	start_over
	until_true waits_armed
	refused 1 'close its volumes' on 3 paxosctl group del 1
	# More than it can hold without its disk, so its store stands still.
	on 1 burst -n 5000 -l 16 -o 64 -r 60000 x >"$work/burst"
	[ "$(state 3 commit)" -lt "$(state 1 commit)" ]
	sleep 10
	kernel_has 3 armed 1
	is_protected
	logged dmsetup remove data
	until_true is_back
	logged rmmod dm-paxos
}

# As by a kernel subsystem: the leader finds no record, and only says that the member is up.
a_host_that_is_armed_unrecorded_does_not_silence_itself() {
	[ "$(on 3 nlsend -k fence-arm group=u32:1 armed=u8:1)" = ok ]
	start_over
	sleep 12
	waits_armed
	is_protected
	[ "$(on 3 nlsend -k fence-arm group=u32:1 armed=u8:0)" = ok ]
	until_true is_back
}

without_a_group_the_watchdog_is_stopped() {
	cluster kill 3
	until_true modprobe -r softdog
	signal TERM 3
	until_true has_ended 3
	cluster start 3
}

one_that_cannot_be_stopped_is_fed_until_the_group_is_back() {
	watchdog soft_noboot=1 nowayout=1
	daemon
	until_true is_back
	cluster kill 3
	until_true has_logged 3 'the watchdog cannot be stopped'
	is_fed
	cluster start 3
	until_true is_back
}

a_survivor_recovers_while_its_daemon_is_dead() {
	signal KILL 3
	cluster kill 1 2
	cluster kill --agent 3
	until_true on 3 paxosctl recover -c "$CONF" --yes
	is_fed
	cluster start 3
	daemon
	until_true on 3 paxosctl confirm --yes
	until_true is_protected
}

it_outlasts_its_namespace_and_pins_the_module() {
	signal KILL 3
	until_true has_ended 3
	cluster down
	is_fed
	not rmmod paxos_kv
	# Another namespace gets it only when that one has ended.
	hosts 1
	until_true kernel 1 timeout
	is_fed
}

run_tests a_standby_starts_over a_host_with_a_volume_is_told_to_close_it \
	a_host_that_is_armed_unrecorded_does_not_silence_itself \
	without_a_group_the_watchdog_is_stopped \
	one_that_cannot_be_stopped_is_fed_until_the_group_is_back \
	a_survivor_recovers_while_its_daemon_is_dead \
	it_outlasts_its_namespace_and_pins_the_module
