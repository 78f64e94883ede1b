// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdlib.h>
#include "hub.h"

#define WAIT_MS	 50000	/* the kernel's watch ends after that, and begins again */
#define AGAIN_US 200000	/* after an error */
#define BUCKETS	 4096	/* for watchers of one key; a power of two */

enum hub_state {
	HUB_IDLE,	/* nobody watches */
	HUB_ASKS,	/* where "now" is */
	HUB_RUNS,
	HUB_RESTS,	/* after an error */
};

/**
 * struct hub - the one watch
 * @now: asks for the present revision
 * @pull: the watch; all that happened below @next has been told to all present
 * @hurry: a question for the same that does not wait
 * @waiting: in the order in which they came; @last: where the next one is put
 * @joined: all others, by key; the last list has those of a range
 * @n_joined: how many; @n_before: how many of them want the pairs before
 * @visited: the next one to be told, while something is being told (@telling)
 * @round: counts these times
 * @curious: some want to know even if nothing happens
 */
static struct hub {
	struct gateway *gateway;
	enum hub_state state;
	struct store_call now;
	struct pull pull, hurry;
	uint64_t next;
	sd_event_source *timer;
	struct watcher *waiting, **last, *visited;
	struct watcher *joined[BUCKETS + 1];
	size_t n_joined, n_before;
	bool telling, curious;
	uint64_t round;
} hub;

static void list(struct watcher **at, struct watcher *watcher)
{
	watcher->next = *at;
	watcher->at = at;
	if (watcher->next)
		watcher->next->at = &watcher->next;
	*at = watcher;
}

static void unlist(struct watcher *watcher)
{
	if (hub.visited == watcher)
		hub.visited = watcher->next;
	if (hub.last == &watcher->next)
		hub.last = watcher->at;
	*watcher->at = watcher->next;
	if (watcher->next)
		watcher->next->at = watcher->at;
}

/* FNV-1a */
static struct watcher **bucket(struct bytes key)
{
	uint32_t hash = 2166136261;
	size_t i;

	for (i = 0; i < key.length; i++)
		hash = (hash ^ key.at[i]) * 16777619;
	return &hub.joined[(hash ^ hash >> 16) % BUCKETS];
}

static void add(struct watcher *watcher)
{
	const struct pull *pull = &watcher->pull;

	list(pull->end.length ? &hub.joined[BUCKETS] : bucket(pull->key),
	     watcher);
	hub.n_joined++;
	hub.n_before += pull->before;
	hub.curious |= watcher->curious;
}

uint64_t hub_next(const struct watcher *watcher)
{
	if (watcher->state == WATCHER_PRESENT && watcher->pull.next < hub.next)
		return hub.next;
	return watcher->pull.next;
}

uint64_t hub_present(const struct watcher *watcher)
{
	return watcher->state == WATCHER_PRESENT &&
	       watcher->pull.next <= hub.next ? hub.next - 1 : 0;
}

void hub_leave(struct watcher *watcher)
{
	if (watcher->state == WATCHER_AWAY)
		return;
	watcher->pull.next = hub_next(watcher);
	unlist(watcher);
	if (watcher->state != WATCHER_WAITS) {
		hub.n_joined--;
		hub.n_before -= watcher->pull.before;
	}
	if (watcher->state == WATCHER_BEHIND)
		pull_end(&watcher->pull);
	watcher->state = WATCHER_AWAY;
}

static void ask_now(void);

static int on_timer(sd_event_source *source, uint64_t usec, void *context)
{
	(void)source, (void)usec, (void)context;
	if (hub.state == HUB_RESTS)
		ask_now();
	return 0;
}

static void rest(void)
{
	uint64_t now;

	pull_end(&hub.pull);
	hub.state = HUB_RESTS;
	if (hub.timer) {
		sd_event_now(hub.gateway->event, CLOCK_MONOTONIC, &now);
		sd_event_source_set_time(hub.timer, now + AGAIN_US);
		sd_event_source_set_enabled(hub.timer, SD_EVENT_ONESHOT);
	} else {
		sd_event_add_time_relative(hub.gateway->event, &hub.timer,
					   CLOCK_MONOTONIC, AGAIN_US, 0,
					   on_timer, NULL);
	}
}

