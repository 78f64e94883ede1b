// SPDX-License-Identifier: GPL-2.0
#include "membership/health/loss.h"

#define WINDOW		100
/* At 1 % loss, one window in 100,000 has so many gaps. At 15 %, most do. */
#define GAPS_LOSSY	8
#define GAPS_CLEAN	1

static void loss_shift(uint64_t bits[2], bool missing)
{
	bits[1] = (bits[1] << 1 | bits[0] >> 63) & ((1ULL << (WINDOW - 64)) - 1);
	bits[0] = bits[0] << 1 | missing;
}

static unsigned int loss_gaps(const struct loss *loss)
{
	uint64_t next[2] = { loss->missing[0], loss->missing[1] };

	loss_shift(next, false);
	return __builtin_popcountll(loss->missing[0] & ~next[0]) +
	       __builtin_popcountll(loss->missing[1] & ~next[1]);
}

void loss_hear(struct loss *loss, uint64_t life, uint64_t count)
{
	uint64_t age;

	if (life != loss->life || (count > loss->count && count - loss->count >= WINDOW))
		*loss = (struct loss){ .life = life, .count = count };
	for (; loss->count < count; loss->count++)
		loss_shift(loss->missing, true);
	age = loss->count - count;
	if (age < WINDOW)
		loss->missing[age / 64] &= ~(1ULL << age % 64);
	loss->lossy = loss_gaps(loss) >= (loss->lossy ? GAPS_CLEAN + 1 : GAPS_LOSSY);
}

unsigned int loss_percent(const struct loss *loss)
{
	const uint64_t *bits = loss->missing;
	/* The time before the loss began must not dilute the figure. */
	const unsigned int span = !loss->lossy ? WINDOW :
				  bits[1] ? 128 - __builtin_clzll(bits[1]) :
					    64 - __builtin_clzll(bits[0]);

	return 100 * (__builtin_popcountll(bits[0]) + __builtin_popcountll(bits[1])) / span;
}
