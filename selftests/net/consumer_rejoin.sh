#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Consumers go on when their member starts over without a reboot. None has code for that.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "$here/installed.bash"
. "$here/device.bash"

DIVERGES=1
COUNTER=/sys/kernel/paxos_counter

# tickets I COMMAND...: see ../kmod/modules/tickets.c.
tickets() { on "$1" tee /proc/net/paxos_tickets <<<"${*:2}"; }
# shows I 'SELF TAKEN ISSUED VALID'
shows() { [ "$(quietly_on "$1" cat /proc/net/paxos_tickets)" = "$2" ]; }
all_vote() { is "$1" voters 3 && is "$1" wait none && is 1 voters 3; }
sum_is() { [ "$(<"$COUNTER/sum")" = "$1" ]; }
is_trimmed() { [ "$(state "$1" log_first)" -gt "$2" ]; }
# The agent starts over by itself.
lose_state() { shell "$1" "systemctl stop paxosd@one; rm -r $STATE; paxosd setup $CONF"; }
start() { shell "$1" 'systemctl start paxosd@one'; }
rejoin() {
	shell "$1" "systemctl stop paxosd@one; paxosctl rejoin -c $CONF --yes; systemctl start paxosd@one"
}

a_proposer_gets_its_result() {
	local i
	need_module paxos_tickets
	install_hosts 3
	# The sample has one instance in a kernel, so the other hosts must do without it.
	new_cluster 3 '/^\(AutoReplace\|LogSpace\|Memory\|SnapshotAfter\) /d
		/^Self/a LogSpace = 16M\nMemory = 1M\nSnapshotAfter = 4M\nRetiredSubsystems = counter'
	lead 1
	for i in 1 2 3; do
		tickets "$i" open
		until_true decides "$i"
		tickets "$i" take
		shows "$i" "$i $i $i $i"
	done
}

an_apply_without_memory_waits_and_all_expire_the_same() {
	tickets 2 starve 5
	tickets 2 take
	tickets 1 expire 2
	shows 1 '1 1 4 2'
	shows 2 '2 4 4 2'
	shows 3 '3 3 4 2'
}

consumers_go_on_after_their_host_has_lost_its_state() {
	need_module paxos_sample
	consume 5
	at 2 5 open 1 1 5000
	tell 5 add 7 30000
	lose_state 2 5>&-
	tickets 1 take
	start 2 5>&-
	until_true all_vote 2
	agent_log 2 | grep 'this host is generation' >&2
	until_true shows 2 '2 4 5 3'
	tickets 2 take
	shows 2 '2 6 6 4'
	# This one has no snapshots, and must not apply a value twice.
	tell 5 add 1 30000
	tell 5 read 30000
	says 5 sum 8
	says 5 stopped 0
	says 5 quorum 1
	shell 2 'paxosctl snapshot save /var/backups/first; paxosctl snapshot show /var/backups/first' |
		grep '^  tickets ' >&2
}

a_state_from_a_wrong_log_is_replaced_or_stopped() {
	consume 5
	at 3 5 open 1 1 5000
	until_true is_even 1 2 3
	logged modprobe paxos_corrupt member=3
	# Not from host 3: a proposal of its own that comes back changed may stop it as reverted.
	on 1 paxosctl propose 'whose bit flips'
	until_true is 3 halted true
	rmmod paxos_corrupt
	tickets 1 take
	rejoin 3 5>&-
	until_true says 5 stopped -74
	until_true shows 3 '3 3 7 5'
	agent_log 3 | grep 'tickets lacks .* loading the snapshot' >&2
	until_true all_vote 3
}

a_consumer_follows_a_log_that_was_trimmed_meanwhile() {
	local commit
	commit=$(state 2 commit)
	lose_state 2
	tickets 1 take
	on 1 burst -n 560 -o 8 -l 32000 -t 60000 -r 60000 other >"$work/acks"
	until_true is_trimmed 1 $((commit + 10))
	until_true is_trimmed 3 $((commit + 10))
	start 2
	until_true shows 2 '2 6 8 6'
	until_true all_vote 2
}

the_sample_keeps_its_sum_and_what_it_has_deferred() {
	on 2 modprobe paxos_counter first=0
	echo 3 >"$COUNTER/add"
	shell 2 'systemctl stop paxosd@one'
	echo 4 >"$COUNTER/defer"
	rejoin 2
	until_true sum_is 7
}

a_deleted_group_stops_it_and_the_status_says_what_helps() {
	reboot_host 2
	refused 1 'transport endpoint shutdown' cat "$COUNTER/sum"
	until_true refused '[012]' 'reload its module \(rmmod paxos_tickets && modprobe' \
		quietly_on 2 paxosctl status
}

run_tests \
	a_proposer_gets_its_result \
	an_apply_without_memory_waits_and_all_expire_the_same \
	consumers_go_on_after_their_host_has_lost_its_state \
	a_state_from_a_wrong_log_is_replaced_or_stopped \
	${full:+a_consumer_follows_a_log_that_was_trimmed_meanwhile} \
	the_sample_keeps_its_sum_and_what_it_has_deferred \
	a_deleted_group_stops_it_and_the_status_says_what_helps
