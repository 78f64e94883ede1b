# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# The calls that need paxosd or the leader. This needs the guest.

: "${work:?}" "${all:?}"

one=localhost:20000 two=localhost:20005 three=localhost:20010

# upload FILE PATH: copy it into the guest.
upload() {
	local fd
	exec {fd}<>/dev/tcp/127.0.0.1/20099
	{ echo "head -c $(stat -c %s "$1") >$2; exit" && cat "$1"; } >&"$fd"
	cat <&"$fd"
	exec {fd}>&-
}

# The write goes to the leader, and a follower sends the snapshot.
a_snapshot_restores_into_a_new_cluster() {
	local host
	for host in 1 2 3; do
		serve $host leader
	done
	guest 'paxosctl campaign --wait -g 1'
	seq 50000 | at=$one ctl put large
	at=$one ctl put latest acknowledged
	at=$two ctl snapshot save "$work/backup"
	[ "$(head -c -32 "$work/backup" | sha256sum | cut -c-64)" = \
		"$(tail -c 32 "$work/backup" | od -An -v -tx1 | tr -d ' \n')" ]
	upload "$work/backup" /run/backup
	# shellcheck disable=SC2016 # for the guest's shell
	guest 'set -e
		sed -e "0,/^Id = 1\$/s//Id = 99/; s/state-1/restored/; s/:7400/:7900/" \
			-e "s/^Cluster = .*/Cluster = 99999999999999999999999999999999/" \
			-e /:7900/q \
			/run/paxos-cluster/1.conf >/run/restored.conf
		paxosctl snapshot restore -c /run/restored.conf /run/backup
		paxosd /run/restored.conf >/run/restored.log 2>&1 &
		echo $! >/run/restored.pid'
	until_true guest 'paxosctl campaign --wait -g 99'
	guest 'paxosctl kv get --raw -g 99 -t 30s leader/latest | grep -x acknowledged'
	[ "$(guest 'paxosctl kv get --raw -g 99 leader/large | md5sum')" = \
		"$(seq 50000 | md5sum)" ]
	# shellcheck disable=SC2016
	guest 'kill $(</run/restored.pid)'
	until_true guest 'paxosctl group del 99'
}

# refused TEXT COMMAND...
refused() {
	if "${@:2}" >"$work/refusal" 2>&1; then
		wrong "not refused: ${*:2}"
	fi
	cat "$work/refusal"
	grep -q "$1" "$work/refusal"
}

show() { PATH=$PWD/build:$PATH paxosctl snapshot show "$1"; }

the_checksum_of_a_snapshot_is_verified() {
	show "$work/backup"
	show - < <(cat "$work/backup")
	{ head -c -32 "$work/backup" && head -c 32 /dev/zero; } >"$work/damaged"
	refused 'does not match the SHA-256' show "$work/damaged"
	refused 'more data' show - < <(head -c -1 "$work/backup")
	refused 'more data' show - < <(cat "$work/backup" && echo)
}

a_snapshot_of_etcd_itself_is_recognized() {
	/usr/bin/etcd --data-dir "$work/etcd" --listen-peer-urls http://127.0.0.1:20091 \
		--listen-client-urls http://127.0.0.1:20090 \
		--advertise-client-urls http://127.0.0.1:20090 >"$work/etcd.log" 2>&1 &
	at=localhost:20090 until_true ctl snapshot save "$work/bbolt"
	refused 'bbolt.*paxos-etcd-migrate' show "$work/bbolt"
	refused 'bbolt.*paxos-etcd-migrate' show - < <(cat "$work/bbolt")
}

check a_snapshot_restores_into_a_new_cluster the_checksum_of_a_snapshot_is_verified \
	a_snapshot_of_etcd_itself_is_recognized
