// SPDX-License-Identifier: GPL-2.0

#define OVERHEAD SKB_DATA_ALIGN(sizeof(struct skb_shared_info))

struct sk_buff *build_skb(void *bytes, unsigned int size)
{
	struct sk_buff *skb = kzalloc(sizeof(*skb), GFP_ATOMIC);

	if (skb)
		*skb = (struct sk_buff){
			.head = bytes,
			.data = bytes,
			.end = size - OVERHEAD,
			.truesize = size + 256,
		};
	return skb;
}

/* Like the slab, this gives more room than was asked for. */
static size_t skb_size(unsigned int size)
{
	return roundup_pow_of_two(SKB_DATA_ALIGN(size) + OVERHEAD);
}

struct sk_buff *alloc_skb(unsigned int size, gfp_t gfp)
{
	u8 *bytes = kmalloc(skb_size(size), gfp);
	struct sk_buff *skb = bytes ? calloc(1, sizeof(*skb)) : NULL;

	if (skb)
		*skb = (struct sk_buff){
			.head = bytes,
			.data = bytes,
			.end = skb_size(size) - OVERHEAD,
			.truesize = skb_size(size) + 256,
		};
	return skb;
}

struct sk_buff *alloc_skb_with_frags(unsigned long linear, unsigned long paged, int order,
				     int *error, gfp_t gfp)
{
	struct sk_buff *skb = alloc_skb(linear, gfp);

	if (skb)
		skb->paged = malloc(paged);
	return skb;
}

void kfree_skb(struct sk_buff *skb)
{
	if (!skb || skb->users--)
		return;
	free(skb->paged);
	free(skb->head);
	free(skb);
}

int pskb_expand_head(struct sk_buff *skb, int before, int after, gfp_t gfp)
{
	const size_t size = skb_size(skb->end + before + after);
	u8 *head = kmalloc(size, gfp);

	if (!head)
		return -ENOMEM;
	memcpy(head + before, skb->head, skb->tail);
	skb->data = head + before + (skb->data - skb->head);
	skb->tail += before;
	skb->end = size - OVERHEAD;
	skb->truesize = size + 256;
	free(xchg(&skb->head, head));
	return 0;
}

void skb_add_rx_frag(struct sk_buff *skb, int i, struct page *page, int offset, int size,
		     unsigned int truesize)
{
	WARN_ON_ONCE(i >= MAX_SKB_FRAGS);
	skb->paged = realloc(skb->paged, skb->data_len + size);
	memcpy(skb->paged + skb->data_len, (u8 *)page + offset, size);
	skb->len += size;
	skb->data_len += size;
	skb->truesize += truesize;
}

int skb_copy_bits(const struct sk_buff *skb, int offset, void *to, int size)
{
	const int linear = skb->len - skb->data_len, n = clamp_t(int, linear - offset, 0, size);

	if (offset + size > (int)skb->len)
		return -EFAULT;
	if (n)
		memcpy(to, skb->data + offset, n);
	if (n < size)
		memcpy(to + n, skb->paged + offset + n - linear, size - n);
	return 0;
}

void *skb_put(struct sk_buff *skb, unsigned int size)
{
	WARN_ON_ONCE(size > (unsigned int)skb_tailroom(skb));
	skb->tail += size;
	skb->len += size;
	return skb_tail_pointer(skb) - size;
}

void *__skb_push(struct sk_buff *skb, unsigned int size)
{
	WARN_ON_ONCE(size > skb->data - skb->head);
	skb->len += size;
	return skb->data -= size;
}

void skb_trim(struct sk_buff *skb, unsigned int size)
{
	if (size >= skb->len)
		return;
	WARN_ON_ONCE(skb->data_len);
	skb->len = size;
	skb->tail = skb->data - skb->head + size;
}

void skb_queue_tail(struct sk_buff_head *queue, struct sk_buff *skb)
{
	skb->next = NULL;
	*(queue->first ? &queue->last->next : &queue->first) = skb;
	queue->last = skb;
	queue->qlen++;
}

struct sk_buff *__skb_dequeue(struct sk_buff_head *queue)
{
	struct sk_buff *skb = queue->first;

	if (skb) {
		queue->first = xchg(&skb->next, NULL);
		queue->qlen--;
	}
	return skb;
}

/* At the front of @to. */
void skb_queue_splice_init(struct sk_buff_head *from, struct sk_buff_head *to)
{
	if (!from->first)
		return;
	from->last->next = to->first;
	to->last = to->first ? to->last : from->last;
	to->first = xchg(&from->first, NULL);
	to->qlen += xchg(&from->qlen, 0);
}
