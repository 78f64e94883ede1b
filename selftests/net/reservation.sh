#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Disks with persistent reservations (agent/fence/disks.h). The disk is the
# kernel's own SCSI target: one file, which four initiators see as four devices.
#
#	host 1 ------------------- path 1 --.
#	host 2 -- dm-multipath --- path 2 --+-- the disk
#	                        `- path 3 --|
#	a stranger --------------- path 4 --'
#
# Host I has the key II. The hosts share a kernel, which would restart if an armed
# one lost its lease. So a host "dies" by being stopped and losing dlm/host/I.

. "${BASH_SOURCE[0]%/*}/lib.sh"

TARGET=/sys/kernel/config/target
BACKSTORE=$TARGET/core/fileio_0/paxos
MULTIPATH=/dev/mapper/paxos-shared
TTL=60000	# ms
SUCCESSOR=7061780007000033	# a key with the mark 7
export HOLD=$work/hold
pid=()

# --- The disk ---------------------------------------------------------------

port() { echo "$TARGET/loopback/naa.500140500000000$1/tpgt_1"; }
path() { echo "$(<"$work/path-$1")"; }

add_path() {
	local port address
	port=$(port "$1")
	mkdir -p "$port/lun/lun_0"
	undo "rm $port/lun/lun_0/paxos; rmdir $port/lun/lun_0 $port ${port%/*}"
	echo "naa.500140500000010$1" >"$port/nexus"
	ln -s "$BACKSTORE" "$port/lun/lun_0/paxos"
	address=$(<"$port/address")
	until_true scanned "$address"
	echo "/dev/$(ls "/sys/bus/scsi/devices/$address:0/block")" >"$work/path-$1"
	until_true writes "$1"
}
# the address lacks the LUN
scanned() { [ -d "/sys/bus/scsi/devices/$1:0/block" ]; }

# transport PATH online|offline
transport() { echo "$2" >"$(port "$1")/transport_status"; }

# table PATH...: of a multipath device
table() {
	local i
	printf '0 32768 multipath 0 0 1 1 round-robin 0 %u 1' $#
	for i; do
		printf ' %s 1' "$(path "$i")"
	done
}
multipath() {
	dmsetup reload paxos-shared --table "$(table "$@")"
	dmsetup resume paxos-shared
}

writes() {
	dd if=/dev/zero of="$(path "$1")" bs=4096 count=1 oflag=direct conv=notrunc >&2
}
has_key() { grep "Key: 0x0*$1 " "$BACKSTORE/pr/res_pr_registered_i_pts" >&2; }
reserved() { grep 'SPC-3 Reservation: ' "$BACKSTORE/pr/res_holder" >&2; }

# --- The hosts --------------------------------------------------------------

# start I [SETTING...]: the fence of host I, which is asked through answers.
start() {
	local i=$1
	rm -f "$work/to-$i" "$work/from-$i"
	mkfifo "$work/to-$i"
	nsenter "--net=/run/netns/paxos-$i" fencing_held 1 "$i" "$i$i" "$TTL" "${@:2}" \
		<"$work/to-$i" >"$work/from-$i" 2>"$work/said-$i" &
	pid[i]=$!
	eval "exec $((i + 10))>$work/to-$i"
	until_true [ -s "$work/from-$i" ]
	grep -qx ready "$work/from-$i" || wrong "$(<"$work/from-$i")"
}
with_disk() {
	if [ "$1" = 1 ]; then
		start 1 "disk=$(path 1)"
	else
		start 2 "disk=$MULTIPATH"
	fi
}
without_disk() { start "$1" command=/bin/false; }

# answers PATTERN I COMMAND...
answers() {
	local before line
	before=$(wc -l <"$work/from-$2")
	echo "${*:3}" >&$(($2 + 10))
	until_true has_more_lines "$work/from-$2" "$before" || return
	line=$(tail -n 1 "$work/from-$2")
	echo "${*:2} -> $line" >&2
	# shellcheck disable=SC2053	# a pattern
	[[ $line == $1 ]]
}
has_more_lines() { [ "$(wc -l <"$1")" -gt "$2" ]; }
arm() { until_true answers ok "$1" arm; }
end() { answers ended "$1" end && wait "${pid[$1]}"; }
says() { grep -E "$2" "$work/said-$1" "$work/from-$1" >&2; }

kv() { quietly_on 1 paxosctl kv "$@"; }
no_keys() {
	local keys
	keys=$(kv get --prefix "$1") && [ -z "$keys" ]
}
# protected I N: host I says that N disks protect the data.
protected() { kv get "dlm/host/$1" | grep " disks=$2 " >&2; }
dies() { kv del --reserved "dlm/host/$1" >&2; }
# fenced ID: so says host 1.
fenced() { answers ok 1 'done' "$1" "$1$1"; }
# waits ID PATTERN: host 1 does, for this reason.
waits() { answers "*$2*" 1 'done' "$1" "$1$1"; }

