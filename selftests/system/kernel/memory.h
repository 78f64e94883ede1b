/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _KERNEL_MEMORY_H
#define _KERNEL_MEMORY_H

#include "base.h"

typedef unsigned int gfp_t;

#define __GFP_DIRECT_RECLAIM	0x01u
#define __GFP_NORETRY		0x02u
#define __GFP_ZERO		0x04u
#define __GFP_NOWARN		0x08u
#define __GFP_ACCOUNT		0x10u
#define __GFP_RETRY_MAYFAIL	0x40u
#define GFP_ATOMIC		0x80u
#define GFP_NOWAIT		0x100u
#define GFP_NOIO		__GFP_DIRECT_RECLAIM
#define GFP_KERNEL		(__GFP_DIRECT_RECLAIM | 0x200u)
#define GFP_KERNEL_ACCOUNT	(GFP_KERNEL | __GFP_ACCOUNT)

#define PAGE_SHIFT		12
#define PAGE_SIZE		(1UL << PAGE_SHIFT)
#define PAGE_ALIGN(size)	ALIGN(size, PAGE_SIZE)
#define KMALLOC_MAX_CACHE_SIZE	(2 * PAGE_SIZE)

void *kmalloc(size_t size, gfp_t gfp);
void *kvmalloc(size_t size, gfp_t gfp);
void *__vmalloc(size_t size, gfp_t gfp);
void vfree(const void *bytes);
bool is_vmalloc_addr(const void *bytes);

static inline void kfree(const void *bytes)
{
	free((void *)bytes);
}

#define kzalloc(size, gfp)		kmalloc(size, (gfp) | __GFP_ZERO)
#define kcalloc(n, size, gfp)		kzalloc(array_size(n, size), gfp)
#define kvzalloc(size, gfp)		kvmalloc(size, (gfp) | __GFP_ZERO)
#define kvcalloc(n, size, gfp)		kvzalloc(array_size(n, size), gfp)
#define kvfree(bytes)			vfree(bytes)
#define kfree_sensitive			kfree
#define alloc_pages_exact		kmalloc
#define free_pages_exact(bytes, size)	kfree(bytes)
#define free_percpu			kfree
#define __netdev_alloc_pcpu_stats(type, gfp) ((type *)kzalloc(sizeof(type), gfp))
#define gfpflags_allow_blocking(gfp)	(!!((gfp) & __GFP_DIRECT_RECLAIM))
#define get_order(size)			fls64(((size) - 1) >> PAGE_SHIFT)
#define totalram_pages()		(HOST_RAM >> PAGE_SHIFT)
#define want_init_on_free()		false
#define memalloc_noio_save()		0
#define memalloc_noio_restore(flags)	((void)(flags))

/* A page is known by its address. */
struct page;
#define offset_in_page(at)			((unsigned long)(at) % PAGE_SIZE)
#define vmalloc_to_page(at)			((struct page *)((char *)(at) - offset_in_page(at)))
#define get_page(page)				((void)0)
#define flush_kernel_vmap_range(at, size)	((void)0)

/* There are no cgroups. */
struct mem_cgroup;
#define get_mem_cgroup_from_mm(mm)	NULL
#define mem_cgroup_put(memcg)		((void)(memcg))

static inline struct mem_cgroup *set_active_memcg(struct mem_cgroup *memcg)
{
	return NULL;
}

typedef struct mempool mempool_t;

mempool_t *mempool_create(int size, void *(*alloc)(gfp_t gfp, void *context),
			  void (*release)(void *element, void *context), void *context);
void mempool_destroy(mempool_t *pool);
void *mempool_alloc(mempool_t *pool, gfp_t gfp);
void mempool_free(void *element, mempool_t *pool);

#endif
