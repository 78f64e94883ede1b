#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# With the default time-outs, losing either network under load costs no election.
# A host that stands still for 200 ms does cost one, so this needs a virtual clock:
#
#	scripts/vm --virtual 0 -- selftests/agent/dlm/fence/links.sh

# shellcheck source-path=SCRIPTDIR source=../../../net/lib.sh
. "${BASH_SOURCE[0]%/*}/../../../net/lib.sh"
# shellcheck source-path=SCRIPTDIR source=../../../net/links.bash
. "${BASH_SOURCE[0]%/*}/../../../net/links.bash"

a_cluster_elects_a_leader() {
	cluster up 3 --links 2
	until_true fine 1 2 3
	sleep 2		# the detectors learn the interval
	state 1 ballot >"$work/ballot"
}

# costs_no_election LINK [--silent]
costs_no_election() {
	local link=$1 i
	until_true shows 1 2 link 1
	for i in 1 2 3; do
		spawn "$i" burst -n 1000000 -o 2 -p 50 -l 2000 "load-$i" >/dev/null
	done
	await_growth 1
	cluster unplug "${@:2}" "$link"
	sleep 2		# the longest wait for an election is over
	until_true complains 1 "$(lost "$link" 2); $(lost "$link" 3)"
	await_growth 2
	stop_spawned
	cluster heal
	sleep 3.5	# traffic returns to link 1
	until_true fine 1 2 3
	for i in 1 2 3; do
		is "$i" ballot "$(<"$work/ballot")"
	done
}

the_first_network_loses_every_packet() { costs_no_election 1 --silent; }
the_first_network_loses_its_carrier() { costs_no_election 1; }
the_second_network_loses_every_packet() { costs_no_election 2 --silent; }

run_tests a_cluster_elects_a_leader \
	the_first_network_loses_every_packet \
	the_first_network_loses_its_carrier \
	the_second_network_loses_every_packet
