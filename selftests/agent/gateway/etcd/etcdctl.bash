# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Debian's etcdctl, as its users type it. Three hosts serve.

: "${work:?}" "${all:?}"

what_is_put_on_one_host_is_got_on_another() {
	serve 1 ctl
	serve 2 ctl
	serve 3 ctl
	at=localhost:20000 ctl put greeting 'hello, world'
	[ "$(at=localhost:20005 ctl get greeting --print-value-only)" = 'hello, world' ]
	[ "$(at=localhost:20010 ctl put greeting again --prev-kv | sed -n 3p)" = \
		'hello, world' ]
	[ "$(ctl get greeting -w fields | sed -n 's/^"Version" : //p')" = 2 ]
	[ "$(ctl member list | wc -l)" -eq 3 ]
	ctl endpoint health
}

ranges_are_sorted_and_cut() {
	local i
	for i in 1 2 3 4 5; do
		ctl put "dir/$i" "value $((6 - i))"
	done
	[ "$(ctl get --prefix dir/ --print-value-only | wc -l)" -eq 5 ]
	[ "$(ctl get --prefix dir/ --keys-only --limit 2 | xargs)" = 'dir/1 dir/2' ]
	[ "$(ctl get dir/2 dir/4 --keys-only | xargs)" = 'dir/2 dir/3' ]
	[ "$(ctl get --prefix dir/ --sort-by VALUE --keys-only | xargs)" = \
		'dir/5 dir/4 dir/3 dir/2 dir/1' ]
	[ "$(ctl del dir/2 dir/4)" = 2 ]
	[ "$(ctl del --prefix dir/)" = 3 ]
}

a_transaction_does_one_or_the_other() {
	ctl put balance 10
	printf '%s\n' 'value("balance") = "10"' '' 'put balance 5' 'get balance' '' \
		'get balance' '' | ctl txn | tee "$work/txn"
	grep -qx SUCCESS "$work/txn"
	[ "$(tail -n 1 "$work/txn")" = 5 ]
	printf '%s\n' 'value("balance") = "10"' '' 'put balance 0' '' 'get balance' '' |
		ctl txn | tee "$work/txn"
	grep -qx FAILURE "$work/txn"
	[ "$(tail -n 1 "$work/txn")" = 5 ]
	# Another host has to hear of what was put here before it reads.
	at=localhost:20000 ctl put balance 20
	printf '%s\n' 'value("balance") = "20"' '' 'get balance' '' '' |
		at=localhost:20005 ctl txn | tee "$work/txn"
	grep -qx SUCCESS "$work/txn"
	[ "$(tail -n 1 "$work/txn")" = 20 ]
}

a_watch_sees_all_in_order() {
	local i revision
	revision=$(ctl put seen/0 first -w fields | sed -n 's/^"Revision" : //p')
	etcdctl --endpoints localhost:20005 watch --prefix seen/ --rev "$revision" \
		>"$work/watch" &
	for i in 1 2 3 4 5; do
		ctl put "seen/$i" x
	done
	ctl del --prefix seen/
	until_true has_lines "$work/watch" 30
	[ "$(sed -n '/^PUT$/{n;p}' "$work/watch" | xargs)" = \
		'seen/0 seen/1 seen/2 seen/3 seen/4 seen/5' ]
	[ "$(grep -c '^DELETE$' "$work/watch")" -eq 6 ]
}
has_lines() { [ "$(wc -l <"$1")" -ge "$2" ]; }

# etcd differs here, so the differential test leaves this case out.
a_compaction_keeps_all_events_of_its_revision() {
	local revision
	revision=$(compact_after 'put zz first' 'del zz --from-key')
	[ -z "$(ctl get zz)" ]
	[ "$(events_since "$revision")" = 'PUT zz first DELETE zz PUT zz last' ]
	revision=$(compact_after 'del zz --from-key' 'put zz again')
	[ "$(ctl get zz --print-value-only)" = again ]
	[ "$(events_since "$revision")" = 'DELETE zz PUT zz again PUT zz last' ]
}
# compact_after OPERATION...: run a transaction, compact at its revision, and print that.
compact_after() {
	local revision
	revision=$(printf '%s\n' '' "$@" '' '' | ctl txn -w json |
		grep -o '"revision":[0-9]*' | sed -n '1s/.*://p')
	ctl compact --physical "$revision" >&2 || return
	echo "$revision"
}
# events_since REVISION: those of zz, up to a put that marks the end.
events_since() {
	ctl put zz last >&2
	: >"$work/both"
	etcdctl --endpoints localhost:20005 watch zz --rev "$1" >"$work/both" &
	until_true grep -qx last "$work/both" >&2
	kill $!
	xargs <"$work/both"
}

