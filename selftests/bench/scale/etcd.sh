#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# On this host: the memory that one member of Debian's etcd takes for each of the keys
# that "scale fill" puts. It is measured after a restart: its heap, and the file that
# it maps. Prints lines of NAME SIZE FIGURE.
#
# usage: selftests/bench/scale/etcd.sh KEYS

set -euo pipefail
keys=$1 at_once=10000
work=$(mktemp -d)
trap 'kill $pid; wait; rm -rf "$work"' EXIT
client=http://127.0.0.1:23790 peer=http://127.0.0.1:23800

ctl() { ETCDCTL_API=3 etcdctl --endpoints $client --command-timeout 60s "$@"; }
start() {
	local end=$((SECONDS + 120))
	etcd --data-dir "$work/data" --max-txn-ops $at_once --snapshot-count 1 \
		--listen-client-urls $client --advertise-client-urls $client \
		--listen-peer-urls $peer --initial-advertise-peer-urls $peer \
		--initial-cluster default=$peer >>"$work/log" 2>&1 &
	pid=$!
	until grep -qs 'serving insecure client requests' "$work/log"; do
		if ! kill -0 $pid || [ $SECONDS -ge $end ]; then
			cat "$work/log" >&2
			exit 1
		fi
		sleep 0.2
	done
	: >"$work/log"
}
resident() { awk -v kind="$1:" '$1 == kind { print $2 * 1024 }' "/proc/$pid/status"; }

start
heap=$(resident RssAnon)
for ((from = 0; from < keys; from += at_once)); do
	awk -v from=$from -v n=$at_once 'BEGIN {
		print ""
		for (i = from; i < from + n; i++)
			printf "put registry/pods/default/%08x %064d\n",
			       i * 2654435761 % 4294967296, 0
		print "\n"
	}' | ctl txn >/dev/null
done
kill $pid
wait $pid || [ $? -eq 143 ]
start
echo "etcd_heap_per_key $keys $((($(resident RssAnon) - heap) / keys))"
echo "etcd_file_per_key $keys $(($(stat -c %s "$work/data/member/snap/db") / keys))"
