// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include "membership/election/leadership.h"
#include "membership/election/reach.h"

#define NEVER			UINT64_MAX
#define PENALTY_STEP		16	/* of priority, for each */
#define PENALTY_FADES		(10 * SECOND)

/* How long a round of Asks may take. */
static uint64_t ask_timeout(const struct election *election)
{
	return most(intervals(election, 4), 100 * MS) + election->round_trip;
}

/*
 * How long an Ask counts. An asker repeats it in each interval; one that has
 * stopped has given up, and a grant would be wasted on it.
 */
static uint64_t ask_memory(const struct election *election)
{
	return most(intervals(election, 2), 50 * MS);
}

/*
 * How long phase 1 may take, and how long a member's turn lasts. Phase 1 waits
 * for the candidate's disk, and then for another one's. If it were given up too
 * early, it would begin anew with a higher ballot, and all disks would have to
 * write again.
 */
static uint64_t campaign_timeout(const struct election *election)
{
	return most(most(intervals(election, 5), 300 * MS),
		    3 * election->slow) + election->round_trip;
}

/* How long a leader's kernel may lack its agent, with Durability = sync. */
static uint64_t agent_grace(const struct election *election)
{
	return most(intervals(election, 30), SECOND);
}

/* Members that lose the leader at the same time should not ask all at once. */
static uint64_t slice(const struct election *election)
{
	const uint64_t quarter = election->settings.interval / 4;

	return quarter < 50 * MS ? quarter : 50 * MS;
}

/* A kernel probes another after half a second of silence at most, and then repeats that. */
uint64_t election_kernel_silence(const struct election *election)
{
	return SECOND + election->round_trip;
}

void election_init(struct election *election,
		   const struct election_settings *settings, uint64_t round,
		   uint64_t now)
{
	memset(election, 0, sizeof(*election));
	election->settings = *settings;
	election->round = round;
	election->stepped = now;
	election->blind_until = now + settings->silence;
}

void election_configure(struct election *election,
			const struct election_settings *settings)
{
	election->settings = *settings;
}

void election_kernel(struct election *election,
		     const struct election_kernel *kernel)
{
	election->kernel = *kernel;
}

void election_suspect(struct election *election, uint64_t agents,
		      uint64_t hosts)
{
	election->silent_agents = agents;
	election->silent_hosts = hosts;
}

void election_leave(struct election *election, uint64_t now)
{
	if (election->leaving)
		return;
	election->leaving = true;
	election->leaving_at = now;
}

static bool votes(const struct election *election, uint8_t id)
{
	return election->kernel.voters & bit(id);
}

/* Could this member lead, whatever its priority? */
static bool is_fit(const struct election *election)
{
	const struct election_kernel *kernel = &election->kernel;

	if (!election->settings.enabled || election->leaving ||
	    kernel->state != PAXOS_NL_STATE_RUNNING ||
	    !votes(election, election->settings.self))
		return false;
	switch (kernel->wait) {
	case PAXOS_NL_WAIT_AGENT:
	case PAXOS_NL_WAIT_START:
	case PAXOS_NL_WAIT_DISK:
	case PAXOS_NL_WAIT_BEHIND:
		return false;
	}
	return true;
}

/* Could this member lead, and is it willing to? */
static bool is_able(const struct election *election)
{
	return is_fit(election) &&
	       (election->settings.priority ||
		(election->needed &&
		 election->stepped - election->needed >= stall_limit(election)));
}

/* Even a tie-breaker offers to take over from a leader that reaches fewer members. */
static bool would_relieve(const struct election *election, uint8_t id)
{
	return id == election->leader && is_fit(election) &&
	       !reach_covers(election, id, election->settings.self);
}

/* Can this member promise anything? If not, its grant is worthless. */
static bool can_promise(const struct election *election)
{
	const struct election_kernel *kernel = &election->kernel;

	return kernel->state == PAXOS_NL_STATE_RUNNING &&
	       kernel->wait != PAXOS_NL_WAIT_AGENT &&
	       kernel->wait != PAXOS_NL_WAIT_DISK &&
	       votes(election, election->settings.self);
}

uint64_t election_hears(const struct election *election)
{
	uint64_t set = bit(election->settings.self);
	uint8_t id;

	for_each_member(id, election->kernel.voters)
		if (election->peers[id].heard)
			set |= bit(id);
	return set & ~election->silent_agents & election->kernel.voters;
}

