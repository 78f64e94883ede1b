// SPDX-License-Identifier: GPL-2.0
#include <linux/highmem.h>
#include <linux/mm.h>
#include <linux/vmalloc.h>
#include <net/sock.h>
#include "draft.h"

/* @carrier takes the pages in the end. It is allocated first, so that finishing cannot fail. */
struct draft {
	struct sk_buff skb;
	struct sk_buff *carrier;
	u8 bytes[] __aligned(8);
};

static_assert(sizeof(struct draft) + PAXOS_DRAFT_MAX <= MAX_SKB_FRAGS * PAGE_SIZE);

static struct draft *draft_of(struct sk_buff *skb)
{
	return container_of(skb, struct draft, skb);
}

/* Takes over @draft, which is NULL or has room for @size bytes. */
static struct sk_buff *draft_init(struct draft *draft, size_t size, gfp_t gfp)
{
	if (!draft)
		return NULL;
	memset(draft, 0, sizeof(*draft));
	draft->carrier = alloc_skb(0, gfp);
	if (!draft->carrier) {
		vfree(draft);
		return NULL;
	}
	draft->skb.head = draft->bytes;
	draft->skb.data = draft->bytes;
	skb_reset_tail_pointer(&draft->skb);
	draft->skb.end = draft->skb.tail + size;
	return &draft->skb;
}

/* A draft with room for @size bytes, but at most PAXOS_DRAFT_MAX; or NULL. */
struct sk_buff *paxos_draft_new(size_t size, gfp_t gfp)
{
	size = min_t(size_t, size, PAXOS_DRAFT_MAX);
	return draft_init(paxos_vmalloc(sizeof(struct draft) + size, gfp), size, gfp);
}
EXPORT_SYMBOL_GPL(paxos_draft_new);

struct sk_buff *paxos_draft_atomic(struct paxos_group *group)
{
	return draft_init(paxos_block_get(group, GFP_ATOMIC),
			  PAXOS_BLOCK_SIZE - sizeof(struct draft), GFP_ATOMIC | __GFP_NOWARN);
}

void paxos_draft_free(struct sk_buff *skb)
{
	consume_skb(draft_of(skb)->carrier);
	vfree(draft_of(skb));
}
EXPORT_SYMBOL_GPL(paxos_draft_free);

/* Add the pages of @draft to the empty @skb, whose references let them outlive vfree(). */
static void draft_attach(const struct sk_buff *draft, struct sk_buff *skb)
{
	unsigned int done, len, i = 0;

	for (done = 0; done < draft->len; done += len) {
		struct page *page = vmalloc_to_page(draft->data + done);
		unsigned int offset = offset_in_page(draft->data + done);

		len = min_t(unsigned int, draft->len - done, PAGE_SIZE - offset);
		get_page(page);
		skb_add_rx_frag(skb, i++, page, offset, len, PAGE_SIZE);
	}
	flush_kernel_vmap_range(draft->data, draft->len);
}

struct sk_buff *paxos_draft_finish(struct sk_buff *skb)
{
	struct sk_buff *carrier = draft_of(skb)->carrier;

	draft_attach(skb, carrier);
	vfree(draft_of(skb));
	return carrier;
}
EXPORT_SYMBOL_GPL(paxos_draft_finish);

/*
 * Call the dumpit() @fill with room for @size bytes, which the empty @skb lacks, and
 * return its result. Raising min_dump_alloc instead would need contiguous memory.
 */
int paxos_draft_dump(struct sk_buff *skb, struct netlink_callback *cb, size_t size,
		     int (*fill)(struct sk_buff *skb, struct netlink_callback *cb))
{
	struct sk_buff *draft = paxos_draft_new(size, GFP_KERNEL_ACCOUNT);
	unsigned int charged = skb->truesize;
	int result;

	if (!draft)
		return -ENOMEM;
	draft->sk = skb->sk;
	result = fill(draft, cb);
	draft_attach(draft, skb);
	/* The socket owns @skb already, and will be credited with its final size. */
	atomic_add(skb->truesize - charged, &skb->sk->sk_rmem_alloc);
	paxos_draft_free(draft);
	return result;
}
EXPORT_SYMBOL_GPL(paxos_draft_dump);
