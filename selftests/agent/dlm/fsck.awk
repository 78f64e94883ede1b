# SPDX-License-Identifier: GPL-2.0
#
# What `fsck.gfs2 -n -q` says, without what Linux leaves after a power cut by itself, on a
# single host and without any cluster, too:
#
#   - GFS2 makes a file in several transactions. Between them it is a block without an
#     inode, then an inode without a name. MOST of these are left out.
#   - The free space in the `statfs` file may be wrong: a journal is recovered without that
#     file's lock, which forgets what another host adds at that time.
#
# usage: awk -v most=MOST -f fsck.awk OUTPUT

# goes_on TEXT: the next line begins with this, and is no news.
function goes_on(text) {
	if ((getline line) > 0 && index(line, text) != 1)
		print line
}
# off: by how much the count in this line is wrong.
function off() { return $NF - $(NF - 3) }

/^The statfs file is wrong:$/ { statfs = 1 }
statfs {
	statfs = !/^The statfs file was not fixed\.$/
	next
}
/^Found invalid inode at block / && ++left <= most {
	block = $6
	bare[block]
	bares++
	goes_on("Block " block " (" sprintf("0x%x", block) ") was 'inode', should be free.")
	goes_on("The bitmap inconsistency was ignored.")
	next
}
/^Block [0-9]+ .* bitmap says 3 \(inode\) but FSCK saw 0 \(free\)$/ && $2 in bare { next }
/^Bitmap at block [0-9]+ .* left inconsistent$/ && $4 in bare { next }
/^RG .* free count inconsistent: is [0-9]+ should be [0-9]+$/ { free += off(); next }
/^RG .* Inode count inconsistent: is [0-9]+ should be [0-9]+$/ { inodes += off(); next }
/^Resource group counts left inconsistent$/ { next }
/^Found unlinked inode at / && ++left <= most {
	goes_on("Unlinked inode has zero size")
	goes_on("Unlinked inode left unlinked")
	next
}
{ print }
END {
	if (free != bares || inodes != -bares)
		print "wrong counts: free " free + 0 ", inodes " inodes + 0
}
