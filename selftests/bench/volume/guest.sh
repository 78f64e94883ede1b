#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# In the guest, under --icount: instructions for a request through dm-linear and through
# dm-paxos, as TAP. Fails if dm-paxos takes over 5 % more.

set -euo pipefail
umask 077
PATH=$PWD/build:$PATH
direct=build/selftests/bench/volume/direct
. selftests/lib/selftest.bash

# The cheapest disks: they take bios, move no data and complete them at once.
modprobe null_blk nr_devices=2 queue_mode=0 irqmode=0 gb=1
modprobe -a paxos_kv softdog
scripts/cluster up 1 --minimal >&2
mkdir -p /run/paxos-dlm
echo 'NeverPaused = yes' >/run/dlm.conf
scripts/cluster exec 1 paxos-dlm /run/dlm.conf >&2 &

dmsetup create linear --table "0 $(blockdev --getsz /dev/nullb0) linear /dev/nullb0 0"
dmsetup mknodes
timeout 60 scripts/cluster exec 1 paxosctl volume open --wait paxos /dev/nullb1 >&2

for request in read write; do
	linear=$($direct $request /dev/mapper/linear)
	paxos=$($direct $request /dev/mapper/paxos)
	verdict=tap_pass
	((paxos * 100 <= linear * 105)) || verdict=tap_fail
	$verdict "a $request on $(uname -r) takes $paxos instructions, and" \
		"$linear with dm-linear: $(awk "BEGIN { printf \"%+.1f\", 100 * $paxos / $linear - 100 }") %"
done
scripts/cluster exec 1 paxosctl volume close paxos >&2
tap_end
