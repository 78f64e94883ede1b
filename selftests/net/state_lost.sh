#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The state directory disappears under a running agent. The ways in which single
# files can go are in selftests/agent/paxosd/test_wal_presence.c.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "$here/installed.bash"

# reports I PATTERN
reports() {
	refused '[12]' "state directory $STATE $2" quietly_on "$1" paxosctl status --check
}
acknowledges_nothing() { not on 1 paxosctl propose -t 500ms lost; }

a_group_of_one_holds_a_key() {
	install_hosts 3
	new_cluster 1 "/^Self/a Metrics = $PAXOS_RUN/metrics.prom"
	on 1 paxosctl kv put -t 60s greeting hello
}

a_deleted_snapshot_is_taken_again() {
	shell 1 "paxosctl snapshot save /var/backups/first; rm $STATE/0*.snapshot"
	until_true compgen -G "$PAXOS_RUN/lib-1/1/0*.snapshot"
}

# mute_between BREAK PATTERN REPAIR
mute_between() {
	shell 1 "$1"
	until_true reports 1 "$2"
	acknowledges_nothing
	shell 1 "$3"
	until_true decides 1
	until_true is_fine 1
}

it_is_mute_while_its_directory_is_renamed() {
	mute_between "mv $STATE $STATE.old" 'was deleted or moved' "mv $STATE.old $STATE"
}

it_is_mute_while_a_mount_hides_its_directory() {
	mute_between "mount -t tmpfs none $STATE" '.*mounted over' "umount $STATE"
}

a_deleted_directory_is_reported_everywhere() {
	on 1 paxosctl kv put -t 60s greeting 'in no backup'
	shell 1 "rm -r $STATE"
	until_true reports 1 'was deleted'
	acknowledges_nothing
	refused '[012]' 'state directory .* was deleted' on 1 paxosctl status
	until_true grep 'state directory .* was deleted' "$PAXOS_RUN/1.log"
	until_true grep '^paxos_warning{.*state.directory.* 2$' "$PAXOS_RUN/metrics.prom"
}

a_snapshot_is_rescued_to_a_place_that_the_agent_cannot_see() {
	shell 1 'mount -t tmpfs none /var/tmp'
	refused 0 'state directory is gone' shell 1 'paxosctl snapshot save /var/tmp/rescued'
	shell 1 'paxosctl snapshot show /var/tmp/rescued' | grep '^  kv '
}

it_is_rescued_after_a_failed_restart_too() {
	refused 1 'no log here.*--rescue' shell 1 'systemctl restart paxosd@one'
	refused 1 'no agent' shell 1 'paxosctl snapshot save /var/backups/late'
	shell 1 'paxosctl snapshot save --rescue /var/backups/late'
	power_off 1
	sed -i "s/^Cluster = .*/Cluster = $(paxosctl gencluster)/" "$(conf_of 1)"
	shell 1 "paxosctl snapshot restore -c $CONF /var/backups/late"
	shell 1 'systemctl start paxosd@one'
	until_true holds 1 greeting 'in no backup'
	rolling_reboot 1
}

a_busy_leader_stops_voting_and_the_others_go_on() {
	local durable
	wipe 1
	new_cluster 3
	lead 1
	until_true on 1 paxosctl kv put greeting hello
	spawn 2 burst -n 1000000 -o 2 -t 60000 -r 60000 busy >/dev/null
	await_growth 1
	shell 1 "rm -f $STATE/*"
	until_true reports 1 'has lost .*wal'
	durable=$(state 1 durable)
	stop_spawned
	until_true is_not 2 leader 1
	until_true on 2 paxosctl propose 'without member 1'
	until_true refused 1 'not up: member 1' quietly_on 2 paxosctl status --check
	shell 1 'paxosctl snapshot save /var/backups/busy'
	power_off 3
	not on 2 paxosctl propose -t 1s 'one vote'
	is 1 durable "$durable"
}

run_tests \
	a_group_of_one_holds_a_key \
	a_deleted_snapshot_is_taken_again \
	it_is_mute_while_its_directory_is_renamed \
	it_is_mute_while_a_mount_hides_its_directory \
	a_deleted_directory_is_reported_everywhere \
	a_snapshot_is_rescued_to_a_place_that_the_agent_cannot_see \
	it_is_rescued_after_a_failed_restart_too \
	a_busy_leader_stops_voting_and_the_others_go_on
