# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154	# clients.bash's
#
# Clients of paxos-zookeeper, which runs on a host from the first time that they begin there.

LEAST[zookeeper]='get=40 put=20 cas=3'

zookeeper_prepare() { enable_daemon "$1" paxos-zookeeper paxos-zookeeper; }
zookeeper_record() {
	HOME_HOST=/run/netns/paxos-$1 TRACE=$kept/trace-${!#} \
		spawn "$1" zookeeper_recorder "${@:2}"
}
