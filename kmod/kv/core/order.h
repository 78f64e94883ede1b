/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_ORDER_H
#define _PAXOS_KV_ORDER_H

#include <asm/byteorder.h>
#include <linux/minmax.h>
#include <linux/string.h>
#include "tree.h"

static __always_inline __be64 kv_word_at(const u8 *bytes, size_t at)
{
	__be64 word;

	memcpy(&word, bytes + at, sizeof(word));
	return word;
}

/*
 * Like kv_order_bytes(), for strings whose first *@same bytes are equal. Raises *@same by the words
 * that it skips. The kernel's memcmp() goes through the word that differs byte by byte, which would
 * be most of a lookup.
 */
static __always_inline int kv_order_after(const void *a, u32 a_len, const void *b, u32 b_len,
					  size_t *same)
{
	const size_t len = min(a_len, b_len), last = len - sizeof(u64);
	size_t at = *same;
	u64 x, y;

	if (len < sizeof(u64))
		return (len ? memcmp(a, b, len) : 0) ?: kv_order_numbers(a_len, b_len);
	while (at < last && kv_word_at(a, at) == kv_word_at(b, at))
		at += sizeof(u64);
	*same = at;
	at = min(at, last);
	x = be64_to_cpu(kv_word_at(a, at));
	y = be64_to_cpu(kv_word_at(b, at));
	if (x != y)
		return x < y ? -1 : 1;
	return kv_order_numbers(a_len, b_len);
}

#endif
