// SPDX-License-Identifier: GPL-2.0
#include <linux/bitops.h>
#include <linux/minmax.h>
#include "internal.h"

#define SLAB_PAGES_MIN	4	/* kmalloc() would put smaller ones into slabs of its own */
#define SLAB_TAIL	32	/* at most this fraction of a slab is left over */
#define CELL_PAGES_MAX	8	/* beyond this, rounding up to pages wastes under an eighth */

#define TAG_KIND	3UL
#define TAG_ALONE	4UL
#define TAG_SHIFT	3

/*
 * @tag: the enum kv_kind of @object, plus the address of its slab; or TAG_ALONE plus
 * the size of the allocation. In a free cell: the next free one.
 */
struct cell {
	unsigned long tag;
	u64 object[];
};

/**
 * struct kv_slab - cells of one class
 * @list: in &kv_class.open, unless it is full
 * @class: of the cells
 * @free: the first free cell, or NULL
 * @used: how many cells are not free
 * @scan: the cell at which kv_heap_stray() resumes
 * @cells: the cells
 */
struct kv_slab {
	struct list_head list;
	struct kv_class *class;
	struct cell *free;
	u32 used;
	u32 scan;
	u64 cells[];
};

#define object_cell(at)	list_entry((void *)(at), struct cell, object)
#define list_slab(at)	list_entry(at, struct kv_slab, list)

static struct kv_slab *cell_slab(const struct cell *cell)
{
	return (struct kv_slab *)(cell->tag & ~TAG_KIND);
}

static struct cell *slab_cell(struct kv_slab *slab, u32 index)
{
	return (void *)slab->cells + index * slab->class->size;
}

static void class_init(struct kv_heap *heap, struct kv_class *class, u32 size)
{
	u32 bytes = (SLAB_PAGES_MIN - 1) * heap->page;

	do {
		bytes += heap->page;
		class->cells = (bytes - sizeof(struct kv_slab)) / size;
	} while (bytes - class->cells * size > bytes / SLAB_TAIL);
	INIT_LIST_HEAD(&class->open);
	class->size = size;
	class->bytes = bytes;
	heap->floor += class->cells * size;
}

static struct kv_class *class_of(struct kv_heap *heap, u32 size)
{
	u32 shift = fls((size - 1) | 127) - 4;
	u32 steps = (size - 1) >> shift;
	struct kv_class *class = &heap->classes[8 * (shift - 3) + steps];

	if (!class->size)
		class_init(heap, class, (steps + 1) << shift);
	return class;
}

static void *heap_grow(struct kv_store *store, u32 bytes)
{
	void *memory = kv_reclaim_first(store, bytes) ? NULL : store->alloc(bytes);

	if (memory)
		store->heap.taken += bytes;
	return memory;
}

static void heap_shrink(struct kv_store *store, void *memory, u32 bytes)
{
	store->heap.taken -= bytes;
	store->free(memory);
}

static bool slab_add(struct kv_store *store, struct kv_class *class)
{
	struct kv_slab *slab = heap_grow(store, class->bytes);
	struct cell *cell;
	u32 i;

	if (!slab)
		return false;
	*slab = (struct kv_slab){ .class = class };
	for (i = class->cells; i--; slab->free = cell) {
		cell = slab_cell(slab, i);
		cell->tag = (unsigned long)slab->free;
	}
	list_add(&slab->list, &class->open);
	class->holes += class->cells;
	store->heap.holes += class->cells * class->size;
	return true;
}

static void slab_drop(struct kv_store *store, struct kv_slab *slab)
{
	struct kv_class *class = slab->class;

	list_del_init(&slab->list);
	class->holes -= class->cells;
	store->heap.holes -= class->cells * class->size;
	heap_shrink(store, slab, class->bytes);
}

/* @class must have a hole. */
static void *class_take(struct kv_heap *heap, struct kv_class *class, enum kv_kind kind)
{
	struct kv_slab *slab = list_slab(class->open.next);
	struct cell *cell = slab->free;

	slab->free = (struct cell *)cell->tag;
	if (!slab->free)
		list_del_init(&slab->list);
	slab->used++;
	class->holes--;
	heap->holes -= class->size;
	cell->tag = (unsigned long)slab | kind;
	return cell->object;
}

