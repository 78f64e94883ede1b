#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A consumer reaches the same state however its slots come: live, from the
# kernel's log, from the agent's disk, or after a snapshot. The consumers of
# selftests/kmod/modules/views.c hash their callbacks. Those of host 1 are fed
# live; the others are disturbed in an order that depends on PAXOS_SEED.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/device.bash"

KINDS=(exact exact-log plain plain-log)
LOG=64		# slots in a kernel
compared=(0 1 2 3)

# Files 10 * I + K are the consumers of host I. They last for this whole file.
if modprobe -q paxos_views; then
	for fd in {1..5}{0..3}; do
		device "$fd" paxos_views
	done
	undo 'for fd in {1..5}{0..3}; do exec {fd}>&-; done'
fi

# reopen I: its consumers lose their state.
reopen() {
	echo "+ reopen $*" >&2
	# shellcheck disable=SC2016	# expanded there
	quietly_on "$1" bash -ec 'fd=$1; shift; for kind; do
		echo close >&$fd; echo "open $kind 1" >&$fd; ((fd++)); done' - "${1}0" "${KINDS[@]}"
}
# tell_all I COMMAND
tell_all() {
	local fd
	for fd in "$1"{0..3}; do
		tell "$fd" "$2"
	done
}
# look FD: set $hash, $views, $slot, $epoch, $loaded and $stopped.
look() { read -r _ hash _ views _ slot _ epoch _ loaded _ stopped <&"$1"; }

values() { on 1 burst -n "$1" -o 8 -t 60000 -r 60000 "v$RANDOM" >"$work/acks"; }
reconfigure() {
	if is 1 voters 3; then
		until_true on 1 paxosctl member demote 3
	else
		until_true on 1 paxosctl member promote 3
	fi
	until_true leads 1
}
snapshot() { until_true on "$1" paxosctl snapshot save "$work/$RANDOM.snapshot"; }
restart() {
	cluster kill "$1"
	cluster start "$1"
	reopen "$1"
}

reached() { look "$1" && ((slot >= $2 || stopped)); }
# agree I...: after one more value, their consumers have the state of host 1's.
agree() {
	local last now i k hash views slot epoch loaded stopped
	local -a live
	values 1
	read -r _ last _ <"$work/acks"
	now=$(state 1 epoch)
	for i in 1 "$@"; do
		for k in "${compared[@]}"; do
			until_true reached "$i$k" "$last" 2>/dev/null
			echo "host $i, ${KINDS[k]}: hash $hash, $views views, epoch $epoch" >&2
			[ "$stopped" = 0 ]
			# Each epoch after the first has one call.
			[ $((k < 2 ? views + 1 : epoch)) = "$now" ]
			[ "$hash" = "${live[k / 2]:=$hash}" ]
		done
	done
}
has_loaded() { look "$1" && [ "$loaded" -gt 0 ]; }

a_replay_from_the_kernel_has_the_same_calls() {
	need_module paxos_views
	# The tests choose the leader.
	cluster up 3 --set LogSize="$LOG" --set Window=16 --set Election=no
	lead 1
	reopen 1
	values 2
	reconfigure
	values 2
	reconfigure
	reopen 2
	reopen 3
	agree 2 3
	is 2 first 1
}

a_replay_from_the_disk_has_the_same_calls() {
	values $((2 * LOG))
	reopen 2
	agree 2
	agent_log 2 | grep 'exact-log lacks slots from 1 on' >&2
}

# The snapshot's configuration is first the current one, then an older one.
a_snapshot_neither_repeats_nor_hides_a_view() {
	snapshot 2
	reopen 2
	agree 2
	has_loaded 20
	reconfigure
	values $((2 * LOG))
	reopen 2
	agree 2
	has_loaded 22
}

any_order_of_disturbances_leads_to_the_same_state() {
	local step i
	for ((step = 0; step < $(scaled 80 8); step++)); do
		i=$((2 + RANDOM % 2))
		((RANDOM % 2)) || reconfigure
		values $((RANDOM % 2 ? 1 + RANDOM % 4 : LOG + RANDOM % LOG))
		case $((RANDOM % 6)) in
		0) reopen "$i" ;;
		1) tell_all "$i" resume; snapshot "$i" ;;
		2) logged tell_all "$i" pause ;;
		3) logged tell_all "$i" resume ;;
		4) restart "$i" ;;
		5) tell_all "$i" resume; agree "$i" ;;
		esac
	done
	tell_all 2 resume
	tell_all 3 resume
	agree 2 3
}

a_member_that_joins_later_has_the_same_state() {
	cluster grow
	cluster start 4
	reopen 4
	agree 4
	reopen 4
	agree 4
}

# Its file names member 4 by now, so it does not say how the group began.
no_view_comes_from_a_file_that_has_changed() {
	local hash views slot epoch loaded stopped
	cluster kill 2
	printf '%s\n' '[Member]' 'Id = 4' 'Address = 10.77.0.4:7400' >>"$PAXOS_RUN/2.conf"
	on 2 paxosctl group add -c "$PAXOS_RUN/2.conf"
	reopen 2
	sleep 0.2
	look 23
	[ "$epoch" = 0 ]
	cluster start 2
	agree 2
}

# A recovery leaves a gap in the slots, which only snapshots cross.
only_with_snapshots() {
	compared=(0 2)
	tell "${1}1" close
	tell "${1}3" close
}

a_recovery_is_one_more_view() {
	local former new
	cluster kill 2 3 4
	cluster kill --agent 1
	former=$(config_of 1 Cluster)
	new=$(field cluster "$(on 1 paxosctl -j recover -c "$PAXOS_RUN/1.conf" --confirm "$former")")
	sed -i "s/^Cluster = .*/Cluster = $new/" "$PAXOS_RUN/1.conf"
	cluster start 1
	reopen 1
	only_with_snapshots 1
	lead 1
	agree
}

# Two leaders may each get a configuration chosen for one epoch. Here the second
# is given to the kernel in the agent's name: epoch 2, with member 1 alone.
a_configuration_that_never_took_effect_is_no_view() {
	local config=0000000000000000.02000000.01010100.01000400e81c0000.00000000.0a4d0001
	on 1 nlsend learn group=u32:1 "agent=u32:$(state 1 agent)" from=u8:2 goal=u64:1 \
		+record record.type=u8:2 "record.slot=u64:$(($(state 1 commit) + 1))" \
		record.ballot=u64:257 record.kind=u8:2 record.origin=u8:2 \
		record.incarnation=u64:1 record.seq=u64:1 \
		"record.value=hex:${config//./}$(printf %024d 0)" - | grep -x ok >&2
	compared=(0 2)
	lead 1
	agree
	values $((2 * LOG))
	reopen 1
	only_with_snapshots 1
	agree
}

a_member_that_joins_with_a_snapshot_has_the_same_state() {
	sed -i "s/^Cluster = .*/Cluster = $(config_of 1 Cluster)/" "$PAXOS_RUN/4.conf"
	cluster grow
	cluster start 5
	reopen 5
	only_with_snapshots 5
	agree 5
	has_loaded 50
}

run_tests \
	a_replay_from_the_kernel_has_the_same_calls \
	a_replay_from_the_disk_has_the_same_calls \
	a_snapshot_neither_repeats_nor_hides_a_view \
	any_order_of_disturbances_leads_to_the_same_state \
	a_member_that_joins_later_has_the_same_state \
	no_view_comes_from_a_file_that_has_changed \
	a_recovery_is_one_more_view \
	a_configuration_that_never_took_effect_is_no_view \
	${full:+a_member_that_joins_with_a_snapshot_has_the_same_state}
