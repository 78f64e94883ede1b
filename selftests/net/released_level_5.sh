#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Clusters that release dc04019 has written (selftests/cluster/released) come back with all
# their voters and data.

. "${BASH_SOURCE[0]%/*}/lib.sh"
released=$top/selftests/cluster/released
# shellcheck source=../cluster/released/answers.bash
. "$released/answers.bash"
# shellcheck source=../cluster/released/archives.bash
. "$released/archives.bash"
. "${BASH_SOURCE[0]%/*}/counted.bash"

kv() { on "$1" paxosctl kv "$2" -t "${PATIENCE}s" "${@:3}"; }
all_vote() { refused 0 'fine.*3 of 3 up' quietly_on "$1" paxosctl status --check; }
has_its_limit() { refused 0 $((48 << 20)) on "$1" paxosctl -j kv status; }

# opens GROUP I: host I is asked for the store.
opens() {
	local i
	cluster kill 1 2 3
	unpack "$1" 1 2 3
	cluster start 1 2 3
	for i in 1 2 3; do
		until_true all_vote "$i"
	done
	until_true is "$2" level 7
	same "$1/generations" answer_generations "$2"
	same "$1/store" answer_large_store "$2"
}

a_group_at_feature_level_5_opens() {
	cluster up 3 --no-agents
	# As if they had agents, which were killed.
	sed -i 's/ agents=.*/ agents=1/' "$PAXOS_RUN/hosts"
	opens level-5 2
	has_its_limit 2
	until_true kv 3 put one more
}

its_backup_is_restored() {
	cluster kill 1 2 3
	one_member 1
	restore
	lead 1
	same_restored level-5/store answer_large_store 1
	has_its_limit 1
}

a_repaired_log_opens() {
	opens repaired 3
	same repaired/log answer_log 3 --to "$(wc -l <"$released/repaired/log")"
	not grep damaged "$PAXOS_RUN/3.log"
}

# While one host is down, a write needs the votes of both others.
reinstalled_hosts_vote_whatever_was_heard_of_their_former_disks() {
	local i
	opens generations 2
	for i in 3 2 1; do
		cluster kill "$i"
		until_true kv $((i % 3 + 1)) put "without-$i" more
		cluster start "$i"
		until_true all_vote "$i"
	done
	same generations/generations answer_generations 1
}

a_volume_stays_with_its_holder_until_that_is_fenced() {
	local disk lease token
	need_module dm-mod
	need_module loop
	opens volumes 1
	same volumes/list answer_volumes 1
	truncate -s 1M "$work/image"
	disk=$(losetup -f --show "$work/image")
	undo "losetup -d $disk"
	printf '%s\n' 'Lease = 600s' "FenceCommand = $(type -P true)" >"$work/dlm.conf"
	spawn 1 paxos-dlm "$work/dlm.conf"
	until_true refused 1 'held by host 2' on 1 paxosctl volume open data "$disk"
	lease=$(field lease "$(kv 1 get -j dlm/host/2)")
	on 1 paxosctl kv lease revoke -t "${PATIENCE}s" --reserved "$lease"
	until_true on 1 paxosctl volume open data "$disk"
	token=$(answer_volumes 1 | awk '{ print $NF }')
	on 1 paxosctl volume close data
	stop_spawned
	[ "$token" -gt "$(awk '{ print $NF }' "$released/volumes/list")" ]
}

run_tests \
	a_group_at_feature_level_5_opens \
	its_backup_is_restored \
	a_repaired_log_opens \
	reinstalled_hosts_vote_whatever_was_heard_of_their_former_disks \
	a_volume_stays_with_its_holder_until_that_is_fenced
