#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Hosts are reinstalled in a cluster that has grown from one host, whose file lists no other.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "$here/installed.bash"
. "$here/hosts.bash"

state_of() { echo "$PAXOS_RUN/lib-$1/1"; }
start() { shell "$1" 'systemctl start paxosd@one'; }
all_vote() { is 1 voters 3 && is 2 voters 3 && is 3 voters 3 && is_fine 1; }
# heard_of ID I: the record number that the file of host I has for that member.
heard_of() { od -An -tu8 -j$((16 + 8 * $1)) -N8 "$(state_of "$2")/heard"; }
# be_machine I DIGIT: the firmware's id.
be_machine() {
	shell "$1" "mount -t tmpfs none /sys/class; mkdir -p /sys/class/dmi/id
		printf '%036d\n' $2 >/sys/class/dmi/id/product_uuid"
}
lose_state() {
	power_off "$1"
	rm -r "$(state_of "$1")"
}
reinstall() {
	lose_state "$1"
	shell "$1" "paxosd setup $CONF"
	start "$1"
	until_true all_vote
}
# block PORTS: host 1 receives nothing on these UDP ports.
block() {
	on 1 nft "flush ruleset; add table ip t; add chain ip t i { type filter hook input priority 0; };
		add rule ip t i udp dport { $1 } drop"
}
unblock() { on 1 nft flush ruleset; }
first_refuses() {
	refused 3 'second history.*paxosctl rejoin' shell 1 "timeout $PATIENCE paxosd $CONF"
}

a_cluster_grows_from_one_host() {
	local i
	need_module paxos_kv
	install_hosts 3
	be_machine 1 1
	new_cluster 1
	for i in 2 3; do
		set_up_new "$i" $((i - 1))
		start "$i"
	done
	until_true all_vote
	until_true on 1 paxosctl kv put key old
	# A disk that catches up takes fewer records for these.
	on 1 paxosctl bench put -n 300 -p 1
}

after_two_reinstalls_a_reboot_of_the_third_stops_nobody() {
	local i
	reinstall 3
	reinstall 2
	shell 1 'systemctl stop paxosd@one'
	for i in 2 3; do
		logged test "$(heard_of "$i" 1)" -le "$(state "$i" durable)"
	done
	power_off 1
	start 1
	until_true all_vote
	not grep 'went back in time' "$PAXOS_RUN"/[123].log
}

an_older_copy_of_a_reinstalled_disk_is_still_noticed() {
	power_off 3
	cp -a "$(state_of 3)" "$work/older"
	start 3
	until_true all_vote
	on 3 paxosctl bench put -n 20 -p 1
	until_true is_idle 3
	shell 1 'systemctl stop paxosd@one'
	power_off 1 2 3
	mv "$(state_of 3)" "$work/newer"
	mv "$work/older" "$(state_of 3)"
	start 1
	sed -i /^AutoReplace/d "$(conf_of 3)"
	refused 3 'went back in time' shell 3 "paxosd $CONF"
	lose_state 3
	mv "$work/newer" "$(state_of 3)"
	start 2
	start 3
	until_true all_vote
}

# At its new address nobody calls it, so only its log can name the others.
the_first_host_moves_to_another_machine() {
	until_true [ -e "$(state_of 1)/machine" ]
	power_off 1
	be_machine 1 9
	renumber 1 10.77.0.9/24
	sed -i 's/10\.77\.0\.1:/10.77.0.9:/' "$(conf_of 1)"
	start 1
	until_true all_vote
	agent_log 1 | grep 'this host is generation'
}

a_second_history_does_not_start_while_either_port_is_reachable() {
	local port
	need nft
	lose_state 1
	block 7400,7401
	shell 1 "paxosd setup --alone $CONF"
	start 1
	power_off 1
	cp -a "$(state_of 1)" "$work/second"
	for port in 7400 7401; do
		lose_state 1
		cp -a "$work/second" "$(state_of 1)"
		block $port
		first_refuses
		is 1 state restoring
	done
}

if_it_started_while_cut_off_it_stops_when_it_is_reached() {
	need nft
	lose_state 1
	block 7400,7401
	shell 1 "paxosd setup --alone $CONF"
	start 1
	until_true on 1 paxosctl kv put key ghost
	unblock
	HOST=1 until_true not unit_runs
	agent_log 1 | grep 'second history'
	not is_fine 1
	not on 1 paxosctl kv get -t 1s key
	not on 1 paxosctl kv put -t 1s key later
	on 1 paxosctl snapshot save --rescue "$work/rescued"
	grep -qa ghost "$work/rescued"
}

it_remembers_that_after_a_reboot() {
	need nft
	block 7400,7401
	power_off 1
	first_refuses
	unblock
}

it_joins_again_with_its_unchanged_file() {
	rm -r "$(state_of 1)"
	shell 1 "paxosd setup $CONF"
	start 1
	until_true all_vote
	until_true holds 1 key old
	rolling_reboot 1 2 3
}

it_joins_again_although_the_others_have_moved() {
	need nft
	printf '\n[Member]\nId = %s\nAddress = %s\n' 2 10.77.0.22 3 10.77.0.33 >>"$(conf_of 1)"
	lose_state 1
	shell 1 "paxosd setup $CONF"
	# Its agent hears the others' heartbeats, but its kernel learns nothing.
	block 7400
	start 1
	power_off 1
	# Roaming would not find a member that an early epoch of the log lacks.
	block 7400,7401
	tally 1 output 'ip daddr { 10.77.0.2, 10.77.0.3 } udp dport { 7400, 7401 }'
	start 1
	until_true tallied 1 -gt 0
	unblock
	until_true all_vote
	rolling_reboot 1
}

# Host 2 looks for the silent member 1 where its file says.
the_former_address_of_a_member_is_free_for_another() {
	power_off 1 2
	start 2
	until_true decides 2
	at 2 10.77.0.1:7400
	until_true on 2 paxosctl member add 4 10.77.0.1:7400
	on 2 paxosctl member remove 4
	refused 1 'member 1 exists, with another address' on 2 paxosctl member add 1 10.77.0.1:7400
}

# Nobody runs the new member, so only its promotion fails.
a_member_is_replaced_at_an_address_that_the_file_lacks() {
	at 2 10.77.0.1:7400
	not on 2 paxosctl member replace --wait 1s 1 6 10.77.0.9:7400
	on 2 paxosctl member list | grep -E '^ *6 +10.77.0.9:'
}

run_tests \
	a_cluster_grows_from_one_host \
	after_two_reinstalls_a_reboot_of_the_third_stops_nobody \
	an_older_copy_of_a_reinstalled_disk_is_still_noticed \
	the_first_host_moves_to_another_machine \
	a_second_history_does_not_start_while_either_port_is_reachable \
	if_it_started_while_cut_off_it_stops_when_it_is_reached \
	it_remembers_that_after_a_reboot \
	it_joins_again_with_its_unchanged_file \
	it_joins_again_although_the_others_have_moved \
	the_former_address_of_a_member_is_free_for_another \
	a_member_is_replaced_at_an_address_that_the_file_lacks
