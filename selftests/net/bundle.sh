#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# paxosctl health --bundle collects what it can, says what it cannot, and holds no secret.

. "${BASH_SOURCE[0]%/*}/lib.sh"

TAR=$work/bundle.tar
STATE=$PAXOS_RUN/state-1

bundle() { on 1 env "PATH=$work/bin:$PATH" paxosctl health --bundle "$TAR" "$@"; }
# has PART PATTERN
has() { refused 0 "$2" tar -xOf "$TAR" "paxos-bundle/$1"; }
# mock PROGRAM SCRIPT
mock() { printf '#!/bin/sh\n%s\n' "$2" >"$work/bin/$1" && chmod +x "$work/bin/$1"; }

it_has_what_a_maintainer_asks_for() {
	need tar mke2fs fsfreeze
	need_module loop
	need_module ext4
	need_module paxos_kv
	cluster up 1 --set LogSpace=16M --set Memory=8M
	cluster kill 1
	mke2fs -qt ext4 -d "$STATE" "$work/disk" 64M
	mount -o loop "$work/disk" "$STATE"
	undo "umount -l $STATE 2>/dev/null"
	chmod 700 "$STATE"
	cluster start 1
	lead 1
	on 1 paxosctl kv put -t 60s name hunter2
	mkdir -p /etc/paxos "$work/bin"
	undo rm -f /etc/paxos/bundle-{one,planted}.conf
	cp -p "$PAXOS_RUN/1.conf" /etc/paxos/bundle-one.conf
	cat >/etc/paxos/bundle-planted.conf <<-'END'
		# hunter2
		Quota = 1M # hunter2
		Lease = 10s ; hunter2
		Disk = /dev/disk#hunter2
		FenceCommand = /sbin/fence -p hunter2
		super_digest = hunter2
		TokenFile = hunter2
		DefaultTokenFile = hunter2
		ACLDefaultPolicy = deny
		Password = hunter2
		Self = 1 Key = hunter2
		Advertise = https://root:hunter2#1@host
		hunter2==
		[hunter2]
	END
	mock journalctl 'echo "paxos-dlm[7]: FenceCommand: login with hunter2"
		echo "paxosd[6]: warning: service a is failing on host 1 (a): the check fails: hunter2"
		echo "paxos-consul[8]: /etc/paxos/consul.conf:3: NodeMeta = hunter2"'
	mock systemctl 'printf "%s\n" "$@"'
	touch "$TAR"
	bundle -t 60s
	[ "$(stat -c %a "$TAR")" = 600 ]
	tar -xOf "$TAR" paxos-bundle/missing.txt | diff /dev/null -
	has status.json '"leader":1'
	has health.txt fine
	has store.txt revision
	has versions.txt paxos_kv/version
	has configurations.txt '^Quota = 1M$'
	has configurations.txt '^ACLDefaultPolicy = deny$'
	has configurations.txt '^Disk = \(not shown\)$'
	has configurations.txt '^Key = \(not shown\)$'
	has journal.txt paxos-dlm
	has network.txt 10.77.0.1
	has state.txt state-1
}

and_no_secret() {
	not grep -aF -e hunter2 -e "$(config_of 1 Key)" "$TAR"
}

it_asks_for_every_unit() {
	local asked unit
	asked=$(tar -xOf "$TAR" paxos-bundle/units.txt | grep ^paxos | sed 's/\*/.*/')
	for unit in "$top"/agent/{,gateway/}*/*.{service,socket,timer}; do
		[ ! -e "$unit" ] || grep -xe "$asked" <<<"${unit##*/}" >&2
	done
}

a_part_that_hangs_is_left_behind() {
	mock systemctl 'echo so far; exec sleep 100000'
	undo "fsfreeze -u $STATE 2>/dev/null"
	fsfreeze -f "$STATE"
	refused 0 'units.txt is incomplete: timed out' bundle -t "$(term 3s 60s)"
	fsfreeze -u "$STATE"
	has missing.txt '^units.txt: timed out'
	has units.txt 'so far'
	rm "$work/bin/systemctl"
}

it_needs_neither_agent_nor_modules() {
	local loader=/proc/sys/kernel/modprobe
	cluster kill 1
	umount "$STATE"
	cluster down
	undo "echo $(<"$loader") >$loader"
	echo /bin/false >"$loader"
	let_go paxos
	paxosctl health --bundle - -t 60s >"$TAR"
	has missing.txt '^status.txt: .*modprobe'
	has configurations.txt '^Self = 1$'
}

run_tests \
	it_has_what_a_maintainer_asks_for \
	and_no_secret \
	it_asks_for_every_unit \
	a_part_that_hangs_is_left_behind \
	it_needs_neither_agent_nor_modules
