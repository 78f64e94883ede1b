// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "base/clock.h"
#include "base/say.h"
#include "base/wrong.h"
#include "kernel.h"
#include "lockspaces.h"
#include "resource/inert.h"
#include "uevent.h"

#define PREFIX	 "dlm/view/"
#define KEY_MAX	 (sizeof(PREFIX) + KERNEL_NAME_MAX + 16)
#define SOON_MS	 500
#define LATER_MS 5000
#define ROUNDS	 64

/**
 * struct lockspace - one that this host or another one is in
 * @keys: what the store says; @damaged: in a way that makes no sense
 * @joins: a process waits until this host is in
 * @leaves: a process waits until it has left
 * @plocks_due: the server of POSIX locks does not know the members yet
 * @plan: the last step; it was tried first at @since
 * @why: what it waits for
 * @changes, @recoveries: for metrics
 */
struct lockspace {
	struct lockspace *next;
	char name[KERNEL_NAME_MAX + 1];
	struct view_keys keys;
	bool damaged;
	bool joins;
	bool leaves;
	bool taken_over;
	bool plocks_due;
	struct view_kernel kernel;
	struct view_plan plan;
	uint64_t since;
	uint64_t changes;
	uint64_t recoveries;
	char why[256];
};

static struct lockspace *find(struct dlm *dlm, const char *name, size_t length)
{
	struct lockspace *ls;

	for (ls = dlm->lockspaces; ls; ls = ls->next)
		if (!strncmp(ls->name, name, length) && !ls->name[length])
			return ls;
	ls = calloc(1, sizeof(*ls));
	if (!ls)
		return NULL;
	memcpy(ls->name, name, length);
	ls->kernel.id = dlm->members.self;
	ls->kernel.life = dlm->life;
	ls->next = dlm->lockspaces;
	dlm->lockspaces = ls;
	return ls;
}

/* Is it in this host's kernel? */
static bool is_here(const struct lockspace *ls)
{
	return ls->kernel.self.life || ls->leaves;
}

bool lockspaces_any(const struct dlm *dlm)
{
	const struct lockspace *ls;

	for (ls = dlm->lockspaces; ls; ls = ls->next)
		if (is_here(ls))
			return true;
	return false;
}

void lockspaces_free(struct dlm *dlm)
{
	struct lockspace *ls;

	while ((ls = dlm->lockspaces)) {
		dlm->lockspaces = ls->next;
		free(ls);
	}
}

/* --- What the kernel wants -------------------------------------------------- */

static void online(struct dlm *dlm, const char *name)
{
	struct lockspace *ls = find(dlm, name, strlen(name));

	if (!ls)
		return;
	ls->joins = true;
	ls->leaves = false;
	memset(&ls->kernel, 0, sizeof(ls->kernel));
	ls->kernel.id = dlm->members.self;
	ls->kernel.life = dlm->life;
	ls->kernel.self.life = dlm->life;
	/* Later than any earlier stay of this life, whoever noted that. */
	ls->kernel.self.since = clock_ms(CLOCK_BOOTTIME);
}

static void offline(struct dlm *dlm, const char *name, bool recover)
{
	struct lockspace *ls = find(dlm, name, strlen(name));

	if (!ls)
		return;
	ls->joins = false;
	ls->leaves = true;
	ls->kernel.self.life = 0;
	ls->kernel.withdrew |= recover;
}

/* A running lockspace goes on; for that, everybody has to stop once. */
static void take_over(void *context, const char *name)
{
	struct dlm *dlm = context;
	struct lockspace *ls = find(dlm, name, strlen(name));
	const enum uevent_what pending = uevent_pending(name);
	const struct view_host *self;

	if (!ls)
		return;
	if (is_here(ls)) {
		/* Only events were lost. */
		if (pending == UEVENT_OFFLINE && !ls->leaves)
			offline(dlm, name, false);
		else if (pending == UEVENT_ONLINE && !ls->joins)
			online(dlm, name);
		return;
	}
	kernel_members(name, ls->kernel.knows);
	self = &ls->kernel.knows[dlm->members.self];
	if (self->life && self->life != dlm->life)
		say_warning("lockspace %s: the kernel has another incarnation of this host on record",
			    name);
	if (pending == UEVENT_OFFLINE) {
		offline(dlm, name, false);
	} else if (pending == UEVENT_ONLINE || !self->life ||
		   !kernel_id(name)) {
		online(dlm, name);
	} else {
		ls->kernel.self = *self;
		ls->taken_over = true;
	}
}

