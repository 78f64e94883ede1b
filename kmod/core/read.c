// SPDX-License-Identifier: GPL-2.0
#include "internal.h"

/*
 * Quorum reads. Everything that was chosen before the read began was accepted
 * by an Accept quorum, of this configuration or the one before it. A Prepare
 * quorum meets each of these, so one of its members names a slot at least as
 * high. Once that slot has been delivered here, so has everything that the read
 * needs.
 */

/* The highest slot that this member may have voted for, or knows as chosen. */
static u64 read_highest(const struct paxos_core *core)
{
	return max(core->log.last, core->commit);
}

static void read_finish(struct paxos_core *core, struct paxos_read *read,
			enum paxos_outcome outcome)
{
	void *cookie = read->cookie;

	memset(read, 0, sizeof(*read));
	core->n_reads--;
	core->ops->read_done(core, cookie, outcome, core->commit);
}

/* This member counts, too, unless it may lack votes. */
static u64 read_own(const struct paxos_core *core)
{
	return core->vouched ? paxos_member_bit(core->settings.self) &
			       core->config.voters : 0;
}

static void read_ask(struct paxos_core *core, struct paxos_read *read)
{
	u64 silent = core->config.voters & ~read->answers &
		     ~paxos_member_bit(core->settings.self);
	u64 rest;
	u8 id;

	paxos_for_each_member(id, rest, silent) {
		struct paxos_message message = {
			.read.incarnation = core->incarnation,
			.read.id = read->id,
		};

		paxos_message_send(core, id, PAXOS_READ, core->ballot,
				   &message);
	}
}

/*
 * A quorum has answered: see that the slots up to read->slot are delivered. Unless that
 * is @overdue, their values are probably here or on their way.
 */
static void read_settle(struct paxos_core *core, struct paxos_read *read, bool overdue)
{
	struct paxos_message message = {
		.fetch.first = core->commit + 1,
		.fetch.last = read->slot,
	};

	if (core->commit >= read->slot)
		read_finish(core, read, PAXOS_OUTCOME_CHOSEN);
	else if (core->role == PAXOS_LEADER)
		paxos_leader_fill(core, read->slot);
	else if (core->leader && !overdue && paxos_reliable(core, core->leader))
		paxos_tally_ask(core, read->slot);
	else if (core->leader)
		paxos_message_send(core, core->leader, PAXOS_FETCH,
				   core->ballot, &message);
}

/* A first Read may not be a flow's to repair: see paxos_flow_exempts(). */
static u64 read_timeout(const struct paxos_core *core, const struct paxos_read *read)
{
	u64 rest, transit = 0;
	u8 id;

	if (read->answered || read->repeated || !core->reliable)
		return PAXOS_RTO_INITIAL_US;
	paxos_for_each_member(id, rest, core->config.voters & ~read->answers)
		transit = max_t(u64, transit, core->peers[id].transit);
	return PAXOS_RTO_MIN_US + 2 * transit;
}

static void read_progress(struct paxos_core *core, struct paxos_read *read)
{
	bool overdue = read->answered;

	if (!read->answered)
		read->answered = paxos_quorum_read(&core->config,
						   read->answers);
	read->retry = core->now + read_timeout(core, read);
	paxos_wake(core, read->retry);
	if (read->answered)
		read_settle(core, read, overdue);
}

int paxos_core_read(struct paxos_core *core, u64 deadline, void *cookie,
		    u64 now)
{
	struct paxos_read *read = core->reads;

	if (core->state != PAXOS_RUNNING)
		return -EUNATCH;
	if (core->n_reads == PAXOS_READS_MAX)
		return -EAGAIN;
	core->now = max(core->now, now);
	while (read->id)
		read++;
	core->n_reads++;
	read->id = ++core->next_read + ((u64)core->noise << 29);
	read->cookie = cookie;
	read->deadline = deadline;
	read->slot = read_highest(core);
	read->answers = read_own(core);
	paxos_wake(core, deadline);
	read_ask(core, read);
	read_progress(core, read);
	paxos_call_end(core);
	return 0;
}

enum paxos_drop paxos_read_receive(struct paxos_core *core,
				   const struct paxos_message *message)
{
	struct paxos_message answer = {
		.stamp = message->stamp,
		.read.incarnation = message->read.incarnation,
		.read.id = message->read.id,
		.read.slot = read_highest(core),
	};

	if (!paxos_config_votes(&core->config, core->settings.self))
		return PAXOS_DROP_SENDER;
	if (!core->vouched)
		return PAXOS_DROP_UNVOUCHED;
	paxos_message_send(core, message->from, PAXOS_READ_REPLY, core->ballot,
			   &answer);
	if (answer.read.slot > message->commit)
		paxos_tally_await(core, message->from, answer.read.slot);
	return PAXOS_DROP_NONE;
}

enum paxos_drop paxos_read_reply(struct paxos_core *core,
				 const struct paxos_message *message)
{
	struct paxos_read *read = core->reads;
	u32 i;

	if (!paxos_config_votes(&core->config, message->from))
		return PAXOS_DROP_SENDER;
	/* An answer to a read of a former life does not count for this one. */
	if (message->read.incarnation != core->incarnation)
		return PAXOS_DROP_STALE;
	paxos_peer_answered(core, message, &core->peers[message->from].network);
	for (i = 0; i < PAXOS_READS_MAX; i++, read++) {
		if (read->id != message->read.id)
			continue;
		if (read->answered)
			break;
		read->answers |= paxos_member_bit(message->from);
		read->slot = max(read->slot, message->read.slot);
		read_progress(core, read);
		return PAXOS_DROP_NONE;
	}
	return PAXOS_DROP_STALE;
}

/* The commit has moved: end the reads that waited for it. */
void paxos_read_delivered(struct paxos_core *core)
{
	struct paxos_read *read = core->reads;
	u32 i;

	if (!core->n_reads)
		return;
	for (i = 0; i < PAXOS_READS_MAX; i++, read++)
		if (read->id && read->answered && core->commit >= read->slot)
			read_finish(core, read, PAXOS_OUTCOME_CHOSEN);
}

/*
 * The configuration has changed: ask again. The answers of the former voters do
 * not tell what the new ones may have chosen before the read began.
 */
void paxos_read_renew(struct paxos_core *core)
{
	struct paxos_read *read = core->reads;
	u32 i;

	for (i = 0; i < PAXOS_READS_MAX; i++, read++) {
		if (!read->id)
			continue;
		read->answered = false;
		read->answers = read_own(core);
		read->slot = max(read->slot, read_highest(core));
		read->retry = core->now;
		paxos_wake(core, core->now);
	}
}

void paxos_read_tick(struct paxos_core *core)
{
	struct paxos_read *read = core->reads;
	u32 i;

	if (!core->n_reads)
		return;
	for (i = 0; i < PAXOS_READS_MAX; i++, read++) {
		if (!read->id)
			continue;
		if (read->deadline <= core->now) {
			read_finish(core, read, PAXOS_OUTCOME_NOT_CHOSEN);
			continue;
		}
		paxos_wake(core, read->deadline);
		if (read->retry <= core->now) {
			read->repeated = true;
			if (!read->answered)
				read_ask(core, read);
			read_progress(core, read);
			continue;
		}
		paxos_wake(core, read->retry);
	}
}

void paxos_read_end(struct paxos_core *core)
{
	struct paxos_read *read = core->reads;
	u32 i;

	for (i = 0; i < PAXOS_READS_MAX; i++, read++)
		if (read->id)
			read_finish(core, read, PAXOS_OUTCOME_NOT_CHOSEN);
}
