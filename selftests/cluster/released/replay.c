// SPDX-License-Identifier: GPL-2.0
/*
 * replay LOG LAST [SNAPSHOT] >SNAPSHOT: applies a log up to slot LAST, and saves the
 * store. It compiles with the store of every release. A log is a series of
 * slot (u64), length (u32) and value.
 */
#include <stdio.h>
#include <stdlib.h>
#include "kv/core/store.h"

static int input(void *file, void *bytes, size_t len)
{
	return fread(bytes, 1, len, file) == len ? 0 : -1;
}

int main(int argc, char **argv)
{
	static u8 bytes[KV_PIECE_MAX];
	static struct kv_store store;
	struct kv_result result = { .status = KV_OK };
	FILE *log = fopen(argv[1], "r");
	struct kv_view *view;
	u64 slot;
	u32 len;

#ifdef SEEDED
	kv_store_init(&store, malloc, free, 1);
#else
	kv_store_init(&store, malloc, free);
#endif
	if (argc > 3 && kv_store_load(&store, input, NULL, fopen(argv[3], "r")))
		return 1;
	while (!input(log, &slot, sizeof(slot)) && slot <= strtoull(argv[2], NULL, 10))
		if (input(log, &len, sizeof(len)) || len > sizeof(bytes) ||
		    input(log, bytes, len) ||
		    (slot > store.applied && kv_apply(&store, slot, bytes, len, &result)))
			return 1;
	view = kv_view_pin(&store);
	while ((len = kv_view_read(&store, view, bytes, sizeof(bytes))))
		fwrite(bytes, 1, len, stdout);
	return 0;
}
