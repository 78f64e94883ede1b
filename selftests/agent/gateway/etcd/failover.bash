# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# What etcdctl sees when a host dies or is cut off. This needs the guest.

: "${work:?}" "${all:?}"

# Host 3 leads, and is the first that the client asks.
clients_go_on_when_a_member_dies() {
	local i
	serve 1 failover
	serve 2 failover
	serve 3 failover
	at=localhost:20010 ctl put greeting again
	guest 'nsenter --net=/run/netns/paxos-3 paxosctl campaign --wait -g 1'
	# shellcheck disable=SC2034 # for ctl
	at=localhost:20010,$all
	ctl put after/0 x
	guest 'scripts/cluster kill 3; xargs kill -9 </run/paxos-cluster/etcd-3.pid'
	guest 'paxosctl campaign --wait -g 1'
	# The first may have asked the one that is dead.
	until_true ctl put after/1 x
	for i in 1 2 3 4 5; do
		ctl put "after/$i" x
		[ "$(ctl get "after/$i" --print-value-only)" = x ]
	done
	[ "$(at=localhost:20005 ctl get greeting --print-value-only)" = again ]
	guest 'scripts/cluster start 3'
	serve 3 failover
	until_true has_all after/
}
has_all() { [ "$(at=localhost:20010 ctl get --prefix "$1" --keys-only | grep -c .)" -eq 6 ]; }

# So that they can ask another one.
watches_end_on_a_host_that_has_lost_the_group() {
	local status=0
	guest 'scripts/cluster cut 1 2; scripts/cluster cut 1 3'
	at=localhost:20000 ctl watch x >"$work/watch" 2>&1 || status=$?
	say "$status: $(<"$work/watch")"
	[ "$status" -ne 124 ]	# that of timeout
	grep -q 'watch is canceled' "$work/watch"
	[[ $(curl -s http://localhost:20000/health) == '{"health":"false",'* ]]
	guest 'scripts/cluster heal'
	at=localhost:20000 until_true ctl put after/2 x
}

check clients_go_on_when_a_member_dies watches_end_on_a_host_that_has_lost_the_group
