# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Disks in memory that take a fixed time for a request, with ext4 at /mnt/HOST. Sourced, in
# the guest.

disks=/sys/kernel/config/nullb
modprobe ext4
modprobe null_blk nr_devices=0
mountpoint -q /sys/kernel/config || mount -t configfs configfs /sys/kernel/config

# disk_mount HOST NANOSECONDS CACHE-MIB [SIZE-MIB]
disk_mount() {
	local disk=$disks/bench$1 name=bench$1 setting
	mkdir "$disk"
	for setting in memory_backed=1 "size=${4:-256}" irqmode=2 "completion_nsec=$2" \
		"cache_size=$3" power=1; do
		echo "${setting#*=}" >"$disk/${setting%=*}"
	done
	[ -e "/dev/$name" ] || name=nullb$(<"$disk/index")
	echo none >"/sys/block/$name/queue/scheduler"
	mkfs.ext4 -q -b 4096 -N 256 -J size=16 \
		-E lazy_itable_init=0,lazy_journal_init=1 "/dev/$name"
	mkdir -p "/mnt/$1"
	mount "/dev/$name" "/mnt/$1"
}
