# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2154	# lib.sh's
#
# The hosts of installed.bash, each with a disk of its own and supervised daemons.
# Actions run in subshells, so whatever changes is kept in files.

HOSTS=(1 2 3)
# shellcheck disable=SC2034	# for chaos.sh
STORE_LIMIT=4M
DISK_MIB=128
kept=$work/kept		# what helps to understand a failure
mkdir "$kept" "$work/daemons"

address() { echo "$(<"$work/address-$1")"; }
disk_of() { echo "/proc/$(<"$PAXOS_RUN/$1.holder")/root/var/lib/paxos"; }
# plug I up|down
plug() { ip -n paxos-net link set "port$1" "$2"; }

# map_disk I TARGET [ARGUMENT]: the device mapper's table for the disk of host I.
map_disk() {
	echo "0 $((DISK_MIB * 2048)) $2 $(<"$work/loop-$1") 0 ${3-}"
}

make_disk() {
	truncate -s "${DISK_MIB}M" "$work/disk-$1"
	losetup --find --show "$work/disk-$1" >"$work/loop-$1"
	undo "losetup -d $(<"$work/loop-$1")"
	dmsetup create "paxos-chaos-$1" --table "$(map_disk "$1" linear)"
	undo "dmsetup remove --deferred paxos-chaos-$1"
	mke2fs -q -t ext4 -b 4096 -m 0 "/dev/mapper/paxos-chaos-$1"
	shell "$1" "mount /dev/mapper/paxos-chaos-$1 /var/lib/paxos"
}

erase_disk() { shell "$1" "rm -r $STATE"; }

# Only sizes differ from what `paxosd config` writes. Memory may be half of LogSpace.
make_hosts() {
	local i
	need losetup mke2fs dmsetup
	need_module loop
	need_module ext4
	need_module dm-delay
	install_hosts ${#HOSTS[@]}
	for i in "${HOSTS[@]}"; do
		make_disk "$i"
		echo "10.77.0.$i" >"$work/address-$i"
		on "$i" tee /proc/sys/net/ipv4/conf/eth0/promote_secondaries <<<1
		ln -s "$kept/paxosd-$i.log" "$PAXOS_RUN/$i.log"
	done
	undo stop_all_daemons
	paxosd config "${HOSTS[@]/#/10.77.0.}" >"${work:?}/one.conf"
	for i in "${HOSTS[@]}"; do
		sed -e 's/^LogSpace = .*/LogSpace = 16M\nMemory = 8M/' -e "/^Key = /a Self = $i" \
			"$work/one.conf" >"$(conf_of "$i")"
		shell "$i" "paxosd setup $CONF"
	done
}

# --- Daemons ----------------------------------------------------------------

# enable_daemon I NAME COMMAND...: it runs now, and after every boot.
enable_daemon() {
	[ ! -e "$work/daemons/$2-$1" ] || return 0
	echo "${*:3}" >"$work/daemons/$2-$1"
	start_daemon "$1" "$2"
}

# daemons_of I: their names.
daemons_of() {
	local file
	for file in "$work"/daemons/*-"$1"; do
		file=${file##*/}
		[ "${file%-*}" = '*' ] || echo "${file%-*}"
	done
}

start_daemon() {
	local -a command
	read -ra command <"$work/daemons/$2-$1"
	: >"$work/$2-$1.pid"
	(
		setsid nsenter --target "$(<"$PAXOS_RUN/$1.holder")" --net --mount \
			"$here/chaos/supervise" "$work/$2-$1.pid" "${command[@]}" \
			>>"$kept/$2-$1.log" 2>&1 </dev/null &
		echo $! >"$work/$2-$1.supervisor"
	)
	until_true test -s "$work/$2-$1.pid"
}

# has_ended PID: a killed process lives on while one of its threads waits for a disk.
has_ended() { ! grep -qs '^State:.[^Z]' "/proc/$1"/task/*/status; }

stop_daemon() {
	[ -e "$work/$2-$1.supervisor" ] || return 0
	kill -KILL -- "-$(<"$work/$2-$1.supervisor")" || say "$2 had ended for good"
	rm "$work/$2-$1.supervisor"
	until_true has_ended "$(<"$work/$2-$1.pid")"
}

stop_daemons() {
	local name
	for name in $(daemons_of "$1"); do
		stop_daemon "$1" "$name"
	done
}

stop_all_daemons() {
	local i
	for i in "${HOSTS[@]}"; do
		stop_daemons "$i" 2>"$work/stopped"
	done
}

# signal_daemon I NAME SIGNAL: fails if it does not run just now.
signal_daemon() { kill "-$3" "$(<"$work/$2-$1.pid")"; }

# --- Power ------------------------------------------------------------------

boot() {
	local i name
	for i; do
		plug "$i" up
		echo "paxosd $CONF" >"$work/daemons/paxosd-$i"
		for name in $(daemons_of "$i"); do
			start_daemon "$i" "$name"
		done
	done
}

# The link goes first: a host that dies says no goodbye. Its kernel forgets the group.
power_off_hosts() {
	local i
	for i; do
		plug "$i" down
		stop_daemons "$i"
		[[ $(quietly_on "$i" paxosctl -j group list) != *'"group":1,'* ]] ||
			on "$i" paxosctl group del 1
	done
}
