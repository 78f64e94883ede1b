// SPDX-License-Identifier: GPL-2.0
#include <linux/random.h>
#include <linux/slab.h>
#include "core/wire.h"
#include "group/group.h"

/*
 * Which host is a member? The tag cannot tell: a copy of the member has the key,
 * too. So each member has one endpoint, and only the host that receives what is
 * sent there is heard. Behind NAT its datagrams come from another address, which
 * its answer to a Probe reveals.
 *
 * While a member is silent, its candidates are probed as well. Each Probe has a
 * random stamp, so neither a recording nor another host can answer it. A
 * candidate becomes the endpoint after it has answered for several rounds in which
 * the member has not. Rounds are counted instead of time because the silence may
 * be this host's own: it may have been paused, or cut off from everybody.
 */
#define ROUNDS_CONFIGURED	3
#define ROUNDS_FOUND		10	/* outlasts the pause between Witnesses */
#define ROUNDS_IDLE		12	/* then no answer will come */
#define FORK_US			10000000

/* Give member @id its struct paxos_roam. @filed may be NULL. */
int paxos_roam_add(struct paxos_group *group, u8 id,
		   const struct paxos_endpoint *filed)
{
	struct paxos_roam *roam;

	if (group->transport.roams[id])
		return 0;
	roam = kzalloc(sizeof(*roam), GFP_KERNEL_ACCOUNT);
	if (!roam)
		return -ENOMEM;
	if (filed)
		paxos_endpoint_move(&roam->candidates[PAXOS_FILED].place, filed);
	spin_lock_bh(&group->lock);
	group->transport.roams[id] = roam;
	spin_unlock_bh(&group->lock);
	return 0;
}

static bool roam_recent(u64 heard, u64 now)
{
	return heard && now < heard + PAXOS_SILENCE_US;
}

/*
 * Does member @id answer at its endpoint? A kernel whose group is stopped does not
 * count: it may be an outdated copy, and the original must be able to return.
 */
bool paxos_roam_settled(const struct paxos_group *group, u8 id, u64 now)
{
	const struct paxos_probe_seen *probe = &group->transport.probes[id];

	lockdep_assert_held(&group->lock);
	return id == group->core.settings.self ||
	       roam_recent(group->core.peers[id].heard, now) ||
	       (probe->runs && roam_recent(probe->heard, now));
}

/* Was a host heard lately that must never take the place of member @id? */
bool paxos_roam_forked(const struct paxos_group *group, u8 id, u64 now)
{
	lockdep_assert_held(&group->lock);
	return group->transport.roams[id] && now < group->transport.roams[id]->fork_until;
}

/* Where @clue puts member @id, or NULL. */
const struct paxos_endpoint *paxos_roam_place(const struct paxos_group *group,
					      u8 id, enum paxos_clue clue)
{
	const struct paxos_roam *roam = group->transport.roams[id];

	lockdep_assert_held(&group->lock);
	return roam && roam->candidates[clue].place.family ?
	       &roam->candidates[clue].place : NULL;
}

static bool roam_configured(enum paxos_clue clue)
{
	return clue == PAXOS_FILED || clue == PAXOS_LOGGED;
}

static bool roam_is_endpoint(const struct paxos_group *group, u8 id,
			     const struct paxos_endpoint *place)
{
	const struct paxos_endpoint *endpoint;
	bool same;

	rcu_read_lock();
	endpoint = rcu_dereference(group->transport.endpoints[id]);
	same = place && endpoint && paxos_endpoint_same(endpoint, place);
	rcu_read_unlock();
	return same;
}

/*
 * Has another member heard @id at its endpoint within ROUNDS_IDLE? Then only our
 * link to it has failed, and a move would let two hosts vote under one id.
 */
static bool roam_confirmed(const struct paxos_group *group, u8 id)
{
	return roam_is_endpoint(group, id, paxos_roam_place(group, id, PAXOS_TOLD));
}

