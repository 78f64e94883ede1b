# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# etcd's own end-to-end tests. e2e-tests says which run where, and why the others do not.

: "${work:?}"
here=selftests/agent/gateway/etcd
# shellcheck source=trixie.bash
. $here/trixie.bash
JOBS=6 # they mostly sleep

mkdir -p "$work/e2e/bin"
ln -s "$source/tests/fixtures" "$work/e2e"
ln -s "$trixie"/usr/bin/etcd{ctl,utl} "$work/e2e/bin"
ln -s "$($here/build)" "$work/e2e/bin/e2e"
if [ -n "${real-}" ]; then
	ln -s "$trixie/usr/bin/etcd" "$work/e2e/bin"
else
	ln -s "$PWD/$here/etcd" "$work/e2e/bin"
fi

# Give each test the first line of e2e-tests that matches its name.
declare -A how=() detail=()
tests=() unused=() excluded=0
mapfile -t unlisted < <(sed -n 's/^func \(Test\w*\)(t \*testing.T).*/\1/p' \
	"$source"/tests/e2e/*_test.go | sort -u)
while read -r pattern kind rest; do
	left=()
	for name in "${unlisted[@]}"; do
		if [[ ! $name =~ ^Test(${pattern%%/*})$ ]]; then
			left+=("$name")
		elif [ "$kind" = exclude ]; then
			excluded=$((excluded + 1))
		elif [[ ${real:+real}${PAXOS_NATIVE:+native}:$kind != @(:native|native:guest) &&
			$name =~ ${PAXOS_E2E-} ]]; then
			tests+=("$name${pattern#"${pattern%%/*}"}")
			how[$name]=$kind detail[$name]=$rest
		fi
	done
	[ ${#left[@]} -lt ${#unlisted[@]} ] || unused+=("$pattern")
	unlisted=("${left[@]}")
done < <(grep '^[^#]' $here/e2e-tests)
say "e2e: ${#tests[@]} tests run here, $excluded are excluded"

every_test_of_etcd_runs_or_has_a_reason_not_to() {
	[ ${#unlisted[@]} -eq 0 ] || wrong "not in e2e-tests: ${unlisted[*]}"
	[ ${#unused[@]} -eq 0 ] || wrong "these match no test: ${unused[*]}"
}
check every_test_of_etcd_runs_or_has_a_reason_not_to

if [ -z "${real-}${PAXOS_NATIVE-}" ]; then
	for test in "${tests[@]}"; do
		if [ "${how[${test%%/*}]}" != new ]; then
			$here/e2e-test "$work/e2e" "$test"
			continue
		fi
		PAXOS_NEW=1 $here/e2e-test "$work/e2e" "$test"
		delete_new_groups >&2
	done
elif unshare -rn true; then
	printf '%s\n' "${tests[@]}" | xargs -d '\n' -n 1 -P $JOBS unshare -rn $here/e2e-test "$work/e2e"
else
	printf '%s\n' "${tests[@]}" | xargs -d '\n' -n 1 $here/e2e-test "$work/e2e"
fi

# Go also reports a pass if no subtest matched, or if they were skipped.
passed() {
	grep -av 'logger.go:' "$work/e2e/$1" || true
	grep -aq "^--- PASS: $1 " "$work/e2e/$1"
	! grep -aq -e '--- SKIP' -e 'no tests to run' "$work/e2e/$1"
}

# It reports one error, which matches the regular expression in e2e-tests.
failed_as_expected() {
	grep -av 'logger.go:' "$work/e2e/$1" || true
	grep -aq "^--- FAIL: $1 " "$work/e2e/$1" || wrong 'it was expected to fail'
	grep -aE '^ +\w+_test\.go:[0-9]+: ' "$work/e2e/$1" | grep -av ' ctl_v3_test.go:' >"$work/errors"
	[ "$(wc -l <"$work/errors")" -eq 1 ]
	LC_ALL=C grep -aPzq "(?s)${detail[$1]%% # *}" "$work/e2e/$1"
	xfail "${detail[$1]#* # XFAIL }"
}

for name in "${tests[@]%%/*}"; do
	if [[ ${detail[$name]} == *'# XFAIL '* && -z ${real-} ]]; then
		eval "$name() { failed_as_expected $name; }"
	else
		eval "$name() { passed $name; }"
	fi
done
check "${tests[@]%%/*}"
