// SPDX-License-Identifier: GPL-2.0
#include <linux/build_bug.h>
#include "internal.h"
#include "wire.h"

/*
 * Proposals of this member, from the call to their end, whoever leads.
 * Because of their origins it is safe to hand a proposal over twice.
 */

static_assert(PAXOS_CHUNK * sizeof(struct paxos_pending) <= PAXOS_CHUNK_BYTES,
	      "a chunk of proposals");

/* The proposal @seq of this life, or NULL if it has ended. */
struct paxos_pending *paxos_pending_at(const struct paxos_core *core, u64 seq)
{
	struct paxos_pending *pending;

	if (seq < core->oldest_seq || seq >= core->next_seq)
		return NULL;
	pending = paxos_chunks_at(&core->pending, seq, sizeof(*pending));
	return pending->value ? pending : NULL;
}

/* The same for one that may be of a former life. */
static struct paxos_pending *pending_find(struct paxos_core *core,
					  u64 incarnation, u64 seq)
{
	return incarnation == core->incarnation ?
	       paxos_pending_at(core, seq) : NULL;
}

u32 paxos_core_pending(const struct paxos_core *core)
{
	u32 count = 0;
	u64 seq;

	for (seq = core->oldest_seq; seq < core->next_seq; seq++)
		count += !!paxos_pending_at(core, seq);
	return count;
}

/* Forget a proposal that has ended. */
static void pending_free(struct paxos_core *core, struct paxos_pending *pending)
{
	paxos_value_put(core, pending->value);
	memset(pending, 0, sizeof(*pending));
	while (core->oldest_seq < core->next_seq &&
	       !paxos_pending_at(core, core->oldest_seq))
		core->oldest_seq++;
	paxos_chunks_pass(core, &core->pending, core->oldest_seq);
}

static void pending_end(struct paxos_core *core, struct paxos_pending *pending,
			enum paxos_outcome outcome, u64 slot)
{
	void *cookie = pending->cookie;

	if (slot && pending->value->origin.seq == core->pace.timed)
		paxos_pace_chosen(core);
	pending_free(core, pending);
	core->ops->proposed(core, cookie, outcome, slot);
}

/*
 * @item is chosen under the origin of @pending. If this host was reverted to a snapshot of its
 * memory, it has used that origin twice, and only the bytes tell.
 */
static void pending_chosen(struct paxos_core *core, struct paxos_pending *pending,
			   const struct paxos_item *item)
{
	if (!core->reverted &&
	    (!pending->sent || (item->bytes != pending->value->bytes &&
				!paxos_value_is(pending->value, item))))
		paxos_reverted(core);
	if (core->reverted)
		pending_end(core, pending, PAXOS_OUTCOME_UNKNOWN, 0);
	else
		pending_end(core, pending, PAXOS_OUTCOME_CHOSEN, item->slot);
}

/* End a proposal that got no answer: law 7. */
static void pending_expire(struct paxos_core *core,
			   struct paxos_pending *pending)
{
	pending_end(core, pending, pending->sent ? PAXOS_OUTCOME_UNKNOWN :
						   PAXOS_OUTCOME_NOT_CHOSEN, 0);
}

/*
 * A follower measures no round trips, so its time-out is the initial one, or dates from
 * when it led and may be far too short now. Copies of every proposal at that pace can
 * keep a busy leader from ever catching up. So back off to the initial time-out.
 * With a flow, the time-out is for proposals that the leader had to drop. It also repeats those
 * that wait in the leader's backlog, because a follower cannot tell them apart.
 */
static u64 forward_timeout(struct paxos_core *core, struct paxos_pending *pending)
{
	u64 timeout = paxos_peer_timeout(&core->peers[core->leader]);
	u64 longer = timeout << 2 * pending->copies;

	if (paxos_reliable(core, core->leader))
		return PAXOS_RTO_INITIAL_US + 4ULL * core->peers[core->leader].transit;
	if (longer < PAXOS_RTO_INITIAL_US) {
		pending->copies++;
		return longer;
	}
	return max_t(u64, timeout, PAXOS_RTO_INITIAL_US);
}

/* Make @item of @pending, which is about to be sent. */
static void forward_item(struct paxos_core *core, struct paxos_pending *pending,
			 struct paxos_item *item)
{
	paxos_value_item(pending->value, 0, 0, item);
	core->burst += paxos_wire_item_size(item->len);
	if (pending->retry && !paxos_reliable(core, core->leader))
		core->peers[core->leader].doubt = true;
	pending->sent = true;
	pending->retry = core->now + forward_timeout(core, pending);
	paxos_wake(core, pending->retry);
}