/* Measure what an election's time-outs depend on: the network and the disks. */
static void measure(struct election *election, uint64_t now)
{
	const uint64_t heard = election_hears(election);
	const uint64_t limit = stall_limit(election);
	uint64_t slow = election->kernel.stalled * MS, trip = 0;
	uint8_t id;

	if (slow >= limit)
		slow = 0;
	for_each_member(id, heard) {
		const struct election_peer *peer = &election->peers[id];
		const uint64_t writing = peer->word.writing * MS;

		trip = most(trip, peer->trip.ns);
		/*
		 * Do not wait for a stalled disk. A busy one first finishes its
		 * write.
		 */
		if (writing < limit)
			slow = most(slow, 2 * writing);
	}
	election->round_trip = trip;
	if (slow < election->slow && now - election->slow_at < 2 * limit)
		return;
	election->slow = slow;
	election->slow_at = now;
}

static uint8_t own_priority(const struct election *election)
{
	const unsigned int less = election->penalty * PENALTY_STEP;
	const uint8_t priority = election->settings.priority;

	return !priority ? 0 : less < priority ? priority - less : 1;
}

bool election_prefers(const struct election_word *a, uint8_t a_id,
		      const struct election_word *b, uint8_t b_id)
{
	if (a->priority != b->priority)
		return a->priority > b->priority;
	if (a->commit != b->commit)
		return a->commit > b->commit;
	return a_id < b_id;
}

static struct election_word own_word(const struct election *election)
{
	return (struct election_word) {
		.priority = own_priority(election),
		.commit = election->kernel.commit,
	};
}

/* How many others that could lead are preferred to this member. */
static unsigned int rank(const struct election *election)
{
	const struct election_word own = own_word(election);
	const uint64_t heard = election_hears(election);
	unsigned int n = 0;
	uint8_t id;

	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		const struct election_word *word = &election->peers[id].word;

		if (id != election->settings.self && heard & bit(id) &&
		    word->flags & ELECTION_ABLE &&
		    election_prefers(word, id, &own, election->settings.self))
			n++;
	}
	return n;
}

/* The leader @id that the kernel follows: can it commit, as far as is known? */
static bool is_fine(const struct election *election, uint8_t id, uint64_t now)
{
	const struct election_peer *peer = &election->peers[id];

	if (election->silent_hosts & bit(id))
		return false;
	if (election->silent_agents & bit(id))
		/*
		 * Its kernel goes on, but with sync its own records are not
		 * written. That is better than a campaign on a stalled disk.
		 */
		return !election->settings.sync ||
		       election->kernel.writing * MS >= stall_limit(election) ||
		       now < most(peer->heard, election->blind_until) +
			     agent_grace(election);
	return !(peer->word.flags & (ELECTION_STUCK | ELECTION_RESIGNED)) ||
	       peer->word.ballot < election->kernel.ballot;
}

/* The leader that is heard and can commit, or 0. */
static uint8_t hears_leader(const struct election *election, uint64_t now)
{
	const struct election_kernel *kernel = &election->kernel;
	uint64_t heard;
	uint8_t id;

	if (kernel->state != PAXOS_NL_STATE_RUNNING)
		return 0;
	if (leads(election))
		return lacks_quorum(election) ? 0 : election->settings.self;
	if (kernel->leader && kernel->leader != election->settings.self &&
	    is_fine(election, kernel->leader, now))
		return kernel->leader;
	/* The kernel may not follow the leader yet, or may not hear it. */
	heard = election_hears(election);
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (id != election->settings.self && heard & bit(id) &&
		    election->peers[id].word.flags & ELECTION_LEADS &&
		    election->peers[id].word.ballot >= kernel->ballot)
			return id;
	return 0;
}

static uint64_t stand_delay(const struct election *election, uint64_t random)
{
	return rank(election) * slice(election) +
	       random % (slice(election) + 1);
}

/* How long to wait after a round that failed. */
static uint64_t back_off(const struct election *election, uint64_t random)
{
	const unsigned int failures = election->failures < 5 ?
				      election->failures : 5;
	const uint64_t half = election->settings.interval / 2;

	return half + random % ((half << failures) + 1);
}

