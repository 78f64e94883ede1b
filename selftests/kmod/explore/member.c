// SPDX-License-Identifier: GPL-2.0
#include "explore.h"

/*
 * One member: what an input makes of its core and its disk, and what it says
 * then. There are few different steps, so each is taken once and remembered.
 */

struct step *steps;
u32 n_steps;

static struct map known;	/* the numbers of these steps */
static struct pool states;	/* struct member, and the bytes of state.c */
static struct pool lists;
static struct cell mine;	/* the member's core */
static struct cell disk;	/* what a restart would find */
static struct member me;
static u32 said[SAID];
static u32 n_said;

/* Good until the next step. */
const struct member *member_at(u32 state)
{
	u32 len;

	return pool_at(&states, state, &len);
}

u32 member_count(void)
{
	return states.count;
}

/* Copy what is in @list, and return how much it is. */
u32 member_said(u32 list, u32 *notes)
{
	const u32 *from;
	u32 len = 0;

	if (list) {
		from = pool_at(&lists, list, &len);
		memcpy(notes, from, len);
	}
	return len / sizeof(*notes);
}

void member_say(u32 note)
{
	u32 i;

	for (i = 0; i < n_said; i++)
		if (said[i] == note)
			return;
	if (n_said == SAID)
		errx(3, "SAID is too small");
	said[n_said++] = note;
}

static struct paxos_value *ops_alloc(struct paxos_core *core, u32 len)
{
	struct cell *at = list_entry(core, struct cell, core);

	if (at->used == ARRAY_SIZE(at->values))
		errx(3, "a member holds too many values");
	return (struct paxos_value *)at->values[at->used++];
}

static void ops_free(struct paxos_core *core, struct paxos_value *value)
{
}

/*
 * Put a message into the air, as simple as it can be. Several values or votes
 * are as good as one after the other. Stamps and lsns are for statistics. Only
 * a Commit needs to say what is chosen: a leader repeats it all the time. A
 * Reject tells of a ballot that its owner tells of, too. Fetch and Chosen are
 * left to the search.
 */
static void ops_send(struct paxos_core *core,
		     const struct paxos_message *message)
{
	struct paxos_message one = *message;
	struct paxos_range range = { .count = 1 };
	u32 i, k;

	law_send(core, &me, message);
	one.stamp = 0;
	if (message->type != PAXOS_COMMIT)
		one.commit = 0;
	switch (message->type) {
	case PAXOS_REJECT:
	case PAXOS_FETCH:
	case PAXOS_CHOSEN:
		return;
	case PAXOS_FORWARD:
	case PAXOS_DONE:
		if (!bounds.forward)
			return;
		one.ballot = 0;
		break;
	case PAXOS_VOTE:
		if (!one.vote.last)
			return;
		one.vote.durable = 0;
		break;
	case PAXOS_ACCEPT:
		one.count = 1;
		for (i = 0; i < message->count; i++, one.items++)
			member_say(note_message(&one));
		return;
	case PAXOS_ACCEPTED:
		one.accepted.durable = 0;
		one.count = 1;
		one.ranges = &range;
		for (i = 0; i < message->count; i++) {
			range.first = message->ranges[i].first;
			for (k = message->ranges[i].count; k--; range.first++)
				member_say(note_message(&one));
		}
		return;
	}
	member_say(note_message(&one));
}

static u64 ops_carries(struct paxos_core *core, u8 to, bool forward, u64 from)
{
	return PAXOS_NEVER;
}

static void ops_records(struct paxos_core *core)
{
}

/* The cookie of a proposal is the number of its value. */
static void ops_proposed(struct paxos_core *core, void *cookie,
			 enum paxos_outcome outcome, u64 slot)
{
	struct note note = {
		.kind = NOTE_OUTCOME,
		.from = core->settings.self,
		.slot = slot,
		.value = (uintptr_t)cookie,
	};

	if (outcome != PAXOS_OUTCOME_UNKNOWN)
		member_say(note_id(&note, NULL, 0));
}

