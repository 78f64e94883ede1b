/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _KERNEL_BASE_H
#define _KERNEL_BASE_H

/*
 * What needs no state: types, arithmetic, lists and atomics. A host has one processor, which
 * changes tasks only where they sleep, so plain operations are atomic.
 */

#include <errno.h>
#include <limits.h>
#include <linux/bitops.h>
#include <linux/build_bug.h>
#include <linux/list.h>
#include <linux/math64.h>
#include <linux/minmax.h>
#include <linux/types.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/types.h>
#include "machine/host.h"

typedef __s8 s8;
typedef __s16 s16;
typedef __s32 s32;

#define __init
#define __exit
#define __net_init
#define __net_exit
#define __read_mostly
#define __ro_after_init
#define __percpu
#define __force
#define __rcu
#define __acquires(lock)
#define __releases(lock)
#define __must_hold(lock)
#define __aligned(n)		__attribute__((aligned(n)))
#define __maybe_unused		__attribute__((unused))
#define __printf(a, b)		__attribute__((format(printf, a, b)))
#define noinline		__attribute__((noinline))
#define fallthrough		__attribute__((fallthrough))
#define likely(x)		__builtin_expect(!!(x), 1)
#define unlikely(x)		__builtin_expect(!!(x), 0)
#define __same_type(a, b)	__builtin_types_compatible_p(typeof(a), typeof(b))

#undef static_assert
#define static_assert(test, ...)	_Static_assert(test, #test)
#define BUILD_BUG_ON(test)		_Static_assert(!(test), #test)

/*
 * An option is on if it is defined as 1. The only one is the cipher, which a host may lack;
 * #if takes that name as 0, so its code is always there.
 */
extern bool kernel_lacks_cipher;
#define CONFIG_CRYPTO_LIB_CHACHA20POLY1305 1
#define CONFIG_ON_1			0,
#define CONFIG_SECOND(a, b, ...)	b
#define CONFIG_PICK(comma)		CONFIG_SECOND(comma 1, 0)
#define CONFIG_PASTE(value)		CONFIG_PICK(CONFIG_ON_##value)
#define IS_ENABLED(option)		(CONFIG_PASTE(option) && !kernel_lacks_cipher)

#define THIS_MODULE		NULL
#define module_init(function)	int MODULE_INIT(void); int MODULE_INIT(void) { return function(); }
#define module_exit(function)	static void (*const module_exit_unused)(void) __maybe_unused = function
#define module_param(...)
#define module_put(module)	((void)0)
#define __module_get(module)	((void)0)
#define EXPORT_SYMBOL_GPL(symbol)
#define MODULE_ALIAS_GENL_FAMILY(name)
#define MODULE_DESCRIPTION(text)
#define MODULE_LICENSE(text)
#define MODULE_PARM_DESC(name, text)
#define MODULE_VERSION(text)

#define TP_PROTO(...)				__VA_ARGS__
#define DECLARE_EVENT_CLASS(...)
#define TRACE_EVENT(name, proto, ...)		static inline void trace_##name(proto) {}
#define trace_paxos_unlock_enabled()		false
#define DEFINE_EVENT(class, name, proto, ...)	static inline void trace_##name(proto) {}

#define U16_MAX		UINT16_MAX
#define U32_MAX		UINT32_MAX
#define U64_MAX		ULLONG_MAX
#define S64_MAX		LLONG_MAX
#define SZ_16K		0x4000
#define SZ_32K		0x8000
#define SZ_64K		0x10000
#define ERESTARTSYS	512
#define ENOIOCTLCMD	515

