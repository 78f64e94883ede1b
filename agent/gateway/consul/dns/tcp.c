// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include <sys/socket.h>
#include <unistd.h>
#include "gateway/buffer.h"
#include "gateway/net/timer.h"
#include "gateway/refusal.h"
#include "server.h"

#define CLIENTS_MOST	256
#define IDLE		(10 * SECOND)	/* without a whole query */
#define OUTPUT_ENOUGH	16384
#define WAITING_MOST	8
#define FRAME		DNS_FRAME

/*
 * Nothing more is read until the socket has taken all of @out. Responses may overtake those that
 * are @waiting for other servers. A client that is gone has no @source, and is freed after them.
 */
struct client {
	sd_event_source *source;
	struct timer idle;
	struct buffer out;
	size_t length;
	union address peer;
	unsigned int waiting;
	bool ended;

	TAILQ_ENTRY(client) link;
	uint8_t in[FRAME + DNS_QUERY_MOST];
};

/* The one that has been idle longest is first. */
TAILQ_HEAD(clients, client);
static struct clients clients = TAILQ_HEAD_INITIALIZER(clients);
static unsigned int n_clients;

static void count_clients(int more)
{
	static struct gauge gauge;

	n_clients += more;
	refusal_gauge(&gauge, LIMIT_CONNECTIONS)->used = (double)n_clients / CLIENTS_MOST;
}

static void hang_up(struct client *client)
{
	TAILQ_REMOVE(&clients, client, link);
	count_clients(-1);
	timer_cancel(&client->idle);
	client->source = sd_event_source_disable_unref(client->source);
	buffer_free(&client->out);
	if (!client->waiting)
		free(client);
}

static void time_out(struct timer *timer)
{
	struct client *client = owner_of(timer, struct client, idle);

	if (client->waiting)
		timer_set(timer, IDLE, time_out);
	else
		hang_up(client);
}

static void enlist(struct client *client)
{
	TAILQ_INSERT_TAIL(&clients, client, link);
	timer_set(&client->idle, IDLE, time_out);
}

static size_t announced(const struct client *client)
{
	return client->length < FRAME ? 0 : client->in[0] << 8 | client->in[1];
}

static bool has_query(const struct client *client)
{
	return client->length >= FRAME + announced(client);
}

static bool can_answer(const struct client *client)
{
	return has_query(client) && client->waiting < WAITING_MOST;
}

static uint32_t awaited(const struct client *client)
{
	if (client->out.length || client->out.failed || can_answer(client))
		return EPOLLOUT;
	return has_query(client) || client->ended ? 0 : EPOLLIN;
}

static void add_response(struct client *client, const uint8_t *response, size_t length)
{
	const uint8_t frame[FRAME] = { length >> 8, length };

	buffer_add(&client->out, frame, FRAME);
	buffer_add(&client->out, response, length);
	TAILQ_REMOVE(&clients, client, link);
	enlist(client);
}

static void *client_hold(void *context)
{
	struct client *client = context;

	client->waiting++;
	return client;
}

/* This may run within serve(), so it leaves sending and hanging up to that. */
static void client_reply(void *held, const uint8_t *response, size_t length)
{
	struct client *client = held;

	client->waiting--;
	if (client->source) {
		add_response(client, response, length);
		sd_event_source_set_io_events(client->source, EPOLLOUT);
	} else if (!client->waiting) {
		free(client);
	}
}

static const struct transport tcp = { .tcp = true, .hold = client_hold, .reply = client_reply };

/* This and answer() return false if the connection must end. */
static bool receive(struct client *client, int fd)
{
	ssize_t n = read(fd, client->in + client->length, sizeof(client->in) - client->length);

	if (n < 0)
		return errno == EAGAIN;
	client->ended = !n;
	client->length += n;
	return announced(client) <= DNS_QUERY_MOST;
}

static void answer_one(struct client *client)
{
	static uint8_t response[DNS_RESPONSE_MOST];
	const size_t asked = announced(client);
	const size_t length = dns_resolve(&tcp, client, &client->peer, client->in + FRAME, asked,
					  response);

	client->length -= FRAME + asked;
	memmove(client->in, client->in + FRAME + asked, client->length);
	if (length)
		add_response(client, response, length);
}

static bool answer(struct client *client, int fd)
{
	struct buffer *out = &client->out;
	unsigned int i;
	ssize_t n;

	for (i = 0; i < DNS_BATCH && out->length < OUTPUT_ENOUGH && can_answer(client); i++) {
		answer_one(client);
		if (pace_overrun())
			break;
	}
	if (out->failed || !out->length)
		return !out->failed;
	n = send(fd, buffer_at(out), out->length, MSG_NOSIGNAL);
	if (n < 0)
		return errno == EAGAIN;
	buffer_drop(out, n);
	return true;
}

static int serve(sd_event_source *source, int fd, uint32_t revents, void *context)
{
	struct client *client = context;
	const uint32_t events = awaited(client);

	/* If nothing is awaited, the event is an error or a hangup. */
	(void)revents;
	if (!events || (events == EPOLLIN && !receive(client, fd)) || !answer(client, fd) ||
	    (!awaited(client) && !client->waiting) ||
	    sd_event_source_set_io_events(source, awaited(client)) < 0)
		hang_up(client);
	return 0;
}

static int resume(sd_event_source *source, uint64_t now, void *listener)
{
	(void)now;
	sd_event_source_set_enabled(listener, SD_EVENT_ON);
	sd_event_source_unref(source);
	return 0;
}

/* A client that cannot be accepted would wake the loop for ever. */
static void pause_listener(sd_event_source *listener)
{
	sd_event_source *timer;

	if (sd_event_add_time_relative(sd_event_source_get_event(listener), &timer, CLOCK_MONOTONIC,
				       SECOND / 10, 0, resume, listener) >= 0)
		sd_event_source_set_enabled(listener, SD_EVENT_OFF);
}

int dns_tcp_ready(sd_event_source *source, int fd, uint32_t revents, void *context)
{
	union address peer = { 0 };
	socklen_t size = sizeof(peer);
	const int accepted = accept4(fd, &peer.any, &size, SOCK_CLOEXEC | SOCK_NONBLOCK);
	struct client *client;

	(void)revents;
	(void)context;
	if (accepted < 0) {
		if (errno != EAGAIN && errno != ECONNABORTED)
			pause_listener(source);
		return 0;
	}
	client = calloc(1, sizeof(*client));
	if (!client || sd_event_add_io(sd_event_source_get_event(source), &client->source, accepted,
				       EPOLLIN, serve, client) < 0) {
		free(client);
		close(accepted);
		return 0;
	}
	sd_event_source_set_io_fd_own(client->source, true);
	client->peer = peer;
	enlist(client);
	count_clients(1);
	if (n_clients > CLIENTS_MOST) {
		refusal_note(LIMIT_CONNECTIONS);
		hang_up(TAILQ_FIRST(&clients));
	}
	return 0;
}