/* If an agent does not return stamps, its first answer shows the round trip. */
static void time_answer(struct election *election, uint8_t from,
			const struct election_word *word, uint64_t now)
{
	if (word->round != election->round || election->answers & bit(from))
		return;
	election->answers |= bit(from);
	round_trip_sample(&election->peers[from].trip, now - election->began);
}

/* Has this agent slept? Then what it reads now has been waiting for it. */
static bool has_slept(const struct election *election, uint64_t now)
{
	return now - election->stepped >= election->settings.silence;
}

void election_hear(struct election *election, uint8_t from,
		   const struct election_word *word, uint64_t now)
{
	struct election_peer *peer = &election->peers[from];
	const bool lost_too = peer->word.leader && !word->leader;

	peer->word = *word;
	peer->heard = now;
	peer->slowest = most(leadership_slowest(peer, now), word->writing * MS);
	peer->slowest_at = now;
	peer->disk = word->disk ?: peer->disk;
	if (has_slept(election, now))
		peer->trip.stamp = 0;
	else if (word->kind == ELECTION_BEAT)
		round_trip_hear(&peer->trip, word->round, now);
	else if (word->kind != ELECTION_ASK)
		time_answer(election, from, word, now);
	switch (word->kind) {
	case ELECTION_ASK:
		peer->round = word->round;
		peer->asked = now;
		peer->due = true;
		election->askers |= bit(from);
		break;
	case ELECTION_GRANT:
		if (word->round != election->round)
			break;
		/*
		 * The granter waits for this member, which has given that round
		 * up.
		 */
		if (!election->asked)
			election->stand = now;
		election->grants |= bit(from);
		break;
	case ELECTION_REFUSE:
		if (!election->asked || word->round != election->round)
			break;
		election->grants &= ~bit(from);
		break;
	}
	/* Another member has lost the leader, too: do not wait much longer. */
	if (lost_too && election->lost && !election->asked)
		election->stand = election->stand < now + slice(election) ?
				  election->stand : now + slice(election);
}

/*
 * The member whose phase 1 is under way, because this member has just promised
 * it something; or 0. It may be this member itself, if the former leader told
 * its kernel to begin.
 */
static uint8_t candidate(const struct election *election, uint64_t now)
{
	const struct election_kernel *kernel = &election->kernel;

	if (kernel->promised <= kernel->ballot &&
	    kernel->phase != PAXOS_NL_PHASE_CANDIDATE)
		return 0;
	if (!election->promised_at ||
	    now - election->promised_at >= campaign_timeout(election))
		return 0;
	return kernel->promised & 0xff;
}

/* Until when is it @held_for's turn? */
static uint64_t held_until(const struct election *election)
{
	const bool asks = election->held_for == election->settings.self &&
			  !election->campaigned;

	return election->held_at + (asks ? ask_timeout(election) :
					   campaign_timeout(election));
}

/* Is it another member's turn, not @id's? A member that is silent has none. */
static bool is_held(const struct election *election, uint8_t id, uint64_t now)
{
	const uint8_t running = candidate(election, now);
	const uint8_t held = election->held_for;

	if (running && running != id &&
	    !(election->silent_agents & bit(running)))
		return true;
	return held && held != id && now < held_until(election) &&
	       !(election->silent_agents & bit(held));
}

/* Does the member that said @word lack slots that are gone from this kernel? */
static bool is_outdated(const struct election *election,
			const struct election_word *word)
{
	return word->commit + 1 < election->kernel.first;
}

/* Could a member lead that is not outdated? */
static bool has_better(const struct election *election)
{
	const uint64_t heard = election_hears(election);
	uint8_t id;

	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (heard & bit(id) && election->peers[id].word.flags & ELECTION_ABLE &&
		    !is_outdated(election, &election->peers[id].word))
			return true;
	return is_able(election);
}