static void watch(void)
{
	hub.state = HUB_RUNS;
	hub.pull.before = hub.n_before;
	if (!hub.pull.sub && hub.pull.next < hub.next)
		hub.pull.next = hub.next;
	pull_ask(&hub.pull);
}

/* @watcher has seen all that the hub has told. */
static void arrive(struct watcher *watcher)
{
	watcher->state = WATCHER_PRESENT;
	/* The kernel may have to say more than it was asked for. */
	if (watcher->pull.before && !hub.pull.before && hub.state == HUB_RUNS) {
		pull_end(&hub.pull);
		watch();
	}
}

/* After the other errors, it is enough to ask again. */
static bool fatal(int error)
{
	return error && error != -EAGAIN && !store_timed_out(error);
}

static void caught(struct pull *pull, int error, const struct change *changes,
		   size_t n)
{
	struct watcher *watcher = (struct watcher *)pull;

	if (error == -ESTALE) {
		hub_leave(watcher);
		watcher->lost(watcher);
		return;
	}
	if (fatal(error)) {
		/* It goes on when the hub begins anew. */
		pull_end(pull);
		watcher->state = WATCHER_WRONG;
		rest();
		return;
	}
	if (!error && !pull->sub && pull->next >= hub.next) {
		pull_end(pull);
		arrive(watcher);
	} else {
		pull_ask(pull);
	}
	if (n || watcher->curious)
		watcher->changed(watcher, changes, n);
}

static void catch_up(struct watcher *watcher)
{
	watcher->state = WATCHER_BEHIND;
	watcher->pull.wait = 0;
	watcher->pull.done = caught;
	pull_ask(&watcher->pull);
}

/* Take the place that @watcher wants. */
static void admit(struct watcher *watcher)
{
	struct pull *pull = &watcher->pull;
	uint64_t now = store_seen(hub.gateway->store) + 1;

	/* What this host has been told of already is not to come any more. */
	if (now < hub.next)
		now = hub.next;
	if (!pull->next)
		pull->next = now;
	add(watcher);
	if (pull->next < hub.next)
		catch_up(watcher);
	else
		arrive(watcher);
	watcher->began(watcher, now - 1);
}

static void admit_waiting(void)
{
	struct watcher *watcher;

	while ((watcher = hub.waiting)) {
		unlist(watcher);
		admit(watcher);
	}
}

/* Tell @watcher what of these it wants, which is all below @next. */
static void tell(struct watcher *watcher, const struct change *changes, size_t n,
		 uint64_t next)
{
	const struct pull *pull = &watcher->pull;
	const uint64_t first = hub_next(watcher);
	static struct change *some;
	static size_t room;
	size_t i, wanted = 0;

	for (i = 0; i < n; i++) {
		const struct bytes key = from_store(changes[i].kv.key);

		if (changes[i].kv.mod < first ||
		    !space_has(&pull->key, &pull->end, &key))
			continue;
		if (wanted == room) {
			const size_t more = room ? 2 * room : 64;
			struct change *larger =
				realloc(some, more * sizeof(*some));

			/* It reads the same once more, by itself. */
			if (!larger) {
				watcher->pull.next = first;
				catch_up(watcher);
				return;
			}
			some = larger;
			room = more;
		}
		some[wanted++] = changes[i];
	}
	if (!wanted)
		return;
	if (watcher->pull.next < next)
		watcher->pull.next = next;
	watcher->changed(watcher, some, wanted);
}

/* All of a list that has not been told in this round. */
static void tell_list(struct watcher *watcher, const struct change *changes,
		      size_t n, uint64_t next)
{
	const struct bytes key = from_store(changes->kv.key);

	for (; watcher; watcher = hub.visited) {
		hub.visited = watcher->next;
		if (watcher->state != WATCHER_PRESENT ||
		    watcher->round == hub.round ||
		    (!watcher->pull.end.length &&
		     space_order(&watcher->pull.key, &key)))
			continue;
		watcher->round = hub.round;
		tell(watcher, changes, n, next);
	}
}

/* Those who want to know that nothing has happened. */
static void tell_curious(void)
{
	struct watcher *watcher;
	size_t i;

	hub.curious = false;
	for (i = 0; i <= BUCKETS; i++) {
		for (watcher = hub.joined[i]; watcher; watcher = hub.visited) {
			hub.visited = watcher->next;
			if (!watcher->curious)
				continue;
			hub.curious = true;
			if (watcher->state == WATCHER_PRESENT)
				watcher->changed(watcher, NULL, 0);
		}
	}
}