/* Memory for an object, which is not cleared; NULL: see kv_apply() on -ENOMEM. */
void *kv_heap_get(struct kv_store *store, enum kv_kind kind, u32 size)
{
	struct kv_heap *heap = &store->heap;
	struct kv_class *class;
	struct cell *cell;

	if (!heap->page)
		return store->alloc(size);
	size += sizeof(*cell);
	if (size <= min(CELL_PAGES_MAX * heap->page, KV_CELL_MAX)) {
		class = class_of(heap, size);
		if (!class->holes && !slab_add(store, class))
			return NULL;
		return class_take(heap, class, kind);
	}
	size = (size + heap->page - 1) & -heap->page;
	cell = heap_grow(store, size);
	if (!cell)
		return NULL;
	cell->tag = size << TAG_SHIFT | TAG_ALONE | kind;
	return cell->object;
}

void kv_heap_put(struct kv_store *store, void *object)
{
	struct kv_class *class;
	struct kv_slab *slab;
	struct cell *cell;

	if (!store->heap.page) {
		store->free(object);
		return;
	}
	cell = object_cell(object);
	if (cell->tag & TAG_ALONE) {
		heap_shrink(store, cell, cell->tag >> TAG_SHIFT);
		return;
	}
	slab = cell_slab(cell);
	class = slab->class;
	if (store->heap.wipes)
		memset(object, 0, class->size - sizeof(*cell));
	if (!slab->free)
		list_add(&slab->list, &class->open);
	cell->tag = (unsigned long)slab->free;
	slab->free = cell;
	class->holes++;
	store->heap.holes += class->size;
	/* The only open slab stays, or each put and deletion could allocate and free it. */
	if (!--slab->used && class->holes > class->cells)
		slab_drop(store, slab);
}

/* Are so many cells free that objects should be moved? */
bool kv_heap_sparse(const struct kv_store *store)
{
	return store->heap.holes > store->heap.floor + min(store->used, store->limit) / 16;
}

/**
 * kv_heap_stray() - choose an object to move
 * @store: kv_heap_sparse() holds, so some class has more holes than a slab has cells
 * @kind: gets the kind of the object
 *
 * Return: an object of the last open slab of such a class, for kv_heap_copy(); NULL:
 * that slab was empty, and has been freed.
 */
void *kv_heap_stray(struct kv_store *store, enum kv_kind *kind)
{
	struct kv_heap *heap = &store->heap;
	struct kv_class *class;
	struct kv_slab *slab;
	struct cell *cell;

	while (class = &heap->classes[heap->turn], class->holes <= class->cells)
		heap->turn = (heap->turn + 1) % KV_CLASSES;
	slab = list_slab(class->open.prev);
	if (!slab->used) {
		slab_drop(store, slab);
		return NULL;
	}
	while (cell = slab_cell(slab, slab->scan), !(cell->tag & TAG_KIND))
		slab->scan = (slab->scan + 1) % class->cells;
	*kind = cell->tag & TAG_KIND;
	return cell->object;
}

/* Copy a stray @object into another slab, and count the work in *@steps. */
void *kv_heap_copy(struct kv_store *store, const void *object, u32 *steps)
{
	const struct cell *cell = object_cell(object);
	struct kv_class *class = cell_slab(cell)->class;

	*steps += 1 + class->size / 1024;
	return memcpy(class_take(&store->heap, class, cell->tag & TAG_KIND), object,
		      class->size - sizeof(*cell));
}

/* Free the empty slabs that are left after the last kv_heap_put(). */
void kv_heap_clear(struct kv_store *store)
{
	struct kv_class *class = store->heap.classes;

	for (; class < store->heap.classes + KV_CLASSES; class++)
		if (class->holes)
			slab_drop(store, list_slab(class->open.next));
}
