// SPDX-License-Identifier: GPL-2.0
/* Address =, through paxos_address.ko. */
#include "base/say.h"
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

static enum verdict address_look(struct part *part, struct job *job)
{
	(void)job;
	if (floating_check(&part->spec->address, part->why) || !install_filter(part))
		return VERDICT_TROUBLE;
	if (!part->started || floating_update(part->floating, part->why) == 1)
		return VERDICT_GOOD;
	return floating_is_queued(part->floating) ? VERDICT_ELSEWHERE : VERDICT_TROUBLE;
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

static void address_turn(struct part *part)
{
	char why[FLOATING_TEXT];

	if (part->floating)
		floating_update(part->floating, why);
}

const struct part_ops address_ops = { address_start, address_look, address_stop, address_turn };
