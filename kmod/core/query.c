// SPDX-License-Identifier: GPL-2.0
#include "internal.h"
#include "wire.h"

/*
 * A query is answered from the leader's memory, and waits for no slot and no disk. It goes to
 * all members at once. The leader's reply has the answer. That of another voter says that it
 * has promised no higher ballot.
 *
 * An Accept quorum of replies meets every Prepare quorum of this epoch and the next. So whoever
 * leads in a higher ballot has begun to do so after the query was first sent.
 */
#define BACKOFF_MAX	4

/* A query of this member, in the bytes of a value. It ends with core->ballot. */
struct query {
	void *cookie;
	u64 id;
	u64 topic;
	u64 replies;		/* set of members */
	u64 slot;		/* from the leader */
	u64 answer;		/* likewise */
	u64 deadline;
	u64 retry;
	u32 copies;
	u32 len;
	u8 bytes[];
};

static struct query *query_in(struct paxos_value *value)
{
	return (struct query *)value->bytes;
}

static void query_free(struct paxos_core *core, struct paxos_value **link)
{
	struct paxos_value *value = *link;

	*link = value->next;
	core->ops->value_free(core, value);
}

static void query_end(struct paxos_core *core, struct paxos_value **link,
		      enum paxos_outcome outcome)
{
	const struct query *query = query_in(*link);
	const bool answered = outcome == PAXOS_OUTCOME_CHOSEN;

	core->ops->answered(core, query->cookie, outcome, answered ? query->slot : 0,
			    answered ? query->answer : 0);
	query_free(core, link);
}

/*
 * Member @from has replied; if it leads, with @slot and @answer. An answer without a slot is
 * the seq to surpass: this member's own go back if it is reverted.
 */
static enum paxos_drop query_count(struct paxos_core *core, const struct paxos_asker *asker,
				   u8 from, u64 slot, u64 answer)
{
	const u8 leader = paxos_ballot_member(core->ballot);
	struct paxos_value **link = &core->queries;
	struct query *query;

	while (*link && query_in(*link)->id != asker->id)
		link = &(*link)->next;
	if (!*link || asker->incarnation != core->incarnation || asker->ballot != core->ballot)
		return PAXOS_DROP_STALE;
	if (answer && !slot) {
		core->next_read = max(core->next_read, answer);
		return PAXOS_DROP_NONE;
	}
	query = query_in(*link);
	query->replies |= paxos_member_bit(from);
	if (from == leader) {
		query->slot = slot;
		query->answer = answer;
	}
	if (query->replies & paxos_member_bit(leader) &&
	    paxos_quorum_accept(&core->config, query->replies))
		query_end(core, link, PAXOS_OUTCOME_CHOSEN);
	return PAXOS_DROP_NONE;
}

static void query_reply(struct paxos_core *core, const struct paxos_asker *asker, u64 slot,
			u64 answer)
{
	struct paxos_message reply = { .query = { asker->incarnation, asker->id, slot, answer } };

	if (asker->member == core->settings.self)
		query_count(core, asker, asker->member, slot, answer);
	else
		paxos_message_send(core, asker->member, PAXOS_QUERY_REPLY, asker->ballot, &reply);
}

void paxos_core_answer(struct paxos_core *core, const struct paxos_asker *asker, u64 slot,
		       u64 answer, u64 now)
{
	core->now = max(core->now, now);
	if (core->role == PAXOS_LEADER && core->ballot == asker->ballot)
		query_reply(core, asker, slot, slot ? answer : 0);
}

/* Each member's consumer hears of a query, so that it knows roughly what the leader's does. */
static void query_take(struct paxos_core *core, const struct paxos_asker *asker, u64 topic,
		       const struct paxos_item *item)
{
	struct paxos_asker seen = *asker;
	const bool taken = core->ops->asked(core, &seen, topic, item->bytes, item->len);

	if (paxos_ballot_member(asker->ballot) == core->settings.self) {
		if (!taken)
			paxos_core_answer(core, asker, 0, 0, core->now);
		else if (seen.seq > asker->seq)
			query_reply(core, asker, 0, seen.seq);
	} else if (paxos_config_votes(&core->config, core->settings.self) && core->vouched &&
		   core->promised <= asker->ballot) {
		query_reply(core, asker, 0, 0);
	}
}

