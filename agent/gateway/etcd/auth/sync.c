// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include "base/say.h"
#include "cache.h"
#include "gateway/gateway.h"
#include "gateway/store/scan.h"
#include "sync.h"

#define WATCH_MS 50000
#define RETRY_US 1000000

/**
 * struct follower - the state of this file
 * @watch: in flight while the cache is @valid; continues at @next and @sub
 * @read: the read of the current round; @reload: of all keys, if it led to that
 * @started, @reached: rounds; @running: the one that started last has not ended
 * @began: when that one started; @trusted: until when the last that succeeded counts
 * @floor: the cached state's revision when that round started
 * @target: the round has seen a state of this revision and waits for @watch; or 0
 * @waits: the head of a ring, oldest first
 * @damaged: the log already says that a key cannot be parsed
 */
static struct follower {
	struct gateway *gateway;
	void (*changed)(void);
	char space[AUTH_SPACE_SIZE];
	struct store_call watch, read;
	struct scan reload;
	uint64_t next;
	uint32_t sub;
	bool valid, running, damaged;
	uint64_t started, reached, began, trusted, floor, target;
	struct auth_wait waits;
	sd_event_source *retry;
} follower;

static void round_start(void);
static void round_read(void);
static void watch_ask(void);

struct paxos_bytes auth_sync_space(void)
{
	return paxos_string(follower.space);
}

bool auth_sync_valid(void)
{
	return follower.valid;
}

bool auth_sync_recent(void)
{
	const uint64_t now = gateway_now();

	if (now + AUTH_TRUST_US / 2 > follower.trusted)
		round_start();
	return now < follower.trusted;
}

uint64_t auth_sync_next(void)
{
	return follower.started + 1;
}

bool auth_sync_reached(uint64_t round)
{
	return follower.reached >= round;
}

static void ring_insert(struct auth_wait *wait, struct auth_wait *before)
{
	wait->next = before;
	wait->previous = before->previous;
	wait->previous->next = wait;
	before->previous = wait;
}

void auth_sync_wait(struct auth_wait *wait, uint64_t round)
{
	wait->round = round;
	ring_insert(wait, &follower.waits);
	round_start();
}

void auth_sync_forget(struct auth_wait *wait)
{
	if (!wait->next)
		return;
	wait->next->previous = wait->previous;
	wait->previous->next = wait->next;
	wait->next = NULL;
}

static int retry_now(sd_event_source *source, uint64_t now, void *context)
{
	(void)source;
	(void)now;
	(void)context;
	round_start();
	return 0;
}

/* If the timer cannot be made, the next call starts a round. */
static void retry_later(void)
{
	follower.retry = sd_event_source_disable_unref(follower.retry);
	sd_event_add_time_relative(follower.gateway->event, &follower.retry,
				   CLOCK_MONOTONIC, RETRY_US, 0, retry_now, NULL);
}

static void round_end(const struct paxos_result *failure)
{
	struct auth_wait *waits = &follower.waits, *wait, last;

	follower.target = 0;
	if (!failure) {
		follower.reached = follower.started;
		follower.trusted = follower.began + AUTH_TRUST_US;
	} else if (!follower.valid) {
		retry_later();
	}
	/* A callback may add or remove any wait. */
	ring_insert(&last, waits);
	while ((wait = waits->next) != &last) {
		auth_sync_forget(wait);
		if (wait->round > follower.started)
			ring_insert(wait, waits);
		else
			wait->done(wait, failure);
	}
	auth_sync_forget(&last);
	follower.running = false;
	if (waits->next != waits)
		round_start();
}

static void invalidate(void)
{
	follower.valid = false;
	store_forget(follower.gateway->store, &follower.watch);
}

/* After an error the cache is empty, and no state in the store matches it. */
static int apply(const struct paxos_result *answer)
{
	int error = 0;
	size_t i;

	for (i = 0; i < answer->n_pairs && !error; i++)
		error = auth_cache_apply(&answer->pairs[i]);
	if (error)
		auth_cache_clear();
	if (error == -EBADMSG && !follower.damaged) {
		say_error("a key below %s is damaged: refusing clients until it is deleted",
			  follower.space);
		follower.damaged = true;
	}
	return error;
}

