#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# dm-paxos and the fenced locks below it, with paxos-dlm on a kernel without the DLM. All
# hosts see one loop device. A wrong reset ends the machine.

# shellcheck source-path=SCRIPTDIR source=../agent/dlm/fence/hosts.bash
. "${BASH_SOURCE[0]%/*}/../agent/dlm/fence/hosts.bash"

TTL=$(term 20000 60000)
TRACE=/sys/kernel/tracing
KEY=dlm/lock/volume:data

# daemon_spawn I [LINE...]: start paxos-dlm there. It outlasts the test.
daemon_spawn() {
	printf '%s\n' "Lease = ${TTL}ms" "FenceCommand = $work/program" "${@:2}" \
		>"$work/dlm-$1.conf"
	: >"$PAXOS_RUN/fence-$1.log"
	(
		spawn "$1" paxos-dlm "$work/dlm-$1.conf" 2>>"$PAXOS_RUN/fence-$1.log"
		echo $! >"$work/pid-$1"
	)
}
daemon() { daemon_spawn "$@" && until_true has_logged "$1" 'is ready'; }
daemon_stop() { signal "${2:-TERM}" "$1" && until_true has_ended "$1"; }

# load I DEVICE TABLE: host I is called node-I.
load() {
	# shellcheck disable=SC2016	# for that shell
	on "$1" unshare -u sh -c 'echo "$1" >/proc/sys/kernel/hostname &&
		exec dmsetup create "$2" --table "$3"' - "node-$1" "$2" "$3"
}
table() { echo "0 2048 paxos 1 data $(<"$work/disk") 8"; }
# take I: as /dev/mapper/vI
take() { load "$1" "v$1" "$(table)" && dmsetup mknodes; }
release() { logged dmsetup remove "v$1"; }
# fails MESSAGE COMMAND...: and the kernel's log says why.
fails() {
	local before
	before=$(dmesg | grep -c "$1" || true)
	not "${@:2}"
	[ "$(dmesg | grep -c "$1")" -gt "$before" ]
}
says() { [[ $(dmsetup status "v$1") =~ $2 ]]; }
token() { says "$1" 'token ([0-9]+)' && echo "${BASH_REMATCH[1]}"; }
write() { dd if=/dev/zero "of=/dev/mapper/v$1" bs=4k count=1 oflag=direct status=none; }
is_recorded() { quietly_on 1 paxosctl kv get "dlm/fence/$(kernel "$1" lease)" >&2; }
is_disarmed() { kernel_has "$1" armed 0 && not is_recorded "$1"; }
# requests FIELD: of the disk's statistics
requests() { awk -v n="$1" '{ print $n }' "/sys/block/$(basename "$(<"$work/disk")")/stat"; }

without_fencing_no_volume_is_opened() {
	need_module dm-mod
	need_module loop
	hosts 3
	program 0
	truncate -s 2M "$work/image"
	losetup -f --show "$work/image" >"$work/disk"
	undo "losetup -d $(<"$work/disk")"
	undo 'dmsetup remove_all'
	fails 'start paxos-dlm' take 1
	daemon 1
	# Both are named at once: the driver of a watchdog may come with the other kernel.
	daemon_spawn 2 'Cluster = unused' 'Watchdog = /dev/none'
	until_true has_ended 2
	has_logged 2 'there is no watchdog'
	has_logged 2 'this kernel has no dlm'
	daemon 2 'Cluster = unused'
	on 1 paxosctl dlm | grep 'fencing only'
}

a_bad_table_is_refused() {
	local disk
	disk=$(<"$work/disk")
	fails 'Invalid arguments' load 1 bad "0 8 paxos 1 data $disk"
	fails 'Invalid volume name' load 1 bad "0 8 paxos 1 a/b $disk 0"
	fails 'Device lookup failed' load 1 bad '0 8 paxos 1 data /dev/none 0'
	fails 'No such group' load 1 bad "0 8 paxos 2 data $disk 0"
	# Device-mapper notices this one only after the lock was taken.
	fails 'too small' load 1 bad "0 8 paxos 1 data $disk 4096"
	refused '[1-9]' '' on 1 paxosctl kv get "$KEY"
}

