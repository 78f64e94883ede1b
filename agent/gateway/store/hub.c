// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdlib.h>
#include "consistency.h"
#include "hub.h"

#define WAIT_MS	 1000	/* the kernel's watch says how far it has come after that */
#define AGAIN_US 200000	/* after an error */

enum hub_state {
	HUB_IDLE,	/* nobody watches */
	HUB_ASKS,	/* where "now" is */
	HUB_RUNS,
	HUB_RESTS,	/* after an error */
};

/**
 * struct hub - the one watch
 * @now: asks for the present revision
 * @pull: the watch; all that happened below @next has been told to all present. It is
 *	  never withdrawn while it waits: only the kernel knows that nothing has happened
 *	  since @next, which may be compacted meanwhile
 * @hurry: a question for the same that does not wait; @again: another one is due
 * @waiting: in the order in which they came; @last: where the next one is put
 * @joined: all others, except those that are @due to be told of changes
 * @spans: the keys of both
 * @n_joined: how many; @n_before: how many of them want the pairs before
 * @visited: the next one to be told, while something is being told (@telling)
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
	struct watcher *joined, *due;
	struct kv_tree spans;
	size_t n_joined, n_before;
	bool telling, curious, again;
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

static void move(struct watcher **to, struct watcher *watcher)
{
	unlist(watcher);
	list(to, watcher);
}

static void add(struct watcher *watcher)
{
	const struct pull *pull = &watcher->pull;
	const struct paxos_bytes end = space_end(&pull->end);

	watcher->span = (struct kv_span){
		.key = pull->key.at,
		.key_len = pull->key.length,
		.end = end.at,
		.end_len = end.length,
		.reach = pull->end.length ? KV_REACH_BELOW : KV_REACH_EXACT,
	};
	kv_spans_add(&hub.spans, &watcher->span);
	list(&hub.joined, watcher);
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
		kv_spans_remove(&hub.spans, &watcher->span);
		hub.n_joined--;
		hub.n_before -= watcher->pull.before;
	}
	if (watcher->state == WATCHER_BEHIND)
		pull_end(&watcher->pull);
	watcher->state = WATCHER_AWAY;
}

void hub_decline(struct watcher *watcher, const struct change *changes)
{
	const uint64_t first = changes->kv.mod;

	hub_leave(watcher);
	watcher->pull.next = first;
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
	/* If the kernel was not asked for them, the pull reads the pairs before. */
	hub.pull.before |= watcher->pull.before;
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

	/* A revision that is too large to hold would be so each time. */
	if (error == -ESTALE || error == -ENOMEM) {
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

/* Callbacks change the tree, so first find all whom @changes concern. */
static void tell_all(const struct change *changes, size_t n, uint64_t next)
{
	struct kv_span *span = NULL;
	struct watcher *watcher;
	size_t i = n;

	while (i--) {
		const struct paxos_bytes key = changes[i].kv.key;

		while ((span = kv_spans_find(&hub.spans, span, key.at, key.length))) {
			watcher = (void *)((char *)span - offsetof(struct watcher, span));
			watcher->first = i;
			move(&hub.due, watcher);
		}
	}
	while ((watcher = hub.due)) {
		move(&hub.joined, watcher);
		if (watcher->state == WATCHER_PRESENT)
			tell(watcher, changes + watcher->first, n - watcher->first, next);
	}
}

/* Those who want to know that nothing has happened. */
static void tell_curious(void)
{
	struct watcher *watcher;

	hub.curious = false;
	for (watcher = hub.joined; watcher; watcher = hub.visited) {
		hub.visited = watcher->next;
		if (!watcher->curious)
			continue;
		hub.curious = true;
		if (watcher->state == WATCHER_PRESENT)
			watcher->changed(watcher, NULL, 0);
	}
}

static void take_changes(struct pull *pull, int error,
			 const struct change *changes, size_t n)
{
	const uint64_t next = pull->next;

	/* The watch itself will answer soon. */
	if (error && pull == &hub.hurry)
		return;
	if (fatal(error)) {
		/* All have to look for themselves what they missed. */
		rest();
		return;
	}
	if (next > hub.next) {
		hub.telling = true;
		tell_all(changes, n, next);
		hub.next = next;
		if (hub.curious)
			tell_curious();
		hub.telling = false;
	}
	if (hub.state != HUB_RUNS)
		return;
	admit_waiting();
	if (hub.again)
		hub_hurry(hub.gateway);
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

	while ((watcher = hub.joined)) {
		hub_leave(watcher);
		watcher->lost(watcher);
	}
}

/* Whoever was present before an error may have missed something. */
static void start(uint64_t revision)
{
	struct watcher *watcher;

	if (revision + 1 < hub.next)
		lose_all();
	for (watcher = hub.joined; watcher; watcher = watcher->next) {
		if (watcher->state == WATCHER_PRESENT)
			watcher->pull.next = hub_next(watcher);
		else if (watcher->state != WATCHER_WRONG)
			continue;
		if (watcher->pull.next <= revision)
			catch_up(watcher);
		else
			watcher->state = WATCHER_PRESENT;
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
		store_revision(hub.gateway->store, &hub.now, READ_LATEST, take_now);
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
	hub.again = hub.hurry.ask.asked || hub.telling;
	if (hub.state != HUB_RUNS || hub.again || hub.next > store_seen(gateway->store))
		return;
	pull_end(&hub.hurry);
	hub.hurry.next = hub.next;
	hub.hurry.before = !gateway->small;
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