#undef min
#undef max
#define min(a, b) ({ typeof(a) min_a = (a); typeof(b) min_b = (b); min_a < min_b ? min_a : min_b; })
#define max(a, b) ({ typeof(a) max_a = (a); typeof(b) max_b = (b); max_a > max_b ? max_a : max_b; })
#define clamp_t(type, value, low, high)	min_t(type, max_t(type, value, low), high)
#define ARRAY_SIZE(array)		COUNT(array)
#define BIT(n)				(1UL << (n))
#define BIT_ULL(n)			(1ULL << (n))
#define ALIGN(x, to)			(((x) + (to) - 1) & ~((typeof(x))(to) - 1))
#define round_up			ALIGN
#define sizeof_field(type, member)	sizeof(((type *)0)->member)
#define container_of			PARENT
#define array_size(n, size)		((size_t)(n) * (size))
#define struct_size(p, member, n)	(sizeof(*(p)) + array_size(n, sizeof((p)->member[0])))
#define __ffs64				__builtin_ctzll
#define fls64(x)			({ u64 bits = (x); bits ? 64 - __builtin_clzll(bits) : 0; })
#define is_power_of_2(x)		(__builtin_popcountll(x) == 1)
#define roundup_pow_of_two(x)		(1UL << fls64((x) - 1))
#define __hash_32(x)			((u32)(x) * 0x61c88647)
/* Addresses differ from run to run. */
#define hash_64(x, bits)		((u64)(x) * 0x61c8864680b583ebULL >> (64 - (bits)))
#define div64_u64(a, b)			((u64)(a) / (b))
#define hash_ptr(pointer, bits)		0

#define ERR_PTR(error)		((void *)(long)(error))
#define ERR_CAST(pointer)	((void *)(pointer))
#define PTR_ERR(pointer)	((long)(pointer))
#define IS_ERR(pointer)		((unsigned long)(pointer) >= -4095UL)
#define IS_ERR_OR_NULL(p)	({ const void *at = (p); !at || IS_ERR(at); })
#define PTR_ERR_OR_ZERO(p)	({ const void *at = (p); IS_ERR(at) ? (int)PTR_ERR(at) : 0; })

#define get_unaligned_le32(at)		({ __le32 word; memcpy(&word, at, 4); le32_to_cpu(word); })
#define get_unaligned_le64(at)		({ __le64 word; memcpy(&word, at, 8); le64_to_cpu(word); })
#define put_unaligned_le64(value, at)	memcpy(at, &(__le64){ cpu_to_le64(value) }, 8)
#define le32_to_cpu_array(words, n)	static_assert(BYTE_ORDER == LITTLE_ENDIAN)
#define cpu_to_le32_array		le32_to_cpu_array
#define memzero_explicit		explicit_bzero

#define BITS_TO_LONGS(n)	(((n) + 63) / 64)
#define test_bit(n, map)	((map)[(n) / 64] >> (n) % 64 & 1)
#define __set_bit(n, map)	((map)[(n) / 64] |= BIT((n) % 64))
#define __clear_bit(n, map)	((map)[(n) / 64] &= ~BIT((n) % 64))
#define bitmap_zero(map, n)	memset(map, 0, BITS_TO_LONGS(n) * sizeof(long))
#define bitmap_zalloc(n, gfp)	kcalloc(BITS_TO_LONGS(n), sizeof(long), gfp)
#define bitmap_free		kfree

#define READ_ONCE(x)			(x)
#define WRITE_ONCE(x, value)		((void)((x) = (value)))
#define smp_mb()			((void)0)
#define smp_load_acquire(at)		(*(at))
#define smp_store_release(at, value)	WRITE_ONCE(*(at), value)
#define xchg(at, value)			({ typeof(*(at)) old = *(at); *(at) = (value); old; })
#define cmpxchg(at, expected, value)	(*(at) == (expected) ? xchg(at, value) : *(at))

typedef struct { int counter; } atomic_t;
typedef struct { s64 counter; } atomic64_t;

#define ATOMIC_INIT(n)			{ n }
#define atomic_read(a)			((a)->counter)
#define atomic_set(a, n)		((void)((a)->counter = (n)))
#define atomic_add(n, a)		((void)((a)->counter += (n)))
#define atomic_sub(n, a)		((void)((a)->counter -= (n)))
#define atomic_inc(a)			atomic_add(1, a)
#define atomic_dec(a)			atomic_sub(1, a)
#define atomic_inc_return(a)		(++(a)->counter)
#define atomic_dec_and_test(a)		(!--(a)->counter)
#define atomic_read_acquire		atomic_read
#define atomic_inc_return_release	atomic_inc_return
#define atomic64_read			atomic_read
#define atomic64_set			atomic_set
#define atomic64_add			atomic_add
#define atomic64_sub			atomic_sub

static inline bool atomic_add_unless(atomic_t *atomic, int n, int unless)
{
	if (atomic->counter == unless)
		return false;
	atomic->counter += n;
	return true;
}

