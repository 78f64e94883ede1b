// SPDX-License-Identifier: GPL-2.0
/*
 * The thread that brings this member up to date when it lacks more than the
 * others' kernels hold. It asks another agent for its log, from the slot after
 * the commit on, and gives that to the kernel, which records and delivers it
 * like everything that it learns itself. However a transfer ends, the next one
 * continues where the kernel is.
 */

#include <errno.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>
#include "base/say.h"
#include "kernel/group.h"
#include "kernel/kernel_learn.h"
#include "peer/frame.h"
#include "peer/log_client.h"
#include "runtime/progress.h"
#include "runtime/wait.h"
#include "sync/replica.h"

#define PATIENCE_MS	10000
#define NS_PER_S	1000000000ULL
#define LOOK_MS		1000	/* is this member behind? */
#define SOON_MS		20	/* the same after a step forward; it doubles */
#define PATIENT_LOOKS	5	/* before it gives up */
#define FAILURES_MAX	2	/* of a member, before a snapshot is preferred to its log */
#define ROOM_MS		2	/* until the kernel has room again */
#define ROOM_MAX_MS	20
#define TELL_NS		(60 * NS_PER_S)

/* So many slots the kernels are sure to hold, and to have room for after a write. */
static uint64_t few_slots(void)
{
	return (process.config.log_size ?: CONFIG_LOG_SIZE_DEFAULT) / 4;
}

/* Give the values to the kernel; try again until it has room. */
static enum end hand_over(struct log_client *client)
{
	struct netlink *netlink = client->learn.netlink;
	int error, pause = ROOM_MS;

	for (;;) {
		error = kernel_learn_send(&client->learn);
		if (!error)
			return END_DONE;
		if (error == -EEXIST) {
			say_about(LOG_ERR,
				  SAY(.event = SAY_LOG_DAMAGED,
				      .peer = client->learn.from),
				  "the log of member %u contradicts this one: %s. One of the two is wrong, so neither can be trusted: compare the logs of all members",
				  client->learn.from, netlink->error);
			return connection_fails(client,
						"its log contradicts this one");
		}
		if (error == -ERANGE || error == -EINVAL)
			return connection_fails(client, "%s", netlink->error);
		if (error != -EAGAIN && error != -ENOMEM && error != -ENOBUFS)
			return END_KERNEL;
		/* The disk thread may be waiting for a snapshot that only this thread can fetch. */
		if (snapshot_interrupts(client))
			return END_YIELD;
		if (agent_sleep(pause))
			return END_STOP;
		pause = MIN(2 * pause, ROOM_MAX_MS);
	}
}

struct handing {
	struct log_client *client;
	enum end end;
	uint64_t count;
};

/* With too many values at once, hand_over() would pause ever longer while the disk keeps up. */
static int hand_one(void *context, const struct record *record)
{
	struct handing *handing = context;
	struct log_client *client = handing->client;

	while (handing->count > few_slots() || kernel_learn_add(&client->learn, record)) {
		handing->end = hand_over(client);
		if (handing->end)
			return -1;
		kernel_learn_begin(&client->learn);
		handing->count = 0;
	}
	handing->count++;
	client->values++;
	return 0;
}

static enum end take_values(struct log_client *client,
			    const struct frame *frame, uint64_t *next)
{
	struct handing handing = { .client = client };
	enum frame_fault fault;
	uint64_t first;
	uint32_t count;

	fault = frame_get_values(frame, &first, &client->learn.goal, &count);
	if (!fault && first != *next)
		fault = FRAME_MALFORMED;
	if (fault)
		return connection_fails(client, "it sent something %s",
				    frame_fault_name(fault));
	kernel_learn_begin(&client->learn);
	if (frame_visit_values(frame, hand_one, &handing))
		return handing.end;
	handing.end = hand_over(client);
	if (handing.end)
		return handing.end;
	client->failures[client->learn.from] = 0;
	*next += count;
	progress_step(WORK_COPY_LOG, client->values,
		      client->values + client->learn.goal + 1 - *next);
	return snapshot_interrupts(client) ? END_YIELD : END_DONE;
}

static enum end take_trimmed(struct log_client *client,
			     const struct frame *frame)
{
	const uint8_t id = client->learn.from;
	enum frame_fault fault;
	uint64_t first;

	fault = frame_get_slot(frame, &first);
	if (fault || !first)
		return connection_fails(client, "it sent something %s",
				    frame_fault_name(fault ?: FRAME_MALFORMED));
	client->first[id] = first;
	client->trimmed = agent_now();
	say_notice("the log of member %u begins with slot %" PRIu64
		   ": earlier slots were trimmed there", id, first);
	return END_TRIMMED;
}

