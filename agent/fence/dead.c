// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <linux/paxos_keys.h>
#include "base/clock.h"
#include "base/say.h"
#include "fence/lease.h"
#include "fence/thread.h"

/* Other hosts that were armed: decide.c says what to do, and here it is done. */

#define AGAIN_MS 5000	/* until a FenceCommand that has failed runs again */
/* After that, whoever claimed to run it has no paxos-dlm any more. */
#define CLAIM_MS ((PROGRAM_SECONDS + 10) * 1000)

static uint64_t lease_of(const char *key, const char *prefix)
{
	return strtoull(key + strlen(prefix), NULL, 10);
}

static struct dead *find(struct fence *fence, uint64_t lease)
{
	unsigned int i;

	for (i = 0; i < FENCE_HOSTS; i++)
		if (fence->dead[i].lease == lease)
			return &fence->dead[i];
	return NULL;
}

__attribute__((format(printf, 3, 4)))
static void say_why(struct fence *fence, struct dead *dead, const char *format,
		    ...)
{
	va_list args;

	va_start(args, format);
	pthread_mutex_lock(&fence->said);
	vsnprintf(dead->why, sizeof(dead->why), format, args);
	pthread_mutex_unlock(&fence->said);
	va_end(args);
}

/* --- What is known ---------------------------------------------------------- */

static int take_record(void *context, const struct store_pair *pair)
{
	uint64_t lease = lease_of(pair->key, PAXOS_KEYS_FENCE);
	struct fence *fence = context;
	struct fence_host host;
	struct dead *dead;

	if (!lease || lease == fence->lease ||
	    !fence_host_parse(&host, pair->value, pair->length))
		return 0;
	dead = find(fence, lease) ?: find(fence, 0);
	if (!dead)
		return 0;
	dead->lease = lease;
	dead->mod = pair->mod;
	dead->host = host;
	dead->seen = true;
	dead->look.host = &dead->host;
	dead->look.ended = true;	/* unless its key is found */
	dead->look.returned = host.id == fence->settings.self;
	dead->look.has_program = fence->settings.command;
	dead->claim_seen = false;
	return 0;
}

/*
 * A host that has a lease again has started anew, or was not armed when it lost
 * the former one.
 */
static int take_host(void *context, const struct store_pair *pair)
{
	struct fence *fence = context;
	struct fence_host host;
	unsigned int i;

	if (!fence_host_parse(&host, pair->value, pair->length))
		return 0;
	for (i = 0; i < FENCE_HOSTS; i++) {
		struct dead *dead = &fence->dead[i];

		if (dead->lease && dead->lease == pair->lease)
			dead->look.ended = false;
		else if (dead->lease && dead->host.id == host.id)
			dead->look.returned = true;
	}
	return 0;
}

/* The value is "runs ID". Older builds leave "failed ID", which claims nothing. */
static int take_claim(void *context, const struct store_pair *pair)
{
	uint64_t lease = lease_of(pair->key, FENCE_CLAIM_KEYS);
	struct dead *dead = lease ? find(context, lease) : NULL;
	char text[16];

	if (!dead)
		return 0;
	dead->claim_seen = true;
	if (dead->claim != pair->mod)
		dead->claimed_at = clock_ms(CLOCK_MONOTONIC);
	dead->claim = pair->mod;
	snprintf(text, sizeof(text), "%.*s", (int)pair->length,
		 (const char *)pair->value);
	if (sscanf(text, "runs %3hhu", &dead->claimant) != 1)
		dead->claimant = 0;
	return 0;
}

static enum fence_program program_state(const struct fence *fence,
					const struct dead *dead)
{
	if (dead->off)
		return clock_ms(CLOCK_MONOTONIC) >= dead->drained_at ? PROGRAM_OFF : PROGRAM_RUNS;
	if (dead->program.pid)
		return PROGRAM_RUNS;
	if (!dead->claim || !dead->claimant ||
	    clock_ms(CLOCK_MONOTONIC) - dead->claimed_at >= CLAIM_MS)
		return PROGRAM_NONE;
	return dead->claimant == fence->settings.self ? PROGRAM_CLAIMED :
							PROGRAM_RUNS;
}

/*
 * In this order: a host's key is older than its record, and ends with its lease.
 * Returns how many hosts are not known to be alive, or an error.
 */
