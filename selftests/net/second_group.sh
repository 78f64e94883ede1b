#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A service without Group keeps the group of its first start, and never guesses.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "$here/consul.bash"

# start NAME [LINE]: start paxos-NAME without systemd.
start() {
	{
		[ "$1" != dlm ] || echo 'Cluster = demo'
		echo "${2-}"
	} >"$work/$1.conf"
	spawn 1 "paxos-$1" "$work/$1.conf" 2>"$work/$1.said"
}
says() { until_true grep -F "$2" "$work/$1.said"; }
serves_the_first() { until_true shows 1 'kv/name?raw' '^first$'; }
# all_say TEXT [STATUS]
all_say() {
	local name code
	for name in dlm etcd zookeeper consul; do
		start "$name"
		says "$name" "$1"
		if [ $# -eq 2 ]; then
			code=0
			wait $! || code=$?
			[ "$code" -eq "$2" ]
		fi
		stop_spawned
	done
}

the_only_group_is_the_default() {
	need paxos-{dlm,etcd,zookeeper,consul}
	cluster up 1
	lead 1
	# Several agents of one group are still one group.
	cp "$PAXOS_RUN/1.conf" "$work/one.conf"
	printf '%s\n' '[Member]' 'Id = 2' '[Group]' 'Id = 1' >"$work/two.conf"
	all_say 'using group 1 from now on'
	start consul
	until_true puts 1 kv/name first true
}

a_second_group_changes_nothing() {
	config_of 1 Key >"$work/key"
	printf '%s\n' '[ group ] # for Kubernetes' 'id=2 # the second' >"$work/more.conf"
	on 1 paxosctl group add 2 -k "$work/key" --cluster "$(paxosctl gencluster)" --self 1 \
		--durability memory -m 1,127.0.0.1:7500 --start
	start consul
	serves_the_first
}

not_even_if_it_starts_first() {
	kill -9 "$(agent_pid 1)"
	until_true on 1 paxosctl group del 1
	all_say 'there is no group 1 on this host'
	start consul
	says consul 'there is no group 1 on this host'
	cluster start 1
	lead 1
	serves_the_first
}

a_damaged_record_is_named_and_Group_overrides_it() {
	echo one >"$work/consul.conf.group"
	start consul
	says consul "$work/consul.conf.group: not the Id of a group"
	stop_spawned
	start consul 'Group = 1'
	serves_the_first
}

a_first_start_does_not_guess_between_running_groups() {
	rm "$work"/*.group
	mv "$work/more.conf" "$work/more.off"
	all_say 'this host has groups 1 and 2' 3
}

nor_if_only_one_of_them_runs_yet() {
	mv "$work/more.off" "$work/more.conf"
	on 1 paxosctl group del 2
	all_say "$work/more.conf" 3
	not compgen -G "$work/*.group"
}

systemd_and_a_start_by_hand_share_the_record() {
	[ "${PAXOS_GUEST-}" ] || skip 'it writes to /etc/paxos'
	mkdir -p /etc/paxos /var/lib
	undo rm -rf /etc/paxos/consul.conf /var/lib/paxos-consul
	: >/etc/paxos/consul.conf
	spawn 1 paxos-consul
	serves_the_first
	stop_spawned
	spawn 1 env STATE_DIRECTORY=/var/lib/paxos-consul paxos-consul "$work/consul.conf"
	serves_the_first
}

run_tests \
	the_only_group_is_the_default \
	a_second_group_changes_nothing \
	not_even_if_it_starts_first \
	a_damaged_record_is_named_and_Group_overrides_it \
	a_first_start_does_not_guess_between_running_groups \
	nor_if_only_one_of_them_runs_yet \
	systemd_and_a_start_by_hand_share_the_record