/* Nobody has the first slots: begin where learn.from's log begins. */
static enum end take_snapshot(struct log_client *client)
{
	const struct config *config = &process.config;
	const uint8_t *bytes;
	struct frame frame;
	uint32_t length;
	uint64_t slot;
	enum end end;
	int error;

	end = connection_send(client, FRAME_BEGIN,
			 frame_put_slot(frame_payload(client->buffer), 1));
	if (!end)
		end = connection_receive(client, &frame);
	if (end)
		return end;
	if (frame.type != FRAME_SNAPSHOT ||
	    frame_get_snapshot(&frame, &slot, &bytes, &length))
		return connection_fails(client, "it sent something %s",
				    frame_fault_name(FRAME_TYPE));
	error = kernel_learn_snapshot(&client->learn, slot, false, bytes,
				      length);
	if (error == -ENOTEMPTY || error == -EINVAL)
		return connection_fails(client, "%s",
				    client->learn.netlink->error);
	if (error)
		return END_KERNEL;
	say_warning("no reachable log holds slot 1: member %u begins with slot %" PRIu64
		    ", and will never know earlier ones", config->self,
		    slot + 1);
	memset(client->first, 0, sizeof(client->first));
	return END_DONE;
}

/* Ask once, and take the answers up to the end of the other's log. */
static enum end ask(struct log_client *client, uint64_t next)
{
	struct frame frame;
	enum end end;

	end = connection_send(client, FRAME_ASK,
			 frame_put_slot(frame_payload(client->buffer), next));
	while (!end) {
		end = connection_receive(client, &frame);
		if (end || frame.type == FRAME_END)
			break;
		if (frame.type == FRAME_VALUES)
			end = take_values(client, &frame, &next);
		else if (frame.type == FRAME_TRIMMED)
			end = take_trimmed(client, &frame);
		else
			end = connection_fails(client, "it sent something %s",
					   frame_fault_name(FRAME_TYPE));
	}
	return end;
}

static bool is_source(const struct log_client *client,
		      const struct kernel_learn_state *state,
		      const struct kernel_learn_source *source)
{
	return source->id != client->party.self && source->heard &&
	       source->commit > state->commit;
}

/* Of the members whose logs begin too late, find the one that begins first. */
static uint8_t choose_first(const struct log_client *client,
			    const struct kernel_learn_state *state)
{
	const struct kernel_learn_source *source;
	uint8_t best = 0;
	unsigned int i;

	for (i = 0; i < state->n; i++) {
		source = &state->sources[i];
		if (is_source(client, state, source) &&
		    client->first[source->id] &&
		    (!best || client->first[source->id] <
				      client->first[best]))
			best = source->id;
	}
	return best;
}

/*
 * A link that loses heartbeats counts as the failed looks that would fit into the wait for a
 * connection over it. Others come before the leader, which has most to do.
 */
static uint64_t source_rank(const struct log_client *client,
			    const struct kernel_learn_state *state, uint8_t id)
{
	const uint64_t unreached = atomic_load(&membership.unreached) >> (id - 1) & 1;

	return 2 * (client->failures[id] + unreached * (PATIENCE_MS / LOOK_MS)) + (id == state->leader);
}

/* Choose whom to ask, of the members that are heard and know more. 0: nobody. */
static uint8_t choose(const struct log_client *client,
		      const struct kernel_learn_state *state)
{
	const struct kernel_learn_source *source, *best = NULL;
	unsigned int i;

	for (i = 0; i < state->n; i++) {
		source = &state->sources[i];
		if (!is_source(client, state, source) ||
		    client->first[source->id] > state->commit + 1)
			continue;
		if (!best ||
		    source_rank(client, state, source->id) < source_rank(client, state, best->id))
			best = source;
	}
	return best ? best->id : 0;
}

/*
 * All other members of the epoch that this one has reached may have left since. If none
 * of them can help for a while, add those that only the file has, until each has failed.
 */