static int look(struct fence *fence, bool quorum)
{
	struct store *store = &fence->store;
	int result, n = 0;
	unsigned int i;

	for (i = 0; i < FENCE_HOSTS; i++)
		fence->dead[i].seen = false;
	result = store_list(store, PAXOS_KEYS_FENCE, quorum, take_record,
			    fence) ?:
		 store_list(store, FENCE_HOST_KEYS, false, take_host, fence) ?:
		 store_list(store, FENCE_CLAIM_KEYS, false, take_claim,
			    fence) ?:
		 settle_maintenance(store);
	if (result < 0)
		return result;
	for (i = 0; i < FENCE_HOSTS; i++) {
		struct dead *dead = &fence->dead[i];

		if (!dead->seen) {
			program_kill(&dead->program);
			pthread_mutex_lock(&fence->said);
			memset(dead, 0, sizeof(*dead));
			pthread_mutex_unlock(&fence->said);
			continue;
		}
		if (!dead->claim_seen)
			dead->claim = 0;
		dead->look.suspended = result;
		dead->look.program = program_state(fence, dead);
		n += dead->look.ended || dead->look.returned;
	}
	return n;
}

/* --- What is done ----------------------------------------------------------- */

static char *key_of(const struct dead *dead, const char *prefix,
		    char key[FENCE_KEY_MAX])
{
	snprintf(key, FENCE_KEY_MAX, "%s%" PRIu64, prefix, dead->lease);
	return key;
}

/* Take the claim, or give it up. True: that was done. */
static bool claim(struct fence *fence, struct dead *dead, bool take)
{
	char record[FENCE_KEY_MAX], key[FENCE_KEY_MAX], value[16];
	const struct store_if ifs[] = {
		{ key_of(dead, PAXOS_KEYS_FENCE, record), dead->mod },
		{ key_of(dead, FENCE_CLAIM_KEYS, key), dead->claim },
	};
	const struct store_change change = {
		.key = key,
		.value = take ? value : NULL,
		.length = snprintf(value, sizeof(value), "runs %u",
				   fence->settings.self),
		.lease = fence->lease,
	};

	return change.lease &&
	       store_txn(&fence->store, ifs, 2, &change, 1) == 1;
}

/* Other hosts get their turn: they may reach the device that this one cannot. */
static void program_failed(struct fence *fence, struct dead *dead)
{
	dead->look.failed = true;
	dead->again = clock_ms(CLOCK_MONOTONIC) + AGAIN_MS;
	if (dead->claimant == fence->settings.self)
		claim(fence, dead, false);
}

static void run_program(struct fence *fence, struct dead *dead)
{
	const struct fence_settings *settings = &fence->settings;
	char *input;
	int result;

	say_warning("host %u (%s) has lost its lease: running %s",
		    dead->host.id, dead->host.name, settings->command);
	input = program_input(&dead->host, settings->options,
			      settings->n_options);
	result = input ? program_start(&dead->program, settings->command,
				       input) : -ENOMEM;
	if (input)
		explicit_bzero(input, strlen(input));
	free(input);
	if (!result)
		return;
	say_error("FenceCommand = %s: %s", settings->command,
		  strerror(-result));
	program_failed(fence, dead);
}

/*
 * It can send no more writes, but a disk finishes those that it has taken. A host that was
 * reset sent its last one a fifth of its lease ago; others get that time now.
 */
static void drain(struct dead *dead)
{
	if (!dead->drained_at)
		dead->drained_at = clock_ms(CLOCK_MONOTONIC) +
				   (dead->host.watchdog_ms ? 0 : dead->host.lease_ms / 5);
}

static void look_at_program(struct fence *fence, struct dead *dead)
{
	int result = program_look(&dead->program);

	if (result < 0) {
		program_failed(fence, dead);
	} else if (!result) {
		dead->off = true;
		drain(dead);
		say_notice("host %u (%s) is off: FenceCommand has confirmed it",
			   dead->host.id, dead->host.name);
	}
}

