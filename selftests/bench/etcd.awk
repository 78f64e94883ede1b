# SPDX-License-Identifier: GPL-2.0
#
# The table against etcd, from what etcd.sh printed. judge: say whether the targets are met.

function verdict(ratio, least) {
	return sprintf("%.1f x%s", ratio, !judge ? "" : \
		sprintf(" (at least %d)%s", least,
			ratio >= least ? ": met" : ": MISSED"))
}

BEGIN {
	printf "%-26s %19s %19s %19s\n%-26s", "etcd's API", "median, ms",
		"99th percentile, ms", "a second", "clients"
	for (i = 0; i < 3; i++)
		printf " %9s %9s", "paxos", "etcd"
	print ""
	least["put", 1] = least["put", 64] = 2
	least["get", 1] = 4
	least["get", 64] = 3
}

$1 == "memory" {
	printf "%-26s %9.1f %9.1f  %s\n", "memory, MiB", $2 / 1024, $3 / 1024,
		verdict($3 / $2, 3)
	next
}

{
	printf "%-20s %5d %9.2f %9.2f %9.2f %9.2f %9.0f %9.0f  %s\n", $1, $2,
		$3 / 1e6, $4 / 1e6, $5 / 1e6, $6 / 1e6, $7, $8,
		verdict($2 == 1 ? $4 / $3 : $7 / $8, least[$1, $2])
}