# wwid PATH: as paxos-dlm writes it.
wwid() {
	local block
	block=/sys/block/$(basename "$(path "$1")")
	{ cat "$block/wwid" 2>/dev/null || cat "$block/device/wwid"; } | tr -cd '!-~' | tr / _
}

# made_up ID SETTINGS [PATH]: an armed host, which has reserved that disk; $lease is its lease.
made_up() {
	local value="id=$1 life=00000000000000$1$1 lease=9000 $2 name=old"
	lease=$(field lease "$(quietly_on 1 paxosctl -j kv lease grant 600s)")
	kv put --reserved --lease "$lease" "dlm/host/$1" "$value" >&2
	kv put --reserved "dlm/fence/$lease" "$value" >&2
	[ $# = 2 ] || kv put --reserved "dlm/disk/$(wwid "$3")/$1" \
		"life=00000000000000$1$1 wanted=1 registering=0 registered=1 reserved=1" >&2
}

disarm_all() {
	local i
	for i in 1 2; do
		quietly_on "$i" nlsend -k fence-arm group=u32:1 armed=u8:0 >&2 || true
	done
}
# Remove what the last test has left.
fresh() {
	disarm_all
	rm -f "$HOLD" "$HOLD.held"
	kv del --reserved --prefix dlm/ >&2
	transport 1 online
	transport 3 online
	persist "$(path 4)" clear 44
	multipath 2
}
both_armed() {
	with_disk 1
	with_disk 2
	arm 1
	arm 2
	until_true protected 1 1
	until_true protected 2 1
}

# --- Tests ------------------------------------------------------------------

there_is_a_disk() {
	local i
	need dmsetup
	for i in target_core_file tcm_loop sd_mod dm_multipath dm_round_robin; do
		need_module "$i"
	done
	mountpoint -q /sys/kernel/config ||
		mount -t configfs none /sys/kernel/config
	# where the target keeps who is registered
	mkdir -p /var/target/pr
	truncate -s 16M /tmp/shared
	mkdir -p "$BACKSTORE"
	undo "rmdir $BACKSTORE ${BACKSTORE%/*}; rm /tmp/shared"
	echo "fd_dev_name=/tmp/shared,fd_dev_size=16777216" >"$BACKSTORE/control"
	echo shared >"$BACKSTORE/wwn/vpd_unit_serial"
	echo 1 >"$BACKSTORE/enable"
	for i in 1 2 3 4; do
		add_path "$i"
	done
	dmsetup create paxos-shared --table "$(table 2)"
	undo dmsetup remove paxos-shared
	cluster up 2
	lead 1
}

a_disk_is_added_and_removed_one_host_at_a_time() {
	fresh
	without_disk 1
	without_disk 2
	arm 1
	arm 2
	end 1
	with_disk 1
	writes 2
	until_true says 1 'not reserved .* host 2 .* Disk line'
	writes 2
	protected 1 0
	end 2
	with_disk 2
	until_true protected 1 1
	until_true protected 2 1
	not writes 4
	end 1
	without_disk 1
	protected 1 0
	sleep 2
	writes 1
	not writes 4
	end 2
	without_disk 2
	until_true no_keys dlm/disk/
	writes 1
	writes 2
	writes 4
	not has_key '[12]*'
}

a_host_without_the_disk_line_may_not_arm() {
	fresh
	with_disk 1
	until_true protected 1 1
	writes 1
	without_disk 2
	not writes 2
	not answers ok 2 arm
	says 2 'host 1 has reserved the disk naa.* add its Disk line'
	end 1
	writes 2
	no_keys dlm/disk/
	arm 2
}

a_new_path_is_registered_and_a_dead_one_harms_no_other() {
	fresh
	both_armed
	not writes 3
	multipath 2 3
	until_true writes 3
	transport 3 offline
	end 2
	with_disk 2
	writes 2
	until_true protected 2 1
	writes 2
}

lost_keys_are_registered_again_before_the_disk_is_reserved() {
	fresh
	both_armed
	kill -STOP "${pid[2]}"
	persist "$(path 4)" clear 44
	until_true has_key 11
	until_true protected 1 0
	until_true says 1 'not reserved .* host 2 '
	writes 2
	kill -CONT "${pid[2]}"
	until_true protected 1 1
	writes 1
	writes 2
	not writes 4
}

only_what_a_person_must_mend_stops_the_daemon() {
	fresh
	transport 1 offline
	with_disk 1
	until_true says 1 'cannot reach'
	not answers ok 1 arm
	end 1
	transport 1 online
	persist "$(path 4)" own 44
	refused 1 'another program has reserved' \
		quietly_on 1 fencing 1 1 11 "$TTL" "disk=$(path 1)" </dev/null
	persist "$(path 4)" clear 44
	start 1 "disk=$work/late"
	until_true says 1 'cannot reach'
	ln -s "$(path 1)" "$work/late"
	arm 1
	until_true protected 1 1
}

# Otherwise the others would take a watchdog for proof, and leave the key where it is.
a_reserved_disk_counts_while_it_is_away_and_while_another_is_added() {
	fresh
	multipath 3
	both_armed
	end 2
	transport 3 offline
	with_disk 2
	until_true says 2 'cannot reach'
	protected 2 1
	transport 3 online
	end 2
	start 2 "disk=$MULTIPATH" "disk=$work/another"
	until_true says 2 'cannot reach .*another'
	protected 2 1
	kill -STOP "${pid[2]}"
	dies 2
	until_true fenced 2
	not writes 3
}

a_fenced_host_never_registers_again() {
	fresh
	multipath 2 3
	both_armed
	kill -STOP "${pid[2]}"
	dies 2
	until_true fenced 2
	says 1 'the disks refuse it'
	not writes 2
	not writes 3
	writes 1
	kill -9 "${pid[2]}"
	not wait "${pid[2]}"
	with_disk 2
	not writes 2
	until_true says 2 'this host was fenced'
	not has_key 22
}

# Host 2 is paused between its last check and the command. Its disk thread hangs
# there, which does not keep it from fencing others.
a_host_that_is_about_to_register_does_not_count_as_fenced() {
	fresh
	both_armed
	touch "$HOLD"
	multipath 2 3
	until_true [ -e "$HOLD.held" ]
	kill -STOP "${pid[1]}"
	made_up 3 'watchdog=8000 program=0 disks=0'
	kv lease revoke --reserved "$lease" >&2
	until_true answers ok 2 'done' 3 33
	kill -STOP "${pid[2]}"
	kill -CONT "${pid[1]}"
	dies 2
	until_true waits 2 'while registering'
	rm "$HOLD"
	kill -CONT "${pid[2]}"
	until_true fenced 2
	says 2 "registered on .* through $(basename "$(path 3)")"
	until_true says 2 'this host was fenced'
	not has_key 22
	not writes 3
}

a_disk_that_is_not_reserved_fences_nobody() {
	fresh
	without_disk 2
	with_disk 1
	arm 1
	made_up 3 'watchdog=0 program=0 disks=1' 4
	kv lease revoke --reserved "$lease" >&2
	until_true waits 3 'is not reserved'
	writes 4
	end 2
	until_true fenced 3
	not writes 4
}

# nvme_host N: connect as this host, which makes path N. One at a time, or the kernel
# would take them for paths of one host.
nvme_host() {
	local id=00000000-0000-0000-0000-00000000000$1
	nvme_disconnect
	echo "transport=tcp,traddr=127.0.0.1,trsvcid=4420,nqn=paxos,hostid=$id,hostnqn=nqn.2026-01.paxos:$1" \
		>/dev/nvme-fabrics
	until_true compgen -G '/dev/nvme*n1' >"$work/path-$1"
	until_true dd "if=$(path "$1")" of=/dev/null bs=4096 count=1 iflag=direct
}
nvme_disconnect() {
	local name
	for name in /sys/class/nvme/*/subsysnqn; do
		! grep -qsx paxos "$name" || echo 1 >"${name%/*}/delete_controller"
	done
}

an_nvme_disk_refuses_a_dead_host() {
	local nvmet=/sys/kernel/config/nvmet subsystem namespace port
	subsystem=$nvmet/subsystems/paxos port=$nvmet/ports/1
	namespace=$subsystem/namespaces/1
	not compgen -G '/dev/nvme*n1' >&2 || skip 'this machine has NVMe disks'
	need_module nvme_tcp
	need_module nvmet_tcp
	mkdir "$subsystem" "$namespace" "$port"
	undo "rm -f $port/subsystems/paxos /tmp/nvme; rmdir $port $namespace $subsystem"
	[ -e "$namespace/resv_enable" ] || skip 'the NVMe target has no reservations'
	truncate -s 16M /tmp/nvme
	echo 1 >"$subsystem/attr_allow_any_host"
	echo /tmp/nvme >"$namespace/device_path"
	echo 1 | tee "$namespace"/{buffered_io,resv_enable} >&2
	echo 1 >"$namespace/enable"
	echo tcp >"$port/addr_trtype"
	echo ipv4 >"$port/addr_adrfam"
	echo 127.0.0.1 >"$port/addr_traddr"
	echo 4420 >"$port/addr_trsvcid"
	ip link set lo up
	ln -s "$subsystem" "$port/subsystems/paxos"
	undo nvme_disconnect
	fresh
	nvme_host 6
	persist "$(path 6)" join 33
	writes 6
	made_up 3 'watchdog=0 program=0 disks=1' 6
	nvme_host 5
	not writes 5
	# the key of an earlier life
	persist "$(path 5)" register 99
	start 1 "disk=$(path 5)"
	until_true protected 1 1
	kv lease revoke --reserved "$lease" >&2
	until_true fenced 3
	writes 5
	kill -9 "${pid[1]}"
	not wait "${pid[1]}"
	nvme_host 6
	not writes 6
}

a_volume_on_another_disk_is_refused() {
	local other
	fresh
	with_disk 1
	until_true protected 1 1
	on 1 paxosctl volume open data "$(path 1)"
	on 1 paxosctl volume close data
	truncate -s 1M "$work/other"
	other=$(losetup -f --show "$work/other")
	undo "losetup -d $other"
	refused 1 'no Disk line' on 1 paxosctl volume open data "$other"
	end 1
}

# The old cluster's hosts have the keys 33 and 99, and the backup knew only the first.
a_confirmed_successor_takes_the_disk() {
	fresh
	persist "$(path 4)" join 33
	persist "$(path 3)" register 99
	made_up 3 'watchdog=0 program=0 disks=1' 4
	kv txn --reserved 'then' put dlm/history/start restore put dlm/history/inert restore >&2
	refused 1 'paxosctl confirm' quietly_on 1 fencing 1 1 11 "$TTL" "disk=$(path 1)" </dev/null
	not writes 1
	on 1 paxosctl confirm --yes
	with_disk 1
	arm 1
	not has_key 33
	not has_key 99
	until_true protected 1 1
	has_key '706178....000011'
	writes 1
	not writes 3
	not writes 4
	# An old host of 1.6 registers again.
	persist "$(path 4)" register 33
	until_true not has_key 33
	# So does this cluster after a loss of power: its earlier keys are no obstacle.
	kill -9 "${pid[1]}"
	not wait "${pid[1]}"
	disarm_all
	kv del --reserved --prefix dlm/disk/ >&2
	with_disk 2
	arm 2
}

# The successor runs on what the old cluster knows as host 3.
an_old_cluster_leaves_the_disk_to_its_successor() {
	fresh
	persist "$(path 4)" join "$SUCCESSOR"
	made_up 3 'watchdog=0 program=1 disks=1' 4
	kv lease revoke --reserved "$lease" >&2
	start 1 "disk=$work/iscsi" command=/bin/true
	sleep 2
	ln -s "$(path 1)" "$work/iscsi"
	until_true refused 1 'another cluster has taken over .*/iscsi.*DISKS in dlm.conf' \
		quietly_on 2 paxosctl status --check
	not answers ok 1 arm
	not has_key 11
	not fenced 3
	writes 4
	persist "$(path 4)" clear 44
	arm 1
	until_true fenced 3
}

# The host stays armed, as with a mounted GFS2.
a_host_that_loses_its_disk_to_a_successor_needs_no_reset() {
	fresh
	with_disk 1
	arm 1
	until_true protected 1 1
	kill -STOP "${pid[1]}"
	persist "$(path 4)" clear 44
	persist "$(path 4)" join "$SUCCESSOR"
	kill -CONT "${pid[1]}"
	until_true waits_for_quorum 1
	not has_key 11
	not writes 1
}
waits_for_quorum() { quietly_on "$1" paxosctl -j fence | grep '"armed":true,"waits":true' >&2; }

# This one is last: a group with an armed host cannot be deleted.
a_host_that_is_not_armed_leaves_nothing() {
	fresh
	multipath 2 3
	with_disk 1
	with_disk 2
	until_true protected 2 1
	until_true protected 1 1
	end 2
	not has_key 22
	reserved
	end 1
	not has_key 11
	not reserved
	no_keys dlm/disk/
}

run_tests there_is_a_disk a_disk_is_added_and_removed_one_host_at_a_time \
	a_host_without_the_disk_line_may_not_arm \
	a_new_path_is_registered_and_a_dead_one_harms_no_other \
	lost_keys_are_registered_again_before_the_disk_is_reserved \
	only_what_a_person_must_mend_stops_the_daemon \
	a_reserved_disk_counts_while_it_is_away_and_while_another_is_added \
	a_fenced_host_never_registers_again \
	a_host_that_is_about_to_register_does_not_count_as_fenced \
	a_disk_that_is_not_reserved_fences_nobody \
	an_nvme_disk_refuses_a_dead_host \
	a_confirmed_successor_takes_the_disk an_old_cluster_leaves_the_disk_to_its_successor \
	a_host_that_loses_its_disk_to_a_successor_needs_no_reset \
	a_volume_on_another_disk_is_refused a_host_that_is_not_armed_leaves_nothing
