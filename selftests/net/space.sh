#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# LogSpace is set on all hosts of a group whose logs are larger already: it goes
# on, and they shrink.

. "${BASH_SOURCE[0]%/*}/lib.sh"

LENGTH=30000
FILL=700	# values of LENGTH: more than LogSpace

fill() {
	on 1 burst -n "$1" -o 64 -l "$LENGTH" -t 60000 -r 60000 "$2" \
		>>"$work/acks"
}
bytes() { state "$1" log_bytes; }
fits() { [ "$(bytes "$1")" -le $((16 << 20)) ]; }

three_hosts_have_more_than_16_mib() {
	local i
	cluster up 3 "${BULK[@]}" --set Memory=4M --set LogSpace=
	lead 1
	fill "$FILL" before
	for i in 1 2 3; do
		until_true not fits "$i"
	done
}

with_log_space_they_go_on_and_shrink() {
	local i
	cluster kill --agent 1 2 3
	sed -i 's/^Memory = .*/&\nLogSpace = 16M/' "$PAXOS_RUN"/[123].conf
	cluster start 1 2 3
	lead 1
	on 1 paxosctl propose 'the first in so little space'
	fill 100 after
	for i in 1 2 3; do
		until_true fits "$i"
		until_true is "$i" log_unsaved false
	done
}

so_they_do_after_a_reboot_of_all() {
	local i
	cluster kill 1 2 3
	cluster start 1 2 3
	lead 1
	fill "$FILL" reboot
	until_true is_even 1 2 3
	for i in 1 2 3; do
		until_true fits "$i"
	done
	rolling_reboot 1 2 3
}

run_tests \
	three_hosts_have_more_than_16_mib \
	with_log_space_they_go_on_and_shrink \
	so_they_do_after_a_reboot_of_all
