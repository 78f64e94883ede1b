#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Where backups go and come from, and what a cluster that was restored or recovered
# inherits: the feature level, but none of the numbers that were given out.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "$here/installed.bash"

save() { shell 1 "paxosctl snapshot save $*"; }
is_whole() { paxosctl snapshot show "$1" | grep ': whole, '; }
kv() { on 1 paxosctl -j kv "$@"; }

# Print a new revision, lease id and fencing token.
new_numbers() {
	kv put -t 60s counter x >&2
	field mod "$(kv get -t 60s counter)"
	field lease "$(kv lease grant -t 60s 600s)"
	on 1 paxosctl lock door -- env | sed -n 's/^PAXOS_TOKEN=//p' | grep .
}

# They are above all that were given out, and exact as JSON numbers.
numbers_rise() {
	new_numbers >>"$work/numbers"
	cat "$work/numbers"
	sort -c -n -u "$work/numbers"
	[ "$(tail -n 1 "$work/numbers")" -lt $((1 << 53)) ]
}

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

# watch_is_refused REVISION
watch_is_refused() {
	refused 1 compacted on 1 timeout "$PATIENCE" paxosctl kv watch -r "$1" counter
}

a_store_is_larger_than_a_pipe() {
	local i
	install_hosts 2
	new_cluster 1
	state 1 level >"$work/level"
	kv put -t 60s greeting hello
	for i in 1 2 3; do
		quietly_on 1 paxosctl kv put -t 60s "large/$i" "$(printf %30000s x)"
	done
	numbers_rise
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

no_number_repeats_though_a_backup_is_restored_twice() {
	numbers_rise
	for _ in 1 2; do
		start_over
		shell 1 "paxosctl snapshot restore -c $CONF /var/backups/one"
		start_host
		[ "$(field revision "$(kv status)")" -gt "$(tail -n 1 "$work/numbers")" ]
		numbers_rise
	done
}

the_feature_level_is_restored_but_no_history() {
	is 1 level "$(<"$work/level")"
	refused 1 compacted kv get counter -r "$(head -n 1 "$work/numbers")"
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

a_watcher_cannot_resume_from_a_lost_revision() {
	start_over
	shell 1 "cat /var/backups/one | paxosctl snapshot restore -c $CONF -"
	start_host
	watch_is_refused "$(tail -n 1 "$work/numbers")"
}

# recover_behind OPTION...: host 1 has missed the latest numbers.
recover_behind() {
	local former new
	former=$(state 1 cluster)
	kv put -t 60s latest "$former"
	power_off 1
	shell 1 "cp -a $STATE $STATE.behind"
	start_host
	numbers_rise
	power_off 1
	shell 1 "rm -r $STATE; mv $STATE.behind $STATE"
	new=$(shell 1 "paxosctl -j recover $* -c $CONF --confirm $former")
	grep "^Cluster = $(field cluster "$new")" "$(conf_of 1)"
	echo "$former" >"$work/former"
}

no_number_repeats_after_a_recovery() {
	start_over
	shell 1 "paxosctl snapshot restore -c $CONF /var/backups/one"
	start_host
	recover_behind
	start_host
	numbers_rise
	holds 1 latest "$(<"$work/former")"
	is 1 level "$(<"$work/level")"
}

nothing_is_chosen_before_the_gap_even_across_a_crash() {
	recover_behind --compact
	shell 1 "mkdir $STATE/snapshot.new; systemctl start paxosd@one"
	until_true refused '[12]' 'left a gap.*snapshot.new' quietly_on 1 paxosctl status --check
	not on 1 paxosctl propose -t 1s early
	power_off 1
	shell 1 "rmdir $STATE/snapshot.new"
	start_host
	watch_is_refused "$(tail -n 1 "$work/numbers")"
	numbers_rise
}

the_gap_survives_a_reboot_and_a_host_joins_after_it() {
	local first
	first=$(state 1 first)
	power_off 1
	start_host
	is 1 first "$first"
	sed 's/^Self = .*/Self = 2/' "$(conf_of 1)" >"$(conf_of 2)"
	printf '%s\n' '[Member]' 'Id = 2' 'Address = 10.77.0.2:7400' 'Role = learner' >>"$(conf_of 2)"
	shell 2 "paxosd setup $CONF; systemctl start paxosd@one"
	until_true holds 2 latest "$(<"$work/former")"
	is 2 level "$(<"$work/level")"
	numbers_rise
	rolling_reboot 1 2
}

without_a_gap_the_log_stays() {
	wipe 1 2
	new_cluster 1
	kv put -t 60s greeting hello
	on 1 paxosctl propose -t 60s 'a plain value'
	rm "$work/numbers"
	recover_behind --no-gap
	# As if a gap had been begun, and was then withdrawn.
	shell 1 "sed '/^Self/a StateDirectory = $STATE.ahead' $CONF >$CONF.ahead
		paxosctl snapshot restore -c $CONF.ahead /var/backups/one
		cp $STATE.ahead/0*.snapshot $STATE"
	start_host
	not compgen -G "$PAXOS_RUN/lib-1/1/0000000[1-9]*.snapshot"
	log_of 1 | grep 'a plain value'
	rolling_reboot 1
}

# Earlier releases continued at the time in microseconds.
an_old_backup_does_not_undo_revisions_of_16_digits() {
	local restore="paxosctl snapshot restore -c $CONF /var/backups/one"
	start_over
	refused 1 "must be a revision.*'soon'" shell 1 "$restore --after soon"
	[[ $(shell 1 "$restore") == *'16 digits'*--after* ]]
	start_over
	echo 1700000000000000 >"$work/numbers"
	[[ $(shell 1 "$restore --compact --after $(<"$work/numbers")") != *--after* ]]
	start_host
	numbers_rise
	# The kernel still has the group.
	shell 1 "systemctl stop paxosd@one; rm -r $STATE"
	sed -i "s/^Cluster = .*/Cluster = $(paxosctl gencluster)/" "$(conf_of 1)"
	[ "$(field next_slot "$(shell 1 "$restore -j")")" -gt "$(tail -n 1 "$work/numbers")" ]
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
	no_number_repeats_though_a_backup_is_restored_twice \
	the_feature_level_is_restored_but_no_history \
	a_restore_without_space_can_be_repeated \
	a_freshly_mounted_disk_counts_as_empty \
	a_watcher_cannot_resume_from_a_lost_revision \
	no_number_repeats_after_a_recovery \
	nothing_is_chosen_before_the_gap_even_across_a_crash \
	the_gap_survives_a_reboot_and_a_host_joins_after_it \
	without_a_gap_the_log_stays \
	an_old_backup_does_not_undo_revisions_of_16_digits
