#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Copies of members, with the key and the cluster id of the original, on the same
# switch. Host 1I at 10.77.0.1I is the copy of host I.

. "${BASH_SOURCE[0]%/*}/lib.sh"
# shellcheck source-path=SCRIPTDIR source=hosts.bash
. "$here/hosts.bash"

# copy I: of a host whose agent is down. Only its own address is new in its file.
copy() {
	local new=1$1
	if [ ! -e "/run/netns/paxos-$new" ]; then
		ip netns add "paxos-$new"
		undo drop_hosts "$new"
		ip -n paxos-net link add "port$new" up master br0 type veth \
			peer name eth0 netns "paxos-$new"
		printf '%s\n' 'link set lo up' 'link set eth0 up' \
			"address add 10.77.0.$new/24 dev eth0" |
			ip -n "paxos-$new" -batch -
	fi
	rm -rf "$work/state-$new"
	cp -a "$PAXOS_RUN/state-$1" "$work/state-$new"
	sed -e "s|^StateDirectory = .*|StateDirectory = $work/state-$new|" \
		-e "s/10.77.0.$1:/10.77.0.$new:/" \
		"$PAXOS_RUN/$1.conf" >"$work/$new.conf"
}
start_copy() { spawn "$1" paxosd "$work/$1.conf" 2>"$work/$1.log"; }
stop_copies() {
	local i
	stop_spawned
	for i; do
		on "$i" paxosctl group del 1
	done
}

the_original_works() {
	local i
	for i in 1 2 3; do
		until_true on "$i" paxosctl propose production
		until_true is "$i" wait none
		kill -0 "$(agent_pid "$i")"
	done
	same_logs 1 2 3
	not grep TEST "$work/log-1"
}

# Not even while members of the copy are down, and those in its log would answer.
a_copy_with_its_own_addresses_never_contacts_the_original() {
	local i
	need nft
	# The feature level puts the addresses into the log.
	cluster up 3 --set AutoReplace=
	the_original_works
	until_true is_idle 1
	cluster kill 1 2 3
	for i in 1 2 3; do
		copy "$i"
		sed -i 's/10\.77\.0\.\(.\):/10.77.0.1\1:/' "$work/1$i.conf"
		tally "1$i" output 'ip daddr 10.77.0.0/30'
	done
	cluster start 1 2 3
	start_copy 11
	start_copy 13
	until_true on 11 paxosctl propose TEST
	on 13 burst -n 100 -t 60000 -r 60000 TEST >"$work/acks"
	until_true is_idle 11
	until_true is_idle 13
	stop_copies 11 13
	tallied 11 -eq 0
	tallied 13 -eq 0
	the_original_works
}

# This one has written more than member 3, and has been started more often.
a_second_instance_neither_displaces_nor_mutes_a_member() {
	local i
	sed -i 's/10\.77\.0\.1\([12]\):/10.77.0.\1:/' "$work/13.conf"
	start_copy 13
	for i in 1 2; do
		until_true grep 'second host at 10.77.0.13:7401 claims to be member 3' \
			"$PAXOS_RUN/$i.log"
		drops "$i" | grep '^elsewhere [1-9]'
		at "$i" 10.77.0.3:7400
		until_true hears_agent "$i" 3
	done
	is 13 wait witness
	until_true refused 1 'a second host at 10.77.0.13' on 1 paxosctl status --check
	# Member 1 can tell that it has run with a copy of member 1.
	cluster kill 2 3
	sleep 5
	at 1 10.77.0.3:7400
	stop_copies 13
	# Nothing that it said was kept, either.
	cluster start 2 3
	the_original_works
	until_true on 1 paxosctl status --check
}

a_copy_gets_its_own_key_and_cluster_id() {
	local file=$work/11.conf
	on 11 paxosctl recover --yes --copy -c "$file"
	not grep -F -e "$(config_of 1 Cluster)" -e "$(config_of 1 Key)" "$file"
	start_copy 11
	until_true on 11 paxosctl propose 'TEST alone'
	is 11 voters 1
	stop_copies 11
	tallied 11 -eq 0
	rolling_reboot 1 2 3
}

# Only the agent was stopped on the old machine, so its kernel still answers.
a_member_moves_to_a_new_machine_while_the_old_one_is_up() {
	drop_hosts 11 12 13
	# An election would leave the copy behind the original.
	fresh_cluster 3 --set Election=no --set AutoReplace=
	lead 1
	on 1 paxosctl propose before
	until_true is_idle 3
	cluster kill --agent 3
	copy 3
	start_copy 13
	until_true is 13 state running
	# Member 2 must not choose another host than member 1, even without a link.
	cluster cut 2 3
	sleep 7		# three questions of the witnesses
	is 13 state running
	at 1 10.77.0.3:7400
	at 2 10.77.0.3:7400
	cluster heal
	on 3 paxosctl group del 1
	until_true at 1 10.77.0.13:7400
	until_true is 13 wait none
	until_true hears_agent 1 3
	until_true on 1 paxosctl member move 3 10.77.0.13:7400
	until_true is 13 epoch 3
	cluster kill 2
	until_true on 1 paxosctl propose 'with its vote'
	stop_copies 13
}

# The old machine starts with its outdated disk and epoch while the new one is down.
an_outdated_instance_does_not_keep_the_member_out() {
	refused 3 'went back in time' \
		on 3 timeout "$PATIENCE" paxosd "$PAXOS_RUN/3.conf"
	at 1 10.77.0.3:7400
	start_copy 13
	until_true on 1 paxosctl propose 'with its vote again'
	at 1 10.77.0.13:7400
	until_true hears_agent 1 3
}

# Member 1 hears the original and member 2 the copy, so two quorums need not overlap.
two_hosts_that_both_take_part_as_one_member_are_stopped() {
	drop_hosts 13
	fresh_cluster 3 --set Election=no
	cluster kill 2 3
	copy 3
	sed -i 's/10.77.0.3:/10.77.0.13:/' "$PAXOS_RUN/2.conf"
	cluster start 3
	start_copy 13
	until_true is 13 state running
	cluster start 2
	until_true grep 'another host takes part as member 3' "$work/13.log"
	until_true grep 'another host takes part as member 3' "$PAXOS_RUN/3.log"
	lead 1
	until_true on 2 paxosctl propose 'without either'
}

run_tests \
	a_copy_with_its_own_addresses_never_contacts_the_original \
	a_second_instance_neither_displaces_nor_mutes_a_member \
	a_copy_gets_its_own_key_and_cluster_id \
	a_member_moves_to_a_new_machine_while_the_old_one_is_up \
	an_outdated_instance_does_not_keep_the_member_out \
	two_hosts_that_both_take_part_as_one_member_are_stopped
