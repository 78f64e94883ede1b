#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Whatever an ordinary user says to the modules, as root of namespaces of their
# own, others go on, and nothing of it stays.
#
# PAXOS_FUZZ_SECONDS: how long (10); PAXOS_FUZZ_SEED: to say the same once more.
# A round whose number the kernel's log has last is run alone by
# "unshare --user --map-root-user --net nlfuzz -s SEED -r ROUND -v", with userns_groups=Y.

. "${BASH_SOURCE[0]%/*}/lib.sh"

nobody=(setpriv --reuid 65534 --regid 65534 --clear-groups --inh-caps=-all
	--bounding-set=-all)

# Its rounds are told to the kernel's log, which outlives the kernel.
an_ordinary_user_says_anything() {
	local seed=${PAXOS_FUZZ_SEED:-$SEED} code=0
	need setpriv unshare
	need_module paxos_kv
	"${nobody[@]}" unshare --user true || skip "no user namespaces"
	allow_userns_groups
	cluster up 1
	lead 1
	echo on >/proc/sys/kernel/printk_devkmsg
	logged "${nobody[@]}" unshare --user --map-root-user --net \
		nlfuzz -s "$seed" -t "${PAXOS_FUZZ_SECONDS:-10}" \
		>"$work/fuzz" 2>/dev/kmsg || code=$?
	cat "$work/fuzz" >&2
	[ "$code" -eq 0 ] || dmesg | grep 'nlfuzz: ' | tail -n 5 >&2
	[ "$code" -eq 0 ] || wrong "nlfuzz -s $seed ended with status $code"
}

others_go_on() {
	on 1 paxosctl propose 'after'
	on 1 paxosctl kv put after all
	[ "$(on 1 paxosctl kv get --raw after)" = all ]
}

# Each of these waits for what was left.
nothing_of_it_stays() {
	cluster down
	timeout "$PATIENCE" unshare --net true
	let_go_of_users paxos
	timeout "$PATIENCE" rmmod paxos
}

run_tests an_ordinary_user_says_anything others_go_on nothing_of_it_stays
