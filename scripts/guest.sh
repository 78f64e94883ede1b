# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# The parts of scripts/vm that build for a guest, run it and read its kernel's log.
# Sourced, not run.

# Exit statuses of these scripts; others are those of COMMAND.
export STATUS_USAGE=64 STATUS_LOG=70 STATUS_DIED=71 STATUS_TIMEOUT=124

# The caller sets work to a directory, which it removes at its end.
: "${work=}"
# Make targets that the caller wants instead of all programs and test modules.
targets=''

self=${0##*/}
top=$(cd "${BASH_SOURCE[0]%/*}/.." && pwd -P)
cache=${XDG_CACHE_HOME:-$HOME/.cache}/paxos
unset MAKEFLAGS MAKELEVEL MFLAGS
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:$PATH

say() { echo "$self: $*" >&2; }
# scripts/check and CI repeat this line at their end, where even a truncated log
# has it.
failed() { echo "# failed: $*" >&2; }
die() { say "$*"; exit 1; }
usage() { say "$*"; exit "$STATUS_USAGE"; }

# The guest's architecture as Debian and GNU name it, the prefix of its binutils, the root
# with its commands and libraries, and the directory of its programs.
arch=amd64 triplet=x86_64-linux-gnu cross='' sysroot='' built=build
[ "$(uname -m)" != aarch64 ] || arch=arm64 triplet=aarch64-linux-gnu

# use_arm64: build for arm64 from now on, and give guests its programs.
use_arm64() {
	arch=arm64 triplet=aarch64-linux-gnu cross=aarch64-linux-gnu- built=build/arm64
	type -P "${cross}gcc" >/dev/null ||
		die "no ${cross}gcc on this machine (run scripts/deps arm64)"
	sysroot=$("$top/scripts/sysroot" "$arch") || die "cannot get Debian's packages for $arch"
}

# shellcheck source-path=SCRIPTDIR source=guest-root.sh
. "$top/scripts/guest-root.sh"

# begin_guest: make $work. When the script ends, it removes $work and kills the
# processes in pids.
pids=()
begin_guest() {
	work=$(mktemp -d "${TMPDIR:-/tmp}/paxos-guest.XXXXXX")
	trap 'finish 2>/dev/null' EXIT
	trap 'exit 130' INT
	trap 'exit 143' TERM HUP
}

# shellcheck disable=SC2317 # called by the trap
finish() {
	trap - EXIT INT TERM HUP
	[ ${#pids[@]} -eq 0 ] || kill "${pids[@]}" || true
	wait || true
	rm -rf "$work"
}

# run_guest TIMEOUT PROGRAM...: run it until it ends, and pass on what the guest
# writes to the pipes out and err in $work.
run_guest() {
	local timeout=$1 status=0 guest
	local -a readers=()
	shift
	mkfifo "$work/out" "$work/err" "$work/console"
	cat "$work/out" &
	readers+=($!)
	cat "$work/err" >&2 &
	readers+=($!)
	cat "$work/console" >"$work/console.log" &
	readers+=($!)
	pids+=("${readers[@]}")
	setpriv --pdeathsig TERM timeout -k 10 "$timeout" "$@" </dev/null &
	guest=$!
	pids+=("$guest")
	wait "$guest" || status=$?
	# A guest that was killed early has not opened all of its pipes. Open
	# them here, because their readers wait for that.
	: <>"$work/out" <>"$work/err" <>"$work/console"
	wait "${readers[@]}" || true
	pids=()
	tr -d '\r' <"$work/console.log" | cat "$work/log" - |
		awk '!seen[$0]++' >"$work/all"
	if [ "$status" -eq 124 ]; then
		say "time is up: the command had not ended after $timeout s;" \
			"the kernel's last words:"
		tail -n 40 "$work/all" | sed 's/^/  | /' >&2
		failed "time is up after $timeout s"
		exit "$STATUS_TIMEOUT"
	fi
	[ "$status" -eq 0 ] || say "${1##*/} ended with status $status"
}

# build_programs: build the agent, the tool and test programs into $built.
build_programs() {
	local -a goals
	read -ra goals <<<"${targets:-programs}"
	[ -e "$top/Makefile" ] || {
		say "no Makefile yet: no programs built"
		return 0
	}
	[ -z "$cross" ] || goals=("${goals[@]/#build/$built}" "B=$built"
		"CC=${cross}gcc --sysroot=$sysroot" "OBJCOPY=${cross}objcopy"
		"PKG_CONFIG=env PKG_CONFIG_SYSROOT_DIR=$sysroot $(
		)PKG_CONFIG_LIBDIR=$sysroot/usr/lib/$triplet/pkgconfig pkg-config")
	mkdir -p "$top/$built"
	flock "$top/$built/.programs.lock" make -s -j"$(nproc)" -C "$top" "${goals[@]}" >&2 ||
		die "make failed"
}

# build_said OUT KDIR MAKE-ARGUMENT...: run make in KDIR, and add what it says to
# OUT.said. Some kernels need another make (scripts/kernel).
build_said() {
	local out=$1 kdir=$2 make=${2%/*}/make
	shift 2
	[ -x "$make" ] || make="make"
	(
		set -o pipefail
		"$make" -C "$kdir" -s -j"$(nproc)" "$@" 2>&1 | tee -a "$out.said" >&2
	)
}

# build_modules RELEASE KDIR [MAKE-ARGUMENT...]: build the modules for one kernel
# into build/RELEASE. That directory has links to the sources, so that kernels
# never share an object file. KMAKE holds further arguments (C=2). All that the
# compiler says of them is kept in build/RELEASE.said, for scripts/static.
build_modules() {
	local release=$1 kdir=$2 out=$top/build/$1 part
	local -a arguments parts=()
	shift 2
	compgen -G "$top/kmod/*.c" >/dev/null || {
		say "no sources in kmod yet: no module built"
		return 0
	}
	read -ra arguments <<<"${KMAKE-}"
	# Debian's archive has no vmlinux that type information could come from.
	arguments+=("$@" CONFIG_DEBUG_INFO_BTF_MODULES=)
	# W=1 also starts kernel-doc for each file; scripts/static does it once for all.
	arguments+=(W=1 cmd_checkdoc=)
	# Those for one kernel are built as users build them, without precompiled headers.
	[[ $release == 5.10.* ]] || arguments+=("PAXOS_KBUILD_MORE=$top/scripts/precompiled.mk")
	# Files and lines are enough to read an oops, and compile faster. For variables in
	# a debugger: KMAKE=KCFLAGS=-g. Kernels that derive symbol versions from DWARF need it all.
	grep -qs '^CONFIG_GENDWARFKSYMS=y' "$kdir/.config" ||
		arguments=(KCFLAGS=-g1 "${arguments[@]}")
	mkdir -p "${out%/*}"
	exec 8>"$out.lock"
	flock 8
	[ -d "$out" ] || rm -f "$out.said"
	mkdir -p "$out"
	for part in Kbuild kmod uapi selftests/kmod/modules; do
		[ ! -e "$top/$part" ] || parts+=("$part")
	done
	while IFS= read -r -d '' part; do
		[ ! "$top/$part" -ef "$out/$part" ] || continue
		[[ $part != */* ]] || mkdir -p "$out/${part%/*}"
		ln -sfn "$top/$part" "$out/$part"
	done < <(cd "$top" && find "${parts[@]}" -type f \
		\( -name '*.[chS]' -o -name Kbuild -o -name Makefile \) \
		! -name '*.mod.c' -print0)
	find "$out" -xtype l -delete
	# Older commits built the test modules here, and guests get every module of $out.
	rm -f "$out"/selftests/kmod/*.ko
	build_said "$out" "$kdir" M="$out" "${arguments[@]}" modules ||
		die "building the module for $release failed"
	if [ -z "$targets" ]; then
		for part in kmod/samples selftests/kmod/modules; do
			# Kbuild does not notice if the symbol versions have changed.
			[ ! "$out/Module.symvers" -nt "$out/$part/Module.symvers" ] ||
				rm -f "$out/$part/Module.symvers"
			build_said "$out" "$kdir" M="$out/$part" PAXOS_SRC="$out" \
				KBUILD_EXTRA_SYMBOLS="$out/Module.symvers" \
				"${arguments[@]}" modules ||
				die "building $part for $release failed"
		done
	fi
	exec 8>&-
}

# complaints LOG...: print what a kernel without errors does not say. That includes a
# program's crash. Of that, a guest that loses its power leaves only the registers on its
# console; on x86, only those of a program end with a bare FS and GS.
complaints() {
	grep -ahE -e '(^|[^a-z])(WARNING|BUG): |kernel BUG at|Oops|KASAN:|UBSAN:' \
		-e 'Kernel panic|general protection fault|Call Trace:' \
		-e 'blocked for more than|soft lockup|hard LOCKUP' \
		-e 'refcount_t: |INFO: possible |possible (circular|recursive)' \
		-e 'INFO: (suspicious|trying|inconsistent|lockdep)|ODEBUG: ' \
		-e 'unregister_netdevice: waiting|leaked reference' \
		-e 'rcu.*(detected (expedited )?stalls|self-detected stall)' \
		-e 'scheduling while atomic|sleeping function called' \
		-e '(list_add|list_del) corruption|unreferenced object' \
		-e 'suspected memory leaks|page allocation failure' \
		-e 'unexpected fatal signal|FS: +[0-9a-f]+ GS: +[0-9a-f]+$' \
		-e 'Objects remaining in|held lock freed|bad unlock balance' "$@" |
		awk -f "$top/selftests/net/complaints.awk"
}

# verdict: return the status to end with, and say why. A complaint of the kernel
# outweighs what COMMAND has returned.
verdict() {
	local status log=$work/all found line
	status=$(cat "$work/status")
	found=$(complaints -n "$log" | head -n 20 || true)
	if [ -n "$found" ]; then
		line=${found%%:*}
		say "the kernel complained; its log from there:"
		sed -n "$((line > 12 ? line - 12 : 1)),$((line + 150))p" "$log" |
			sed 's/^/  | /' >&2
		say "the lines at fault (the command returned ${status:-nothing}):"
		echo "  ! ${found//$'\n'/$'\n'  ! }" >&2
		found=${found%%$'\n'*}
		failed "the kernel complained: ${found#*:}"
		return "$STATUS_LOG"
	fi
	if [ -z "$status" ]; then
		say "the guest ended before the command did; its kernel's log:"
		tail -n 60 "$log" | sed 's/^/  | /' >&2
		failed "the guest ended before the command: $(tail -n 1 "$log")"
		return "$STATUS_DIED"
	fi
	return "$status"
}
