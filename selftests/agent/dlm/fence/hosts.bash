# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# What the subjects of this directory share, on top of ../../../net/lib.sh: hosts that are
# namespaces, each with the fence of paxos-dlm (fencing.c). If one of them is reset,
# the machine ends.

# shellcheck source-path=SCRIPTDIR source=../../../net/lib.sh
. "${BASH_SOURCE[0]%/*}/../../../net/lib.sh"

TTL=9000	# ms: the default
POLL=400	# looking costs instructions, and waiting does not

# hosts N [OPTION...]: a group as paxosd config sets it up. Host 1 leads.
hosts() {
	need_module paxos_kv
	cluster up "$@"
	until_true hands_to 1
}
# hands_to I: host I leads, or is about to.
hands_to() {
	knows_leader "$1" && { [ "$leader" = "$1" ] ||
		{ quietly_on "$leader" paxosctl transfer --to "$1" >&2 && false; }; }
}

# fence I [SETTING...]: start the fence of host I. It outlasts the test.
fence() {
	local i=$1
	rm -f "$work/to-$i" "$work/from-$i"
	mkfifo "$work/to-$i"
	(
		nsenter "--net=/run/netns/paxos-$i" fencing 1 "$i" "a$i" "$TTL" "${@:2}" \
			<>"$work/to-$i" >"$work/from-$i" 2>>"$PAXOS_RUN/fence-$i.log" &
		echo $! >"$work/pid-$i"
	)
	until_true [ -s "$work/from-$i" ]
	grep -qx ready "$work/from-$i" || wrong "$(<"$work/from-$i")"
}
# signal SIGNAL I
signal() { kill "-$1" "$(<"$work/pid-$2")"; }
# Its sockets stay bound until the last thread has ended.
has_ended() { ! grep -qs '^State:.[^Z]' "/proc/$(<"$work/pid-$1")"/task/*/status; }
# has_logged I PATTERN
has_logged() { grep "$2" "$PAXOS_RUN/fence-$1.log" >&2; }

# ask I COMMAND...: its answer
ask() {
	local before line
	local -a lines
	mapfile lines <"$work/from-$1"
	before=${#lines[@]}
	echo "${*:2}" >"$work/to-$1"
	until [[ ${#lines[@]} -gt $before && ${lines[-1]} == *$'\n' ]]; do
		nap 10
		mapfile lines <"$work/from-$1"
	done
	line=${lines[-1]%$'\n'}
	echo "$* -> $line" >&2
	echo "$line"
}
# shellcheck disable=SC2053	# a pattern
answers() { [[ $(ask "${@:2}") == $1 ]]; }
# void I ID LIFE: so says the fence of host I
void() { answers ok "$1" 'done' "${@:2}"; }
arm() { until_true answers ok "$1" arm; }
# end I: an armed host stays armed.
end() { answers ended "$1" end && until_true has_ended "$1"; }
leave() { until_true answers ok "$1" disarm && end "$1"; }

shows() { [[ $(quietly_on "$1" paxosctl -j fence) =~ $2 ]]; }
# kernel I ATTRIBUTE: a number of FENCE_GET, which needs no quorum.
kernel() {
	[[ $(quietly_on "$1" nlsend -k -a fence-get group=u32:1) =~ \ $2=([0-9]+) ]] &&
		echo "${BASH_REMATCH[1]}"
}
kernel_has() { [ "$(kernel "$1" "$2")" = "$3" ]; }
alive() { [[ $(quietly_on 1 paxosctl kv lease list -s) =~ (^|[^0-9])$1([^0-9]|$) ]]; }
# renews I: host I has just renewed its lease.
renews() { [ "$(kernel "$1" age)" -lt $((TTL / 8)) ]; }
# warns I PATTERN: so does status --check.
warns() { refused 1 "$2" quietly_on "$1" paxosctl status --check; }
is_fine() { quietly_on "$1" paxosctl status --check >&2; }

# watchdog [PARAMETER...]: softdog, which only one host can have.
watchdog() {
	need_module softdog
	modprobe -r softdog
	modprobe softdog "$@"
	[ -e /dev/watchdog ] || mknod /dev/watchdog c 10 130
}

# program STATUS: from now on $work/program is a FenceCommand that ends so. It adds
# what it is told to $work/calls.
program() {
	printf '%s\n' '#!/bin/bash' "cat >>$work/calls" 'echo it is done' "exit $1" \
		>"$work/next"
	chmod 700 "$work/next"
	mv "$work/next" "$work/program"
	touch "$work/calls"
}
calls() { awk '/^action=off$/ { n++ } END { print n + 0 }' "$work/calls"; }
was_called() { [ "$(calls)" -ge "$1" ]; }

# plug up|down I...: the cables of these hosts, on all networks.
plug() {
	local i
	echo "+ plug $*" >&2
	for i in "${@:2}"; do
		echo "link set port$i $1"
		[ ! -e "$work/two-links" ] || echo "link set second$i $1"
	done | ip -n paxos-net -batch -
}
# blip SECONDS I...
blip() {
	plug down "${@:2}"
	sleep "$1"
	plug up "${@:2}"
}

# dead ID LEASE_MS SETTINGS: a host that was armed and died; $lease is its lease.
dead() {
	local value="id=$1 life=$1$1 lease=9000 $3 name=dead-$1"
	lease=$(field lease "$(quietly_on 1 paxosctl -j kv lease grant "$2ms")")
	quietly_on 1 paxosctl kv put --reserved --lease "$lease" "dlm/host/$1" "$value" >&2
	quietly_on 1 paxosctl kv put --reserved "dlm/fence/$lease" "$value" >&2
}

# power_off I: stands in for a host that is off. Its kernel forgets the lease
# instead of ending the machine.
power_off() {
	signal KILL "$1"
	until_true has_ended "$1"
	[ "$(quietly_on "$1" nlsend -k fence-arm group=u32:1 armed=u8:0)" = ok ]
	[ "$(quietly_on "$1" nlsend -k fence-keep group=u32:1)" = ok ]
}
