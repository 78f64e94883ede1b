// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/timerfd.h>
#include <unistd.h>
#include "base/say.h"
#include "membership/election/election_driver.h"
#include "membership/election/reach.h"

#define NS_PER_MS	1000000ULL
#define RENEWAL_NS	(2000 * NS_PER_MS)	/* for phase 1 after a change */

static struct election_settings settings_of(const struct config *config)
{
	const struct config_member *self = config_member(config, config->self);

	return (struct election_settings){
		.self = config->self,
		.priority = self->priority,
		.enabled = config->election,
		.sync = config->durability == PAXOS_NL_DURABILITY_SYNC,
		.interval = config->interval * NS_PER_MS,
		.silence = config->interval * NS_PER_MS * 7 / 2,
		.timeout_max = config->timeout_max * NS_PER_MS,
	};
}

int election_driver_open(struct election_driver *driver)
{
	const struct election_settings settings = settings_of(&process.config);

	driver->armed = UINT64_MAX;
	randombytes_buf(&driver->random, sizeof(driver->random));
	driver->timer = timerfd_create(CLOCK_MONOTONIC,
				       TFD_CLOEXEC | TFD_NONBLOCK);
	if (driver->timer < 0)
		return agent_fail("no timer: %s", strerror(errno));
	/* Higher than the rounds of all earlier lives. */
	election_init(&driver->election, &settings, storage.wal.lives << 32, agent_now());
	return 0;
}

void election_driver_configure(struct election_driver *driver)
{
	const struct election_settings settings =
		settings_of(&process.config);

	election_configure(&driver->election, &settings);
}

void election_driver_close(struct election_driver *driver)
{
	close(driver->timer);
}

/*
 * After a change of the members, their leader campaigns anew. In the log that
 * would look like a failover, so it is reported only if it takes long, or if
 * another member leads.
 */
static void tell_leader(struct election_driver *driver,
			const struct group_state *state)
{
	const uint32_t group = process.config.group;
	const uint8_t was = driver->leader;
	const uint64_t now = agent_now();

	if (state->epoch != driver->state.epoch)
		driver->renewed = now;
	if (state->leader == was ||
	    (!state->leader && now - driver->renewed < RENEWAL_NS))
		return;
	driver->leader = state->leader;
	if (state->leader)
		say_about(LOG_NOTICE,
			  SAY(.event = SAY_LEADER, .peer = state->leader),
			  "group %u: member %u leads, ballot %" PRIu64 ".%u",
			  group, state->leader, state->ballot >> 8,
			  (unsigned int)(state->ballot & 0xff));
	else
		say_about(LOG_NOTICE,
			  SAY(.event = SAY_NO_LEADER, .peer = was),
			  "group %u: no leader is known; member %u led", group,
			  was);
}

