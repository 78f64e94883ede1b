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
	{ echo "head -c $(stat -c %s "$1") >$2; exit"; cat "$1"; } >&"$fd"
	cat <&"$fd"
	exec {fd}>&-
}

a_group_in_memory_serves_beside_the_durable_one() {
	serve 1 memory new
	at=$one ctl put key volatile
	[ "$(at=$one ctl get key --print-value-only)" = volatile ]
	guest 'paxosctl kv get -g 1 memory/key 2>&1 | grep "no such key"'
	delete_new_groups
}

# The write goes to the leader, and a follower sends the snapshot. Revisions are above slots.
a_snapshot_restores_into_a_new_cluster() {
	local host
	for host in 1 2 3; do
		serve $host leader
	done
	guest 'paxosctl campaign --wait -g 1'
	seq 50000 | at=$one ctl put large
	guest 'paxosctl bench -g 1 -n 200 -s 8 put >&2 && paxosctl log -g 1 | grep -c "kv: batch"'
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
	{ head -c -32 "$work/backup"; head -c 32 /dev/zero; } >"$work/damaged"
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

# field NAME: a number in the JSON on standard input.
field() { grep -oP "\"$1\":\"?\K-?[0-9]+"; }
status() { at=$1 ctl endpoint status -w json | field "$2"; }
follows() { [ "$(status "$1" leader)" -eq "$2" ]; }

# ask_host_3 METHOD: while host 3 is cut off, only the guest can reach it.
ask_host_3() {
	guest 'nsenter --net=/run/netns/paxos-3 bash -c "exec 3<>/dev/tcp/127.0.0.1/20010
		printf \"POST /v3/'"$1"' HTTP/1.0\r\nContent-Length: 2\r\n\r\n{}\" >&3
		cat <&3; echo"'
}
has_no_leader() { ask_host_3 maintenance/status | grep 'etcdserver: no leader'; }

# Members 2 and 3 take over within the round of member 1's ballot.
the_term_rises_with_every_move_of_the_leader() {
	local to before after
	guest 'paxosctl campaign --wait -g 1'
	for to in 2 3 2; do
		before=$(at=$one ctl put moved $to -w json | field raft_term)
		ctl move-leader $to | grep "to $to\$"
		follows "localhost:$((19995 + 5 * to))" $to
		until_true follows $one $to
		after=$(at=$one ctl get moved -w json | field raft_term)
		[ "$after" -gt "$before" ]
		[ "$after" -eq "$(status $one raftTerm)" ]
	done
	ctl move-leader 2
	refused 'bad leader transferee' ctl move-leader 9
	curl -s -d '{"targetID":"3"}' "http://$one/v3/maintenance/transfer-leadership" |
		grep 'etcdserver: not leader'
}

ttl() { at=$1 ctl lease timetolive "$2" -w json | field ttl; }
has_aged() { [ "$(ttl $two "$1")" -le 597 ]; }
# no_more_than_the_leader LEASE
no_more_than_the_leader() {
	local leader follower
	leader=$(ttl $two "$1")
	follower=$(ttl $three "$1")
	[ "$follower" -le "$leader" ]
	[ "$follower" -ge "$(ttl $two "$1")" ]
}
connections_of_host_3() {
	guest 'nsenter --net=/run/netns/paxos-3 cat /proc/net/snmp' |
		awk '/^Tcp: [0-9]/ { print $6 }'
}

a_follower_that_was_cut_off_tells_the_leaders_ttl() {
	local lease before
	guest 'nsenter --net=/run/netns/paxos-2 paxosctl campaign --wait -g 1'
	lease=$(at=$two ctl lease grant 600 | cut -d' ' -f2)
	echo "$lease" >"$work/lease"
	guest 'scripts/cluster cut 3 1; scripts/cluster cut 3 2'
	until_true has_no_leader
	until_true has_aged "$lease"
	guest 'scripts/cluster heal'
	until_true follows $three 2
	no_more_than_the_leader "$lease"
	before=$(connections_of_host_3)
	[ "$(curl -s -d "{\"ID\":\"$((16#$lease))\"}" "http://$three/v3/lease/timetolive?[1-30]" |
		grep -o '"grantedTTL":"600"' | wc -l)" -eq 30 ]
	[ "$(connections_of_host_3)" -lt $((before + 10)) ]
}

term_and_ttl_survive_a_restart() {
	local term
	term=$(status $three raftTerm)
	guest 'scripts/cluster kill 3; xargs kill -9 </run/paxos-cluster/etcd-3.pid'
	guest 'scripts/cluster cut 3 1; scripts/cluster cut 3 2; scripts/cluster start 3'
	serve 3 leader
	# Until it has reached a quorum, it answers no other call.
	[ "$(ask_host_3 cluster/member/list | field raft_term)" -eq "$term" ]
	guest 'scripts/cluster heal'
	until_true follows $three 2
	no_more_than_the_leader "$(<"$work/lease")"
	guest 'paxosctl campaign --wait -g 1'
}

check a_group_in_memory_serves_beside_the_durable_one \
	a_snapshot_restores_into_a_new_cluster the_checksum_of_a_snapshot_is_verified \
	the_term_rises_with_every_move_of_the_leader \
	a_follower_that_was_cut_off_tells_the_leaders_ttl term_and_ttl_survive_a_restart \
	a_snapshot_of_etcd_itself_is_recognized
