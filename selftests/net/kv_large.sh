#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Values of 1.5 MiB, from paxosctl through the log to every host, and back.
# Also a transaction of thousands of items, long keys, and bulk.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/device.bash"

kv() { on "$1" paxosctl kv "$2" -t 60s "${@:3}"; }
MOST=1572864
printf -v LONGEST 'long/%04347d' 0

# holds I: by get, by list and by watch, byte for byte.
holds() {
	kv "$1" get --raw large | cmp - "$work/value"
	kv "$1" get --raw --prefix lar | cmp - "$work/value"
	kv "$1" watch large -r "$(<"$work/revision")" -n 1 | cmp - "$work/event"
}

one_byte_more_is_refused() {
	need_module paxos_kv
	cluster up 3 --mtu 9000
	lead 1
	head -c $((MOST * 3 / 4)) /dev/urandom | base64 -w 0 >"$work/value"
	echo | cat "$work/value" - >"$work/more"
	refused 1 "more than $MOST bytes" kv 2 put large <"$work/more"
	refused 1 'a transaction 1638400' \
		kv 2 txn 'then' put-file a "$work/value" put-file b "$work/value"
	refused 1 'no such key' kv 2 get large
}

# The links are slow, so that its fragments take a while.
small_writes_get_in_between_its_fragments() {
	local put
	cluster netem 2 rate 8mbit
	spawn 2 paxosctl kv put -t 60s large -f "$work/value" >"$work/put"
	put=$!
	while kill -0 "$put" 2>"$work/gone"; do
		quietly_on 2 paxosctl kv put -t 60s small 1 >"$work/small"
	done
	wait "$put"
	cluster heal
	sed -n 's/^revision //p' "$work/put" >"$work/revision"
	log_of 1 | sed -n '/fragment 2 of 50/,/fragment 49 of 50/p' | grep -c 'put small' >&2
}

every_host_has_it_byte_for_byte() {
	local i
	{
		printf '%s  put  large  ' "$(<"$work/revision")"
		cat "$work/more"
	} >"$work/event"
	for i in 1 2 3; do
		holds "$i"
	done
	refused 1 'cannot compare values of more than 32 KiB' kv 3 get --quorum large
}

a_queue_carries_any_bytes() {
	head -c "$MOST" /dev/urandom >"$work/item"
	on 3 paxosctl queue push -t 60s jobs <"$work/item"
	on 3 paxosctl queue push jobs --id a second
	on 2 paxosctl queue pop -t 60s --ttl 600s --raw jobs | cmp - "$work/item"
	[ "$(on 1 paxosctl queue pop --raw jobs)" = second ]
}

a_limit_is_refused_for_the_ram_of_another_member() {
	refused 1 'member 3 has [0-9]+ MiB of RAM' kv 2 limit 1T
	kv 2 limit 65M
}

thousands_of_items_are_one_transaction() {
	on 2 application 0 many many >"$work/lease"
	kv 3 get many/0000001000
}

it_survives_a_snapshot_and_a_restart() {
	on 3 paxosctl snapshot save "$work/saved"
	[ "$(stat -c %s "$work/saved")" -gt $((2 * MOST)) ]
	cluster kill 3
	cluster start 3
	holds 3
}

# Host 3 has them from its snapshot.
so_do_notifications() {
	local i
	kv 2 lease revoke "$(<"$work/lease")"
	for i in 1 3; do
		on "$i" paxosctl -j kv get -t 60s many/gone | grep -w '"version":1000' >&2
	done
}

long_keys_and_bulk_are_taken() {
	kv 2 put long/ 0
	kv 2 put "$LONGEST" 1
	kv 2 txn if value "$LONGEST" = 1 'then' put "$LONGEST" 2 get "$LONGEST" | grep -c "$LONGEST"
	refused 1 '4352 bytes at most' kv 2 put "${LONGEST}0" 1
	refused 1 'below lock/.* at most 1024 bytes' kv 2 put "dlm/${LONGEST:4}" 1
	on 2 application 0 bulk bulk/
	kv 3 get bulk/last
}

# A program that does not ask for them, and a kernel subsystem, have buffers of the old size.
released_readers_are_never_given_a_long_key() {
	refused 1 'EMSGSIZE: a key or value is larger' on 2 application 0 list long/
	need_module paxos_kv_user
	device 5 paxos_kv_user
	at 2 5 open 1 60000
	tell 5 allow
	tell 5 get long/
	fails 'Message too long' tell 5 range long/ 40000
	tell 5 close
}

a_long_key_survives_a_snapshot_and_a_restart() {
	on 3 paxosctl snapshot save "$work/saved" >&2
	cluster kill 3
	cluster start 3
	[ "$(kv 3 get --raw "$LONGEST")" = 2 ]
	kv 3 get --prefix long/ | grep -c "^$LONGEST"
}

run_tests one_byte_more_is_refused \
	small_writes_get_in_between_its_fragments every_host_has_it_byte_for_byte \
	a_queue_carries_any_bytes a_limit_is_refused_for_the_ram_of_another_member \
	thousands_of_items_are_one_transaction it_survives_a_snapshot_and_a_restart \
	so_do_notifications long_keys_and_bulk_are_taken \
	released_readers_are_never_given_a_long_key a_long_key_survives_a_snapshot_and_a_restart
