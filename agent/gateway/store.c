// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <linux/genetlink.h>
#include "etcd/cluster.h"
#include "lib/module_missing.h"
#include "common/netlink.h"
#include "gateway.h"
#include "group.h"
#include "hub.h"
#include "store.h"

#define CALLS	    4096	/* under way at most; a power of two */
#define MESSAGES    64		/* taken in one turn of the loop */
#define GROUP_US    1000000	/* how long the group's status is used */
#define AGAIN_US    20000	/* until what did not happen is tried again */
/* Netlink copies messages up to this size without mapping memory for them. */
#define TOGETHER    3500
#define RECEIVE_MAX (64 << 20)	/* answers that wait in the kernel */

/**
 * struct store - the socket and who waits for what
 * @calls: under way, at the place that their number gives
 * @n_calls, @n_watches: how many, and how many of these only wait for events
 * @again: questions that wait to be sent again, when @timer fires
 * @ready: those whose turn this is
 * @seq, @sent: the last numbers that were given to a question, and that were sent
 * @unsent: bytes of netlink.request that have not been sent yet, which happens
 *	    when @idle fires: when nothing else is to be done
 */
struct store {
	struct gateway *gateway;
	struct netlink netlink, status;
	struct group group;
	uint64_t group_at;
	sd_event_source *source, *timer, *idle;
	uint32_t seq, sent;
	uint64_t seen;
	size_t unsent;
	unsigned int n_calls, n_watches;
	struct store_call *calls[CALLS];
	struct store_call *again, *ready;
};

static uint64_t now_us(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000000ULL + now.tv_nsec / 1000;
}

uint64_t store_seen(const struct store *store)
{
	return store->seen;
}

const struct group *store_group(struct store *store)
{
	const uint64_t now = now_us();
	char error[256];

	/* If it cannot be read, what was known last has to do. */
	if (now - store->group_at > GROUP_US)
		group_read(&store->group, &store->status, error, sizeof(error));
	store->group_at = now;
	return &store->group;
}

void store_put_timeout(struct store_call *call, struct nlmsghdr *message)
{
	const uint64_t now = now_us();

	mnl_attr_put_u32(message, PAXOS_KV_A_TIMEOUT,
			 call->until > now ? (call->until - now) / 1000 + 1 : 1);
}

static void take_back(struct store *store, struct store_call *call)
{
	store->calls[call->seq % CALLS] = NULL;
	store->n_calls--;
	store->n_watches -= call->cmd == PAXOS_KV_CMD_WATCH;
	call->asked = false;
}

/* @error: answer then; 0: ask again. */
static void later(struct store *store, struct store_call *call, int error)
{
	if (!store->again) {
		sd_event_source_set_time(store->timer,
					 error ? 0 : now_us() + AGAIN_US);
		sd_event_source_set_enabled(store->timer, SD_EVENT_ONESHOT);
	}
	call->next = store->again;
	store->again = call;
	call->asked = true;
	call->seq = 0;
	call->error = error;
}

/* Answers were lost: nobody knows what became of the writes. */
static void lose_answers(struct store *store)
{
	struct store_call *call;
	unsigned int i;

	for (i = 0; i < CALLS; i++) {
		call = store->calls[i];
		if (!call)
			continue;
		take_back(store, call);
		later(store, call, call->read && now_us() < call->until ?
					   0 : -ETIMEDOUT);
	}
}

/* The kernel has not even seen those up to @last. */
static void keep_unsent(struct store *store, uint32_t last)
{
	struct store_call *call;

	while (store->sent != last) {
		store->sent++;
		call = store->calls[store->sent % CALLS];
		if (!call || call->seq != store->sent)
			continue;
		take_back(store, call);
		later(store, call, now_us() < call->until ? 0 : -ETIMEDOUT);
	}
}

static void flush(struct store *store, uint32_t last)
{
	const size_t length = store->unsent;

	store->unsent = 0;
	if (length && mnl_socket_sendto(store->netlink.socket,
					store->netlink.request, length) < 0)
		keep_unsent(store, last);
	store->sent = last;
}

static int on_idle(sd_event_source *source, void *context)
{
	struct store *store = context;

	(void)source;
	flush(store, store->seq);
	return 0;
}

/* A number for @call whose place is free; there is one. */
static void enlist(struct store *store, struct store_call *call)
{
	do
		store->seq++;
	while (!store->seq || store->calls[store->seq % CALLS]);
	call->seq = store->seq;
	call->asked = true;
	store->calls[call->seq % CALLS] = call;
	store->n_calls++;
	store->n_watches += call->cmd == PAXOS_KV_CMD_WATCH;
}

static struct nlmsghdr *build(struct store *store, struct store_call *call)
{
	uint8_t *at = (uint8_t *)store->netlink.request + store->unsent;
	struct nlmsghdr *message = mnl_nlmsg_put_header(at);
	struct genlmsghdr *header;

