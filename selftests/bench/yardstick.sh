# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# What zookeeper/yardstick.sh and consul/yardstick.sh share. Sourced.

. selftests/lib/selftest.bash

# On a disk, which /tmp may not be.
work=$(mktemp -d -p build)
servers=()
trap 'kill "${servers[@]}"; wait; rm -r "$work"' EXIT
ip link set lo up

# All servers must be up two minutes after the start.
await() { retry $((120 - SECONDS)) "$@" 2>"$work/awaited" || { cat "$work/log" >&2; exit 1; }; }

start_fake() {
	build/fake/paxos-fake "$work" >>"$work/log" 2>&1 &
	servers+=($!)
	await grep -q ready "$work/log"
}

# fake_gateway PROGRAM I SETTING...: become the gateway of member I.
fake_gateway() {
	printf '%s\n' "${@:3}" >"$work/$2.conf"
	LD_PRELOAD=$PWD/build/fake/preload.so PAXOS_FAKE=$work/$2 exec "build/$1" "$work/$2.conf"
}

# The rates in $work/figures, and the servers' anonymous memory in KiB.
print_figures() {
	local pid
	awk '{ printf "%s ", $4 }' "$work/figures"
	for pid in "${servers[@]}"; do
		cat "/proc/$pid/smaps_rollup"
	done | awk '$1 == "Pss_Anon:" { sum += $2 } END { print sum }'
}
