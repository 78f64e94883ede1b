// SPDX-License-Identifier: GPL-2.0
#include "internal.h"
#include "wire.h"

int paxos_core_init(struct paxos_core *core, const struct paxos_ops *ops,
		    const struct paxos_settings *settings,
		    const struct paxos_config *config, void **chunks)
{
	u32 window = settings->window;
	u32 size = settings->log_size;
	u8 id;

	if (!paxos_config_has(config, settings->self) ||
	    settings->durability > PAXOS_MEMORY ||
	    !paxos_numbers_valid(settings->instance) ||
	    settings->generation > (config->epoch ? 0 : PAXOS_GENERATION_MAX) ||
	    !window || window & (window - 1) || size & (size - 1) ||
	    size < 2ULL * window)
		return -EINVAL;

	memset(core, 0, sizeof(*core));
	core->ops = ops;
	core->settings = *settings;
	if (!core->settings.burst)
		core->settings.burst = PAXOS_BURST;
	core->config = *config;
	core->first = *config;
	core->wake = PAXOS_NEVER;
	core->linger = PAXOS_NEVER;
	core->flush = PAXOS_NEVER;
	core->commit_flush = PAXOS_NEVER;
	core->noop.refs = 1;
	core->noop.kind = PAXOS_NOOP;
	core->oldest_seq = 1;
	core->next_seq = 1;
	core->pump_seq = 1;
	INIT_LIST_HEAD(&core->records);
	paxos_record_init(&core->promise_record);
	paxos_record_init(&core->commit_record);
	paxos_record_init(&core->config_record);
	paxos_record_init(&core->trim_record);
	for (id = 0; id <= PAXOS_MEMBERS_MAX; id++)
		core->peers[id].deadline = PAXOS_NEVER;
	paxos_log_init(&core->log, chunks, core->log_own, size);
	paxos_chunks_init(&core->pending, core->pending_chunks,
			  PAXOS_CHUNKS(PAXOS_PENDING_MAX), core->pending_own,
			  sizeof(struct paxos_pending));
	return 0;
}

void paxos_core_destroy(struct paxos_core *core)
{
	paxos_core_stop(core, core->now);
	while (paxos_core_empty(core))
		;
}

int paxos_core_start(struct paxos_core *core, u64 incarnation, u64 lsn, u64 now)
{
	if (core->state != PAXOS_RESTORING || lsn < core->lsn ||
	    incarnation <= paxos_generation_incarnation(core->settings.generation))
		return -EINVAL;
	if (!paxos_numbers_valid(incarnation | lsn))
		return -EOVERFLOW;
	core->now = max(core->now, now);
	core->state = PAXOS_RUNNING;
	core->incarnation = incarnation;
	core->lsn = lsn;
	core->durable = lsn;
	core->delivered_bytes = 0;
	paxos_witness_start(core);
	return 0;
}

void paxos_core_stop(struct paxos_core *core, u64 now)
{
	core->now = max(core->now, now);
	paxos_step_down(core);
	core->renew = false;
	core->state = PAXOS_STOPPED;
	paxos_forward_end(core);
	paxos_read_end(core);
	if (core->reverted)
		paxos_revert_stop(core);
	core->wake = PAXOS_NEVER;
}

/* End a call that changed nothing. Records may have to be written for room. */
void paxos_call_refused(struct paxos_core *core)
{
	core->burst = 0;
	core->delivered_bytes = 0;
	if (!core->urgent)
		return;
	core->urgent = false;
	core->ops->records(core);
}

/*
 * End any other call. On a leader, proposals that waited for room go on; if it is
 * the only voter, this may choose values, which are then delivered. It sends what it
 * has proposed but not sent yet. A follower hands proposals over by itself, with
 * pauses: see forward.c.
 */
void paxos_call_end(struct paxos_core *core)
{
	if (core->role == PAXOS_LEADER)
		paxos_forward_pump(core);
	if (core->state == PAXOS_RUNNING)
		paxos_learner_advance(core);
	/* After a barrier: run phase 1 in the new configuration. */
	if (core->renew && core->vouched) {
		core->renew = false;
		if (core->role == PAXOS_FOLLOWER)
			paxos_candidate_begin(core);
	}
	paxos_leader_send(core);
	if (core->waiting)
		paxos_tally_send(core);
	paxos_call_refused(core);
}

