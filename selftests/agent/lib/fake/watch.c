// SPDX-License-Identifier: GPL-2.0
/* Watches, which wait until they have events or their time is up. */
#include <linux/minmax.h>
#include <string.h>
#include "fake.h"

#define WATCH_MAX_MS	60000

struct events {
	struct kv_range range;
	struct pairs pairs;
};

static int order(const struct kv_pair *pair, const void *key, u16 len)
{
	return memcmp(pair->key, key, min(pair->key_len, len)) ?: pair->key_len - len;
}

static bool found(void *context, const struct kv_pair *pair)
{
	struct events *events = context;
	const struct kv_range *range = &events->range;

	if (range->end && (order(pair, range->prefix, range->prefix_len) < 0 ||
			   (range->end_len && order(pair, range->end, range->end_len) >= 0)))
		return true;
	return pairs_found(&events->pairs, pair);
}

/* With @over it answers even if there are no events. */
static int look(struct request *watch, bool over)
{
	const struct kv_store *store = &watch->replica->store;
	struct events events = { .pairs.answer = answer_begin(watch->header) };
	const struct kv_range *range = &events.range;
	int error = read_range(watch, &events.range);

	if (number(watch->attrs[PAXOS_KV_A_BEFORE]))
		events.pairs.history = store;
	while (error >= 0 && !events.pairs.size && watch->position.revision <= store->applied)
		error = kv_watch(store, &watch->position, range->prefix,
				 range->end ? 0 : range->prefix_len,
				 number(watch->attrs[PAXOS_KV_A_EXACT]), found, &events);
	if (error == -ESTALE)
		return refuse(watch, error, "compacted: history begins after revision %llu",
			      store->watched - 1);
	if (error < 0)
		return error;
	if (!events.pairs.size && !over)
		return LATER;
	mnl_attr_put_u64(events.pairs.answer, PAXOS_KV_A_REVISION, watch->position.revision);
	mnl_attr_put_u32(events.pairs.answer, PAXOS_KV_A_SUB, watch->position.sub);
	return answer_send(watch->port, events.pairs.answer);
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
	request->position.revision = number(request->attrs[PAXOS_KV_A_REVISION]) ?:
				     replica->store.applied + 1;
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
		if (!over && watch->position.revision > replica->store.applied)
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
