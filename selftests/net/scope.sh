#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A narrowed socket, or a user with grants, reaches its own keys and leases and nothing
# else. scoped.c has the cases that need netlink itself.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/reload.bash"

plain=(--inh-caps=-all --bounding-set=-all)
alice=(setpriv --reuid 1001 --regid 1001 --clear-groups "${plain[@]}")
bob=(setpriv --reuid 1002 --regid 1002 --groups '7,2000' "${plain[@]}")
carol=(setpriv --reuid 1003 --regid 1003 --clear-groups "${plain[@]}")
alice() { on 1 "${alice[@]}" paxosctl "$@"; }
bob() { on 1 "${bob[@]}" paxosctl "$@"; }
carol() { on 1 "${carol[@]}" paxosctl "$@"; }
wait=(-t "${PATIENCE}s")

every_command_is_listed_for_a_narrowed_socket() {
	need setpriv unshare
	need_module paxos_kv
	cluster up 2
	lead 1
	on 1 scoped commands
}

no_attribute_leads_out_of_the_prefixes() { on 2 scoped keys; }
the_leases_of_others_do_not_exist() { on 2 scoped leases; }
a_batch_is_refused_whole_if_one_of_it_is() { on 2 scoped batch; }
narrowing_again_only_takes_away() { on 1 scoped again; }
a_narrowed_socket_hears_nothing_of_the_log() { on 1 scoped notices; }
a_port_id_inherits_neither_answers_nor_a_scope() { on 1 scoped port; }

a_refusal_says_what_to_grant() {
	refused 1 '"Grant = 1001 write app/" in paxosd.conf' alice kv put app/colour blue
	refused 1 '"Grant = 1001 read app/" in paxosd.conf' alice kv get app/colour
	refused 1 '"Grant = 1001 lock nightly" in paxosd.conf' alice lock nightly -- true
	refused 1 'needs CAP_NET_ADMIN' alice kv grants
}

a_grant_lets_paxosctl_work() {
	local lease
	grants 1 '1001 write app/ 64K' '1001 lock job-*' '1001 service web' '@2000 read app/' \
		'1003 write app/' 'nobody-at-all read x/'
	reload 1
	agent_log 1 | grep "1.conf:[0-9]*: there is no user 'nobody-at-all'" >&2
	on 1 paxosctl kv grants | grep -E '^1001 +write +queue/job- +4194304$' >&2
	on 1 paxosctl -j kv grants | grep '^{"gid":2000,.*"prefix":"app/","write":false' >&2
	alice kv put "${wait[@]}" app/colour blue
	[ "$(bob kv get "${wait[@]}" --raw app/colour)" = blue ]
	alice lock --ttl 600s job-1 -- true
	alice elect --ttl 600s -v me job-2 -- paxosctl elect job-2 --show | grep '^me ' >&2
	alice queue push "${wait[@]}" job-3 work
	alice queue pop "${wait[@]}" job-3 | grep work >&2
	lease=$(field lease "$(alice -j kv lease "${wait[@]}" grant 600s)")
	alice kv put "${wait[@]}" --lease "$lease" app/here yes
	alice kv lease "${wait[@]}" revoke "$lease"
	spawn 1 "${alice[@]}" paxosctl service register --ttl 600s --id one web here >"$work/said"
	until_true grep -q registered "$work/said"
	stop_spawned
	alice kv del "${wait[@]}" --prefix app/
}

# Alice has other grants, and the stranger has none.
a_queue_command_names_a_grant_that_suffices() {
	local words stranger=(on 1 setpriv --reuid 1004 --regid 1004 --clear-groups "${plain[@]}" paxosctl)
	for words in 'show mail' 'show mail a' 'show --dead mail' 'len mail' 'list mail'; do
		read -ra words <<<"$words"
		refused 1 '"Grant = 1001 read queue/mail/" in' alice queue "${words[@]}"
		refused 1 '"Grant = 1004 read queue/mail/" in' "${stranger[@]}" queue "${words[@]}"
	done
	for words in 'purge mail' 'purge --dead mail' 'delete mail a' 'retry mail' 'pop mail' \
		'push --delay 1h mail A' 'work -w 0 mail -- true'; do
		read -ra words <<<"$words"
		refused 1 '"Grant = 1001 lock mail" in' alice queue "${words[@]}"
		refused 1 '"Grant = 1004 lock mail" in' "${stranger[@]}" queue "${words[@]}"
	done
}