void paxos_observe(struct paxos_core *core, enum paxos_event event, u64 slot,
		   u64 ballot)
{
	core->ops->event(core, event, slot, ballot);
}

/* Fill in the fields that every message has, and send it. */
void paxos_message_send(struct paxos_core *core, u8 to, u8 type, u64 ballot,
			struct paxos_message *message)
{
	message->type = type;
	message->from = core->settings.self;
	message->to = to;
	message->epoch = core->config.epoch;
	message->ballot = ballot;
	message->commit = core->commit;
	if (paxos_message_asks(type))
		message->stamp = paxos_stamp(core, message->stamp == PAXOS_STAMP_MORE);
	if (!core->superseded && !core->reverted)
		core->ops->send(core, message);
}

/*
 * paxos_page - collect entries into core->items for one message
 *
 * It takes those from *@slot to @last for which @take() returns true, until a
 * datagram to @to is full, and at least one, whatever its size. Afterwards
 * *@slot is the first slot that was not looked at. Returns how many were
 * collected.
 */
u32 paxos_page(struct paxos_core *core, u8 to, u64 *slot, u64 last,
	       bool (*take)(const struct paxos_core *core, u64 slot,
			    const struct paxos_entry *entry))
{
	u32 bytes = sizeof(struct paxos_wire_header) +
		    sizeof(struct paxos_wire_promise);
	u32 payload = paxos_core_payload(core, to);
	u32 count = 0;

	for (; *slot <= last && count < PAXOS_ITEMS_MAX; (*slot)++) {
		struct paxos_entry *entry = paxos_log_entry(&core->log, *slot);

		if (!entry)
			break;
		if (!entry->value || !take(core, *slot, entry))
			continue;
		bytes += paxos_wire_item_size(entry->value->len);
		if (count && bytes > payload)
			break;
		paxos_value_item(entry->value, *slot, entry->ballot,
				 &core->items[count++]);
	}
	return count;
}

static enum paxos_drop message_dispatch(struct paxos_core *core,
					const struct paxos_message *message)
{
	switch (message->type) {
	case PAXOS_PREPARE:
		return paxos_acceptor_prepare(core, message);
	case PAXOS_PROMISE:
		return paxos_candidate_promise(core, message);
	case PAXOS_REJECT:
		return paxos_reject(core, message);
	case PAXOS_ACCEPT:
		return paxos_acceptor_accept(core, message);
	case PAXOS_ACCEPTED:
		return paxos_leader_accepted(core, message);
	case PAXOS_COMMIT:
		return paxos_learner_commit(core, message);
	case PAXOS_FETCH:
		return paxos_learner_fetch(core, message);
	case PAXOS_CHOSEN:
		return paxos_learner_learn(core, message);
	case PAXOS_FORWARD:
		return paxos_forward_receive(core, message);
	case PAXOS_DONE:
		return paxos_forward_done(core, message);
	case PAXOS_READ:
		return paxos_read_receive(core, message);
	case PAXOS_READ_REPLY:
		return paxos_read_reply(core, message);
	case PAXOS_QUERY:
		return paxos_query_receive(core, message);
	case PAXOS_QUERY_REPLY:
		return paxos_query_reply(core, message);
	case PAXOS_VOTE:
		return paxos_tally_vote(core, message);
	case PAXOS_WAIT:
		return paxos_tally_wait(core, message);
	case PAXOS_YIELD:
		return paxos_yield_receive(core, message);
	case PAXOS_WITNESS:
	case PAXOS_WITNESS_REPLY:
		return paxos_witness_receive(core, message);
	default:
		return PAXOS_DROP_TYPE;
	}
}

/*
 * May the sender of @message be heard? In this epoch, if it is a member. In an
 * older one, if it is or was a member. In a newer one, whose members are not
 * known here, always: it has the key.
 */
static bool may_speak(const struct paxos_core *core,
		      const struct paxos_message *message)
{
	const struct paxos_config *config = &core->config;

	if (message->from == core->settings.self)
		return false;
	return paxos_config_has(config, message->from) ||
	       message->epoch > config->epoch ||
	       (message->epoch < config->epoch &&
		config->gone & paxos_member_bit(message->from));
}

/*
 * These are about chosen values, which are the same in every configuration, or
 * about disks.
 */
