# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Waiting and TAP, for the tests in bash.

# --- Waiting ----------------------------------------------------------------

# Milliseconds between two attempts. The pause doubles while it is below POLL_MAX.
POLL=200 POLL_MAX=0

# nap MS: sleep. With the fifo $work/silence, this starts no process.
nap() {
	local seconds
	[ "$1" -ne 0 ] || return 0	# read -t 0 only polls
	printf -v seconds %d.%03d $(($1 / 1000)) $(($1 % 1000))
	if [ -p "${work-}/silence" ]; then
		read -rt "$seconds" <>"$work/silence" || [ $? -gt 128 ]
	else
		sleep "$seconds"
	fi
}

# retry SECONDS COMMAND...: run it until it succeeds, at least once.
retry() {
	local retry_end=$((SECONDS + $1)) retry_pause=$POLL
	until "${@:2}"; do
		if [ $SECONDS -ge $retry_end ]; then
			echo "# not within $1 s: ${*:2}" >&2
			return 1
		fi
		nap "$retry_pause"
		[ "$retry_pause" -ge "$POLL_MAX" ] || retry_pause=$((retry_pause * 2))
	done
}

hushed() { "$@" 2>"${work:?}/poll"; }

# until_true COMMAND...: retry it for PATIENCE seconds. Only a failure shows its errors, and
# only those of the last attempt.
until_true() {
	echo "+ until_true $*" >&2
	retry "${PATIENCE:?}" hushed "$@" && return 0
	cat "$work/poll" >&2
	return 1
}

# --- TAP --------------------------------------------------------------------

tap_count=0 tap_failed=0 tap_planned=''

tap_plan() { tap_planned=$1 && echo "1..$1"; }

# tap_pass NAME, tap_fail NAME. Explain a failure before its verdict, where the runner looks.
tap_pass() { tap_count=$((tap_count + 1)) && echo "ok $tap_count $*"; }
tap_fail() {
	tap_count=$((tap_count + 1)) tap_failed=$((tap_failed + 1))
	echo "not ok $tap_count $*"
}

# tap_comment [FILE...]
tap_comment() { sed 's/^/# /' "$@"; }

# tap_check NAME COMMAND...: COMMAND is a condition, so it runs without `set -e`.
tap_check() {
	if "${@:2}"; then
		tap_pass "$1"
	else
		tap_fail "$1"
	fi
}

# Print the plan unless that was done. Succeeds if tests ran, and none has failed.
tap_end() {
	[ -n "$tap_planned" ] || tap_plan "$tap_count"
	[ "$tap_count" -gt 0 ] && [ "$tap_failed" -eq 0 ]
}

# tap_run FUNCTION...: all tests of a script, each with `set -e`. Uses ./log.
tap_run() {
	local name status
	tap_plan $#
	for name; do
		# Not in a condition, which would disable `set -e`.
		(set -ex; "$name") >log 2>&1
		status=$?
		if [ $status -eq 0 ]; then
			tap_pass "${name//_/ }"
		else
			tap_comment log
			tap_fail "${name//_/ }"
		fi
	done
	tap_end
}
