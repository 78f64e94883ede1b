#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Records, standbys and forced closes of volumes, and a service with two of them. Each host
# has its own path to two SCSI disks, data and wal. Host 1 reaches data through multipath.

# shellcheck source-path=SCRIPTDIR source=hosts.bash
. "${BASH_SOURCE[0]%/*}/hosts.bash"

TARGET=/sys/kernel/config/target
SECTORS=16384
mnt=$work/host-1/mnt

# lun NAME NUMBER: as $work/NAME-I on each host.
lun() {
	local store=$TARGET/core/fileio_0/$1 i port block
	mke2fs -q -t ext4 "$work/$1.img" $((SECTORS / 2))k
	mkdir -p "$store"
	echo "fd_dev_name=$work/$1.img,fd_dev_size=$((SECTORS * 512))" >"$store/control"
	echo "abc$2" >"$store/wwn/vpd_unit_serial"
	echo 1 >"$store/enable"
	for i in 1 2; do
		port=$TARGET/loopback/naa.50014050000000$2$i/tpgt_1
		mkdir -p "$port/lun/lun_0"
		echo "naa.50014050000001$2$i" >"$port/nexus"
		ln -s "$store" "$port/lun/lun_0/disk"
		block=/sys/bus/scsi/devices/$(<"$port/address"):0/block
		until_true test -d "$block"
		ln -s "/dev/$(ls "$block")" "$work/$1-$i"
	done
}
map() { dmsetup create "$1" --table "$2" && dmsetup mknodes; }
path() { dmsetup message paths 0 "$1_path" "$work/path"; }
queues() { dmsetup table paths | grep queue_if_no_path; }

volume() { as "$1" paxosctl volume "${@:2}"; }
volumes() { [[ $(quietly_on 3 paxosctl volume list) =~ $1 ]]; }
open_and_mount() { volume 1 open data "$work/data-1" && mount -t ext4 /dev/mapper/data "$mnt"; }

a_disk_has_one_name() {
	local i loop
	for i in dm-multipath dm-round-robin ext4 target_core_file tcm_loop sd_mod; do
		need_module $i
	done
	mountpoint -q /sys/kernel/config || mount -t configfs none /sys/kernel/config
	set_up_hosts
	program 0
	echo "FenceCommand = $work/program" >"$work/dlm.conf"
	for i in 1 2; do
		(
			spawn $i paxos-dlm "$work/dlm.conf" 2>"$PAXOS_RUN/fence-$i.log"
			echo $! >"$work/pid-$i"
		)
		until_true has_logged $i 'is ready'
	done
	lun data 1
	lun wal 2
	mv "$work/data-1" "$work/path"
	map paths "0 $SECTORS multipath 1 queue_if_no_path 0 1 1 round-robin 0 1 1 $work/path 1"
	ln -s /dev/mapper/paths "$work/data-1"

	volume 1 open data "$work/data-1" 2>&1 | not grep warning
	refused 1 'overlaps the volume data on naa' volume 2 open dta "$work/data-2"
	volume 2 check data "$work/data-2" | grep 'held by another host'
	loop=$(losetup -f --show "$work/data.img")
	refused 1 'is another disk: without an identity' volume 2 check data "$loop"
	volume 2 check --same-disk data "$loop"
	volume 2 check data "$loop"
	losetup -d "$loop"
	refused 1 'held by host 1' volume 2 forget data
	until_true is_fine 3
}

# partition DISK [ID]: one partition, from sector 2048 to 4095. ID has four letters.
partition() {
	{ printf '%s00\0\0\0\0\203\0\0\0\0\10\0\0\0\10\0\0%048d\125\252' "${2-0000}" 0 | tr 0 '\0'; } |
		dd "of=$1" bs=1 seek=440 conv=fsync,notrunc status=none
}

parts_of_a_disk_are_told_apart() {
	local disk
	disk=$(readlink "$work/wal-1")
	partition "$disk"
	blockdev --rereadpt "$disk"
	volume 1 open first "${disk}1"
	map over "0 8 linear $work/wal-2 4088"
	map beside "0 8 linear $work/wal-2 4096"
	refused 1 'overlaps the volume first' volume 2 check second /dev/mapper/over
	volume 2 check second /dev/mapper/beside
	dmsetup remove over beside
	volume 1 close first
	refused 1 'overlaps the volume first' volume 2 open wal "$work/wal-2"
	volume 2 forget first
}

