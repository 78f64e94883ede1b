// SPDX-License-Identifier: GPL-2.0
#include "kernel/members.h"
#include "peer/sender.h"

#define OTHER_GONE_NS	30000000000ULL	/* three of the longest intervals */
#define SPLIT_NS	(3 * SENDER_FRESH_NS)

static bool sender_fresh(uint64_t when, uint64_t now)
{
	return when && now - when < SENDER_FRESH_NS;
}

void sender_expect(struct sender *sender, const union address *address)
{
	if (!address_same(&sender->expected, address))
		*sender = (struct sender){ .expected = *address };
}

bool sender_lasts(const struct sender *sender, uint64_t now)
{
	return sender->other_since && !sender_fresh(sender->other_since, now);
}

static enum sender_verdict sender_identify(const struct sender *sender,
					   const struct group_member *member,
					   const struct heartbeat *heartbeat,
					   const union address *source,
					   uint64_t now)
{
	if (address_same(source, &sender->expected))
		return SENDER_MEMBER;
	if (!member)
		return SENDER_UNPROVEN;
	if (member->instance && heartbeat->host.instance)
		return member->instance == heartbeat->host.instance ?
		       SENDER_MEMBER : SENDER_OTHER;
	/* Older builds and groups in memory have no instance to compare. */
	if (sender_fresh(sender->proven, now) ||
	    (heartbeat->word.flags & HEARTBEAT_LOST && member->up))
		return SENDER_OTHER;
	return SENDER_UNPROVEN;
}

static void sender_note_other(struct sender *sender, const union address *source,
			      bool barred, uint64_t now)
{
	if (!sender->other_heard || now - sender->other_heard > OTHER_GONE_NS)
		sender->other_since = now;
	sender->other_heard = now;
	sender->other = *source;
	sender->other_barred = barred;
}

bool sender_judge_barred(struct sender *sender, const struct group_member *member,
			 const struct heartbeat *heartbeat,
			 const union address *source, uint64_t now)
{
	if (!member->instance || !heartbeat->host.instance ||
	    member->instance == heartbeat->host.instance)
		return false;
	sender_note_other(sender, source, true, now);
	return true;
}

enum sender_verdict sender_judge(struct sender *sender,
				 const struct group_member *member,
				 const struct heartbeat *heartbeat,
				 const union address *source, uint64_t now)
{
	const enum sender_verdict verdict =
		sender_identify(sender, member, heartbeat, source, now);
	struct heartbeat_last proven = sender->last[SENDER_MEMBER];

	/* A recording of the member is a replay, wherever it comes from. */
	if (verdict == SENDER_UNPROVEN && !heartbeat_advance(&proven, heartbeat))
		return SENDER_REPLAY;
	if (verdict == SENDER_OTHER) {
		sender_note_other(sender, source, false, now);
		return verdict;
	}
	if (!heartbeat_advance(&sender->last[verdict], heartbeat))
		return SENDER_REPLAY;
	sender->source = *source;
	sender->heard = now;
	if (verdict == SENDER_MEMBER)
		sender->proven = now;
	return verdict;
}

bool sender_is_split(struct sender *sender, const union address *address,
		     uint64_t now)
{
	if (!sender_fresh(sender->proven, now) ||
	    !sender_fresh(sender->other_heard, now) ||
	    !members_same_host(address, &sender->other) ||
	    (!sender->other_barred && members_same_host(address, &sender->expected)))
		return false;
	if (!sender->split_heard || now - sender->split_heard > SPLIT_NS)
		sender->split_since = now;
	sender->split_heard = now;
	return now - sender->split_since > SPLIT_NS;
}

const union address *sender_address(const struct sender *sender, uint64_t now)
{
	return sender_fresh(sender->heard, now) &&
	       members_same_host(&sender->source, &sender->expected) ?
	       &sender->source : &sender->expected;
}
