// SPDX-License-Identifier: GPL-2.0
/*
 * The thread that sends a heartbeat to every other member in each interval. It
 * tells the kernel what the others' heartbeats say, and who is suspected
 * because they are missing; the kernel shows that.
 */

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/timerfd.h>
#include <unistd.h>
#include "agent.h"
#include "base/say.h"
#include "heartbeat/thread.h"
#include "kernel/group.h"
#include "membership/admission/heard.h"
#include "membership/health/health.h"
#include "peer/route.h"
#include "runtime/systemd.h"
#include "runtime/warnings.h"
#include "succession.h"

#define REPORT_NS	(250 * NS_PER_MS)	/* to the kernel, not more often */

int heart_open(void)
{
	const struct config_member *self = config_member(&process.config,
							 process.config.self);
	char name[ADDRESS_NAME_SIZE];

	transport.heart_place = self->heartbeat;
	transport.heart_socket = heart_listen(&self->heartbeat, LINK_FIRST, -1);
	if (transport.heart_socket < 0)
		return say_failed("cannot bind %s for heartbeats: %s",
				  address_name(&self->heartbeat, name),
				  strerror(errno));
	/* If another process has that name, this is no reason to stay mute. */
	if (control_open(process.config.group))
		say_warning("paxosctl cannot reach this agent: %s",
			    strerror(errno));
	return 0;
}

static bool is_member(const struct heart *heart, uint8_t id)
{
	return heart->filter.members >> (id - 1) & 1;
}

static void expect_members(struct heart *heart)
{
	const struct members *members = &heart->members;
	unsigned int i;

	heart->filter.members = members->set;
	for (i = 0; i < members->n; i++)
		sender_expect(&heart->senders[members->list[i].id],
			      &members->list[i].heartbeat);
}

/* Listen to the current members. */
static void follow(struct heart *heart, const struct group_state *state)
{
	const uint64_t was = heart->filter.members;
	uint8_t id;

	if (!members_follow(&heart->members, &process.config, state))
		return;
	expect_members(heart);
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (is_member(heart, id) && !(was >> (id - 1) & 1))
			detector_admit(&membership.detector, id, agent_now() / NS_PER_US);
	atomic_store(&transport.members, heart->members.set);
	atomic_store(&transport.epoch, heart->members.epoch);
}

/*
 * The kernel goes on from another address of this host if its own is gone. Follow
 * it there: the new sockets get the numbers of the old ones, so no other thread
 * has to know.
 */
static void follow_home(struct heart *heart, const struct group_state *state)
{
	const uint8_t self = process.config.self;
	char name[ADDRESS_NAME_SIZE];
	const union address *kernel = NULL;
	union address place = { 0 };
	unsigned int i;
	int fd;

	for (i = 0; i < state->n_members; i++)
		if (state->members[i].id == self)
			kernel = &state->members[i].address;
	if (kernel)
		members_agent(&process.config, self, kernel, &place);
	if (!place.any.sa_family ||
	    (address_same(&place, &transport.heart_place) && !route_has_moved(LINK_FIRST, &place)))
		return;
	fd = heart_listen(&place, LINK_FIRST, transport.heart_socket);
	if (fd < 0)
		return;		/* the next beat tries again */
	if (dup3(fd, transport.heart_socket, O_CLOEXEC) < 0)
		abort();
	close(fd);
	pollset_reset(&heart->pollset);
	transport.heart_place = place;
	if (server_move(&place))
		say_warning("cannot bind TCP %s to send the log to other members: %s",
			    address_name(&place, name), strerror(errno));
	say_notice("the addresses of this host have changed: member %u is at %s now",
		   self, address_name(kernel, name));
}

/* The members in @renewed have new generations: forget what their former hosts said. */
static void forget(struct heart *heart, uint64_t renewed)
{
	for (; renewed; renewed &= renewed - 1) {
		const uint8_t id = __builtin_ctzll(renewed) + 1;

		if (transport.said[id].life >> 32 >= atomic_load(&membership.heard_of[id]))
			continue;
		memset(&transport.said[id], 0, sizeof(transport.said[id]));
		atomic_store(&transport.stored[id], 0);
		replacement_wants(&heart->replacement.replacement, id, 0);
		heart->has_second &= ~(1ULL << (id - 1));
		heart->turned |= 1ULL << (id - 1);
	}
}

