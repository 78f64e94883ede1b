// SPDX-License-Identifier: GPL-2.0
/*
 * The serve thread and its connections from other members: it accepts and
 * authenticates them, and reads and writes their frames. log_request.c answers
 * the requests. The thread runs at low priority and sends no faster than
 * TransferRate.
 */

#include <errno.h>
#include <poll.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "common/say.h"
#include "peer/keys.h"
#include "peer/route.h"
#include "peer/server.h"
#include "sync/replica.h"

#define NS_PER_S	1000000000ULL
#define HELLO_NS	(3 * NS_PER_S)	/* for a client to say who it is */
#define IDLE_NS		(30 * NS_PER_S)	/* without a byte in or out */
#define SIGN_NS		(2 * NS_PER_S)	/* the asker gives up after ten */
#define TELL_NS		(60 * NS_PER_S)

/* Mark the entry as free. -1 means not open, because 0 is a file descriptor. */
static void vacate(struct guest *guest)
{
	sodium_memzero(guest, sizeof(*guest));
	guest->fd = -1;
}

static void dismiss(struct guest *guest)
{
	if (guest->fd < 0)
		return;
	close(guest->fd);
	request_close(&guest->request);
	free(guest->out);
	vacate(guest);
}

bool server_may_warn(struct server *server)
{
	const uint64_t now = agent_now();

	if (server->told && now - server->told < TELL_NS)
		return false;
	server->told = now;
	return true;
}

static void distrust(struct server *server, struct guest *guest,
		     enum frame_fault fault)
{
	if (!server_may_warn(server))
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

static int new_guest(struct guest *guest, int fd)
{
	guest->out = malloc(FRAME_ROOM + FRAME_SIZE_MAX);
	if (!guest->out || request_open(&guest->request)) {
		free(guest->out);
		vacate(guest);
		return -1;
	}
	guest->fd = fd;
	guest->moved = agent_now();
	return 0;
}

static bool goes_before(const struct guest *a, const struct guest *b)
{
	if (a->request.asks_leases != b->request.asks_leases)
		return a->request.asks_leases;
	return a->moved < b->moved;
}

/*
 * Find a free entry, or drop a connection that only asks about leases, or the one
 * that has been anonymous for longest.
 */
static struct guest *place_for(struct server *server)
{
	struct guest *oldest = NULL, *guest;
	unsigned int i;

	for (i = 0; i < GUESTS_MAX; i++) {
		guest = &server->guests[i];
		if (guest->fd < 0)
			return guest;
		if (!guest->id && !guest->request.command.socket &&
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

static void welcome(struct server *server, enum link link)
{
	const int fd = links_accept(link);
	struct guest *guest;

	if (fd < 0)
		return;
	guest = place_for(server);
	if (!guest || new_guest(guest, fd)) {
		close(fd);
		return;
	}
	guest->link = link;
	greet_with(guest, false);
}

void guest_send(struct guest *guest, uint8_t type, uint32_t length)
{
	guest->out_at = FRAME_ROOM;
	guest->out_size = frame_seal(&guest->answers, guest->out, type, length);
}

void guest_identify(struct server *server, struct guest *guest)
{
	unsigned int i;

	guest->id = guest->claims;
	/* A host that connects again has given up its former connection. */
	for (i = 0; i < GUESTS_MAX; i++)
		if (&server->guests[i] != guest && server->guests[i].fd >= 0 &&
		    server->guests[i].id == guest->id &&
		    route_same_peer(server->guests[i].fd, guest->fd))
			dismiss(&server->guests[i]);
}

static enum frame_fault take_hello(struct server *server, struct guest *guest,
				   const struct frame *frame)
{
	struct frame_offer asker, offer = { .encrypts = keys_encrypt() };
	enum frame_fault fault;

	fault = frame_get_hello(frame, &server->party, NULL, &guest->claims,
				&asker);
	if (fault)
		return fault;
	guest->stranger = !(atomic_load(&transport.members) >> (guest->claims - 1) & 1);
	randombytes_buf(offer.nonce, sizeof(offer.nonce));
	guest_send(guest, FRAME_HELLO,
		   frame_put_hello(frame_payload(guest->out), &server->party,
				   guest->claims, &offer, &asker));
	frame_agree(&guest->asks, &guest->answers, &guest->keys, &asker, &offer);
	return FRAME_FINE;
}

static enum frame_fault take_frame(struct server *server, struct guest *guest)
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
		return take_hello(server, guest, &frame);
	return request_take(server, guest, &frame);
}

static void hear(struct server *server, struct guest *guest)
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
		distrust(server, guest, FRAME_LENGTH);
		return;
	}
	if (guest->in_size < size)
		return;
	fault = take_frame(server, guest);
	if (fault)
		distrust(server, guest, fault);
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

/* What to wait for: the guest, or the kernel, which answers by the time-out. */
static struct pollfd waits_for(const struct guest *guest)
{
	const struct netlink *command = &guest->request.command;

