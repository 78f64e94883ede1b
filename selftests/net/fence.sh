#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The lease of a host: the kernel keeps it without a program, feeds a watchdog, and
# tells subsystems in time (include/linux/paxos_fence.h, through
# selftests/kmod/modules/kv_lock.c). That a host really restarts is for selftests/agent/dlm/fence.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/device.bash"

TTL=20000	# ms

# ask I COMMAND ITEM...: what the kernel of host I says of it
ask() { quietly_on "$1" nlsend -k "$2" group=u32:1 "${@:3}"; }
granted() { field lease "$(quietly_on "$1" paxosctl -j kv lease grant "$2")"; }
# use FD I: a subsystem of host I.
use() {
	device "$1" paxos_kv_lock
	at "$2" "$1" open 1 5000
}
lives() { quietly_on 1 paxosctl kv lease list -s | grep -qw "$1"; }
gone() { not lives "$1"; }

it_is_there() {
	need_module paxos_kv_lock
	cluster up 3
	lead 1
}

what_makes_no_sense_is_refused() {
	local lease
	[[ $(ask 1 fence-arm armed=u8:1) == *'has no lease'* ]]
	[[ $(ask 1 fence-arm) == *-armed* ]]
	[[ $(ask 1 fence-watchdog) == *'no watchdog'* ]]
	[[ $(ask 1 fence-watchdog watchdog=u32:1 timeout=u32:10000) == *'has no lease'* ]]
	[[ $(ask 1 fence-keep lease=u64:1) == *'has ended'* ]]
	lease=$(granted 1 500ms)
	[[ $(ask 1 fence-keep "lease=u64:$lease") == *'1 s to 10 min'* ]]
}

# Whoever asked for it is long gone.
the_kernel_keeps_it() {
	local lease other
	lease=$(granted 2 2s)
	[ "$(ask 2 fence-keep "lease=u64:$lease")" = ok ]
	other=$(granted 2 2s)
	[[ $(ask 2 fence-keep "lease=u64:$other") == *already* ]]
	until_true gone "$other"
	sleep 3
	lives "$lease"
	[ "$(ask 2 fence-keep "lease=u64:$lease")" = ok ]
	[ "$(ask 2 fence-keep)" = ok ]
	until_true gone "$lease"
}

what_a_live_host_holds_is_not_void() {
	local lease
	use 5 1
	use 6 2
	tell 5 join "$TTL"
	says 5 ttl "$TTL"
	says 5 safe 1
	lease=$(said 5 lease)
	fails 'timed out' tell 6 void "$lease" 0
	# the same one for another subsystem, and for programs
	use 7 1
	tell 7 join 5000
	says 7 lease "$lease"
	says 7 ttl "$TTL"
	[ "$(ask 1 fence-keep "lease=u64:$lease")" = ok ]
	[[ $(ask 1 fence-keep) == *unmount* ]]
	tell 7 leave
	refused 1 'unmount' on 1 paxosctl group del 1
	tell 5 leave
	# the program still wants it
	lives "$lease"
	[ "$(ask 1 fence-keep)" = ok ]
	on 1 paxosctl kv put --reserved "dlm/fence/$lease" 'not fenced yet'
	refused 1 'shared disks' on 1 paxosctl kv lease revoke "$lease"
	lives "$lease"
	on 1 paxosctl kv lease revoke --reserved "$lease"
	until_true gone "$lease"
	fails 'timed out' tell 6 void "$lease" 500
	on 1 paxosctl kv del --reserved "dlm/fence/$lease"
	until_true tell 6 void "$lease" 0
}

the_last_subsystem_ends_it() {
	local lease
	use 5 3
	tell 5 join "$TTL"
	lease=$(said 5 lease)
	tell 5 leave
	gone "$lease"
	tell 5 join "$TTL"
	not says 5 lease "$lease"
	# by closing its file
	lease=$(said 5 lease)
	exec 5>&-
	until_true gone "$lease"
}

# Between 3/5 and 4/5 of its time: later this machine would restart.
a_subsystem_is_told_to_stop_and_to_go_on() {
	use 5 3
	tell 5 join 100000
	cluster cut 3 1
	cluster cut 3 2
	until_true says 5 stops 1
	says 5 safe 0
	cluster heal
	until_true says 5 goes 1
	says 5 safe 1
	says 5 stops 1
	tell 5 leave
}

run_tests it_is_there what_makes_no_sense_is_refused the_kernel_keeps_it \
	what_a_live_host_holds_is_not_void the_last_subsystem_ends_it \
	a_subsystem_is_told_to_stop_and_to_go_on
