// SPDX-License-Identifier: GPL-2.0
#include "membership/election/leadership.h"
#include "membership/health/health.h"
#include "membership/health/judge.h"
#include "membership/health/vitals.h"
#include "runtime/warnings.h"

#define LOOK_NS		(450 * MS)
#define CUT_NS		(1500 * MS)	/* without a heartbeat */
#define LASTS_NS	(2 * SECOND)	/* longer than an election, or than news take to spread */

/* A member that is down needs no warning: the kernel and the detector report it. */
static const enum warning_kind warnings[FAULTS] = {
	[FAULT_DISK_STALLED] = WARNING_DISK_STALLED,
	[FAULT_MEMBER_DOWN] = WARNING_KINDS,
	[FAULT_LINK_CUT] = WARNING_LINK_CUT,
	[FAULT_DISK_SLOW] = WARNING_DISK_SLOW,
	[FAULT_LINK_LOSS] = WARNING_LINK_LOSS,
	[FAULT_VOTER_UNABLE] = WARNING_VOTER_UNABLE,
	[FAULT_NEXT_KERNEL] = WARNING_MEMBER_KERNEL,
};

/*
 * @valid: this host is a member, and takes part
 * @heard, @lives: of each member's last heartbeat
 * @goals: by member, the higher of its commit and this one's when they last met again
 * @losses: by member, for the answer
 * @generations: by member, at the last look
 * @told: when the vitals were last sent
 * @raised, @blocked: the faults that have lasted; that this host cannot commit
 * @short_of: by how many failures the redundancy was last logged to fall short
 * @since, @blocked_since, @short_since: when each of those began, or began to differ; or 0
 */
static struct {
	struct health_facts facts;
	bool valid, stopping, raised[FAULTS], blocked;
	uint64_t heard[PAXOS_NL_MEMBERS_MAX + 1], lives[PAXOS_NL_MEMBERS_MAX + 1];
	uint64_t goals[PAXOS_NL_MEMBERS_MAX + 1];
	uint32_t generations[PAXOS_NL_MEMBERS_MAX + 1];
	uint8_t losses[PAXOS_NL_MEMBERS_MAX + 1];
	uint64_t told, since[FAULTS], blocked_since, short_since;
	int short_of;
} health;

void health_hear(const struct heartbeat *heartbeat, const struct group_state *state,
		 uint64_t suspected, uint64_t now)
{
	const uint8_t id = heartbeat->from;
	struct vitals *vitals = &health.facts.vitals[id];
	const uint64_t newest = most(state->commit, heartbeat->commit);
	const bool wanted = vitals->wants;

	if (heartbeat->vitals.datagrams || heartbeat->life != health.lives[id])
		*vitals = heartbeat->vitals;
	/* Under load, every heartbeat's commit is out of date. After a few lost ones, that is no lag. */
	if (heartbeat->life != health.lives[id] ||
	    (suspected & bit(id) && now - health.heard[id] > CUT_NS))
		health.goals[id] = newest;
	else if (suspected & bit(id) && newest > health.goals[id] + state->log_size)
		health.goals[id] = newest - state->log_size;
	health.heard[id] = now;
	health.lives[id] = heartbeat->life;
	if (vitals->datagrams)
		return;
	/* Until its first vitals come, this is all that is known. It sets that flag only once it is ready. */
	vitals->stalled = heartbeat->writing;
	vitals->wants = wanted || heartbeat->word.flags & HEARTBEAT_WANTS;
	vitals->unable = heartbeat->commit + state->log_size < state->commit ? UNABLE_BEHIND :
									       UNABLE_NO;
}

/* The detector may be set to wait for much longer than the kernel does. */
static bool is_silent(const struct group_state *state, uint8_t id, bool suspected, uint64_t now)
{
	const uint64_t silence = now - health.heard[id];

	return !health.heard[id] ||
	       (silence > CUT_NS && (suspected || (state->heard[id] * MS > CUT_NS &&
						   silence > 2 * process.config.interval * MS)));
}

static void gather_members(struct health_facts *facts, const struct group_state *state,
			   uint64_t suspected, uint64_t now)
{
	facts->members = 0;
	facts->outdated = 0;
	facts->suspected = suspected;
	facts->doubtful = state->lacks | state->doubles | state->differ;
	facts->heard = bit(facts->self);
	facts->witnesses = facts->heard;
	for (unsigned int i = 0; i < state->n_members; i++) {
		const uint8_t id = state->members[i].id;

		facts->members |= bit(id);
		if (!state->members[i].up)
			facts->doubtful |= bit(id);
		health.losses[id] = vitals_loss(&state->members[i]);
		if (is_silent(state, id, suspected & bit(id), now))
			continue;
		facts->heard |= bit(id);
		if (transport.said[id].epoch != state->epoch)
			facts->outdated |= bit(id);
		else if (facts->vitals[id].datagrams)
			facts->witnesses |= bit(id);
	}
}

/* Until the new generation of a voter speaks for itself, assume that it will vote, too. */
static void gather_voters(struct health_facts *facts, const struct group_state *state)
{
	for (unsigned int i = 0; i < state->n_members; i++) {
		const struct group_member *member = &state->members[i];

		if (facts->voters & bit(member->id) &&
		    member->generation != health.generations[member->id])
			facts->vitals[member->id].wants = true;
		health.generations[member->id] = member->generation;
	}
	facts->voters = state->voters;
}

/* A member that has just returned may not know yet that it is behind. */
static uint64_t catching_up(const struct health_facts *facts, uint64_t commit)
{
	uint64_t set = 0;
	uint8_t id;

	for_each_member(id, facts->heard) {
		if (transport.said[id].commit < health.goals[id])
			set |= bit(id);
		if (commit < health.goals[id])
			set |= bit(facts->self);
	}
	return set;
}

