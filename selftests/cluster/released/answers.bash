# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# What the tool of a build answers about a member. Only fields whose names stay the
# same (paxosctl(8), JSON) are taken, so the answers of two builds can be compared.
# For scripts that have sourced selftests/net/lib.sh.

# pick NAME...: these fields of each line; strings without their quotes, unless
# nothing is in them.
pick() {
	awk -v names="$*" '
		BEGIN { n = split(names, name) }
		{
			line = ""
			for (i = 1; i <= n; i++) {
				if (!match($0, "\"" name[i] \
					"\":(\"([^\"\\\\]|\\\\.)*\"|[^],}]*)"))
					continue
				skip = length(name[i]) + 3
				value = substr($0, RSTART + skip, RLENGTH - skip)
				if (value != "\"\"")
					gsub(/^"|"$/, "", value)
				line = line (line == "" ? "" : "  ") value
			}
			print line
		}'
}

# member I: its id, what it knows to be chosen, and what it has promised.
answer_member() {
	local json
	json=$(status "$1")
	pick self commit checksum epoch promised <<<"$json"
	grep -o '"member":[0-9]*,"address":"[^"]*","role":"[a-z]*"' <<<"$json" |
		pick member address role
}

# log I [OPTION...]: slot, ballot, kind, origin, and the value, or its bytes in base64. burst
# fills long values up with dots; one is enough.
answer_log() {
	quietly_on "$1" paxosctl -j log "${@:2}" |
		pick slot ballot kind origin value value_base64 | tr -s .
}

# store I [PREFIX]: all keys, with the revisions in which they were created and changed, how
# often that was, and their leases; the same as it was when "greeting" was new; and
# the leases, with their milliseconds.
answer_store() {
	local -a get=(quietly_on "$1" paxosctl -j kv get -t 60s)
	local -a fields=(key create mod version lease value value_base64)
	local first
	"${get[@]}" --prefix "${2-}" | pick "${fields[@]}"
	first=$("${get[@]}" greeting | pick create)
	echo "in revision $first:"
	if [ -n "${compacted-}" ]; then
		{ "${get[@]}" --prefix "${2-}" -r "$first" 2>&1 || true; } | grep -om1 compacted
	else
		"${get[@]}" --prefix "${2-}" -r "$first" | pick "${fields[@]}"
	fi
	echo "leases:"
	quietly_on "$1" paxosctl -j kv lease list | pick lease ttl_ms
}

# large_store I: the same below small/, and a hash of all below large/; when each
# lease was last renewed; and the maintenance mode.
answer_large_store() {
	answer_store "$1" small/
	echo "renewed:"
	quietly_on "$1" paxosctl -j kv lease list | pick lease renewed
	echo "large values:"
	quietly_on "$1" paxosctl kv get -t 60s --raw --prefix large/ | sha256sum
	echo "maintenance:"
	quietly_on "$1" paxosctl -j maintenance -t 60s | pick maintenance
}

# snapshot FILE
answer_snapshot() {
	paxosctl -j snapshot show "$1" | pick slot group cluster member epoch size
}

# generations I: the role and the generation of each member.
answer_generations() {
	status "$1" | grep -o '{"member":[0-9]*,"address"[^}]*' | pick member role generation
}

# volumes I
answer_volumes() {
	quietly_on "$1" paxosctl -j volume list -t 60s | pick volume state host name since token
}

# queues I
answer_queues() {
	quietly_on "$1" paxosctl -j queue list -t 60s | pick name items claimed delayed dead oldest
}

# reserved I: the keys of queues, fencing, volumes and services, and what the tool makes of them.
answer_reserved() {
	local prefix
	for prefix in queue/ dlm/ lock/; do
		quietly_on "$1" paxosctl -j kv get -t 60s --prefix $prefix |
			pick key create mod version lease value value_base64
	done
	echo "leases:"
	quietly_on "$1" paxosctl -j kv lease list | pick lease ttl_ms
	echo "queues:"
	answer_queues "$1"
	echo "volumes:"
	answer_volumes "$1"
	echo "fencing:"
	quietly_on "$1" paxosctl -j fence -t 60s | grep -o '{"host":[^}]*' |
		pick host name state lease lease_ms watchdog_ms program disks no_quorum
	echo "services:"
	quietly_on "$1" paxosctl -j failover list -t 60s | sed 's/{"host":/\n&/g' |
		pick service owner preferred host name state drained failures last_failure
}

# work I: empties the queue jobs of the archive level-6, and shows it after each step.
answer_work() {
	local -a tool=(quietly_on "$1" paxosctl -j) T=(-t 60s)
	local token lease
	token=$("${tool[@]}" kv get "${T[@]}" queue/jobs/claim/claimed | pick mod)
	lease=$("${tool[@]}" kv get "${T[@]}" queue/jobs/order.delay/delayed | pick lease)
	"${tool[@]}" queue ack "${T[@]}" jobs claimed "$token" | pick id
	drain_jobs "$1"
	"${tool[@]}" queue retry "${T[@]}" jobs | pick returned
	drain_jobs "$1"
	# As if the delay were over.
	quietly_on "$1" paxosctl kv lease revoke "${T[@]}" --reserved "$lease" >&2
	drain_jobs "$1"
}
drain_jobs() {
	local item
	while item=$(quietly_on "$1" paxosctl -j queue pop -t 60s --ttl 600s jobs); do
		pick id value deliveries <<<"$item"
		on "$1" paxosctl queue ack -t 60s jobs "$(field id "$item")" "$(field token "$item")" >&2
	done
	answer_queues "$1"
}
