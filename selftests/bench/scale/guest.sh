#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# In the guest: the store at scale. Prints lines of NAME SIZE FIGURE.
#
# usage: selftests/bench/scale/guest.sh PART...
#
#   keys[=SIZE,...]   costs and stalls by the number of keys, with one member
#   reads[=SIZE]      long reads beside a process that reads and keeps, with one member
#   crowds            queues, locks, watches and versions, with one member
#   leases            10,000 kept leases, with three durable members
#   large[=COUNT]     so many values of 1.5 MiB, with three durable members
#   huge[=COUNT]      the same with one, 2 GiB of them. It restarts from a snapshot of them
#                     all, a second member joins, and both read all values

set -euo pipefail
PATH=$PWD/build:$PWD/build/net:$PATH
. selftests/lib/selftest.bash
. selftests/net/device.bash

on() { nsenter "--net=/run/netns/paxos-$1" "${@:2}"; }
await() { retry 3600 "$@" >/run/awaited 2>&1 || { tail /run/awaited >&2; return 1; }; }
field() { grep -o "\"$1\":[0-9]*" | sed -n '1s/.*://p'; }
taken() { awk '/^(SUnreclaim|VmallocUsed):/ { sum += $2 } END { print sum * 1024 }' /proc/meminfo; }
available() { awk '$1 == "MemAvailable:" { print int($2 / 1024) }' /proc/meminfo; }
at_level() { [ "$(on "$1" paxosctl -j status 1 | field level)" -ge 4 ]; }

# up MEMBERS DURABILITY LIMIT [OPTION...]
up() {
	local i
	scripts/cluster up "$1" --durability "$2" \
		--minimal --set Election=no --set Encryption=yes "${@:4}" >&2
	await on 1 paxosctl campaign -w
	for ((i = 1; i <= $1; i++)); do
		await at_level $i
		await on $i paxosctl kv status
	done
	on 1 paxosctl kv limit "$3" >&2
}

keys() {
	local size have=0 empty lease
	up 1 memory 1G
	on 1 paxosctl propose 'no lease has the id 1' >&2
	empty=$(taken)
	for size in ${1//,/ }; do
		on 1 scale fill "$have" "$size"
		have=$size
		echo "bytes_per_key $size $((($(taken) - empty) / size))"
		on 1 scale costs "$size"
		on 1 scale stall compares "$size"
	done
	on 1 scale stall walks "$size"
	on 1 scale stall delete "$size"
	on 1 scale stall recount "$size"
	on 1 scale stall compact "$size"
	lease=$(on 1 paxosctl -j kv lease grant 3600s | field lease)
	on 1 scale fill 0 "$size" "$lease"
	on 1 scale stall revoke "$size"
}

reads() {
	up 1 memory 1G
	on 1 scale past "$1"
	on 1 scale own "$1"
	on 1 scale overlap "$1"
}

crowds() {
	up 1 memory 64M
	modprobe paxos_kv_lock
	device 5 paxos_kv_lock
	on 1 scale queue 100
	on 1 scale queue 10000
	on 1 scale lock 10000
	on 1 scale watches 10
	on 1 scale watches 10000
	on 1 scale stall wake 10000
	on 1 scale previous 10
	on 1 scale previous 10000
}

leases() {
	up 3 sync 64M
	on 1 scale leases 10000 3333 2
}

large() {
	up 3 sync $(($1 * 3 / 2 + 64))M
	on 2 scale large "$1"
	on 1 scale verify "$1"
}

# serves HOST COUNT: wait until it has all values, and check them.
serves() {
	await on "$1" paxosctl kv get probe
	on "$1" scale verify "$2" >&2
}

# The guest's clock jumps while it waits for a real disk, so no time is a figure here.
huge() {
	local empty
	up 1 sync $(($1 * 3 / 2 + 64))M --set Election=yes --set LogSpace=1G --mtu 9000
	empty=$(available)
	on 1 scale large "$1" >&2
	echo "used_mib $1 $(($(on 1 paxosctl -j kv status | field used) >> 20))"
	echo "ram_mib $1 $((empty - $(available)))"
	on 1 paxosctl snapshot save - >/dev/null
	scripts/cluster kill 1 >&2
	scripts/cluster start 1 >&2
	serves 1 "$1"
	scripts/cluster grow >&2
	scripts/cluster start 2 >&2 &
	serves 2 "$1"
	wait
	cat "${PAXOS_RUN:-/run/paxos-cluster}"/?.log >&2
}

if [ -n "${PAXOS_DISK-}" ]; then
	mkfs.ext4 -q "$PAXOS_DISK"
	mount "$PAXOS_DISK" /mnt
	export PAXOS_RUN=/mnt/cluster
fi
for part; do
	case $part in
	keys) keys 10000,30000,100000,300000,1000000 ;;
	reads) reads 1000000 ;;
	large) large 16 ;;
	huge) huge 1366 ;;
	keys=* | reads=* | large=* | huge=*) "${part%=*}" "${part#*=}" ;;
	crowds | leases) "$part" ;;
	*) echo "unknown part '$part'" >&2 && exit 64 ;;
	esac
	scripts/cluster down >&2
done
