// SPDX-License-Identifier: GPL-2.0
#include <stdarg.h>
#include <sys/param.h>
#include "membership/election/leadership.h"
#include "membership/health/judge.h"
#include "storage/probe.h"

#define PLACES_MAX	4	/* that one text names */
#define BUSY_RATE	100

/* A text that lists @n places. */
struct list {
	char *text;
	unsigned int n;
};

static void list_append(struct list *list, const char *text)
{
	const size_t at = strlen(list->text);

	snprintf(list->text + at, CONTROL_WARNING_SIZE - at, "%s", text);
}

__attribute__((format(printf, 2, 3)))
static void list_add(struct list *list, const char *format, ...)
{
	char text[400];
	va_list args;

	if (list->n++ > PLACES_MAX)
		return;
	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	list_append(list, list->n > 1 ? ", and " : "");
	list_append(list, list->n > PLACES_MAX ? "more" : text);
}

/* The members whose agents, and whose @hosts, somebody hears. */
static uint64_t running_agents(const struct health_facts *facts, uint64_t *hosts)
{
	uint64_t agents = 0, kernels = 0;
	uint8_t id;

	for_each_member(id, facts->witnesses) {
		agents |= facts->vitals[id].heartbeats;
		kernels |= facts->vitals[id].datagrams;
	}
	*hosts = (agents | kernels) & facts->members;
	return agents & facts->members;
}

/* For how many ms the disks of all voters have stalled, if there are several; or 0. */
static uint32_t shared_stall(const struct health_facts *facts)
{
	uint32_t least = __builtin_popcountll(facts->voters) > 1 ? UINT32_MAX : 0;
	uint8_t id;

	for_each_member(id, facts->voters)
		least = facts->heard & bit(id) && judge_stalled(facts, id) ?
			MIN(least, facts->vitals[id].stalled) : 0;
	return least;
}

static void find_stalled(const struct health_facts *facts, struct list *list)
{
	const uint32_t shared = shared_stall(facts);
	uint64_t hosts;
	const uint64_t agents = running_agents(facts, &hosts);
	uint8_t id;

	if (shared) {
		list_add(list, "the disks of all voters have stalled for %u s, perhaps on storage that they share, so all writes wait",
			 shared / 1000);
		return;
	}
	for_each_member(id, facts->heard | (hosts & ~agents)) {
		const struct vitals *vitals = &facts->vitals[id];

		if (vitals->error)
			list_add(list, "the disk of member %u fails (%s)", id,
				 strerror(vitals->error));
		else if (facts->heard & bit(id) && judge_stalled(facts, id))
			list_add(list, "the disk of member %u has stalled for %u s", id,
				 vitals->stalled / 1000);
	}
}

static void find_down(const struct health_facts *facts, struct list *list)
{
	uint64_t hosts;
	const uint64_t agents = running_agents(facts, &hosts);
	uint8_t id;

	for_each_member(id, facts->members & ~agents)
		list_add(list, hosts & bit(id) ?
			 "the kernel of member %u answers, but its agent is not heard" :
			 "member %u is down or cut off", id);
}

/* What does not get from one member to the other, or NULL. */
static const char *cut_traffic(const struct health_facts *facts, uint64_t agents, uint8_t from,
			       uint8_t to)
{
	static const char *const names[2][2] = {
		{ NULL, "heartbeats" }, { "datagrams of the kernel", "packets" },
	};
	const struct vitals *vitals = &facts->vitals[to];

	if (!(facts->witnesses & bit(to)))
		return NULL;
	return names[!(vitals->datagrams & bit(from))][!!(agents & ~vitals->heartbeats & bit(from))];
}

static void find_cuts(const struct health_facts *facts, struct list *list)
{
	uint64_t hosts;
	const uint64_t agents = running_agents(facts, &hosts);

	for (uint8_t to = 1; to <= PAXOS_NL_MEMBERS_MAX && facts->witnesses >> (to - 1); to++) {
		uint8_t from;

		for_each_member(from, hosts & ~facts->outdated) {
			const char *lost = cut_traffic(facts, agents, from, to);

			if (lost && lost != cut_traffic(facts, agents, to, from))
				list_add(list, "no %s get from member %u to member %u", lost,
					 from, to);
			else if (lost && from < to)
				list_add(list, "no %s pass between members %u and %u", lost,
					 from, to);
		}
	}
}

static void find_slow(const struct health_facts *facts, struct list *list)
{
	const uint64_t fastest = judge_fastest_disk(facts);
	const uint64_t limit = most(DISK_SLOW_US, SLOW_FACTOR * fastest);
	uint8_t id;

	for_each_member(id, facts->heard & facts->voters)
		if (facts->vitals[id].disk >= limit)
			list_add(list, "the disk of member %u takes %u ms for a sync (the fastest: %.1f ms)",
				 id, facts->vitals[id].disk / 1000, fastest / 1000.0);
}

