# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Users and roles, with etcdctl and two gateways. auth.py has what etcdctl cannot ask.

: "${work:?}"
one=localhost:20000 two=localhost:20005

# as USER ARGUMENT...: etcdctl at the second gateway. A user's password is its name.
as() { at=$two ctl --user "$1:$1" "${@:2}"; }
# Changes are made at the first gateway.
admin() { at=$one ctl --user root:root "$@"; }

# refused TEXT COMMAND...
refused() {
	if "${@:2}" >"$work/refusal" 2>&1; then
		wrong "not refused: ${*:2}"
	else
		grep -F "$1" "$work/refusal" || wrong "$(<"$work/refusal")"
	fi
}

authentication_needs_a_root_user() {
	serve 1 auth
	serve 2 auth
	at=$one ctl put secret s
	at=$one refused 'root user does not exist' ctl auth enable
	at=$one ctl user add root:root
	at=$two ctl auth enable
	at=$two refused 'user name is empty' ctl get secret
	# While authentication is off, a gateway learns of the change only from its watch.
	at=$one until_true refused 'user name is empty' ctl get secret
	at=$one refused 'user name is empty' ctl put secret t
	at=$one refused 'invalid user ID or password' ctl --user root:wrong get secret
	[ "$(as root get secret --print-value-only)" = s ]
}

a_role_limits_its_users() {
	admin user add ann:ann
	admin role add app
	admin role grant-permission app readwrite app/ --prefix
	admin user grant-role ann app
	as ann put app/a 1
	refused 'permission denied' as ann get secret
	refused 'permission denied' as ann user add eve:eve
	admin role get app | grep -F '[app/, app0) (prefix app/)'
	[ "$(admin user list | xargs)" = 'ann root' ]
}

roles_add_up_until_one_is_revoked() {
	admin role add all
	admin role grant-permission all read secret
	admin role grant-permission all read other
	admin user grant-role ann all
	admin user grant-role ann all
	[ "$(admin user get ann | xargs)" = 'User: ann Roles: all app' ]
	[ "$(admin role get all | xargs)" = 'Role all KV Read: other secret KV Write:' ]
	[ "$(admin role list | xargs)" = 'all app root' ]
	[ "$(as ann get secret --print-value-only)" = s ]
	admin user revoke-role ann all
	refused 'permission denied' as ann get secret
	[ "$(as ann get app/a --print-value-only)" = 1 ]
	admin role delete all
	refused 'role name not found' admin role get all
}

a_lock_needs_its_prefix() {
	as ann lock app/lock true
	refused 'permission denied' as ann lock other true
}

json() { python3 selftests/agent/gateway/etcd/auth.py "$1" 20000 20005; }
every_part_of_a_request_is_checked() { json keys; }
a_lease_needs_all_its_keys() { json leases; }
elections_need_their_keys() { json elections; }
management_follows_etcd() { json management; }
maintenance_needs_root() { json maintenance; }
a_revoked_watch_ends() { json watches; }
concurrent_changes_are_all_kept() { json many_users; }

monitoring_needs_no_credentials() {
	local page
	for page in health livez readyz metrics version; do
		curl -fsS -o "$work/page" "http://$two/$page"
	done
}

# post PATH BODY [TOKEN]: to the second gateway.
post() { curl -sS -H "Authorization: ${3-}" -d "$2" "http://$two/v3/$1"; }
token() { post auth/authenticate '{"name":"root","password":"root"}' | grep -oP '"token":"\K[^"]+'; }

users_and_tokens_survive_a_restart() {
	local token
	token=$(token)
	serve 2 auth
	post auth/user/list '{}' "$token" | grep -oF '"many0' | wc -l | grep -x 2000
	post auth/status '{}' "Bearer $token" | grep -F '"enabled":true'
}

another_prefix_has_its_own_users() {
	# One within another is served only if it is in use already.
	on_host_1 'paxosctl kv put -g 1 --reserved auth/user/old 1'
	serve 3 auth/user
	[ -z "$(at=localhost:20010 ctl user list)" ]
}

root_can_log_in_to_a_full_store() {
	on_host_1 'paxosctl kv limit -g 1 100'
	refused 'database space exceeded' admin role add more
	as root del c
	on_host_1 'paxosctl kv limit -g 1 64M'
	admin role add more
}

enabling_again_ends_old_tokens() {
	local token
	token=$(token)
	admin auth disable
	[ "$(at=$two ctl get secret --print-value-only)" = s ]
	at=$one ctl role delete root
	at=$one ctl user get root | grep -x Roles:
	at=$one ctl auth enable
	post auth/status '{}' "$token" | grep 'invalid auth token'
}

a_lost_root_password_can_be_replaced() {
	on_host_1 'paxosctl kv del -g 1 --reserved /etcd-auth/5/auth/state'
	echo new | at=$one ctl user passwd root --interactive=false
	at=$one ctl auth enable
	at=$two ctl --user root:new get secret
	as ann get app/a
	refused 'permission denied' as ann get secret
}

check authentication_needs_a_root_user a_role_limits_its_users \
	roles_add_up_until_one_is_revoked a_lock_needs_its_prefix \
	every_part_of_a_request_is_checked a_lease_needs_all_its_keys elections_need_their_keys \
	management_follows_etcd maintenance_needs_root a_revoked_watch_ends \
	concurrent_changes_are_all_kept monitoring_needs_no_credentials \
	users_and_tokens_survive_a_restart another_prefix_has_its_own_users \
	root_can_log_in_to_a_full_store enabling_again_ends_old_tokens \
	a_lost_root_password_can_be_replaced
