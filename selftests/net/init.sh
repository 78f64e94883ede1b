#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# paxosd init and paxosd join: a log where there is none, once. Whatever is there
# already stays what it is.

. "${BASH_SOURCE[0]%/*}/lib.sh"

# config NAME [SELF [GROUP]]: with a state directory of that name, in $work.
config() {
	cat >"$work/$1.conf" <<-END
		[Group]
		Id = ${3:-1}
		Cluster = 000102030405060708090a0b0c0d0e0f
		Key = AAECAwQFBgcICQoLDA0ODw==
		Self = ${2:-2}
		StateDirectory = $work/state-$1
		[Member]
		Id = 1
		Address = 10.77.0.1:7400
		[Member]
		Id = 2
		Address = 10.77.0.2:7400
	END
	chmod 600 "$work/$1.conf"
}
# directory NAME: all of it, and what is in it.
directory() { (cd "$work/state-$1" && sha256sum -- * | grep -v ' lock$'); }
# again NAME init|join: a second time all stays, and it is fine.
again() {
	directory "$1" >"$work/before"
	logged paxosd "$2" "$work/$1.conf" 2>"$work/again"
	grep 'already holds the log of member 2 of group 1' "$work/again" >&2
	directory "$1" | diff "$work/before" - >&2
}
# stays NAME PATTERN COMMAND...: it is refused, and nothing changes.
stays() {
	directory "$1" >"$work/before"
	refused 1 "$2" "${@:3}"
	directory "$1" | diff "$work/before" - >&2
}

init_makes_a_log_once() {
	config first
	logged paxosd init "$work/first.conf"
	[ ! -e "$work/state-first/joined" ]
	again first init
	again first init
}

join_makes_a_log_once() {
	config guest
	logged paxosd join "$work/guest.conf" 2>"$work/said"
	grep 'no generation yet .* id 2 must never have voted' "$work/said" >&2
	[ -e "$work/state-guest/joined" ]
	again guest join
}

a_join_that_was_cut_short_is_finished() {
	config short
	mkdir "$work/state-short"
	touch "$work/state-short/joined"
	refused 1 'belongs to a host that joined: run paxosd join' \
		paxosd init "$work/short.conf"
	logged paxosd join "$work/short.conf"
	again short join
}

a_new_log_does_not_inherit_a_generation() {
	config lost
	mkdir "$work/state-lost"
	echo '9 fffffff6' >"$work/state-lost/generation"
	logged paxosd init "$work/lost.conf"
	[ ! -e "$work/state-lost/generation" ]
}

a_members_log_does_not_join_and_a_guests_is_no_first_members() {
	stays first 'the log of a founding member of the group, which cannot be used to join' \
		paxosd join "$work/first.conf"
	stays guest 'belongs to a host that joined: run paxosd join' \
		paxosd init "$work/guest.conf"
}

another_members_log_is_refused() {
	local what
	for what in 'Self = 1' 'Id = 7' 'Cluster = ff0102030405060708090a0b0c0d0e0f'; do
		sed "0,/^${what%% *} = .*/s//$what/" "$work/first.conf" \
			>"$work/other.conf"
		chmod 600 "$work/other.conf"
		stays first 'belongs to member 2 of group 1 of' paxosd init "$work/other.conf"
	done
}

a_directory_that_holds_other_things_is_refused() {
	config strange
	mkdir "$work/state-strange"
	echo mine >"$work/state-strange/letter"
	stays strange "'letter' in it does not belong to paxosd" \
		paxosd init "$work/strange.conf"
	stays strange "'letter' in it does not belong to paxosd" \
		paxosd join "$work/strange.conf"
}

check_reads_the_file_and_writes_nothing() {
	config unused
	refused 0 "fine: member 2 of group 1, 2 members, state in $work/state-unused\$" \
		paxosd --check "$work/unused.conf"
	[ ! -e "$work/state-unused" ]
}

# on_host ADDRESS: start the member of first.conf on a host with only that address.
on_host() {
	unshare -n sh -ec "ip link set lo up; ip address add $1/32 dev lo
		exec timeout $PATIENCE paxosd $work/first.conf"
}

the_agent_says_when_self_is_not_this_host() {
	refused '[1-9]' 'set Self = 1, remove .*state-first, whose log was never used' \
		on_host 10.77.0.1
	refused '[1-9]' '10.77.0.2:7400, which is not an address of this host' on_host 10.77.0.9
}

a_new_cluster_encrypts() {
	unshare -mn sh -ec "ip link set lo up; mount -t tmpfs none /var
		paxosd init $work/new.conf 127.0.0.1"
	grep -x 'Encryption = yes' "$work/new.conf"
}

run_tests \
	init_makes_a_log_once \
	join_makes_a_log_once \
	a_join_that_was_cut_short_is_finished \
	a_new_log_does_not_inherit_a_generation \
	a_members_log_does_not_join_and_a_guests_is_no_first_members \
	another_members_log_is_refused \
	a_directory_that_holds_other_things_is_refused \
	check_reads_the_file_and_writes_nothing \
	the_agent_says_when_self_is_not_this_host \
	a_new_cluster_encrypts