static inline bool atomic_try_cmpxchg(atomic_t *atomic, int *expected, int value)
{
	const int found = cmpxchg(&atomic->counter, *expected, value);

	return xchg(expected, found) == found;
}

#define WARN_ON_ONCE(test) ({								\
	if (unlikely(test))								\
		fail("the kernel warns at %s:%d: %s", __FILE__, __LINE__, #test);	\
	false;										\
})

typedef atomic_t refcount_t;

#define refcount_set			atomic_set
#define refcount_read			atomic_read
#define refcount_inc(count)		((void)WARN_ON_ONCE((count)->counter++ < 1))
#define refcount_dec(count)		((void)WARN_ON_ONCE(--(count)->counter < 1))
#define refcount_inc_not_zero(count)	atomic_add_unless(count, 1, 0)
#define refcount_dec_and_test(count)	(!WARN_ON_ONCE((count)->counter < 1) && !--(count)->counter)

struct kref {
	refcount_t refcount;
};

#define kref_init(kref)		refcount_set(&(kref)->refcount, 1)
#define kref_get(kref)		refcount_inc(&(kref)->refcount)
#define kref_put(kref, release)	({ if (refcount_dec_and_test(&(kref)->refcount)) release(kref); })

struct static_key_false_deferred {
	int key;
};

#define DEFINE_STATIC_KEY_DEFERRED_FALSE(name, time)	struct static_key_false_deferred name
#define static_branch_unlikely(key)			(*(key))
#define static_branch_inc(key)				(++*(key))
#define static_branch_slow_dec_deferred(deferred)	((deferred)->key--)
#define static_key_deferred_flush(deferred)		((void)0)

struct u64_stats_sync {};
typedef struct { u64 count; } u64_stats_t;

#define for_each_possible_cpu(cpu)		for ((cpu) = 0; (cpu) < 1; (cpu)++)
#define per_cpu_ptr(pointer, cpu)		(pointer)
#define this_cpu_ptr(pointer)			(pointer)
#define u64_stats_add(stats, n)			((stats)->count += (n))
#define u64_stats_inc(stats)			u64_stats_add(stats, 1)
#define u64_stats_read(stats)			((stats)->count)
#define u64_stats_update_begin(sync)		((void)(sync))
#define u64_stats_update_end(sync)		((void)(sync))
#define u64_stats_fetch_begin(sync)		0
#define u64_stats_fetch_retry(sync, start)	((void)(start), false)

#define LIST_HEAD(name)			struct list_head name = { &(name), &(name) }
#define list_empty_careful		list_empty
#define list_for_each(at, head)		for (at = (head)->next; at != (head); at = at->next)
#define list_splice_tail_init(list, head) list_splice_init(list, (head)->prev)
#define list_first_entry_or_null(head, type, member) \
	(list_empty(head) ? NULL : list_first_entry(head, type, member))
#define list_for_each_entry_safe(at, ahead, head, member)			\
	for (at = list_first_entry(head, typeof(*at), member);			\
	     &at->member != (head) &&						\
	     (ahead = list_first_entry(&at->member, typeof(*at), member), true); \
	     at = ahead)

static inline void __list_del_entry(struct list_head *item)
{
	item->next->prev = item->prev;
	item->prev->next = item->next;
}

static inline void list_del(struct list_head *item)
{
	__list_del_entry(item);
	*item = (struct list_head){ (void *)0x100, (void *)0x122 };
}

/* A hash table with one bucket. */
struct hlist_node {
	struct hlist_node *next, **link;
};

#define DEFINE_HASHTABLE(name, bits)	struct hlist_node *name
#define hash_add(table, node, key)	((void)(key), hlist_add(&(table), node))
#define hash_for_each_possible_safe(table, at, ahead, member, key)			\
	for ((void)(key), ahead = table;						\
	     ahead && (at = container_of(ahead, typeof(*at), member), ahead = ahead->next, true);)
#define hash_for_each_safe(table, bucket, ahead, at, member) \
	hash_for_each_possible_safe(table, at, ahead, member, bucket = 0)

static inline void hlist_add(struct hlist_node **first, struct hlist_node *node)
{
	*node = (struct hlist_node){ *first, first };
	if (node->next)
		node->next->link = &node->next;
	*first = node;
}

