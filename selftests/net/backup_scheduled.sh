#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# paxosctl backup as cron runs it, and the agent's warning when it does not.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "$here/installed.bash"

ARCHIVE=$BACKUPS/paxos/one
RECORD=/var/lib/paxos-backup/one
TIMER=/etc/systemd/system/timers.target.wants/paxos-backup@one.timer

backup() { shell 1 "umask 0; PATH= $(type -P paxosctl) backup -c $CONF $*"; }
listing() { (cd "$ARCHIVE" && ls -A && readlink latest && sha256sum -- *); }
# dated HOURS FILE: so long ago.
dated() { shell 1 "touch -h -d @$((EPOCHSECONDS - $1 * 3600 - 60)) $2"; }
warns() { until_true refused 1 "$1" quietly_on 1 paxosctl status --check; }
metric() { grep -Ex "paxos_$1" "$PAXOS_RUN/1.prom"; }

a_backup_is_private_and_compressed() {
	install_hosts 1
	mkdir -p /etc/systemd
	shell 1 "mount -t tmpfs none /etc/systemd; mkdir -p ${TIMER%/*}"
	new_cluster 1 "/^\[Group\]/a Metrics = $PAXOS_RUN/1.prom"
	on 1 paxosctl kv put -t 60s greeting hello
	quietly_on 1 paxosctl kv put -t 60s large "$(printf %30000s x)"
	backup -j >"$work/json"
	[ "$(field file "$(<"$work/json")")" = "/var/backups/paxos/one/$(readlink "$ARCHIVE/latest")" ]
	[ "$(stat -Lc %a "$BACKUPS/paxos" "$ARCHIVE"{,/latest} | xargs)" = '700 700 600' ]
	[ "$(stat -Lc %s "$ARCHIVE/latest")" -lt 3000 ]
	zcat <"$ARCHIVE/latest" | paxosctl -j snapshot show - | grep '"stale":false,"rescued":false'
}

one_run_by_hand_promises_no_more() {
	dated 100 "$RECORD.good"
	sleep 3
	until_true is_fine 1
	until_true metric 'warning.*"backup"} 0'
	not metric 'backup_age.*'
}

a_timer_that_never_ran_or_has_stopped_is_noticed() {
	shell 1 "rm $RECORD.good; ln -s /nowhere $TIMER"
	until_true metric 'backup_age_limit_seconds.* 10800'
	until_true is_fine 1
	dated 3 "$TIMER"
	warns 'no backup has succeeded on this host since they were enabled 3 h ago'
	until_true metric 'warning.*"backup"} 1'
	backup
	until_true is_fine 1
	dated 5 "$RECORD.good"
	warns 'last good backup is dated 5 h ago: check paxos-backup@one.timer'
	until_true metric 'backup_age_seconds.* 18...'
	dated -9 "$RECORD.good"
	warns '8 h in the future'
	shell 1 "rm $TIMER"
	until_true is_fine 1
}

a_cron_job_that_always_fails_is_noticed() {
	shell 1 "rm $RECORD.good"
	refused 1 '/nowhere/one: .*No such file' backup --warn-after 30 -d /nowhere
	dated 30 "$RECORD.limit"
	refused 1 'whole hours' backup --warn-after 90m
	refused 1 'No such file' backup --warn-after 30h -d /nowhere
	warns 'enabled 30 h ago'
	backup
	until_true is_fine 1
}

bad_runs_change_nothing() {
	listing >"$work/before"
	for keep in 1,2 1,2,3x 1,-2,3 x; do
		refused 1 'three numbers' backup --keep "$keep"
	done
	{
		flock 9
		refused 1 'another backup is still running' backup -t 200ms
	} 9<"$ARCHIVE/.lock"
	shell 1 'systemctl stop paxosd@one'
	refused 1 agent backup
	shell 1 'systemctl start paxosd@one'
	listing | diff "$work/before" -
}

it_leaves_room_on_the_disk() {
	local archive=/var/tmp/one
	shell 1 'mount -t tmpfs -o size=1M none /var/tmp'
	backup -d /var/tmp -t 60s
	shell 1 "ls -lA $archive" >"$work/before"
	shell 1 'head -c 900K /dev/zero >/var/tmp/ballast'
	refused 1 'too little free space' backup -d /var/tmp
	shell 1 "ls -lA $archive" | diff "$work/before" -
}

a_terminal_shows_progress() {
	shell 1 "script -qec 'paxosctl backup -c $CONF' /dev/null" </dev/null | grep -a 'taking a snapshot.*slot '
	backup 2>&1 | not grep taking
}

the_latest_is_restored() {
	power_off 1
	shell 1 "rm -r $STATE"
	sed -i "s/^Cluster = .*/Cluster = $(paxosctl gencluster)/" "$(conf_of 1)"
	shell 1 "paxosctl snapshot restore -c $CONF /var/backups/paxos/one/latest"
	shell 1 'systemctl start paxosd@one'
	until_true holds 1 greeting hello
	local last
	last=$(readlink "$ARCHIVE/latest")
	for _ in 1 2 3; do
		backup
	done
	[ -e "$ARCHIVE/$last" ]
	rolling_reboot 1
}

run_tests \
	a_backup_is_private_and_compressed \
	one_run_by_hand_promises_no_more \
	a_timer_that_never_ran_or_has_stopped_is_noticed \
	a_cron_job_that_always_fails_is_noticed \
	bad_runs_change_nothing \
	it_leaves_room_on_the_disk \
	a_terminal_shows_progress \
	the_latest_is_restored
