// SPDX-License-Identifier: GPL-2.0
#include "base/clock.h"
#include "timer.h"

#define AT_A_TIME 256

static struct kv_tree timers;
static sd_event_source *source;
/* When @source fires. Cancelling a timer leaves it alone, which saves system calls. */
static uint64_t armed = UINT64_MAX;

uint64_t timer_now(void)
{
	return clock_us(CLOCK_MONOTONIC);
}

static int timer_order(const struct kv_node *node, const void *due)
{
	return kv_order_numbers(((const struct timer *)node)->due, *(const uint64_t *)due);
}

static void timers_arm(uint64_t due)
{
	armed = due;
	sd_event_source_set_time(source, due);
}

void timer_cancel(struct timer *timer)
{
	if (timer->fire)
		kv_tree_remove(&timers, &timer->node, NULL);
	timer->fire = NULL;
}

void timer_set(struct timer *timer, uint64_t us, void (*fire)(struct timer *timer))
{
	timer_cancel(timer);
	timer->due = timer_now() + us;
	timer->fire = fire;
	kv_tree_insert(&timers, &timer->node, timer_order, &timer->due, NULL);
	if (timer->due < armed)
		timers_arm(timer->due);
}

static int timers_fire(sd_event_source *unused, uint64_t due, void *context)
{
	void (*fire)(struct timer *timer);
	unsigned int left = AT_A_TIME;
	struct timer *timer;

	(void)unused, (void)due, (void)context;
	while ((timer = (struct timer *)kv_tree_end(timers.root, 0)) && left-- &&
	       timer->due <= timer_now()) {
		fire = timer->fire;
		timer_cancel(timer);
		fire(timer);
		if (pace_overrun())
			left = 0;
	}
	timers_arm(timer ? timer->due : UINT64_MAX);
	return 0;
}

int timers_start(sd_event *event)
{
	const int result = sd_event_add_time(event, &source, CLOCK_MONOTONIC, armed, 1,
					     timers_fire, NULL);

	return result < 0 ? result : sd_event_source_set_enabled(source, SD_EVENT_ON);
}
