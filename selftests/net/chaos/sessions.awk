# SPDX-License-Identifier: GPL-2.0
#
# usage: awk -f sessions.awk TRACE...
#
# Checks ZooKeeper's guarantees. A TRACE has what one client saw, in order:
#
#   connects HOST, expired
#   answer ZXID             zxids never go back in a session, on whichever host
#   sees PATH STAMP         nor does a node's mzxid or pzxid
#   watches PATH STAMP      the same, and a watch is set
#   event PATH              it fires once, for a change, before an answer shows that change
#   counter VALUE VERSION   equal, and never lower, if pipelined writes take effect in order
#   number NUMBER ZXID      sequence numbers are unique, and rise with the zxid

function wrong(text) {
	if (failures++ < 10)
		print gensub(/.*\//, "", 1, FILENAME) ":" FNR ": " text
}

function enough(what, count, least) {
	summary = summary (summary ? ", " : "") count + 0 " " what (count < least ? " (too few)" : "")
	failures += count < least
}

FNR == 1 { counter = 0 }

FNR == 1 || $1 == "expired" {
	zxid = connected = 0
	delete stamp
	delete armed
	delete fired
}

{ lines[$1]++ }

$1 == "connects" {
	resumed += connected
	connected = 1
	for (path in armed)
		armed[path] = "restored"
}

$1 == "answer" {
	if ($2 < zxid)
		wrong("zxid " $2 " follows " zxid)
	zxid = $2
}

$1 == "sees" || $1 == "watches" {
	if ($3 < stamp[$2] + 0 || $3 > zxid)
		wrong($2 " is at " $3 " after " stamp[$2] ", in an answer at " zxid)
	if ($2 in armed && $3 != stamp[$2])
		wrong($2 " changed from " stamp[$2] " to " $3 " without an event")
	if ($2 in fired && $3 == stamp[$2])
		wrong($2 " had an event without a change")
	stamp[$2] = $3
	delete fired[$2]
	if ($1 == "watches")
		armed[$2] = "set"
}

$1 == "event" {
	if (!($2 in armed))
		wrong("an event for " $2 " without a watch")
	restored += armed[$2] == "restored"
	delete armed[$2]
	fired[$2]
}

$1 == "counter" {
	if ($2 != $3 || $3 < counter)
		wrong("write " $2 " is version " $3 ", after version " counter)
	counter = $3
}

$1 == "number" {
	if (($2 + 0) in drawn)
		wrong("sequence number " $2 " was given out twice")
	drawn[$2 + 0] = $3
}

END {
	PROCINFO["sorted_in"] = "@ind_num_asc"
	for (number in drawn) {
		if (drawn[number] <= latest)
			wrong("sequence number " number " is older than a lower one")
		latest = drawn[number]
	}
	enough("resumed", resumed, 10)
	enough("expired", lines["expired"], 0)
	enough("events", lines["event"], 20)
	enough("of restored watches", restored, 3)
	enough("pipelined writes", lines["counter"], 20)
	enough("sequence numbers", lines["number"], 5)
	print "zookeeper sessions: " summary
	exit failures > 0
}