/* @clue puts member @id at @place; NULL: nowhere. Returns whether that is new. */
bool paxos_roam_note(struct paxos_group *group, u8 id, enum paxos_clue clue,
		     const struct paxos_endpoint *place)
{
	struct paxos_candidate *candidate;

	lockdep_assert_held(&group->lock);
	if (!group->transport.roams[id])
		return false;
	candidate = &group->transport.roams[id]->candidates[clue];
	if (clue == PAXOS_TOLD) {
		/* The others may disagree: one at a time, the endpoint first. */
		if (candidate->place.family && !roam_is_endpoint(group, id, place))
			return false;
	} else if (place && paxos_endpoint_same(&candidate->place, place)) {
		return false;
	}
	memset(candidate, 0, sizeof(*candidate));
	if (place && place->family == group->transport.first.family &&
	    (roam_configured(clue) || group->transport.roaming != PAXOS_NL_ROAMING_NO))
		paxos_endpoint_move(&candidate->place, place);
	return true;
}

/* Forget the answers of a candidate, and the candidate unless it is configured. */
static void roam_forget(struct paxos_roam *roam, enum paxos_clue clue)
{
	struct paxos_candidate *candidate = &roam->candidates[clue];

	candidate->stamp = 0;
	candidate->answers = 0;
	candidate->idle = 0;
	if (!roam_configured(clue))
		candidate->place.family = AF_UNSPEC;
	if (roam->found == candidate)
		roam->found = NULL;
}

static void roam_end_search(struct paxos_roam *roam)
{
	enum paxos_clue clue;

	for (clue = 0; clue < PAXOS_CLUES; clue++)
		roam_forget(roam, clue);
}

/* Send to member @id at @endpoint from now on. Takes over @endpoint. */
void paxos_roam_move(struct paxos_group *group, u8 id,
		     struct paxos_endpoint *endpoint)
{
	struct paxos_net *groups __maybe_unused = paxos_net(group->net);
	struct paxos_roam *roam = group->transport.roams[id];
	struct paxos_endpoint *old =
		rcu_dereference_protected(group->transport.endpoints[id],
					  lockdep_is_held(&groups->mutex));

	lockdep_assert_held(&group->lock);
	if (old && paxos_endpoint_same(old, endpoint)) {
		paxos_endpoint_free(endpoint);
		return;
	}
	rcu_assign_pointer(group->transport.endpoints[id], endpoint);
	paxos_endpoint_free(old);
	if (roam) {
		roam->source.family = AF_UNSPEC;
		roam_end_search(roam);
	}
	group->transport.probes[id].stamp = 0;	/* the former host may yet answer */
	paxos_core_moved(&group->core, id);
	paxos_path_renew(group, id);
	paxos_link_renew(group, id);
}

/* Only the administrator may move a member to another interface: home.c. */
static void roam_confine(struct paxos_roam *roam, enum paxos_clue clue,
			 const struct paxos_endpoint *endpoint)
{
	roam->candidates[clue].place.confined =
		!roam_configured(clue) && endpoint &&
		READ_ONCE(endpoint->confined);
}

/* One round of Probes: look for member @id if it is silent. */
void paxos_roam_search(struct paxos_group *group, u8 id, u64 now)
{
	struct paxos_roam *roam = group->transport.roams[id];
	const struct paxos_endpoint *endpoint;
	enum paxos_clue clue;

	if (!roam)
		return;
	if (paxos_roam_settled(group, id, now)) {
		roam_end_search(roam);
		return;
	}
	rcu_read_lock();
	endpoint = rcu_dereference(group->transport.endpoints[id]);
	for (clue = 0; clue < PAXOS_CLUES; clue++) {
		struct paxos_candidate *candidate = &roam->candidates[clue];

		if (now < roam->fork_until &&
		    paxos_endpoint_same(&roam->fork, &candidate->place)) {
			roam_forget(roam, clue);
			continue;
		}
		if (++candidate->idle > ROUNDS_IDLE)
			roam_forget(roam, clue);
		if (!candidate->place.family ||
		    (endpoint && paxos_endpoint_same(endpoint, &candidate->place)))
			continue;
		/* Not 0, and even: those for the endpoint are odd. */
		if (!candidate->stamp)
			candidate->stamp = get_random_u32() << 2 | 2;
		roam_confine(roam, clue, endpoint);
		paxos_probe_at(group, PAXOS_PROBE, id, candidate->stamp,
			       &candidate->place);
	}
	rcu_read_unlock();
}

