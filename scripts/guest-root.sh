# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# What a guest of scripts/vm boots: its kernel and its root file system. Part of guest.sh.

: "${top:?}" "${cache:?}" "${work?}" "${triplet:?}" "${cross?}" "${sysroot?}" "${built:?}"

# Commands that the guest gets from the host; busybox supplies the others.
guest_commands=(
	bash ip tc ss bridge nft ping kmod
	dmsetup losetup mount mountpoint umount blockdev mke2fs e2fsck debugfs fsfreeze
	unshare nsenter chrt ionice prlimit setpriv setsid flock ps pgrep pkill gawk tar grep sed
	cat cmp cp cut date dd diff env find head ls mktemp od paste seq
	script sha256sum sleep sort stat sync tail tee timeout tr truncate uniq wc xargs
)
# make demo and make check do without these, which some distributions lack.
optional_commands=(wg mkfs.xfs mkfs.btrfs bash-static)

# Parts of build/ for tests that run on the host only, as a regex for find.
host_only='logs\|coverage\|paxosctl-test\|gateway\|deb[^/]*\|bench-\(etcd\|zookeeper\|consul\|latency\)\|selftests/agent\|explore\|mutants\|core\|fuzz\|sim\|agent\|linearizability\|fast\|safe\|kv\|system\|quick'

native_libraries() {
	{ ldd "$@" 2>&1 || true; } | awk '
		$2 == "=>" && $3 ~ /^\// { print $3 }
		$1 ~ /^\/.*ld-linux/ { print $1 }'
}

