#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Builds of different age: which one each member has, and the feature level on which
# the group agrees once all of them know it. selftests/cluster/upgrade has old builds.

. "${BASH_SOURCE[0]%/*}/lib.sh"

is_level() { is "$1" level "$2"; }
all_have() { [ "$(status "$1" | grep -o "\"build\":\"$2\"" | wc -l)" -eq 3 ]; }

all_must_be_heard_before_the_group_agrees() {
	stay_at_level_0 3 --set FeatureLevel=1
	on 1 paxosctl propose 'host 3 may return with another build'
	on 1 nlsend reconfigure group=u32:1 timeout=u32:1000 level=u8:7 |
		grep 'agent of member 3 is not heard' >&2
	is_level 1 0
}

then_the_level_rises_whatever_the_file_says() {
	local build i
	cluster start 3
	build=$(paxosctl --version | sed -n 's/^paxosctl //p')
	for i in 1 2 3; do
		until_true all_have "$i" "$build"
		until_true is_level "$i" 7
	done
	not grep BUILD <(quietly_on 1 paxosctl status)
	on 1 paxosctl level | grep -x 'group 1: feature level 7' >&2
	quietly_on 1 paxosctl -j level |
		grep '^{"group":1,"level":7,"all_know":7,"members":\[{"member":1,"build":'
}

it_neither_falls_nor_passes_the_build() {
	on 1 nlsend reconfigure group=u32:1 timeout=u32:1000 level=u8:5 | grep 'cannot go back' >&2
	on 1 nlsend reconfigure group=u32:1 timeout=u32:1000 level=u8:8 | grep 'levels up to 7' >&2
	refused 1 'rises by itself' on 1 paxosctl level 7
	on 1 paxosctl propose 'and goes on'
}

it_outlives_restarts_and_changes_of_the_members() {
	lead 1
	on 1 paxosctl member demote 3
	on 1 paxosctl member promote 3
	cluster kill 1 2 3
	cluster start 1 2 3
	lead 2
	on 2 paxosctl propose x
	same_logs 1 2 3
	is_level 1 7
	is_level 3 7
}

# Its log is complete, but it could not read what comes next.
a_build_that_is_too_old_ends_and_says_so() {
	cluster kill 3
	ip -n paxos-net link set port3 up
	on 3 herald "$PAXOS_RUN/3.conf" 1 8
	until_true too_old 1
	agent_log 1 | grep 'too old for group 1.*feature level 8.*up to 7.*member 3: 9.9' >&2
	not kill -0 "$(agent_pid 1)"
}
too_old() { agent_log "$1" | grep -q 'too old for group' && ! kill -0 "$(agent_pid "$1")"; }

# The log has epochs that do not list the new host, and its link keeps it there for seconds.
a_joining_host_does_not_take_itself_for_an_old_build() {
	cluster down
	cluster up 3 --set Election=no
	until_true on 1 burst -n 100 -l 30000 -r "${PATIENCE}000" history >/dev/null
	cluster grow
	tc -n paxos-net qdisc add dev port4 root netem rate 8mbit limit 10000
	until_true on 1 paxosctl member add 4 10.77.0.4
	cluster start 4
	until_true has_joined_or_given_up 4
	not grep 'too old for group' "$PAXOS_RUN/4.log"
}
has_joined_or_given_up() { too_old "$1" || is_even 1 "$1"; }

run_tests \
	all_must_be_heard_before_the_group_agrees \
	then_the_level_rises_whatever_the_file_says \
	it_neither_falls_nor_passes_the_build \
	it_outlives_restarts_and_changes_of_the_members \
	a_build_that_is_too_old_ends_and_says_so \
	a_joining_host_does_not_take_itself_for_an_old_build
