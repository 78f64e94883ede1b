#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Plenty of memory is free, but no contiguous block above 16 KiB: paxos_fragmented makes
# the page allocator refuse those. The links carry jumbo frames, which exceed a page.

. "${BASH_SOURCE[0]%/*}/lib.sh"

kv() { on "$1" paxosctl kv "$2" -t "${PATIENCE}s" "${@:3}"; }
REFUSED=/sys/module/paxos_fragmented/parameters/refused

# Begin a test: fragment the memory, and set $leader and $follower.
fragment() {
	if [ ! -e "$REFUSED" ]; then
		need_module paxos_fragmented
		undo rmmod paxos_fragmented
	fi
	echo N >"$REFUSED"
	until_true knows_leader 1
	follower=$((leader % 3 + 1))
}
large_blocks_were_refused() { [ "$(<"$REFUSED")" = Y ]; }

new_value() { head -c $(($1 * 3 / 4)) /dev/urandom | base64 -w 0 >"$work/value"; }
is_value() { cmp - "$work/value"; }
is_line() { tr -d '\n' | is_value; }
log_has_value() { quietly_on "$1" paxosctl log --from "$2" --to "$2" --raw | is_line; }

# propose_largest I: all hosts get the value that host I proposes.
propose_largest() {
	local json i
	new_value 32768
	json=$(on "$1" paxosctl -j propose -t "${PATIENCE}s" -f "$work/value")
	for i in 1 2 3; do
		until_true log_has_value "$i" "$(field slot "$json")"
	done
}

# chosen_burst I COUNT BYTES
chosen_burst() {
	on "$1" burst -n "$2" -l "$3" -o 64 -t "${PATIENCE}000" -r "${PATIENCE}000" \
		"burst-$RANDOM" >"$work/acks"
	all_chosen "$work/acks" "$2"
}

reads_return_what_was_written_before() {
	local i
	need_module paxos_kv
	cluster up 3 --mtu 9000
	for i in 1 2 3; do
		until_true is "$i" level 7
	done
	new_value 32000
	kv 1 put old/large -f "$work/value"
	on 1 kv_burst many 40 3000 8 40
	kv 1 get --prefix many/ >"$work/many"
	kv 1 txn 'then' get many/0 get old/large get many/1 | grep / >"$work/txn"
	fragment
	for i in "$leader" "$follower"; do
		kv "$i" get --raw old/large | is_value
		kv "$i" get --prefix many/ | cmp - "$work/many"
		kv "$i" txn 'then' get many/0 get old/large get many/1 | grep / | cmp - "$work/txn"
		on "$i" nlsend -k -d get group=u32:1 key=text:old/ | grep -x ok
	done
	large_blocks_were_refused
}

the_status_is_shown_to_any_user() {
	need setpriv
	fragment
	on 1 setpriv --reuid 65534 --regid 65534 --clear-groups paxosctl -j status |
		grep -c '"leader":'
	# With 16 KiB pages, kmalloc() may find room for it in a slab that it already has.
	grep -Eq '^KernelPageSize: +16 ' /proc/self/smaps || large_blocks_were_refused
}

# The three hosts together need more blocks for each large burst than their pool holds.
bursts_commit_while_a_lease_is_renewed() {
	local i lease puts
	fragment
	lease=$(kv 1 lease grant 3600s | sed -n 's/^lease //p')
	for i in "$leader" "$follower"; do
		spawn "$i" kv_burst burst 64 3000 64
		puts=$!
		kv "$i" lease keep "$lease"
		wait "$puts"
		chosen_burst "$i" 24 32768
		kv "$i" lease keep "$lease"
	done
	until_true is_even 1 2 3
	large_blocks_were_refused
}

is_durable() {
	local seen
	read_state "$1" durable && [ "$seen" -ge "$2" ]
}

# pile_up COUNT: that many votes of 3 KB wait for the follower's agent, which then writes them.
pile_up() {
	local agent code=0
	agent=$(agent_pid "$follower")
	until_true is_durable "$follower" "$(state "$follower" lsn)"
	kill -STOP "$agent"
	chosen_burst "$leader" "$1" 3000 && until_true is_even 1 2 3 || code=$?
	kill -CONT "$agent"
	[ "$code" -eq 0 ]
	until_true is_durable "$follower" "$(state "$follower" lsn)"
}

records_that_pile_up_reach_the_disk() {
	fragment
	pile_up 10
	pile_up 50
	large_blocks_were_refused
}

small_records_do_so_even_if_the_pool_is_empty() {
	fragment
	modprobe paxos_fail symbol=paxos_block_get every=1
	pile_up 12	# more than the largest slab object, which is two pages of up to 16 KiB
	[ "$(</sys/module/paxos_fail/parameters/failed)" -gt 0 ]
}

was_followed() { tail -c 32769 "$work/followed" | is_line; }
the_largest_values_reach_the_log_and_its_listeners() {
	local i
	fragment
	spawn "$follower" paxosctl log --follow --values --raw \
		--from "$(state "$follower" commit)" >"$work/followed"
	for i in "$leader" "$follower"; do
		propose_largest "$i"
		until_true was_followed
	done
	large_blocks_were_refused
}

# put_and_read I BYTES: host I writes; the leader and the follower get and watch.
put_and_read() {
	local i revision
	new_value "$2"
	revision=$(kv "$1" put large -f "$work/value" | sed -n 's/^revision //p')
	for i in "$leader" "$follower"; do
		kv "$i" get --raw large | is_value
		kv "$i" watch large -r "$revision" -n 1 |
			cmp - <(printf '%s  put  large  ' "$revision" && cat "$work/value" && echo)
	done
}

the_largest_values_of_the_store_are_read_and_watched() {
	fragment
	put_and_read "$leader" 32000
	put_and_read "$follower" 16380
	put_and_read "$leader" 1572864
	put_and_read "$follower" 1572864
	large_blocks_were_refused
}

a_host_restarts_from_its_snapshot_and_catches_up() {
	fragment
	on "$follower" paxosctl snapshot save "$work/saved"
	cluster kill "$follower"
	chosen_burst "$leader" 4 32768
	cluster start "$follower"
	kv "$follower" get --raw large | is_value
	large_blocks_were_refused
}

run_tests \
	reads_return_what_was_written_before \
	the_status_is_shown_to_any_user \
	bursts_commit_while_a_lease_is_renewed \
	records_that_pile_up_reach_the_disk \
	small_records_do_so_even_if_the_pool_is_empty \
	the_largest_values_reach_the_log_and_its_listeners \
	the_largest_values_of_the_store_are_read_and_watched \
	a_host_restarts_from_its_snapshot_and_catches_up
