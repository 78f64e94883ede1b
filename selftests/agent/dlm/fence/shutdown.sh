#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# paxosctl before-shutdown, as paxosd@.service calls it. Host 1 is armed; hosts 2 and 3 run
# only paxosd. If both leave too early, host 1 ends the machine.

# shellcheck source-path=SCRIPTDIR source=hosts.bash
. "${BASH_SOURCE[0]%/*}/hosts.bash"

# may_go I [SECONDS]
may_go() { on "$1" paxosctl before-shutdown -c "$PAXOS_RUN/$1.conf" --timeout "${2-60}"; }
goes_at_once() { may_go "$1" 1ms; }
is_needed() { refused 1 'gave up after 1 s: host 1 ' may_go "$1" 1; }
is_spare() { on "$1" paxosctl status --can-stop self >&2; }
shut_down() {
	may_go "$1" 2>"$work/said-$1" || echo "$1" >>"$work/failed"
	kill "$(<"$PAXOS_RUN/$1.pid")"
	echo "$1" >>"$work/gone"
}
# life_of I OBSERVER: the incarnation of member I that this host knows.
life_of() {
	[[ $(quietly_on "$2" paxosctl -j member list) =~ \"member\":$1,[^}]*\"incarnation\":([0-9]+) ]] &&
		echo "${BASH_REMATCH[1]}"
}
# Until then, the marker of its last life holds for that host.
is_known_to() {
	local life
	life=$(life_of "$1" "$1") && [ "$life" = "$(life_of "$1" "$2")" ]
}
restart_hosts() {
	cluster kill "$@"
	cluster start "$@"
	until_true is_known_to 3 2
	until_true is_known_to 2 3
	until_true is_spare 3
	until_true is_spare 2
}

a_group_without_a_store_does_not_get_one() {
	hosts 3
	goes_at_once 2
	goes_at_once 3
	[[ $(on 2 paxosctl -j status) != *'"kv"'* ]]
	refused 1 'exclude each other' on 2 paxosctl before-shutdown -g 1 -c "$PAXOS_RUN/2.conf"
	refused 1 "'soon'" may_go 2 soon
}

a_spare_voter_goes_at_once_although_the_store_is_full() {
	program 0
	fence 1 "command=$work/program"
	arm 1
	until_true on 1 paxosctl kv limit 100
	refused 1 'no space' on 1 paxosctl kv put some more
	sleep 3		# the other agents open the store
	until_true is_spare 3
	goes_at_once 3
	until_true on 1 paxosctl kv limit 64M
}

the_next_one_waits_for_a_bounded_time() {
	is_spare 2
	is_needed 2
	goes_at_once 1
}

a_host_that_has_come_back_counts_again() {
	restart_hosts 3
	goes_at_once 2
	on 1 paxosctl kv get dlm/stop/3 >&2
	on 1 paxosctl kv del --reserved dlm/stop/2 >&2
}

# With the delay, both read the markers before either has put its own.
of_two_voters_that_shut_down_together_one_waits() {
	until_true hands_to 2
	cluster netem all delay 40ms
	shut_down 2 &
	shut_down 3 &
	until_true [ -s "$work/gone" ]
	sleep 2
	blip 2 1
	sleep $((TTL / 1000))
	[ "$(wc -l <"$work/gone")" = 1 ]
	grep 'waiting up to 60 s for host 1 (' "$work/said-$((5 - $(<"$work/gone")))" >&2
	until_true answers ok 1 disarm
	wait
	[ ! -e "$work/failed" ]
}

a_dead_host_is_awaited_only_until_its_lease_ends() {
	cluster heal
	restart_hosts 2 3
	arm 1
	power_off 1
	cluster kill 1
	until_true not is_spare 2
	refused 0 'waiting .* host 1 ' may_go 2
}

# The first call begins before the loss is noticed.
a_host_without_a_quorum_does_not_wait() {
	cluster start 1
	until_true is_spare 2
	until_true on 1 paxosctl kv put some thing
	dead 1 60000 'watchdog=0 program=0 disks=0'
	on 2 paxosctl kv get "dlm/fence/$lease" >&2
	cluster kill --agent 1 3
	refused 2 'no quorum' may_go 2
	refused 2 'no quorum: not waiting for host 1 ' goes_at_once 2
}

run_tests a_group_without_a_store_does_not_get_one \
	a_spare_voter_goes_at_once_although_the_store_is_full \
	the_next_one_waits_for_a_bounded_time \
	a_host_that_has_come_back_counts_again \
	of_two_voters_that_shut_down_together_one_waits \
	a_dead_host_is_awaited_only_until_its_lease_ends \
	a_host_without_a_quorum_does_not_wait
