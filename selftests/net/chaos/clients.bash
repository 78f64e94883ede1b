# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2154	# lib.sh's and hosts.bash's
#
# Starts and stops clients of every kind in clients/. README.md says what a kind provides.

# The kinds with a watcher share these registers. etcd's clients see them without "etcd/".
HISTORY=etcd/chaos
# shellcheck disable=SC2034	# for the kinds
REGISTERS=$HISTORY/r
RECORDING=(-s 3600 -w 200)

KINDS=() WATCHERS=()
# shellcheck disable=SC2034	# for the kinds
declare -A LEAST=()
for file in "$here"/chaos/clients/*.bash; do
	# A fourth kind would lengthen the run with reduced counts, which CI has no time for.
	[[ -z $slow || $file != */consul.bash ]] || continue
	# shellcheck source=/dev/null
	. "$file"
	file=${file##*/}
	KINDS+=("${file%.bash}")
	! declare -F "${file%.bash}_watch" >/dev/null || WATCHERS+=("${file%.bash}")
done

# Processes of the running test, by "KIND-HOST" and by kind.
declare -A recorders=() watching=()
leaving=()

# clients I...: from now on, clients run on these hosts and on no others.
clients() {
	local kind i
	for kind in "${KINDS[@]}"; do
		for i in "${HOSTS[@]}"; do
			if [[ " $* " != *" $i "* ]]; then
				dismiss "$kind-$i"
			elif [ -z "${recorders[$kind-$i]-}" ]; then
				start_recorder "$kind" "$i"
			fi
		done
	done
}

start_recorder() {
	local process
	echo "$1 $2" >>"$kept/processes"
	process=$(wc -l <"$kept/processes")
	"$1_prepare" "$2"
	"$1_record" "$2" "${RECORDING[@]}" "$HISTORY" "$process" >"$kept/client-$1-$process"
	recorders[$1-$2]="$! $kept/client-$1-$process"
}

# A recorder ends after the operation that is under way.
dismiss() {
	[ -n "${recorders[$1]-}" ] || return 0
	kill "${recorders[$1]%% *}"
	leaving+=("${recorders[$1]%% *}")
	unset "recorders[$1]"
}

stop_clients() {
	local name pid
	for name in "${!recorders[@]}"; do
		dismiss "$name"
	done
	for pid in "${leaving[@]}"; do
		wait "$pid"
	done
	leaving=()
}

every_client_has_written() {
	local recorder
	for recorder in "${recorders[@]}"; do
		grep -q '"put".*"ok"' "${recorder#* }" || return
	done
}

# follow KIND I: watch the registers for ever, and resume after the last line.
follow() {
	local file=$kept/watch-$1 last
	trap - ERR EXIT
	touch "$file"
	while :; do
		last=$(tail -n 1 "$file")
		last=${last%% *}
		"$1_watch" "$2" $((${last:-0} + 1)) >>"$file"
		wait "$!" || true
		nap 500
	done
}

# watchers I: the watcher of each kind moves to host I.
watchers() {
	local kind
	stop_watchers
	for kind in "${WATCHERS[@]}"; do
		"${kind}_prepare" "$1"
		set -m	# for a process group of its own
		follow "$kind" "$1" </dev/null >>"$kept/watcher-$kind.txt" 2>&1 &
		set +m
		watching[$kind]=$!
	done
}

# With SIGKILL: a shell can miss a signal that it traps, while it forks or begins to read.
stop_watchers() {
	local pid
	for pid in "${watching[@]}"; do
		kill -9 -- "-$pid"
		wait "$pid" || true
	done
	watching=()
}

# every_watcher_saw VALUE
every_watcher_saw() {
	local kind
	for kind in "${WATCHERS[@]}"; do
		grep -q " $1\$" "$kept/watch-$kind" || wrong "not the watcher of $kind" || return
	done
}
