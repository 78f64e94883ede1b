# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Three hosts on this machine, each with the modules in a process. Sourced, in mount and network
# namespaces of its own.

# shellcheck source-path=SCRIPTDIR source=../agents.sh
. selftests/bench/agents.sh

kernels=() paxosds=()

# The namespaces and addresses of topology.sh, but on one switch. The kernel shim knows a single
# interface, with index 2, and tells the agent to use that.
network_open() {
	local i
	ip link add switch up type bridge
	for i in 1 2 3; do
		ip netns add bench$i
		ip -n bench$i link add eth0 index 2 type veth peer name port$i netns $$
		ip link set port$i master switch up
		ip -n bench$i address add 10.9.0.$i/24 dev eth0
		ip -n bench$i link set eth0 up
		ip -n bench$i link set lo up
	done
}

# hosts_open DIRECTORY: it becomes /mnt, for all servers' data.
hosts_open() {
	mount -t tmpfs -o mode=755 run /run
	mount --bind "$1" /mnt
	mkdir /mnt/{1,2,3}
	# Gateways give up root, and must still be able to load them.
	install -m 644 build/fake/{ports,preload}.so /run
	network_open
	: >/run/agents
}

# bridged COMMAND...: its generic netlink sockets lead to the kernel process of its host.
bridged() { LD_PRELOAD='/run/ports.so /run/preload.so' PAXOS_FAKE=@paxos "$@"; }

# thrice TEXT: all hosts have logged it.
thrice() { [ "$(grep -c "$1" /run/agents)" -eq 3 ]; }

# paxos_start KERNEL: host 1 leads.
paxos_start() {
	local i
	for i in 1 2 3; do
		# Linux reaches its own memory through huge pages.
		GLIBC_TUNABLES=glibc.malloc.hugetlb=1 serve $i "$1" 10.9.0.$i paxos /run/accounts$i
	done
	kernels=("${agents[@]}") agents=()
	await 30 thrice '^ready$'
	bridged agents_start
	# shellcheck disable=SC2034 # for part.sh
	paxosds=("${agents[@]}")
	for i in 1 2 3; do
		await 30 bridged at $i build/paxosctl kv put key value
	done
	ballot=$(paxos_ballot)
}

paxos_ballot() { bridged at 1 build/paxosctl -j status 9 | grep -Eo '"ballot":[^,]+' | sed -n 1p; }
paxos_is_steady() { [ "$(paxos_ballot)" = "$ballot" ]; }

# Their data is thrown away, so none needs to stop in order.
hosts_close() {
	kill -KILL "${agents[@]}" "${kernels[@]}" || true
	wait
}
trap 'hosts_close 2>/dev/null' EXIT
