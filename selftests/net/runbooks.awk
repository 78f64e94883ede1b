# SPDX-License-Identifier: GPL-2.0
# Print the code blocks of a manual as "SECTION/NUMBER <tab> KIND <tab> TEXT". A block
# has one line of kind "block", with the test that it is assigned to, if any, and one
# line for each command, whose kind is the number of its host.
BEGIN { OFS = "\t" }
/^ *```/ {
	inside = !inside
	if (inside)
		print block = section "/" ++number, "block", suite
	next
}
inside && /^ *host[0-9]# / {
	sub(/^ *host/, "")
	print block, substr($0, 1, 1), substr($0, 4)
	next
}
inside && /^([a-z0-9]*[#$]|paxosctl|paxosd|systemctl) / { print block, "stray", $0 }
!inside && sub(/^#+ /, "") { section = $0; number = 0 }
{ suite = /^ *<!-- tested by .* -->$/ ? $4 : "" }