static bool any_epoch(u8 type)
{
	return type == PAXOS_FETCH || type == PAXOS_CHOSEN ||
	       type == PAXOS_DONE || type == PAXOS_WITNESS ||
	       type == PAXOS_WITNESS_REPLY;
}

static bool message_continues(const struct paxos_message *message)
{
	return (message->stamp & PAXOS_STAMP_KIND) == PAXOS_STAMP_MORE &&
	       (message->type == PAXOS_ACCEPT || message->type == PAXOS_FORWARD);
}

/* Leave the end of this call to a later one, so that a whole batch takes one disk write. */
static void call_defer(struct paxos_core *core)
{
	core->burst = 0;
	core->delivered_bytes = 0;
	core->linger = min(core->linger, core->now + PAXOS_LINGER_US);
}

/* A copy shares the sender's address, and only a Witness says which host sent it. */
static enum paxos_drop receive_barred(struct paxos_core *core,
				      const struct paxos_message *message)
{
	enum paxos_drop drop = PAXOS_DROP_SENDER;

	if (message->type == PAXOS_WITNESS || message->type == PAXOS_WITNESS_REPLY)
		drop = paxos_witness_receive(core, message);
	paxos_call_end(core);
	return drop;
}

enum paxos_drop paxos_core_receive(struct paxos_core *core,
				   const struct paxos_message *message,
				   u64 now)
{
	struct paxos_peer *peer;
	enum paxos_drop drop;
	bool suspected;

	if (message->to != core->settings.self)
		return PAXOS_DROP_ADDRESSEE;
	if (!may_speak(core, message))
		return PAXOS_DROP_SENDER;
	if (core->state != PAXOS_RUNNING)
		return PAXOS_DROP_MUTE;

	core->now = max(core->now, now);
	if (paxos_config_has(&core->config, message->from)) {
		peer = &core->peers[message->from];
		if (core->barred & paxos_member_bit(message->from))
			return receive_barred(core, message);
		suspected = core->vouched && core->settings.durability == PAXOS_SYNC &&
			    core->settings.instance && paxos_revert_suspected(core, message);
		peer->heard = core->now;
		if (suspected && (message->epoch == core->config.epoch || any_epoch(message->type)))
			return PAXOS_DROP_UNVOUCHED;
		peer->commit = max(peer->commit, message->commit);
	}
	/* A removed member that does not know it must not drive ballots up. */
	if (message->epoch >= core->config.epoch)
		core->seen = max(core->seen, message->ballot);

	if (message->epoch == core->config.epoch || any_epoch(message->type))
		drop = message_dispatch(core, message);
	else
		drop = paxos_epoch_differs(core, message);
	if (drop)
		paxos_call_refused(core);
	else if (message_continues(message))
		call_defer(core);
	else
		paxos_call_end(core);
	return drop;
}

void paxos_core_tick(struct paxos_core *core, u64 now)
{
	u64 others = (core->config.voters | core->config.learners) &
		     ~paxos_member_bit(core->settings.self);
	u64 rest;
	u8 id;

	core->now = max(core->now, now);
	core->wake = PAXOS_NEVER;
	if ((core->superseded || core->reverted) && core->state == PAXOS_RUNNING)
		paxos_core_stop(core, now);
	if (core->state != PAXOS_RUNNING)
		return;

	paxos_for_each_member(id, rest, others) {
		struct paxos_peer *peer = &core->peers[id];

		if (peer->deadline <= core->now) {
			peer->deadline = PAXOS_NEVER;
			if (core->role == PAXOS_CANDIDATE)
				paxos_candidate_resend(core, id);
			else if (core->role == PAXOS_LEADER)
				paxos_leader_resend(core, id);
		}
		paxos_wake(core, peer->deadline);
	}
	if (core->role == PAXOS_LEADER)
		paxos_leader_tick(core);
	paxos_witness_tick(core);
	paxos_learner_tick(core);
	paxos_forward_tick(core);
	paxos_read_tick(core);
	paxos_queries_tick(core);
	paxos_call_end(core);
}

u64 paxos_core_up(const struct paxos_core *core, u64 now)
{
	u64 up = paxos_member_bit(core->settings.self);
	u64 rest;
	u8 id;

	paxos_for_each_member(id, rest, core->config.voters) {
		const struct paxos_peer *peer = &core->peers[id];

		if (peer->heard && peer->heard + PAXOS_SILENCE_US > now)
			up |= paxos_member_bit(id);
	}
	return up & core->config.voters;
}
