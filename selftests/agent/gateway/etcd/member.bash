# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# What `member`, `member-native` and `etcd` share.

: "${run:?}"

# configure HOST GROUP PREFIX: the array $settings, if set, replaces the Listen line.
configure() {
	printf '%s\n' "Group = $2" "Prefix = $3/" "AllowSnapshot = yes" \
		"${settings[@]-Listen = 127.0.0.1:$((19995 + 5 * $1))}" >"$run/etcd-$1.conf"
}

# set_quota GROUP BYTES: as in etcd, history counts until a client compacts it.
set_quota() {
	paxosctl kv history all -g "$1"
	paxosctl kv limit "$2" -g "$1"
}

# say_etcd HOST: pass on what paxos-etcd says, and say what etcd's tests wait for. Whoever
# started it may be gone before it.
say_etcd() {
	local line
	trap '' PIPE
	while IFS= read -r line; do
		echo "$line" >>"$run/etcd-$1.log"
		echo "$line" || true
		[[ $line != *'serving etcd'* ]] ||
			printf '%s\n' published 'ready to serve client requests' || true
	done
}