/* May @id campaign, as far as this member is concerned? */
static bool lets_pass(const struct election *election, uint8_t id,
		      uint64_t now)
{
	const struct election_word *word = &election->peers[id].word;
	const uint8_t self = election->settings.self;
	const struct election_word own = own_word(election);

	if (election->leader || now < election->blind_until ||
	    !can_promise(election) || !votes(election, id))
		return false;
	/* It would not hear the answer. */
	if (!(word->hears & bit(self)))
		return false;
	/* Without a leader, only a campaign tells it to fetch what it lacks. */
	if (is_outdated(election, word) && has_better(election))
		return false;
	if (!is_held(election, id, now))
		return true;
	if (election->campaigned || candidate(election, now))
		return false;
	/* If two asked at the same time, all voters choose the same one. */
	return election_prefers(word, id, election->held_for == self ? &own :
				&election->peers[election->held_for].word,
				election->held_for);
}

static void grant(struct election *election, uint8_t id, uint64_t now,
		  struct election_out *out)
{
	out->grant |= bit(id);
	out->refuse &= ~bit(id);
	election->peers[id].asked = 0;
	election->held_for = id;
	election->held_at = now;
	election->asked = 0;
	election->stand = most(election->stand, held_until(election));
}

/*
 * Answer the askers. One that must wait is remembered, and may be granted
 * later.
 */
static void answer(struct election *election, uint64_t now,
		   struct election_out *out)
{
	uint8_t id, best = 0;

	for_each_member(id, election->askers) {
		struct election_peer *peer = &election->peers[id];

		if (peer->asked && now - peer->asked >= ask_memory(election))
			peer->asked = 0;
		if (peer->due)
			out->refuse |= bit(id);
		peer->due = false;
		if (!peer->asked)
			election->askers &= ~bit(id);
		if (peer->asked && lets_pass(election, id, now) &&
		    (!best ||
		     election_prefers(&peer->word, id,
				      &election->peers[best].word, best)))
			best = id;
	}
	if (best)
		grant(election, best, now, out);
}

static void forget_lost(struct election *election)
{
	election->lost = 0;
	election->stand = 0;
	election->asked = 0;
	election->failures = 0;
	election->held_for = 0;
}

/* Note whether there is a leader, or since when there is none. */
static void look(struct election *election, uint64_t now, uint64_t random,
		 struct election_out *out)
{
	const uint8_t leader = hears_leader(election, now);

	out->tell = leader != election->leader;
	election->leader = leader;
	if (leader || now < election->blind_until) {
		forget_lost(election);
	} else if (!election->lost) {
		election->lost = now;
		election->stand = now + stand_delay(election, random);
	}
}

static void watch_promise(struct election *election, uint64_t now)
{
	if (election->kernel.promised == election->promised)
		return;
	/* What it promised before this agent started does not matter. */
	if (election->promised)
		election->promised_at = now;
	election->promised = election->kernel.promised;
}

/*
 * Is this a tie-breaker that could be elected, while those who want to lead cannot? A quorum of
 * tie-breakers does not wait for such a member, which may never come.
 */
static bool is_needed(const struct election *election)
{
	unsigned int tie_breakers = 0;
	bool others = false;
	uint8_t id;

	if (election->settings.priority)
		return false;
	for_each_member(id, election_hears(election)) {
		const struct election_word *word = &election->peers[id].word;

		tie_breakers += id == election->settings.self || !word->priority;
		if (!word->priority || !(word->flags & ELECTION_ABLE))
			continue;
		if (reach_can_win(election, id))
			return false;
		others = true;
	}
	return (others || tie_breakers >= election->kernel.q1) &&
	       reach_can_win(election, election->settings.self);
}

/* Would a campaign only take the turn from a member that can win? */
static bool is_in_the_way(const struct election *election)
{
	uint8_t id;

	if (reach_can_win(election, election->settings.self))
		return false;
	for_each_member(id, election_hears(election))
		if (reach_can_win(election, id))
			return true;
	return false;
}

/* Ask the voters, count the answers, and campaign. */
static void stand(struct election *election, uint64_t now, uint64_t random,
		  struct election_out *out)
{
	const uint8_t self = election->settings.self;
	const uint8_t q1 = election->kernel.q1;
	const uint64_t voters = election->kernel.voters;

