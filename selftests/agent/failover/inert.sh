#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# An inert cluster fences, opens, announces and starts nothing, and its holders let go. The test
# puts the keys that a restore or a successor's notice would. A reset would end the machine.

# shellcheck source-path=SCRIPTDIR source=hosts.bash
. "${BASH_SOURCE[0]%/*}/hosts.bash"

ADDRESS=10.77.0.100

kv() { on 3 paxosctl kv "$@"; }
put() { kv put --reserved "$@"; }
begin_history() { kv txn --reserved 'then' put dlm/history/start "$1" put dlm/history/inert "$1"; }
has_address() { [[ $(ip -n "paxos-$1" -o address) == *" $ADDRESS/"* ]]; }
is_open() { dmsetup status "$1" | grep active; }
load_table() { on 1 dmsetup create raw --table "0 8 paxos 1 raw $work/raw-disk 0"; }
lacks() { refused 1 'no such key' kv get "$1"; }
daemon() {
	(
		spawn "$1" env "PATH=$work/bin:$PATH" paxos-dlm "$work/dlm.conf" 2>"$PAXOS_RUN/fence-$1.log"
		echo $! >"$work/pid-$1"
	)
}

# The old hosts 1 and 2 were armed. Host 2 ran the service, and host 1 had another name.
a_restored_cluster_waits_and_says_why() {
	local i command
	need_module loop
	need_module ext4
	set_up_hosts
	for i in data own raw; do
		mke2fs -q -t ext4 "$work/$i.img" 4M
		ln -s "$(losetup -f --show "$work/$i.img")" "$work/$i-disk"
	done
	on 3 paxosctl confirm | grep 'nothing to confirm'
	dead 1 600000 'watchdog=3000 program=0 disks=0'
	put --lease "$lease" "lock/address:$ADDRESS/x$lease" ''
	dead 2 1000 'watchdog=0 program=1 disks=0'
	put dlm/lock/volume:data "lease=$lease host=dead-2 since=1"
	put dlm/failover/app/stop/0 '2 4294967295'
	put dlm/failover/app/prefer/0 1
	put 'dlm/failover/*/drain/2' ''
	put dlm/disk/naa.1/2 'life=22 wanted=1 registering=0 registered=1 reserved=1 device=/dev/x'
	put dlm/view/fs/members old
	put dlm/mine kept
	mapfile -t command < <(printf 'put\ndlm/ls/fs/plock/%x\nold\n' {1..20})
	kv txn --reserved 'then' "${command[@]}"
	put dlm/maintenance on
	dead 4 3000 'watchdog=0 program=0 disks=0'
	begin_history restore

	program 0
	echo "FenceCommand = $work/program" >"$work/dlm.conf"
	daemon 1
	define 1 'Unit = db' "Volume = data $work/data-disk" "Address = $ADDRESS/24"
	manager 1
	(
		spawn 1 "${as_host[@]}" "$work/host-1" paxosctl volume open --wait own "$work/own-disk" \
			2>"$PAXOS_RUN/fence-own.log"
	)
	until_true has_logged 1 'waits to start.*paxosctl confirm'
	until_true has_logged own 'waiting.*paxosctl confirm'
	until_true listed 1 'unfit.*paxosctl confirm'
	# Maintenance mode would keep this lease for ever.
	until_true not alive "$lease"
	until_true warns 3 '^group 1: this cluster was restored[^;]*paxosctl confirm$'
	for command in status fence 'volume list' 'failover list'; do
		# shellcheck disable=SC2086	# its words
		on 3 paxosctl $command | grep -E '^(waits|  warning): .*paxosctl confirm'
	done
	not was_called 1
	not has_address 1
	not is_open data
	not is_open own
}

