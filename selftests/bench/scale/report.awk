# SPDX-License-Identifier: GPL-2.0
# Lines of NAME SIZE FIGURE as a table: a row for each name, with its target.

$1 !~ /^(overtook|readers_at_sweep)/ {
	if (!($1 in first)) {
		names[++n] = $1
		first[$1] = $3
	}
	last[$1] = $3
	if ($3 > most[$1])
		most[$1] = $3
	row[$1] = row[$1] sprintf(" %d: %.0f;", $2, $3)
}

function verdict(text, met) {
	return text (met ? "" : " MISSED")
}

END {
	for (i = 1; i <= n; i++) {
		name = names[i]
		note = ""
		if (name ~ /^keep_beside_/)
			note = verdict("target 100 M", most[name] <= 1e8)
		else if (name ~ /^(put|get|page|put_beside_watches|previous|(kernel_)?(pop|lock))$/)
			note = verdict(sprintf("x %.2f, target 2", last[name] / first[name]),
				       last[name] <= 2 * first[name])
		printf "%-22s%s %s\n", name, row[name], note
	}
}
