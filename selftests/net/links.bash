# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2154 # work is from lib.sh
#
# For tests of clusters with two networks: scripts/cluster up --links 2.

# of I J NAME: a field of member J in the status of host I.
of() {
	local json
	json=$(status "$1") && field "$3" "${json#*\{\"member\":"$2",}"
}

# shows I J NAME VALUE
shows() { [ "$(of "$1" "$2" "$3")" = "$4" ]; }

# fine I...: status --check finds nothing wrong there.
fine() {
	local i
	for i; do
		quietly_on "$i" paxosctl status --check >&2 || return
	done
}

# complains I TEXT: status --check says just that, and exits with 1.
complains() {
	local said code=0
	said=$(quietly_on "$1" paxosctl status --check) || code=$?
	echo "$said" >&2
	[ $code -eq 1 ] && [ "$said" = "group 1: $2" ]
}

# lost LINK J: how the tool says that this link to member J is down.
lost() { echo "link $1 to member $2 (10.$((76 + $1)).0.$2:7400) is down"; }

# commits I [OPTION...]: values that host I proposes with burst are chosen.
commits() {
	on "$1" burst -n 5 -r $((PATIENCE * 1000)) -t $((PATIENCE * 1000)) "${@:2}" \
		"from-$1-$RANDOM" >"$work/commits"
	all_chosen "$work/commits" 5
}
