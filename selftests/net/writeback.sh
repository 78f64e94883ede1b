#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# What include/linux/paxos.h promises under memory pressure. Programs write more
# than fits into the memory that paxos_gate.ko leaves, and the swap disk is
# its own (selftests/kmod/modules/gate.c). All three hosts share this memory.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/device.bash"

GATE=/sys/module/paxos_gate/parameters
MIN_FREE=/proc/sys/vm/min_free_kbytes
BOOST=/proc/sys/vm/watermark_boost_factor
CPU_LISTS=/proc/sys/vm/percpu_pagelist_high_fraction	# since Linux 5.14
LRU_GEN=/sys/kernel/mm/lru_gen/enabled
DISK=/dev/mapper/paxos-gate
TTL=$(term 2000 8000)	# ms
# KiB. KASAN delays frees, and the other checkers complain if an atomic allocation fails.
RESERVE=$(term 2700 6000)
LEAST=$(term 18 8)	# MiB that the programs write

# swap [GROUP]: to a disk whose writes wait for GROUP on host 2.
swap() {
	on 2 dmsetup create paxos-gate --table "0 $((256 << 11)) paxos_gate ${1-}"
	dmsetup mknodes
	mkswap "$DISK"
	swapon "$DISK"
	mount -t tmpfs -o size=1G pressure "$work/files"
}
no_swap() {
	echo 0 >"$GATE/leave"
	not mountpoint -q "$work/files" || umount "$work/files"
	not grep -q partition /proc/swaps || swapoff "$DISK"
	[ ! -e "$DISK" ] || dmsetup remove --retry paxos-gate
}

# How often an allocation has had to wait for memory to be freed.
waited() { awk '/^allocstall/ { sum += $2 } END { print sum }' /proc/vmstat; }

# press MIB: four programs write so much in all, with 10 MiB free.
press() {
	local before i written refused stalled
	local -a pids
	# Since Linux 6.12, pages of zeros are swapped out without a write. Random ones are made
	# in advance, or reclaim would keep up.
	dd if=/dev/urandom of="$work/files/data" bs=64k count=$((4 * $1)) 2>/dev/null
	before=$(waited)
	echo 10 >"$GATE/leave"
	for i in 1 2 3 4; do
		dd if="$work/files/data" of="$work/files/$i" bs=64k 2>/dev/null &
		pids+=($!)
	done
	for i in "${pids[@]}"; do
		wait "$i"
	done
	echo 0 >"$GATE/leave"
	read -r _ _ _ written refused stalled < <(dmsetup status paxos-gate)
	say "$written KiB swapped out, $refused proposals refused"
	no_swap
	[ "$stalled" = 0 ]
	[ "$written" -gt 0 ]
	[ "$(waited)" -gt "$before" ]
}

# keeps_lease COMMAND...: host 2 is never told to stop writing meanwhile.
keeps_lease() {
	device 5 paxos_kv_lock
	at 2 5 open 1 5000
	tell 5 join "$TTL"
	"$@"
	says 5 stops 0
	says 5 safe 1
	tell 5 leave
}

# With transparent huge pages, the kernel's own reserve would be ten times as large.
the_machine_has_small_reserves() {
	need dmsetup mkswap swapon
	need_module paxos_gate
	need_module paxos_kv_lock
	not grep -q / /proc/swaps || skip "this machine has swap of its own"
	not grep -q '^CmaTotal: *[1-9]' /proc/meminfo || skip "paxos_gate cannot take CMA: boot with cma=0"
	mkdir "$work/files"
	undo "echo $(<"$MIN_FREE") >$MIN_FREE"
	undo "echo $(<"$BOOST") >$BOOST"
	undo no_swap
	# A boost adds a page block to the reserve for a while: 32 MiB with 16 KiB pages.
	echo 0 >"$BOOST"
	echo "$RESERVE" >"$MIN_FREE"
	# Since Linux 6.7, one refill of a per-CPU list could take all of it, and that list
	# shrinks only slowly while reclaim makes no progress.
	if [ -e "$CPU_LISTS" ]; then
		undo "echo $(<"$CPU_LISTS") >$CPU_LISTS"
		echo 100000 >"$CPU_LISTS"
	fi
	cluster up 3 --durability memory
	lead 1
}

# Every allocation that may sleep does so until the disk takes writes again. Linux 7.3 was seen
# to run the OOM killer instead; the multi-generational LRU is the suspected cause.
a_lease_is_kept_while_no_memory_can_be_freed() {
	local lru=''
	if [ -e "$LRU_GEN" ]; then
		lru=$(<"$LRU_GEN")
		undo "echo $lru >$LRU_GEN"
		echo n >"$LRU_GEN"
	fi
	swap
	echo $((2 * TTL)) >"$GATE/hold_ms"
	keeps_lease press "$(scaled 80 "$LEAST")"
	[ -z "$lru" ] || echo "$lru" >"$LRU_GEN"
}

swap_goes_through_a_group_with_memory_durability() {
	swap 1
	press "$(scaled 80 "$LEAST")"
}

# Memory cannot stop the agent of host 2 more thoroughly than this signal.
a_lease_is_kept_with_sync_durability_while_the_host_swaps() {
	cluster down
	cluster up 3
	lead 1
	swap
	TTL=$(term 5000 8000) keeps_lease swap_without_agent
}
swap_without_agent() {
	local end=$((SECONDS + 2 * TTL / 1000))
	kill -STOP "$(agent_pid 2)"
	press 40
	while ((SECONDS < end)); do
		swap
		press 40
	done
	kill -CONT "$(agent_pid 2)"
}

run_tests \
	the_machine_has_small_reserves \
	a_lease_is_kept_while_no_memory_can_be_freed \
	swap_goes_through_a_group_with_memory_durability \
	${full:+a_lease_is_kept_with_sync_durability_while_the_host_swaps}
