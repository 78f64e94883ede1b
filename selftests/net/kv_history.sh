#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# By default history gives way when the store nears its limit.

. "${BASH_SOURCE[0]%/*}/lib.sh"

kv() { on "$1" paxosctl kv "$2" -t "${PATIENCE}s" "${@:3}"; }
# store I NAME: a field of the store's status, once host I has applied everything.
store() {
	kv "$1" get first >/dev/null && field "$2" "$(on "$1" paxosctl -j kv status)"
}
agree() { [ "$(store 1 "$1")" = "$(store 2 "$1")" ] && [ "$(store 2 "$1")" = "$(store 3 "$1")" ]; }
is_quiet() {
	local revision
	revision=$(store 1 revision) && sleep 1.2 && [ "$(store 1 revision)" = "$revision" ]
}
was_compacted() { [ "$(store 1 compacted)" -gt 0 ]; }

nothing_is_compacted_before_the_store_nears_its_limit() {
	need_module paxos_kv
	cluster up 3
	lead 1
	until_true kv 2 put first value
	kv 1 limit 256K
	on 2 kv_burst key 50 4000 1
	is_quiet
	[ "$(store 1 compacted)" = 0 ]
}

then_only_the_oldest_history_goes() {
	local revision
	revision=$(store 1 revision)
	on 2 kv_burst key 8 4000 1
	until_true was_compacted
	kv 3 get key -r $((revision - 20)) >/dev/null
	refused 1 'was compacted' kv 3 get key -r $((revision - 45))
}

# Each host has more under way than the whole store can hold.
fast_writers_on_all_hosts_are_never_refused() {
	local i watcher
	local -a writers
	spawn 3 paxosctl kv watch -t "${PATIENCE}s" quiet -n 2 -r "$(store 3 revision)" >"$work/event"
	watcher=$!
	kv 1 put quiet begun
	until_true grep -q begun "$work/event"
	for i in 1 2 3; do
		spawn "$i" kv_burst "key$i" "$(scaled 200 40)" 8000 40
		writers+=($!)
	done
	for i in "${writers[@]}"; do wait "$i"; done
	[ "$(field version "$(on 1 paxosctl -j kv get key2)")" = "$(scaled 200 40)" ]
	kv 1 put quiet news
	wait "$watcher"
	grep news "$work/event" >&2
	until_true agree used
	until_true agree compacted
	[ "$(store 3 full)" = false ]
}

# Released versions of paxosctl send the command without a number.
history_all_turns_it_off_and_auto_on_again() {
	local compacted
	until_true is_quiet
	on 1 nlsend -k history group=u32:1 timeout=u32:60000
	compacted=$(store 2 compacted)
	refused 1 'status 3' on 2 kv_burst key 40 8000 1
	[ "$(store 3 compacted)" = "$compacted" ]
	kv 3 status | grep 'all history is kept, full' >&2
	kv 3 history auto
	on 2 kv_burst key 40 8000 1
	[ "$(store 3 full)" = false ]
}

# The entry as 444919a wrote it: a header of type 7, and two zeros.
history_all_of_an_older_build_is_said_again() {
	on 1 nlsend propose group=u32:1 timeout=u32:10000 \
		"value=hex:50584b560107$(printf '00%.0s' {1..34})"
	until_true keeps_all 2
	until_true is_quiet
	kv 3 history auto
}
keeps_all() { kv "$1" status | grep 'all history is kept' >&2; }

a_store_full_of_live_data_refuses_and_rests() {
	kv 1 limit $(($(store 1 live) + 5000))
	on 2 kv_burst key 10 4000 4
	refused 1 'status 3' on 2 kv_burst key 1 20000 1
	[ "$(store 3 full)" = true ]
	until_true is_quiet
	kv 1 del --prefix key
	on 2 kv_burst key 1 20000 1
}

run_tests \
	nothing_is_compacted_before_the_store_nears_its_limit \
	then_only_the_oldest_history_goes \
	fast_writers_on_all_hosts_are_never_refused \
	history_all_turns_it_off_and_auto_on_again \
	history_all_of_an_older_build_is_said_again \
	a_store_full_of_live_data_refuses_and_rests
