/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CORE_INTERNAL_H
#define _PAXOS_CORE_INTERNAL_H

/* Functions that the files of the core call in each other. */

#include <linux/errno.h>
#include <linux/minmax.h>
#include <linux/string.h>
#include "core.h"

/* value.c */
#define PAXOS_SPARE_VITAL	(~0U)	/* as @spare: the limit does not apply */

struct paxos_value *paxos_value_new(struct paxos_core *core,
				    const struct paxos_item *item, u32 spare);
void paxos_value_put(struct paxos_core *core, struct paxos_value *value);
bool paxos_value_is(const struct paxos_value *value,
		    const struct paxos_item *item);
void paxos_value_item(const struct paxos_value *value, u64 slot, u64 ballot,
		      struct paxos_item *item);

static inline struct paxos_value *paxos_value_get(struct paxos_value *value)
{
	value->refs++;
	return value;
}

/*
 * How many bytes a value for @slot must leave free. Only the next slot to
 * deliver may take the last bytes, because nothing more can be trimmed until it
 * has come.
 */
static inline u32 paxos_value_spare(const struct paxos_core *core, u64 slot)
{
	return slot <= core->commit + 1 ? 0 : core->settings.bytes / 4;
}

/* log.c */
enum paxos_drop paxos_log_room(struct paxos_core *core, u64 slot);
bool paxos_log_trim(struct paxos_core *core);
void paxos_log_forget(struct paxos_core *core);
void paxos_entry_set(struct paxos_core *core, u64 slot,
		     struct paxos_value *value, u64 ballot);
void paxos_entry_found(struct paxos_core *core, struct paxos_entry *entry,
		       struct paxos_value *value, u64 ballot);

/* record.c */
void paxos_record_init(struct paxos_record *record);
void paxos_record_add(struct paxos_core *core, struct paxos_record *record,
		      bool urgent);

static inline bool paxos_record_durable(const struct paxos_record *record)
{
	return !record->lsn;
}

/* checksum.c */
void paxos_checksum_add(struct paxos_core *core,
			const struct paxos_value *value, bool delivered);
void paxos_checksum_begin(struct paxos_core *core, u64 checksum);

/* origin.c */
bool paxos_seen_has(const struct paxos_seen *seen,
		    const struct paxos_origin *origin);
bool paxos_seen_add(struct paxos_seen *seen, const struct paxos_origin *origin);

/* core.c */
void paxos_call_refused(struct paxos_core *core);
void paxos_call_end(struct paxos_core *core);
void paxos_message_send(struct paxos_core *core, u8 to, u8 type, u64 ballot,
			struct paxos_message *message);
u32 paxos_page(struct paxos_core *core, u8 to, u64 *slot, u64 last,
	       bool (*take)(const struct paxos_core *core, u64 slot,
			    const struct paxos_entry *entry));
void paxos_observe(struct paxos_core *core, enum paxos_event event, u64 slot,
		   u64 ballot);

/* Something is due at @when: ask for a call by then. */
static inline void paxos_wake(struct paxos_core *core, u64 when)
{
	core->wake = min(core->wake, when);
}

/* This call has done enough. Go on when an answer comes, or soon anyway. */
static inline void paxos_pause(struct paxos_core *core)
{
	paxos_wake(core, core->now + PAXOS_PAUSE_US);
}

static inline bool paxos_burst_over(struct paxos_core *core)
{
	if (core->burst < core->settings.burst)
		return false;
	paxos_pause(core);
	return true;
}

/* The time, for a question; 0 is none. @more: see PAXOS_STAMP_MORE. */
static inline u32 paxos_stamp(const struct paxos_core *core, bool more)
{
	return more ? ((u32)core->now & ~PAXOS_STAMP_KIND) | PAXOS_STAMP_MORE : (u32)core->now | 1;
}

/* A question carries the time, and an answer the stamp of its question. */
static inline bool paxos_message_asks(u8 type)
{
	return type == PAXOS_PREPARE || type == PAXOS_ACCEPT ||
	       type == PAXOS_COMMIT || type == PAXOS_FETCH ||
	       type == PAXOS_READ || type == PAXOS_QUERY;
}

static inline bool paxos_batching(const struct paxos_core *core, u8 id)
{
	return core->batching & paxos_member_bit(id);
}

static inline bool paxos_reliable(const struct paxos_core *core, u8 id)
{
	return core->reliable & paxos_member_bit(id);
}

/* Should values for @id wait? Then a call comes soon. */
static inline bool paxos_congested(struct paxos_core *core, u8 id)
{
	if (!(core->congested & paxos_member_bit(id)))
		return false;
	paxos_pause(core);
	return true;
}

/* See &paxos_ops.carries. What a flow still carries need not be sent again. */
static inline u64 paxos_carried(struct paxos_core *core, u8 to, bool forward, u64 from)
{
	return paxos_reliable(core, to) ? core->ops->carries(core, to, forward, from) :
					  PAXOS_NEVER;
}

