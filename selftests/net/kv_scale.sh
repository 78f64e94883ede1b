#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# What the module does for large stores: keeps overtake long entries, long reads hold
# up nobody, many watches wait, and large values reach only readers who know them.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/device.bash"

KEYS=3000
MANY=20000	# ten slices
LARGEST=1572864

kv() { on "$1" paxosctl kv "$2" -t "${PATIENCE}s" "${@:3}"; }
shown() { local text && text=$(cat) && say "$text" && echo "$text"; }
# ask I COMMAND ATTRIBUTE...: over netlink, as it stands.
ask() { on "$1" nlsend -k -a "$2" group=u32:1 "${@:3}" | shown; }
# figure NAME COMMAND...: that of selftests/bench/scale.
figure() { "${@:2}" | shown | awk -v name="$1" '$1 == name { print $3 }'; }
user() { device "$2" paxos_kv_user && at "$1" "$2" open 1 5000; }

keeps_of_many_leases_make_no_entry() {
	need_module paxos_kv_user
	# Host 1 must go on leading without a quorum.
	cluster up 3 --set Election=no
	lead 1
	# Or the agent might set it meanwhile.
	kv 1 limit 64M
	[ "$(figure entries on 2 scale leases 1000 0 2)" -eq 0 ]
}

a_large_deletion_is_swept_beside_the_log() {
	on 2 scale fill 0 "$KEYS"
	on 2 scale stall delete "$KEYS" >&2
	on 2 scale stall recount "$KEYS" >&2
	on 2 scale stall compact "$KEYS" >&2
}

each_of_many_watches_is_woken_by_its_own_key() {
	on 2 scale watches 1100 >&2
	on 2 scale stall wake 500 >&2
}

the_oldest_key_may_have_to_lack_a_sibling() {
	local key
	for key in order/c order/a order/b claim/c; do
		kv 2 put "$key" x
	done
	[[ $(ask 2 get key=text:order/ oldest=u8:1 total=u8:1) == *count=3*key=order/c* ]]
	[[ $(ask 2 get key=text:order/ oldest=u8:1 unless=text:claim/) == *key=order/a* ]]
	[[ $(ask 2 get key=text:order/ unless=text:claim/) == EINVAL* ]]
}

a_subsystem_gets_large_values_only_if_it_allows_them() {
	user 2 5
	user 1 6
	tell 6 allow
	tell 5 watch big 0
	tell 6 watch big 0
	fails 'Message too long' tell 5 large big $((LARGEST + 1))
	tell 5 large big "$LARGEST"
	fails 'Message too long' tell 5 get big
	fails 'Message too long' tell 5 range big 60000
	fails 'Timer expired' tell 5 cas big 0 x
	until_true says 5 end -90
	says 5 events 0
	tell 6 get big
	says 6 bytes "$LARGEST"
	until_true says 6 events 1
}

so_does_a_program() {
	local pair mod
	[[ $(ask 2 get key=text:big) == EMSGSIZE* ]]
	on 2 nlsend -k -d get group=u32:1 key=text:big | grep ^EMSGSIZE >&2
	# A queue's worker must not take the item for an empty one.
	[[ $(ask 2 txn timeout=u32:60000 +item item.section=u8:1 item.what=u8:4 \
		item.key=text:big -) == *outcome=3* ]]
	pair=$(ask 2 get key=text:big large=u8:1)
	[[ $pair =~ size=$LARGEST\ sub=0.*mod=([0-9]+) && $pair != *value=* ]]
	mod=${BASH_REMATCH[1]}
	[[ $(ask 2 watch key=text:big timeout=u32:1 "revision=u64:$mod") == EMSGSIZE* ]]
	pair=("revision=u64:$mod" sub=u32:0)
	[[ $(ask 2 value "${pair[@]}" offset=u32:$((LARGEST - 1))) == *data=* ]]
	[[ $(ask 2 value "${pair[@]}" offset=u32:$((LARGEST + 1))) == EINVAL* ]]
	kv 2 del big
	kv 2 compact "$(field revision "$(on 2 paxosctl -j kv put after x)")"
	[[ $(ask 2 value "${pair[@]}") == ESTALE* ]]
}

a_large_put_waits_for_the_room_that_history_takes() {
	local i
	user 2 5
	kv 2 del --prefix w/
	kv 2 limit 500K
	for i in 1 2 3 4 5; do
		tell 5 large big 120000
	done
	fails 'No space' tell 5 large big 400000
}

a_limit_beyond_the_hosts_memory_is_refused() {
	[[ $(ask 2 limit timeout=u32:60000 limit=u64:$((1 << 40))) == EFBIG*'MiB of RAM'* ]]
}

