#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Host 1 runs the real systemd, in namespaces of its own, with paxos-failover@.service.
# Its unit ignores SIGTERM, restarts, and has a child that a stop leaves behind.
#
# usage: systemd.sh SERVICE SHARED     (the text of that file, and of paxos-failover.service;
#                                      the guest needs systemd and systemctl)

# shellcheck source-path=SCRIPTDIR source=hosts.bash
. "${BASH_SOURCE[0]%/*}/hosts.bash"

SERVICE=${1:?the text of paxos-failover@.service}
SHARED=${2:?the text of paxos-failover.service}
UNITS=/etc/systemd/system

init() { pgrep -P "$(<"$work/pid-systemd")"; }
ctl() { nsenter --all --target "$(init)" systemctl "$@"; }
web_runs() { pgrep -fx 'sleep 77777' >&2; }

systemd_runs_the_service() {
	local target
	set_up_hosts
	mkdir -p $UNITS /etc/paxos /usr/sbin /usr/lib/systemd
	ln -s /usr/bin/systemd-executor /usr/lib/systemd	# from version 255 on
	ln -s "$(type -P paxos-failover)" /usr/sbin
	echo "$SERVICE" >$UNITS/paxos-failover@.service
	echo "$SHARED" >$UNITS/paxos-failover.service
	printf '[Service]\nExecStart=sleep %s\n' 11111 >$UNITS/one.service
	printf '[Service]\nExecStart=sleep %s\n' 22222 >$UNITS/two.service
	for target in default sysinit basic; do
		echo '[Unit]' >$UNITS/$target.target
	done
	cat >$UNITS/web.service <<-END
		[Service]
		ExecStart=/bin/bash -c 'trap "" TERM; sleep 77777 & wait'
		KillMode=process
		SendSIGKILL=no
		TimeoutStopSec=1
		Restart=always
	END
	printf '%s\n' 'Unit = web' 'StopTimeout = 12s' >/etc/paxos/app.failover
	(
		spawn 1 env container=test unshare -mup --fork --kill-child --mount-proc bash -c \
			'hostname host1; mount -t tmpfs none /run; exec systemd' &>"$PAXOS_RUN/fence-systemd.log"
		echo $! >"$work/pid-systemd"
	)
	undo 'signal KILL systemd'
	until_true ctl start paxos-failover@app
	until_true listed 1 running
	define 2 'Unit = web'
	manager 2
}

sleeps() { pgrep -fx "sleep $1" >&2; }

a_shared_service_is_started_changed_and_removed() {
	ctl start paxos-failover.service
	failover add job Unit=one | grep 'job is running on host 1'
	sleeps 11111
	failover add job Unit=two
	until_true grep two /var/lib/paxos-failover/job.failover
	sleep 3
	failover stop job
	not sleeps 11111
	failover start job
	sleeps 22222
	failover remove job
	not sleeps 22222
	until_true not ctl is-active paxos-failover@job
	# The daemon-reloads have disturbed nothing.
	listed 1 'running +0'
}

# after COMMAND...: host 2 takes over, and by then the unit's processes have ended.
after() {
	until_true listed 1 '(standby|running)'
	failover move app 1
	settles_on 1
	web_runs
	forget_events
	"$@"
	POLL=100 until_true grep '2 active web' "$work/events"
	not web_runs
	sleep 2
	not web_runs
	ip -n paxos-net link set port1 master br0
}

cut_off() { ip -n paxos-net link set port1 nomaster; }
# strike OPTION...: cut host 1 off, so that it cannot claim the service again, and send a signal.
strike() { cut_off && ctl kill "$@" paxos-failover@app; }
hang_while_stopping() { ctl stop --no-block paxos-failover@app && strike --kill-who=main --signal=STOP; }

a_move_ends_what_the_stop_has_left() { after failover move app; }
a_host_is_cut_off() { after cut_off; }
the_process_is_killed() { after strike --kill-who=main --signal=KILL; }
the_process_and_its_guard_hang() { after strike --signal=STOP; }
the_process_hangs_while_systemd_stops_it() { after hang_while_stopping; terminate m2; }

run_tests systemd_runs_the_service a_shared_service_is_started_changed_and_removed \
	a_move_ends_what_the_stop_has_left a_host_is_cut_off \
	the_process_is_killed the_process_and_its_guard_hang the_process_hangs_while_systemd_stops_it
