# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# etcd's own end-to-end tests, except those about TLS or users.

: "${work:?}"

# These count the revisions of a store that nobody has used.
NEW='TestCtlV3Compact|TestCtlV3CompactPhysical|TestCtlV3GetRev|TestV3CurlTxn'
program=$(selftests/agent/gateway/etcd/build)
source=/usr/share/gocode/src/go.etcd.io/etcd
mapfile -t names <selftests/agent/gateway/etcd/e2e-tests

# run PATTERN [VARIABLE=VALUE]: these tests. What they say goes to the log.
run() {
	env "${@:2}" TMPDIR="$work" "$program" -bin-dir "$work/bin" \
		-cert-dir "$source/integration/fixtures" -test.v -test.run "^($1)\$" \
		>>"$work/e2e" 2>&1 </dev/null || true
}

mkdir "$work/bin"
ln -s "${real:-$PWD/selftests/agent/gateway/etcd/etcd}" "$work/bin/etcd"
ln -s "$(type -P etcdctl)" "$work/bin/etcdctl"
run "$(printf '%s\n' "${names[@]}" | grep -vxE "$NEW" | paste -sd '|')"
run "$NEW" PAXOS_NEW=1
# The heartbeats of their groups would slow down all later tests.
# shellcheck disable=SC2016 # for the guest's shell
[ -n "${real-}${PAXOS_NATIVE-}" ] || guest 'for group in /run/paxos-cluster/group-*; do for i in 1 2 3; do
	nsenter --net=/run/netns/paxos-$i paxosctl group del "${group##*-}"; done; done' >&2

# said NAME: what that test wrote.
said() { LC_ALL=C sed -n "/^=== RUN  *$1\$/,/^--- /p" "$work/e2e"; }
# passed NAME: or show what it said.
passed() {
	! grep -aq "^--- PASS: $1 " "$work/e2e" || return 0
	said "$1"
	return 1
}
for name in "${names[@]}"; do
	eval "$name() { passed $name; }"
done
# Only its last format, protobuf, may fail, and the answer must have the key and the value.
[ -n "${real-}" ] || TestCtlV3GetFormat() {
	local line file=ctl_v3_kv_test.go
	said TestCtlV3GetFormat | tee "$work/format"
	grep -aq '^--- FAIL: ' "$work/format" || wrong 'it was expected to fail'
	line=$(sed -n '/^func getFormatTest/,/^}/{/Errorf/=}' "$source/tests/e2e/$file")
	[ "$(grep -ac '\.go:[0-9]*: ' "$work/format")" -eq 1 ]
	LC_ALL=C grep -aPzq "(?s) $file:$line: #3: .*abc.*123" "$work/format"
	xfail 'expects the cluster and member ids that etcd derives from its flags'
}
check "${names[@]}"
