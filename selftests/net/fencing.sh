#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The fence of paxos-dlm (agent/dlm/fence) on hosts that share a kernel. If an armed
# one lost its lease, all would restart, so those that die here are made up: keys
# with a lease that nobody keeps. selftests/fence/run has real ones.
#
# Native: its times are those of leases.
# Patient: an armed host that is starved restarts the machine.

. "${BASH_SOURCE[0]%/*}/lib.sh"

TTL=20000	# ms

# fence I LIFE [SETTING...]: the fence of host I, which is asked through ask.
fence() {
	local i=$1
	rm -f "$work/to-$i" "$work/from-$i"
	mkfifo "$work/to-$i"
	quietly_on "$i" fencing 1 "$i" "$2" "$TTL" "${@:3}" \
		<"$work/to-$i" >"$work/from-$i" 2>>"$work/said-$i" &
	pid[i]=$!
	eval "exec $((i + 10))>$work/to-$i"
	until_true [ -s "$work/from-$i" ]
	grep -qx ready "$work/from-$i" || wrong "$(<"$work/from-$i")"
}
pid=()
# ask I COMMAND...: its answer
ask() {
	local before line
	before=$(wc -l <"$work/from-$1")
	echo "${*:2}" >&$(($1 + 10))
	until [ "$(wc -l <"$work/from-$1")" -gt "$before" ]; do sleep 0.02; done
	line=$(tail -n 1 "$work/from-$1")
	echo "$* -> $line" >&2
	echo "$line"
}
# shellcheck disable=SC2053	# a pattern
answers() { [[ $(ask "${@:2}") == $1 ]]; }
# void I ID LIFE: so says the fence of host I
void() { answers ok "$1" 'done' "${@:2}"; }
# triggered: softdog would have restarted the machine
triggered() { dmesg | grep -i 'softdog: .*triggered' >&2; }
end() { answers ended "$1" end && wait "${pid[$1]}"; }
shown() { quietly_on 1 paxosctl -j fence; }
shows() { shown | grep -qE "$1"; }
kernel_says() { quietly_on "$1" paxosctl -j fence | grep -qE "$2"; }

# dead ID LEASE_MS SETTINGS: a host that was armed and died; $lease is its lease.
dead() {
	local value="id=$1 life=00000000000000$1$1 lease=9000 $3 name=dead-$1"
	lease=$(field lease "$(quietly_on 1 paxosctl -j kv lease grant "$2ms")")
	quietly_on 1 paxosctl kv put --reserved --lease "$lease" "dlm/host/$1" "$value" >&2
	quietly_on 1 paxosctl kv put --reserved "dlm/fence/$lease" "$value" >&2
}
alive() { quietly_on 1 paxosctl kv lease list | grep -qw "$1"; }

# program STATUS: a FenceCommand that ends so; it keeps what it was told.
program() {
	printf '%s\n' '#!/bin/bash' "cat >$work/options" 'echo it is done' \
		"exit $1" >"$work/program"
	chmod 700 "$work/program"
}

it_is_there() {
	need_module paxos_kv
	cluster up 3
	lead 1
}

# refuses WORDS SETTING...: host 1 does not start.
refuses() {
	refused 1 "$1" quietly_on 1 fencing 1 1 a1 "${@:2}" </dev/null
	# it says so where its answers go
}

what_is_unsafe_is_refused() {
	modprobe -r softdog || true
	refuses 'modprobe softdog.*FenceCommand' "$TTL"
	refuses 'too short.*set 4s at least' 1000
	refuses 'no watchdog /dev/none' "$TTL" watchdog=/dev/none command=/bin/true
	refuses 'no persistent reservations' "$TTL" disk=/dev/loop0
	kernel_says 1 '"lease":null'
}

# Its kernel keeps what it began.
a_daemon_that_is_killed_changes_nothing() {
	local first
	fence 1 a1 command=/bin/true
	first=$(ask 1 lease)
	answers ok 1 arm
	shows '"armed":true'
	refused 1 unmount on 1 paxosctl group del 1
	kill -9 "${pid[1]}"
	not wait "${pid[1]}"
	sleep "$((TTL * 5 / 4000))"
	shows '"armed":true'
	fence 1 a1 command=/bin/true
	answers "$first" 1 lease
	# now it may go, and all that it had
	answers ok 1 disarm
	shows '"armed":false'
	end 1
	shows '"lease":null'
	not alive "$first"
}

# softdog only says that it would restart the machine.
the_watchdog_is_fed_while_the_daemon_stands_still() {
	need_module softdog
	modprobe -r softdog
	modprobe softdog soft_noboot=1
	[ -e /dev/watchdog ] || mknod /dev/watchdog c 10 130
	fence 1 a1
	kernel_says 1 '"watchdog_ms":18000'
	answers ok 1 arm
	kill -STOP "${pid[1]}"
	sleep 25
	kill -CONT "${pid[1]}"
	not triggered
	answers ok 1 disarm
	end 1
	# stopped, not only left alone
	sleep 20
	not triggered
	modprobe -r softdog
}

with_a_watchdog_time_is_enough() {
	fence 1 a1 command=/bin/false
	dead 3 3000 'watchdog=8000 program=0 disks=0'
	shows '"host":3,[^}]*"state":"armed"'
	until_true void 1 3 33
	not alive "$lease"
	end 1
}

a_program_ends_the_lease_at_once() {
	local began
	program 0
	cluster kill 3
	fence 1 a1 "command=$work/program" 'option=ip=bmc-{id}'
	until_true suspected 3
	dead 3 600000 'watchdog=0 program=0 disks=0'
	began=$SECONDS
	until_true not alive "$lease"
	[ $((SECONDS - began)) -lt "$(term 10 60)" ]
	void 1 3 33
	diff - "$work/options" >&2 <<-'END'
		action=off
		nodename=dead-3
		plug=dead-3
		ip=bmc-3
	END
	grep 'FenceCommand: it is done' "$work/said-1" >&2
	end 1
	cluster start 3
}
suspected() {
	quietly_on 1 paxosctl -j detector |
		grep -q "\"member\":$1,\"heard\":[a-z]*,\"suspected\":true"
}

without_any_proof_a_person_must_say_so() {
	program 1
	fence 1 a1 "command=$work/program"
	dead 3 1000 'watchdog=0 program=0 disks=0'
	until_true not alive "$lease"
	until_true answers '*FenceCommand*' 1 'done' 3 33
	refused 1 'need not' on 1 paxosctl fence --off 2
	sleep 3
	not void 1 3 33
	shows '"host":3,[^}]*"state":"to be fenced"'
	on 1 paxosctl fence --off 3
	void 1 3 33
	end 1
}

# Its own former life is over, and so is that of a host that is back.
who_returns_needs_no_fencing() {
	dead 1 600000 'watchdog=0 program=0 disks=0'
	refused 1 'called dead-1' quietly_on 1 fencing 1 1 a1 "$TTL" command=/bin/false </dev/null
	quietly_on 1 paxosctl kv lease revoke --reserved "$lease" >&2
	fence 1 a1 command=/bin/false
	until_true void 1 1 11
	end 1
}

run_tests it_is_there what_is_unsafe_is_refused \
	a_daemon_that_is_killed_changes_nothing \
	the_watchdog_is_fed_while_the_daemon_stands_still \
	with_a_watchdog_time_is_enough a_program_ends_the_lease_at_once \
	without_any_proof_a_person_must_say_so who_returns_needs_no_fencing
