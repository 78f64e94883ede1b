/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_HEAP_H
#define _PAXOS_KV_HEAP_H

/*
 * Memory for keys, versions and leases. kmalloc() would round them up to a power of
 * two, and one long-lived object would pin a slab for good. Here sizes are rounded up
 * by at most an eighth, and the store moves objects out of sparse slabs (move.c).
 */

#include <linux/list.h>
#include <linux/types.h>

#define KV_CLASSES	112	/* steps of 8 up to 128 bytes, then eight for each doubling */
#define KV_CELL_MAX	(512U << 10)	/* of the last class */

enum kv_kind {
	KV_KIND_KEY = 1,
	KV_KIND_VERSION,
	KV_KIND_LEASE,
};

/**
 * struct kv_class - the slabs whose cells have one size
 * @open: those with a free cell. The first one is filled, the last one emptied
 * @holes: free cells in all of them
 * @size: of a cell; 0: the class was never used
 * @cells: in a slab
 * @bytes: of a slab
 */
struct kv_class {
	struct list_head open;
	u64 holes;
	u32 size;
	u32 cells;
	u32 bytes;
};

/**
 * struct kv_heap - where the objects of a store are
 * @page: the page size, which the caller sets while the store is empty. If it is 0,
 *        each object is an allocation of its own, which suits sanitizers
 * @wipes: freed cells are cleared; set by the caller
 * @turn: the class whose objects were moved last
 * @taken: bytes of all slabs, and of objects that are too large for one
 * @above: @taken when an entry found it above its bound, until it is below again
 * @holes: bytes of all free cells
 * @floor: how many of those may remain after moving: one slab's worth for each class
 * @classes: by size
 */
struct kv_heap {
	u32 page;
	bool wipes;
	u32 turn;
	u64 taken;
	u64 above;
	u64 holes;
	u64 floor;
	struct kv_class classes[KV_CLASSES];
};

#endif
