#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Runs in a guest with the released build, as a test of its selftests/net: make
# copies it there. It leaves in $PAXOS_SHARE the state of two groups, as a loss of
# power would, and what the tool said of them.

# shellcheck source=../../net/lib.sh
. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/answers.bash"

TTL=86400s	# a lease has all of its time again after a restart

kv() { on "$1" paxosctl kv "$2" -t 60s "${@:3}"; }

# holds_token FILE: whoever wanted a lock or an election has it.
holds_token() { [ -s "$1" ]; }
# wanted COUNT PREFIX: so many want what these keys stand for.
wanted() { [ "$(quietly_on 1 paxosctl kv get -p "$2" | grep -c .)" -eq "$1" ]; }

# keep GROUP I...: what these hosts have on their disks, for the archive.
keep() {
	local to=$PAXOS_SHARE/$1.state i
	mkdir "$to"
	for i in "${@:2}"; do
		cp -r "$PAXOS_RUN/$i.conf" "$PAXOS_RUN/state-$i" "$to"
	done
}

members_come_and_go() {
	cluster up 3
	lead 1
	on 1 paxosctl propose 'the first value'
	printf 'two lines\nand a byte: \377' | on 2 paxosctl propose -
	on 3 burst -n 20 -o 8 burst >&2
	on 2 paxosctl health
	cluster grow
	on 1 paxosctl member replace 3 4 10.77.0.4:7400
	cluster kill 3
}

they_use_the_store() {
	local lease
	kv 1 put greeting hello
	kv 2 put greeting 'hello world'
	kv 4 put gone soon
	kv 4 del gone
	lease=$(kv 1 lease grant "$TTL" | sed -n 's/^lease //p')
	kv 1 put leased value -l "$lease"
	printf '\0\377' | kv 2 put bytes -
}

# Whoever holds a lock dies with its host and cannot give it back.
one_holds_a_lock_and_one_waits() {
	local out=$PAXOS_SHARE/group
	mkdir "$out"
	# shellcheck disable=SC2016	# expanded there
	local -a say=(sh -c 'echo "$PAXOS_TOKEN"; exec sleep 6000')
	spawn 2 paxosctl lock --ttl "$TTL" door -- "${say[@]}" >"$work/lock"
	until_true holds_token "$work/lock"
	spawn 4 paxosctl lock --ttl "$TTL" door -- "${say[@]}" >"$work/next"
	until_true wanted 2 lock/door/
	spawn 2 paxosctl elect --ttl "$TTL" -v two office -- "${say[@]}" \
		>"$work/elect"
	until_true holds_token "$work/elect"
	{
		echo "door  $(<"$work/lock")"
		echo "office  two  $(<"$work/elect")"
	} >"$out/lock"
}

a_queue_has_three_items() {
	local i
	for i in 1 2 3; do
		on 1 paxosctl queue push jobs "job $i"
	done
	on 4 paxosctl queue pop --ttl "$TTL" jobs >"$PAXOS_SHARE/group/queue"
}

# The last batch of member 2 is a large one. Of that its disk has only two blocks.
the_power_fails_while_one_writes() {
	local out=$PAXOS_SHARE/group i at segment=state-2/0000000002.wal
	on 1 paxosctl snapshot save "$PAXOS_RUN/saved.snapshot"
	answer_snapshot "$PAXOS_RUN/saved.snapshot" >"$out/snapshot"
	kv 1 put after 'the snapshot'
	until_true is_even 1 2 4
	until_true is_idle 2
	answer_member 2 >"$out/member-2"
	cp -r "$PAXOS_RUN/state-2" "$work/before"
	on 1 burst -n 1 -l 30000 torn >&2
	until_true is_even 1 2 4
	for i in 1 4; do
		until_true is_idle "$i"
		answer_member "$i" >"$out/member-$i"
	done
	answer_log 1 >"$out/log"
	answer_store 1 >"$out/store"
	cluster kill 1 2 4
	at=$({ cmp "$work/before/${segment#*/}" "$PAXOS_RUN/$segment" || true; } |
		sed 's/.* byte \([0-9]*\),.*/\1/')
	at=$(((at - 1) / 4096))
	dd if="$PAXOS_RUN/$segment" of="$work/before/${segment#*/}" bs=4096 \
		skip="$at" seek="$at" count=2 conv=notrunc
	rm -r "$PAXOS_RUN/state-2"
	mv "$work/before" "$PAXOS_RUN/state-2"
	keep group 1 2 4
	cp "$PAXOS_RUN/saved.snapshot" "$PAXOS_SHARE/group.state"
	cluster down
}

begins_behind() { [ "$(state "$1" log_first)" -gt "$2" ]; }

# It goes on alone when the other one has left, and fills its LogSpace.
a_log_is_trimmed() {
	local out=$PAXOS_SHARE/trimmed
	mkdir "$out"
	cluster up 2 --set LogSpace=16M --set Memory=4M --set SnapshotAfter=1M
	lead 1
	kv 1 put greeting hello
	kv 1 put greeting 'hello world'
	on 1 paxosctl member remove 2
	cluster kill 2
	on 1 burst -n 600 -o 16 -l 30000 -t 60000 -r 60000 filler >"$work/acks"
	all_chosen "$work/acks" 600
	until_true begins_behind 1 100
	kv 1 put after 'the snapshot'
	until_true is_idle 1
	answer_member 1 >"$out/member-1"
	answer_store 1 >"$out/store"
	answer_log 1 --from 603 >"$out/log"
	cluster kill 1
	keep trimmed 1
}

run_tests members_come_and_go they_use_the_store one_holds_a_lock_and_one_waits \
	a_queue_has_three_items the_power_fails_while_one_writes a_log_is_trimmed
