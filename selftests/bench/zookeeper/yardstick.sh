#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Shows what emulation costs, with servers that also run outside the guest: three members of
# ZooKeeper, or three gateways on the fake kernel. Run it in a network namespace of its own.
#
# usage: selftests/bench/zookeeper/yardstick.sh zookeeper|fake NODES PASSES CLIENT
#
# Prints the setData and getData per second of 64 clients in the last pass, and the servers'
# anonymous memory in KiB.

set -euo pipefail
nodes=$2 passes=$3 client=$4
# shellcheck source-path=SCRIPTDIR source=ensemble.sh
. selftests/bench/zookeeper/ensemble.sh
# shellcheck source-path=SCRIPTDIR source=../yardstick.sh
. selftests/bench/yardstick.sh

serves() (exec 3<>"/dev/tcp/127.0.0.1/$1" && echo srvr >&3 && timeout 5 grep -q '^Mode:' <&3)

[ "$1" != fake ] || start_fake
for i in 1 2 3; do
	if [ "$1" = fake ]; then
		fake_gateway paxos-zookeeper $i "Listen = 127.0.0.1:218$i"
	else
		# The memory of the guest, which sizes the heap.
		member "$work/$i" $i 127.0.0 218$i java -XX:MaxRAM=4g
	fi >>"$work/log" 2>&1 &
	servers+=($!)
done
for i in 1 2 3; do
	await serves 218$i
done
"$client" 2181,2182,2183 "$nodes" 4 3600 load >"$work/figures"
for ((; passes; passes--)); do
	"$client" 2181,2182,2183 "$nodes" 64 5 set get >"$work/figures"
done
print_figures
