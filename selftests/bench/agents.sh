# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Agents on the three hosts of topology.sh. Sourced, in the guest.

. selftests/lib/selftest.bash

at() { local i=$1 && shift && nsenter "--net=/run/netns/bench$i" "$@"; }

# serve HOST COMMAND...
serve() {
	nsenter "--net=/run/netns/bench$1" "${@:2}" >>/run/agents 2>&1 &
	agents+=($!)
}

# await SECONDS COMMAND...: poll it.
await() {
	retry "$@" >/run/awaited 2>&1 && return 0
	cat /run/agents >&2
	tail /run/awaited >&2
	return 1
}

at_highest_level() {
	at "$1" build/paxosctl -j level -g 9 | grep -E '"level":([0-9]+),"all_know":\1,'
}

# Each agent has its directory in /mnt/HOST. The first leads. $encryption (yes) is the
# setting, and $network (10.9.0) begins the members' addresses.
# The group is at the highest feature level.
agents_start() {
	local i j
	for i in 1 2 3; do
		mkdir -m 700 "/mnt/$i/state"
		{
			cat <<-END
				[Group]
				Id = 9
				Cluster = 7468652062656e63682773206f776e00
				Key = dGhlIGJlbmNoJ3Mga2V5AA==
				Encryption = ${encryption:-yes}
				Self = $i
				StateDirectory = /mnt/$i/state
			END
			for j in 1 2 3; do
				printf '[Member]\nId = %s\nAddress = %s.%s:7777\n' \
					$j "${network:-10.9.0}" $j
			done
		} >"/run/bench$i.conf"
		chmod 600 "/run/bench$i.conf"
		{
			at $i build/paxosd setup "/run/bench$i.conf"
			exec nsenter "--net=/run/netns/bench$i" \
				build/paxosd "/run/bench$i.conf"
		} >>/run/agents 2>&1 &
		agents+=($!)
	done
	await 30 at 1 build/paxosctl campaign -w -g 9
	for i in 1 2 3; do
		await 30 at_highest_level $i
	done
}

agents_stop() {
	[ ${#agents[@]} -eq 0 ] || kill "${agents[@]}"
	wait
	agents=()
}

agents=()
trap agents_stop EXIT

# Who syncs a file is counted where the file system is asked to. The virtual disk
# has no FUA, so a direct, synchronous write gets there, too.
tracing=/sys/kernel/tracing
syncs() { awk '$1 == "bench_sync" { print $2 }' $tracing/kprobe_profile; }

# The hosts, and their agents with one ext4 file system on $PAXOS_DISK at /mnt.
agents_on_one_disk() {
	selftests/bench/topology.sh
	mkfs.ext4 -q "$PAXOS_DISK"
	mount "$PAXOS_DISK" /mnt
	mkdir /mnt/{1,2,3}
	echo 'p:bench_sync ext4_sync_file' >$tracing/kprobe_events
	echo 1 >$tracing/events/kprobes/bench_sync/enable
	agents_start
}
