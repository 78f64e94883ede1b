# SPDX-License-Identifier: GPL-2.0
#
# What the shared disk saw, from the log of nbdkit, when host VICTIM stopped: its last
# write, when it ended, and the first write of another host to a block that VICTIM had
# locked. All times are of one clock, in seconds since FROM. Fails unless they are in this order.
#
# VICTIM has locked the block at offset LOCKED, and all that it writes once it is CUT off. Others
# it may have handed over: every 30 s, for one, all hosts write GFS2's statfs file in turn.
#
# usage: awk -v victim=host3 -v locked=0x1a0000 -v from='2026-01-31 12:00:00.000000' \
#	[-v cut=TIME] -f requests.awk LOG

function hex(text,	i, number) {
	text = tolower(text)
	for (i = 3; i <= length(text); i++)
		number = number * 16 + index("123456789abcdef", substr(text, i, 1))
	return number
}
function seconds(time,	part) {
	split(time, part, /[ :]/)
	return part[2] * 3600 + part[3] * 60 + part[4]
}

{ time = $1 " " $2 }
$4 == "Connect" {
	sub(/^export=/, "", $5)
	gsub(/"/, "", $5)
	host[$3] = $5
}
host[$3] == "" || time < from { next }
$4 == "Disconnect" && host[$3] == victim && !end { end = time }
$4 == "Write" {
	sub(/^offset=/, "", $6)
	sub(/^count=/, "", $7)
	first = int(hex($6) / 4096)
	last = int((hex($6) + hex($7) - 1) / 4096)
	if (host[$3] == victim && !end) {
		for (block = first; block <= last; block++)
			if (block * 4096 == hex(locked) || cut && time >= cut)
				its[block]
		write = time
	} else if (host[$3] != victim && !others) {
		for (block = first; block <= last; block++)
			if (block in its)
				others = time
	}
}
END {
	if (!write || !end || !others) {
		print "# the disk saw no such thing: last write '" write \
			"', end '" end "', first write of others '" others "'"
		exit 1
	}
	if (write < cut) {
		print "# the victim wrote nothing once it was cut off"
		exit 1
	}
	printf "%.2f %.2f %.2f\n", seconds(write) - seconds(from),
		seconds(end) - seconds(from), seconds(others) - seconds(from)
	exit !(write <= end && end < others)
}
