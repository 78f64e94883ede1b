# SPDX-License-Identifier: GPL-2.0
#
# What the tables against etcd, ZooKeeper and Consul share.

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

# For one of the three members.
function mib(kib) {
	return sprintf("%.1f", kib / 3 / 1024)
}

function distortion_heading(other) {
	print "\n| 64 clients | " other " outside the guest, per second | the guest slows it by " \
		"| and the gateway on the fake kernel by | ratio, corrected |"
	print "|---|---|---|---|---|"
}

# rates: of the operation, from a yardstick.sh. our_rate and their_rate have those in the guest.
function distortion(operation, rates,  theirs, ours) {
	theirs = rates["native-other"] / their_rate[operation]
	ours = rates["native-fake"] / rates["guest-fake"]
	printf "| %s | %s | %.0f | %.0f | %.1f |\n", name[operation], rate(rates["native-other"]),
		theirs, ours, our_rate[operation] / their_rate[operation] * ours / theirs
}
