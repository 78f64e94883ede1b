#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Where backups go and come from: pipes, links, devices and mounts. What a restored cluster
# inherits is in selftests/system/scenario/numbers.c.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "$here/installed.bash"

save() { shell 1 "paxosctl snapshot save $*"; }
is_whole() { paxosctl snapshot show "$1" | grep ': whole, '; }

start_host() {
	shell 1 'systemctl start paxosd@one'
	until_true decides 1
	until_true holds 1 greeting hello
}

start_over() {
	power_off 1
	shell 1 "! mountpoint -q $STATE || umount $STATE; rm -rf $STATE"
	sed -i "s/^Cluster = .*/Cluster = $(paxosctl gencluster)/" "$(conf_of 1)"
}

a_store_is_larger_than_a_pipe() {
	local i
	install_hosts 1
	new_cluster 1
	on 1 paxosctl kv put -t 60s greeting hello
	for i in 1 2 3; do
		quietly_on 1 paxosctl kv put -t 60s "large/$i" "$(printf %30000s x)"
	done
	save "$BACKUPS/one"
}

a_backup_goes_through_standard_output() {
	cd "$work"
	save - | is_whole -
	save -j /proc/self/fd/1 2>summary | is_whole /proc/self/fd/0
	grep '"size":' summary
	save /proc/self/fd/1 >redirected
	is_whole - <redirected
	save /proc/self/fd/5 5>&1 >&2 | is_whole -
	refused 1 'standard output: Broken pipe' shell 1 'paxosctl snapshot save - | true'
}

a_redirected_backup_is_private() {
	umask 022
	save - >"$work/private"
	save /proc/self/fd/5 5>"$work/private-too"
	[ "$(stat -c %a "$work"/private{,-too} | xargs)" = '600 600' ]
}

it_may_be_compressed() {
	save - | gzip >"$work/gz"
	is_whole "$work/gz"
	gzip <"$BACKUPS/one" | is_whole -
	{ head -c 70000 "$BACKUPS/one" | gzip && tail -c +70001 "$BACKUPS/one" | gzip; } | is_whole -
	for size in 1 100 -1; do
		head -c "$size" "$work/gz" | refused 1 'compressed file is truncated' paxosctl snapshot show -
	done
	{ head -c -8 "$work/gz" && echo 1234567; } | refused 1 'data is damaged' paxosctl snapshot show -
	: | gzip >"$work/gz"
	refused 1 'gz is an empty gzip file: the command .* failed' paxosctl snapshot show "$work/gz"
	: | refused 1 'standard input is empty' paxosctl snapshot show -
}

it_goes_through_a_fifo() {
	mkfifo "$work/fifo"
	timeout "$PATIENCE" paxosctl snapshot show "$work/fifo" &
	save "$work/fifo"
	[ -p "$work/fifo" ]
	wait $!
}

links_are_followed_and_stay() {
	ln -s target "$work/link"
	ln -s "$work/link" "$work/latest"
	for _ in dangling existing; do
		save "$work/latest"
		[[ -L $work/latest && -L $work/link ]]
		is_whole "$work/target"
		: >"$work/target"
	done
	ln -s loop "$work/loop"
	refused 1 'Too many levels' save "$work/loop"
	mkdir -m 1777 "$work/public"
	ln -s "$work/target" "$work/public/backup"
	chown -h 1000 "$work/public/backup"
	refused 1 'Permission denied' save "$work/public/backup"
}

it_goes_to_a_device() {
	local device
	need losetup
	need_module loop
	truncate -s 1M "$work/tape"
	device=$(losetup --find --show "$work/tape")
	undo "losetup -d $device"
	cp -a "$device" "$BACKUPS/disk"
	cp -a /dev/full "$BACKUPS/full"
	head -c 1 "$BACKUPS/full" >/dev/null || skip "$BACKUPS is mounted with nodev"
	save "$BACKUPS/disk"
	is_whole "$device"
	refused 1 'No space left' save "$BACKUPS/full"
}

damage_in_a_pipe_is_found() {
	head -c 70000 "$BACKUPS/one" |
		refused 1 'standard input, offset 70000: .* too early' paxosctl snapshot show -
	{ cat "$BACKUPS/one" && echo; } | refused 1 'more data' paxosctl snapshot show -
	refused 1 'not a snapshot' paxosctl snapshot show /dev/zero
}

a_restore_without_space_can_be_repeated() {
	start_over
	shell 1 "mkdir $STATE; mount -t tmpfs -o size=256k none $STATE"
	refused 1 'No space' shell 1 "paxosctl snapshot restore -c $CONF /var/backups/one"
	shell 1 "mount -o remount,size=200M $STATE"
	shell 1 "paxosctl snapshot restore -c $CONF /var/backups/one"
}

a_freshly_mounted_disk_counts_as_empty() {
	local command
	for command in "paxosd setup --alone $CONF" \
		"paxosctl snapshot restore -c $CONF /var/backups/one"; do
		start_over
		shell 1 "mkdir $STATE; mount -t tmpfs none $STATE; mkdir $STATE/lost+found"
		shell 1 "$command"
	done
	shell 1 "$command" | grep 'already restored'
	start_host
}

a_backup_is_restored_from_a_pipe() {
	start_over
	shell 1 "cat /var/backups/one | paxosctl snapshot restore -c $CONF -"
	start_host
}

run_tests \
	a_store_is_larger_than_a_pipe \
	a_backup_goes_through_standard_output \
	a_redirected_backup_is_private \
	it_may_be_compressed \
	it_goes_through_a_fifo \
	links_are_followed_and_stay \
	it_goes_to_a_device \
	damage_in_a_pipe_is_found \
	a_restore_without_space_can_be_repeated \
	a_freshly_mounted_disk_counts_as_empty \
	a_backup_is_restored_from_a_pipe
