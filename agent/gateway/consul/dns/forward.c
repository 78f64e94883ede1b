// SPDX-License-Identifier: GPL-2.0
/*
 * Equal questions share a lookup. That also ends a forwarding loop: the question that comes back
 * waits for itself, until the next recursor is asked.
 */
#include <errno.h>
#include <sodium.h>
#include <string.h>
#include <unistd.h>
#include "../options.h"
#include "base/metrics.h"
#include "base/say.h"
#include "forward.h"
#include "gateway/buffer.h"
#include "gateway/net/place.h"
#include "gateway/net/timer.h"
#include "gateway/refusal.h"
#include "message.h"

#define WAITERS_MOST	512
#define TIMEOUT		(2 * SECOND)

enum result { ANSWERED, FAILED, TIMED_OUT, RESULTS };

SLIST_HEAD(waiters, waiter);
LIST_HEAD(lookups, lookup);

/* Without a @source, it has failed. @next: the recursor to ask after this one. */
struct lookup {
	struct waiters waiters;
	sd_event_source *source;
	struct timer timer;
	struct buffer in;
	uint64_t began;
	unsigned int next;
	bool tcp;
	size_t length;

	LIST_ENTRY(lookup) link;
	uint8_t query[MESSAGE_QUERY_MOST];
};

static struct lookups lookups;
static union address recursors[SETTINGS_LIST];
static unsigned int n_recursors, n_waiters;
static uint64_t results[RESULTS];

static bool is_listener(const union address *recursor)
{
	static const uint8_t wildcard[sizeof(struct in6_addr)];
	union address own;
	unsigned int i;

	for (i = 0; i < options.n_dns_listen; i++) {
		if (place_address(options.dns_listen[i], &own) ||
		    address_port(&own) != address_port(recursor))
			continue;
		if (address_same(&own, recursor))
			return true;
		if (own.any.sa_family == AF_INET6 ?
		    !memcmp(&own.in6.sin6_addr, wildcard, sizeof(wildcard)) :
		    !own.in.sin_addr.s_addr && recursor->any.sa_family == AF_INET)
			return address_here(recursor);
	}
	return false;
}

int forward_configure(char *error, size_t size)
{
	unsigned int i;

	for (i = 0; i < options.n_recursors; i++) {
		const char *place = options.recursors[i];
		const char *should = place_address(place, &recursors[n_recursors]);

		if (should) {
			snprintf(error, size, "DNSRecursor = %s: must be %s", place, should);
			return EXIT_FAILURE;
		}
		if (is_listener(&recursors[n_recursors]))
			say_warning("DNSRecursor = %s is ignored: it is this gateway's DNSListen",
				    place);
		else
			n_recursors++;
	}
	return 0;
}

/* Loopback, link-local and private addresses: RFC 1918, 6598 and 4193. */
bool forward_offered(const union address *peer)
{
	const struct in6_addr *ipv6 = &peer->in6.sin6_addr;
	const uint8_t *ip = (const uint8_t *)&peer->in.sin_addr;

	if (!n_recursors)
		return false;
	if (peer->any.sa_family == AF_INET6) {
		if (!IN6_IS_ADDR_V4MAPPED(ipv6))
			return IN6_IS_ADDR_LOOPBACK(ipv6) || IN6_IS_ADDR_LINKLOCAL(ipv6) ||
			       (ipv6->s6_addr[0] & 0xfe) == 0xfc;
		ip = ipv6->s6_addr + 12;
	}
	return ip[0] == 127 || ip[0] == 10 || (ip[0] == 172 && (ip[1] & 0xf0) == 16) ||
	       (ip[0] == 192 && ip[1] == 168) || (ip[0] == 169 && ip[1] == 254) ||
	       (ip[0] == 100 && (ip[1] & 0xc0) == 64);
}

static void count(enum result result)
{
	__atomic_fetch_add(&results[result], 1, __ATOMIC_RELAXED);
}

static void disconnect(struct lookup *lookup)
{
	lookup->source = sd_event_source_disable_unref(lookup->source);
	buffer_free(&lookup->in);
	timer_cancel(&lookup->timer);
}

static void forget(struct timer *timer)
{
	struct lookup *lookup = owner_of(timer, struct lookup, timer);

	LIST_REMOVE(lookup, link);
	free(lookup);
}

static void finish(struct lookup *lookup, const uint8_t *response, size_t length)
{
	struct waiter *waiter;

	while ((waiter = SLIST_FIRST(&lookup->waiters))) {
		SLIST_REMOVE_HEAD(&lookup->waiters, link);
		n_waiters--;
		waiter->done(waiter, response, length);
	}
	disconnect(lookup);
	/* Remember a slow failure (RFC 9520), or the servers of a loop could restart each other. */
	if (!length && timer_now() - lookup->began > TIMEOUT / 2)
		timer_set(&lookup->timer, TIMEOUT, forget);
	else
		forget(&lookup->timer);
}

static bool ask_next(struct lookup *lookup);

static void fail_over(struct lookup *lookup, enum result result)
{
	count(result);
	disconnect(lookup);
	if (!ask_next(lookup))
		finish(lookup, NULL, 0);
}

