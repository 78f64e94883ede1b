#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A disk that went back in time has lost votes, and its member does not vote again.
# The others know how far it was. Without AutoReplace, it then waits for a person.

. "${BASH_SOURCE[0]%/*}/lib.sh"

state_of() { echo "$PAXOS_RUN/state-$1"; }

# keep I...: copy their state directories, as a backup does.
keep() {
	local i
	for i; do
		rm -rf "$work/copy-$i"
		cp -a "$(state_of "$i")" "$work/copy-$i"
	done
}
# put_back I...: of hosts that are down.
put_back() {
	local i
	for i; do
		rm -rf "$(state_of "$i")"
		cp -a "$work/copy-$i" "$(state_of "$i")"
	done
}

# start_mute I: it starts, and ends when it hears what it lacks.
start_mute() {
	ip -n paxos-net link set "port$1" up
	spawn "$1" paxosd "$PAXOS_RUN/$1.conf" 2>"$work/mute"
	until_true grep -q 'went back in time' "$work/mute"
	cat "$work/mute" >&2
	grep -q 'or run paxosctl rejoin -c' "$work/mute"
	wait "$!" || [ $? -eq 3 ]
}

says() { quietly_on "$1" paxosctl status | grep -q "$2"; }

# Only a member that knew of the lost records reports them, and a follower hears of
# another follower's with the next heartbeat.
all_hear_of_disk_3() {
	local i lsn
	lsn=$(state 3 lsn)
	for i in 1 2; do
		until_true knows_of_disk_3 "$i" "$lsn"
	done
}
knows_of_disk_3() {
	local json
	json=$(status "$1") && [ "$(field durable "${json#*\{\"member\":3,}")" -ge "$2" ]
}

an_older_copy_of_a_disk_is_noticed_everywhere() {
	local i
	# An election would add votes that the copies of the disks lack.
	cluster up 3 --set Election=no --set AutoReplace=
	lead 1
	on 1 burst -n 20 before >"$work/acks-1"
	cluster kill 3
	keep 3
	cluster start 3
	on 1 burst -n 20 after >"$work/acks-2"
	same_logs 1 2 3
	all_hear_of_disk_3
	cluster kill 3
	put_back 3
	start_mute 3
	is 3 wait forgot
	says 3 'waits: the disk of this member went back in time'
	for i in 1 2; do
		until_true says "$i" 'the disk of member 3 went back in time'
		refused 1 'member 3 has lost votes' \
			on "$i" paxosctl status --check
		until_true log_says "$i" 'disk of member 3 went back in time'
	done
	cat "$work"/acks-? >"$work/acks"
	all_chosen "$work/acks" 40
}
log_says() { agent_log "$1" | grep -q "$2"; }

# Nor does its agent help, however often it starts.
it_stays_mute() {
	start_mute 3
	on 2 paxosctl propose 'without it'
	cluster kill 2
	refused 2 'no quorum' on 1 paxosctl propose -t 1s 'nobody helps'
	cluster start 2
}

the_newer_files_mend_it() {
	cluster kill 2
	keep 2
	on 1 paxosctl log -g 1 >"$work/log"
	cluster start 2
	until_true on 1 paxosctl propose 'more'
	cluster kill 2
	mv "$(state_of 2)" "$work/newer"
	put_back 2
	start_mute 2
	rm -rf "$(state_of 2)"
	mv "$work/newer" "$(state_of 2)"
	refused 3 'paxosctl group del 1' on 2 paxosd "$PAXOS_RUN/2.conf"
	on 2 paxosctl group del 1
	cluster start 2
	until_true on 1 paxosctl propose 'with the newer files'
	until_true not says 1 'member 2 went back'
}

it_is_replaced_as_the_message_says() {
	cluster grow
	lead 1
	cluster start 4
	on 1 paxosctl member replace 3 4 10.77.0.4:7400
	not says 1 'went back in time'
	same_logs 1 2 4
	rolling_reboot 1 2 4
}

a_member_that_starts_alone_waits_for_a_quorum() {
	cluster down
	cluster up 3 --set Election=no --set AutoReplace=
	lead 1
	on 1 paxosctl propose 'x'
	cluster kill 1 2 3
	cluster start 2
	is 2 wait witness
	refused 2 'is waiting for the others' on 2 paxosctl status
	cluster start 3
	lead 2
	on 2 paxosctl propose 'two are enough'
	cluster start 1
	same_logs 1 2 3
}

all_members_restored_to_the_same_moment_go_on() {
	local i
	sleep 2		# their agents note what the others have
	cluster kill 1 2 3
	keep 1 2 3
	cluster start 1 2 3
	lead 1
	on 1 burst -n 20 lost >"$work/acks"
	cluster kill 1 2 3
	put_back 1 2 3
	# What hosts wanted to send to those that had gone before them waits for
	# their addresses, for some seconds.
	sleep 5
	cluster start 1 2 3
	lead 3
	on 3 paxosctl propose 'from the backup'
	same_logs 1 2 3
	for i in 1 2 3; do
		is "$i" wait none
	done
}

# Its knowledge of the others outlives a host that restarts.
what_was_heard_is_on_the_disk() {
	cluster kill 3
	keep 3
	cluster start 3
	lead 1
	until_true is 3 wait none
	on 3 burst -n 20 more >"$work/acks"
	all_chosen "$work/acks" 20
	same_logs 1 2 3
	sleep 2
	cluster kill 1 2 3
	put_back 3
	cluster start 1
	start_mute 3
	cluster start 2
}

# It learns while nobody can tell it, and then its host restarts.
learning_does_not_make_up_for_votes() {
	cluster down
	cluster up 3 --set Election=no --set AutoReplace=
	lead 1
	on 1 paxosctl propose 'before'
	cluster kill 3
	keep 3
	cluster start 3
	on 1 burst -n 20 after >"$work/acks"
	same_logs 1 2 3
	all_hear_of_disk_3
	cluster kill 3
	put_back 3
	# The type of a message is byte 9; these are Witness and its answer.
	on 3 nft -f - <<-END
		table inet deaf {
			chain in {
				type filter hook input priority 0;
				udp dport 7400 @th,136,8 { 18, 19 } drop
			}
		}
	END
	cluster start 3
	on 1 burst -n 20 again >>"$work/acks"
	same_logs 1 2 3
	is 3 wait witness
	cluster kill 3
	on 3 nft delete table inet deaf
	start_mute 3
	all_chosen "$work/acks" 40
}

# The copy runs beside the original, with its address.
a_clone_beside_the_original_is_noticed() {
	cluster down
	cluster up 3 --set Election=no --set AutoReplace=
	lead 1
	on 1 paxosctl propose 'x'
	cluster kill 3
	sed "s|^StateDirectory = .*|StateDirectory = $work/clone|" \
		"$PAXOS_RUN/3.conf" >"$work/clone.conf"
	cp -a "$(state_of 3)" "$work/clone"
	ip netns add paxos-clone
	undo ip netns del paxos-clone
	ip -n paxos-net link add clone type veth peer name eth0 netns paxos-clone
	ip -n paxos-net link set clone master br0 up
	ip -n paxos-clone link set lo up
	ip -n paxos-clone link set eth0 up
	ip -n paxos-clone address add 10.77.0.3/24 dev eth0
	cluster start 3
	spawn clone paxosd "$work/clone.conf" 2>"$work/clone.log"
	until_true clone_is_noticed
}
# Both have the address: which of them gets the answers to both may change. And if
# the original has written something since, the copy lacks it.
clone_is_noticed() {
	cat "$work/clone.log" "$PAXOS_RUN"/[13].log | grep -Eq \
		'another host with this one.s address|two hosts take part as member 3|disk of member 3 went back'
}

run_tests \
	an_older_copy_of_a_disk_is_noticed_everywhere \
	it_stays_mute \
	the_newer_files_mend_it \
	it_is_replaced_as_the_message_says \
	a_member_that_starts_alone_waits_for_a_quorum \
	all_members_restored_to_the_same_moment_go_on \
	${full:+what_was_heard_is_on_the_disk} \
	learning_does_not_make_up_for_votes \
	${full:+a_clone_beside_the_original_is_noticed}
