#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# One host must be reset, which ends the machine. Meanwhile this tells the kernel's log
# how old its lease is, and whether the others still wait for it; `run` judges that.
#
# usage: reset.sh FUNCTION

. "${BASH_SOURCE[0]%/*}/hosts.bash"

# armed [SETTING...]: host 3 is, and host 1 looks on.
armed() {
	hosts 3
	fence 1 command=/bin/false
	fence 3 command=/bin/false "$@"
	arm 3
}

# Returns only if the host is not reset.
look_on() {
	local n lease others
	lease=$(kernel 3 lease)
	for ((n = 0; n < 300; n++)); do
		others='wait'
		alive "$lease" || others=act
		echo "<2>fence: age $(kernel 3 age) others $others" >/dev/kmsg
		sleep 0.1
	done
	wrong 'host 3 was not reset'
}

a_host_that_is_cut_off_resets_before_its_lease_ends() {
	armed
	signal KILL 3
	sleep 12
	plug down 3
	look_on
}

without_a_quorum_armed_hosts_reset() {
	armed
	cluster kill --agent 1 2
	look_on
}

after_maintenance_and_with_a_shorter_lease_it_resets_in_time() {
	TTL=60000 armed
	end 3
	fence 3 command=/bin/false
	on 1 paxosctl maintenance on
	on 1 paxosctl maintenance off
	until_true kernel_has 3 ttl "$TTL"
	plug down 3
	look_on
}

# The kernel believes that the watchdog takes 5 s, and it takes 1 s: so it bites first,
# and shows when the feeding stopped. That is at 9/11 of the lease less 5 s, to allow for NTP.
the_watchdog_is_not_fed_while_the_lease_is_old() {
	local lease
	hosts 3
	watchdog soft_margin=1
	lease=$(field lease "$(on 3 paxosctl -j kv lease grant 9s)")
	[ "$(on 3 nlsend -k fence-keep group=u32:1 "lease=u64:$lease")" = ok ]
	[ "$(on 3 nlsend -k fence-watchdog group=u32:1 watchdog=u32:5 timeout=u32:5000 \
		5>/dev/watchdog)" = ok ]
	until_true on 3 nlsend -k fence-arm group=u32:1 armed=u8:1
	sleep 3
	[ "$(on 3 nlsend -k fence-arm group=u32:1 armed=u8:1)" = ok ]
	plug down 3
	look_on
}

a_frozen_host_resets_when_it_learns_that_its_lease_has_ended() {
	armed loss=freeze
	plug down 3
	until_true shows 1 '"host":3,[^}]*"state":"to be fenced"'
	echo "<2>fence: age $(kernel 3 age) others act" >/dev/kmsg
	plug up 3
	look_on
}

# Intel's TCO timer counts its time-out twice. At the end it is tested as an administrator
# would, and the kernel's log gets the verdict that the next boot would find.
a_chipset_watchdog_gets_the_time_that_it_needs() {
	local driver=/sys/bus/platform/drivers/iTCO_wdt device verdict age
	modprobe -a lpc_ich iTCO_wdt
	hosts 3
	fence 3
	arm 3
	shows 1 '"host":3,[^}]*"lease_ms":15000,"watchdog_ms":6600'
	leave 3

	# With other proof it is not relied on. Without, the lease grows while the host is armed.
	fence 3 command=/bin/false
	arm 3
	shows 1 '"host":3,[^}]*"lease_ms":9000,"watchdog_ms":0'
	end 3
	fence 3
	until_true shows 1 '"host":3,[^}]*"lease_ms":15000,"watchdog_ms":6600'
	blip 4.9 3
	kernel_has 3 ttl 15000

	# A watchdog that goes away is reported, and proves nothing any more.
	device=$(basename "$driver"/iTCO_wdt.*)
	echo "$device" >"$driver/unbind"
	until_true warns 3 'watchdog cannot be fed'
	dmesg | grep 'cannot feed the watchdog'
	until_true shows 1 '"host":3,[^}]*"watchdog_ms":0'
	until_true answers ok 3 disarm
	answers '*cannot be fed*' 3 arm
	end 3
	echo "$device" >"$driver/bind"

	: >"$work/dlm.conf"
	mkdir -p /var/lib
	paxos-dlm --test-watchdog "$work/dlm.conf" &
	while kill -0 $!; do
		! read -r verdict age 2>/dev/null </var/lib/paxos-dlm/watchdog-iTCO_wdt ||
			echo "<2>watchdog test; fence: age $age others $verdict" >/dev/kmsg
		nap 100
	done
	wrong 'the host was not reset'
}

run_tests "$1"
