#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Everything at once: faults overlap operations while clients of every kind work.
# PAXOS_SEED draws the schedule; PAXOS_SCHEDULE replaces it. See chaos/README.md.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "$here/installed.bash"
. "$here/chaos/hosts.bash"
. "$here/chaos/clients.bash"
. "$here/chaos/faults.bash"
. "$here/chaos/operations.bash"
. "$here/chaos/load.bash"
. "$here/chaos/play.bash"

# The default loses the only host that clients have used, and ends after its backup in step 4.
SEED=${PAXOS_SEED:-10}
schedule=${PAXOS_SCHEDULE:-$("$here/chaos/schedule" "$SEED")}
[ -n "${PAXOS_SEED-}${PAXOS_SCHEDULE-}" ] || schedule=$(grep -v '^[5-7] ' <<<"$schedule")
echo "$schedule" | tee "$work/schedule" | sed 's/^\([^#]\)/#   \1/'
[ -z "${PAXOS_SHARE-}" ] || undo "cp -r $work/{schedule,kept/*} $PAXOS_SHARE"

kv() { on "$1" paxosctl kv "$2" -t 30s "${@:3}"; }
# After a failure, the remaining tests only add to the picture.
hurry() { [ "$failed" -eq 0 ] || PATIENCE=20; }

# The last host then stays off until the operation "late_start".
a_cluster_is_founded() {
	local first i
	local -a started
	read -ra started < <(sed -n 's/^0 0 begin //p' "$work/schedule")
	first=${started[0]}
	make_hosts
	boot "${HOSTS[@]}"
	for i in "${HOSTS[@]}"; do
		until_true is_not "$i" level 0
	done
	for i in "${HOSTS[@]}"; do
		[[ " ${started[*]} " == *" $i "* ]] || power_off_hosts "$i"
	done
	until_true decides "$first"
	until_true kv "$first" limit "$STORE_LIMIT"
	until_true kv "$first" put oldest 'written once'
}

every_fault_and_operation_takes_effect() {
	play "$work/schedule"
}

every_operation_overlaps_a_fault() {
	awk -f "$here/chaos/overlap.awk" "$kept/timeline" >&2
}

the_cluster_recovers_unaided() {
	local i
	hurry
	for i in "${HOSTS[@]}"; do
		until_true is_fine "$i"
		is "$i" voters ${#HOSTS[@]}
	done
	until_true is_even "${HOSTS[@]}"
}

every_host_still_has_the_oldest_key() {
	local i
	hurry
	for i in "${HOSTS[@]}"; do
		until_true holds "$i" oldest 'written once'
	done
}

# was_calm I: a write and a read on host I, between two statuses that say "fine" under
# one ballot. $served is their exit status.
was_calm() {
	local ballot
	ballot=$(state "$1" ballot) && is_fine "$1" || return
	served=0
	kv "$1" put probe "$1" && holds "$1" probe "$1" || served=$?
	is_fine "$1" && is "$1" ballot "$ballot"
}

a_host_that_reports_fine_serves_every_kind_of_client() {
	local i served
	hurry
	for i in "${HOSTS[@]}"; do
		until_true was_calm "$i"
		[ "$served" -eq 0 ] || wrong "host $i reports fine, but its clients fail"
	done
	stop_clients
	clients "${HOSTS[@]}"
	until_true every_client_has_written
	stop_clients
}

check_exits() { refused "$2" "$3" quietly_on "$1" paxosctl status --check; }

a_host_that_cannot_serve_says_so_and_the_others_warn() {
	local i alone=$((SEED % 3 + 1)) other=$(((SEED + 1) % 3 + 1))
	hurry
	plug "$alone" down
	until_true check_exits "$alone" 2 'no quorum'
	refused 2 'no quorum' on "$alone" paxosctl kv get -t 2s oldest
	until_true holds "$other" oldest 'written once'
	until_true check_exits "$other" 1 .
	plug "$alone" up
	for i in "${HOSTS[@]}"; do
		until_true is_fine "$i"
	done
}

histories_are_linearizable_and_no_lock_has_two_holders() {
	cat "$kept"/client-* >"$kept/history"
	linearizable "$kept/history" >&2
}

every_kind_of_client_completed_enough_operations() {
	local kind
	for kind in "${KINDS[@]}"; do
		awk -v kind="$kind" -v least="${LEAST[$kind]}" \
			-f "$here/chaos/enough.awk" "$kept/client-$kind"-* | tee -a "$work/summary" >&2
	done
}

watches_have_no_gaps() {
	hurry
	watchers "${HOSTS[0]}"
	until_true kv "${HOSTS[1]}" put --reserved "${REGISTERS}end" end
	until_true every_watcher_saw end
	stop_watchers
	awk -f "$here/chaos/watches.awk" "$kept/history" "$kept"/watch-* |
		tee -a "$work/summary" >&2
}

zookeeper_sessions_keep_their_order_and_their_watches() {
	awk -f "$here/chaos/sessions.awk" "$kept"/trace-* | tee -a "$work/summary" >&2
}

blocking_queries_miss_no_change() {
	awk -f "$here/chaos/queries.awk" "$kept"/queries-* | tee -a "$work/summary" >&2
}

the_log_was_trimmed_and_the_history_compacted() {
	local i
	for i in "${HOSTS[@]}"; do
		is_not "$i" log_first 1
		[ "$(field compacted "$(on "$i" paxosctl -j kv status)")" -gt 0 ]
	done
}

# Status 1 is how a daemon asks for a restart, and 137 is our SIGKILL.
no_daemon_crashed_or_gave_up() {
	grep 'supervise: status' "$kept"/*.log >"$work/ends" ||
		wrong 'no daemon ever ended'
	not grep -Ev 'status (1|137)$' "$work/ends"
	not grep 'went back in time' "$kept"/paxosd-*.log
}

the_backup_restores() {
	hurry
	power_off_hosts "${HOSTS[@]}"
	erase_disk 1
	rm "$(conf_of 1)"
	shell 1 "paxosd config $(address 1) >$CONF"
	shell 1 "paxosctl snapshot restore -c $CONF $BACKUP"
	boot 1
	until_true holds 1 oldest 'written once'
	until_true holds 1 backup 'written before'
}

undo "[ ! -e $work/summary ] || show $work/summary"
run_tests \
	a_cluster_is_founded \
	every_fault_and_operation_takes_effect \
	every_operation_overlaps_a_fault \
	the_cluster_recovers_unaided \
	every_host_still_has_the_oldest_key \
	a_host_that_reports_fine_serves_every_kind_of_client \
	a_host_that_cannot_serve_says_so_and_the_others_warn \
	histories_are_linearizable_and_no_lock_has_two_holders \
	every_kind_of_client_completed_enough_operations \
	watches_have_no_gaps \
	zookeeper_sessions_keep_their_order_and_their_watches \
	${LEAST[consul]:+blocking_queries_miss_no_change} \
	the_log_was_trimmed_and_the_history_compacted \
	no_daemon_crashed_or_gave_up \
	the_backup_restores
