#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Whatever can run out warns at 80 %, wherever an operator looks, and the remedy
# that the warning names ends it.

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

put() { head -c 30000 /dev/zero | ctl kv put -t 60s "$1" >/dev/null; }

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
	local i
	need_module paxos_kv
	ctl kv limit -t 60s 1M
	for i in {1..29}; do put "key$i"; done
	warns store_space 'the store is 8. % full .*paxosctl kv limit'
	metric store_limit_bytes $((1 << 20))
}

a_full_store_is_not_healthy() {
	local i
	for i in {30..40}; do put "key$i" || break; done
	refused 1 'no space' put another
	until_true refused 1 '^  critical: the store is' ctl health -t 60s
	ctl kv limit -t 60s 2M
	is_over 'the store'
	ctl health -t 60s
}

history_counts_only_if_it_is_kept() {
	local i
	ctl kv history -t 60s all
	for i in {1..23}; do put key1; done
	until_true refused 1 'the store is 8. % full.*kv history auto' nobody status --check
	ctl kv history -t 60s auto
	until_true nobody status --check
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

member_ids_warn_also_after_a_reboot() {
	local id text='81 % of the member ids are used .52 of 64.*remove members'
	for id in {2..52}; do ctl member add -t 60s "$id" "10.77.0.$id:7400" >/dev/null; done
	# No host runs these learners, which the check reports first.
	until_true refused 1 "; $text" nobody status --check
	until_true refused 0 "^  warning: $text" nobody status
	until_true metric warning 1 ',kind="member_ids"'
	until_true logged_once "warning: $text"
	metric member_ids 52
	cluster kill 1
	cluster start 1
	until_true refused 1 "$text" nobody status --check
}

a_new_cluster_has_all_ids_again() {
	until_true ctl kv get --raw key1 >/dev/null
	ctl snapshot save "$work/backup"
	cluster kill 1
	umount "$STATE"
	sed -i "s/^Cluster = .*/Cluster = $(paxosctl gencluster)/" "$PAXOS_RUN/1.conf"
	ctl snapshot restore -c "$PAXOS_RUN/1.conf" "$work/backup"
	cluster start 1
	until_true metric member_ids 1
	until_true leads 1
	rolling_reboot 1
}

undo "umount -l $STATE 2>/dev/null"
run_tests \
	measuring_does_not_open_the_store \
	the_disk_warns \
	the_store_warns \
	a_full_store_is_not_healthy \
	history_counts_only_if_it_is_kept \
	a_stopped_agent_is_not_fine_and_does_not_hang_the_status \
	member_ids_warn_also_after_a_reboot \
	a_new_cluster_has_all_ids_again