static void forward_send(struct paxos_core *core, struct paxos_pending *pending)
{
	struct paxos_item item;
	struct paxos_message message = {
		.stamp = pending->vital ? PAXOS_STAMP_VITAL : paxos_stamp(core, false),
		.count = 1,
		.items = &item,
	};

	forward_item(core, pending, &item);
	/* See forward_told(). */
	if (pending->slot) {
		const u64 slot = core->commit + (u32)(pending->slot - core->commit);

		message = (struct paxos_message){ .fetch = { slot, slot } };
	}
	paxos_message_send(core, core->leader, pending->slot ? PAXOS_FETCH : PAXOS_FORWARD,
			   core->ballot, &message);
}

/* Is it still to be handed over? A change is only for the leader that has checked it. */
static bool pending_waits(const struct paxos_core *core, const struct paxos_pending *pending)
{
	return pending && pending->ballot != core->ballot && pending->value->kind != PAXOS_CONFIG;
}

static bool pending_batches(const struct paxos_core *core, const struct paxos_pending *pending)
{
	return pending->value->len <= PAXOS_SMALL && !pending->vital &&
	       (core->role == PAXOS_LEADER ? core->batching : paxos_batching(core, core->leader));
}

/* Send one Forward with the proposals from core->pump_seq on. A flow needs consecutive seqs. */
static void forward_batch(struct paxos_core *core)
{
	struct paxos_message message = { .items = core->items };
	u32 bytes = paxos_wire_front(PAXOS_PROMISE);	/* as paxos_page(): it fits one Accept */

	for (; message.count < PAXOS_ITEMS_MAX; core->pump_seq++) {
		struct paxos_pending *pending = paxos_pending_at(core, core->pump_seq);

		if (!pending_waits(core, pending) || !pending_batches(core, pending))
			break;
		bytes += paxos_wire_item_size(pending->value->len);
		if (message.count && bytes > paxos_core_payload(core, core->leader))
			break;
		forward_item(core, pending, &core->items[message.count++]);
	}
	message.stamp = paxos_stamp(core, core->pump_seq < core->pace.released &&
				    bytes > paxos_core_payload(core, core->leader));
	paxos_message_send(core, core->leader, PAXOS_FORWARD, core->ballot, &message);
}

/* Give @pending to the leader, or a slot if this member leads. False: it must wait. */
static bool forward_hand(struct paxos_core *core, struct paxos_pending *pending)
{
	struct paxos_value *value = pending->value;
	const bool large = value->len > PAXOS_SMALL;

	if (large && !paxos_bulk_admits(core))
		return false;
	if (core->role != PAXOS_LEADER) {
		forward_send(core, pending);
	} else if (!paxos_window_admits(core, pending->vital,
					value->origin.seq == core->oldest_seq) ||
		   (large && !paxos_flows_admit(core))) {
		return false;
	} else if (paxos_leader_propose(core, paxos_value_get(value))) {
		paxos_value_put(core, value);
		return false;
	}
	if (!large)
		return true;
	paxos_bulk_add(core, value->len);
	/* The flows must have it before the next one is admitted. */
	if (core->reliable)
		paxos_leader_send(core);
	return true;
}

/* Hand over the next proposal of this member. False: there is none, or it must wait. */
static bool forward_next(struct paxos_core *core)
{
	for (; core->pump_seq < core->next_seq; core->pump_seq++) {
		struct paxos_pending *pending =
			paxos_pending_at(core, core->pump_seq);

		if (!pending_waits(core, pending))
			continue;
		if (core->role != PAXOS_LEADER &&
		    (paxos_burst_over(core) || paxos_congested(core, core->leader)))
			break;
		if (pending_batches(core, pending)) {
			if (paxos_pace_holds(core))
				break;
			if (core->role != PAXOS_LEADER) {
				forward_batch(core);
				return true;
			}
		}
		if (!forward_hand(core, pending))
			break;
		core->pump_seq++;
		return true;
	}
	return false;
}

/* The leader and the members with a backlog get one slot each, in turn. */
static void forward_share(struct paxos_core *core)
{
	u64 wants = core->queued | paxos_member_bit(core->settings.self);

	while (wants) {
		u64 later = wants & ~0ULL << core->turn % PAXOS_MEMBERS_MAX;
		u8 id = __builtin_ctzll(later ?: wants) + 1;

		if (id == core->settings.self ? forward_next(core) : paxos_forwarded_next(core, id))
			core->turn = id;
		else
			wants &= ~paxos_member_bit(id);
	}
}

/*
 * Hand over the @vital or else the small proposals from @seq on, out of turn. Returns the first
 * that must wait, or 0.
 */
