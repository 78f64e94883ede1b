#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Users keep their own keys next to those of locks, elections, queues, services and
# the DLM, and neither disturbs the other. holder.sh tests what stays protected.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/device.bash"

KEYS=(service/web/config dlm/x dlm/cluster/note lock/door/xylophone
	elect/office/note queue/jobs/order/a/b)

ctl() { on 1 paxosctl "$@"; }
kv() { ctl kv "$1" -t "${PATIENCE}s" "${@:2}"; }

users_put_keys_below_the_prefixes_of_recipes() {
	local key
	need_module paxos_kv
	cluster up 1
	lead 1
	for key in "${KEYS[@]}"; do
		kv put --reserved "$key" a
	done
	for key in "${KEYS[@]}"; do
		kv put "$key" b
	done
}

the_tool_ignores_them() {
	ctl lock --ttl 600s -w 1s door -- true
	refused 1 'nobody holds it' ctl lock door --show
	ctl elect --ttl 600s -w 1s -v me office -- paxosctl elect office --show |
		grep '^me  token' >&2
	refused 1 'the queue is empty' ctl queue pop jobs
}

the_kernel_ignores_them() {
	need_module paxos_kv_lock
	device 5 paxos_kv_lock
	at 1 5 open 1 60000
	fails 'No such file' tell 5 elected office
	tell 5 lock door 600000 0
	tell 5 release
}

the_DLM_ignores_them() {
	kv put --reserved dlm/cluster/2 demo
	on 1 storing 1 <<<'list dlm/' | grep -x 'dlm/cluster/2=demo@[0-9]* \.' >&2
}

only_registered_services_are_protected() {
	spawn 1 paxosctl service register --ttl 600s --id one web here >"$work/said"
	until_true grep -q registered "$work/said"
	[ "$(ctl service list | awk '{ print $2 }' | xargs)" = 'config one' ]
	refused 1 'a key of a service' kv put service/web/one there
	refused 1 'keys of a service' kv del --prefix service/web/
	kv del service/web/config
	stop_spawned
}

users_delete_them_by_prefix() {
	kv del --prefix lock/ | grep '^1 deleted' >&2
	kv txn 'then' del-prefix q | grep ' 1 deleted' >&2
	kv del --prefix d | grep '^2 deleted' >&2
	kv get dlm/cluster/2
}

the_keys_of_gateways_survive_a_prefix_that_includes_them() {
	kv txn --reserved 'then' put /etcd-auth/5/etcd/state on put /gateways/consul/my/consul/ '' \
		put my/consul/acl on put /config/colour blue
	kv del --prefix / | grep '^1 deleted' >&2
	refused 1 'a key of a gateway' kv put my/consul/acl off
	# With --reserved, the tool sends what any program would.
	refused 1 "a gateway's keys" kv del --reserved --prefix /
	refused 1 "a gateway's keys" kv del --reserved m --to n
	kv del --reserved --prefix my/consul/ | grep '^1 deleted' >&2
	kv get /etcd-auth/5/etcd/state
}

run_tests users_put_keys_below_the_prefixes_of_recipes the_tool_ignores_them \
	the_kernel_ignores_them the_DLM_ignores_them only_registered_services_are_protected \
	users_delete_them_by_prefix the_keys_of_gateways_survive_a_prefix_that_includes_them
