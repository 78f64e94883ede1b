#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# What paxosd setup does without a cluster, and what it refuses.

. "${BASH_SOURCE[0]%/*}/lib.sh"

# config NAME: with a state directory of that name, in $work.
config() {
	cat >"$work/$1.conf" <<-END
		[Group]
		Id = 1
		Cluster = 000102030405060708090a0b0c0d0e0f
		Key = AAECAwQFBgcICQoLDA0ODw==
		Self = 2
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
# on_host ADDRESS COMMAND...: on a host with only that address.
on_host() {
	# shellcheck disable=SC2016	# expanded there
	unshare -n sh -ec 'ip link set lo up; ip address add "$0/32" dev lo; exec "$@"' "$@"
}
set_up() { on_host 10.77.0.2 paxosd setup "$work/$1.conf"; }

setup_creates_no_log_and_can_be_repeated() {
	config first
	set_up first | grep ^changed
	not ls "$work"/state-first/*.wal
	directory first >"$work/before"
	set_up first | grep ^unchanged
	directory first | diff "$work/before" - >&2
}

# under_systemd COMMAND...: /etc/paxos has only units.conf, and systemctl prints its arguments.
under_systemd() {
	# shellcheck disable=SC2016	# expanded there
	on_host 10.77.0.2 unshare -m sh -ec 'mount -t tmpfs none /etc; mount -t tmpfs none /run
		mkdir -p /etc/paxos /run/systemd/system
		cp -p "$0/units.conf" /etc/paxos
		printf "#!/bin/sh\necho systemctl \$*\n" >"$0/systemctl"
		chmod +x "$0/systemctl"
		PATH=$0:$PATH exec "$@"' "$work" "$@"
}

setup_enables_the_units_that_it_is_asked_for() {
	config units
	refused 1 'need systemd' on_host 10.77.0.2 paxosd setup --enable "$work/units.conf"
	[ ! -e "$work/state-units" ]
	under_systemd paxosd setup /etc/paxos/units.conf | not grep systemctl
	under_systemd paxosd setup --enable /etc/paxos/units.conf | grep 'enable --now paxosd@units$'
	under_systemd paxosd setup --failover /etc/paxos/units.conf |
		grep 'enable --now paxos-failover.service paxosd@units$'
}

fencing_needs_no_file_unless_one_is_named() {
	under_systemd paxos-dlm --check | grep 'for volumes only'
	refused 1 'No such file' under_systemd paxos-dlm --check /etc/paxos/other.conf
}

a_directory_that_holds_other_things_is_refused() {
	config strange
	mkdir "$work/state-strange"
	echo mine >"$work/state-strange/letter"
	directory strange >"$work/before"
	refused 1 "'letter' in it does not belong to paxosd" set_up strange
	directory strange | diff "$work/before" - >&2
}

removed_commands_name_their_replacement() {
	local command
	config old
	for command in init join invite; do
		refused 1 "$command was removed: .*paxosd setup" paxosd "$command" "$work/old.conf"
		[ "$(wc -l <"$work/refused")" -eq 1 ]
	done
	[ ! -e "$work/state-old" ]
}

check_reads_the_file_and_writes_nothing() {
	config unused
	refused 0 "fine: member 2 of group 1, 2 members, state in $work/state-unused\$" \
		paxosd --check "$work/unused.conf"
	[ ! -e "$work/state-unused" ]
}

setup_and_the_agent_say_when_self_is_not_this_host() {
	refused 1 'set Self = 1' on_host 10.77.0.1 paxosd setup "$work/unused.conf"
	refused '[1-9]' 'set Self = 1' on_host 10.77.0.1 timeout "$PATIENCE" paxosd "$work/first.conf"
	refused '[1-9]' '10.77.0.2:7400, which is not an address of this host' \
		on_host 10.77.0.9 timeout "$PATIENCE" paxosd "$work/first.conf"
}

another_members_log_is_refused() {
	local what
	cluster up 2
	cluster kill 2
	for what in 'Self = 1' 'Id = 7' 'Cluster = ff0102030405060708090a0b0c0d0e0f'; do
		sed "0,/^${what%% *} = .*/s//$what/" "$PAXOS_RUN/2.conf" >"$work/other.conf"
		refused 3 'belongs to member 2 of group 1 of' on 2 paxosd "$work/other.conf"
	done
}

run_tests \
	setup_creates_no_log_and_can_be_repeated \
	setup_enables_the_units_that_it_is_asked_for fencing_needs_no_file_unless_one_is_named \
	a_directory_that_holds_other_things_is_refused \
	removed_commands_name_their_replacement \
	check_reads_the_file_and_writes_nothing \
	setup_and_the_agent_say_when_self_is_not_this_host \
	another_members_log_is_refused