static void gather_warning(struct vitals *own)
{
	enum warning_kind kind;
	/* Every host finds these by itself. */
	uint64_t shared = 1ULL << WARNING_SERVICE_DOWN | 1ULL << WARNING_NO_STANDBY |
			  1ULL << WARNING_INERT | 1ULL << WARNING_COPY |
			  1ULL << WARNING_PLAIN_TRAFFIC | 1ULL << WARNING_REVISION_AHEAD;

	for (enum fault fault = 0; fault < FAULTS; fault++)
		shared |= 1ULL << warnings[fault];
	kind = warning_worst(shared, own->text, sizeof(own->text));
	if (kind != WARNING_KINDS)
		snprintf(own->warning, sizeof(own->warning), "%s", warning_name(kind));
}

static void gather(struct health_facts *facts, const struct group_state *state, uint64_t suspected,
		   uint64_t now)
{
	const uint8_t majority = __builtin_popcountll(state->voters) / 2 + 1;

	facts->self = process.config.self;
	facts->leader = state->leader;
	facts->q1 = state->q1 ?: majority;
	facts->q2 = state->q2 ?: majority;
	facts->durable = state->durability == PAXOS_NL_DURABILITY_SYNC;
	facts->elects = process.config.election;
	gather_voters(facts, state);
	gather_members(facts, state, suspected, now);
	facts->doubtful |= catching_up(facts, state->commit);
	vitals_take(&facts->vitals[facts->self], state, facts->heard, now);
	if (health.stopping)
		facts->vitals[facts->self].unable = UNABLE_STOPPING;
	gather_warning(&facts->vitals[facts->self]);
}

static bool lasts(bool condition, uint64_t *since, uint64_t now)
{
	*since = condition ? *since ?: now : 0;
	return condition && now - *since >= LASTS_NS + 2 * process.config.interval * MS;
}

static void look_for(enum fault fault, uint64_t now)
{
	char text[CONTROL_WARNING_SIZE];
	const bool found = health.valid && causes_find(&health.facts, fault, text);

	/* Loss is found only after many heartbeats. */
	health.raised[fault] = fault == FAULT_LINK_LOSS ? found :
							  lasts(found, &health.since[fault], now);
	if (warnings[fault] == WARNING_KINDS)
		return;
	if (health.raised[fault])
		warning_caution(warnings[fault], "%s", text);
	else
		warning_clear(warnings[fault]);
}

static void log_redundancy(uint64_t now)
{
	const int should = judge_should_survive(&health.facts);
	const int survives = judge_survives(&health.facts);

	if (!lasts(should - survives != health.short_of, &health.short_since, now))
		return;
	health.short_of = should - survives;
	health.short_since = 0;
	if (survives < 0)
		say_warning("too few voters are known to work: see paxosctl health");
	else if (survives < should)
		say_warning("the failures that the group survives are down from %d to %d: see paxosctl health",
			    should, survives);
	else
		say_notice("the group has its full redundancy again");
}

void health_look(const struct group_state *state, uint64_t suspected, uint64_t now)
{
	struct health_facts *facts = &health.facts;

	gather(facts, state, suspected, now);
	health.valid = state->epoch && facts->members & bit(facts->self) &&
		       !atomic_load(&storage.state.lost);
	for (enum fault fault = 0; fault < FAULTS; fault++)
		look_for(fault, now);
	health.blocked = lasts(health.valid && !judge_commits(facts), &health.blocked_since, now);
	if (health.valid)
		log_redundancy(now);
}

const struct vitals *health_beat(const struct group_state *state, uint64_t suspected, uint64_t now)
{
	const struct vitals *own = health_own();
	/* Then the others should learn at once when it is over. */
	const bool ails = own->unable || own->stalled >= STALLED_MS ||
			  health.facts.members & ~(own->datagrams & own->heartbeats);

	if (now - health.told < LOOK_NS && !ails && !health.stopping)
		return NULL;
	health.told = now;
	health_look(state, suspected, now);
	return own;
}

const struct vitals *health_own(void)
{
	return &health.facts.vitals[process.config.self];
}

void health_stop(void)
{
	health.stopping = true;
}

bool health_answer(struct control_health *answer)
{
	const struct health_facts *facts = &health.facts;
	const uint64_t able = judge_able(facts);
	uint8_t id;

	if (!health.valid)
		return false;
	memset(answer, 0, sizeof(*answer));
	answer->version = CONTROL_VERSION;
	answer->survives = judge_survives(facts);
	answer->should_survive = judge_should_survive(facts);
	answer->blocked = health.blocked;
	for_each_member(id, facts->members)
		answer->members[answer->n_members++] = (struct control_vitals){
			.id = id,
			.able = !!(able & bit(id)),
			.stoppable = judge_stoppable(facts, id),
			.loss = facts->heard & bit(id) ? health.losses[id] : 100,
			.disk = facts->heard & bit(id) ? facts->vitals[id].disk : 0,
		};
	for (enum fault fault = 0; fault < FAULTS; fault++) {
		struct control_warning *cause = &answer->causes[answer->n_causes];

		if (!health.raised[fault] || !causes_find(facts, fault, cause->text))
			continue;
		snprintf(cause->kind, sizeof(cause->kind), "%s",
			 fault == FAULT_MEMBER_DOWN ? "member_down" : warning_name(warnings[fault]));
		answer->n_faults = ++answer->n_causes;
	}
	causes_add_notes(facts, answer);
	return true;
}