void lockspaces_take_over(struct dlm *dlm)
{
	kernel_lockspaces(take_over, dlm);
	kernel_withdrawals();
}

void lockspaces_hear(struct dlm *dlm)
{
	struct uevent event;
	int result;

	while ((result = uevent_take(dlm->events, &event))) {
		if (result < 0) {
			lockspaces_take_over(dlm);
			continue;
		}
		if (event.what == UEVENT_ONLINE)
			online(dlm, event.name);
		else if (event.what == UEVENT_OFFLINE)
			offline(dlm, event.name, event.recover);
		else if (event.what == UEVENT_WITHDRAWN)
			kernel_withdrawals();
	}
}

/* --- One step ---------------------------------------------------------------- */

/* Set what the lockspace waits for. Returns 0: look again later. */
#define wait_for(ls, ...) wrong_with(0, (ls)->why, sizeof((ls)->why), __VA_ARGS__)

/* Returns 1 if the store has to be looked at again, or 0. */
static int change(struct dlm *dlm, struct lockspace *ls)
{
	const uint64_t lease = fence_lease(dlm->fence);
	char ifs_keys[2][KEY_MAX], keys[3][KEY_MAX];
	struct store_change changes[3];
	struct view_change change;
	struct store_if ifs[2];
	unsigned int i;
	int result;

	view_change(&ls->keys, &ls->kernel, &ls->plan, &change);
	for (i = 0; i < change.n_ifs; i++) {
		snprintf(ifs_keys[i], KEY_MAX, PREFIX "%s/%s", ls->name,
			 change.ifs[i].name);
		ifs[i] = (struct store_if){ ifs_keys[i], change.ifs[i].mod };
	}
	for (i = 0; i < change.n_puts; i++) {
		const char *value = change.puts[i].deleted ? NULL : change.text;
		const bool leased = change.puts[i].leased;

		if (leased && !lease)
			return wait_for(ls, "for a lease of this host");
		snprintf(keys[i], KEY_MAX, PREFIX "%s/%s", ls->name,
			 change.puts[i].name);
		changes[i] = (struct store_change){
			.key = keys[i],
			.value = value,
			.length = value ? strlen(value) : 0,
			.lease = leased ? lease : 0,
		};
	}
	result = store_txn(&dlm->store, ifs, change.n_ifs, changes,
			   change.n_puts);
	if (result >= 0 || result == PAXOS_UNKNOWN)
		return 1;
	return wait_for(ls, "for the group: %s", dlm->store.error);
}

/*
 * Armed before it is in any lockspace, and until it has left the last one. An
 * earlier paxos-dlm may have died in between.
 */
static int arm(struct dlm *dlm, bool armed)
{
	int error;

	if (dlm->armed_known && dlm->armed == armed)
		return 0;
	error = fence_arm(dlm->fence, armed);
	dlm->armed_known = !error;
	dlm->armed |= armed;
	if (!error)
		dlm->armed = armed;
	return error;
}

static int join(struct dlm *dlm, struct lockspace *ls)
{
	char why[sizeof(ls->why)];
	struct inert inert;
	int error;

	/* This host may be armed already. */
	if (!inert_read(dlm->store.client, PAXOS_F_LOCAL, &inert)->error && inert.cause)
		return wait_for(ls, "because %s", inert.why);
	error = arm(dlm, true);
	if (!error)
		return change(dlm, ls);
	fence_trouble(dlm->fence, why, sizeof(why));
	return wait_for(ls, "for this host's fencing: %s",
			*why ? why : strerror(-error));
}

/* The process that wants to join gets an error. */
static int refuse(struct lockspace *ls)
{
	say_error("lockspace %s: cannot join, because its GFS2 has withdrawn on this host: restart the host first",
		  ls->name);
	kernel_event_done(ls->name, -ESTALE);
	ls->joins = false;
	ls->kernel.self.life = 0;
	return 0;
}

static int leave(struct dlm *dlm, struct lockspace *ls)
{
	ls->kernel.withdrew |= kernel_withdrew(dlm->settings.cluster, ls->name);
	return change(dlm, ls);
}

