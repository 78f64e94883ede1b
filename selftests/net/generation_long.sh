#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A group of three under load, in which 200 hosts (PAXOS_REINSTALLS) lose their state in turn.
# Each returns under its id. The rules are in selftests/system/scenario/generation.c.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "$here/installed.bash"
. "$here/faults.bash"

# shellcheck disable=SC2034	# of faults.bash
recorder=kv_recorder also='push pop share'

# begin I: start the agent of a host of scripts/cluster, which may not get far.
begin() {
	"$enter" "--net=/run/netns/paxos-$1" paxosd "$PAXOS_RUN/$1.conf" \
		>>"$PAXOS_RUN/$1.log" 2>&1 </dev/null &
	echo $! >"$PAXOS_RUN/$1.pid"
	disown
}
# all_vote I
all_vote() {
	local json
	read_status "$1" && [[ $json == *'"voters":3,'* && $json == *'"wait":"none"'* ]]
}

three_hosts_have_a_small_log() {
	need_module paxos_kv
	cluster up 3 --set LogSpace=16M --set Memory=8M
	until_true on 1 paxosctl kv put key old
}

# Under emulation, starting processes is most of what a reinstall costs. So this starts few.
reinstall_quickly() {
	local pid i
	read -r pid <"$PAXOS_RUN/$1.pid"
	kill -KILL "$pid"
	until_true [ ! -e "/proc/$pid" ]
	on "$1" paxosctl group del 1
	rm -r "$PAXOS_RUN/state-$1"
	# Until then, it counts as up.
	nap 1100
	on "$1" paxosd setup "$PAXOS_RUN/$1.conf"
	begin "$1"
	nap 400
	# The next one to go may be the only other that knows of the promotion.
	for i in "$1" $(($1 % 3 + 1)) $((($1 + 1) % 3 + 1)); do
		until_true all_vote "$i"
	done
}

the_history_of_many_reinstalls_is_linearizable() {
	local n count
	count=${PAXOS_REINSTALLS:-200}
	record -w 200
	for ((n = 1; n <= count; n++)); do
		reinstall_quickly $((RANDOM % 3 + 1))
		[ $((n % 10)) -ne 0 ] ||
			say "$n reinstalls, $SECONDS s, slot $(state 1 commit)" 2>&3
	done
	sleep 3
	recorded
	it_is_linearizable "$count"
	until_true holds 1 key old
	[ "$(state 1 epoch)" -gt $((2 * count)) ]
	say "$(wc -l <"$work/history") operations, $SECONDS s" 2>&3
}

exec 3>&1	# for progress
run_tests \
	three_hosts_have_a_small_log \
	the_history_of_many_reinstalls_is_linearizable