static u64 forward_ahead(struct paxos_core *core, u64 seq, bool vital)
{
	for (seq = max(seq, core->pump_seq); seq < core->next_seq; seq++) {
		struct paxos_pending *pending = paxos_pending_at(core, seq);

		if (!pending_waits(core, pending) ||
		    (vital ? !pending->vital : pending->value->len > PAXOS_SMALL))
			continue;
		if ((!vital && paxos_burst_over(core)) || !forward_hand(core, pending))
			return seq;
		pending->ballot = core->ballot;
	}
	return 0;
}

/* A small proposal does not wait behind a large one. */
static void forward_overtake(struct paxos_core *core)
{
	const struct paxos_pending *first = paxos_pending_at(core, core->pump_seq);

	if (first && first->value->len > PAXOS_SMALL)
		core->small_seq = forward_ahead(core, core->small_seq, false) ?: core->next_seq;
}

/* Hand over the proposals that the current leader has not got yet, or give them slots. */
void paxos_forward_pump(struct paxos_core *core)
{
	if (!core->leader)
		return;
	if (core->pump_ballot != core->ballot) {
		core->pump_ballot = core->ballot;
		core->pump_seq = core->oldest_seq;
		core->vital_seq = core->oldest_seq;
		core->small_seq = 0;
		memset(&core->bulk, 0, sizeof(core->bulk));
	}
	core->pump_seq = max(core->pump_seq, core->oldest_seq);
	if (core->vital_seq)
		core->vital_seq = forward_ahead(core, core->vital_seq, true);
	if (core->queued)
		forward_share(core);
	else
		while (core->pump_seq < core->next_seq && forward_next(core))
			;
	if (core->pump_seq < core->next_seq && core->small_seq < core->next_seq)
		forward_overtake(core);
}

/* This leader has put its own @value into its log, so it may be chosen. */
void paxos_forward_adopt(struct paxos_core *core,
			 const struct paxos_value *value)
{
	struct paxos_pending *pending;

	pending = pending_find(core, value->origin.incarnation,
			       value->origin.seq);
	if (!pending)
		return;
	pending->ballot = core->ballot;
	pending->sent = true;
}

/* This follower has accepted, for @slot, a value that is not the leader's own. */
void paxos_forward_accepted(struct paxos_core *core, u64 slot,
			    const struct paxos_origin *origin)
{
	struct paxos_pending *pending;

	if (origin->member != core->settings.self) {
		if (origin->member)
			paxos_tally_await(core, origin->member, slot);
		return;
	}
	/* The leader has it, however long the disks take. */
	pending = pending_find(core, origin->incarnation, origin->seq);
	if (pending && pending->retry && !pending->slot)
		pending->retry = core->now + PAXOS_SILENCE_US;
}

/* @slot was delivered with @value: tell the proposer. */
void paxos_forward_delivered(struct paxos_core *core, u64 slot,
			     const struct paxos_value *value)
{
	const struct paxos_origin *origin = &value->origin;
	struct paxos_pending *pending;
	struct paxos_item item;

	if (origin->member == core->settings.self) {
		pending = pending_find(core, origin->incarnation, origin->seq);
		paxos_value_item(value, slot, 0, &item);
		if (pending)
			pending_chosen(core, pending, &item);
		else if (origin->incarnation == core->incarnation &&
			 origin->seq >= core->next_seq && core->vouched)
			paxos_reverted(core);
	} else if (core->role == PAXOS_LEADER &&
		   paxos_config_has(&core->config, origin->member)) {
		paxos_log_entry(&core->log, slot)->flags |= PAXOS_ENTRY_UNTOLD;
		core->untold = core->untold ?: slot;
	}
}

/*
 * This member has skipped slots. If its own proposals were delivered in them,
 * they are chosen, but nobody will tell it in which slot.
 */
void paxos_forward_skipped(struct paxos_core *core)
{
	const struct paxos_seen *seen = &core->delivered[core->settings.self];
	u64 seq;

	for (seq = core->oldest_seq; seq < core->next_seq; seq++) {
		struct paxos_pending *pending =
			pending_find(core, core->incarnation, seq);

		if (pending && paxos_seen_has(seen, &pending->value->origin))
			pending_end(core, pending, PAXOS_OUTCOME_UNKNOWN, 0);
	}
}

/* Is there memory for another proposal? */
static bool pending_room(struct paxos_core *core)
{
	return core->next_seq < core->pending.end ||
	       paxos_chunks_grow(core, &core->pending);
}

