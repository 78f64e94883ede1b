# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# etcd's own end-to-end tests, those that need neither TLS towards clients nor users.

: "${work:?}"

# These count the revisions of a store that nobody has used.
NEW='TestCtlV3Compact|TestCtlV3CompactPhysical|TestCtlV3GetRev|TestV3CurlTxn'
program=$(selftests/etcd/build)
fixtures=/usr/share/gocode/src/go.etcd.io/etcd/integration/fixtures
mapfile -t all <selftests/etcd/e2e-tests

# run PATTERN [VARIABLE=VALUE]: these tests. What they say goes to the log.
run() {
	env "${@:2}" TMPDIR="$work" "$program" -bin-dir "$work/bin" \
		-cert-dir "$fixtures" -test.v -test.run "^($1)\$" \
		>>"$work/e2e" 2>&1 </dev/null || true
}

mkdir "$work/bin"
ln -s "${real:-$PWD/selftests/etcd/etcd}" "$work/bin/etcd"
ln -s "$(type -P etcdctl)" "$work/bin/etcdctl"
run "$(printf '%s\n' "${all[@]}" | grep -vxE "$NEW" | paste -sd '|')"
run "$NEW" PAXOS_NEW=1

# passed NAME: or show what it said.
passed() {
	! grep -aq "^--- PASS: $1 " "$work/e2e" || return 0
	sed -n "/^=== RUN  *$1\$/,/^=== RUN/p" "$work/e2e"
	return 1
}
for name in "${all[@]}"; do
	eval "$name() { passed $name; }"
done
# The last of its four formats must show the ids of the cluster and the member that etcd
# derives from its own flags.
[ -n "${real-}" ] || TestCtlV3GetFormat() {
	sed -n '/^=== RUN  *TestCtlV3GetFormat$/,/^--- /p' "$work/e2e" >"$work/format"
	cat "$work/format"
	[ "$(grep -ac '_test.go:' "$work/format")" -eq 1 ]
	grep -aq '_test.go:[0-9]*: #3: ' "$work/format"
}
check "${all[@]}"
