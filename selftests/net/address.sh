#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A floating address: paxos_address.ko and agent/failover/floating.h, in IPv4 and IPv6.
# Hosts 1 to 3 compete for .50. The switch, "net", is their client at .100, and still
# reaches a host that is cut off from the others.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/hosts.bash"

# Only guests in virtual time have one processor.
timed='' LEASE=6000
[[ ${PAXOS_GUEST-} != vm || $(nproc) != 1 || $PAXOS_KERNEL == *-kasan ]] || timed=1 LEASE=2000
pids=()

# use 4|6: $far is another subnet, in which only the client has an address.
use() {
	ip=ip near=10.77.0. far=10.79.0. prefix=24
	[ "$1" = 4 ] || ip=ip6 near=fd77:: far=fd79:: prefix=64
	address=${near}50
	spec=$address/$prefix
}
# in_both FUNCTION: run it for each family.
in_both() {
	local family i
	for family in 4 6; do
		use "$family"
		"$1"
		stop_spawned
		for i in 1 2 3; do
			on "$i" floater remove "$spec"
		done
	done
}

start() {
	: >"$work/floater-$1"
	spawn "$1" floater hold "$spec" "$LEASE" >>"$work/floater-$1"
	pids[$1]=$!
}
stop() { kill "${pids[$1]}" && wait "${pids[$1]}"; }
crash() { kill -9 "${pids[$1]}" && not wait "${pids[$1]}"; }
says() {
	local -a lines
	mapfile -t lines <"$work/floater-$1" && [[ ${lines[*]: -1} == *"$2"* ]]
}
hold() { start "$1" && until_true says "$1" held; }
stand_by() { start "$1" && until_true says "$1" waiting; }
queued() {
	local keys
	keys=$(quietly_on 3 paxosctl kv get --prefix "lock/address:$address/") &&
		[ "$(grep -c . <<<"$keys")" -eq "$1" ]
}
has() { [[ $(on "$1" ip -o address) == *" ${2:-$address}/"* ]]; }
reaches() { on "$1" ping -nqc 1 -W 1 "${@:2}" >&2; }
mac_of() { [[ $(on "$1" ip link show eth0) =~ ether\ ([^ ]+) ]] && echo "${BASH_REMATCH[1]}"; }

# Unlike `cluster cut`, this takes effect at once, so that the takeover can be timed.
isolate() {
	on net tc -batch - <<-END
		filter add dev port$1 ingress protocol ip flower dst_ip 10.77.0.0/30 action drop
		filter add dev port$1 egress protocol ip flower src_ip 10.77.0.0/30 action drop
	END
}
rejoin() { printf "filter del dev port$1 %s\n" ingress egress | on net tc -batch -; }

observe() {
	: >"$work/seen"
	spawn net responders br0 "$address" >>"$work/seen"
	until_true saw 1 ready
}
saw() { [ "$(grep -c "^$2" "$work/seen")" -ge "$1" ]; }

three_hosts_have_a_client() {
	local i
	need ping nft floater responders
	cluster up 3
	for i in 1 2 3; do
		on "$i" ip address add "fd77::$i/64" dev eth0 nodad
		on net tc qdisc add dev "port$i" clsact
	done
	on net ip -batch - <<-END
		address add 10.77.0.100/24 dev br0
		address add 10.79.0.100/24 dev br0
		address add fd77::100/64 dev br0 nodad
		address add fd79::100/64 dev br0 nodad
		neighbour add 10.77.0.50 dev br0 lladdr ff:ff:ff:ff:ff:ff
		neighbour add fd77::50 dev br0 lladdr ff:ff:ff:ff:ff:ff
	END
	isolate 3	# loads the classifier
	rejoin 3
}

an_unfit_host_says_why() {
	use 6
	on 1 floater check "$spec"
	refused 1 'no interface has an address' on 1 floater check "${far}50/64"
	refused 1 'no interface spare' on 1 floater check "$spec spare"
	on 1 ip link add spare type veth peer name other
	refused 1 'spare .* is down' on 1 floater check "$spec spare"
	on 1 ip link set spare up
	until_true refused 1 'no carrier' on 1 floater check "$spec spare"
	on 1 ip address add "${near}11/64" dev spare
	refused 1 'more than one interface' on 1 floater check "$spec"
	on 1 ip link set other up
	on 1 sysctl -w net.ipv6.conf.spare.disable_ipv6=1
	until_true refused 1 'has no IPv6' on 1 floater check "$spec spare"
	on 1 ip link del spare
	refused 1 'at least 1 s' on 1 floater hold "$spec" 999
	refused 1 CAP_NET_ADMIN on 1 setpriv --bounding-set -net_admin floater hold "$spec" "$LEASE"
}

