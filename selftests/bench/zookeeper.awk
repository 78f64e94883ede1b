# SPDX-License-Identifier: GPL-2.0
#
# The tables against ZooKeeper, as README.md has them, from what zookeeper.sh printed.
# nodes: how many were loaded; versions: of ZooKeeper and Java.

BEGIN {
	name["set"] = "setData"
	name["create"] = "sequential create, one parent"
	name["create-apart"] = "sequential create, 64 parents"
	name["get"] = "getData"
	name["set-pipelined"] = "setData, 64 in flight"
	heading("ZooKeeper")
}

$1 == "paxos" { ours = $2; agents = $3; gateways = $4; compacted = $5 }
$1 == "zookeeper" { theirs = $2; rss = $3; pss = $4; heap = $5 }
$1 == "loaded" { our_start = $2; their_start = $3 }
$1 ~ /^(native|guest)-/ { sets[$1] = $2; gets[$1] = $3; anonymous[$1] = $4 }
$1 == "warm" { warm = $2; steady = $3; jit = $4 }

$1 in name {
	row(name[$1])
	if ($2 == 64) {
		our_rate[$1] = $7
		their_rate[$1] = $8
	}
	if ($2 == 64 && $1 != "get" && $7 < 2 * $8)
		writes = writes sprintf("; %s (%.2f)", name[$1], $7 / $8)
	if ($2 == 64 && $1 == "get" && $7 < $8)
		reads = sprintf("; %.2f", $7 / $8)
}

END {
	print "\n| MiB per member, with " grouped(nodes) " nodes | paxos | ZooKeeper | ratio |"
	print "|---|---|---|---|"
	printf "| after loading them | %s | %s | %.2f |\n", mib(our_start), mib(their_start),
		our_start / their_start
	printf "| after the last run | %s | %s | %.2f |\n", mib(ours), mib(theirs), ours / theirs
	printf "| its parts | kernel %s, paxosd %s, gateway %s | | |\n",
		mib(ours - agents - gateways), mib(agents), mib(gateways)
	printf "| without garbage | history compacted: %s | live heap alone: %s | |\n",
		mib(compacted), heap ? mib(heap) : "unknown"
	printf "| with mapped files | | PSS %s, RSS %s | |\n", mib(pss), mib(rss)
	printf "| ZooKeeper outside the guest | | %s | %.2f |\n", mib(anonymous["native-other"]),
		ours / anonymous["native-other"]
	distortion_heading("ZooKeeper")
	distortion("set", sets)
	distortion("get", gets)
	printf "\n%s, with the JVM's default settings and forceSync.\n", versions
	printf "After %d s of warm-up, %s; compiling took %d %% of the JVMs' time.\n", warm,
		steady ? "its rates had stopped rising" : "IT WAS NOT WARM YET (raise WARM_UP)", jit
	cold = steady ? "" : "the JVMs were not warm"
	print "\n| target, in the guest | result |\n|---|---|"
	target("with 64 clients, twice ZooKeeper's writes a second", writes, cold)
	target("with 64 clients, at least as many reads", reads, cold)
	target("at most a fifth of ZooKeeper's memory",
		nodes == 100000 && 5 * ours > theirs ? sprintf("; %.0f %%", 100 * ours / theirs) : "",
		nodes == 100000 ? cold : "the target is for 100,000 nodes")
}