a_logical_volume_overlaps_its_physical_volume() {
	local i
	for i in 1 2; do
		dmsetup create "lv$i" --uuid "LVM-$i" --table "0 1024 linear $work/wal-2 $((i * 1024))"
	done
	dmsetup mknodes
	volume 2 open one /dev/mapper/lv1
	volume 2 check two /dev/mapper/lv2
	refused 1 'overlaps the volume one' volume 1 open two "$work/wal-1"
	retire 2 one
	volume 1 open one "$(readlink "$work/wal-1")1"
	refused 1 'overlaps the volume one' volume 2 open two /dev/mapper/lv2
	retire 1 one
	dmsetup remove lv1 lv2
}

# plain NAME: a disk without a serial number. Each host has its own device, and so its own cache.
plain() {
	local i
	truncate -s 3M "$work/$1.img"
	for i in 1 2; do
		ln -s "$(losetup -Pf --show "$work/$1.img")" "$work/$1-$i"
	done
}
format() { mke2fs -qF -t ext4 -O ^has_journal "$1"; }
retire() { volume "$1" close "$2" && volume "$1" forget "$2"; }

a_disk_without_a_serial_number_is_known_by_its_filesystem() {
	plain a
	plain b
	format "$work/a-1"
	format "$work/b-1"
	volume 1 open one "$work/a-1"
	refused 1 'overlaps the volume one' volume 2 open two "$work/a-2"
	volume 1 check two "$work/b-1"
	# Until its holder records the new UUID, the disk looks like any other of its size.
	format /dev/mapper/one
	refused 1 'may be the disk of the volume one' volume 2 open two "$work/a-2"
	refused 1 'another host holds' volume 2 check --same-disk one "$work/b-2"
	volume 1 close one
	volume 2 check two "$work/b-2"
	plain blank
	refused 1 'has no UUID' volume 2 check --same-disk one "$work/blank-2"
	refused 1 'is another disk: one has the UUID' volume 2 open one "$work/b-2"
	volume 2 open one "$work/a-2"
	format /dev/mapper/one
	volume 2 close one
	volume 1 open one "$work/a-1"
	retire 1 one
}

a_standby_waits_until_a_blank_disk_has_a_uuid() {
	local standby
	plain c
	refused 0 'no standby can take over' volume 1 open one "$work/c-1"
	refused 1 'may be the disk of the volume one' volume 2 open two "$work/c-2"
	spawn 2 "${as_host[@]}" "$work/host-2" paxosctl volume open --wait one "$work/c-2"
	standby=$!
	until_true volumes 'unfit: .* cannot be identified'
	volume 1 close one
	refused 1 'cannot be identified' volume 2 check one "$work/c-2"
	volume 1 open one "$work/c-1"
	# The standby keeps its device open, so this stays in its cache.
	cat "$work/c-2" >/dev/null
	format /dev/mapper/one
	volume 1 open one "$work/c-1"
	until_true volumes 'host 2 .* is fit'
	volume 1 close one
	wait $standby
	retire 2 one
}

a_partition_is_known_by_its_table() {
	local i
	for i in d e; do
		truncate -s 3M "$work/$i.img"
		partition "$work/$i.img" "$i$i$i$i"
		plain $i
	done
	volume 1 open one "$(readlink "$work/d-1")p1"
	format /dev/mapper/one
	volume 2 check one "$(readlink "$work/d-2")p1"
	refused 1 'is another disk' volume 2 check one "$(readlink "$work/e-2")p1"
	refused 1 'is another disk' volume 2 check one "$work/d-2"
	refused 1 'overlaps the volume one' volume 2 check two "$work/d-2"
	retire 1 one
}

a_serial_number_on_one_host_gives_no_second_name() {
	ln -s "$(losetup -f --show "$work/wal.img")" "$work/bare"
	volume 1 open one "$work/wal-1"
	refused 1 'overlaps the volume one' volume 2 check two "$work/bare"
	refused 1 'is another disk' volume 2 check one "$work/bare"
	retire 1 one
	volume 1 open one "$work/bare"
	refused 1 'overlaps the volume one' volume 2 check two "$work/wal-2"
	volume 1 close one
	volume 2 open one "$work/wal-2"
	volume 1 check one "$work/bare"
	retire 2 one
}

