# SPDX-License-Identifier: GPL-2.0
#
# usage: awk -f watches.awk HISTORY WATCH...
#
# A WATCH has the lines "REVISION REGISTER VALUE", and "REVISION compacted" where the store
# refused to go back that far. Its revisions must rise. It must have every write that was
# acknowledged or that another watcher saw, unless it was told that this was compacted, and
# no write that certainly failed or that nobody made.

function member(name) {
	return match($0, "\"" name "\":\"?[^\",}]*") ? \
		gensub(/^"[a-z]*":"?/, "", 1, substr($0, RSTART, RLENGTH)) : ""
}

function wrong(text) {
	if (failures++ < 10)
		print text
}

function happened(revision, write, source) {
	if (revision in writes && writes[revision] != write)
		wrong(source ": revision " revision " is '" write "', and also '" writes[revision] "'")
	if (write in revisions && revisions[write] != revision)
		wrong(source ": '" write "' is revision " revision ", and also " revisions[write])
	writes[revision] = write
	revisions[write] = revision
}

function was_compacted(watch, revision,    i) {
	for (i = 1; i <= gaps[watch]; i++)
		if (revision > gap_after[watch, i] && revision <= gap_end[watch, i])
			return 1
	return 0
}

BEGIN { possible["rend end"] }

ARGIND == 1 {
	if (member("operation") !~ /^(put|cas)$/ || member("result") ~ /failed|none/ ||
	    member("key") !~ /^r[0-9]/)
		next
	write = member("key") " " member("value")
	possible[write]
	if (member("result") == "ok")
		happened(member("revision"), write, "history")
	next
}

{
	watch = gensub(/.*\//, "", 1, FILENAME)
	if ($1 <= last[watch])
		wrong(watch ": revision " $1 " follows " last[watch])
	if ($2 == "compacted") {
		gap_after[watch, ++gaps[watch]] = last[watch] + 0
		gap_end[watch, gaps[watch]] = $1
	} else {
		if (!(($2 " " $3) in possible))
			wrong(watch ": nobody wrote '" $0 "'")
		happened($1, $2 " " $3, watch)
		saw[watch, $1]
		events[watch]++
	}
	last[watch] = $1
}

END {
	if (length(last) != ARGC - 2)
		wrong("a watcher saw nothing")
	for (watch in last) {
		for (revision in writes)
			if (!((watch, revision) in saw) && !was_compacted(watch, revision + 0))
				wrong(watch ": revision " revision " is missing: " writes[revision])
		print watch ": " events[watch] + 0 " of " length(writes) " writes, " \
			gaps[watch] + 0 " compactions"
		if (events[watch] < 50 || 2 * events[watch] < length(writes))
			wrong(watch ": that is too few")
	}
	exit failures > 0
}