# ldd would have to run these programs, so follow their dynamic sections.
foreign_libraries() {
	local name
	local -A seen=()
	local -a next
	while [ $# -gt 0 ]; do
		next=()
		while IFS= read -r name; do
			[[ $name == /* ]] || name=/usr/lib/$triplet/$name
			# Our own library is not in the sysroot.
			[[ -z ${seen[$name]-} && -e $sysroot$name ]] || continue
			seen[$name]=1
			next+=("$sysroot$name")
			echo "$sysroot$name"
		done < <(LC_ALL=C "${cross}readelf" -dlW "$@" 2>/dev/null |
			sed -nE 's/.*(Shared library: \[|program interpreter: )(.*)\]/\2/p')
		set -- "${next[@]}"
	done
}

# copy_libraries ROOT PROGRAM...: copy the libraries that these programs need.
copy_libraries() {
	local root=$1 file list=native_libraries
	shift
	[ -z "$cross" ] || list=foreign_libraries
	$list "$@" | sort -u |
		while IFS= read -r file; do
			copy_program "$root" "$file"
		done
}

# copy_program ROOT FILE...: copy each file to the path that it has here, or in the
# sysroot, with links in the name of its directory resolved.
copy_program() {
	local root file from
	root=$(realpath "$1")
	shift
	from=$(cd "$sysroot/" && pwd -P)
	for file; do
		file=$(cd "${file%/*}" && pwd -P)/${file##*/}
		file=${file#"$from"}
		[ -e "$root/$file" ] || env -C "$from" cp -L --parents "./$file" "$root"
	done
}

# Some programs in the guest leave root, so the caller's umask must not apply.
pack() { (cd "$1" && chmod -R a+rX . && find . -print0 | cpio -0 -o -H newc -R 0:0 --quiet); }

# forget PATTERN: remove what matches from the cache if it is over a day old.
# Younger files may be in use by another checkout.
forget() {
	find "$cache" -maxdepth 1 -name "$1" -mmin +1440 -exec rm -rf {} +
}

find_command() {
	PATH=$sysroot/usr/sbin:$sysroot/usr/bin:$sysroot/sbin:$sysroot/bin type -P "$1"
}

# find_library NAME: print its path, if there is one.
find_library() {
	local directory
	for directory in "$sysroot"/{"lib/$triplet",lib64,lib}; do
		[ ! -e "$directory/$1" ] || { echo "$directory/$1" && return; }
	done
}

# alias_command ROOT COMMAND NAME...: distributions differ in where a command is.
alias_command() {
	local file name
	file=$(cd "$1" && find usr/bin usr/sbin -name "$2" -print -quit)
	for name in "${@:3}"; do
		ln -s "/$file" "$1/usr/$name"
	done
}

# base_archive: print the path of the part of the root file system that seldom
# changes; make it first if it is not in the cache.
base_archive() {
	local command file key root applet busybox
	local -a files=() missing=()
	for command in "${guest_commands[@]}" busybox; do
		file=$(find_command "$command") || missing+=("$command")
		files+=("$file")
	done
	for command in "${optional_commands[@]}"; do
		! file=$(find_command "$command") || files+=("$file")
	done
	[ ${#missing[@]} -eq 0 ] ||
		die "not on this machine: ${missing[*]} (run scripts/deps vm)"
	key=$({
		cat "${BASH_SOURCE[0]}"
		stat -Lc '%n %s %Y' "${files[@]}" "$(find_library libc.so.6)"
	} | sha256sum | cut -c1-16)
	if [ -e "$cache/root-$key.cpio" ]; then
		echo "$cache/root-$key.cpio"
		return
	fi
	root=$work/base
	mkdir -p "$root"/{proc,sys,dev,etc,root,tmp,run,var,mnt,share,paxos} \
		"$root"/usr/{bin,sbin,lib}
	if [ -L "$sysroot/usr/lib64" ]; then
		cp -P "$sysroot/usr/lib64" "$root/usr/"
	else
		mkdir "$root/usr/lib64"
	fi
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
	cp "$sysroot/etc/mke2fs.conf" "$root/etc/"
	# For programs that draw on a terminal.
	for file in {/lib,/usr/share}/terminfo/v/vt100; do
		[ ! -e "$file" ] || cp --parents "$file" "$root"
	done

	copy_program "$root" "${files[@]}"
	copy_libraries "$root" "${files[@]}"
	[ ! -e "$root/usr/bin/bash-static" ] || mv "$root"/usr/bin/{bash-static,bash}
	# pthread_cancel() loads this library by name, so ldd does not list it.
	file=$(find_library libgcc_s.so.1)
	[ -z "$file" ] || copy_program "$root" "$file"
	alias_command "$root" kmod sbin/{modprobe,insmod,rmmod,lsmod,modinfo,depmod}
	alias_command "$root" mke2fs sbin/mkfs.ext4
	alias_command "$root" gawk bin/awk
	busybox=$(cd "$root" && find usr/bin usr/sbin -name busybox -print -quit)
	busybox --list | while IFS= read -r applet; do
		for file in "$root"/usr/{bin,sbin}/"$applet"; do
			[[ ! -e $file && ! -L $file ]] || continue 2
		done
		ln -s "/$busybox" "$root/usr/bin/$applet"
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
	[ -e "$from/lib/modules/$release/modules.dep" ] ||
		depmod -b "$from" "$release"
	key=$({
		echo "$@"
		cat "${BASH_SOURCE[0]}" "$from/lib/modules/$release"/modules.{order,dep}
	} | sha256sum | cut -c1-16)
	to=$cache/modules-$release-$key
	if [ -e "$to" ]; then
		echo "$to"
		return
	fi
	local new=$work/modules
	mkdir -p "$new/kernel" "$cache"
	cp "$from/lib/modules/$release"/modules.{builtin*,order} "$new/"
	for module; do
		modprobe -d "$from" -S "$release" --show-depends "$module" ||
			say "the kernel $release has no module $module"
	done | awk '$1 == "insmod" { print $2 }' | sort -u |
		while IFS= read -r path; do
			case $path in
			*.xz) xz -dc "$path" >"$new/kernel/$(basename "$path" .xz)" ;;
			*.zst) zstd -qdc "$path" >"$new/kernel/$(basename "$path" .zst)" ;;
			*.gz) gzip -dc "$path" >"$new/kernel/$(basename "$path" .gz)" ;;
			*) cp "$path" "$new/kernel/" ;;
			esac || die "cannot unpack $path"
		done || exit
	# This drops their signatures, too. The guest would spend seconds on checking both.
	find "$new/kernel" -name '*.ko' -exec "${cross}objcopy" --remove-section=.BTF {} \;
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
		[ ! -e "$1/$file" ] || [ -n "$(find -L "$sysroot/$file" -cnewer "$2")" ] || rm "$1/$file"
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

# project_archive RELEASE MODULES BASE [MORE]: write the part of the root file system that
# changes with every build. It also gets the libraries of the programs in directory MORE.
project_archive() {
	local release=$1 modules=$2 base=$3 stage=$work/stage file
	local -a programs
	mkdir -p "$stage/paxos" "$stage/usr/lib/modules"
	install -m 755 "$top/scripts/guest-init" "$stage/init"

	(cd "$top" && for file in scripts selftests uapi "$built" agent/docs; do
		[ ! -e "$file" ] || find "$file" \
			-path 'build/[0-9]*' -prune -o \
			-regex "$built/\($host_only\|arm64\)" -prune -o \
			\( -type f -o -type l \) ! -name '*.[oad]' ! -name '*.lock' \
			! -name '*.cmd' -print0
	done | cpio -0 -pdm --quiet "$stage/paxos")
	if [ -n "$cross" ]; then
		mv "$stage/paxos/$built" "$stage/built"
		mv -T "$stage/built" "$stage/paxos/build"
	fi
	mapfile -d '' programs < <(elf_files "$stage" -perm /111 &&
		[ -n "${4-}" ] && elf_files "$4" -perm /111)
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
	elf_files "$stage" -perm /111 -o -path '*/extra/*.ko' |
		xargs -0 -r "${cross}strip" --strip-debug
	depmod -b "$stage/usr" "$release"
	# Without its cache, the dynamic linker tries dozens of paths for each program.
	mkdir -p "$stage/etc"
	[ -n "$cross" ] || cp /etc/ld.so.cache "$stage/etc/"
	pack "$stage" >"$work/project.cpio"
}
