#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Fencing, the DLM and lease keeps go on when clients have filled the store, or have
# taken all places for requests.

. "${BASH_SOURCE[0]%/*}/lib.sh"

kv() { on 1 paxosctl kv "$1" -t "${PATIENCE}s" "${@:2}"; }
grant() { field lease "$(on 1 paxosctl -j kv lease grant "$@")"; }

# begin COMMAND...: a part of paxos-dlm on host 1.
begin() { coproc PART { exec nsenter --net=/run/netns/paxos-1 "$@"; }; }
tell() { echo "$*" >&"${PART[1]}"; }
# hears PATTERN: its next line.
hears() {
	local line
	read -r -t "$PATIENCE" line <&"${PART[0]}" && say "$line" && [[ $line =~ ^$1$ ]]
}
asked() { tell "${@:2}" && hears "$1"; }

# flood COUNT COMMAND [ATTRIBUTE...]: requests whose answers nobody reads.
flood() {
	spawn 1 nlsend -k -n "$1" "$2" group=u32:1 timeout=u32:600000 "${@:3}" </dev/null
}

the_dlm_writes_to_a_full_store() {
	need_module paxos_kv
	cluster up 3
	lead 1
	kv limit 100
	begin storing 1
	asked '0 .*' timeout 60000
	asked '1 .*' put view 0 new
	[ "$(field value "$(on 3 paxosctl -j kv get view)")" = new ]
	refused 1 'no space' kv put other x
	refused 1 'no space' kv lease grant 10s
}

# The fence needs a lease and a key of its own, and a claim on the dead host.
a_dead_host_is_fenced_although_the_store_is_full() {
	kv limit 64M
	kv put --reserved "dlm/fence/$(grant 1s)" \
		'id=3 life=0000000000000033 lease=9000 watchdog=0 program=0 disks=0 name=dead'
	kv limit 100
	printf '#!/bin/sh\ncat >%s\n' "$work/fenced" >"$work/program"
	chmod 700 "$work/program"
	begin fencing 1 1 a1 60000 "command=$work/program"
	hears ready
	until_true asked ok 'done' 3 33
	grep nodename=dead "$work/fenced" >&2
	tell end
	wait
}

in_a_full_store_posix_locks_are_refused_but_can_be_released() {
	kv limit 64M
	plocking full >&2
}

no_watch_is_left() {
	on 1 nlsend -k watch group=u32:1 timeout=u32:1 | grep EAGAIN >&2
}
warns_of_watches() { nap 500 && refused 0 'warning: .* of the 16384 watches' on 1 paxosctl status; }
the_dlm_watches_when_clients_have_taken_all_watches() {
	kv limit 64M
	flood 13500 watch key=text:never
	until_true warns_of_watches
	flood 3000 watch key=text:never
	until_true no_watch_is_left
	begin storing 1
	asked '0 .*' watch news
	kv put news x
	asked news news $((PATIENCE * 1000))
	no_watch_is_left
}

# The leader renews it in memory, from when it has kept all leases in the log.
keeps() { on 1 paxosctl kv lease keep -t "${PATIENCE}s" "$1"; }
has_kept_all() { on 1 paxosctl log | grep 'lease keep all' >&2; }

# keeps_fill PLACES LEASE: that does not exist, so they go through the log. One at a time,
# because keeps that come together share an entry.
keeps_fill() {
	local pending
	for ((pending = $(state 1 pending) + 1; pending <= $1; pending++)); do
		flood 1 keep "lease=u64:$2"
		until_true is 1 pending "$pending"
	done
	on 1 nlsend -k -a keep group=u32:1 timeout=u32:600000 "lease=u64:$2" | grep outcome=2 >&2
}

# While the agent is stopped nothing is chosen, so every request keeps its place.
no_kind_of_request_takes_the_places_of_a_more_urgent_one() {
	local client lock host
	cluster down
	cluster up 1
	lead 1
	client=$(grant 600s --id 7) lock=$(grant 600s) host=$(grant 600s)
	# This is answered by the store's next tick, which sets the places aside.
	on 1 nlsend -k watch group=u32:1 timeout=u32:2
	until_true has_kept_all
	begin storing 1
	asked '0 .*' timeout 600000
	kill -STOP "$(agent_pid 1)"
	flood 1200 txn
	until_true is 1 pending 896
	on 1 nlsend propose group=u32:1 timeout=u32:1 value=text:x | grep EAGAIN >&2
	keeps_fill 928 "${client%?}6"
	keeps_fill 976 "$((lock + 1000000))"
	keeps "$client"
	keeps "$lock"
	flood 200 txn reserve=u8:1
	until_true is 1 pending 1000
	tell put view 0 new
	until_true is 1 pending 1001
	on 1 nlsend -k fence-keep group=u32:1 "lease=u64:$host"
	until_true is 1 pending 1002
	kill -CONT "$(agent_pid 1)"
	hears '1 .*'
	on 1 nlsend -k fence-keep group=u32:1
}

run_tests \
	the_dlm_writes_to_a_full_store \
	a_dead_host_is_fenced_although_the_store_is_full \
	in_a_full_store_posix_locks_are_refused_but_can_be_released \
	the_dlm_watches_when_clients_have_taken_all_watches \
	no_kind_of_request_takes_the_places_of_a_more_urgent_one
