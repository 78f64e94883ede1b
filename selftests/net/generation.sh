#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A host that has lost its state returns under its id, as a new generation, and nothing
# of an earlier one counts again. generation_long.sh repeats that under load.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "$here/installed.bash"
. "$here/faults.bash"

# shellcheck disable=SC2034	# of faults.bash
recorder=kv_recorder also='push pop share'

state_of() { echo "$PAXOS_RUN/lib-$1/1"; }
# generation_of ID I: as host I knows it.
generation_of() {
	status "$2" | grep -o "{\"member\":$1,[^}]*" | sed 's/.*"generation":\([0-9]*\).*/\1/'
}
start() { shell "$1" 'systemctl start paxosd@one'; }
set_up() { shell "$1" "paxosd setup $CONF"; }
# waits I PATTERN [FILE]: its agent keeps asking, and says why.
waits() { refused 124 "$2" shell "$1" "timeout 8 paxosd ${3-$CONF}"; }
# begin I: start the agent of a host of scripts/cluster, which may not get far.
begin() {
	"$enter" "--net=/run/netns/paxos-$1" paxosd "$PAXOS_RUN/$1.conf" \
		>>"$PAXOS_RUN/$1.log" 2>&1 </dev/null &
	echo $! >"$PAXOS_RUN/$1.pid"
	disown
}
# tcp add|del I: the rule that keeps host I from using TCP.
tcp() { ip -n "paxos-$2" rule "$1" ipproto 6 prohibit; }
# all_vote I [COUNT]
all_vote() {
	local json
	read_status "$1" && [[ $json == *"\"voters\":${2:-3},"* && $json == *'"wait":"none"'* ]]
}
lose_state() {
	power_off "$1"
	rm -r "$(state_of "$1")"
}
reinstall() {
	lose_state "$1"
	set_up "$1"
	start "$1"
	until_true all_vote "$1"
}
# be_machine I DIGIT: the firmware's id.
be_machine() {
	shell "$1" "mount -t tmpfs none /sys/class; mkdir -p /sys/class/dmi/id
		printf '%036d\n' $2 >/sys/class/dmi/id/product_uuid"
}
# refuses I PATTERN: its agent exits for good.
refuses() { refused 3 "$2" shell "$1" "paxosd $CONF"; }

three_hosts_have_a_store() {
	local i
	need_module paxos_kv
	install_hosts 4
	for i in 1 2 3 4; do
		be_machine "$i" "$i"
	done
	new_cluster 3 /^AutoReplace/d
	until_true on 1 paxosctl kv put key old
	on 1 paxosctl status | not grep GENERATION
}

a_host_returns_with_its_unchanged_file_and_votes() {
	until_true [ -e "$(state_of 2)/machine" ]
	power_off 2
	cp -a "$(state_of 2)" "$work/earlier"
	reinstall 2
	[ "$(generation_of 2 1)" -gt 0 ]
	on 1 paxosctl status | grep GENERATION
	power_off 3
	until_true on 2 paxosctl kv put key new
	start 3
	until_true holds 3 key new
	until_true is_fine 1
}

