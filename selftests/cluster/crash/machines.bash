# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# What tests with three virtual machines share on this machine: their wires, their
# output, and stages. The script that sources it sets name (for its messages) and
# kernel, and ends with `total`.

top=$(cd "${BASH_SOURCE[0]%/*}/../../.." && pwd -P)
PATIENCE=180	# seconds without a decision, of machines on a busy host

work=$(mktemp -d "${TMPDIR:-/tmp}/paxos-${name:?}.XXXXXX")
# By host: its scripts/vm, what serves its disk (if anything does), and how often
# it was switched on.
declare -A machine=() disk=() life=([1]=0 [2]=0 [3]=0) orders=([1]=0 [2]=0 [3]=0)
failures=0 number=0
more=()		# options of scripts/vm for all of them
# Of the group.
key=$(head -c 16 /dev/urandom | base64)
cluster=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')

say() { echo "# $*"; }

end() {
	local i
	trap - EXIT INT TERM HUP
	for i in "${machine[@]}" "${disk[@]}"; do
		kill "$i" || true
	done 2>"$work/kill"
	wait
	rm -rf "$work"
}
trap end EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP

# boot I DISK COMMAND...: host I, with a wire to each of the others in their order.
# What it says goes to out-I-LIFE and err-I-LIFE.
boot() {
	local i=$1 on=$2 peer log
	local -a wires=()
	shift 2
	life[$i]=$((life[$i] + 1))
	for peer in 1 2 3; do
		[ "$peer" -eq "$i" ] ||
			wires+=(--wire "$work/wire-$i-$peer:$work/wire-$peer-$i")
	done
	log=$i-${life[$i]}
	rm -f "$work/pid-$i"
	"$top/scripts/vm" --as-built --kernel "${kernel?}" --cpus 1 --mem 1024 \
		--system "$work/system" --disk "$on" "${wires[@]}" \
		"${more[@]}" --pid "$work/pid-$i" \
		--timeout 3600 -- env "KEY=$key" "CLUSTER=$cluster" "$@" \
		>"$work/out-$log" 2>"$work/err-$log" </dev/null &
	machine[$i]=$!
}

runs() { [ -n "${machine[$1]-}" ] && [ -s "$work/pid-$1" ]; }

# Both at once, as far as that goes: the machine, then its disk, all without a
# word.
power_off() {
	local i
	local -a pids=()
	for i; do
		pids+=("$(<"$work/pid-$i")")
	done
	for i; do
		pids+=(${disk[$i]:+"${disk[$i]}"})
	done
	kill -KILL "${pids[@]}"
	for i; do
		[ -z "${disk[$i]-}" ] || wait "${disk[$i]}" || true
	done 2>"$work/kill"	# where bash tells who was killed
	for i; do
		has_died "$i"
	done
}

# It ended before its command did, and its kernel had nothing to complain about.
has_died() {
	local status=0
	wait "${machine[$1]}" || status=$?
	unset "machine[$1]" "disk[$1]"
	[ $status -eq 71 ] || forgives "$1" $status ||
		wrong "host $1 ended with status $status" "$1"
}
# A test may expect host I to end with another STATUS.
forgives() { false; }

# --- Orders -----------------------------------------------------------------
# Hosts whose disk is a file, $work/disk-I, read them from the last MiB of it, which is
# no part of the file system: see `obey` in guest.bash.

MIB=512		# of such a disk
MAILBOX=$(((MIB - 1) * 256))

# format I [mke2fs's OPTION...]: its disk.
format() {
	truncate -s "${MIB}M" "$work/disk-$1"
	mke2fs -q -t ext4 -m 0 -J size=8 "${@:2}" "$work/disk-$1" "$((MIB - 1))M"
}

out_of() { echo "$work/out-$1-${life[$1]}"; }

# order I COMMAND...: host I is to do it: words without quotes.
order() {
	local i=$1
	shift
	orders[$i]=$((orders[$i] + 1))
	printf '%-4095s\n' "${orders[$i]} $*" |
		dd of="$work/disk-$i" bs=4096 seek="$MAILBOX" conv=notrunc status=none
}
has_done() { grep -qsx "did ${orders[$1]}" "$(out_of "$1")"; }
# ordered I COMMAND...: and it has done so.
ordered() {
	order "$@"
	until_true has_done "$1"
}

# last_of I WORD: the rest of the last line of host I that begins with WORD.
last_of() { sed -n "s/^$2 //p" "$(out_of "$1")" | tail -n 1; }

# --- Verdicts ---------------------------------------------------------------

# Who ended without being told to?
look_after() {
	local i
	for i in "${!machine[@]}"; do
		kill -0 "${machine[$i]}" 2>"$work/kill" || {
			[ -z "${disk[$i]-}" ] || kill "${disk[$i]}"
			unset "machine[$i]" "disk[$i]"
			wrong "host $i ended by itself" "$i"
		}
	done
}

# wrong WHAT [I]: what host I said last goes with it.
wrong() {
	local file
	say "$1"
	for file in ${2+"$work/err-$2-${life[$2]}"}; do
		tail -n 60 "$file" | sed 's/^/#   /'
	done
	failures=$((failures + 1))
}

# A line that was not completed says nothing.
lines_of() {
	local file
	for file; do
		if [ -n "$(tail -c 1 "$file")" ]; then
			sed '$d' "$file"
		else
			cat "$file"
		fi
	done
}

acknowledged() { cat "$work"/out-* | grep -c '^chosen ' || true; }

# A command. Whenever its output changes, until_true's patience starts over.
progress=(true)

# until_true COMMAND...: poll it, and the machines.
until_true() {
	local end=$((SECONDS + PATIENCE)) reached='' before
	until "$@"; do
		look_after
		before=$reached reached=$("${progress[@]}")
		[ "$reached" = "$before" ] || end=$((SECONDS + PATIENCE))
		if [ $SECONDS -ge $end ] || [ $failures -gt 0 ]; then
			wrong "not within $PATIENCE s: $*"
			for i in 1 2 3; do
				say "host $i, life ${life[$i]}:"
				tail -n 8 "$work/err-$i-${life[$i]}" |
					sed 's/^/#   /'
			done
			return 1
		fi
		sleep 0.2
	done
}

# stage FUNCTION: its name is what it shows; after a failure nothing is tried.
stage() {
	number=$((number + 1))
	[ $failures -eq 0 ] || return 0
	"$1" || failures=$((failures + 1))
	if [ $failures -eq 0 ]; then
		echo "ok $number ${1//_/ }"
	else
		echo "not ok $number ${1//_/ }"
	fi
}

# A stage: each host obeys `finish`, and its kernel had nothing to complain about.
all_end_well() {
	local i status
	for i in 1 2 3; do
		order "$i" finish
	done
	for i in 1 2 3; do
		status=0
		wait "${machine[$i]}" || status=$?
		unset "machine[$i]"
		[ $status -eq 0 ] || wrong "host $i ended with status $status" "$i"
	done
}

# total HOW...: the last line, and the exit status. HOW runs it again.
total() {
	if [ $failures -eq 0 ]; then
		echo "$number passed, 0 failed"
	else
		echo "# again: $*"
		echo "0 passed, 1 failed"
		exit 1
	fi
}
