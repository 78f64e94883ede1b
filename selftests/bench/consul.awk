# SPDX-License-Identifier: GPL-2.0
#
# The tables against Consul, as README.md has them, from what consul.sh printed.
# keys: how many were loaded; waiting: how many blocking queries; version: of Consul.

function memory_row(title, our_kib, their_kib) {
	printf "| %s | %s | %s | %.2f |\n", title, mib(our_kib), mib(their_kib), our_kib / their_kib
}

function rate_target(text, operation, factor,  ratio) {
	ratio = our_rate[operation] / their_rate[operation]
	target("with 64 clients, " text, ratio < factor ? sprintf("; %.2f", ratio) : "")
}

BEGIN {
	name["put"] = "put"
	name["get"] = "consistent get"
	name["dns"] = "DNS query"
	heading("Consul")
}

$1 == "paxos" { ours = $2; agents = $3; gateways = $4; our_rss = $5 }
$1 == "consul" { theirs = $2; their_rss = $3 }
$1 == "loaded" { our_start = $2; their_start = $3 }
$1 == "unrelated" { alone = $7; crowded = $8; lowest = $9; highest = $10 }
$1 ~ /^(native|guest)-/ { puts[$1] = $2; gets[$1] = $3; answers[$1] = $4; anonymous[$1] = $5 }
$1 in name { row(name[$1]) }
$1 in name && $2 == 64 { our_rate[$1] = $7; their_rate[$1] = $8 }

END {
	kernel = ours - agents - gateways
	print "\n| MiB per member, with " grouped(keys) " keys | paxos | Consul | ratio |"
	print "|---|---|---|---|"
	memory_row("after loading them", our_start, their_start)
	memory_row("after the last run", ours, theirs)
	printf "| its parts | kernel %s, paxosd %s, gateway %s | | |\n", mib(kernel), mib(agents),
		mib(gateways)
	memory_row("with mapped files: RSS, and for paxos the kernel", kernel + our_rss, their_rss)
	memory_row("Consul outside the guest", ours, anonymous["native-other"])
	print "\n| waiting queries | puts per second | without them | cost of a put | range |"
	print "|---|---|---|---|---|"
	printf "| %s | %s | %s | %.2f | %.2f to %.2f |\n", grouped(waiting), rate(crowded),
		rate(alone), alone / crowded, lowest, highest
	distortion_heading("Consul")
	distortion("put", puts)
	distortion("get", gets)
	distortion("dns", answers)
	print "\n| target, in the guest, against " version " | result |\n|---|---|"
	rate_target("three times Consul's puts a second", "put", 3)
	rate_target("three times its consistent gets", "get", 3)
	rate_target("twice its DNS answers", "dns", 2)
	target("at most a third of its memory",
		3 * ours > theirs ? sprintf("; %.0f %%", 100 * ours / theirs) : "")
	target("5,000 waiting queries at most double the cost of a put",
		alone > 2 * crowded ? sprintf("; %.2f", alone / crowded) : "",
		waiting < 5000 ? "fewer were waiting" : "")
}
