#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Snapshots of what a kernel subsystem holds: taken while values flow, loaded after a
# restart, and cut short. ../system/scenario/snapshot.c and shipping.c have the rest.
#
# The subsystem is paxos_counted.ko (selftests/kmod/modules): it counts what it applies,
# and sums it up in order.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/counted.bash"

FILL=$(scaled 1500 600)	# more than the kernel holds

three_hosts_have_a_consumer() {
	need_counted
	cluster up 3 "${BULK[@]}" --set LogSize=512 --set Window=128 --set SnapshotAfter=1M
	lead 1
	for i in 1 2 3; do
		counted "$i" open 1
		counted "$i" pad 300000
	done
	on 1 paxosctl propose first
	until_true says 3 count 1
	# One that is new has a snapshot soon.
	for i in 1 2 3; do
		until_true behind "$i" 0
	done
	same_state 1 2 3
}

it_is_taken_while_values_flow() {
	local before i round=0
	before=$(newest 1)
	for i in 1 2 3; do
		# Each round is more than SnapshotAfter. A member waits for its turn for up to four.
		until at_least "$i" beside 1 && behind "$i" "$before"; do
			[ $((++round)) -le 5 ]
			fill "$FILL" "flow$round" 2000
		done
		at_least "$i" begun 2
		until_true says "$i" ended "$(tells "$i" begun)"
		say "host $i: $(tells "$i" saved) saved, apply() $(tells "$i" beside) times meanwhile, at most $(tells "$i" gap_us) us apart; snapshot_begin() took $(tells "$i" held_us) us at most"
		# It is not held up by a snapshot: this machine is slow, no more.
		not at_least "$i" gap_us 10000000
		not at_least "$i" held_us 1000000
	done
	same_state 1 2 3
}

a_restart_loads_it_and_what_follows() {
	local count sum
	fill 600 more
	same_state 1 2 3
	count=$(tells 2 count) sum=$(tells 2 sum)
	cluster kill 2
	until_true says 2 stopped -108
	counted 2 close
	cluster start 2
	counted 2 open 1
	until_true says 2 sum "$sum"
	[ "$(tells 2 count)" = "$count" ]
	says 2 loaded 1
	says 2 failed 0
	fill 100 after
	same_state 1 2 3
}

another_user_cannot_save_one() {
	refused 1 'only root and the user' on 2 setpriv --reuid 1000 --clear-groups \
		paxosctl snapshot save "$work/none" -g 1
}

busy_saving() { [ "$(tells "$1" begun)" -gt "$(tells "$1" ended)" ]; }

a_consumer_that_leaves_meanwhile_lets_go_once() {
	local sum
	counted 3 pad 30000000
	# Else the newest one would do.
	fill 5 leaves
	same_state 1 2 3
	sum=$(tells 3 sum)
	spawn 3 paxosctl snapshot save "$work/none"
	until_true busy_saving 3
	counted 3 close
	[ "$(tells 3 begun)" = "$(tells 3 ended)" ]
	not wait $!
	counted 3 open 1
	until_true says 3 sum "$sum"
	same_state 1 2 3
}

run_tests \
	three_hosts_have_a_consumer \
	it_is_taken_while_values_flow \
	a_restart_loads_it_and_what_follows \
	another_user_cannot_save_one \
	a_consumer_that_leaves_meanwhile_lets_go_once
