#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A cluster that release 158e80b has founded (selftests/cluster/released) comes back after a
# loss of power, with its queues, its service and the data of its gateways.

# shellcheck source-path=SCRIPTDIR source=../agent/failover/hosts.bash
. "${BASH_SOURCE[0]%/*}/../agent/failover/hosts.bash"
released=${BASH_SOURCE[0]%/*}/../cluster/released
# shellcheck source=../cluster/released/answers.bash
. "$released/answers.bash"
# shellcheck source=../cluster/released/archives.bash
. "$released/archives.bash"
# shellcheck source=../cluster/released/gateways.bash
. "$released/gateways.bash"
# shellcheck source=../cluster/released/service.bash
. "$released/service.bash"
. "${BASH_SOURCE[0]%/*}/counted.bash"

kv() { on 3 paxosctl kv "$1" -t "${PATIENCE}s" "${@:2}"; }

# opens ARCHIVE
opens() {
	local i
	cluster kill 1 2 3
	unpack "$1" 1 2 3
	cluster start 1 2 3
	for i in 1 2 3; do
		until_true on "$i" paxosctl propose -t 2s "from $i"
		until_true is "$i" level 7
	done
}

# expire PREFIX...: as if the leases of these keys had run out.
expire() {
	local prefix leases lease
	for prefix; do
		leases=$(kv get -j --prefix "$prefix" | pick lease)
		for lease in $leases; do
			kv lease revoke --reserved "$lease"
		done
	done
}

hosts_that_it_has_only_set_up_found_their_cluster() {
	set_up_hosts
	opens set-up
	until_true is_fine 3
}

a_group_at_feature_level_6_opens() {
	opens level-6
	same level-6/generations answer_generations 2
	same level-6/reserved answer_reserved 2
}

the_gateways_read_and_change_their_data() { gateways_repeat level-6 read write; }

claimed_dead_and_delayed_items_are_worked_off() { same level-6/work answer_work 3; }

its_service_moves_only_when_the_owner_is_fenced() {
	make_disks 1
	program 0
	expire dlm/host/1 dlm/failover/app/host/ lock/address:
	start_dlm 1 "Disk = $work/data-1" "FenceCommand = $work/program"
	# Before this host opens the volume, which would record its disk again.
	refused 1 'overlaps the volume data' as 1 paxosctl volume check other "$work/data-1"
	start_service 1
	until_true listed 1 '.*still holds volume data'
	[ ! -s "$work/events" ]
	not was_called 1
	expire dlm/host/2
	until_true listed 1 'running +1 '
	was_called 1
	happened '1 active db'
	until_true on 3 ping -qc 1 -W 1 10.77.0.100
	terminate m1
	terminate 1
}

# A host with a Disk line opens no volume on another disk.
its_volumes_know_their_disks() {
	kv del --reserved --prefix dlm/disk/
	start_dlm 1 "FenceCommand = $work/program"
	refused 1 'another disk' as 1 paxosctl volume check data "$work/plain"
	# The changelog's step for a disk without a serial number.
	refused 1 'cannot be identified' as 1 paxosctl volume open plain "$work/plain"
	as 1 paxosctl volume check --same-disk plain "$work/plain"
	as 1 paxosctl volume open plain "$work/plain"
	as 1 paxosctl volume close plain
	terminate 1
}

its_backup_is_restored() {
	cluster kill 1 2 3
	one_member 1
	restore
	lead 1
	same_restored level-6/reserved answer_reserved 1
	compacted=1 gateways_repeat level-6 read
}

run_tests \
	hosts_that_it_has_only_set_up_found_their_cluster \
	a_group_at_feature_level_6_opens \
	the_gateways_read_and_change_their_data \
	claimed_dead_and_delayed_items_are_worked_off \
	its_service_moves_only_when_the_owner_is_fenced \
	its_volumes_know_their_disks \
	its_backup_is_restored