foreign() {
	local i
	refused 1 'already configured on eth0' on 1 floater check "${near}1/$prefix"
	refused 1 'already configured' on 1 floater hold "${near}1/$prefix" "$LEASE"
	# It looks like ours. This also shows that the observer notices two responders.
	for i in 1 2; do
		on "$i" ip address add "$address" dev eth0 nodad noprefixroute preferred_lft 0
	done
	refused 1 'already configured' on 1 floater check "$spec"
	on 1 floater remove "$spec"
	observe
	until_true saw 1 duplicate
	for i in 1 2; do
		on "$i" ip address flush to "$address"
	done
}
an_address_that_somebody_else_configured_is_left_alone() { in_both foreign; }

probes() {
	on 1 floater probe "$spec"
	refused 1 "another machine .$(mac_of 2). has ${near}2:" on 1 floater probe "${near}2/$prefix"
	refused 1 CAP_NET_RAW on 1 setpriv --bounding-set -net_raw floater probe "$spec"
	hold 1
	on 1 floater probe "$spec dev eth0"
	on 2 ip address add "$address" dev eth0 nodad
	until_true refused 1 "another machine .$(mac_of 2)" on 1 floater probe "$spec dev eth0"
	on 2 ip address flush to "$address"
}
# Host 1 has a second interface on the network, which answers ARP for all of its addresses.
a_probe_finds_another_machine_but_not_the_host_itself() {
	local i
	on net ip link add twin up master br0 type veth peer name twin netns paxos-1
	on 1 ip link set twin up
	in_both probes
	on 1 ip link del twin
	for i in 2 3 net; do
		on "$i" ip neighbour flush to 10.77.0.1
	done
}

a_link_local_address_moves() {
	local address=fe80::50 spec='fe80::50/64 dev eth0'
	on 1 floater probe "$spec"
	hold 1
	stand_by 2
	until_true reaches net "$address%br0"
	refused 1 "another machine .$(mac_of 1)" on 3 floater probe "$spec"
	crash 1
	until_true says 2 held
	reaches net "$address%br0"
	[[ $(on net ip neighbour show "$address") == *"$(mac_of 2)"* ]]
	not reaches 1 -I "$address%eth0" ff02::1%eth0
	on 1 floater remove "$spec"
	not has 1
	stop 2
}

# burst COUNT MAC: there are five more announcements, too soon to be the periodic ones.
burst() {
	local began=$SECONDS
	until_true saw "$1" "announces $2"
	[ -z "$timed" ] || ((SECONDS - began < 10))
}

announcements() {
	local mac new=02:00:00:00:00:51 before=$((5 + ${full:-0}))	# the sixth is periodic
	mac=$(mac_of 1)
	observe
	hold 1
	until_true saw "$before" "announces $mac"
	on net ip link set port1 down
	until_true refused 1 'no carrier' on 1 floater check "$spec"
	on net ip link set port1 up
	burst $((before + 5)) "$mac"
	on 1 ip link set eth0 address "$new"
	burst 5 "$new"
	on 1 ip link set eth0 address "$mac"
}
announcements_go_on_and_follow_a_new_link_or_mac() { in_both announcements; }

a_host_finds_its_own_address_although_it_can_bind_to_any() {
	local near
	on 2 sysctl -w net.ipv{4,6}.ip_nonlocal_bind=1
	for near in 10.77.0. fd77::; do
		(umask 077 && paxosd config "$near"{1,2,3} >"$work/any.conf")
		refused 0 'member 2 of group' on 2 paxosd --check "$work/any.conf"
	done
	on 2 sysctl -w net.ipv{4,6}.ip_nonlocal_bind=0
}