static void ops_event(struct paxos_core *core, enum paxos_event event, u64 slot,
		      u64 ballot)
{
	struct note reign = {
		.kind = NOTE_REIGN,
		.from = core->config.voters,
		.slot = core->config.q2,
		.ballot = ballot,
	};

	if (core->state != PAXOS_RUNNING)
		return;
	if ((event == PAXOS_EVENT_PROMISED || event == PAXOS_EVENT_ACCEPTED) &&
	    ballot < me.vow)
		law_broken(core, "law 3: it forgets what it has promised");
	if (event == PAXOS_EVENT_ACCEPTED && core->role != PAXOS_LEADER &&
	    paxos_core_chosen(core, slot))
		law_broken(core, "what is known to be chosen is accepted anew");
	/* In the first epoch, everybody knows who votes. */
	if (event == PAXOS_EVENT_LEADER && core->role == PAXOS_LEADER &&
	    core->ballot == ballot && core->config.epoch > 1)
		member_say(note_id(&reign, NULL, 0));
}

/* Without memory for a backlog, a Forward is dropped. It can arrive again, to the same effect. */
static void *ops_chunk(struct paxos_core *core)
{
	return NULL;
}

const struct paxos_ops ops = {
	.chunk_alloc = ops_chunk,
	.value_alloc = ops_alloc,
	.value_free = ops_free,
	.send = ops_send,
	.carries = ops_carries,
	.records = ops_records,
	.deliver = law_deliver,
	.proposed = ops_proposed,
	.event = ops_event,
};

static u32 save(struct cell *of, struct member member)
{
	struct paxos_core *core = &of->core;
	struct paxos_record *record;
	u64 bytes[512] = { 0 };
	u32 len = sizeof(member);
	u32 i;

	member.promised = core->promised;
	member.config = core->config_slot;
	member.epoch = core->config.epoch;
	member.commit = core->commit;
	member.renewed = paxos_core_generation(core, bounds.renew);
	member.records = 0;
	list_for_each_entry(record, &core->records, node)
		member.records++;
	for (i = 0; i < SLOTS; i++) {
		struct paxos_entry *entry = paxos_log_entry(&core->log, i + 1);

		member.ballots[i] = entry->ballot;
		member.values[i] = value_of(entry->value);
	}
	memcpy(bytes, &member, len);
	len += state_save(of, (u8 *)bytes + len);
	return pool_id(&states, bytes, (len + 7) & ~7U);
}

static struct member load(struct cell *to, u32 state)
{
	struct member member = *member_at(state);

	state_load(to, member.self, member.generation, (u8 *)(member_at(state) + 1));
	return member;
}

struct writing {
	u32 left;
	u64 lsn;
};

static bool disk_record(void *context, const struct paxos_record_view *view)
{
	struct writing *writing = context;
	struct paxos_entry *entry = paxos_log_entry(&mine.core.log, view->slot);
	bool vote = view->type == PAXOS_RECORD_ACCEPT &&
		    entry->flags & PAXOS_ENTRY_VOTED;
	struct note note = {
		.kind = NOTE_VOTE,
		.from = me.self,
		.slot = view->slot,
		.ballot = view->ballot,
	};

	if (paxos_core_restore(&disk.core, view))
		law_broken(&mine.core, "law 3: its disk cannot be restored");
	if (vote) {
		note.value = value_id(&view->item);
		member_say(note_id(&note, NULL, 0));
	}
	if (vote || view->type == PAXOS_RECORD_PROMISE)
		me.vow = max(me.vow, view->ballot);
	writing->lsn = view->lsn;
	return --writing->left;
}

/* The first @count records reach the disk. Returns the lsn of the last one. */
static u64 member_write(u32 count)
{
	struct writing writing = { .left = count };
	struct member of;

	if (!count)
		return 0;
	of = load(&disk, me.disk);
	paxos_core_records(&mine.core, 0, disk_record, &writing);
	me.disk = save(&disk, of);
	return writing.lsn;
}

static u64 incarnation(void)
{
	return paxos_generation_incarnation(me.generation) + me.incarnation;
}

