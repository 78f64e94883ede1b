# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# For tests in which hosts are copied or get other addresses.

# fresh_cluster ARGUMENT...: as for `cluster up`, in place of the last one.
fresh_cluster() {
	[ ! -e "$PAXOS_RUN/hosts" ] || cluster down
	cluster up "$@"
}

# renumber I ADDRESS: host I loses its address, and gets that one.
renumber() {
	ip -n "paxos-$1" addr flush dev eth0 scope global
	ip -n "paxos-$1" addr add "$2" dev eth0 ${3:+"$3"}
}

# table_of I: the status for people. Without a leader, the tool returns 2.
table_of() { quietly_on "$1" paxosctl status || [ $? -eq 2 ]; }

# at I ADDRESS: host I knows a member there.
at() { table_of "$1" | grep -F " $2 "; }

# hears_agent I J: host I hears both the kernel and the agent of member J.
hears_agent() {
	table_of "$1" | awk -v id="$2" '$1 == id && $4 == "up" { found = 1 }
		END { exit !found }'
}

# tally I HOOK MATCH: from now on count the packets that nft's MATCH selects.
tally() {
	on "$1" nft -f - <<-END
		table inet tally
		delete table inet tally
		table inet tally {
			chain count {
				type filter hook $2 priority 0;
				$3 counter
			}
		}
	END
}

# tallied I TEST NUMBER: compare that count, as in `tallied 1 -eq 0`.
tallied() {
	local rules
	rules=$(quietly_on "$1" nft list table inet tally) &&
		[[ $rules =~ packets\ ([0-9]+) ]] &&
		logged test "${BASH_REMATCH[1]}" "$2" "$3"
}
