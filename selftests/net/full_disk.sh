#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A disk that others fill: what the log has reserved it can write, on each file
# system that is supported. So a full disk is noticed before a segment is needed,
# not by a write that fails.

. "${BASH_SOURCE[0]%/*}/lib.sh"

LENGTH=30000
SEGMENT=16	# MiB

STATE=$PAXOS_RUN/state-3

three_hosts_form_a_group() {
	# With LogSpace, the log would shrink to fit a full disk.
	cluster up 3 "${BULK[@]}" --set LogSpace=
	on 1 paxosctl propose 'at home'
	until_true is_even 1 2 3
}

# move_to FILE-SYSTEM MIB MAKE...: the state of host 3 is on one of its own.
move_to() {
	local system=$1 size=$2
	shift 2
	need "$1"
	need_module loop
	need_module "$system"
	cluster kill 3
	truncate -s "${size}M" "$work/$system"
	"$@" "$work/$system" >&2
	mkdir "$work/moved"
	cp -a "$STATE/." "$work/moved/"
	logged mount -o loop "$work/$system" "$STATE"
	undo "umount -l $STATE 2>/dev/null"
	cp -a "$work/moved/." "$STATE/"
	rm -r "$work/moved"
	cluster start 3
	until_true is_even 1 2 3
}

# move_back FILE-SYSTEM
move_back() {
	cluster kill 3
	mkdir "$work/moved"
	cp -a "$STATE/." "$work/moved/"
	umount "$STATE"
	cp -a "$work/moved/." "$STATE/"
	rm -r "$work/moved"
	rm "$work/$1"
}

# fill: reserved and not written, so the guest's memory need not hold it. btrfs
# gives room back when it syncs.
fill() {
	local file=0 size
	for _ in 1 2 3; do
		size=$((256 << 20))
		while ((size >= 4096)); do
			if fallocate -l "$size" "$STATE/others.$file" 2>/dev/null; then
				file=$((file + 1))
			else
				size=$((size / 2))
			fi
		done
		sync "$STATE"
	done
}

# The agent fills the next segment with zeros while it has nothing else to do.
has_written_the_spare() {
	local pid
	pid=$(pgrep -f "paxosd .*/3.conf") &&
		[ "$(awk '/^write_bytes/ { print int($2 / 1048576) }' \
			"/proc/$pid/io")" -ge "$SEGMENT" ]
}

# More than the rest of one segment, and less than that and the next.
goes_on_while_it_is_full() {
	until_true has_written_the_spare
	fill
	on 1 burst -n 700 -o 16 -l "$LENGTH" -t 60000 -r 60000 "$1" >/dev/null
	until_true is_even 1 2 3
	not fallocate -l "${SEGMENT}M" "$STATE/others.more"
	not grep 'Nothing more is acknowledged' "$PAXOS_RUN/3.log"
	rm "$STATE"/others.*
	: >"$PAXOS_RUN/3.log"
	move_back "$1"
}

ext4_holds_what_it_reserved() {
	move_to ext4 300 mke2fs -q -t ext4 -m 0
	goes_on_while_it_is_full ext4
}

xfs_does() {
	move_to xfs 400 mkfs.xfs -q
	goes_on_while_it_is_full xfs
}

btrfs_does() {
	move_to btrfs 400 mkfs.btrfs -q
	goes_on_while_it_is_full btrfs
}

run_tests \
	three_hosts_form_a_group \
	${full:+ext4_holds_what_it_reserved} \
	${full:+xfs_does} \
	btrfs_does
