#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# paxos-failover with an address, units and a check, and with its default times.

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

it_returns_to_a_preferred_host_that_has_settled() {
	failover prefer app host2
	sleep 15
	happened
	settles_on 2
	refused 1 'which it prefers' failover move app
	failover prefer app none
	moved 1 2
}

a_bad_file_and_a_restart_of_the_agent_change_nothing() {
	define 2 'Unit = db' 'Address = 10.77.0.300/24'
	signal HUP m2
	until_true has_logged m2 'not reloaded: .*app.failover:2: '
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

a_host_that_is_cut_off_stops_first() {
	local before=${EPOCHREALTIME/./}
	ip -n paxos-net link set port1 nomaster
	POLL=20 until_true has_address 2
	ip -n paxos-net link set port1 master br0
	[ $((${EPOCHREALTIME/./} - before)) -lt 6000000 ]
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

a_check_has_time_to_pass_at_first() {
	local move
	failover retry app
	settles_on 1
	failover move app &
	move=$!
	sleep 13
	listed 2 'starting.*the check fails'
	rm "$work/host-2/sick"
	wait $move
	moved 1 2
}

a_unit_that_keeps_restarting_moves_once_a_standby_is_fit() {
	failover drain 1
	echo 1 >"$work/host-2/db.service.crashes"
	sleep 12
	listed 2 'failing.*was restarted'
	failover drain --off 1
	within 8 listed 1 running
	rm "$work/host-2/db.service.crashes"
	moved 2 1
}

a_service_that_fails_everywhere_stops_circling() {
	touch "$work"/host-{1,2}/web.service.broken
	echo failed >"$work/host-1/web.service"
	until_true listed 1 'barred +3'
	until_true listed 2 'barred +3'
	forget_events
	terminate m1
	manager 1
	within 10 warns 3 'app is not running on any host: .*web.service did not start.*retry app'
	sleep 3
	happened
	rm "$work"/host-?/web.service.broken
	failover retry app
	until_true is_fine 3
	failover move app 1
	settles_on 1
}

a_start_that_hangs_moves_but_the_last_host_waits() {
	touch "$work"/host-{1,2}/db.service.hangs
	failover move app &
	within 20 listed 1 starting
	sleep 17
	listed 1 'starting +0 +db.service is slow'
	rm "$work"/host-?/db.service.hangs
	settles_on 1
}

a_stop_that_fails_keeps_the_service_or_resets() {
	forget_events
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

a_service_is_missed_until_it_is_forgotten() {
	forget_events
	terminate m2
	within 3 listed 1 running
	moved 2 1
	refused 1 'stop paxos-failover@app on host 1' failover forget app
	terminate m1
	within 10 warns 3 'app is not running on any host: waiting for paxos-failover@app'
	failover forget app
	until_true is_fine 3
	on 3 paxosctl kv get --prefix dlm/failover/ | not grep .
}

run_tests a_service_needs_a_fit_standby its_parts_move_in_order_even_in_a_full_store \
	a_former_owner_does_not_answer_through_nat it_returns_to_a_preferred_host_that_has_settled \
	a_bad_file_and_a_restart_of_the_agent_change_nothing \
	what_a_killed_process_has_left_is_stopped a_host_that_is_cut_off_stops_first \
	after_a_lost_quorum_it_does_not_wait_for_another_lease \
	a_failing_check_moves_it_even_if_the_stop_hangs a_check_has_time_to_pass_at_first \
	a_unit_that_keeps_restarting_moves_once_a_standby_is_fit \
	a_service_that_fails_everywhere_stops_circling a_start_that_hangs_moves_but_the_last_host_waits \
	a_stop_that_fails_keeps_the_service_or_resets a_service_is_missed_until_it_is_forgotten
