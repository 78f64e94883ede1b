#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# What members know of each other's disks outlasts their agents, and counts even if
# it comes late. older_disk.sh has the simple cases.

. "${BASH_SOURCE[0]%/*}/lib.sh"

# A witness that comes late cannot prevent that.
DIVERGES=1

# heard_of_3 I: the lsn of member 3 in the file of host I.
heard_of_3() { od -An -tu8 -j40 -N8 "$PAXOS_RUN/state-$1/heard"; }
has_noted() { [ "$(heard_of_3 "$1")" -ge "$2" ]; }
log_says() { grep -q "$2" "$PAXOS_RUN/$1.log"; }

# decide I COUNT
decide() {
	on "$1" burst -n "$2" -r "${PATIENCE}000" -t "${PATIENCE}000" \
		"v$RANDOM" >"$work/acks"
	all_chosen "$work/acks" "$2"
}

# Member 3 writes on while 2 is away, so it is far beyond the lsn that it
# started with.
a_late_witness_accuses_no_healthy_member() {
	# The tests choose who votes.
	cluster up 3 --set Election=no
	lead 1
	cluster kill 2 3
	cluster start 3
	lead 1
	decide 1 20
	# Everything but Witness and its answer (byte 9) reaches member 2.
	on 2 nft -f - <<-END
		table inet deaf {
			chain in {
				type filter hook input priority 0;
				udp dport 7400 @th,136,8 { 18, 19 } drop
			}
		}
	END
	cluster start 2
	same_logs 1 2 3
	sleep 1
	on 2 nft delete table inet deaf
	until_true is 2 wait none
	decide 3 1
	until_true has_noted 2 "$(state 3 durable)"
	is 3 state running
}

restarting_an_agent_keeps_what_it_has_heard() {
	local lsn
	cluster kill 2 3
	cp -a "$PAXOS_RUN/state-3" "$work/old"
	cluster start 3
	lead 1
	decide 1 10
	lsn=$(state 3 durable)
	until_true has_noted 1 "$lsn"
	cluster kill 3
	cluster kill --agent 1
	cluster start 1
	sleep 1
	has_noted 1 "$lsn"
}

# Agents of version 1.3 erased it.
a_lost_file_is_rebuilt_from_the_kernel() {
	local lsn
	lsn=$(heard_of_3 1)
	((lsn > 0))
	cluster kill --agent 1
	rm "$PAXOS_RUN/state-1/heard"
	cluster start 1
	until_true has_noted 1 "$lsn"
}

# returns_unseen COUNT: member 3 starts from its old disk, and votes so many times
# before it hears member 1, which alone knows better.
returns_unseen() {
	cluster cut 1 2
	cluster cut 1 3
	rm -r "$PAXOS_RUN/state-3"
	mv "$work/old" "$PAXOS_RUN/state-3"
	cluster start 2 3
	lead 2
	decide 2 "$1"
	# Member 3 answers only once before it stops, so its direction heals first.
	tc -n paxos-net filter del dev port3 ingress
	cluster heal
	until_true is 3 wait forgot
	until_true log_says 3 'went back in time.*has voted since'
	until_true log_says 1 'disk of member 3 went back in time'
}

# By then it has written more records than it had lost.
a_late_witness_stops_a_member_with_an_old_disk() {
	returns_unseen 100
}

it_stays_mute_after_a_reboot() {
	until_true not is_agent "$(agent_pid 3)"
	cluster kill 3
	ip -n paxos-net link set port3 up
	refused 3 'went back in time.*has voted since' \
		on 3 timeout "$PATIENCE" paxosd "$PAXOS_RUN/3.conf"
}
is_agent() { [ -e "/proc/$1/exe" ]; }

# The newer files would pass every witness, and lack the votes cast since.
the_same_if_it_has_written_less_than_it_lost() {
	cluster down
	cluster up 3 --set Election=no
	cluster kill 2 3
	cp -a "$PAXOS_RUN/state-3" "$work/old"
	cluster start 3
	lead 1
	decide 1 100
	cluster kill 3
	returns_unseen 1
}

run_tests \
	a_late_witness_accuses_no_healthy_member \
	restarting_an_agent_keeps_what_it_has_heard \
	a_lost_file_is_rebuilt_from_the_kernel \
	a_late_witness_stops_a_member_with_an_old_disk \
	it_stays_mute_after_a_reboot \
	the_same_if_it_has_written_less_than_it_lost
