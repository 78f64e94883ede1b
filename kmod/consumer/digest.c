// SPDX-License-Identifier: GPL-2.0
#include <linux/printk.h>
#include "group/group.h"

/*
 * Digests of a consumer's state, which the agents compare (paxosd/sync/snapshot/verdict.c).
 *
 * Members must take them at the same slots without a log entry. So each keeps the
 * one at the last multiple of 64, of 512, and so on: however fast the log grows, two
 * members have some of these in common. For an idle group, the agent asks for one
 * more, at whatever slot the consumer has reached.
 */
#define DIGEST_EVERY	64
#define DIGEST_FACTOR	8

/* Is a digest to be taken before the next slot? Then paxos_digest_work() does it. */
bool paxos_digest_due(struct paxos_consumer *consumer)
{
	struct paxos_digests *digests = &consumer->digests;
	u64 slot = *consumer->next - 1;

	lockdep_assert_held(&consumer->group->lock);
	if (likely(slot % DIGEST_EVERY || slot == digests->tried) && likely(!digests->asked))
		return false;
	digests->due = slot && !consumer->feeding.broken &&
		       digests->differs != PAXOS_NL_DIFFERS_RELOADS;
	return digests->due;
}

static void digest_keep(struct paxos_digests *digests, u64 slot, u64 digest)
{
	const struct paxos_digest_point point = { slot, digest };
	u64 every = DIGEST_EVERY;
	int i;

	digests->points[0] = point;
	for (i = 1; i < PAXOS_NL_DIGESTS && !(slot & (every - 1)); i++) {
		digests->points[i] = point;
		every *= DIGEST_FACTOR;
	}
}

void paxos_digest_work(struct paxos_consumer *consumer)
{
	struct paxos_digests *digests = &consumer->digests;
	struct paxos_group *group = consumer->group;
	u64 digest;

	/* Only this work item writes @due, @tried and the next slot. */
	if (!digests->due)
		return;
	digests->due = false;
	digests->tried = *consumer->next - 1;
	digest = consumer->ops->digest(consumer->context);
	paxos_group_lock(group);
	digests->asked = false;
	if (digest && digests->differs != PAXOS_NL_DIFFERS_RELOADS)
		digest_keep(digests, digests->tried, digest);
	paxos_group_unlock(group);
}

/* The agent has looked: have a digest of the present state for its next look. */
void paxos_digest_ask(struct paxos_consumer *consumer)
{
	lockdep_assert_held(&consumer->group->lock);
	if (!consumer->ops->digest || consumer->digests.points[0].slot == *consumer->next - 1)
		return;
	consumer->digests.asked = true;
	paxos_consumer_wake(consumer);
}

static void digest_set(struct paxos_consumer *consumer, u8 differs)
{
	WRITE_ONCE(consumer->digests.differs, differs);
	paxos_consumer_wake(consumer);
}

/* The agent finds nothing wrong, and a majority had the same digest at @slot. */
void paxos_digest_agrees(struct paxos_consumer *consumer, u64 slot)
{
	lockdep_assert_held(&consumer->group->lock);
	consumer->digests.agreed = slot;
	if (consumer->digests.differs != PAXOS_NL_DIFFERS_HELD)
		return;
	pr_notice_ratelimited("paxos: group %u: '%s' serves again\n", consumer->group->id,
			      consumer->ops->name);
	digest_set(consumer, PAXOS_NL_DIFFERS_NO);
}

/* The consumer stops serving. It goes on applying, so that it can still be compared. */
void paxos_digest_differs(struct paxos_consumer *consumer, u64 slot)
{
	lockdep_assert_held(&consumer->group->lock);
	if (consumer->digests.differs)
		return;
	pr_err_ratelimited("paxos: group %u: the state of '%s' differs from other members' at slot %llu, and is not served: see paxosctl status\n",
			   consumer->group->id, consumer->ops->name, slot);
	digest_set(consumer, PAXOS_NL_DIFFERS_HELD);
}

/*
 * The consumer applies nothing more, and waits for a snapshot that is at least as
 * new as its state: it never goes back in the log.
 */
void paxos_digest_reload(struct paxos_consumer *consumer)
{
	struct paxos_digests *digests = &consumer->digests;

	lockdep_assert_held(&consumer->group->lock);
	if (digests->differs == PAXOS_NL_DIFFERS_RELOADS)
		return;
	memset(digests->points, 0, sizeof(digests->points));
	digests->agreed = 0;
	digests->reloads++;
	consumer->feeding.wants = true;
	paxos_saving_leave(consumer);
	digest_set(consumer, PAXOS_NL_DIFFERS_RELOADS);
}

/* A snapshot has replaced the state, so the digests so far say nothing about it. */
void paxos_digest_loaded(struct paxos_consumer *consumer)
{
	struct paxos_digests *digests = &consumer->digests;

	lockdep_assert_held(&consumer->group->lock);
	memset(digests->points, 0, sizeof(digests->points));
	if (digests->differs != PAXOS_NL_DIFFERS_RELOADS)
		return;
	pr_notice_ratelimited("paxos: group %u: '%s' was reloaded at slot %llu, and serves again\n",
			      consumer->group->id, consumer->ops->name, *consumer->next - 1);
	digest_set(consumer, PAXOS_NL_DIFFERS_NO);
}