static void add_filed(struct log_client *client, struct kernel_learn_state *state)
{
	const struct config *config = &process.config;
	const unsigned int n = state->n;
	uint64_t passed = client->failed;
	bool helped = false;
	unsigned int i;
	uint8_t id;

	for (i = 0; i < n; i++) {
		helped |= is_source(client, state, &state->sources[i]);
		passed |= 1ULL << (state->sources[i].id - 1);
	}
	if (!helped && client->alone < PATIENT_LOOKS) {
		client->alone += client->pause == LOOK_MS;
		return;
	}
	for (i = 0; !helped && i < config->n_members; i++) {
		id = config->members[i].id;
		if (id != config->self && !(passed >> (id - 1) & 1))
			state->sources[state->n++] = (struct kernel_learn_source){
				.id = id, .heard = true, .commit = UINT64_MAX,
			};
	}
	if (state->n == n) {
		client->alone = 0;
		client->failed = 0;
	}
}

/* Transfer from one member, for as long as it helps. */
static enum end transfer_from(struct log_client *client,
			      struct kernel_learn_state *state, bool begins)
{
	const uint8_t from = client->learn.from;
	uint64_t got = 0, had;
	enum end end;

	client->learn.agent = state->agent;
	client->values = 0;
	end = connection_open(client);
	if (!end)
		end = connection_greet(client);
	if (!end)
		say_about(LOG_NOTICE, SAY(.peer = client->learn.from,
					  .slot = state->commit),
			  "member %u is behind at slot %" PRIu64
			  ": member %u sends the missing slots from its log",
			  process.config.self, state->commit,
			  client->learn.from);
	if (!end && begins) {
		end = take_snapshot(client);
		state->behind = false;
	}
	/* Under load, each round brings what was chosen during the one before. */
	while (!end && (state->behind || got > few_slots())) {
		had = client->values;
		end = ask(client, state->commit + 1);
		if (end ||
		    kernel_learn_get(&netlinks.learn, process.config.group, state))
			break;
		got = client->values - had;
		if (got || !state->behind)
			continue;
		/* Its kernel may know slots that never reach its disk. */
		client->failures[from]++;
		if (choose(client, state) != from)
			break;
		/* Everything on its disk has arrived; the rest is too new. */
		if (agent_sleep(LOOK_MS))
			end = END_STOP;
	}
	connection_close(client);
	progress_end(WORK_COPY_LOG);
	if (client->values)
		say_about(LOG_NOTICE, SAY(.peer = client->learn.from),
			  "member %u sent %" PRIu64 " values%s",
			  client->learn.from, client->values,
			  end || state->behind ? "" : ": the rest comes from the kernels");
	return end;
}

/* Has every other member, except those in @ignored, said that its log is trimmed? */
static bool all_have_trimmed(const struct log_client *client,
			     const struct kernel_learn_state *state, uint64_t ignored)
{
	unsigned int i;
	uint8_t id;

	for (i = 0; i < state->n; i++) {
		id = state->sources[i].id;
		if (id != client->party.self && !client->first[id] && !(ignored >> (id - 1) & 1))
			return false;
	}
	return true;
}

/* The members that are not worth a wait. An agent that has just started cannot tell. */
static uint64_t members_cut_off(const struct log_client *client,
				const struct kernel_learn_state *state)
{
	uint64_t set = atomic_load(&membership.unreached);
	const struct kernel_learn_source *source;

	if (agent_now() - client->started < PATIENT_LOOKS * NS_PER_S)
		return 0;
	for (source = state->sources; source < state->sources + state->n; source++)
		if (!source->heard || client->failures[source->id] >= FAILURES_MAX)
			set |= 1ULL << (source->id - 1);
	return set;
}

/* Continue after a snapshot, from the member whose log begins first. False: that has failed. */
static bool leap(struct log_client *client, const struct kernel_learn_state *state)
{
	const uint8_t id = choose_first(client, state);

	if (client->first[id] <= state->commit + 1 || agent_now() < client->leap_due ||
	    !atomic_load(&replica.snapshots.known))
		return false;
	client->learn.from = id;
	if (snapshot_leap(client, state, client->first[id]) != END_STOP && client->first[id])
		return false;
	client->pause = SOON_MS;
	return true;
}

/*
 * Nobody is left to ask. True: this member has delivered nothing yet, so it may
 * leave slots out, and is to begin where learn.from's log begins.
 */
