#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Queues with workers: paxosctl queue work, and many users of the library while hosts die.
# shellcheck disable=SC2016	# the commands expand their own variables

. "${BASH_SOURCE[0]%/*}/lib.sh"

ITEMS=$(scaled 20000)

queue() { on "$1" paxosctl queue "${@:2}"; }
# holds NAME ITEMS CLAIMED DELAYED DEAD
holds() { quietly_on 1 paxosctl queue list "$1" | grep -qE "^$1 +$2 +$3 +$4 +$5 "; }
has_lines() { [ "$(grep -c "$3" "$1")" -ge "$2" ]; }
gone() { ! kill -0 "$1" 2>/dev/null; }

a_claim_is_extended_and_released_on_another_host() {
	local id token
	need_module paxos_kv
	undo rmmod paxos_kv
	cluster up 3
	queue 1 push --id a old first
	queue 1 push --id b old second
	queue 2 pop --ttl 600s old >"$work/claim"
	read -r id token _ <"$work/claim"
	queue 3 extend old "$id" "$token"
	queue 3 release old "$id" "$token"
	[ "$(queue 3 work -w 0 old -- cat)" = firstsecond ]
	[ -z "$(queue 1 list; on 1 paxosctl kv lease list)" ]
}

a_command_gets_the_bytes_and_may_outlast_the_ttl() {
	{ echo '$(reboot) `x` ;'; head -c 100000 /dev/urandom; } >"$work/item"
	queue 1 push --id 'a b' jobs <"$work/item"
	queue 2 work -w 0 --ttl 3s jobs -- \
		sh -c 'sleep 4; echo "$PAXOS_ITEM $PAXOS_DELIVERIES"; cat' >"$work/got"
	cat <(echo 'a b 1') "$work/item" | cmp - "$work/got"
	holds jobs 0 0 0 0
}

a_failing_item_lets_others_pass_and_becomes_a_dead_letter() {
	queue 1 push --id $'\e[2J' jobs bad >/dev/null
	queue 1 push jobs good
	refused 1 'cannot run' queue 2 work jobs -- nowhere
	[ "$(queue 2 work jobs -- sh -c 'exit 127' || echo $?)" = 127 ]
	holds jobs 2 0 0 0
	queue 1 list | grep -F '\x1b[2J' >&2
	queue 2 work -w 3s --attempts 3 --delay 500ms jobs -- \
		sh -c 'read -r it; echo "$it$PAXOS_DELIVERIES"; [ "$it" = good ]' >"$work/got" 2>"$work/said"
	[ "$(xargs <"$work/got")" = 'bad2 good1 bad3' ]
	grep -F 'item \x1b[2J: attempt 3 ended with status 1; it becomes a dead' "$work/said" >&2
	holds jobs 0 0 0 1
	queue 3 retry jobs | grep ': 1$' >&2
	[ "$(queue 3 work -w 0 jobs -- sh -c 'echo "$PAXOS_DELIVERIES"')" = 1 ]
}

a_command_ends_with_its_claim_and_a_stopped_worker_gives_it_back() {
	local worker
	queue 1 push jobs long
	spawn 3 paxosctl queue work --ttl 3s jobs -- sh -c \
		'setsid sleep 600 & echo $!; wait' >"$work/pids" 2>"$work/said"
	worker=$!
	until_true has_lines "$work/pids" 1 .
	cluster cut 1 3
	cluster cut 2 3
	until_true holds jobs 1 0 0 0
	gone "$(<"$work/pids")"
	cluster heal
	until_true has_lines "$work/pids" 2 .
	kill "$worker"
	until_true has_lines "$work/said" 1 'a second signal'
	kill "$worker"
	wait "$worker"
	gone "$(tail -n 1 "$work/pids")"
	holds jobs 1 0 0 0
}

# start_workers I...
start_workers() {
	local i
	for i; do
		spawn "$i" worker work many 16 >>"$work/events"
		workers[i]=$!
	done
}

an_item_does_not_wake_every_worker() {
	local i before
	for i in {1..12}; do
		spawn $((i % 3 + 1)) paxosctl queue work few -- echo >>"$work/few"
	done
	sleep 1
	before=$(state 1 commit)
	for i in {1..10}; do
		queue 1 push few x >/dev/null
		until_true has_lines "$work/few" "$i" ''
	done
	# A push, an acknowledgement, and at most one claim from each host.
	[ $(($(state 1 commit) - before)) -le 50 ]
	stop_spawned
}

no_item_is_lost_or_claimed_twice_while_workers_and_hosts_die() {
	local i
	local -a workers
	need worker
	queue 1 push --id poison many poison
	on 1 worker push many "$ITEMS"
	start_workers 1 2 3
	for i in 1 2 3; do
		PATIENCE=$((10 * PATIENCE)) until_true has_lines "$work/events" $((i * ITEMS / 5)) 'done'
		kill -KILL "${workers[i]}"
		cluster kill "$i"
		cluster start "$i"
		start_workers "$i"
	done
	PATIENCE=$((10 * PATIENCE)) until_true holds many 0 0 0 1
	stop_spawned
	sort -k1,1 -k2,2n -k3,3n "$work/events" | awk -v items="$ITEMS" '
		function fail(why) { print "item " $1 " " why; failed = 1 }
		$1 != id { id = $1; valid = 0 }
		$4 == "claimed" && $3 < valid && token != $2 { fail("has two claims") }
		$4 == "claimed" { claims++ }
		$4 != "claimed" && token != $2 { token = $2; valid = $3 }
		$4 == "done" && !done[id]++ { n++ }
		$4 == "acknowledged" && acks[id]++ { fail("was acknowledged twice") }
		END { print n " items in " claims " claims"; exit failed || n != items }' >&2
	queue 2 pop --dead many | grep 'poison$' >&2
}

run_tests a_claim_is_extended_and_released_on_another_host \
	a_command_gets_the_bytes_and_may_outlast_the_ttl \
	a_failing_item_lets_others_pass_and_becomes_a_dead_letter \
	a_command_ends_with_its_claim_and_a_stopped_worker_gives_it_back \
	an_item_does_not_wake_every_worker \
	no_item_is_lost_or_claimed_twice_while_workers_and_hosts_die
