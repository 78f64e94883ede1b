# SPDX-License-Identifier: GPL-2.0
#
# Of the lines in which a kernel complains, drop those that are known to be about its own code,
# each with its "Call Trace:".

# Linux 6.1's fs/dlm warns about its memcpy() of a message that arrives during recovery.
/WARNING: .*dlm_add_requestqueue/ { known = 1; next }

# Linux 7.3 allocates swap tables in reclaim, with these flags, which can fail. All such warnings
# share one rate limit, so this one can hide another for 10 s.
/page allocation failure: order:0,.*GFP_KERNEL.__GFP_HIGH.__GFP_ZERO.__GFP_COMP.__GFP_NOMEMALLOC/ {
	known = 1
	next
}

!(known && /Call Trace:/) { print }
{ known = 0 }
