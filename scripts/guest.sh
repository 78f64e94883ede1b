# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# The parts of scripts/vm: building for a kernel, the guest's
# root file system, and the reading of its kernel log. Sourced, not run.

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

# Commands that the guest gets from the host; busybox supplies the others.
guest_commands=(
	bash ip tc ss bridge nft wg ping kmod
	dmsetup losetup mount mountpoint umount blockdev mke2fs mkfs.xfs mkfs.btrfs e2fsck debugfs fsfreeze
	unshare nsenter chrt ionice prlimit setpriv setsid flock ps pgrep pkill gawk tar grep sed
	cat cmp cp cut date dd diff env find head ls mktemp od paste seq
	script sha256sum sleep sort stat sync tail tee timeout tr truncate uniq wc xargs
)

# Parts of build/ for tests that run on the host only, as a regex for find.
host_only='logs\|coverage\|paxosctl-test\|gateway\|deb[^/]*\|bench-\(etcd\|zookeeper\|consul\|latency\)\|selftests/agent\|explore\|mutants\|core\|fuzz\|sim\|agent\|linearizability\|fast\|safe\|kv'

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

# build_programs: build the agent, the tool and test programs into build/.
build_programs() {
	local -a goals
	read -ra goals <<<"${targets:-programs}"
	[ -e "$top/Makefile" ] || {
		say "no Makefile yet: no programs built"
		return 0
	}
	mkdir -p "$top/build"
	flock "$top/build/.programs.lock" make -s -j"$(nproc)" -C "$top" "${goals[@]}" >&2 ||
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
		# Kbuild does not notice if the symbol versions have changed.
		[ ! "$out/Module.symvers" -nt \
			"$out/selftests/kmod/modules/Module.symvers" ] ||
			rm -f "$out/selftests/kmod/modules/Module.symvers"
		build_said "$out" "$kdir" M="$out/selftests/kmod/modules" \
			KBUILD_EXTRA_SYMBOLS="$out/Module.symvers" \
			"${arguments[@]}" modules ||
			die "building the test modules for $release failed"
	fi
	exec 8>&-
}

# copy_libraries ROOT PROGRAM...: copy the libraries that these programs need.
copy_libraries() {
	local root=$1 file
	shift
	{ ldd "$@" 2>&1 || true; } | awk '
		$2 == "=>" && $3 ~ /^\// { print $3 }
		$1 ~ /^\/.*ld-linux/ { print $1 }' | sort -u |
		while IFS= read -r file; do
			copy_program "$root" "$file"
		done
}

