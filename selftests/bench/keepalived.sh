#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# In the guest, in virtual time: a floating address under paxos-failover and under keepalived, on
# the same three hosts. Host 1 has it and meets a fault, and host 3 leads the group. The switch is
# the client, and asks every 20 ms who has the address. Prints the rows of a table.
#
# usage: keepalived.sh [ROUNDS]

# shellcheck source-path=SCRIPTDIR source=../agent/failover/hosts.bash
. "${BASH_SOURCE[0]%/*}/../agent/failover/hosts.bash"

ROUNDS=${1:-3}
ADDRESS=10.77.0.50
WATCH=10	# seconds after a fault
exec 7>&1	# the output of a test that passes is not shown

has_address() { [[ $(ip -n "paxos-$1" -o address) == *" $ADDRESS/"* ]]; }

# start_SYSTEM I TIME
start_paxos() {
	define "$1" "Address = $ADDRESS/24" "Lease = $2s"
	manager "$1"
	until_true listed "$1" '(running|standby) +0 +-'
}
start_keepalived() {
	cat >"$work/keepalived-$1.conf" <<-END
		vrrp_instance web {
			version 3
			interface eth0
			virtual_router_id 51
			priority $((200 - $1))
			advert_int $2
			virtual_ipaddress {
				$ADDRESS/24
			}
		}
	END
	(
		spawn "$1" keepalived --dont-fork --vrrp --log-console --no-syslog \
			-f "$work/keepalived-$1.conf" -p "$work/parent-$1" -r "$work/vrrp-$1" \
			>>"$PAXOS_RUN/fence-m$1.log" 2>&1
		echo $! >"$work/pid-m$1"
	)
	until_true has_address 1
}

# All of the daemon's processes. Then what its unit does: only ours has ExecStopPost.
fault_kill() {
	local children
	mapfile -t children < <(pgrep -P "$(<"$work/pid-m1")")
	kill -KILL "${children[@]}" "$(<"$work/pid-m1")"
	[ "$system" != paxos ] || as 1 paxos-failover --stop "$work/host-1/app.failover"
}
fault_power() { ip -n paxos-net link set port1 nomaster; }
# The client still reaches all hosts.
fault_partition() {
	on net tc -batch - <<-END
		filter add dev port1 egress protocol ip flower src_ip 10.77.0.0/30 action drop
		filter add dev port2 egress protocol ip flower src_ip 10.77.0.1 action drop
		filter add dev port3 egress protocol ip flower src_ip 10.77.0.1 action drop
	END
}

mend_all() {
	local i
	ip -n paxos-net link set port1 master br0
	printf 'filter del dev port%s egress\n' 1 2 3 | on net tc -batch -
	for i in 3 2 1; do
		has_ended m$i || terminate m$i
		rm -f "$work/parent-$i" "$work/vrrp-$i"
		not has_address $i || ip -n paxos-$i address del $ADDRESS/24 dev eth0
	done
	until_true hands_to 3
	# Until the leases of the last round have ended.
	sleep 6
}

# round FAULT TIME: add the milliseconds until the takeover, and those with two owners, to $work/times.
round() {
	local i began client
	for i in 1 2 3; do
		"start_$system" $i "$2"
	done
	has_address 1
	spawn net responders br0 $ADDRESS >"$work/seen"
	client=$!
	nap $((2000 + RANDOM % 1000))
	began=${EPOCHREALTIME/./}
	"fault_$1"
	sleep $WATCH
	kill "$client"
	awk -v began="$began" '
		$1 == "speaks" && !owner { owner = $2 }
		$1 == "speaks" && $2 != owner && !took { took = $3 - began }
		$1 == "duplicate" { first = first ? first : $3; last = $3 }
		END { printf "%d %d\n", took / 1000, (last - first) / 1000; exit took <= 0 }
	' "$work/seen" >>"$work/times"
	mend_all
}

# row SYSTEM TIME LABEL: for each fault, the median takeover and the longest time with two owners.
row() {
	local system=$1 fault n line="| $3 |" both
	for fault in kill power partition; do
		: >"$work/times"
		for ((n = 0; n < ROUNDS; n++)); do
			round $fault "$2"
		done
		both=$(sort -k2n "$work/times" | tail -n 1 | cut -d' ' -f2)
		line+=" $(sort -n "$work/times" | sed -n "$((ROUNDS / 2 + 1))s/ .*//p") | $both |"
		[[ $system != paxos || $both = 0 ]] || wrong "two owners after the fault $fault"
	done
	echo "# $line" >&7
}

three_hosts_have_a_client() {
	need keepalived responders
	set_up_hosts
	printf 'qdisc add dev port%s clsact\n' 1 2 3 | on net tc -batch -
	on net ip address add 10.77.0.100/24 dev br0
	on net ip neighbour add $ADDRESS dev br0 lladdr ff:ff:ff:ff:ff:ff
	fault_partition	# loads the classifier
	printf 'filter del dev port%s egress\n' 1 2 3 | on net tc -batch -
}

# First: afterwards, the module would go on blocking the address.
keepalived_takes_over() {
	row keepalived 1 'keepalived, advert_int 1 (the default)'
	row keepalived 0.2 'keepalived, advert_int 0.2'
}

paxos_takes_over_without_two_owners() {
	row paxos 5 'paxos, Lease = 5s (the default)'
	row paxos 1 'paxos, Lease = 1s'
}

run_tests three_hosts_have_a_client keepalived_takes_over paxos_takes_over_without_two_owners
