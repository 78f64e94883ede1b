// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <sys/eventfd.h>
#include "agent.h"
#include "heartbeat/thread.h"
#include "kernel/consumer.h"
#include "membership/fencing.h"
#include "peer/route.h"
#include "runtime/systemd.h"
#include "runtime/wait.h"
#include "standby.h"
#include "succession.h"

#define IDLE_MS		2000
#define LOOK_MS		200	/* the agent waits for this thread when it stops */
#define CALL_MS		1000
#define LISTEN_MS	1500	/* besides one interval; others repeat ARP only once a second */
#define ABSENT_MS	10000
#define NO_QUORUM_MS	10000
#define CLOSING_MS	120000	/* as at shutdown: paxosd@.service */

static int wake;
static atomic_bool runs;

static void succession_receive(struct notice *notice, const union address *from)
{
	const enum succeeded_stage before = succeeded_stage();

	if (cluster_same(notice->former, process.config.cluster))
		succeeded_receive(notice, from, runs);
	else
		successor_receive(notice, from);
	if (succeeded_stage() != before && eventfd_write(wake, 1))
		abort();
}

int succession_open(void)
{
	atomic_store(&process.interval, process.config.interval);
	notice_listen(succession_receive);
	wake = eventfd(0, EFD_CLOEXEC);
	if (wake >= 0)
		return succeeded_load();
	return say_failed("cannot create file descriptors: %s", strerror(errno));
}

/* True: @heartbeat has come from @from before @end. Notices are handled on the way. */
static bool succession_hear(uint64_t end, struct heartbeat *heartbeat, union address *from)
{
	struct heartbeat_filter filter =
		heartbeat_any_member(process.config.group, process.config.self);
	struct pollfd event = { .fd = transport.heart_socket, .events = POLLIN };
	uint64_t now;
	int reason;

	keys_filter(&process.config, &filter);
	while ((now = agent_now()) < end && !agent_wait(&event, 1, (end - now) / NS_PER_MS + 1)) {
		reason = route_receive(event.fd, &filter, heartbeat, from);
		if (reason == HEARTBEAT_FINE || reason == HEARTBEAT_PLAIN)
			return true;
	}
	return false;
}

static bool succession_is_possible(const struct group_state *state)
{
	unsigned int i;

	if (!storage.wal.incarnation)
		return false;
	/* check_alone() has listened already. */
	if (state->state == PAXOS_NL_STATE_RESTORING)
		return state->voters != 1ULL << (state->self - 1);
	/* A restart of the agents must not cost an armed host its lease. */
	for (i = 0; i < state->n_members; i++)
		if (state->members[i].id != state->self && state->members[i].agent_heard < ABSENT_MS)
			return false;
	return state->n_members > 1 && !fencing_is_armed(&netlinks.attached, process.config.group);
}

bool succession_allows(void)
{
	const uint64_t end = agent_now() + (LISTEN_MS + process.config.interval) * NS_PER_MS;
	struct heartbeat heartbeat;
	struct group_state state;
	unsigned int beats = 0;
	union address from;
	const int error = group_get(&netlinks.attached, process.config.group, &state);

	/* Armed hosts may still need its vote. */
	if (succeeded_stage() == SUCCEEDED_CLOSING)
		return !error && state.state == PAXOS_NL_STATE_RUNNING;
	if (!error && !succession_is_possible(&state))
		return !succeeded_stage();
	/* A member that knows of a successor sends an offer before each heartbeat. */
	while (succession_hear(end, &heartbeat, &from))
		if (heartbeat.word.leader || (++beats > 1 && !succeeded_is_offered()))
			return succeeded_stage() <= SUCCEEDED_HEARD;
	return !succeeded_stage();
}

/* A kernel without an agent still answers reads, and helps to renew leases. */
static int succession_stop(void)
{
	int error = succeeded_record(true);

	if (succeeded_stage() != SUCCEEDED_STOPPED)
		return error;
	error |= start_set_key(true);
	group_resign(&netlinks.attached, process.config.group);
	/* This fails while a subsystem needs the group. Then it only stays silent. */
	if (process.config.durability == PAXOS_NL_DURABILITY_SYNC)
		group_del(&netlinks.attached, process.config.group);
	return error;
}

