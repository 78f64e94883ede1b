// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdlib.h>
#include "consistency.h"
#include "gateway/refusal.h"
#include "hub.h"

#define WAIT_MS	 1000	/* the kernel's watch says how far it has come after that */
#define AGAIN_US 200000	/* after an error */
#define ADMITTED 1024	/* at a time */
#define STARVED	 10	/* attempts without memory, after which a revision counts as too large */

/* In instructions: to look a change up, to find or compare a watcher, and to tell or admit it. */
#define CHANGE_WORK  300
#define MATCH_WORK   150
#define WATCHER_WORK 2000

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
 * @telling: the @changes below @until are being told, perhaps over many turns of the loop.
 *	     Otherwise @until is @next
 * @unmatched: of the changes; @visited: the next watcher that may be curious
 * @bundle: has the changes once they have outlasted a turn; @resumed: @teller is running
 * @admitter: goes on with those that are waiting
 * @curious: some want to know even if nothing happens
 */
static struct hub {
	struct gateway *gateway;
	enum hub_state state;
	struct store_call now;
	struct pull pull, hurry;
	uint64_t next, until;
	sd_event_source *timer;
	struct watcher *waiting, **last, *visited;
	struct watcher *joined, *due;
	struct kv_tree spans;
	size_t n_joined, n_before;
	const struct change *changes;
	size_t unmatched;
	struct bundle *bundle;
	struct task teller, admitter;
	bool telling, resumed, curious, again;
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
	watcher->matches = 0;
	watcher->starved = 0;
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
	pace_cancel(&watcher->task);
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

struct bundle *hub_keep(void)
{
	if (!hub.resumed)
		return pull_keep();
	hub.bundle->users++;
	return hub.bundle;
}

static void ask_now(void);
static void catch_up(struct watcher *watcher);

static void retry(struct watcher *watcher)
{
	for (; watcher; watcher = watcher->next)
		if (watcher->state == WATCHER_WRONG)
			catch_up(watcher);
}

static int on_timer(sd_event_source *source, uint64_t usec, void *context)
{
	(void)source, (void)usec, (void)context;
	if (hub.state == HUB_RESTS) {
		ask_now();
	} else if (hub.state == HUB_RUNS) {
		retry(hub.joined);
		retry(hub.due);
	}
	return 0;
}

static void retry_later(void)
{
	uint64_t now;

	if (!hub.timer) {
		sd_event_add_time_relative(hub.gateway->event, &hub.timer,
					   CLOCK_MONOTONIC, AGAIN_US, 0,
					   on_timer, NULL);
	} else if (sd_event_source_get_enabled(hub.timer, NULL) <= 0) {
		sd_event_now(hub.gateway->event, CLOCK_MONOTONIC, &now);
		sd_event_source_set_time(hub.timer, now + AGAIN_US);
		sd_event_source_set_enabled(hub.timer, SD_EVENT_ONESHOT);
	}
}

static void rest(void)
{
	pull_end(&hub.pull);
	hub.state = HUB_RESTS;
	retry_later();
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

	if (n || (!error && !pull->sub))
		watcher->starved = 0;
	/* Others may have the memory for now, but a revision that is too large stays so. */
	if (error == -ESTALE || (error == -ENOMEM && ++watcher->starved >= STARVED)) {
		refusal_note_error(error);
		hub_leave(watcher);
		watcher->lost(watcher);
		return;
	}
	if (fatal(error)) {
		pull_end(pull);
		watcher->state = WATCHER_WRONG;
		/* What one watcher needs must not hold up the others. */
		if (error == -ENOMEM)
			retry_later();
		else
			rest();
		return;
	}
	if (!error && !pull->sub && pull->next >= hub.until) {
		pull_end(pull);
		arrive(watcher);
	} else {
		pull_ask(pull);
	}
	if (n || watcher->curious)
		watcher->changed(watcher, changes, n);
}

static void ask_past(struct task *task)
{
	pull_ask(&owner_of(task, struct watcher, task)->pull);
}

static void catch_up(struct watcher *watcher)
{
	watcher->state = WATCHER_BEHIND;
	watcher->pull.wait = 0;
	watcher->pull.done = caught;
	watcher->task.run = ask_past;
	if (pace_overrun())
		pace_queue(&watcher->task);
	else
		ask_past(&watcher->task);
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
	pace_spend(WATCHER_WORK);
	add(watcher);
	if (pull->next < hub.next)
		catch_up(watcher);
	else
		arrive(watcher);
	if (watcher->began)
		watcher->began(watcher, now - 1);
}

static void admit_waiting(void)
{
	unsigned int left = ADMITTED;
	struct watcher *watcher;

	while ((watcher = hub.waiting) && left--) {
		unlist(watcher);
		admit(watcher);
	}
	if (hub.waiting)
		pace_queue(&hub.admitter);
}

static void admit_more(struct task *task)
{
	(void)task;
	if (hub.state == HUB_RUNS && !hub.telling)
		admit_waiting();
}

/* Copy those of @n @changes that @watcher wants, and count them. NULL: out of memory. */
static const struct change *sift(const struct watcher *watcher, const struct change *changes,
				 size_t *n)
{
	const struct pull *pull = &watcher->pull;
	const uint64_t first = hub_next(watcher);
	static struct change *some;
	size_t i, wanted = 0;
	static size_t room;

	if (watcher->matches > room) {
		free(some);
		some = malloc(watcher->matches * sizeof(*some));
		room = some ? watcher->matches : 0;
	}
	pace_spend(MATCH_WORK * *n);
	for (i = 0; some && i < *n && wanted < room; i++) {
		const struct bytes key = from_store(changes[i].kv.key);

		if (changes[i].kv.mod >= first && space_has(&pull->key, &pull->end, &key))
			some[wanted++] = changes[i];
	}
	*n = wanted;
	return some;
}

static void tell(struct watcher *watcher)
{
	const struct change *changes = hub.changes + watcher->first;
	size_t n = watcher->last - watcher->first + 1;
	const uint64_t first = hub_next(watcher);

	if (n != watcher->matches || changes->kv.mod < first)
		changes = sift(watcher, changes, &n);
	watcher->matches = 0;
	if (!changes) {
		/* It reads the same once more, by itself. */
		watcher->pull.next = first;
		catch_up(watcher);
	} else if (n) {
		if (watcher->pull.next < hub.until)
			watcher->pull.next = hub.until;
		watcher->changed(watcher, changes, n);
	}
}

/* Changes are matched from the last to the first. */
static void match(size_t i)
{
	const struct paxos_bytes key = hub.changes[i].kv.key;
	struct kv_span *span = NULL;
	struct watcher *watcher;

	pace_spend(CHANGE_WORK);
	while ((span = kv_spans_find(&hub.spans, span, key.at, key.length))) {
		watcher = owner_of(span, struct watcher, span);
		if (!watcher->matches++)
			watcher->last = i;
		watcher->first = i;
		move(&hub.due, watcher);
		pace_spend(MATCH_WORK);
	}
}

/*
 * Callbacks change the tree, so first find all whom the changes concern. Then tell them, and then
 * those who want to know that nothing has happened. Returns false once all is done.
 */
static bool tell_next(void)
{
	struct watcher *watcher = hub.due ?: hub.visited;

	if (hub.unmatched) {
		match(--hub.unmatched);
	} else if (hub.due) {
		pace_spend(WATCHER_WORK);
		move(&hub.joined, watcher);
		if (watcher->state == WATCHER_PRESENT)
			tell(watcher);
		else
			watcher->matches = 0;
	} else if (hub.next < hub.until) {
		hub.next = hub.until;
		hub.visited = hub.curious ? hub.joined : NULL;
		hub.curious = false;
	} else if (watcher) {
		pace_spend(MATCH_WORK);
		hub.visited = watcher->next;
		hub.curious |= watcher->curious;
		if (watcher->curious && watcher->state == WATCHER_PRESENT)
			watcher->changed(watcher, NULL, 0);
	} else {
		return false;
	}
	return true;
}

static void go_on(void)
{
	if (hub.state != HUB_RUNS)
		return;
	admit_waiting();
	if (hub.again)
		hub_hurry(hub.gateway);
	if (hub.pull.ask.asked)
		return;
	if (hub.n_joined || hub.waiting)
		watch();
	else
		hub.state = HUB_IDLE;
}

/* Go on in a later turn, unless the changes cannot be kept. */
static bool tell_later(void)
{
	if (!hub.bundle && (hub.unmatched || hub.due)) {
		hub.bundle = pull_keep();
		if (!hub.bundle)
			return false;
		hub.changes = hub.bundle->changes;
	}
	pace_queue(&hub.teller);
	return true;
}

static void tell_all(void)
{
	while (tell_next())
		if (pace_overrun() && tell_later())
			return;
	bundle_put(hub.bundle);
	hub.bundle = NULL;
	hub.telling = false;
	go_on();
}

static void tell_more(struct task *task)
{
	(void)task;
	hub.resumed = true;
	tell_all();
	hub.resumed = false;
}

static void take_changes(struct pull *pull, int error,
			 const struct change *changes, size_t n)
{
	/* The watch itself will answer soon. */
	if (error && pull == &hub.hurry)
		return;
	if (hub.telling) {
		/* This is asked for again when all are told. */
		hub.again |= pull == &hub.hurry;
		pull_end(pull);
		pull->next = hub.until;
	} else if (fatal(error)) {
		/* All have to look for themselves what they missed. */
		rest();
	} else if (pull->next > hub.next) {
		hub.telling = true;
		hub.until = pull->next;
		hub.changes = changes;
		hub.unmatched = n;
		tell_all();
	} else {
		go_on();
	}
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
	hub.until = hub.next;
	pull_end(&hub.pull);
	hub.pull.next = hub.next;
	watch();
	admit_waiting();
}

static void take_now(struct store_call *ask, const struct paxos_result *answer)
{
	(void)ask;
	if (answer->error || hub.telling)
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
		hub.teller.run = tell_more;
		hub.admitter.run = admit_more;
		prepare(gateway, &hub.pull, WAIT_MS);
		prepare(gateway, &hub.hurry, 0);
	}
	watcher->pull.gateway = gateway;
	if (hub.state == HUB_RUNS && !hub.telling && !hub.waiting && !pace_overrun()) {
		admit(watcher);
		return;
	}
	watcher->state = WATCHER_WAITS;
	list(hub.last, watcher);
	hub.last = &watcher->next;
	if (hub.state == HUB_IDLE)
		ask_now();
	else if (hub.state == HUB_RUNS && !hub.telling)
		pace_queue(&hub.admitter);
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
	pace_cancel(&hub.teller);
	pace_cancel(&hub.admitter);
	bundle_put(hub.bundle);
	if (hub.gateway) {
		pull_end(&hub.pull);
		pull_end(&hub.hurry);
	}
	hub = (struct hub){ .gateway = NULL };
}