/* Did the leader that this member follows send @message, while it led? */
static inline bool paxos_from_leader(const struct paxos_core *core,
				     const struct paxos_message *message)
{
	return message->from == core->leader && message->ballot == core->ballot &&
	       message->epoch == core->config.epoch;
}

/* peer.c */
void paxos_rtt_sample(struct paxos_rtt *rtt, u32 sample);
u64 paxos_peer_timeout(const struct paxos_peer *peer);
void paxos_peer_answered(struct paxos_core *core,
			 const struct paxos_message *message,
			 struct paxos_rtt *rtt);

/* Loop over the members of @set, as @id; @rest is a u64 that the loop uses. */
#define paxos_for_each_member(id, rest, set)				\
	for (rest = (set); rest && ((id) = __builtin_ctzll(rest) + 1, true); \
	     rest &= rest - 1)

/* acceptor.c */
void paxos_reject_send(struct paxos_core *core,
		       const struct paxos_message *about);
enum paxos_drop paxos_acceptor_prepare(struct paxos_core *core,
				       const struct paxos_message *message);
enum paxos_drop paxos_acceptor_accept(struct paxos_core *core,
				      const struct paxos_message *message);
void paxos_acceptor_promise(struct paxos_core *core, u64 ballot);
void paxos_acceptor_promised(struct paxos_core *core);
void paxos_acceptor_voted(struct paxos_core *core, u64 slot, u64 ballot);
void paxos_acceptor_flush(struct paxos_core *core);

/* witness.c */
void paxos_witness_start(struct paxos_core *core);
void paxos_witness_renew(struct paxos_core *core);
void paxos_witness_tick(struct paxos_core *core);
void paxos_witness_ask(struct paxos_core *core, u8 id);
void paxos_witness_lags(struct paxos_core *core);
void paxos_witness_doubt(struct paxos_core *core);
void paxos_witness_recorded(struct paxos_core *core);
u64 paxos_witness_durable(const struct paxos_core *core, u8 to);
enum paxos_drop paxos_witness_receive(struct paxos_core *core,
				      const struct paxos_message *message);

/* revert.c */
void paxos_reverted(struct paxos_core *core);
void paxos_revert_stop(struct paxos_core *core);
bool paxos_revert_suspected(struct paxos_core *core, const struct paxos_message *message);

/* candidate.c */
void paxos_candidate_begin(struct paxos_core *core);
void paxos_candidate_start(struct paxos_core *core);
void paxos_candidate_resend(struct paxos_core *core, u8 to);
enum paxos_drop paxos_candidate_promise(struct paxos_core *core,
					const struct paxos_message *message);

/* leader.c */
void paxos_leader_start(struct paxos_core *core);
enum paxos_drop paxos_leader_propose(struct paxos_core *core,
				     struct paxos_value *value);
void paxos_leader_send(struct paxos_core *core);
void paxos_leader_voted(struct paxos_core *core, u8 from, u64 first, u64 last);
void paxos_leader_committed(struct paxos_core *core);
void paxos_leader_fill(struct paxos_core *core, u64 last);
void paxos_leader_resend(struct paxos_core *core, u8 to);
void paxos_leader_tick(struct paxos_core *core);
enum paxos_drop paxos_leader_accepted(struct paxos_core *core,
				      const struct paxos_message *message);
void paxos_step_down(struct paxos_core *core);
enum paxos_drop paxos_reject(struct paxos_core *core,
			     const struct paxos_message *message);

/* admit.c */
bool paxos_flows_admit(struct paxos_core *core);
bool paxos_window_admits(struct paxos_core *core, bool vital, bool alone);
bool paxos_forwarded_next(struct paxos_core *core, u8 id);
enum paxos_drop paxos_forward_receive(struct paxos_core *core,
				      const struct paxos_message *message);

/* backlog.c */
u32 paxos_backlog_share(const struct paxos_core *core);
bool paxos_backlog_add(struct paxos_core *core, struct paxos_value *value, bool vital);
struct paxos_value *paxos_backlog_first(const struct paxos_core *core, u8 id, bool large);
void paxos_backlog_take(struct paxos_core *core, const struct paxos_value *value);
void paxos_backlog_clear(struct paxos_core *core);

/* yield.c */
void paxos_yield_tick(struct paxos_core *core);
void paxos_yield_answered(struct paxos_core *core, u8 from);
enum paxos_drop paxos_yield_receive(struct paxos_core *core,
				    const struct paxos_message *message);

/* learner.c */
void paxos_learner_chosen(struct paxos_core *core, u64 slot);
void paxos_learner_advance(struct paxos_core *core);
enum paxos_drop paxos_learner_commit(struct paxos_core *core,
				     const struct paxos_message *message);
enum paxos_drop paxos_learner_fetch(struct paxos_core *core,
				    const struct paxos_message *message);
enum paxos_drop paxos_learner_learn(struct paxos_core *core,
				    const struct paxos_message *message);
