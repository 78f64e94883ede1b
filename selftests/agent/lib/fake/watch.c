// SPDX-License-Identifier: GPL-2.0
/* Watches, which wait until they have events or their time is up. */
#include <linux/minmax.h>
#include <string.h>
#include "fake.h"

#define WATCH_MAX_MS	60000

/* With @over it answers even if there are no events. */
static int look(struct request *watch, bool over)
{
	const struct kv_store *store = member_store(watch);
	struct pairs pairs = { .answer = answer_begin(watch->header) };
	struct kv_range range;
	int error = read_range(watch, &range);
	const struct kv_span span = {
		.key = range.prefix,
		.key_len = range.prefix_len,
		.end = range.end,
		.end_len = range.end_len,
		.reach = range.end ? KV_REACH_BELOW :
			 number(watch->attrs[PAXOS_KV_A_EXACT]) ? KV_REACH_EXACT :
								  KV_REACH_PREFIX,
	};

	if (number(watch->attrs[PAXOS_KV_A_BEFORE]) && !fake.brief)
		pairs.history = store;
	pairs.large = number(watch->attrs[PAXOS_KV_A_LARGE]);
	pairs.long_keys = number(watch->attrs[PAXOS_KV_A_LONG]);
	/* Without a quorum, a member cannot know which revision is "now". */
	if (!watch->position.revision && member_leader(watch->port->member))
		watch->position.revision = store->applied + 1;
	while (error >= 0 && !pairs.size && !pairs.refused && watch->position.revision &&
	       watch->position.revision <= store->applied)
		error = kv_watch(store, &watch->position, &span, pairs_found, &pairs);
	if (error == -ESTALE)
		return refuse(watch, error, "compacted: history begins after revision %llu",
			      store->watched - 1);
	if (error < 0)
		return error;
	if (!pairs.size && pairs.refused)
		return refuse(watch, -EMSGSIZE, TOO_LARGE_TO_READ);
	if (!pairs.size && !over)
		return LATER;
	mnl_attr_put_u64(pairs.answer, PAXOS_KV_A_REVISION, watch->position.revision);
	mnl_attr_put_u32(pairs.answer, PAXOS_KV_A_SUB, watch->position.sub);
	return port_send(watch->port, pairs.answer);
}

int watch_start(struct request *request)
{
	const u64 timeout = number(request->attrs[PAXOS_KV_A_TIMEOUT]);
	struct replica *replica = request->replica;
	unsigned int *waiting = &replica->n_watches[request->port->member];
	struct request *watch;
	int result;

	if (*waiting >= WATCHES_MAX && !number(request->attrs[PAXOS_KV_A_RESERVE]))
		return refuse(request, -EAGAIN, "too many requests are under way");
	request->position.revision = number(request->attrs[PAXOS_KV_A_REVISION]);
	request->position.sub = number(request->attrs[PAXOS_KV_A_SUB]);
	request->until = fake.now + min(timeout, WATCH_MAX_MS);
	result = look(request, timeout == 1);
	if (result != LATER)
		return result;
	watch = request_keep(request);
	TAILQ_INSERT_TAIL(&replica->watches, watch, next);
	++*waiting;
	return LATER;
}

static void drop(struct request *watch)
{
	TAILQ_REMOVE(&watch->replica->watches, watch, next);
	watch->replica->n_watches[watch->port->member]--;
	free(watch);
}

void watches_tell(struct replica *replica)
{
	struct request *watch, *next;
	bool over;
	int result;

	for (watch = TAILQ_FIRST(&replica->watches); watch; watch = next) {
		next = TAILQ_NEXT(watch, next);
		over = fake.now >= watch->until;
		if (!over && watch->position.revision > member_store(watch)->applied)
			continue;
		result = look(watch, over);
		if (result == LATER)
			continue;
		port_ack(watch->port, watch->header, result, watch->text);
		drop(watch);
	}
}

void watches_drop(struct replica *replica, const struct port *port)
{
	struct request *watch, *next;

	for (watch = TAILQ_FIRST(&replica->watches); watch; watch = next) {
		next = TAILQ_NEXT(watch, next);
		if (watch->port == port)
			drop(watch);
	}
}
