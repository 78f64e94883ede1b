# SPDX-License-Identifier: GPL-2.0
#
# usage: awk -v kind=NAME -v least='OPERATION=COUNT...' -f enough.awk HISTORY...
#
# Prints how many operations succeeded, and fails if there are too few of one.

/"result":"unknown"/ { unknown++ }
/"result":"ok"/ && !/"pop".*"value":null/ {
	match($0, /"operation":"([a-z]*)"/, found)
	count[found[1]]++
}

END {
	n = split(least, wanted, /[ =]/)
	for (i = 1; i < n; i += 2) {
		few = count[wanted[i]] < wanted[i + 1] + 0
		line = line count[wanted[i]] + 0 " " wanted[i] (few ? " (too few), " : ", ")
		failed += few
	}
	print kind ": " line unknown + 0 " unknown"
	exit failed || !n
}
