// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include "consistency.h"
#include "gateway/gateway.h"
#include "gateway/net/wire.h"
#include "group.h"
#include "leader.h"
#include "store.h"

#define LOOK_US 3000000	/* etcd: three times its election timeout */
#define LATE_MAX 5	/* barriers in a row that may time out in a healthy group */

static struct {
	struct store_call ask;
	struct gateway *gateway;
	sd_event_source *timer;
	unsigned int late;
} leader;

static void take_barrier(struct store_call *ask, const struct paxos_result *answer)
{
	(void)ask;
	/* The store may just be applying a long entry, but it must not stall for ever. */
	if (store_timed_out(answer->error) &&
	    store_group(leader.gateway->store)->healthy && leader.late++ < LATE_MAX)
		return;
	leader.late = 0;
	/* If it is only busy, others would be, too. */
	if (answer->error && answer->error != -EAGAIN && answer->error != -ENOMEM)
		wire_no_leader(leader.gateway->wire);
}

static int look(sd_event_source *source, uint64_t usec, void *context)
{
	(void)context;
	sd_event_source_set_time(source, usec + LOOK_US);
	if (leader.gateway->wire->need_leader && !leader.ask.asked)
		store_check_quorum(leader.gateway->store, &leader.ask, 0, take_barrier);
	return 0;
}

int leader_start(struct gateway *gateway)
{
	int result;

	leader.gateway = gateway;
	result = sd_event_add_time_relative(gateway->event, &leader.timer,
					    CLOCK_MONOTONIC, 0, 0, look, NULL);
	if (result >= 0)
		result = sd_event_source_set_enabled(leader.timer, SD_EVENT_ON);
	return result < 0 ? result : 0;
}

void leader_stop(struct gateway *gateway)
{
	if (leader.timer)
		store_forget(gateway->store, &leader.ask);
	leader.timer = sd_event_source_disable_unref(leader.timer);
}
