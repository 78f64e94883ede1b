#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Like record-1e1d7c9.sh, for what dc04019 added. Its groups have the settings of paxosd init.

# shellcheck source=../../net/lib.sh
. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/answers.bash"

kv() { on 1 paxosctl kv "$1" -t 60s "${@:2}"; }
all_vote() { quietly_on "$1" paxosctl status --check | grep 'fine.*3 of 3 up'; }
has_snapshot() { compgen -G "$PAXOS_RUN/state-$1/0*.snapshot"; }

new_group() {
	[ ! -e "$PAXOS_RUN/hosts" ] || cluster down
	cluster up 3 --set Election=yes --set FeatureLevel=5 --set Encryption=yes --set LogSpace=2G
	lead 1
	until_true is 1 level 5
	kv history all
	until_true has_snapshot 2
	kv put small/greeting hello
	kv put greeting hello
	kv put small/greeting 'hello world'
	seq 10 | kv put large/numbers -
}

# record NAME SIGNAL [FILE...]: the answers, and the disks after the agents got that signal.
record() {
	local out=$PAXOS_SHARE/$1 i
	mkdir -p "$out" "$out.state"
	answer_large_store 1 >"$out/store"
	sleep 11	# `heard` is written every ten seconds
	until_true is_even 1 2 3
	answer_generations 1 >"$out/generations"
	for i in 3 2 1; do
		kill "-$2" "$(agent_pid "$i")"
		until_true not [ -e "/proc/$(agent_pid "$i")/exe" ]
	done
	(cd "$PAXOS_RUN" && cp -r --sparse=always {1,2,3}.conf state-{1,2,3} "${@:3}" "$out.state")
}

# Member 2 has only a snapshot of the empty store.
the_group_uses_what_level_5_adds() {
	# So that what is recorded lies in the past of every guest.
	date -s 2025-01-01
	new_group
	kv put "small/$(printf %01100d 5)" 'a long key'
	on 1 entries 5
	on 1 paxosctl snapshot save "$PAXOS_RUN/saved.snapshot"
	record level-5 KILL saved.snapshot
}

a_damaged_log_is_repaired() {
	local found
	new_group
	kv put small/repaired 'to be damaged'
	until_true is_idle 3
	kv put small/later 'after the damage'
	until_true is_idle 3
	cluster kill 3
	found=$(grep -Habo -m1 'to be damaged' "$PAXOS_RUN"/state-3/*.wal | sed -n 1p)
	printf X | dd of="${found%%:*}" bs=1 seek="$(cut -d: -f2 <<<"$found")" \
		conv=notrunc status=none
	cluster start 3
	grep 'copied from other members' "$PAXOS_RUN/3.log"
	kv put small/last 'after the repair'
	until_true is_even 1 2 3
	mkdir "$PAXOS_SHARE/repaired"
	answer_log 3 >"$PAXOS_SHARE/repaired/log"
	record repaired KILL
}

# Host 1 never reboots, and its file `heard` keeps the record numbers of the former disks.
two_hosts_are_reinstalled() {
	local i
	new_group
	on 1 paxosctl bench put -n 300 -p 2
	until_true is_idle 3
	for i in 3 2; do
		cluster kill "$i"
		rm -r "$PAXOS_RUN/state-$i"
		ip -n paxos-net link set "port$i" up
		until_true on "$i" paxosd join --again "$PAXOS_RUN/$i.conf"
		cluster start "$i"
		until_true all_vote "$i"
	done
	kv put small/last 'after the reinstallations'
	record generations TERM
}

# The archive is of no use unless it has that fault.
this_release_stops_both_after_a_reboot() {
	local i
	cluster kill 1 2 3
	cluster start 1
	for i in 2 3; do
		ip -n paxos-net link set "port$i" up
		spawn "$i" paxosd "$PAXOS_RUN/$i.conf"
		until_true is "$i" wait forgot
	done
}

# The archive shows a loss of power while host 2 holds it.
a_volume_is_held() {
	local disk
	new_group
	modprobe -a dm-mod loop
	truncate -s 1M "$work/image"
	disk=$(losetup -f --show "$work/image")
	printf '%s\n' 'Lease = 600s' "FenceCommand = $(type -P true)" >"$work/dlm.conf"
	spawn 2 paxos-dlm "$work/dlm.conf"
	on 2 paxosctl volume open --wait data "$disk"
	mkdir "$PAXOS_SHARE/volumes"
	answer_volumes 1 >"$PAXOS_SHARE/volumes/list"
	record volumes KILL
	cluster start 1 2 3
	until_true all_vote 2
	on 2 paxosctl volume close data
	stop_spawned
}

run_tests the_group_uses_what_level_5_adds a_damaged_log_is_repaired two_hosts_are_reinstalled \
	this_release_stops_both_after_a_reboot a_volume_is_held
