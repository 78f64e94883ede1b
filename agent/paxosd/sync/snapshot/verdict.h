/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_VERDICT_H
#define _PAXOSD_SNAPSHOT_VERDICT_H

/*
 * Whether a consumer's state on this member can be trusted, judging by the members'
 * digests of it. No sockets, clocks or files here.
 */

#include <stdbool.h>
#include <stdint.h>
#include <linux/paxos.h>

/* How long a member without a majority waits for one before it stops serving. */
#define VERDICT_GRACE_NS	3000000000ULL
/* How long it waits for members that are heard, but do not settle the matter. */
#define VERDICT_PATIENCE_NS	60000000000ULL

/* These numbers are on the wire. */
enum stand {
	STAND_SERVES,
	STAND_DISPUTED,	/* voters differ, and no majority decides */
	STAND_TRUSTED,	/* a person has decided that dispute for this member */
	STAND_OUTVOTED,	/* it must reload; its digests do not count */
};

/* @slot 0: there is none. */
struct digest_point {
	uint64_t slot;
	uint64_t digest;
};

/**
 * struct digest_word - what a member says about one of its consumers
 * @name: "": nothing
 * @version: only digests of the same version are comparable
 * @stand: enum stand
 */
struct digest_word {
	char name[PAXOS_NL_NAME_MAX + 1];
	uint32_t version;
	uint8_t stand;
	struct digest_point points[PAXOS_NL_DIGESTS];
};

/**
 * struct ballot_box - what is known at one time
 * @members, @voters: sets, by 1 << (id - 1)
 * @words: by id, @self included; NULL: that member has said nothing comparable lately
 */
struct ballot_box {
	uint8_t self;
	uint64_t members;
	uint64_t voters;
	const struct digest_word *words[PAXOS_NL_MEMBERS_MAX + 1];
};

/**
 * struct verdict - begins as all zeros
 * @stand: enum stand. STAND_OUTVOTED is final
 * @agreed: the highest slot at which a majority of the voters had this member's digest
 * @slot: at which the others were found to differ, unless it serves
 * @others: set of the members that differ. If it is outvoted: of those to reload from
 * @floor: a dispute began before this process, at this slot or earlier; 0: none did
 * @settled: a rival has come to agree, has given way, or was removed
 * @since: when @others ceased to be empty; 0: it is empty
 * @alone: since when it has had no prospect of a majority; 0: it has one
 * @contested: set of the rivals that were trusted at the same time as this member.
 *             They withdraw too, so their claim is ignored until they say otherwise
 * @clashed: when that happened
 * @differs: by id: the slot since which that member differs, or 0
 */
struct verdict {
	uint8_t stand;
	uint64_t agreed;
	uint64_t slot;
	uint64_t others;
	uint64_t floor;
	bool settled;
	uint64_t since;
	uint64_t alone;
	uint64_t contested;
	uint64_t clashed;
	uint64_t differs[PAXOS_NL_MEMBERS_MAX + 1];
};

void verdict_judge(struct verdict *verdict, const struct ballot_box *box, uint64_t now);

#endif