static void time_out(struct timer *timer)
{
	fail_over(owner_of(timer, struct lookup, timer), TIMED_OUT);
}

/* This and receive() return the length of a response, 0 to wait, or -1. */
static ssize_t send_query(struct lookup *lookup, int fd)
{
	const size_t frame = lookup->tcp ? DNS_FRAME : 0;
	const ssize_t length = frame + lookup->length;
	uint8_t bytes[DNS_FRAME + MESSAGE_QUERY_MOST];

	randombytes_buf(lookup->query, sizeof(uint16_t));
	ldns_write_uint16(bytes, lookup->length);
	memcpy(bytes + frame, lookup->query, lookup->length);
	return send(fd, bytes, length, MSG_NOSIGNAL) == length &&
	       sd_event_source_set_io_events(lookup->source, EPOLLIN) >= 0 ? 0 : -1;
}

static ssize_t receive(struct lookup *lookup, int fd, const uint8_t **response)
{
	static uint8_t bytes[DNS_RESPONSE_MOST];
	const ssize_t n = read(fd, bytes, sizeof(bytes));
	struct buffer *in = &lookup->in;
	size_t length;

	if (n < 0)
		return errno == EAGAIN ? 0 : -1;
	*response = bytes;
	/* A stray or forged datagram must not end the wait. */
	if (!lookup->tcp)
		return message_answers(bytes, n, lookup->query) ? n : 0;
	buffer_add(in, bytes, n);
	if (!n || in->failed)
		return -1;
	if (in->length < DNS_FRAME)
		return 0;
	length = ldns_read_uint16(buffer_at(in));
	if (in->length < DNS_FRAME + length)
		return 0;
	*response = buffer_at(in) + DNS_FRAME;
	return message_answers(*response, length, lookup->query) ? (ssize_t)length : -1;
}

static int ready(sd_event_source *source, int fd, uint32_t revents, void *context)
{
	struct lookup *lookup = context;
	const uint8_t *response = NULL;
	const ssize_t n = revents & EPOLLOUT ? send_query(lookup, fd) :
					       receive(lookup, fd, &response);

	(void)source;
	if (n > 0 && message_is_final(response)) {
		count(ANSWERED);
		finish(lookup, response, n);
	} else if (n) {
		fail_over(lookup, FAILED);
	}
	return 0;
}

/* Each query has a socket of its own, and so a random port. */
static bool ask_next(struct lookup *lookup)
{
	const int type = (lookup->tcp ? SOCK_STREAM : SOCK_DGRAM) | SOCK_CLOEXEC | SOCK_NONBLOCK;

	while (lookup->next < n_recursors) {
		const union address *to = &recursors[lookup->next++];
		const int fd = socket(to->any.sa_family, type, 0);

		if (fd >= 0 && (!connect(fd, &to->any, address_size(to)) || errno == EINPROGRESS) &&
		    sd_event_add_io(consul->event, &lookup->source, fd, EPOLLOUT, ready,
				    lookup) >= 0) {
			sd_event_source_set_io_fd_own(lookup->source, true);
			timer_set(&lookup->timer, TIMEOUT, time_out);
			return true;
		}
		if (fd >= 0)
			close(fd);
		count(FAILED);
	}
	return false;
}

static struct lookup *lookup_get(const uint8_t *name, const struct question *question)
{
	struct lookup *lookup, new = { .tcp = question->tcp, .began = timer_now() };

	new.length = message_query(new.query, name, question);
	/* The first two bytes are the ID. */
	LIST_FOREACH(lookup, &lookups, link)
		if (lookup->length == new.length && lookup->tcp == new.tcp &&
		    !memcmp(lookup->query + 2, new.query + 2, new.length - 2))
			return lookup;
	lookup = malloc(sizeof(*lookup));
	if (!lookup)
		return NULL;
	*lookup = new;
	if (!ask_next(lookup)) {
		free(lookup);
		return NULL;
	}
	LIST_INSERT_HEAD(&lookups, lookup, link);
	return lookup;
}

bool forward_ask(struct waiter *waiter, const uint8_t *name, const struct question *question)
{
	struct lookup *lookup;

	if (n_waiters == WAITERS_MOST) {
		refusal_explain(LIMIT_IN_FLIGHT, "too many DNS queries wait for a DNSRecursor");
		return false;
	}
	lookup = lookup_get(name, question);
	if (!lookup || !lookup->source)
		return false;
	SLIST_INSERT_HEAD(&lookup->waiters, waiter, link);
	n_waiters++;
	return true;
}

void forward_metrics(struct metrics_page *page)
{
	static const char *const names[RESULTS] = { "answered", "failed", "timeout" };
	unsigned int i;

	metrics_family(page, "dns_recursor_queries_total", "counter",
		       "DNS queries to recursors, by their result.");
	for (i = 0; i < RESULTS; i++) {
		metrics_label(page, "result", "%s", names[i]);
		metrics_integer(page, __atomic_load_n(&results[i], __ATOMIC_RELAXED));
	}
}
