// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include "cluster/linearizability/search.h"
#include "history.h"
#include "life.h"
#include "machine/process.h"

#define CONFIGURATIONS_MAX	20000000
#define NO_EFFECT		0xff

unsigned int history_era;

static struct track registers[REGISTERS];

/*
 * @since: when it was acknowledged, or first seen. Until then, @revision is the one to exceed.
 * @slot: 0, or one that is later than its own
 */
static struct ledger_key {
	enum { POSSIBLE, REQUIRED, FORBIDDEN } state;
	unsigned int era, host;
	uint64_t since, revision, begun, slot;
	unsigned int boot;
} *ledger;
static uint64_t ledger_size, highest_revision;
uint64_t history_served[HOSTS_MAX + 1], history_locked;

static struct {
	const struct process *process;
	uint64_t token, until;
} holder;

uint64_t history_new_value(void)
{
	static uint64_t last;

	return ++last;
}

static unsigned int track_add(struct track *track, struct operation operation)
{
	if (track->n == track->room) {
		track->room = 2 * track->n + 64;
		track->operations = ON_HOST(NULL, reallocarray(track->operations, track->room,
							       sizeof(operation)));
	}
	operation.line = track->n + 1;
	track->operations[track->n] = operation;
	return track->n++;
}

struct call history_call(unsigned int key, enum kind kind, uint64_t value, uint64_t expected)
{
	const struct operation operation = {
		.process = this_host->number,
		.kind = kind,
		.result = kind == GET ? NO_EFFECT : UNKNOWN,
		.value = value,
		.expected = expected,
		.call = world_now,
		.end = NEVER,
	};

	return (struct call){ key, track_add(&registers[key], operation), history_era, this_host->boots };
}

void history_return(struct call call, int error, bool succeeded, uint64_t found)
{
	struct operation *operation = &registers[call.key].operations[call.index];

	if (call.era != history_era || call.boot != this_host->boots || error == -ETIME)
		return;
	report->calls += !error;
	if (!error && !strcmp(this_process->argv[1], "keys"))
		history_served[this_host->number] = world_now;
	operation->end = world_now;
	operation->result = error ? NO_EFFECT : succeeded ? OK : FAILED;
	if (operation->kind == GET)
		operation->value = found;
}

static void register_check(struct track *track)
{
	const struct operation *stuck;
	struct found found;
	uint32_t i, n = 0;

	for (i = 0; i < track->n; i++)
		if (track->operations[i].result != NO_EFFECT)
			track->operations[n++] = track->operations[i];
	track->n = n;
	if (!n)
		return;
	found = search(track, CONFIGURATIONS_MAX);
	stuck = &track->operations[found.stuck];
	if (found.verdict == UNDECIDED)
		fail("the history of a register is too hard to check");
	if (found.verdict == NOT_LINEARIZABLE)
		fail("the history is not linearizable: the %s on host%" PRId64 " at %.3f fits nowhere",
		     kind_name(stuck->kind), stuck->process, (double)stuck->call / SECOND);
	track->n = 0;
}

void history_check(void)
{
	unsigned int i;

	for (i = 0; i < REGISTERS; i++)
		register_check(&registers[i]);
	history_era++;
}

uint64_t ledger_write(void)
{
	if (!(ledger_size & (ledger_size - 1)))
		ledger = ON_HOST(NULL, reallocarray(ledger, 2 * ledger_size + 1, sizeof(*ledger)));
	ledger[ledger_size] = (struct ledger_key){
		POSSIBLE, history_era, this_host->number, .revision = highest_revision,
		.begun = world_now, .boot = this_host->boots,
	};
	return ledger_size++;
}

void ledger_written(uint64_t number, int error, uint64_t revision)
{
	struct ledger_key *key = &ledger[number];

	if (error == -ETIME)
		reached("a write has an unknown outcome");
	/* A refusal after a revert says nothing about the same call before it. */
	if (error == -ETIME || key->era != history_era || (error && key->boot != this_host->boots))
		return;
	if (error && key->state == REQUIRED)
		fail("a write on host%u has failed with %s, but has taken effect", key->host,
		     strerror(-error));
	if (!error && key->state == POSSIBLE && revision <= key->revision)
		fail("revision %" PRIu64 " follows %" PRIu64, revision, key->revision);
	report->calls += !error;
	key->state = error ? FORBIDDEN : REQUIRED;
	key->since = world_now;
	key->revision = revision;
	highest_revision = !error && revision > highest_revision ? revision : highest_revision;
}

