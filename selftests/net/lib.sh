# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# What the tests of this directory share. A test file is
#
#	. "${BASH_SOURCE[0]%/*}/lib.sh"
#	first_thing() { on 1 paxosctl propose x; }
#	run_tests first_thing ...
#
# Each test is a function, run in a shell of its own with `set -e`: the first
# command that fails, fails it. Its name is what it shows. skip() ends it as
# skipped. What it printed is shown only where it failed, or with V=1.

set -u
umask 077	# keys
here=$(cd "${BASH_SOURCE[1]%/*}" && pwd -P)
top=$(cd "${BASH_SOURCE[0]%/*}/../.." && pwd -P)
# Under kselftest, this has what the tests need of the source tree: see Makefile.
[ ! -d "$here/tree" ] || top=$here/tree
PATH=$top/build:$top/build/net:$here:$PATH:/usr/sbin:/sbin
cluster=$top/scripts/cluster
# Beside the tests of the packages.
[ -x "$cluster" ] || cluster=$here/cluster
selftest=$top/selftests/lib/selftest.bash
[ -e "$selftest" ] || selftest=$here/selftest.bash
# shellcheck source=selftests/lib/selftest.bash
. "$selftest" || exit
# Tests of the packages have no programs from this directory.
enter=$(type -P enter) || enter=nsenter
# It stands in for the paxosctl of this build, so only while PATH is unchanged.
enter_paxosctl=$(type -P enter_paxosctl) || enter_paxosctl=$enter
own_path=$PATH
export PAXOS_RUN=${PAXOS_RUN:-/run/paxos-cluster}

SKIP=4		# the kernel's number for it
PATIENCE=${PAXOS_PATIENCE:-180}	# seconds that a condition may take; only failures take so long
export PAXOS_PATIENCE=$PATIENCE
POLL=50 POLL_MAX=400
SEED=${PAXOS_SEED:-1}
slow=${PAXOS_SLOW:-}
[[ ${PAXOS_KERNEL-} != *-kasan ]] || slow=1

# ${full:+TEST} in run_tests is a variant of another test, and runs only with full counts.
full=1
# shellcheck disable=SC2034
[ -z "$slow" ] || full=''

# Options of `cluster up` for tests that write megabytes only to fill a log or a disk.
# shellcheck disable=SC2034
BULK=(${slow:+--mtu 9000})

# term TIME LONG: what some commands have to fit into; LONG where each takes a
# second.
term() { [[ ${PAXOS_KERNEL-} == *-kasan ]] && echo "$2" || echo "$1"; }

# scaled N [M]: N, or where it is slow a tenth of it, M at least. The verdict says
# which, so names of tests are true of any.
scaled() {
	local least=${2:-1} count=$1
	[ -z "$slow" ] || count=$((count / 10))
	count=$((count > least ? count : least))
	echo "$count"
	[ "$count" -eq "$1" ] || count="$count of $1"
	grep -qxF "$count" "$work/counts" || echo "$count" >>"$work/counts"
}

say() { echo "# $*" >&2; }
# not COMMAND...: `!` would keep a failure from ending the test.
not() {
	local code=0
	"$@" || code=$?
	[ $code -ne 0 ] && ran $code
}
# ran STATUS: the command was found, and did not crash. Tests do send HUP, INT, KILL,
# PIPE and TERM.
ran() {
	case $1 in
	126 | 127) wrong "status $1: it could not be run" ;;
	13[1-6] | 139 | 15[239]) wrong "status $1: it crashed" ;;
	esac
}
skip() { say "SKIP: $*"; echo "$*" >"$work/skip"; exit $SKIP; }
wrong() { say "$*"; return 1; }

# need PROGRAM...: or the test is skipped.
need() {
	local program
	for program; do
		type -P "$program" >/dev/null || skip "no $program"
	done
}

need_module() {
	modprobe -q "$1" || [ -d "/sys/module/$1" ] ||
		grep -qw "${1//_/-}\|$1" "/lib/modules/$(uname -r)/modules.builtin" ||
		skip "no module $1"
}

# Memory of the machine in use, without what can be dropped and the free pages that
# each processor keeps for itself: KiB.
memory() {
	awk '/^Mem(Total|Free):/ { sum += $1 == "MemTotal:" ? $2 : -$2 }
		/^(Buffers|Cached|SReclaimable):/ { sum -= $2 }
		/^Shmem:/ { sum += $2 }
		$1 == "KernelPageSize:" { page = $2 }
		$1 == "count:" { sum -= page * $2 }
		END { print sum }' /proc/self/smaps /proc/meminfo /proc/zoneinfo
}