/* @reply did not come from the endpoint. Has a candidate answered? */
static bool roam_answered(struct paxos_group *group,
			  const struct paxos_message *reply, u64 now)
{
	struct paxos_roam *roam = group->transport.roams[reply->from];
	struct paxos_candidate *candidate;
	enum paxos_clue clue;

	for (clue = 0; clue < PAXOS_CLUES; clue++) {
		candidate = &roam->candidates[clue];
		if (candidate->stamp == reply->stamp)
			break;
	}
	if (clue == PAXOS_CLUES)
		return false;
	candidate->stamp = 0;
	/* One kernel whose group does not run is no better than another. */
	if (!reply->probe.incarnation &&
	    roam_recent(group->transport.probes[reply->from].heard, now))
		return true;
	candidate->idle = 0;
	if (++candidate->answers >= (roam_configured(clue) ? ROUNDS_CONFIGURED :
							     ROUNDS_FOUND)) {
		roam->found = candidate;
		paxos_group_work(group, &group->transport.roam);
	}
	return true;
}

/* Answer Paths wherever Probes are answered, or pass for a build without them. */
static void roam_answer(struct paxos_group *group,
			const struct paxos_message *question,
			const struct paxos_endpoint *place)
{
	struct paxos_core *core = &group->core;
	struct paxos_message reply = {
		PAXOS_HEADER(core, PAXOS_PATH_REPLY, question->from),
	};

	if (question->type == PAXOS_PROBE) {
		paxos_probe_at(group, PAXOS_PROBE_REPLY, question->from,
			       question->stamp, place);
		return;
	}
	reply.path = question->path;
	reply.path.version = PAXOS_WIRE_VERSION;
	paxos_send_to(core, &reply, place);
}

/*
 * A Probe or Path of a silent member came from @from. Its sender may be looking
 * for this member in turn, so it needs an answer before it has proved anything.
 */
static void roam_asked(struct paxos_group *group,
		       const struct paxos_message *question,
		       const struct paxos_endpoint *from)
{
	const u8 id = question->from;
	struct paxos_roam *roam = group->transport.roams[id];
	enum paxos_clue clue;

	if (!paxos_roam_place(group, id, PAXOS_SEEN))
		paxos_roam_note(group, id, PAXOS_SEEN, from);
	for (clue = 0; clue < PAXOS_CLUES; clue++) {
		if (!paxos_endpoint_same(&roam->candidates[clue].place, from))
			continue;
		roam_confine(roam, clue, rcu_dereference(group->transport.endpoints[id]));
		roam_answer(group, question, &roam->candidates[clue].place);
		return;
	}
}

/*
 * The member has confirmed in this life that our disk lacks nothing. A host that
 * says otherwise in its name has heard that from a copy of us. If it ever took the
 * member's place, it would stop us for good.
 */
static bool roam_is_fork(const struct paxos_core *core,
			 const struct paxos_message *witness)
{
	return core->witnesses & paxos_member_bit(witness->from) &&
	       witness->witness.known > core->durable;
}

static void roam_note_fork(struct paxos_group *group,
			   const struct paxos_message *message,
			   const struct paxos_endpoint *from)
{
	struct paxos_roam *roam = group->transport.roams[message->from];

	if (message->type != PAXOS_WITNESS || !roam_is_fork(&group->core, message))
		return;
	paxos_endpoint_move(&roam->fork, from);
	roam->fork_until = paxos_now() + FORK_US;
}