/* Another host takes over the id. What the earlier one has said stays in the air. */
static void reinstall(u8 generation, bool copy)
{
	struct member of = copy ? *member_at(me.disk) : (struct member){ .self = me.self };

	state_load(&mine, me.self, generation, copy ? (u8 *)(member_at(me.disk) + 1) : NULL);
	of.generation = generation;
	me.disk = save(&mine, of);
	me.generation = generation;
	me.incarnation = 1;
	if (!copy)
		me.vow = 0;
	if (paxos_core_start(&mine.core, incarnation(), 0, NOW))
		law_broken(&mine.core, "a new generation cannot start");
}

static void restart(void)
{
	const bool proposed = mine.core.next_seq > 1;

	load(&mine, me.disk);
	me.crashes--;
	/* Lives that propose nothing share an incarnation, which saves states. */
	if (proposed || me.values_left || me.changes)
		me.incarnation++;
	if (paxos_core_start(&mine.core, incarnation(), 0, NOW))
		law_broken(&mine.core, "law 3: it cannot start again");
}

/* The record of a slot is lost, and another member has sent its chosen value. */
static void member_repair(u32 chosen)
{
	const struct member of = load(&disk, me.disk);
	struct paxos_core *core = &disk.core;
	struct paxos_message message;
	struct paxos_item item;
	u64 ballot;
	u32 i;

	note_decode(chosen, &message);
	paxos_wire_item(message.body, &item);
	ballot = bounds.damage == DAMAGE_PROMISED ? of.promised : 0;
	for (i = 0; i < SLOTS; i++)
		ballot = max(ballot, of.ballots[i]);
	ballot = max(ballot, item.ballot);
	if (bounds.damage == DAMAGE_IGNORED)
		paxos_entry_set(core, item.slot, NULL, 0);
	else
		paxos_entry_set(core, item.slot, paxos_value_new(core, &item, 0), ballot);
	core->promised = max(core->promised, ballot);
	me.disk = save(&disk, of);
	restart();
}

/* The number of the value that is proposed next. */
static void *cookie(u8 kind, const u8 *bytes, u32 len)
{
	struct paxos_item item = {
		.origin.member = me.self,
		.origin.incarnation = incarnation(),
		.origin.seq = mine.core.next_seq,
		.kind = kind,
		.len = len,
		.bytes = bytes,
	};

	return (void *)(uintptr_t)value_id(&item);
}

static void member_propose(void)
{
	u8 text[2] = { 'a' + me.self - 1, '0' + me.values_left };

	if (me.values_left &&
	    (bounds.forward || mine.core.role == PAXOS_LEADER) &&
	    !paxos_core_propose(&mine.core, text, 2, NULL, DEADLINE,
				cookie(PAXOS_DATA, text, 2), NOW))
		me.values_left--;
}

/* Encode @next with the generation that bounds.renew has there. */
static u32 change_bytes(struct paxos_config *now, struct paxos_config *next, u8 *bytes)
{
	const u64 bit = bounds.renew ? paxos_member_bit(bounds.renew) : 0;
	struct paxos_member members[MEMBERS];
	int i;

	next->level = now->level;
	config_bytes(next, bytes);
	for (i = 0; i < hweight64(paxos_config_members(next)); i++) {
		paxos_wire_config_member(bytes, i, &members[i]);
		members[i].generation = paxos_core_generation(&mine.core, members[i].id);
		if (members[i].id != bounds.renew || !(next->learners & bit))
			continue;
		members[i].generation = next->epoch;
		now->gone &= ~bit;
	}
	return paxos_wire_config_encode(next, members, bytes);
}

static void member_change(u32 to)
{
	struct paxos_config now = mine.core.config;
	struct paxos_config next = config_after(&now, to & 0xff, to >> 8);
	u8 bytes[PAXOS_CONFIG_MAX];
	u32 len = change_bytes(&now, &next, bytes);

	if (!me.changes ||
	    paxos_core_reconfigure(&mine.core, bytes, len, DEADLINE,
				   cookie(PAXOS_CONFIG, bytes, len), NOW))
		return;
	me.changes--;
	law_change(&mine.core, &now, &next);
}

