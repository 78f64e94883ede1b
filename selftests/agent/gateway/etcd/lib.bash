# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# What the tests of this directory share. Each is a function, run in a shell of its own
# with `set -e`; its name is what it shows.

. selftests/lib/selftest.bash

POLL=100
PATIENCE=60	# seconds that a condition may take; only failures take so long
export ETCDCTL_API=3
: "${work:?}" "${xfailed=0}"

say() { echo "# $*" >&2; }
wrong() { say "$*"; return 1; }
# xfail REASON: the test has seen its known failure, and no other.
xfail() { echo "$*" >"$work/xfail"; }

# ctl ARGUMENT...: etcdctl, with the endpoints in $at or with all three.
all=localhost:20000,localhost:20005,localhost:20010
ctl() {
	say "etcdctl $*"
	timeout 30 etcdctl --endpoints "${at:-$all}" --dial-timeout 20s --command-timeout 20s "$@"
}

# guest COMMAND: a line for a shell on host 1.
guest() {
	local fd line status=''
	exec {fd}<>/dev/tcp/127.0.0.1/20099
	printf '%s\n' "cd /paxos; PATH=\$PWD/build:\$PATH" \
		"($1) </dev/null 2>&1; echo \"status \$?\"; exit" >&"$fd"
	while IFS= read -r line <&"$fd"; do
		[ -z "$status" ] || echo "$status"
		status=$line
	done
	exec {fd}>&-
	[ "$status" = 'status 0' ]
}

# on_host_1 COMMAND: the same, but also on the fake kernel. It may use $PAXOS_RUN.
on_host_1() {
	if [ -z "${PAXOS_NATIVE-}" ]; then
		guest "$1"
	else
		PATH=$PWD/build:$PATH LD_PRELOAD=$PWD/build/fake/preload.so \
			PAXOS_FAKE=$PAXOS_RUN/1 bash -c "$1" </dev/null 2>&1
	fi
}

# page PATH: of host 1's gateway; the body, and the status code after it.
page() { curl -s -m 30 -w ' %{http_code}' "http://localhost:20000$1"; }
metric() { page /metrics | awk -v name="$1" '$1 == name { print $2 }'; }
metric_is() { [ "$(metric "$1")" = "$2" ] || wrong "$1 is $(metric "$1"), not $2"; }

# What grpc.health.v1.Health/Check says there.
grpc_health() {
	case $(printf '\0\0\0\0\0' | curl -s -m 30 --http2-prior-knowledge --data-binary @- \
		-H 'Content-Type: application/grpc' \
		http://localhost:20000/grpc.health.v1.Health/Check | od -An -tx1) in
	*'02 08 01') echo SERVING ;;
	*'02 08 02') echo NOT_SERVING ;;
	esac
}

# serve HOST PREFIX [new]: start paxos-etcd there, with an empty store. For "new", see member.
serve() {
	local fd line
	if [ -n "${PAXOS_NATIVE-}" ]; then
		# It outlives this test, whose shell must not wait for it.
		exec {fd}< <("$PAXOS_NATIVE" "$1" "$2" </dev/null 2>&1 &)
	else
		exec {fd}<>/dev/tcp/127.0.0.1/20099
		echo "cd /paxos && . selftests/agent/gateway/etcd/member $*" >&"$fd"
	fi
	while IFS= read -r line <&"$fd"; do
		[ "$line" != published ] || return 0
		say "$line"
	done
	wrong "paxos-etcd on host $1 ended"
}

# Their heartbeats would slow down all later tests.
delete_new_groups() {
	# shellcheck disable=SC2016 # for the guest's shell
	guest 'for group in /run/paxos-cluster/group-*/1.conf; do
		group=${group%/*}; rm "$group/1.conf"
		for i in 1 2 3; do
			nsenter --net=/run/netns/paxos-$i paxosctl group del "${group##*-}"
		done; done'
}

fault() {
	local code=$? i
	say "status $code: $BASH_COMMAND"
	for ((i = 1; i < ${#FUNCNAME[@]} - 2; i++)); do
		say "  ${BASH_SOURCE[i]##*/}:${BASH_LINENO[i - 1]} ${FUNCNAME[i]}"
	done
}

end_test() {
	local -a pids
	mapfile -t pids < <(jobs -p)
	[ ${#pids[@]} -eq 0 ] || kill -9 "${pids[@]}" 2>"$work/kill" || true
	wait
}

# check FUNCTION...: each a test.
check() {
	local name code
	for name; do
		rm -f "$work/xfail"
		(
			set -eE -o pipefail
			trap fault ERR
			trap end_test EXIT
			"$name"
		) >"$work/said" 2>&1 </dev/null
		code=$?
		if [ $code -eq 0 ] && [ -e "$work/xfail" ]; then
			tap_pass "${name//_/ } # XFAIL $(<"$work/xfail")"
			xfailed=$((xfailed + 1))
			continue
		elif [ $code -eq 0 ]; then
			tap_pass "${name//_/ }"
			continue
		fi
		tail -n 60 "$work/said" | cut -c1-400 | sed 's/^\([^#]\)/# \1/'
		tap_fail "${name//_/ }"
		reasons+=("${name//_/ }")
	done
}
