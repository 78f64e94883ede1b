# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154	# clients.bash's
#
# Clients of paxos-etcd, which runs on a host from the first time that they use it.

LEAST[etcd]='get=40 put=20 cas=3 acquire=3 release=2 push=10 pop=10'

etcd_prepare() {
	[ -e "$PAXOS_RUN/etc-$1/etcd.conf" ] ||
		echo 'Listen = 127.0.0.1:2379' >"$PAXOS_RUN/etc-$1/etcd.conf"
	enable_daemon "$1" paxos-etcd paxos-etcd
}
etcd_record() { spawn "$1" etcd_recorder "${@:2}"; }
etcd_watch() { spawn "$1" etcd_watcher "${REGISTERS#etcd/}" "$2"; }
