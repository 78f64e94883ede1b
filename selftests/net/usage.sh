#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Every host names the busiest writer, and the user or gateway that is near a limit.
# scope.sh has the limit on leases.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/reload.bash"

alice=(setpriv --reuid 1001 --regid 2000 --clear-groups --inh-caps=-all --bounding-set=-all)

# put KEY BYTES [COMMAND...]
put() { head -c "$2" /dev/zero | on 1 "${@:3}" paxosctl kv put -t 60s --reserved "$1"; }
del() { on 1 paxosctl kv del -t 60s --prefix "$1"; }
says() { nap 900 && refused 0 "$1" on 2 paxosctl health; }
shows() { nap 300 && refused 0 "warning: .*$1" on 1 paxosctl status; }
warns() {
	until_true says "$1"
	until_true shows "$1"
	until_true on 1 paxosctl status --check
}
is_fine() { nap 900 && refused 0 '"warnings":\[\]' on 1 paxosctl -j status; }
uses() { nap 900 && grep "^paxos_limit_used_ratio{.*\"$1\"} $2\$" "$work/1.prom" >&2; }
names_nobody() { says fine && not grep 'of uid' "$work/refused"; }

only_the_privileged_read_usage_or_announce_quotas() {
	need setpriv
	need_module paxos_kv
	cluster up 2 --set 'Grant=1001 write app/ 64K'
	cluster kill --agent 1
	set_key 1 Metrics "$work/1.prom"
	cluster start 1
	lead 1
	on 1 scoped quotas
}

the_busiest_writer_is_named_without_an_alarm() {
	cp "$(type -P kv_burst)" "$work/"$'my\eapp'
	chmod a+x "$work"
	# A few hundred writes a second are enough, and cheaper to emulate.
	cluster netem 1 delay 2ms
	spawn 1 "${alice[@]}" "$work/"$'my\eapp' app/busy 10000000 1 1
	until_true says 'my\?app of uid 1001 on member 1'
	on 1 paxosctl status --check
	stop_spawned
	cluster heal
	until_true names_nobody
	del app/
}

sockets_warn_but_requests_under_way_are_only_measured() {
	spawn 1 "${alice[@]}" scoped hoard
	warns 'uid 1001 holds 420 of the 512 sockets'
	until_true uses requests 0.875
	stop_spawned
	until_true uses requests 0
	until_true is_fine
}

a_grant_warns_from_80_to_75_percent() {
	put app/1 25000
	put app/2 25000
	put app/3 3000
	warns 'quota of uid 1001 for "app/" is 82 % used \(52.5 of 64.0 KiB\): .*Grant'
	del app/3
	warns 'is 77 % used'
	del app/2
	until_true is_fine
}

only_a_larger_grant_of_the_same_user_overrides_a_quota() {
	sed -i '/^Grant = /a Grant = 1001 write app/1 16K\nGrant = 1002 write app/1 28K' "$PAXOS_RUN/1.conf"
	reload 1
	sed -i '\|^Grant = .* app/1 |d' "$PAXOS_RUN/1.conf"
	warns 'quota of uid 1002 for "app/1" is 88 % used'
}

a_refusal_warns_below_that() {
	sed -i 's|^Grant = 1001|Grant = @2000|' "$PAXOS_RUN/1.conf"
	reload 1
	refused 1 'over the quota' put app/2 50000 "${alice[@]}"
	warns 'quota of gid 2000 for "app/" is 38 % used .* and refuses writes'
	# It ends after 30 s, or with a new quota.
	[ -n "$full" ] || sed -i 's|app/ 64K|app/ 128K|' "$PAXOS_RUN/1.conf"
	reload 1
	until_true is_fine
}

the_quota_of_a_gateway_warns_while_it_runs() {
	need paxos-consul
	echo 'Quota = 64K' >"$work/consul.conf"
	spawn 1 paxos-consul "$work/consul.conf"
	on 1 scoped ephemerals
	put consul/ballast 52000
	warns 'Quota of paxos-consul for "consul/" is 8. % used .*raise Quota'
	stop_spawned
	until_true is_fine
}

users_are_warned_before_the_store_refuses_them() {
	on 1 paxosctl kv limit -t 60s 1M
	put ballast 600000
	warns 'room for users with grants.* 8. % used .*kv limit'
	put app/small 1 "${alice[@]}"
	sed -i 's|write app/ .*|read app/|' "$PAXOS_RUN"/[12].conf
	reload 1
	reload 2
	until_true is_fine
}

run_tests \
	only_the_privileged_read_usage_or_announce_quotas \
	the_busiest_writer_is_named_without_an_alarm \
	sockets_warn_but_requests_under_way_are_only_measured \
	a_grant_warns_from_80_to_75_percent \
	only_a_larger_grant_of_the_same_user_overrides_a_quota \
	a_refusal_warns_below_that \
	the_quota_of_a_gateway_warns_while_it_runs \
	users_are_warned_before_the_store_refuses_them
