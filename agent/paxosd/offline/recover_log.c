// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>
#include "offline/recover_log.h"

/* At least what a kernel holds between the commit and the highest slot. */
#define SLOTS PAXOS_NL_LOG_SIZE_MAX

/* @slot: of the value in this entry; @config: its bytes, if it is one. */
struct recover_log_slot {
	uint64_t slot;
	void *config;
	uint32_t length;
};

static struct recover_log_slot *slot_at(const struct recover_log *survivor,
					uint64_t slot)
{
	return &survivor->slots[slot % SLOTS];
}

int recover_log_init(struct recover_log *survivor, uint8_t self,
		     const struct configuration *first)
{
	memset(survivor, 0, sizeof(*survivor));
	survivor->self = self;
	survivor->configuration = *first;
	survivor->slots = calloc(SLOTS, sizeof(*survivor->slots));
	return survivor->slots ? 0 : -1;
}

void recover_log_free(struct recover_log *survivor)
{
	size_t i;

	for (i = 0; survivor->slots && i < SLOTS; i++)
		free(survivor->slots[i].config);
	free(survivor->slots);
	survivor->slots = NULL;
}

static int take_value(struct recover_log *survivor, const struct record *record)
{
	struct recover_log_slot *at = slot_at(survivor, record->slot);

	free(at->config);
	*at = (struct recover_log_slot) { .slot = record->slot };
	if (record->slot > survivor->highest)
		survivor->highest = record->slot;
	if (record->kind != PAXOS_NL_KIND_CONFIG)
		return 0;
	at->length = record->length;
	at->config = malloc(record->length + 1);
	if (!at->config)
		return -1;
	memcpy(at->config, record->value, record->length);
	return 0;
}

/* The same as paxos_config_next() in kmod/core/reconfigure.c. */
static void deliver(struct recover_log *survivor, uint64_t slot)
{
	struct recover_log_slot *at = slot_at(survivor, slot);
	struct configuration *now = &survivor->configuration;
	struct configuration next;

	if (at->slot == slot && at->config &&
	    !configuration_decode(&next, at->config, at->length) &&
	    (!now->epoch || next.epoch == now->epoch + 1))
		*now = next;
}

static void commit(struct recover_log *survivor, uint64_t to)
{
	if (to > survivor->highest)
		survivor->highest = to;
	/* Earlier slots than a log may hold undecided do not matter. */
	if (to - survivor->commit > SLOTS)
		survivor->commit = to - SLOTS;
	while (survivor->commit < to)
		deliver(survivor, ++survivor->commit);
}

int recover_log_add(void *context, const struct record *record)
{
	struct recover_log *survivor = context;
	struct configuration next;

	if (record->type >= WAL_SESSION)
		return 0;
	if (record->ballot > survivor->ballot)
		survivor->ballot = record->ballot;
	switch (record->type) {
	case PAXOS_NL_RECORD_ACCEPT:
		return take_value(survivor, record);
	case PAXOS_NL_RECORD_COMMIT:
		if (record->slot > survivor->commit)
			commit(survivor, record->slot);
		break;
	case PAXOS_NL_RECORD_TRIM:
		/* The log begins after that slot. */
		if (record->slot > survivor->highest)
			survivor->highest = record->slot;
		if (record->slot > survivor->commit)
			survivor->commit = record->slot;
		if (!configuration_of_checkpoint(&next, record->value,
						 record->length) &&
		    next.epoch > survivor->configuration.epoch)
			survivor->configuration = next;
		break;
	case PAXOS_NL_RECORD_CONFIG:
		if (!configuration_decode(&next, record->value,
					  record->length) &&
		    next.epoch > survivor->configuration.epoch)
			survivor->configuration = next;
		break;
	}
	return 0;
}

void recover_log_leap(struct recover_log *survivor, uint64_t slot, const void *checkpoint,
		      uint32_t length)
{
	survivor->leap = (struct record){
		.type = PAXOS_NL_RECORD_TRIM, .slot = slot, .value = checkpoint, .length = length,
	};
	recover_log_add(survivor, &survivor->leap);
}

