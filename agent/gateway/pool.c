// SPDX-License-Identifier: GPL-2.0
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include "pool.h"

#define STEP	64	/* between the sizes of two classes */
#define KEPT	256	/* free blocks of each class: under 3 MiB in all */
#define CLASSES	18

/* ASan must see where each block ends, and when it is freed. */
#ifdef __SANITIZE_ADDRESS__
#define POOLED	0
#else
#define POOLED	1
#endif

struct pooled {
	size_t size;
	struct pooled *next;
	_Alignas(max_align_t) uint8_t bytes[];
};

static struct {
	struct pooled *first;
	unsigned int n;
} classes[CLASSES];

static struct pooled *block_of(void *memory)
{
	return (struct pooled *)((uint8_t *)memory - offsetof(struct pooled, bytes));
}

void *pool_malloc(size_t size)
{
	const size_t class = size / STEP;
	const int small = POOLED && class < CLASSES;
	struct pooled *block = small ? classes[class].first : NULL;

	if (block) {
		classes[class].first = block->next;
		classes[class].n--;
	} else if (size <= SIZE_MAX - sizeof(*block)) {
		block = malloc(sizeof(*block) + (small ? (class + 1) * STEP : size));
	}
	if (!block)
		return NULL;
	block->size = size;
	return block->bytes;
}

void *pool_calloc(size_t n, size_t size)
{
	void *memory = __builtin_mul_overflow(n, size, &size) ? NULL : pool_malloc(size);

	return memory ? memset(memory, 0, size) : NULL;
}

void *pool_realloc(void *memory, size_t size)
{
	void *moved = pool_malloc(size);

	if (!moved || !memory)
		return moved;
	memcpy(moved, memory, size < block_of(memory)->size ? size : block_of(memory)->size);
	pool_free(memory);
	return moved;
}

void pool_free(void *memory)
{
	struct pooled *block;
	size_t class;

	if (!memory)
		return;
	block = block_of(memory);
	class = block->size / STEP;
	if (!POOLED || class >= CLASSES || classes[class].n == KEPT) {
		free(block);
		return;
	}
	block->next = classes[class].first;
	classes[class].first = block;
	classes[class].n++;
}