/* The store knows that this host has left: let the process go on. */
static int end_leaving(struct dlm *dlm, struct lockspace *ls)
{
	plocks_gone(dlm->plocks, ls->keys.number);
	if (kernel_has(ls->name)) {
		kernel_stop(ls->name);
		kernel_forget(ls->name);
		kernel_event_done(ls->name, 0);
	}
	ls->leaves = false;
	if (ls->kernel.withdrew)
		say_warning("lockspace %s: left, because its GFS2 has withdrawn: the other hosts recover its journal. Restart this host before it mounts that filesystem again, and check it with fsck.gfs2 while no host has it mounted",
			    ls->name);
	else
		say_notice("lockspace %s: left", ls->name);
	return 0;
}

/* Tell the kernel where the hosts of the view are. 0, or the one it lacks. */
static uint8_t tell_hosts(struct dlm *dlm, const struct lockspace *ls)
{
	const struct view_host *hosts = ls->keys.view.in;
	struct members *members = &dlm->members;
	uint8_t id;

	for (id = 1; id < VIEW_HOSTS; id++) {
		if (!hosts[id].life || id == members->self)
			continue;
		if (!members->addresses[id].any.sa_family)
			members_get(&dlm->netlink, members->group, members);
		if (!members->addresses[id].any.sa_family ||
		    kernel_host(id, hosts[id].life, &members->addresses[id],
				false))
			return id;
		dlm->told[id] = members->addresses[id];
	}
	return 0;
}

static int stop(struct dlm *dlm, struct lockspace *ls)
{
	const uint8_t unknown = tell_hosts(dlm, ls);

	if (unknown)
		return wait_for(ls, "until the group has a member %u", unknown);
	if (kernel_stop(ls->name))
		return wait_for(ls, "for this host's kernel");
	ls->kernel.generation = 0;
	return change(dlm, ls);
}

static void tell_members(struct dlm *dlm, struct lockspace *ls)
{
	uint64_t lives[PLOCKS_HOSTS];
	uint8_t id;

	for (id = 0; id < VIEW_HOSTS; id++)
		lives[id] = ls->keys.view.in[id].life;
	ls->plocks_due = plocks_members(dlm->plocks, ls->name, ls->keys.number,
					lives);
}

/* "1, 2 and 5" */
static const char *list(uint64_t hosts, char text[256])
{
	size_t n = 0;
	uint8_t id;

	text[0] = '\0';
	for (id = 1; id < VIEW_HOSTS; id++) {
		if (!(hosts & view_bit(id)))
			continue;
		hosts &= ~view_bit(id);
		n += sprintf(text + n, "%s%u", !n ? "" : hosts ? ", " : " and ",
			     id);
	}
	return text;
}

static uint64_t mask(const struct view_host hosts[VIEW_HOSTS])
{
	uint64_t bits = 0;
	uint8_t id;

	for (id = 1; id < VIEW_HOSTS; id++)
		if (hosts[id].life)
			bits |= view_bit(id);
	return bits;
}

/* A host that has withdrawn keeps its connection: other lockspaces need it. */
static int tell_lost(const struct lockspace *ls)
{
	const uint64_t living = ls->kernel.recovers_living ? ls->plan.withdrawn : 0;
	int result = 0;
	uint8_t id;

	for (id = 1; id < VIEW_HOSTS; id++) {
		if (living & view_bit(id))
			result |= kernel_recover_living(ls->name, id);
		else if (ls->plan.hosts & view_bit(id))
			kernel_host_died(id, ls->kernel.knows[id].life);
	}
	return result;
}

static int start(struct dlm *dlm, struct lockspace *ls)
{
	struct view_kernel *kernel = &ls->kernel;
	const struct view_keys *keys = &ls->keys;
	const uint64_t died = ls->plan.hosts;
	char members[256], dead[256];

	if (tell_lost(ls) || kernel_set_members(ls->name, keys->view.in) ||
	    (ls->joins && kernel_set_id(ls->name, keys->number)) ||
	    kernel_start(ls->name)) {
		/* The others may have started: they must stop for this host. */
		kernel->useless = keys->generation;
		return wait_for(ls, "for this host's kernel");
	}
	memcpy(kernel->knows, keys->view.in, sizeof(kernel->knows));
	kernel->generation = keys->generation;
	ls->changes++;
	ls->recoveries += !!died;
	if (died)
		say_notice("lockspace %s: goes on with %s; the kernel recovers what %s had",
			   ls->name, list(mask(keys->view.in), members),
			   list(died, dead));
	else
		say_notice("lockspace %s: goes on with %s", ls->name,
			   list(mask(keys->view.in), members));
	/* Its first POSIX lock may come as soon as the process goes on. */
	tell_members(dlm, ls);
	if (ls->joins)
		kernel_event_done(ls->name, 0);
	ls->joins = false;
	return 0;
}