a_grant_covers_the_queue_commands() {
	local item
	grants 1 '1001 write app/ 64K' '1001 lock job-*' '1001 service web' '@2000 read app/' \
		'1003 write app/' '1001 lock mail' '1002 read queue/mail/'
	reload 1
	for item in dead gone ready; do
		alice queue push "${wait[@]}" --id "$item" mail "${item^^}"
	done
	alice queue push "${wait[@]}" --id later --delay 1h mail LATER
	item=$(alice -j queue pop "${wait[@]}" mail)
	alice queue release "${wait[@]}" --dead mail dead "$(field token "$item")"
	alice queue delete "${wait[@]}" mail gone
	[ "$(bob queue show "${wait[@]}" mail | awk 'NR > 1 { printf "%s ", $2 }')" = 'ready delayed dead ' ]
	[ "$(bob queue show "${wait[@]}" --raw mail later)" = LATER ]
	refused 1 '"Grant = 1002 lock mail" in' bob queue delete "${wait[@]}" mail ready
	refused 1 '"Grant = 1002 lock mail" in' bob queue purge "${wait[@]}" mail
	[ "$(alice queue purge "${wait[@]}" mail)" = 'items deleted: 2' ]
	[ "$(alice queue purge "${wait[@]}" --dead mail)" = 'dead letters deleted: 1' ]
	[ -z "$(on 1 paxosctl kv get "${wait[@]}" --prefix queue/mail/)" ]
	alice queue push "${wait[@]}" --delay 100ms mail SOON
	alice queue pop "${wait[@]}" -w "${PATIENCE}s" mail | grep SOON >&2
}

a_grant_deletes_no_prefix_of_a_gateway() {
	on 1 paxosctl kv txn "${wait[@]}" --reserved 'then' put /gateways/consul/app/gw/ '' put app/gw/acl on
	refused 1 "a gateway's keys" alice kv del "${wait[@]}" --prefix app/
	refused 1 "a gateway's keys" alice kv del "${wait[@]}" --prefix app/gw/
	on 1 paxosctl kv txn "${wait[@]}" --reserved 'then' del-prefix /gateways/ del app/gw/acl
}

a_transaction_that_reads_needs_no_more() {
	alice kv put "${wait[@]}" app/colour blue
	on 1 "${bob[@]}" scoped reader
}

but_only_so_far() {
	refused 1 '"Grant = 1002 write app/"' bob kv put app/colour red
	refused 1 '"Grant = 1001 read secret"' alice kv get secret
	refused 1 '"Grant = 1001 lock nightly"' alice lock nightly -- true
	refused 1 'needs CAP_NET_ADMIN' alice kv get --prefix dlm/
	refused 1 'needs CAP_NET_ADMIN' alice kv compact 1
	refused 1 'needs CAP_NET_ADMIN' alice log
	refused 1 'needs CAP_NET_ADMIN' on 2 "${alice[@]}" paxosctl kv get app/colour
	on 1 scoped callers
}

concurrent_refusals_name_only_their_own_user_and_key() { on 1 scoped refusals; }

a_user_namespace_changes_nobody() {
	"${alice[@]}" unshare --user true || skip "no user namespaces"
	on 1 "${alice[@]}" unshare --user --map-root-user paxosctl kv put "${wait[@]}" app/a b
	refused 1 '"Grant = 1002 write app/"' \
		on 1 "${bob[@]}" unshare --user --map-user 1001 paxosctl kv put app/a b
}

a_lease_moves_to_another_host_with_its_key() {
	local lease
	grants 2 '1001 write app/'
	reload 2
	lease=$(field lease "$(alice -j kv lease "${wait[@]}" grant 600s)")
	refused 1 'no such lease' on 2 "${alice[@]}" paxosctl kv lease "${wait[@]}" keep "$lease"
	alice kv put "${wait[@]}" --lease "$lease" app/here yes
	on 2 "${alice[@]}" paxosctl kv lease "${wait[@]}" revoke "$lease"
}

a_quota_refuses_puts_and_no_deletes() {
	local value
	printf -v value '%25000s' ''
	alice kv put "${wait[@]}" app/1 "$value" 2>/dev/null
	alice kv put "${wait[@]}" app/2 "$value" 2>/dev/null
	refused 1 'over the quota of 65536 bytes that is granted for "app/"' \
		quietly_on 1 "${alice[@]}" paxosctl kv put app/3 "$value"
	alice kv del "${wait[@]}" app/1
	alice kv put "${wait[@]}" app/3 "$value" 2>/dev/null
}

a_nearly_full_store_lets_users_lock_and_drain() {
	local item
	alice queue push "${wait[@]}" job-4 work
	head -c 850000 /dev/zero | on 1 paxosctl kv put "${wait[@]}" ballast
	on 1 paxosctl kv limit "${wait[@]}" 1100K
	refused 1 'three quarters full' alice queue push "${wait[@]}" job-4 more
	alice lock --ttl 600s job-1 -- true
	alice elect --ttl 600s -v me job-2 -- true
	item=$(alice -j queue pop "${wait[@]}" job-4)
	alice queue ack "${wait[@]}" job-4 "$(field id "$item")" "$(field token "$item")"
	on 1 paxosctl kv limit "${wait[@]}" 64M
}

