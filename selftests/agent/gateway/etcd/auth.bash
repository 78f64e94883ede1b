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

a_lock_needs_its_prefix() {
	as ann lock app/lock true
	refused 'permission denied' as ann lock other true
}

disabling_lets_everybody_in() {
	admin auth disable
	[ "$(at=$two ctl get secret --print-value-only)" = s ]
	[ "$(at=$two ctl get '' --prefix --keys-only | xargs)" = 'app/a secret' ]
}

check authentication_needs_a_root_user a_role_limits_its_users a_lock_needs_its_prefix \
	disabling_lets_everybody_in