static int beat(struct heart *heart)
{
	const struct config *config = &process.config;
	struct group_state state;
	int error;

	error = group_get(&netlinks.heart, config->group, &state);
	if (error == -ENOBUFS || error == -ENOMEM)
		return 0;	/* this beat is missed, as if lost on the way */
	if (error) {
		agent_fail("group %u is gone from the kernel (%s): the agent exits",
			   config->group, netlinks.heart.error);
		return error;
	}
	if (agent_forgot(&state) || agent_forked(&state))
		return -1;
	forget(heart, heard_merge(&state));
	/* If it is demoted later, it stays so. */
	if (membership.generation && state.voters & 1ULL << (config->self - 1))
		membership.wants = false;
	if (heart->copy_heard && agent_now() - heart->copy_heard >
				 SENDER_FRESH_NS + config->timeout_max * NS_PER_MS) {
		heart->copy_heard = 0;
		warning_clear(WARNING_SECOND_HOST);
	}
	route_follow(&state);
	follow_home(heart, &state);
	if (links_follow_vrf())
		pollset_reset(&heart->pollset);
	links_follow(&state, heart->suspected);
	election_driver_look(&heart->driver, &state);
	follow(heart, &state);
	readiness_report(heart, &state);
	encryption_watch(&state, heart->suspected, agent_now());
	quiet_tell(quiet_look(&heart->quiet, &state, agent_now()));
	successor_send(&heart->members, heart->suspected);
	succeeded_send(&heart->members);
	heart_tell(heart, ~0ULL, ELECTION_BEAT);
	return 0;
}

/* Find silent agents, and hosts whose kernel is silent, too. */
static void suspect(const struct heart *heart, uint64_t now, uint64_t *agents,
		    uint64_t *hosts, uint64_t *next)
{
	const struct config *config = &process.config;
	const uint64_t kernels = election_driver_silence(config);
	const uint64_t looked = heart->driver.looked;
	unsigned int i;

	*agents = 0;
	*hosts = 0;
	*next = UINT64_MAX;
	for (i = 0; i < heart->members.n; i++) {
		const uint8_t id = heart->members.list[i].id;
		const uint32_t kernel = heart->driver.state.heard[id];
		uint64_t until = NS_PER_US *
			detector_deadline(&membership.detector, id);

		if (id == config->self)
			continue;
		if (now >= until) {
			*agents |= 1ULL << (id - 1);
			until = kernel == UINT32_MAX ? 0 :
				looked - kernel * NS_PER_MS + kernels;
		}
		if (now >= until)
			*hosts |= 1ULL << (id - 1);
		else if (until < *next)
			*next = until;
	}
}

static void elect(struct heart *heart)
{
	uint64_t agents, hosts, next;
	struct election_out out;

	election_driver_refresh(&heart->driver);
	suspect(heart, agent_now(), &agents, &hosts, &next);
	election_driver_step(&heart->driver, agents, hosts, next, heart->next, &out);
	if (out.ask)
		heart_tell(heart, out.ask, ELECTION_ASK);
	if (out.grant)
		heart_tell(heart, out.grant, ELECTION_GRANT);
	if (out.refuse)
		heart_tell(heart, out.refuse, ELECTION_REFUSE);
	if (out.tell || out.left)
		heart_tell(heart, ~0ULL, ELECTION_BEAT);
}

