# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# What `member` and `member-native` share.

: "${run:?}"

# configure HOST GROUP PREFIX
configure() {
	printf '%s\n' "Group = $2" "Listen = 127.0.0.1:$((19995 + 5 * $1))" \
		"Prefix = $3/" >"$run/etcd-$1.conf"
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
			printf '%s\n' published 'enabled capabilities for version' || true
	done
}
