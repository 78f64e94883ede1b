# SPDX-License-Identifier: GPL-2.0
#
# What the tables against etcd and ZooKeeper share.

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

# missed: the rows that miss it, each after "; ". doubt: why this run cannot show that it is met.
function target(text, missed, doubt) {
	printf "| %s | %s |\n", text,
		missed ? "MISSED: " substr(missed, 3) : doubt ? "NOT SHOWN: " doubt : "met"
}

function heading(other) {
	printf "| | clients | p50 latency, ms | %s | p99 latency, ms | %s | per second | %s " \
		"| ratio | range |\n", other, other, other
	print "|---|---|---|---|---|---|---|---|---|---|"
}

# The current line is one of print_rows in compare.sh.
function row(title) {
	printf "| %s | %d | %s | %s | %s | %s | %s | %s | %.1f | %.1f to %.1f |\n", title,
		$2, ms($3), ms($4), ms($5), ms($6), rate($7), rate($8), $7 / $8, $9, $10
}
