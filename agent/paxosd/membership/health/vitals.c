// SPDX-License-Identifier: GPL-2.0
#include "base/mutex.h"
#include "membership/election/leadership.h"
#include "membership/health/loss.h"
#include "membership/health/vitals.h"
#include "runtime/warnings.h"

/* Kernels that do not lead only probe each other, so at 25 % loss they often miss a second. */
#define CUT_MS		2000
#define DISTANT_US	20000	/* more than four times the usual round trip */
#define USUAL_NS	(600 * SECOND)

static struct loss losses[PAXOS_NL_MEMBERS_MAX + 1][LINKS];

/* The shortest round trip to each member, and when it was last seen or nearly so. */
static struct usual {
	uint32_t rtt;
	uint64_t seen;
} usuals[PAXOS_NL_MEMBERS_MAX + 1];

static struct {
	pthread_mutex_t lock;
	char who[sizeof(((struct vitals *)NULL)->writer)];
	uint32_t rate;
} writer;

__attribute__((constructor))
static void init_lock(void)
{
	mutex_init_inheriting(&writer.lock);
}

void vitals_count(enum link link, const struct heartbeat *heartbeat)
{
	loss_hear(&losses[heartbeat->from][link], heartbeat->life, heartbeat->count);
}

unsigned int vitals_loss(const struct group_member *member)
{
	return loss_percent(&losses[member->id][member->link]);
}

void vitals_set_writer(const char *who, uint32_t rate)
{
	pthread_mutex_lock(&writer.lock);
	snprintf(writer.who, sizeof(writer.who), "%s", who);
	writer.rate = rate;
	pthread_mutex_unlock(&writer.lock);
}

static void take_distance(struct vitals *vitals, const struct group_member *member, uint64_t now)
{
	struct usual *usual = &usuals[member->id];

	if (!usual->rtt || member->rtt < usual->rtt || now - usual->seen > USUAL_NS)
		usual->rtt = member->rtt;
	if (member->rtt <= 4ULL * usual->rtt + DISTANT_US) {
		usual->seen = now;
	} else if (member->rtt > vitals->rtt) {
		vitals->distant = member->id;
		vitals->rtt = member->rtt;
		vitals->usual_rtt = usual->rtt;
	}
}

static void take_link(struct vitals *vitals, const struct group_state *state,
		      const struct group_member *member, uint64_t now)
{
	const uint8_t id = member->id;

	if (state->heard[id] < CUT_MS)
		vitals->datagrams |= bit(id);
	if (!(vitals->heartbeats & bit(id)))
		return;
	if (losses[id][member->link].lossy && vitals_loss(member) > vitals->loss) {
		vitals->lossy = id;
		vitals->loss = vitals_loss(member);
	}
	/* Only the leader keeps measuring. */
	if (state->leader == state->self)
		take_distance(vitals, member, now);
}

static enum unable why_unable(const struct group_state *state)
{
	if (state->halted || warning_state(WARNING_NO_STORE).level ||
	    warning_state(WARNING_STATE_DIFFERS).level)
		return UNABLE_STATE;
	if (state->state != PAXOS_NL_STATE_RUNNING || state->wait == PAXOS_NL_WAIT_WITNESS ||
	    warning_state(WARNING_RECOVERY).level)
		return UNABLE_STARTING;
	return state->behind ? UNABLE_BEHIND : UNABLE_NO;
}

void vitals_take(struct vitals *vitals, const struct group_state *state, uint64_t heard,
		 uint64_t now)
{
	*vitals = (struct vitals){
		.datagrams = state->probing | bit(process.config.self),
		.heartbeats = heard,
		.disk = atomic_load(&storage.probe.latency),
		.stalled = most(state->stalled, storage_writing(now)),
		.error = atomic_load(&storage.fatal_error) ?: atomic_load(&storage.probe.error),
		.unable = why_unable(state),
		/* The leader promotes no others. */
		.wants = membership.wants && (membership.generation || process.config.auto_replace),
		.next_kernel = !!warning_state(WARNING_NEXT_KERNEL).level,
	};
	for (unsigned int i = 0; i < state->n_members; i++)
		take_link(vitals, state, &state->members[i], now);
	pthread_mutex_lock(&writer.lock);
	memcpy(vitals->writer, writer.who, strlen(writer.who));
	vitals->rate = writer.rate;
	pthread_mutex_unlock(&writer.lock);
}
