#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# In the guest, under --icount: measure each key at each size.
#
# usage: selftests/bench/instructions.sh ROUNDS WARM-UP
#        selftests/bench/instructions.sh --profile KEY...
#
# The warm-up fills the logs (4,096 slots), so that memory is reused. It also lets the
# scheduler settle: at first, userspace_commit counts a third less, because the leader runs
# before the second follower.
#
#   echo		an in-kernel client sends only the value, and gets a new skb back on a cached
#		route; echo_lookup looks the route up, and echo_inplace reuses the frame
#   echo_fanout	the same to two servers (_4: four), until half have replied
#   accept	a prebuilt Accept, 88 bytes longer, until Accepted arrives from paxos.ko
#   commit	from paxos_propose() to done(); commit_user: a request over netlink
#   userspace_*	the replicas are processes; in _accept_sockets, so is the client
#   kv_put	until it is applied locally; the followers' work counts in the next round
#   kv_get	a barrier and a lookup; kv_get_serializable is the lookup alone
#   kv_dump	costs more, as netlink zeroes a buffer as large as the caller's, up to 32 KiB
#   watch	from a put until a local watcher has the event
#   lock_unlock	uncontended, in three commits: grant, put and revoke
#
# Linux 6.12 zeroes an sk_buff by words instead of bytes. That makes the echo cheaper, but not
# the module, which never zeroes a whole one. Medians hide that Debian's kernel zeroes 32 KiB
# when fragments need new pages, as in over 10 % of 1,024-byte commits with five members.

set -euo pipefail
bench=build/selftests/bench/bench
modprobe -a veth paxos_bench
selftests/bench/topology.sh

if [ "$1" = --profile ]; then
	shift
	for key; do
		echo "## $key, 64 B"
		$bench -r 500 -w 5000 -t 8 "$key"
	done
	exit
fi

for size in 64 1024; do
	for key in echo echo_lookup echo_inplace echo_fanout \
		accept commit commit_encrypted commit_user \
		userspace_accept userspace_accept_sockets userspace_commit; do
		$bench -s $size -r "$1" -w "$2" $key
	done
	for key in kv_put kv_get kv_get_serializable watch lock_unlock; do
		[ $key$size != lock_unlock1024 ] || continue	# has no value
		$bench -s $size -r "$1" -w "$2" kernel.$key
		$bench -s $size -r "$1" -w "$2" netlink.$key
	done
	$bench -s $size -r "$1" -w "$2" netlink.kv_dump
done

selftests/bench/topology.sh 5
for size in 64 1024; do
	for key in echo_fanout_4 commit_5; do
		$bench -s $size -r "$1" -w "$2" $key
	done
done
