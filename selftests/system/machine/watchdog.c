// SPDX-License-Identifier: GPL-2.0
#include "watchdog.h"

struct watchdog_model watchdog_model;
bool hosts_are_virtual;

/* @boot: of the host, in which it was started */
static struct timer {
	struct alarm alarm;
	unsigned int boot;
} timers[HOSTS_MAX + 1];

static void watchdog_timer_ends(struct alarm *alarm)
{
	const struct timer *timer = PARENT(alarm, struct timer, alarm);

	this_host = &hosts[timer - timers];
	if (this_host->kernel && this_host->boots == timer->boot)
		host_reset(WATCHDOG_RESET);
}

void watchdog_timer_set(uint64_t duration)
{
	struct timer *timer = &timers[this_host->number];

	timer->alarm.ring = watchdog_timer_ends;
	timer->boot = this_host->boots;
	if (duration)
		alarm_set(&timer->alarm, world_now + duration);
	else
		alarm_cancel(&timer->alarm);
}
