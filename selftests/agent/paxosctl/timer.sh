#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Host 1 runs the real systemd, in namespaces of its own, with paxos-backup@.timer.
#
# usage: timer.sh SERVICE TIMER     (the texts of these files; the guest needs systemd and systemctl)
# shellcheck disable=SC2317	# lib.sh calls the tests by name

# shellcheck source=../../net/lib.sh
. "${BASH_SOURCE[0]%/*}/../../net/lib.sh"

SERVICE=${1:?the text of paxos-backup@.service} TIMER=${2:?the text of paxos-backup@.timer}
UNITS=/etc/systemd/system
ARCHIVE=/var/backups/paxos/1

ctl() { nsenter --all --target "$(pgrep -P "$(<"$work/pid")")" systemctl "$@"; }
has_more_than() { [ "$(readlink "$ARCHIVE"/latest)" != "$1" ]; }
autopsy() { tail -n 20 "$work/output" >"$work/autopsy" 2>&1; }

enabling_the_timer_takes_a_backup() {
	local target
	cluster up 1
	until_true on 1 paxosctl kv put greeting hello
	mkdir -p "$UNITS"/paxos-backup@.service.d /etc/paxos /usr/lib/systemd /var/tmp \
		/run/systemd
	ln -s /usr/bin/systemd-executor /usr/lib/systemd	# from version 255 on
	cp "$(type -P paxosctl)" /usr/bin
	cp -p "$PAXOS_RUN/1.conf" /etc/paxos
	echo "$SERVICE" >"$UNITS"/paxos-backup@.service
	# An hour costs too many heartbeats.
	echo "${TIMER/=1h/=10s}" >"$UNITS"/paxos-backup@.timer
	printf '[Service]\nStandardOutput=append:%s\n' "$work/output" >"$UNITS"/paxos-backup@.service.d/log.conf
	for target in default sysinit basic timers; do
		echo '[Unit]' >"$UNITS/$target.target"
	done
	(
		spawn 1 env container=test unshare -mup --fork --kill-child --mount-proc bash -c \
			"mount -t tmpfs none /run/systemd; exec systemd" &>>"$work/output"
		echo $! >"$work/pid"
	)
	undo "kill -KILL $(<"$work/pid")"
	until_true ctl enable --now paxos-backup@1.timer
	until_true paxosctl snapshot show "$ARCHIVE"/latest
	until_true has_more_than "$(readlink "$ARCHIVE"/latest)"
}

a_failed_run_fails_the_unit_until_the_next_good_one() {
	cluster kill --agent 1
	until_true ctl is-failed paxos-backup@1
	paxosctl snapshot show "$ARCHIVE"/latest
	cluster start 1
	until_true has_more_than "$(readlink "$ARCHIVE"/latest)"
	not ctl is-failed paxos-backup@1
}

a_stopped_timer_warns_until_it_is_disabled() {
	ctl stop paxos-backup@1.{timer,service}
	touch -d @$((EPOCHSECONDS - 4 * 3600)) /var/lib/paxos-backup/1.good
	until_true refused 1 'last good backup is dated 4 h ago' on 1 paxosctl status --check
	ctl disable paxos-backup@1.timer
	until_true on 1 paxosctl status --check
}

run_tests enabling_the_timer_takes_a_backup a_failed_run_fails_the_unit_until_the_next_good_one \
	a_stopped_timer_warns_until_it_is_disabled