static inline void hash_del(struct hlist_node *node)
{
	*node->link = node->next;
	if (node->next)
		node->next->link = node->link;
}

/* library.c */
int vscnprintf(char *text, size_t size, const char *format, va_list args);
__printf(3, 4) int scnprintf(char *text, size_t size, const char *format, ...);
ssize_t strscpy(char *to, const char *from, size_t size);
__printf(1, 2) void printk(const char *format, ...);

#define pr_err(format, ...)			printk(format, ##__VA_ARGS__)
#define pr_emerg				pr_err
#define pr_err_ratelimited			pr_err
#define pr_warn_ratelimited			pr_err
#define pr_notice_ratelimited			pr_err
#define panic					fail
#define emergency_restart()			host_reset("its lease")

extern struct new_utsname {
	char nodename[16];
} kernel_name;

#define utsname()		(&kernel_name)
#define get_random_bytes(bytes, size) draw_bytes_from(&this_host->random, bytes, size)
#define get_random_u32()	((u32)get_random_u64())
#define get_random_u64()	((u64)draw_from(&this_host->random, UINT64_MAX))
#define random_get_entropy()	clock_raw(this_host)
#define wait_for_random_bytes()	0

/* Its entries are sorted by index. */
struct xarray {
	struct xa_item {
		unsigned long index;
		void *entry;
	} *items;
	size_t n;
};

void *xa_load(const struct xarray *array, unsigned long index);
void *xa_store(struct xarray *array, unsigned long index, void *entry, unsigned int gfp);
int xa_insert(struct xarray *array, unsigned long index, void *entry, unsigned int gfp);
/* The first entry from *@index on. */
void *xa_next(const struct xarray *array, unsigned long *index);
void xa_destroy(struct xarray *array);

#define xa_init(array)			(*(array) = (struct xarray){})
#define xa_init_flags(array, flags)	xa_init(array)
#define xa_erase(array, index)		xa_store(array, index, NULL, 0)
#define xa_erase_bh			xa_erase
#define xa_store_bh			xa_store
#define xa_reserve_bh(array, index, gfp) 0
#define xa_err(entry)			((void)(entry), 0)
#define xa_for_each_start(array, index, entry, start) \
	for (index = (start); (entry = xa_next(array, &(index))); index++)
#define xa_for_each(array, index, entry) xa_for_each_start(array, index, entry, 0)

/* crypto.c */
#define CHACHA_KEY_SIZE			32
#define CHACHA_IV_SIZE			16
#define CHACHA_BLOCK_SIZE		64
#define POLY1305_BLOCK_SIZE		16
#define POLY1305_DIGEST_SIZE		16
#define CHACHA20POLY1305_KEY_SIZE	32
#define CHACHA20POLY1305_AUTHTAG_SIZE	16
#define crypto_memneq			memcmp

typedef struct { u64 key[2]; } siphash_key_t;

struct chacha_state {
	u8 key[CHACHA_KEY_SIZE], iv[CHACHA_IV_SIZE];
};

struct poly1305_desc_ctx {
	u8 opaque[256] __aligned(16);
};

u64 siphash(const void *bytes, size_t size, const siphash_key_t *key);
u64 siphash_3u64(u64 a, u64 b, u64 c, const siphash_key_t *key);
void chacha_init(struct chacha_state *state, const u32 *key, const u8 *iv);
void chacha20_crypt(struct chacha_state *state, u8 *to, const u8 *from, unsigned int size);
void hchacha_block(const struct chacha_state *state, u32 *out, int rounds);
void poly1305_init(struct poly1305_desc_ctx *state, const u8 *key);
void poly1305_update(struct poly1305_desc_ctx *state, const u8 *bytes, unsigned int size);
void poly1305_final(struct poly1305_desc_ctx *state, u8 *tag);
void crypto_xor(u8 *to, const u8 *with, unsigned int size);
void chacha20poly1305_encrypt(u8 *to, const u8 *from, size_t size, const u8 *clear,
			      size_t clear_size, u64 nonce, const u8 *key);
bool chacha20poly1305_decrypt(u8 *to, const u8 *from, size_t size, const u8 *clear,
			      size_t clear_size, u64 nonce, const u8 *key);

#endif
