# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Sourced by scripts/vm in a coverage run: it gives the guest a disk for its counts, and
# wraps the command in ./guest. The disk stays in $PAXOS_COUNTS, however the guest ends.

counts_disk=$(mktemp "$PAXOS_COUNTS/guest-XXXXXX.tar")
truncate -s 64M "$counts_disk"
# In the last slot, it does not change the names of the other disks.
options+=(-drive "file=$counts_disk,format=raw,if=none,id=counts,cache=unsafe"
	-device "virtio-blk-pci,drive=counts,serial=counts,addr=1f")
with+=("$(type -P setfacl)")
# In virtual time, the clock may jump by seconds while a disk works.
counts_period=5
[ -z "${virtual?}" ] || counts_period=infinity
set -- selftests/coverage/guest "$PAXOS_COUNTS" "$counts_period" "$@"
