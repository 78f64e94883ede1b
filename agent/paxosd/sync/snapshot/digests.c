// SPDX-License-Identifier: GPL-2.0
/*
 * A consumer that is outvoted stops serving. Then the snapshots here are set aside,
 * and only then is the kernel told to reload, so that no restart finds one of them.
 * From there on it is a consumer that lacks a snapshot: feed.c, fetch.c.
 */

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include "base/say.h"
#include "kernel/group.h"
#include "runtime/warnings.h"
#include "storage/snapshot/store.h"
#include "sync/replica.h"

#define NS_PER_MS	1000000ULL
#define ANNOUNCE_NS	(400 * NS_PER_MS)
#define FRESH_NS	(10000 * NS_PER_MS)	/* and two turns of all consumers */
/* Between reloads that do not help. */
#define PAUSE_MIN_NS	(5000 * NS_PER_MS)
#define PAUSE_MAX_NS	(3600000 * NS_PER_MS)

void digests_announce(struct digests *shared, uint64_t voters, uint64_t now,
		      struct digest_word *word)
{
	unsigned int i;

	word->name[0] = '\0';
	if (now - shared->told < ANNOUNCE_NS || pthread_mutex_trylock(&shared->lock))
		return;
	shared->told = now;
	shared->voters = voters;
	for (i = 0; i < DIGESTS_MAX && !word->name[0]; i++) {
		shared->turn = (shared->turn + 1) % DIGESTS_MAX;
		*word = shared->heard[shared->turn].own;
	}
	pthread_mutex_unlock(&shared->lock);
}

void digests_hear(struct digests *shared, uint8_t id, const struct digest_word *word,
		  uint64_t now)
{
	struct digests_heard *heard;

	if (!word->name[0] || pthread_mutex_trylock(&shared->lock))
		return;
	for (heard = shared->heard; heard < shared->heard + DIGESTS_MAX; heard++) {
		if (strcmp(heard->own.name, word->name))
			continue;
		heard->words[id] = *word;
		heard->times[id] = now;
	}
	pthread_mutex_unlock(&shared->lock);
}

static const struct consumer *consumer_of(const struct consumers *consumers, uint32_t id)
{
	unsigned int i;

	for (i = 0; i < consumers->n; i++)
		if (consumers->list[i].id == id)
			return &consumers->list[i];
	return NULL;
}

static void case_open(struct snapshot *snapshot, const struct consumer *consumer)
{
	struct digests_case *cases = snapshot->cases, *vacant = NULL;
	unsigned int i;

	for (i = DIGESTS_MAX; i--; ) {
		if (cases[i].id == consumer->id)
			return;
		if (!cases[i].id)
			vacant = &cases[i];
	}
	if (!vacant)
		return;
	/* The kernel remembers what an earlier agent has found. */
	*vacant = (struct digests_case){
		.id = consumer->id,
		.reloads = consumer->differs == PAXOS_NL_DIFFERS_RELOADS,
		.verdict.stand = consumer->differs == PAXOS_NL_DIFFERS_RELOADS ? STAND_OUTVOTED :
				 consumer->differs ? STAND_DISPUTED : STAND_SERVES,
	};
	if (consumer->differs == PAXOS_NL_DIFFERS_HELD)
		vacant->verdict.floor = MAX(consumer->next, 2) - 1;
}

/* Give each consumer that has digests a place, and free those of closed ones. */
static void cases_follow(struct snapshot *snapshot)
{
	struct digests *shared = &replica.snapshots.digests;
	const struct consumers *consumers = &snapshot->consumers;
	unsigned int i;

	for (i = 0; i < DIGESTS_MAX; i++) {
		if (!snapshot->cases[i].id || consumer_of(consumers, snapshot->cases[i].id))
			continue;
		snapshot->cases[i].id = 0;
		pthread_mutex_lock(&shared->lock);
		memset(&shared->heard[i], 0, sizeof(shared->heard[i]));
		pthread_mutex_unlock(&shared->lock);
	}
	for (i = 0; i < consumers->n; i++)
		if (consumers->list[i].digests)
			case_open(snapshot, &consumers->list[i]);
}

