// SPDX-License-Identifier: GPL-2.0
/* Address =, through paxos_address.ko. */
#include <stdio.h>
#include <linux/paxos_address.h>
#include "base/say.h"
#include "member/group_state.h"
#include "part.h"
#include "session.h"

_Static_assert(FLOATING_TEXT <= PLACEMENT_TEXT, "part->why takes the reasons");

/* Standbys need the filter, too: NAT rules and old connections send without having the address. */
static bool install_filter(struct part *part)
{
	if (!part->floating) {
		part->floating = floating_open(&part->spec->address, 0, 0, part->why);
		if (part->floating)
			session_heed(floating_fd(part->floating));
	}
	return part->floating;
}

static bool is_same(const struct floating_spec *spec, const union address *address)
{
	return address->any.sa_family == spec->family &&
	       !(spec->family == AF_INET ? memcmp(spec->address, &address->in.sin_addr, 4) :
					   memcmp(spec->address, &address->in6.sin6_addr, 16));
}

/* No probe finds a member that is off. */
static bool belongs_to_member(struct part *part)
{
	const struct floating_spec *spec = &part->spec->address;
	static struct group_state state;

	if (group_look(session.group, &state))
		return false;
	for (unsigned int i = 0; i < state.n_members; i++) {
		const struct group_member *member = &state.members[i];

		if (is_same(spec, &member->address) || is_same(spec, &member->second))
			return part_verdict(part, VERDICT_TROUBLE,
					    "%s is the address of member %u: choose an unused address",
					    spec->text, member->id);
	}
	return false;
}

/* Does a host of this cluster hold the lock? An inert one has only the keys of its predecessor. */
static bool is_in_service(const struct part *part)
{
	const struct paxos_result *result;
	char prefix[PLACEMENT_KEY];

	if (session.inert.cause)
		return false;
	snprintf(prefix, sizeof(prefix), PAXOS_KEYS_LOCK PAXOS_ADDRESS_LOCK "%s/",
		 part->spec->address.text);
	result = paxos_call(session.store, &(struct paxos_request){
		.op = PAXOS_OP_GET,
		.flags = PAXOS_F_PREFIX | PAXOS_F_LOCAL,
		.key = paxos_string(prefix),
		.limit = 1,
	});
	return !result->error && result->n_pairs;
}

/*
 * Probes cannot tell the holder from a stranger. So the holder sends them, or the standbys
 * while there is none. A standby that has seen a holder can take over without a probe.
 */
static void address_turn(struct part *part)
{
	char why[FLOATING_TEXT];
	const bool held = part->floating && floating_update(part->floating, why) == 1;

	if (!session.store || session_now() < part->probe.due)
		return;
	if (part->started ? !held : is_in_service(part))
		floating_probe_rest(&part->probe, session_now());
	else
		floating_probe_step(&part->probe, &part->spec->address, session_now());
}

static bool has_conflict(struct part *part)
{
	return *part->probe.why && part_verdict(part, VERDICT_TROUBLE, "%s", part->probe.why);
}

static enum verdict look_as_standby(struct part *part, struct job *job)
{
	if (belongs_to_member(part) || floating_check(&part->spec->address, part->why) ||
	    !install_filter(part))
		return VERDICT_TROUBLE;
	while (part->probe.use == FLOATING_UNKNOWN && !*part->probe.why && !job->cancelled())
		session_wait(part->probe.due);
	return has_conflict(part) ? VERDICT_TROUBLE : VERDICT_GOOD;
}

static enum verdict address_look(struct part *part, struct job *job)
{
	part->warns = false;
	if (!part->started)
		return look_as_standby(part, job);
	if (floating_check(&part->spec->address, part->why) || !install_filter(part))
		return VERDICT_TROUBLE;
	if (floating_update(part->floating, part->why) != 1)
		return floating_is_queued(part->floating) ? VERDICT_ELSEWHERE : VERDICT_TROUBLE;
	/* If it gave way, any machine on the network could stop the service. */
	part->warns = belongs_to_member(part) || has_conflict(part);
	return VERDICT_GOOD;
}

static enum verdict address_start(struct part *part, struct job *job)
{
	const uint64_t deadline = session_now() + job->timeout;
	int held;

	if (!install_filter(part) ||
	    floating_campaign(part->floating, session.group, session.presence.ttl, part->why))
		return VERDICT_FAILED;
	while (!(held = floating_update(part->floating, part->why)) &&
	       session_now() < deadline && !job->cancelled())
		session_wait(deadline);
	if (held == 1)
		return VERDICT_GOOD;
	return floating_is_queued(part->floating) ? VERDICT_ELSEWHERE : VERDICT_FAILED;
}

static enum verdict address_stop(struct part *part, struct job *job)
{
	(void)job;
	/* The kernel keeps an address silent that could not be removed. */
	if (part->floating ? floating_campaign(part->floating, 0, 0, part->why) :
			     floating_remove(&part->spec->address, part->why))
		say_warning("%s", part->why);
	return VERDICT_GOOD;
}

const struct part_ops address_ops = { address_start, address_look, address_stop, address_turn };
