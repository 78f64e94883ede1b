#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A host that is joining, starting or removed says so, whichever command is
# used, and only the lack of a quorum has exit status 2.

. "${BASH_SOURCE[0]%/*}/lib.sh"

SHOWING=(status 'top -n 1 -i 100ms')
NEEDING_A_QUORUM=(
	'status --check' 'health -t 100ms' 'propose -t 100ms x' 'read -t 100ms'
	'kv get -t 100ms a' 'kv put -t 100ms a b' 'kv lease -t 100ms grant 5s'
	'lock --ttl 1s l -- true' 'elect --ttl 1s --show e'
	'queue push -t 100ms q x' 'queue pop -t 100ms q' 'queue len -t 100ms q'
	'service list -t 100ms s' 'fence -t 100ms'
	'member add -t 100ms 9 10.77.0.9:7400' 'member remove -t 100ms 2'
	'transfer -t 100ms --to 2' 'campaign --wait -t 100ms'
)

# all_say I STATUS PATTERN COMMAND...
all_say() {
	local command words failed=0
	for command in "${@:4}"; do
		read -ra words <<<"$command"
		refused "$2" "$3" quietly_on "$1" paxosctl "${words[@]}" 2>"$work/said" ||
			{ cat "$work/said" >&2; failed=1; }
	done
	return "$failed"
}

# restart I: the whole host, from now on with metrics.
restart() {
	cluster kill "$1"
	rm -f "$work/$1.prom"
	sed -i "/^Metrics/d; /^\[Group\]/a Metrics = $work/$1.prom" "$PAXOS_RUN/$1.conf"
	cluster start "$1"
}

# metrics_say I STANDING NO_QUORUM
metrics_say() {
	grep -Fx "paxos_standing{group=\"1\",is=\"$2\"} 1" "$work/$1.prom" &&
		grep -Fx "paxos_no_quorum{group=\"1\"} $3" "$work/$1.prom"
}

a_host_that_knows_no_members_yet_says_just_that() {
	local text='waiting to be added.*member add 4 10.77.0.4:7400'
	need nft
	need_module paxos_kv
	cluster up 3
	lead 1
	on 1 paxosctl kv put -t 60s a b
	cluster grow
	on 4 nft 'add table ip t; add chain ip t i { type filter hook input priority 0; };
		add rule ip t i udp dport { 7400, 7401 } drop'
	cluster start 4
	restart 4
	all_say 4 0 "^group 1: $text" "${SHOWING[@]}"
	[ "$(on 4 paxosctl status | grep -c quorum)" = 0 ]
	all_say 4 1 "$text" "${NEEDING_A_QUORUM[@]}"
	until_true metrics_say 4 joining 0
}

removal_is_durable() { is 4 wait member && is 4 durable "$(state 4 lsn)"; }

a_removed_host_says_so_also_after_a_reboot() {
	local text='this host was removed from the group'
	on 4 nft flush ruleset
	until_true is 4 wait none
	on 1 paxosctl member remove -t 60s 4
	until_true removal_is_durable
	all_say 4 0 "^group 1: $text" "${SHOWING[@]}"
	all_say 4 1 "$text" "${NEEDING_A_QUORUM[@]}"
	restart 4
	all_say 4 1 "$text" 'status --check' 'health -t 100ms'
	until_true metrics_say 4 removed 0
	cluster kill --agent 4
	all_say 4 1 "$text" 'status --check' 'propose x'
}

a_member_that_starts_alone_has_no_quorum() {
	cluster kill 2 3 4
	restart 1
	all_say 1 2 'no quorum: 1 of 3, 2 needed; this member has started and is waiting' \
		"${SHOWING[@]}" "${NEEDING_A_QUORUM[@]}"
	until_true metrics_say 1 starting 1
}

until_another_one_starts() {
	cluster start 2
	lead 1
	until_true on 1 paxosctl status
	until_true metrics_say 1 member 0
}

run_tests \
	a_host_that_knows_no_members_yet_says_just_that \
	a_removed_host_says_so_also_after_a_reboot \
	a_member_that_starts_alone_has_no_quorum \
	until_another_one_starts