static void judge(struct digests_heard *heard,
		  const struct consumer *consumer, struct verdict *verdict)
{
	const uint64_t fresh = FRESH_NS +
			       2 * DIGESTS_MAX * NS_PER_MS * atomic_load(&process.interval);
	struct digests *shared = &replica.snapshots.digests;
	struct ballot_box box = {
		.self = process.config.self,
		.members = atomic_load(&transport.members),
	};
	struct digest_word *own = &heard->own;
	uint64_t now;
	uint8_t id;

	pthread_mutex_lock(&shared->lock);
	now = agent_now();
	memcpy(own->name, consumer->name, sizeof(own->name));
	memcpy(own->points, consumer->points, sizeof(own->points));
	own->version = consumer->digest_version;
	own->stand = verdict->stand;
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (heard->times[id] && now - heard->times[id] < fresh &&
		    heard->words[id].version == own->version)
			box.words[id] = &heard->words[id];
	box.words[box.self] = own;
	box.voters = shared->voters;
	verdict_judge(verdict, &box, now);
	own->stand = verdict->stand;
	pthread_mutex_unlock(&shared->lock);
}

/* If this fails, the next look finds that the kernel does not know yet. */
static int tell(const struct consumer *consumer, uint8_t what, uint64_t slot)
{
	return consumer_verdict(&netlinks.consumer, process.config.group,
				netlink_port(&netlinks.attached), consumer->id, what, slot);
}

static bool can_reload(const struct consumer *consumer)
{
	return consumer->loads && consumer->saves &&
	       process.config.durability == PAXOS_NL_DURABILITY_SYNC;
}

/* Nobody knows since when the state is wrong. The newest file stays, for people. */
static int set_aside(struct snapshot *snapshot, struct digests_case *this)
{
	const int directory = storage.state.directory;
	uint64_t slots[SNAPSHOTS_LISTED];

	snapshot_prune(directory, 1);
	while (snapshot_list(directory, slots)) {
		if (this->aside)
			snapshot_remove_aside(directory, this->aside);
		if (snapshot_set_aside(directory, slots[0]))
			return -1;
		this->aside = slots[0];
	}
	memset(&snapshot->content, 0, sizeof(snapshot->content));
	return 0;
}

/*
 * If the log here differs, its older snapshots are good, and the kernel would refuse
 * the others'. &snapshot.halted may be a look behind, so ask.
 */
static bool log_may_differ(void)
{
	struct group_state state;

	return group_get(&netlinks.consumer, process.config.group, &state) || state.halted;
}

static void reload(struct snapshot *snapshot, struct digests_case *this,
		   const struct consumer *consumer)
{
	struct digests *shared = &replica.snapshots.digests;
	const uint64_t since = agent_now() - this->reloaded;
	const bool again = this->reloaded && since < 2 * PAUSE_MAX_NS;
	const uint8_t last = atomic_load(&shared->source);
	uint64_t sources = this->verdict.others;

	if (log_may_differ())
		return;
	this->cleared = this->cleared || !set_aside(snapshot, this);
	if (!this->cleared || (again && since < this->pause))
		return;
	/* The last snapshot may have been the cause. */
	if (again && last && sources != 1ULL << (last - 1))
		sources &= ~(1ULL << (last - 1));
	atomic_store(&shared->sources, sources);
	if (tell(consumer, PAXOS_NL_FEED_RELOAD, 0))
		return;
	this->reloads = true;
	this->pause = again ? MIN(2 * this->pause, PAUSE_MAX_NS) : PAUSE_MIN_NS;
}