its_damaged_log_is_repaired_beside_its_running_kernel() {
	local before segments
	before=$(generation_of 2 1)
	shell 2 'systemctl stop paxosd@one'
	segments=("$(state_of 2)"/*.wal)
	printf X | dd of="${segments[-1]}" bs=1 seek=4096 conv=nocreat,notrunc status=none
	refused 2 damaged shell 2 "paxosd verify $CONF"
	start 2
	until_true on 2 paxosctl kv put key new
	until_true is_fine 2
	[ "$(generation_of 2 1)" -eq "$before" ]
}

witnesses_that_restart_do_not_take_it_for_the_former_disk() {
	power_off 1 2 3
	start 1
	start 2
	start 3
	until_true is_fine 2
	until_true is_fine 1
}

an_earlier_generation_that_comes_back_is_stopped() {
	power_off 2
	mv "$(state_of 2)" "$work/later"
	cp -a "$work/earlier" "$(state_of 2)"
	refuses 2 'later generation has taken the place|went back in time'
	power_off 2
	rm -r "$(state_of 2)"
	mv "$work/later" "$(state_of 2)"
	start 2
	until_true is_fine 1
}

a_wrong_key_creates_no_log() {
	lose_state 3
	sed "s|^Key = .*|Key = $(paxosctl genkey)|" "$(conf_of 3)" >"$(conf_of 3).old"
	set_up 3
	waits 3 'another Key|Check Key' "$CONF.old"
	not ls "$(state_of 3)"/*.wal
}

of_two_joins_only_the_later_one_counts() {
	reinstall 3
	power_off 3
	cp -a "$(state_of 3)" "$work/first"
	reinstall 3
	power_off 3
	mv "$(state_of 3)" "$work/second"
	mv "$work/first" "$(state_of 3)"
	refuses 3 'later generation has taken the place'
	refused '[12]' 'a later generation' on 3 paxosctl status --check
	rm -r "$(state_of 3)"
	mv "$work/second" "$(state_of 3)"
	start 3
	until_true all_vote 3
}

a_running_kernel_restores_a_damaged_generation() {
	shell 3 'systemctl stop paxosd@one'
	cp "$(state_of 3)/generation" "$work"
	printf X | dd of="$(state_of 3)/generation" conv=notrunc status=none
	refused 2 'generation: damaged' shell 3 "paxosd verify $CONF"
	start 3
	cmp "$work/generation" "$(state_of 3)/generation"
}

the_scrub_restores_it_too() {
	rm "$(state_of 3)/generation"
	until_true cmp "$work/generation" "$(state_of 3)/generation"
}

# So is one whose repairs have used up the incarnations of its generation.
a_log_that_is_ahead_of_its_generation_gets_a_new_one() {
	local before
	before=$(generation_of 3 1)
	power_off 3
	printf '%d %08x\n' $((before - 1)) $((~(before - 1) & 0xffffffff)) \
		>"$(state_of 3)/generation"
	start 3
	until_true all_vote 3
	[ "$(generation_of 3 1)" -gt "$before" ]
}

a_copy_on_another_machine_does_not_displace_the_original() {
	local before
	before=$(generation_of 3 1)
	power_off 3
	cp -a "$(state_of 3)" "$(state_of 4)"
	start 3
	until_true is_fine 1
	sed 's/10.77.0.3:/10.77.0.4:/' "$(conf_of 3)" >"$(conf_of 4)"
	refuses 4 'member 3 is still up'
	[ "$(generation_of 3 1)" -eq "$before" ]
	until_true is_fine 1
}

after_a_move_it_votes_and_the_original_does_not() {
	power_off 3
	start 4
	until_true all_vote 4
	until_true holds 4 key new
	until_true is_fine 1
	# The others no longer send anything to the original.
	start 3
	not decides 3
	wipe 3
}

a_host_that_is_added_by_hand_is_not_promoted() {
	sed 's/^Self = .*/Self = 9/; /^\[Member\]/,$s/^Id = 3$/Id = 9/' \
		"$(conf_of 1)" >"$(conf_of 3)"
	until_true on 1 paxosctl member add 9 10.77.0.3:7400
	sed -i '/^Self/a AutoReplace = yes' "$(conf_of 3)"
	start 3
	until_true holds 3 key new
	nap 2000
	is 1 voters 3
	power_off 3
	until_true on 1 paxosctl member remove 9
	wipe 3
}

a_host_adds_itself_and_votes_when_it_has_caught_up() {
	sed 's/^Self = .*/Self = 10/; /^\[Member\]/,$s/^Id = 3$/Id = 10/' \
		"$(conf_of 1)" >"$(conf_of 3)"
	shell 3 "paxosd setup $CONF"
	start 3
	until_true all_vote 3 4
	until_true holds 3 key new
}

a_removed_id_returns_through_a_leader_that_its_file_lacks() {
	until_true on 1 paxosctl transfer --to 10
	until_true on 1 paxosctl member remove 2
	lose_state 2
	set_up 2
	waits 2 'member 2 was removed.*member add'
	until_true on 1 paxosctl member add 2 10.77.0.2:7400
	until_true leads 3
	start 2
	until_true all_vote 2 4
}

# The others would take it for a reboot, and release the locks of a host that may still write.
an_armed_host_is_fenced_before_its_id_passes_on() {
	until_true on 1 paxosctl kv put --reserved dlm/fence/7 \
		'id=2 life=1 lease=4000 watchdog=0 program=0 disks=0 name=two'
	lose_state 2
	set_up 2
	waits 2 'host 2 is armed'
	until_true on 1 paxosctl kv del --reserved dlm/fence/7
}

with_autoreplace_it_returns_by_itself() {
	lose_state 2
	sed -i '/^Self/a AutoReplace = yes' "$(conf_of 2)"
	until_true start 2
	until_true all_vote 2 4
	until_true holds 2 key new
	rolling_reboot 1 2 3 4
}

without_an_answer_no_log_is_created() {
	wipe 3 4
	power_off 1
	lose_state 2
	rm -f "$(state_of 2)".removed-*
	waits 2 'waits for a new generation'
	not ls "$(state_of 2)"/*.wal
}

in_memory_a_host_keeps_its_id_across_reboots() {
	local i
	cluster down
	cluster up 3 --durability memory --set AutoReplace=yes
	until_true on 1 paxosctl kv put key kept
	for i in 1 1 2; do
		power_off "$i"
		[ "$i" = 1 ] || tcp add 2
		begin "$i"
		# Nobody answers at first.
		if [ "$i" = 2 ]; then
			until_true grep 'member 2 waits for a new generation' "$PAXOS_RUN/2.log"
			tcp del 2
		fi
		until_true all_vote "$i"
		until_true holds "$i" key kept
	done
	is 1 self 1
	is 2 self 2
}

# Without disks there are no witnesses to stop it.
a_host_that_joins_unanswered_takes_no_part_without_a_generation() {
	power_off 3
	rm -r "$PAXOS_RUN/state-3"
	on 3 paxosd setup "$PAXOS_RUN/3.conf"
	tcp add 3
	begin 3
	until_true grep 'member 3 waits for a new generation' "$PAXOS_RUN/3.log"
	nap 2000
	is 3 epoch 0
	is 3 commit 0
	tcp del 3
	until_true all_vote 3
	[ "$(generation_of 3 1)" -gt 0 ]
	until_true holds 3 key kept
}

three_hosts_have_a_small_log() {
	need_module paxos_kv
	cluster up 3 --set LogSpace=16M --set Memory=8M
	until_true on 1 paxosctl kv put key old
}

# Under emulation, starting processes is most of what a reinstall costs. So this starts few.
reinstall_quickly() {
	local pid i
	read -r pid <"$PAXOS_RUN/$1.pid"
	kill -KILL "$pid"
	until_true [ ! -e "/proc/$pid" ]
	on "$1" paxosctl group del 1
	rm -r "$PAXOS_RUN/state-$1"
	# Until then, it counts as up.
	nap 1100
	on "$1" paxosd setup "$PAXOS_RUN/$1.conf"
	begin "$1"
	nap 400
	# The next one to go may be the only other that knows of the promotion.
	for i in "$1" $(($1 % 3 + 1)) $((($1 + 1) % 3 + 1)); do
		until_true all_vote "$i"
	done
}

the_history_of_many_reinstalls_is_linearizable() {
	local n count
	count=${PAXOS_REINSTALLS:-200}
	record -w 200
	for ((n = 1; n <= count; n++)); do
		reinstall_quickly $((RANDOM % 3 + 1))
		[ $((n % 10)) -ne 0 ] ||
			say "$n reinstalls, $SECONDS s, slot $(state 1 commit)" 2>&3
	done
	sleep 3
	recorded
	it_is_linearizable "$count"
	until_true holds 1 key old
	[ "$(state 1 epoch)" -gt $((2 * count)) ]
	say "$(wc -l <"$work/history") operations, $SECONDS s" 2>&3
}

if [ -n "${LONG-}" ]; then
	exec 3>&1	# for progress
	run_tests \
		three_hosts_have_a_small_log \
		the_history_of_many_reinstalls_is_linearizable
else
	run_tests \
		three_hosts_have_a_store \
		a_host_returns_with_its_unchanged_file_and_votes \
		its_damaged_log_is_repaired_beside_its_running_kernel \
		witnesses_that_restart_do_not_take_it_for_the_former_disk \
		an_earlier_generation_that_comes_back_is_stopped \
		a_wrong_key_creates_no_log \
		of_two_joins_only_the_later_one_counts \
		a_running_kernel_restores_a_damaged_generation \
		${full:+the_scrub_restores_it_too} \
		a_log_that_is_ahead_of_its_generation_gets_a_new_one \
		a_copy_on_another_machine_does_not_displace_the_original \
		after_a_move_it_votes_and_the_original_does_not \
		a_host_that_is_added_by_hand_is_not_promoted \
		a_host_adds_itself_and_votes_when_it_has_caught_up \
		a_removed_id_returns_through_a_leader_that_its_file_lacks \
		an_armed_host_is_fenced_before_its_id_passes_on \
		with_autoreplace_it_returns_by_itself \
		without_an_answer_no_log_is_created \
		in_memory_a_host_keeps_its_id_across_reboots \
		a_host_that_joins_unanswered_takes_no_part_without_a_generation
fi