	message->nlmsg_type = store->netlink.family;
	message->nlmsg_flags = NLM_F_REQUEST | (call->part ? NLM_F_DUMP : 0);
	message->nlmsg_seq = call->seq;
	header = mnl_nlmsg_put_extra_header(message, sizeof(*header));
	header->cmd = call->cmd;
	header->version = PAXOS_KV_GENL_VERSION;
	mnl_attr_put_u32(message, PAXOS_KV_A_GROUP, store->group.number);
	if (call->write)
		call->write(call, message);
	return message;
}

static void send_call(struct store *store, struct store_call *call)
{
	const bool alone = store->n_calls == store->n_watches;
	struct nlmsghdr *message;
	size_t length;

	if (store->n_calls >= CALLS - 1) {
		later(store, call, now_us() < call->until ? 0 : -EAGAIN);
		return;
	}
	enlist(store, call);
	message = build(store, call);
	length = MNL_ALIGN(message->nlmsg_len);
	if (store->unsent && store->unsent + length > TOGETHER) {
		const size_t before = store->unsent;

		flush(store, call->seq - 1);
		memmove(store->netlink.request,
			(uint8_t *)store->netlink.request + before, length);
	}
	store->unsent += length;
	if (alone || store->unsent > TOGETHER)
		flush(store, call->seq);
	else
		sd_event_source_set_enabled(store->idle, SD_EVENT_ONESHOT);
}

void store_ask(struct store *store, struct store_call *call)
{
	call->until = now_us() + STORE_TIMEOUT * 1000ULL;
	send_call(store, call);
}

static bool unlist(struct store_call **at, struct store_call *call)
{
	for (; *at; at = &(*at)->next) {
		if (*at != call)
			continue;
		*at = call->next;
		call->asked = false;
		return true;
	}
	return false;
}

void store_forget(struct store *store, struct store_call *call)
{
	if (call->asked && call->seq)
		take_back(store, call);
	else if (call->asked && !unlist(&store->again, call))
		unlist(&store->ready, call);
}

static int on_timer(sd_event_source *source, uint64_t usec, void *context)
{
	struct store_answer failed = { .text = "" };
	struct store *store = context;
	struct store_call *call;

	(void)source, (void)usec;
	/* What has to wait once more arms the timer again. */
	store->ready = store->again;
	store->again = NULL;
	while ((call = store->ready)) {
		store->ready = call->next;
		call->asked = false;
		failed.error = call->error;
		if (call->error)
			call->done(call, &failed);
		else
			send_call(store, call);
	}
	return 0;
}

/* It has not happened, and may if it is tried again. */
static bool can_happen(const struct store_call *call, int error)
{
	if (now_us() + AGAIN_US >= call->until)
		return false;
	return error == -ENOLINK || error == -EUNATCH || error == -EAGAIN ||
	       error == -EBUSY || error == -ENOMEM;
}

/* What a program must know of an answer beyond the kernel's error. */
static int outcome(const struct store_answer *answer)
{
	const struct nlattr *is = answer->attrs[PAXOS_KV_A_OUTCOME];

	if (!is || netlink_u8(is) == PAXOS_NL_OUTCOME_CHOSEN)
		return 0;
	return netlink_u8(is) == PAXOS_NL_OUTCOME_NOT_CHOSEN ? -ENOLINK :
							       -ETIMEDOUT;
}

static void finish(struct store *store, struct store_call *call,
		   struct store_answer *found)
{
	take_back(store, call);
	if (can_happen(call, found->error)) {
		later(store, call, 0);
		return;
	}
	if (found->error == -ENOLINK || found->error == -EUNATCH)
		found->error = -ETIMEDOUT;
	call->done(call, found);
}

static const char *words(const struct nlmsghdr *message)
{
	const struct nlmsgerr *error = mnl_nlmsg_get_payload(message);
	size_t offset = sizeof(*error);
	const struct nlattr *attr;

	if (!(message->nlmsg_flags & NLM_F_ACK_TLVS))
		return "";
	if (!(message->nlmsg_flags & NLM_F_CAPPED))
		offset += MNL_ALIGN(mnl_nlmsg_get_payload_len(&error->msg));
	mnl_attr_for_each(attr, message, offset)
		if (mnl_attr_get_type(attr) == NLMSGERR_ATTR_MSG &&
		    mnl_attr_validate(attr, MNL_TYPE_NUL_STRING) >= 0)
			return mnl_attr_get_str(attr);
	return "";
}

static void parse(const struct nlmsghdr *message, struct store_answer *answer)
{
	const struct nlattr *attr;

	answer->message = message;
	mnl_attr_for_each(attr, message, sizeof(struct genlmsghdr))
		if (mnl_attr_get_type(attr) <= PAXOS_KV_A_MAX)
			answer->attrs[mnl_attr_get_type(attr)] = attr;
}

