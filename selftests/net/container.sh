#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Programs in other network namespaces use one user's grants through paxos-access.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/reload.bash"

export PAXOS_ACCESS=$work/access/alice
plain=(--inh-caps=-all --bounding-set=-all)
as_alice=(setpriv --reuid 1001 --regid 1001 --clear-groups "${plain[@]}")
as_bob=(setpriv --reuid 1002 --regid 1002 --groups '7,2000' "${plain[@]}")
# Two containers, each with the socket of that user. Nobody in them has that uid.
alice=(unshare --net setpriv --reuid 5001 --regid 5001 --clear-groups "${plain[@]}")
bob=("$(type -P env)" "PAXOS_ACCESS=$work/access/bob" "${alice[@]}")
alice() { logged "${alice[@]}" "$@"; }
bob() { logged "${bob[@]}" "$@"; }
wait=(-t "${PATIENCE}s")

# serve NAME COMMAND...: through COMMAND. It is no job, which would end with the test.
serve() {
	local -x PAXOS_ACCESS=$work/access/$1
	rm -f "$PAXOS_ACCESS"
	(spawn 1 lending listen "${@:2}" paxos-access && echo $! >>"$work/access.pids")
}
start_access() {
	serve alice "${as_alice[@]}"
	serve bob "${as_bob[@]}"
	until_true alice paxosctl kv put app/ready yes
	until_true test -S "$work/access/bob"
}
signal_access() { xargs -r kill "$1" <"$work/access.pids"; }
stop_access() { signal_access -KILL && : >"$work/access.pids"; }

without_the_socket_a_program_is_told_what_to_mount() {
	need setpriv unshare
	need_module paxos_kv
	chmod 755 "$work"
	mkdir -m 755 "$work/access"
	cluster up 1
	grants 1 '1001 write app/' '@2000 lock jobs'
	lead 1
	reload 1
	refused 1 'mount .*/run/paxos-access' alice paxosctl kv get app/a
	refused 1 'mount .*/run/paxos-access' alice paxosctl kv get -g 1 app/a
	refused 1 'mount .*/run/paxos-access' bob elect jobs me
}

a_grant_has_the_same_scope_as_on_the_host() {
	undo stop_access
	start_access
	[ "$(on 1 paxosctl kv get "${wait[@]}" --raw app/ready)" = yes ]
	alice paxosctl kv get "${wait[@]}" -g 1 --prefix app/ | grep ready >&2
	refused 1 '"Grant = 1001 read secret"' alice paxosctl kv get secret
	refused 1 '"Grant = 1002 write app/"' bob paxosctl kv put app/a b
	refused 1 EPERM alice application 0 log 0
	alice lending plain
}

ids_and_capabilities_change_nothing() {
	unshare --net paxosctl kv put "${wait[@]}" app/a root
	unshare --net "${as_bob[@]}" paxosctl kv put "${wait[@]}" app/a bob
	refused 1 '"Grant = 1001 lock jobs"' unshare --net "${as_bob[@]}" paxosctl lock jobs -- true
	refused 1 '"Grant = 1001 read secret"' unshare --net paxosctl kv get secret
	refused 1 'EPERM' unshare --net application 0 log 0
	refused 1 'EPERM' unshare --net application 0 propose mine
	on 1 scoped lent
}

a_socket_hears_no_multicast() { on 1 lending hear "paxosctl propose ${wait[*]} news"; }

nor_does_a_user_namespace() {
	local inside=(unshare --user --map-root-user --net)
	alice "${inside[@]}" true || skip "no user namespaces"
	alice "${inside[@]}" paxosctl kv put "${wait[@]}" app/a b
	refused 1 '"Grant = 1002 read app/"' bob "${inside[@]}" paxosctl kv get --prefix app/
	refused 1 EPERM alice "${inside[@]}" application 0 propose mine
	alice "${inside[@]}" lending plain
}

unused_sockets_count_against_their_user_alone() {
	logged lending hoard "${bob[*]} paxosctl lock --ttl 600s jobs -- true" \
		>"$work/hoard"
	grep -x '512: a user may have at most 512 sockets' "$work/hoard" >&2
	until_true unshare --net paxosctl kv get app/a
}

a_client_does_not_wait_for_ever() {
	signal_access -STOP
	refused 1 'paxos-access at .*timed out' alice paxosctl kv get -t 200ms app/a
	on 1 paxosctl kv get "${wait[@]}" app/a >&2
	stop_access
	until_true refused 1 'paxos-access at .*refused' alice paxosctl kv get app/a
}

it_does_not_start_with_capabilities() {
	refused 3 'paxos-access@USER.socket' on 1 timeout "$PATIENCE" lending listen paxos-access
	start_access
}

a_worker_outlasts_restarts_and_ends_with_its_grant() {
	local worker holder
	# shellcheck disable=SC2016	# for the inner shell
	spawn 1 "${bob[@]}" paxosctl queue work --ttl 15s jobs -- \
		sh -c 'item=$(cat); echo "$item"; [ "$item" != long ] || exec sleep 9999' \
		>"$work/worked" 2>&1
	worker=$!
	on 1 paxosctl queue push "${wait[@]}" jobs first
	until_true grep -x first "$work/worked"
	stop_access
	start_access
	cluster kill --agent 1
	cluster start 1
	lead 1
	spawn 1 "${bob[@]}" paxosctl lock --ttl 15s jobs -- sh -c 'echo held; exec sleep 9999' \
		>"$work/held" 2>&1
	holder=$!
	on 1 paxosctl queue push "${wait[@]}" jobs long
	until_true grep -x long "$work/worked"
	until_true grep -x held "$work/held"

	grants 1 '1001 write app/'
	reload 1
	on 1 paxosctl lock --ttl 600s --wait "${PATIENCE}s" jobs -- true
	until_true refused 0 long on 1 paxosctl queue pop jobs
	not wait "$worker"
	not wait "$holder"
	cat "$work/worked" "$work/held" >&2
	refused 1 'uid 1002 of the host needs a Grant' bob paxosctl lock jobs -- true
}

run_tests \
	without_the_socket_a_program_is_told_what_to_mount \
	a_grant_has_the_same_scope_as_on_the_host \
	ids_and_capabilities_change_nothing \
	a_socket_hears_no_multicast \
	nor_does_a_user_namespace \
	unused_sockets_count_against_their_user_alone \
	a_client_does_not_wait_for_ever \
	it_does_not_start_with_capabilities \
	a_worker_outlasts_restarts_and_ends_with_its_grant
