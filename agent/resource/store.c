// SPDX-License-Identifier: GPL-2.0
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>
#include <linux/paxos_keys.h>
#include "resource/store.h"

#define TIMEOUT_MS	2000
#define WAIT_MS		60000	/* of a watch: the longest that the kernel allows */
#define AGAIN_MS	200	/* if there is no store to watch */

/* @call NULL: it has ended, and must begin again. */
struct store_watch {
	struct store_watch *next;
	struct paxos_call *call;
	char prefix[];
};

static int fail(struct store *store, int error, const char *text)
{
	snprintf(store->error, sizeof(store->error), "%s",
		 text ?: strerror(-error));
	return error;
}

int store_open(struct store *store, uint32_t group)
{
	struct epoll_event event = { .events = EPOLLIN };

	*store = (struct store){ .client = paxos_client_open(group) };
	if (!store->client)
		return fail(store, -errno, NULL);
	store->watcher = paxos_client_open(group);
	store->poll = epoll_create1(EPOLL_CLOEXEC);
	store->timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
	if (!store->watcher || store->poll < 0 || store->timer < 0 ||
	    epoll_ctl(store->poll, EPOLL_CTL_ADD, store->timer, &event) ||
	    epoll_ctl(store->poll, EPOLL_CTL_ADD,
		      paxos_client_fd(store->watcher), &event))
		return fail(store, -errno, NULL);
	paxos_client_set_timeout(store->client, TIMEOUT_MS);
	paxos_client_set_reserve(store->client, PAXOS_KV_RESERVE_ALL);
	paxos_client_set_reserve(store->watcher, PAXOS_KV_RESERVE_ALL);
	return 0;
}

void store_close(struct store *store)
{
	if (!store->client)
		return;
	while (store->watches)
		store_unwatch(store, store->watches->prefix);
	if (store->timer >= 0)
		close(store->timer);
	if (store->poll >= 0)
		close(store->poll);
	paxos_client_close(store->watcher);
	paxos_client_close(store->client);
	store->client = NULL;
}

const struct paxos_result *store_call(struct store *store,
				      struct paxos_request request)
{
	const struct paxos_result *result = paxos_call(store->client, &request);

	if (result->error == -ENOSPC)
		fail(store, result->error,
		     "the store is full: allow more with paxosctl kv limit");
	else if (result->error)
		fail(store, result->error, result->text);
	return result;
}

static int list(struct store *store, const char *key, uint32_t flags,
		bool quorum, store_visit visit, void *context)
{
	const struct paxos_result *result = store_call(store, (struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = flags | (quorum ? 0 : PAXOS_F_LOCAL),
		.key = paxos_string(key),
	});
	int stop = 0;
	size_t i;

	if (result->error)
		return result->error;
	/* The library says this once. Here it must last: a missing key would mean "fenced". */
	if (result->revision < store->seen)
		return fail(store, -ESTALE, "the store has gone back to an earlier revision");
	store->seen = result->revision;
	for (i = 0; i < result->n_pairs && !stop; i++) {
		const struct paxos_pair *from = &result->pairs[i];
		const struct store_pair pair = {
			from->key.at, from->value.at, from->value.length,
			from->create, from->mod, from->lease,
		};

		if (strncmp(pair.key, PAXOS_KEYS_DLM, strlen(PAXOS_KEYS_DLM)) ||
		    paxos_keys_owner(pair.key, from->key.length, pair.lease))
			stop = visit(context, &pair);
	}
	return stop;
}

int store_list(struct store *store, const char *prefix, bool quorum,
	       store_visit visit, void *context)
{
	return list(store, prefix, PAXOS_F_PREFIX, quorum, visit, context);
}

int store_get(struct store *store, const char *key, bool quorum,
	      store_visit visit, void *context)
{
	return list(store, key, 0, quorum, visit, context);
}

static struct paxos_item item_of(const struct store_change *change)
{
	const struct paxos_bytes value = { change->value, change->length };
	const struct paxos_bytes key = paxos_string(change->key);

