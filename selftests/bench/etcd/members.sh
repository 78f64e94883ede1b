# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# etcd on the three hosts of agents.sh, with its default time-outs. Sourced.

# etcd_members NAME [PROGRAM]: each has its data in /mnt/HOST/NAME, and serves port 2379.
etcd_members() {
	local i peers=n1=http://10.9.0.1:2380,n2=http://10.9.0.2:2380,n3=http://10.9.0.3:2380
	for i in 1 2 3; do
		serve $i "${2:-etcd}" --name "n$i" --data-dir "/mnt/$i/$1" --initial-cluster $peers \
			--initial-advertise-peer-urls "http://10.9.0.$i:2380" \
			--listen-peer-urls "http://10.9.0.$i:2380" \
			--advertise-client-urls http://127.0.0.1:2379 \
			--listen-client-urls http://127.0.0.1:2379 \
			--listen-client-http-urls http://127.0.0.1:2378 --log-level error
	done
}
