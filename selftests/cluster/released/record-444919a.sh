#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Like record-571c539.sh, for what 444919a added: one group at feature level 1, then at
# level 2, then with a trimmed log.

# shellcheck source=../../net/lib.sh
. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/answers.bash"

TTL=86400s
SEVEN=9223372036854775815	# the lease with --id 7

kv() { on "$1" paxosctl kv "$2" -t 60s "${@:3}"; }

# record NAME FROM I...: the answers, with the log from slot FROM, and the disks after a
# loss of power.
record() {
	local out=$PAXOS_SHARE/$1 from=$2 i
	shift 2
	mkdir "$out" "$out.state"
	on 1 paxosctl snapshot save "$out.state/saved.snapshot"
	answer_snapshot "$out.state/saved.snapshot" >"$out/snapshot"
	kv 1 put after 'the snapshot'
	until_true is_even "$@"
	answer_store 1 >"$out/store"
	answer_log 1 --from "$from" >"$out/log"
	sleep 11	# `heard` is written every ten seconds
	for i; do
		until_true is_idle "$i"
		answer_member "$i" >"$out/member-$i"
	done
	cluster kill "$@"
	for i; do
		[ -s "$PAXOS_RUN/state-$i/heard" ]
		cp -r "$PAXOS_RUN/$i.conf" "$PAXOS_RUN/state-$i" "$out.state"
	done
}

resume() {
	cluster start 1 2
	lead 1
	kv 1 del after
}

the_group_is_at_level_1() {
	cluster up 2 --set LogSpace=16M --set Memory=4M
	lead 1
	on 2 paxosctl propose 'at level 0'
	kv 1 txn 'then' put a 1 put b 2 put c 3 put d 4
	until_true on 1 paxosctl level 1
	kv 1 put greeting hello
	kv 1 put greeting 'hello world'
	record level-1 1 1 2
}

# Member 2 takes no snapshot, so it will have to apply these entries again.
it_uses_what_level_2_adds() {
	resume
	until_true on 1 paxosctl level 2
	kv 1 lease grant "$TTL" --id 7
	kv 1 put leased value -l "$SEVEN"
	kv 1 del a --to c
	kv 1 txn 'then' get-range c e del-range d da
	kv 1 compact "$(field create "$(kv 1 get -j greeting)")"
	kv 1 limit 32M
	# A lock compares a range.
	spawn 1 paxosctl lock --ttl "$TTL" door -- \
		sh -c 'echo held; exec sleep 6000' >"$work/lock"
	until_true test -s "$work/lock"
	record level-2 1 1 2
}

is_trimmed() { [ "$(state 1 log_first)" -gt 100 ]; }

its_log_is_trimmed() {
	resume
	on 1 paxosctl member remove 2
	cluster kill 2
	on 1 burst -n 600 -o 16 -l 30000 -t 60000 -r 60000 filler >"$work/acks"
	all_chosen "$work/acks" 600
	until_true is_trimmed
	record level-2-trimmed "$(state 1 commit)" 1
}

run_tests the_group_is_at_level_1 it_uses_what_level_2_adds its_log_is_trimmed
