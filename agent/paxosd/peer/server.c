// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>
#include "base/say.h"
#include "peer/keys.h"
#include "peer/route.h"
#include "peer/server.h"
#include "peer/transport.h"
#include "runtime/wait.h"

#define NS_PER_S	1000000000ULL
#define HELLO_NS	(3 * NS_PER_S)	/* for a client to say who it is */
#define IDLE_NS		(30 * NS_PER_S)	/* without a byte in or out */
#define TELL_NS		(60 * NS_PER_S)

_Static_assert(LINKS + GUESTS_MAX <= WAIT_MAX, "one wait for all sockets");

/* @told: when a warning was last logged */
static struct server {
	const struct peer_handler *const *handlers;
	struct frame_party party;
	uint64_t told;
	struct guest guests[GUESTS_MAX];
} server;

#define for_each_handler(at) \
	for (const struct peer_handler *const *at = server.handlers; *at; at++)

/* Mark the entry as free. -1 means not open, because 0 is a file descriptor. */
static void vacate(struct guest *guest)
{
	sodium_memzero(guest, sizeof(*guest));
	guest->fd = -1;
	guest->awaits = -1;
	guest->index = guest - server.guests;
}

static void dismiss(struct guest *guest)
{
	if (guest->fd < 0)
		return;
	close(guest->fd);
	for_each_handler(handler)
		if ((*handler)->close)
			(*handler)->close(guest);
	free(guest->out);
	vacate(guest);
}

bool server_may_warn(void)
{
	const uint64_t now = agent_now();

	if (server.told && now - server.told < TELL_NS)
		return false;
	server.told = now;
	return true;
}

static void distrust(struct guest *guest, enum frame_fault fault)
{
	if (!server_may_warn())
		fault = FRAME_FINE;
	/* A host that has just been added may know that before this one does. */
	if (fault == FRAME_MEMBER && guest->stranger)
		say_about(LOG_NOTICE, SAY(.peer = guest->claims),
			  "a host connected over TCP as member %u, which is not a member as far as this host knows: the connection is closed. If it has just been added, it will try again",
			  guest->claims);
	else if (fault && guest->id)
		say_about(LOG_WARNING, SAY(.peer = guest->id),
			  "member %u sent something over TCP that is %s: the connection is closed",
			  guest->id, frame_fault_name(fault));
	else if (fault)
		say_warning("a client that connected over TCP sent something that is %s: the connection is closed",
			    frame_fault_name(fault));
	dismiss(guest);
}

static bool goes_before(const struct guest *a, const struct guest *b)
{
	if (a->expendable != b->expendable)
		return a->expendable;
	return a->moved < b->moved;
}

/*
 * Find a free entry, or drop an expendable connection, or the one
 * that has been anonymous for longest.
 */
static struct guest *place_for(void)
{
	struct guest *oldest = NULL, *guest;
	unsigned int i;

	for (i = 0; i < GUESTS_MAX; i++) {
		guest = &server.guests[i];
		if (guest->fd < 0)
			return guest;
		if (!guest->id && guest->awaits < 0 &&
		    (!oldest || goes_before(guest, oldest)))
			oldest = guest;
	}
	if (oldest)
		dismiss(oldest);
	return oldest;
}

/*
 * Expect a greeting with the key of this host, or, if @other, with the one that it
 * accepts as well. False: there is none.
 */
static bool greet_with(struct guest *guest, bool other)
{
	if (!keys_frame(other, &guest->keys))
		return false;
	frame_begin(&guest->asks, &guest->answers, &guest->keys);
	return true;
}

static void welcome(enum link link)
{
	const int fd = links_accept(link);
	struct guest *guest;

	if (fd < 0)
		return;
	guest = place_for();
	if (guest)
		guest->out = malloc(FRAME_ROOM + FRAME_SIZE_MAX);
	if (!guest || !guest->out) {
		close(fd);
		return;
	}
	guest->fd = fd;
	guest->moved = agent_now();
	guest->link = link;
	greet_with(guest, false);
}

void guest_send(struct guest *guest, uint8_t type, uint32_t length)
{
	guest->out_at = FRAME_ROOM;
	guest->out_size = frame_seal(&guest->answers, guest->out, type, length);
}

void guest_identify(struct guest *guest)
{
	unsigned int i;

	guest->id = guest->claims;
	/* A host that connects again has given up its former connection. */
	for (i = 0; i < GUESTS_MAX; i++)
		if (&server.guests[i] != guest && server.guests[i].fd >= 0 &&
		    server.guests[i].id == guest->id &&
		    route_same_peer(server.guests[i].fd, guest->fd))
			dismiss(&server.guests[i]);
}

enum frame_fault guest_decline(struct guest *guest)
{
	shutdown(guest->fd, SHUT_RDWR);
	return FRAME_FINE;
}

static enum frame_fault take_request(struct guest *guest, const struct frame *frame)
{
	const struct peer_handler *found = NULL;

	for_each_handler(handler)
		if (frame->type < FRAME_TYPES && (*handler)->types >> frame->type & 1)
			found = *handler;
	if (guest->stranger && !(found && found->admits && found->admits(guest, frame)))
		return FRAME_MEMBER;
	if (!found || guest->pending)
		return FRAME_TYPE;
	guest->handler = found;
	return found->take(guest, frame);
}

static enum frame_fault take_hello(struct guest *guest, const struct frame *frame)
{
	struct frame_offer asker, offer = { .encrypts = keys_encrypt() };
	enum frame_fault fault;

