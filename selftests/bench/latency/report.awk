# SPDX-License-Identifier: GPL-2.0
#
# The tables, from what guest.sh printed; after ../compare.awk. judge: say whether the targets
# are met. Exits with 1 if anything has failed.

BEGIN {
	title["lan"] = "round trip 0.2 ms"
	title["wan"] = "round trip 20 ms"
	title["five"] = "round trip 20 ms, five voters"
	title["loss0"] = "no loss"
	title["loss2"] = "2 % loss"
	title["loss5"] = "5 % loss"
	title["behind"] = "after 3 MiB at 5 % loss"
	title["queue"] = "1 MiB, short queue"
	title["far"] = "1 MiB, round trip 100 ms"
	title["hogs"] = "eight CPU hogs"
	title["paced"] = "eight CPU hogs, with pauses"
	title["gateway0"] = "paxos-etcd"
	title["gateway2"] = "paxos-etcd, 2 % loss"
	title["etcd0"] = "etcd"
	title["etcd2"] = "etcd, 2 % loss"
	title["memory0"] = "in memory"
	title["memory2"] = "in memory, 2 % loss"
	title["corosync0"] = "corosync"
	title["corosync2"] = "corosync, 2 % loss"
}

$1 == "run" {
	key = $2 " " $3 " " $4
	runs[++n_runs] = key
	requests[key] = $5
	failed[key] = $6
	per_second[key] = $7
	p50[key] = $(8 + 50)
	p99[key] = $(8 + 99)
	slowest[key] = $NF
	if ($6)
		failures = failures sprintf("FAILED: %s: %d of %d requests\n", key, $6, $5)
}

$1 == "dropped" { dropped[$2 " " $3 " " $4] = $5 }
$1 == "failed" { failures = failures "FAILED:" substr($0, 7) "\n" }

# Sets setting, clients, host and operation.
function parse(key,  word, part) {
	split(key, word, " ")
	clients = split(word[1], part, ",") > 1 ? part[2] : 1
	setting = part[1]
	host = word[2]
	operation = word[3]
}

function place() {
	if (operation ~ /echo|floor|tcp/)
		return ""
	return setting ~ /corosync/ ? "host " host : host == 1 ? "leader" : "follower " (host - 1)
}

function all_runs(  i, key, floor) {
	print "| setting | request | from | clients | requests | failed | p50, ms | p99 | max " \
		"| p50 / floor | per second |\n|---|---|---|---|---|---|---|---|---|---|---|"
	for (i = 1; i <= n_runs; i++) {
		parse(key = runs[i])
		floor = setting " 1 " (operation ~ /put|watch/ ? "floor" : "echo")
		printf "| %s | %s | %s | %d | %d | %d | %s | %s | %s | %s | %s |\n", title[setting],
			operation, place(), clients, requests[key], failed[key], ms(p50[key]),
			ms(p99[key]), ms(slowest[key]),
			place() && (floor in p50) ? sprintf("%.2f", p50[key] / p50[floor]) : "",
			rate(per_second[key])
	}
}

# Counts the rows in compared, and in slower those in which etcd has any better figure.
function beside_etcd(  i, ours, theirs, worse) {
	for (i = 1; i <= n_runs; i++) {
		parse(ours = theirs = runs[i])
		if (!sub(/^gateway/, "etcd", theirs) || !(theirs in p50))
			continue
		if (!compared++)
			print "\n| | loss | from | clients | p50, ms | etcd | p99, ms | etcd " \
				"| per second | etcd | slower in |\n" \
				"|---|---|---|---|---|---|---|---|---|---|---|"
		worse = (p50[ours] > p50[theirs] ? ", p50" : "") \
			(p99[ours] > p99[theirs] ? ", p99" : "") \
			(per_second[ours] < per_second[theirs] ? ", rate" : "")
		slower += (worse != "")
		printf "| %s | %d %% | %s | %d | %s | %s | %s | %s | %s | %s | %s |\n", operation,
			substr(setting, 8), place(), clients, ms(p50[ours]), ms(p50[theirs]),
			ms(p99[ours]), ms(p99[theirs]), rate(per_second[ours]),
			rate(per_second[theirs]), substr(worse, 3)
	}
}