struct asks {
	struct dlm *dlm;
	struct lockspace *ls;
};

static bool fenced(void *context, uint8_t host, uint64_t life)
{
	struct asks *asks = context;

	return fence_done(asks->dlm->fence, host, life, asks->ls->why,
			  sizeof(asks->ls->why)) == 1;
}

/* Returns 1 if there may be more to do at once. */
static int step(struct dlm *dlm, struct lockspace *ls)
{
	struct asks asks = { .dlm = dlm, .ls = ls };
	struct view_plan plan;
	char hosts[256];

	ls->why[0] = '\0';
	/* It may go without an event, when nobody could have answered one. */
	if (ls->kernel.self.life && !kernel_has(ls->name))
		offline(dlm, ls->name, false);
	if (ls->damaged)
		return wait_for(ls, "because a key below " PREFIX "%s/ is invalid: does another host run a newer paxos-dlm?",
				ls->name);
	ls->kernel.recovers_living = kernel_recovers_living(ls->name,
							    ls->kernel.id);
	view_next(&ls->keys, &ls->kernel, fenced, &asks, &plan);
	if (plan.step != ls->plan.step || plan.hosts != ls->plan.hosts)
		ls->since = clock_ms(CLOCK_MONOTONIC);
	ls->plan = plan;
	switch (plan.step) {
	case VIEW_RUNS:
		if (ls->leaves)
			return end_leaving(dlm, ls);
		if (ls->plocks_due)
			tell_members(dlm, ls);
		return 0;
	case VIEW_LEAVE:
		return leave(dlm, ls);
	case VIEW_REFUSE:
		return refuse(ls);
	case VIEW_PROPOSE:
		return change(dlm, ls);
	case VIEW_JOIN:
		return join(dlm, ls);
	case VIEW_STOP:
		return stop(dlm, ls);
	case VIEW_AWAIT_STOP:
		return wait_for(ls, "until host %s has stopped: paxos-dlm must run there",
				list(plan.hosts, hosts));
	case VIEW_AWAIT_FENCE:
		if (!plan.withdrawn)
			return 0;
		return wait_for(ls, "until host %s is restarted: its GFS2 has withdrawn, and this kernel is too old to recover a host that is up",
				list(plan.withdrawn, hosts));
	case VIEW_START:
		return start(dlm, ls);
	}
	return 0;
}

/* --- All of them -------------------------------------------------------------- */

static int take_pair(void *context, const struct store_pair *pair)
{
	const char *name = pair->key + strlen(PREFIX), *end = strchr(name, '/');
	struct dlm *dlm = context;
	struct lockspace *ls;

	if (!end || end - name > KERNEL_NAME_MAX)
		return 0;
	ls = find(dlm, name, end - name);
	if (ls && !view_take(&ls->keys, end + 1, pair->value, pair->length,
			     pair->create, pair->mod))
		ls->damaged = true;
	return ls ? 0 : -ENOMEM;
}

/*
 * The first time, this host's store may be behind. A kernel that was stopped while
 * no paxos-dlm ran needs a generation that nobody has started yet.
 */
static int read_store(struct dlm *dlm)
{
	struct lockspace *ls;
	int result;

	store_changed(&dlm->store);
	for (ls = dlm->lockspaces; ls; ls = ls->next) {
		memset(&ls->keys, 0, sizeof(ls->keys));
		ls->damaged = false;
	}
	result = store_list(&dlm->store, PREFIX, !dlm->known, take_pair, dlm);
	if (result || dlm->known)
		return result;
	dlm->known = true;
	for (ls = dlm->lockspaces; ls; ls = ls->next)
		if (ls->taken_over)
			ls->kernel.useless = ls->keys.generation;
	return 0;
}

