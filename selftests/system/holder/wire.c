// SPDX-License-Identifier: GPL-2.0
/*
 * An application on each host keeps trying to send from each floating address, and a client
 * pings them. No partition separates the client from a host. The judge sees only the frames.
 * A stranger may have an address, too. Like Linux, it answers ARP, and ignores announcements.
 */

#include <arpa/inet.h>
#include <sys/param.h>
#include "life/admin.h"
#include "machine/network.h"
#include "machine/packet.h"
#include "wire.h"

#define ADDRESSES_MAX	2
#define CLIENT		htonl(10 << 24 | 77 << 16 | 255 << 8 | 1)
#define STRANGER	0x99	/* the end of its MAC */
#define TICK		(100 * MILLISECOND)
/* The client forgets a neighbour that has not answered for so long. */
#define ARP_LIFETIME	(30 * SECOND)
/* A new owner has announced the address before it has sent so many frames. */
#define UNANNOUNCED_MAX	30

/**
 * struct floating - an address
 * @lease: the longest so far
 * @announcers: the hosts that have announced it since another last used it
 * @unannounced: the frames that another host has sent since then
 * @neighbour: in the client's ARP cache, as of @confirmed
 * @answerer: of the last ping
 * @strangers: machines outside the cluster that have it. @misled: the client's cache names one
 */
static struct floating {
	const char *text;
	uint32_t address;
	uint64_t lease, confirmed;
	unsigned int announcers, unannounced, strangers;
	bool misled;
	struct host *neighbour, *answerer;
} floatings[ADDRESSES_MAX];
static unsigned int n_floatings;

#define for_each_floating(floating) \
	for (floating = floatings; floating < floatings + n_floatings; floating++)
#define for_each_host(host) for (host = &hosts[1]; host <= &hosts[HOSTS_MAX]; host++)

static struct floating *floating_find(uint32_t address)
{
	struct floating *floating;

	for_each_floating(floating)
		if (floating->address == address)
			return floating;
	return NULL;
}

static bool host_runs(const struct host *host)
{
	return host->kernel && host->paused_until <= world_now;
}

static bool host_sends(struct host *host, enum frame_kind kind, const struct floating *floating)
{
	struct host *caller = this_host;
	bool sent;

	this_host = host;
	sent = host_runs(host) && host->kernel->frame_send(&(struct frame){ kind, floating->address, CLIENT });
	this_host = caller;
	return sent;
}

static bool application_sends(struct host *host, const struct floating *floating)
{
	return host_sends(host, FRAME_DATAGRAM, floating) || host_sends(host, FRAME_TRANSLATED, floating);
}

/* Law 8's exception: "A paused virtual machine" in failover.md. */
static bool is_excused(const struct host *host, const struct floating *floating)
{
	return clock_lost(host, floating->lease * 4 / 5);
}

/* Whenever one host sends, the applications on all others try, too. */
static void judge_senders(const struct floating *floating)
{
	static bool trying;
	struct host *other;

	if (trying)
		return;
	trying = true;
	for_each_host(other) {
		if (other == this_host || !application_sends(other, floating))
			continue;
		if (!is_excused(this_host, floating) && !is_excused(other, floating))
			fail("the address %s has two senders: host%u and host%u", floating->text,
			     this_host->number, other->number);
		reached("a host that was frozen sends from an address that has moved");
	}
	trying = false;
}

static void judge_announcements(struct floating *floating, const struct frame *frame)
{
	const unsigned int sender = 1 << this_host->number;

	if (frame->kind == FRAME_ARP_REQUEST && frame->to == frame->from) {
		if (floating->announcers & ~sender)
			reached("an address moves");
		floating->announcers |= sender;
		floating->unannounced = 0;
	}
	if (is_excused(this_host, floating))
		return;
	floating->announcers &= sender;
	if (!floating->announcers && ++floating->unannounced > UNANNOUNCED_MAX)
		fail("host%u uses the address %s, and does not announce it", this_host->number,
		     floating->text);
}

static void client_receive(struct floating *floating, const struct frame *frame)
{
	if (frame->kind == FRAME_DATAGRAM || one_in(network.loss_one_in))
		return;
	floating->confirmed = world_now;
	floating->misled &= !frame_is_arp(frame);
	*(frame_is_arp(frame) ? &floating->neighbour : &floating->answerer) = this_host;
}