static void find_loss(const struct health_facts *facts, struct list *list)
{
	uint8_t id;

	for_each_member(id, facts->heard)
		if (facts->vitals[id].lossy)
			list_add(list, "about %u %% of the packets from member %u to member %u are lost",
				 facts->vitals[id].loss, facts->vitals[id].lossy, id);
}

/* The status explains this member's own state better. */
static void find_unable(const struct health_facts *facts, struct list *list)
{
	uint8_t id;

	for_each_member(id, facts->heard & facts->voters & ~bit(facts->self)) {
		const enum unable why = facts->vitals[id].unable;

		if (why)
			list_add(list, "voter %u %s", id,
				 why == UNABLE_BEHIND ? "is too far behind to vote" :
				 why == UNABLE_STOPPING ? "has stopped its agent" :
				 why == UNABLE_STATE ? "has no usable copy of the state" :
						       "does not vote yet");
	}
	for_each_member(id, facts->heard & judge_awaited(facts))
		list_add(list, "member %u is catching up, and does not vote yet", id);
}

static bool tells_of_next_kernel(const struct vitals *vitals)
{
	return !strcmp(vitals->warning, "next_kernel");
}

/* This member has a warning of its own. Only one remedy is quoted, so that all members fit. */
static void find_next_kernel(const struct health_facts *facts, struct list *list)
{
	uint8_t id;

	for_each_member(id, facts->heard & ~bit(facts->self)) {
		const struct vitals *vitals = &facts->vitals[id];

		if (vitals->next_kernel && !list->n && tells_of_next_kernel(vitals))
			list_add(list, "on member %u, %s", id, vitals->text);
		else if (vitals->next_kernel)
			list_add(list, "member %u would not return from a reboot (run paxosd --check-kernel there)",
				 id);
	}
}

bool causes_find(const struct health_facts *facts, enum fault fault,
		 char text[CONTROL_WARNING_SIZE])
{
	static const struct {
		void (*find)(const struct health_facts *facts, struct list *list);
		const char *advice;
	} table[FAULTS] = {
		[FAULT_DISK_STALLED] = { find_stalled,
			". A member needs its disk to vote: check df, dmesg and the agent's journal on its host" },
		[FAULT_MEMBER_DOWN] = { find_down,
			". Check that host, its network, and systemctl status 'paxosd@*' there" },
		[FAULT_LINK_CUT] = { find_cuts,
			". Check the routes, and that firewalls pass UDP to the ports of Address and of the agent" },
		[FAULT_DISK_SLOW] = { find_slow,
			". Commits wait for such a disk when they need its vote: look for other I/O or errors on that host (iostat -x, dmesg)" },
		[FAULT_LINK_LOSS] = { find_loss,
			". Look for errors or congestion on that path (ip -s link, mtr)" },
		[FAULT_VOTER_UNABLE] = { find_unable, ". See paxosctl status on that host" },
		[FAULT_NEXT_KERNEL] = { find_next_kernel, "" },
	};
	struct list list = { .text = text };

	text[0] = '\0';
	table[fault].find(facts, &list);
	if (list.n)
		list_append(&list, table[fault].advice);
	return list.n;
}

/* One of each kind, while there is room. */
__attribute__((format(printf, 3, 4)))
static void note_add(struct control_health *health, const char *kind, const char *format, ...)
{
	struct control_warning *note;
	va_list args;

	for (note = health->causes; note < health->causes + health->n_causes; note++)
		if (!strcmp(note->kind, kind))
			return;
	if (health->n_causes == CONTROL_CAUSES_MAX)
		return;
	health->n_causes++;
	snprintf(note->kind, sizeof(note->kind), "%s", kind);
	va_start(args, format);
	vsnprintf(note->text, sizeof(note->text), format, args);
	va_end(args);
}

void causes_add_notes(const struct health_facts *facts, struct control_health *health)
{
	const struct vitals *all = facts->vitals;
	uint8_t id, busiest = facts->self;

	for_each_member(id, facts->heard) {
		if (all[id].warning[0] && strcmp(all[id].warning, all[facts->self].warning) &&
		    !tells_of_next_kernel(&all[id]))
			note_add(health, all[id].warning, "member %u warns: %s", id, all[id].text);
		if (all[id].rate > all[busiest].rate)
			busiest = id;
	}
	for_each_member(id, facts->heard)
		if (all[id].distant)
			note_add(health, "link_slow",
				 "the round trip from member %u to member %u has risen from %.1f to %u ms. Look for congestion or a changed route (mtr)",
				 id, all[id].distant, all[id].usual_rtt / 1000.0, all[id].rtt / 1000);
	if (all[busiest].rate >= BUSY_RATE)
		note_add(health, "busy_writer",
			 "the busiest writer is %s on member %u, with %u writes a second. If others are too slow, throttle it",
			 all[busiest].writer, busiest, all[busiest].rate);
}
