#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Shows what emulation costs, with three Consul servers or three gateways on the fake kernel.
# Run it in a network namespace of its own.
#
# usage: selftests/bench/consul/yardstick.sh CONSUL|fake KEYS SECONDS CLIENT
#
# Prints the puts, gets and DNS answers per second of 64 clients, and the servers' anonymous
# memory in KiB.

set -euo pipefail
client=("$4" '8501,8502,8503' "$2")
# shellcheck source-path=SCRIPTDIR source=servers.sh
. selftests/bench/consul/servers.sh
# shellcheck source-path=SCRIPTDIR source=../yardstick.sh
. selftests/bench/yardstick.sh

[ "$1" != fake ] || start_fake
for i in 1 2 3; do
	case $1 in
	fake) fake_gateway paxos-consul $i "$(gateway_settings $i 850$i "$PWD/$work")" ;;
	*) member "$work/$i" $i 127.0.0 850$i "$1" ;;
	esac >>"$work/log" 2>&1 &
	servers+=($!)
done
for port in 8501 8502 8503; do
	await serves $port
done
[ "$1" = fake ] || await voting 8501
"${client[@]}" 3 3600 register load >"$work/figures"
"${client[@]}" 64 "$3" put get dns >"$work/figures"
print_figures