a_holder_that_recorded_no_uuid_needs_a_confirmation() {
	on 1 dmsetup create old --table "0 6144 paxos 1 one $work/a-1 0"
	refused 1 'cannot be identified' volume 2 check one "$work/a-2"
	dmsetup remove old
	# As 1.6 wrote it.
	on 2 paxosctl kv put --reserved dlm/volume/one 'start=0 sectors=6144 disk='
	refused 1 'cannot be identified' volume 2 open one "$work/a-2"
	refused 1 'may be the disk of the volume one' volume 2 check two "$work/bare"
	volume 2 check --same-disk one "$work/a-2"
	# 1.6 reads up to the first blank after disk=.
	on 2 paxosctl kv get dlm/volume/one | grep 'start=0 sectors=6144 disk= '
	refused 1 'is another disk' volume 1 open one "$work/b-1"
	volume 1 open one "$work/a-1"
	retire 1 one
	losetup -D
}

an_unfit_standby_says_so_and_stands_back() {
	local standby state
	ln -s "$work/wal-2" "$work/device"
	spawn 2 "${as_host[@]}" "$work/host-2" paxosctl volume open --wait data "$work/device"
	standby=$!
	within 10 warns 3 'volume data has no fit standby: host 2 .*is another disk'
	volume 1 close data
	within 10 warns 3 'volume data is not open on any host'
	refused 1 'stop paxos-volume@data there first' volume 1 forget data
	volume 1 open data "$work/data-1"

	map small "0 2048 linear $work/data-2 0"
	ln -sf /dev/mapper/small "$work/device"
	until_true volumes "host 2 .* is unfit: .* has 2048 sectors, but data has $SECTORS"
	dmsetup suspend small
	within 10 warns 3 'does not answer'
	dmsetup resume small
	ln -sf "$work/data-2" "$work/device"
	until_true volumes 'is in use on this host'
	dmsetup remove small
	until_true is_fine 3

	state=/sys/block/$(basename "$(readlink "$work/data-2")")/device/state
	echo offline >"$state"
	until_true volumes 'cannot read'
	volume 1 close data
	sleep 3
	volumes 'no volume is open'
	echo running >"$state"
	wait $standby
	within 10 warns 3 'volume data has no fit standby$'
	failover forget volume:data
	until_true is_fine 3
	volume 2 close data
	volume 2 forget data
	on 3 paxosctl kv get --prefix dlm/volume/data | not grep .
}

force_kills_the_users_and_nobody_else() {
	local user bystander
	open_and_mount
	echo kept >"$mnt/file"
	(trap '' TERM && cd "$mnt" && exec sleep 999) &
	user=$!
	sleep 999 &
	bystander=$!
	refused 1 'unmount it first' volume 1 close data
	refused 0 "SIGKILL to process $user" volume 1 close --force data
	kill $bystander
	not dmsetup info data
}

force_detaches_what_cannot_be_killed() {
	local loop
	open_and_mount
	mke2fs -q -t ext4 -O ^has_journal "$mnt/image" 1M
	loop=$(losetup -f --show "$mnt/image")
	mount -t ext4 "$loop" "$work/host-2/mnt"
	echo stacked >"$work/host-2/mnt/file"
	echo unsynced >>"$mnt/file"
	refused 0 'detached from its disk' volume 1 close --force data
	volumes 'no volume is open'
	[ "$(debugfs -R 'cat file' "$work/data.img" | xargs)" = 'kept unsynced' ]
	grep -qa stacked "$work/data.img"
	refused 1 'still in use' volume 1 check data "$work/data-1"
	umount "$work/host-2/mnt"
	losetup -d "$loop"
	until_true volume 1 open data "$work/data-1"
}

closing_does_not_wait_for_a_path() {
	path fail
	refused 1 'no working path' volume 1 check data "$work/data-1"
	volume 1 close data
	path reinstate
	open_and_mount
	path fail
	refused 0 'failing its queued I/O' volume 1 close --force data
	queues
	path reinstate
	# As under paxos-volume@, where the unmount comes first.
	open_and_mount
	path fail
	volume 1 close --assist data &
	umount "$mnt"
	within 5 warns 3 'volume data is being stopped'
	volume 1 close data
	wait $!
	queues
	path reinstate
}

an_aborted_filesystem_is_noticed() {
	open_and_mount
	mount -o remount,ro "$mnt"
	volume 1 check data "$work/data-1"
	mount -o remount,rw,errors=remount-ro "$mnt"
	echo test | tee /sys/fs/ext4/dm-*/trigger_fs_error
	refused 1 'has stopped after an error' volume 1 check data "$work/data-1"
	volume 1 close --force data
}

