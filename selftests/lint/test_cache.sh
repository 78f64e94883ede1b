#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# scripts/static reuses a pass only on request, and only for the same files.

set -euo pipefail
. selftests/lib/selftest.bash
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work"/{scripts,agent,uapi,kmod}
cp scripts/{static,system} "$work/scripts"
cd "$work"
export XDG_CACHE_HOME=$work/cache PAXOS_STATIC_CACHE=1

# expect NAME PATTERN
expect() {
	scripts/static cppcheck >said || true
	tap_check "$1" grep -q "$2" said
}

printf '%s\n' '#include "size.h"' 'int array[SIZE];' 'int get(void) { return array[1]; }' >agent/a.c
echo '#define SIZE 2' >uapi/size.h
expect 'the first run checks' '^ok .*)$'
expect 'the second reuses its pass' '^ok .* # cached$'
PAXOS_STATIC_CACHE='' expect 'but only on request' '^ok .*)$'
echo '#define SIZE 1' >uapi/size.h
expect 'a changed header is noticed' '^not ok '
expect 'a failure is not taken for a pass' '^not ok '
tap_end