/* From now on others may take over what it held. */
static void declare_void(struct fence *fence, struct dead *dead)
{
	char record[FENCE_KEY_MAX], key[FENCE_KEY_MAX];
	const struct store_if same = { record, dead->mod };
	const struct store_change forget[] = {
		{ .key = key_of(dead, PAXOS_KEYS_FENCE, record) },
		{ .key = key_of(dead, FENCE_CLAIM_KEYS, key) },
	};

	/* its lease may go on if the host has returned */
	if (!dead->look.ended)
		lease_revoke(&fence->store, dead->lease);
	if (store_txn(&fence->store, &same, 1, forget, 2) != 1)
		return;
	say_notice("host %u (%s) is fenced: %s", dead->host.id, dead->host.name,
		   dead->look.returned ? "it has restarted" :
		   dead->off ? "it is off" :
		   dead->look.preempted ? "the disks refuse it" :
		   "its watchdog has reset it");
	fence_tell(fence->news);
}

static void await_program(struct fence *fence, struct dead *dead)
{
	const unsigned int id = dead->host.id;

	if (dead->look.failed)
		say_why(fence, dead, "until FenceCommand, which has failed and is retried, or somebody (paxosctl fence --off %u) confirms that host %u is off",
			id, id);
	else
		say_why(fence, dead, "until FenceCommand has confirmed that host %u is off",
			id);
}

static void preempt(struct fence *fence, struct dead *dead, char why[FENCE_WHY])
{
	if (!dead->drained_at && disks_refuse(fence->disks, &dead->host, why, FENCE_WHY))
		drain(dead);
	if (!dead->drained_at)
		return;
	dead->look.preempted = clock_ms(CLOCK_MONOTONIC) >= dead->drained_at;
	snprintf(why, FENCE_WHY, "they may still be finishing its last writes");
}

/* True: look again at once. */
static bool take_step(struct fence *fence, struct dead *dead)
{
	struct fence_look *look = &dead->look;
	const unsigned int id = dead->host.id;
	char disks[FENCE_WHY] = "";

	if (look->ended && !look->returned && !look->suspended &&
	    dead->host.disks)
		preempt(fence, dead, disks);
	switch (fence_decide(look)) {
	case FENCE_LIVES:
		break;
	case FENCE_HOLD:
		say_why(fence, dead, "until maintenance mode ends (paxosctl maintenance off): host %u is not fenced until then",
			id);
		break;
	case FENCE_CLAIM:
		await_program(fence, dead);
		/* by the time this is chosen, the host may be back */
		return clock_ms(CLOCK_MONOTONIC) >= dead->again && claim(fence, dead, true);
	case FENCE_RUN:
		if (clock_ms(CLOCK_MONOTONIC) >= dead->again)
			run_program(fence, dead);
		await_program(fence, dead);
		break;
	case FENCE_AWAIT_PROGRAM:
		await_program(fence, dead);
		break;
	case FENCE_AWAIT_DISKS:
		say_why(fence, dead, "until the disks refuse host %u: %s", id,
			disks);
		break;
	case FENCE_PERSON:
		say_why(fence, dead, "until somebody confirms that host %u is off (paxosctl fence --off %u): this host has no FenceCommand, and no watchdog guarantees it",
			id, id);
		break;
	case FENCE_VOID:
		declare_void(fence, dead);
		break;
	}
	return false;
}

/* The hosts that look dead to an inert cluster may be serving in another one. */
static bool must_hold_back(struct fence *fence)
{
	struct inert inert;

	if (roster_read_inert(&inert, &fence->store, false))
		return true;
	if (!inert.cause && disks_may_fence(fence->disks, fence->recorded))
		return false;
	dead_end(fence);
	return true;
}

/* Nothing is done to a host unless a quorum has just confirmed the reason. */
bool dead_look(struct fence *fence)
{
	bool again = false;
	unsigned int i;

	for (i = 0; i < FENCE_HOSTS; i++)
		if (fence->dead[i].program.pid)
			look_at_program(fence, &fence->dead[i]);
	if (look(fence, false) <= 0 || look(fence, true) <= 0 || must_hold_back(fence))
		return false;
	/* a claim takes time, which would make the look too old for the next */
	for (i = 0; i < FENCE_HOSTS && !again; i++)
		if (fence->dead[i].lease)
			again = take_step(fence, &fence->dead[i]);
	return again;
}

void dead_end(struct fence *fence)
{
	unsigned int i;

	for (i = 0; i < FENCE_HOSTS; i++)
		program_kill(&fence->dead[i].program);
}