static void report(struct heart *heart)
{
	struct group_peer peers[PAXOS_NL_MEMBERS_MAX];
	const struct heartbeat *said;
	const uint64_t now = agent_now();
	unsigned int id, n = 0;

	if (!heart->turned &&
	    (!heart->news || now - heart->reported < REPORT_NS))
		return;
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		/*
		 * Only what is new: the kernel itself adds the time that
		 * passes.
		 */
		if ((heart->heard[id] <= heart->reported &&
		     !(heart->turned & 1ULL << (id - 1))) ||
		    !is_member(heart, id))
			continue;
		said = &transport.said[id];
		peers[n++] = (struct group_peer) {
			.id = id,
			.suspected = heart->suspected & 1ULL << (id - 1),
			.known = said->from,
			.heard = (now - heart->heard[id]) / NS_PER_MS,
			.commit = said->commit,
			.generation = said->life >> 32,
			.durable = said->durable,
			.incarnation = said->incarnation,
			.checksum = said->checksum,
			.mark = said->mark,
			/* In the epochs before its generation, a host cannot tell its build. */
			.build = heart->driver.state.levels && said->from &&
				 said->epoch >= said->life >> 32 ? said->host.build : NULL,
			.level = said->host.levels ? said->host.levels - 1 : 0,
		};
	}
	/*
	 * Report it all again; if the group is gone, the next beat notices. Only a
	 * turn needs an acknowledgement: the next heartbeats bring the rest anew.
	 */
	if (n && group_peers(&netlinks.heart, process.config.group, peers, n, heart->turned))
		return;
	heart->news = false;
	heart->turned = 0;
	heart->reported = now;
}

static void tell_suspicion(const struct heart *heart, uint8_t id, uint64_t now)
{
	const struct detector *detector = &membership.detector;
	const struct detector_peer *peer = &detector->peers[id];

	if (!(heart->suspected & 1ULL << (id - 1)))
		say_about(LOG_NOTICE,
			  SAY(.event = SAY_HEARD_AGAIN, .peer = id),
			  "member %u: its agent is heard again", id);
	else if (heart->heard[id])
		say_about(LOG_NOTICE,
			  SAY(.event = SAY_SUSPECTED, .peer = id),
			  "member %u: its agent is suspected to have failed: silent for %" PRIu64
			  " ms, phi %.1f of %.1f",
			  id, (now - peer->heard) / 1000,
			  detector_phi(detector, id, now), peer->threshold);
	else
		say_about(LOG_NOTICE,
			  SAY(.event = SAY_SUSPECTED, .peer = id),
			  "member %u: its agent has not been heard yet", id);
}

/* Has a suspicion begun or ended? Returns us until the next one may begin. */
static uint64_t watch(struct heart *heart)
{
	const struct config *config = &process.config;
	const struct detector *detector = &membership.detector;
	const uint64_t now = agent_now() / NS_PER_US;
	uint64_t next = UINT64_MAX, deadline, bit;
	unsigned int i;
	uint8_t id;

	for (i = 0; i < heart->members.n; i++) {
		id = heart->members.list[i].id;
		if (id == config->self)
			continue;
		bit = 1ULL << (id - 1);
		deadline = detector_deadline(detector, id);
		if (deadline > now && deadline - now < next)
			next = deadline - now;
		if ((deadline <= now) == !!(heart->suspected & bit))
			continue;
		heart->suspected ^= bit;
		heart->turned |= bit;
		tell_suspicion(heart, id, now);
	}
	return next;
}

static void set_timer(struct heart *heart)
{
	const struct itimerspec when = {
		.it_value.tv_sec = heart->next / 1000000000,
		.it_value.tv_nsec = heart->next % 1000000000,
	};

	timerfd_settime(heart->timer, TFD_TIMER_ABSTIME, &when, NULL);
}

/* The timer has run out. Setting it again clears it, so it is not read. */
static int due(struct heart *heart)
{
	const uint64_t interval = process.config.interval * NS_PER_MS;
	const uint64_t now = agent_now();

	heart->late = now > heart->next ? now - heart->next : 0;
	heart->next += interval;
	if (heart->next <= now)
		heart->next = now + interval;
	set_timer(heart);
	return beat(heart);
}

static struct detector_settings settings_of(const struct config *config)
{
	return (struct detector_settings){
		.interval = config->interval * 1000,
		.timeout_min = config->timeout_min * 1000,
		.timeout_max = config->timeout_max * 1000,
		.threshold = config->threshold,
		.adaptive = config->adaptive,
	};
}

static void take_keys(struct heart *heart)
{
	keys_filter(&process.config, &heart->filter);
	heart->keys = keys_of(&process.config);
}

static int open_socket(struct netlink *netlink)
{
	if (!netlink_open(netlink))
		return 0;
	return agent_fail("%s", netlink->error);
}

