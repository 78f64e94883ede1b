# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2154	# the caller's
#
# Opens the archives. For scripts that have sourced selftests/net/lib.sh, and set
# $released to this directory.

# same FILE COMMAND...: it answers what is in FILE.
same() { diff "$released/$1" <("${@:2}") >&2; }

# unpack GROUP I...: these hosts have the state and the configurations of GROUP.
unpack() {
	local i
	rm -rf "$PAXOS_RUN"/state-*
	tar -xJf "$released/$1.tar.xz" -C "$PAXOS_RUN"
	for i in "${@:2}"; do
		sed -i "s|^StateDirectory = .*/|StateDirectory = $PAXOS_RUN/|" \
			"$PAXOS_RUN/$i.conf"
	done
}

# Host 1, which is down, starts a new cluster from the archive's saved.snapshot.
restore() {
	local conf=$PAXOS_RUN/1.conf
	rm -rf "$PAXOS_RUN/state-1"
	sed -i "s/^Cluster = .*/Cluster = $(paxosctl gencluster)/" "$conf"
	on 1 paxosctl snapshot restore -c "$conf" "$PAXOS_RUN/saved.snapshot"
	cluster start 1
}

# same_restored ANSWERS COMMAND...: as `same`, but the history is gone, and so is the key
# that came after the backup. The restore has added its own keys.
same_restored() {
	diff <(sed -e '/^after /d' -e '/^in revision/,/^leases:/{//!d}' -e '/^in revision/a compacted' \
		"$released/$1") <(compacted=1 "${@:2}" | grep -v ^dlm/history/) >&2
}