	fault = frame_get_hello(frame, &server.party, NULL, &guest->claims,
				&asker);
	if (fault)
		return fault;
	guest->stranger = !(atomic_load(&transport.members) >> (guest->claims - 1) & 1);
	randombytes_buf(offer.nonce, sizeof(offer.nonce));
	guest_send(guest, FRAME_HELLO,
		   frame_put_hello(frame_payload(guest->out), &server.party,
				   guest->claims, &offer, &asker));
	frame_agree(&guest->asks, &guest->answers, &guest->keys, &asker, &offer);
	return FRAME_FINE;
}

static enum frame_fault take_frame(struct guest *guest)
{
	enum frame_fault fault;
	struct frame frame;

	fault = frame_open(&guest->asks, guest->in, guest->in_size, &frame);
	if (fault == FRAME_TAG && !guest->claims &&
	    greet_with(guest, true))
		fault = frame_open(&guest->asks, guest->in, guest->in_size,
				   &frame);
	guest->in_size = 0;
	if (fault)
		return fault;
	if (!guest->claims)
		return take_hello(guest, &frame);
	return take_request(guest, &frame);
}

static void hear(struct guest *guest)
{
	const size_t room = sizeof(guest->in) - FRAME_ROOM;
	enum frame_fault fault;
	size_t size;
	ssize_t n;

	size = frame_size(guest->in, guest->in_size, room);
	n = recv(guest->fd, guest->in + FRAME_ROOM + guest->in_size,
		 size - guest->in_size, 0);
	if (n <= 0) {
		if (!n || (errno != EAGAIN && errno != EINTR))
			dismiss(guest);
		return;
	}
	guest->in_size += n;
	size = frame_size(guest->in, guest->in_size, room);
	if (!size) {
		distrust(guest, FRAME_LENGTH);
		return;
	}
	if (guest->in_size < size)
		return;
	fault = take_frame(guest);
	if (fault)
		distrust(guest, fault);
	else if (route_bind(guest->claims, guest->link, guest->fd))
		dismiss(guest);
	else
		guest->moved = agent_now();
}

static void flush(struct guest *guest)
{
	ssize_t n = send(guest->fd, guest->out + guest->out_at, guest->out_size,
			 MSG_NOSIGNAL);

	if (n < 0) {
		if (errno != EAGAIN && errno != EINTR)
			dismiss(guest);
		return;
	}
	guest->out_at += n;
	guest->out_size -= n;
	guest->moved = agent_now();
}

/* A reload has turned encryption on since the greeting. The guest will connect again. */
static bool is_outdated(const struct guest *guest)
{
	return guest->claims && !guest->answers.encrypted && keys_encrypt();
}

static void attend(struct guest *guest, short events)
{
	const uint64_t patience = guest->id ? IDLE_NS : HELLO_NS;

	if (guest->awaits >= 0) {
		if (events && guest->handler->resume(guest))
			dismiss(guest);
		return;
	}
	if (events & (POLLERR | POLLNVAL) || is_outdated(guest) ||
	    route_bind(guest->claims, guest->link, guest->fd)) {
		dismiss(guest);
		return;
	}
	if (events & (POLLIN | POLLHUP) && !guest->out_size)
		hear(guest);
	else if (events & POLLOUT)
		flush(guest);
	if (guest->fd >= 0 && guest->pending && !guest->out_size && guest->handler->resume(guest))
		dismiss(guest);
	if (guest->fd >= 0 && guest->out_size)
		flush(guest);
	if (guest->fd >= 0 && agent_now() - guest->moved >= patience)
		dismiss(guest);
}

/* Fill in what to wait for, and return for how many ms. */
static int prepare(struct pollfd events[GUESTS_MAX])
{
	const struct guest *guest;
	int ms = -1, most;

	for (guest = server.guests; guest < server.guests + GUESTS_MAX; guest++) {
		events[guest->index].fd = guest->awaits >= 0 ? guest->awaits : guest->fd;
		events[guest->index].events = guest->out_size ? POLLOUT : POLLIN;
		if (guest->fd >= 0)
			ms = 1000;
	}
	for_each_handler(handler) {
		most = (*handler)->prepare ? (*handler)->prepare(server.guests) : -1;
		if (most >= 0 && (ms < 0 || most < ms))
			ms = most;
	}
	return ms;
}

/* Each guest that wants something gets one frame in turn. */
void server_run(const struct peer_handler *const handlers[])
{
	const struct config *config = &process.config;
	struct pollfd events[LINKS + GUESTS_MAX] = {
		{ .fd = transport.serve_socket, .events = POLLIN },
		{ .fd = transport.links.serve_events, .events = POLLIN },
	};
	unsigned int i;

	server = (struct server){
		.handlers = handlers,
		.party = { .group = config->group, .self = config->self, .members = ~0ULL },
	};
	for (i = 0; i < GUESTS_MAX; i++)
		vacate(&server.guests[i]);
	agent_lower_io_priority("serve");
	while (!agent_wait(events, LINKS + GUESTS_MAX, prepare(events + LINKS))) {
		for (i = 0; i < GUESTS_MAX; i++)
			if (server.guests[i].fd >= 0)
				attend(&server.guests[i], events[LINKS + i].revents);
		for (i = 0; i < LINKS; i++)
			if (events[i].revents)
				welcome(i);
	}
	for (i = 0; i < GUESTS_MAX; i++)
		dismiss(&server.guests[i]);
}