static enum control_lockspace_state state_of(const struct lockspace *ls)
{
	if (ls->leaves)
		return LOCKSPACE_LEAVES;
	if (!ls->kernel.self.life)
		return LOCKSPACE_ELSEWHERE;
	if (ls->joins)
		return LOCKSPACE_JOINS;
	return ls->kernel.generation && ls->kernel.generation ==
	       ls->keys.generation ? LOCKSPACE_RUNS : LOCKSPACE_CHANGES;
}

static void describe(const struct lockspace *ls, struct control_lockspace *to)
{
	to->version = CONTROL_DLM_VERSION;
	to->state = state_of(ls);
	to->members = mask(ls->keys.view.in);
	/* When it runs, all of them are fenced. */
	to->lost = to->state == LOCKSPACE_RUNS ? 0 : mask(ls->keys.view.lost);
	to->waits = ls->plan.step == VIEW_AWAIT_STOP ||
		    ls->plan.step == VIEW_AWAIT_FENCE ? ls->plan.hosts : 0;
	to->number = ls->keys.number;
	to->generation = ls->keys.generation;
	to->since = clock_ms(CLOCK_MONOTONIC) - ls->since;
	to->changes = ls->changes;
	to->recoveries = ls->recoveries;
	memcpy(to->name, ls->name, sizeof(ls->name));
	memcpy(to->why, ls->why, sizeof(ls->why));
}

static void say_status(struct dlm *dlm, const char *why)
{
	struct control_dlm head = {
		.version = CONTROL_DLM_VERSION,
		.lease = dlm->settings.lease,
		.self = dlm->members.self,
		.armed = fence_armed(dlm->fence),
	};
	struct control_lockspace *lockspaces;
	const struct lockspace *ls;
	unsigned int n = 0;

	snprintf(head.cluster, sizeof(head.cluster), "%s",
		 dlm->settings.cluster);
	snprintf(head.why, sizeof(head.why), "%s", why);
	for (ls = dlm->lockspaces; ls; ls = ls->next)
		n++;
	lockspaces = calloc(n ?: 1, sizeof(*lockspaces));
	if (!lockspaces)
		return;
	for (ls = dlm->lockspaces; ls; ls = ls->next)
		if (is_here(ls) || mask(ls->keys.in))
			describe(ls, &lockspaces[head.n++]);
	status_say(&dlm->status, &head, lockspaces);
}

/* The kernel listens where this host was when it joined its first lockspace. */
static void follow_self(struct dlm *dlm)
{
	const uint8_t self = dlm->members.self;
	const union address *address = &dlm->members.addresses[self];

	if (address_same(&dlm->told[self], address) || lockspaces_any(dlm))
		return;
	kernel_host_died(self, dlm->life);
	if (!kernel_host(self, dlm->life, address, true))
		dlm->told[self] = *address;
}

/* Members may have moved. */
static void follow_members(struct dlm *dlm)
{
	struct members *members = &dlm->members;
	uint8_t id;

	if (members_get(&dlm->netlink, members->group, members) ||
	    !members->addresses[members->self].any.sa_family)
		return;
	follow_self(dlm);
	for (id = 1; id < VIEW_HOSTS; id++) {
		if (id == members->self || !dlm->told[id].any.sa_family ||
		    !members->addresses[id].any.sa_family ||
		    address_same(&dlm->told[id], &members->addresses[id]))
			continue;
		kernel_host_moved(id, &members->addresses[id]);
		dlm->told[id] = members->addresses[id];
	}
}

int lockspaces_look(struct dlm *dlm)
{
	unsigned int rounds = 0;
	struct lockspace *ls;
	bool more, waits;

	follow_members(dlm);
	do {
		if (read_store(dlm)) {
			say_status(dlm, dlm->store.error);
			return SOON_MS;
		}
		more = waits = false;
		for (ls = dlm->lockspaces; ls; ls = ls->next) {
			more |= step(dlm, ls) == 1;
			waits |= ls->why[0] || ls->plocks_due;
		}
	} while (more && ++rounds < ROUNDS);
	waits |= arm(dlm, lockspaces_any(dlm)) < 0;
	say_status(dlm, "");
	return more ? 0 : waits ? SOON_MS : LATER_MS;
}
