#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# paxosctl volume, on host 2. Hosts share the names of device-mapper, so host 1 takes the
# volume with dmsetup, under another name and on a disk of its own.

# shellcheck source-path=SCRIPTDIR source=../agent/dlm/fence/hosts.bash
. "${BASH_SOURCE[0]%/*}/../agent/dlm/fence/hosts.bash"

TTL=600000
disk=$work/disk-2

# daemon I: start paxos-dlm there. It outlasts the test.
daemon() {
	printf '%s\n' "Lease = ${TTL}ms" "FenceCommand = $work/program" >"$work/dlm.conf"
	(
		spawn "$1" paxos-dlm "$work/dlm.conf" 2>"$PAXOS_RUN/fence-$1.log"
		echo $! >"$work/pid-$1"
	)
	until_true has_logged "$1" 'is ready'
}
daemon_stop() { signal TERM "$1" && until_true has_ended "$1"; }

volume() { on 2 paxosctl volume "$@"; }
take() { on 1 dmsetup create other --table "0 8 paxos 1 data $work/disk-1 0"; }
# standby [DEVICE]: $! is its process.
standby() { spawn 2 paxosctl volume open --wait data "${1:-$disk}" 2>"$work/said"; }
waits_for() { until_true last_said "waiting: .*$1"; }
last_said() { tail -n 2 "$work/said" | grep "$1" >&2 || wrong "$(<"$work/said")"; }
is_closed() { not dmsetup info data && [ ! -e /dev/mapper/data ]; }

bad_arguments_are_refused_even_with_wait() {
	local i
	need_module dm-mod
	need_module loop
	need_module ext4
	hosts 3
	program 0
	for i in 1 2; do
		truncate -s 2M "$work/image-$i"
		ln -s "$(losetup -f --show "$work/image-$i")" "$work/disk-$i"
		undo "losetup -d $(readlink "$work/disk-$i")"
	done
	undo 'dmsetup remove_all'
	refused 1 'not a block device' volume open --wait data "$work/image-2"
	refused 1 'must be a number' volume open --wait -g x data "$disk"
	mke2fs -q -t ext4 -O ^has_journal "$disk"
	mkdir "$work/mnt"
	mount -t ext4 "$disk" "$work/mnt"
	refused 1 "mounted on $work/mnt" volume open --wait data "$disk"
	umount "$work/mnt"
	dmsetup create data --table "0 8 linear $work/disk-1 0"
	refused 1 'is not the volume' volume open --wait data "$disk"
	refused 1 'is not the volume' volume close data
	dmsetup remove data
	refused 1 'start paxos-dlm' volume open data "$disk"
}

a_standby_waits_for_the_disk_and_for_paxos_dlm() {
	local pid
	standby "$work/late"
	pid=$!
	waits_for 'No such file'
	ln -s "$disk" "$work/late"
	waits_for 'start paxos-dlm'
	daemon 2
	wait $pid
	cmp /dev/mapper/data "$work/image-2"
}

an_open_volume_is_listed_and_kept() {
	volume open data "$disk" | grep 'already open'
	refused 1 'already open on device' volume open data "$work/disk-1"
	refused 1 'is in use on this host' volume open alias "$disk"
	[[ $(on 3 paxosctl -j volume list) =~ \"held\",\"host\":2,.*\"token\":([0-9]+) ]]
	dmsetup status data | grep "token ${BASH_REMATCH[1]} active"
	mount -t ext4 /dev/mapper/data "$work/mnt"
	refused 1 "mounted on $work/mnt" volume close data
	umount "$work/mnt"
	refused 1 'in use: by a program' volume close data 3</dev/mapper/data
	on 1 paxosctl kv del --reserved dlm/lock/volume:data
	until_true refused 1 'lock was deleted' volume open data "$disk"
	volume close data | grep 'is closed'
	is_closed
	volume close data | grep 'not open'
}

a_standby_guards_the_disk_and_takes_over() {
	local pid
	daemon 1
	take
	standby
	pid=$!
	waits_for 'held by host 1 ([^,]*)$'
	refused 1 'held by host 1' volume open data "$disk"
	refused 32 "busy|Can't open blockdev" mount -t ext4 "$disk" "$work/mnt"
	on 1 paxosctl maintenance on
	waits_for 'maintenance mode'
	on 1 paxosctl maintenance off
	cluster kill --agent 2
	cluster start 2
	plug down 2
	waits_for 'no quorum'
	refused 2 'no quorum' volume open -t 100ms data "$disk"
	plug up 2
	until_true last_said 'held by host 1 ([^,]*)$'
	sleep 11
	uniq -d "$work/said" | not grep .
	dmsetup remove other
	wait $pid
	volume close data
}

# dmsetup waits for the host to be armed, with a device that has no table yet.
a_signal_leaves_no_device() {
	local pid status=0
	until_true kernel_has 2 armed 0
	signal STOP 2
	standby
	pid=$!
	until_true dmsetup info data
	kill $pid
	signal CONT 2
	wait $pid || status=$?
	[ $status -eq 143 ]
	is_closed
	volume list | grep 'no volume is open'
}

a_dead_holder_is_listed_until_it_is_fenced() {
	local pid
	program 1
	dead 3 600000 'watchdog=8000 program=1 disks=0'
	on 1 paxosctl kv put --reserved dlm/lock/volume:data "lease=$lease host=x since=1"
	on 1 paxosctl kv put --reserved dlm/lock/volume:data2 "lease=$lease host=x since=1"
	standby
	pid=$!
	on 1 paxosctl kv lease revoke --reserved "$lease"
	waits_for 'host 3 (dead-3), which .* is not fenced'
	volume list | grep -E '^data +to be fenced +3 +dead-3'
	until_true warns 2 'volumes wait'
	program 0
	wait $pid
	# The key of data2 is still there, but holds nothing.
	[ "$(volume list | awk 'NR > 1 { print $1, $2, $3 }')" = 'data held 2' ]
	volume close data
	daemon_stop 1
	daemon_stop 2
}

run_tests bad_arguments_are_refused_even_with_wait \
	a_standby_waits_for_the_disk_and_for_paxos_dlm an_open_volume_is_listed_and_kept \
	a_standby_guards_the_disk_and_takes_over a_signal_leaves_no_device \
	a_dead_holder_is_listed_until_it_is_fenced