static void take_message(struct store *store, const struct nlmsghdr *message)
{
	struct store_call *call = store->calls[message->nlmsg_seq % CALLS];
	struct store_answer answer = { .text = "" };
	uint64_t revision;

	if (!call || call->seq != message->nlmsg_seq)
		return;
	if (message->nlmsg_type == NLMSG_ERROR ||
	    message->nlmsg_type == NLMSG_DONE) {
		if (mnl_nlmsg_get_payload_len(message) >= sizeof(int))
			memcpy(&answer.error, mnl_nlmsg_get_payload(message),
			       sizeof(int));
		if (message->nlmsg_type == NLMSG_ERROR) {
			answer.text = words(message);
			/* The log begins too late for this host's store. */
			if (answer.error == -ESTALE && !call->past)
				answer.error = -ENOTRECOVERABLE;
			/* The module says why; without it there is no family. */
			if (answer.error == -ENOENT && !answer.text[0])
				store->gateway->stops = store->gateway->lost = true;
		}
		finish(store, call, &answer);
		return;
	}
	if (message->nlmsg_type < NLMSG_MIN_TYPE)
		return;
	parse(message, &answer);
	if (call->part) {
		call->part(call, &answer);
		return;
	}
	answer.error = outcome(&answer);
	revision = netlink_u64(answer.attrs[PAXOS_KV_A_REVISION]);
	/* A watch names the next revision, which need not exist. */
	if (call->cmd != PAXOS_KV_CMD_WATCH && revision > store->seen)
		store->seen = revision;
	finish(store, call, &answer);
}

static int on_answers(sd_event_source *source, int fd, uint32_t events,
		      void *context)
{
	struct store *store = context;
	const struct nlmsghdr *message;
	int i, length;
	ssize_t n;

	(void)source, (void)events;
	for (i = 0; i < MESSAGES; i++) {
		n = recv(fd, store->netlink.answer, NETLINK_ANSWER_MAX,
			 MSG_DONTWAIT);
		if (n < 0 && errno == ENOBUFS)
			lose_answers(store);
		if (n <= 0)
			break;
		length = n;
		message = store->netlink.answer;
		for (; mnl_nlmsg_ok(message, length);
		     message = mnl_nlmsg_next(message, &length))
			take_message(store, message);
	}
	return 0;
}

static int listen_to(struct store *store, sd_event *event)
{
	const int most = RECEIVE_MAX, fd = netlink_fd(&store->netlink);
	int result;

	/* More than netlink_open_kv() asks for: many answers may be large. */
	setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &most, sizeof(most));
	result = sd_event_add_io(event, &store->source, fd, EPOLLIN, on_answers,
				 store);
	if (result >= 0)
		result = sd_event_add_time(event, &store->timer, CLOCK_MONOTONIC,
					   0, 1000, on_timer, store);
	if (result >= 0)
		result = sd_event_source_set_enabled(store->timer, SD_EVENT_OFF);
	if (result >= 0)
		result = sd_event_add_defer(event, &store->idle, on_idle, store);
	if (result >= 0)
		result = sd_event_source_set_enabled(store->idle, SD_EVENT_OFF);
	if (result >= 0)
		result = sd_event_source_set_priority(store->idle,
						      SD_EVENT_PRIORITY_IDLE);
	return result;
}

int store_start(struct gateway *gateway, char *error, size_t size)
{
	struct store *store = calloc(1, sizeof(*store));
	int result;

	gateway->store = store;
	if (!store) {
		snprintf(error, size, "out of memory");
		return EXIT_FAILURE;
	}
	store->gateway = gateway;
	if (netlink_open(&store->status)) {
		snprintf(error, size, "%s", store->status.error);
		return EXIT_FAILURE;
	}
	if (netlink_open_kv(&store->netlink)) {
		snprintf(error, size, "%s", store->netlink.error);
		return EXIT_FAILURE;
	}
	store->group.number = gateway->settings.group;
	if (group_read(&store->group, &store->status, error, size))
		return EXIT_FAILURE;
	if (store->group.too_old) {
		snprintf(error, size, MODULE_TOO_OLD);
		return EXIT_FAILURE;
	}
	result = listen_to(store, gateway->event);
	if (result < 0) {
		snprintf(error, size, "cannot listen to the kernel: %s",
			 strerror(-result));
		return EXIT_FAILURE;
	}
	cluster_start(gateway);
	return 0;
}

void store_stop(struct gateway *gateway)
{
	struct store *store = gateway->store;

	if (!store)
		return;
	/* Clients that waited for a lock have just left it, for example. */
	flush(store, store->seq);
	hub_stop();
	sd_event_source_disable_unref(store->source);
	sd_event_source_disable_unref(store->timer);
	sd_event_source_disable_unref(store->idle);
	netlink_close(&store->netlink);
	netlink_close(&store->status);
	free(store);
	gateway->store = NULL;
}