a_value_has_up_to_one_and_a_half_mib() {
	local revision watcher
	seq 300000 | tr '\n' ' ' >"$work/numbers"
	head -c 1572864 "$work/numbers" >"$work/large"
	revision=$(at=localhost:20000 ctl put large -w fields <"$work/large" |
		sed -n 's/^"Revision" : //p')
	echo | cat "$work/large" - >"$work/line"
	at=localhost:20005 ctl get large --print-value-only | cmp - "$work/line"
	printf '{"key":"bGFyZ2U=","value":"%s"}' "$(base64 -w 0 "$work/large")" |
		curl -sf --data-binary @- http://localhost:20010/v3/kv/put
	: >"$work/events"
	etcdctl --endpoints localhost:20005 watch large --prev-kv --rev "$revision" \
		>"$work/events" &
	watcher=$!
	until_true has_lines "$work/events" 8
	kill $watcher
	sed -n '3p; 6p; 8p' "$work/events" | cmp - <(cat "$work/line"{,,})
	ctl put large <"$work/line" >"$work/put" 2>&1 || true
	grep 'request is too large' "$work/put"
	ctl del large --prev-kv | tail -n 1 | cmp - "$work/line"
}

keys_end_with_their_lease() {
	local lease keeper
	lease=$(ctl lease grant 3 | awk '{ print $2 }')
	etcdctl --endpoints "$all" lease keep-alive "$lease" &
	keeper=$!
	ctl put mortal x --lease "$lease"
	[ "$(ctl lease timetolive "$lease" --keys | grep -c mortal)" -eq 1 ]
	[ "$(ctl get mortal --print-value-only)" = x ]
	kill $keeper
	until_true is_gone mortal
	lease=$(ctl lease grant 600 | awk '{ print $2 }')
	ctl put mortal x --lease "$lease"
	ctl lease revoke "$lease"
	is_gone mortal
}
is_gone() { ctl get "$1" >"$work/got" && [ ! -s "$work/got" ]; }

# Each adds one to the number in a file, which only a lock makes right.
a_lock_has_one_holder() {
	local i
	echo 0 >"$work/count"
	for i in 1 2 3 4; do
		# shellcheck disable=SC2016 # for the inner shell
		ctl lock mutex -- bash -c 'read -r n <"$1"; sleep 0.2; echo $((n + 1)) >"$1"' \
			- "$work/count" &
	done
	wait
	[ "$(<"$work/count")" = 4 ]
}

an_election_has_one_winner_at_a_time() {
	etcdctl --endpoints "$all" elect office first >"$work/first" &
	local first=$!
	until_true has_lines "$work/first" 2
	etcdctl --endpoints "$all" elect office second >"$work/second" &
	until_true stands office/ 2
	[ ! -s "$work/second" ]
	: >"$work/observed"
	etcdctl --endpoints "$all" elect -l office >"$work/observed" &
	until_true has_lines "$work/observed" 2
	[ "$(tail -n 1 "$work/observed")" = first ]
	kill -INT $first
	until_true has_lines "$work/second" 2
}
stands() { [ "$(ctl get --prefix "$1" --keys-only | grep -c .)" -eq "$2" ]; }

health() { curl -s -w ' %{http_code}' "http://localhost:20010/health${1-}"; }
put_finds_no_space() {
	at=localhost:20000 ctl put more x >"$work/put" 2>&1 || true
	grep 'database space exceeded' "$work/put"
}
no_alarm() {
	ctl alarm list >"$work/alarms"
	[ ! -s "$work/alarms" ]
	[ "$(health)" = '{"health":"true","reason":""} 200' ]
}

a_full_store_raises_an_alarm_on_all_hosts() {
	no_alarm
	on_host_1 'paxosctl kv limit -g 1 100'
	put_finds_no_space
	at=localhost:20005 ctl alarm list | grep 'alarm:NOSPACE'
	at=localhost:20005 ctl endpoint status | grep 'alarm:NOSPACE'
	[ "$(health)" = $'{"health":"false","reason":"ALARM NOSPACE"}\n 503' ]
	[ "$(health '?a=b&exclude=NOSPACE')" = '{"health":"true","reason":""} 200' ]
	ctl defrag
	at=localhost:20005 ctl alarm disarm | grep 'alarm:NOSPACE'
	no_alarm
	put_finds_no_space
	ctl alarm list | grep 'alarm:NOSPACE'
}

the_alarm_ends_when_there_is_room() {
	on_host_1 'paxosctl kv limit -g 1 64M'
	no_alarm
	ctl put more x
}

check what_is_put_on_one_host_is_got_on_another ranges_are_sorted_and_cut \
	a_transaction_does_one_or_the_other a_watch_sees_all_in_order \
	a_compaction_keeps_all_events_of_its_revision \
	a_value_has_up_to_one_and_a_half_mib keys_end_with_their_lease a_lock_has_one_holder \
	a_full_store_raises_an_alarm_on_all_hosts the_alarm_ends_when_there_is_room \
	an_election_has_one_winner_at_a_time