# As if the programs were those of 1.6.
the_kernel_refuses_by_itself() {
	lease=$(field lease "$(on 2 paxosctl -j kv lease grant 9s)")
	[ "$(on 2 nlsend -k fence-keep group=u32:1 "lease=u64:$lease")" = ok ]
	[[ $(on 2 nlsend -k fence-arm group=u32:1 armed=u8:1 2>&1) == *inert* ]]
	[ "$(on 2 nlsend -k fence-keep group=u32:1)" = ok ]
	not load_table
	dmesg | grep 'The cluster is inert'
	(
		spawn 2 floater hold 10.77.0.101/24 9000 >"$work/floater"
		echo $! >"$work/pid-floater"
	)
	until_true grep 'is inert' "$work/floater"
	not grep held "$work/floater"
}

confirm_asks_and_is_refused_while_an_old_member_serves() {
	refused 1 'repeat the command with --yes' on 3 paxosctl confirm </dev/null
	grep 'armed host 2: dead-2' "$work/refused"
	grep 'volume data: dead-2' "$work/refused"
	grep "address $ADDRESS" "$work/refused"
	put dlm/history/serving/ab12 'member 3 at 10.77.0.9'
	refused 1 'member 3 at 10.77.0.9.*rejoin' on 3 paxosctl confirm --yes
	kv del --reserved dlm/history/serving/ab12
	kv get dlm/lock/volume:data
}

after_confirm_all_starts_without_fencing_even_in_a_full_store() {
	local key
	kv limit 100
	on 3 paxosctl confirm --yes
	kv limit 64M
	for key in disk/naa.1/2 view/fs/members ls/fs/plock/{1,9} maintenance; do
		lacks "dlm/$key"
	done
	for key in failover/app/prefer/0 'failover/*/drain/2' mine; do
		kv get "dlm/$key"
	done
	until_true listed 1 'running,preferred +0'
	until_true is_open own
	until_true grep held "$work/floater"
	has_address 1
	not was_called 1
	on 3 paxosctl confirm | grep 'nothing to confirm'
}

holders_let_go_when_a_successor_takes_over() {
	mount -t ext4 /dev/mapper/own "$work/host-1/mnt"
	forget_events
	put dlm/history/inert succeeded
	dead 2 1000 'watchdog=0 program=1 disks=0'
	until_true kernel_has 1 armed 0
	not is_open own
	not is_open data
	until_true listed 1 'unfit,preferred +0 .*successor'
	happened '1 inactive db'
	not has_address 1
	not on 3 ping -qc 1 -W 1 10.77.0.101
	refused 1 'paxosctl resume' on 3 paxosctl confirm --yes
	until_true shows 3 '"host":2,[^}]*"state":"to be fenced"'
	sleep 3
	not was_called 1
}

all_resumes_by_itself() {
	kv del --reserved dlm/history/inert
	until_true listed 1 'running,preferred +0'
	until_true was_called 1
	until_true on 3 ping -qc 1 -W 1 10.77.0.101
	terminate floater
	terminate m1
}

under_systemd_the_unit_of_a_closed_volume_stands_by_again() {
	mkdir -p "$work/bin" /run/systemd/system
	printf '%s\n' '#!/bin/sh' 'shift 3' 'exec "$@"' >"$work/bin/systemd-run"
	printf '%s\n' '#!/bin/sh' "echo \"\$*\" >$work/systemctl" >"$work/bin/systemctl"
	chmod +x "$work/bin"/*
	as 1 paxosctl volume open own "$work/own-disk"
	put dlm/history/inert succeeded
	until_true grep -x 'try-restart --no-block paxos-volume@own.service' "$work/systemctl"
	rmdir /run/systemd/system
	not is_open own
	until_true kernel_has 1 armed 0
	terminate 1
}

run_tests a_restored_cluster_waits_and_says_why the_kernel_refuses_by_itself \
	confirm_asks_and_is_refused_while_an_old_member_serves \
	after_confirm_all_starts_without_fencing_even_in_a_full_store \
	holders_let_go_when_a_successor_takes_over all_resumes_by_itself \
	under_systemd_the_unit_of_a_closed_volume_stands_by_again
