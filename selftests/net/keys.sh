#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The group gets another key while everything runs, one host after the other.

. "${BASH_SOURCE[0]%/*}/lib.sh"
# shellcheck source-path=SCRIPTDIR source=reload.bash
. "$here/reload.bash"

new=$(head -c 16 /dev/urandom | base64)
drop_key() { sed -i "/^$2 = /d" "$PAXOS_RUN/$1.conf"; }
# swap I: the key that was only accepted is used, and the other way round.
swap() {
	local old
	old=$(config_of "$1" Key)
	set_key "$1" Key "$new"
	set_key "$1" OtherKey "$old"
}
because() { agent_log "$1" | grep -v 'paxosctl health\|redundancy' | tail -n 1 | grep "$2" >&2; }
# uses_and_accepts I COUNT: so many members do both, as host I knows.
uses_and_accepts() {
	[ "$(quietly_on "$1" paxosctl -j keys |
		grep -o '"uses":"[0-9a-f]*","accepts":"[0-9a-f]*"' | wc -l)" -eq "$2" ]
}
agree_on_keys() {
	[ "$(quietly_on "$1" paxosctl -j keys | grep -o '"uses":"[0-9a-f]*"' |
		sort -u | wc -l)" -eq 1 ]
}

nobody_is_cut_off_by_haste() {
	# An election could leave a proposal without an outcome.
	cluster up 3 --set Window=16 --set LogSize=32 --set Election=no
	lead 1
	until_true agree_on_keys 1
	set_key 1 OtherKey "$new"
	reload 1
	swap 1
	refuses 1
	because 1 'member 2 does not accept the new key yet'
	drop_key 1 OtherKey
	refuses 1
	because 1 'member 2 does not accept the new key yet'
	on 1 paxosctl propose 'with the old one'
	is 1 phase leader
}

the_key_is_changed_under_load() {
	local i
	spawn 2 burst -n 1000000 -o 4 -p 20 -t 60000 -r 60000 value >"$work/acks"
	set_key 1 Key "$(config_of 2 Key)"
	for i in 1 2 3; do
		set_key "$i" OtherKey "$new"
		reload "$i"
	done
	until_true uses_and_accepts 1 3
	until_true uses_and_accepts 3 3
	swap 1
	reload 1
	drop_key 1 OtherKey
	refuses 1
	because 1 'member 2 uses a key that this host would not accept'
	set_key 1 OtherKey "$(config_of 3 Key)"
	lead 2		# with votes under both keys
	swap 2
	reload 2
	stop_spawned
	until_true is_even 1 2 3
	not grep -v '^chosen ' "$work/acks" >&2
	[ "$(wc -l <"$work/acks")" -gt 20 ]
}

# What it missed comes from the others' disks, over TCP.
a_host_with_the_other_key_still_gets_the_log() {
	cluster kill 3
	on 1 burst -n 100 while-it-is-away >"$work/acks"
	all_chosen "$work/acks" 100
	cluster start 3
	until_true is_even 1 2 3
	[ "$(counter 3 transferred)" -gt 0 ]
	on 3 paxosctl keys >&2
}

nobody_accepts_the_old_one_in_the_end() {
	local i
	until_true uses_and_accepts 3 3
	swap 3
	reload 3
	for i in 1 2 3; do
		until_true agree_on_keys "$i"
	done
	for i in 1 2 3; do
		drop_key "$i" OtherKey
		reload "$i"
	done
	on 3 paxosctl propose 'with the new one'
	cluster kill 1 2 3
	cluster start 1 2 3
	lead 3
	on 3 paxosctl propose 'after a restart, too'
	until_true uses_and_accepts 3 0
	until_true agree_on_keys 3
	rolling_reboot 1 2 3
}

run_tests \
	nobody_is_cut_off_by_haste \
	the_key_is_changed_under_load \
	a_host_with_the_other_key_still_gets_the_log \
	nobody_accepts_the_old_one_in_the_end
