# SPDX-License-Identifier: GPL-2.0
#
# Read a trace of lcov, whose sources are below the directory `top`. Print the reached lines
# of each room, and write the others to the file `unreached` as FILE:LINE:TEXT.

function row(name, hit, all) {
	return sprintf("%-32s %7d %7d %5.1f %%", name, all, hit, 100 * hit / all)
}

BEGIN {
	FS = "[:,]"
	printf "" >unreached
}

$1 == "SF" {
	file = room = substr($0, length("SF:" top) + 1)
	sub("/[^/]*$", "", room)
	for (n = 1; (getline text[n] <(top file)) > 0; n++)
		;
	close(top file)
}

$1 == "DA" {
	lines[room]++
	all_lines++
	if ($3 > 0) {
		reached[room]++
		all_reached++
	} else {
		print file ":" $2 ":" text[$2] >unreached
	}
}

END {
	printf "%-32s %7s %7s\n", "room", "lines", "reached"
	fflush()
	for (room in lines)
		print row(room, reached[room], lines[room]) | "LC_ALL=C sort"
	close("LC_ALL=C sort")
	print row("total", all_reached, all_lines)
}
