#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The agent as a service: what it tells systemd, and when.

. "${BASH_SOURCE[0]%/*}/lib.sh"

two_hosts_of_three_are_up() {
	cluster up 3 --set AutoReplace=
	lead 1
	cluster kill --agent 3
}

# Said too early, what waits for it would find a member that does not vote.
ready_is_said_once_the_member_takes_part() {
	spawn 3 notified 300000 paxosd "$PAXOS_RUN/3.conf" >"$work/said"
	until_true grep -q '^READY=1$' "$work/said"
	until_true is 3 wait none
	grep '^STATUS=member 3 of group 1 takes part$' "$work/said" >&2
	waits_for_no_memory "$(cat "/proc/$!/task/$!/children")"

	# Three times as often as it is asked for, also while nothing happens.
	until_true signs 10
	on 1 paxosctl propose 'all three'
	kill -TERM $!
	wait
	[ "$(grep -c '^STOPPING=1$' "$work/said")" -eq 1 ]
	[ "$(grep -n '^STOPPING' "$work/said" | cut -d: -f1)" -gt 10 ]
	[ "$(tail -n 1 "$work/said")" = 'exit 0' ]
}
# Pages may be written back to what the group is for. Flags: see proc(5).
waits_for_no_memory() {
	local pid=${1% } noio=$((0x80000)) threads
	grep '^VmLck:' "/proc/$pid/status" >&2
	[ "$(awk '/^VmLck:/ { print $2 }' "/proc/$pid/status")" -gt 500 ]
	# A huge page would lock 2 MiB of a stack, of which a few KiB are used.
	grep '^THP_enabled:' "/proc/$pid/status" >&2
	grep -q '^THP_enabled:.0$' "/proc/$pid/status"
	threads=("/proc/$pid/task"/*/stat)
	[ ${#threads[@]} -gt 5 ]
	awk -v noio="$noio" '!(int($9 / noio) % 2) { print; found = 1 }
		END { exit found }' "${threads[@]}" >&2
}
signs() { [ "$(grep -c '^WATCHDOG=1$' "$work/said")" -ge "$1" ]; }

who_cannot_take_part_never_says_that_it_is_ready() {
	sed 's/^Self = .*/Self = 9/' "$PAXOS_RUN/3.conf" >"$work/conf"
	chmod 600 "$work/conf"
	on 3 notified 300000 paxosd "$work/conf" >"$work/said"
	cat "$work/said" >&2
	not grep READY "$work/said"
	[ "$(tail -n 1 "$work/said")" = 'exit 3' ]
}

# ended FILE: how `paxosd FILE` ends on host 3, where it cannot run.
ended() {
	local code=0
	on 3 paxosd "$1" || code=$?
	echo "$code"
}

# Status 3 is what the unit does not begin anew after.
what_only_a_person_mends_ends_with_another_status_than_what_may_go_by() {
	local state=$PAXOS_RUN/state-3 conf=$PAXOS_RUN/3.conf
	mv "$state" "$work/state"
	[ "$(ended "$conf")" = 3 ]
	cp -a "$work/state" "$state"
	truncate -s 8 "$state"/*.wal
	[ "$(ended "$conf")" = 3 ]
	rm -r "$state"
	mv "$work/state" "$state"
	mount -o bind "$state" "$state"
	mount -o remount,bind,ro "$state"
	[ "$(ended "$conf")" = 1 ]
	umount "$state"
	cluster start 3
	on 3 paxosctl propose 'mended'
}

# Without a leader, it gets none.
waiting_for_a_generation_does_not_hold_up_the_boot() {
	cluster down
	cluster up 2 --durability memory --set AutoReplace=yes --no-leader
	cluster kill --agent 2
	on 2 paxosctl group del 1
	spawn 2 notified 300000 paxosd "$PAXOS_RUN/2.conf" >"$work/said"
	until_true signs 3
	grep '^STATUS=This member has lost its memory' "$work/said"
	grep -x READY=1 "$work/said"
	stop_spawned
}

# The file tells paxos-dlm-wait.service that mounts must still wait.
nor_does_paxos_dlm_without_a_group() {
	need paxos-dlm
	cluster down
	cluster up 1 --no-agents
	echo 'Cluster = demo' >"$work/dlm.conf"
	spawn 1 env RUNTIME_DIRECTORY="$work" notified 300000 paxos-dlm "$work/dlm.conf" >"$work/dlm"
	until_true grep '^STATUS=waits to start' "$work/dlm"
	not grep READY "$work/dlm"
	sleep 90
	until_true grep -x READY=1 "$work/dlm"
	[ -e "$work/waiting" ]
	stop_spawned
}

# As their man pages say.
exit_statuses_of_the_gateways() {
	local name file=$work/gateway.conf
	need paxos-{etcd,zookeeper,consul}
	cluster down
	cluster up 1 --durability memory
	lead 1
	for name in paxos-{etcd,zookeeper,consul}; do
		refused 1 usage "$name" --wrong
		echo 'Wrong = 1' >"$file"
		refused 1 'unknown key' "$name" --check "$file"
		refused 3 'unknown key' "$name" "$file"
		printf '%s\n' 'Listen = https://127.0.0.1:9000' "Certificate = $file" >"$file"
		refused 1 PEM "$name" --check "$file"
		refused 3 PEM on 1 "$name" "$file"
		echo 'Listen = [::1]:9000' >"$file"
		ip -n paxos-1 -6 address flush dev lo
		refused 1 'Listen = ' on 1 "$name" "$file"
		echo 'Listen = 127.0.0.1:9000' >"$file"
		"$name" --check "$file"
		spawn 1 "$name" "$file" 2>"$work/$name"
		until_true grep serving "$work/$name"
		refused 3 'another program' on 1 "$name" "$file"
		kill $!
		wait $!
	done
}

run_tests \
	two_hosts_of_three_are_up \
	ready_is_said_once_the_member_takes_part \
	who_cannot_take_part_never_says_that_it_is_ready \
	what_only_a_person_mends_ends_with_another_status_than_what_may_go_by \
	waiting_for_a_generation_does_not_hold_up_the_boot \
	nor_does_paxos_dlm_without_a_group \
	exit_statuses_of_the_gateways
