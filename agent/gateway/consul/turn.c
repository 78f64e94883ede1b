// SPDX-License-Identifier: GPL-2.0
#include <strings.h>
#include "turn.h"

static struct kv_tree turns;

static int turn_order(const struct kv_node *node, const void *name)
{
	return strcasecmp(((const struct turn *)node)->name, name);
}

/* The turn of the same name before (@side 0) or after it. */
static struct turn *turn_neighbour(const struct turn *turn, int side)
{
	struct kv_node *node = kv_tree_step(&turn->node, side);

	return node && !turn_order(node, turn->name) ? (struct turn *)node : NULL;
}

void turn_take(struct turn *turn, const char *name, void (*begin)(struct turn *turn))
{
	turn->name = name;
	turn->begin = begin;
	kv_tree_insert(&turns, &turn->node, turn_order, name, NULL);
	if (!turn_neighbour(turn, 0))
		begin(turn);
}

static void turn_begin(struct timer *timer)
{
	struct turn *turn = owner_of(timer, struct turn, timer);

	turn->begin(turn);
}

void turn_end(struct turn *turn)
{
	struct turn *next;

	if (!turn->name)
		return;
	next = turn_neighbour(turn, 1);
	/* Not at once: turns that end at once would nest without bound. */
	if (next && !turn_neighbour(turn, 0))
		timer_set(&next->timer, 0, turn_begin);
	timer_cancel(&turn->timer);
	kv_tree_remove(&turns, &turn->node, NULL);
	turn->name = NULL;
}
