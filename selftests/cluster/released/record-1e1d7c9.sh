#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Like record-444919a.sh, for what 1e1d7c9 added: one group at feature levels 3 and 4,
# and another one with the data of the gateways.

# shellcheck source=../../net/lib.sh
. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/answers.bash"
. "${BASH_SOURCE[0]%/*}/gateways.bash"
. "${BASH_SOURCE[0]%/*}/requests-1e1d7c9.bash"

kv() { on 1 paxosctl kv "$1" -t 60s "${@:2}"; }

# archive NAME FILE...: these files of $PAXOS_RUN.
archive() {
	mkdir "$PAXOS_SHARE/$1.state"
	(cd "$PAXOS_RUN" && cp -r "${@:2}" "$PAXOS_SHARE/$1.state")
}

# An agent takes its first snapshot soon after the store is first used.
has_one_snapshot() { [ "$(compgen -G "$PAXOS_RUN/state-$1/0*.snapshot" | wc -l)" = 1 ]; }

# record NAME [FILE...]: the answers of both members, and their disks after a loss of
# power. Member 2 has only a snapshot of the empty store, so it will replay the log.
record() {
	local out=$PAXOS_SHARE/$1 i
	mkdir "$out"
	until_true is_even 1 2
	answer_large_store 1 >"$out/store"
	not grep wrong "$out/store"
	sleep 11	# `heard` is written every ten seconds
	for i in 1 2; do
		until_true is_idle "$i"
		answer_member "$i" >"$out/member-$i"
	done
	cluster kill 1 2
	has_one_snapshot 2
	archive "$@" {1,2}.conf state-{1,2}
	cluster start 1 2
	lead 1
}

# entries_of VERSION TYPE: those in the log, in base64. Fails if there are none.
entries_of() {
	quietly_on 1 paxosctl -j log |
		grep -o "\"$(printf 'PXKV%b' "\\x$1\\x$2" | base64)[^\"]*" | tr -d '"'
}

# pattern BYTES: no two fragments of it are alike.
pattern() { seq -f %01023g $(($1 / 1024)); }

the_group_uses_what_level_3_adds() {
	# So that what is recorded lies in the past of every guest.
	date -s 2025-01-01
	cluster up 2 --set LogSpace=16M --set Memory=4M
	lead 1
	until_true on 1 paxosctl level 3
	kv history all
	until_true has_one_snapshot 2
	kv put small/greeting hello
	kv put greeting hello
	kv put small/greeting 'hello world'
	on 1 entries 3
	on 1 paxosctl maintenance on
	entries_of 3 1	# a transaction
	entries_of 3 2	# a grant
	entries_of 3 9	# KV_RETIME
	on 1 paxosctl snapshot save "$work/level-3"
	record level-3
}

# The snapshot has version 3, and holds the first fragment of a transaction. No command
# stops between two fragments, so that one is proposed again by itself.
it_uses_what_level_4_adds() {
	until_true on 1 paxosctl level 4
	on 1 paxosctl maintenance off
	kv history auto
	pattern 40960 | kv put large/late -
	kv del large/late
	entries_of 4 b >"$work/fragments"
	tail -n 1 "$work/fragments" | base64 -d >"$PAXOS_RUN/last-fragment"
	pattern 1572864 | kv put large/largest -
	head -n 1 "$work/fragments" | base64 -d | on 1 paxosctl propose -
	on 1 paxosctl snapshot save "$work/level-4"
	on 1 entries 4
	entries_of 4 a	# KV_KEEPS
	record level-4 last-fragment
}

# Now the snapshot has version 4.
a_survivor_is_recovered() {
	local conf=$PAXOS_RUN/1.conf out
	on 1 paxosctl snapshot save "$work/level-4"
	cluster kill 2
	cluster kill --agent 1
	out=$(on 1 paxosctl recover -j -c "$conf" --confirm "$(config_of 1 Cluster)")
	sed -i "s/^Cluster = .*/Cluster = $(field cluster "$out")/" "$conf"
	[ -e "$PAXOS_RUN/state-1/gap" ]
	archive level-4-recovered 1.conf state-1
}

# transcribe STEP
transcribe() {
	local name
	for name in "${GATEWAYS[@]}"; do
		"${name}_$1" >"$PAXOS_SHARE/gateways/$name.$1"
	done
}

# archive_gateways NAME [FILE...]
archive_gateways() {
	until_true is_idle 1
	cluster kill 1
	archive "$@" 1.conf state-1 "${GATEWAYS[@]/%/.conf}"
	cluster start 1
	lead 1
}

the_gateways_are_used() {
	local name
	mkdir "$PAXOS_SHARE/gateways"
	cluster down
	cluster up 1 --set LogSpace=16M --set Memory=4M --set LogSize=256 --set Window=64
	lead 1
	until_true on 1 paxosctl level 4
	kv limit 32M
	until_true has_one_snapshot 1
	echo 'Listen = 127.0.0.1:2379' >"$PAXOS_RUN/etcd.conf"
	printf '%s\n' 'MaxSessionTimeout = 3600s' 'ReapInterval = 1s' >"$PAXOS_RUN/zookeeper.conf"
	printf '%s\n' 'NodeName = one' 'NodeTimeout = 3600s' >"$PAXOS_RUN/consul.conf"
	start_gateways
	for name in "${GATEWAYS[@]}"; do
		"${name}_fill"
	done
	state 1 commit >"$PAXOS_SHARE/gateways/revision"
	transcribe read
	stop_spawned
	has_one_snapshot 1
	archive_gateways gateways
}

is_trimmed() { [ "$(state 1 log_first)" -gt "$(<"$PAXOS_SHARE/gateways/revision")" ]; }

their_log_is_trimmed() {
	on 1 burst -n 600 -o 16 -l 30000 -t 60000 -r 60000 filler >"$work/acks"
	all_chosen "$work/acks" 600
	# Push the large ones out of what a start has to read.
	on 1 burst -n 300 -o 16 -t 60000 -r 60000 small >"$work/acks"
	on 1 paxosctl snapshot save "$PAXOS_RUN/saved.snapshot"
	until_true is_trimmed
	until_true test -s "$PAXOS_RUN/state-1/summary.snapshot"
	archive_gateways gateways-trimmed saved.snapshot
}

the_gateways_go_on_writing() {
	start_gateways
	LAST_REVISION=$(<"$PAXOS_SHARE/gateways/revision") transcribe write
}

run_tests the_group_uses_what_level_3_adds it_uses_what_level_4_adds a_survivor_is_recovered \
	the_gateways_are_used their_log_is_trimmed the_gateways_go_on_writing
