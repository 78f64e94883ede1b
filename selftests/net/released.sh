#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# State directories and snapshots that released builds have written
# (selftests/cluster/released) open whole: each member knows by itself what it knew, and
# together they go on.

. "${BASH_SOURCE[0]%/*}/lib.sh"
released=$top/selftests/cluster/released
# Beside the tests where the kernel's runner installed them.
[ -d "$released" ] || released=$here/released
# shellcheck source=../cluster/released/answers.bash
. "$released/answers.bash"
# shellcheck source=../cluster/released/archives.bash
. "$released/archives.bash"
. "${BASH_SOURCE[0]%/*}/counted.bash"

each_member_knows_what_it_knew() {
	local i commit
	cluster up 4 --no-agents
	# As if they had agents, which were killed.
	sed -i 's/ agents=.*/ agents=1/' "$PAXOS_RUN/hosts"
	unpack group 1 2 4
	# Nobody can help another one out.
	cluster netem all loss 100%
	cluster start 1 2 4
	for i in 1 2 4; do
		same "group/member-$i" answer_member "$i"
		commit=$(state "$i" commit)
		answer_log "$i" | diff <(head -n "$commit" "$released/group/log") - >&2
	done
}

# Member 2 lacked the end.
they_go_on_together() {
	cluster heal
	lead 1
	until_true is_even 1 2 4
	same group/log answer_log 2 --to 46
	same group/store answer_store 2
	on 4 paxosctl propose 'and one more'
	same_logs 1 2 4
}

a_lock_an_election_and_a_queue_are_whose_they_were() {
	local name value id token
	read -r name token <"$released/group/lock"
	quietly_on 1 paxosctl -j lock "$name" --show | pick held token |
		grep -x "true  $token" >&2
	refused 1 'held by others' on 4 paxosctl lock -t 1s "$name" -- true
	read -r name value token < <(sed 1d "$released/group/lock")
	on 2 paxosctl elect --show "$name" | grep -x "$value  token $token" >&2
	read -r id token value <"$released/group/queue"
	on 2 paxosctl queue pop jobs | grep 'job 2$' >&2
	on 4 paxosctl queue ack jobs "$id" "$token"
	[ "$(quietly_on 1 paxosctl -j queue len jobs | pick items claimed)" = '2  1' ]
}

a_new_cluster_begins_with_the_snapshot() {
	same group/snapshot answer_snapshot "$PAXOS_RUN/saved.snapshot"
	cluster kill 1 2 4
	one_member 1
	restore
	lead 1
	same_restored group/store answer_store 1
}

a_trimmed_log_goes_on_from_its_snapshot() {
	cluster kill 1
	unpack trimmed 1
	cluster start 1
	same trimmed/member-1 answer_member 1
	[ "$(state 1 log_first)" -gt 1 ]
	lead 1
	same trimmed/store answer_store 1
	same trimmed/log answer_log 1 --from 603 --to 604
	on 1 paxosctl propose 'and one more'
}

# opens GROUP LEVEL I...: what 444919a wrote. The last of these members is asked for
# the log, and all for the store.
opens() {
	local group=$1 level=$2 i from
	shift 2
	cluster kill 1 2
	unpack "$group" "$@"
	cluster start "$@"
	for i; do
		same "$group/member-$i" answer_member "$i"
		is "$i" level "$level"
	done
	read -r from _ <"$released/$group/log"
	same "$group/log" answer_log "$i" --from "$from"
	same "$group/snapshot" answer_snapshot "$PAXOS_RUN/saved.snapshot"
	lead 1
	for i; do
		same "$group/store" answer_store "$i"
	done
	on 1 paxosctl kv put -t 60s one more
}

a_group_at_feature_level_1_opens() { opens level-1 1 1 2; }
a_group_at_feature_level_2_opens() { opens level-2 2 1 2; }
a_trimmed_log_keeps_its_feature_level() { opens level-2-trimmed 2 1; }

# restores GROUP LEVEL: `opens` loads no snapshot while the kernel holds the whole log.
restores() {
	cluster kill 1
	unpack "$1" 1
	one_member 1
	restore
	is 1 level "$2"
	lead 1
	same_restored "$1/store" answer_store 1
}

a_snapshot_of_feature_level_1_is_restored() { restores level-1 1; }
a_snapshot_of_feature_level_2_is_restored() { restores level-2-trimmed 2; }

# Only the file `heard` tells member 1 that the disk of member 2 was further once.
what_a_member_had_heard_exposes_an_older_disk() {
	cluster kill 1
	no_divergence
	unpack level-2 1 2
	rm -r "$PAXOS_RUN/state-2"
	tar -xJf "$released/level-1.tar.xz" -C "$PAXOS_RUN" state-2
	cluster start 1
	ip -n paxos-net link set port2 up
	spawn 2 paxosd "$PAXOS_RUN/2.conf"
	until_true is 2 wait forgot
	# That disk also has another log, which member 1 may have noticed by now.
	stop_spawned
	cluster kill 1
	rm "$PAXOS_RUN/1.log"
}

run_tests \
	each_member_knows_what_it_knew \
	they_go_on_together \
	a_lock_an_election_and_a_queue_are_whose_they_were \
	a_new_cluster_begins_with_the_snapshot \
	a_trimmed_log_goes_on_from_its_snapshot \
	a_group_at_feature_level_1_opens \
	a_group_at_feature_level_2_opens \
	a_trimmed_log_keeps_its_feature_level \
	a_snapshot_of_feature_level_1_is_restored \
	a_snapshot_of_feature_level_2_is_restored \
	what_a_member_had_heard_exposes_an_older_disk
