// SPDX-License-Identifier: GPL-2.0
/*
 * Digests are compared slot by slot. A member is outvoted if a majority of all voters
 * has one other digest. If voters differ and no majority is in sight, each of them
 * stops serving: two halves that go on with different states are worse than none.
 * Learners are judged, but do not count.
 */

#include <sys/param.h>
#include "sync/snapshot/verdict.h"

#define BIT_OF(id)	(1ULL << ((id) - 1))

/* 0: @word has none at @slot. */
static uint64_t digest_at(const struct digest_word *word, uint64_t slot)
{
	unsigned int i;

	for (i = 0; word && slot && word->stand != STAND_OUTVOTED && i < PAXOS_NL_DIGESTS; i++)
		if (word->points[i].slot == slot)
			return word->points[i].digest;
	return 0;
}

static bool is_majority(const struct ballot_box *box, uint64_t set)
{
	return 2 * __builtin_popcountll(set & box->voters) > __builtin_popcountll(box->voters);
}

/* The members that have @digest at @slot. */
static uint64_t camp(const struct ballot_box *box, uint64_t slot, uint64_t digest)
{
	uint64_t set = 0;
	uint8_t id;

	for (id = 1; digest && id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (digest_at(box->words[id], slot) == digest)
			set |= BIT_OF(id);
	return set & box->members;
}

/* Compare with member @id, at the highest slot that both have. */
static void compare(struct verdict *verdict, const struct ballot_box *box, uint8_t id)
{
	const struct digest_word *own = box->words[box->self], *word = box->words[id];
	uint64_t *differs = &verdict->differs[id], slot = 0;
	unsigned int i;

	if (!(box->members & BIT_OF(id))) {
		verdict->settled |= *differs != 0;
		*differs = 0;
		return;
	}
	for (i = 0; i < PAXOS_NL_DIGESTS; i++)
		if (digest_at(word, own->points[i].slot))
			slot = MAX(slot, own->points[i].slot);
	if (digest_at(word, slot) != digest_at(own, slot)) {
		*differs = *differs ?: slot;
	} else if (word && word->stand == STAND_OUTVOTED) {
		verdict->settled |= !!(box->voters & BIT_OF(id));
		*differs = 0;
	} else if (*differs && slot >= MAX(*differs, verdict->floor)) {
		verdict->settled |= !!(box->voters & BIT_OF(id));
		*differs = 0;
	}
}

/* Returns the majority that has another digest at @own's slot, or 0. */
static uint64_t majority_against(const struct ballot_box *box, struct digest_point own)
{
	uint64_t digest, set;
	uint8_t id;

	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		digest = digest_at(box->words[id], own.slot);
		set = digest != own.digest ? camp(box, own.slot, digest) : 0;
		if (is_majority(box, set))
			return set;
	}
	return 0;
}

/* Only the latest slot at which there is a majority counts. */
static void count(struct verdict *verdict, const struct ballot_box *box)
{
	const struct digest_point *points = box->words[box->self]->points;
	uint64_t against;
	unsigned int i;

	for (i = 0; i < PAXOS_NL_DIGESTS; i++)
		if (is_majority(box, camp(box, points[i].slot, points[i].digest)))
			verdict->agreed = MAX(verdict->agreed, points[i].slot);
	for (i = 0; i < PAXOS_NL_DIGESTS && verdict->stand != STAND_OUTVOTED; i++) {
		against = points[i].slot > verdict->agreed ? majority_against(box, points[i]) : 0;
		if (!against)
			continue;
		verdict->stand = STAND_OUTVOTED;
		verdict->slot = points[i].slot;
		verdict->others = against;
	}
}

/* A rival that keeps up its claim has never heard of this member's, and wins. */
static void contest_follow(struct verdict *verdict, const struct ballot_box *box, uint64_t now)
{
	uint8_t id;

	if (now - verdict->clashed >= VERDICT_PATIENCE_NS)
		verdict->contested = 0;
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (box->words[id] && box->words[id]->stand != STAND_TRUSTED)
			verdict->contested &= ~BIT_OF(id);
}

/* An ally whose digests stand still would never complete a majority. */
static bool has_waited(const struct verdict *verdict, uint64_t now)
{
	return (verdict->alone && now - verdict->alone >= VERDICT_GRACE_NS) ||
	       now - verdict->since >= VERDICT_PATIENCE_NS;
}

/* No majority has spoken since the members in @verdict->others began to differ. */
static void dispute(struct verdict *verdict, const struct ballot_box *box, uint64_t now)
{
	uint64_t trusted = 0, allies = 0;
	const struct digest_word *word;
	uint8_t id;

	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		word = box->words[id];
		if (!word || word->stand == STAND_OUTVOTED)
			continue;
		if (!(verdict->others & BIT_OF(id)))
			allies |= BIT_OF(id);
		else if (word->stand == STAND_TRUSTED)
			trusted |= BIT_OF(id);
	}
	trusted &= ~verdict->contested;
	verdict->since = verdict->since ?: now;
	verdict->alone = is_majority(box, allies) ? 0 : verdict->alone ?: now;
	if (trusted && verdict->stand == STAND_TRUSTED) {
		verdict->stand = STAND_DISPUTED;
		verdict->contested |= trusted;
		verdict->clashed = now;
	} else if (trusted && verdict->stand == STAND_DISPUTED) {
		verdict->stand = STAND_OUTVOTED;
		verdict->others = trusted;
	} else if (verdict->stand == STAND_SERVES && has_waited(verdict, now)) {
		verdict->stand = STAND_DISPUTED;
	}
}

void verdict_judge(struct verdict *verdict, const struct ballot_box *box, uint64_t now)
{
	uint8_t id;

	if (verdict->stand == STAND_OUTVOTED)
		return;
	count(verdict, box);
	if (verdict->stand == STAND_OUTVOTED)
		return;
	verdict->others = 0;
	verdict->slot = 0;
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		if (id != box->self)
			compare(verdict, box, id);
		if (verdict->differs[id] <= verdict->agreed || !(box->voters & BIT_OF(id)))
			continue;
		verdict->others |= BIT_OF(id);
		verdict->slot = MAX(verdict->slot, verdict->differs[id]);
	}
	contest_follow(verdict, box, now);
	if (verdict->others) {
		dispute(verdict, box, now);
		return;
	}
	verdict->alone = 0;
	verdict->since = 0;
	/* Neither silence nor agreement on earlier slots ends an inherited dispute. */
	if (verdict->agreed < verdict->floor && !verdict->settled)
		return;
	verdict->floor = 0;
	verdict->stand = STAND_SERVES;
}
