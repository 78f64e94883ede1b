#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Any user is root in a user namespace of their own, and may be allowed groups there.
# Who makes one pays for the memory that it takes, also where that is taken in
# interrupts, for values that others send:
#
#	leading (user namespace) --- veth --- following (another)
#	cgroup `leads`                        cgroup `follows`, limited

. "${BASH_SOURCE[0]%/*}/lib.sh"

VALUE=32000
LIMIT=$((24 << 20))
FEW=200			# that fit
MANY=1000		# that do not
cgroups=$work/cgroups

# in_namespace PID COMMAND...: of that process; paid for by nobody here.
in_namespace() {
	echo "+ $*" >&2
	nsenter --target "$1" --net "${@:2}"
}
# paid_by CGROUP COMMAND...
paid_by() {
	local cgroup=$cgroups/paxos-$1
	shift
	(echo "$BASHPID" >"$cgroup/cgroup.procs" && exec "$@")
}
paid() { cat "$cgroups/paxos-$1/memory.current"; }
pays() { [ "$(paid "$1")" -ge "$2" ]; }
pays_less() { [ "$(paid "$1")" -lt "$2" ]; }

# stranger I CGROUP: host I, a user's, whose member CGROUP pays for.
stranger() {
	local pid
	setpriv --reuid 65534 --regid 65534 --clear-groups \
		unshare --user --map-root-user --net sleep infinity &
	pid=$!
	disown
	undo "kill -9 $pid"
	echo "$pid" >"$work/stranger-$1"
	until_true is_apart "$pid"
	ip link set "strange$1" netns "$pid"
	in_namespace "$pid" ip address add "10.78.0.$1/24" dev "strange$1"
	in_namespace "$pid" ip link set "strange$1" up
	in_namespace "$pid" ip link set lo up
	paid_by "$2" nsenter --target "$pid" --net \
		paxosctl group add 1 -k "$work/key" --self "$1" --start \
		--cluster 00112233445566778899aabbccddeeff \
		--durability memory --memory 256M \
		-m 1,10.78.0.1:7400 -m 2,10.78.0.2:7400
}
is_apart() {
	[ "$(readlink "/proc/$1/ns/net")" != "$(readlink /proc/self/ns/net)" ] &&
		[ "$(cat "/proc/$1/comm")" = sleep ]
}

commit_of() {
	local json
	json=$(in_namespace "$(<"$work/stranger-$1")" paxosctl -j status 1)
	field commit "$json"
}
both_know() { [ "$(commit_of 1)" -ge "$1" ] && [ "$(commit_of 2)" -ge "$1" ]; }

propose_many() {
	in_namespace "$(<"$work/stranger-1")" burst -g 1 -n "$1" -l "$VALUE" \
		-o 8 -t 60000 -r 60000 "$2" >"$work/acks"
	all_chosen "$work/acks" "$1"
}

# fill_with_copies CGROUP: what it has read fills it, and could go at any time.
fill_with_copies() {
	truncate -s 64M "$work/image"
	mke2fs -q -F "$work/image"
	mkdir "$work/files"
	logged mount -o loop "$work/image" "$work/files"
	undo "! mountpoint -q '$work/files' || umount '$work/files'"
	head -c 48M /dev/zero >"$work/files/large"
	sync
	echo 3 >/proc/sys/vm/drop_caches
	paid_by "$1" cat "$work/files/large" >/dev/null
	pays "$1" $((LIMIT * 9 / 10))
}

who_makes_a_group_pays_for_what_others_send_it() {
	local name
	need setpriv unshare
	unshare --user true || skip "no user namespaces"
	need_module veth
	allow_userns_groups
	mkdir "$cgroups"
	mount -t cgroup2 cgroup2 "$cgroups" || skip "no cgroup2"
	undo "umount '$cgroups'"
	grep -qw memory "$cgroups/cgroup.controllers" ||
		skip "cgroup2 has no memory controller here"
	echo +memory >"$cgroups/cgroup.subtree_control"
	for name in leads follows; do
		mkdir "$cgroups/paxos-$name"
		undo "rmdir '$cgroups/paxos-$name'"
	done
	echo "$LIMIT" >"$cgroups/paxos-follows/memory.max"

	paxosctl genkey >"$work/key"
	ip link add strange1 type veth peer name strange2
	stranger 1 leads
	stranger 2 follows
	until_true in_namespace "$(<"$work/stranger-1")" \
		paxosctl campaign --wait -t 2s -g 1
	fill_with_copies follows
	propose_many "$FEW" beside-copies
	until_true both_know "$FEW"
	umount "$work/files"
	propose_many "$FEW" few
	until_true both_know $((2 * FEW))
	say "leads: $(paid leads), follows: $(paid follows)"
	pays leads $((FEW * VALUE))
	pays follows $((FEW * VALUE))
}

# The first test has made them, unless this kernel cannot.
need_strangers() { [ -e "$work/stranger-2" ] || skip "no hosts of others"; }

a_full_cgroup_holds_fewer_values_and_harms_nobody() {
	need_strangers
	# So some values are not whole, and wait for their parts.
	need_module sch_netem
	in_namespace "$(<"$work/stranger-1")" \
		tc qdisc add dev strange1 root netem loss 3%
	propose_many "$MANY" many
	until_true both_know $((2 * FEW + MANY))
	say "leads: $(paid leads), follows: $(paid follows)"
	pays leads $((MANY * VALUE))
	pays follows $((LIMIT / 2))
	pays_less follows $((LIMIT + 1))
	[ "$(<"$cgroups/paxos-follows/memory.peak")" -le "$LIMIT" ]
	cat "$cgroups/paxos-follows/memory.events" >&2
	grep -qx 'oom_kill 0' "$cgroups/paxos-follows/memory.events"
}

it_is_given_back() {
	local i
	need_strangers
	for i in 1 2; do
		in_namespace "$(<"$work/stranger-$i")" paxosctl group del 1
	done
	until_true pays_less leads $((4 << 20))
	until_true pays_less follows $((4 << 20))
}

run_tests \
	who_makes_a_group_pays_for_what_others_send_it \
	a_full_cgroup_holds_fewer_values_and_harms_nobody \
	it_is_given_back