static void member_campaign(u64 above)
{
	if (!me.campaigns)
		return;
	paxos_core_resign(&mine.core, NOW);
	if (mine.core.role != PAXOS_FOLLOWER)
		law_broken(&mine.core, "who resigns leads no more");
	mine.core.seen = max(mine.core.promised, above);
	if (!paxos_core_campaign(&mine.core, NOW))
		me.campaigns--;
}

static void put_in(u32 input)
{
	struct paxos_core *core = &mine.core;
	u32 arg = input & 0xffffff;
	struct paxos_message message;

	switch (input >> 24) {
	case DO_SYNC:
		paxos_core_durable(core, member_write(arg), NOW);
		break;
	case DO_CRASH:
		member_write(arg);
		restart();
		break;
	case DO_REPAIR:
		member_repair(arg);
		break;
	case DO_CAMPAIGN:
		member_campaign(arg);
		break;
	case DO_RESIGN:
		paxos_core_resign(core, NOW);
		break;
	case DO_PROPOSE:
		member_propose();
		break;
	case DO_CHANGE:
		member_change(arg);
		break;
	case DO_REINSTALL:
	case DO_COPY:
		reinstall(arg, input >> 24 == DO_COPY);
		break;
	case DO_EXPIRE:
		paxos_core_tick(core, DEADLINE);
		break;
	default:
		note_decode(input, &message);
		paxos_core_receive(core, &message, NOW);
	}
	paxos_core_tick(core, NOW + PAXOS_HEARTBEAT_US);
}

void member_load(u32 state)
{
	me = load(&mine, state);
}

/*
 * The next step of the member that is loaded. If it cannot crash any more, its
 * disk is quick: a reply that waits there is as good as one in the air.
 */
struct step member_go_on(u32 state, u32 input)
{
	u8 type = input < INPUT(DO_SYNC, 0) ? note_at(input)->kind : 0;
	struct paxos_core *core = &mine.core;
	u32 epoch = core->config.epoch;
	u64 led = core->role == PAXOS_LEADER ? core->ballot : 0;
	struct step step = { .from = state, .input = input };

	n_said = 0;
	put_in(input);
	while (!me.crashes && !list_empty(&core->records))
		put_in(INPUT(DO_SYNC, 0xff));
	if (core->reverted)
		law_broken(core, "it reports a revert of its memory, which never happens here");
	step.to = save(&mine, me);
	law_config(core, member_at(step.to));
	if (led && core->role == PAXOS_LEADER && core->ballot == led &&
	    core->config.epoch != epoch)
		law_broken(core, "a ballot outlives its epoch");
	if (type && type != PAXOS_CHOSEN && type != PAXOS_DONE &&
	    note_at(input)->epoch != epoch && step.to != state)
		law_broken(core, "a message of another epoch changes something");
	if (n_said)
		step.said = pool_id(&lists, said, n_said * sizeof(*said));
	return step;
}

struct step member_step(u32 state, u32 input)
{
	u64 key = (u64)state << 32 | input;
	u64 number = *map_at(&known, key);

	if (number)
		return steps[number];
	if (!(n_steps & (n_steps + 1)))
		steps = grow(steps, 2 * (n_steps + 1) * sizeof(*steps));
	member_load(state);
	steps[++n_steps] = member_go_on(state, input);
	*map_at(&known, key) = n_steps;
	return steps[n_steps];
}

/* Begin member @self with an empty disk, as if member_load() had loaded it. */
u32 member_first(u8 self)
{
	state_load(&mine, self, 0, NULL);
	me = (struct member){ .self = self };
	me.disk = save(&mine, me);
	me.incarnation = 1;
	me.campaigns = bounds.campaigns[self - 1] + (self == bounds.leader);
	me.values_left = bounds.values[self - 1];
	me.changes = bounds.changes[self - 1];
	me.crashes = bounds.crashes[self - 1];
	paxos_core_start(&mine.core, 1, 0, NOW);
	return save(&mine, me);
}
