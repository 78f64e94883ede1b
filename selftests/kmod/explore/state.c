// SPDX-License-Identifier: GPL-2.0
#include "explore.h"

/*
 * A core as bytes, and back. state_fields() lists what a core must remember.
 * Everything else is as paxos_core_init() leaves it when the core is loaded:
 * timers, statistics, hints, and what only another role uses.
 */

struct codec {
	struct cell *cell;
	u8 *at;
	bool load;
};

static void keep(struct codec *codec, void *what, u32 len)
{
	if (codec->load)
		memcpy(what, codec->at, len);
	else
		memcpy(codec->at, what, len);
	codec->at += len;
}

#define KEEP(what) keep(codec, &(what), sizeof(what))

static void keep_value(struct codec *codec, struct paxos_value **value)
{
	struct paxos_item item;
	u32 id = codec->load ? 0 : value_of(*value);

	KEEP(id);
	if (!codec->load || !id)
		return;
	value_item(id, &item);
	*value = paxos_value_new(&codec->cell->core, &item, 0);
}

/* Its value is in the log, which is never trimmed here. */
static void keep_config(struct codec *codec, struct paxos_core *core)
{
	u64 slot = core->config_slot;
	struct paxos_item item;

	KEEP(slot);
	if (!codec->load || !slot)
		return;
	paxos_value_item(paxos_log_entry(&core->log, slot)->value, slot, 0,
			 &item);
	paxos_config_take(core, &item);
}

static void keep_seen(struct codec *codec, struct paxos_seen *seen)
{
	KEEP(seen->incarnation);
	KEEP(seen->highest);
	KEEP(seen->bits[0]);
}

static struct paxos_record *record_at(struct paxos_core *core, u32 i)
{
	struct paxos_record *records[] = {
		&core->promise_record, &core->commit_record,
		&core->config_record, &core->trim_record,
	};

	if (i >= ARRAY_SIZE(records) + SLOTS)
		errx(3, "state.c does not know all records of the core");
	return i < ARRAY_SIZE(records) ? records[i] :
	       &paxos_log_entry(&core->log,
				i - ARRAY_SIZE(records) + 1)->record;
}

/* What is not durable yet, in its order. */
static void keep_records(struct codec *codec, struct paxos_core *core)
{
	struct paxos_record *record;
	u8 end = ~0;
	u8 i;

	if (codec->load) {
		for (KEEP(i); i != end; KEEP(i))
			paxos_record_add(core, record_at(core, i), false);
		return;
	}
	list_for_each_entry(record, &core->records, node) {
		for (i = 0; record_at(core, i) != record;)
			i++;
		KEEP(i);
	}
	KEEP(end);
}

static void keep_entry(struct codec *codec, struct paxos_entry *entry)
{
	u8 role = codec->cell->core.role;

	keep_value(codec, &entry->value);
	KEEP(entry->ballot);
	KEEP(entry->flags);
	if (entry->flags & PAXOS_ENTRY_CHOSEN)
		return;
	if (role == PAXOS_LEADER)
		KEEP(entry->votes);
	if (role != PAXOS_CANDIDATE)
		return;
	keep_value(codec, &entry->found);
	if (entry->found)
		KEEP(entry->found_ballot);
}

static struct paxos_pending *pending_at(struct paxos_core *core, u64 seq)
{
	return paxos_chunks_at(&core->pending, seq,
			       sizeof(struct paxos_pending));
}

static void keep_pending(struct codec *codec, struct paxos_pending *pending)
{
	keep_value(codec, &pending->value);
	KEEP(pending->cookie);
	KEEP(pending->ballot);
	KEEP(pending->slot);
	KEEP(pending->sent);
}

static void keep_tally(struct codec *codec, struct paxos_core *core)
{
	u32 i;

	if (core->settings.self != bounds.tally) {
		if (bounds.tally)
			KEEP(core->voted);
		return;
	}
	KEEP(core->tally_ballot);
	KEEP(core->tally_last);
	for (i = 1; i <= bounds.members; i++)
		KEEP(core->peers[i].voted);
}

