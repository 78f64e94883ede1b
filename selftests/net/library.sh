#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The shared libpaxosclient with the real module: what our own programs do not
# exercise (application.c), and the example of paxosclient(3).

. "${BASH_SOURCE[0]%/*}/lib.sh"

WATCHES=4000

# alone GROUP COMMAND...: run it as root of a new user namespace, where socket buffers
# stay small, with a group of one member in memory.
alone() {
	# shellcheck disable=SC2016	# for the inner shell
	logged unshare --user --map-root-user --net bash -ec '
		ip link set lo up
		paxosctl group add "$1" -k "$0" --self 1 --start \
			--cluster 00112233445566778899aabbccddeeff \
			--durability memory -m 1,127.0.0.1:7500 >&2
		paxosctl campaign --wait >&2
		exec "${@:2}"' "$work/key" "$@"
}

three_hosts_have_a_store() {
	local limit=/proc/sys/net/core/rmem_max
	need_module paxos_kv
	cluster up 3 --interval 500ms --set Memory=1M
	lead 1
	config_of 1 Key >"$work/key"
	allow_userns_groups
	# The default of 6.1; later kernels allow more.
	undo "echo $(<"$limit") >$limit"
	echo 212992 >"$limit"
}

a_proposed_value_is_in_the_log_of_every_host() {
	local first second i
	first=$(on 2 application 1 propose first)
	second=$(on 3 application 1 propose second)
	for i in 1 2 3; do
		on "$i" application 1 log 0 | diff - <(printf '%s  %s\n' \
			"$first" first "$second" second) >&2
	done
	[ "$(on 1 application 1 log "$second")" = "$second  second" ]
	on 1 application 1 log $((second + 100)) | diff - /dev/null >&2
}

group_0_is_the_only_group() {
	on 1 application 0 propose third
	alone 7 application 0 propose elsewhere
	refused 1 'ENOENT: .*group' on 1 application 2 propose nowhere
	refused 1 'ENOENT: there is no group' unshare --net application 0 propose nowhere
	on 1 paxosctl group add 2 -k "$work/key" --self 1 --durability memory \
		--cluster 00112233445566778899aabbccddeeff -m "1,$(address_of 1):7500"
	refused 1 'ENOTUNIQ: there are 2 groups' on 1 application 0 propose either
	on 1 paxosctl group del 2
}

it_needs_CAP_NET_ADMIN() {
	refused 1 'EPERM' on 1 unshare --user --map-root-user application 0 propose mine
}

a_leader_changes_its_value_and_keeps_its_token() { on 2 application 0 set office; }

a_cancelled_call_gets_no_result() { on 2 application 0 cancel cancelled; }

a_follow_watch_outlasts_its_timeout_and_misses_nothing() {
	local watch
	on 1 paxosctl kv put followed before
	spawn 3 application 0 follow followed >"$work/followed"
	watch=$!
	until_true grep before "$work/followed"
	sleep 3	# longer than its time-out
	on 1 paxosctl kv put followed-not other
	on 2 paxosctl kv put followed after
	on 1 paxosctl kv del followed
	until_true grep '^0' "$work/followed"
	wait "$watch"
	printf '%s\n' '1 before' '2 after' '0 ' | diff - "$work/followed" >&2
}

# stand I: the example on host I, which is candidate number I.
stand() {
	spawn "$1" elect example "host$1" >"$work/led-$1" 2>"$work/lost-$1"
	until_true candidates "$1"
}
candidates() {
	local all
	all=$(quietly_on 3 paxosctl kv get --prefix elect/example/) &&
		[ "$(grep -c . <<<"$all")" -eq "$1" ]
}
# token I: host I has led, always with this token.
token() { awk '{ print $NF }' "$work/led-$1" | uniq | grep -x '[0-9]*'; }

the_example_elects_one_leader_at_a_time() {
	local first second
	stand 1
	first=$!
	stand 2
	second=$!
	stand 3
	until_true token 1
	[ "$(on 2 paxosctl elect --show example)" = "host1  token $(token 1)" ]
	not token 2

	kill -9 "$first"
	until_true token 2
	[ "$(token 2)" -gt "$(token 1)" ]
	not token 3

	# A leader that is cut off stops before the next one starts.
	cluster cut 2 1
	cluster cut 2 3
	until_true token 3
	cp "$work/led-2" "$work/led-until"
	until_true grep 'not the leader: its lease was not renewed' "$work/lost-2"
	not wait "$second"
	cmp "$work/led-2" "$work/led-until"
	[ "$(token 3)" -gt "$(token 2)" ]
	cluster heal

	on 1 paxosctl kv del --reserved --prefix elect/example/
	until_true grep 'not the leader: its key was deleted' "$work/lost-3"
}

it_shares_an_election_with_paxosctl() {
	mkfifo "$work/resign"
	# shellcheck disable=SC2016	# for the inner shell
	spawn 1 paxosctl elect example -- \
		sh -c 'echo $PAXOS_TOKEN; read -r line <"$0"' "$work/resign" >"$work/led-1"
	until_true candidates 1
	stand 2
	until_true token 1
	not token 2
	echo >"$work/resign"
	until_true token 2
	[ "$(token 2)" -gt "$(token 1)" ]
	refused 1 'held by others' on 3 paxosctl elect --wait 1s example -- true
}

thousands_of_watches_resume_without_a_drop() {
	on 2 application 0 resume "$WATCHES"
	on 2 application 0 refollow "$WATCHES"
}

so_they_do_with_small_socket_buffers() {
	alone 7 application 0 resume "$WATCHES"
	alone 7 application 0 refollow "$WATCHES"
}

waiting_watches_starve_no_other_request() { alone 7 application 0 crowd 500; }

a_trimmed_slot_is_stale() {
	local last
	on 1 burst -n 48 -l 30000 -o 1 -r 60000 filler >"$work/acks"
	last=$(on 1 application 1 propose last)
	until_true refused 1 ESTALE on 1 application 1 log 1
	on 1 application 1 log 0 >"$work/log"
	not grep '  first$' "$work/log"
	grep -x "$last  last" "$work/log"
}

run_tests \
	three_hosts_have_a_store \
	a_proposed_value_is_in_the_log_of_every_host \
	group_0_is_the_only_group \
	it_needs_CAP_NET_ADMIN \
	a_leader_changes_its_value_and_keeps_its_token \
	a_cancelled_call_gets_no_result \
	a_follow_watch_outlasts_its_timeout_and_misses_nothing \
	the_example_elects_one_leader_at_a_time \
	it_shares_an_election_with_paxosctl \
	thousands_of_watches_resume_without_a_drop \
	so_they_do_with_small_socket_buffers \
	waiting_watches_starve_no_other_request \
	a_trimmed_slot_is_stale
