# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154	# clients.bash's
#
# Clients of paxos-consul, which runs on a host from the first time that they begin there.

LEAST[consul]='get=40 put=20 cas=3 acquire=3 release=2'

consul_prepare() {
	[ -e "$PAXOS_RUN/etc-$1/consul.conf" ] ||
		printf '%s\n' "NodeName = host$1" 'MinSessionTTL = 1s' \
			>"$PAXOS_RUN/etc-$1/consul.conf"
	enable_daemon "$1" paxos-consul paxos-consul
}
consul_record() {
	HOME_HOST=/run/netns/paxos-$1 TRACE=$kept/queries-${!#} spawn "$1" consul_recorder "${@:2}"
}
