/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _KERNEL_SKBUFF_H
#define _KERNEL_SKBUFF_H

#include "memory.h"
#include "sched.h"

#define MAX_SKB_FRAGS		17
#define SKB_DATA_ALIGN(size)	ALIGN(size, 64)
#define SKB_WITH_OVERHEAD(size)	((size) - SKB_DATA_ALIGN(sizeof(struct skb_shared_info)))
#define CHECKSUM_NONE		0

struct skb_shared_info {
	char opaque[320];
};

/* @paged: a copy of the @data_len bytes that follow the linear ones. @users: besides one. */
struct sk_buff {
	struct sk_buff *next, *prev;
	struct sock *sk;
	char cb[48] __aligned(8);
	unsigned int len, data_len, truesize, tail, end, priority, users, skb_iif;
	u8 ip_summed, csum_valid, csum_level;
	u8 *head, *data, *network_header, *paged;
};

struct sk_buff_head {
	struct sk_buff *first, *last;
	u32 qlen;
	spinlock_t lock;
};

struct sk_buff *alloc_skb(unsigned int size, gfp_t gfp);
struct sk_buff *alloc_skb_with_frags(unsigned long linear, unsigned long paged, int order,
				     int *error, gfp_t gfp);
struct sk_buff *build_skb(void *bytes, unsigned int size);
void kfree_skb(struct sk_buff *skb);
int pskb_expand_head(struct sk_buff *skb, int before, int after, gfp_t gfp);
void skb_add_rx_frag(struct sk_buff *skb, int i, struct page *page, int offset, int size,
		     unsigned int truesize);
int skb_copy_bits(const struct sk_buff *skb, int offset, void *to, int size);
void *skb_put(struct sk_buff *skb, unsigned int size);
void *__skb_push(struct sk_buff *skb, unsigned int size);
void skb_trim(struct sk_buff *skb, unsigned int size);
void skb_queue_tail(struct sk_buff_head *queue, struct sk_buff *skb);
struct sk_buff *__skb_dequeue(struct sk_buff_head *queue);
void skb_queue_splice_init(struct sk_buff_head *from, struct sk_buff_head *to);

#define consume_skb			kfree_skb
#define napi_consume_skb(skb, budget)	kfree_skb(skb)
#define napi_alloc_frag(size)		kmalloc(size, GFP_ATOMIC)
#define skb_free_frag			kfree
#define __skb_put			skb_put
#define skb_put_data(skb, bytes, size)	memcpy(skb_put(skb, size), bytes, size)
#define __skb_put_data			skb_put_data
#define __skb_trim			skb_trim
#define __skb_pull(skb, size)		((skb)->len -= (size), (skb)->data += (size))
#define skb_reserve(skb, size)		((skb)->data += (size), (skb)->tail += (size))
#define skb_tail_pointer(skb)		((skb)->head + (skb)->tail)
#define skb_reset_tail_pointer(skb)	((skb)->tail = (skb)->data - (skb)->head)
#define skb_reset_network_header(skb)	((skb)->network_header = (skb)->data)
#define skb_end_offset(skb)		((skb)->end)
#define skb_tailroom(skb)		((int)((skb)->data_len ? 0 : (skb)->end - (skb)->tail))
#define skb_is_nonlinear(skb)		(!!(skb)->data_len)
#define pskb_may_pull(skb, size)	((size) <= (skb)->len)
#define skb_mark_not_on_list(skb)	((skb)->next = NULL)
#define skb_queue_head_init(queue)	(*(queue) = (struct sk_buff_head){})
#define __skb_queue_head_init		skb_queue_head_init
#define __skb_queue_tail		skb_queue_tail
#define skb_peek_tail(queue)		((queue)->first ? (queue)->last : NULL)
#define skb_queue_len(queue)		((queue)->qlen)
#define skb_queue_empty(queue)		(!(queue)->first)

/* Datagrams arrive linear and unshared. */
#define skb_linearize(skb)		0
#define skb_linearize_cow(skb)		0
#define skb_cloned(skb)			false
#define skb_is_gso(skb)			false
#define skb_orphan(skb)			((void)0)
#define skb_scrub_packet(skb, cross)	((void)0)
#define skb_set_queue_mapping(skb, n)	((void)0)
#define skb_clear_hash(skb)		((void)0)
#define skb_init_secmark(skb)		((void)0)
#define skb_dst_set_noref(skb, dst)	((void)0)
#define skb_reset_transport_header(skb)	((void)0)

#endif