static void take_changes(struct pull *pull, int error,
			 const struct change *changes, size_t n)
{
	const uint64_t next = pull->next;
	size_t i;

	if (fatal(error)) {
		/* All have to look for themselves what they missed. */
		rest();
		return;
	}
	if (next > hub.next) {
		hub.telling = true;
		hub.round++;
		if (n)
			tell_list(hub.joined[BUCKETS], changes, n, next);
		for (i = 0; i < n; i++)
			tell_list(*bucket(from_store(changes[i].kv.key)),
				  changes + i, n - i, next);
		hub.next = next;
		if (hub.curious)
			tell_curious();
		hub.telling = false;
	}
	if (hub.state != HUB_RUNS)
		return;
	admit_waiting();
	if (pull != &hub.pull || pull->ask.asked)
		return;
	if (hub.n_joined)
		watch();
	else
		hub.state = HUB_IDLE;
}

/* The group was created again: the revisions that watchers know mean nothing in it. */
static void lose_all(void)
{
	struct watcher *watcher;
	size_t i;

	for (i = 0; i <= BUCKETS; i++) {
		while ((watcher = hub.joined[i])) {
			hub_leave(watcher);
			watcher->lost(watcher);
		}
	}
}

/* Whoever was present before an error may have missed something. */
static void start(uint64_t revision)
{
	struct watcher *watcher;
	size_t i;

	if (revision + 1 < hub.next)
		lose_all();
	for (i = 0; i <= BUCKETS; i++) {
		for (watcher = hub.joined[i]; watcher; watcher = watcher->next) {
			if (watcher->state == WATCHER_PRESENT)
				watcher->pull.next = hub_next(watcher);
			else if (watcher->state != WATCHER_WRONG)
				continue;
			if (watcher->pull.next <= revision)
				catch_up(watcher);
			else
				watcher->state = WATCHER_PRESENT;
		}
	}
	hub.next = revision + 1;
	pull_end(&hub.pull);
	hub.pull.next = hub.next;
	watch();
	admit_waiting();
}

static void take_now(struct store_call *ask, const struct paxos_result *answer)
{
	(void)ask;
	if (answer->error)
		rest();
	else
		start(answer->revision);
}

static void ask_now(void)
{
	hub.state = HUB_ASKS;
	if (!hub.now.asked)
		store_ask_op(hub.gateway->store, &hub.now, PAXOS_OP_BARRIER,
			     take_now);
}

static void prepare(struct gateway *gateway, struct pull *pull, uint32_t wait)
{
	static const struct bytes zero = { .at = (const uint8_t *)"", .length = 1 };

	*pull = (struct pull){
		.gateway = gateway,
		.key = zero,
		.end = zero,
		.wait = wait,
		.done = take_changes,
	};
}

void hub_join(struct gateway *gateway, struct watcher *watcher)
{
	if (!hub.gateway) {
		hub.gateway = gateway;
		hub.last = &hub.waiting;
		prepare(gateway, &hub.pull, WAIT_MS);
		prepare(gateway, &hub.hurry, 0);
	}
	watcher->pull.gateway = gateway;
	if (hub.state == HUB_RUNS && !hub.telling) {
		admit(watcher);
		return;
	}
	watcher->state = WATCHER_WAITS;
	list(hub.last, watcher);
	hub.last = &watcher->next;
	if (hub.state == HUB_IDLE)
		ask_now();
}

void hub_hurry(struct gateway *gateway)
{
	hub.curious = true;
	if (hub.state != HUB_RUNS || hub.hurry.ask.asked ||
	    hub.next > store_seen(gateway->store))
		return;
	pull_end(&hub.hurry);
	hub.hurry.next = hub.next;
	hub.hurry.before = true;
	pull_ask(&hub.hurry);
}

void hub_stop(void)
{
	sd_event_source_disable_unref(hub.timer);
	if (hub.gateway) {
		pull_end(&hub.pull);
		pull_end(&hub.hurry);
	}
	hub = (struct hub){ .gateway = NULL };
}
