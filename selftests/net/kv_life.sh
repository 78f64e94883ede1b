#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The store of a host begins with the first command on its group. It ends with the
# group, the namespace and the module, whatever was asked of it; and outside the
# initial user namespace it is paid for, and has bounds.

. "${BASH_SOURCE[0]%/*}/lib.sh"

GROUP=77

# lone I OTHERS [OPTION...]: a group in memory on host I, alone or with members
# that nobody hears.
lone() {
	local i=$1 others=$2 other members=()
	shift 2
	for ((other = 2; other <= others + 1; other++)); do
		members+=(-m "$other,127.0.0.1:$((7400 + other))")
	done
	[ -e "$work/key" ] || paxosctl genkey >"$work/key"
	on "$i" paxosctl group add "$GROUP" -k "$work/key" --self 1 --start \
		--cluster "$(printf %032x 7)" --durability memory \
		-m 1,127.0.0.1:7401 "${members[@]}" "$@"
	[ "$others" -gt 0 ] ||
		until_true quietly_on "$i" paxosctl campaign --wait -g "$GROUP"
}
hosts() {
	local i
	for i; do
		logged ip netns add "paxos-$i"
		undo "drop_hosts $i"
		ip -n "paxos-$i" link set lo up
	done
}
# Each store has kernel threads of its own; newer kernels put kworker/R- first.
store_is_there() { grep -qE "^(kworker/R-)?paxos_kv_$GROUP\$" /proc/[0-9]*/comm; }
no_store_is_left() { not store_is_there; }

# Though this host has yet to apply all that happened before.
a_watch_begins_with_what_happens_next() {
	local i
	modprobe paxos_kv
	hosts 1 2
	lone 1 0
	# it takes a while to come to the last one
	on 1 burst -g "$GROUP" -n 3500 -o 64 -t 60000 -r 60000 early \
		>"$work/early"
	on 1 paxosctl kv put -g "$GROUP" before x
	for i in 1 2 3; do
		until_true rmmod paxos_kv
		modprobe paxos_kv
		spawn 1 paxosctl kv watch -g "$GROUP" --prefix '' -n 1 \
			>"$work/first-$i"
		until_true sees_something "$work/first-$i"
		not grep before "$work/first-$i"
	done
	on 1 paxosctl group del "$GROUP"
}
sees_something() {
	quietly_on 1 paxosctl kv put -g "$GROUP" now x
	grep . "$1"
}

a_store_goes_with_its_group() {
	local round
	for ((round = 0; round < $(scaled 20 3); round++)); do
		lone 1 0
		on 1 paxosctl kv put -g "$GROUP" x y
		store_is_there
		on 1 paxosctl group del "$GROUP"
	done
	until_true no_store_is_left
}

# Also one that had stopped before: the log began later by then.
and_so_does_one_that_was_of_no_use() {
	lone 1 0 --log-size 512 --window 64
	on 1 burst -g "$GROUP" -n 700 -o 32 -t 60000 -r 60000 early >"$work/early"
	# It was waiting when that was found out.
	on 1 nlsend -k get "group=u32:$GROUP" timeout=u32:60000 key=text:x |
		tee -a /dev/stderr | grep '^ESTALE .*begins later'
	until_true refused 1 'begins later' on 1 paxosctl kv get -g "$GROUP" -s x
	store_is_there
	on 1 paxosctl group del "$GROUP"
	until_true no_store_is_left
}

# What waits for a quorum longer than anybody will: its asker is long gone.
waits_for_a_quorum() {
	lone "$1" 2
	on "$1" nlsend -k barrier "group=u32:$GROUP" timeout=u32:4294967295 >&2 || true
	on "$1" nlsend -k watch "group=u32:$GROUP" timeout=u32:4294967295 >&2 || true
}

# Each had waited for 17 s before, and would go on for about as long.
no_barrier_holds_up_the_end_of_a_namespace_or_of_the_module() {
	waits_for_a_quorum 1 &
	waits_for_a_quorum 2 &
	wait
	sleep 17
	SECONDS=0
	logged ip netns del paxos-1
	logged rmmod paxos_kv
	until_true no_store_is_left
	say "it took $SECONDS s"
	[ "$SECONDS" -lt 9 ]
	on 2 paxosctl group del "$GROUP"
	modprobe paxos_kv
}

# Whether they were waiting, about to, or late: each is told, and none stays.
gets_that_wait_end_with_their_group() {
	local round
	for ((round = 0; round < $(scaled 20 3); round++)); do
		lone 2 2
		spawn 2 nlsend -k -n 100 get "group=u32:$GROUP" \
			timeout=u32:4294967295 key=text:x </dev/null >"$work/gets"
		[ $((round % 2)) -eq 0 ] || until_true store_is_there
		on 2 paxosctl group del "$GROUP"
		wait
		cat "$work/gets" >&2
		grep '^0 answers, 100 errors$' "$work/gets"
		until_true no_store_is_left
	done
}

# As many as anybody likes to ask for: they would be kernel threads that nobody's
# limit counts.
many_barriers_take_one_thread() {
	local i before
	lone 2 2
	on 2 nlsend -k barrier "group=u32:$GROUP" timeout=u32:1 >&2 || true
	before=$(workers)
	for ((i = 0; i < 60; i++)); do
		quietly_on 2 nlsend -k barrier "group=u32:$GROUP" \
			timeout=u32:4294967295 >>"$work/asked" &
	done
	wait	# each gives up after five seconds; the kernel does not
	say "$before workers before, $(workers) now"
	[ "$(workers)" -lt $((before + 20)) ]
	on 2 paxosctl group del "$GROUP"
}
workers() { cat /proc/[0-9]*/comm | grep -c '^kworker'; }

# As any user may: root of a user namespace, in a network namespace of it.
own() {
	cat >"$work/script"
	unshare --user --map-root-user --net bash -e "$work/script" 2>&1
}
own_group="
	ip link set lo up
	paxosctl group add $GROUP -k '$work/key' --self 1 --start \
		--cluster 00112233445566778899aabbccddeeff \
		--durability memory -m 1,127.0.0.1:7401 --memory 1M
	paxosctl campaign --wait -g $GROUP
"

root_of_a_user_namespace_raises_no_limit() {
	need unshare
	unshare --user true || skip 'no user namespaces'
	allow_userns_groups
	own >"$work/limits" <<-END
		$own_group
		paxosctl kv limit -g "$GROUP" 32M
		paxosctl kv limit -g "$GROUP" 64M
		! paxosctl kv limit -g "$GROUP" 65M || exit
		paxosctl kv status -g "$GROUP"
	END
	cat "$work/limits" >&2
	grep 'initial user namespace' "$work/limits"
	grep "of $((64 << 20)) bytes" "$work/limits"
	lone 2 0
	on 2 paxosctl kv limit -g "$GROUP" 65M
	on 2 paxosctl group del "$GROUP"
}

run_tests \
	a_watch_begins_with_what_happens_next \
	a_store_goes_with_its_group \
	and_so_does_one_that_was_of_no_use \
	no_barrier_holds_up_the_end_of_a_namespace_or_of_the_module \
	many_barriers_take_one_thread \
	gets_that_wait_end_with_their_group \
	root_of_a_user_namespace_raises_no_limit