	if (change->value)
		return paxos_put(PAXOS_KV_SECTION_THEN, key, value, change->lease);
	return paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE, key);
}

int store_txn(struct store *store, const struct store_if *ifs,
	      unsigned int n_ifs, const struct store_change *changes,
	      unsigned int n_changes)
{
	struct paxos_item *items = calloc(n_ifs + n_changes, sizeof(*items));
	const struct paxos_result *result;
	unsigned int i;

	if (!items)
		return fail(store, -ENOMEM, NULL);
	for (i = 0; i < n_ifs; i++)
		items[i] = paxos_if(PAXOS_KV_TARGET_MOD, paxos_string(ifs[i].key),
				    PAXOS_KV_RELATION_EQUAL, ifs[i].mod);
	for (i = 0; i < n_changes; i++)
		items[n_ifs + i] = item_of(&changes[i]);
	result = store_call(store, (struct paxos_request){
		.op = PAXOS_OP_TXN, .items = items, .n_items = n_ifs + n_changes,
	});
	free(items);
	if (result->error)
		return result->error;
	store->seen = result->revision;
	return result->succeeded;
}

/* --- Watches ---------------------------------------------------------------- */

static void watch_answered(void *context, const struct paxos_result *result)
{
	struct store_watch *watch = context;

	if (!result->partial)
		watch->call = NULL;
}

/* From what this host has applied by now, which needs no quorum. */
static int watch_begin(struct store *store, struct store_watch *watch)
{
	const struct paxos_result *now =
		store_call(store, (struct paxos_request){ .op = PAXOS_OP_INFO });

	if (now->error)
		return now->error;
	watch->call = paxos_submit(store->watcher, &(struct paxos_request){
		.op = PAXOS_OP_WATCH,
		.flags = PAXOS_F_PREFIX | PAXOS_F_FOLLOW,
		.timeout = WAIT_MS,
		.key = paxos_string(watch->prefix),
		.revision = now->revision + 1,
	}, watch_answered, watch);
	return watch->call ? 0 : fail(store, -ENOMEM, NULL);
}

static struct store_watch **watch_find(struct store *store, const char *prefix)
{
	struct store_watch **at = &store->watches;

	while (*at && strcmp((*at)->prefix, prefix))
		at = &(*at)->next;
	return at;
}

int store_watch(struct store *store, const char *prefix)
{
	struct store_watch **at = watch_find(store, prefix);
	int error;

	if (*at)
		return 0;
	*at = calloc(1, sizeof(**at) + strlen(prefix) + 1);
	if (!*at)
		return fail(store, -ENOMEM, NULL);
	strcpy((*at)->prefix, prefix);
	error = watch_begin(store, *at);
	if (error)
		store_unwatch(store, prefix);
	return error;
}

void store_unwatch(struct store *store, const char *prefix)
{
	struct store_watch **at = watch_find(store, prefix), *watch = *at;

	if (!watch)
		return;
	*at = watch->next;
	paxos_cancel(watch->call);
	free(watch);
}

int store_fd(const struct store *store)
{
	return store->poll;
}

/*
 * Whatever the watcher has to do counts as news. So while the kernel refuses a watch
 * because too many wait, each retry makes the caller look for itself.
 */
int store_changed(struct store *store)
{
	struct pollfd work = { paxos_client_fd(store->watcher), POLLIN, 0 };
	struct itimerspec again = { 0 };
	struct store_watch *watch;
	bool news = false;

	while (poll(&work, 1, 0) > 0 && !paxos_client_dispatch(store->watcher, 0))
		news = true;
	for (watch = store->watches; watch; watch = watch->next) {
		if (watch->call)
			continue;
		if (watch_begin(store, watch))
			again.it_value.tv_nsec = AGAIN_MS * 1000000L;
		else
			news = true;
	}
	/* This also clears a timer that has fired. */
	timerfd_settime(store->timer, 0, &again, NULL);
	return news && store->watches;
}