static int prepare(struct heart *heart)
{
	const struct config *config = &process.config;
	const struct detector_settings settings = settings_of(config);

	heart->filter.group = config->group;
	heart->filter.self = config->self;
	members_open(&heart->members, config);
	expect_members(heart);
	take_keys(heart);
	heart->timer = timerfd_create(CLOCK_MONOTONIC,
				      TFD_CLOEXEC | TFD_NONBLOCK);
	if (heart->timer < 0)
		return agent_fail("cannot create a timer: %s", strerror(errno));
	if (election_driver_open(&heart->driver) ||
	    open_socket(&heart->replacement.netlink) || open_socket(&heart->level.netlink))
		return -1;
	heart->replacement.replacement.by_hand = !config->auto_replace;
	heart->next = agent_now();
	detector_init(&membership.detector, &settings, heart->next / NS_PER_US);
	set_timer(heart);
	return 0;
}

/* Go on with other keys or another Encryption, the kernel first. False: this cannot be. */
static bool change_keys(struct heart *heart, const struct config *next)
{
	const struct group_state *state = &heart->driver.state;
	const struct keys keys = keys_of(next);

	if (keys.uses == heart->keys.uses && keys.also == heart->keys.also &&
	    next->encryption == process.config.encryption && next->encryption == state->encryption)
		return true;
	if (!keys_may_follow(next, agent.ignored, transport.refusal, sizeof(transport.refusal)) ||
	    !encryption_may_follow(state, heart->suspected, next->encryption,
				   transport.refusal, sizeof(transport.refusal)))
		return false;
	if (!group_set(&netlinks.heart, next))
		return true;
	snprintf(transport.refusal, sizeof(transport.refusal),
		 "the kernel refuses the keys or Encryption: %s", netlinks.heart.error);
	return false;
}

/* Without an Encryption line, the mode follows the members. A failure is retried. */
static void choose_encryption(struct heart *heart)
{
	const struct group_state *state = &heart->driver.state;
	const uint8_t was = process.config.encryption;
	uint8_t mode;

	if (!process.config.encryption_auto || !state->instance)
		return;
	mode = encryption_choose(state, heart->suspected);
	if (mode == was)
		return;
	pthread_mutex_lock(&process.key_lock);
	process.config.encryption = mode;
	if (group_set(&netlinks.heart, &process.config))
		process.config.encryption = was;
	pthread_mutex_unlock(&process.key_lock);
	take_keys(heart);
	encryption_watch(state, heart->suspected, agent_now());
}

/* Have the kernel take what is new. False: it has the old keys and links. */
static bool change_kernel(struct heart *heart)
{
	struct config next = process.config;
	bool changed;

	config_take(&next, &agent.fresh);
	changed = links_reload(&next);
	explicit_bzero(&next, sizeof(next));
	if (!changed || change_keys(heart, &agent.fresh))
		return changed;
	links_reload(&process.config);
	return false;
}

static void take_config(struct heart *heart)
{
	struct detector_settings settings;

	pthread_mutex_lock(&process.key_lock);
	config_take(&process.config, &agent.fresh);
	pthread_mutex_unlock(&process.key_lock);
	take_keys(heart);
	route_mark(&netlinks.heart);
	atomic_store(&process.transfer_rate, process.config.transfer_rate);
	atomic_store(&process.interval, process.config.interval);
	quiet_tell(false);
	agent_take_snapshots();
	settings = settings_of(&process.config);
	detector_configure(&membership.detector, &settings);
	election_driver_configure(&heart->driver);
	heart->next = agent_now();
	set_timer(heart);
}

/* Take the configuration that main has read again, and beat at once. */
static void reload(struct heart *heart)
{
	const uint64_t one = 1;
	uint64_t count;

	if (read(agent.reload, &count, sizeof(count)) < 0)
		return;
	transport.refusal[0] = '\0';
	if (agent.fresh.encryption_auto)
		agent.fresh.encryption = process.config.encryption;
	if (change_kernel(heart))
		take_config(heart);
	/* The second link may have a new socket. */
	pollset_reset(&heart->pollset);
	if (write(agent.reloaded, &one, sizeof(one)) < 0)
		abort();
}

