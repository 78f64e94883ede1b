// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <sys/queue.h>
#include "gateway/gateway.h"
#include "rescue.h"

#define AT_A_TIME 8

/**
 * struct rescue - the second attempt at @call
 * @finish: NULL until the first one was refused
 * @runs: it has left the queue
 * @items: those of @request, one more, and then their bytes
 */
struct rescue {
	struct store_call ask;
	struct store_call *call;
	store_done finish;
	bool runs;
	TAILQ_ENTRY(rescue) link;
	struct paxos_request request;
	struct paxos_item items[];
};

static TAILQ_HEAD(rescues, rescue) queue = TAILQ_HEAD_INITIALIZER(queue);
static unsigned int running;

/* The space is that very string if it is Prefix: see space_request(). */
static bool is_for_clients(const struct gateway *gateway, const struct paxos_request *request)
{
	return request->op == PAXOS_OP_TXN && request->space.at == gateway->settings.prefix;
}

static bool is_put(const struct paxos_item *item)
{
	return !item->target &&
	       (item->what == PAXOS_KV_OPERATION_PUT || item->what == PAXOS_KV_OPERATION_TOUCH ||
		item->what == PAXOS_KV_OPERATION_PUT_VALUE ||
		item->what == PAXOS_KV_OPERATION_PUT_LEASE);
}

bool rescue_grows(const struct gateway *gateway, const struct paxos_request *request)
{
	const struct paxos_item *item;
	size_t i = is_for_clients(gateway, request) ? request->n_items : 0;

	while (i--) {
		item = &request->items[i];
		if (gateway->marks_growth ? !item->target && item->what == PAXOS_KV_OPERATION_ROOM :
					    is_put(item))
			return true;
	}
	return false;
}

static void rescue_copy(uint8_t **to, struct paxos_bytes *bytes)
{
	if (!bytes->length)
		return;
	bytes->at = memcpy(*to, bytes->at, bytes->length);
	*to += bytes->length;
}

void rescue_prepare(const struct gateway *gateway, struct store_call *call,
		    const struct paxos_request *request)
{
	const size_t n = request->n_items;
	struct rescue *rescue;
	size_t i, size = 0;
	uint8_t *bytes;

	if (!gateway->marks_growth || call->reserve ||
	    (request->op != PAXOS_OP_GRANT && !is_for_clients(gateway, request)) ||
	    rescue_grows(gateway, request))
		return;
	for (i = 0; i < n; i++)
		size += request->items[i].key.length + request->items[i].value.length;
	rescue = malloc(sizeof(*rescue) + (n + 1) * sizeof(*rescue->items) + size);
	if (!rescue)
		return;
	*rescue = (struct rescue){ .call = call, .request = *request };
	if (n)
		rescue->request.items = rescue->items;
	bytes = (uint8_t *)(rescue->items + n + 1);
	for (i = 0; i < n; i++) {
		rescue->items[i] = request->items[i];
		rescue_copy(&bytes, &rescue->items[i].key);
		rescue_copy(&bytes, &rescue->items[i].value);
	}
	call->rescue = rescue;
}

static void rescue_answered(struct store_call *ask, const struct paxos_result *answer)
{
	const struct rescue *rescue = (struct rescue *)ask;
	const store_done finish = rescue->finish;
	struct store_call *call = rescue->call;

	rescue_end(call);
	finish(call, answer);
}

static void rescue_send(struct rescue *rescue)
{
	rescue->ask.reserve = PAXOS_KV_RESERVE_HALF;
	store_ask(rescue->call->store, &rescue->ask, &rescue->request, rescue_answered);
}

/* The reserve is half of the limit plus 4 MiB. New sessions may take only the latter. */
static void rescue_bound(struct store_call *ask, const struct paxos_result *info)
{
	struct rescue *rescue = (struct rescue *)ask;
	size_t at = rescue->request.n_items++;

	if (info->error) {
		rescue_answered(ask, info);
		return;
	}
	for (; at && rescue->items[at - 1].section == PAXOS_KV_SECTION_ELSE; at--)
		rescue->items[at] = rescue->items[at - 1];
	rescue->items[at] = (struct paxos_item){
		.section = PAXOS_KV_SECTION_THEN,
		.what = PAXOS_KV_OPERATION_ROOM,
		.number = info->info.limit / 2,
	};
	rescue_send(rescue);
}

static bool opens_session(const struct paxos_request *request)
{
	const struct paxos_item *item;
	size_t i;

	for (i = 0; i < request->n_items; i++) {
		item = &request->items[i];
		if (!item->target && item->what == PAXOS_KV_OPERATION_PUT && item->number)
			return true;
	}
	return false;
}

static void rescue_next(void)
{
	struct rescue *rescue = TAILQ_FIRST(&queue);

	if (!rescue || running == AT_A_TIME)
		return;
	TAILQ_REMOVE(&queue, rescue, link);
	rescue->runs = true;
	running++;
	if (opens_session(&rescue->request))
		store_ask_op(rescue->call->store, &rescue->ask, PAXOS_OP_INFO, rescue_bound);
	else
		rescue_send(rescue);
}

bool rescue_start(struct store_call *call, store_done finish)
{
	if (!call->rescue)
		return false;
	call->rescue->finish = finish;
	TAILQ_INSERT_TAIL(&queue, call->rescue, link);
	rescue_next();
	return true;
}

bool rescue_end(struct store_call *call)
{
	struct rescue *rescue = call->rescue;
	const bool started = rescue->finish;

	call->rescue = NULL;
	if (rescue->runs) {
		store_forget(call->store, &rescue->ask);
		running--;
		rescue_next();
	} else if (started) {
		TAILQ_REMOVE(&queue, rescue, link);
	}
	free(rescue);
	return started;
}
