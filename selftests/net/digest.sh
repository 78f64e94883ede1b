#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# All members have the same log, but one applies it differently to its store. It is
# found out, serves nothing, and reloads; without a majority a person decides.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/counted.bash"
DIVERGES=1

kv() { on "$1" paxosctl kv "$2" -t "${PATIENCE}s" "${@:3}"; }
has() { [ "$(kv "$1" get "$2")" = "$2  $3" ]; }
serves_nothing() { refused 1 'or its store does' on "$1" paxosctl kv get -s first; }
# agreed I...: each has seen a majority with its digest, at the present slot or later.
agreed() {
	local i commit
	commit=$(state "$1" commit)
	for i; do
		until_true agreed_at "$i" "$commit"
		is "$i" differs false
	done
}
agreed_at() { [ "$(state "$1" agreed_slot)" -ge "$2" ]; }
# breaks KEY I...: each of these members stores another value than "right".
breaks() {
	local i set=0
	for i in "${@:2}"; do set=$((set | 1 << (i - 1))); done
	logged modprobe paxos_corrupt stores="$set"
	kv 1 put "$1" right
	for i in "${@:2}"; do until_true is_broken "$i"; done
	rmmod paxos_corrupt
}
is_broken() { (($(</sys/module/paxos_corrupt/parameters/stores) >> ($1 - 1) & 1 ^ 1)); }
set_aside() { find "$(directory "$1")" -name '*.diverged' | grep .; }

an_idle_group_is_compared_without_a_log_entry() {
	local commit
	grep -qw register_kprobe /proc/kallsyms || skip "no kprobes"
	need_module paxos_kv
	cluster up 3 --set LogSize=512 --set Window=128 --set SnapshotAfter=1M
	lead 1
	until_true kv 1 put first value
	commit=$(state 1 commit)
	agreed 1 2 3
	is 1 commit "$commit"
}

load_compaction_snapshots_and_restarts_raise_no_alarm() {
	local i writer
	kv 1 limit 256K
	kv 1 lease grant 1s
	spawn 1 kv_burst key "$(scaled 2000 700)" 1000 16 20
	writer=$!
	on 2 paxosctl snapshot save "$work/saved"
	cluster kill 3
	wait "$writer"
	cluster start 3
	until_true is_even 1 2 3
	until_true on 3 paxosctl snapshot save "$work/saved"
	cluster kill 3
	cluster start 3
	cluster kill --agent 2
	cluster start 2
	until_true kv 2 put second value
	agreed 2 1 3
	grep 'loading the snapshot' "$PAXOS_RUN/3.log" >&2
	for i in 1 2 3; do not grep 'is not served' "$PAXOS_RUN/$i.log" >&2; done
}

# The lease is shorter than the reload.
one_that_differs_reloads_and_keeps_its_lease() {
	local i lease
	lease=$(field lease "$(on 3 paxosctl -j kv lease grant "$(term 2s 10s)")")
	[ "$(on 3 nlsend -k fence-keep group=u32:1 "lease=u64:$lease")" = ok ]
	breaks third 3
	until_true is 3 reloads 1
	until_true has 3 third right
	set_aside 3 >&2
	grep "the state of 'kv' differs from that of member 1, 2 at slot" "$PAXOS_RUN/3.log" >&2
	dmesg | grep "the state of 'kv' differs" >&2
	agreed 1 2 3
	[ "$(on 3 nlsend -k fence-keep group=u32:1 "lease=u64:$lease")" = ok ]
	[ "$(on 3 nlsend -k fence-keep group=u32:1)" = ok ]
	for i in 1 2; do not grep 'is not served' "$PAXOS_RUN/$i.log" >&2; done
}

# Cut off, member 2 replays its log wrongly, and saves the result.
a_wrong_snapshot_is_not_loaded_again() {
	local wrong
	kv 1 put fourth right
	until_true is_idle 2
	cluster kill 2
	logged modprobe paxos_corrupt stores=2 key=fourth
	cluster cut 1 2
	cluster cut 2 3
	cluster start 2
	until_true is_broken 2
	rmmod paxos_corrupt
	until_true refused 2 'may be stale' on 2 paxosctl snapshot save -t 100ms "$work/saved"
	wrong=$(snapshots 2 | tail -n 1)
	cluster kill 2
	cluster heal
	cluster start 2
	until_true [ -e "$wrong.diverged" ]
	cluster kill 2
	cluster start 2
	until_true has 2 fourth right
	agreed 1 2 3
	is 2 reloads 0
}

if_all_differ_none_serves() {
	local i
	refused 1 'no state on this member waits' on 1 paxosctl trust
	breaks fifth 2 3
	for i in 1 2 3; do
		until_true is "$i" differs true
		serves_nothing "$i"
		refused 1 'No majority decides.*paxosctl trust' on "$i" paxosctl status --check
	done
	refused 1 unhealthy on 1 paxosctl health
	refused 1 'state differs' on 2 paxosctl snapshot save "$work/saved"
	on 2 paxosctl snapshot save --rescue "$work/rescued"
	cluster kill --agent 1
	cluster start 1
	until_true refused 1 'No majority decides' on 1 paxosctl status --check
	serves_nothing 1
}

until_a_person_decides() {
	local i
	refused 1 'only root' on 1 setpriv --reuid 65534 paxosctl trust
	on 1 paxosctl trust
	for i in 1 2 3; do until_true has "$i" fifth right; done
	agreed 1 2 3
	is 1 reloads 0
	for i in 1 2 3; do until_true on "$i" paxosctl status --check; done
	rolling_reboot 1 2 3
}

run_tests \
	an_idle_group_is_compared_without_a_log_entry \
	load_compaction_snapshots_and_restarts_raise_no_alarm \
	one_that_differs_reloads_and_keeps_its_lease \
	a_wrong_snapshot_is_not_loaded_again \
	if_all_differ_none_serves \
	until_a_person_decides
