# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# The three machines of `failover`, which this one switches on and off, and gives commands.
#
#	host1 ---- host3 ---- host2	192.0.2.N; host3 is also the switch
#	  `---- /dev/vdb[123] ----'

: "${work:?}" "${release:?}" "${ports:=$((30000 + $$ % 600 * 4))}"

# The disk of host 1, with the programs and modules of this tree, and the kernel that those are for.
install_host() {
	local image kernel modules
	image=$(scripts/debian-disk "$release-services")
	kernel=$(scripts/kernel)
	modules=${as_built:+build/$(<"$kernel/release")}
	[ -n "$modules" ] || modules=$(scripts/vm --build-only)
	umask 022
	make -s install-programs DESTDIR="$work/add"
	install -D -m 644 -t "$work/add/usr/lib/modules/${modules##*/}/extra" \
		"$modules"/{paxos,paxos_kv,paxos_address,dm-paxos}.ko
	install -D -t "$work/add/usr/local/bin" selftests/cluster/debian/failover-guest
	# What only makes a boot longer.
	mkdir -p "$work"/add/etc/{systemd/system.conf.d,modprobe.d}
	printf '[Manager]\nShowStatus=error\n' >"$work/add/etc/systemd/system.conf.d/quiet.conf"
	printf 'blacklist %s\n' ata_piix ata_generic aesni_intel >"$work/add/etc/modprobe.d/unused.conf"
	systemctl --quiet --root "$work/add" mask {getty,timers}.target nfs-blkmap \
		systemd-{logind,binfmt,pstore} modprobe@{drm,fuse,efi_pstore} \
		{dev-hugepages,dev-mqueue,sys-kernel-debug,sys-kernel-tracing}.mount
	cp --sparse=always "$image" "$work/system-1"
	mkdir "$work/root"
	# shellcheck disable=SC2016 # for the inner shell
	unshare --mount sh -ec 'cd "$0"; mount -o loop system-1 root
		tar -C add -c . | tar -C root -x --keep-directory-symlink
		cp -r "$2/boot" root
		cp -r "$(find "$2" -path "*/lib/modules/$1")" root/usr/lib/modules
		chroot root sh -ec "depmod $1; update-initramfs -c -k $1
			linux-update-symlinks install $1 /boot/vmlinuz-$1"
		find root/boot -name "vmlinuz-*" ! -name "vmlinuz-$1" -delete
		umount root' "$work" "${modules##*/}" "$kernel"
}

install_hosts() {
	local i
	install_host
	for i in 2 3; do
		cp --sparse=always "$work/system-1" "$work/system-$i"
	done
	for i in postgresql nfs-server; do
		debugfs -w -R "rm /etc/systemd/system/multi-user.target.wants/$i.service" "$work/system-3"
	done
	truncate -s 256M "$work"/partition-{1..3}
	nbdkit -U "$work/shared" -P "$work/pid-disk" partitioning "$work"/partition-?
}

# power_on I...
power_on() {
	local -a options
	local i
	for i; do
		options=(--wire "$work/$i:$work/to-$i")
		[ ! -e "$work/partition-1" ] || options+=(--shared "nbd+unix:///?socket=$work/shared")
		[ "$i" -ne 3 ] || options=(--wire "$work/to-1:$work/1" --wire "$work/to-2:$work/2")
		: >"$work/console-$i"
		# Not a job, which would end with the test.
		({
			setsid scripts/vm --debian "$release-services" --system "$work/system-$i" --cpus 1 \
				"${options[@]}" --forward $((ports + i)):7000 --pid "$work/pid-$i" \
				--slow "${slowdown:?}" --timeout 7200 -- failover-guest listen "$i" || echo "off: $?"
		} >>"$work/console-$i" 2>&1 &)
	done
	for i; do
		until_true grep -q ^Listening "$work/console-$i"
	done
}

cut_power() { kill -KILL "$(<"$work/pid-$1")"; }

# await_off I: with status 71, since its command never ends; 70 if its kernel complained.
await_off() {
	until_true grep -q ^off: "$work/console-$1"
	rm -f "$work/pid-$1"
	grep -x 'off: 71' "$work/console-$1" || wrong "$(<"$work/console-$1")"
}

remove_hosts() {
	local file
	for file in "$work"/pid-*; do
		[ ! -e "$file" ] || kill "$(<"$file")"
	done
}

# on I SCRIPT...: as with ssh.
on() {
	local shell
	echo "+ host$1: ${*:2}" >&2
	exec {shell}<>"/dev/tcp/127.0.0.1/$((ports + $1))" || return
	printf '(set -e; eval %q) </dev/null 2>&1; echo "status=$?"; exit\n' "${*:2}" >&$shell
	set -- "$(timeout "$PATIENCE" cat <&$shell)"
	exec {shell}>&-
	printf %s "${1%status=*}"
	[[ $1 =~ status=([0-9]+)$ ]] || return 126
	return "${BASH_REMATCH[1]}"
}

# on_both SCRIPT...: hosts 1 and 2, at the same time.
on_both() {
	on 1 "$@" &
	on 2 "$@"
	wait $!
}