void paxos_learner_behind(struct paxos_core *core, u64 held);
void paxos_learner_reached(struct paxos_core *core);
void paxos_learner_written(struct paxos_core *core);
void paxos_learner_ask(struct paxos_core *core);
void paxos_learner_show(struct paxos_core *core, u8 to, u64 first, u64 last,
			u32 stamp);
void paxos_learner_tick(struct paxos_core *core);

/* tally.c */
bool paxos_tally_next(struct paxos_core *core, const struct paxos_entry *entry);
void paxos_tally_send(struct paxos_core *core);
void paxos_tally_ask(struct paxos_core *core, u64 slot);
enum paxos_drop paxos_tally_vote(struct paxos_core *core,
				 const struct paxos_message *message);
enum paxos_drop paxos_tally_wait(struct paxos_core *core,
				 const struct paxos_message *message);

/* Another member, @id, waits for the slots up to @slot. */
static inline void paxos_tally_await(struct paxos_core *core, u8 id, u64 slot)
{
	core->waiting |= paxos_member_bit(id);
	core->peers[id].awaits = max(core->peers[id].awaits, slot);
}

/* This member's vote for @slot in @ballot is durable. */
static inline void paxos_tally_voted(struct paxos_core *core, u64 slot, u64 ballot)
{
	struct paxos_run *run = &core->voted;

	if (ballot == run->ballot && slot <= run->last)
		return;
	if (ballot != run->ballot || slot != run->last + 1)
		run->first = slot;
	run->ballot = ballot;
	run->last = slot;
	core->voted_told = 0;
}

/* reconfigure.c */
bool paxos_config_next(const struct paxos_core *core,
		       const struct paxos_value *value);
void paxos_config_delivered(struct paxos_core *core, u64 slot,
			    const struct paxos_value *value);
void paxos_config_take(struct paxos_core *core, const struct paxos_item *item);
int paxos_config_restore(struct paxos_core *core,
			 const struct paxos_record_view *record);
u64 paxos_config_known(const struct paxos_core *core);
u8 paxos_config_turn(struct paxos_core *core);
enum paxos_drop paxos_epoch_differs(struct paxos_core *core,
				    const struct paxos_message *message);

/* generation.c */
int paxos_generation_follows(const struct paxos_core *core,
			     const struct paxos_config *next, const void *bytes, u32 len);
void paxos_generation_take(struct paxos_core *core, const struct paxos_item *item);
bool paxos_generation_current(const struct paxos_core *core,
			      const struct paxos_message *witness);

/* checkpoint.c */
void paxos_checkpoint_drop(struct paxos_core *core);
int paxos_checkpoint_restore(struct paxos_core *core,
			     const struct paxos_record_view *record);

/* forward.c */
void paxos_forward_delivered(struct paxos_core *core, u64 slot,
			     const struct paxos_value *value);
bool paxos_forward_shown(struct paxos_core *core, const struct paxos_message *chosen);
void paxos_forward_skipped(struct paxos_core *core);
struct paxos_pending *paxos_pending_at(const struct paxos_core *core, u64 seq);
int paxos_forward_new(struct paxos_core *core, struct paxos_item *item,
		      u32 spare, u64 deadline, void *cookie, u64 now);
void paxos_forward_pump(struct paxos_core *core);
void paxos_forward_adopt(struct paxos_core *core,
			 const struct paxos_value *value);
void paxos_forward_accepted(struct paxos_core *core, u64 slot,
			    const struct paxos_origin *origin);
void paxos_forward_tick(struct paxos_core *core);
void paxos_forward_end(struct paxos_core *core);
enum paxos_drop paxos_forward_done(struct paxos_core *core,
				   const struct paxos_message *message);

/* pace.c */
bool paxos_pace_holds(struct paxos_core *core);
void paxos_pace_release(struct paxos_core *core);
void paxos_pace_chosen(struct paxos_core *core);

/* bulk.c */
bool paxos_bulk_admits(struct paxos_core *core);
void paxos_bulk_add(struct paxos_core *core, u32 len);

/* done.c */
void paxos_done_send(struct paxos_core *core);

/* query.c */
bool paxos_query_cancel(struct paxos_core *core, void *cookie);
void paxos_queries_tick(struct paxos_core *core);
void paxos_queries_end(struct paxos_core *core);
enum paxos_drop paxos_query_receive(struct paxos_core *core,
				    const struct paxos_message *message);
enum paxos_drop paxos_query_reply(struct paxos_core *core, const struct paxos_message *message);

/* read.c */
void paxos_read_delivered(struct paxos_core *core);
void paxos_read_renew(struct paxos_core *core);
void paxos_read_tick(struct paxos_core *core);
void paxos_read_end(struct paxos_core *core);
enum paxos_drop paxos_read_receive(struct paxos_core *core,
				   const struct paxos_message *message);
enum paxos_drop paxos_read_reply(struct paxos_core *core,
				 const struct paxos_message *message);

#endif
