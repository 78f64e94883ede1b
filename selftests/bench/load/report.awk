# SPDX-License-Identifier: GPL-2.0
#
# The tables of scripts/bench-load, from the lines of guest.sh. Needs ../compare.awk.

function shown(number) {
	return number < 100 ? sprintf("%.2f", number) : grouped(number)
}

function goal(text, measured, side, bound) {
	if (measured != "")
		printf "| %s | %s | at %s %s | %s |\n", text, shown(measured), side, shown(bound),
			(side == "most" ? measured <= bound : measured >= bound) ? "met" : "MISSED"
}

function show(text, measured) {
	if (measured != "")
		printf "| %s | %s | | |\n", text, shown(measured)
}

BEGIN {
	print "| | clients | per second | p50, ms | p99 | instructions | packets |"
	print "|---|---|---|---|---|---|---|"
}

$1 == "failed" { failures = failures $0 "\n" }
$1 == "run" && NF < 9 { next }
$1 == "figure" { figure[$2] = $3 }
$1 == "run" { rates[$2] = $5; cost[$2, $3] = $6; packets[$2, $3] = $7 }
$1 == "run" && $2 !~ /idle|traced|equal|greedy/ {
	printf "| %s | %d | %s | %s | %s | %s | %.2f |\n", $2, $3, rate($5), ms($8), ms($9), grouped($6), $7
}
$1 == "run" && $2 == "sustained" { tail = $NF / 1e6 }
$1 == "run" && $2 == "greedy" { modest = $12 ? $13 / 1e8 : $4 / $5 * 10 }
$1 == "run" && $2 == "equal" {
	uneven = 0
	for (i = 10; i <= 14; i += 2)
		if ((off = sqrt((300 * $i / $4 - 100) ^ 2)) > uneven)
			uneven = off
}

END {
	print "\n| | measured | target | result |\n|---|---|---|---|"
	goal("instructions per put: library", cost["library", 256], "most", 22000)
	goal("the same with 64 clients", cost["library", 64], "most", 65000)
	goal("instructions per put: paxos-etcd", cost["paxos-etcd", 256], "most", 65000)
	goal("instructions per setData: paxos-zookeeper", cost["paxos-zookeeper", 256], "most", 100000)
	goal("p99.9 of a sustained run, ms", tail, "most", 40)
	goal("instructions per put under the leader's lock", figure["locked"], "most", 5000)
	show("instructions of the longest softirq, for " figure["served"] " packets", figure["softirq"])
	show("the most for one packet or timer", figure["step"])
	goal("instructions of the longest hold of the leader's lock", figure["lock"], "most", 300000)
	show("separate acks with 50 us of jitter: % of all messages", figure["acks"])
	goal("three overloaded hosts: % off an equal share", uneven, "most", 20)
	goal("a follower beside a greedy leader, in round trips", modest, "most", 2)
	if (rates["memory"] && rates["corosync"])
		goal("follower's rate in memory / corosync's", rates["memory"] / rates["corosync"],
		     "least", 1.5)
	show("idle: instructions a second", cost["idle", 0])
	printf "%s", failures
	exit failures != ""
}
