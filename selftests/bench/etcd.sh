#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# In the guest, on $PAXOS_DISK: paxos-etcd and Debian's etcd, asked the same by the same
# client over etcd's API. Three members each in the same three namespaces, on the same
# file system, with the clients spread over them. Both get KEYS keys, and then take
# turns, BLOCKS times. A run takes SECONDS, or BUSY-SECONDS with 64 clients.
# $PAXOS_SHARE has the certificates.
#
# usage: selftests/bench/etcd.sh BLOCKS SECONDS BUSY-SECONDS KEYS
#
# Prints the median over the blocks, and the memory that each takes with those keys, all
# members and the kernel together, without the page cache:
#	ROW CLIENTS P50-NS ETCD'S P99-NS ETCD'S PER-SECOND ETCD'S LOWEST HIGHEST
#	memory KIB ETCD'S
# LOWEST and HIGHEST are ratios of the two rates within one block.
#
# Plain puts and gets use the client's own key, and the others a random one. TLS is 1.3 with
# AES-128-GCM and a client certificate; handshakes are not measured. Pages are read as
# Kubernetes does, at a fixed revision and with the count of the rest, and are spread over the
# list because etcd's early pages cost more. The watchers are ten streams with 100 watches each
# on one prefix, and a put lasts until the last has its event. Memory is measured after 5,000
# more puts and gets, when the transactions that loaded the keys have left the kernel's log.
#
# Installing etcd (scripts/deps bench) starts a service: systemctl disable --now etcd.

set -euo pipefail
blocks=$1 seconds=$2 busy=$3 keys=$4
tls=$PAXOS_SHARE

# shellcheck source-path=SCRIPTDIR source=compare.sh
. selftests/bench/compare.sh

modprobe -a veth paxos_kv
nothing=$(memory)
# shellcheck source-path=SCRIPTDIR source=agents.sh
. selftests/bench/agents.sh
agents_on_one_disk
# Like etcd, the store then keeps all history of this run.
await 30 at 1 build/paxosctl kv limit 512M
printf '%s\n' 'Listen = 127.0.0.1:2381' 'Listen = https://127.0.0.1:2391' \
	"Certificate = $tls/server.crt" "PrivateKey = $tls/server.key" \
	"ClientCA = $tls/ca.crt" >/run/gateway.conf
for i in 1 2 3; do
	nsenter "--net=/run/netns/bench$i" build/paxos-etcd /run/gateway.conf >>/run/agents 2>&1 &
	agents+=($!)
done
serves() { [ "$(grep -c 'serving etcd' /run/agents)" -eq 3 ]; }
await 30 serves

# ask WHO plain|loaded|tls CLIENTS SECONDS ARGUMENT...: the first client asks a follower.
ask() {
	local host=1 port=2381 options=()
	[ "$1" = paxos ] || host=$leader port=2379
	[ "$2" = plain ] || options+=(-k "$keys")
	[ "$2" != tls ] || options+=(-t "$tls") port=$((port + 10))
	bench-etcd "${options[@]}" \
		"$((host % 3 + 1)):$port,$(((host + 1) % 3 + 1)):$port,$host:$port" "${@:3}"
}

# load WHO: all of its members must sync. Then the keys, and some use of them.
load() {
	say "loading $keys keys into $1"
	all_sync "$1" ask "$1" plain 1 3600 -n 100 put
	ask "$1" loaded 4 3600 load >/run/load
	ask "$1" loaded 64 3600 -n $((keys / 20)) put get >/run/load
}

load paxos
ours=$(memory)

# Without a port of its own for HTTP, etcd would serve TLS with Go's slower HTTP/2 server.
# The long election timeout keeps its leader in place on a busy emulator.
peers=n1=http://10.9.0.1:2380,n2=http://10.9.0.2:2380,n3=http://10.9.0.3:2380
for i in 1 2 3; do
	nsenter "--net=/run/netns/bench$i" etcd --name "n$i" --data-dir "/mnt/etcd$i" \
		--initial-cluster $peers --initial-cluster-state new \
		--initial-advertise-peer-urls "http://10.9.0.$i:2380" \
		--listen-peer-urls "http://10.9.0.$i:2380" \
		--advertise-client-urls http://127.0.0.1:2379 \
		--listen-client-urls http://127.0.0.1:2379,https://127.0.0.1:2389 \
		--listen-client-http-urls http://127.0.0.1:2378 \
		--cert-file "$tls/server.crt" --key-file "$tls/server.key" \
		--trusted-ca-file "$tls/ca.crt" --client-cert-auth \
		--election-timeout 5000 --log-level error >>/run/agents 2>&1 &
	agents+=($!)
done
leads() {
	at "$1" wget -qO- http://127.0.0.1:2378/metrics |
		grep -x 'etcd_server_is_leader 1'
}
someone_leads() {
	for leader in 1 2 3; do
		! leads $leader || return 0
	done
	return 1
}
await 120 someone_leads
load etcd
theirs=$(memory)

# measure plain|loaded|tls CLIENTS OPERATION...: a row for each operation.
measure() {
	local who operation figures duration=$seconds
	[ "$2" -ne 64 ] || duration=$busy
	for who in paxos etcd; do
		ask $who "$1" "$2" "$duration" "${@:3}" >/run/figures
		while read -r operation figures; do
			[ "$1" = plain ] || operation+=-$1
			record $who "$operation $2" "$figures"
		done </run/figures
	done
}
for ((block = 1; block <= blocks; block++)); do
	say "round $block of $blocks"
	measure plain 1 put get
	measure plain 64 put get
	measure loaded 64 put get
	measure tls 64 put get
	measure loaded 1 list
	measure plain 1 watch
	measure plain 16 watch
done
await 10 leads "$leader" || {
	say "etcd's leader has changed, so the figures are not fair to it"
	exit 1
}
say 'done'

print_rows etcd
echo "memory $((ours - nothing)) $((theirs - ours))"