a_close_that_hangs_is_reported_or_resets() {
	open_and_mount
	dmsetup suspend --nolockfs paths
	refused 1 'not closed after 3 s' volume 1 close --force -t 3s --on-failure reset data
	grep b "$work/host-1/sysrq"
	within 6 warns 3 'volume data is being stopped, but'
	dmsetup resume paths
	volume 1 close --force data
	until_true is_fine 3
}

holds_both() { volumes "data +held +$1 .*wal +held +$1 " && grep kept "$work/host-$1/mnt/file"; }

two_volumes_move_together_despite_a_busy_mount() {
	local i
	for i in 2 1; do
		define $i 'Unit = data.mount db' "Volume = data $work/data-$i" "Volume = wal $work/wal-$i" \
			'Address = 10.77.0.100/24'
		manager $i
		until_true listed 2 running
	done
	echo active >"$work/host-1/db.service"
	until_true listed 1 'unfit.*db.service runs here, too'
	rm "$work/host-1/db.service"
	settles_on 2
	refused 32 "busy|Can't open blockdev" mount -t ext4 "$work/data-1" "$mnt"
	sleep 999 3<"$work/host-2/mnt/file" &
	failover move app
	holds_both 1
	not has_logged m2 'cannot be stopped'
}

volumes_keep_a_service_in_place_without_its_agent() {
	forget_events
	cluster kill --agent 1
	within 10 warns 3 'app is not running.*still holds volume data.*paxosd'
	not on 3 ping -qc 1 -W 0.2 10.77.0.100
	cluster start 1
	settles_on 1
	on 3 ping -qc 1 -W 2 10.77.0.100
	[ ! -s "$work/events" ]
}

a_unit_that_cannot_be_stopped_keeps_the_volumes() {
	touch "$work/host-1/db.service.immortal"
	signal KILL m1
	until_true has_ended m1
	not as 1 paxos-failover --stop "$work/host-1/app.failover"
	within 12 warns 3 'app is not running.*still holds volume data'
	volumes 'data +held +1 .*wal +held +1 '
	# Without them, only the store can say that it still runs.
	signal STOP m2
	volume 1 close data
	volume 1 close wal
	manager 1
	until_true listed 1 'stopping.*cannot be stopped'
	terminate m1
	signal CONT m2
	within 12 warns 3 'app waits for host 1: it could not stop'
	not grep '2 active' "$work/events"
	rm "$work/host-1/db.service.immortal"
	failover prefer app 1
	signal STOP m2
	manager 1
	until_true listed 1 running
	signal CONT m2
	failover prefer app none
	settles_on 1
}

a_service_leaves_a_host_that_loses_its_disk() {
	path fail
	within 30 listed 2 running
	holds_both 2
	until_true listed 1 'unfit.*no working path'
	queues
}

a_long_recovery_goes_on_until_the_disk_is_lost() {
	path reinstate
	failover retry app
	settles_on 2
	touch "$work/host-1/db.service.hangs"
	failover move app &
	sleep 18
	listed 1 'starting +0'
	path fail
	within 30 listed 2 running
	until_true listed 1 unfit
	terminate m2
	refused 1 'stop paxos-failover@app there first' volume 2 forget data
	terminate m1
	path reinstate
	volumes 'no volume is open'
	terminate 1
	terminate 2
}

run_tests a_disk_has_one_name parts_of_a_disk_are_told_apart \
	a_logical_volume_overlaps_its_physical_volume \
	a_disk_without_a_serial_number_is_known_by_its_filesystem \
	a_standby_waits_until_a_blank_disk_has_a_uuid a_partition_is_known_by_its_table \
	a_serial_number_on_one_host_gives_no_second_name \
	a_holder_that_recorded_no_uuid_needs_a_confirmation \
	an_unfit_standby_says_so_and_stands_back force_kills_the_users_and_nobody_else \
	force_detaches_what_cannot_be_killed closing_does_not_wait_for_a_path \
	an_aborted_filesystem_is_noticed a_close_that_hangs_is_reported_or_resets \
	two_volumes_move_together_despite_a_busy_mount \
	volumes_keep_a_service_in_place_without_its_agent \
	a_unit_that_cannot_be_stopped_keeps_the_volumes a_service_leaves_a_host_that_loses_its_disk \
	a_long_recovery_goes_on_until_the_disk_is_lost
