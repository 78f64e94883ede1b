#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# In the guest, under --icount: three members with their agents, each with ext4 on
# a disk of its own. First the disks take 20 us for a request; then 1 ms, with a
# write cache and FUA. The group encrypts; for comparison, it also runs on the fast
# disks without that, and then over WireGuard.
#
# usage: selftests/bench/sync.sh ROUNDS SECONDS
#        selftests/bench/sync.sh ROUNDS --encryption     only that comparison
#
# Prints what sync.h says, with "fast.", "slow.", "plain." or "wireguard." before
# each key. A segment holds 4,095 batches. With more ROUNDS than that, the "steady."
# keys cover a whole one, during which the agents prepare the next.
#
# Successive commits overlap, so instructions are medians over blocks of 50 rounds. They
# include all members, ext4 and the driver, but not the zeroing of the next segment, which
# adds about a third unless LogSpace lets the agent reuse one. With 64 in flight, the slow
# disk is the limit: a proposal waits for the write under way, and then for its own.

set -euo pipefail
rounds=$1 seconds=$2
# shellcheck source-path=SCRIPTDIR source=disks.sh
. selftests/bench/disks.sh
# shellcheck source-path=SCRIPTDIR source=agents.sh
. selftests/bench/agents.sh

# group_up NANOSECONDS CACHE-MIB
group_up() {
	local i
	for i in 1 2 3; do
		disk_mount $i "$@"
	done
	agents_start
	# New agents first write zeros ahead of their logs.
	sleep 4
}

group_down() {
	local i
	agents_stop
	for i in 1 2 3; do
		at $i build/paxosctl group del 9 >/run/deleted
		umount "/mnt/$i"
		rmdir "$disks/bench$i"
	done
}

bench() {
	printf %s "$speed."
	build/selftests/bench/bench -f /mnt/1/raw -w 10 "$@"
}

commits() {
	bench -s 64 -r $((rounds / 2)) commit_sync
	bench -s 1024 -r $((rounds / 8)) commit_sync
}

# Host I has 10.8.0.I in it.
tunnel_up() {
	local i j
	for i in 1 2 3; do
		(umask 077 && wg genkey >"/run/wg$i")
	done
	for i in 1 2 3; do
		ip -n "bench$i" link add wg0 type wireguard
		at $i wg set wg0 listen-port 51820 private-key "/run/wg$i"
		for j in 1 2 3; do
			[ $j = $i ] || at $i wg set wg0 peer "$(wg pubkey <"/run/wg$j")" \
				endpoint "10.9.0.$j:51820" allowed-ips "10.8.0.$j"
		done
		ip -n "bench$i" addr add "10.8.0.$i/24" dev wg0
		ip -n "bench$i" link set wg0 up
	done
}

unencrypted() {
	local encryption=no network speed=plain
	group_up 20000 0
	commits
	group_down
	tunnel_up
	speed=wireguard network=10.8.0
	group_up 20000 0
	commits
	group_down
}

modprobe -a veth paxos_kv paxos_bench wireguard
selftests/bench/topology.sh

speed=fast
group_up 20000 0
if [ "$seconds" = --encryption ]; then
	commits
	group_down
	unencrypted
	exit
fi
bench -d "$seconds" idle
bench -s 4096 -r $((rounds / 16)) sync_request
commits
# From here on, the agents have no time to write zeros in advance.
speed=fast.steady
bench -s 64 -w $((rounds * 3 / 8)) -r "$rounds" commit_sync
group_down

speed=slow
group_up 1000000 16
bench -s 4096 -r $((rounds / 64)) sync_request
bench -n 64 -r $((rounds * 2)) pipeline
bench -n 1024 -r $((rounds * 8)) pipeline
speed=slow.steady
bench -s 64 -w $((rounds * 2 / 3)) -r "$rounds" commit_sync
group_down

unencrypted
