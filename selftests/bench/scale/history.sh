#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# On this host: the changes of one key that a store keeps as history, by its limit and the
# size of the values. The fake kernel compacts by the module's code, and is much faster than
# a guest. Prints lines of NAME SIZE FIGURE.
#
# usage: selftests/bench/scale/history.sh MIB...

set -euo pipefail
make -s fake build/net/scale >&2
work=$(mktemp -d)
trap 'jobs -p | xargs -r kill; rm -rf "$work"' EXIT

for bytes in 100 1024; do
	for limit; do
		coproc build/fake/paxos-fake "$(mktemp -dp "$work")" --members 1
		read -r _ <&"${COPROC[0]}"
		LD_PRELOAD=$PWD/build/fake/preload.so PAXOS_FAKE=$(echo "$work"/*/1) \
			build/net/scale history "$limit" $bytes
		kill $!
		wait $! || [ $? -eq 143 ]
		rm -r "${work:?}"/*
	done
done