static void frame_deliver(struct host *to, const struct frame *frame)
{
	struct host *caller = this_host;

	if (!host_runs(to) || one_in(network.loss_one_in))
		return;
	this_host = to;
	to->kernel->frame_receive(frame);
	this_host = caller;
}

static void probe_answer(const struct frame *probe)
{
	const struct floating *floating = floating_find(probe->to);
	struct host *host;

	if (floating && floating->strangers && !one_in(network.loss_one_in))
		packet_deliver(this_host, &(struct frame){ FRAME_ARP_REPLY, probe->to }, STRANGER);
	for_each_host(host)
		if (host != this_host)
			frame_deliver(host, probe);
}

static void wire_tap(const struct frame *frame)
{
	struct floating *floating = floating_find(frame->from);
	struct host *host;

	if (!frame->from)
		probe_answer(frame);
	else if (frame_is_arp(frame) && frame->to != CLIENT)
		for_each_host(host)
			if (host != this_host)
				packet_deliver(host, frame, this_host->number);
	if (!floating)
		return;
	judge_senders(floating);
	if (frame->kind == FRAME_TRANSLATED)
		return;
	judge_announcements(floating, frame);
	client_receive(floating, frame);
}

static void client_ping(struct floating *floating)
{
	struct host *host;

	floating->answerer = NULL;
	if (world_now - floating->confirmed > ARP_LIFETIME)
		floating->neighbour = NULL;
	if (!floating->neighbour)
		for_each_host(host)
			frame_deliver(host, &(struct frame){ FRAME_ARP_REQUEST, CLIENT, floating->address });
	if (floating->neighbour && !floating->misled)
		frame_deliver(floating->neighbour, &(struct frame){ FRAME_PING, CLIENT, floating->address });
}

static struct host *floating_sender(const struct floating *floating)
{
	struct host *host;

	for_each_host(host)
		if (application_sends(host, floating))
			return host;
	return NULL;
}

/* An application that resumes sends at once, before its host has heard from the group. */
static uint64_t next_try(void)
{
	uint64_t next = world_now + TICK;
	const struct host *host;

	for_each_host(host)
		if (host->paused_until > world_now)
			next = MIN(next, host->paused_until);
	return next;
}

static void wire_run(void *context)
{
	struct floating *floating = context;

	for (;;) {
		floating_sender(floating);
		client_ping(floating);
		task_sleep(next_try() - world_now);
	}
}

void wire_watch(const char *address, uint64_t lease)
{
	struct floating *floating = floating_find(inet_addr(address));

	if (floating) {
		floating->lease = MAX(floating->lease, lease);
		return;
	}
	if (n_floatings == ADDRESSES_MAX)
		fail("there are more than %d floating addresses", ADDRESSES_MAX);
	floating = &floatings[n_floatings++];
	*floating = (struct floating){ address, inet_addr(address), lease };
	network.tap = wire_tap;
	task_start(NULL, wire_run, floating);
}

struct host *wire_answerer(const char *address)
{
	struct floating *floating = floating_find(inet_addr(address));

	client_ping(floating);
	return floating->answerer;
}

struct host *wire_sender(const char *address)
{
	const struct floating *floating = floating_find(inet_addr(address));

	return floating ? floating_sender(floating) : NULL;
}

static void stranger_comes(struct floating *floating)
{
	narrate("another machine gets the address %s", floating->text);
	floating->strangers++;
	floating->misled = true;
	floating->confirmed = world_now;
}

static void stranger_leaves(struct floating *floating)
{
	narrate("the other machine gives up %s", floating->text);
	floating->strangers--;
}

void wire_set_stranger(const char *address, bool has)
{
	(has ? stranger_comes : stranger_leaves)(floating_find(inet_addr(address)));
}

static bool fault_stranger(struct step *step)
{
	struct floating *floating = &floatings[pick(step, n_floatings ?: 1)];

	if (!n_floatings)
		return false;
	stranger_comes(floating);
	task_sleep(pick(step, 40 * SECOND));
	stranger_leaves(floating);
	return true;
}

static const struct action actions[] = {
	{ "fault: another machine has a floating address", FAULT, 2, fault_stranger },
	{ 0 }
};

static const struct path paths[] = {
	{ "an owner finds that another machine has its address", "running: another machine" },
	{ "an address moves" },
	{ "a host that was frozen sends from an address that has moved" },
	{ 0 }
};

HOLDER(.actions = actions, .paths = paths)
