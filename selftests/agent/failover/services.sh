#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# paxos-failover with an address, units and a check, and with its default times.
# selftests/system/scenario/service.c has the rules that need no real kernel or shell.

# shellcheck source-path=SCRIPTDIR source=hosts.bash
. "${BASH_SOURCE[0]%/*}/hosts.bash"

ADDRESS=10.77.0.100
# shellcheck disable=SC2016	# for the check's shell
PARTS=('Unit = db' "Address = $ADDRESS/24" 'Unit = web' 'Check = test ! -e $HOST/sick')

has_address() { [[ $(ip -n "paxos-$1" -o address) == *" $ADDRESS/"* ]]; }
serves() {
	has_address "$1" && not has_address $((3 - $1)) && on 3 ping -qc 1 -W 1 $ADDRESS
}
moved() { happened "$1 inactive web" "$1 inactive db" "$2 active db" "$2 active web"; }

a_service_needs_a_fit_standby() {
	set_up_hosts
	define 1 "${PARTS[@]}"
	define 2 "${PARTS[@]}"
	manager 1
	within 10 warns 3 'service app has no fit standby'
	serves 1
	refused 3 'another paxos-failover' as 1 paxos-failover "$work/host-1/app.failover"
	echo 'Unit = db' >"$work/copy.failover"
	refused 124 'db.service is part of another service' \
		as 1 timeout 1 paxos-failover "$work/copy.failover"
	failover forget copy
	touch "$work/host-2/web.service.missing"
	# systemctl start returns before the host has reported.
	refused 1 'cannot take app: web.service' failover move app host2 &
	local early=($!) pid
	not failover drain 1 2>&1 | grep 'no fit standby: host 2' &
	early+=($!)
	failover drain --off host2 &
	early+=($!)
	sleep 1
	manager 2
	for pid in "${early[@]}"; do wait "$pid"; done
	until_true listed 2 'unfit.*web.service cannot be loaded'
	failover drain --off host1
	rm "$work/host-2/web.service.missing"
	until_true is_fine 3
	happened '1 active db' '1 active web'
}

its_parts_move_in_order_even_in_a_full_store() {
	on 3 paxosctl kv limit 100
	refused 1 'no space' on 3 paxosctl kv put key value
	refused 1 "no service is called 'ap'" failover move ap
	refused 1 "no host called 'host9'" failover move app host9
	failover move app host2 | grep 'app is running on host 2 (host2)'
	serves 2
	moved 1 2
	settles_on 2
	[ "$(on 3 paxosctl --complete failover move app host)" = $'host1\nhost2' ]
	failover drain host2
	moved 2 1
	until_true listed 2 standby,drained
	refused 1 'it is drained' failover move app 2
	failover drain --off 2
	on 3 paxosctl kv limit 64M
}

# As with a container's published port, and a client that has missed the announcement.
a_former_owner_does_not_answer_through_nat() {
	local target
	on 2 nft -f - <<-END
		table ip published {
			chain in {
				type nat hook prerouting priority -100
				ip daddr { $ADDRESS, 10.77.0.99 } dnat to 10.77.0.2
			}
		}
	END
	for target in $ADDRESS 10.77.0.99; do
		on 3 ip route add "$target" via 10.77.0.2
	done
	on 3 ping -qc 1 -W 1 10.77.0.99
	not on 3 ping -qc 1 -W 0.2 $ADDRESS
	on 3 ip route del $ADDRESS
	on 2 nft delete table ip published
}

a_bad_file_and_a_restart_of_the_agent_change_nothing() {
	failover move app host2
	settles_on 2
	moved 1 2
	define 2 'Unit = db' 'Address = 10.77.0.300/24'
	signal HUP m2
	until_true has_logged m2 'not reloaded: .*app.failover:2: '
	rm "$work/host-2/app.failover"
	mkfifo "$work/host-2/app.failover"
	signal HUP m2
	until_true has_logged m2 'not reloaded: .*a pipe cannot be read again'
	rm "$work/host-2/app.failover"
	define 2 'Unit = db' 'Address = 10.77.0.300/24'
	cluster kill --agent 2
	cluster start 2
	define 1 "${PARTS[@]:1}"
	signal HUP m1
	within 10 warns 3 'different parts on hosts 2 and 1'
	define 1 "${PARTS[@]}"
	signal HUP m1
	until_true is_fine 3
	happened
}

what_a_killed_process_has_left_is_stopped() {
	signal KILL m2
	until_true has_ended m2
	not on 3 ping -qc 1 -W 0.2 $ADDRESS
	as 2 paxos-failover --stop "$work/host-2/app.failover"
	define 2 "${PARTS[@]}"
	manager 2
	settles_on 1
	serves 1
	moved 2 1
}