/* Send @query to those who have not replied. It may end here. */
static void query_send(struct paxos_core *core, struct query *query)
{
	const u8 self = core->settings.self;
	const struct paxos_asker asker = {
		core->ballot, core->incarnation, query->id, ++core->next_read, self,
	};
	const struct paxos_item item = {
		.origin = { .incarnation = asker.incarnation, .seq = asker.seq, .member = self },
		.len = query->len,
		.kind = PAXOS_DATA,
		.bytes = query->bytes,
	};
	const u64 silent = ~query->replies & (query->copies ? core->config.voters :
					      paxos_config_members(&core->config));
	u64 rest, transit = 0;
	u8 id;

	paxos_for_each_member(id, rest, silent & ~paxos_member_bit(self)) {
		struct paxos_message message = {
			.query = { asker.incarnation, asker.id, 0, query->topic },
			.count = 1,
			.items = &item,
		};

		paxos_message_send(core, id, PAXOS_QUERY, asker.ballot, &message);
		transit = max_t(u64, transit, core->peers[id].transit);
	}
	query->retry = core->now + 2 * transit + (PAXOS_RTO_MIN_US << query->copies);
	query->copies += query->copies < BACKOFF_MAX;
	paxos_wake(core, min(query->retry, query->deadline));
	if (silent & paxos_member_bit(self))
		query_take(core, &asker, query->topic, &item);
}

int paxos_core_query(struct paxos_core *core, u64 topic, const void *bytes, u32 len,
		     u64 deadline, void *cookie, u64 now)
{
	struct paxos_value *value, **link = &core->queries;
	struct query *query;
	u32 count;

	if (core->state != PAXOS_RUNNING)
		return -EUNATCH;
	if (len > PAXOS_QUERY_MAX)
		return -EMSGSIZE;
	if (core->config.level < PAXOS_LEVEL_QUERIES)
		return -EOPNOTSUPP;
	if (!core->leader || !core->vouched ||
	    !paxos_config_has(&core->config, core->settings.self))
		return -ENOLINK;
	for (count = 0; *link; count++)
		link = &(*link)->next;
	if (count == PAXOS_READS_MAX)
		return -EAGAIN;
	value = core->ops->value_alloc(core, sizeof(*query) + len);
	if (!value)
		return -ENOMEM;
	core->now = max(core->now, now);
	value->len = sizeof(*query) + len;
	value->next = NULL;
	*link = value;
	query = query_in(value);
	*query = (struct query){
		.cookie = cookie,
		.id = ++core->next_read + ((u64)core->noise << 29),
		.topic = topic,
		.deadline = deadline,
		.len = len,
	};
	memcpy(query->bytes, bytes, len);
	query_send(core, query);
	return 0;
}

static struct paxos_asker query_asker(const struct paxos_message *message)
{
	return (struct paxos_asker){
		message->ballot, message->query.incarnation, message->query.id, 0, message->from,
	};
}

enum paxos_drop paxos_query_receive(struct paxos_core *core,
				    const struct paxos_message *message)
{
	struct paxos_asker asker = query_asker(message);
	struct paxos_item item;

	paxos_wire_item(message->body, &item);
	if (item.len > PAXOS_QUERY_MAX)
		return PAXOS_DROP_MALFORMED;
	asker.seq = item.origin.seq;
	query_take(core, &asker, message->query.number, &item);
	return PAXOS_DROP_NONE;
}

enum paxos_drop paxos_query_reply(struct paxos_core *core, const struct paxos_message *message)
{
	const struct paxos_asker asker = query_asker(message);

	return query_count(core, &asker, message->from, message->query.slot,
			   message->query.number);
}

void paxos_queries_tick(struct paxos_core *core)
{
	struct paxos_value *value, **link = &core->queries;

	while ((value = *link)) {
		struct query *query = query_in(value);

		if (query->deadline <= core->now)
			query_end(core, link, PAXOS_OUTCOME_NOT_CHOSEN);
		else if (query->retry <= core->now)
			query_send(core, query);
		else
			paxos_wake(core, min(query->retry, query->deadline));
		if (*link == value)
			link = &value->next;
	}
}

bool paxos_query_cancel(struct paxos_core *core, void *cookie)
{
	struct paxos_value **link = &core->queries;

	while (*link && query_in(*link)->cookie != cookie)
		link = &(*link)->next;
	if (!*link)
		return false;
	query_free(core, link);
	return true;
}

/* The leader, its ballot or the epoch is changing. */
void paxos_queries_end(struct paxos_core *core)
{
	while (core->queries)
		query_end(core, &core->queries, PAXOS_OUTCOME_NOT_CHOSEN);
}