handover() {
	hold 1
	stand_by 2
	not has 2
	reaches 2 "$address"
	[[ $(on 1 ip route get "${near}51") == *"src ${near}1 "* ]]
	refused 1 'another process' on 1 floater hold "$spec" "$LEASE"
	on 1 floater check "$spec"
	on 1 floater remove "$spec"
	has 1
	on 1 ip address flush to "$address"
	until_true has 1
	# A standby that leaves does not wait for its lease to end.
	LEASE=600000 stand_by 3
	until_true queued 3
	stop 3
	until_true queued 2
	stop 1
	not has 1
	until_true says 2 held
	reaches 1 "$address"
}
only_the_holder_has_the_address() { in_both handover; }

killed() {
	LEASE=600000 hold 1
	crash 1
	until_true queued 0
	has 1
	on 1 floater check "$spec"
	refused 1 'in use' rmmod paxos_address
	tally 1 input "$ip daddr $address"
	observe
	not reaches 1 -I "$address" "${near}100"
	not reaches 1 "$address"
	not saw 1 speaks
	tallied 1 -eq 0
	on 1 floater remove "$spec"
	not has 1
	until_true rmmod paxos_address
}
after_a_kill_the_lock_is_free_and_the_address_blocked() { in_both killed; }

regain() {
	local mac
	mac=$(mac_of 1)
	observe
	hold 1
	until_true saw 5 "announces $mac"
	stand_by 2
	kill -STOP "${pids[1]}"
	isolate 1
	until_true says 2 held
	rejoin 1
	stop 2
	until_true saw 7 "announces $mac"
	reaches 3 "$address"
	kill -CONT "${pids[1]}"
	not saw 1 duplicate
}
the_kernel_blocks_campaigns_and_announces_while_the_process_is_stopped() { in_both regain; }

router() {
	hold 1
	stand_by 2
	on 2 sysctl -w net.ipv{4,6}.conf.all.forwarding=1
	on 2 ip route add "${far}100" dev eth0
	on 1 ip route add "${far}100" via "${near}2"
	on 2 nft -f - <<-END
		table $ip router {
			chain redirects {
				type filter hook output priority 0
				meta l4proto { 1, 58 } @th,0,8 { 5, 137 } drop
			}
			chain sources {
				type nat hook postrouting priority 100
				$ip saddr != $address $ip daddr ${far}100 snat to $address
			}
		}
	END
	until_true reaches net -I "${far}100" "$address"
	until_true reaches 1 -I "$address" "${far}100"
	tally net input "$ip saddr $address $ip daddr ${far}100"
	not reaches 1 "${far}100"
	not reaches 2 "${far}100"
	stop 2
	not reaches 2 "${far}100"
	tallied net -eq 0
	until_true reaches net -I "${far}100" "$address"
	# The service is retired, and its address configured by hand.
	stop 1
	on 2 ip address add "$address" dev eth0 nodad
	until_true reaches 2 -I "$address" "${near}100"
	refused 1 'already configured' on 2 floater hold "$spec" "$LEASE"
	on 2 ip address flush to "$address"
	on 2 nft delete table "$ip" router
	on 1 ip route del "${far}100"
}
a_standby_routes_for_the_holder_but_cannot_translate_to_the_address() { in_both router; }

a_standby_does_not_advertise_the_address_as_a_proxy() {
	use 6
	hold 1
	stand_by 2
	on 2 sysctl -w net.ipv6.conf.all.{forwarding,proxy_ndp}=1 net.ipv6.neigh.eth0.proxy_delay=0
	on 2 ip neighbour add proxy "$address" dev eth0
	observe
	nap 500
	not saw 2 speaks
	stop 2
	# This ends the filter.
	on 2 ip address add "$address" dev lo
	until_true reaches 2 "$address"
	on 2 ip address flush to "$address"
	until_true saw 1 duplicate
	on 2 ip neighbour del proxy "$address" dev eth0
	stop 1
}

only_the_oldest_of_many_retired_addresses_is_forgotten() {
	use 4
	on 3 ip route add local "${near}128/25" dev lo
	# shellcheck disable=SC2016	# for that shell
	on 3 bash -ec 'for i in {131..195}; do floater remove "$0$i/24"; done' "$near"
	reaches 3 -I "${near}131" "${near}100"
	not reaches 3 -I "${near}132" "${near}100"
	on 3 ip route del local "${near}128/25" dev lo
}

