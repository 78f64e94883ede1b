# SPDX-License-Identifier: GPL-2.0
#
# usage: awk -f queries.awk TRACE...
#
# Checks Consul's blocking queries. A TRACE has what one client saw (clients/consul_query.h):
#
#   sees CHANGE PATH FROM TO   an answer showed a creation, update or deletion; its index rose
#   misses CHANGE PATH FROM    reads have long shown the change, and the query still blocks
#   fails                      an error, or the gateway died; the client asks again

function wrong(text) {
	if (failures++ < 10)
		print gensub(/.*\//, "", 1, FILENAME) ":" FNR ": " text
}

$1 == "sees" { seen[$2]++ }
$1 == "sees" && $5 <= $4 { wrong("the " $2 " of " $3 " has index " $5 ", after " $4) }
$1 == "misses" { wrong("a query at index " $4 " missed the " $2 " of " $3) }
$1 == "fails" { resumed++ }

END {
	n = split("creation update deletion", changes)
	for (i = 1; i <= n; i++) {
		few = seen[changes[i]] < 3
		line = line seen[changes[i]] + 0 " " changes[i] "s" (few ? " (too few), " : ", ")
		failures += few
	}
	print "blocking queries: " line resumed + 0 " resumed"
	exit failures > 0
}