static bool is_stuck(struct log_client *client,
		     const struct kernel_learn_state *state)
{
	const uint64_t now = agent_now();
	const uint8_t id = choose_first(client, state);
	const uint64_t first = client->first[id];

	/* Other members may soon be heard. */
	client->stuck += id && client->pause == LOOK_MS;
	if (id && !state->commit &&
	    (client->stuck >= PATIENT_LOOKS || all_have_trimmed(client, state, 0))) {
		client->learn.from = id;
		return true;
	}
	if (!id || client->stuck < PATIENT_LOOKS || leap(client, state))
		return false;
	client->learn.from = 0;
	client->learn.agent = state->agent;
	kernel_learn_trimmed(&client->learn, first);
	/* Not before a leap has been tried. */
	if (!client->leap_due || (client->told && now - client->told < TELL_NS))
		return false;
	client->told = now;
	say_error("member %u lacks slot %" PRIu64
		  ", and all reachable logs begin later; the earliest is that of member %u, with slot %" PRIu64
		  ". Replace it: paxosctl member replace %u NEW ADDRESS, on another host",
		  client->party.self, state->commit + 1, id, first,
		  client->party.self);
	return false;
}

/*
 * Wait for the next look. The kernel says when this member falls behind, so in a quiet group
 * none is due until then, or until the heart thread has noticed a change. True: the agent ends.
 */
static bool rests(struct log_client *client, bool behind)
{
	const bool quiet = atomic_load(&replica.quiet) &&
			   atomic_load(&process.interval) <= LOOK_MS &&
			   !atomic_load(&replica.snapshots.lacks);
	struct pollfd wakers[] = {
		{ .fd = netlink_fd(&netlinks.events), .events = POLLIN },
		{ .fd = replica.stirred[QUIET_TRANSFER], .events = POLLIN },
	};

	/* No event cuts the pause after a failure short. */
	if (behind)
		return agent_sleep(client->pause);
	if (agent_wait(wakers, 1 + quiet, quiet ? -1 : client->pause))
		return true;
	if (wakers[0].revents)
		netlink_drain(&netlinks.events);
	if (quiet || wakers[0].revents)
		client->pause = SOON_MS;
	return wakers[1].revents && quiet_wait(QUIET_TRANSFER, 0);
}

/* This member has caught up. Next time, those that have failed are asked last, but asked. */
static void start_over(struct log_client *client)
{
	uint8_t id;

	client->stuck = 0;
	client->alone = 0;
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		client->failures[id] = MIN(client->failures[id], FAILURES_MAX - 1);
}

static void loop(struct log_client *client)
{
	struct kernel_learn_state state = { .behind = false };
	bool begins;
	enum end end;
	uint8_t from;

	while (!rests(client, state.behind)) {
		client->pause = MIN(2 * client->pause, LOOK_MS);
		if (kernel_learn_get(&netlinks.learn, process.config.group, &state))
			continue;
		if (snapshot_look(client, &state) == END_STOP)
			return;
		if (!state.behind) {
			start_over(client);
			continue;
		}
		/* A member may return with an old disk, and a longer log. */
		if (agent_now() - client->trimmed > TELL_NS)
			memset(client->first, 0, sizeof(client->first));
		add_filed(client, &state);
		if (state.commit && all_have_trimmed(client, &state, members_cut_off(client, &state)) &&
		    leap(client, &state))
			continue;
		from = choose(client, &state);
		client->learn.from = from;
		begins = !from && is_stuck(client, &state);
		if (!begins && !from)
			continue;
		end = transfer_from(client, &state, begins);
		if (end == END_STOP)
			return;
		if (end == END_SOURCE || (!end && !begins && !client->values))
			client->failed |= 1ULL << (client->learn.from - 1);
		/* Under load, the others' logs move on while this member waits. */
		if (end == END_TRIMMED || end == END_YIELD || (!end && (begins || client->values)) ||
		    (end == END_SOURCE && !client->failures[choose(client, &state) ?: client->learn.from]))
			client->pause = SOON_MS;
		else
			client->pause = LOOK_MS;
	}
}

void *log_client_run(void *unused __attribute__((unused)))
{
	const struct config *config = &process.config;
	struct log_client client = {
		.party = { .group = config->group, .self = config->self },
		.learn = { .netlink = &netlinks.learn, .group = config->group },
		.fd = -1,
		.patience = PATIENCE_MS,
		.pause = LOOK_MS,
		.started = agent_now(),
		.buffer = malloc(FRAME_ROOM + FRAME_SIZE_MAX),
	};
	unsigned int i;

	for (i = 0; i < config->n_members; i++)
		client.party.members |= 1ULL << (config->members[i].id - 1);
	agent_lower_io_priority("transfer");
	if (!client.buffer)
		agent_fail("out of memory");
	else if (netlink_listen(&netlinks.events))
		agent_fail("%s", netlinks.events.error);
	else
		loop(&client);
	free(client.buffer);
	return NULL;
}
