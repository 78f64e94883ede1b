#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Members come and go while values are proposed, for KASAN, lockdep and the other kernels.
# The rules are in selftests/system/scenario/membership.c.

. "${BASH_SOURCE[0]%/*}/lib.sh"

voters() {
	quietly_on "$1" paxosctl -j status 1 |
		grep -o '"member":[0-9]*,"address":"[^"]*","role":"voter"' |
		sed 's/"member":\([0-9]*\),.*/\1/' | tr '\n' ' ' | sed 's/ $//'
}
votes() { [ "$(voters "$1")" = "$2" ]; }

# load I...: proposals on these hosts, until end_load.
load() {
	local i
	rm -f "$work"/load-?
	for i; do
		spawn "$i" burst -n 100000 -o 4 -p 10 -t 20000 -r 20000 \
			"load-$i-$SECONDS" >"$work/load-$i"
	done
}

end_load() {
	stop_spawned
	cat "$work"/load-? >"$work/acks"
	grep -c '^chosen ' "$work/acks" >&2
}

three_grow_to_five_under_load() {
	# The tests choose the leader.
	cluster up 3 --set LogSize=65536 --set Election=no
	lead 1
	on 1 paxosctl propose 'of three'
	cluster grow 2
	load 1 2 3
	on 1 paxosctl member add -t 60s 4 10.77.0.4:7400
	on 1 paxosctl member add -t 60s 5 10.77.0.5:7400
	cluster start 4 5
	on 1 paxosctl member promote -t 60s 4
	on 1 paxosctl member promote -t 60s 5
	await_growth 4
	end_load
	until_true votes 5 '1 2 3 4 5'
	until_true votes 2 '1 2 3 4 5'
	same_logs 1 2 3 4 5
	acknowledged "$work/acks" 1 2 3 4 5
	on 5 paxosctl propose 'of five'
	[ "$(state 5 needed)" = 3 ]
}

five_shrink_to_three_under_load() {
	local ballot
	load 1 2 3
	on 1 paxosctl member remove -t 60s 5
	on 1 paxosctl member demote -t 60s 4
	on 1 paxosctl member remove -t 60s 4
	await_growth 3
	end_load
	until_true votes 3 '1 2 3'
	same_logs 1 2 3
	acknowledged "$work/acks" 1 2 3
	[ "$(state 1 needed)" = 2 ]
	# Who is no member proposes nothing, and disturbs nobody.
	until_true is 4 wait member
	ballot=$(state 1 ballot)
	refused 1 'not chosen: this host was removed from the group' \
		on 4 paxosctl propose 'from outside'
	until_true leads 1
	is 1 ballot "$ballot"
}

the_leader_removes_itself() {
	until_true is 1 up 3
	on 1 paxosctl member remove 1
	until_true is 1 wait member
	until_true is 2 leader null
	lead 2
	until_true votes 3 '2 3'
	on 3 paxosctl propose 'without the first'
	same_logs 2 3
	refused 1 'this host was removed' on 1 paxosctl campaign --wait -t 1s
}

run_tests \
	three_grow_to_five_under_load \
	five_shrink_to_three_under_load \
	the_leader_removes_itself
