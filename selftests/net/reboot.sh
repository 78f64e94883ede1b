#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# All hosts reboot, and nobody loads what used the group: paxosd does, as no
# snapshot can be taken without, and where it cannot, says so. No LogSpace is
# ever a reason to fall silent.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/counted.bash"

LENGTH=30000
FILL=600	# values of LENGTH: more than LogSpace

first() { state "$1" log_first; }
begins_behind() { [ "$(first "$1")" -gt "$2" ]; }
holds_store() { status "$1" | grep -q '"consumer":"kv"'; }

# reboot_all COMMAND...: the hosts' kernels forget everything, their modules
# included. COMMAND is run meanwhile. The agents may not load any themselves, as in
# their unit.
reboot_all() {
	cluster kill 1 2 3
	[ ! -d /sys/module/paxos_kv ] || until_true rmmod paxos_kv
	rmmod paxos
	"$@"
	modprobe paxos
	logged setpriv --bounding-set=-sys_module --no-new-privs \
		"$cluster" start 1 2 3
	lead 1
}

three_hosts_use_a_store() {
	local i
	need_module paxos_kv
	cluster up 3 "${BULK[@]}" --set LogSpace=16M --set Memory=4M
	lead 1
	for i in 1 2 3; do
		on "$i" paxosctl kv put -t 60s "key$i" "of host $i"
		until_true behind "$i" 0
	done
}

after_a_reboot_it_is_there_and_the_log_goes_on() {
	local i
	reboot_all true
	for i in 1 2 3; do
		until_true holds_store "$i"
	done
	fill "$FILL" one "$LENGTH"
	for i in 1 2 3; do
		until_true begins_behind "$i" 10
		until_true is "$i" log_unsaved false
	done
	[ "$(on 3 paxosctl kv get -t 60s key1)" = 'key1  of host 1' ]
}

without_its_module_it_says_so_and_the_group_goes_on() {
	local i begins conf=/etc/modprobe.d/paxos-test.conf
	undo rm -f "$conf"
	mkdir -p "${conf%/*}"
	echo 'install paxos_kv /bin/false' >"$conf"
	reboot_all true
	until_true grep -q "'kv' does not have .* modprobe paxos_kv" \
		"$PAXOS_RUN/2.log"
	begins=$(first 2)
	fill "$FILL" two "$LENGTH"
	fill "$FILL" three "$LENGTH"
	until_true is 2 log_unsaved true
	until_true grep -q 'it grows beyond LogSpace' "$PAXOS_RUN/2.log"
	on 2 paxosctl status | tee "$work/status" >&2
	grep -q "'kv' does not have the group open.*modprobe paxos_kv" \
		"$work/status"
	is 2 snapshot_lacks kv
	# Nothing that the store needs has gone.
	[ "$(first 2)" -le $(($(newest 2) + 1)) ]
	rm "$conf"
	for i in 1 2 3; do
		until_true holds_store "$i"
		until_true begins_behind "$i" "$begins"
		until_true is "$i" log_unsaved false
		until_true is "$i" snapshot_lacks null
	done
	[ "$(on 2 paxosctl kv get -t 60s key3)" = 'key3  of host 3' ]
}

# Their disks take none before the hosts reboot.
nor_is_a_snapshot_needed_for_that() {
	local i
	cluster down
	cluster up 3 "${BULK[@]}" --set LogSpace=16M --set Memory=4M
	lead 1
	mkdir "$PAXOS_RUN"/state-{1,2,3}/snapshot.new
	for i in 1 2 3; do
		on "$i" paxosctl kv put -t 60s "key$i" "of host $i"
		until_true [ -s "$(directory "$i")/awaited.snapshot" ]
		[ -z "$(snapshots "$i")" ]
	done
	reboot_all rmdir "$(directory 1)/snapshot.new" \
		"$(directory 2)/snapshot.new" "$(directory 3)/snapshot.new"
	for i in 1 2 3; do
		until_true holds_store "$i"
		until_true behind "$i" 0
		until_true not [ -e "$(directory "$i")/awaited.snapshot" ]
	done
	[ "$(on 3 paxosctl kv get -t 60s key1)" = 'key1  of host 1' ]
}

run_tests \
	three_hosts_use_a_store \
	after_a_reboot_it_is_there_and_the_log_goes_on \
	without_its_module_it_says_so_and_the_group_goes_on \
	nor_is_a_snapshot_needed_for_that