/* Make @item a proposal of this member, with the next origin. @spare: see paxos_value_new(). */
int paxos_forward_new(struct paxos_core *core, struct paxos_item *item,
		      u32 spare, u64 deadline, void *cookie, u64 now)
{
	struct paxos_pending *pending;
	struct paxos_value *value;

	if (core->next_seq - core->oldest_seq >= PAXOS_PENDING_MAX)
		return -EAGAIN;
	core->now = max(core->now, now);
	item->origin.incarnation = core->incarnation;
	item->origin.seq = core->next_seq;
	item->origin.member = core->settings.self;
	value = pending_room(core) ? paxos_value_new(core, item, spare) : NULL;
	if (!value) {
		paxos_call_refused(core);
		return -ENOMEM;
	}
	pending = paxos_chunks_at(&core->pending, core->next_seq++,
				  sizeof(*pending));
	pending->vital = spare == PAXOS_SPARE_VITAL;
	pending->value = value;
	pending->cookie = cookie;
	pending->deadline = deadline;
	paxos_wake(core, deadline);
	return 0;
}

static int forward_propose(struct paxos_core *core, struct paxos_item *item,
			   u32 spare, u64 deadline, void *cookie, u64 now)
{
	int err;

	if (core->state != PAXOS_RUNNING)
		return -EUNATCH;
	if (item->len > PAXOS_VALUE_MAX)
		return -EMSGSIZE;
	/* The leader takes nothing from hosts that are not members. */
	if (!paxos_config_has(&core->config, core->settings.self))
		return -ENOLINK;
	/* It may have proposed something else with the same origin. */
	if (!core->vouched)
		return -ENOLINK;
	if (core->role == PAXOS_LEADER ? !core->quorum :
	    core->role == PAXOS_FOLLOWER && !core->leader)
		return -ENOLINK;
	err = paxos_forward_new(core, item, spare, deadline, cookie, now);
	if (err)
		return err;
	/* Later small ones can only overtake a large one that is first in line. */
	if (item->len > PAXOS_SMALL)
		paxos_pace_release(core);
	if (spare == PAXOS_SPARE_VITAL && !core->vital_seq)
		core->vital_seq = item->origin.seq;
	paxos_forward_pump(core);
	paxos_call_end(core);
	return 0;
}

int paxos_core_propose(struct paxos_core *core, const void *bytes, u32 len,
		       struct paxos_value **made, u64 deadline, void *cookie,
		       u64 now)
{
	struct paxos_item item = {
		.len = len,
		.kind = PAXOS_DATA,
		.bytes = bytes,
		.made = made,
	};

	return forward_propose(core, &item, core->settings.bytes / 4, deadline, cookie, now);
}

int paxos_core_propose_reserved(struct paxos_core *core, const void *bytes, u32 len,
				struct paxos_value **made, u64 deadline, void *cookie, u64 now)
{
	struct paxos_item item = { .len = len, .kind = PAXOS_DATA, .bytes = bytes, .made = made };

	return forward_propose(core, &item, core->settings.bytes / 8, deadline, cookie, now);
}

int paxos_core_propose_vital(struct paxos_core *core, const void *bytes,
			     u32 len, struct paxos_value **made, u64 deadline,
			     void *cookie, u64 now)
{
	struct paxos_item item = {
		.len = len,
		.kind = PAXOS_DATA,
		.bytes = bytes,
		.made = made,
	};

	return forward_propose(core, &item, PAXOS_SPARE_VITAL, deadline, cookie, now);
}

int paxos_core_propose_noop(struct paxos_core *core, u64 deadline,
			    void *cookie, u64 now)
{
	struct paxos_item item = { .kind = PAXOS_NOOP };

	return forward_propose(core, &item, core->settings.bytes / 4, deadline, cookie, now);
}

/*
 * A @done says that the origin of @pending is chosen in @slot, but not with which bytes. A member
 * that lacks them fetches that one slot, unless it can soon deliver it. A vital value cannot
 * depend on that: the leader may have trimmed the slot by then.
 */
static void forward_told(struct paxos_core *core, struct paxos_pending *pending,
			 const struct paxos_message *done, u64 slot)
{
	const struct paxos_entry *entry = paxos_log_entry(&core->log, slot);
	const bool held = entry && entry->value &&
			  (entry->ballot == done->ballot || entry->flags & PAXOS_ENTRY_CHOSEN);
	struct paxos_item item;

	if (held || pending->vital) {
		paxos_value_item(held ? entry->value : pending->value, slot, 0, &item);
		pending_chosen(core, pending, &item);
		return;
	}
	pending->slot = slot;
	pending->retry = core->now + PAXOS_RTO_MIN_US;
	paxos_wake(core, pending->retry);
}

