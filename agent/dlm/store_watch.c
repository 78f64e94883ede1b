// SPDX-License-Identifier: GPL-2.0
/*
 * Watches of the store. The kernel answers each command once, with the place to
 * ask for next, so nothing is missed. If that place is gone (compacted, or the
 * group was made anew), the watch begins at the present, and that is news.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>
#include <linux/paxos_kv.h>
#include "dlm/store_watch.h"

#define WAIT_MS		60000	/* the longest that the kernel allows */
#define AGAIN_MS	200	/* if there is no store to watch */

/**
 * struct store_watch - a watch of one prefix
 * @revision: the place to ask for next
 * @sub: and within that revision
 * @asked: the kernel has the question
 * @crowded: the kernel has just refused it, because too many watches wait
 */
struct store_watch {
	struct store_watch *next;
	struct netlink netlink;
	uint64_t revision;
	uint32_t sub;
	bool asked;
	bool crowded;
	char prefix[];
};

int store_watches_begin(struct store *store)
{
	struct epoll_event event = { .events = EPOLLIN };

	store->poll = epoll_create1(EPOLL_CLOEXEC);
	store->timer = timerfd_create(CLOCK_MONOTONIC,
				      TFD_CLOEXEC | TFD_NONBLOCK);
	if (store->poll >= 0 && store->timer >= 0 &&
	    !epoll_ctl(store->poll, EPOLL_CTL_ADD, store->timer, &event))
		return 0;
	snprintf(store->error, sizeof(store->error), "cannot wait for news: %s",
		 strerror(errno));
	return -errno;
}

static void watch_free(struct store_watch *watch)
{
	netlink_close(&watch->netlink);
	free(watch);
}

void store_watches_end(struct store *store)
{
	struct store_watch *watch;

	while ((watch = store->watches)) {
		store->watches = watch->next;
		watch_free(watch);
	}
	if (store->timer >= 0)
		close(store->timer);
	if (store->poll >= 0)
		close(store->poll);
}

static int watch_ask(struct store *store, struct store_watch *watch)
{
	struct nlmsghdr *message;
	int error;

	message = store_begin(store, &watch->netlink, PAXOS_KV_CMD_WATCH,
			      WAIT_MS);
	mnl_attr_put(message, PAXOS_KV_A_KEY, strlen(watch->prefix),
		     watch->prefix);
	mnl_attr_put_u64(message, PAXOS_KV_A_REVISION, watch->revision);
	mnl_attr_put_u32(message, PAXOS_KV_A_SUB, watch->sub);
	error = netlink_send(&watch->netlink);
	watch->asked = !error;
	return error;
}

static int watch_open(struct store *store, struct store_watch *watch)
{
	struct epoll_event event = { .events = EPOLLIN, .data.ptr = watch };
	int error;

	netlink_close(&watch->netlink);
	error = netlink_open_kv(&watch->netlink);
	if (!error && epoll_ctl(store->poll, EPOLL_CTL_ADD,
				netlink_fd(&watch->netlink), &event))
		error = -errno;
	return error;
}

/* From what this host has applied by now. */
static int watch_from_now(struct store *store, struct store_watch *watch)
{
	int error = store_applied(store, &watch->revision);

	/* at first, or if the module was loaded anew */
	if (!error && watch->netlink.family != store->netlink.family)
		error = watch_open(store, watch);
	if (error)
		return error;
	watch->revision++;
	watch->sub = 0;
	return watch_ask(store, watch);
}

struct answer {
	struct store_watch *watch;
	bool any;
};

static int take_events(void *context, const struct nlmsghdr *message,
		       const struct nlattr *const attrs[])
{
	struct answer *answer = context;

	(void)message;
	answer->watch->revision = netlink_u64(attrs[PAXOS_KV_A_REVISION]);
	answer->watch->sub = netlink_u32(attrs[PAXOS_KV_A_SUB]);
	answer->watch->asked = false;
	answer->any = attrs[PAXOS_KV_A_PAIR];
	return 0;
}

/* Take an answer that is there, and ask again. 1: something has happened. */
static int watch_take(struct store *store, struct store_watch *watch)
{
	struct answer answer = { .watch = watch };
	int error;

	*watch->netlink.error = '\0';
	error = netlink_receive(&watch->netlink, take_events, &answer);
	/* without a reason it was a stale message */
	if (error == -EAGAIN && !*watch->netlink.error)
		return 0;
	watch->crowded = error == -EAGAIN;
	/* the answer is lost; the place is still the same */
	if (!error || error == -ENOBUFS)
		error = watch_ask(store, watch);
	if (error)
		watch->asked = false;
	return answer.any;
}

/* Begin the watches anew that could not go on; some may have to wait. */
static int mend(struct store *store)
{
	struct itimerspec again = { 0 };
	struct store_watch *watch;
	int news = 0;

	for (watch = store->watches; watch; watch = watch->next) {
		if (watch->asked)
			continue;
		if (watch->crowded || watch_from_now(store, watch))
			again.it_value.tv_nsec = AGAIN_MS * 1000000L;
		else
			news = 1;
		watch->crowded = false;
	}
	timerfd_settime(store->timer, 0, &again, NULL);
	return news;
}

static struct store_watch **find(struct store *store, const char *prefix)
{
	struct store_watch **at;

	for (at = &store->watches; *at; at = &(*at)->next)
		if (!strcmp((*at)->prefix, prefix))
			break;
	return at;
}

int store_watch(struct store *store, const char *prefix)
{
	struct store_watch *watch;
	int error;

	if (*find(store, prefix))
		return 0;
	watch = calloc(1, sizeof(*watch) + strlen(prefix) + 1);
	if (!watch) {
		snprintf(store->error, sizeof(store->error), "out of memory");
		return -ENOMEM;
	}
	strcpy(watch->prefix, prefix);
	error = watch_from_now(store, watch);
	if (error)
		snprintf(store->error, sizeof(store->error),
			 "cannot watch the store: %s", strerror(-error));
	if (error) {
		watch_free(watch);
		return error;
	}
	watch->next = store->watches;
	store->watches = watch;
	return 0;
}

void store_unwatch(struct store *store, const char *prefix)
{
	struct store_watch **at = find(store, prefix), *watch = *at;

	if (!watch)
		return;
	*at = watch->next;
	watch_free(watch);
}

int store_fd(const struct store *store)
{
	return store->poll;
}

int store_changed(struct store *store)
{
	struct epoll_event event;
	uint64_t times;
	int news = 0;

	while (epoll_wait(store->poll, &event, 1, 0) == 1)
		if (event.data.ptr)
			news |= watch_take(store, event.data.ptr);
		else if (read(store->timer, &times, sizeof(times)) < 0)
			break;
	return news | mend(store);
}
