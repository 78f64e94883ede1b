// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <linux/genetlink.h>
#include <linux/paxos_keys.h>
#include "common/say.h"
#include "dlm/fence/disks.h"
#include "dlm/fence/lease.h"
#include "dlm/fence/thread.h"

/* Other hosts that were armed: decide.c says what to do, and here it is done. */

#define HOST_KEYS   "dlm/host/"
#define FENCER_KEYS "dlm/fencer/"
#define KEY_MAX	    64
#define SUSPECT_MS  200		/* between looks at who is suspected */
#define AGAIN_MS    5000	/* until what has failed is tried again */

static uint64_t now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000ULL + now.tv_nsec / 1000000;
}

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
	dead->look.suspected = false;
	dead->look.returned = host.id == fence->self.id;
	dead->look.has_program = fence->settings.command;
	dead->claim = 0;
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

/*
 * The value is "runs ID" or "failed ID", of the host that runs the program. If
 * that is this one, but this thread has not put it, an earlier daemon has.
 */
static int take_claim(void *context, const struct store_pair *pair)
{
	uint64_t lease = lease_of(pair->key, FENCER_KEYS);
	struct dead *dead = lease ? find(context, lease) : NULL;
	const struct fence *fence = context;
	char text[16], word[8];
	unsigned int id = 0;

	if (!dead)
		return 0;
	dead->claim = pair->mod;
	if (dead->own == pair->mod)
		return 0;
	dead->own = 0;
	snprintf(text, sizeof(text), "%.*s", (int)pair->length,
		 (const char *)pair->value);
	if (sscanf(text, "%7s %3u", word, &id) != 2 || id == fence->self.id)
		dead->look.program = PROGRAM_NONE;
	else
		dead->look.program = strcmp(word, "runs") ? PROGRAM_FAILED :
							    PROGRAM_RUNS;
	return 0;
}

static int take_members(void *context, const struct nlmsghdr *message,
			const struct nlattr *const attrs[])
{
	const struct nlattr *member[PAXOS_A_MEMBER_MAX + 1], *attr;
	struct fence *fence = context;
	unsigned int i;

	if (netlink_u8(attrs[PAXOS_A_LEADER]) != fence->self.id)
		return 0;
	mnl_attr_for_each(attr, message, sizeof(struct genlmsghdr)) {
		if (mnl_attr_get_type(attr) != PAXOS_A_MEMBER)
			continue;
		netlink_parse_nested(attr, member, PAXOS_A_MEMBER_MAX);
		for (i = 0; i < FENCE_HOSTS; i++)
			if (fence->dead[i].host.id ==
			    netlink_u8(member[PAXOS_A_MEMBER_ID]))
				fence->dead[i].look.suspected =
					netlink_u8(member[PAXOS_A_MEMBER_SUSPECTED]) &&
					!netlink_u8(member[PAXOS_A_MEMBER_UP]);
	}
	return 0;
}

/* In this order: a host's key is older than its record, and ends with its lease. */
static int look(struct fence *fence)
{
	struct store *store = &fence->store;
	unsigned int i;
	int result;

	for (i = 0; i < FENCE_HOSTS; i++)
		fence->dead[i].seen = false;
	result = store_list(store, PAXOS_KEYS_FENCE, false, take_record,
			    fence) ?:
		 store_list(store, HOST_KEYS, false, take_host, fence) ?:
		 store_list(store, FENCER_KEYS, false, take_claim, fence);
	if (result)
		return result;
	for (i = 0; i < FENCE_HOSTS; i++) {
		struct dead *dead = &fence->dead[i];

		if (!dead->seen) {
			program_kill(&dead->program);
			pthread_mutex_lock(&fence->said);
			memset(dead, 0, sizeof(*dead));
			pthread_mutex_unlock(&fence->said);
		} else if (!dead->claim && !dead->own) {
			dead->look.program = PROGRAM_NONE;
		}
	}
	if (!fence->settings.command)
		return 0;
	netlink_begin(&fence->status, PAXOS_CMD_GROUP_GET,
		      fence->settings.group);
	return netlink_ask(&fence->status, take_members, fence);
}

/* --- What is done ----------------------------------------------------------- */

