#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A configuration that was mended holds once the agent has started again, also in
# a kernel that has the group from before.

. "${BASH_SOURCE[0]%/*}/lib.sh"

# start_with SED: the agent of host 3 anew, with its file changed so.
start_with() {
	cluster kill --agent 3
	logged sed -i "$1" "$PAXOS_RUN/3.conf"
	cluster start 3
}

a_wrong_key_is_mended_by_a_restart() {
	local key
	# Host 1 stays the leader.
	cluster up 3 --set Election=no
	lead 1
	key=$(sed -n 's/^Key = //p' "$PAXOS_RUN/3.conf")
	cluster kill 3
	start_with "s,^Key = .*,Key = $(paxosctl genkey),"
	until_true grep -q 'not authenticated with the key and Cluster of this group' \
		"$PAXOS_RUN/3.log"
	is 3 leader null
	start_with "s,^Key = .*,Key = $key,"
	until_true is 3 leader 1
	on 3 paxosctl propose 'heard again'
}

another_memory_is_given_by_a_restart() {
	is 3 bytes $((64 << 20))
	start_with 's/^Self = 3/&\nMemory = 128M/'
	is 3 bytes $((128 << 20))
	until_true is 3 leader 1
}

# Hosts whose files differ would count other quorums, and those need not meet.
a_file_gives_nobody_a_vote() {
	local file=$PAXOS_RUN/3.conf
	cluster down
	# A feature level would put the members into the log.
	cluster up 3 --no-leader --set Memory=128M
	cluster kill --agent 3
	cp "$file" "$work/right"
	printf '%s\n' '' '[Member]' 'Id = 4' 'Address = 10.77.0.4:7400' >>"$file"
	refused 3 'it has no member 4' on 3 paxosd "$file"
	on 3 paxosctl group del 1
	refused 3 'group 1 began with the voters 1 2 3,' on 3 timeout 30 paxosd "$file"
	cp "$work/right" "$file"
	cluster start 3
	lead 1
	until_true is 3 leader 1
}

what_cannot_be_given_is_refused_in_words() {
	start_with 's/^Memory = .*/&\nWindow = 64/'
	until_true grep 'Window in .* is not in force' "$PAXOS_RUN/3.log"
	cluster kill --agent 3
	# As after an agent of 1.6, which recorded no settings.
	rm /run/paxosd/*-3
	refused 3 'differs from the configuration: Window is 1024 in the kernel and 64 in the file' \
		on 3 paxosd "$PAXOS_RUN/3.conf"
}

run_tests \
	a_wrong_key_is_mended_by_a_restart \
	another_memory_is_given_by_a_restart \
	a_file_gives_nobody_a_vote \
	what_cannot_be_given_is_refused_in_words
