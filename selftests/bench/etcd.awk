# SPDX-License-Identifier: GPL-2.0
#
# The table against etcd, as README.md has it, from what etcd.sh printed.
# keys: how many were loaded; version: etcd's; judge: say whether the targets are met.

function grouped(number,  text) {
	text = sprintf("%.0f", number)
	while (match(text, /[0-9][0-9][0-9][0-9](,|$)/))
		text = substr(text, 1, RSTART) "," substr(text, RSTART + 1)
	return text
}

function ms(ns) {
	return ns < 1e9 ? sprintf(ns < 1e7 ? "%.2f" : ns < 1e8 ? "%.1f" : "%.0f", ns / 1e6) : \
		grouped(ns / 1e6)
}

function rate(number) {
	return number < 100 ? sprintf("%.1f", number) : grouped(number)
}

function target(text, missed) {
	printf "| %s | %s |\n", text, missed ? "MISSED: " substr(missed, 3) : "met"
}

BEGIN {
	for (i = split("put get", operations); i; i--) {
		o = operations[i]
		name[o] = o
		name[o "-loaded"] = o " among " grouped(keys) " keys"
		name[o "-tls"] = name[o "-loaded"] ", TLS"
	}
	name["list-loaded"] = "page of 500 keys"
	name["watch"] = "put with 1,000 watchers"
	print "| | clients | p50 latency, ms | etcd | p99 latency, ms | etcd | per second | etcd | ratio | range |"
	print "|---|---|---|---|---|---|---|---|---|---|"
}

$1 == "memory" {
	ours = $2
	theirs = $3
	next
}

{
	printf "| %s | %d | %s | %s | %s | %s | %s | %s | %.1f | %.1f to %.1f |\n", name[$1],
		$2, ms($3), ms($4), ms($5), ms($6), rate($7), rate($8), $7 / $8, $9, $10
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
