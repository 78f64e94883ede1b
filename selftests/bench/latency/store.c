// SPDX-License-Identifier: GPL-2.0
/*
 * Requests through libpaxosclient:
 *
 *	put, get, propose
 *	scatter	a put of one of 2,000 keys
 *	watch	from the start of a put on the leader until the host has its event
 *	behind	a get, right after three puts of 1 MiB on the leader
 */
#include <poll.h>
#include "load.h"
#include "paxosclient.h"

/* Long enough that a slow request is measured, not cut off. */
#define TIMEOUT_MS	(PATIENCE_MS / 2)

static struct paxos_client *here, *leader;
static int own_host;
static struct paxos_item item;
static const struct paxos_request put = { .op = PAXOS_OP_TXN, .items = &item, .n_items = 1 };
/* The revisions of the last watched put and of the last event. */
static uint64_t written, seen;

static const char *error_of(const struct paxos_result *result)
{
	if (!result->error)
		return NULL;
	return *result->text ? result->text : strerror(-result->error);
}

static uint64_t revision_of(const struct paxos_result *result, const char *what)
{
	if (result->error)
		fail("%s: %s", what, error_of(result));
	return result->revision;
}

static struct paxos_client *connect_to(int host)
{
	const struct paxos_request barrier = { .op = PAXOS_OP_BARRIER };
	struct paxos_client *client;

	place_enter(host);
	client = paxos_client_open(0);
	load_need(client, "client");
	paxos_client_set_timeout(client, TIMEOUT_MS);
	revision_of(paxos_call(client, &barrier), "the first barrier");
	return client;
}

static int open_put(int host, uint32_t size)
{
	item = paxos_put(PAXOS_KV_SECTION_THEN, paxos_string("key"),
			 (struct paxos_bytes){ load_value, size }, 0);
	here = connect_to(host);
	return paxos_client_fd(here);
}

static int open_get(int host, uint32_t size)
{
	const int fd = open_put(host, size);

	written = revision_of(paxos_call(here, &put), "the first put");
	return fd;
}

/* A client opens its sockets on demand, in the namespace that the process is in by then. */
static int open_behind(int host, uint32_t size)
{
	open_get(LEADER, size);
	leader = here;
	own_host = host;
	return open_get(host, size);
}

static void receive(void)
{
	paxos_client_dispatch(here, 0);
}

static void changed(void *client, const struct paxos_result *result)
{
	load_done(client, error_of(result));
}

static void ask_put(struct client *client)
{
	load_need(paxos_submit(here, &put, changed, client), "put");
}

static void ask_scatter(struct client *client)
{
	static char key[] = "/loaded/0000000";
	static uint32_t drawn;

	drawn = (drawn + 773) % 2000;
	for (uint32_t rest = drawn, i = 2; i < 6; i++, rest /= 10)
		key[sizeof(key) - i] = '0' + rest % 10;
	item.key = (struct paxos_bytes){ key, sizeof(key) - 1 };
	ask_put(client);
}

static void ask_propose(struct client *client)
{
	const struct paxos_request propose = { .op = PAXOS_OP_PROPOSE, .value = item.value };

	load_need(paxos_submit(here, &propose, changed, client), "propose");
}

static void got(void *client, const struct paxos_result *result)
{
	const bool right = result->n_pairs == 1 && result->pairs->mod == written;

	load_done(client, error_of(result) ?: right ? NULL : "not the value that was put");
}

static void ask_get(struct client *client)
{
	const struct paxos_request get = { .op = PAXOS_OP_GET, .key = item.key };

	load_need(paxos_submit(here, &get, got, client), "get");
}

static void ask_behind(struct client *client)
{
	const struct paxos_item large = paxos_put(PAXOS_KV_SECTION_THEN, paxos_string("large"),
						  (struct paxos_bytes){ load_value, VALUE_MAX }, 0);
	const struct paxos_request request = { .op = PAXOS_OP_TXN, .items = &large, .n_items = 1 };
	int i;

	place_enter(LEADER);
	for (i = 0; i < 3; i++)
		revision_of(paxos_call(leader, &request), "a large put");
	place_enter(own_host);
	client->start = place_clock();
	ask_get(client);
}

static void take_event(void *unused, const struct paxos_result *result)
{
	revision_of(result, "watch");
	if (result->n_pairs)
		seen = result->pairs[result->n_pairs - 1].mod;
}

static void take_watched_put(void *unused, const struct paxos_result *result)
{
	written = revision_of(result, "the watched put");
}

static int open_watch(int host, uint32_t size)
{
	const int fd = open_behind(host, size);
	const struct paxos_request watch = {
		.op = PAXOS_OP_WATCH,
		.flags = PAXOS_F_FOLLOW,
		.key = item.key,
		.revision = written + 1,
	};

	load_need(paxos_submit(here, &watch, take_event, NULL), "watch");
	return fd;
}

static void ask_watch(struct client *client)
{
	struct pollfd inputs[] = {
		{ .fd = paxos_client_fd(here), .events = POLLIN },
		{ .fd = paxos_client_fd(leader), .events = POLLIN },
	};

	written = 0;
	seen = 0;
	load_need(paxos_submit(leader, &put, take_watched_put, NULL), "put");
	while (!seen && place_clock() - client->start < TIMEOUT_MS * 1000000ULL)
		if (poll(inputs, 2, TIMEOUT_MS) > 0)
			paxos_client_dispatch(inputs[0].revents ? here : leader, 0);
	load_done(client, seen ? NULL : "no event");
	while (!written)
		paxos_client_dispatch(leader, -1);
	if (seen && seen != written)
		fail("watch: the event is not that of the put");
	receive();
}

const struct operation store_operations[] = {
	{ "put", open_put, ask_put, receive },
	{ "scatter", open_put, ask_scatter, receive },
	{ "get", open_get, ask_get, receive },
	{ "propose", open_put, ask_propose, receive },
	{ "watch", open_watch, ask_watch, NULL },
	{ "behind", open_behind, ask_behind, receive },
	{ NULL },
};