static void act(struct snapshot *snapshot, struct digests_case *this,
		const struct consumer *consumer)
{
	const struct verdict *verdict = &this->verdict;

	if (verdict->stand == STAND_SERVES || verdict->stand == STAND_TRUSTED) {
		if (consumer->differs || verdict->agreed > consumer->agreed)
			tell(consumer, PAXOS_NL_FEED_AGREES,
			     MAX(verdict->agreed, consumer->agreed));
		return;
	}
	if (consumer->saves)
		atomic_store(&replica.snapshots.digests.withheld, true);
	if (!consumer->differs)
		tell(consumer, PAXOS_NL_FEED_DIFFERS, verdict->slot);
	if (verdict->stand == STAND_OUTVOTED && !this->reloads && can_reload(consumer))
		reload(snapshot, this, consumer);
}

static void warn(const struct snapshot *snapshot, const struct verdict *verdict,
		 const struct consumer *consumer)
{
	char from[4 * PAXOS_NL_MEMBERS_MAX + 64] = "another member's";
	const char *remedy;
	size_t at = 0;
	uint8_t id;

	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (verdict->others >> (id - 1) & 1)
			at += sprintf(from + at, "%s%u", at ? ", " : "that of member ", id);
	if (at)
		sprintf(from + at, " at slot %" PRIu64, verdict->slot);
	if (snapshot->halted)
		remedy = "The log differs too: repair that first";
	else if (verdict->stand == STAND_DISPUTED)
		remedy = "No majority decides: start the missing members, or run paxosctl trust on the member whose state is right";
	else if (can_reload(consumer))
		remedy = "It is being reloaded from another member";
	else
		remedy = "It cannot be reloaded from a snapshot: load its module anew";
	warning_raise(WARNING_STATE_DIFFERS,
		      "the state of '%s' differs from %s, and is not served here. %s. See paxosctl(8), DIVERGENCE",
		      consumer->name, from, remedy);
}

static void case_look(struct snapshot *snapshot, unsigned int i, const struct consumer *consumer,
		      bool trust)
{
	struct digests *shared = &replica.snapshots.digests;
	struct digests_case *this = &snapshot->cases[i];

	if (this->reloads && !consumer->differs) {
		memset(&this->verdict, 0, sizeof(this->verdict));
		this->cleared = false;
		this->reloads = false;
		this->reloaded = agent_now();
	}
	if (trust && this->verdict.stand == STAND_DISPUTED) {
		this->verdict.stand = STAND_TRUSTED;
		say_notice("paxosctl trust: members whose '%s' differs will reload it from this one",
			   consumer->name);
	}
	judge(&shared->heard[i], consumer, &this->verdict);
	act(snapshot, this, consumer);
}

void digests_look(struct snapshot *snapshot)
{
	struct digests *shared = &replica.snapshots.digests;
	const bool trust = atomic_exchange(&shared->trust, false);
	bool disputed = false, outvoted = false, withheld = false;
	const struct consumer *consumer;
	const struct verdict *verdict;
	unsigned int i;

	cases_follow(snapshot);
	for (i = 0; i < DIGESTS_MAX; i++) {
		if (!snapshot->cases[i].id)
			continue;
		consumer = consumer_of(&snapshot->consumers, snapshot->cases[i].id);
		case_look(snapshot, i, consumer, trust);
		verdict = &snapshot->cases[i].verdict;
		if (verdict->stand != STAND_DISPUTED && verdict->stand != STAND_OUTVOTED)
			continue;
		if (!disputed)
			warn(snapshot, verdict, consumer);
		disputed |= verdict->stand == STAND_DISPUTED;
		outvoted |= verdict->stand == STAND_OUTVOTED;
		withheld |= consumer->saves;
	}
	atomic_store(&shared->disputed, disputed);
	atomic_store(&shared->withheld, withheld);
	if (!outvoted)
		atomic_store(&shared->sources, 0);
	if (!disputed && !outvoted)
		warning_clear(WARNING_STATE_DIFFERS);
}