# --- Hosts ------------------------------------------------------------------

# Log a command and run it.
logged() { echo "+ $*" >&2; "$@"; }

# What its agents said goes with it.
cluster() {
	[ "$1" != down ] || no_divergence || return
	logged "$cluster" "$@"
}

# on I COMMAND...: on host I. A little faster than `cluster exec`.
on() { echo "+ $*" >&2; quietly_on "$@"; }
quietly_on() {
	local by=$enter
	[[ $2 != paxosctl || $PATH != "$own_path" ]] || by=$enter_paxosctl
	"$by" "--net=/run/netns/paxos-$1" "${@:2}"
}
# spawn I COMMAND...: the same in the background; $! is COMMAND's own.
spawn() {
	echo "+ $* &" >&2
	"$enter" "--net=/run/netns/paxos-$1" "${@:2}" &
}
# All that was spawned; some of it may have ended by itself.
stop_spawned() {
	local -a pids
	mapfile -t pids < <(jobs -pr)
	[ ${#pids[@]} -eq 0 ] || kill "${pids[@]}" || true
	wait
}

# drop_hosts I...: the namespaces that a test made by itself.
drop_hosts() {
	local i
	for i; do
		[ ! -e "/run/netns/paxos-$i" ] || ip netns del "paxos-$i"
	done
}

agent_pid() { echo "$(<"$PAXOS_RUN/$1.pid")"; }
agent_log() { cat "$PAXOS_RUN/$1.log"; }
config_of() { sed -n "s/^$2 = //p" "$PAXOS_RUN/$1.conf"; }
address_of() {
	sed -n "s/^Address = \[*\([^]]*\)\]*:7400/\1/p" "$PAXOS_RUN/1.conf" |
		sed -n "$1p"
}

# --- What the tool says -----------------------------------------------------

# field NAME JSON: the first NAME in it, without quotes.
field() {
	local json=$2
	[[ $json =~ \"$1\":(\"([^\"]*)\"|[^],}]*) ]] || return 1
	echo "${BASH_REMATCH[2]:-${BASH_REMATCH[1]//\"/}}"
}

# status I: JSON. Without a quorum the tool returns 2, and prints all the same.
status() {
	local code=0
	quietly_on "$1" paxosctl -j status 1 || code=$?
	[ $code -eq 0 ] || [ $code -eq 2 ]
}

# read_state I NAME: set $seen to one field of the status. Subshells are slow under
# emulation, and this needs none.
read_state() {
	local json
	read_status "$1" && read_field "$2"
}
# read_status I: set $json.
read_status() {
	local file=$work/status-$BASHPID
	status "$1" >"$file" && read -r json <"$file"
}
# read_field NAME: set $seen to that field of $json.
read_field() {
	local file=$work/status-$BASHPID
	field "$1" "$json" >"$file" && read -r seen <"$file"
}

# state I NAME: print it.
state() {
	local seen
	read_state "$1" "$2" && echo "$seen"
}

# drops I: "REASON COUNT" of all datagrams dropped on host I, of no group too.
drops() {
	quietly_on "$1" paxosctl -j stats |
		grep -o '"drops":{[^}]*}' | tr -d '{}"' | sed 's/^drops://' |
		tr ',:' '\n ' | awk 'NF == 2 { sum[$1] += $2 }
			END { for (name in sum) print name, sum[name] }' | sort
}

# counter I NAME: a counter of the group.
counter() {
	local json
	json=$(quietly_on "$1" paxosctl -j stats -g 1)
	field "$2" "$json"
}

# log_of I: "SLOT  VALUE" lines.
log_of() { quietly_on "$1" paxosctl log -g 1; }

# --- Waiting ----------------------------------------------------------------

# is I NAME VALUE: so says the status of host I.
is() {
	local seen
	read_state "$1" "$2" && [ "$seen" = "$3" ]
}
is_not() {
	local seen
	read_state "$1" "$2" && [ "$seen" != "$3" ]
}
# knows_leader I: host I does, and it is $leader.
knows_leader() {
	local seen
	read_state "$1" leader && leader=$seen && [ "$leader" != null ]
}
leads() { is "$1" phase leader; }

# lead I: host I becomes the leader, and has a quorum.
lead() {
	until_true campaign "$1"
}
campaign() { quietly_on "$1" paxosctl campaign --wait -t 2s -g 1; }

# stay_at_level_0 N [OPTION...]: a cluster whose last host dies before host 1 leads. The log
# has no configuration while that host is a member and stays down.
stay_at_level_0() {
	cluster up "$@" --no-leader
	cluster kill "$1"
	until_true is_unheard "$1"
	lead 1
}
# For longer than a heartbeat may be late, as host 1 says.
is_unheard() {
	local json
	json=$(quietly_on 1 paxosctl -j member list) &&
		[[ $json =~ \"member\":$1,[^}]*\"agent_heard_ms\":([0-9]+|null) ]] &&
		[[ ${BASH_REMATCH[1]} == null || ${BASH_REMATCH[1]} -gt 3000 ]]
}

# Has every host the same commit, with nothing open after it? That is $even_at.
is_even() {
	local i json seen
	even_at=''
	for i; do
		read_status "$i" || return
		read_field commit && [ "$seen" = "${even_at:=$seen}" ] || return 1
		read_field slot && [ "$seen" = "$even_at" ] || return 1
	done
}

# is_idle I: nothing is left to write there, nothing under way, and so it stays.
is_idle() {
	local json lsn
	lsn=$(state "$1" lsn) || return
	nap 1500	# a lone commit record waits a second
	json=$(status "$1") || return
	[ "$(field lsn "$json")" = "$lsn" ] &&
		[ "$(field durable "$json")" = "$lsn" ] &&
		[ "$(field pending "$json")" = 0 ]
}

# await_growth I: something is chosen that host I did not know.
await_growth() { until_true grows_from "$1" "$(state "$1" commit)"; }
grows_from() {
	local seen
	read_state "$1" commit && [ "$seen" -gt "$2" ]
}

# --- Agreement --------------------------------------------------------------

# even_log I: into log-I, up to $even_at. What a client proposed before it was
# stopped may be chosen later still.
even_log() {
	local last
	log_of "$1" >"$work/log-$1"
	read -r last _ < <(tail -n 1 "$work/log-$1") || last=0
	((last <= even_at)) || sed -i "$((even_at + 1)),\$d" "$work/log-$1"
}

# same_logs I...: all know the same, and it is in order without a gap.
same_logs() {
	local i
	until_true is_even "$@"
	even_log "$1"
	awk '$1 != NR { print "slot " $1 " in line " NR; exit 1 }' \
		"$work/log-$1" >&2 || return
	for i in "${@:2}"; do
		even_log "$i"
		cmp "$work/log-$1" "$work/log-$i" >&2 || return
	done
}

# acknowledged FILE I...: each proposal that burst says was chosen is in the
# log of each host, in the slot that was named; no value of a burst is there
# twice, and none that was certainly not chosen. Burst fills values up with dots.
acknowledged() {
	local file=$1 i
	shift
	[ -s "$file" ] || wrong "nobody proposed anything"
	for i; do
		log_of "$i" | tr -s . | sed 's/\.$//' >"$work/log-$i"
		awk -v host="$i" -f "$here/acknowledged.awk" \
			"$work/log-$i" "$file" >&2
	done
}

# all_chosen FILE COUNT: every proposal of it was, and there are COUNT.
all_chosen() {
	local count
	count=$(grep -c '^chosen ' "$1" || true)
	awk '{ times[$1]++ } END { for (end in times) print end, times[end] }' \
		"$1" >&2
	if [ "$count" -ne "$2" ] || [ "$(wc -l <"$1")" -ne "$2" ]; then
		wrong "$count of $2 proposals chosen"
	fi
}

# refused STATUS PATTERN COMMAND...: it returns STATUS, for example 1 or [12],
# and its complaint matches PATTERN.
refused() {
	local expected=$1 pattern=$2 code=0
	shift 2
	"$@" >"$work/refused" 2>&1 || code=$?
	cat "$work/refused" >&2
	ran $code || return
	# shellcheck disable=SC2053	# a pattern
	[[ $code == $expected ]] ||
		wrong "status $code, expected $expected: $*" || return
	grep -Eq -- "$pattern" "$work/refused" ||
		wrong "it should say '$pattern': $*"
}

# --- After a runbook --------------------------------------------------------

# reboot_host I: a clean shutdown, and a start from the disk. installed.bash has its own.
reboot_host() {
	kill "$(agent_pid "$1")"
	until_true [ ! -e "/proc/$(agent_pid "$1")/exe" ]
	cluster kill "$1"
	cluster start "$1"
	not grep -qx 'Election = no' "$PAXOS_RUN/$1.conf" || lead "$1"
}

# read_all I FILE: with a quorum, every key, and the plain values that the kernel holds.
read_all() {
	quietly_on "$1" paxosctl -j kv get --prefix '' | sed 's/"revision":[0-9]*//' >"$2" &&
		quietly_on "$1" paxosctl log -g 1 --values >"$2.values"
}

# rolling_reboot I...: how every test of a runbook ends, because a procedure can leave
# damage that only the next start shows. These hosts reboot one at a time. All of them
# commit after each reboot, and in the end each has all data.
rolling_reboot() {
	local i j first
	until_true on "$1" paxosctl kv put before-the-reboots "$SECONDS"
	until_true read_all "$1" "$work/all-before"
	for i; do
		reboot_host "$i"
		for j; do
			until_true on "$j" paxosctl health -g 1 -t 2s
		done
	done
	for i; do
		until_true read_all "$i" "$work/all-after"
		cmp "$work/all-before" "$work/all-after" >&2
		first=$(state "$i" first)
		awk -v first="$first" 'FILENAME == ARGV[1] { has[$0]; next }
			$1 >= first && !($0 in has) { print "lost: " $0; exit 1 }' \
			"$work"/all-{after,before}.values >&2
		until_true is "$i" wait none
	done
}

# Until the end of the file, or until the module is unloaded.
allow_userns_groups() {
	local parameter=/sys/module/paxos/parameters/userns_groups
	modprobe paxos
	undo "[ ! -e $parameter ] || echo N >$parameter"
	echo Y >$parameter
}

# --- Old kernels ------------------------------------------------------------

# adapt_pattern: before Linux 6.1, an answer cannot name a missing attribute (nlsend's
# "-NAME"). There, take that out of $pattern.
adapt_pattern() {
	[[ ${PAXOS_KERNEL:-$(uname -r)} == 5.* && $pattern =~ ^EINVAL\ -[^\ ]+(.*) ]] || return 0
	pattern="EINVAL.*${BASH_REMATCH[1]}"
}

# --- Running ----------------------------------------------------------------

work=$(mktemp -d "${TMPDIR:-/tmp}/paxos-net.XXXXXX")
: >"$work/counts"
mkfifo "$work/silence"	# for nap
# undo COMMAND: at the end of the file, the last one first.
undo() { echo "$*" >>"$work/undo"; }

# Let modprobe find the test modules that kselftest has brought, also when the kernel runs it.
offer_test_modules() {
	local file name conf=/run/modprobe.d/paxos-selftests.conf
	mkdir -p "${conf%/*}" || return
	undo rm -f "$conf"
	for file in "$top"/modules/*.ko; do
		name=${file##*/} name=${name%.ko}
		modinfo -F alias "$file" | sed "s/.*/alias & $name/"
		echo "install $name modinfo -F depends $file | tr , ' ' | xargs -r modprobe -a &&" \
			"insmod $file \$CMDLINE_OPTS"
	done >"$conf"
}
[[ ! -d $top/modules || $EUID -ne 0 ]] || offer_test_modules

# Whatever else a file is about, its members must hold the same log and state, and none
# may have given its own up. One that breaks a memory sets DIVERGES.
no_divergence() {
	local file
	[ -z "${DIVERGES-}" ] || return 0
	for file in "$PAXOS_RUN"/*.log; do
		[ -e "$file" ] || continue
		not grep 'divergence at slot\|is not served here\| starts over\. ' "$file" >&2 || return 1
	done
}

# What makes a kernel fail is of one test.
mend() {
	local module
	for module in paxos_fail paxos_corrupt paxos_spin; do
		[ ! -d "/sys/module/$module" ] || rmmod "$module"
	done
}

# let_go MODULE: of what needs it, too.
let_go() {
	let_go_of_users "$1"
	rmmod "$1"
}
let_go_of_users() {
	local user
	for user in "/sys/module/$1/holders"/*; do
		[ ! -e "$user" ] || let_go "${user##*/}"
	done
}

end_file() {
	local code=$?
	trap - EXIT INT TERM HUP
	if ! no_divergence; then
		say 'members hold different logs'
		code=1
	fi
	if [ -e "$PAXOS_RUN/hosts" ] && ! "$cluster" down >&2; then
		say 'the cluster could not be removed'
		code=1
	fi
	if [ -e "$work/undo" ]; then
		tac "$work/undo" >"$work/undo-now"
		# shellcheck source=/dev/null
		. "$work/undo-now"
	fi
	let_go_of_users paxos || say "a module stays"
	rm -rf "$work"
	exit $code
}

end_test() {
	local -a pids
	jobs -p >"$work/jobs"
	mapfile -t pids <"$work/jobs"
	# Some may lead a process group.
	[ ${#pids[@]} -eq 0 ] || kill -9 "${pids[@]}" "${pids[@]/#/-}" 2>"$work/kill" || true
	wait
	mend
}

fault() {
	local code=$? i
	say "status $code: $BASH_COMMAND"
	for ((i = 1; i < ${#FUNCNAME[@]} - 3; i++)); do
		say "  ${BASH_SOURCE[i]##*/}:${BASH_LINENO[i - 1]} ${FUNCNAME[i]}"
	done
}

show() { sed 's/^\([^#]\)/# \1/' "$1"; }

# What a person would look at next.
autopsy() {
	local file
	[ -e "$PAXOS_RUN/hosts" ] || return 0
	"$cluster" status 2>&1
	for file in "$PAXOS_RUN"/*.log; do
		[ ! -s "$file" ] || tail -n 5 "$file" | sed "s/^/${file##*/}: /"
	done
} >"$work/autopsy" 2>&1

# What scaled() said since the last time, as a comment.
counts() {
	[ ! -s "$work/counts" ] || echo "# $(paste -sd , "$work/counts" | sed 's/,/, /g')"
	: >"$work/counts"
}

# Every subshell has to be given its seed.
draw_from() { RANDOM=$1; }

run_one() {
	local name=$1 number=$2 code counts=''
	[ ! -e "$work/skip" ] || rm "$work/skip"
	(
		set -eE -o pipefail
		trap fault ERR
		trap end_test EXIT
		draw_from $((SEED + number))
		"$name"
	) >"$work/out" 2>&1
	code=$?
	name=${name//_/ }
	[ ! -s "$work/counts" ] || counts=$(counts)
	# Other commands exit with 4, too.
	[ $code -ne $SKIP ] || [ -e "$work/skip" ] || code=1
	case $code in
	0) echo "ok $number $name${counts:+ $counts}" ;;
	"$SKIP")
		echo "ok $number $name # SKIP $(cat "$work/skip")"
		skipped=$((skipped + 1))
		;;
	*)
		autopsy
		show "$work/autopsy"
		# The command at fault comes last, where a cut log still has it.
		tail -n 60 "$work/out" | show /dev/stdin
		echo "not ok $number $name${counts:+ $counts}"
		failed=$((failed + 1))
		return
		;;
	esac
	[ -z "${V-}" ] || show "$work/out"
}

must_fail() { false; true; }

# run_tests FUNCTION...: each a test, in this order.
run_tests() {
	local name number=0 failed=0 skipped=0
	trap end_file EXIT
	trap 'exit 130' INT
	trap 'exit 143' TERM HUP
	echo "TAP version 13"
	if [ "$(id -u)" -ne 0 ]; then
		echo "1..0 # SKIP needs root"
		exit $SKIP
	fi
	if ! [ -d /sys/module/paxos ] && ! modprobe -q paxos &&
		! [ -e "${PAXOS_KO-}" ]; then
		echo "1..0 # SKIP no paxos.ko"
		exit $SKIP
	fi
	need_programs || exit
	need_test_modules || exit
	counts	# of the whole file
	run_one must_fail 0 >"$work/failure"
	if [ $failed -ne 1 ]; then
		echo "Bail out! Tests cannot fail here"
		exit 1
	fi
	failed=0
	echo "1..$#"
	for name; do
		number=$((number + 1))
		# Not in a condition: that would take effect from `set -e`.
		run_one "$name" $number
	done
	[ $skipped -lt $# ] || exit $SKIP
	[ $failed -eq 0 ]
	exit
}

need_programs() {
	local program
	for program in paxosctl paxosd burst nsenter ip awk; do
		type -P "$program" >/dev/null && continue
		echo "1..0 # SKIP no $program"
		return $SKIP
	done
}

# The tests of a file build on each other, so it cannot go on without a module that it loads.
need_test_modules() {
	local module names='sample|optional|counte[dr]|tickets|views|gate|kv_user|kv_lock|corrupt|fragmented'
	while read -r module; do
		modprobe -qn "$module" && continue
		echo "1..0 # SKIP no test module $module"
		return $SKIP
	done < <(sed -nE -e 's/need_counted/need_module paxos_counted/' \
		-e "s/.*(need_module|modprobe) (paxos_($names))\b.*/\2/p" "$0" | sort -u)
}