a_host_that_is_cut_off_stops_first_even_if_a_unit_is_slow() {
	local before=${EPOCHREALTIME/./} took
	touch "$work/host-1/web.service.slow"
	ip -n paxos-net link set port1 nomaster
	sleep 7
	happened
	failover list | grep ' 1 .* absent .*its units may run for up to 5 s more'
	POLL=20 until_true has_address 2
	took=$((${EPOCHREALTIME/./} - before))
	ip -n paxos-net link set port1 master br0
	[ $took -lt 11000000 ]
	settles_on 2
	serves 2
	moved 1 2
}

# The new leader restarts the leases of the old claim and of the address's lock.
after_a_lost_quorum_it_does_not_wait_for_another_lease() {
	local before
	failover drain 1
	printf 'link set port%s nomaster\n' 1 2 | ip -n paxos-net -batch -
	until_true grep -q '2 inactive db' "$work/events"
	sleep 4
	printf 'link set port%s master br0\n' 1 2 | ip -n paxos-net -batch -
	until_true hands_to 3
	before=${EPOCHREALTIME/./}
	until_true has_address 2
	[ $((${EPOCHREALTIME/./} - before)) -lt 2500000 ]
	failover drain --off 1
	settles_on 2
	moved 2 2
}

a_failing_check_moves_it_even_if_the_stop_hangs() {
	touch "$work"/host-2/{sick,web.service.slow}
	within 10 warns 3 'app is failing on host 2 .*the check fails'
	within 20 listed 1 running
	moved 2 1
	has_logged m2 'web.service did not stop within 10 s'
}

a_stop_that_fails_keeps_the_service_or_resets() {
	rm "$work/host-2/sick"
	failover retry app
	settles_on 1
	touch "$work/host-1/db.service.immortal"
	refused 1 'db.service cannot be stopped' failover move app
	within 10 warns 3 'app is stopping on host 1 .*cannot be stopped'
	happened '1 inactive web'
	[ ! -s "$work/host-1/sysrq" ]
	define 1 "${PARTS[@]}" 'OnStopFailure = reset'
	signal HUP m1
	until_true grep b "$work/host-1/sysrq"
	rm "$work/host-1/db.service.immortal"
	settles_on 2
}

# afresh LINE...: host 1 runs this definition, and host 2 stands by.
afresh() {
	local i
	for i in 1 2; do
		has_ended m$i || terminate m$i
		define $i "$@"
	done
	manager 1
	until_true listed 1 running
	manager 2
	until_true listed 2 standby
	forget_events
}
has_started() { grep "^$1 active web" "$work/events"; }

an_address_alone_moves_after_the_lease() {
	local before took
	afresh "Address = $ADDRESS/24"
	before=${EPOCHREALTIME/./}
	ip -n paxos-net link set port1 nomaster
	POLL=20 until_true has_address 2
	took=$((${EPOCHREALTIME/./} - before))
	ip -n paxos-net link set port1 master br0
	[ $took -lt 6000000 ]
}

# Without systemd's help. One unit would be restarted after a mere kill.
units_are_killed_if_the_process_hangs_or_is_dead() {
	afresh 'Unit = db web' 'Lease = 2s' 'KillAfter = 12s'
	touch "$work/host-1/db.service.restarts"
	signal STOP m1
	within 12 warns 3 'app waits for host 1: it is silent'
	terminate m2
	manager 2 notified 30000000
	until_true has_started 2
	moved 1 2
	signal CONT m1
	until_true listed 1 'standby +0'
	# systemd's watchdog is the fallback if the guard hangs, too.
	failover move app
	has_logged m2 '^WATCHDOG_USEC=2000000$'
	has_logged m2 '^WATCHDOG_USEC=30000000$'
	forget_events
	kill -KILL "$(pgrep -P "$(<"$work/pid-m1")" -x failover-guard)"
	sleep 1
	signal KILL m1
	until_true has_started 2
	moved 1 2
	terminate m2
}

run_tests a_service_needs_a_fit_standby its_parts_move_in_order_even_in_a_full_store \
	a_former_owner_does_not_answer_through_nat \
	a_bad_file_and_a_restart_of_the_agent_change_nothing \
	what_a_killed_process_has_left_is_stopped \
	a_host_that_is_cut_off_stops_first_even_if_a_unit_is_slow \
	after_a_lost_quorum_it_does_not_wait_for_another_lease \
	a_failing_check_moves_it_even_if_the_stop_hangs a_stop_that_fails_keeps_the_service_or_resets \
	an_address_alone_moves_after_the_lease units_are_killed_if_the_process_hangs_or_is_dead