	if (election->campaigned) {
		if (now - election->campaigned < campaign_timeout(election))
			return;
		election->campaigned = 0;
		if (!election->lost)
			return;
		election->failures++;
		leadership_blame(election, now);
		election->stand = now + back_off(election, random);
	}
	if (!election->lost || leads(election) || !is_able(election) ||
	    candidate(election, now) == self)
		return;
	if (election->asked &&
	    now - election->asked >= ask_timeout(election)) {
		election->asked = 0;
		election->held_for = 0;
		election->failures++;
		election->stand = now + back_off(election, random);
	}
	if (!election->asked) {
		if (now < election->stand || is_held(election, self, now) ||
		    __builtin_popcountll(election_hears(election)) < q1 ||
		    is_in_the_way(election))
			return;
		election->round++;
		election->began = now;
		election->asked = now;
		election->asked_again = now;
		election->grants = bit(self);
		election->answers = 0;
		election->held_for = self;
		election->held_at = now;
		out->ask = voters & ~bit(self);
	} else if (now - election->asked_again >=
		   election->settings.interval) {
		election->asked_again = now;
		out->ask = voters & ~election->grants;
	}
	if (__builtin_popcountll(election->grants & voters) >= q1) {
		election->asked = 0;
		election->campaigned = now;
		election->held_at = now;
		out->ask = 0;
		/*
		 * A candidate repeats its Prepare by itself until it hears of a
		 * higher ballot. Another campaign would void what the others
		 * have promised, or are writing.
		 */
		out->campaign = election->kernel.phase !=
				PAXOS_NL_PHASE_CANDIDATE;
	}
}

static void wake(struct election_out *out, uint64_t since, uint64_t after)
{
	if (since && since + after < out->wake)
		out->wake = since + after;
}

/* An agent that has slept knows nothing, so it listens for a while. */
static void notice_sleep(struct election *election, uint64_t now)
{
	const uint64_t slept = now - election->stepped;
	const bool has = has_slept(election, now);

	election->stepped = now;
	if (!has)
		return;
	election->blind_until = now + election->settings.silence;
	if (election->led && slept >= stall_limit(election))
		leadership_blame(election, now);
}

void election_step(struct election *election, uint64_t now, uint64_t random,
		   struct election_out *out)
{
	memset(out, 0, sizeof(*out));
	out->wake = NEVER;
	notice_sleep(election, now);
	if (election->penalty && now - election->penalty_at >= PENALTY_FADES) {
		election->penalty--;
		election->penalty_at = now;
	}
	measure(election, now);
	watch_promise(election, now);
	leadership_watch(election, now);
	election->needed = is_needed(election) ? election->needed ?: now : 0;
	look(election, now, random, out);
	answer(election, now, out);
	stand(election, now, random >> 32, out);
	leadership_step(election, now, out);
	out->left = leadership_has_left(election, now);

	wake(out, election->campaigned, campaign_timeout(election));
	if (now < election->blind_until)
		wake(out, election->blind_until, 0);
	if (!election->lost || !is_able(election) || election->campaigned ||
	    __builtin_popcountll(election_hears(election)) <
		    election->kernel.q1)
		return;
	wake(out, election->asked, ask_timeout(election));
	if (election->asked)
		wake(out, election->asked_again, election->settings.interval);
	else
		wake(out, is_held(election, election->settings.self, now) ?
			  most(held_until(election), election->stand) :
			  election->stand, 0);
	/* If there is nothing to do yet, do not wake again at once. */
	if (out->wake <= now)
		out->wake = now + slice(election);
}

void election_word(const struct election *election, uint8_t to, uint8_t kind,
		   uint64_t now, struct election_word *word)
{
	const struct election_kernel *kernel = &election->kernel;
	const uint8_t self = election->settings.self;

	*word = own_word(election);
	word->kind = kind;
	word->leader = election->leader;
	word->ballot = kernel->ballot;
	word->hears = election_hears(election);
	word->kernels = reach_kernels(election, self);
	word->deaf = reach_deaf(election, to);
	word->round = kind == ELECTION_ASK ? election->round :
		      kind == ELECTION_BEAT ?
		      round_trip_tell(&election->peers[to].trip, now) :
		      election->peers[to].round;
	if (leads(election))
		word->flags |= lacks_quorum(election) ? ELECTION_STUCK :
							ELECTION_LEADS;
	else if (kernel->phase == PAXOS_NL_PHASE_FOLLOWER &&
		 (kernel->ballot & 0xff) == self &&
		 kernel->promised <= kernel->ballot)
		word->flags |= ELECTION_RESIGNED;
	if (is_able(election) || would_relieve(election, to))
		word->flags |= ELECTION_ABLE;
}