# copy_program ROOT FILE...: copy each file to the path that it has here, with
# links in the name of its directory resolved.
copy_program() {
	local root=$1 file
	shift
	for file; do
		file=$(cd "${file%/*}" && pwd -P)/${file##*/}
		[ -e "$root$file" ] || cp -L --parents "$file" "$root"
	done
}

pack() { (cd "$1" && find . -print0 | cpio -0 -o -H newc -R 0:0 --quiet); }

# forget PATTERN: remove what matches from the cache if it is over a day old.
# Younger files may be in use by another checkout.
forget() {
	find "$cache" -maxdepth 1 -name "$1" -mmin +1440 -exec rm -rf {} +
}

# base_archive: print the path of the part of the root file system that seldom
# changes; make it first if it is not in the cache.
base_archive() {
	local command file key root applet
	local -a files=() missing=()
	for command in "${guest_commands[@]}" busybox; do
		file=$(PATH=/usr/sbin:/usr/bin:/sbin:/bin type -P "$command") ||
			missing+=("$command")
		files+=("$file")
	done
	[ ${#missing[@]} -eq 0 ] ||
		die "not on this machine: ${missing[*]} (run scripts/deps vm)"
	key=$({
		cat "${BASH_SOURCE[0]}"
		stat -Lc '%n %s %Y' "${files[@]}" /lib/x86_64-linux-gnu/libc.so.6
	} | sha256sum | cut -c1-16)
	if [ -e "$cache/root-$key.cpio" ]; then
		echo "$cache/root-$key.cpio"
		return
	fi
	root=$work/base
	mkdir -p "$root"/{proc,sys,dev,etc,root,tmp,run,var,mnt,share,paxos} \
		"$root"/usr/{bin,sbin,lib,lib64}
	for file in bin sbin lib lib64; do
		ln -s "usr/$file" "$root/$file"
	done
	ln -s ../run "$root/var/run"
	ln -s ../tmp "$root/var/tmp"
	printf '%s\n' 'root:x:0:0::/root:/bin/bash' \
		'nobody:x:65534:65534::/:/bin/false' >"$root/etc/passwd"
	printf '%s\n' 'root:x:0:' 'nogroup:x:65534:' >"$root/etc/group"
	printf '%s\n' '127.0.0.1 localhost' '::1 localhost' >"$root/etc/hosts"
	ln -s /proc/self/mounts "$root/etc/mtab"
	cp /etc/mke2fs.conf "$root/etc/"
	# For programs that draw on a terminal.
	for file in {/lib,/usr/share}/terminfo/v/vt100; do
		[ ! -e "$file" ] || cp --parents "$file" "$root"
	done

	copy_program "$root" "${files[@]}"
	copy_libraries "$root" "${files[@]}"
	# pthread_cancel() loads this library by name, so ldd does not list it.
	file=$(ldconfig -p | awk '/libgcc_s.so.1 .*x86-64/ { print $NF; exit }')
	[ -z "$file" ] || copy_program "$root" "$file"
	for command in modprobe insmod rmmod lsmod modinfo depmod; do
		ln -s ../bin/kmod "$root/usr/sbin/$command"
	done
	ln -s mke2fs "$root/usr/sbin/mkfs.ext4"
	ln -s gawk "$root/usr/bin/awk"
	busybox --list | while IFS= read -r applet; do
		for file in "$root"/usr/{bin,sbin}/"$applet"; do
			[ ! -e "$file" ] || continue 2
		done
		ln -s busybox "$root/usr/bin/$applet"
	done
	mkdir -p "$cache"
	pack "$root" >"$work/base.cpio"
	forget root-\*.cpio
	mv "$work/base.cpio" "$cache/root-$key.cpio"
	echo "$cache/root-$key.cpio"
}

# kernel_modules FROM RELEASE MODULE...: print a directory with these modules and
# the ones that they need, without those that are built into the kernel; make it
# first if it is not in the cache. FROM contains lib/modules/RELEASE.
kernel_modules() {
	local from=$1 release=$2 module path key to
	shift 2
	key=$({
		echo "$@"
		cat "${BASH_SOURCE[0]}" "$from/lib/modules/$release/modules.order"
	} | sha256sum | cut -c1-16)
	to=$cache/modules-$release-$key
	if [ -e "$to" ]; then
		echo "$to"
		return
	fi
	local new=$work/modules
	mkdir -p "$new/kernel" "$cache"
	cp "$from/lib/modules/$release"/modules.{builtin*,order} "$new/"
	[ -e "$from/lib/modules/$release/modules.dep" ] ||
		depmod -b "$from" "$release"
	for module; do
		modprobe -d "$from" -S "$release" --show-depends "$module" ||
			say "the kernel $release has no module $module"
	done | awk '$1 == "insmod" { print $2 }' | sort -u |
		while IFS= read -r path; do
			case $path in
			*.xz) xz -dc "$path" >"$new/kernel/$(basename "$path" .xz)" ;;
			*) cp "$path" "$new/kernel/" ;;
			esac
		done
	# This drops their signatures, too. The guest would spend seconds on checking both.
	find "$new/kernel" -name '*.ko' -exec objcopy --remove-section=.BTF {} \;
	forget modules-"$release"-\*
	mv -T "$new" "$to" || [ -e "$to" ]
	echo "$to"
}

# kernel_image ROOT: print the file to boot. Under emulation, a kernel in xz format takes
# four seconds to unpack itself. So unpack it here, once; QEMU starts it by its PVH entry.
kernel_image() {
	local root=$1 sectors offset length
	if [ "$(grep -scxE 'CONFIG_(KERNEL_XZ|PVH)=y' "$root/build/.config")" != 2 ]; then
		echo "$root/vmlinuz"
		return
	fi
	if [ ! "$root/unpacked" -nt "$root/vmlinuz" ]; then
		# setup_sects, payload_offset and payload_length of the x86 boot protocol
		read -r sectors < <(od -An -tu1 -j 0x1f1 -N 1 "$root/vmlinuz")
		read -r offset length < <(od -An -tu4 -j 0x248 -N 8 "$root/vmlinuz")
		# The payload ends with its unpacked size.
		dd if="$root/vmlinuz" bs=1M iflag=skip_bytes,count_bytes status=none \
			skip=$(((sectors + 1) * 512 + offset)) count=$((length - 4)) |
			xz -dc >"$root/unpacked.$$" || die "cannot unpack $root/vmlinuz"
		mv "$root/unpacked.$$" "$root/unpacked"
	fi
	echo "$root/unpacked"
}

# command_archive VARIABLES COMMAND...: write the part of the root file system that
# says what to run. VARIABLES is shell text for guest-init.
command_archive() {
	local variables=$1
	shift
	mkdir -p "$work/command/etc"
	{
		echo "$variables"
		printf 'set --'
		printf ' %q' "$@"
		echo
	} >"$work/command/etc/guest"
	pack "$work/command" >"$work/command.cpio"
}

# drop_libraries ROOT ARCHIVE: remove the libraries that ARCHIVE has, too, unless this
# machine has updated them since. Every boot would unpack them twice.
drop_libraries() {
	local file
	while IFS= read -r file; do
		[ ! -e "$1/$file" ] || [ -n "$(find -L "/$file" -cnewer "$2")" ] || rm "$1/$file"
	done < <(cpio -t --quiet '*.so.*' <"$2")
}

# elf_files DIRECTORY TEST...: like find -print0, but without scripts and data.
elf_files() {
	local file magic
	while IFS= read -r -d '' file; do
		LC_ALL=C read -rn 4 magic <"$file" || continue
		[ "$magic" != $'\x7fELF' ] || printf '%s\0' "$file"
	done < <(find "$1" -type f \( "${@:2}" \) -print0)
}

# project_archive RELEASE MODULES BASE: write the part of the root file system that
# changes with every build.
project_archive() {
	local release=$1 modules=$2 base=$3 stage=$work/stage file
	local -a programs
	mkdir -p "$stage/paxos" "$stage/usr/lib/modules"
	install -m 755 "$top/scripts/guest-init" "$stage/init"

	(cd "$top" && for file in scripts selftests uapi build agent/docs; do
		[ ! -e "$file" ] || find "$file" \
			-path 'build/[0-9]*' -prune -o \
			-regex "build/\($host_only\)" -prune -o \
			\( -type f -o -type l \) ! -name '*.[oad]' ! -name '*.lock' \
			! -name '*.cmd' -print0
	done | cpio -0 -pdm --quiet "$stage/paxos")
	mapfile -d '' programs < <(elf_files "$stage" -perm /111)
	[ ${#programs[@]} -eq 0 ] || copy_libraries "$stage" "${programs[@]}"
	drop_libraries "$stage" "$base"

	cp -r "$modules" "$stage/usr/lib/modules/$release"
	if [ -d "$top/build/$release" ]; then
		mkdir "$stage/usr/lib/modules/$release/extra"
		flock "$top/build/$release.lock" \
			find "$top/build/$release" -name '*.ko' \
			-exec cp -t "$stage/usr/lib/modules/$release/extra" {} +
	fi
	# Every boot would unpack the debug information. Symbols stay.
	elf_files "$stage" -perm /111 -o -path '*/extra/*.ko' | xargs -0 -r strip --strip-debug
	depmod -b "$stage/usr" "$release"
	# Without its cache, the dynamic linker tries dozens of paths for each program.
	mkdir -p "$stage/etc"
	cp /etc/ld.so.cache "$stage/etc/"
	pack "$stage" >"$work/project.cpio"
}

# complaints LOG...: print what a kernel without errors does not say.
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
		-e 'Objects remaining in|held lock freed|bad unlock balance' "$@"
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
		sed -n "$((line > 5 ? line - 5 : 1)),$((line + 150))p" "$log" |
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