/* The kernel finds a divergence; log it here, for people. */
static void tell_divergence(const struct election_driver *driver,
			    const struct group_state *state)
{
	const uint32_t group = process.config.group;
	const uint8_t self = process.config.self;
	const struct group_state *was = &driver->state;
	const uint64_t fresh = state->differ & ~was->differ;
	uint8_t id;

	for (id = 1; fresh && id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (fresh & 1ULL << (id - 1))
			say_about(LOG_CRIT,
				  SAY(.event = SAY_DIVERGED, .peer = id,
				      .slot = state->diverged),
				  "group %u: divergence at slot %" PRIu64
				  ": members %u and %u differ", group,
				  state->diverged, self < id ? self : id,
				  self < id ? id : self);
	if (was->differ && !state->differ)
		say_notice("group %u: no member's log differs any more",
			   group);
	if (state->halted && !was->halted)
		say_about(LOG_CRIT, SAY(.event = SAY_HALTED),
			  "group %u: this member's log differs from a majority's: it applies nothing more; see paxosctl(8), DIVERGENCE",
			  group);
	else if (was->halted && !state->halted)
		say_notice("group %u: values are applied here again", group);
}

/* Members that have lost votes. */
static void tell_forgotten(const struct election_driver *driver,
			   const struct group_state *state)
{
	const uint32_t group = process.config.group;
	const uint64_t lacks = state->lacks & ~driver->state.lacks;
	const uint64_t doubles = state->doubles & ~driver->state.doubles;
	unsigned int id;

	if (state->twin && !driver->state.twin)
		say_about(LOG_CRIT,
			  SAY(.event = SAY_DOUBLE,
			      .peer = process.config.self),
			  "group %u: another host with this one's address takes part as member %u, too. Find out which of the two is the copy, and switch it off",
			  group, process.config.self);
	for (id = 1; (lacks || doubles) && id <= PAXOS_NL_MEMBERS_MAX; id++) {
		if (lacks & 1ULL << (id - 1))
			say_about(LOG_CRIT, SAY(.event = SAY_FORGOT, .peer = id),
				  "group %u: the disk of member %u went back in time, or a copy of it has run ahead, so it stops voting. Its log says what to do",
				  group, id);
		if (doubles & 1ULL << (id - 1))
			say_about(LOG_CRIT, SAY(.event = SAY_DOUBLE, .peer = id),
				  "group %u: two hosts take part as member %u, so both stop voting. Switch the copy off, and see the log of the original",
				  group, id);
	}
}

static void look_at_members(const struct election_driver *driver,
			    const struct group_state *state, struct election_kernel *kernel)
{
	const uint64_t silence = election_kernel_silence(&driver->election) / NS_PER_MS;
	unsigned int i;

	for (i = 0; i < state->n_members; i++) {
		const uint8_t id = state->members[i].id;

		kernel->members |= 1ULL << (id - 1);
		if (state->heard[id] < silence)
			kernel->hears |= 1ULL << (id - 1);
	}
}

void election_driver_look(struct election_driver *driver,
			  const struct group_state *state)
{
	struct election_kernel kernel = {
		.state = state->state,
		.phase = state->phase,
		.wait = state->wait,
		.leader = state->leader,
		.q1 = state->q1,
		.q2 = state->q2,
		.stalled = state->stalled,
		.writing = storage_writing(agent_now()),
		.ballot = state->ballot,
		.promised = state->promised,
		.commit = state->commit,
		.first = state->first,
		.voters = state->voters,
	};

	look_at_members(driver, state, &kernel);
	tell_leader(driver, state);
	tell_divergence(driver, state);
	tell_forgotten(driver, state);
	election_kernel(&driver->election, &kernel);
	memcpy(&driver->state, state,
	       offsetof(struct group_state, members) +
	       state->n_members * sizeof(state->members[0]));
	driver->looked = agent_now();
	driver->urgent = false;
}

void election_driver_hear(struct election_driver *driver,
			  const struct heartbeat *heartbeat)
{
	struct election_word word = heartbeat->word;

	word.disk = heartbeat->vitals.disk;
	driver->urgent |= word.kind != ELECTION_BEAT;
	election_hear(&driver->election, heartbeat->from, &word, agent_now());
}

void election_driver_fill(const struct election_driver *driver, uint8_t kind,
			  struct heartbeat *heartbeat)
{
	heartbeat->checksum = driver->state.checksum;
	heartbeat->mark = driver->state.mark;
	election_word(&driver->election, heartbeat->to, kind, agent_now(),
		      &heartbeat->word);
}

/* Failures are ignored: the next step looks at the kernel's state again. */
static void act(const struct election_out *out)
{
	const uint32_t group = process.config.group;

	if (out->resign) {
		say_notice("group %u: member %u resigns as leader, because it has had no quorum for a while",
			   group, process.config.self);
		group_resign(&netlinks.heart, group);
	}
	if (out->client) {
		say_about(LOG_NOTICE, SAY(.peer = out->client),
			  "group %u: member %u hands the lead over to member %u: %s",
			  group, process.config.self, out->client, out->why);
		group_transfer(&netlinks.heart, group, out->client, out->timeout / NS_PER_MS);
	}
	if (out->campaign) {
		say_notice("group %u: a quorum has no working leader: member %u campaigns",
			   group, process.config.self);
		group_campaign(&netlinks.heart, group);
	}
}

void election_driver_look_again(struct election_driver *driver)
{
	struct group_state state;

	/* If the group is gone, the next beat notices. */
	if (!group_get(&netlinks.heart, process.config.group, &state))
		election_driver_look(driver, &state);
}

void election_driver_refresh(struct election_driver *driver)
{
	uint64_t times;

	if (driver->armed == UINT64_MAX ||
	    read(driver->timer, &times, sizeof(times)) < 0)
		times = 0;	/* something else has happened */
	if (driver->urgent ||
	    (times && agent_now() - driver->looked > NS_PER_MS))
		election_driver_look_again(driver);
}

static void set_timer(struct election_driver *driver, uint64_t when)
{
	const struct itimerspec at = {
		.it_value.tv_sec = when / 1000000000,
		.it_value.tv_nsec = when % 1000000000,
	};
	const struct itimerspec never = { 0 };

	if (when == UINT64_MAX && driver->armed == UINT64_MAX)
		return;
	driver->armed = when;
	timerfd_settime(driver->timer, TFD_TIMER_ABSTIME,
			when == UINT64_MAX ? &never : &at, NULL);
}

static void tell_left(struct election_driver *driver)
{
	const uint64_t one = 1;

	driver->told = true;
	if (write(membership.left, &one, sizeof(one)) < 0)
		abort();
}

void election_driver_step(struct election_driver *driver, uint64_t agents,
			  uint64_t hosts, uint64_t next, uint64_t beat,
			  struct election_out *out)
{
	struct election *election = &driver->election;

	election_suspect(election, agents, hosts);
	election_step(election, agent_now(), driver->random, out);
	/* While there is a leader, it is not used. */
	if (!election->leader)
		randombytes_buf(&driver->random, sizeof(driver->random));
	membership.penalty = election->penalty;
	atomic_store(&membership.unreached, reach_lost_agents(election));
	if (out->resign || out->client || out->campaign) {
		act(out);
		election_driver_look_again(driver);
	}
	if (out->left && !driver->told)
		tell_left(driver);
	if (out->wake < next)
		next = out->wake;
	set_timer(driver, next < beat ? next : UINT64_MAX);
}

void election_driver_leave(struct election_driver *driver)
{
	election_driver_look_again(driver);
	election_leave(&driver->election, agent_now());
}

#define KERNEL_SILENCE	250000000ULL		/* ns, of a leader's */
#define SHORT_INTERVAL	50			/* ms */

/*
 * A leader's kernel is heard ten times a second. If intervals are much shorter,
 * there is no time to wait for that: only the agent's silence counts.
 */
uint64_t election_driver_silence(const struct config *config)
{
	return config->interval < SHORT_INTERVAL ? 0 : KERNEL_SILENCE;
}
