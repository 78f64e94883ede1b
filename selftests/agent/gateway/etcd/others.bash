# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Clients that read slowly, never read, or watch ten thousand times harm only themselves:
# meanwhile another one must get an answer to each of its puts and gets.

: "${work:?}"
CLIENTS=20

# memory_of_etcd: of the process on host 1, in MiB.
memory_of_etcd() {
	# shellcheck disable=SC2016 # for the shell there
	on_host_1 'sed -n "s/^VmRSS: *//p" "/proc/$(<"$PAXOS_RUN/etcd-1.pid")/status"' |
		awk '{ print int($1 / 1024) }'
}

# A request to watch all keys from the current revision on. Earlier tests have filled the
# store, so its first revisions are compacted.
watch_request() {
	local revision
	revision=$(timeout 30 etcdctl --endpoints localhost:20000 get large -w fields |
		sed -n 's/^"Revision" : //p') || return
	printf '{"create_request":{"key":"AA==","range_end":"AA==","start_revision":%d}}' \
		"${revision:?}"
}

who_never_reads_delays_nobody() {
	local i fd watch
	serve 1 never
	watch=$(watch_request)
	for ((i = 0; i < CLIENTS; i++)); do
		exec {fd}<>/dev/tcp/127.0.0.1/20000
		printf 'POST /v3/watch HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s' \
			${#watch} "$watch" >&"$fd"
	done
	/usr/bin/python3 selftests/agent/gateway/etcd/others.py 20000 put-and-get 600
	i=$(memory_of_etcd)
	say "paxos-etcd takes $i MiB"
	[ "$i" -lt 100 ]
}

who_reads_slowly_gets_everything_in_the_end() {
	local client watch
	serve 1 slow
	watch=$(watch_request)
	curl -sN --limit-rate 2M -d "$watch" http://localhost:20000/v3/watch >"$work/slow" &
	client=$!
	/usr/bin/python3 selftests/agent/gateway/etcd/others.py 20000 put-and-get 600
	until_true has_events 600
	kill $client
	# Each version once, in order.
	grep -o '"version":"[0-9]*"' "$work/slow" | tr -dc '0-9\n' >"$work/versions"
	seq 600 | cmp - "$work/versions"
}
has_events() { [ "$(grep -o '"version":"' "$work/slow" | wc -l)" -ge "$1" ]; }

ten_thousand_watches_delay_nobody() {
	serve 1 many
	/usr/bin/python3 selftests/agent/gateway/etcd/others.py 20000 watch 10000
}

check who_never_reads_delays_nobody who_reads_slowly_gets_everything_in_the_end \
	ten_thousand_watches_delay_nobody
