# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Hosts as an administrator sees them. Each has its own /etc/paxos and
# /var/lib/paxos, runs what `paxosd config` writes, and has a stand-in for systemctl.
# They share /var/backups.

export CONF=/etc/paxos/one.conf STATE=/var/lib/paxos/1
BACKUPS=$PAXOS_RUN/backups

# install_hosts N: a sleeping process holds the mount namespace of each.
install_hosts() {
	local i
	need unshare setpriv
	cluster up "$1" --no-agents
	mkdir -p /etc/paxos /var/lib/paxos{,-backup} /var/backups /var/tmp "$BACKUPS"
	# Programs find the stand-in for systemctl, too. They call it after boot_systemd.
	mkdir -p /run/systemd "$PAXOS_RUN"/{bin,systemd}
	printf '%s\n' '#!/bin/bash' "$(declare -f unit_runs unit_start unit_stop systemctl)" \
		'systemctl "$@"' >"$PAXOS_RUN/bin/systemctl"
	chmod +x "$PAXOS_RUN/bin/systemctl"
	for ((i = 1; i <= $1; i++)); do
		mkdir "$PAXOS_RUN"/{etc,lib}-"$i"
		quietly_on "$i" unshare --mount bash -ec "
			mount --bind $PAXOS_RUN/etc-$i /etc/paxos
			mount --bind $PAXOS_RUN/lib-$i /var/lib/paxos
			mount --bind $BACKUPS /var/backups
			mount --bind $PAXOS_RUN/systemd /run/systemd
			mount -t tmpfs none /var/lib/paxos-backup
			mount --make-shared /var/lib/paxos
			sleep infinity >/dev/null 2>&1 &
			echo \$! >$PAXOS_RUN/$i.holder"
		undo "kill $(<"$PAXOS_RUN/$i.holder")"
	done
}

boot_systemd() { mkdir -p "$PAXOS_RUN/systemd/system"; }
conf_of() { echo "$PAXOS_RUN/etc-$1/one.conf"; }

# shell I LINE: as if typed on host I.
shell() {
	echo "host$1# $2" >&2
	HOST=$1 PATH=$PAXOS_RUN/bin:$PATH nsenter --target "$(<"$PAXOS_RUN/$1.holder")" --net --mount \
		timeout $((3 * PATIENCE)) bash -e -o pipefail -c "$2"
}

unit_runs() {
	local threads
	[ -s "$PAXOS_RUN/$HOST.pid" ] || return
	threads=("/proc/$(<"$PAXOS_RUN/$HOST.pid")"/task/*/status)
	grep -qs '^State:.[^Z]' "${threads[@]}"
}

# As in paxosd@.service, the agent has few capabilities and a mount namespace of
# its own, with a private temporary directory.
unit_start() {
	local end=$((SECONDS + PAXOS_PATIENCE)) log=$PAXOS_RUN/$HOST.log
	! unit_runs || return 0
	setsid unshare --mount --propagation slave bash -ec "
		mount --rbind /var/lib/paxos /var/lib/paxos
		mount -t tmpfs private /var/tmp
		ulimit -r 2
		exec setpriv --no-new-privs \
			--bounding-set -all,+net_admin,+sys_resource,+dac_override \
			paxosd $CONF" >>"$log" 2>&1 </dev/null &
	echo $! >"$PAXOS_RUN/$HOST.pid"
	until paxosctl detector -g 1 >/dev/null 2>&1; do
		if ! unit_runs || [ $SECONDS -ge $end ]; then
			tail -n 3 "$log" >&2
			return 1
		fi
		if [ -e "$STATE/setup" ]; then sleep 0.5; else sleep 0.1; fi
	done
}

unit_stop() {
	local end=$((SECONDS + PAXOS_PATIENCE))
	! unit_runs || kill "$(<"$PAXOS_RUN/$HOST.pid")"
	while unit_runs; do
		[ $SECONDS -lt $end ] || return
		sleep 0.05
	done
	: >"$PAXOS_RUN/$HOST.pid"
}

systemctl() {
	[ "$1" != --quiet ] || shift
	case $* in
	'is-active paxosd@one') unit_runs ;;
	'start paxosd@one' | 'enable --now paxosd@one') unit_start ;;
	'stop paxosd@one' | 'disable --now paxosd@one') unit_stop ;;
	'restart paxosd@one') unit_stop && unit_start ;;
	'reload paxosd@one')
		paxosd reload "$CONF" "$(<"$PAXOS_RUN/$HOST.pid")"
		;;
	*) echo "no stand-in for: systemctl $*" >&2 && false ;;
	esac
}

export -f unit_runs unit_start unit_stop systemctl

# power_off I...: the disks stay.
power_off() {
	local i
	for i; do
		! HOST=$i unit_runs || kill -KILL "$(agent_pid "$i")"
		HOST=$i until_true not unit_runs
		: >"$PAXOS_RUN/$i.pid"
		[[ $(quietly_on "$i" paxosctl -j group list) != *'"group":1,'* ]] ||
			on "$i" paxosctl group del 1
	done
}

# reboot_host I: for rolling_reboot.
reboot_host() {
	shell "$1" 'systemctl stop paxosd@one; paxosctl group del 1; systemctl start paxosd@one'
}

# wipe I...: as freshly installed.
wipe() {
	local i
	power_off "$@"
	for i; do
		rm -rf "${PAXOS_RUN:?}"/{etc,lib}-"$i"/*
	done
}

decides() { quietly_on "$1" paxosctl health -t 2s >&2; }
is_fine() { quietly_on "$1" paxosctl status --check >&2; }

# new_cluster N [SCRIPT]: on hosts 1 to N; sed edits the file with SCRIPT first.
new_cluster() {
	local i alone=''
	local -a starts=() addresses
	[ "$1" -gt 1 ] || alone=--alone
	mapfile -t addresses < <(seq -f 10.77.0.%g "$1")
	paxosd config "${addresses[@]}" >"${work:?}/one.conf"
	for ((i = 1; i <= $1; i++)); do
		# Self lets tests move a file, or change its addresses.
		sed "/^Key = /a Self = $i" "$work/one.conf" | sed "${2-}" >"$(conf_of "$i")"
		# Unlike systemd, the stand-in waits for the founding.
		shell "$i" "paxosd setup $alone $CONF && systemctl start paxosd@one" &
		starts+=($!)
	done
	for i in "${starts[@]}"; do
		wait "$i"
	done
	until_true is_not 1 level 0
	until_true decides 1
}

# holds I KEY VALUE
holds() { [ "$(quietly_on "$1" paxosctl kv get "$2")" = "$2  $3" ]; }