# Its last fragment is never sent, so the outcome is known.
a_large_put_without_a_quorum_is_not_chosen() {
	user 1 5
	tell 5 wait 300
	cluster cut 1 2
	cluster cut 1 3
	fails 'canceled' tell 5 large never 100000
	cluster heal
	until_true lead 1
	tell 5 wait 30000
	fails 'No such file' tell 5 get never
}

# Without their agents the others cannot vote. If they were cut off, the leader might notice
# first, and refuse the put.
a_group_goes_in_the_middle_of_a_large_put() {
	local pid others=("$(agent_pid 2)" "$(agent_pid 3)")
	user 1 5
	tell 5 wait 60000
	kill -STOP "${others[@]}"
	tell 5 large never 300000 &
	pid=$!
	until_true is_not 1 pending 0
	kill -KILL "${others[@]}"
	cluster down
	not wait "$pid"
}

# The scheduler decides, so once is enough. If they run in the system call, it is never.
own_reads_overtaken() {
	on 1 scale own "$MANY" | shown >"$work/own" &&
		[ "$(grep -c '^overtook_.* [1-9]$' "$work/own")" -eq 3 ]
}

a_short_read_overtakes_long_ones_of_its_own_process() {
	cluster up 1 --durability memory
	lead 1
	on 1 scale past "$MANY"
	until_true own_reads_overtaken
}

more_long_reads_than_are_set_aside_are_all_answered() {
	on 1 scale flood "$MANY" 0 >&2
}

long_reads_that_overlap_do_not_starve_the_sweep() {
	[ "$(figure readers_at_sweep on 1 scale overlap "$MANY")" -eq 6 ]
}

# long_entry FD COMPARES: it is being applied when this returns, because a keep has
# overtaken it. In the end it lacks the room that history takes, so its call would be
# parked and proposed again. Sets chosen, a later slot, and kept, the keep's revision.
long_entry() {
	local lease
	user 1 "$1"
	tell "$1" limit $((64 << 20))
	tell "$1" grant 3600000
	lease=$(said "$1" lease)
	tell "$1" large pad 16000
	tell "$1" large pad 16000
	tell "$1" info
	tell "$1" limit $(($(said "$1" used) + 8000))
	tell "$1" long "$2" 16000
	chosen=$(field slot "$(on 1 paxosctl -j propose after)")
	kept=$(field revision "$(on 1 paxosctl -j kv lease keep -t "${PATIENCE}s" "$lease")")
}
# refusal_stood FD: the call has ended once, with PAXOS_KV_STATUS_NO_SPACE.
refusal_stood() {
	shown <&"$1" >"$work/said"
	[ "$(grep -cxE 'chosen 1|twice 0|status 3' "$work/said")" -eq 3 ]
}

a_subsystem_closes_the_store_in_the_middle_of_its_long_entry() {
	long_entry 5 48
	[ "$kept" -lt "$chosen" ]
	tell 5 close
	refusal_stood 5
	refused 1 'no such key' kv 1 get long
}

a_group_goes_in_the_middle_of_a_long_entry() {
	long_entry 5 48
	[ "$kept" -lt "$chosen" ]
	on 1 paxosctl group del 1
	until_true says 5 chosen 1
	refusal_stood 5
	fails 'shutdown' tell 5 get long
	tell 5 close
}

a_group_goes_while_reads_are_set_aside() {
	cluster down
	cluster up 1 --durability memory
	lead 1
	on 1 scale past "$MANY"
	on 1 scale flood "$MANY" 79 >&2
	on 1 paxosctl group del 1
	# Its workers have ended.
	until_true rmmod paxos_kv_user
	until_true rmmod paxos_kv
}

run_tests keeps_of_many_leases_make_no_entry \
	a_large_deletion_is_swept_beside_the_log \
	each_of_many_watches_is_woken_by_its_own_key \
	the_oldest_key_may_have_to_lack_a_sibling \
	a_subsystem_gets_large_values_only_if_it_allows_them so_does_a_program \
	a_large_put_waits_for_the_room_that_history_takes \
	a_limit_beyond_the_hosts_memory_is_refused \
	a_large_put_without_a_quorum_is_not_chosen a_group_goes_in_the_middle_of_a_large_put \
	a_short_read_overtakes_long_ones_of_its_own_process \
	more_long_reads_than_are_set_aside_are_all_answered \
	long_reads_that_overlap_do_not_starve_the_sweep \
	a_subsystem_closes_the_store_in_the_middle_of_its_long_entry \
	a_group_goes_in_the_middle_of_a_long_entry a_group_goes_while_reads_are_set_aside