/* The file may lack members, or have former addresses. */
static void succession_meet(struct members *members, uint8_t id, const union address *agent)
{
	unsigned int i = 0;

	while (i < members->n && members->list[i].id != id)
		i++;
	members->n += i == members->n;
	members->list[i] = (struct config_member){ .id = id, .heartbeat = *agent };
}

int succession_hold(void)
{
	const enum succeeded_stage stage = succeeded_stage();
	const bool stopped = stage == SUCCEEDED_STOPPED;
	struct heartbeat heartbeat;
	struct members members;
	union address from;
	uint64_t end;

	if (stage == SUCCEEDED_CLOSING)
		return succession_stop();
	control_show(stopped ? "stopped" : "waiting", "");
	if (standby_enter())
		return -1;
	systemd_waits("has a successor, and takes no part: see paxosctl status");
	members_open(&members, &process.config);
	while (succeeded_stage() == stage && stage && !agent_sleep(0)) {
		if (succeeded_record(false))
			return -1;
		succeeded_send(&members);
		end = agent_now() + NOTICE_ROUND_MS * NS_PER_MS;
		while (succession_hear(end, &heartbeat, &from)) {
			if (heartbeat.word.leader && !stopped)
				return succession_stop();
			succession_meet(&members, heartbeat.from, &from);
		}
	}
	return succession_stop() || atomic_load(&process.has_failed) ? -1 : 0;
}

/* 1: history->keys is set. 0: this host holds no store, and asking would open it. -1: unknown. */
static int succession_read(struct history *history, struct netlink *kernel)
{
	const uint32_t group = process.config.group;
	struct consumers consumers;

	if (consumer_list(kernel, group, &consumers))
		return -1;
	if (!consumers_have_store(&consumers))
		return 0;
	history->store = history->store ?: paxos_client_open(group);
	if (!history->store)
		return -1;
	paxos_client_set_timeout(history->store, CALL_MS);
	paxos_client_set_autoload(history->store, false);
	paxos_client_set_reserve(history->store, PAXOS_KV_RESERVE_ALL);
	history->keys = paxos_result_copy(paxos_call(history->store, &(struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_PREFIX | PAXOS_F_LOCAL,
		.timeout = LOOK_MS,
		.key = paxos_string(INERT_KEYS),
	}));
	if (history->keys && !history->keys->error)
		return 1;
	/* A client that has seen a later store would wait for a quorum each time. */
	paxos_client_close(history->store);
	history->store = NULL;
	return -1;
}

void *succession_run(void *unused __attribute__((unused)))
{
	struct pollfd event = { .fd = wake, .events = POLLIN };
	uint64_t now = agent_now(), untold = now, led = now, unread = now;
	struct history history = { 0 };
	struct netlink kernel = { 0 };
	struct group_state state;
	bool busy, needed, closing;
	eventfd_t count;
	int found;

	pthread_setname_np(pthread_self(), "succession");
	runs = true;
	if (netlink_open(&kernel))
		agent_fail("%s", kernel.error);
	do {
		if (event.revents && eventfd_read(wake, &count))
			abort();
		closing = succeeded_stage() == SUCCEEDED_CLOSING;
		/* If this fails, the member still stops. */
		succeeded_record(false);
		found = kernel.socket ? succession_read(&history, &kernel) : -1;
		busy = found > 0 && successor_follow(&history);
		needed = found > 0 ? succeeded_follow(&history) : found;
		free(history.keys);
		history.keys = NULL;
		now = agent_now();
		if (!closing)
			untold = now;
		if (!closing || (!group_get(&kernel, process.config.group, &state) &&
				 state.leader && state.up >= state.q2))
			led = now;
		if (closing && succeeded_stage() == SUCCEEDED_CLOSING &&
		    (!needed || now - led > NO_QUORUM_MS * NS_PER_MS ||
		     now - untold > CLOSING_MS * NS_PER_MS))
			agent_fail("this member stops, because another cluster has succeeded its own");
		/* A store that has just been loaded is about to apply the first entry. */
		if (found < 0)
			unread = now;
		busy |= succeeded_stage() || now - unread < IDLE_MS * NS_PER_MS;
	} while (!agent_wait(&event, 1, busy ? NOTICE_ROUND_MS : IDLE_MS));
	paxos_client_close(history.store);
	netlink_close(&kernel);
	return NULL;
}