/* End the proposals that wait for an item of @chosen, even if the log cannot take it. */
bool paxos_forward_shown(struct paxos_core *core, const struct paxos_message *chosen)
{
	const u8 *at = chosen->body;
	struct paxos_pending *pending;
	struct paxos_item item;
	bool ended = false;
	u32 i;

	for (i = 0; i < chosen->count && core->oldest_seq < core->next_seq; i++) {
		at = paxos_wire_item(at, &item);
		pending = pending_find(core, item.origin.incarnation, item.origin.seq);
		if (!pending || item.origin.member != core->settings.self ||
		    pending->slot != (u32)item.slot)
			continue;
		pending_chosen(core, pending, &item);
		ended = true;
	}
	return ended;
}

enum paxos_drop paxos_forward_done(struct paxos_core *core,
				   const struct paxos_message *message)
{
	u64 slots = (u64)message->stamp << 1 | 1, seq = message->done.seq;
	struct paxos_pending *pending;
	bool ended = false;

	for (; slots; slots &= slots - 1) {
		pending = pending_find(core, message->done.incarnation, seq++);
		if (!pending)
			continue;
		forward_told(core, pending, message, message->done.slot + __builtin_ctzll(slots));
		ended = true;
	}
	if (!paxos_from_leader(core, message) ||
	    message->done.incarnation != core->incarnation)
		return ended ? PAXOS_DROP_NONE : PAXOS_DROP_STALE;
	/* Whoever proposed probably waits for the value to be applied, too. */
	paxos_learner_commit(core, message);
	paxos_forward_pump(core);
	return PAXOS_DROP_NONE;
}

#define SEARCHES	16	/* of a flow's packets in one tick; later proposals wait */
#define OLDEST		16	/* proposals that are repeated despite congestion */

/* Small values share a queue with vital ones, which their copies must not fill. */
static bool copy_yields(struct paxos_core *core, const struct paxos_pending *pending)
{
	return !pending->vital && pending->value->len <= PAXOS_SMALL &&
	       pending->value->origin.seq >= core->oldest_seq + OLDEST &&
	       paxos_congested(core, core->leader);
}

void paxos_forward_tick(struct paxos_core *core)
{
	u64 last = core->next_seq;
	u64 seq, carried = 0;
	u32 searches = 0;

	if (core->role == PAXOS_FOLLOWER)
		paxos_forward_pump(core);
	for (seq = core->oldest_seq; seq < last; seq++) {
		struct paxos_pending *pending = paxos_pending_at(core, seq);

		if (!pending)
			continue;
		if (pending->deadline <= core->now) {
			pending_expire(core, pending);
			continue;
		}
		paxos_wake(core, pending->deadline);
		if (core->role != PAXOS_FOLLOWER || !core->leader ||
		    (seq >= core->pump_seq && pending->ballot != core->ballot) ||
		    pending->value->kind == PAXOS_CONFIG)
			continue;
		if (pending->retry <= core->now &&
		    (!carried || (carried < seq && pending->value->len <= PAXOS_SMALL)) &&
		    (pending->vital || searches++ < SEARCHES))
			carried = paxos_carried(core, core->leader, true, seq);
		if (pending->retry <= core->now && (seq >= carried || copy_yields(core, pending)))
			pending->retry = core->now + forward_timeout(core, pending);
		if (pending->retry > core->now)
			paxos_wake(core, pending->retry);
		else if (!paxos_burst_over(core))
			forward_send(core, pending);
	}
}

/* End all proposals: this member will hear nothing more about them. */
void paxos_forward_end(struct paxos_core *core)
{
	u64 last = core->next_seq;
	u64 seq;

	for (seq = core->oldest_seq; seq < last; seq++) {
		struct paxos_pending *pending = paxos_pending_at(core, seq);

		if (pending)
			pending_expire(core, pending);
	}
}

bool paxos_core_cancel(struct paxos_core *core, void *cookie, bool *sent)
{
	u64 seq;
	u32 i;

	for (seq = core->oldest_seq; seq < core->next_seq; seq++) {
		struct paxos_pending *pending = paxos_pending_at(core, seq);

		if (!pending || pending->cookie != cookie)
			continue;
		*sent = pending->sent;
		pending_free(core, pending);
		return true;
	}
	for (i = 0; i < PAXOS_READS_MAX; i++) {
		if (!core->reads[i].id || core->reads[i].cookie != cookie)
			continue;
		*sent = false;
		memset(&core->reads[i], 0, sizeof(core->reads[i]));
		core->n_reads--;
		return true;
	}
	*sent = false;
	return paxos_query_cancel(core, cookie);
}