/* 1: this host runs the program, and no other does. */
static int claim(struct fence *fence, struct dead *dead, const char *word)
{
	char record[KEY_MAX], key[KEY_MAX], value[16];
	const struct store_if ifs[] = {
		{ record, dead->mod }, { key, dead->claim },
	};
	const struct store_change put = {
		.key = key,
		.value = value,
		.length = snprintf(value, sizeof(value), "%s %u", word,
				   fence->self.id),
		.lease = fence->lease,
	};
	int result;

	if (!put.lease)
		return 0;
	snprintf(record, sizeof(record), PAXOS_KEYS_FENCE "%" PRIu64,
		 dead->lease);
	snprintf(key, sizeof(key), FENCER_KEYS "%" PRIu64, dead->lease);
	result = store_txn(&fence->store, ifs, 2, &put, 1);
	if (result == 1)
		dead->claim = dead->own = fence->store.seen;
	return result;
}

static void run_program(struct fence *fence, struct dead *dead)
{
	const struct fence_settings *settings = &fence->settings;
	char *input;
	int result;

	if (now_ms() < dead->again || claim(fence, dead, "runs") != 1)
		return;
	dead->look.program = PROGRAM_RUNS;
	say_warning("host %u (%s) %s: running %s", dead->host.id,
		    dead->host.name, dead->look.ended ?
		    "has lost its lease" : "is not heard any more",
		    settings->command);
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
	dead->look.program = PROGRAM_FAILED;
	dead->again = now_ms() + AGAIN_MS;
}

static void look_at_program(struct fence *fence, struct dead *dead)
{
	int result = program_look(&dead->program);

	if (result == 1)
		return;
	dead->look.program = result ? PROGRAM_FAILED : PROGRAM_OFF;
	dead->again = now_ms() + AGAIN_MS;
	if (result) {
		claim(fence, dead, "failed");
		return;
	}
	say_notice("host %u (%s) is off: FenceCommand has confirmed it",
		   dead->host.id, dead->host.name);
}

static bool preempt(struct fence *fence, struct dead *dead)
{
	char error[FENCE_WHY];

	if (disks_refuse(fence->disks, &dead->host, error, sizeof(error))) {
		dead->look.preempted = true;
		return true;
	}
	say_why(fence, dead, "until the disks refuse host %u: %s",
		dead->host.id, error);
	return false;
}

/* From now on others may take over what it held. */
static void declare_void(struct fence *fence, struct dead *dead)
{
	char record[KEY_MAX], key[KEY_MAX];
	const struct store_if same = { record, dead->mod };
	const struct store_change forget[] = {
		{ .key = record }, { .key = key },
	};

	/* its lease may go on if the host has returned, or is off */
	if (!dead->look.ended)
		lease_revoke(&fence->store, dead->lease);
	snprintf(record, sizeof(record), PAXOS_KEYS_FENCE "%" PRIu64,
		 dead->lease);
	snprintf(key, sizeof(key), FENCER_KEYS "%" PRIu64, dead->lease);
	if (store_txn(&fence->store, &same, 1, forget, 2) != 1)
		return;
	say_notice("host %u (%s) is fenced: %s", dead->host.id, dead->host.name,
		   dead->look.returned ? "it has started anew" :
		   dead->look.program == PROGRAM_OFF ? "it is off" :
		   dead->look.preempted ? "the disks refuse it" :
		   "its watchdog has reset it");
	fence_tell(fence->news);
}

/* True: there is another step to take at once. */
static bool take_step(struct fence *fence, struct dead *dead)
{
	if (dead->program.pid)
		look_at_program(fence, dead);
	switch (fence_decide(&dead->look)) {
	case FENCE_LIVES:
		break;
	case FENCE_RUN:
		run_program(fence, dead);
		break;
	case FENCE_AWAIT_PROGRAM:
		say_why(fence, dead, "until FenceCommand has confirmed that host %u is off, at most %u s",
			dead->host.id, PROGRAM_SECONDS);
		break;
	case FENCE_PREEMPT:
		return preempt(fence, dead);
	case FENCE_PERSON:
		say_why(fence, dead, "until somebody says that host %u is off (paxosctl fence --off %u): it has no watchdog, and this host no FenceCommand",
			dead->host.id, dead->host.id);
		break;
	case FENCE_VOID:
		declare_void(fence, dead);
		break;
	}
	return false;
}

int dead_look(struct fence *fence)
{
	bool busy = false;
	unsigned int i;

	if (look(fence))
		return SUSPECT_MS;
	for (i = 0; i < FENCE_HOSTS; i++) {
		struct dead *dead = &fence->dead[i];

		if (!dead->lease)
			continue;
		while (take_step(fence, dead))
			;
		busy |= dead->look.ended || fence->settings.command;
	}
	return busy ? SUSPECT_MS : INT_MAX;
}

void dead_end(struct fence *fence)
{
	unsigned int i;

	for (i = 0; i < FENCE_HOSTS; i++)
		program_kill(&fence->dead[i].program);
}
