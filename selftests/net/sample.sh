#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The module of kmod/samples, as its own Kbuild builds it.

. "${BASH_SOURCE[0]%/*}/lib.sh"

COUNTER=/sys/kernel/paxos_counter

sum_is() { [ "$(<"$COUNTER/sum")" = "$1" ]; }
is_trimmed() { [ "$(state 1 log_first)" -gt "$1" ]; }

it_counts_in_the_namespace_that_loads_it() {
	cluster up 1 --set LogSpace=16M --set Memory=1M --set SnapshotAfter=4M
	lead 1
	on 1 modprobe paxos_counter
	echo 3 >"$COUNTER/add"
	sum_is 3
	echo 4 >"$COUNTER/defer"
	until_true sum_is 7
}

what_is_deferred_waits_for_the_agent() {
	cluster kill --agent 1
	refused 1 'not attached' tee "$COUNTER/add" <<<100
	echo 1 >"$COUNTER/defer"
	sleep 0.3
	echo 2 >"$COUNTER/defer"
	cluster start 1
	lead 1
	until_true sum_is 10
}

its_sum_outlives_the_log() {
	local commit
	commit=$(state 1 commit)
	on 1 burst -n 560 -o 8 -l 32000 -t 60000 -r 60000 other >"$work/acks"
	until_true is_trimmed "$commit"
	echo 5 >"$COUNTER/add"
	rmmod paxos_counter
	# By the name that agents use.
	on 1 modprobe net-pf-16-proto-16-family-paxos_counter
	until_true sum_is 15
}

it_can_be_removed_while_it_retries() {
	cluster kill --agent 1
	echo 1 >"$COUNTER/defer"
	rmmod paxos_counter
	sleep 0.3
}

run_tests \
	it_counts_in_the_namespace_that_loads_it \
	what_is_deferred_waits_for_the_agent \
	its_sum_outlives_the_log \
	it_can_be_removed_while_it_retries