static const char *refusal(const struct recover_log *survivor)
{
	const struct configuration *now = &survivor->configuration;
	const uint64_t bit = 1ULL << (survivor->self - 1);

	if (!now->epoch)
		return "this host has not learned yet that it is a member: it holds nothing that could be recovered";
	if (now->gone & bit)
		return "this host was removed from the group, and does not know what was chosen later. Recover another member";
	if (!((now->voters | now->learners) & bit))
		return "this host is not a member of the group";
	if (survivor->missing > RECOVER_LOG_MISSING_MAX)
		return "too many slots are missing here: recover another member";
	return NULL;
}

static struct record *append(struct recover_log_records *out, uint8_t type,
			     uint64_t slot)
{
	struct record *record = &out->records[out->n++];

	*record = (struct record) { .type = type, .slot = slot };
	return record;
}

static void append_config(struct recover_log_records *out, uint8_t type,
			  uint64_t ballot, const struct record *like)
{
	struct record *record = append(out, type, out->slot);

	record->ballot = ballot;
	record->kind = PAXOS_NL_KIND_CONFIG;
	record->origin = like->origin;
	record->incarnation = like->incarnation;
	record->seq = like->seq;
	record->length = like->length;
	record->value = like->value;
}

static void fill(const struct recover_log *survivor, uint64_t ballot,
		 uint64_t incarnation, uint32_t length,
		 struct recover_log_records *out)
{
	const struct record config = {
		.origin = survivor->self,
		.incarnation = incarnation,
		.seq = 1 + !!survivor->entry,	/* with 0, no other member would take it */
		.length = length,
		.value = out->config,
	};
	uint64_t slot;

	if (survivor->leap.slot)
		out->records[out->n++] = survivor->leap;
	append(out, PAXOS_NL_RECORD_PROMISE, 0)->ballot = ballot;
	for (slot = survivor->commit + 1; slot <= survivor->highest; slot++)
		if (slot_at(survivor, slot)->slot != slot)
			append(out, PAXOS_NL_RECORD_ACCEPT, slot)->ballot =
				ballot;
	if (survivor->entry)
		out->records[out->n++] = (struct record){
			.type = PAXOS_NL_RECORD_ACCEPT,
			.slot = slot,
			.ballot = ballot,
			.kind = PAXOS_NL_KIND_DATA,
			.origin = survivor->self,
			.incarnation = incarnation,
			.seq = 1,
			.value = survivor->entry,
			.length = survivor->entry_length,
		};
	if (out->slot - 1 > survivor->commit)
		append(out, PAXOS_NL_RECORD_COMMIT, out->slot - 1);
	append_config(out, PAXOS_NL_RECORD_ACCEPT, ballot, &config);
	append(out, PAXOS_NL_RECORD_COMMIT, out->slot);
	append_config(out, PAXOS_NL_RECORD_CONFIG, 0, &config);
}

const char *recover_log_decide(struct recover_log *survivor,
			       const union address *address,
			       uint64_t incarnation,
			       struct recover_log_records *out)
{
	const uint64_t ballot = ((survivor->ballot >> 8) + 1) << 8 |
				survivor->self;
	const char *why;
	uint64_t slot;
	uint32_t length;

	survivor->missing = 0;
	for (slot = survivor->commit + 1;
	     slot <= survivor->highest && survivor->missing <= RECOVER_LOG_MISSING_MAX; slot++) {
		if (slot_at(survivor, slot)->slot != slot)
			survivor->missing++;
		deliver(survivor, slot);
	}
	why = refusal(survivor);
	if (why)
		return why;
	memset(out, 0, sizeof(*out));
	/* A Trim, a promise, the entry, two commits and the configuration twice. */
	out->records = calloc(survivor->missing + 7, sizeof(*out->records));
	if (!out->records)
		return "out of memory";
	length = configuration_alone(out->config, &survivor->configuration,
				     survivor->self, address);
	out->slot = survivor->highest + 1 + !!survivor->entry;
	fill(survivor, ballot, incarnation, length, out);
	return NULL;
}
