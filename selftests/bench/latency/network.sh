# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Hosts with the names and addresses of ../topology.sh, but around a router. Delay, loss and
# queues are on its ports, where a sender cannot see them. Sourced, in the guest.

modprobe -a veth sch_netem sch_tbf
echo 1 >/proc/sys/net/ipv4/ip_forward
hosts=()

# Without segmentation offload, the router queues and drops single packets.
network_add() {
	local router=02:00:00:00:00:01 host=02:00:00:00:00:02
	ip -b - <<-END
		netns add bench$1
		link add port$1 address $router type veth peer name eth address $host netns bench$1
		link set port$1 addrgenmode none
		addr add 10.9.1.1 peer 10.9.0.$1 dev port$1
		link set port$1 up
		neigh replace 10.9.0.$1 lladdr $host dev port$1 nud permanent
	END
	ip -n "bench$1" -b - <<-END
		link set lo up
		link set eth addrgenmode none gso_max_segs 1
		addr add 10.9.0.$1/32 dev eth
		link set eth up
		neigh replace 10.9.1.1 lladdr $router dev eth nud permanent
		route add 10.9.0.0/24 via 10.9.1.1 dev eth onlink
	END
	tc qdisc add dev "port$1" root handle 1: netem
	hosts+=("$1")
}

# network_reset ONE-WAY-DELAY: no loss, no limit, and TCP remembers nothing.
network_reset() {
	local i
	netem="root handle 1: netem limit 100000 delay $1"
	for i in "${hosts[@]}"; do
		ip -n "bench$i" tcp_metrics flush all
		echo "qdisc del dev port$i root"
		echo "qdisc add dev port$i $netem"
	done | tc -b -
}

# network_lose PERCENT HOST...: of the packets on their way to these.
network_lose() {
	local i
	for i in "${@:2}"; do
		echo "qdisc change dev port$i $netem loss $1%"
	done | tc -b -
}

# network_limit RATE QUEUE: of each port.
network_limit() {
	local i
	for i in "${hosts[@]}"; do
		echo "qdisc add dev port$i parent 1: tbf rate $1 burst 3k limit $2"
	done | tc -b -
}

# Prints the percentage of packets that the worst of those queues has dropped.
network_dropped() {
	tc -s qdisc show | awk '$1 == "qdisc" { kind = $2 }
		kind == "tbf" && $1 == "Sent" && $7 + 0 > worst * ($4 + $7) { worst = $7 / ($4 + $7) }
		END { print 100 * worst }'
}
