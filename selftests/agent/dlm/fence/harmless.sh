#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Ordinary events must cost no host its lease. Three hosts are armed with the default
# lease and a FenceCommand. They have two networks, and host 3 has a watchdog.
#
# EVENTS random events come last (none by default), drawn from PAXOS_SEED (1). With
# them, a follower's log disk also stands still under load.

. "${BASH_SOURCE[0]%/*}/hosts.bash"

SECTORS=$((200 * 2048))	# of a log disk

# delay MS: each request takes so long on every log disk.
delay() {
	local i
	echo "+ delay $1" >&2
	for i in 1 2 3; do
		dmsetup reload "log$i" --table "0 $SECTORS delay $(<"$work/loop-$i") 0 $1"
		dmsetup resume --nolockfs "log$i"
	done
}

give_disk() {
	local state=$PAXOS_RUN/state-$1
	truncate -s $((SECTORS * 512)) "$work/disk-$1"
	losetup -f --show "$work/disk-$1" >"$work/loop-$1"
	dmsetup create "log$1" --table "0 $SECTORS linear $(<"$work/loop-$1") 0"
	dmsetup mknodes
	mkfs.ext4 -q -m 0 "/dev/mapper/log$1"
	cluster kill --agent "$1"
	mv "$state" "$state.old"
	mkdir "$state"
	mount "/dev/mapper/log$1" "$state"
	cp -a "$state.old/." "$state"
	rm -r "$state.old"
	cluster start "$1"
}

# All have the leases that they began with, and nobody was to be switched off.
unharmed() {
	local i
	for i in 1 2 3; do
		until_true renews "$i"
		kernel_has "$i" lease "$(<"$work/lease-$i")"
		kernel_has "$i" armed 1
	done
	until_true quietly_on 1 paxosctl health -t 2s
	for i in 1 2 3; do
		alive "$(<"$work/lease-$i")"
	done
	not was_called 1
}

three_hosts_are_armed() {
	local i
	need_module dm-delay
	hosts 3 --links 2 --set Memory=8M
	touch "$work/two-links"
	program 1
	for i in 1 2 3; do
		give_disk "$i"
	done
	until_true hands_to 1
	for i in 1 2 3; do
		[ "$i" -ne 3 ] || watchdog soft_noboot=0
		fence "$i" "command=$work/program"
		arm "$i"
		ask "$i" lease >"$work/lease-$i"
	done
	shows 3 '"armed":true.*"watchdog_ms":3000,"keep_ms":1125'
	until_true is_fine 3
}

one_lost_network_costs_no_lease() {
	local network
	for network in 1 2; do
		cluster unplug --silent "$network"
		sleep 8
		unharmed
		warns 3 "link $network to member"
		cluster heal
		until_true is_fine 3
	done
}

# The window is full for longer than a lease, and each host has seconds of proposals waiting.
overload_costs_no_lease() {
	local i clients=()
	delay 300
	for i in 1 2 3; do
		spawn "$i" burst -n 1000000 -o 950 -t 60000 -r 60000 "from-$i" >/dev/null
		clients+=($!)
	done
	sleep $((TTL / 1000 + 3))
	[ "$(state 2 pending)" -gt 500 ]
	kill "${clients[@]}"
	delay 0
	unharmed
}

# More than host 3 can hold without its disk, by count or by bytes.
overflow() {
	on 1 burst -n "$1" -l "$2" -o 64 -r 60000 x >"$work/burst"
	[ "$(state 3 commit)" -lt "$(state 1 commit)" ]
	sleep 12
	unharmed
}

a_host_keeps_its_lease_without_its_agent() {
	until_true hands_to 1
	cluster kill --agent 3
	overflow 5000 16
	cluster start 3
	until_true is_fine 3
}

a_host_keeps_its_lease_while_its_log_disk_stands_still() {
	fsfreeze -f "$PAXOS_RUN/state-3"
	overflow 2500 4000
	fsfreeze -u "$PAXOS_RUN/state-3"
	until_true is_fine 3
}

fill_store() {
	until_true on 1 paxosctl kv limit 100
	refused 1 'no space' on 1 paxosctl kv put some more
	sleep "$1"
	until_true on 1 paxosctl kv limit 64M
}

a_full_store_costs_no_lease() {
	fill_store 12
	unharmed
}

event() {
	local i=$((RANDOM % 3 + 1)) time=$((RANDOM % 3)).$((RANDOM % 10))
	case $((RANDOM % 7)) in
	0) blip "$time" "$i" ;;
	1) blip "$time" 1 2 3 ;;
	2) cluster kill --agent "$i" && sleep 5 && cluster start "$i" ;;
	3) delay $((100 + RANDOM % 200)) && sleep 4 && delay 0 ;;
	4) until_true hands_to "$i" ;;
	5) fill_store "$time" ;;
	6) cluster unplug $((RANDOM % 2 + 1)) "$i" && sleep 4 && cluster heal ;;
	esac
}

random_events_cost_no_lease() {
	local n
	RANDOM=$SEED
	for ((n = 0; n < EVENTS; n++)); do
		event
		unharmed
	done
}

all_leave() {
	leave 1
	leave 2
	leave 3
	until_true on 1 paxosctl member remove 3
}

run_tests three_hosts_are_armed one_lost_network_costs_no_lease \
	overload_costs_no_lease \
	a_host_keeps_its_lease_without_its_agent \
	${EVENTS:+a_host_keeps_its_lease_while_its_log_disk_stands_still} \
	a_full_store_costs_no_lease ${EVENTS:+random_events_cost_no_lease} all_leave