void ledger_precedes(uint64_t time, uint64_t slot)
{
	struct ledger_key *key;

	for (key = ledger + ledger_size; key > ledger && !key[-1].slot; key--)
		if (key[-1].state == REQUIRED && key[-1].since < time && key[-1].era == history_era)
			key[-1].slot = slot;
}

void ledger_compare(uint64_t since, const uint64_t *keys, size_t n)
{
	bool *present = calloc(ledger_size + 1, sizeof(*present));
	struct ledger_key *key;

	while (n--)
		present[keys[n] < ledger_size ? keys[n] : ledger_size] = true;
	if (present[ledger_size])
		fail("host%u has a key that nobody wrote", this_host->number);
	for (key = ledger; key < ledger + ledger_size; key++) {
		if (!present[key - ledger] && key->state == REQUIRED && key->since < since)
			fail("host%u lacks the write that host%u acknowledged at %.3f, as revision %" PRIu64,
			     this_host->number, key->host, (double)key->since / SECOND, key->revision);
		if (present[key - ledger] && key->state == FORBIDDEN)
			fail("host%u has a write that host%u refused at %.3f", this_host->number,
			     key->host, (double)key->since / SECOND);
		if (present[key - ledger] && key->state == POSSIBLE)
			*key = (struct ledger_key){ REQUIRED, key->era, key->host, world_now, UINT64_MAX };
	}
	free(present);
}

/*
 * A promise lasts four fifths of the TTL from the renewal, by the holder's clock. It is void only
 * for the time that this clock has stood still since then: see "lock" in paxosctl(8).
 */
void lock_held(uint64_t token, uint64_t when, uint64_t remaining)
{
	const uint64_t lost = clock_lost(this_host, (LOCK_TTL * 4 / 5 + 1) * MILLISECOND - remaining);
	uint64_t until = when + clock_when(this_host, host_timeout(remaining)) - world_now;

	if (until <= world_now + lost) {
		if (lost && token < holder.token)
			reached("a paused host believes in a lock that has passed on");
		return;
	}
	until -= lost;
	if (holder.process != this_process || holder.token != token) {
		if (holder.until > world_now)
			fail("the lock has two holders: host%u, and host%u for %.3f s more",
			     this_host->number, holder.process->host->number,
			     (double)(holder.until - world_now) / SECOND);
		if (token <= holder.token)
			fail("the lock's token falls from %" PRIu64 " to %" PRIu64, holder.token, token);
		if (holder.process && holder.process->host != this_host)
			reached("a lock passes to another host");
	}
	history_locked = world_now;
	holder.process = this_process;
	holder.token = token;
	holder.until = until;
}

void lock_releasing(void)
{
	if (holder.process == this_process)
		holder.until = 0;
}

void history_revert(const struct host *host, uint64_t time)
{
	const struct operation *operation, *last = NULL;
	struct track *track, *last_track = NULL;
	struct ledger_key *key;
	struct operation again;

	for (key = ledger; key < ledger + ledger_size; key++)
		if (key->host == host->number && key->state == FORBIDDEN && key->begun <= time &&
		    key->since >= time)
			key->state = POSSIBLE;
	/* One client writes to the registers, one call at a time. */
	for (track = registers; track < registers + REGISTERS; track++)
		for (operation = track->operations; operation < track->operations + track->n; operation++)
			if (operation->process == host->number && operation->kind != GET &&
			    operation->call <= (int64_t)time && (!last || operation->call > last->call)) {
				last = operation;
				last_track = track;
			}
	if (!last || last->end < (int64_t)time)
		return;
	again = *last;
	again.result = UNKNOWN;
	again.end = NEVER;
	track_add(last_track, again);
}

void history_cut(uint64_t time, uint64_t slot)
{
	struct ledger_key *key;

	history_check();
	for (key = ledger; key < ledger + ledger_size; key++)
		if (key->state == REQUIRED && key->since >= time && key->revision > slot &&
		    (!key->slot || key->slot > slot))
			key->state = POSSIBLE;
	holder.until = 0;
}
