# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2154	# lib.sh's and hosts.bash's
#
# Faults: NAME MS ARGUMENT... Each lasts for MS, and then until its effect has been
# seen, so it fails if it has none. It is undone when it returns.

# lasts MS EFFECT...: the fault is in place. Undo it with the commands in $repair.
lasts() {
	# shellcheck disable=SC2064	# $repair is local to the fault
	trap "$repair" EXIT
	note strikes "${FUNCNAME[1]}"
	nap "$1"
	until_true "${@:2}"
	note heals "${FUNCNAME[1]}"
	trap - EXIT
	eval "$repair"
}

# each COMMAND ARGUMENT...: COMMAND I ARGUMENT... for every host.
each() {
	local i
	for i in "${HOSTS[@]}"; do
		"$1" "$i" "${@:2}"
	done
}

# any COMMAND ARGUMENT...: it holds for some host.
any() {
	local i
	for i in "${HOSTS[@]}"; do
		! "$1" "$i" "${@:2}" || return 0
	done
	return 1
}

# --- The network ------------------------------------------------------------

# loss MS PERCENT: on all links, which also reorder and repeat.
loss() {
	local repair='each qdisc del'
	each qdisc add netem limit 10000 delay 1ms 1ms loss "$2%" duplicate 1%
	lasts "$1" any has_lost
}
qdisc() { tc -n "paxos-$1" qdisc "$2" dev eth0 root "${@:3}"; }
has_lost() { [[ $(tc -n "paxos-$1" -s qdisc show dev eth0) =~ dropped\ [1-9] ]]; }

# mtu MS BYTES hosts|switch: in the switch, large packets vanish without an error.
mtu() {
	local repair="each mtu_of_$3 1500"
	each "mtu_of_$3" "$2"
	each send_large
	lasts "$1" any has_narrow_path "$2"
}
mtu_of_hosts() { ip -n "paxos-$1" link set eth0 mtu "$2"; }
mtu_of_switch() { ip -n paxos-net link set "port$1" mtu "$2"; }
# Only large values make a member look at its paths.
send_large() { quietly_on "$1" burst -n 1 -l 3000 -t 300 large || true; }
has_narrow_path() {
	send_large "$1" >&2
	status "$1" | grep -o '"path_bytes":[0-9]\+' |
		awk -F : -v mtu="$2" '$2 > 0 && $2 < mtu { found = 1 } END { exit !found }'
}

# cut_one_way MS FROM TO: by hardware address, because IP addresses change.
cut_one_way() {
	local repair="tc -n paxos-net qdisc del dev port$2 clsact" to
	read -r _ _ to _ < <(ip -n "paxos-$3" -brief link show eth0)
	tc -n paxos-net qdisc add dev "port$2" clsact
	tc -n paxos-net filter add dev "port$2" ingress protocol ip flower dst_mac "$to" \
		action drop
	lasts "$1" has_cut "$2"
}
has_cut() { [[ $(tc -n paxos-net -s filter show dev "port$1" ingress) =~ dropped\ [1-9] ]]; }

# --- Disks ------------------------------------------------------------------

# with_disk I COMMAND...: one change to a disk's mapping at a time.
with_disk() { { flock 9 && "${@:2}"; } 9>"$work/disk-$1.lock"; }
remap() {
	dmsetup reload "paxos-chaos-$1" --table "$(map_disk "$@")" &&
		dmsetup resume --nolockfs "paxos-chaos-$1"
}

# slow_disk MS I DELAY: every request takes DELAY ms longer.
slow_disk() {
	local repair="with_disk $2 remap $2 linear"
	with_disk "$2" remap "$2" delay "$3"
	lasts "$1" delays_a_write "$2"
}
delays_a_write() { [[ $(dmsetup status "paxos-chaos-$1") =~ delay\ [0-9]+\ [1-9] ]]; }

# stall_disks MS I...: one after the other stands still for 1.5 s, again and again.
stall_disks() {
	local end=$((SECONDS + $1 / 1000)) stalled=
	note strikes stall_disks
	until [ $SECONDS -ge $end ]; do
		stall_each "${@:2}" || true
	done
	note heals stall_disks
	[ -n "$stalled" ] || until_true stall_each "${@:2}"
}
stall_each() {
	local i
	for i; do
		! with_disk "$i" stall "$i" || stalled=1
	done
	[ -n "$stalled" ]
}
# Succeeds if the member had to wait for its disk.
stall() {
	local json
	dmsetup suspend --noflush --nolockfs "paxos-chaos-$1" || return
	nap 1500
	json=$(status "$1") || json=
	dmsetup resume "paxos-chaos-$1" &&
		[ "$(field lsn "$json")" != "$(field durable "$json")" ]
}

# full_disk MS I: another program takes all free space, until the agent runs out.
full_disk() {
	local repair before
	repair="rm -f $(disk_of "$2")/filler"
	before=$(complaints_of_space "$2")
	fill "$2"
	lasts "$1" runs_out "$2" "$before"
}
complaints_of_space() { grep -c 'No space left' "$kept/paxosd-$1.log" || true; }
# ext4 keeps what a failed fallocate got.
fill() { fallocate -l "${DISK_MIB}M" "$(disk_of "$1")/filler" 2>&1 || true; }
runs_out() {
	[ "$(complaints_of_space "$1")" -eq "$2" ] || return 0
	fill "$1"
	quietly_on "$1" burst -n 20 -o 4 -l 30000 -t 1000 filling >&2
	return 1
}

# bad_sector MS I: a wrong byte in its newest segment, which the next agent finds.
bad_sector() {
	local repair=: before
	before=$(repairs_of "$2")
	until_true spoil "$2"
	until_true killed "$2" paxosd
	lasts "$1" has_repaired "$2" "$before"
}
repairs_of() { grep -c 'the log in .* is repaired\| starts over\. ' "$kept/paxosd-$1.log" || true; }
has_repaired() { [ "$(repairs_of "$1")" -gt "$2" ]; }
# The magic number of the first batch. The disk may be full, or stand still.
spoil() {
	local -a segments=("$(disk_of "$1")/${STATE##*/}"/*.wal)
	printf X | dd of="${segments[-1]}" bs=1 seek=4096 conv=nocreat,notrunc,fsync status=none
}

# --- Kills ------------------------------------------------------------------

# killed I NAME: SIGKILL for a daemon, as soon as it runs.
killed() {
	local pid
	pid=$(<"$work/$2-$1.pid") && ! has_ended "$pid" && kill -KILL "$pid"
}

# keep_killing MS I NAME...: the supervisor starts them again, and they die again.
keep_killing() {
	local end=$((SECONDS + $1 / 1000)) name
	note strikes "${FUNCNAME[1]}"
	while :; do
		for name in "${@:3}"; do
			until_true killed "$2" "$name"
		done
		nap 3000
		[ $SECONDS -lt $end ] || break
	done
	note heals "${FUNCNAME[1]}"
}

# kill_agent MS I: its kernel goes on.
kill_agent() { keep_killing "$1" "$2" paxosd; }

# kill_gateways MS I
kill_gateways() {
	local -a names
	mapfile -t names < <(daemons_of "$2" | grep -vx paxosd)
	[ ${#names[@]} -gt 0 ] || wrong "host $2 has no gateway"
	keep_killing "$1" "$2" "${names[@]}"
}

# reboot MS I
reboot() {
	local repair="boot $2"
	power_off_hosts "$2"
	lasts "$1" has_no_group "$2"
}
has_no_group() { [[ $(quietly_on "$1" paxosctl -j group list) == *'[]'* ]]; }
