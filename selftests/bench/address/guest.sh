#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# In the guest, under --icount: instructions for other traffic without and with a floating
# address, as TAP. Fails if the filter adds over 2 %.

set -euo pipefail
traffic=build/selftests/bench/address/traffic
addresses=([4]=10.77.0.50/24 [6]=fd77::50/64)
. selftests/lib/selftest.bash

ip link set lo up
for family in 4 6; do
	for protocol in udp tcp; do
		without=$($traffic $protocol $family)
		# Other packets take the same path whether or not the lock is held.
		coproc { exec build/net/floater hold "${addresses[family]}" 10000; }
		read -ru "${COPROC[0]}"
		with=$($traffic $protocol $family)
		kill $!
		wait
		sleep 1
		rmmod paxos_address
		verdict=tap_pass
		((with * 100 <= without * 102)) || verdict=tap_fail
		$verdict "$protocol over IPv$family on $(uname -r) takes $with" \
			"instructions, and $without without the filter:" \
			"$(awk "BEGIN { printf \"%+.1f\", 100 * $with / $without - 100 }") %"
	done
done
tap_end