/* ms until something is due before the next beat; -1: nothing is. */
static int patience(struct heart *heart, struct systemd_watchdog *watchdog)
{
	const uint64_t suspicion = watch(heart);
	const uint64_t now = agent_now();
	const uint64_t sign = systemd_beat(watchdog, now) / NS_PER_US;
	const uint64_t wait = suspicion < sign ? suspicion : sign;

	if (heart->next <= now || wait > (heart->next - now) / NS_PER_US)
		return -1;
	/* Rounded up, or the last millisecond would be spent spinning. */
	return wait / 1000 + 1;
}

/* A second history must not grow until the next beat. */
static bool is_forked(struct heart *heart)
{
	struct group_state state;

	return membership.epoch_heard > heart->driver.state.epoch &&
	       !group_get(&netlinks.heart, process.config.group, &state) && agent_forked(&state);
}

static void loop(struct heart *heart)
{
	struct pollfd events[] = {
		{ .fd = process.stop, .events = POLLIN },
		{ .fd = heart->timer, .events = POLLIN },
		{ .fd = transport.heart_socket, .events = POLLIN },
		{ .fd = heart->driver.timer, .events = POLLIN },
		{ .fd = agent.leave, .events = POLLIN },
		{ .events = POLLIN },	/* struct control's */
		{ .events = POLLIN },	/* struct replacement_driver's */
		{ .events = POLLIN },	/* struct level_driver's */
		{ .fd = agent.reload, .events = POLLIN },
		{ .events = POLLIN },	/* struct links' */
	};
	struct systemd_watchdog watchdog = { 0 };
	int ms;

	systemd_watch(&watchdog, agent_now());
	for (;;) {
		ms = patience(heart, &watchdog);
		report(heart);
		events[5].fd = control_wait(agent_now());
		events[6].fd = replacement_driver_fd(&heart->replacement);
		events[7].fd = level_driver_fd(&heart->level);
		events[9].fd = transport.links.heart_socket;
		if (pollset_wait(&heart->pollset, events,
				 sizeof(events) / sizeof(events[0]), ms) < 0) {
			if (errno == EINTR)
				continue;
			agent_fail("cannot poll: %s", strerror(errno));
			return;
		}
		if (events[0].revents)
			return;
		detector_awake(&membership.detector, heart->next / NS_PER_US,
			       agent_now() / NS_PER_US);
		if (events[1].revents && due(heart))
			return;
		if (events[2].revents)
			heart_receive(heart, LINK_FIRST);
		if (events[9].revents)
			heart_receive(heart, LINK_SECOND);
		if (is_forked(heart))
			return;
		if (events[4].revents) {
			election_driver_leave(&heart->driver);
			events[4].fd = -1;
		}
		if (events[5].revents) {
			/* The caller may have seen the end of the replay that makes this a member. */
			if (membership.wants &&
			    !members_find(&heart->driver.state, process.config.self))
				election_driver_look_again(&heart->driver);
			health_look(&heart->driver.state, heart->suspected, agent_now());
			control_serve(agent_now());
		}
		if (events[6].revents)
			replacement_driver_answer(&heart->replacement);
		if (events[7].revents)
			level_driver_answer(&heart->level);
		if (events[8].revents)
			reload(heart);
		choose_encryption(heart);
		elect(heart);
		replacement_driver_step(&heart->replacement, &heart->driver.state);
		level_driver_step(&heart->level, &heart->members,
				  &heart->driver.state,
				  heart_levels(&heart->driver.state) - 1);
	}
}

void *heart_run(void *unused __attribute__((unused)))
{
	struct heart heart = { 0 };

	pthread_setname_np(pthread_self(), "heart");
	if (prepare(&heart))
		return NULL;
	loop(&heart);
	/* Let the others know why this agent falls silent. */
	health_stop();
	if (!atomic_load(&process.has_failed) || atomic_load(&storage.fatal_error))
		heart_tell(&heart, ~0ULL, ELECTION_BEAT);
	netlink_close(&heart.level.netlink);
	netlink_close(&heart.replacement.netlink);
	election_driver_close(&heart.driver);
	pollset_reset(&heart.pollset);
	close(heart.timer);
	return NULL;
}
