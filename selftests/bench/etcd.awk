# SPDX-License-Identifier: GPL-2.0
#
# The table against etcd, as README.md has it, from what etcd.sh printed.
# keys: how many were loaded; version: etcd's; judge: say whether the targets are met.

BEGIN {
	for (i = split("put get", operations); i; i--) {
		o = operations[i]
		name[o] = o
		name[o "-loaded"] = o " among " grouped(keys) " keys"
		name[o "-tls"] = name[o "-loaded"] ", TLS"
	}
	name["list-loaded"] = "page of 500 keys"
	name["watch"] = "put with 1,000 watchers"
	heading("etcd")
}

$1 == "memory" {
	ours = $2
	theirs = $3
	next
}

{
	row(name[$1])
	if ($2 == 64 && $7 < 4 * $8)
		below = below sprintf("; %s (%.2f)", name[$1], $7 / $8)
	if ($3 > $4 || $7 < $8)
		slower = slower sprintf("; %s (clients: %d)", name[$1], $2)
}

END {
	printf "\nWith %s keys, paxos uses %.1f MiB of memory and etcd %s uses %.1f MiB.\n",
		grouped(keys), ours / 1024, version, theirs / 1024
	if (!judge)
		exit
	print "\n| target | result |\n|---|---|"
	target("with 64 clients, four times etcd's puts and gets a second", below)
	target("no row slower than etcd, in p50 latency or per second", slower)
	target("at most half of etcd's memory",
		2 * ours > theirs ? sprintf("; %.0f %%", 100 * ours / theirs) : "")
}
