#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# What an agent says goes to a file whose file system takes nothing any more. It
# beats on, and says it all later.
#
# Standard error of host 3's agent is on an ext4 of its own, on a loop.

. "${BASH_SOURCE[0]%/*}/lib.sh"

# suspects I ID: the agent of host I does suspect that of member ID.
suspects() {
	on "$1" paxosctl status | grep "^ *$2 .* silent " >&2
}

three_hosts_form_a_group() {
	local loop
	need losetup mke2fs fsfreeze
	need_module loop
	need_module ext4
	truncate -s 20M "$work/disk"
	loop=$(losetup --find --show "$work/disk")
	undo "losetup -d $loop"
	mke2fs -q -t ext4 -m 0 "$loop"
	mkdir "$work/said"
	mount "$loop" "$work/said"
	undo "umount -l $work/said"
	cluster up 3
	cluster kill --agent 3
	rm "$PAXOS_RUN/3.log"
	ln -s "$work/said/log" "$PAXOS_RUN/3.log"
	cluster start 3
	lead 1
	until_true is 3 leader 1
}

it_has_something_to_say_and_beats_on() {
	logged fsfreeze -f "$work/said"
	undo "fsfreeze -u $work/said 2>/dev/null"
	cluster kill --agent 2
	until_true suspects 3 2
	cluster start 2
	until_true not suspects 3 2
	cluster kill --agent 2
	until_true suspects 3 2
	cluster start 2
	until_true not suspects 3 2
	# A busy machine may make it late for once; it would be silent for good.
	until_true not suspects 1 3
	not grep 'member 2: its agent is suspected' "$PAXOS_RUN/3.log"
}

once_the_disk_takes_it_all_is_there() {
	logged fsfreeze -u "$work/said"
	until_true grep 'member 2: its agent is heard again' \
		"$PAXOS_RUN/3.log"
	[ "$(grep -c 'member 2: its agent is suspected' \
		"$PAXOS_RUN/3.log")" -ge 2 ]
}

run_tests \
	three_hosts_form_a_group \
	it_has_something_to_say_and_beats_on \
	once_the_disk_takes_it_all_is_there
