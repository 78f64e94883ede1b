# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2154	# lib.sh's
#
# The gateways of host 1, and their clients. For scripts that have sourced
# selftests/net/lib.sh.

GATEWAYS=(etcd zookeeper consul)

# With their configurations in $PAXOS_RUN. They end with the test.
start_gateways() {
	local name
	for name in "${GATEWAYS[@]}"; do
		: >"$PAXOS_RUN/$name.log"
		spawn 1 "paxos-$name" "$PAXOS_RUN/$name.conf" 2>>"$PAXOS_RUN/$name.log"
	done
	for name in "${GATEWAYS[@]}"; do
		until_true grep -q serving "$PAXOS_RUN/$name.log"
	done
}

# replay GATEWAY: the transcript on standard input; see clients/transcript.h.
replay() {
	case $1 in
	etcd) on 1 http_transcript 2379 ;;
	zookeeper) on 1 zookeeper_transcript ;;
	consul) on 1 http_transcript 8500 ;;
	esac
}

# gateways_repeat DIRECTORY STEP...: each gives the answers that are in these transcripts.
# It needs archives.bash.
gateways_repeat() {
	local -x LAST_REVISION
	local step name failed=0
	LAST_REVISION=$(<"$released/$1/revision")
	start_gateways
	for step in "${@:2}"; do
		for name in "${GATEWAYS[@]}"; do
			diff <(expected_of "$1/$name.$step") <(replay_file "$name" "$1/$name.$step") >&2 ||
				failed=1
		done
	done
	return "$failed"
}
# With $compacted, as after a restore, etcd's clients cannot read an earlier revision, and
# Consul's see everything as modified.
expected_of() {
	local error='"etcdserver: mvcc: required revision has been compacted"'
	local -a edits=(-e '')
	[ -z "${compacted-}" ] ||
		edits=(-e "/^> .*\"revision\": /{n;s/.*/status 400\n{\"code\": 11, \"error\": $error, \"message\": $error}/}"
			-e 's/"ModifyIndex": [1-9][0-9]*/"ModifyIndex": "new"/g')
	sed "${edits[@]}" "$released/$1"
}
replay_file() { replay "$1" <"$released/$2"; }
