/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CORE_CONFIG_H
#define _PAXOS_CORE_CONFIG_H

#include <linux/types.h>

#define PAXOS_MEMBERS_MAX	64
#define PAXOS_CONFIG_MAX	1808	/* bytes of one, encoded */
#define PAXOS_CHECKPOINT_MAX	11728	/* bytes of one, encoded */

/*
 * The highest feature level that this build knows. What older builds would not
 * understand in the log, or what relies on all members, begins once the group
 * has agreed on its level:
 *
 * 5: members have generations
 * 6: nothing more. Every build that can be a member knows it, so whatever else came
 *    with levels 1 to 6 is used at any level
 * 7: queries, and with them leases that are renewed in the leader's memory; batches
 */
#define PAXOS_LEVEL		7

#define PAXOS_LEVEL_QUERIES	7	/* query.c */
#define PAXOS_LEVEL_GENERATIONS	5	/* members have generations: generation.c */
#define PAXOS_GENERATION_MAX	0xffffff

/*
 * The incarnations of @generation are above this. Those of generation 0 may be
 * milliseconds since 1970.
 */
static inline u64 paxos_generation_incarnation(u32 generation)
{
	return generation ? (1ULL << 44) + ((u64)generation << 28) : 0;
}

/* The bit of member @id (1..64) in a set of members. */
static inline u64 paxos_member_bit(u8 id)
{
	return 1ULL << (id - 1);
}

/**
 * struct paxos_config - who takes part, and how many of them decide
 * @epoch: number of this configuration, from 1; votes of other epochs do not
 *         count. 0: this host knows no configuration yet that includes it; then
 *         @voters is empty, and @learners are this host and the members that it
 *         may ask
 * @voters: set of the members that vote
 * @learners: set of the members that only receive
 * @gone: set of former members; their ids return only with a new generation
 * @q1: how many promises make a Prepare quorum
 * @q2: how many votes make an Accept quorum
 * @level: the feature level that all members know
 */
struct paxos_config {
	u32 epoch;
	u64 voters;
	u64 learners;
	u64 gone;
	u8 q1;
	u8 q2;
	u8 level;
};

/**
 * struct paxos_member - one member, as it is listed in a configuration's value
 * @id: 1..64
 * @role: enum paxos_member_role
 * @generation: the epoch that admitted this host in place of an earlier one, or 0
 * @family: 4 or 6, for IPv4 and IPv6. The core does not look at this field and
 *          the ones after it
 * @port: UDP port
 * @scope: interface of a link-local address, otherwise 0
 * @address: IPv4: the first 4 bytes; IPv6: all 16; in network order
 */
struct paxos_member {
	u8 id;
	u8 role;
	u32 generation;
	u16 family;
	u16 port;
	u32 scope;
	u8 address[16];
};

enum paxos_member_role {
	PAXOS_VOTER = 0,
	PAXOS_LEARNER,
};

static inline u64 paxos_config_members(const struct paxos_config *config)
{
	return config->voters | config->learners;
}

static inline bool paxos_config_has(const struct paxos_config *config, u8 id)
{
	return id >= 1 && id <= PAXOS_MEMBERS_MAX &&
	       (config->voters | config->learners) & paxos_member_bit(id);
}

static inline bool paxos_config_votes(const struct paxos_config *config, u8 id)
{
	return id >= 1 && id <= PAXOS_MEMBERS_MAX &&
	       config->voters & paxos_member_bit(id);
}

/* Does a configuration of epoch @next take effect if it is chosen in @epoch? */
static inline bool paxos_epoch_follows(u32 epoch, u32 next)
{
	return !epoch || next == epoch + 1;
}

int paxos_config_init(struct paxos_config *config, u32 epoch, u64 voters,
		      u64 learners, u8 q1, u8 q2);
void paxos_config_none(struct paxos_config *config, u64 members);
int paxos_config_follows(const struct paxos_config *config,
			 const struct paxos_config *next);

#endif
