# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash

# run_tests FUNCTION...: each is a test, run with `set -e`. Prints TAP, and uses ./log.
run_tests() {
	local name status number=0 failed=0
	echo "1..$#"
	for name; do
		number=$((number + 1))
		# Not in a condition, which would disable `set -e`.
		(set -ex; "$name") >log 2>&1
		status=$?
		if [ $status -eq 0 ]; then
			echo "ok $number ${name//_/ }"
		else
			sed 's/^/# /' log
			echo "not ok $number ${name//_/ }"
			failed=1
		fi
	done
	[ "$failed" -eq 0 ]
}
