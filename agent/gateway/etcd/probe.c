// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include "alarm.h"
#include "answer.h"
#include "gateway/store/blocked.h"
#include "gateway/store/consistency.h"
#include "gateway/store/space.h"
#include "probe.h"

#define READ_US	      2000000
#define LEADERLESS_US 250000	/* there is little to wait for */
#define LEADER_US     1000000	/* between two looks at who leads */

static void step_end(struct probe_step *step, int error, const char *text)
{
	const struct group *group = store_group(step->probe->gateway->store);

	step->error = error;
	if (!error)
		step->why[0] = '\0';
	else if (store_timed_out(error))
		snprintf(step->why, sizeof(step->why), "%s",
			 group->leader ? SAYS_TIMEOUT : "etcdserver: no leader");
	else
		snprintf(step->why, sizeof(step->why), "etcdserver: the store: %s",
			 text[0] ? text : strerror(-error));
}

static void take_state(struct store_call *ask, const struct paxos_result *answer)
{
	struct probe *probe = ((struct probe_step *)ask)->probe;

	step_end(&probe->state, answer->error, answer->text);
	probe->group = store_group(probe->gateway->store);
	probe->revision = answer->revision;
	probe->slot = answer->revision - answer->lead;
	probe->compacted = answer->info.compacted;
	probe->used = answer->info.used;
	probe->in_use = alarm_in_use(answer);
	probe->limit = answer->info.limit;
	probe->alarm = !answer->error && (alarm_raised(answer) || probe->gateway->over_quota);
	probe->deaf = store_deaf(probe->gateway->store);
	probe->done(probe);
}

/* After the reads, so that it shows an alarm which another host has just raised. */
static void ask_state(struct probe *probe)
{
	probe->timer = sd_event_source_disable_unref(probe->timer);
	store_ask_op(probe->gateway->store, &probe->state.ask, PAXOS_OP_INFO,
		     take_state);
}

static void take_read(struct store_call *ask, const struct paxos_result *answer)
{
	struct probe_step *step = (struct probe_step *)ask;
	struct probe *probe = step->probe;

	step_end(step, answer->error, answer->text);
	if (step == &probe->local)
		probe->keys = answer->count;
	else if (!answer->error && probe->gateway->blocked)
		step_end(step, -EIO, BLOCKED_TEXT);
	if (!probe->local.ask.asked && !probe->quorum.ask.asked)
		ask_state(probe);
}

static void step_expire(struct probe_step *step)
{
	if (!step->ask.asked)
		return;
	store_forget(step->probe->gateway->store, &step->ask);
	step_end(step, -ETIMEDOUT, "");
}

static int expire(sd_event_source *source, uint64_t usec, void *context)
{
	struct probe *probe = context;

	(void)source, (void)usec;
	step_expire(&probe->local);
	step_expire(&probe->quorum);
	ask_state(probe);
	return 0;
}

static void ask_local(struct probe *probe, bool count)
{
	struct paxos_request get = space_read(probe->gateway);

	get.key = (struct paxos_bytes){ "", 1 };
	get.flags = PAXOS_F_RANGE | (count ? PAXOS_F_COUNT : PAXOS_F_KEYS);
	get.limit = !count;
	store_read(probe->gateway->store, &probe->local.ask, READ_REPLICA, &get, take_read);
}

void probe_start(struct probe *probe, struct gateway *gateway, unsigned int what,
		 void (*done)(struct probe *probe))
{
	*probe = (struct probe){
		.gateway = gateway,
		.done = done,
		.local.probe = probe,
		.quorum.probe = probe,
		.state.probe = probe,
	};
	if (!what) {
		ask_state(probe);
		return;
	}
	if (what & PROBE_LOCAL)
		ask_local(probe, what & PROBE_COUNT);
	if (what & PROBE_QUORUM)
		store_check_quorum(gateway->store, &probe->quorum.ask, 0, take_read);
	/* If this fails, the requests still have their own time-outs. */
	sd_event_add_time_relative(gateway->event, &probe->timer, CLOCK_MONOTONIC,
				   store_group(gateway->store)->leader ? READ_US :
									 LEADERLESS_US,
				   LEADERLESS_US / 10, expire, probe);
	/* After a stall, answers that have arrived come first. */
	if (probe->timer)
		sd_event_source_set_priority(probe->timer, SD_EVENT_PRIORITY_NORMAL + 1);
}

void probe_stop(struct probe *probe)
{
	if (!probe->gateway)
		return;
	probe->timer = sd_event_source_disable_unref(probe->timer);
	store_forget(probe->gateway->store, &probe->local.ask);
	store_forget(probe->gateway->store, &probe->quorum.ask);
	store_forget(probe->gateway->store, &probe->state.ask);
}

static struct {
	uint64_t changes, term;
	uint8_t id;
	bool counting;
} leaders;

static void note_leader(struct gateway *gateway)
{
	const struct group *group = store_group(gateway->store);

	if (!group->leader ||
	    (group->leader == leaders.id && group->term == leaders.term))
		return;
	leaders.id = group->leader;
	leaders.term = group->term;
	leaders.changes++;
}

static int look(sd_event_source *source, uint64_t usec, void *gateway)
{
	(void)usec;
	note_leader(gateway);
	sd_event_source_set_time_relative(source, LEADER_US);
	return sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
}

uint64_t probe_leader_changes(struct gateway *gateway)
{
	/* The loop owns the timer. */
	if (!leaders.counting)
		leaders.counting = sd_event_add_time_relative(gateway->event, NULL,
							      CLOCK_MONOTONIC, LEADER_US,
							      0, look, gateway) >= 0;
	note_leader(gateway);
	return leaders.changes;
}