# The highest figure among the runs that match, or -1. Sets spoilt if one of them has failed.
function worst(figures, pattern,  key, found) {
	found = -1
	for (key in figures)
		if (key ~ "^" pattern "$") {
			spoilt += failed[key]
			if (figures[key] > found)
				found = figures[key]
		}
	return found
}

function goal(text, figure, unit, bound, limit,  met) {
	if (figure >= 0 && unit > 0) {
		if (!goals++)
			print "\n| | measured | target | result |\n|---|---|---|---|"
		met = bound == "most" ? figure / unit <= limit : figure / unit >= limit
		printf "| %s | %.2f | at %s %s | %s |\n", text, figure / unit, bound, limit,
			spoilt ? "FAILED" : !judge ? "" : met ? "met" : "MISSED"
	}
	spoilt = 0
}

function medians(text, above, below, limit) {
	goal(text, worst(p50, above), worst(p50, below), "most", limit)
}

function targets(  i, who) {
	medians("put on a follower / on the leader", "lan [23] put", "lan 1 put", 1.3)
	medians("watch event on a follower / on the leader", "lan [23] watch", "lan 1 watch", 1.5)
	goal("etcd's median put / ours, one client on a follower", worst(p50, "etcd0,1 2 put"),
		worst(p50, "gateway0,1 2 put"), "least", 2)
	medians("put on a follower, in round trips of 20 ms", "wan [23] put", "wan 1 echo", 1.2)
	medians("put on a follower of five voters, in round trips of 20 ms", "five [2-5] put",
		"five 1 echo", 1.7)
	medians("eight writers on the leader, in such round trips", "wan,8 1 put", "wan 1 echo", 1.15)
	medians("eight readers on the leader, in such round trips", "wan,8 1 get", "wan 1 echo", 1.15)
	goal("follower's put p99 at 2 % loss, ms", worst(p99, "loss2 2 put"), 1e6, "most", 10)
	goal("follower's rate at 5 % loss / without loss, 64 in flight",
		worst(per_second, "loss5,64 2 put"), worst(per_second, "loss0,64 2 put"), "least", 0.5)
	goal("small get on a follower after 3 MiB were written at 5 % loss, s",
		worst(slowest, "behind 2 behind"), 1e9, "most", 0.3)
	split("leader follower", who, " ")
	for (i = 1; i <= 2; i++) {
		medians("1 MiB at 100 Mbit/s with a 64 KiB queue / TCP: " who[i], "queue " i " put",
			"queue 1 tcp", 1.5)
		goal("packets dropped at that queue, %: " who[i], worst(dropped, "queue " i " put"),
			1, "most", 2)
	}
	for (i = 1; i <= 2; i++)
		medians("1 MiB on a warm path, in round trips of 100 ms: " who[i], "far " i " put",
			"far 1 echo", i == 1 ? 3 : 5)
	for (i = 1; i <= 2; i++) {
		goal("put p99 beside eight CPU hogs / median: " who[i], worst(p99, "hogs " i " put"),
			worst(p50, "hogs " i " put"), "most", 2)
		goal("the same with pauses: " who[i], worst(p99, "paced " i " put"),
			worst(p50, "paced " i " put"), "most", 2)
	}
	if (compared)
		goal("rows that are slower than etcd", slower, 1, "most", 0)
}

END {
	all_runs()
	beside_etcd()
	targets()
	if ("queue 1 tcp" in dropped)
		printf "\nOf TCP's packets, the queue dropped %.2f %%.\n", dropped["queue 1 tcp"]
	if (failures) {
		printf "\n%s", failures
		exit 1
	}
}
