// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>
#include "ranges.h"

static int bound_order(const struct auth_bound *a, const struct auth_bound *b)
{
	const size_t a_length = a->key.length + a->after;
	const size_t b_length = b->key.length + b->after;
	const size_t both = a->key.length < b->key.length ? a->key.length :
							    b->key.length;
	int order;

	if (a->endless || b->endless)
		return a->endless - b->endless;
	order = both ? memcmp(a->key.at, b->key.at, both) : 0;
	if (order)
		return order;
	/* The shorter key ends here, or has its appended 0 here. */
	if (a->key.length > both && a->key.at[both])
		return 1;
	if (b->key.length > both && b->key.at[both])
		return -1;
	return (a_length > b_length) - (a_length < b_length);
}

struct auth_range auth_range(struct bytes key, struct bytes end)
{
	return (struct auth_range){
		.from.key = key,
		.to.key = end.length ? end : key,
		.to.after = !end.length,
		.to.endless = end.length == 1 && !end.at[0],
	};
}

static int range_order(const void *a, const void *b)
{
	return bound_order(&((const struct auth_range *)a)->from,
			   &((const struct auth_range *)b)->from);
}

void auth_ranges_merge(struct auth_ranges *set)
{
	struct auth_range *last = set->items;
	size_t i;

	if (!set->n)
		return;
	qsort(set->items, set->n, sizeof(*last), range_order);
	for (i = 1; i < set->n; i++) {
		if (bound_order(&set->items[i].from, &last->to) > 0)
			*++last = set->items[i];
		else if (bound_order(&set->items[i].to, &last->to) > 0)
			last->to = set->items[i].to;
	}
	set->n = last + 1 - set->items;
}

bool auth_ranges_cover(const struct auth_ranges *set, struct bytes key,
		       struct bytes end)
{
	const struct auth_range range = auth_range(key, end);
	size_t low = 0, high = set->n, middle;

	/* Count the ranges that start at or before @key. */
	while (low < high) {
		middle = (low + high) / 2;
		if (bound_order(&set->items[middle].from, &range.from) <= 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low && bound_order(&range.from, &set->items[low - 1].to) < 0 &&
	       bound_order(&range.to, &set->items[low - 1].to) <= 0;
}
