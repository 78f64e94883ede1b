#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The helpers of ../net/lib.sh and ../lib, without a kernel: none of them turns a failure into
# a pass, or a race into a failure.
# shellcheck disable=SC2317	# called by name

# shellcheck source-path=SCRIPTDIR source=../net/lib.sh
. "${BASH_SOURCE[0]%/*}/../net/lib.sh"
trap 'rm -rf "$work"' EXIT
PAXOS_RUN=$work/run
mend() { :; }

# verdict FUNCTION: the last line that run_one prints for it.
verdict() {
	local failed=0 skipped=0
	run_one "$1" 1 >"$work/verdict"
	tail -n 1 "$work/verdict"
}
exits_with_4() { (exit 4); }
skips() { skip 'no disk'; }

only_skip_skips() {
	local work=$work/inner
	mkdir "$work"
	set +eE
	trap - ERR
	verdict exits_with_4 >"$work/first"
	verdict skips >"$work/second"
	grep -x 'not ok 1 exits with 4' "$work/first" &&
		grep -x 'ok 1 skips # SKIP no disk' "$work/second"
}

predicates_follow_the_status() {
	quietly_on() { echo '{"leader":2,"wait":"none","commit":7}'; }
	is 1 wait none
	is_not 1 wait disk
	not is_not 1 wait none
	not is_not 1 missing none
	knows_leader 1
	[ "$leader" = 2 ]
	grows_from 1 6
	not grows_from 1 7
}

no_predicate_holds_if_paxosctl_fails() {
	quietly_on() { return 1; }
	not is 1 wait ''
	not is_not 1 wait none
	not knows_leader 1
	not grows_from 1 0
	not is_even 1
	not is_idle 1
}

a_missing_command_is_no_refusal() {
	not false
	if not true || not no-such-command; then
		return 1
	fi
}

dies_of() { bash -c 'ulimit -c 0; echo no; kill -"$0" $$' "$1"; }

a_crash_is_no_refusal() {
	local signal
	not dies_of KILL
	refused '[1-9]*' no dies_of TERM
	for signal in ILL TRAP ABRT BUS FPE SEGV SYS; do
		if not dies_of $signal || refused '[1-9]*' no dies_of $signal; then
			return 1
		fi
	done
}

# An agent exits by itself when its group is deleted.
an_agent_may_exit_just_before_it_is_killed() {
	local -x PAXOS_RUN=$work/exits
	local agent
	mkdir "$PAXOS_RUN"
	echo hosts=1 >"$PAXOS_RUN/hosts"
	ln -s "$BASH" "$work/paxosd"
	mkfifo "$work"/running{,.never}
	# shellcheck disable=SC2016	# for the inner shell
	"$work/paxosd" -c 'echo >"$0"; read -r <>"$0.never"' "$work/running" &
	agent=$!
	read -r <"$work/running"
	echo $agent >"$PAXOS_RUN/1.pid"
	cat >"$work/late" <<-'END'
		kill() {
			builtin kill -KILL "$2"
			while [ -e "/proc/$2" ]; do sleep 0.01; done
			builtin kill "$@"
		}
	END
	BASH_ENV=$work/late cluster kill --agent 1
	[ ! -e /proc/$agent ]
}

# ends_with PROGRAM: the end of a file whose tests have passed, with PROGRAM as scripts/cluster.
ends_with() {
	local cluster=$1 work=$work/ending
	local PAXOS_RUN=$work
	let_go_of_users() { :; }
	mkdir "$work"
	: >"$PAXOS_RUN/hosts"
	(end_file)
}

a_cluster_that_stays_fails_its_own_file() {
	ends_with true
	not ends_with false
}

is_attempt() {
	echo "attempt $((++attempts))" >&2
	[ "$attempts" -eq "$1" ]
}

waiting_ends_with_success_or_with_the_patience() {
	local attempts=0
	until_true is_attempt 3
	[ $attempts -eq 3 ]
	PATIENCE=0 not until_true is_attempt 5 2>"$work/said"
	grep -x 'attempt 4' "$work/said"
}

tap_end_needs_a_verdict_and_no_failure() {
	not tap_end
	tap_check first true
	tap_end
	tap_check second false >"$work/said"
	grep -x 'not ok 2 second' "$work/said"
	not tap_end
}

failed=0 number=0
for name in only_skip_skips predicates_follow_the_status \
	no_predicate_holds_if_paxosctl_fails a_missing_command_is_no_refusal \
	a_crash_is_no_refusal an_agent_may_exit_just_before_it_is_killed \
	a_cluster_that_stays_fails_its_own_file waiting_ends_with_success_or_with_the_patience \
	tap_end_needs_a_verdict_and_no_failure; do
	run_one $name $((++number))
done
[ $failed -eq 0 ]