	return (struct pollfd){
		.fd = command->socket ? netlink_fd(command) : guest->fd,
		.events = guest->out_size ? POLLOUT : POLLIN,
	};
}

/*
 * To find one value, the thread may have to read more than the rate allows for
 * several seconds. Later transfers are slower to make up for that. But the
 * guest must not take this member for dead meanwhile, so it gets a frame in
 * time.
 */
static bool may_have_more(const struct server *server,
			  const struct guest *guest)
{
	return server->budget.left > 0 || agent_now() - guest->moved >= SIGN_NS;
}

/* A reload has turned encryption on since the greeting. The guest will connect again. */
static bool is_outdated(const struct guest *guest)
{
	return guest->claims && !guest->answers.encrypted && keys_encrypt();
}

static void attend(struct server *server, struct guest *guest, short events)
{
	const uint64_t patience = guest->id ? IDLE_NS : HELLO_NS;

	if (guest->request.command.socket) {
		if (events)
			request_finish_relay(guest);
		return;
	}
	if (events & (POLLERR | POLLNVAL) || is_outdated(guest) ||
	    route_bind(guest->claims, guest->link, guest->fd)) {
		dismiss(guest);
		return;
	}
	if (events & (POLLIN | POLLHUP) && !guest->out_size)
		hear(server, guest);
	else if (events & POLLOUT)
		flush(guest);
	if (guest->fd >= 0 && guest->request.wants && !guest->out_size &&
	    may_have_more(server, guest) && request_continue(server, guest))
		dismiss(guest);
	if (guest->fd >= 0 && guest->out_size)
		flush(guest);
	if (guest->fd >= 0 && agent_now() - guest->moved >= patience)
		dismiss(guest);
}

/* ms until there is something to do even without an event; -1: there is not. */
static int time_out(const struct server *server)
{
	bool guests = false;
	unsigned int i;

	for (i = 0; i < GUESTS_MAX; i++) {
		const struct guest *guest = &server->guests[i];

		if (guest->fd < 0)
			continue;
		guests = true;
		if (guest->request.wants && !guest->out_size)
			return server->budget.left > 0 ? 0 : 10;
	}
	return guests || server->holding ? 1000 : -1;
}

static uint64_t connected_members(const struct server *server)
{
	uint64_t members = 0;
	unsigned int i;

	for (i = 0; i < GUESTS_MAX; i++)
		if (server->guests[i].id)
			members |= 1ULL << (server->guests[i].id - 1);
	return members;
}

/* Each guest that wants something gets one frame in turn. */
static void loop(struct server *server)
{
	struct pollfd events[GUESTS_MAX + 3] = {
		{ .fd = process.stop, .events = POLLIN },
		{ .fd = transport.serve_socket, .events = POLLIN },
		{ .fd = transport.links.serve_events, .events = POLLIN },
	};
	unsigned int i;

	for (;;) {
		for (i = 0; i < GUESTS_MAX; i++)
			events[i + 3] = waits_for(&server->guests[i]);
		if (poll(events, GUESTS_MAX + 3, time_out(server)) < 0) {
			if (errno == EINTR)
				continue;
			agent_fail("cannot poll: %s", strerror(errno));
			return;
		}
		if (events[0].revents)
			return;
		budget_refill(&server->budget, atomic_load(&process.transfer_rate),
			      agent_now(), wal_index_bytes(&storage.index));
		for (i = 0; i < GUESTS_MAX; i++)
			if (server->guests[i].fd >= 0)
				attend(server, &server->guests[i], events[i + 3].revents);
		server->holding = holds_update(server->holds, connected_members(server));
		for (i = 0; i < LINKS; i++)
			if (events[i + 1].revents)
				welcome(server, i);
	}
}

void *log_server_run(void *unused __attribute__((unused)))
{
	const struct config *config = &process.config;
	struct server server = {
		.party = { .group = config->group, .self = config->self, .members = ~0ULL },
		.budget = { .refilled = agent_now(),
			    .logged = wal_index_bytes(&storage.index) },
	};
	unsigned int i;

	for (i = 0; i < GUESTS_MAX; i++)
		vacate(&server.guests[i]);
	agent_lower_priority("serve");
	loop(&server);
	for (i = 0; i < GUESTS_MAX; i++)
		dismiss(&server.guests[i]);
	return NULL;
}