/* The cache matches the store at @revision. */
static void validate(uint64_t revision)
{
	follower.valid = true;
	follower.damaged = false;
	follower.next = revision + 1;
	follower.sub = 0;
	watch_ask();
	follower.changed();
	round_end(NULL);
}

static void reload_take(struct store_call *ask, const struct paxos_result *answer)
{
	const int error = answer->error ?: apply(answer);

	(void)ask;
	if (error)
		auth_cache_clear();
	if (error == -ESTALE)
		round_read();
	else if (answer->error)
		round_end(answer);
	else if (error)
		round_end(&(struct paxos_result){
			.error = error, .text = "cannot load the users and roles",
		});
	else if (!scan_next(&follower.reload, answer))
		validate(follower.next);
}

static void reload_ask(uint64_t revision)
{
	follower.next = revision;
	follower.reload = (struct scan){
		.space = auth_sync_space(), .flags = PAXOS_F_PREFIX,
		.purpose = READ_FOLLOW_UP, .revision = revision,
	};
	scan_start(&follower.reload, follower.gateway->store, reload_take);
}

/* A restored snapshot can reuse a revision, but not with the same stamp. */
static bool state_cached(const struct paxos_result *answer)
{
	const struct auth_entry *state = auth_cache.state;
	const struct paxos_pair *pair = answer->pairs;

	if (!answer->n_pairs)
		return !state->mod && follower.valid;
	return pair->mod == state->mod && pair->value.length == state->length &&
	       !memcmp(pair->value.at, state->bytes, pair->value.length);
}

static void round_take(struct store_call *ask, const struct paxos_result *answer)
{
	const uint64_t mod = answer->n_pairs ? answer->pairs->mod : 0;
	const bool valid = follower.valid;

	(void)ask;
	if (answer->error) {
		round_end(answer);
	} else if (state_cached(answer)) {
		if (valid)
			round_end(NULL);
		else
			validate(answer->revision);
	} else if (valid && mod >= follower.floor && answer->revision < auth_cache.state->mod) {
		/* The watch has overtaken this read. A deleted state has no mod to compare. */
		round_end(NULL);
	} else if (valid && mod >= follower.next) {
		follower.target = mod;
	} else {
		invalidate();
		auth_cache_clear();
		reload_ask(answer->revision);
	}
}

static void round_read(void)
{
	follower.target = 0;
	follower.floor = auth_cache.state->mod;
	store_read(follower.gateway->store, &follower.read, READ_LATEST, &(struct paxos_request){
		.space = auth_sync_space(),
		.key = paxos_string(AUTH_KEY_STATE),
	}, round_take);
}

static void round_start(void)
{
	if (follower.running)
		return;
	follower.running = true;
	follower.started++;
	follower.began = gateway_now();
	round_read();
}

static void watch_take(struct store_call *ask, const struct paxos_result *answer)
{
	const int error = answer->error ?: apply(answer);

	(void)ask;
	if (!error) {
		follower.next = answer->revision;
		follower.sub = answer->sub;
	}
	/* Any other error may hide a change: a compaction, or a restored snapshot. */
	if (!error || store_timed_out(error))
		watch_ask();
	else
		invalidate();
	if (!error && answer->n_pairs)
		follower.changed();

	if (error && follower.target)
		round_read();
	else if (error == -ESTALE)
		round_start();
	else if (error)
		retry_later();
	else if (follower.target && follower.next > follower.target)
		round_end(NULL);
}

static void watch_ask(void)
{
	store_ask(follower.gateway->store, &follower.watch, &(struct paxos_request){
		.op = PAXOS_OP_WATCH,
		.flags = PAXOS_F_PREFIX,
		.timeout = WATCH_MS,
		.space = auth_sync_space(),
		.revision = follower.next,
		.sub = follower.sub,
	}, watch_take);
}

void auth_sync_start(struct gateway *gateway, void (*changed)(void))
{
	follower = (struct follower){ .gateway = gateway, .changed = changed };
	follower.waits.next = &follower.waits;
	follower.waits.previous = &follower.waits;
	auth_space(follower.space, gateway->settings.prefix);
	round_start();
}
