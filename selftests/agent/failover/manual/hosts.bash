# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Three hosts that boot Debian's systemd, each in namespaces and on an overlay of its own. A boot
# gets a new network namespace, so the module forgets the group, as after a real one.
#
#	host1     host2     host3	192.0.2.N
#	  `--------br0--------'		192.0.2.254: this shell, the clients and the router

: "${work:?}"
cgroups=/sys/fs/cgroup

install_hosts() {
	local i root unit
	# The hosts load no modules, and have no udev.
	modprobe -a overlay paxos_kv paxos_address
	mount -t cgroup2 none $cgroups
	undo remove_hosts
	mkdir -p /hosts/debian
	# In virtual time, a request to a disk may seem to take seconds.
	dd if="$PAXOS_SHARED" of=/hosts/image bs=4M status=none
	mount -o loop,ro /hosts/image /hosts/debian
	mount -t tmpfs none /mnt
	ip link add br0 up type bridge
	ip address add 192.0.2.254/24 dev br0
	for i in 1 2 3 client; do
		root=/hosts/$i
		mkdir "$root" "/mnt/$i"{,-work}
		mount -t overlay -o "lowerdir=/hosts/debian:$PAXOS_SHARE,upperdir=/mnt/$i,workdir=/mnt/$i-work" \
			none "$root"
		echo "host$i" >"$root/etc/hostname"
		echo "127.0.0.1 localhost host$i" >"$root/etc/hosts"
		printf '%032d\n' "${i/client/4}" >"$root/etc/machine-id"
		# What only makes a boot longer.
		for unit in getty.target timers.target e2scrub_reap.service; do
			ln -s /dev/null "$root/etc/systemd/system/$unit"
		done
	done
}

remove_hosts() {
	local i
	for i in 1 2 3; do
		[ ! -e "/run/netns/paxos-$i" ] || cut_power $i 2>"$work/poll"
	done
}

# As process 1 of host $1.
boot() {
	set -e
	cd "/hosts/$1"
	mount -t proc none proc
	mount -t sysfs -o ro none sys
	mount -t cgroup2 none sys/fs/cgroup
	mount -t tmpfs -o mode=755 none dev
	cp -a /dev/{null,zero,full,random,urandom,tty,ptmx,paxos*} dev
	ln -s null dev/console
	mount --move . /
	exec chroot . env -i container=test /lib/systemd/systemd
}

# power_on I...
power_on() {
	local i
	for i; do
		ip netns add "paxos-$i"
		ip link add "port$i" up master br0 type veth peer name eth0 netns "paxos-$i" address "02:00:00:00:00:0$i"
		ip -n "paxos-$i" -batch - <<-END
			link set eth0 up
			address add 192.0.2.$i/24 dev eth0
			route add default via 192.0.2.254
		END
		mkdir -p "$cgroups/host$i"
		# Not a job, which would end with the test.
		( (
			echo $BASHPID >"$work/pid-$i"
			echo $BASHPID >"$cgroups/host$i/cgroup.procs"
			exec nsenter "--net=/run/netns/paxos-$i" unshare -Cimup --fork \
				bash -c "$(declare -f boot); boot $i"
		) </dev/null &>"$work/console-$i" &)
	done
	for i; do
		until_true at "$i" systemctl is-active basic.target
	done
}

is_off() { grep -q 'populated 0' "$cgroups/host$1/cgroup.events"; }

# cut_power I: nobody gets a goodbye.
cut_power() {
	ip link del "port$1"
	echo 1 >"$cgroups/host$1/cgroup.kill"
	until_true is_off "$1"
	find "$cgroups/host$1" -depth -type d -delete
	ip netns del "paxos-$1"
}

# at I SCRIPT...: as with ssh.
at() {
	local unshare init
	echo "+ host$1: ${*:2}" >&2
	read -r unshare <"$work/pid-$1" || return
	read -r -d ' ' init <"/proc/$unshare/task/$unshare/children" || return
	nsenter --all --root --wd --target "$init" env -i PATH=/usr/sbin:/usr/bin bash -ec "${*:2}" </dev/null
}

at_all() {
	local i
	for i in 1 2 3; do
		at $i "$@"
	done
}

autopsy() {
	local i
	for i in 1 2 3; do
		tail "$work/console-$i"
		at $i 'journalctl --quiet --lines=50 --output=short-unix; paxosctl failover list'
	done
	tail -n 5 /hosts/client/tmp/*
} >"$work/autopsy" 2>&1