static unsigned int roam_judge(struct paxos_group *group,
			       const struct paxos_message *message,
			       const struct paxos_endpoint *from)
{
	const u8 id = message->from;
	struct paxos_roam *roam = group->transport.roams[id];

	if (group->dead)
		return PAXOS_DROP_MUTE;
	if (message->to != group->core.settings.self)
		return PAXOS_DROP_ADDRESSEE;
	if (id == group->core.settings.self)
		return PAXOS_DROP_SENDER;
	group->transport.epoch_heard = max(group->transport.epoch_heard, message->epoch);
	if (paxos_link_is_probe(message)) {
		paxos_link_seen(group, message, from);
		return PAXOS_DROP_NONE;
	}
	if (roam && paxos_link_bars(group, id, &roam->source, from)) {
		roam_note_fork(group, message, from);
		return PAXOS_DROP_ELSEWHERE;
	}
	if (roam && paxos_endpoint_same(&roam->source, from))
		return PAXOS_DROP_NONE;
	/* An unknown host may reveal a newer epoch, but not stop this member. */
	if (!roam || !paxos_config_has(&group->core.config, id))
		return message->type == PAXOS_WITNESS ||
		       message->type == PAXOS_WITNESS_REPLY ?
		       PAXOS_DROP_SENDER : PAXOS_DROP_NONE;

	switch (message->type) {
	case PAXOS_PROBE:
	case PAXOS_PATH:
		/* The member itself may have asked, from behind NAT. */
		roam_answer(group, message, NULL);
		if (!paxos_roam_settled(group, id, paxos_now()))
			roam_asked(group, message, from);
		break;
	case PAXOS_WITNESS:
		roam_note_fork(group, message, from);
		break;
	case PAXOS_PROBE_REPLY:
		if (!message->stamp)
			return PAXOS_DROP_STALE;
		if (message->stamp == group->transport.probes[id].stamp) {
			paxos_endpoint_move(&roam->source, from);
			return PAXOS_DROP_NONE;
		}
		if (!roam_answered(group, message, paxos_now()))
			return PAXOS_DROP_STALE;
		break;
	}
	return PAXOS_DROP_ELSEWHERE;
}

/*
 * paxos_roam_admit - an authentic @message came from @from, which is not the
 * endpoint of its sender
 *
 * Returns why it must be dropped, or 0.
 */
unsigned int paxos_roam_admit(struct paxos_group *group,
			      const struct paxos_message *message,
			      const struct paxos_endpoint *from)
{
	unsigned int reason;

	paxos_group_lock(group);
	reason = roam_judge(group, message, from);
	paxos_group_unlock(group);
	return reason;
}

/* Move the members that were found. If memory is short, the next answer retries. */
static void roam_do(struct paxos_group *group)
{
	struct paxos_endpoint *endpoint = NULL;
	const struct paxos_endpoint *found;
	struct paxos_roam *roam;
	u8 id;

	for (id = 1; id <= PAXOS_MEMBERS_MAX; id++) {
		roam = group->transport.roams[id];
		if (!roam)
			continue;
		endpoint = endpoint ?: paxos_endpoint_new();
		if (!endpoint)
			return;
		paxos_group_lock(group);
		if (roam->found && roam->found->answers &&
		    !roam_confirmed(group, id) &&
		    !paxos_roam_settled(group, id, paxos_now()))
			found = &roam->found->place;
		else
			found = paxos_link_found(group, id);
		if (found) {
			paxos_endpoint_move(endpoint, found);
			endpoint->confined = found->confined;
			paxos_roam_move(group, id, endpoint);
			endpoint = NULL;
		}
		roam->found = NULL;
		paxos_group_unlock(group);
	}
	paxos_endpoint_free(endpoint);
}

void paxos_roam_work(struct work_struct *work)
{
	paxos_group_do(container_of(work, struct paxos_group, transport.roam), roam_do);
}
