// SPDX-License-Identifier: GPL-2.0
#include <search.h>

/* Linux retries for ever up to this size, if the caller may sleep. */
#define COSTLY (8 * PAGE_SIZE)

static void *vmalloced;

static void *memory_get(size_t size, gfp_t gfp, bool may_fail)
{
	if (gfpflags_allow_blocking(gfp))
		might_sleep();
	if (may_fail && one_in(this_host->allocation_one_in)) {
		reached("an allocation fails");
		return NULL;
	}
	return gfp & __GFP_ZERO ? calloc(1, size) : malloc(size);
}

static bool memory_gives_up(gfp_t gfp)
{
	return !gfpflags_allow_blocking(gfp) || gfp & (__GFP_NORETRY | __GFP_RETRY_MAYFAIL);
}

void *kmalloc(size_t size, gfp_t gfp)
{
	if (this_host->fragmented && size > SZ_16K) {
		reached("contiguous memory is refused");
		return NULL;
	}
	return memory_get(size, gfp, memory_gives_up(gfp) || size > COSTLY);
}

static int address_compare(const void *a, const void *b)
{
	return (a > b) - (a < b);
}

void *__vmalloc(size_t size, gfp_t gfp)
{
	void *bytes = memory_get(size, gfp | __GFP_DIRECT_RECLAIM, memory_gives_up(gfp));

	if (bytes)
		tsearch(bytes, &vmalloced, address_compare);
	return bytes;
}

void *kvmalloc(size_t size, gfp_t gfp)
{
	if (size <= PAGE_SIZE || !gfpflags_allow_blocking(gfp))
		return kmalloc(size, gfp);
	return kmalloc(size, gfp | __GFP_NORETRY) ?: __vmalloc(size, gfp);
}

bool is_vmalloc_addr(const void *bytes)
{
	return tfind(bytes, &vmalloced, address_compare);
}

void vfree(const void *bytes)
{
	tdelete(bytes, &vmalloced, address_compare);
	kfree(bytes);
}

struct mempool {
	void *(*alloc)(gfp_t gfp, void *context);
	void (*release)(void *element, void *context);
	void *context;
	int n, size;
	void *elements[];
};

mempool_t *mempool_create(int size, void *(*alloc)(gfp_t gfp, void *context),
			  void (*release)(void *element, void *context), void *context)
{
	mempool_t *pool = malloc(struct_size(pool, elements, size));

	*pool = (mempool_t){ alloc, release, context, 0, size };
	while (pool->n < size && (pool->elements[pool->n] = alloc(GFP_KERNEL, context)))
		pool->n++;
	if (pool->n == size)
		return pool;
	mempool_destroy(pool);
	return NULL;
}

void mempool_destroy(mempool_t *pool)
{
	while (pool && pool->n)
		pool->release(pool->elements[--pool->n], pool->context);
	free(pool);
}

/* Only for callers that do not wait. */
void *mempool_alloc(mempool_t *pool, gfp_t gfp)
{
	WARN_ON_ONCE(gfpflags_allow_blocking(gfp));
	return pool->alloc(gfp, pool->context) ?: pool->n ? pool->elements[--pool->n] : NULL;
}

void mempool_free(void *element, mempool_t *pool)
{
	if (pool->n < pool->size)
		pool->elements[pool->n++] = element;
	else
		pool->release(element, pool->context);
}
