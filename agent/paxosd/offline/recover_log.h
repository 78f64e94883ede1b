/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RECOVERY_RECOVER_LOG_H
#define _PAXOSD_RECOVERY_RECOVER_LOG_H

/*
 * For a member whose cluster lost its quorum for good: what its log holds, and
 * the records that make it a cluster of its own. No files here.
 */

#include "snapshot/configuration.h"
#include "storage/wal/wal.h"

/* How many missing slots a recovery can fill: they must fit into one batch. */
#define RECOVER_LOG_MISSING_MAX	16384

struct recover_log_slot;

/**
 * struct recover_log - what was found in the log
 * @self: the member
 * @commit: slots up to here are known to be chosen
 * @highest: the highest slot with a value
 * @missing: number of slots between @commit and @highest without a value
 * @ballot: the highest ballot in any record
 * @leap: a Trim that the log lacks, if its slot is not 0
 * @entry: set by the caller: a value of @entry_length to choose after all others, or NULL
 * @configuration: the one in force after @commit; after recover_log_decide()
 *                 the one in force once everything in the log is chosen
 */
struct recover_log {
	uint8_t self;
	uint64_t commit;
	uint64_t highest;
	uint64_t missing;
	uint64_t ballot;
	struct record leap;
	const void *entry;
	uint32_t entry_length;
	struct configuration configuration;
	struct recover_log_slot *slots;
};

/* @first: what the log begins with; its epoch is 0 on a host that joined. */
int recover_log_init(struct recover_log *survivor, uint8_t self,
		     const struct configuration *first);
void recover_log_free(struct recover_log *survivor);
/* Take the records of the log, in order. A wal_visit. */
int recover_log_add(void *survivor, const struct record *record);
/* Then, continue after a snapshot at @slot, above the commit. @checkpoint must last. */
void recover_log_leap(struct recover_log *survivor, uint64_t slot, const void *checkpoint,
		      uint32_t length);

/**
 * struct recover_log_records - what is appended to the log
 * @records: @n of them, still without an lsn; to be freed
 * @config: the configuration with only the survivor, which @records refer to
 * @slot: the slot of @config, which is the last one
 */
struct recover_log_records {
	struct record *records;
	size_t n;
	uint64_t slot;
	uint8_t config[CONFIGURATION_MAX];
};

/*
 * Everything that was accepted is chosen as it is, missing slots become no-ops,
 * and a configuration follows in which @self is alone, at @address. Returns
 * NULL, or a sentence that says why this is impossible.
 */
const char *recover_log_decide(struct recover_log *survivor,
			       const union address *address,
			       uint64_t incarnation,
			       struct recover_log_records *records);

#endif