own_subnet() {
	spec="${far}50/$prefix eth0" hold 1
	spawn 1 floater hold "${far}51/$prefix eth0" "$LEASE"
	until_true has 1 "${far}51"
	kill -STOP $!
	[[ $(on 1 ip route get "${far}100") == *"src ${near}1 "* ]]
	stop 1
	until_true reaches net "${far}51"
	kill -CONT $!
	stop_spawned
	refused 2 unreachable on 1 ip route get "${far}100"
}
addresses_in_a_subnet_of_their_own_are_independent() { in_both own_subnet; }

# succeeded I: another host holds the address, and is now $holder.
succeeded() {
	for holder in 1 2 3; do
		[ "$holder" = "$1" ] || ! says "$holder" held || return 0
	done
	return 1
}

faults() {
	local holder=1 rounds round old fault role began took limit
	rounds=$(scaled 50)
	lead 1	# the slowest case: a new leader restarts all leases
	observe
	hold 1
	stand_by 2
	stand_by 3
	for ((round = 1; round <= rounds; round++)); do
		until_true queued 3
		old=$holder fault=isolate role=follower
		((round == 1 || (round > 2 && RANDOM % 2))) || fault=crash
		! leads "$old" || role=leader
		# The second fault comes as soon as the queue is complete.
		nap $((round == 2 ? 0 : RANDOM % 500))
		began=${EPOCHREALTIME/./}
		$fault "$old"
		until_true succeeded "$old"
		nap 200
		has "$old"
		if [ "$fault" = crash ]; then
			stand_by "$old"
		else
			until_true says "$old" waiting
			# Outlast TimeoutMax, or the failure detector learns to sit out such cuts.
			nap 600
			rejoin "$old"
		fi
		until_true saw $((round + 1)) speaks
		took=$(grep ^speaks "$work/seen")
		took=$(((${took##* } - began) / 1000))
		say "takeover: $fault $role $took ms"
		limit=500
		[ "$fault" = crash ] || limit=$((LEASE + 500))
		# Elections vary by a heartbeat or two, and the slowest come close to that.
		[[ $fault$role != isolateleader || $ip$round == ip1 ]] || limit=$((limit + 200))
		[ -z "$timed" ] || [ "$took" -le "$limit" ]
	done
	not saw 1 duplicate
	# Not one packet came from an earlier holder. In real time, a stall may move the address.
	[ -z "$timed" ] || not saw $((rounds + 2)) speaks
}
cuts_and_kills_never_give_two_responders() { in_both faults; }

closing_without_a_quorum_does_not_wait_for_the_lease() {
	local began
	use 4
	spec=${near}52/24 LEASE=3600000 hold 1
	isolate 1
	began=${EPOCHREALTIME/./}
	stop 1
	[ -z "$timed" ] || ((${EPOCHREALTIME/./} - began < 500000))
	rejoin 1
}

a_group_may_be_deleted_and_come_back() {
	use 4
	hold 1
	cluster kill 1
	until_true says 1 'no such group'
	cluster start 1
	until_true says 1 held
	stop 1
}

a_namespace_takes_its_blocked_addresses_with_it() {
	local family
	for family in 4 6; do
		use "$family"
		hold 2
		crash 2
	done
	cluster down
	until_true rmmod paxos_address
}

run_tests three_hosts_have_a_client \
	an_unfit_host_says_why \
	an_address_that_somebody_else_configured_is_left_alone \
	a_probe_finds_another_machine_but_not_the_host_itself \
	a_link_local_address_moves \
	a_host_finds_its_own_address_although_it_can_bind_to_any \
	only_the_holder_has_the_address \
	after_a_kill_the_lock_is_free_and_the_address_blocked \
	cuts_and_kills_never_give_two_responders \
	the_kernel_blocks_campaigns_and_announces_while_the_process_is_stopped \
	addresses_in_a_subnet_of_their_own_are_independent \
	a_standby_routes_for_the_holder_but_cannot_translate_to_the_address \
	a_standby_does_not_advertise_the_address_as_a_proxy \
	only_the_oldest_of_many_retired_addresses_is_forgotten \
	closing_without_a_quorum_does_not_wait_for_the_lease \
	announcements_go_on_and_follow_a_new_link_or_mac \
	a_group_may_be_deleted_and_come_back \
	a_namespace_takes_its_blocked_addresses_with_it