the_holder_passes_everything_on_without_a_commit() {
	local before flags
	take 1
	says 1 '^0 2048 paxos holder node-1 token [0-9]+ active$'
	is_recorded 1
	kernel_has 1 armed 1
	head -c 1M /dev/urandom >"$work/data"
	before=$(state 1 commit)
	dd "if=$work/data" of=/dev/mapper/v1 bs=4k oflag=direct status=none
	[ $(($(state 1 commit) - before)) -lt 64 ]
	cmp -n 1048576 "$work/data" "$work/image" 0 4096
	cmp "$work/data" /dev/mapper/v1

	before=$(requests 16)
	sync /dev/mapper/v1
	[ "$(requests 16)" -gt "$before" ]
	[ -e "$TRACE/trace" ] || mount -t tracefs tracefs "$TRACE"
	echo 1 >"$TRACE/events/block/block_bio_queue/enable"
	dd if=/dev/zero of=/dev/mapper/v1 bs=4k count=1 oflag=direct,dsync status=none
	echo 0 >"$TRACE/events/block/block_bio_queue/enable"
	# F after W is FUA. Linux 7.3 sends a flush instead, which has its F first.
	flags=$(sed -nE 's/.* (W[A-Z]*) 0 \+ 8 .*/\1/p' "$TRACE/trace")
	grep -E " 7,[0-9]+ $flags 8 \+ 8 " "$TRACE/trace"
	[[ $flags = WF* ]] || grep -E ' 7,[0-9]+ FWS? [0-9]+ \+ 0 ' "$TRACE/trace"
	busybox blkdiscard /dev/mapper/v1
	[ "$(requests 12)" -gt 0 ]
	cmp -n 1048576 /dev/zero "$work/image" 0 4096
}

a_second_host_fails_with_the_holders_name() {
	fails 'volume data is held by node-1$' take 2
	fails 'Another device of this host' load 1 second "$(table)"
	kernel_has 2 armed 0
	refused 1 . on 1 paxosctl group del 1
}

a_new_table_keeps_the_lock() {
	local before disk
	before=$(token 1) disk=$(<"$work/disk")
	printf '%s\n' "$(table)" "2048 8 paxos 1 data $disk 0" | on 1 dmsetup reload v1
	dmsetup resume v1
	dmsetup table v1 | grep -E '^2048 8 paxos 1 data 7:[0-9]+ 0$'
	[ "$(token 1)" = "$before" ]
	on 1 dmsetup reload v1 --table "$(table)"
	dmsetup resume v1
	[ "$(field mod "$(on 2 paxosctl -j kv get "$KEY")")" = "$before" ]
	write 1
}

the_host_stays_armed_whatever_becomes_of_its_daemon() {
	daemon_stop 1 KILL
	write 1
	TTL=$((TTL + 1000)) daemon 1
	until_true kernel_has 1 ttl $((TTL + 1000))
	daemon_stop 1
	is_recorded 1
	daemon 1
	until_true kernel_has 1 ttl "$TTL"
	is_recorded 1
	kernel_has 1 armed 1
	on 1 paxosctl dlm | grep 'restarts if it loses'
}

another_host_takes_over_after_a_release_even_in_a_full_store() {
	local before
	before=$(token 1)
	on 1 paxosctl kv limit 100
	release 1
	take 2
	on 1 paxosctl kv limit 64M
	[ "$(token 2)" -gt "$before" ]
	until_true is_disarmed 1
}

# A direct write stays in the disk's cache. Field 16 counts flushes.
a_release_flushes_the_disk() {
	local before
	write 2
	before=$(requests 16)
	release 2
	[ "$(requests 16)" -gt "$before" ]
	take 2
}

