# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Stages of `run` about what must and what must not lead to fencing. All three hosts
# have partition 1 mounted before and after each of them.

# sets KEY [VALUE]: all hosts change dlm.conf, one after the other.
sets() {
	local i
	for i in 1 2 3; do
		ordered "$i" set_line "$@" && ordered "$i" restart_dlm || return
	done
}

# succeeds I COMMAND...
succeeds() { answers "$1" '' "${@:2}" && [ "$(last_of "$1" status)" = 0 ]; }

# count_calls "I...": how often they have run the FenceCommand.
count_calls() {
	local i
	calls=0
	each "$1" tell_calls || return
	for i in $1; do
		calls=$((calls + $(last_of "$i" calls)))
	done
}
# was_retried "I..."
was_retried() { count_calls "$1" && [ "$calls" -ge 3 ]; }

all_work() {
	local i
	directory=$1
	count_replays '1 2 3' || return
	replayed=${replays?}
	for i in 1 2 3; do
		ordered "$i" work 1 "$directory$i" || return
	done
}
all_go_on() {
	goes_on "/srv/1/${directory}1" && goes_on "/srv/1/${directory}2" &&
		goes_on "/srv/1/${directory}3"
}
# A host that was reset has ended, which fails whatever waits.
nobody_was_fenced() {
	all_go_on && each '1 2 3' end_files && count_calls '1 2 3' &&
		count_replays '1 2 3' && [ "$calls" -eq 0 ] &&
		[ "$replays" -eq "$replayed" ] && shows 1 1
}

a_fence_command_is_added_and_the_lease_changed_while_all_write() {
	local i
	all_work settings && each '1 2 3' set_line Lease $((LEASE + 4))s &&
		sets FenceCommand /paxos/selftests/agent/dlm/switch || return
	for i in 1 2 3; do
		until_true answers "$i" "has a lease of $((LEASE + 4)) s" paxosctl fence ||
			return
	done
	nobody_was_fenced
}

# The DLM's own connections stall meanwhile, and have to go on afterwards.
outage() {
	each '1 2 3' unplug && sleep $((LEASE + 6)) && each '1 2 3' plug && all_go_on
}

in_maintenance_mode_gfs2_outlasts_an_outage() {
	all_work maintenance && succeeds 1 paxosctl maintenance on -t 60s && outage &&
		until_true succeeds 2 paxosctl maintenance off -t 60s && nobody_was_fenced
}

# event KIND I
event() {
	local tenths=$((RANDOM % (LEASE * 10 / 3) + 1)) time
	time=$((tenths / 10)).$((tenths % 10))
	case $1 in
	0) ordered "$2" blip "$time" ;;
	1) ordered "$2" crash_paxosd ;;
	2) each '1 2 3' slow_disk $((100 + RANDOM % 200)) 3 ;;
	3) ordered "$2" take_the_lead ;;
	4) ordered "$2" fill_store "$time" ;;
	5) ordered "$2" blip "$time" $((RANDOM % 2 + 1)) ;;
	esac
}
KINDS=6

one_harmless_event_of_each_kind_fences_nobody() {
	local n
	RANDOM=${PAXOS_SEED:-1}
	all_work each || return
	for ((n = 0; n < KINDS; n++)); do
		event $n $((n % 3 + 1)) && all_go_on || return
	done
	nobody_was_fenced
}

random_harmless_events_fence_nobody() {
	local n
	RANDOM=${PAXOS_SEED:-1}
	all_work random || return
	for ((n = 0; n < ${EVENTS:-100}; n++)); do
		event $((RANDOM % KINDS)) $((RANDOM % 3 + 1)) && all_go_on || return
		[ $((n % 10)) -ne 9 ] || say "$((n + 1)) events, $SECONDS s"
	done
	nobody_was_fenced
}

# Host 3 has not reset itself. The others wait until it is off, and no longer.
is_switched_off() {
	ordered 1 start_files beat "/srv/1/$1.beat" && until_true was_retried '1 2' &&
		! says 1 beats "/srv/1/$1.beat" || return
	power_off 3
	each '1 2' touch /run/is-off && then_others_write 3 "$1" '1 2' &&
		each '1 2' rm /run/is-off /run/calls && comes_back 3 1
}

others_wait_for_a_paused_host_until_it_is_switched_off() {
	count_replays '1 2' && writes_alone 3 paused || return
	echo stop >"${work?}/monitor-3.in"
	is_switched_off paused && sets FenceCommand
}

frozen_hosts_outlast_an_outage() {
	sets FenceCommand /paxos/selftests/agent/dlm/switch && sets OnQuorumLoss freeze &&
		all_work frozen && outage && nobody_was_fenced
}

a_frozen_host_that_is_cut_off_is_switched_off_before_others_write() {
	count_replays '1 2' && writes_alone 3 frozen && cut_off 3 &&
		is_switched_off frozen && sets OnQuorumLoss && sets FenceCommand
}
