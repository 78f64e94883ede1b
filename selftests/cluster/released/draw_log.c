// SPDX-License-Identifier: GPL-2.0
/*
 * draw_log SEED LEVEL UPGRADE LAST >LOG: a random log for replay.c, with gaps. Up to slot
 * UPGRADE it has only what a release that knows feature level LEVEL could propose.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "../../kmod/kv/draw.h"

/* 1e1d7c9, the first with level 4, no longer writes "all" as 0. */
static bool could_propose(u8 level, const u8 *bytes, u32 len)
{
	struct kv_entry entry;

	if (kv_entry_level(bytes, len) > level)
		return false;
	return level < 4 || !kv_entry_ours(bytes, len) || kv_entry_decode(bytes, len, &entry) ||
	       entry.type != KV_HISTORY || entry.number;
}

int main(int argc, char **argv)
{
	static u8 bytes[KV_ENTRY_MAX];
	const u64 upgrade = atoi(argv[3]), last = atoi(argv[4]);
	struct random random;
	u32 len;

	random_seed(&random, strtoull(argv[1], NULL, 0));
	for (u64 slot = 1; slot <= last; slot += 1 + !random_below(&random, 8)) {
		do
			len = draw_entry(&random, slot, bytes);
		while (slot <= upgrade && !could_propose(atoi(argv[2]), bytes, len));
		fwrite(&slot, sizeof(slot), 1, stdout);
		fwrite(&len, sizeof(len), 1, stdout);
		fwrite(bytes, 1, len, stdout);
	}
	return 0;
}
