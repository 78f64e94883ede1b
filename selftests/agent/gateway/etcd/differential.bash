# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# The same random requests go to etcd 3.5 and to three gateways: see differential/.

: "${work:?}" "${all:?}" "${requests:?}"
# shellcheck source=trixie.bash
. selftests/agent/gateway/etcd/trixie.bash

answers_and_events_match_those_of_etcd() {
	local program data host status=0
	program=$(selftests/agent/gateway/etcd/differential/build)
	for host in 1 2 3; do
		serve $host differential
	done
	data=$(mktemp -d /dev/shm/paxos-etcd.XXXXXX)
	GOGC=400 GOMAXPROCS=1 "$trixie/usr/bin/etcd" --data-dir "$data" --unsafe-no-fsync \
		--log-level error --snapshot-count 10000 --max-wals 1 \
		--listen-client-urls http://127.0.0.1:20020 --listen-peer-urls http://127.0.0.1:20021 \
		--advertise-client-urls http://127.0.0.1:20020 &
	# shellcheck disable=SC2064 # $data is local
	trap "end_test; rm -rf '$data'" EXIT
	at=127.0.0.1:20020 until_true ctl get ready
	"$program" --etcd 127.0.0.1:20020 --gateways "${all//localhost/127.0.0.1}" \
		--seed "${PAXOS_SEED:-1}" --requests "$requests" \
		${PAXOS_KEEP_GOING:+--keep-going} 2>&1 | sed -u 's/^\([^#]\)/# \1/' >&"$report" ||
		status=$?
	return $status
}

# Its counts and its progress are shown even if it passes.
exec {report}>&2
check answers_and_events_match_those_of_etcd
exec {report}>&-
