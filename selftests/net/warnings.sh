#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Warnings about a real file system, and what a user who is not root sees of them.
# ../system/scenario/warnings.c has the other kinds, and their remedies.

. "${BASH_SOURCE[0]%/*}/lib.sh"

STATE=$PAXOS_RUN/state-1

ctl() { quietly_on 1 paxosctl "$@"; }
nobody() {
	quietly_on 1 setpriv --reuid 65534 --regid 65534 --clear-groups \
		--inh-caps=-all --no-new-privs paxosctl "$@"
}
metric() { grep -Fx "paxos_$1{group=\"1\"${3-}} $2" "$work/1.prom"; }
logged_once() { [ "$(grep -Ec "$1" "$PAXOS_RUN/1.log")" = 1 ]; }

# warns KIND PATTERN
warns() {
	until_true refused 1 "^group 1: $2" nobody status --check
	until_true refused 0 "^  warning: $2" nobody status
	refused 0 "^  warning: $2" ctl health -t 60s
	refused 1 "\"kind\":\"$1\",\"critical\":false" nobody -j status --check
	until_true metric warning 1 ",kind=\"$1\""
	until_true logged_once "warning: $2"
}

# is_over PATTERN
is_over() {
	until_true nobody status --check
	until_true logged_once "$1 is no longer short"
}

measuring_does_not_open_the_store() {
	need setpriv
	cluster up 1 --set LogSpace=16M --set Memory=8M \
		--set "Metrics=$work/1.prom"
	cluster kill 1
	mv "$STATE" "$work/state"
	mkdir "$STATE"
	mount -t tmpfs -o size=40M,mode=700 small "$STATE"
	cp -a "$work/state/." "$STATE"
	cluster start 1
	until_true nobody status --check
	until_true metric disk_limit_bytes $((40 << 20))
	refused 0 '"consumers":\[\]' ctl -j status
}

the_disk_warns() {
	local used
	used=$(df -k "$STATE" | awk 'NR == 2 { print $3 }')
	head -c $((33 * 1024 - used))K /dev/zero >"$STATE/ballast"
	warns disk_space "the log's disk is [89]. % full .* of 40.0 MiB.*LogSpace"
	rm "$STATE/ballast"
	is_over "the log's disk"
}

the_store_warns() {
	need_module paxos_kv
	ctl kv limit -t 60s 1M
	on 1 kv_burst key 29 30000 1 29
	warns store_space 'the store is 8. % full .*paxosctl kv limit'
	metric store_limit_bytes $((1 << 20))
}

a_stopped_agent_is_not_fine_and_does_not_hang_the_status() {
	local code=0
	until_true is_idle 1
	kill -STOP "$(agent_pid 1)"
	refused 0 'warnings: unknown' nobody status &&
		refused 1 'the agent does not answer|the disk' nobody status --check ||
		code=$?
	kill -CONT "$(agent_pid 1)"
	return "$code"
}

undo "umount -l $STATE 2>/dev/null"
run_tests \
	measuring_does_not_open_the_store \
	the_disk_warns \
	a_stopped_agent_is_not_fine_and_does_not_hang_the_status \
	the_store_warns
