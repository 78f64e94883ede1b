// SPDX-License-Identifier: GPL-2.0
#include "group/group.h"

/*
 * Is a member's kernel up? It answers a Probe where the datagram arrives,
 * whether its group was started or not, in any epoch, with or without an agent.
 * So the answer does not depend on a leader or on what agents say about each
 * other. No vote depends on it.
 */
#define ALIVE_ROUNDS (PAXOS_SILENCE_US / PAXOS_PROBE_US + 1)

/* Send a Probe or its answer to @place; NULL: to the member's endpoint. */
void paxos_probe_at(struct paxos_group *group, u8 type, u8 to, u32 stamp,
		    const struct paxos_endpoint *place)
{
	struct paxos_core *core = &group->core;
	struct paxos_message message = {
		PAXOS_HEADER(core, type, to),
		.stamp = stamp,
	};

	if (core->state == PAXOS_RUNNING)
		message.probe.incarnation = core->incarnation;
	paxos_send_to(core, &message, place);
}

/* Do small datagrams reach member @id, while a Path does not? See path.c. */
void paxos_probe_path(struct paxos_group *group, u8 id, u32 stamp)
{
	paxos_probe_at(group, PAXOS_PROBE, id, stamp, NULL);
}

/* Probe members that were not heard for a while, and set the next deadline. */
void paxos_probe_watch(struct paxos_group *group, u64 now)
{
	const struct paxos_config *config = &group->core.config;
	u64 rest = (config->voters | config->learners) &
		   ~paxos_member_bit(group->core.settings.self);

	lockdep_assert_held(&group->lock);
	if (group->transport.probe_due <= now) {
		for (; rest; rest &= rest - 1) {
			u8 id = __ffs64(rest) + 1;
			struct paxos_probe_seen *probe = &group->transport.probes[id];
			u64 heard = max(probe->heard,
					group->core.peers[id].heard);

			probe->alive -= !!probe->alive;
			paxos_roam_search(group, id, now);
			if (heard && now < heard + PAXOS_PROBE_US)
				continue;
			/* The answer may come after the next Probe. */
			if (!probe->stamp || (u32)now - probe->stamp >
					     PAXOS_AGENT_SILENCE_US)
				probe->stamp = (u32)now | 1;	/* 0 is none */
			paxos_probe_at(group, PAXOS_PROBE, id, probe->stamp,
				       NULL);
		}
		group->transport.probe_due = now + PAXOS_PROBE_US;
	}
	paxos_group_watch(group, group->transport.probe_due);
}

static enum paxos_drop probe_reply(struct paxos_group *group,
				   const struct paxos_message *message, u64 now)
{
	struct paxos_probe_seen *probe = &group->transport.probes[message->from];

	if (paxos_path_overtaken(group, message, now))
		return PAXOS_DROP_NONE;
	/* Each recent Probe counts once: a recorded answer proves nothing. */
	if (message->stamp != probe->stamp)
		return PAXOS_DROP_STALE;
	probe->stamp = 0;
	probe->heard = now;
	probe->runs = message->probe.incarnation;
	if (probe->runs)
		paxos_member_heard(group, message->from, now);
	return PAXOS_DROP_NONE;
}

enum paxos_drop paxos_probe_receive(struct paxos_group *group,
				    const struct paxos_message *message,
				    u64 now)
{
	struct paxos_core *core = &group->core;
	enum paxos_drop drop = PAXOS_DROP_NONE;

	lockdep_assert_held(&group->lock);
	if (message->to != core->settings.self)
		return PAXOS_DROP_ADDRESSEE;
	if (paxos_link_is_probe(message))
		return paxos_link_receive(group, message, now);
	/*
	 * One of the two members has missed a configuration, because it was
	 * away, or because the last Commit of the old epoch was lost. It may
	 * hear nothing else that tells it so.
	 */
	if (message->epoch != core->config.epoch) {
		struct paxos_peer *peer = &core->peers[message->from];
		const u64 heard = peer->heard;

		drop = paxos_core_receive(core, message, now);
		/* A stopped group must not hold the member's place: roam.c. */
		if (!message->probe.incarnation)
			peer->heard = heard;
	}
	if (message->from == core->settings.self ||
	    !paxos_config_has(&core->config, message->from))
		return drop ?: PAXOS_DROP_SENDER;
	if (message->type == PAXOS_PROBE_REPLY)
		return probe_reply(group, message, now);
	group->transport.probes[message->from].asked = now;
	if (message->probe.incarnation)
		group->transport.probes[message->from].alive = ALIVE_ROUNDS;
	paxos_probe_at(group, PAXOS_PROBE_REPLY, message->from, message->stamp,
		       NULL);
	return PAXOS_DROP_NONE;
}