io_waits_while_the_lease_is_in_doubt() {
	local before writer
	plug down 2
	until_true says 2 'waiting$'
	before=$(requests 5)
	write 2 &
	writer=$!
	sleep 0.5
	dmsetup suspend v2 &
	[ "$(requests 5)" = "$before" ]
	plug up 2
	wait "$writer"
	wait $!
	dmsetup resume v2
	[ "$(requests 5)" -gt "$before" ]
	says 2 'active$'
}

in_maintenance_mode_a_volume_outlasts_an_outage() {
	on 1 paxosctl maintenance on
	plug down 2
	sleep $((TTL / 1000 + 2))
	write 2
	fails 'held by node-2$' take 1
	plug up 2
	until_true renews 2
	until_true on 1 paxosctl maintenance off
	not was_called 1
}

a_release_without_a_quorum_is_made_up_for() {
	plug down 2
	release 2
	dmesg | grep 'until this host reaches the group'
	fails 'held by node-2$' take 1
	lease=$(kernel 2 lease)
	plug up 2
	until_true take 1
	kernel_has 2 lease "$lease"
}

io_fails_once_the_key_is_deleted() {
	refused 1 reserved on 2 paxosctl kv del "$KEY"
	on 2 paxosctl kv del --reserved "$KEY"
	until_true says 1 'lost$'
	not write 1
	take 2
	# The lock of the new holder is not deleted.
	release 1
	until_true is_disarmed 1
	fails 'held by node-2$' take 1
	release 2
}

a_host_that_closes_in_doubt_is_not_reset() {
	take 2
	plug down 2
	until_true says 2 'waiting$'
	release 2
	until_true take 1
	release 1
	plug up 2
	until_true has_logged 2 'has a new lease'
}

# This program arms the host as lockspaces do.
a_lockspace_and_a_volume_each_keep_the_host_armed() {
	fence 3 "command=$work/program"
	arm 3
	take 3
	release 3
	sleep 2
	kernel_has 3 armed 1
	take 3
	answers ok 3 disarm
	sleep 2
	is_recorded 3
	write 3
}

# An older paxos-dlm deletes it when it leaves its last lockspace.
io_fails_without_the_hosts_record() {
	signal STOP 3
	on 3 paxosctl kv del --reserved "dlm/fence/$(kernel 3 lease)"
	until_true says 3 'lost$'
	release 3
	signal CONT 3
	end 3
}

a_dead_holder_is_replaced_only_when_it_is_fenced() {
	: >"$work/calls"
	program 1
	dead 3 600000 'watchdog=8000 program=1 disks=0'
	on 1 paxosctl kv put --reserved "$KEY" "lease=$lease host=dead-3 since=1"
	fails 'held by dead-3$' take 1
	on 1 paxosctl kv lease revoke --reserved "$lease"
	until_true was_called 1
	fails 'held by dead-3, which is not fenced yet' take 1
	program 0
	until_true take 1
}

# As at a shutdown.
a_daemon_that_stops_after_the_last_release_leaves_nothing() {
	lease=$(kernel 1 lease)
	release 1
	daemon_stop 1
	daemon_stop 2
	not alive "$lease"
	refused '[1-9]' '' on 1 paxosctl kv get "dlm/fence/$lease"
	logged rmmod dm-paxos
}

run_tests without_fencing_no_volume_is_opened a_bad_table_is_refused \
	the_holder_passes_everything_on_without_a_commit \
	a_second_host_fails_with_the_holders_name a_new_table_keeps_the_lock \
	the_host_stays_armed_whatever_becomes_of_its_daemon \
	another_host_takes_over_after_a_release_even_in_a_full_store \
	a_release_flushes_the_disk io_waits_while_the_lease_is_in_doubt \
	in_maintenance_mode_a_volume_outlasts_an_outage \
	a_release_without_a_quorum_is_made_up_for io_fails_once_the_key_is_deleted \
	a_host_that_closes_in_doubt_is_not_reset \
	a_lockspace_and_a_volume_each_keep_the_host_armed io_fails_without_the_hosts_record \
	a_dead_holder_is_replaced_only_when_it_is_fenced \
	a_daemon_that_stops_after_the_last_release_leaves_nothing
