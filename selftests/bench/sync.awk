# SPDX-License-Identifier: GPL-2.0
#
# The part of report.awk that is about what sync.sh printed. It must be named first.

$1 == "fast.idle" {
	sync_idle = $2
	next
}

$1 == "slow.pipeline" {
	sync_rate[$2] = 1e9 / $4
	next
}

$1 ~ /^(fast|slow|plain|wireguard)\./ {
	sync_cost[$1, $2] = $3
	sync_mean[$1, $2] = $4
	sync_p50[$1, $2] = $5
	sync_p99[$1, $2] = $6
	next
}

# Three members write one block as the agent does, and a datagram goes to two and back.
function sync_floor(size) {
	return 3 * sync_cost["fast.sync_request", 4096] + median["echo_fanout", size]
}

function sync_row(name, small, large, text) {
	printf "%-26s %9s %9s  %s\n", name, small, large, text
}

function sync_latency(disk, key) {
	key = disk ".steady.commit_sync" SUBSEP 64
	sync_row("commit_sync, " disk " disk", sync_p50[key], sync_p99[key],
		target(key, sync_p99[key] / sync_p50[key], "p50", 2, 1))
}

function sync_encryption(ours, plain, tunnel) {
	ours = "fast.commit_sync"
	plain = "plain.commit_sync"
	tunnel = "wireguard.commit_sync"
	sync_row("  unencrypted", sync_cost[plain, 64], sync_cost[plain, 1024],
		"commit_sync takes " target(ours, sync_cost[ours, 64] / sync_cost[plain, 64],
			"this", 1.15, 1))
	sync_row("  over WireGuard instead", sync_cost[tunnel, 64], sync_cost[tunnel, 1024], "")
	sync_row("p50, ns", sync_p50[ours, 64], sync_p50[ours, 1024],
		target(ours, sync_p50[ours, 64] / sync_p50[tunnel, 64], "WireGuard", 1, 1))
	sync_row("  unencrypted", sync_p50[plain, 64], sync_p50[plain, 1024], "")
	sync_row("  over WireGuard instead", sync_p50[tunnel, 64], sync_p50[tunnel, 1024], "")
}

function sync_table(commit, request) {
	commit = "fast.commit_sync"
	request = sync_p50["slow.sync_request", 4096]
	sync_row("sync, instructions", "64 B", "1024 B", "")
	sync_row("sync_floor", sync_floor(64), sync_floor(1024), "")
	sync_row("commit_sync", sync_cost[commit, 64], sync_cost[commit, 1024],
		target(commit, sync_cost[commit, 64] / sync_floor(64), "sync_floor",
			1.5, 1))
	sync_row("  mean, with new segments", sync_mean["fast.steady.commit_sync", 64],
		"", "")
	sync_encryption()
	sync_row("idle, in a second", sync_idle, "",
		"at most 4000000" verdict(sync_idle <= 4e6))
	sync_row("sync, ns", "p50", "p99", "")
	sync_latency("fast")
	sync_latency("slow")
	sync_row("one request, slow disk", request, sync_p99["slow.sync_request", 4096],
		"commit_sync takes " target(commit,
			sync_p50["slow.steady.commit_sync", 64] / request, "this", 1.2, 1))
	sync_row("sync, outstanding", 64, 1024, "")
	sync_row("commits/s, slow disk", int(sync_rate[64]), int(sync_rate[1024]),
		target(commit, sync_rate[1024] / sync_rate[64], "64", 1.7, 0))
	print ""
}

function sync_sizes_json(name, small, large) {
	return sprintf("  \"%s\": {\"64\": %d, \"1024\": %d},\n", name, small, large)
}

function sync_latency_json(name, key) {
	return sprintf("  \"%s\": {\"p50\": %d, \"p99\": %d},\n", name,
		sync_p50[key], sync_p99[key])
}

function sync_json() {
	return sync_sizes_json("commit_sync", sync_cost["fast.commit_sync", 64],
			sync_cost["fast.commit_sync", 1024]) \
		sync_sizes_json("commit_sync_plain", sync_cost["plain.commit_sync", 64],
			sync_cost["plain.commit_sync", 1024]) \
		sync_sizes_json("commit_sync_wireguard", sync_cost["wireguard.commit_sync", 64],
			sync_cost["wireguard.commit_sync", 1024]) \
		sync_sizes_json("sync_floor", sync_floor(64), sync_floor(1024)) \
		sync_latency_json("sync_fast_ns", "fast.steady.commit_sync" SUBSEP 64) \
		sync_latency_json("sync_slow_ns", "slow.steady.commit_sync" SUBSEP 64) \
		sync_latency_json("sync_request_ns", "slow.sync_request" SUBSEP 4096) \
		sync_sizes_json("sync_per_s_by_outstanding", sync_rate[64],
			sync_rate[1024]) \
		sprintf("  \"sync_idle_per_s\": %d,\n", sync_idle)
}
