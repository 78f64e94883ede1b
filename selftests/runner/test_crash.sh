#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# A crash fails a test that ignores it: on the fake kernel, and in a guest.
#
# usage: selftests/runner/test_crash.sh [OPTION...]     those of scripts/vm
# shellcheck disable=SC2016	# expanded elsewhere

set -u
cd "${BASH_SOURCE[0]%/*}/../.." || exit
. selftests/lib/selftest.bash
work=$(mktemp -d "${TMPDIR:-/tmp}/paxos-crash.XXXXXX")
trap 'rm -rf "$work"' EXIT
ulimit -c 0

# expect NAME PATTERN...: each matches a line of $work/out.
expect() {
	local pattern
	for pattern in "${@:2}"; do
		grep -q "$pattern" "$work/out" && continue
		tap_comment "$work/out"
		tap_fail "$1: no '$pattern'"
		return
	done
	tap_pass "$1"
}

cat >"$work/manifest" <<END
[s]
run = LD_PRELOAD='$PWD/build/fake/preload.so' sh -c 'kill -\$0 \$\$' \$1 & wait; echo ok
tests =
	check 1 ABRT
	check 1 KILL
	check 1 SEGV
END
runner=$PWD/selftests/runner/main.py
(cd "$work" && OWN_KERNEL=6.1 V='' python3 -B "$runner" --manifest manifest) &>"$work/out"
expect 'a crash on the fake kernel fails its test' 'ABRT: sh crashed' 'SEGV: sh crashed' \
	'^3 passed, 2 failed'

subject='#!/bin/bash
. ./lib.sh
it_is_ignored() {
	cluster up 1
	kill "-$(basename "$0" .sh)" "$(agent_pid 1)"
	until_true is 1 wait agent
}
run_tests it_is_ignored'
scripts/vm --as-built --virtual 2 --no-memcg "$@" -- bash -c '
	cd selftests/net
	echo "$0" | tee KILL.sh >ABRT.sh
	chmod +x KILL.sh ABRT.sh
	./run KILL
	echo "killed: $?" >/run/said
	./run ABRT | grep "^not ok" >>/run/said
	# The reboot may lose output, but not the console. These lines must be no complaint.
	while read -r line; do echo "<4>${line/fatal/}" >/dev/kmsg; done </run/said
	reboot -f' "$subject" &>"$work/out"
echo "status $?" >>"$work/out"
expect 'an agent that crashes fails its namespace test' 'killed: 0' 'not ok .*ABRT.sh.*signal 6'
expect 'a guest reports a crash although it loses its power' 'Comm: paxosd' '^status 70'
tap_end