static void state_fields(struct codec *codec, struct paxos_core *core)
{
	u64 seq;
	u32 i;

	KEEP(core->role);
	KEEP(core->promised);
	KEEP(core->commit);
	KEEP(core->ballot);
	KEEP(core->leader);
	if (core->role == PAXOS_CANDIDATE) {
		KEEP(core->campaign_first);
		KEEP(core->promises);
		KEEP(core->prepared);
	} else if (core->role == PAXOS_LEADER) {
		KEEP(core->next_slot);
		KEEP(core->barrier);
		KEEP(core->quorum);
	}
	KEEP(core->log.last);
	for (i = 1; i <= SLOTS; i++)
		keep_entry(codec, paxos_log_entry(&core->log, i));
	keep_config(codec, core);
	KEEP(core->state);
	KEEP(core->vouched);
	KEEP(core->prepare_ballot);
	KEEP(core->prepare_first);
	KEEP(core->prepare_from);
	for (i = 1; i <= bounds.members; i++) {
		keep_seen(codec, &core->delivered[i]);
		if (core->role == PAXOS_LEADER)
			keep_seen(codec, &core->proposed[i]);
		if (core->role != PAXOS_FOLLOWER)
			KEEP(core->peers[i].next);
	}
	keep_tally(codec, core);
	KEEP(core->incarnation);
	KEEP(core->next_seq);
	KEEP(core->oldest_seq);
	KEEP(core->pump_seq);
	KEEP(core->pump_ballot);
	for (seq = core->oldest_seq; seq < core->next_seq; seq++)
		keep_pending(codec, pending_at(core, seq));
	keep_records(codec, core);
}

/* Set the clock back, and drop what would only tell equal states apart. */
static void state_rest(struct paxos_core *core)
{
	u64 seq;
	u32 i;

	core->now = NOW;
	core->seen = core->promised;
	core->beat = NOW;
	core->leader_heard = NOW;
	if (bounds.tally && bounds.tally != core->settings.self)
		core->reliable = paxos_member_bit(bounds.tally);
	core->waiting = core->reliable;
	core->voted_told = 0;
	if (core->voted.ballot != core->promised)
		memset(&core->voted, 0, sizeof(core->voted));
	for (i = 1; i <= bounds.members; i++) {
		core->peers[i].heard = NOW;
		core->peers[i].awaits = i == bounds.tally ? SLOTS : 0;
		core->peers[i].told = 0;
		core->peers[i].hurried = 0;
		if (core->role == PAXOS_FOLLOWER)
			core->peers[i].next = 0;
	}
	for (seq = core->oldest_seq; seq < core->next_seq; seq++) {
		pending_at(core, seq)->deadline = DEADLINE;
		pending_at(core, seq)->retry = PAXOS_NEVER;
		pending_at(core, seq)->sent |= !bounds.forward;
	}
	if (!core->prepare_ballot) {
		core->prepare_first = 0;
		core->prepare_from = 0;
	}
	/* Whom a member follows matters only to its own proposals. */
	if (core->role == PAXOS_FOLLOWER && !bounds.forward) {
		core->ballot = 0;
		core->leader = 0;
	}
	if (core->oldest_seq == core->next_seq || !bounds.forward) {
		core->pump_seq = core->oldest_seq;
		core->pump_ballot = 0;
	}
}

/* Let the core of @cell rest, and write it to @bytes. Returns the length. */
u32 state_save(struct cell *cell, u8 *bytes)
{
	struct codec codec = { .cell = cell, .at = bytes };

	state_rest(&cell->core);
	state_fields(&codec, &cell->core);
	return codec.at - bytes;
}

/* Load member @self; @bytes are NULL if its disk is empty. */
void state_load(struct cell *cell, u8 self, u8 generation, u8 *bytes)
{
	struct codec codec = { .cell = cell, .at = bytes, .load = true };
	struct paxos_settings settings = {
		.self = self,
		.generation = generation,
		.window = SLOTS / 2,
		.log_size = SLOTS,
		.payload = 1,	/* a value in each page of a Promise */
		.bytes = PAXOS_BYTES_DEFAULT,
	};
	u64 voters = (1 << bounds.voters) - 1;
	struct paxos_config config;

	cell->used = 0;
	if (paxos_config_init(&config, 1, voters, 0, bounds.q1, bounds.q2))
		errx(0, "the core refuses these quorums");
	if (bounds.renew)
		config.level = PAXOS_LEVEL_GENERATIONS;
	if (self > bounds.voters || generation)
		paxos_config_none(&config, voters | paxos_member_bit(self));
	if (paxos_core_init(&cell->core, &ops, &settings, &config,
			    cell->chunks))
		errx(3, "the core refuses its settings");
	if (paxos_log_room(&cell->core, SLOTS) ||
	    !paxos_chunks_grow(&cell->core, &cell->core.pending))
		errx(3, "the core has no room");
	if (bytes)
		state_fields(&codec, &cell->core);
	state_rest(&cell->core);
}
