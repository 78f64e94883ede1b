#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# DSCP marks the kernel's datagrams and the agent's heartbeats on both links, but not TCP.

. "${BASH_SOURCE[0]%/*}/lib.sh"
. "${BASH_SOURCE[0]%/*}/reload.bash"

# count_marks ip|ip6 DSCP: from now on count what host 1 sends.
count_marks() {
	on 1 nft -f - <<-END
		flush ruleset
		table $1 marks {
			chain sent {
				type filter hook output priority 0;
				meta l4proto udp $1 dscp != $2 counter comment "wrong"
				meta l4proto tcp $1 dscp != 0 counter comment "wrong"
				oifname eth0 udp sport 7400 counter comment "wanted"
				oifname eth0 udp sport 7401 counter comment "wanted"
				oifname eth1 udp sport 7400 counter comment "wanted"
				oifname eth1 udp sport 7401 counter comment "wanted"
				tcp sport 7401 counter comment "wanted"
			}
		}
	END
}

sent_every_kind() {
	quietly_on 1 nft list ruleset >"$work/marks" &&
		not grep 'packets 0 .*wanted' "$work/marks"
}

# marks ip|ip6 DSCP ADDRESS: of host 1.
marks() {
	count_marks "$1" "$2"
	on 2 bash -c ": </dev/tcp/$3/7401"
	until_true sent_every_kind
	not grep 'packets [1-9].*wrong' "$work/marks"
}

IPv4_is_marked() {
	cluster up 2 --links 2 --set DSCP=ef
	marks ip ef 10.77.0.1
}

a_reload_takes_the_mark_away() {
	sed -i /^DSCP/d "$PAXOS_RUN/1.conf"
	reload 1
	marks ip 0 10.77.0.1
}

IPv6_is_marked() {
	cluster down
	cluster up 2 -6 --links 2 --set DSCP=63
	marks ip6 63 fd77::1
}

run_tests IPv4_is_marked \
	a_reload_takes_the_mark_away \
	IPv6_is_marked