a_greedy_user_meets_its_limits_alone() {
	spawn 1 "${carol[@]}" scoped greedy >"$work/greedy"
	until_true is_done $!
	grep sated "$work/greedy" >&2
	refused 1 'at most 512 sockets' carol kv get -t 100ms app/2
	# A new quota ends the warning about the refusal above.
	sed -i 's|app/ 64K|app/ 1M|' "$PAXOS_RUN/1.conf"
	reload 1
	until_true refused 0 'uid 1003 holds 512 of the 512 leases' on 1 paxosctl status
	alice lock --ttl 600s job-1 -- true
	on 1 paxosctl lock --ttl 600s nightly -- true
	stop_spawned
}
is_done() { [ -s "$work/greedy" ] || ! kill -0 "$1"; }

grants_outlast_the_agent() {
	cluster kill --agent 1
	bob kv get --serializable app/a >&2
	cluster start 1
	lead 1
}

a_reload_ends_an_open_watch() {
	local code=0
	spawn 1 "${bob[@]}" paxosctl kv watch --prefix app/ >"$work/seen" 2>"$work/ended"
	until_true is_watched
	grants 1 '1001 write d'
	refuses 1
	agent_log 1 | grep "1.conf:[0-9]*: 'Grant = 1001 write d': .*keys of fencing" >&2
	grants 1 '1001 write app/'
	reload 1
	until_true grep -q '"Grant = 1002 read app/"' "$work/ended"
	wait $! || code=$?
	[ "$code" -eq 1 ]
}
is_watched() { on 1 paxosctl kv put app/seen now && grep -q app/seen "$work/seen"; }

a_reload_that_changes_only_the_user_moves_the_grant() {
	grants 1 '1003 write app/'
	reload 1
	refused 1 '"Grant = 1001 read app/"' alice kv get app/a
	carol kv get "${wait[@]}" app/a >&2
	grants 1 '1001 write app/'
	reload 1
}

a_socket_stays_narrowed_when_the_module_is_reloaded() {
	on 1 scoped reload 'rmmod paxos_kv && modprobe paxos_kv'
	# The agent gives the new module the grants.
	until_true alice kv get app/a
}

the_last_grant_can_be_taken_back_by_a_restart() {
	grants 1
	cluster kill --agent 1
	cluster start 1
	until_true refused 1 'needs CAP_NET_ADMIN' alice kv get --serializable app/a
	[ -z "$(on 1 paxosctl kv grants)" ]
}

# stalled CASE [COMMAND]: nothing commits while the other host cannot write its votes.
stalled() {
	local resume code=0
	resume="kill -CONT $(agent_pid 2)"
	until_true on 1 paxosctl kv put settled yes
	kill -STOP "$(agent_pid 2)"
	on 1 scoped "$1" "${2-$resume}" || code=$?
	$resume
	return "$code"
}

a_batch_counts_as_its_transactions_do() {
	grants 1 '@3000 write big/' '@3000 write small/ 16K'
	reload 1
	lead 1
	stalled batches
}

writes_under_way_count_against_their_own_prefix() { stalled ahead; }
requests_beyond_the_limit_wait_their_turn() { stalled line; }
a_busy_user_leaves_room_in_the_log() { stalled share; }
users_take_turns_at_the_limit_of_all() { stalled crowd; }

waiting_requests_end_with_the_grants_and_with_the_group() {
	grants 1 '@3000 write big/'
	stalled revoked "kill -HUP $(agent_pid 1)"
	on 1 paxosctl kv put "${wait[@]}" settled yes
	not on 1 paxosctl kv get big/never
	stalled deleted 'paxosctl group del 1'
}

run_tests \
	every_command_is_listed_for_a_narrowed_socket \
	no_attribute_leads_out_of_the_prefixes \
	the_leases_of_others_do_not_exist \
	a_batch_is_refused_whole_if_one_of_it_is \
	narrowing_again_only_takes_away \
	a_narrowed_socket_hears_nothing_of_the_log \
	a_port_id_inherits_neither_answers_nor_a_scope \
	a_refusal_says_what_to_grant \
	a_grant_lets_paxosctl_work \
	a_queue_command_names_a_grant_that_suffices \
	a_grant_covers_the_queue_commands \
	a_grant_deletes_no_prefix_of_a_gateway \
	a_transaction_that_reads_needs_no_more \
	but_only_so_far \
	concurrent_refusals_name_only_their_own_user_and_key \
	a_user_namespace_changes_nobody \
	a_lease_moves_to_another_host_with_its_key \
	a_quota_refuses_puts_and_no_deletes \
	a_nearly_full_store_lets_users_lock_and_drain \
	a_greedy_user_meets_its_limits_alone \
	grants_outlast_the_agent \
	a_reload_ends_an_open_watch \
	a_reload_that_changes_only_the_user_moves_the_grant \
	a_socket_stays_narrowed_when_the_module_is_reloaded \
	the_last_grant_can_be_taken_back_by_a_restart \
	a_batch_counts_as_its_transactions_do \
	writes_under_way_count_against_their_own_prefix \
	requests_beyond_the_limit_wait_their_turn \
	a_busy_user_leaves_room_in_the_log \
	users_take_turns_at_the_limit_of_all \
	waiting_requests_end_with_the_grants_and_with_the_group
