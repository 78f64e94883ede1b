#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A host reboots, and nobody uses the store. Its agent may load no module, so it has the kernel run
# modprobe. What follows from that is in selftests/system/scenario/store_module.c.

. "${BASH_SOURCE[0]%/*}/lib.sh"

holds_store() { [[ $(status 1) == *'"consumer":"kv"'* ]]; }

# The kernel forgets everything, its modules included. The agent has the limits of its unit.
reboot_without_modules() {
	cluster kill 1
	[ ! -d /sys/module/paxos_kv ] || until_true rmmod paxos_kv
	rmmod paxos
	modprobe paxos
	logged setpriv --bounding-set=-sys_module --no-new-privs "$cluster" start 1
}

after_a_reboot_the_store_is_there() {
	need_module paxos_kv
	cluster up 1
	on 1 paxosctl kv put -t 60s key value
	until_true compgen -G "$PAXOS_RUN/state-1/[0-9]*.snapshot"
	reboot_without_modules
	until_true holds_store
}

if_modprobe_fails_the_agent_says_so_and_tries_again() {
	local conf=/etc/modprobe.d/paxos-test.conf
	undo rm -f "$conf"
	mkdir -p "${conf%/*}"
	echo 'install paxos_kv /bin/false' >"$conf"
	reboot_without_modules
	until_true grep -q "'kv' does not have .* modprobe paxos_kv" "$PAXOS_RUN/1.log"
	rm "$conf"
	until_true holds_store
	[ "$(on 1 paxosctl kv get -t 60s key)" = 'key  value' ]
}

run_tests \
	after_a_reboot_the_store_is_there \
	if_modprobe_fails_the_agent_says_so_and_tries_again
